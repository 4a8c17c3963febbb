//! Everything that the release c25afa6 stored still opens in full.

use std::path::Path;

use alacritty_terminal::vte::ansi::Color;
use apex_tests::harness::{Editor, Home, Peer, Pty};

use super::{FILES, NOTES, replay_and_import};
use crate::e2e::{UNDO, wait_end};

const FIXTURE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/data/state-c25afa6");

fn home_with(part: &str) -> Home {
    super::home_with(&[&format!("../state-c25afa6/{part}")])
}

fn check_main(home: &Home) {
    let cat = |name: &str| home.run(&["cat", &format!("{FILES}/{name}")]);
    assert_eq!(cat("notes.txt").text(), NOTES);
    assert_eq!(cat("windows.txt").stdout, b"\xef\xbb\xbfone\r\ntwo\r\n");
    assert_eq!(cat("utf16.txt").stdout, b"\xff\xfew\0i\0d\0e\0\n\0");
    assert!(cat("+Build").text().starts_with("$ echo built\nbuilt\n"));
    assert!(cat("-sh").text().contains("\nshell-42\n"));
    let peer = Peer::follow(home);
    assert_eq!(peer.state().meta().settings["theme"], "fixture");
    let (_, notes) = peer.buffer(&Path::new(FILES).join("notes.txt")).unwrap();
    assert_eq!(
        (notes.setting("tab"), notes.is_modified()),
        (Some("3"), true)
    );
}

#[test]
fn the_state_directory_and_its_spool_open() {
    let home = home_with("state");
    let _daemon = home.daemon();
    check_main(&home);
    let notes = Path::new(FILES).join("notes.txt");
    let (mut peer, mut ui) = (Peer::follow(&home), Pty::apex(&home, &[]));
    let recovered = Path::new(FILES).join("+Recovered");
    wait_end(&mut peer, &recovered, ":\ntyped offline\n");
    ui.keys("\x1bwnotes.txt\r");
    ui.keys(&UNDO.repeat(8));
    wait_end(&mut peer, &notes, "first line\n");
    assert_eq!(home.run(&["ls"]).stderr, "");
}

#[test]
fn the_export_imports_and_replays_to_the_same_hashes() {
    check_main(&replay_and_import(FIXTURE));
}

#[test]
fn every_configuration_file_takes_effect() {
    let home = home_with("config");
    let trust = home.ok(&["trust", "--list"]);
    let decisions: Vec<_> = trust.split_whitespace().collect();
    let [project, download] = ["project", "download"].map(|name| format!("{FILES}/{name}"));
    assert_eq!(decisions, ["trusted", &project, "denied", &download]);

    let path = home.file("a.fixture", b"pear\napple\n");
    home.ok(&["trust"]);
    let mut editor = Editor::open(home, "lsp", &path);
    assert!(editor.home.ok(&["settings"]).contains("*.secret:.env"));
    let red = Some(Color::Indexed(196));
    editor.ui.wait("the theme", |screen| {
        (screen.colour_of("apple") == red).then_some(())
    });
    editor.ui.keys("\x1b1");
    wait_end(&mut Peer::follow(&editor.home), &path, "apple\npear\n");
    editor.window(&["look", "SAY-hello"]);
    editor.ui.wait_for("said hello");
    editor.command("Lsp");
    editor.ui.wait_for("fixture is not installed");
}
