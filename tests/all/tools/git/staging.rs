//! Scripts stage, unstage, commit and merge, and git gets exactly the bytes that they chose.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;

use apex_tests::harness::home::text;
use apex_tests::harness::{Editor, Home, Peer};

use super::{open_trusted, repository};

/// Runs a command that must succeed with the selection at an address, and returns its output.
#[track_caller]
pub(super) fn run(editor: &Editor, address: &str, command: &str) -> String {
    editor.window(&["select", address]);
    let ended = editor.window(&["exec", command]);
    assert_eq!(ended.code, Some(0), "{ended:?}");
    ended.text()
}

#[track_caller]
pub(super) fn refuse(editor: &Editor, address: &str, command: &str, reason: &str) {
    let index = || editor.home.git_output(&["ls-files", "--stage"]);
    let before = index();
    editor.window(&["select", address]);
    let ended = editor.window(&["exec", command]);
    assert!(
        ended.code == Some(1) && ended.stderr.contains(reason),
        "{ended:?}"
    );
    assert_eq!(index(), before);
}

fn staged(editor: &Editor) -> String {
    let path = editor.path.strip_prefix(editor.home.files()).unwrap();
    (editor.home).git_output(&["cat-file", "blob", &format!(":0:{}", text(path))])
}

/// Makes another file the one that commands run in.
pub(super) fn open(editor: &mut Editor, name: &str) {
    editor.path = editor.home.files().join(name);
    editor.home.ok(&["open", text(&editor.path)]);
    Peer::follow(&editor.home).wait_buffer(&editor.path, |buffer| buffer.saved().is_some());
}

pub(super) fn set_identity(home: &Home) {
    home.git(&["config", "--global", "user.name", "Bea"]);
    home.git(&["config", "--global", "user.email", "bea@example.org"]);
}

pub(super) fn write_hook(home: &Home, script: &str) {
    fs::create_dir_all(home.files().join(".git/hooks")).unwrap();
    let hook = home.file(
        ".git/hooks/pre-commit",
        format!("#!/bin/sh\n{script}\n").as_bytes(),
    );
    fs::set_permissions(hook, fs::Permissions::from_mode(0o700)).unwrap();
}

#[test]
fn hunks_and_files_move_byte_for_byte_whatever_the_name() {
    let (old, new) = ("a \r\nb\nc\r\nz", "A \r\nb\nc\r\nz\r\nend");
    let name = ":(glob)-é \"*";
    let mut editor = open_trusted(name, old, old);
    let home = &editor.home;
    home.file("-é \"other", b"untracked\n");
    home.git(&["config", "apply.whitespace", "fix"]);
    fs::set_permissions(&editor.path, fs::Permissions::from_mode(0o755)).unwrap();
    run(&editor, "0", "Stage");
    editor.window(&["exec", "Edit 1s/a/A/"]);
    editor.window(&["exec", r"Edit $a/\nend/"]);

    refuse(&editor, "2", "StageHunk", "no change here");
    let lock = home.file(".git/index.lock", b"");
    refuse(&editor, "5", "StageHunk", "index.lock");
    fs::remove_file(lock).unwrap();
    run(&editor, "5", "StageHunk");
    assert_eq!(staged(&editor), "a \r\nb\nc\r\nz\r\nend");
    run(&editor, "0", "Stage");
    assert_eq!(staged(&editor), new);
    refuse(&editor, "2", "UnstageHunk", "no staged change here");
    run(&editor, "5", "UnstageHunk");
    assert_eq!(staged(&editor), "A \r\nb\nc\r\nz");
    assert!(home.git_output(&["ls-files", "-s"]).starts_with("100755"));
    assert_eq!(fs::read_to_string(&editor.path).unwrap(), old);

    editor.window(&["exec", "Delete"]);
    editor.home.git(&["reset", "--hard"]);
    editor.home.git(&["mv", "--", name, "sub/moved"]);
    editor.home.file("sub/moved", format!("{old}!").as_bytes());
    open(&mut editor, "sub/moved");
    run(&editor, "4", "StageHunk");
    run(&editor, "4", "UnstageHunk");
    assert_eq!(staged(&editor), old);
    let status = run(&editor, "0", "Status");
    assert!(
        status.contains(&format!("Staged\n  R sub/moved ← {name}\n")),
        "{status}"
    );
    run(&editor, "0", "Unstage");
    editor.home.git(&["diff", "--cached", "--exit-code"]);
}

#[test]
fn a_hunk_is_staged_as_git_converts_it_even_before_the_first_commit() {
    let home = Home::new();
    home.git(&["init"]);
    home.git(&["config", "filter.drop.clean", "sed /secret/d"]);
    home.file(".gitattributes", b"a filter=drop text\n");
    let path = home.file("a", b"one\r\ntwo\r\n");
    home.ok(&["trust"]);
    let editor = Editor::open(home, "git", &path);
    assert!(run(&editor, "0", "Status").contains("no commits yet"));
    refuse(&editor, "1", "StageHunk", "not tracked");
    run(&editor, "0", "Stage");
    let mut peer = Peer::follow(&editor.home);
    let start = apex_core::text::Span::at(0);
    peer.edit(&path, start, "secret\r\nzero\r\n").unwrap();
    editor.home.git(&["config", "filter.drop.clean", "false"]);
    refuse(&editor, "2", "StageHunk", "filter for this file failed");
    editor
        .home
        .git(&["config", "filter.drop.clean", "sed /secret/d"]);
    run(&editor, "2", "StageHunk");
    assert_eq!(staged(&editor), "zero\none\ntwo\n");
    run(&editor, "2", "UnstageHunk");
    assert_eq!(staged(&editor), "one\ntwo\n");
    run(&editor, "3-#0", "UnstageHunk");
    assert_eq!(editor.home.git_output(&["ls-files"]), "");
    refuse(&editor, "0", "Stage", "save it first");
}

