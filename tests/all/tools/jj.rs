//! The catalogue's `jj` tool, with the real jj.

use std::fs;
use std::path::PathBuf;

use apex_core::text::Span;
use apex_tests::harness::home::{Ended, Patience, text};
use apex_tests::harness::{Editor, Home, running};

use super::first_start::trust_for;
use super::git::wait_sign;
use crate::e2e::{PUT, TO_END};

const MENU: &str = "\x0b";
const OLD: &str = "alpha\nbeta\ngone\ngamma\n";
const NEW: &str = "alpha\nbeta\ngamma\nadded\n";

fn program() -> PathBuf {
    running::directory("jj").join("bin/jj")
}

#[track_caller]
fn jj(home: &Home, arguments: &[&str]) -> String {
    let ended = Ended::new(home.program(&program(), arguments).output().unwrap());
    assert_eq!(ended.code, Some(0), "{}", ended.stderr);
    ended.text()
}

fn description(home: &Home, revision: &str) -> String {
    jj(home, &["log", "-G", "-T", "description", "-r", revision])
}

/// Returns the command lines of the tool's runs of jj.
fn runs(home: &Home) -> String {
    fs::read_to_string(home.path().join("runs")).unwrap_or_default()
}

/// Commits a file, and changes it in a change with the description "Second".
fn repository(name: &str, colocation: &str) -> (Home, PathBuf) {
    let home = Home::new();
    let record = "#!/bin/sh\nprintf '%s\\n' \"$*\" >>\"$HOME/runs\"";
    home.add_program(
        "jj",
        &format!("{record}\nexec '{}' \"$@\"\n", text(&program())),
    );
    jj(&home, &["config", "set", "--user", "user.name", "Ada"]);
    jj(&home, &["config", "set", "--user", "user.email", "a@b.org"]);

    jj(&home, &["git", "init", colocation]);
    home.file(name, OLD.as_bytes());
    jj(&home, &["commit", "-m", "First"]);
    let path = home.file(name, NEW.as_bytes());
    jj(&home, &["describe", "-m", "Second\n\nThe body."]);
    (home, path)
}

fn open_trusted(name: &str, colocation: &str) -> Editor {
    let (home, path) = repository(name, colocation);
    home.ok(&["trust"]);
    let editor = Editor::open(home, "jj", &path);
    wait_sign(&editor, "added", Some('+'));
    editor
}

#[track_caller]
fn exec(editor: &Editor, command: &str) -> String {
    let ended = editor.window(&["exec", command]);
    assert_eq!(ended.code, Some(0), "{ended:?}");
    ended.text()
}

#[track_caller]
fn assert_refused(editor: &Editor, command: &str, reason: &str) {
    let ended = editor.window(&["exec", command]);
    assert!(
        ended.code == Some(1) && ended.stderr.contains(reason),
        "{ended:?}"
    );
}

#[test]
fn marks_follow_typing_and_the_repository_without_a_snapshot() {
    let mut editor = open_trusted("a.txt", "--no-colocate");
    wait_sign(&editor, "beta", Some('_'));
    editor.ui.keys("1");
    wait_sign(&editor, "1alpha", Some('~'));
    editor.ui.keys("\x1bj\x1bj");
    editor.wait_selection(Span::at(18));
    editor.ui.keys("\x1bJ");
    editor.wait_selection(Span::at(7));

    exec(&editor, "Put");
    jj(&editor.home, &["new", "-m", "Third"]);
    editor.ui.wait_for("Third");
    wait_sign(&editor, "added", None);
    let runs = runs(&editor.home);
    assert!(
        runs.lines()
            .all(|run| run.contains("--ignore-working-copy")),
        "{runs}"
    );
}

#[test]
fn the_panels_show_files_and_changes_whatever_their_names() {
    let name = "-é \"x\"|*\\.txt";
    let mut editor = open_trusted(name, "--no-colocate");
    assert!(exec(&editor, "Diff").contains("\n-gone\n"));
    assert!(exec(&editor, "Status").contains(name));
    assert!(exec(&editor, "Log").contains("First"));

    editor.command("Status");
    editor.ui.wait_for(&format!("M {name}"));
    editor.ui.keys("d");
    editor.ui.wait_for("gone");

    editor.command("Log");
    editor.ui.wait_for("First");
    editor.ui.keys("\x1b[Be");
    editor.ui.wait_for("Describe ");
    editor.ui.keys("\x1b[F of all\r");
    editor.ui.wait_for("Rebased 1");
    assert_eq!(description(&editor.home, "@-"), "First of all\n");
    editor.ui.keys("\r");
    editor.ui.wait_for("Files of ");
    editor.ui.keys("\r");
    editor.ui.wait_gone("Working copy");
}

