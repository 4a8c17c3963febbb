//! Everything that apex 0.3.0 (631a0b4) stored still opens in full.

use std::fs;
use std::path::{Path, PathBuf};

use apex_core::ids::GroupId;
use apex_core::model::panel::{Dock, Side};
use apex_core::model::records::{self, PathDigest};
use apex_tests::harness::pty::WIDTH;
use apex_tests::harness::{Home, Peer, Pty};

use super::{FILES, NOTES, replay_and_import};
use crate::e2e::{TIDY, UNDO, screen, wait_end};

const FIXTURE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/data/state-631a0b4");

/// The undo groups in `shared.txt`: one UI's typing, and the edits that undid and redid it.
const TYPED: GroupId = GroupId::new(1_099_511_627_786);
const UNDONE: GroupId = GroupId::new(1_099_511_627_787);
const REDONE: GroupId = GroupId::new(1_099_511_627_788);

fn home_with(part: &str) -> Home {
    super::home_with(&[&format!("../state-631a0b4/{part}")])
}

pub(super) fn file(name: &str) -> PathBuf {
    Path::new(FILES).join(name)
}

#[track_caller]
pub(super) fn wait_text(peer: &mut Peer, path: &Path, expected: &str) {
    peer.wait_buffer(path, |buffer| buffer.text().to_string() == expected);
}

/// Checks the session `main`, and returns a follower of it.
fn check_main(home: &Home) -> Peer {
    let mut peer = Peer::follow(home);
    check_buffers(home);
    let build = home.ok(&["cat", &format!("{FILES}/+Build")]);
    assert!(build.starts_with("$ echo built\nbuilt\n"));
    check_settings(&mut peer);
    check_records(&peer);
    peer
}

pub(super) fn check_buffers(home: &Home) {
    let cat = |name: &str| home.ok(&["cat", &format!("{FILES}/{name}")]);
    assert_eq!(cat("notes.txt"), NOTES);
    assert_eq!(cat("shared.txt"), "one middle\ntwo");
    assert_eq!(cat("src/a.recipe"), "bake bread\n");
}

/// `wrap` came from a settings file that this user lacks, and `rulers` from `apex set`.
fn check_settings(peer: &mut Peer) {
    peer.wait(|peer| (!peer.state().meta().settings.contains_key("wrap")).then_some(()));
    assert_eq!(peer.state().meta().settings["rulers"], "72");
}

fn check_records(peer: &Peer) {
    let state = peer.state();
    let root = format!("{FILES}/");
    let last_build = records::LAST_BUILD.at(PathDigest::of(&root));
    assert_eq!(last_build.get(state.meta()), Some("echo built"));

    let top = state.buffer(state.layout().unwrap().top).unwrap();
    assert_eq!(records::USER_DIRECTORY.get(top), Some(root.as_str()));
    assert_eq!(records::USER_PROJECT.get(top), Some(root.as_str()));
    let recent = records::RECENT_PATHS.get(top).unwrap();
    assert_eq!(
        Vec::from_iter(recent.into_iter().map(PathBuf::from)),
        ["src/a.recipe", "shared.txt", "notes.txt", "closed.txt"].map(file)
    );

    let (_, shared) = peer.buffer(&file("shared.txt")).unwrap();
    assert!(shared.is_modified());
    assert_eq!(records::PROJECT_ID.get(shared), Some(PathDigest::of(FILES)));
    assert_eq!(records::UNDOES.at(UNDONE).get(shared), Some(TYPED));
    assert_eq!(records::REDOES.at(REDONE).get(shared), Some(TYPED));
}

/// Starts a UI outside any project. It shows the fixture's, whose directory does not exist.
pub(super) fn open_project(home: &Home) -> Pty {
    Pty::apex_of(home, &[], |command| command.cwd("/"))
}

