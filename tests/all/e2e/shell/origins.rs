//! Locations in build output lead to the file that the program meant, and never to a namesake.

use apex_tests::harness::Home;
use apex_tests::harness::home::text;

use super::{
    LOOK, current, in_window, terminal_of, try_in_window, wait_cursor, wait_output, write,
};

const FILES: &[(&str, &str)] = &[
    (".git/HEAD", ""),
    ("Cargo.toml", "[workspace]\nexclude = ['lone']"),
    ("member/Cargo.toml", "[package]"),
    ("lone/Cargo.toml", "[package]"),
    ("go.mod", "module ex.org/a"),
    ("j/M.java", "package com.x;\n\n\n"),
    ("com/y/M.java", "package com.y;\n\n\n"),
];
/// Each of these is in the root and in `a`, `b`, `lone` and `member`.
const NAMESAKES: [&str; 3] = ["u.c", "src/lib.rs", "u_test.go"];

/// The start of a command, its output with `^` at the location, and the file or the error.
/// `>DIR` and `<DIR` stand for make's announcements, and `ROOT` for the project.
const BUILDS: &[(&str, &str, &str)] = &[
    ("", "\x1b[01m\x1b[K^a/u.c:2:1:\x1b[m\x1b[K error", "a/u.c"),
    (
        "",
        "\x1b]8;;file:///x\x1b\\^u.c\x1b]8;;\x1b\\:2:1: x",
        "u.c",
    ),
    ("", ">a\n^u.c:2:1: x\n<a", "a/u.c"),
    ("", ">a\n<a\n^u.c:2:1: x", "u.c"),
    (
        "",
        ">a\n>b\n^u.c:2:1: x",
        "ambiguous location: open one of 2 files (a/u.c, b/u.c)",
    ),
    ("", ">j\n^u.c:2:1: x", "no such file: ROOT/j/u.c"),
    ("", "^c/u.c:2:1: x", "no such file: ROOT/c/u.c"),
    ("", "^M.java:2: x", "ambiguous"),
    (
        "",
        "ninja: Entering directory `a/src'\n^../u.c:2:1: x",
        "a/u.c",
    ),
    ("cd b && ", "^u.c:2:1: x", "b/u.c"),
    ("cd j && ", "^u.c:2:1: x", "no such file: ROOT/j/u.c"),
    ("cd member && ", " --> ^src/lib.rs:2:1", "src/lib.rs"),
    ("cd lone/src && ", " --> ^src/lib.rs:2:1", "lone/src/lib.rs"),
    (
        "",
        "   Compiling l v1.0.0 (ROOT/lone)\n --> ^src/lib.rs:2:1",
        "lone/src/lib.rs",
    ),
    (
        "",
        "    ^u_test.go:2: x\nFAIL\nFAIL\tex.org/a/b\t0.1s",
        "b/u_test.go",
    ),
    ("", "    ^u_test.go:2: x\nFAIL\tex.org/a\t0.1s", "u_test.go"),
    (
        "",
        "    ^u_test.go:2: x\nFAIL\tex.org/a/j\t0.1s",
        "no such file",
    ),
    ("", "\tat app//com.x.M$1.run(^M.java:2)", "j/M.java"),
    ("", "\tat org.lib.M.run(^M.java:2)", "no such file"),
];

fn project() -> Home {
    let home = Home::new();
    for (name, contents) in FILES {
        write(&home, name, contents);
    }
    for directory in [".", "a", "b", "lone", "member"] {
        for name in NAMESAKES {
            write(&home, &format!("{directory}/{name}"), "one\ntwo\n");
        }
    }
    write(&home, "start", "start\n");
    home
}

fn expand(output: &str, root: &str) -> String {
    let lines = output.lines().map(|line| match line.split_at(1) {
        (">", name) => format!("make[1]: Entering directory 'ROOT/{name}'\n"),
        ("<", name) => format!("make[1]: Leaving directory 'ROOT/{name}'\n"),
        _ => format!("{line}\n"),
    });
    lines.collect::<String>().replace("ROOT", root)
}

#[test]
fn next_error_and_look_agree_on_the_file_or_on_why_there_is_none() {
    let home = project();
    let root = text(&home.files()).to_owned();
    let mut ui = terminal_of(&home, "exec apex start", (200, 40));
    ui.wait_tag("start");
    for (number, (start, output, expected)) in BUILDS.iter().enumerate() {
        let (output, expected) = (expand(output, &root), expected.replace("ROOT", &root));
        write(
            &home,
            "log",
            &format!("{}done {number}\n", output.replace('^', "")),
        );
        let build = format!("Build {start}cat {root}/log");
        in_window(&home, "/start", &["exec", "--wait", &build]);
        let end = format!("done {number}\n\nBuild succeeded: exit status 0\n");
        let shown = wait_output(&home, "+Build", &end);
        assert!(!shown.contains('\x1b'), "{shown:?}");
        let name = &output[output.find('^').unwrap() + 1..][..3];
        let click = format!(":#{}", shown.rfind(name).unwrap() + 1);

        let step = try_in_window(&home, "+Build", &["exec", "NextError"]);
        let is_file = !expected.contains(' ') && expected.contains('.');
        let is_right = if is_file {
            step.code == Some(0) && current(&home) == format!("{expected}:2:1")
        } else {
            step.stderr.contains(&expected)
        };
        assert!(is_right, "{output}: {step:?} at {}", current(&home));
        if is_file {
            in_window(&home, &format!("{root}/{expected}"), &["exec", "Del"]);
        }
        // A key clears the message of the step.
        ui.keys("\x1b[C");
        ui.wait_gone("no such");
        ui.wait_gone("ambiguous");
        in_window(&home, "+Build", &["look", &click]);
        ui.keys(LOOK);
        if is_file {
            wait_cursor(&home, &format!("{expected}:2:1"));
            in_window(&home, &format!("{root}/{expected}"), &["exec", "Del"]);
        } else {
            ui.wait_for(&expected.replace(&format!("{root}/"), ""));
        }
    }
}

#[test]
fn each_command_in_the_error_window_keeps_its_own_directory() {
    let home = project();
    home.ok(&["open", "start"]);
    for (command, end) in [
        ("cd a && grep -Hn two u.c", "two\n"),
        ("grep -Hn one u.c", "one\n"),
    ] {
        in_window(&home, "/start", &["exec", command]);
        wait_output(&home, "+Errors", end);
    }
    for (command, expected) in [("NextError", "u.c:1:1"), ("PrevError", "a/u.c:2:1")] {
        in_window(&home, "/start", &["exec", command]);
        assert_eq!(current(&home), expected);
    }
    for (location, expected) in [("u.c:1", "u.c:1:1"), ("u.c:2", "a/u.c:2:1")] {
        in_window(&home, "+Errors", &["look", location]);
        assert_eq!(current(&home), expected);
    }
}
