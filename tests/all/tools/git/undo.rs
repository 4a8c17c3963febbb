//! Taking back git's operations.

use apex_tests::harness::Editor;
use apex_tests::harness::history::History;
use apex_tests::harness::home::program;

use super::hooks::install;
use super::keyboard::menu;
use super::log::{SUBJECTS, THREE};
use super::staging::{refuse, run, write_hook};
use super::workflow::{REMOTE, answer, choose, exec_in, sh, start, wait_output};
use crate::e2e::timeline::{TREE, last};

/// `topic` has two commits, of which the second conflicts with `main`, and `origin` has a third.
const BRANCHES: &str = "echo '*.conf' >.gitignore; seq 9 >b; git add .; git commit -m more
    git clone --bare . ../remote; git remote add origin ../remote; git push -u origin main
    git checkout -b easy; echo sample >x.conf; git add -f x.conf; git mv b c; git commit -m easy
    git push origin easy:main; git branch -u origin/main
    git checkout -b topic; echo theirs >a; git commit -am theirs
    git checkout main; echo ours >a; git commit -am ours; git fetch
    for n in 1 2; do echo $n >>b; git stash; done; echo mine >x.conf; chmod 600 x.conf";

fn state(editor: &Editor) -> String {
    let git = "git for-each-ref; git branch --show-current; git rev-parse --revs-only HEAD
        git ls-files -sv; git stash list; git config --get-regexp ^branch | sort
        LC_ALL=C git status | grep -v '^HEAD detached'";
    sh(&editor.home, &format!("{git}\n{TREE}"))
}

#[test]
fn each_command_is_undone_with_its_refs_index_and_files() {
    let editor = start(&[BRANCHES]);
    let dirty = "echo staged >a; git add a; echo changed >a; echo >n; git add -N n";
    for (setup, command) in [
        ("", "Git merge easy"),
        ("", "Git rebase easy"),
        ("", "Git pull rebase"),
        ("", "Git cherry-pick easy"),
        ("", "Git revert HEAD"),
        ("", "Git merge topic"),
        ("", "Git rebase topic"),
        ("", "Git branch new"),
        ("", "Git branch-from HEAD~ new"),
        ("", "Git stash drop 1"),
        ("", "Git stash pop 0"),
        ("rm x.conf", "Git switch topic"),
        ("git branch -f easy HEAD", "Git delete-branch easy"),
        (dirty, "Commit message"),
        ("", "Git amend other"),
        ("", "Git discard"),
        ("", "Git reset HEAD~"),
        ("", "Git reset soft HEAD~"),
        ("", "Git reset hard topic"),
        ("git rm --cached n", "Git stash all name"),
    ] {
        sh(&editor.home, setup);
        let before = state(&editor);
        let ended = editor.window(&["exec", command]);
        assert_ne!(state(&editor), before, "{command}: {ended:?}");
        run(&editor, "0", "Git undo");
        assert_eq!(state(&editor), before, "{command}");
    }
}

#[test]
fn a_finished_rebase_is_undone_as_a_whole_and_redone_from_the_timeline() {
    let editor = start(&[BRANCHES]);
    let before = state(&editor);
    editor.window(&["exec", "Git rebase topic"]);
    sh(&editor.home, "echo resolved >a; git add a");
    run(&editor, "0", "Git continue");
    let after = state(&editor);
    run(&editor, "0", "Git undo");
    assert_eq!(state(&editor), before);
    let redo = editor
        .home
        .json(&["history", "undo", &last(&editor.home), "--json"]);
    assert_eq!(redo["author"], "tool git");
    assert_eq!(state(&editor), after);
}

#[test]
fn nothing_changes_if_the_branch_has_moved_a_file_conflicts_or_the_index_is_locked() {
    let editor = start(&[BRANCHES]);
    run(&editor, "0", "Git merge easy");
    for (obstacle, why, remedy) in [
        (
            "git commit --allow-empty -m later",
            "\"merged easy\", but nothing was undone, because main has moved on since; take back \
             the later changes first; for a lost commit, use `Git recover`",
            "git reset HEAD~",
        ),
        (
            "echo edited >x.conf",
            "later changes",
            "git checkout x.conf",
        ),
        ("touch .git/index.lock", "index.lock", "rm .git/index.lock"),
    ] {
        sh(&editor.home, obstacle);
        let before = state(&editor);
        refuse(&editor, "0", "Git undo", why);
        assert_eq!(state(&editor), before);
        sh(&editor.home, remedy);
    }
    sh(&editor.home, "echo later >>c; echo staged >a; git add a");
    run(&editor, "0", "Git undo");
    assert_eq!(
        sh(&editor.home, "git status -s; tail -n1 b; cat x.conf"),
        "M  a\n M b\nlater\nmine"
    );
}

