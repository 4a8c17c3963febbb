//! A server's edits apply completely or not at all.

use std::os::unix::fs::symlink;

use apex_tests::harness::Peer;
use serde_json::json;

use super::scripted::{
    self, RENAME, SOURCE, declare, edit, edits, on, range, received, slow_rename, uri,
};
use super::{Window, assert_contains, on_disk, path, start, wait_text, write};

#[test]
fn one_invalid_change_cancels_the_whole_edit() {
    let home = scripted::start("");
    let outside = home.file("outside.x", SOURCE.as_bytes());
    symlink(&outside, path(&home, "link.x")).unwrap();
    let window = Window::open(&home, "a.x");
    let valid = |name| edits(&home, name, &[edit(0, 0, 3, "new")]);
    let moved =
        |to| json!({"kind": "rename", "oldUri": uri(&home, "a.x"), "newUri": uri(&home, to)});
    for (change, message) in [
        (
            edits(&home, "a.x", &[edit(9, 0, 1, "")]),
            "a.x: the server's edit at line 10 is out",
        ),
        (
            edits(&home, "b.x", &[edit(9, 0, 1, "")]),
            "b.x: the server's copy may differ",
        ),
        (
            edits(&home, "b.x", &[edit(0, 0, 3, ""), edit(0, 2, 5, "")]),
            "overlap",
        ),
        (
            edits(&home, "b.x", &[edit(0, 1, 4, "new")]),
            "the server's copy may differ",
        ),
        (
            edits(&home, "b.x", &[edit(0, 4, 7, "new")]),
            "the server's copy may differ",
        ),
        (
            edits(&home, "a.x", &[edit(1, 0, 5, "new")]),
            "a.x: the server would change more than the name `one` at line 2",
        ),
        (
            edits(&home, "b.x", &[edit(0, 0, 7, "new 2")]),
            "b.x: the server would change more than the name `one` at line 1",
        ),
        (valid("../outside.x"), "outside the project"),
        (valid("link.x"), "outside the project"),
        (valid("missing.x"), "missing.x"),
        (moved("../moved.x"), "outside the project"),
        (moved("b.x"), "already exists"),
        (
            json!({"kind": "create", "uri": uri(&home, ".jj/hook")}),
            "nothing was changed",
        ),
        (
            json!({"kind": "delete", "uri": uri(&home, "a.x")}),
            "unsaved changes",
        ),
    ] {
        on(
            &home,
            RENAME,
            &json!({"result": {"documentChanges": [valid("a.x"), change]}}),
        );
        window.fails("Rename new", message);
        assert_eq!(window.text(), SOURCE, "{message}");
    }
    assert_eq!(Window::open(&home, "b.x").text(), SOURCE);
    assert_eq!(on_disk(&outside), SOURCE);
}

#[test]
fn typing_during_a_rename_is_kept_and_a_conflict_changes_nothing() {
    let home = scripted::start("");
    let window = Window::open(&home, "a.x");
    window.move_after("one t");
    let changes = ["a.x", "b.x"].map(|name| edits(&home, name, &[edit(0, 4, 7, "2")]));
    let result = json!({"documentChanges": changes});
    let ended = slow_rename(&window, &result, || window.replace(5..6, "o"));
    assert_contains(&ended.stderr, "nothing was changed: the edit conflicts");
    let ended = slow_rename(&window, &result, || write(&home, "b.x", "uno two\n"));
    assert_contains(&ended.stderr, "nothing was changed: the edit conflicts");
    assert_eq!(window.text(), "one too\nthree\n");

    let other = Window::open(&home, "b.x");
    window.replace(5..6, "w");
    window.move_after("one t");
    let ended = slow_rename(&window, &result, || window.replace(0..0, "typed\n"));
    assert_eq!(ended.code, Some(0), "{}", ended.stderr);
    assert_eq!(
        [window.text(), other.text()],
        ["typed\none 2\nthree\n", "uno 2\n"]
    );
    window.exec("Undo");
    assert_eq!(
        [window.text(), other.text()],
        ["typed\none two\nthree\n", "uno two\n"]
    );
}

