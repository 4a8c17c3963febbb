//! The panel, the diffs and the commit message, by keyboard.

use std::fs;

use apex_tests::harness::home::Patience;
use apex_tests::harness::pty::Button;
use apex_tests::harness::{Editor, Peer};

use super::lines::KEYS;
use super::staging::{set_identity, write_hook};
use super::workflow::{choose, sh, start, wait_output};
use super::{TO_START, open_trusted, wait_sign};
use crate::e2e::{PUT, TO_END};

/// Runs a command from the list that Alt-Shift-M opens.
#[track_caller]
pub(super) fn menu(editor: &mut Editor, key: &str) {
    editor.ui.keys("\x1bM");
    editor.ui.wait_for("Stage file");
    editor.ui.keys(key);
    editor.ui.wait_gone("Stage file");
}

/// Hides the panel, without which the comparison does not follow its file.
fn freeze_diff(editor: &mut Editor) {
    // The command line opens once the comparison has the keyboard.
    editor.ui.keys("\x1b[19~frozen");
    editor.ui.wait_for("frozen");
    editor.ui.keys("\x1b[19~");
    editor.ui.keys("\x1bf");
    editor.ui.wait_gone("Changed 1");
    // These run more of git than a refresh that had already begun.
    for command in ["Status", "Diff"] {
        editor.window(&["exec", command]);
    }
    editor.ui.catch_up(&editor.home);
}

/// Waits until `git status --short` prints a text.
#[track_caller]
fn wait_status(editor: &Editor, expected: &str) {
    let (arguments, patience) = (["--no-optional-locks", "status", "-s"], Patience::new());
    loop {
        let status = editor.home.git_output(&arguments);
        if status == expected {
            return;
        }
        patience.check(|| format!("{status:?} is not {expected:?}\n{}", editor.ui.text()));
    }
}

#[test]
fn hunks_are_staged_and_committed_on_a_slow_link_and_after_a_restart() {
    let middle = "same\n".repeat(8);
    let old = format!("removed\n{middle}two\n");
    let mut editor = open_trusted("a.txt", &old, &format!("first\n{middle}last\n"));
    let staged = |editor: &Editor| editor.home.git_output(&["show", ":a.txt"]);
    set_identity(&editor.home);
    menu(&mut editor, "g");
    editor.ui.wait_for("Changed 1");
    let new_file = editor.home.file("b.txt", b"new\n");
    editor.ui.wait_for("U b.txt");
    fs::remove_file(new_file).unwrap();
    editor.ui.wait_gone("U b.txt");

    editor.take_over_slowly();
    menu(&mut editor, "d");
    editor.ui.wait_for("removed");
    editor.ui.keys(TO_START);
    menu(&mut editor, "s");
    editor.ui.wait_gone("removed");
    assert_eq!(staged(&editor), old.replace("removed", "first"));
    editor.ui.wait_for("Staged 1");

    editor.restart_tool();
    wait_sign(&editor, "last", Some('~'));
    menu(&mut editor, "u");
    editor.ui.wait_gone("Staged 1");
    wait_sign(&editor, "first", Some('~'));
    // The tag shows the cursor's position while the file has the keyboard.
    editor.ui.keys(TO_END);
    editor.ui.wait_for("11:1");
    menu(&mut editor, "g");
    editor.ui.wait_gone("11:1");
    editor.ui.keys(&format!("d{KEYS}n{KEYS}s"));
    wait_status(&editor, "MM a.txt\n");
    assert_eq!(staged(&editor), old.replace("two", "last"));

    write_hook(&editor.home, "echo lint failed; exit 1");
    editor.ui.keys(&format!("{KEYS}c#1 Rename it{PUT}"));
    editor.ui.wait_for("refused: lint failed");
    editor.ui.wait_for("Commit without hooks");
    editor.ui.keys("\rq");
    editor.ui.wait_for("#1 Rename it");
    editor.command("Del");
    editor.ui.wait_gone("#1 Rename it");
    editor.restart_tool();
    write_hook(&editor.home, "exit 0");
    editor.command("Commit");
    editor.ui.wait_for("#1 Rename it  Ctrl-S commits");
    editor.ui.keys(PUT);
    wait_status(&editor, " M a.txt\n");
    let message = editor.home.files().join("+Commit");
    Peer::follow(&editor.home).wait(|peer| peer.buffer(&message).is_none().then_some(()));
    assert_eq!(
        editor.home.git_output(&["log", "-1", "--format=%B"]),
        "#1 Rename it\n\n"
    );
}

#[test]
fn typing_does_not_wait_for_a_hook() {
    let mut editor = open_trusted("a.txt", "old\n", "new\n");
    set_identity(&editor.home);
    editor.home.git(&["add", "a.txt"]);
    write_hook(
        &editor.home,
        "until grep -q typed a.txt; do sleep 0.1; done",
    );

    editor.command("Commit Title");
    editor.ui.keys(&format!("typed{PUT}"));

    wait_status(&editor, " M a.txt\n");
    assert_eq!(editor.home.git_output(&["show", ":a.txt"]), "new\n");
    assert_eq!(
        editor.home.git_output(&["log", "-1", "--format=%s"]),
        "Title\n"
    );
}

