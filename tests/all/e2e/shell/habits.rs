//! Starting apex as one starts other editors, and from other logins.

use std::fs;

use apex_tests::harness::home::{Patience, program};
use apex_tests::harness::{Ended, Home, Peer};

use super::{CLOSE, command, current, terminal, wait_cursor, write};
use crate::e2e::{EXIT, PUT};

const ABORT: &str = "\x1bhx";

#[test]
fn plus_goes_to_a_position_without_selecting_text() {
    let home = Home::new();
    write(&home, "f", "one\ntwo\nthree\n");
    for (arguments, typed) in [("+2 f", "!two"), ("f +1:2", "o!ne"), ("+/ree f", "th!ree")] {
        let mut ui = terminal(&home, &format!("exec apex {arguments}"));
        ui.wait_for("two");
        ui.keys("!");
        ui.wait_for(typed);
        ui.keys(&[PUT, EXIT].concat());
        assert_eq!(ui.end().0, 0);
    }
}

#[test]
fn only_selected_text_of_a_file_in_a_trusted_project_starts_a_program_unasked() {
    const EXECUTE: &str = "\x1be";
    let home = Home::new();
    write(&home, "p/Makefile", "");
    write(&home, "p/src/f", "uname\n");
    let mut ui = terminal(&home, "exec apex p/src/f");
    ui.wait_for("uname");
    ui.keys(EXECUTE);
    ui.wait_for("It can start a program in an untrusted project.");
    home.ok(&["trust", "p"]);
    ui.keys("\x1b");
    ui.wait_gone("Run this text");
    ui.keys(EXECUTE);
    ui.wait_for("It can start a program.");
    assert!(!ui.text().contains("untrusted project"));
    ui.keys("\x1b");
    ui.wait_gone("Run this text");
    ui.keys(&["\x1b[1;2F", EXECUTE].concat());
    ui.wait_for("Linux");
}

#[test]
fn piped_input_gets_a_window_and_the_keyboard_still_works() {
    let home = Home::new();
    let bytes = [b"first\n\xff", "é\n".repeat(100_000).as_bytes()].concat();
    home.file("input", &bytes);
    let mut ui = terminal(&home, "cat input | apex -");
    ui.wait_for("first");
    assert!(home.run(&["cat", "+Stdin"]).stdout == bytes);
    ui.keys("!");
    ui.wait_for("!first");
}

#[test]
fn piped_input_moves_no_other_ui() {
    for directory in ["one", "two"] {
        let home = Home::new();
        write(&home, "one/Makefile", "work\n");
        write(&home, "two/Makefile", "");
        let mut first = terminal(&home, "cd one; exec apex Makefile");
        first.keys("1");
        first.wait_for("1work");
        let mut second = terminal(&home, &format!("cd {directory}; echo piped | apex -"));
        second.wait_for("piped");
        second.keys("!");
        second.wait_for("!piped");
        first.keys("2");
        first.wait_for("12work");
    }
}

#[test]
fn wait_exits_its_own_ui_with_the_last_window_and_restores_the_focus() {
    let home = Home::new();
    write(&home, "second", "text\n");
    home.ok(&["open", "other", "work"]);
    let mut ui = terminal(&home, "exec apex --wait first second");
    ui.wait_for("text");
    super::in_window(&home, "second", &["exec", "Del"]);
    home.ok(&["open", "first"]);
    ui.keys(&["saved", PUT, CLOSE].concat());
    assert_eq!(ui.end().0, 0);
    assert_eq!(fs::read(home.files().join("first")).unwrap(), b"saved");
    wait_cursor(&home, "work:1:1");
    assert_ne!(terminal(&home, "exec apex --wait first/below").end().0, 0);
    assert!(!current(&home).contains("below"));
}

#[test]
fn wait_starts_a_ui_when_the_leading_one_has_died() {
    let home = Home::new();
    write(&home, "message", "to be edited\n");
    let dead = terminal(&home, "exec apex other");
    dead.wait_tag("other");
    home.wait_window_id("other");
    dead.kill();
    let patience = Patience::new();
    let attached = || home.json(&["status", "--json"])["sessions"][0]["attachments"][0].clone();
    while !attached()["queue_len"].is_null() {
        patience.check(|| attached().to_string());
    }
    assert_eq!(attached()["is_leading"], true);
    let mut ui = terminal(&home, "exec apex --wait message");
    ui.wait_for("to be edited");
    ui.keys(CLOSE);
    assert_eq!(ui.end().0, 0);
}

#[test]
fn wait_shows_the_disk_and_sets_abandoned_text_aside() {
    let home = Home::new();
    let other = terminal(&home, "exec apex unrelated");
    other.wait_tag("unrelated");
    for (list, keys) in [
        ("first", ABORT),
        ("second", &EXIT.repeat(2)),
        ("second", ABORT),
    ] {
        write(&home, "todo", &format!("{list}\r\n"));
        let mut ui = terminal(&home, "exec apex --wait todo");
        ui.wait_for("Ctrl-K F x aborts");
        // It has neither a tab nor a window here, but the status says where the other UI is.
        ui.wait_gone(" unrelated ");
        assert_eq!(home.ok(&["cat", "todo"]), format!("{list}\r\n"));
        ui.keys(&format!("é{keys}"));
        assert_eq!(ui.end().0, 1);
    }
    let recovered = home.ok(&["cat", "+Recovered"]);
    assert!(recovered.contains("éfirst") && recovered.contains("ésecond"));
    for last in [EXIT, CLOSE] {
        let mut ui = terminal(&home, "exec apex --wait todo");
        ui.wait_for("aborts");
        ui.keys(&["!", PUT, last].concat());
        assert_eq!(ui.end().0, 0);
    }
    assert_eq!(
        fs::read(home.files().join("todo")).unwrap(),
        b"!!second\r\n"
    );
    other.wait_gone(" todo");
    other.wait_gone("(unnamed)");
}

