//! Editing commits in the log, and the stops of a rebase.

use super::keyboard::menu;
use super::staging::{refuse, run};
use super::workflow::{answer, sh, start, wait_output};
use crate::e2e::{PUT, TO_END};

const DOWN: &str = "\x1b[B";
/// Three commits with two files each.
pub(super) const THREE: &str =
    "for n in x y z; do echo $n | tee $n ${n}2; git add .; git commit -m \"# $n\"; done";
pub(super) const SUBJECTS: &str = "git log --format=%s | xargs";

#[test]
fn keys_that_are_typed_ahead_reorder_and_squash_and_keep_what_is_staged() {
    for keymap in ["default", "vim"] {
        let mut editor = start(&[THREE, "echo staged >a; git add a; echo changed >a"]);
        editor.take_over_slowly();
        if keymap == "vim" {
            editor.home.ok(&["set", "keys", "vim"]);
            editor.ui.wait_for("NORMAL");
        }
        editor.command("Git log");
        answer(&mut editor, "(main) # z", "JJKs");
        wait_output(&editor, "git log -1 --format=%B HEAD~", "# x\n\n# z");
        for undone in ["squashed", "moved"] {
            editor.ui.keys("Z");
            editor.ui.wait_for(&format!("Take back \"{undone}"));
            editor.ui.choose(1);
            editor.ui.wait_for(&format!("took back \"{undone}"));
        }
        wait_output(&editor, SUBJECTS, "# y # x # z base");
        editor.ui.keys("d");
        wait_output(&editor, SUBJECTS, "# y # z base");
        wait_output(
            &editor,
            "git show :a; cat a; git stash list",
            "staged\nchanged",
        );
    }
}

#[test]
fn a_commit_is_split_at_a_stop() {
    let mut editor = start(&[THREE]);
    menu(&mut editor, "L");
    answer(&mut editor, "(main) # z", &format!("{DOWN}e{DOWN}x"));
    answer(&mut editor, "Untracked 2", &format!("scone{PUT}"));
    wait_output(&editor, SUBJECTS, "one # x base");
    answer(&mut editor, "Untracked 1", &format!("sctwo{PUT}"));
    answer(&mut editor, "No changes", "m\r");
    wait_output(
        &editor,
        "git log --format=%s main | xargs",
        "# z two one # x base",
    );
}

#[test]
fn a_message_that_looks_like_a_comment_survives_every_stop() {
    let editor = start(&[
        "git branch topic; echo ours >a; git commit -am ours; git checkout topic; echo theirs >a
        git commit -am '# one' -m '#2 why' --author='Al <al@a.org>'; git branch pick",
    ]);
    let last = || sh(&editor.home, "git log -1 --format=%an:%B");
    let resolve = |text: &str| sh(&editor.home, &format!("echo {text} >a; git add a"));
    for (start, text) in [
        ("rebase main", 1),
        ("edit HEAD", 2),
        ("cherry-pick pick", 3),
    ] {
        editor.window(&["exec", &format!("Git {start}")]);
        resolve(&text.to_string());
        run(&editor, "0", "Git continue");
        assert_eq!(last(), "Al:# one\n\n#2 why", "{start}");
    }
    // The last two commits have the same subject.
    resolve("4");
    run(&editor, "0", "Git fixup HEAD");
    run(&editor, "0", "Git autosquash HEAD~2");
    assert_eq!(last(), "Al:# one\n\n#2 why");
    assert_eq!(sh(&editor.home, "git show HEAD~:a HEAD:a"), "2\n4");

    editor.window(&["exec", "Git drop HEAD~"]);
    resolve("5");
    run(&editor, "0", "Commit resolved");
    assert_eq!(last(), "Al:resolved");
    resolve("6");
    refuse(&editor, "0", "Git continue", "more changes are staged");
    run(&editor, "0", "Commit mine");
    assert_eq!(last(), "Bea:mine");
}

#[test]
fn an_edit_that_would_lose_history_or_a_merge_is_refused() {
    let editor = start(&[
        THREE,
        "git switch -c side HEAD~; echo >s; git add s; git commit -m s; git switch main
        git merge --no-edit side",
    ]);
    let refs = || sh(&editor.home, "git for-each-ref; git status -s");
    let before = refs();
    for (command, reason) in [
        ("Git squash HEAD", "is a merge"),
        ("Git move-up HEAD~", "is a merge"),
        ("Git move-down HEAD~", "forks"),
        ("Git drop HEAD~3", "has to be made again"),
        ("Git squash HEAD~2..", "is a merge"),
        ("Git squash HEAD~4..HEAD~", "forks"),
        ("Git squash HEAD~2..HEAD~", "only one commit"),
        ("Git drop HEAD..HEAD~", "has no commits"),
        ("Git drop HEAD~2...HEAD~", "write it as A..B"),
        ("Git drop HEAD~4..HEAD~2", "has to be made again"),
        ("Git fold HEAD~4", "no commit below"),
    ] {
        refuse(&editor, "0", command, reason);
    }
    sh(&editor.home, "git rev-parse HEAD~3 >.git/shallow");
    for command in [
        "Git edit HEAD~3",
        "Git squash HEAD~2",
        "Git autosquash HEAD~3",
    ] {
        refuse(&editor, "0", command, "shallow clone");
    }
    assert_eq!(refs(), before);
}

