//! The whole interface, as a component that calls every function of it sees it: the text that it
//! prints is the same in every language.

mod answers;
mod events;

use std::fs;

use apex_core::model::entry::SaveCause;
use apex_tests::harness::home::{built, tag_of, text};
use apex_tests::harness::pty::Button;
use apex_tests::harness::{Home, Peer, is_left_to_long};

use crate::e2e::{PUT, TO_END, screen, wait_end, wait_saved};

/// What `tests/guests/conform` prints. `~` stands for the directory of the user.
const EXPECTED: &str = include_str!("conform.txt");

/// F4, Ctrl-Home, Ctrl-Z twice and Ctrl-Y twice as a terminal sends them.
const TAG_OR_BODY: &str = "\x1bOS";
const TO_START: &str = "\x1b[1;5H";
const UNDO_AND_REDO: &str = "\x1a\x1a\x19\x19";

/// Text that says what is wrong with whoever counts, cuts or quotes it wrongly.
const TYPED: &str = "ä\"\\\t🦀\r";
const PASTED: &str = "größer\t\"漢字\" e\u{301}\\\n👩\u{200d}💻\n";

/// Plays a session for a component, which runs under the name `conform` whatever its own, and
/// compares what it prints.
#[track_caller]
fn check(name: &str) {
    let bytes = &built(name, "wasm");
    let home = Home::new();
    home.precompile(bytes);
    home.use_acme_preset();
    let path = home.file("a.txt", "one\r\ntwo 🦀 é\nConform\n".as_bytes());
    home.file("b.txt", b"one\ntwo\n");
    let mut pty = screen(&home, &path);
    home.wait_window_id(text(&path));
    home.ok(&["set", "tool.conform.word", "größer 🦀"]);
    let mut peer = Peer::follow(&home);
    fs::write(
        home.plugins().join("conform.toml"),
        built("conform", "toml"),
    )
    .unwrap();
    fs::write(home.plugins().join("conform.wasm"), bytes).unwrap();
    home.ok(&["tool", "grant", "conform"]);
    peer.wait(|peer| {
        let tool = peer.state().meta().tool_of("Conform");
        tool.is_some().then_some(())
    });

    // Another name, by a command that is typed into the tag and swept with the second button.
    pty.keys(TAG_OR_BODY);
    pty.keys("Edit f c.txt");
    pty.sweep(Button::B2, "Edit f c.txt");
    let path = home.files().join("c.txt");
    pty.wait_tag(&tag_of(&path));
    pty.keys(TO_START);
    pty.keys(TAG_OR_BODY);

    pty.keys(TO_END);
    pty.keys(TYPED);
    wait_end(&mut peer, &path, &TYPED.replace('\r', "\n"));
    pty.keys(PUT);
    wait_saved(&mut peer, &path, SaveCause::Put);
    pty.keys(&format!("\x1b[200~{PASTED}\x1b[201~"));
    pty.keys(UNDO_AND_REDO);

    // The second button over the command, and the first while it is down: with an argument.
    let (x, y) = pty.wait_for("Conform");
    let (x, y) = (x + 1, y + 1);
    pty.keys(&format!(
        "\x1b[<1;{x};{y}M\x1b[<0;{x};{y}M\x1b[<0;{x};{y}m\x1b[<1;{x};{y}m"
    ));
    // The command ends with an error, so that there is something to see of its end.
    let errors = home.files().join("+Errors");
    wait_end(&mut peer, &errors, "conform: größer 🦀\n");
    let printed = home.ok(&["cat", "+conform"]);
    let printed = printed.replace(text(home.path()), "~");
    // The new file in the directory is reported at any time, once the disk is quiet.
    let is_timed = |line: &&str| line.contains("file((b1, \"~/files/\", true))");
    let lines = printed.split_inclusive('\n');
    let printed: String = lines.filter(|line| !is_timed(line)).collect();
    for (number, (line, expected)) in (1..).zip(printed.lines().zip(EXPECTED.lines())) {
        assert_eq!(line, expected, "line {number} of {name}");
    }
    assert_eq!(printed, EXPECTED, "{name}");
    let log = home.ok(&["tool", "log", "conform"]);
    assert!(log.contains("\ninfo: größer 🦀\n"), "{log}");
}

#[test]
fn a_component_in_rust_sees_the_whole_interface() {
    check("conform");
}

#[test]
fn a_component_in_c_sees_the_whole_interface() {
    check("conform-c");
}

#[test]
fn a_component_in_go_sees_the_whole_interface() {
    if is_left_to_long("languages") {
        return;
    }
    check("conform-go");
}

#[test]
fn a_component_in_python_sees_the_whole_interface() {
    if is_left_to_long("languages") {
        return;
    }
    check("conform-py");
}

#[test]
fn a_component_in_javascript_sees_the_whole_interface() {
    if is_left_to_long("languages") {
        return;
    }
    check("conform-js");
}
