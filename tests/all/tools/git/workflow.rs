//! Messages, operations in progress, branches, stashes and remotes.

use apex_tests::harness::history::History;
use apex_tests::harness::home::Patience;
use apex_tests::harness::{Editor, Ended, Home};

use super::keyboard::menu;
use super::staging::{open, refuse, run, set_identity};
use crate::e2e::PUT;

const BASE: &str =
    "git init -q; git checkout -qb main; echo base >a; git add .; git commit -m base";
pub(super) const REMOTE: &str = "git clone --bare . ../remote; git remote add origin ../remote
    git push -u origin --all; git clone ../remote ../peer";
/// Leaves `topic` checked out, with a commit by Al that conflicts with `main`.
const DIVERGE: &str = "git branch topic; echo ours >a; git commit -am ours; git checkout topic
    echo theirs >a; git commit -am work -m '#1 why' --author='Al <al@a.org>' --date='@1234567890'";

/// Runs shell commands up to the first that fails.
pub(super) fn try_sh(home: &Home, script: &str) -> Ended {
    let script = format!("unset GIT_DIR GIT_INDEX_FILE GIT_WORK_TREE\n{script}");
    let mut shell = home.program("sh".as_ref(), &["-ec", &script]);
    Ended::new(shell.output().unwrap())
}

#[track_caller]
pub(super) fn sh(home: &Home, script: &str) -> String {
    let ended = try_sh(home, script);
    assert_eq!(ended.code, Some(0), "{}{}", ended.text(), ended.stderr);
    ended.text().trim_end().into()
}

/// Runs a command in the window whose name contains a text.
#[track_caller]
pub(super) fn exec_in(editor: &Editor, name: &str, command: &str) -> Ended {
    let windows = editor.home.json(&["window", "ls", "--json"]);
    let mut windows = windows.as_array().unwrap().iter();
    let window = windows.find(|it| it["name"].as_str().unwrap().contains(name));
    let id = window.unwrap()["id"].to_string();
    editor.home.run(&["window", "-w", &id, "exec", command])
}

pub(super) fn start(scripts: &[&str]) -> Editor {
    start_in(Home::new(), scripts)
}

pub(super) fn start_in(home: Home, scripts: &[&str]) -> Editor {
    set_identity(&home);
    sh(&home, &format!("{BASE}\n{}", scripts.join("\n")));
    home.ok(&["trust"]);
    let path = home.files().join("a");
    Editor::open(home, "git", &path)
}

#[track_caller]
pub(super) fn wait_output(editor: &Editor, script: &str, expected: &str) {
    let patience = Patience::new();
    while try_sh(&editor.home, script).text().trim_end() != expected {
        patience.check(|| format!("{script} is not {expected}\n{}", editor.ui.text()));
    }
}

#[track_caller]
pub(super) fn answer(editor: &mut Editor, question: &str, keys: &str) {
    editor.ui.wait_for(question);
    editor.ui.keys(keys);
}

/// Takes a step of a question, counted from 1.
#[track_caller]
pub(super) fn choose(editor: &mut Editor, question: &str, step: usize) {
    editor.ui.wait_for(question);
    editor.ui.choose(step);
}

#[test]
fn a_message_follows_the_template_and_the_clean_up_mode() {
    let editor = start(&[
        r"printf 'T:\n; help\n' >~/t; git config commit.template '~/t'
        git config core.commentChar ';'",
    ]);
    let cut = "; ------------------------ >8 ------------------------";
    for (mode, expected) in [
        ("default", format!("T:\n; mine\n{cut}\nend")),
        ("strip", "T:\nend".into()),
        ("scissors", "T:\n; help\n; mine".into()),
        ("verbatim", format!("T:\n; help\n; mine \n{cut}\nend")),
    ] {
        sh(
            &editor.home,
            &format!("git config commit.cleanup {mode}; echo >>b; git add b"),
        );
        run(&editor, "0", "Commit");
        let unedited = exec_in(&editor, "+Commit", "Commit");
        assert!(
            unedited.stderr.contains("only the template"),
            "{unedited:?}"
        );
        exec_in(
            &editor,
            "+Commit",
            &format!(r"Edit $a/; mine \n{cut}\nend/"),
        );
        exec_in(&editor, "+Commit", "Commit");
        assert_eq!(sh(&editor.home, "git log -1 --format=%B"), expected);
    }
}

