//! `History`, `apex history` and vim's `g-`.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use apex_core::ids::Shard;
use apex_tests::harness::agent::Agent;
use apex_tests::harness::deadlines::{Deadline, with_factor};
use apex_tests::harness::home::{Patience, text};
use apex_tests::harness::{Home, Peer, Proxy, Pty, Way};
use serde_json::json;

use super::{PUT, TO_END, UNDO, behind, screen};

const HISTORY: &str = "\x1bhh";
const PROMPT: &str = "\x1b[19~";
const DOWN: &str = "\x1b[B";

fn exec(home: &Home, path: &Path, line: &str) -> String {
    home.ok(&["window", "-w", &home.window_id(text(path)), "exec", line])
}

/// Opens a file with the first text, and saves each of the others.
fn file_with(home: &Home, name: &str, texts: &[&str]) -> PathBuf {
    let path = home.file(name, texts[0].as_bytes());
    home.ok(&["open", text(&path)]);
    for next in &texts[1..] {
        exec(
            home,
            &path,
            &format!("Edit ,c/{}/", next.replace('\n', "\\n")),
        );
        exec(home, &path, "Put");
    }
    path
}

fn oldest(home: &Home, path: &Path) -> String {
    let versions = home.json(&["history", "list", text(path), "--json"]);
    versions.as_array().unwrap().last().unwrap()["id"].to_string()
}

#[track_caller]
fn wait_text(home: &Home, path: &Path, expected: &str) {
    let read = || home.run(&["cat", text(path)]).text();
    let patience = Patience::new();
    while read() != expected {
        patience.check(read);
    }
}

#[test]
fn keys_typed_ahead_restore_a_row_of_a_reopened_file_and_undo_takes_it_back() {
    let home = Home::new();
    let path = file_with(&home, "a.txt", &["one\n", "two\n", "three\n"]);
    exec(&home, &path, "Del");
    let proxy = Proxy::slow(&home, Duration::from_millis(60));
    let mut ui = behind(&proxy, &home, &path);
    ui.keys(&format!("{HISTORY}{TO_END}r>"));
    wait_text(&home, &path, ">one\n");
    ui.keys(&UNDO.repeat(2));
    wait_text(&home, &path, "three\n");
    assert!(!home.ok(&["window", "ls"]).contains("+History"));
    assert!(exec(&home, &path, "Changes a.txt").contains("-one\n+two\n"));
}

#[test]
fn one_change_is_restored_and_a_new_list_replaces_the_old_one() {
    let home = Home::new();
    let path = file_with(&home, "a.txt", &["a\nsame\nb\n", "A\nsame\nB\n"]);
    let mut ui = screen(&home, &path);
    ui.keys(&format!("{HISTORY}\x1bt"));
    wait_text(&home, &path, "a\nsame\nB\n");
    ui.keys(&format!("{PROMPT}History since 1h\r"));
    ui.wait_for("[ ] a.txt");
    ui.wait_gone("a.txt+History");
}

#[test]
fn a_restore_keeps_what_another_ui_types_meanwhile() {
    let home = Home::new();
    let path = file_with(&home, "a.txt", &["former\nsame\n", "latter\nsame\n"]);
    let mut typist = screen(&home, &path);
    let proxy = Proxy::new(&home);
    let mut ui = behind(&proxy, &home, &path);
    ui.keys(HISTORY);
    ui.wait_for("former");
    proxy.hold(Way::Down);
    ui.keys("r");
    ui.wait_for("Shift-F2 cancels");
    typist.keys(&format!("{TO_END}typed"));
    wait_text(&home, &path, "latter\nsame\ntyped");
    proxy.release(Way::Down);
    wait_text(&home, &path, "former\nsame\ntyped");
    ui.keys(UNDO);
    wait_text(&home, &path, "latter\nsame\ntyped");
}

