//! The bundled tool `watch`: files that other programs change while they are open.

mod random;

use std::fs;

use apex_tests::harness::pty::Button;
use apex_tests::harness::{Home, Peer, Pty};

use crate::e2e::{PUT, TO_END, screen, wait_end};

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
    pty.point_at_tag("a.txt");
    let (x, y) = pty.wait_for("newer-on-disk Get");
    pty.click(Button::B2, (x + 14, y));
    pty.wait_for("Discard and reload");
    pty.choose(1);
    wait_end(&mut peer, &path, "theirs\n");
    pty.wait_gone("newer-on-disk");

    fs::remove_file(&path).unwrap();
    let (x, y) = pty.wait_for("gone-from-disk Put!");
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
    pty.wait_for("gone-from-disk");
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
    // The first screen covers the project's own listing.
    let files = home.files().join("sub");
    fs::create_dir(&files).unwrap();
    let path = home.file("sub/b.txt", b"");
    let mut pty = Pty::apex(&home, &[]);
    pty.click(Button::B1, pty.wait_for("sub/"));
    pty.wait_tag("sub/");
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

#[test]
fn a_change_at_the_start_of_a_growing_file_is_neither_overwritten_nor_missed() {
    use std::os::unix::fs::FileExt as _;

    let home = Home::new();
    let path = home.file("a.log", "a line\n".repeat(300_000).as_bytes());
    let _pty = screen(&home, &path);
    home.add_tool("watch");
    home.wait_tool("watch", |tool| tool["state"] == "running");
    let (mut peer, file) = (
        Peer::follow(&home),
        fs::File::options().write(true).open(&path),
    );
    let (file, window) = (file.unwrap(), home.window_id("a.log"));
    wait_end(&mut peer, &path, "a line\n");
    peer.wait_buffer(&path, |buffer| buffer.saved().is_some());
    let append = |bytes: &[u8]| {
        file.write_all_at(bytes, file.metadata().unwrap().len())
            .unwrap();
    };
    // A character and a line ending can arrive in two writes.
    for (bytes, end) in [
        (&b"1\n"[..], "1\n"),
        (b"2\r", "2\r"),
        (b"\n3\xc3", ""),
        (b"\xa9", "2\r\n3é"),
    ] {
        append(bytes);
        wait_end(&mut peer, &path, end);
    }
    for (start, end) in [("a", "4\n"), ("a", "5\n"), ("B", "6\n")] {
        file.write_all_at(start.as_bytes(), 0).unwrap();
        append(end.as_bytes());
        wait_end(&mut peer, &path, end);
    }
    // This either is refused, or finds that the file has been read again.
    home.run(&["window", "-w", &window, "exec", "Put"]);
    assert!(fs::read(&path).unwrap().starts_with(b"B line"));
    peer.wait_buffer(&path, |buffer| buffer.text().char_at(0) == Some('B'));
}

#[test]
fn a_merge_from_the_comparison_clears_the_tag() {
    let home = Home::new();
    let path = home.file("a.txt", b"one\n");
    let mut pty = screen(&home, &path);
    home.add_tool("watch");
    home.wait_tool("watch", |tool| tool["state"] == "running");

    for round in 0..3 {
        pty.keys(&format!("{TO_END}mine{round}\r"));
        pty.wait_for(&format!("mine{round}"));
        fs::write(&path, format!("theirs{round}\n")).unwrap();
        pty.wait_for("newer-on-disk");

        pty.keys(PUT);
        pty.wait_for("was not written");
        pty.keys("\x0bFM");
        pty.wait_for("conflict");
        pty.wait_gone("newer-on-disk");
    }
}
