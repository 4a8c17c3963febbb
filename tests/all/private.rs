//! What apex makes is for its user alone.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

use apex_tests::harness::home::{tag_of, text};
use apex_tests::harness::{Home, Peer, Pty};

use super::e2e::{PUT, TIDY, TO_END, wait_fixed};

/// Gathers what is in a directory and below, with its mode.
fn walk(dir: &Path, found: &mut Vec<(PathBuf, u32)>) {
    for entry in fs::read_dir(dir).unwrap() {
        let path = entry.unwrap().path();
        let metadata = fs::symlink_metadata(&path).unwrap();
        found.push((path.clone(), metadata.permissions().mode() & 0o7777));
        if metadata.is_dir() {
            walk(&path, found);
        }
    }
}

#[test]
fn every_directory_and_file_of_daemon_and_screen_is_for_their_user_alone() {
    let home = Home::new();
    let path = home.file("a.txt", b"");
    home.install(TIDY);
    // Also what is around the directories of apex it makes by itself.
    let own = ["run", "state", "data", "config", "cache"].map(|name| home.path().join(name));
    for dir in &own {
        fs::remove_dir_all(dir).unwrap();
    }
    // Nothing but apex forbids others anything; the daemon is started by the screen.
    let mut pty = Pty::apex_of(&home, &[text(&path)], |command| command.umask(Some(0)));
    pty.wait_tag(&tag_of(&path));
    home.ok(&["tool", "grant", TIDY]);
    let mut peer = Peer::follow(&home);
    peer.wait_attached(TIDY);
    pty.keys(TO_END);
    pty.keys("one  ");
    pty.keys(PUT);
    wait_fixed(&mut peer, &path);
    let export = home.files().join("main.apex");
    home.ok(&["export", "main", text(&export)]);

    let mut found = Vec::new();
    for dir in &own {
        walk(dir, &mut found);
    }
    let mode = fs::metadata(&export).unwrap().permissions().mode() & 0o7777;
    found.push((export, mode));
    for (path, mode) in &found {
        let file_mode = if text(path).ends_with(".image") {
            0o400
        } else {
            0o600
        };
        let expect = if path.is_dir() { 0o700 } else { file_mode };
        assert_eq!(*mode, expect, "{mode:o} {}", path.display());
    }
    for name in [
        "apexd.sock",
        "apexd.lock",
        "apexd.log",
        "grants.toml",
        "spool",
        ".checkpoint",
        ".log",
        ".image",
        "plugins",
    ] {
        let is_there = found.iter().any(|(path, _)| text(path).ends_with(name));
        assert!(is_there, "{name} is not in {found:#?}");
    }
}
