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