#[test]
fn rewording_changes_only_the_message_and_its_draft_outlives_the_window() {
    let mut editor = start(&[
        DIVERGE,
        REMOTE,
        "git merge -s ours --no-edit main; echo staged >b; git add b; echo more >>b",
    ]);
    let rest = "git log --topo-order --format='%T %an %ad'; git rev-parse HEAD^2; git status -s";
    let before = sh(&editor.home, rest);
    editor.command("Git reword HEAD^");
    choose(&mut editor, "has been pushed to origin/topic", 1);
    answer(&mut editor, "Ctrl-S rewords", "ed\x1b[19~Del\r");
    editor.ui.wait_gone("Ctrl-S rewords");
    assert!(run(&editor, "0", "Git reword HEAD^").starts_with("warning: "));
    editor.restart_tool();
    exec_in(&editor, "+Reword", "Commit");
    assert_eq!(
        sh(&editor.home, "git log -1 --format=%B HEAD^"),
        "worked\n\n#1 why"
    );
    run(&editor, "0", "Git reword HEAD");
    exec_in(&editor, "+Reword", "Commit joined");
    assert_eq!(sh(&editor.home, "git log -1 --format=%B"), "joined");
    assert_eq!(sh(&editor.home, rest), before);
}

#[test]
fn amending_and_fixups_keep_the_message_and_never_hit_another_commit() {
    let editor = start(&[DIVERGE, "echo >b; git add b"]);
    let last = || sh(&editor.home, "git log -1 --format=%an:%B --name-only");
    run(&editor, "0", "Git amend");
    exec_in(&editor, "+Amend", "Commit");
    assert_eq!(last(), "Al:work\n\n#1 why\n\n\na\nb");
    run(&editor, "0", "Git amend");
    sh(&editor.home, "echo >c; git add c");
    refuse(&editor, "0", "Git fixup main", "not on the current branch");
    run(&editor, "0", "Git fixup HEAD");
    let late = exec_in(&editor, "+Amend", "Commit");
    assert!(late.stderr.contains("not the last commit"), "{late:?}");
    run(&editor, "0", "Git autosquash HEAD~2");
    assert_eq!(last(), "Al:work\n\n#1 why\n\n\na\nb\nc");
}

#[test]
fn a_commit_in_a_rebase_keeps_its_author_date_and_message() {
    let editor = start(&[DIVERGE, REMOTE, "git rebase main || :"]);
    let status = run(&editor, "0", "Status");
    assert!(status.contains("rebase 1/1 in progress\n"), "{status}");
    assert!(
        status.contains(" work\n  ours: main\n  theirs: topic\n"),
        "{status}"
    );
    refuse(&editor, "0", "Git continue", "a has a conflict");
    sh(&editor.home, "echo both >a; git add a");
    for command in ["Git amend", "Git stash", "Git switch main", "Git pull"] {
        refuse(&editor, "0", command, "rebase is in progress");
    }
    run(&editor, "0", "Commit");
    exec_in(&editor, "+Commit", "Edit $a/ not/");
    refuse(&editor, "0", "Git continue", "unfinished commit message");
    exec_in(&editor, "+Commit", "Commit");
    assert_eq!(run(&editor, "0", "Git continue"), "finished the rebase\n");
    let last = sh(&editor.home, "git log -1 --format='%an %at %B' topic");
    assert_eq!(last, "Al 1234567890 work\n\n#1 why not");
}

/// Returns the texts of a file's versions in the history.
fn versions(editor: &Editor, name: &str) -> Vec<String> {
    History::connect(&editor.home).texts(name)
}

