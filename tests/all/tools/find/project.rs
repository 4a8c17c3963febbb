//! Which files `find` covers, and how its picker reads a path.

use std::collections::BTreeSet;
use std::fs;
use std::os::unix::fs::symlink;
use std::path::Path;

use apex_tests::harness::home::{Patience, text};
use apex_tests::harness::{Editor, Home, Peer};

use crate::e2e::wait_end;
use crate::tools::workspace::Workspace;

fn write(home: &Home, name: &str, contents: &str) {
    fs::create_dir_all(home.files().join(name).parent().unwrap()).unwrap();
    home.file(name, contents.as_bytes());
}

#[test]
fn tracked_files_are_found_in_conflicts_work_trees_and_sparse_checkouts() {
    let mut ws = Workspace::new("find", false);
    for name in ["r/.gitignore", "r/in/kept", "r/out/kept"] {
        ws.write(name, "*\n");
    }
    let git = |line: &str| ws.home.git(&Vec::from_iter(line.split(' ')));
    git("-C r init");
    git("-C r add -f .");
    git("-C r commit -m First");
    git("-C r worktree add ../w");
    git("-C w sparse-checkout set --cone --sparse-index in");
    ws.write("r/in/kept", "stashed\n");
    git("-C r stash");
    ws.write("r/in/kept", "committed\n");
    git("-C r commit -am Second");
    let mut merge = ws
        .home
        .program(Path::new("git"), &["-C", "r", "stash", "pop"]);
    assert!(!merge.output().unwrap().status.success());
    ws.open("w/in/kept");
    assert_eq!(ws.ok("Files kept"), "in/kept\n");
    ws.open("r/in/kept");
    assert_eq!(ws.ok("Grep stashed$"), "in/kept:4:stashed\n");
    ws.write("r/.gitignore", "in\n");
    ws.write("r/.git/index", "DIRC\0\0\0\x02 damaged");
    let output = ws.fails("Files kept");
    assert!(output.starts_with("out/kept\n"), "{output}");
    assert!(output.contains("index is damaged"), "{output}");
}

