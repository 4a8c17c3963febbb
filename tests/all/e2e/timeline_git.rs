//! Git's state in snapshots, after changes by any program.

use std::fs;

use apex_tests::harness::Home;

use super::timeline::{TREE, last, sh};

const SETUP: &str = "git init -q; git checkout -qb main
    git config user.name A; git config user.email a@example.org
    for f in a b 'odd\"é'; do echo $f >$f; done; git add .; git commit -qm base; git tag v1
    git checkout -qb topic; echo theirs >a; git commit -qam theirs; echo c >c; git add c
    git commit -qm more; git checkout -q main; echo ours >a; git commit -qam ours
    for n in 1 2; do echo $n >>b; git stash -q; done";

/// Prints everything that an undo has to restore.
pub(crate) fn state(home: &Home) -> String {
    let git = "git for-each-ref; git branch --show-current; git rev-parse --revs-only HEAD
        git ls-files -sv; git stash list --format='%H %gs'
        LC_ALL=C git status | grep -v '^HEAD detached'";
    sh(home, &format!("{git}\n{TREE}"))
}

fn start(is_trusted: bool) -> Home {
    let home = Home::new();
    sh(&home, SETUP);
    home.ok(&["new", "main"]);
    if is_trusted {
        home.ok(&["trust"]);
    }
    home
}

/// Runs a script between two marks, and returns the first one's id.
fn change(home: &Home, script: &str) -> String {
    home.ok(&["history", "mark", "before"]);
    let id = last(home);
    sh(home, script);
    id
}

#[test]
fn going_back_restores_refs_stashes_and_the_index_and_can_be_taken_back() {
    let home = start(true);
    for (setup, script) in [
        ("", "git commit -q --allow-empty -m one; git tag -d v1"),
        ("", "git checkout -q topic; git branch -D main"),
        ("", "git checkout -q --detach v1"),
        ("", "git stash drop 1; echo x >a; git stash -q"),
        ("", "git rm -q b odd*; chmod +x a; git add a"),
        (
            "echo n >n; git add -N n; touch e; git add e",
            "git reset -q",
        ),
        ("git add n; git commit -qm n", "git merge topic || :"),
        ("", "git rebase topic || :"),
        ("", "git cherry-pick topic~ topic || :"),
        (
            "git merge topic || :",
            "echo both >a; git commit -qam merged",
        ),
        ("", "git merge --abort"),
        (
            "git merge --abort; git rebase topic || :",
            "git rebase --skip",
        ),
        (
            "git rebase --abort; git cherry-pick topic~ || :",
            "git cherry-pick --abort",
        ),
    ] {
        sh(&home, setup);
        let before = state(&home);
        let id = change(&home, script);
        let after = state(&home);
        assert_ne!(before, after, "{script}");

        home.ok(&["history", "undo", &id]);
        assert_eq!(state(&home), before, "{script}");
        home.ok(&["history", "undo", &last(&home)]);
        assert_eq!(state(&home), after, "{script}");
        home.ok(&["history", "undo", &last(&home)]);
    }
}

#[test]
fn removed_commits_are_named_and_a_pushed_one_needs_force() {
    let home = start(true);
    sh(
        &home,
        "git clone -q --bare . ../remote; git remote add origin ../remote",
    );
    let id = change(
        &home,
        "git commit -q --allow-empty -m one; git push -q origin main
        git commit -q --allow-empty -m two",
    );

    let after = state(&home);
    let refused = home.run(&["history", "undo", &id]);
    assert!(
        refused.stderr.contains("pushed to origin/main"),
        "{refused:?}"
    );
    assert_eq!(state(&home), after);

    let report = home.ok(&["history", "undo", &id, "--force"]);
    assert!(
        report.contains(" two, ") && report.contains(" one"),
        "{report}"
    );
    assert_eq!(sh(&home, "git log -1 --format=%s"), "ours\n");
    assert_eq!(sh(&home, "git log -1 --format=%s origin/main"), "one\n");
}

#[test]
fn a_failure_to_move_a_branch_leaves_the_index_and_the_files() {
    let home = start(true);
    let id = change(
        &home,
        "git reset -q --hard topic; touch .git/refs/heads/main.lock",
    );
    let after = state(&home);

    let refused = home.run(&["history", "undo", &id]);

    assert!(refused.stderr.contains("main.lock"), "{refused:?}");
    assert_eq!(state(&home), after);
}

#[test]
fn an_entry_keeps_its_flags() {
    let home = start(true);
    let id = change(
        &home,
        "git update-index --chmod=+x b; git update-index --assume-unchanged b",
    );

    home.ok(&["history", "undo", &id]);

    assert!(sh(&home, "git ls-files -sv b").starts_with("h 100644"));
}

#[test]
fn a_sparse_checkout_stays_clean() {
    let home = start(true);
    sh(
        &home,
        "mkdir in out; echo i >in/f; echo o >out/f; git add .; git commit -qm dirs
        git sparse-checkout set in",
    );
    let before = state(&home);
    let id = change(&home, "git checkout -q topic");

    home.ok(&["history", "undo", &id]);

    assert_eq!(state(&home), before);
}

#[test]
fn an_untrusted_project_runs_none_of_its_programs_and_only_its_files_return() {
    let home = start(false);
    let program = home.path().join("program");
    let ran = home.path().join("ran");
    let script = format!("#!/bin/sh\necho $0 $* >>'{}'\nexit 1\n", ran.display());
    fs::write(&program, script).unwrap();
    let configure = format!(
        "chmod +x {0}; echo '* filter=f diff=f' >.git/info/attributes; mkdir -p .git/hooks
        for key in core.fsmonitor filter.f.clean filter.f.smudge diff.f.textconv diff.external \
            gpg.program core.pager; do git config $key {0}; done
        git config log.showSignature true
        for hook in reference-transaction post-index-change; do cp {0} .git/hooks/$hook; done",
        program.display()
    );
    let id = change(
        &home,
        &format!("echo new >b; git commit -qam later\n{configure}"),
    );

    let ended = home.run(&["history", "undo", &id]);

    assert_ne!(ended.code, Some(0));
    for words in [".git was not restored", "main, the index", "not trusted"] {
        assert!(ended.stderr.contains(words), "{ended:?}");
    }
    assert_eq!(fs::read_to_string(home.files().join("b")).unwrap(), "b\n");
    assert_eq!(fs::read_to_string(ran).ok(), None);
}