#[test]
fn what_skip_and_abort_discard_is_in_the_history() {
    let editor = start(&[DIVERGE, "echo >later; git add .; git commit -m later"]);
    for step in ["abort", "skip"] {
        let stopped = editor.window(&["exec", "Git rebase main"]);
        assert!(stopped.stderr.contains("conflicts"), "{stopped:?}");
        let edit = format!("echo staged {step} >b; git add b; echo {step} >b");
        sh(&editor.home, &edit);
        if step == "abort" {
            sh(
                &editor.home,
                "echo later >.gitignore; printf ignored >later",
            );
        }
        run(&editor, "0", &format!("Git {step}"));
        let kept = versions(&editor, "b");
        assert!(kept.contains(&format!("{step}\n")), "{kept:?}");
        assert!(kept.contains(&format!("staged {step}\n")), "{kept:?}");
    }
    assert!(versions(&editor, "later").contains(&"ignored".into()));
    assert_eq!(editor.window(&["read"]).text(), "ours\n");
}

#[test]
fn conflicts_without_markers_take_either_side() {
    let mut editor = start(&[
        r"printf '\0' >'-é, *'; seq 3 >b; git add .; git commit -m more
        git checkout -b topic; echo t | tee -a ./-é* b; git rm a; git commit -am theirs
        git checkout main; echo o | tee -a ./-é* a; git rm b; git commit -am ours
        git merge topic || :",
    ]);
    let status = run(&editor, "0", "Status");
    let expected = "U -é, * (binary)\n  U a (deleted by them)\n  U b (deleted by us)\n";
    assert!(status.ends_with(expected), "{status}");
    refuse(&editor, "0", "Both", "use `Ours` or `Theirs`");
    editor.home.file("b", b"by hand");
    menu(&mut editor, "g");
    answer(&mut editor, "Conflicts 3", "ooo");
    editor.ui.wait_gone("Conflicts");
    assert_eq!(sh(&editor.home, "git status -s"), "");
    assert!(versions(&editor, "b").contains(&"by hand".into()));
    sh(&editor.home, "git merge --abort; git merge topic || :");
    for name in ["a", "b", "-é, *"] {
        open(&mut editor, name);
        run(&editor, "0", "Theirs");
    }
    assert_eq!(
        sh(&editor.home, "git diff topic; git diff --cached topic"),
        ""
    );
}

#[test]
fn names_are_neither_options_nor_tags_and_no_text_is_overwritten() {
    let mut editor = start(&[
        DIVERGE,
        "git update-ref refs/heads/--detach HEAD; git branch stash; git tag topic HEAD^
        echo >b; git add b; git commit -m b; git checkout main
        echo b >.gitignore; echo mine >b",
    ]);
    refuse(&editor, "0", "Git switch --detach", "no options");
    refuse(&editor, "0", "Git switch topic", "overwritten");
    refuse(&editor, "0", "Git delete-branch topic", "not merged");
    run(&editor, "0", "Edit 0a/typed /");
    refuse(&editor, "0", "Git switch stash", "a has unsaved changes");
    editor.command("Git stash push first");
    choose(&mut editor, "a has unsaved changes", 1);
    editor.ui.wait_gone("typed ours");
    editor.command("Git stash pop");
    editor.ui.wait_for("Apply and drop");
    sh(&editor.home, "git stash push -a -m second");
    editor.ui.keys("\r");
    wait_output(&editor, "git stash list --format=%s", "On main: second");
    assert_eq!(sh(&editor.home, "cat a; git checkout -q a"), "typed ours");
    menu(&mut editor, "w");
    editor.ui.keys("switch\r--d\r");
    wait_output(&editor, "git branch --show-current", "--detach");
    editor.command("Git merge");
    editor.ui.keys("topic\r");
    wait_output(&editor, "git log -1 --format=%s", "b");
    sh(&editor.home, "git checkout -b elsewhere");
    editor.ui.wait_for("elsewhere");
    run(&editor, "0", "Git delete-branch topic");
    assert_eq!(
        sh(&editor.home, "git branch --list topic; git tag"),
        "topic"
    );
}

