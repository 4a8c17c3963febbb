//! The messages that a rebase needs, and what rewording and squashing must not change.

use apex_tests::harness::{Editor, Home};

use super::hooks::install;
use super::log::{SUBJECTS, THREE};
use super::staging::{refuse, run};
use super::workflow::{answer, exec_in, sh, start, start_in, wait_output};
use crate::e2e::PUT;

const HINT: &str = "Ctrl-S commits and continues";
const STOPPED: &str = "git stopped at conflicts";
const MESSAGES: &str = "git log --format='%an: %B/' main | xargs";

/// Starts a rebase in a shell, with a verb for each commit after `base`. It stops before the first.
fn rebase_with(editor: &Editor, base: &str, verbs: &[&str]) {
    let edits = (1..)
        .zip(verbs)
        .map(|(line, verb)| format!("-e {line}s/pick/{verb}/ "));
    let sed = format!("sed -i {} -e 1ibreak", String::from_iter(edits));
    sh(
        &editor.home,
        &format!("GIT_SEQUENCE_EDITOR='{sed}' git rebase -i {base}"),
    );
}

#[test]
fn a_rebase_opens_the_messages_that_it_needs() {
    write_each_message(Home::new());
}

pub(super) fn write_each_message(home: Home) {
    let last = "echo >w; git add w; git commit -m w --author='Al <al@a.org>'";
    let mut editor = start_in(home, &[THREE, last]);
    rebase_with(&editor, "HEAD~4", &["reword", "pick", "squash", "reword"]);
    install(&editor, "commit-msg", r#"grep -q ed "$1""#);

    editor.command("Git continue");
    answer(&mut editor, &format!("# x  {HINT}"), &format!("ed{PUT}"));
    editor.ui.wait_for(&format!("# y  {HINT}"));
    refuse(
        &editor,
        "0",
        "Git continue",
        "the message for this step is open",
    );
    editor.ui.keys(&format!("ielded{PUT}"));
    editor.ui.wait_for(&format!("w  {HINT}"));
    editor.restart_tool();
    assert_eq!(exec_in(&editor, "+Message", "Commit").code, Some(1));
    exec_in(&editor, "+Message", "Edit ,c/worded/");
    let ended = exec_in(&editor, "+Message", "Commit");

    assert_eq!(ended.text(), "finished the rebase\n", "{ended:?}");
    let expected = "Al: worded / Bea: # yielded # z / Bea: # xed / Bea: base /";
    assert_eq!(sh(&editor.home, MESSAGES), expected);
    assert_eq!(
        sh(&editor.home, "git status -s; ls | xargs"),
        "a w x x2 y y2 z z2"
    );
}

#[test]
fn a_rebase_goes_on_after_a_message_that_is_committed_without_hooks() {
    let mut editor = start(&[THREE]);
    rebase_with(&editor, "HEAD~3", &["reword"]);
    install(&editor, "commit-msg", "false");
    editor.command("Git continue");
    editor.ui.wait_for(&format!("# x  {HINT}"));

    exec_in(&editor, "+Message", "Edit ,c/worded/");
    assert_eq!(exec_in(&editor, "+Message", "Commit").code, Some(1));
    let ended = exec_in(&editor, "+Message", "Git no-verify commit");

    assert_eq!(ended.text(), "finished the rebase\n", "{ended:?}");
    let expected = "Bea: # z / Bea: # y / Bea: worded / Bea: base /";
    assert_eq!(sh(&editor.home, MESSAGES), expected);
}

#[test]
fn a_step_that_had_conflicts_opens_its_message_only_if_it_is_to_be_reworded() {
    let mut editor = start(&[
        "git branch other; for n in 1 2; do echo $n >a; git commit -am c$n --author='Al <a@a>'; done
        git switch other; echo 0 >a; git commit -am c0; git switch main",
    ]);
    rebase_with(&editor, "other", &["pick", "reword"]);
    for commit in ["c1", "c2"] {
        editor.command("Git continue");
        wait_output(&editor, "git log -1 --format=%s REBASE_HEAD", commit);
        // The panel lists the conflict before the command has seen it.
        editor.ui.wait_for(STOPPED);
        sh(
            &editor.home,
            &format!("echo {commit} resolved >a; git add a"),
        );
        editor.ui.wait_gone(STOPPED);
    }

    editor.command("Git continue");
    answer(&mut editor, &format!("c2  {HINT}"), &format!("!{PUT}"));

    wait_output(
        &editor,
        MESSAGES,
        "Al: c2! / Al: c1 / Bea: c0 / Bea: base /",
    );
}

#[test]
fn autosquash_opens_the_joined_message_but_not_for_a_script() {
    let mut editor = start(&[THREE, "git commit --allow-empty --squash HEAD~ -m why"]);
    let expected =
        |subject: &str| format!("Bea: # z / Bea: {subject} why / Bea: # x / Bea: base /");

    run(&editor, "0", "Git autosquash HEAD~2");
    assert_eq!(sh(&editor.home, MESSAGES), expected("# y"));
    run(&editor, "0", "Git undo");

    editor.command("Git autosquash HEAD~2");
    answer(&mut editor, &format!("# y  {HINT}"), &format!("es{PUT}"));
    wait_output(&editor, MESSAGES, &expected("# yes"));
}

#[test]
fn rewording_and_squashing_keep_the_changes_in_a_later_merge() {
    let editor = start(&[
        "git switch -c side; echo theirs >a; git commit -am theirs; git switch main",
        THREE,
        "echo ours >a; git commit -am ours; git merge side || echo both | tee a new; git add .
        git commit -m '# merge' --author='Al <al@a.org>'; echo more >>a; git commit -am more
        git config rebase.missingCommitsCheck error; echo staged >x; git add x; echo changed >x",
    ]);
    let rest = "git log -2 --format='%T %an %ad' --first-parent; git rev-parse HEAD~^2
        git show :x; cat x; git status -sb; git stash list";
    let before = sh(&editor.home, rest);

    run(&editor, "0", "Git fold HEAD~3");
    for (commit, message) in [("HEAD~4", "first"), ("HEAD~", "joined")] {
        run(&editor, "0", &format!("Git reword {commit}"));
        exec_in(&editor, "+Reword", &format!("Edit ,c/{message}/"));
        assert_eq!(exec_in(&editor, "+Reword", "Commit").stderr, "");
    }

    assert_eq!(sh(&editor.home, rest), before);
    let subjects = sh(&editor.home, "git log --first-parent --format=%s | xargs");
    assert_eq!(subjects, "more joined ours # y first base");
}

#[test]
fn commits_that_cancel_each_other_out_are_squashed_with_a_further_one() {
    let editor = start(&[
        "echo >b; git add b; git commit -m add; git rm b; git commit -m remove
        echo >c; git add c; git commit -m real",
    ]);

    run(&editor, "0", "Git squash HEAD~3..");

    assert_eq!(
        sh(&editor.home, MESSAGES),
        "Bea: add remove real / Bea: base /"
    );
    assert_eq!(sh(&editor.home, "git status -sb; ls"), "## main\na\nc");
}

#[test]
fn an_ignored_file_that_an_earlier_commit_tracks_is_not_overwritten() {
    let editor = start(&[
        "echo old >local; git add local; git commit -m add; git rm --cached local
        echo local >.gitignore; git add .gitignore; git commit -m untrack; echo mine >local",
    ]);
    for command in ["Git fold HEAD", "Git edit HEAD~", "Git drop HEAD"] {
        refuse(&editor, "0", command, "would overwrite local");
    }

    assert_eq!(sh(&editor.home, "cat local"), "mine");
    assert_eq!(sh(&editor.home, SUBJECTS), "untrack add base");
}
