//! A project's `.apex/settings.toml`.

use std::fs;

use apex_tests::harness::home::text;
use apex_tests::harness::{Home, Peer, Pty};

const SETTINGS: &[u8] = include_bytes!("../../data/project-settings/settings.toml");

#[track_caller]
fn wait_count(peer: &mut Peer, count: usize) {
    peer.wait(|peer| {
        let keys = peer.state().meta().settings.keys();
        (keys
            .filter(|key| key.starts_with("project-setting."))
            .count()
            == count)
            .then_some(())
    });
}

#[test]
fn a_project_sets_more_once_it_is_trusted_and_follows_its_file() {
    let home = Home::new();
    for directory in [".git", ".apex", "other/.git"] {
        fs::create_dir_all(home.files().join(directory)).unwrap();
    }
    home.file(".apex/settings.toml", SETTINGS);
    let path = home.file("a.h", b"");
    let mut ui = Pty::apex(&home, &[text(&path)]);
    ui.wait_for("build.command applies only in");
    let mut peer = Peer::follow(&home);
    ui.keys("\ta\x1f");
    peer.wait_buffer(&path, |it| it.text().to_string() == "   // a");

    home.ok(&["trust"]);
    ui.wait_for("a project cannot set clip");
    ui.keys("\x1a\x1f");
    peer.wait_buffer(&path, |it| it.text().to_string() == "   /// a");
    ui.keys("\x1bb");
    ui.wait_for("built here");

    home.file("other/b.h", b"");
    home.ok(&["open", "other/b.h"]);
    let other = home.files().join("other/b.h");
    let window = peer.wait(|it| it.state().windows_of(it.buffer(&other)?.0).next());
    let language = ["window", "-w", &window.to_string(), "exec", "Language"];
    assert_eq!(home.ok(&language).trim(), "Language c");

    home.file(".apex/settings.toml", b"wrap = 'off'");
    wait_count(&mut peer, 1);
    fs::remove_dir_all(home.files().join(".apex")).unwrap();
    wait_count(&mut peer, 0);
}
