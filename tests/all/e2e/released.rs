//! Everything that apex 0.1.0 stored still opens in full.

mod fourth;
mod second;
mod third;

use apex_core::replica::undo;
use apex_core::replica::undo::Direction;
use apex_core::replica::windows;
use std::fs;
use std::path::Path;

use apex_core::ids::{Shard, ViewId};
use apex_core::model::entry::AttachmentKind;
use apex_core::protocol::Takeover;
use apex_core::text::Span;
use apex_tests::harness::home::text;
use apex_tests::harness::{Home, Peer, Pty};

use super::wait_end;

const FIXTURE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/data/state-0.1.0");
/// The directory in the buffers' names. It need not exist.
const FILES: &str = "/tmp/apex-fixture/files";
const NOTES: &str = "first line\nbefore the restart\nafter the restart: é漢\n";

/// Returns a user with a copy of these parts of the fixture.
pub(super) fn home_with(parts: &[&str]) -> Home {
    let home = Home::new();
    for part in parts {
        let arguments = ["-R", &format!("{FIXTURE}/{part}"), text(home.path())];
        let status = home.program(Path::new("cp"), &arguments).status();
        assert!(status.unwrap().success());
    }
    home
}

/// Checks the hashes of a fixture's export, and returns a user who has imported it.
fn replay_and_import(fixture: &str) -> Home {
    let home = Home::new();
    let export = format!("{fixture}/main.apex");
    let hashes = fs::read_to_string(format!("{fixture}/main.hashes")).unwrap();
    assert_eq!(home.ok(&["replay", &export]), hashes);
    assert_eq!(home.ok(&["import", &export]), "main\n");
    home
}

/// Checks the text, windows, settings and undo history of the session `main`.
fn check_main(home: &Home) {
    for (name, bytes) in [
        ("notes.txt", NOTES.as_bytes()),
        ("windows.txt", b"\xef\xbb\xbfone\r\ntwo\r\n"),
        ("latin1.txt", b"caf\xe9\n"),
    ] {
        assert_eq!(home.run(&["cat", &format!("{FILES}/{name}")]).stdout, bytes);
    }
    let notes = Path::new(FILES).join("notes.txt");
    let listed = &home.json(&["ls", "--json"])[0];
    assert_eq!(listed["windows"], 4);
    assert_eq!(listed["modified"], serde_json::json!([text(&notes)]));
    let mut ui = Peer::join(home, AttachmentKind::Ui, Takeover::Steal);
    assert_eq!(ui.state().meta().settings["tab"], "3");
    let id = ui.buffer(&notes).unwrap().0;
    ui.wait(|ui| (ui.leader(Shard::Buffer(id)) == Some(ui.attachment())).then_some(()));
    let node = ui.client().node_mut().unwrap();
    let view = ViewId::Body(windows::window_of_buffer(node, id).unwrap());
    while node.state().buffer(id).unwrap().undo_group().is_some() {
        undo::step(node, view, Direction::Back).unwrap();
    }
    assert_eq!(
        node.state().buffer(id).unwrap().text().to_string(),
        "first line\n"
    );
}

#[test]
fn the_state_directory_opens() {
    let home = home_with(&["state"]);
    let _daemon = home.daemon();
    assert_eq!(home.json(&["ls", "--json"])[1]["label"], "second");
    check_main(&home);
}

#[test]
fn a_stop_marker_and_a_quarantine_report_are_read() {
    let home = home_with(&["../state-stopped/state"]);
    let _daemon = home.daemon();
    assert_eq!(home.ok(&["cat", &format!("{FILES}/new.txt")]), "unsaved\n");
    let warnings = home.run(&["ls"]).stderr;
    assert_eq!(warnings.lines().count(), 1, "{warnings}");
    assert!(warnings.contains("checkpoint is missing"), "{warnings}");
    let report = home.run(&["doctor"]).text();
    let finding = report
        .lines()
        .find(|line| line.contains("checkpoint is missing"));
    assert!(
        finding.is_some_and(|line| line.starts_with("warning")),
        "{report}"
    );
}

#[test]
fn the_export_imports_and_replays_to_the_same_hashes() {
    check_main(&replay_and_import(FIXTURE));
}

#[test]
fn the_spool_is_recovered() {
    let home = home_with(&["state"]);
    let _daemon = home.daemon();
    let _ui = Pty::apex(&home, &[]);
    let recovered = Path::new(FILES).join("+Recovered");
    wait_end(&mut Peer::follow(&home), &recovered, ":\ntyped offline\n");
    assert_eq!(home.run(&["ls"]).stderr, "");
}

#[test]
fn the_grant_and_the_lock_of_an_installed_tool_hold() {
    let home = home_with(&["config", "data"]);
    let _daemon = home.daemon();
    home.ok(&["new", "main"]);
    crate::tools::stored_components::wait_refused(&home, "conform-c");
    // Only a tool that is listed in the lock can be removed.
    home.ok(&["tool", "remove", "conform-c"]);
    assert!(
        !home
            .path()
            .join("data/apex/plugins/conform-c.wasm")
            .exists()
    );
}

#[test]
fn utf16_keeps_one_bom_when_a_client_edits_it_like_a_character() {
    let home = Home::new();
    let _daemon = home.daemon();
    for (name, at) in [("displaced", Span::at(0)), ("deleted", Span::new(0, 1))] {
        let path = home.file(name, b"\xFF\xFEa\0\xFF\xFE");
        home.ok(&["open", text(&path)]);
        Peer::follow(&home).edit(&path, at, "x").unwrap();
        for _ in 0..2 {
            home.ok(&["put", text(&path)]);
            assert_eq!(fs::read(&path).unwrap(), b"\xFF\xFEx\0a\0\xFF\xFE");
        }
    }
}