#[test]
fn vim_keys_write_a_message_of_several_lines_and_commit_it() {
    for (finish, has_hook) in [
        (":w\r", false),
        (":wq\r", false),
        (":wq\r", true),
        ("ZZ", false),
    ] {
        let mut editor = open_trusted("a.txt", "old\n", "new\n");
        set_identity(&editor.home);
        if has_hook {
            write_hook(&editor.home, "exit 0");
        }
        editor.home.git(&["add", "a.txt"]);
        editor.home.ok(&["set", "keys", "vim"]);
        editor.ui.wait_for("NORMAL");
        editor.ui.keys(":Commit\r");
        editor.ui.wait_for("Ctrl-S commits");
        editor
            .ui
            .keys(&format!("iTitle\r\rbody\x1bgg\r\r~{finish}"));
        wait_status(&editor, "");
        let log = editor.home.git_output(&["log", "-1", "--format=%B"]);
        assert_eq!(log, "Title\n\nBody\n\n");
        editor.ui.wait_gone("Ctrl-S commits");
        editor.ui.wait_for("NORMAL");
    }
}

#[test]
fn a_diff_of_an_older_index_stages_nothing() {
    let mut editor = open_trusted("a.txt", "same\nold\n", "same\nnew\n");
    menu(&mut editor, "g");
    editor.ui.wait_for("Changed 1");
    editor.ui.keys("d");
    freeze_diff(&mut editor);
    editor.home.file("a.txt", b"same\nold\nmore\n");
    editor.home.git(&["add", "."]);
    editor.home.file("a.txt", b"same\nnewer\nmore\n");
    editor.ui.keys(&format!("{KEYS}s"));
    editor.ui.wait_for("the index changed meanwhile");
    editor.ui.wait_for("newer");
    assert_eq!(
        editor.home.git_output(&["show", ":a.txt"]),
        "same\nold\nmore\n"
    );
    editor.ui.keys(&format!("{KEYS}s"));
    wait_status(&editor, "M  a.txt\n");
    editor.ui.keys(&format!("{KEYS}u"));
    wait_status(&editor, " M a.txt\n");
}

#[test]
fn the_menu_works_in_the_panel_and_a_diff_of_an_older_file_stages_nothing() {
    let mut editor = open_trusted("a.txt", "old\n", "new\n");
    menu(&mut editor, "g");
    editor.ui.wait_for("Changed 1");
    menu(&mut editor, "D");
    freeze_diff(&mut editor);
    editor.home.file("a.txt", b"new\nunseen\n");
    editor.ui.keys(&format!("{KEYS}S"));
    editor.ui.wait_for("the file changed meanwhile");
    editor.ui.wait_for("unseen");
    wait_status(&editor, " M a.txt\n");
    menu(&mut editor, "S");
    wait_status(&editor, "M  a.txt\n");
}

#[test]
fn the_first_screen_lists_the_changed_files_and_prints_nothing() {
    let mut editor = open_trusted("a.txt", "old\n", "new\n");
    editor.command("New .");
    editor.ui.wait_tag("/");
    let file = editor.home.window_id("a.txt");
    editor.home.ok(&["window", "-w", &file, "del"]);
    let (x, y) = editor.ui.wait_for("Changed files");
    assert!(!editor.home.ok(&["ls", "--json"]).contains("+Errors"));
    editor.ui.click(Button::B1, (x, y + 1));
    editor.ui.wait_for("1 new");
}

#[test]
fn an_edit_far_into_a_file_updates_the_marks_around_it_and_keeps_the_others() {
    let middle: String = (0..200).map(|line| format!("é {line}\n")).collect();
    let committed = format!("alpha\n{middle}omega\n");
    let mut editor = open_trusted("a.txt", &committed, &format!("added\n{committed}"));
    wait_sign(&editor, "added", Some('+'));
    editor.command("InlineDiff");
    editor.command("BlameFile");
    editor.ui.wait_for("Not committed yet");

    editor.ui.keys(TO_END);
    editor.ui.wait_gone("Not committed yet");
    editor.ui.keys("\x7f\x7f\x7fn\rtyped\r");
    wait_sign(&editor, "typed", Some('~'));
    editor.ui.wait_for("omega");
    editor.ui.wait_for("Not committed yet");

    editor.ui.keys("\x1b[A");
    editor.command("RevertHunk");
    editor.ui.wait_gone("typed");
    editor.ui.wait_gone("Not committed yet");
    wait_sign(&editor, "omega", None);

    editor.ui.keys(TO_START);
    wait_sign(&editor, "added", Some('+'));
}

#[test]
fn continuing_a_merge_offers_to_save_and_stage_what_is_resolved() {
    let mut editor = start(
        &["git switch -c topic; echo theirs >a; git commit -am theirs
        git switch main; echo ours >a; git commit -am ours; git merge topic || :"],
    );
    editor.ui.wait_for("[Keep ours]");
    editor.window(&["exec", "Edit ,c/resolved/"]);
    editor.ui.wait_for("resolved");

    editor.command("Git continue");
    choose(&mut editor, "Save, stage and continue", 1);
    wait_output(&editor, "git log -1 --format=%s", "Merge branch 'topic'");
    assert_eq!(sh(&editor.home, "git show HEAD:a"), "resolved");
}