#[test]
fn a_rename_works_whether_or_not_the_server_counts_a_byte_order_mark() {
    let files = ["a.x", "b.x", "c.x"].map(|name| (name, "\u{feff}one two"));
    let home = start(&scripted::config("utf-16"), &files);
    let changes = [
        edits(&home, "b.x", &[edit(0, 4, 7, "new")]),
        edits(&home, "c.x", &[edit(0, 5, 8, "new")]),
    ];
    on(
        &home,
        RENAME,
        &json!({"result": {"documentChanges": changes}}),
    );
    let window = Window::open(&home, "a.x");
    window.move_after("tw");
    window.exec("Rename new");
    for name in ["b.x", "c.x"] {
        assert_eq!(Window::open(&home, name).text(), "\u{feff}one new");
    }
}

#[test]
fn a_rename_reaches_another_spelling_in_an_unopened_file() {
    let files = [("a.x", "# Get Started"), ("b.x", "(#get-started)")];
    let home = start(&scripted::config("utf-16"), &files);
    declare(&home, json!({"renameProvider": {"prepareProvider": true}}));
    let heading = json!({"result": range(0, 2, 13)});
    on(&home, "textDocument/prepareRename", &heading);
    let changes = files.map(|(name, _)| edits(&home, name, &[edit(0, 2, 13, "intro")]));
    on(
        &home,
        RENAME,
        &json!({"result": {"documentChanges": changes}}),
    );
    Window::open(&home, "a.x").exec("Rename intro");
    assert_eq!(Window::open(&home, "b.x").text(), "(#intro)");
}

#[test]
fn edits_that_come_one_by_one_or_twice_refer_to_the_same_text() {
    let home = start(&scripted::config("utf-16"), &[("a.x", "n = n * n + 1\n")]);
    let changes = [0, 4, 8, 4].map(|at| edits(&home, "a.x", &[edit(0, at, at + 1, "count")]));
    let reply = json!({"result": {"documentChanges": changes}});
    on(&home, RENAME, &reply);

    let window = Window::open(&home, "a.x");
    window.exec("Rename count");
    assert_eq!(window.text(), "count = count * count + 1\n");
}

#[test]
fn a_rename_deletes_a_directory_only_if_it_has_emptied_it() {
    let files = ["a.x", "old/b.x", "shared/c.x", "shared/notes"].map(|name| (name, SOURCE));
    let home = start(&scripted::config("utf-16"), &files);
    let window = Window::open(&home, "a.x");
    let reply = |changes| {
        let result = json!({"documentChanges": changes});
        on(&home, RENAME, &json!({"result": result}));
    };
    let deleted = |name| json!({"kind": "delete", "uri": uri(&home, name)});
    let moved =
        |from, to| json!({"kind": "rename", "oldUri": uri(&home, from), "newUri": uri(&home, to)});

    reply(vec![deleted("old")]);
    window.fails("Rename new", "nothing was changed");

    reply(vec![
        moved("old/b.x", "new/b.x"),
        deleted("old"),
        moved("shared/c.x", "new/c.x"),
        deleted("shared"),
    ]);
    window.exec("Rename new");
    assert!(!std::fs::exists(path(&home, "old")).unwrap());
    for name in ["new/b.x", "new/c.x", "shared/notes"] {
        assert_eq!(on_disk(&path(&home, name)), SOURCE);
    }
}

#[test]
fn formatting_asks_for_the_final_newline_that_a_file_has_or_should_have() {
    let config = "[asked.x]\ninsert_final_newline = true\n";
    let files = [
        (".editorconfig", config),
        ("ended.x", "one\n"),
        ("bare.x", "one"),
        ("asked.x", "one"),
    ];
    let home = start(&scripted::config("utf-16"), &files);
    for (name, expected) in [("ended.x", true), ("bare.x", false), ("asked.x", true)] {
        Window::open(&home, name).exec("Format");
        let log = received(&home);
        let request = log
            .lines()
            .rfind(|it| it.contains("textDocument/formatting"));
        let request: serde_json::Value = serde_json::from_str(request.unwrap()).unwrap();
        let asked = &request["params"]["options"]["insertFinalNewline"];
        assert_eq!(*asked, expected, "{name}");
    }
}