#[test]
fn a_commit_that_a_reset_has_lost_is_recovered() {
    let mut editor = start(&[
        "git switch -c topic; git commit --allow-empty -m elsewhere; git switch main
        echo >b; git add b; git commit -m older; git reset --hard HEAD~
        echo >c; git add c; git commit -m newer; git reset --hard HEAD~",
    ]);
    editor.command("Git recover");
    editor.ui.wait_for("older");
    assert!(!editor.ui.text().contains("elsewhere"));
    editor.ui.keys("\r");
    answer(&mut editor, "Fast-forward", "\r");
    editor.ui.wait_for("fast-forwarded to");
    assert_eq!(sh(&editor.home, "git log --format=%s"), "newer\nbase");

    // The branch has moved on, so the first way is now to copy the commit.
    editor.command("Git recover");
    answer(&mut editor, "older", "\r");
    answer(&mut editor, "Cherry-pick", "\r");
    wait_output(&editor, "git log --format=%s", "older\nnewer\nbase");
}

#[test]
fn nothing_changes_if_git_has_pruned_what_the_operation_has_dropped() {
    for (setup, command, why) in [
        ("git add a", "Git reset HEAD", "pruned the staged version"),
        ("git stash", "Git stash drop 0", "stash"),
        ("git commit -am mine", "Git reset hard HEAD~", "bad object"),
    ] {
        let editor = start(&["echo mine >a", setup]);
        run(&editor, "0", command);
        let prune = "git reflog expire --expire=now --all; git gc --prune=now";
        sh(&editor.home, prune);
        let before = state(&editor);
        refuse(&editor, "0", "Git undo", why);
        assert_eq!(state(&editor), before);
    }
}

#[test]
fn enter_still_confirms_with_the_acme_preset() {
    let mut editor = start(&["echo mine >a"]);
    editor.home.ok(&["set", "preset", "acme"]);
    editor.ui.wait_for("Del Snarf");
    editor.command("Git discard");
    editor.ui.keys("\r");
    wait_output(&editor, "cat a", "base");
}

#[test]
fn one_key_in_the_panel_undoes_step_after_step() {
    let mut editor = start(&["echo mine >a"]);
    menu(&mut editor, "g");
    editor.ui.keys("x");
    choose(&mut editor, "Discard the changes to a?", 1);
    editor.ui.wait_for("No changes");
    assert_eq!(sh(&editor.home, "cat a"), "base");
    wait_output(
        &editor,
        &format!(
            "{} history timeline | grep -c running",
            program("apex").display()
        ),
        "0",
    );
    sh(&editor.home, "echo second >a; git add a");
    run(&editor, "0", "Commit second");
    editor.ui.keys("Z");
    choose(&mut editor, "remove the commit", 1);
    editor.ui.wait_for("took back");
    editor.ui.wait_for("Staged 1");
    assert_eq!(sh(&editor.home, "git log --format=%s"), "base");
    sh(&editor.home, "git reset --hard");
    editor.ui.wait_gone("Staged 1");
    editor.ui.keys("Z");
    choose(&mut editor, "restore a", 1);
    wait_output(&editor, "cat a", "mine");
}

#[test]
fn staged_lines_are_undone_and_their_only_copy_is_kept() {
    let editor = start(&["seq 9 >a; git commit -am nine; sed -i 's/[19]/x/' a"]);
    let before = state(&editor);
    run(&editor, "1", "StageHunk");
    editor.home.ok(&["history", "undo", &last(&editor.home)]);
    assert_eq!(state(&editor), before);
    sh(&editor.home, "echo only >a; git add a; echo other >a");
    run(&editor, "0", "Unstage");
    assert!(
        History::connect(&editor.home)
            .texts("a")
            .contains(&"only\n".into())
    );
}

