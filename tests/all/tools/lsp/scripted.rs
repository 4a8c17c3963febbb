//! Controls `tests/src/bin/scripted_server.rs`.

use std::{fs, thread};

use apex_tests::harness::{Ended, Home};
use serde_json::{Value, json};

use super::{SERVER, Window, path, wait_text};

pub(super) const SOURCE: &str = "one two\nthree\n";
pub(super) const RENAME: &str = "textDocument/rename";
pub(super) const HOVER: &str = "textDocument/hover";

/// Returns the table of a server for `*.x` files, named after its position encoding.
pub(super) fn config(encoding: &str) -> String {
    format!("[server.{encoding}]\ncommand = ['{SERVER}', '{encoding}']\nfiles = ['*.x']\n")
}

/// Returns a user whose project has `a.x` and `b.x`. `extra` continues the server's table.
pub(super) fn start(extra: &str) -> Home {
    super::start(
        &(config("utf-16") + extra),
        &[("a.x", SOURCE), ("b.x", SOURCE)],
    )
}

pub(super) fn on(home: &Home, method: &str, script: &Value) {
    let temporary = home.path().join("script");
    fs::write(&temporary, script.to_string()).unwrap();
    fs::rename(
        temporary,
        home.path().join(method.replace('/', ".") + ".json"),
    )
    .unwrap();
}

/// Gives the server these capabilities, besides hover. Call it before a file is opened.
pub(super) fn declare(home: &Home, mut capabilities: Value) {
    capabilities["hoverProvider"] = true.into();
    capabilities["textDocumentSync"] = 2.into();
    let result = json!({"capabilities": capabilities});
    on(home, "initialize", &json!({"result": result}));
}

pub(super) fn received(home: &Home) -> String {
    let bytes = fs::read(home.path().join("received.jsonl")).unwrap_or_default();
    String::from_utf8_lossy(&bytes).into_owned()
}

/// Has the server send messages, and waits until they are handled.
pub(super) fn send(window: &Window<'_>, messages: &[Value]) {
    on(window.home, HOVER, &json!({"send": messages}));
    window.exec("Hover");
    on(window.home, HOVER, &json!({}));
}

/// Runs `Rename`, and delays the server's answer until `meanwhile` has run.
pub(super) fn slow_rename(window: &Window<'_>, result: &Value, meanwhile: impl FnOnce()) -> Ended {
    let home = window.home;
    let gate = format!("gate{}", received(home).len());
    on(home, RENAME, &json!({"wait": gate, "result": result}));
    thread::scope(|scope| {
        let command = scope.spawn(|| window.run(&format!("Rename {gate}")));
        wait_text(&gate, || received(home));
        meanwhile();
        fs::write(home.path().join(&gate), "").unwrap();
        command.join().unwrap()
    })
}

/// Returns a URI without escapes, which is not how the client spells it.
pub(super) fn uri(home: &Home, name: &str) -> String {
    format!("file://{}", path(home, name).display())
}

pub(super) fn range(line: u32, start: u32, end: u32) -> Value {
    json!({"start": {"line": line, "character": start}, "end": {"line": line, "character": end}})
}

pub(super) fn edit(line: u32, start: u32, end: u32, text: &str) -> Value {
    json!({"range": range(line, start, end), "newText": text})
}

/// Returns a `TextDocumentEdit`.
pub(super) fn edits(home: &Home, name: &str, edits: &[Value]) -> Value {
    json!({"textDocument": {"uri": uri(home, name), "version": null}, "edits": edits})
}

pub(super) fn publish(home: &Home, message: &str) -> Value {
    let diagnostics = json!([{"range": range(1, 0, 5), "message": message}]);
    let params = json!({"uri": uri(home, "a.x"), "diagnostics": diagnostics});
    json!({"method": "textDocument/publishDiagnostics", "params": params})
}

#[track_caller]
pub(super) fn assert_synchronized(window: &Window<'_>) {
    assert_eq!(
        serde_json::from_str::<String>(&window.exec("Hover")).unwrap(),
        window.text()
    );
}