#[test]
fn a_restore_outlasts_the_snapshot_after_its_ui_was_suspended() {
    let home = with_factor(Deadline::Keys, 4, || {
        with_factor(Deadline::Leader, 4, Home::new)
    });
    let path = file_with(&home, "a.txt", &["former\nsame\n", "latter\nsame\n"]);
    let mut typist = screen(&home, &path);
    typist.catch_up(&home);
    let mut peer = Peer::follow(&home);
    let shard = Shard::Buffer(peer.buffer(&path).unwrap().0);
    let typists = peer.leader(shard);
    let proxy = Proxy::new(&home);
    let mut ui = behind(&proxy, &home, &path);
    let restore = format!("{PROMPT}History restore {} a.txt\r", oldest(&home, &path));
    ui.keys(DOWN);
    peer.wait(|peer| (peer.leader(shard) != typists).then_some(()));
    ui.catch_up(&home);
    proxy.hold(Way::Down);
    typist.keys(&format!("{TO_END}typed"));
    wait_text(&home, &path, "latter\nsame\ntyped");
    // The UI thinks that it still leads. The daemon rejects this move, so the typing reaches the UI
    // only in a snapshot.
    ui.keys(&format!("{DOWN}{restore}"));
    ui.wait_for("Shift-F2 cancels");
    proxy.release(Way::Down);
    wait_text(&home, &path, "former\nsame\ntyped");
}

#[test]
fn selected_or_all_files_of_a_project_are_restored_as_one_undo_step() {
    let home = Home::new();
    let paths = ["a.txt", "b.txt", "c.txt"].map(|name| file_with(&home, name, &["old\n"]));
    let deleted = file_with(&home, "d.txt", &["gone\n"]);
    let mut ui = screen(&home, &paths[0]);
    ui.keys("\x1bhmall well\r");
    ui.wait_for("marked");
    for path in &paths {
        exec(&home, path, "Edit ,s/old/new/");
    }
    exec(&home, &paths[2], "Put");
    exec(&home, &paths[2], "Del");
    exec(&home, &deleted, "Del");
    fs::remove_file(&deleted).unwrap();
    let expect = |texts: [&str; 3]| {
        for (path, expected) in paths.iter().zip(texts) {
            wait_text(&home, path, expected);
        }
    };
    ui.keys(&format!("\x1bhH\r {DOWN}{DOWN} r"));
    expect(["old\n", "new\n", "old\n"]);
    ui.keys(UNDO);
    expect(["new\n"; 3]);
    ui.keys(&format!("{PROMPT}History since all well\rR"));
    ui.wait_for("restored 4 files");
    expect(["old\n"; 3]);
    assert_eq!(fs::read(deleted).unwrap(), b"gone\n");
}

#[test]
fn a_script_gets_back_the_exact_bytes_of_a_deleted_directory() {
    let home = Home::new();
    home.git(&["init"]);
    let directory = home.files().join("sub");
    fs::create_dir(&directory).unwrap();
    let files: [(&str, &[u8]); 4] = [
        ("sub/it's a:1", b"a\r\nb\r\nc\nd"),
        ("sub/line\r\nbreak", b"caf\xe9 cr\xe8me\n"),
        ("sub/wide", b"\xff\xfea\0\n\0"),
        ("sub/empty", b""),
    ];
    for (name, bytes) in files {
        let path = home.file(name, bytes);
        home.ok(&["open", name]);
        let shown = home.run(&["history", "show", name, &oldest(&home, &path)]);
        assert_eq!(shown.stdout, bytes);
        exec(&home, &path, "Del");
    }
    home.ok(&["history", "mark", "m"]);
    fs::remove_dir_all(directory).unwrap();
    assert_eq!(
        home.ok(&["history", "since", "m"])
            .matches("deleted")
            .count(),
        4
    );
    let restored = home.json(&["history", "restore", "--since", "m", "sub", "--json"]);
    assert_eq!(restored.as_array().unwrap().len(), 4);
    for (name, bytes) in files {
        assert_eq!(fs::read(home.files().join(name)).unwrap(), bytes, "{name}");
    }
}

#[test]
fn a_file_alone_is_listed_unless_another_is_named_history() {
    let home = Home::new();
    file_with(&home, "a.txt", &["one\n"]);
    assert!(home.ok(&["history", "a.txt"]).contains("opened"));
    assert_eq!(home.run(&["history", "--json"]).code, Some(2));
    home.file("history", b"a chronicle\n");
    for words in [
        ["history", "--json", "a.txt"],
        ["history", "a.txt", "--json"],
    ] {
        assert_eq!(home.json(&words)[0]["reason"], "opened");
    }
    let _ui = Pty::apex(&home, &["history", "a.txt"]);
    home.wait_window_id("/history");
}

#[test]
fn undo_takes_back_the_encoding_of_a_restored_version() {
    let home = Home::new();
    let path = file_with(&home, "a.txt", &["é\n"]);
    exec(&home, &path, "Encoding latin1");
    exec(&home, &path, "Put");
    let _ui = screen(&home, &path);
    home.ok(&[
        "history",
        "restore",
        "a.txt",
        &oldest(&home, &path),
        "--save",
    ]);
    assert_eq!(fs::read(&path).unwrap(), "é\n".as_bytes());
    exec(&home, &path, "Undo");
    assert_eq!(home.run(&["cat", "a.txt"]).stdout, b"\xe9\n");
}

