//! The `git` tool, on real repositories.

mod changes;
mod conflicts;
mod conversions;
mod hooks;
mod keyboard;
mod lines;
mod log;
mod newest;
mod output;
mod random;
mod rebases;
mod review;
mod rows;
mod signing;
mod staging;
mod tracking;
mod twin;
mod undo;
mod workflow;

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::PathBuf;

use apex_core::model::records::TRUST_QUESTION;
use apex_core::text::Span;
use apex_tests::harness::home::text;
use apex_tests::harness::screen::Screen;
use apex_tests::harness::{Editor, Home, Peer};

use super::first_start::trust_for;
use crate::e2e::{PUT, TO_END};

const TO_START: &str = "\x1b[1;5H";

/// Commits a file, and then changes it on disk.
fn repository(name: &str, committed: &str, changed: &str) -> (Home, PathBuf) {
    let home = Home::new();
    fs::create_dir(home.files().join("sub")).unwrap();
    home.file(name, committed.as_bytes());
    home.commit_files();
    let path = home.file(name, changed.as_bytes());
    (home, path)
}

fn open_trusted(name: &str, committed: &str, changed: &str) -> Editor {
    let (home, path) = repository(name, committed, changed);
    home.ok(&["trust"]);
    Editor::open(home, "git", &path)
}

#[track_caller]
pub(super) fn wait_sign(editor: &Editor, word: &str, sign: Option<char>) {
    editor
        .ui
        .wait(&format!("{sign:?} before {word}"), |screen| {
            (sign_before(screen, word)? == sign).then_some(())
        });
}

/// Returns the mark on the row of a word, if the word is shown.
fn sign_before(screen: &Screen, word: &str) -> Option<Option<char>> {
    let (x, y) = screen.find(word)?;
    let row = screen.row(y.into());
    Some(row.chars().take(x.into()).find(|c| "+~_‾".contains(*c)))
}

#[test]
fn marks_hunks_and_blame_survive_every_disruption() {
    let mut editor = open_trusted(
        "a.txt",
        "alpha\nbeta\ngone\ngamma\n",
        "alpha\nbeta\ngamma\nadded\n",
    );
    editor.through_disruptions(|editor, _| {
        wait_sign(editor, "beta", Some('_'));
        wait_sign(editor, "added", Some('+'));
        wait_sign(editor, "gamma", None);
        editor.ui.keys(&format!("{TO_START}1"));
        wait_sign(editor, "1alpha", Some('~'));
        editor.command("RevertHunk");
        editor.ui.wait_gone("1alpha");
        wait_sign(editor, "alpha", None);
        editor.ui.keys(&format!("{TO_START}\x1bj\x1bj"));
        editor.wait_selection(Span::at(17));
        editor.ui.keys("\x1bJ");
        editor.wait_selection(Span::at(6));
        editor.command("Blame");
        editor.ui.wait_for("Add the files");
        editor.ui.keys(TO_END);
        editor.ui.wait_gone("Add the files");
    });
    editor.ui.keys(PUT);
    editor.command("Diff");
    editor.ui.wait_for("gone");
    editor.home.git(&["add", "."]);
    editor.ui.wait_gone("gone");
    wait_sign(&editor, "beta", None);
}

#[test]
fn the_mark_of_a_changed_line_follows_typing_until_the_line_is_restored() {
    let mut editor = open_trusted("a.txt", "alpha\nbeta\n", "alpha\nbeta\n");
    editor.ui.keys("\x1b[F1");
    wait_sign(&editor, "alpha1", Some('~'));

    editor.ui.keys("23");
    wait_sign(&editor, "alpha123", Some('~'));
    wait_sign(&editor, "beta", None);

    editor.ui.keys("\x7f\x7f\x7f");
    wait_sign(&editor, "alpha", None);
}

