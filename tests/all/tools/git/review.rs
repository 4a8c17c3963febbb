//! Reviews, the log, and the way from a line to its commits.

use super::keyboard::menu;
use super::lines::{DOWN, KEYS, OTHER_SIDE};
use super::staging::{open, refuse, run};
use super::workflow::{answer, sh, start, wait_output};
use crate::e2e::PUT;

const BRANCH: &str = "git branch topic; echo later >m; git add m; git commit -m later
    git checkout topic; echo alpha >>a; echo beta >b; git add .; git commit -m work";
/// Changes a line while it moves down and its file is renamed.
const RENAME: &str = "(echo 'limit = 1'; seq 40) >'é old'; git add .; git commit -m first
    git mv 'é old' new; sed -i '1s/.*/heading\\nlimit = 2/' new; git commit -am second -m because";

#[test]
fn a_script_lists_the_files_of_any_range() {
    let editor = start(&[BRANCH, "echo >HEAD"]);
    for (command, expected) in [
        ("Git review main...topic", "M a\nA b\n"),
        ("Git review main...", "? HEAD\nM a\nA b\n"),
        ("Git review main..HEAD", "M a\nA b\nD m\n"),
        ("Git review HEAD", "? HEAD\n"),
        ("Git show HEAD~", "A a\n"),
    ] {
        assert_eq!(run(&editor, "0", command), expected);
    }
    for command in [
        "Git review nothing",
        "Git review --cached",
        "Git show HEAD:a",
    ] {
        refuse(&editor, "0", command, "is not a commit");
    }
}

#[test]
fn a_branch_is_reviewed_and_edited_and_its_marks_last_until_a_file_changes() {
    let mut editor = start(&[BRANCH]);
    menu(&mut editor, "v");
    answer(&mut editor, "This branch against main", "against\r");
    answer(&mut editor, "0 of 2 seen", "m");
    answer(&mut editor, "beta", "m");
    editor.ui.wait_for("2 of 2 seen");
    editor.ui.keys(&format!("\rmended {PUT}"));
    wait_output(&editor, "cat b", "mended beta");
    editor.ui.wait_for("1 of 2 seen");
    editor.restart_tool();
    editor.ui.wait_gone("1 of 2 seen");
    editor.command("Git review main...");
    answer(&mut editor, "✓ M a", "\x1b[A\r");
    menu(&mut editor, "h");
    answer(&mut editor, "Commit message", &format!("{KEYS}qq"));
    editor.ui.wait_for("work tree since main");
}

#[test]
fn an_empty_review_is_not_the_first_choice_and_is_not_drawn_as_a_change() {
    let mut editor = start(&["git switch -c topic; echo beta >b; git add b; git commit -m b"]);
    menu(&mut editor, "v");
    answer(&mut editor, "Uncommitted changes (no changes)", "\r");
    editor.ui.wait_for("work tree since main");

    editor.command("Git review HEAD");
    editor.ui.wait_for("No changes");
    editor.ui.wait_gone("+ message");
}

#[test]
fn the_log_previews_each_commit_across_a_rename() {
    let mut editor = start(&[RENAME]);
    editor.command("New new");
    editor.ui.wait_for("heading");
    menu(&mut editor, "l");
    editor.ui.wait_for("limit = 1");
    answer(&mut editor, "R new", "\r\x1b[A");
    answer(&mut editor, "because", &format!("q{DOWN}"));
    answer(&mut editor, "A é old", "q");
    editor.ui.wait_gone("Log of new");
    editor.ui.wait_for("heading");
}

#[test]
fn blame_leads_to_the_commit_and_to_the_line_before_it() {
    let mut editor = start(&[RENAME, "sed -i 1iuncommitted new"]);
    open(&mut editor, "new");
    refuse(&editor, "1", "Git show", "not committed");
    refuse(&editor, "9", "Git before", "no earlier version");
    for (command, commit, place) in [
        ("Git show", "HEAD", "new:2"),
        ("Git before", "HEAD~", "é old:1"),
    ] {
        let hash = sh(&editor.home, &format!("git rev-parse {commit}"));
        assert_eq!(run(&editor, "3", command), format!("{hash} {place}\n"));
    }
    editor.ui.wait_for("uncommitted");
    menu(&mut editor, "h");
    answer(&mut editor, "R new", &format!("{OTHER_SIDE}{KEYS}b"));
    editor.ui.wait_for("A é old");
}

#[test]
fn a_file_is_shown_whole_as_it_was_before_a_commit_and_at_it() {
    let mut editor = start(&[RENAME]);
    editor.command("Git show HEAD");
    editor.ui.wait_for("limit = 2");

    editor.command("Git file-before");
    editor.ui.wait_gone("limit = 2");
    editor.ui.wait_for("limit = 1");

    editor.command("Git file-at");
    editor.ui.wait_gone("limit = 1");
    editor.ui.wait_for("limit = 2");
}

#[test]
fn a_line_of_an_old_version_opens_where_it_is_today() {
    let mut editor = start(&[RENAME, "sed -i '1i one\\ntwo\\nthree' new"]);
    editor.command("Git show HEAD");
    editor.ui.wait_for("limit = 2");
    editor.command("Git file-before");
    editor.ui.wait_gone("limit = 2");
    assert_eq!(editor.ui.text().matches("limit = 1").count(), 1);

    editor.ui.keys(&format!("\x1b[1;5H{DOWN}{DOWN}{KEYS}o"));
    answer(&mut editor, "three", &format!("here {PUT}"));
    wait_output(&editor, "grep here new", "here 2");
}

#[test]
fn the_commit_of_a_line_is_described_and_closing_it_returns_to_the_line() {
    let mut editor =
        start(&["git commit --amend -m base --author='Al <al@a.org>' --date=@1234520000"]);
    menu(&mut editor, "g");
    editor.ui.wait_for("No changes");
    editor.command("New a");
    menu(&mut editor, "h");
    editor.ui.wait_for("2009-02-13 Al");

    editor.ui.keys(&format!("{KEYS}qq"));
    answer(&mut editor, "No changes", &format!("typed {PUT}"));
    wait_output(&editor, "cat a", "typed base");
}

#[test]
fn the_staged_changes_are_shown_while_a_message_is_written() {
    let mut editor = start(&["echo beta >b; git add b"]);
    menu(&mut editor, "c");
    editor.ui.wait_for("beta");
    answer(&mut editor, "Ctrl-S commits", &format!("Add b{PUT}"));
    wait_output(&editor, "git log -1 --format=%s", "Add b");
    editor.ui.wait_gone("To be committed");
    editor.ui.wait_gone("beta");
}

#[test]
fn a_private_file_is_never_compared() {
    let mut editor =
        start(&["echo secret >key; git add key; git commit -m key; echo secret >>key"]);
    editor.home.ok(&["set", "private.patterns", "key"]);
    for command in ["Status", "Git review HEAD", "Git show HEAD"] {
        editor.command(command);
        answer(&mut editor, "key is private", "q");
        editor.ui.wait_gone("key is private");
    }
}

#[test]
fn keys_step_through_the_files_of_a_review_and_type_in_each() {
    let mut editor = start(&[BRANCH]);
    editor.command("Git review main...");
    editor.ui.keys(&format!("\r\x1b.1{PUT}\x1b,2{PUT}"));
    wait_output(&editor, "cat a b", "base\n2alpha\n1beta");
}