#[test]
fn unusual_ignore_files_mean_what_they_mean_to_git() {
    let mut ws = Workspace::new("find", false);
    let git = |line: &str| ws.home.git_output(&Vec::from_iter(line.split(' ')));
    git("init r");
    git("-C r config extensions.worktreeConfig true");
    git("-C r config --worktree core.excludesFile excludes");
    ws.write("r/excludes", "excluded\n");
    ws.write("r/excluded", "");

    let patterns = r"[a\-z] [\]] [\!a] [!\]] [a-Z] [z-a1] [{] {a,b} [+-9] []-a] [a-] [--1] [à-ü]?
        [[:digit:]-a] [[:none:]a] [[:a] [a d/***/b ***/b d/*** d\/ a\ \\ [\\]";
    let others: [&[u8]; 5] = [
        b"a\r",
        b"a\r\r\n",
        b"a \nb\t\n",
        b"\xef\xbb\xbfa\n",
        b"\xff\xfea\0\r\0\n\0",
    ];
    let all = patterns.split_whitespace().map(str::as_bytes).chain(others);
    for (index, contents) in all.enumerate() {
        ws.write(&format!("r/{index}/.gitignore"), contents);
        for name in r"a b z 1 - ] \ ! { é a] d/1 d/e/f/b".split(' ') {
            ws.write(&format!("r/{index}/{name}"), "");
        }
    }

    let expected = git("-C r ls-files -zo --exclude-standard");
    ws.open("r/excludes");
    let listed = ws.ok("Files");
    let expected = BTreeSet::from_iter(expected.split_terminator('\0'));
    let listed = BTreeSet::from_iter(listed.lines());
    let differences = Vec::from_iter(listed.symmetric_difference(&expected));
    assert!(differences.is_empty(), "{differences:?}");
}

#[test]
fn a_repository_in_the_home_directory_has_no_effect() {
    let mut ws = Workspace::new("find", false);
    ws.home.git(&["-C", "..", "init"]);
    ws.write("../.gitignore", "*\n");
    ws.write("../.git/info/exclude", "*\n");
    fs::remove_dir_all(ws.path(".git")).unwrap();
    ws.write(".gitignore", "b.txt\n");
    ws.write("b.txt", "one\n");
    ws.write("sub/c.txt", "one\n");
    assert_eq!(ws.ok("Grep one"), "a.txt:1:one\nsub/c.txt:1:one\n");
    ws.open("sub/c.txt");
    assert_eq!(ws.ok("Files"), "c.txt\n");
}

#[test]
fn opening_a_file_in_a_submodule_or_subfolder_keeps_the_root() {
    let home = Home::new();
    for name in [
        "top", "sub/in", "r/.git/x", "r/mid", "r/m/.git", "r/m/low", "s/.git", "s/own",
    ] {
        write(&home, name, "");
    }
    write(&home, "r/.gitmodules", "[submodule \"m\"]\n\tpath = m\n");
    let top = home.files().join("top");
    let mut editor = Editor::open(home, "find", &top);
    for name in ["sub/in", "r/mid", "r/m/low", "s/own"] {
        let path = editor.home.files().join(name);
        editor.command(&format!("New {}", text(&path)));
        editor.ui.keys("typed\x10");
        wait_end(&mut Peer::follow(&editor.home), &path, "typed");
        editor.ui.wait_for("6/6");
        editor.ui.keys("\x1b");
        editor.ui.wait_gone("6/6");
    }
}

#[test]
fn the_project_is_searched_after_its_last_file_is_closed() {
    let home = Home::new();
    write(&home, ".git/config", "");
    write(&home, "other", "the other file");
    let only = home.file("only", b"the only file");
    let mut editor = Editor::open(home, "find", &only);
    editor.ui.keys("\x0bc");
    editor.ui.wait_gone("the only file");

    editor.ui.keys("\x10other\r");
    editor.ui.wait_for("the other file");
}

#[test]
fn an_added_folder_is_listed_searched_and_replaced_in() {
    let home = Home::new();
    for project in ["shop", "api", "other"] {
        write(&home, &format!("{project}/.git/config"), "");
        write(&home, &format!("{project}/src/a"), "old\n");
    }
    let start = home.files().join("shop/src/a");
    let mut editor = Editor::open(home, "find", &start);
    editor.ui.keys("\x0bF+../../api\r");
    editor.ui.wait_for("api/ to the project");
    let run = |editor: &Editor, command| editor.window(&["exec", "--wait", command]).text();
    assert_eq!(run(&editor, "Files"), "shop/src/a\napi/src/a\n");
    assert_eq!(
        run(&editor, "Grep old"),
        "api/src/a:1:old\nshop/src/a:1:old\n"
    );

    editor.ui.keys("\x1b/old not:shop");
    editor.ui.wait_for("not in shop");
    editor.ui.wait_for("api/src/a:1: old");
    editor.ui.wait_gone("shop/src/a:1: old");
    editor.ui.keys("\x1b[27u\x0bRold\rnew\r");
    editor.ui.wait_for("in 2 files of shop/ and api/");
    editor.command("Apply");
    editor.ui.wait_for("Changed 2 lines in 2 files");
    for project in ["shop", "api"] {
        let path = editor.home.files().join(project).join("src/a");
        wait_end(&mut Peer::follow(&editor.home), &path, "new\n");
    }

    fs::remove_dir_all(editor.home.files().join("api")).unwrap();
    assert_eq!(run(&editor, "Files"), "src/a\n");
}

#[test]
fn a_pasted_path_opens_its_file_at_its_line() {
    let home = Home::new();
    write(&home, ".gitignore", "/out\n");
    write(&home, ".git/config", "");
    write(&home, "namesake/out/d.rs", "");
    let (root, start) = (home.files(), home.file("start", b""));
    symlink(&root, home.path().join("link")).unwrap();
    let queries = [
        ("src/a.rs", " ./src/a.rs:2:2: error".to_owned()),
        ("src/b.rs", format!("{}/src/b.rs(2,2)", text(&root))),
        ("src/c.rs", "~/link/src/../src/c.rs:2:2".into()),
        ("out/d.rs", "out/d.rs:2:2".into()),
        ("e\u{301}.rs", "'b/é.rs':2:2".into()),
    ];
    for (name, _) in &queries {
        write(&home, name, "one\ntwo\n");
    }
    let mut editor = Editor::open(home, "find", &start);
    for (name, query) in queries {
        editor.ui.keys(&format!("\x10{query}\rX\x13"));
        let patience = Patience::new();
        while fs::read_to_string(root.join(name)).unwrap() != "one\ntXwo\n" {
            patience.check(|| format!("{query}:\n{}", editor.ui.text()));
            editor.home.wait_kept();
        }
    }
}

#[test]
fn a_private_file_has_no_preview_under_any_name() {
    let home = Home::new();
    for name in ["by-pattern.key", "by-target", "by-flag"] {
        write(&home, name, "secret\n");
    }
    let (root, start) = (home.files(), home.file("start", b""));
    symlink(root.join("by-pattern.key"), home.path().join("link")).unwrap();
    symlink(root.join("by-target"), home.path().join("link.key")).unwrap();
    symlink(root.join("by-flag"), home.path().join("alias")).unwrap();
    let mut editor = Editor::open(home, "find", &start);
    editor.home.ok(&["set", "private.patterns", "*.key"]);
    editor
        .home
        .ok(&["open", "--private", text(&editor.home.path().join("alias"))]);
    editor.command(&format!("New {}", text(&start)));
    editor.sync();
    for query in ["by-pattern", "~/link", "~/link.key", "by-flag"] {
        editor.ui.keys(&format!("\x10{query}"));
        editor.ui.wait("a refusal", |screen| {
            screen.find(&format!("> {query}"))?;
            screen.find("no preview: the file is private")
        });
        assert!(!editor.ui.text().contains("secret"));
        editor.ui.keys("\x1b");
        editor.ui.wait_gone("no preview");
    }
}
