//! The rows of the status panel: a click on one, and commands for several.

use apex_tests::harness::pty::Button;
use apex_tests::harness::{Editor, Home};

use super::workflow::start;

const SHIFT_DOWN: &str = "\x1b[1;2B";

/// Shows the status of three changed files and a new one.
fn show_status() -> Editor {
    let home = Home::new();
    let start = home.file("start", b"START\n");
    let write = |text: &str| {
        ["a", "b", "c"].map(|name| home.file(name, format!("{text} {name}\n").as_bytes()))
    };
    write("old");
    home.commit_files();
    write("new");
    home.file("d", b"untracked\n");
    home.ok(&["trust"]);

    let mut editor = Editor::open(home, "git", &start);
    editor.command("Status");
    editor.ui.wait_for("Changed 3");
    editor
}

#[test]
fn a_click_shows_the_diff_which_closes_with_the_panel() {
    let mut editor = show_status();
    let row = editor.ui.wait_for("M b");
    editor.ui.click(Button::B1, row);
    editor.ui.wait_for("old b");

    editor.ui.keys("\x0b.q");
    editor.ui.wait_gone("old b");
    editor.ui.wait_for("START");
    assert!(!editor.home.ok(&["window", "ls"]).contains("+Diff"));
}

#[test]
fn a_click_on_a_conflict_shows_its_file_in_place_of_another_comparison() {
    let mut editor = start(&[
        "echo one | tee b >c; git add .; git commit -m one; git branch topic
        echo two | tee b >c; git commit -am two; git switch topic
        echo three | tee b >c; git commit -am three; git merge main || :",
    ]);
    editor.command("Status");
    editor.ui.wait_for("theirs: b");
    let name = editor.home.files().file_name().unwrap().to_owned();
    editor.ui.wait_for(&format!("topic in {}", name.display()));

    let row = editor.ui.wait_for("! c");
    editor.ui.click(Button::B1, row);
    editor.ui.wait_for("[Keep ours]");
}

#[test]
fn selected_files_are_staged_together_and_so_are_successive_ones() {
    let mut editor = show_status();
    let staged = |editor: &Editor| editor.home.git_output(&["diff", "--cached", "--name-only"]);

    // The range passes the heading of the new files.
    editor.ui.keys(&format!("jj{SHIFT_DOWN}{SHIFT_DOWN}s"));
    editor.ui.wait_for("Staged 2");
    assert_eq!(staged(&editor), "c\nd\n");

    editor.ui.keys("ss");
    editor.ui.wait_for("Staged 4");
}

#[test]
fn selected_files_of_different_sections_are_not_discarded_together() {
    let mut editor = show_status();
    editor.ui.keys(&format!("jj{SHIFT_DOWN}{SHIFT_DOWN}x"));
    editor.ui.wait_for("nothing was discarded");

    let status = editor.home.git_output(&["status", "--short"]);
    assert_eq!(status, " M a\n M b\n M c\n?? d\n");
}
