//! Messages that bend the protocol, as those of real servers do, and that other editors accept.

use serde_json::{Value, json};

use super::scripted::{self, RENAME, declare, edit, on, publish, range, received, send, uri};
use super::{Window, assert_contains, start};

fn request(method: &str, params: &Value) -> Value {
    json!({"id": method, "method": method, "params": params})
}

#[test]
fn odd_numbers_and_broken_characters_do_not_fail_a_reply() {
    let home = scripted::start("");
    let window = Window::open(&home, "a.x");

    let help = json!({"signatures": [{"label": "f(a)"}], "activeParameter": -1});
    on(
        &home,
        "textDocument/signatureHelp",
        &json!({"result": help}),
    );
    assert_eq!(window.exec("Signature"), "f(a)\n");

    let mut far = range(1, 0, 0);
    far["end"]["character"] = f64::MAX.into();
    let places = json!([{"uri": uri(&home, "b.x"), "range": far}]);
    on(&home, "textDocument/references", &json!({"result": places}));
    assert_eq!(window.exec("Refs"), "b.x:2:1: three\n");

    let mut report = publish(&home, "CUT");
    report["params"]["version"] = 0.into();
    report["params"]["diagnostics"][0]["range"] = far.clone();
    let body = report.to_string().replace("CUT", r"\ud83d\ude00 \ud83d");
    let raw = format!("Content-Length: {}\r\n\r\n{body}", body.len());
    on(&home, "textDocument/didChange", &json!({"raw": raw}));
    window.replace(0..0, " ");
    assert_eq!(window.exec("Diagnostics"), "a.x:2:1: error: 😀 \u{fffd}\n");

    let value = json!({"kind": "begin", "title": "Checking", "percentage": 12.5});
    let progress = json!({"method": "$/progress", "params": {"token": 1, "value": value}});
    send(&window, &[progress]);
    assert_contains(&window.exec("Lsp"), "busy: Checking 12%");

    let formatted = json!([{"range": far, "newText": "3"}]);
    on(
        &home,
        "textDocument/formatting",
        &json!({"result": formatted}),
    );
    window.exec("Format");
    assert_eq!(window.text(), " one two\n3\n");
}

#[test]
fn a_rename_may_name_version_0_and_repeat_an_insertion() {
    let home = scripted::start("");
    let window = Window::open(&home, "a.x");
    window.replace(13..13, "!");
    let document = json!({"uri": uri(&home, "a.x"), "version": 0});
    let change = json!({"textDocument": document, "edits": [edit(0, 3, 3, "s")]});
    let result = json!({"documentChanges": [change, change]});
    on(&home, RENAME, &json!({"result": result}));

    window.exec("Rename ones");
    assert_eq!(window.text(), "ones two\nthree!\n");
}

#[test]
fn every_registration_of_a_method_counts() {
    let home = scripted::start("");
    declare(&home, json!({"codeActionProvider": true}));
    let window = Window::open(&home, "a.x");
    let (pull, execute) = ("textDocument/diagnostic", "workspace/executeCommand");
    let registrations = json!({"registrations": [
        {"id": "1", "method": pull, "registerOptions": {"identifier": "syntax"}},
        {"id": "2", "method": pull, "registerOptions": {"identifier": "types"}},
        {"id": "3", "method": execute, "registerOptions": {"commands": ["first"]}},
        {"id": "4", "method": execute, "registerOptions": {"commands": ["second"]}},
    ]});
    send(
        &window,
        &[request("client/registerCapability", &registrations)],
    );

    window.exec("Diagnostics");
    for identifier in ["syntax", "types"] {
        assert_contains(&received(&home), &format!(r#""identifier":"{identifier}""#));
    }

    let action = json!({"title": "Fix", "edit": {}, "command": {"command": "second"}});
    on(
        &home,
        "textDocument/codeAction",
        &json!({"result": [action]}),
    );
    window.exec("Actions Fix");
    assert_contains(&received(&home), r#""command":"second""#);
}

#[test]
fn a_server_learns_the_indentation_and_may_ask_for_any_refresh() {
    let indentation = "[a.x]\nindent_style = space\nindent_size = 3\n";
    let files = [("a.x", ""), (".editorconfig", indentation)];
    let config = scripted::config("utf-16") + "settings.editor.rulers = [80]";
    let home = start(&config, &files);
    let window = Window::open(&home, "a.x");
    let items = json!({"items": [
        {"section": "formattingOptions", "scopeUri": uri(&home, "a.x")},
        {"section": "editor"},
        {"section": "editor.tabSize"},
        {"section": "[x]"},
        {"section": "[other]"},
    ]});
    let (configuration, refresh) = ("workspace/configuration", "workspace/codeLens/refresh");
    send(
        &window,
        &[
            request(configuration, &items),
            request(refresh, &Value::Null),
        ],
    );

    let answer = |id: &str| {
        let log = received(&home);
        let mut messages = log
            .lines()
            .map(|line| serde_json::from_str::<Value>(line).unwrap());
        messages.find(|message| message["id"] == id).unwrap()
    };
    let expected = json!([
        {"tabSize": 3, "insertSpaces": true},
        {"tabSize": 3, "insertSpaces": true, "rulers": [80]},
        3,
        {"editor.tabSize": 3, "editor.insertSpaces": true},
        null,
    ]);
    assert_eq!(answer(configuration)["result"], expected);
    assert_eq!(answer(refresh).get("result"), Some(&Value::Null));
}

#[test]
fn an_action_may_leave_its_edit_to_a_command_of_the_editor() {
    let home = scripted::start("");
    let window = Window::open(&home, "a.x");
    let arguments = json!([uri(&home, "a.x"), null, [edit(0, 0, 3, "1")]]);
    let action = json!({"title": "Fix", "command": "_css.applyCodeAction", "arguments": arguments});
    on(
        &home,
        "textDocument/codeAction",
        &json!({"result": [action]}),
    );

    window.exec("Actions Fix");
    assert_eq!(window.text(), "1 two\nthree\n");
    assert!(!received(&home).contains("workspace/executeCommand"));
}