#[test]
fn a_command_that_follows_the_result_of_another_waits_until_that_is_recorded() {
    let editor = start(&["for name in 1 2 3 4 5; do git branch b$name; done"]);
    let window = editor.home.window_id("/a");

    let mut commands = Vec::new();
    for name in ["b1", "b2", "b3", "b4", "b5"] {
        let line = format!("Git delete-branch {name}");
        let mut command = editor
            .home
            .command(&["window", "-w", &window, "exec", &line]);
        commands.push(command.spawn().unwrap());
        wait_output(&editor, &format!("git branch --list {name}"), "");
    }
    for mut command in commands {
        assert!(command.wait().unwrap().success());
    }
}

#[test]
fn the_status_row_keeps_the_projects_branch_while_a_library_is_in_front() {
    let mut editor = start(&["git init -q -b theirs ../library; echo DEFINITION >../library/b"]);
    editor.command("New ../library/b");
    editor.ui.wait_for("DEFINITION");
    sh(&editor.home, "git checkout -qb mine");
    // This makes the tool read the branches again.
    editor.home.ok(&["trust", "../library"]);
    editor.ui.wait_for("[mine");
    assert!(!editor.ui.text().contains("theirs"));
}

#[test]
fn a_commit_with_nothing_staged_offers_to_stage_everything() {
    for (step, staged) in [(1, "a\nnew"), (2, "a")] {
        let mut editor = start(&["echo changed >a; echo >new"]);
        menu(&mut editor, "c");
        editor.ui.wait_for("Nothing is staged");
        editor.ui.choose(step);
        wait_output(&editor, "git diff --cached --name-only", staged);
        editor.ui.keys("mine");
        editor.ui.wait_for("mine");
        assert_eq!(editor.window(&["read"]).text(), "changed\n");
    }
}

#[test]
fn git_does_not_run_after_a_failed_save() {
    let mut editor = start(&[]);
    run(&editor, "0", "Edit 0a/typed /");
    editor.home.file("a", b"from outside");
    editor.command("Git stash push first");
    choose(&mut editor, "a has unsaved changes", 1);
    editor.ui.wait_for("cannot save a");
    assert_eq!(sh(&editor.home, "git stash list; cat a"), "from outside");
    assert_eq!(editor.window(&["read"]).text(), "typed base\n");
}

#[test]
fn a_rebase_is_pushed_with_a_lease_on_the_commit_that_was_shown() {
    let mut editor = start(&[DIVERGE, REMOTE]);
    editor.take_over_slowly();
    menu(&mut editor, "m");
    editor.ui.keys("rebase\rmain\r");
    choose(&mut editor, "has been pushed", 1);
    editor.ui.wait_for("theirs: topic");
    menu(&mut editor, "a");
    // Staging follows the save at once, as it does for a user on a slow link.
    editor.ui.keys(&format!("{PUT}\x1bMS"));
    wait_output(&editor, "git show :a", "ours\ntheirs");
    menu(&mut editor, "m");
    editor.ui.keys("\r");
    wait_output(&editor, "git branch --show-current", "topic");
    refuse(&editor, "0", "Git push", "rejected");
    refuse(&editor, "0", "Git force-push", "name the commit");
    menu(&mut editor, "P");
    editor.ui.wait_for("drops 1 commit by Al");
    sh(
        &editor.home,
        "(cd ../peer; git commit --allow-empty -m late; git push); git fetch",
    );
    editor.ui.choose(2);
    editor.ui.wait_for("stale info");
    menu(&mut editor, "P");
    choose(&mut editor, "drops 2 commits by Al, Bea", 2);
    wait_output(
        &editor,
        "git -C ../remote log --format=%an:%s",
        "Al:work\nBea:ours\nBea:base",
    );
}