#[test]
fn a_description_keeps_its_body_and_operations_can_be_undone() {
    let editor = open_trusted("a.txt", "--colocate");
    let subject = "--help \"$(touch x)\" > a.txt";
    let whole = format!("{subject}\n\nThe body.\n");
    exec(&editor, &format!("JjDescribe {subject}"));
    assert_eq!(description(&editor.home, "@"), whole);

    exec(&editor, "JjNew");
    assert_eq!(description(&editor.home, "@-"), whole);
    wait_sign(&editor, "added", None);
    exec(&editor, "JjUndo");
    wait_sign(&editor, "added", Some('+'));
    exec(&editor, "JjUndo");
    assert_eq!(description(&editor.home, "@"), "Second\n\nThe body.\n");

    // Before the first description is the snapshot of the edits.
    exec(&editor, "JjUndo");
    assert_refused(&editor, "JjUndo", "your last edits");
    assert_eq!(fs::read_to_string(&editor.path).unwrap(), NEW);
}

#[test]
fn edits_are_neither_left_behind_nor_undone_unasked() {
    let mut editor = open_trusted("a.txt", "--no-colocate");
    // It reloads the files that jj rewrites.
    editor.home.add_tool("watch");
    editor.ui.keys(&format!("{TO_END}typed"));
    wait_sign(&editor, "typed", Some('+'));
    for command in ["JjNew", "JjUndo", "JjRedo", "Commit Done"] {
        assert_refused(&editor, command, "a.txt has unsaved changes");
    }

    editor.ui.keys(PUT);
    let patience = Patience::new();
    while fs::read_to_string(&editor.path).unwrap() == NEW {
        patience.check(|| "the file is not saved".into());
    }
    editor.sync();
    assert_refused(&editor, "JjUndo", "your last edits");
    editor.command("JjUndo");
    editor.ui.wait_for("Take them back");
    editor.ui.keys("\x1b[B\r");
    editor.ui.wait_gone("typed");
    exec(&editor, "JjRedo");
    editor.ui.wait_for("typed");
}

#[test]
fn jj_runs_only_while_the_project_is_trusted() {
    let (home, path) = repository("a.txt", "--no-colocate");
    home.ok(&["trust", "--deny"]);
    let mut editor = Editor::open(home, "jj", &path);
    editor.home.ok(&["trust", "--revoke"]);
    assert_refused(&editor, "Status", "not trusted");
    assert_eq!(runs(&editor.home), "");

    editor.command("NextHunk");
    trust_for(&mut editor.ui, "NextHunk");
    wait_sign(&editor, "added", Some('+'));
    editor.ui.wait_for("Second");
    editor.home.ok(&["trust", "--deny"]);
    wait_sign(&editor, "added", None);
    editor.ui.wait_gone("Second");
}

#[test]
fn it_has_gits_place_while_git_serves_the_project_next_to_it() {
    let (home, path) = repository("a.txt", "--colocate");
    let other = home.path().join("other");
    home.git(&["init", text(&other)]);
    let git = |arguments: &[&str]| home.git(&[&["-C", text(&other)], arguments].concat());
    fs::write(other.join("b.txt"), "one\n").unwrap();
    git(&["checkout", "-b", "trunk"]);
    git(&["add", "."]);
    git(&["commit", "-m", "One"]);
    fs::write(other.join("b.txt"), "one\nneighbour\n").unwrap();
    home.ok(&["trust"]);
    home.ok(&["trust", text(&other)]);
    home.add_tool("git");
    let mut editor = Editor::open(home, "jj", &path);

    editor.ui.wait_for("Second");
    wait_sign(&editor, "added", Some('+'));
    editor.ui.keys(&format!("{MENU}g"));
    editor.ui.wait_for("Jujutsu status");
    let screen = editor.ui.text();
    assert!(
        !screen.contains("Stage") && !screen.contains("detached"),
        "{screen}"
    );
    editor.ui.keys("c\x1b[F try\r");
    editor.ui.wait_for("(no description)");
    wait_sign(&editor, "added", None);
    assert_eq!(description(&editor.home, "@-"), "Second try\n\nThe body.\n");

    editor.command(&format!("New {}/b.txt", text(&other)));
    wait_sign(&editor, "neighbour", Some('+'));
    // The status row stays with the project in the top row.
    editor.ui.wait_for("(no description)");
    editor.ui.keys(&format!("{MENU}g"));
    editor.ui.wait_for("Git status");
    assert!(!editor.ui.text().contains("Jujutsu"));
    editor.ui.keys("g");
    editor.ui.wait_for("M b.txt");
    assert!(!runs(&editor.home).contains("b.txt"));
}

#[test]
fn the_marks_and_the_status_row_follow_the_setting_of_the_role() {
    let (home, path) = repository("a.txt", "--colocate");
    // Only git sees a change in the first line, and only jj in the last.
    home.file("a.txt", NEW.replace("alpha", "staged").as_bytes());
    home.git(&["add", "a.txt"]);
    home.file("a.txt", NEW.as_bytes());
    home.ok(&["trust"]);
    home.add_tool("git");
    let editor = Editor::open(home, "jj", &path);
    wait_sign(&editor, "added", Some('+'));

    editor.home.ok(&["set", "role.version-control", "git"]);
    wait_sign(&editor, "alpha", Some('~'));
    wait_sign(&editor, "added", None);
    editor.ui.wait_for("detached at");
    editor.ui.wait_gone("Second");

    editor.home.ok(&["set", "role.version-control"]);
    wait_sign(&editor, "alpha", None);
    wait_sign(&editor, "added", Some('+'));
    editor.ui.wait_for("Second");
    editor.ui.wait_gone("detached at");
}
