//! The moments at which hooks run, their output while they do, and stopping them.

use apex_tests::harness::Editor;

use super::keyboard::menu;
use super::log::{SUBJECTS, THREE};
use super::staging::{refuse, run};
use super::workflow::{REMOTE, answer, exec_in, sh, start, wait_output};
use crate::e2e::PUT;

const DIRTY: &str = "echo staged >a; git add a; echo changed >a";
/// Prints an unfinished line, and waits for the test.
pub(super) const SLOW: &str = "printf linting; until [ -e ../go ]; do sleep 0.1; done";

pub(super) fn install(editor: &Editor, name: &str, script: &str) {
    let path = format!(".git/hooks/{name}");
    sh(&editor.home, "mkdir -p .git/hooks");
    editor
        .home
        .file(&path, format!("#!/bin/sh\n{script}\n").as_bytes());
    sh(&editor.home, &format!("chmod +x {path}"));
}

#[test]
fn the_output_of_a_slow_hook_is_shown_until_it_succeeds() {
    let mut editor = start(&[REMOTE, DIRTY]);
    install(&editor, "pre-commit", SLOW);
    install(&editor, "pre-push", SLOW);

    editor.command("Commit");
    answer(&mut editor, "Ctrl-S commits", &format!("one{PUT}"));
    editor.ui.wait_for("linting");
    sh(&editor.home, "touch ../go");
    editor.ui.wait_for("committed");
    editor.ui.wait_gone("linting");

    sh(&editor.home, "rm ../go");
    editor.command("Git push");
    editor.ui.wait_for("(running)");
    sh(&editor.home, "touch ../go");
    editor.ui.wait_for("pushed main");
}

#[test]
fn a_stopped_hook_leaves_no_lock_and_loses_no_changes() {
    for (hook, command) in [
        ("pre-commit", "Commit one"),
        ("pre-rebase", "Git drop HEAD~"),
        ("pre-rebase", "Git squash HEAD"),
    ] {
        let mut editor = start(&[THREE, DIRTY]);
        let state = "git for-each-ref; git show :a; cat a; git status; find .git -name '*.lock'";
        let before = sh(&editor.home, state);
        // Such hooks often put the unstaged changes aside.
        let hides_changes = hook == "pre-commit";
        let first = if hides_changes {
            "git checkout -q a"
        } else {
            ":"
        };
        install(&editor, hook, &format!("{first}; {SLOW}"));

        editor.command(command);
        editor.ui.wait_for("linting");
        menu(&mut editor, "k");
        editor.ui.wait_for("git was stopped");

        if hides_changes {
            assert_eq!(exec_in(&editor, "+Commit", "Git undo").code, Some(0));
        }
        assert_eq!(sh(&editor.home, state), before, "{command}");
    }
}

#[test]
fn stopping_a_hook_after_the_commit_keeps_the_commit() {
    let mut editor = start(&[DIRTY]);
    install(&editor, "post-commit", SLOW);

    editor.command("Commit one");
    editor.ui.wait_for("linting");
    menu(&mut editor, "k");

    editor.ui.wait_for("committed");
    assert_eq!(sh(&editor.home, SUBJECTS), "one base");
}

#[test]
fn a_message_is_prepared_before_it_is_written_and_only_once() {
    let mut editor = start(&[DIRTY]);
    let hook = r#"sed -i "1s/^/[T-1$2] /" "$1"; echo '# a hint' >>"$1""#;
    install(&editor, "prepare-commit-msg", hook);
    install(&editor, "commit-msg", r#"printf '\nChecked\n' >>"$1""#);

    editor.command("Commit");
    editor.ui.wait_for("# a hint");
    editor.ui.wait_for("To be committed");
    editor.ui.keys("one");
    editor.ui.wait_for("[T-1] one");
    editor.restart_tool();
    exec_in(&editor, "+Commit", "Commit");

    let message = sh(&editor.home, "git log -1 --format=%B");
    assert_eq!(message, "[T-1] one\n\nChecked");
}

#[test]
fn rewording_and_squashing_run_the_hooks_of_a_rebase() {
    let editor = start(&[THREE]);
    install(
        &editor,
        "commit-msg",
        r#"grep -q good "$1" && sed -i s/good/better/ "$1""#,
    );
    install(&editor, "post-rewrite", "(echo $1; cat) >../rewritten");
    let state = "git for-each-ref; git status";
    let before = sh(&editor.home, state);

    run(&editor, "0", "Git reword HEAD~");
    assert_eq!(exec_in(&editor, "+Reword", "Commit bad").code, Some(1));
    assert_eq!(sh(&editor.home, state), before);
    assert_eq!(exec_in(&editor, "+Reword", "Commit good").code, Some(0));
    assert_eq!(sh(&editor.home, SUBJECTS), "# z better # x base");

    run(&editor, "0", "Git squash HEAD");
    let pair = sh(&editor.home, "git rev-parse main@{1} @ | xargs");
    wait_output(
        &editor,
        "sed -n '1p;$p' ../rewritten",
        &format!("rebase\n{pair}"),
    );

    install(&editor, "pre-rebase", "echo not today; exit 1");
    refuse(&editor, "0", "Git squash HEAD", "not today");
    sh(&editor.home, "chmod -x .git/hooks/pre-rebase");
    run(&editor, "0", "Git squash HEAD");
}