#[test]
fn scripts_get_a_patch_that_git_accepts_whatever_the_name_and_line_endings() {
    let old = format!("\u{feff}a\r\n{}z", "é\r\n".repeat(9));
    let new = old.replace('a', "A\r\nB").replace('z', "y\r\n");
    let editor = open_trusted("sub/-é [x]*.txt", &old, &new);
    let patch = editor.window(&["exec", "Diff"]);
    assert_eq!(patch.text().matches("\n@@ ").count(), 2, "{patch:?}");
    editor.home.file("patch", &patch.stdout);
    assert_eq!(
        editor.window(&["exec", "Blame"]).text(),
        "Not committed yet\n"
    );
    editor.window(&["select", "4"]);
    assert!(editor.window(&["exec", "Blame"]).text().contains(" Ada "));
    assert_eq!(editor.window(&["exec", "RevertHunk"]).code, Some(1));

    editor.window(&["select", ","]);
    editor.window(&["exec", "RevertHunk"]);
    assert_eq!(editor.window(&["read"]).text(), old);
    editor.window(&["exec", "Undo"]);
    assert_eq!(editor.window(&["read"]).text(), new);
    editor.home.git(&["apply", "--cached", "patch"]);
    editor.home.git(&["diff", "--exit-code"]);
    assert_eq!(editor.window(&["exec", "Diff"]).text(), "");

    editor.home.git(&["read-tree", "--empty"]);
    let untracked = editor.window(&["exec", "RevertHunk"]);
    assert!(untracked.stderr.contains("not tracked"), "{untracked:?}");
}

#[test]
fn git_runs_only_while_the_project_is_trusted() {
    let (home, path) = repository("a.txt", "alpha\n", "beta\n");
    // Git runs this hook whenever it reads the index.
    let hook = home.file("hook", b"#!/bin/sh\n: >\"$0.ran\"\nexit 1\n");
    fs::set_permissions(&hook, fs::Permissions::from_mode(0o700)).unwrap();
    home.git(&["config", "core.fsmonitor", text(&hook)]);
    home.ok(&["trust", "--deny"]);
    let mut editor = Editor::open(home, "git", &path);
    Peer::follow(&editor.home).wait_buffer(&path, |buffer| buffer.saved().is_some());
    editor.ui.keys("\x1bj");
    editor.ui.wait_for("NextHunk needs a trusted project");
    editor.home.ok(&["trust", "--revoke"]);
    for command in ["Diff", "Blame", "RevertHunk"] {
        let refused = editor.window(&["exec", command]);
        assert!(refused.stderr.contains("not trusted"), "{refused:?}");
    }
    assert!(!hook.with_extension("ran").exists());
    editor.ui.keys(TO_END);
    editor.ui.keys("\x1bj");
    trust_for(&mut editor.ui, "NextHunk");
    editor.wait_selection(Span::at(0));
    wait_sign(&editor, "beta", Some('~'));
    assert!(hook.with_extension("ran").exists());
    editor.home.ok(&["trust", "--deny"]);
    wait_sign(&editor, "beta", None);
}

#[test]
fn a_file_outside_a_repository_causes_no_question() {
    let home = Home::new();
    let path = home.file("a.txt", b"text\n");
    let editor = Editor::open(home, "git", &path);
    let mut peer = Peer::follow(&editor.home);
    peer.wait_buffer(&path, |buffer| buffer.saved().is_some());
    let refused = editor.window(&["exec", "Diff"]).stderr;
    assert!(refused.contains("not in a git repository"), "{refused}");
    let peer = Peer::follow(&editor.home);
    assert_eq!(TRUST_QUESTION.members(peer.state().meta()).count(), 0);
}

#[test]
fn the_next_hunk_is_scrolled_into_view() {
    let old = "same\n".repeat(300);
    let mut editor = open_trusted("a.txt", &old, &format!("{old}added\n"));
    editor.ui.keys("\x1bj");
    wait_sign(&editor, "added", Some('+'));
}

#[test]
fn a_button_resolves_its_own_conflict_wherever_the_cursor_is() {
    let conflict = |n: u8| format!("<<<<<<< a\nours{n}\n=======\ntheirs{n}\n>>>>>>> b\n");
    let mut editor = open_trusted("a", "", &(conflict(1) + &conflict(2)));
    let mut peer = Peer::follow(&editor.home);

    let (_, first_row) = editor.ui.wait_for("[Keep ours] [Keep theirs] [Keep both]");
    let cell = editor.ui.wait("the second conflict's buttons", |screen| {
        screen.find_from("[Keep theirs]", first_row + 1)
    });
    editor.ui.click(apex_tests::harness::pty::Button::B1, cell);
    let expected = conflict(1) + "theirs2\n";
    peer.wait_buffer(&editor.path, |buffer| buffer.text().to_string() == expected);

    editor.ui.wait_gone("ours2");
    editor.ui.keys("\x1b*both\r");
    peer.wait_buffer(&editor.path, |buffer| {
        buffer.text().to_string() == "ours1\ntheirs1\ntheirs2\n"
    });
    editor.ui.wait_gone("[Keep");
}