#[test]
fn only_what_git_lacks_is_stored_and_a_backup_that_does_not_fit_stops_a_script() {
    let editor = start(&[
        "git branch small; head -c 3000000 /dev/urandom >big; git add big
        git commit -m big; echo big >>.git/info/exclude",
    ]);
    editor.home.ok(&["set", "history.size", "1MB"]);
    let before = state(&editor);
    run(&editor, "0", "Git switch small");
    run(&editor, "0", "Git undo");
    assert_eq!(state(&editor), before);
    run(&editor, "0", "Git switch small");
    sh(&editor.home, "head -c 2000000 /dev/urandom >big");
    let before = state(&editor);
    refuse(&editor, "0", "Git merge main", "cannot keep big");
    assert_eq!(state(&editor), before);
}

#[test]
fn an_operation_that_a_crash_has_interrupted_is_undone_only_by_force() {
    let mut editor = start(&["echo staged >a; git add a"]);
    write_hook(
        &editor.home,
        "touch ../started; until [ -e ../go ]; do sleep 0.02; done; exit 1",
    );
    let before = state(&editor);
    editor.command("Commit message");
    wait_output(&editor, "ls ../started", "../started");
    editor.kill_daemon();
    sh(
        &editor.home,
        "touch ../go; rm -f .git/index.lock; git commit -n -m message",
    );
    let id = last(&editor.home);
    refuse(&editor, "0", "Git undo", "interrupted");
    editor.home.ok(&["history", "undo", &id, "--force"]);
    assert_eq!(state(&editor), before);
}

#[test]
fn unusual_repositories_are_undone_too() {
    let two = "echo 1 >b; git add b; git commit -m one; git branch side
        printf '2\\n3\\n' | tee b >c; git add .; git commit -m two";
    let filter = "git config filter.f.clean 'tr 23 45'; git config filter.f.smudge 'tr 45 23'
        echo '[bc] filter=f' >.gitattributes";
    let linked = "mv .git ../main.git; git -C ../main.git config core.bare true
        git -C ../main.git worktree add ../linked main; mv ../linked/.git .; git worktree repair";
    for (setup, command) in [
        (vec!["git checkout --orphan new"], "Commit first"),
        (vec![two, "git checkout --detach"], "Git amend other"),
        (vec![two, "git checkout --detach"], "Git switch side"),
        (
            vec![two, "git config core.autocrlf true; rm c; git checkout c"],
            "Git switch side",
        ),
        (vec![filter, two], "Git switch side"),
        (vec![two, linked], "Git reset hard side"),
        (
            vec![two, "git update-index --split-index"],
            "Git switch side",
        ),
        (
            vec!["rm -rf .git; git init --object-format=sha256", two],
            "Git switch side",
        ),
        (
            vec![
                two,
                "git update-index --add --cacheinfo 160000,$(git rev-parse HEAD),sub; mkdir sub
            git commit -m sub",
            ],
            "Git revert HEAD",
        ),
        (
            vec![
                two,
                "git checkout side; git config merge.autostash true; echo mine >a",
            ],
            "Git merge main",
        ),
    ] {
        let editor = start(&setup);
        let before = state(&editor);
        run(&editor, "0", command);
        run(&editor, "0", "Git undo");
        assert_eq!(state(&editor), before, "{setup:?}");
    }
}

