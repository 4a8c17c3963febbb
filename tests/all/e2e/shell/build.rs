//! `Build`, and walking its output.

use apex_tests::harness::Home;

use super::{command, current, in_window, terminal, try_in_window, wait_output, write};

fn project() -> Home {
    let home = Home::new();
    write(&home, ".git/HEAD", "");
    write(&home, "src/a.c", "one\ntwo\nthree\nfour\n");
    home.ok(&["open", "src/a.c"]);
    home
}

#[test]
fn progress_overwrites_its_line() {
    let home = project();
    let script = r"printf 'a\n1/2\r'; until [ -e go ]; do sleep 0.01; done; printf '\033[K2/2\n'";
    write(&home, "make", script);
    in_window(&home, "a.c", &["exec", "Build sh make"]);
    wait_output(&home, "+Build", "a\n1/2");
    write(&home, "go", "");
    wait_output(
        &home,
        "+Build",
        "a\n2/2\n\nBuild succeeded: exit status 0\n",
    );
}

#[test]
fn build_runs_at_the_root_replaces_its_output_and_remembers_its_command() {
    let home = project();
    let unknown = try_in_window(&home, "a.c", &["exec", "Build"]);
    assert!(unknown.stderr.contains("Build COMMAND"), "{unknown:?}");
    in_window(
        &home,
        "a.c",
        &["exec", "Build while echo old; do sleep 0.01; done"],
    );
    wait_output(&home, "+Build", "old\n");
    write(&home, "make", "ls src; exit 3");
    assert_eq!(
        try_in_window(&home, "a.c", &["exec", "--wait", "Build sh make"]).code,
        Some(3)
    );
    assert_eq!(
        wait_output(&home, "+Build", "status 3\n"),
        "$ sh make\na.c\n\nBuild failed: exit status 3\n"
    );
    home.ok(&["daemon", "stop"]);
    home.ok(&["open", "src/a.c"]);
    write(&home, "make", "");
    in_window(&home, "a.c", &["exec", "--wait", "Build"]);
    assert_eq!(
        wait_output(&home, "+Build", "status 0\n"),
        "$ sh make\n\nBuild succeeded: exit status 0\n"
    );
}

#[test]
fn the_usual_command_runs_in_the_files_package() {
    let home = Home::new();
    for program in ["python3", "make", "go", "pnpm"] {
        home.add_program(program, "#!/bin/sh\necho b.c:1:2: wrong");
    }
    write(&home, "-a $b/c/b.c", "one\n");
    write(&home, ".git/HEAD", "");
    write(&home, "pnpm-lock.yaml", "");
    write(&home, "x\ny/package.json", r#"{"scripts": {"build": ""}}"#);
    home.ok(&["open", "x\ny/a.c"]);
    let window = home.window_id("a.c");
    home.ok(&["window", "-w", &window, "exec", "--wait", "Build"]);
    assert!(wait_output(&home, "+Build", "status 0\n").contains("y' && pnpm run build"));
    home.ok(&["open", "./-a $b/c/b.c"]);
    for (manifest, expected) in [
        ("-a $b/c/setup.py", "$ cd './-a $b/c' && python3"),
        ("-a $b/Makefile", "$ cd './-a $b' && make"),
        ("Makefile", "$ make"),
        ("-a $b/c/package.json", "$ make"),
        ("-a $b/c/go.mod", "$ cd './-a $b/c' && go build"),
    ] {
        write(&home, manifest, "{}");
        in_window(&home, "b.c", &["exec", "--wait", "Build"]);
        let output = wait_output(&home, "+Build", "status 0\n");
        assert!(output.starts_with(expected), "{manifest}: {output}");
    }
    in_window(&home, "+Build", &["exec", "--wait", "Build"]);
    assert!(wait_output(&home, "+Build", "status 0\n").contains("go build"));
    in_window(&home, "b.c", &["exec", "NextError"]);
    assert_eq!(current(&home), "-a $b/c/b.c:1:2");
}

#[test]
fn a_build_uses_the_nearest_virtual_environment_of_a_trusted_project() {
    let home = project();
    write(&home, ".venv/pyvenv.cfg", "");
    write(&home, "src/venv/pyvenv.cfg", "");
    for is_trusted in [false, true] {
        in_window(&home, "a.c", &["exec", "--wait", "Build echo $PATH"]);
        let output = wait_output(&home, "+Build", "status 0\n");
        assert_eq!(output.contains("/src/venv/bin:"), is_trusted, "{output}");
        home.ok(&["trust"]);
    }
}

#[test]
fn the_walk_skips_missing_files_follows_edits_and_takes_the_latest_list() {
    let home = project();
    let noise = "gone.c:1: x\n".repeat(300);
    write(
        &home,
        "log",
        &format!("src/a.c:1:2: x\n{noise}src/a.c:3:4: y\n"),
    );
    let step = |command| {
        in_window(&home, "a.c", &["exec", command]);
        current(&home)
    };
    step("Build cat log");
    wait_output(&home, "+Build", "status 0\n");
    assert_eq!(step("NextError"), "src/a.c:1:2");
    step(r"Edit 1a/new\n/");
    assert_eq!(step("NextError"), "src/a.c:4:4");
    assert_eq!(step("PrevError"), "src/a.c:1:2");
    assert!(
        try_in_window(&home, "a.c", &["exec", "PrevError"])
            .stderr
            .contains("no more")
    );
    assert_eq!(step("PrevError"), "src/a.c:4:4");
    step("Put");
    for (word, expected) in [("two", "src/a.c:3:1"), ("four", "src/a.c:5:1")] {
        in_window(&home, "a.c", &["exec", &format!("grep -Hn {word} a.c")]);
        wait_output(&home, "src/+Errors", &format!("{word}\n"));
        assert_eq!(step("NextError"), expected);
    }
}

#[test]
fn new_output_is_shown_in_a_hidden_and_scrolled_window() {
    let home = project();
    let mut ui = terminal(&home, "exec apex src/a.c");
    ui.wait_for("three");
    command(&mut ui, "seq -f row%g 200");
    ui.wait_for("row200");
    in_window(&home, "+Errors", &["look", ":1"]);
    in_window(&home, "a.c", &["look", ":1"]);
    ui.keys("\x1bf");
    ui.wait_gone("row");
    command(&mut ui, "seq -f new%g 2");
    ui.wait_for("new2");
}