#[test]
fn an_action_creates_moves_and_deletes_files_through_apply_edit() {
    let home = scripted::start("");
    let window = Window::open(&home, "a.x");
    let changes = json!([
        {"kind": "create", "uri": uri(&home, "new/c.x")},
        edits(&home, "new/c.x", &[edit(0, 0, 0, "created\n")]),
        edits(&home, "a.x", &[edit(0, 0, 3, "1")]),
        {"kind": "rename", "oldUri": uri(&home, "a.x"), "newUri": uri(&home, "moved.x")},
        edits(&home, "moved.x", &[edit(0, 2, 5, "2")]),
        {"kind": "delete", "uri": uri(&home, "b.x")},
    ]);
    let params = json!({"edit": {"documentChanges": changes}});
    let request = json!({"id": "edit", "method": "workspace/applyEdit", "params": params});
    on(
        &home,
        "textDocument/codeAction",
        &json!({"result": [{"title": "Move it"}]}),
    );
    on(
        &home,
        "codeAction/resolve",
        &json!({"result": {"command": {"command": "move"}}}),
    );
    on(
        &home,
        "workspace/executeCommand",
        &json!({"send": [request]}),
    );
    assert_eq!(window.exec("Actions"), "1\tMove it\n");
    let summary = "created new/c.x, moved a.x to moved.x, deleted b.x, changed 1 file\n";
    assert_eq!(window.exec("Actions Move it"), summary);
    assert_contains(&received(&home), r#""applied":true"#);
    assert_eq!(on_disk(&path(&home, "new/c.x")), "created\n");
    assert!(!path(&home, "a.x").exists() && !path(&home, "b.x").exists());
    assert_eq!(Window::open(&home, "b.x").text(), SOURCE);
    let moved = Window::open(&home, "moved.x");
    assert_eq!(moved.text(), "1 2\nthree\n");
    scripted::assert_synchronized(&moved);

    let project = format!("-C{}", path(&home, "").display());
    let timeline = home.json(&["history", "timeline", &project, "--json"]);
    assert_eq!(timeline[0]["summary"], "refactor");
    home.ok(&["history", "undo", &project, &timeline[0]["id"].to_string()]);
    assert!(!path(&home, "new").exists() && !path(&home, "moved.x").exists());
    for name in ["a.x", "b.x"] {
        assert_eq!(on_disk(&path(&home, name)), SOURCE);
        assert_eq!(Window::open(&home, name).text(), SOURCE);
    }
}

#[test]
fn put_formats_once_although_fmt_is_running() {
    let config = scripted::config("utf-16")
        + "languages = ['go']\nformat-on-put = true\n[server.gopls]\nenabled = false";
    let home = start(&config, &[("a.go", "package   a\n")]);
    home.add_tool("fmt");
    home.wait_tool("fmt", |tool| tool["state"] == "running");
    on(
        &home,
        "textDocument/formatting",
        &json!({"result": [edit(0, 0, 0, "// lsp\n")]}),
    );
    let window = Window::open(&home, "a.go");
    window.exec("Format");
    assert_eq!(window.text(), "// lsp\npackage   a\n");
    window.exec("Put");
    // gofmt would have removed the spaces.
    let expected = "// lsp\n// lsp\npackage   a\n";
    Peer::follow(&home).wait_buffer(&window.path, |buffer| {
        *buffer.text() == expected.into() && !buffer.is_modified()
    });
    assert_eq!(on_disk(&window.path), expected);
    let log = wait_text("didSave", || received(&home));
    assert_eq!(log.matches("textDocument/formatting").count(), 2);
}