pub(super) fn check_panes(ui: &Pty) {
    ui.wait("two panes at the right, one above the other", |screen| {
        let (upper_x, upper_y) = screen.find("one middle")?;
        let (lower_x, lower_y) = screen.find("bake bread")?;
        (upper_x > WIDTH / 3 && upper_x == lower_x && upper_y < lower_y).then_some(())
    });
}

pub(super) fn check_selection_and_undo(ui: &mut Pty, peer: &mut Peer) {
    ui.keys("\x1bwa.recipe\rmix");
    wait_text(peer, &file("src/a.recipe"), "mix bread\n");
    ui.keys("\x1bwshared.txt\r");
    for expected in ["middle\ntwo", "middle\n"] {
        ui.keys(UNDO);
        wait_text(peer, &file("shared.txt"), expected);
    }
    ui.keys("\x1bwnotes.txt\r");
    ui.keys(&UNDO.repeat(8));
    wait_text(peer, &file("notes.txt"), "first line\n");
}

#[test]
fn the_state_directory_and_its_spool_open() {
    let home = home_with("state");
    let _daemon = home.daemon();
    let mut peer = check_main(&home);
    let mut ui = open_project(&home);
    wait_end(&mut peer, &file("+Recovered"), ":\ntyped offline\n");
    check_panes(&ui);
    check_selection_and_undo(&mut ui, &mut peer);
    assert_eq!(home.run(&["ls"]).stderr, "");
}

#[test]
fn the_export_imports_and_replays_to_the_same_hashes() {
    let home = replay_and_import(FIXTURE);
    let mut peer = check_main(&home);
    let mut ui = open_project(&home);
    ui.wait_for("Build succeeded");
    check_panes(&ui);
    check_selection_and_undo(&mut ui, &mut peer);
}

#[test]
fn a_panel_keeps_its_rows_side_and_width() {
    let home = replay_and_import(&format!("{FIXTURE}/panel"));
    let peer = Peer::follow(&home);
    let (_, panel) = peer.buffer(&file("+tree")).unwrap();
    let mut dock = Dock::new("tree", Side::Left);
    dock.activate = "TreeOpen";
    assert_eq!(records::DOCK.get(panel), Some(dock));

    // A panel is shown only while its tool is installed. Without a grant, that changes no row.
    home.install("tree");
    let ui = open_project(&home);
    ui.wait("a panel of 37 columns at the left", |screen| {
        let (x, y) = screen.find("▾ src")?;
        let border = screen.row(y.into()).chars().nth(37)?;
        (x < 37 && border == '│').then_some(())
    });
}

pub(super) fn check_record_keys(fixture: &str) {
    let current: Vec<_> = records::ALL
        .iter()
        .chain(&records::RETIRED)
        .map(|spec| format!("{:?} {}", spec.scope, spec.pattern))
        .collect();
    let released = fs::read_to_string(format!("{fixture}/record-keys.txt")).unwrap();
    for record in released.lines() {
        assert!(current.iter().any(|it| it == record), "{record} is gone");
    }
}

#[test]
fn every_record_keeps_its_key_and_scope() {
    check_record_keys(FIXTURE);
}

#[test]
fn vim_mappings_snippets_and_a_language_definition_take_effect() {
    let home = home_with("config");
    let path = home.file("a.recipe", b"");
    let mut ui = screen(&home, &path);
    ui.wait_for("NORMAL");
    ui.keys("iov\t");
    ui.wait_for("heat to 200 degrees");
    // `jk` leaves Insert mode, and `<Leader>m` comments the line.
    ui.keys("180jk m");
    ui.wait_for("%% heat to 180 degrees");
}

#[test]
fn an_installed_component_for_interface_1_2_keeps_its_grant_and_lock() {
    let home = home_with("tool/.");
    let _daemon = home.daemon();
    home.ok(&["new", "main"]);
    crate::tools::stored_components::wait_refused(&home, TIDY);
    // Only a tool that is listed in the lock can be removed.
    home.ok(&["tool", "remove", TIDY]);
}
