//! No save brings back the name of a file that another program has renamed, unless it is told to.

use std::fs;
use std::path::PathBuf;

use apex_core::model::entry::SaveCause;
use apex_core::text::Span;
use apex_tests::harness::{Ended, Home, Peer, Pty};

use crate::e2e::private::run;
use crate::e2e::{EXIT, PUT, screen, wait_end, wait_saved};

const QUESTION: &str = "Create it again";

fn exec(home: &Home, name: &str, command: &str) -> Ended {
    home.run(&["window", "-w", &home.window_id(name), "exec", command])
}

/// Opens `dir/old`, and gives it an unsaved edit.
fn edit_old(home: &Home) -> PathBuf {
    fs::create_dir(home.files().join("dir")).unwrap();
    let path = home.file("dir/old", b"text");
    home.ok(&["open", "dir/old"]);
    let mut peer = Peer::follow(home);
    peer.wait_buffer(&path, |buffer| buffer.saved().is_some());
    peer.edit(&path, Span::at(0), "my ").unwrap();
    path
}

fn rename(home: &Home, from: &str, to: &str) {
    fs::rename(home.files().join(from), home.files().join(to)).unwrap();
}

fn read(home: &Home, name: &str) -> String {
    fs::read_to_string(home.files().join(name)).unwrap()
}

#[test]
fn a_script_is_refused_and_told_how_to_override() {
    for (from, to) in [("dir/old", "new"), ("dir", "other")] {
        let home = Home::new();
        let path = edit_old(&home);
        rename(&home, from, to);

        for is_restarted in [false, true] {
            if is_restarted {
                home.ok(&["daemon", "restart"]);
            }
            for (ended, remedy) in [
                (exec(&home, "old", "Put"), "Put!"),
                (exec(&home, "old", "Put ./old"), "Put!"),
                (exec(&home, "old", "Putall"), "Put!"),
                (exec(&home, "old", "Edit w"), "Put!"),
                (home.run(&["put", "dir/old"]), "apex put --force"),
            ] {
                assert_eq!(ended.code, Some(4), "{}", ended.stderr);
                assert!(ended.stderr.contains(remedy), "{}", ended.stderr);
                assert!(!home.files().join(from).exists());
            }
        }

        home.ok(&["put", "--force", "dir/old"]);
        assert_eq!(fs::read(&path).unwrap(), b"my text");
        home.ok(&["put", "dir/old"]);
    }
}

#[test]
fn a_new_file_is_guarded_only_once_it_has_been_saved() {
    let home = Home::new();
    home.ok(&["open", "fresh"]);
    home.ok(&["put", "fresh"]);
    rename(&home, "fresh", "new");
    assert_eq!(home.run(&["put", "fresh"]).code, Some(4));
}

#[test]
fn a_file_that_another_editor_has_replaced_by_renaming_keeps_its_window() {
    let home = Home::new();
    edit_old(&home);
    rename(&home, "dir/old", "dir/old~");
    home.file("dir/old", b"text");

    home.ok(&["put", "dir/old"]);
    assert_eq!(read(&home, "dir/old"), "my text");
    assert_eq!(read(&home, "dir/old~"), "text");
}

#[test]
fn the_new_name_takes_the_edits_unless_its_file_has_changed_too() {
    for (contents, code, expected) in [("text", 0, "my text"), ("theirs", 4, "theirs")] {
        let home = Home::new();
        let path = edit_old(&home);
        rename(&home, "dir/old", "dir/new");
        home.file("dir/new", contents.as_bytes());

        assert_eq!(exec(&home, "old", "Edit f new").code, Some(0));
        assert_eq!(exec(&home, "new", "Put").code, Some(code));
        assert_eq!(read(&home, "dir/new"), expected);
        assert!(!path.exists());
    }
}

#[test]
fn a_ui_asks_before_it_creates_the_file_again() {
    let routes: [fn(&mut Pty); 3] = [
        |pty| pty.keys(PUT),
        |pty| run(pty, "Putall"),
        |pty| {
            pty.keys(EXIT);
            pty.wait_for("Save all and quit");
            pty.choose(1);
        },
    ];
    for save in routes {
        let home = Home::new();
        let path = home.file("old", b"text");
        let mut pty = screen(&home, &path);
        let mut peer = Peer::follow(&home);
        pty.keys("my ");
        wait_end(&mut peer, &path, "my text");
        rename(&home, "old", "new");

        save(&mut pty);
        pty.wait_for(QUESTION);
        assert!(!path.exists());

        pty.choose(1);
        wait_saved(&mut peer, &path, SaveCause::Put);
        assert_eq!(read(&home, "old"), "my text");
        assert_eq!(read(&home, "new"), "text");
    }
}