#[test]
fn a_fetch_asks_for_a_passphrase_lets_the_user_type_and_is_cancelled() {
    // The remote's end asks as ssh would, reports progress, and then waits for ever.
    let mut editor = start(&[
        REMOTE,
        r#"git config remote.origin.uploadpack '"$SSH_ASKPASS" Passphrase: >~/answer </dev/null
        echo "Counting: 45% (9/20)" >&2; read never; :'"#,
    ]);
    menu(&mut editor, "f");
    answer(&mut editor, "Passphrase:", "sesame\r");
    answer(&mut editor, "fetching 45%", "\x1b[27utyped ");
    editor.ui.wait_for("typed base");
    refuse(&editor, "0", "Git push", "still running");
    menu(&mut editor, "k");
    editor.ui.wait_gone("fetching");
    assert_eq!(sh(&editor.home, "cd; grep -rl sesame ."), "./answer");
}

#[test]
fn a_pull_that_rebases_flattens_merges_even_without_new_commits() {
    let editor = start(&[
        REMOTE,
        "git switch -c side; echo >b; git add b; git commit -m mine
        git switch main; git merge --no-ff -m merge side",
    ]);
    assert_eq!(run(&editor, "0", "Git pull merge"), "main is up to date\n");
    run(&editor, "0", "Git pull rebase");
    assert_eq!(sh(&editor.home, "git log --format=%s"), "mine\nbase");
}

#[test]
fn a_pull_that_rebases_skips_a_commit_that_the_upstream_has_applied_and_reverted() {
    let editor = start(&[
        REMOTE,
        "git switch -c side; echo >b; git add b; git commit -m mine
        git switch -c theirs main; git commit --allow-empty -m other
        git cherry-pick side; git revert --no-edit HEAD
        git push \"$(git remote get-url origin)\" theirs:main
        git switch main; git merge side",
    ]);
    run(&editor, "0", "Git pull rebase");
    let commit = |name| sh(&editor.home, &format!("git rev-parse {name}"));
    assert_eq!(commit("HEAD"), commit("theirs"));
}

#[test]
fn a_pull_follows_the_settings_and_a_remote_branch_can_be_checked_out() {
    let editor = start(&[
        REMOTE,
        "echo >b; git add b; git commit -m mine; cd ../peer; echo new >a; git commit -am new
        git push origin main main:other",
    ]);
    refuse(&editor, "0", "Git fetch ../peer", "no remote");
    refuse(&editor, "0", "Git pull", "diverged");
    sh(&editor.home, "git config pull.ff only");
    refuse(&editor, "0", "Git pull", "fast-forward");
    sh(
        &editor.home,
        "git config --unset pull.ff; git config pull.rebase true",
    );
    run(&editor, "0", "Git pull");
    assert_eq!(sh(&editor.home, "git log --format=%s"), "mine\nnew\nbase");
    assert_eq!(editor.window(&["read"]).text(), "new\n");
    for _ in 0..2 {
        assert_eq!(
            run(&editor, "0", "Git switch origin/other"),
            "switched to other\n"
        );
    }
}

#[test]
fn a_pull_updates_submodules_if_git_is_set_to() {
    let editor = start(&[
        "git config --global protocol.file.allow always; git clone . ../library
        git submodule add \"$PWD/../library\" sub; git commit -m sub",
        REMOTE,
        "git config submodule.recurse true
        cd ../library; echo newer >a; git commit -am newer
        cd ../peer; git submodule update --init --remote; git commit -am newer; git push",
    ]);

    run(&editor, "0", "Git pull");

    assert_eq!(sh(&editor.home, "cat sub/a; git status -s"), "newer");
}

#[test]
fn a_pull_asks_for_a_passphrase_only_once_and_the_next_command_asks_again() {
    let mut editor = start(&[
        REMOTE,
        r#"git config remote.origin.uploadpack \
        '"$SSH_ASKPASS" Passphrase: >>~/answers </dev/null; git upload-pack'
        cd ../peer; echo new >a; git commit -am new; git push"#,
    ]);
    menu(&mut editor, "p");
    answer(&mut editor, "Passphrase:", "sesame\r");
    editor.ui.wait_for("pulled main");

    menu(&mut editor, "f");
    answer(&mut editor, "Passphrase:", "other\r");
    wait_output(&editor, "cat ~/answers", "sesame\nsesame\nother");
}
