//! `apex compare`, and comparisons among several UIs and across a restart.

use std::fs;
use std::path::Path;

use apex_core::model::buffer::Buffer;
use apex_core::model::comparison::TEXT_LEN_MAX;
use apex_tests::harness::home::program;
use apex_tests::harness::{Home, Peer, Pty};

use super::{EXIT, PUT, screen};

const CLOSE: &str = "\x1bd";

fn run(pty: &mut Pty, command: &str) {
    pty.keys(&format!("\x1b[19~{command}\r"));
}

fn wait_count(peer: &mut Peer, count: usize) {
    peer.wait(|peer| (peer.state().comparisons().count() == count).then_some(()));
}

fn difftool(home: &Home, flag: &str) -> Pty {
    let tool = format!(
        "difftool.apex.cmd={} compare \"$LOCAL\" \"$REMOTE\"",
        program("apex").display()
    );
    let arguments = [
        "-c",
        &tool,
        "difftool",
        "--trust-exit-code",
        "-t",
        "apex",
        flag,
        "HEAD",
    ];
    Pty::program(home, (Path::new("git"), &arguments), (140, 30), |_| {})
}

#[test]
fn git_waits_for_each_comparison_and_keeps_what_is_saved() {
    let home = Home::new();
    home.file("a b", b"committed\n");
    home.commit_files();
    let path = home.file("a b", b"edited\n");
    home.file("new", b"fresh\n");
    home.git(&["add", "new"]);
    let mut pty = difftool(&home, "-y");
    pty.wait_for("edited");
    pty.keys(&format!("1{PUT}{CLOSE}"));
    pty.wait_for("fresh");
    pty.keys(EXIT);
    assert_eq!(pty.end().0, 0);
    assert_eq!(fs::read(&path).unwrap(), b"1edited\n");
    assert_eq!(Peer::follow(&home).state().windows().count(), 1);

    // The right side is a link, and the buffer must be named after its target.
    let mut pty = difftool(&home, "--dir-diff");
    pty.wait_for("A new");
    pty.keys("\r2");
    Peer::follow(&home).wait_buffer(&path, Buffer::is_modified);
    pty.keys(CLOSE);
    pty.wait_gone("A new");
    pty.keys(&format!("{PUT}{CLOSE}"));
    assert_eq!(pty.end().0, 0);
    assert_eq!(fs::read(&path).unwrap(), b"21edited\n");
    assert_eq!(Peer::follow(&home).state().windows().count(), 1);
}

#[test]
fn a_call_from_a_terminal_of_the_session_returns_there() {
    let home = Home::new();
    let path = home.file("a", b"one\n");
    home.file("b", b"second\n");
    let mut pty = screen(&home, &path);
    run(&mut pty, "Term sh");
    pty.keys(&format!(
        "echo piped | {} compare /dev/stdin b; echo ended $?\r",
        program("apex").display()
    ));
    pty.wait_for("second");
    pty.keys(CLOSE);
    pty.wait_for("ended 0");
    pty.keys("echo $((6 * 7))x\r");
    pty.wait_for("42x");
    let missing = home.run(&["compare", "a", "missing"]);
    assert!(missing.code != Some(0) && missing.stderr.contains("cannot compare"));
}

#[test]
fn each_ui_has_its_own_comparison_and_a_restart_leaves_only_the_file() {
    let home = Home::new();
    let path = home.file("a", b"one\n");
    let mut first = screen(&home, &path);
    let mut second = screen(&home, &path);
    let mut peer = Peer::follow(&home);
    first.keys("mine");
    peer.wait_buffer(&path, |it| it.text().len() == 8);
    fs::write(&path, "only on disk\n").unwrap();
    run(&mut first, "Compare");
    wait_count(&mut peer, 1);
    run(&mut second, "Compare");
    wait_count(&mut peer, 2);
    first.keys(CLOSE);
    wait_count(&mut peer, 1);
    let abandoned = peer.state().comparisons().next().unwrap();
    second.kill();
    run(&mut first, "Compare");
    peer.wait(|peer| {
        peer.state()
            .window(abandoned.windows[1])
            .is_none()
            .then_some(())
    });
    wait_count(&mut peer, 1);
    home.ok(&["daemon", "restart"]);
    let mut peer = Peer::follow(&home);
    peer.wait(|peer| (peer.state().windows().count() == 1).then_some(()));
    assert_eq!(home.ok(&["cat", "a"]), "mineone\n");
    let mut search = home.program(
        Path::new("grep"),
        &[
            "-rl",
            "--exclude=a",
            "--exclude=history*",
            "--exclude-dir=history",
            "only on disk",
        ],
    );
    assert_eq!(search.arg(home.path()).output().unwrap().stdout, b"");
}

#[test]
fn the_largest_text_reaches_the_ui() {
    let home = Home::new();
    let path = home.file("a", b"one\n");
    let mut pty = screen(&home, &path);
    let text = format!("{}\n", "x".repeat(1023)).repeat(TEXT_LEN_MAX / 1024);
    pty.keys("mine");
    Peer::follow(&home).wait_buffer(&path, Buffer::is_modified);
    fs::write(&path, &text).unwrap();
    let window = home.window_id("/a");
    let compare = ["window", "-w", &window, "exec", "Compare"];
    home.ok(&compare);
    home.wait_window_id("a+Diff");
    fs::write(&path, text + "x").unwrap();
    assert!(home.run(&compare).stderr.contains("larger than 16 MiB"));
    let refusal = home.run(&["window", "-w", &window, "exec", "Put"]).stderr;
    assert!(refusal.ends_with("choose `Get` or `Put!`\n"), "{refusal}");
}
