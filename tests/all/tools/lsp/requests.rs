//! What servers ask of apex: edits of their own files, answers, documents and each other's help.

use std::fs;

use apex_tests::harness::{Editor, Pty};
use serde_json::json;

use super::scripted::{self, declare, edit, edits, on, range, received, send, uri};
use super::{Window, assert_contains, on_disk, path, wait_text, write};

#[test]
fn a_server_fills_an_empty_file_that_it_has_created() {
    let home = scripted::start("");
    let window = Window::open(&home, "a.x");
    let create =
        json!({"kind": "create", "uri": uri(&home, "c.x"), "options": {"overwrite": true}});
    let result = json!({"documentChanges": [create, edits(&home, "c.x", &[edit(0, 0, 0, "new")])]});
    let ended = scripted::slow_rename(&window, &result, || write(&home, "c.x", ""));
    assert_eq!(ended.code, Some(0), "{}", ended.stderr);
    assert_eq!(Window::open(&home, "c.x").text(), "new");
}

#[test]
fn a_save_organizes_the_imports_and_then_formats() {
    let home = scripted::start("actions-on-put = ['source.organizeImports']\nformat-on-put = true");
    let window = Window::open(&home, "a.x");
    let change = |text| json!({"changes": {uri(&home, "a.x"): [edit(0, 0, 3, text)]}});
    let other = json!({"title": "a", "kind": "quickfix", "edit": change("wrong")});
    let wanted = json!({"title": "b", "kind": "source.organizeImports.x"});
    on(
        &home,
        "textDocument/codeAction",
        &json!({"result": [other, wanted]}),
    );
    on(
        &home,
        "codeAction/resolve",
        &json!({"result": {"edit": change("sorted")}}),
    );
    on(
        &home,
        "textDocument/formatting",
        &json!({"result": [edit(0, 6, 7, "_")]}),
    );
    window.replace(14..14, "x");
    scripted::assert_synchronized(&window);
    window.exec("Put");
    wait_text("sorted_two\nthree\nx", || on_disk(&window.path));
}

/// Has the server ask a question when a file is opened.
fn ask(home: &apex_tests::harness::Home, id: u32) {
    let actions = json!([{"title": "Load it", "extra": id}, {"title": "Later"}]);
    let params = json!({"type": 3, "message": "Load the build?", "actions": actions});
    let question = json!({"id": id, "method": "window/showMessageRequest", "params": params});
    on(home, "textDocument/didOpen", &json!({"send": [question]}));
}

#[test]
fn a_question_waits_for_its_answer_and_takes_no_keys() {
    let home = scripted::start("");
    ask(&home, 71);
    let file = path(&home, "a.x");

    // `Editor::open` would wait for a notice of its own, which the question can hide.
    home.add_tool("lsp");
    let mut ui = Pty::apex(&home, &[file.to_str().unwrap()]);
    ui.wait_for("Load the build?");
    ui.keys("1 ");
    ui.wait_for("1 one two");
    ui.keys("\x1b[19~Answer\r");
    ui.wait_for("Later");
    ui.keys("\r");
    wait_text(r#""extra":71"#, || received(&home));
    ui.wait_gone("Load the build?");

    ask(&home, 72);
    let window = Window::open(&home, "b.x");
    wait_text("2\tLater\n3\tDismiss", || window.run("Answer").text());
    window.fails("Answer 4", "no answer");
    window.exec("Lsp stop");
    window.fails("Answer 1", "no language server is waiting");
}

#[test]
fn a_server_shows_files_and_sources_that_are_not_files() {
    let home = scripted::start("");
    declare(&home, json!({"definitionProvider": true}));
    let file = path(&home, "a.x");
    let mut editor = Editor::open(home, "lsp", &file);
    let home = &editor.home;
    let window = Window::open(home, "a.x");
    fs::write(path(home, "report"), "all is well").unwrap();
    let params = json!({"uri": uri(home, "report"), "selection": range(0, 4, 6)});
    send(
        &window,
        &[json!({"id": 1, "method": "window/showDocument", "params": params})],
    );
    assert_contains(&received(home), r#""success":true"#);
    home.wait_window_id("report");

    let class = "jdt://contents/rt.jar/java.util/List.class?=p/x";
    on(
        home,
        "textDocument/definition",
        &json!({"result": {"uri": class, "range": range(1, 10, 14)}}),
    );
    window.fails("Def", "has no source for List.java");
    on(
        home,
        "java/classFileContents",
        &json!({"result": "package a;\ninterface List {}\n"}),
    );
    on(
        home,
        scripted::HOVER,
        &json!({"result": {"contents": "a sequence"}}),
    );
    editor.command(&format!("New '{}'", file.display()));
    editor.ui.keys("\x1b[24~\x0bk");
    editor.ui.wait_for("interface List");
    editor.ui.wait_for("a sequence");
    let expected = format!(r#"{{"character":10,"line":1}},"textDocument":{{"uri":"{class}""#);
    assert_contains(&received(&editor.home), &expected);
}