#[test]
fn wait_asks_about_other_unsaved_edits_each_time() {
    let home = Home::new();
    write(&home, "notes", "saved\n");
    home.ok(&["open", "notes"]);
    super::in_window(&home, "notes", &["exec", "Edit ,c/mine/"]);
    for (answer, text) in [(2, "mine"), (1, "saved\n")] {
        let mut ui = terminal(&home, "exec apex --wait notes");
        ui.wait_for("Keep the unsaved edits?");
        ui.choose(answer);
        ui.wait_gone("unsaved edits");
        ui.wait_for("aborts");
        ui.wait_for(text.trim());
        ui.keys(ABORT);
        assert_eq!(ui.end().0, 1);
        assert_eq!(home.ok(&["cat", "notes"]), text);
    }
}

#[test]
fn wait_without_a_terminal_ends_with_the_last_ui() {
    let home = Home::new();
    for (keys, code) in [(PUT, 0), ("", 1)] {
        let mut ui = terminal(&home, "exec apex other");
        ui.wait_tag("other");
        let waiting = terminal(&home, "exec apex --wait message </dev/null");
        waiting.wait_for("waiting until you close");
        ui.wait_for("aborts");
        ui.keys(&[keys, EXIT].concat());
        assert_eq!(waiting.end().0, code);
    }
}

#[test]
fn a_tilde_is_the_home_directory_in_commands_and_arguments() {
    let home = Home::new();
    write(&home, "sub/f", "text\n");
    home.ok(&["open", "sub/f"]);
    for line in [
        "Put! ~/a",
        "Edit w ~/b",
        "Edit $r ~/b",
        "New ~/a:1",
        "Edit f ~/c",
    ] {
        super::in_window(&home, "sub/f", &["exec", line]);
    }
    assert_eq!(home.ok(&["cat", "~/a"]), "text\n");
    assert_eq!(home.ok(&["cat", "~/c"]), "text\ntext\n");
    assert!(!home.files().join("sub/~").exists());
}

#[test]
fn a_nested_call_uses_the_running_ui() {
    let home = Home::new();
    write(&home, "notes", "one\ntwo\n");
    let mut ui = terminal(&home, "exec apex");
    ui.wait_for("notes");
    command(&mut ui, "Term apex +2 notes; echo status $?");
    wait_cursor(&home, "notes:2:1");
    ui.keys("!");
    ui.wait_for("!two");
    // Alt-Left returns to the terminal.
    ui.keys("\x1b[1;3D");
    ui.wait_for("status 0");
}

#[test]
fn bare_apex_shows_the_current_directory_in_a_used_session() {
    let home = Home::new();
    write(&home, "sub/listed", "");
    home.ok(&["open", "other"]);
    terminal(&home, "cd sub; exec apex").wait_for("listed");
}

#[test]
fn each_project_root_can_have_its_own_session() {
    let home = Home::new();
    for name in ["a/app/.git/HEAD", "a/app/src/f", "b/app/go.mod"] {
        write(&home, name, "");
    }
    let open = |directory: &str, flags: &[&str]| {
        let mut command = home.command(&[flags, &["open", "f"]].concat());
        assert!(
            command
                .current_dir(home.files().join(directory))
                .output()
                .unwrap()
                .status
                .success()
        );
        let sessions = home.ok(&["ls", "--json"]);
        (
            sessions.matches("\"app-").count(),
            sessions.contains("\"main\""),
        )
    };
    assert_eq!(open("a/app", &["--project"]), (1, false));
    assert_eq!(open("a/app/src", &["--project"]), (1, false));
    assert_eq!(open("b/app", &[]), (1, true));
    write(
        &home,
        "../config/apex/settings.toml",
        "session.per-project = false",
    );
    assert_eq!(open("b/app", &["--project"]), (2, true));
}

#[test]
fn another_runtime_directory_finds_and_replaces_the_daemon() {
    let (home, other) = (Home::new(), Home::new());
    write(&home, "f", "text");
    home.ok(&["open", "f"]);
    let runtime = other.path().join("run");
    let read = home
        .command(&["cat", "f"])
        .env("XDG_RUNTIME_DIR", &runtime)
        .output();
    assert_eq!(Ended::new(read.unwrap()).text(), "text");
    let mut replacement = home.program(&program("apexd"), &["--replace", "--no-tools"]);
    replacement.env("XDG_RUNTIME_DIR", &runtime);
    let _daemon = Home::start(replacement);
    assert!(
        Peer::follow(&home)
            .buffer(&home.files().join("f"))
            .is_some()
    );

    let pointer = fs::read_to_string(home.path().join("state/apex/runtime-dir")).unwrap();
    write(&other, "../state/apex/runtime-dir", &pointer);
    assert!(
        !other.run(&["ls"]).text().contains("main"),
        "a copied state has its own daemon"
    );
}