#[test]
fn an_undone_commit_keeps_its_message() {
    let editor = start(&["echo mine >a; git add a"]);
    install(&editor, "prepare-commit-msg", r#"sed -i '1s/^/T: /' "$1""#);
    run(&editor, "0", "Commit one");
    sh(&editor.home, "echo more >a; git add a");
    run(&editor, "0", "Commit two");

    for command in ["Git undo", "Git undo", "Commit"] {
        run(&editor, "0", command);
    }
    exec_in(&editor, "+Commit", "Commit");
    assert_eq!(
        sh(&editor.home, "git log -1 --format=%B"),
        "T: one\n\nT: two"
    );

    sh(&editor.home, "echo next >a; git add a");
    run(&editor, "0", "Commit");
    let next = exec_in(&editor, "+Commit", "Commit");
    assert!(next.stderr.contains("the message is empty"), "{next:?}");
}

#[test]
fn undo_asks_before_it_removes_a_pushed_commit() {
    let mut editor = start(&[REMOTE, "echo mine >a; git add a"]);
    run(&editor, "0", "Commit one");
    sh(&editor.home, "git push");

    editor.command("Git undo");
    editor.ui.wait_for("has been pushed to origin/main");
    assert_eq!(sh(&editor.home, SUBJECTS), "one base");
    editor.ui.choose(1);
    editor.ui.wait_for("took back");
    assert_eq!(sh(&editor.home, SUBJECTS), "base");

    run(&editor, "0", "Commit two");
    sh(&editor.home, "git push --force");
    editor
        .home
        .json(&["history", "undo", &last(&editor.home), "--json"]);
    assert_eq!(sh(&editor.home, SUBJECTS), "base");
}

#[test]
fn a_merge_from_a_shell_is_not_undone_with_an_earlier_operation() {
    for earlier in ["Git amend other", "Git merge topic"] {
        let editor = start(&[BRANCHES]);
        editor.window(&["exec", earlier]);
        let shell = "git reset --hard; git commit --allow-empty -m shell
            git merge topic || :; echo both >a; git add a";
        sh(&editor.home, shell);
        run(&editor, "0", "Git continue");

        let before = state(&editor);
        refuse(&editor, "0", "Git undo", "start of that merge");
        assert_eq!(state(&editor), before);
    }
}

#[test]
fn undo_names_a_commit_that_a_shell_has_added_to_a_rebase() {
    let editor = start(&[THREE]);
    run(&editor, "0", "Git edit HEAD~");
    let added = "git commit -q --allow-empty -m shell; git log -1 --format='%h %s'";
    let added = sh(&editor.home, added);
    run(&editor, "0", "Git continue");

    let report = run(&editor, "0", "Git undo");

    assert!(
        report.starts_with(&format!("warning: this also removes {added}\n")),
        "{report}"
    );
    assert!(
        report.ends_with(&format!("; removed {added}\n")),
        "{report}"
    );
}

#[test]
fn undo_takes_back_git_in_a_shell_and_warns_of_its_pushed_commit() {
    let editor = start(&[REMOTE, "echo mine >a"]);
    let committed = editor.window(&["exec", "--wait", "git commit -qam shell"]);
    assert_eq!(committed.code, Some(0), "{committed:?}");
    sh(&editor.home, "git push");

    let report = run(&editor, "0", "Git undo");

    assert!(
        report.contains("has been pushed to origin/main"),
        "{report}"
    );
    assert!(report.contains("\"git commit\"; removed"), "{report}");
    assert_eq!(
        sh(&editor.home, "git status -s; git log --format=%s"),
        " M a\nbase"
    );
}

#[test]
fn a_commit_copies_no_untracked_files() {
    let editor = start(&["echo mine >a; git add a; echo data >untracked"]);

    run(&editor, "0", "Commit one");

    assert!(History::connect(&editor.home).list("untracked").is_empty());
}

#[test]
fn the_changes_of_a_hook_are_undone_in_a_project_that_is_watched_for_shells() {
    let editor = start(&["mkdir -p d/e f; echo 1 >d/e/x; echo 2 >f/y; git add .; git commit -m d"]);
    let watched = editor.window(&["exec", "--wait", "touch new"]);
    assert_eq!(watched.code, Some(0), "{watched:?}");
    write_hook(&editor.home, "echo hook >>d/e/x; rm f/y");
    sh(&editor.home, "echo mine >d/e/x; git add d");
    let before = state(&editor);

    run(&editor, "0", "Commit one");
    run(&editor, "0", "Git undo");

    assert_eq!(state(&editor), before);
}

#[test]
fn a_forced_take_back_shows_its_plan_although_a_conflict_remains() {
    let mut editor = start(&["ln -s a b; git add b; echo mine >a"]);
    run(&editor, "0", "Git stash");
    let id = last(&editor.home);
    sh(&editor.home, "echo later | tee a >b");

    editor.command(&format!("History undo! {id}"));
    editor.ui.wait_for("restore a");
    editor.ui.wait_for("in the way b");
    assert_eq!(sh(&editor.home, "cat a"), "later");
}
