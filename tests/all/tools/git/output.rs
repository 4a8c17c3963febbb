//! The output of git's commands, and the steps that it offers.

use super::keyboard::menu;
use super::lines::KEYS;
use super::staging::{refuse, run, write_hook};
use super::workflow::{REMOTE, answer, choose, sh, start, wait_output};

#[test]
fn a_hook_gets_the_environment_and_its_failure_leads_to_the_line_or_past_the_hook() {
    let mut editor = start(&["seq 9 | sed s/^/line/ >b; git add b"]);
    let hook = r#"seq 150; printf '\033[31mb:7:1:\033[m in %s\n' "${APEX_PLUGINS##*/}"; exit 1"#;
    write_hook(&editor.home, hook);
    sh(
        &editor.home,
        r#"cd .git/hooks; cp -p pre-commit prepare-commit-msg
        printf '#!/bin/sh\necho \\# from a hook >>"$1"' >prepare-commit-msg"#,
    );
    refuse(&editor, "0", "Commit one", "b:7:1: in plugins");
    let output = run(&editor, "0", "Git output");
    assert!(output.contains("(exit code 1)\n1\n2\n"), "{output}");
    editor.command("Commit # two");
    editor.ui.wait_for("refused: b:7:1");
    answer(&mut editor, "Commit without hooks", "\x1b[A\x1b[A\r");
    editor.ui.wait_for("line7");
    menu(&mut editor, "N");
    wait_output(&editor, "git log -1 --format=%B", "# two");
}

#[test]
fn a_push_shows_the_link_of_the_server_and_offers_to_publish_and_to_pull() {
    let mut editor = start(&[
        REMOTE,
        r"printf '#!/bin/sh\necho https://example.org/new' >../remote/hooks/post-receive
        chmod +x ../remote/hooks/post-receive; git switch -c topic origin/main
        git commit --allow-empty -m mine",
    ]);
    refuse(&editor, "0", "Git push", "`Git publish`");
    menu(&mut editor, "P");
    choose(&mut editor, "Publish as origin/topic", 1);
    editor.ui.wait_for("remote: https://example.org/new");
    editor.ui.wait_for("pushed topic to origin");
    sh(
        &editor.home,
        "cd ../peer; git fetch; git switch topic; git commit --allow-empty -m theirs; git push",
    );
    menu(&mut editor, "P");
    editor.ui.wait_for("→ Pull");
    menu(&mut editor, "N");
    wait_output(&editor, "git log --format=%s topic", "theirs\nmine\nbase");
    assert_eq!(
        sh(&editor.home, "git -C ../remote log --format=%s main"),
        "base"
    );
}

#[test]
fn commits_that_a_switch_or_a_pull_abandons_can_be_kept() {
    let mut editor = start(&[
        "echo pushed >a; git commit -am pushed",
        REMOTE,
        "git checkout --detach; git commit --allow-empty -m work
        cd ../peer; git commit --amend -m forced; git push --force",
    ]);
    editor.command("Git switch main");
    editor.ui.wait_for("work is on no branch now");
    menu(&mut editor, "N");
    answer(&mut editor, "New branch", "\r");
    wait_output(
        &editor,
        "git branch --list 'kept-*' --format='%(subject)'",
        "work",
    );
    let pulled = run(&editor, "0", "Git pull rebase");
    assert!(
        pulled.starts_with("warning: a forced push has dropped"),
        "{pulled}"
    );
    assert_eq!(sh(&editor.home, "git log --format=%s"), "forced\nbase");
}

#[test]
fn discarding_keeps_the_mode_and_the_links() {
    let mut editor = start(&[
        "seq 20 >a; git commit -am lines; sed -i '1s/^/x/;20s/^/x/' a; chmod 600 a; ln a ../link",
    ]);
    let state = "stat -c %a a; grep -c x ../link; git status -s";
    menu(&mut editor, "g");
    answer(&mut editor, "Changed 1", &format!("d{KEYS}x"));
    choose(&mut editor, "Discard this change", 1);
    wait_output(&editor, &format!("{state}; grep x a"), "600\n1\n M a\nx20");
    editor.ui.wait_gone("x1");
    run(&editor, "0", "Git discard");
    assert_eq!(
        sh(&editor.home, "stat -c %a a; git status -s; cmp a ../link"),
        "600"
    );
}

#[test]
fn a_conflict_is_compared_with_the_file_once_that_has_no_markers() {
    let mut editor = start(&[
        "git switch -c topic; echo their-line >a; git commit -am t; git switch main
        echo our-line >a; git commit -am o; git merge topic || :",
    ]);
    menu(&mut editor, "g");
    editor.ui.wait_for("theirs: a");
    editor.home.file("a", b"resolved\n");
    editor.ui.wait_for("on disk: a");
    editor.ui.wait_for("resolved");
}