#[test]
fn a_rebase_that_fails_or_stops_gives_the_uncommitted_changes_back() {
    let editor = start(&[THREE, "echo staged >a; git add a; echo changed >a"]);
    let state = || {
        sh(
            &editor.home,
            "git for-each-ref; git show :a; cat a; ls; git status -sb",
        )
    };
    let before = state();
    run(&editor, "0", "Git edit HEAD~");
    assert!(run(&editor, "0", "Status").contains("your changes are stashed"));
    run(&editor, "0", "Git undo");
    assert_eq!(state(), before);
    editor
        .home
        .add_program("pre-rebase", "#!/bin/sh\necho not today; exit 1");
    sh(
        &editor.home,
        "git config core.hooksPath $(dirname $(command -v pre-rebase))",
    );
    refuse(&editor, "0", "Git drop HEAD~", "not today");
    assert_eq!(state(), before);
}

#[test]
fn scrolling_loads_more_commits_and_the_panel_names_a_bisection() {
    let mut editor = start(&[
        r"for n in $(seq 700); do printf 'commit refs/heads/long\ncommitter A <a> %s +0000\n' $n
            printf 'data <<.\nnumber %s!\n.\n' $n
        done | git fast-import; git reset long; git bisect start HEAD HEAD~4",
    ]);
    menu(&mut editor, "g");
    answer(&mut editor, "bisect in progress", "L");
    answer(&mut editor, "number 698!", TO_END);
    editor.ui.wait_for("number 199!");
    editor.ui.wait_gone("Reading older");
    editor.ui.keys(TO_END);
    editor.ui.wait_for("number 1!");
}

#[test]
fn a_range_is_squashed_or_dropped() {
    let mut editor = start(&[THREE]);
    let contents = "(git log --format=%B/; ls) | xargs";
    for (command, expected) in [
        (
            "Git squash HEAD~3..",
            "# x # y # z / base / a x x2 y y2 z z2",
        ),
        (
            "Git fold HEAD~3..HEAD~",
            "# z / # x / base / a x x2 y y2 z z2",
        ),
        ("Git drop HEAD~3..HEAD~", "# z / base / a z z2"),
        ("Git drop HEAD~3..", "base / a"),
    ] {
        run(&editor, "0", command);
        assert_eq!(sh(&editor.home, contents), expected, "{command}");
        run(&editor, "0", "Git undo");
    }

    menu(&mut editor, "L");
    answer(&mut editor, "(main) # z", "mdrop-range\r");
    answer(&mut editor, "down to and including", "\r");
    answer(&mut editor, "dropped 2 commits", "msquash-range\r");
    answer(&mut editor, "down to and including", "\r");
    wait_output(&editor, contents, "base # x / a x x2");
}

#[test]
fn autosquash_keeps_the_staged_and_the_unstaged_changes() {
    let editor = start(&[
        THREE,
        "echo fixed >x; git commit -a --fixup HEAD~2; echo staged >a; git add a; echo changed >a",
    ]);

    run(&editor, "0", "Git autosquash HEAD~3");

    assert_eq!(sh(&editor.home, SUBJECTS), "# z # y # x base");
    let contents = sh(&editor.home, "git show HEAD~2:x :a; cat a; git stash list");
    assert_eq!(contents, "fixed\nstaged\nchanged");
}

#[test]
fn a_rebase_asks_before_it_loses_the_changes_in_a_merge() {
    let mut editor = start(&[
        "git switch -c side; echo >s; git add s; git commit -m s; git switch main",
        THREE,
        "git merge --no-edit side; echo fixed >z; git commit -a --fixup HEAD~",
    ]);
    // This merge has no changes of its own yet.
    run(&editor, "0", "Git autosquash HEAD~2");

    sh(
        &editor.home,
        "echo adapted >a; git commit -a --amend --no-edit",
    );
    sh(&editor.home, "echo again >z; git commit -a --fixup HEAD~");
    refuse(
        &editor,
        "0",
        "Git autosquash HEAD~2",
        "has to be made again",
    );

    editor.command("Git rebase side");
    editor.ui.wait_for("the rebase drops the merge");
    assert_eq!(sh(&editor.home, "cat a"), "adapted");
    editor.ui.choose(1);
    editor.ui.wait_for("rebased onto side");
}