#[test]
fn vim_walks_to_undone_text_and_past_a_restart_on_a_slow_link() {
    let home = Home::new();
    let path = file_with(&home, "a.txt", &["first\n", "a\n"]);
    exec(&home, &path, "Del");
    home.ok(&["set", "keys", "vim"]);
    home.ok(&["daemon", "restart"]);
    let proxy = Proxy::slow(&home, Duration::from_millis(40));
    let mut ui = behind(&proxy, &home, &path);
    for (keys, expected) in [
        ("Ab\x1buAc\x1bg-", "ab\n"),
        ("g-g-", "first\n"),
        ("3g+A!\x1b", "ac!\n"),
        (":earlier 1f\r", "a\n"),
        (":ea 100d\r", "first\n"),
        (":later 1h\r", "ac!\n"),
        ("u", "first\n"),
    ] {
        ui.keys(keys);
        wait_text(&home, &path, expected);
    }
}

#[test]
fn each_change_is_a_step_if_only_the_ui_has_vim_keys() {
    let home = Home::new();
    let path = home.file("a.txt", b"abcd\n");
    let mut ui = Pty::apex(&home, &["--keys", "vim", text(&path)]);
    ui.keys("xxxg-g-:wq\r");
    assert_eq!(ui.end().0, 0);
    assert_eq!(fs::read(path).unwrap(), b"bcd\n");
}

#[test]
fn only_the_user_sees_a_version_and_forgetting_asks_first() {
    let home = Home::new();
    let path = file_with(&home, "a.txt", &["hunter2\n", "public\n"]);
    exec(&home, &path, "Del");
    let mut ui = screen(&home, &path);
    assert!(exec(&home, &path, "Changes a.txt").contains("hunter2"));
    ui.keys(HISTORY);
    ui.wait_for("hunter2");
    for (_, buffer) in Peer::follow(&home).state().buffers() {
        let shown = buffer.text().to_string();
        assert!(buffer.is_private() || !shown.contains("hunter2") && !shown.contains("opened"));
    }
    let mut agent = Agent::start(&mut home.command(&["mcp"]));
    let read = agent.call("read", &json!({"path": "a.txt+History+Diff"}));
    assert!(!read.to_string().contains("hunter2"));
    let mut viewer = Pty::apex(&home, &["--read-only"]);
    viewer.wait_for("public");
    viewer.keys(&format!("{HISTORY}{PROMPT}handled"));
    viewer.wait_for("handled");
    assert!(!viewer.text().contains("hunter2"));

    let id = oldest(&home, &path);
    assert_eq!(home.run(&["history", "forget", "a.txt"]).code, Some(2));
    ui.keys(&format!("{PROMPT}History forget\r"));
    ui.wait_for("history for good?");
    ui.wait_for("Alt-Shift-Y yes");
    assert_eq!(home.ok(&["history", "show", "a.txt", &id]), "hunter2\n");
    ui.keys("\x1bY");
    ui.wait_gone("hunter2");
    assert_ne!(home.run(&["history", "show", "a.txt", &id]).code, Some(0));
}

#[test]
fn a_tool_keeps_its_own_history_command() {
    let home = Home::new();
    home.precompile_script_engine();
    let path = file_with(&home, "a.txt", &["one\n", "two\n"]);
    let script = home.plugins().join("mine.js");
    let source = r#"// apex-tool
// summary = "Has a command named History."
// want = [
//   { cap = "shard.follow", scope = "buffer:*" },
//   { cap = "shard.propose", scope = "buffer:*" },
// ]
import apex from "apex";
apex.command("History", "is mine", (call) => call.buffer.setText("mine\n"));
"#;
    fs::write(&script, source).unwrap();
    home.ok(&["tool", "grant", "--dev", text(&script)]);
    Peer::follow(&home).wait(|peer| peer.state().meta().tool_of("History").map(drop));
    let mut ui = screen(&home, &path);
    ui.keys(&format!("{PROMPT}History\r"));
    wait_text(&home, &path, "mine\n");
    ui.keys(&format!("{HISTORY}r{PUT}"));
    wait_text(&home, &path, "two\n");
    home.ok(&["history", "restore", "a.txt", &oldest(&home, &path)]);
    wait_text(&home, &path, "one\n");
}
