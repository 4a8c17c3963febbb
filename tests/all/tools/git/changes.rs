//! Marks follow the changes that are made to a repository outside apex.

use std::fs;

use apex_tests::harness::{Editor, Home};

use super::{open_trusted, repository, wait_sign};

/// Runs each git command, and waits for the mark that it should leave on the word "beta".
#[track_caller]
fn check(editor: &Editor, steps: &[(&str, Option<char>)]) {
    for (command, sign) in steps {
        editor.home.git(&command.split(' ').collect::<Vec<_>>());
        wait_sign(editor, "beta", *sign);
    }
}

#[test]
fn marks_follow_the_index() {
    let editor = open_trusted("sub/a.txt", "alpha\n", "beta\n");
    wait_sign(&editor, "beta", Some('~'));
    check(
        &editor,
        &[
            ("add .", None),
            ("reset -q", Some('~')),
            ("-c user.name=A -c user.email=a@b commit -qam beta", None),
            ("checkout -q HEAD~", Some('~')),
            ("checkout -q -", None),
            ("reset -q HEAD~", Some('~')),
            ("add .", None),
            ("-c user.name=A -c user.email=a@b stash -q", Some('~')),
            ("stash pop -q --index", None),
        ],
    );
}

#[test]
fn marks_follow_settings_attributes_filters_and_trust() {
    let mut editor = open_trusted("sub/a.txt", "beta\n", "beta\r\n");
    wait_sign(&editor, "beta", Some('~'));
    check(&editor, &[("config core.autocrlf input", None)]);
    let attributes = editor.home.file("sub/.gitattributes", b"* -text\n");
    wait_sign(&editor, "beta", Some('~'));
    editor.home.ok(&["trust", "--deny"]);
    wait_sign(&editor, "beta", None);
    editor.home.ok(&["trust"]);
    wait_sign(&editor, "beta", Some('~'));
    fs::write(attributes, "* filter=f\n").unwrap();
    check(&editor, &[("config filter.f.clean cat", None)]);
    editor.ui.keys("1");
    wait_sign(&editor, "1beta", Some('~'));
}

#[test]
fn marks_follow_a_linked_work_tree_and_a_submodule() {
    for create in [
        "worktree add -q inner",
        "-c protocol.file.allow=always submodule add -q ./ inner",
    ] {
        let (home, _) = repository("a.txt", "alpha\n", "alpha\n");
        home.git(&create.split(' ').collect::<Vec<_>>());
        let path = home.file("inner/a.txt", b"beta\n");
        home.ok(&["trust", "inner"]);
        let editor = Editor::open(home, "git", &path);
        wait_sign(&editor, "beta", Some('~'));
        check(
            &editor,
            &[("-C inner add .", None), ("-C inner reset -q", Some('~'))],
        );
    }
}

#[test]
fn a_new_repository_is_noticed() {
    let home = Home::new();
    let path = home.file("a.txt", b"alpha\n");
    home.ok(&["trust"]);
    let mut editor = Editor::open(home, "git", &path);
    editor.ui.keys("beta");
    wait_sign(&editor, "beta", None);
    check(&editor, &[("init -q", None), ("add .", Some('~'))]);
}
