//! The bundled tool `watch`: files that other programs change while they are open.

mod random;

use std::fs;

use apex_tests::harness::home::text;
use apex_tests::harness::pty::Button;
use apex_tests::harness::{Home, Peer, Pty};

use crate::e2e::{TO_END, screen, wait_end};

#[test]
fn a_changed_file_is_read_again_unless_that_would_lose_text() {
    let home = Home::new();
    let path = home.file("a.txt", b"one\n");
    let mut pty = screen(&home, &path);
    home.add_tool("watch");
    let mut peer = Peer::follow(&home);
    home.wait_tool("watch", |tool| tool["state"] == "running");
    fs::write(&path, "one\ntwo\n").unwrap();
    wait_end(&mut peer, &path, "one\ntwo\n");
    // As editors and version control do it: another file takes the name.
    let other = home.file("other", b"one\ntwo\nthree\n");
    fs::rename(other, &path).unwrap();
    wait_end(&mut peer, &path, "three\n");

    pty.keys(TO_END);
    pty.keys("mine");
    wait_end(&mut peer, &path, "mine");
    fs::write(&path, "theirs\n").unwrap();
    let (x, y) = pty.wait_for("newer-on-disk Get");
    pty.click(Button::B2, (x + 14, y));
    // It would lose what was typed, so that it asks for a second time.
    pty.wait_for("Get again");
    let (x, y) = pty.wait_for("newer-on-disk Get");
    pty.click(Button::B2, (x + 14, y));
    wait_end(&mut peer, &path, "theirs\n");
    pty.wait_gone("newer-on-disk");

    fs::remove_file(&path).unwrap();
    let (x, y) = pty.wait_for("gone-from-disk Put");
    pty.click(Button::B2, (x + 15, y));
    pty.wait_gone("gone-from-disk");
    assert_eq!(fs::read_to_string(&path).unwrap(), "theirs\n");
}

#[test]
fn a_daemon_restart_leaves_no_old_attachment_and_no_old_words() {
    let home = Home::new();
    let daemon = home.daemon();
    let path = home.file("a.txt", b"one\n");
    let pty = screen(&home, &path);
    home.add_tool("watch");
    home.wait_tool("watch", |tool| tool["state"] == "running");
    fs::remove_file(&path).unwrap();
    pty.wait_for("gone-from-disk Put");
    home.ok(&["daemon", "stop"]);
    assert!(daemon.wait());
    fs::write(&path, "one\n").unwrap();
    let _daemon = home.daemon();
    home.wait_tool("watch", |tool| tool["state"] == "running");
    assert_eq!(home.ok(&["ls"]).matches("watch").count(), 1);
    pty.wait_gone("gone-from-disk");
}

#[test]
fn the_window_of_a_directory_follows_it_and_keeps_what_is_typed_there() {
    let home = Home::new();
    let files = home.files();
    let path = home.file("b.txt", b"");
    let mut pty = Pty::apex(&home, &[text(&files)]);
    home.add_tool("watch");
    home.wait_tool("watch", |tool| tool["state"] == "running");
    pty.wait_for("b.txt");
    fs::write(files.join("c.txt"), "").unwrap();
    let (x, y) = pty.wait_for("c.txt");
    pty.click(Button::B1, (x, y));
    pty.keys("a note\r");
    pty.wait_for("a note");
    fs::write(files.join("a.txt"), "").unwrap();
    fs::remove_file(&path).unwrap();
    pty.wait_gone("b.txt");
    pty.wait_for("a.txt");
    pty.wait_for("a note");
    pty.wait_for("c.txt");
}
