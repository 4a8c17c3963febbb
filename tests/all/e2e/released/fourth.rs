//! Everything that apex 0.4.0 (cd4f3a3) stored still opens in full.

use std::fs;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};

use apex_tests::harness::home::{program, text};
use apex_tests::harness::{Ended, Home, Peer, Pty};
use sha2::{Digest as _, Sha256};

use super::third::{
    check_buffers, check_panes, check_record_keys, check_selection_and_undo, file, open_project,
    wait_text,
};
use super::{NOTES, replay_and_import};
use crate::e2e::screen;

const FIXTURE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/data/state-cd4f3a3");
/// The second project and its file. They need not exist.
const OTHER: &str = "/tmp/apex-fixture/other";
const LIST: &str = "/tmp/apex-fixture/other/list.txt";
const UP: &str = "\x1b[A";
const REMOTE: &str = ".apex-remote";

fn home_with(part: &str) -> Home {
    super::home_with(&[&format!("../state-cd4f3a3/{part}")])
}

/// Uses the mark `b`, the macro `q`, the register `a` and both histories.
fn check_vim_memory(home: &Home) {
    let mut peer = Peer::follow(home);
    let mut ui = Pty::apex_of(home, &["--keys", "vim"], |command| command.cwd("/"));
    ui.wait_for("NORMAL");
    ui.keys(":b list.txt\r");
    ui.wait_for("figs!");
    ui.keys("gg'b@q");
    wait_text(&mut peer, Path::new(LIST), "figs!\npears\nplums!\n");
    ui.keys(&format!("\"apgg/{UP}\rx"));
    wait_text(&mut peer, Path::new(LIST), "figs!\npears\nlums!\npears\n");
    ui.keys(&format!(":s{UP}"));
    ui.wait_for("s/apples/figs/");
}

#[test]
fn the_state_directory_opens_and_its_spool_is_merged() {
    let home = home_with("state");
    let _daemon = home.daemon();
    check_buffers(&home);
    let mut peer = Peer::follow(&home);
    let mut ui = open_project(&home);
    let merged = format!("{NOTES}typed offline");
    wait_text(&mut peer, &file("notes.txt"), &merged);
    check_panes(&ui);
    check_selection_and_undo(&mut ui, &mut peer);
    assert_eq!(home.run(&["ls"]).stderr, "");
}

#[test]
fn the_export_imports_and_replays_to_the_same_hashes() {
    let home = replay_and_import(FIXTURE);
    check_buffers(&home);
    let mut peer = Peer::follow(&home);
    let mut ui = open_project(&home);
    check_panes(&ui);
    check_selection_and_undo(&mut ui, &mut peer);
}

#[test]
fn the_journal_and_the_export_keep_what_vim_remembers() {
    let home = home_with("state");
    let _daemon = home.daemon();
    check_vim_memory(&home);
    check_vim_memory(&replay_and_import(FIXTURE));
}

/// The session sets `history.days`, so these versions do not expire.
#[test]
fn the_history_keeps_its_versions_and_its_mark() {
    let home = home_with("state");
    let _daemon = home.daemon();
    let listed = home.json(&["history", "list", "--json", LIST]);
    let versions = listed.as_array().unwrap();
    for (id, author, reason, expected) in [
        (6, "disk", "opened", "apples\npears\nplums\n"),
        (7, "user", "edited", "apples!\npears\nplums\n"),
        (8, "user", "saved", "figs!\npears\nplums\n"),
    ] {
        let version = versions.iter().find(|it| it["id"] == id).unwrap();
        assert_eq!(version["author"], author);
        assert_eq!(version["reason"], reason);
        let id = format!("{id}");
        assert_eq!(home.ok(&["history", "show", LIST, &id]), expected);
    }
    let marks = home.json(&["history", "mark", "-C", OTHER, "--json"]);
    assert_eq!(marks[0]["name"], "picked");
    assert_eq!(marks[0]["time_ms"], 1_798_665_324_403_u64);
}

#[test]
fn every_record_keeps_its_key_and_scope() {
    check_record_keys(FIXTURE);
}

#[test]
fn a_vim_leader_and_a_history_setting_take_effect() {
    let home = home_with("config");
    let mut ui = screen(&home, &home.file("a.txt", b"one\n"));
    ui.wait_for("NORMAL");
    ui.keys(",h");
    ui.wait_for("a.txt history");
    let log = home.file("a.log", b"one\n");
    home.ok(&["open", text(&log)]);
    let refusal = home.run(&["history", "list", text(&log)]).stderr;
    assert!(refusal.contains("history.exclude"), "{refusal}");
}

#[track_caller]
fn run(home: &Home, program: &Path, arguments: &[&str]) {
    let ended = Ended::new(home.program(program, arguments).output().unwrap());
    assert_eq!(ended.code, Some(0), "{}", ended.stderr);
}

fn remote_link(home: &Home, name: &str) -> PathBuf {
    home.path().join(REMOTE).join(name).read_link().unwrap()
}

/// Unpacks and activates the built apex, as `apex --ssh` does on a server.
fn install_remotely(home: &Home) {
    let stage = "new-0123456789abcdef0123456789abcdef-1/apex";
    let tree = home.path().join(REMOTE).join(stage);
    fs::create_dir_all(&tree).unwrap();
    let apex = tree.join("apex");
    // A copy made by this process could be busy, if another test forks while it is open.
    let built = program("apex");
    run(home, Path::new("cp"), &[text(&built), text(&apex)]);
    let hash = Sha256::digest(fs::read(&apex).unwrap());
    let hash: Vec<_> = hash.iter().map(|it| format!("{it:02x}")).collect();
    fs::write(tree.join("SHA256SUMS"), hash.concat() + "  apex\n").unwrap();
    run(home, &apex, &["remote", "activate"]);
}

#[test]
fn a_remote_installation_is_upgraded_and_removed() {
    let home = home_with("remote/.");
    let released = remote_link(&home, "current");
    install_remotely(&home);
    assert_eq!(remote_link(&home, "previous"), released);
    let root = home.path().join(REMOTE);
    run(&home, &root.join("current/apex"), &["remote", "uninstall"]);
    assert!(!root.exists());
}

/// A newer version stays current only if every file matches its `SHA256SUMS`.
#[test]
fn the_hashes_of_a_remote_installation_are_read() {
    let home = home_with("remote/.");
    let root = home.path().join(REMOTE);
    let released = remote_link(&home, "current");
    let newer = PathBuf::from(text(&released).replace("0.4.0", "999.0.0"));
    fs::rename(root.join(released), root.join(&newer)).unwrap();
    fs::remove_file(root.join("current")).unwrap();
    symlink(&newer, root.join("current")).unwrap();
    install_remotely(&home);
    assert_eq!(remote_link(&home, "current"), newer);
}
