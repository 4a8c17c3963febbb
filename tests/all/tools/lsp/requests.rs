//! What servers ask of apex: edits of their own files, answers, documents and each other's help.

use std::fs;

use apex_tests::harness::Editor;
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