#[test]
fn a_merge_is_resolved_staged_and_committed() {
    let (home, path) = repository("a", "top\nbase\nend\n", "top\ntheirs\nend\n");
    set_identity(&home);
    home.git(&["checkout", "-b", "other"]);
    home.git(&["commit", "-am", "Their change"]);
    home.git(&["checkout", "-"]);
    home.file("a", b"top\nours\nend\n");
    home.git(&["commit", "-am", "Our change"]);
    let merge = ["-c", "merge.conflictStyle=diff3", "merge", "other"];
    let merged = home.program("git".as_ref(), &merge).output().unwrap();
    assert_eq!(merged.status.code(), Some(1));
    home.ok(&["trust"]);
    let editor = Editor::open(home, "git", &path);

    assert!(run(&editor, "0", "Status").ends_with("Conflicts\n  U a\n"));
    refuse(&editor, "0", "Stage", "conflict markers");
    refuse(&editor, "2", "StageHunk", "merge conflict");
    refuse(&editor, "0", "Unstage", "no staged changes");
    refuse(&editor, "0", "Commit", "has a conflict");
    let marked = editor.window(&["read"]).text();
    run(&editor, "3", "Theirs");
    assert_eq!(editor.window(&["read"]).text(), "top\ntheirs\nend\n");
    editor.window(&["exec", "Undo"]);
    assert_eq!(editor.window(&["read"]).text(), marked);
    run(&editor, "3", "Both");
    refuse(&editor, "0", "Stage", "save it first");
    editor.window(&["exec", "Put"]);
    run(&editor, "0", "Stage");
    assert_eq!(staged(&editor), "top\nours\ntheirs\nend\n");

    run(&editor, "0", "Commit");
    let message = editor.home.files().join("+Commit");
    Peer::follow(&editor.home).wait_buffer(&message, |buffer| {
        buffer
            .text()
            .to_string()
            .starts_with("Merge branch 'other'")
    });
    write_hook(&editor.home, r"printf 'lint \033[31mfailed'; exit 1");
    refuse(&editor, "0", "Commit #1 Merge", "lint failed");
    write_hook(&editor.home, "exit 0");
    assert!(run(&editor, "0", "Commit #1 Merge").ends_with("] #1 Merge\n"));
    editor.home.git(&["rev-parse", "HEAD^2"]);
    assert!(run(&editor, "0", "Log").contains(" Ada\tTheir change\n"));
    let blame = run(&editor, "0", "BlameFile");
    assert_eq!(blame.matches(" Ada ").count(), 4, "{blame}");
}

#[test]
fn index_flags_are_kept_and_an_outdated_buffer_is_refused() {
    let editor = open_trusted("a", "old\n", "new\n");
    let home = &editor.home;
    home.git(&["update-index", "--skip-worktree", "a"]);
    home.git(&["update-index", "--assume-unchanged", "a"]);
    for (command, expected) in [("StageHunk", "new\n"), ("Unstage", "old\n")] {
        run(&editor, "1", command);
        assert_eq!(staged(&editor), expected);
        assert_eq!(home.git_output(&["ls-files", "-v"]), "s a\n");
    }
    home.file("a", b"newer\n");
    refuse(&editor, "1", "Stage", "changed on disk");
    run(&editor, "1", "Edit s/new/mine/");
    refuse(&editor, "1", "Stage", "changed on disk");
    refuse(&editor, "1", "StageHunk", "changed on disk");
}

#[test]
fn any_leftover_marker_is_refused_but_not_the_underline_of_a_heading() {
    let page = |body: &str| format!("Heading\r\n=======\r\ntext\r\n{body}\r\n");
    let (home, path) = repository("a", &page("base"), &page("theirs"));
    set_identity(&home);
    home.git(&["stash"]);
    home.file("a", page("ours").as_bytes());
    home.git(&["commit", "-am", "Our change"]);
    let popped = home.program("git".as_ref(), &["stash", "pop"]).output();
    assert_eq!(popped.unwrap().status.code(), Some(1));
    home.ok(&["trust"]);
    let editor = Editor::open(home, "git", &path);
    let write = |body: &str| {
        editor.home.file("a", page(body).as_bytes());
        run(&editor, "0", "Get");
    };
    for marker in ["<<<<<<< ours", "||||||| base", "=======", ">>>>>>> theirs"] {
        write(&format!("ours\r\n{marker}\r\ntheirs"));
        refuse(&editor, "0", "Stage", "still has conflict markers");
    }
    write("both");
    run(&editor, "0", "Stage");
    write(">>>>>>> theirs");
    refuse(&editor, "4", "Stage", "still has conflict markers");
    refuse(&editor, "4", "StageHunk", "still has conflict markers");
}
