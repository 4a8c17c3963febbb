//! A list that has failed or is still loading does not pass for an empty or a complete one.

use std::{fs, thread};

use apex_tests::harness::Editor;
use apex_tests::harness::home::text;
use serde_json::{Value, json};

use super::scripted::{self, SOURCE, declare, on, publish, range, received, send, uri};
use super::{Window, path, start, wait_text};

fn progress(value: &Value) -> Value {
    json!({"method": "$/progress", "params": {"token": 1, "value": value}})
}

#[test]
fn a_script_waits_for_the_first_report_after_a_restart() {
    let home = scripted::start("timeout-seconds = 60");
    let window = Window::open(&home, "a.x");
    send(&window, &[publish(&home, "before")]);
    assert_eq!(window.exec("Diagnostics"), "a.x:2:1: error: before\n");

    // These commands are about the project, and need no file.
    home.ok(&["open", text(&path(&home, ""))]);
    let listing = Window {
        id: home.window_id(text(&path(&home, ""))),
        ..Window::open(&home, "a.x")
    };
    let location = json!({"uri": uri(&home, "b.x"), "range": range(0, 0, 3)});
    let symbol = json!({"name": "one", "kind": 5, "location": location});
    on(&home, "workspace/symbol", &json!({"result": [symbol]}));
    assert_eq!(listing.exec("Diagnostics"), "a.x:2:1: error: before\n");
    assert_eq!(listing.exec("AllSymbols one"), "b.x:1:1: one (class)\n");
    assert_eq!(listing.exec("Lsp").lines().count(), 1);

    let late = json!({"wait": "gate", "send": [publish(&home, "after")]});
    on(&home, "textDocument/didOpen", &late);
    window.exec("Lsp restart");
    thread::scope(|scope| {
        let listing = scope.spawn(|| window.exec("Diagnostics"));
        // This gives up on the server only after longer than a report on an edit may take.
        let state = window.exec(&format!("Diagnostics --wait {}", buffer_of(&window)));
        assert!(state.ends_with(" outdated\n"), "{state}");
        fs::write(home.path().join("gate"), "").unwrap();
        assert_eq!(listing.join().unwrap(), "a.x:2:1: error: after\n");
    });
}

fn buffer_of(window: &Window<'_>) -> String {
    let peer = apex_tests::harness::Peer::follow(window.home);
    peer.buffer(&window.path).unwrap().0.to_string()
}

#[test]
fn silence_means_no_problems_only_from_a_server_that_is_known_for_it() {
    let home = scripted::start("timeout-seconds = 1");
    let window = Window::open(&home, "a.x");
    wait_text("running", || window.exec("Lsp"));
    assert_eq!(window.incomplete("Diagnostics", "no report on a.x"), "");

    let home = scripted::start("timeout-seconds = 1\nsilent-if-clean = true");
    let window = Window::open(&home, "a.x");
    wait_text("running", || window.exec("Lsp"));
    assert_eq!(window.exec("Diagnostics"), "");
}

#[test]
fn results_from_a_server_that_is_indexing_are_marked() {
    let home = scripted::start("timeout-seconds = 1");
    let file = path(&home, "a.x");
    let mut editor = Editor::open(home, "lsp", &file);
    let home = &editor.home;
    let window = Window::open(home, "a.x");
    wait_text("running", || window.exec("Lsp"));
    let location = json!({"uri": uri(home, "b.x"), "range": range(0, 0, 3)});
    let symbol = json!({"name": "Widget", "kind": 5, "location": location});
    on(home, "workspace/symbol", &json!({"result": [symbol]}));
    let begin = progress(&json!({"kind": "begin", "title": "Indexing"}));
    send(&window, &[begin, publish(home, "so far")]);

    for (command, row) in [("Diagnostics", "● a.x:2: "), ("AllSymbols", "Widget")] {
        editor.command(command);
        editor.ui.wait_for(row);
        editor.ui.wait_for("incomplete: utf-16");
        editor.ui.keys("\x1b[27u");
        editor.ui.wait_gone("incomplete");
    }

    let window = Window::open(&editor.home, "a.x");
    window.fails("Symbols W", "still indexing");
    let listed = window.incomplete("Diagnostics", "busy (Indexing)");
    assert_eq!(listed, "a.x:2:1: error: so far\n");
}

#[test]
fn the_failure_of_a_second_server_is_not_an_empty_answer() {
    let config = scripted::config("utf-16") + &scripted::config("utf-8");
    let home = start(&config, &[("a.x", SOURCE)]);
    let window = Window::open(&home, "a.x");
    let crash = json!({"only": "utf-8", "exit": 3});
    on(&home, "workspace/symbol", &crash);
    window.fails("Symbols W", "utf-8: exited with code 3");
}

#[test]
fn a_pull_that_fails_is_not_an_empty_report() {
    let home = scripted::start("");
    declare(&home, json!({"diagnosticProvider": {}}));
    on(
        &home,
        "textDocument/diagnostic",
        &json!({"result": {"items": 7}}),
    );
    let window = Window::open(&home, "a.x");
    wait_text("textDocument/diagnostic", || received(&home));
    assert_eq!(window.incomplete("Diagnostics", "invalid reply"), "");

    on(
        &home,
        "textDocument/diagnostic",
        &json!({"result": {"items": []}}),
    );
    assert_eq!(window.exec("Diagnostics"), "");
}
