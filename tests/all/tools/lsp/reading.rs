//! Inlay hints, code lenses, symbol highlights, declarations and the call hierarchy.

use apex_tests::harness::pty::Button;
use apex_tests::harness::{Editor, Home};
use serde_json::{Value, json};

use super::scripted::{self, declare, on, range, received, send, uri};
use super::{Window, assert_contains, path, wait_text, write};
use crate::e2e::TO_END;

const HINTS: &str = "textDocument/inlayHint";
const INCOMING: &str = "callHierarchy/incomingCalls";

fn hint(line: u32, character: u32, label: &str, kind: u32) -> Value {
    json!({"position": {"line": line, "character": character}, "label": label, "kind": kind})
}

#[test]
fn hints_follow_the_viewport_edits_refreshes_and_switches() {
    let home = scripted::start("");
    declare(&home, json!({"inlayHintProvider": true}));
    write(&home, "a.x", &format!("😀ne two\n{}last", "\n".repeat(999)));
    let hints = [
        hint(0, 4, ":A", 1),
        hint(0, 5, "b=", 2),
        hint(1000, 4, ":Z", 1),
    ];
    on(&home, HINTS, &json!({"result": hints}));
    let file = path(&home, "a.x");
    let mut editor = Editor::open(home, "lsp", &file);
    editor.ui.wait_for("ne two");
    editor.home.ok(&["set", "inlay-hints", "on"]);
    editor.ui.wait_for("ne:A b=two");
    assert!(!received(&editor.home).contains(r#""line":1000"#));

    editor.home.ok(&["set", "inlay-hints", "false"]);
    editor.ui.wait_for("ne two");
    editor.command("InlayHints");
    editor.ui.wait_for("ne:A b=two");

    // The old hints move with the text until the server answers.
    on(&editor.home, HINTS, &json!({"silent": true}));
    editor.ui.keys("\x1b[C\x1b[C\x1b[Cw");
    editor.ui.wait_for("new:A b=two");
    on(
        &editor.home,
        HINTS,
        &json!({"result": [hint(0, 5, ":B", 1), hints[2]]}),
    );
    let refresh = json!({"id": "refresh", "method": "workspace/inlayHint/refresh"});
    send(&Window::open(&editor.home, "a.x"), &[refresh]);
    editor.ui.wait_for("new:B two");

    editor.ui.keys(TO_END);
    editor.ui.wait_for("last:Z");
    assert_eq!(editor.window(&["exec", "InlayHints off"]).code, Some(0));
    editor.ui.wait_gone("last:Z");
}

#[test]
fn the_symbol_at_the_cursor_is_marked_until_the_next_edit() {
    let home = scripted::start("");
    declare(&home, json!({"documentHighlightProvider": true}));
    let uses = json!([{"range": range(0, 0, 3)}, {"range": range(1, 0, 5), "kind": 3}]);
    on(
        &home,
        "textDocument/documentHighlight",
        &json!({"result": uses}),
    );
    let file = path(&home, "a.x");
    let mut editor = Editor::open(home, "lsp", &file);
    scripted::assert_synchronized(&Window::open(&editor.home, "a.x"));
    for (keys, is_marked) in [("\x1b[C", true), ("x", false)] {
        editor.ui.keys(keys);
        editor.ui.wait("the mark to change", |screen| {
            let [used, other] = ["three", "two"].map(|word| screen.background_of(word));
            ((used? != other?) == is_marked).then_some(())
        });
    }
}

/// Returns a user whose server says that `one` is called twice by `two`, which calls `three`.
fn start_with_calls() -> Home {
    let home = scripted::start("");
    declare(
        &home,
        json!({"callHierarchyProvider": true, "declarationProvider": true}),
    );
    let function = |name, file, at: Value| {
        let uri = uri(&home, file);
        json!({"name": name, "uri": uri, "range": at, "selectionRange": at, "data": name})
    };
    let prepared = json!({"result": [function("one", "a.x", range(0, 0, 3))]});
    on(&home, "textDocument/prepareCallHierarchy", &prepared);
    let calls = [range(1, 2, 3), range(1, 0, 1)];
    let caller = json!({"from": function("two", "b.x", range(0, 4, 7)), "fromRanges": calls});
    on(&home, INCOMING, &json!({"result": [caller]}));
    let callee =
        json!({"to": function("three", "b.x", range(1, 0, 5)), "fromRanges": [range(0, 4, 7)]});
    on(
        &home,
        "callHierarchy/outgoingCalls",
        &json!({"result": [callee]}),
    );
    home
}

#[test]
fn a_script_gets_declarations_and_call_trees_that_end_at_a_cycle() {
    let home = start_with_calls();
    let location = json!({"uri": uri(&home, "b.x"), "range": range(0, 4, 7)});
    on(
        &home,
        "textDocument/declaration",
        &json!({"result": location}),
    );
    let window = Window::open(&home, "a.x");
    assert_eq!(window.exec("Decl"), "b.x:1:5: one two\n");
    assert_eq!(window.exec("Callees"), "b.x:2:1: three: three\n");
    let level = "b.x:2:1: two: three\nb.x:2:3: two: three\n";
    assert_eq!(window.exec("Callers"), level);
    let tree = level.to_owned() + &level.replace(": two", ":   two");
    assert_eq!(window.exec("Callers 10"), tree);
    window.fails("Callers 0", "usage: Callers [DEPTH]");
    on(&home, INCOMING, &json!({}));
    window.fails("Callers", "no callers found");
}

#[test]
fn keys_walk_up_the_callers_and_open_a_call() {
    let home = start_with_calls();
    let file = path(&home, "a.x");
    let mut editor = Editor::open(home, "lsp", &file);
    editor.ui.keys("\x1b[24;4~");
    editor.ui.wait_for("Callers of one");
    editor.ui.wait_for("two: three");
    editor.ui.keys("\x05");
    editor.ui.wait_for("Callers of two");
    editor.ui.wait_for("two: three");
    assert_contains(&received(&editor.home), r#""data":"two""#);
    editor.ui.keys("\r");
    editor.ui.wait_for("2:1");
    editor.ui.keys("!");
    let other = Window::open(&editor.home, "b.x");
    wait_text("!three", || other.text());

    editor.ui.keys("\x1b[24;4~");
    editor.ui.wait_for("Keep this list in a window");
    editor.ui.keys("\x1b[B\x1b[B\r");
    editor.ui.wait_for("“Next problem");
    editor.ui.keys("\x1b[B\r?");
    wait_text("!t?hree", || other.text());
}

#[test]
fn a_code_lens_is_a_button_if_apex_can_carry_out_its_command() {
    let home = scripted::start("");
    let capabilities = json!({
        "codeLensProvider": {"resolveProvider": true},
        "executeCommandProvider": {"commands": ["generate"]},
    });
    declare(&home, capabilities);
    let lens = |line, title, command, arguments: Value| {
        let command = json!({"title": title, "command": command, "arguments": arguments});
        json!({"range": range(line, 0, 3), "command": command})
    };
    let lenses = [
        lens(0, "Generate", "generate", json!(["first"])),
        lens(0, "Foreign", "extension.only", json!([])),
        json!({"range": range(1, 0, 3)}),
    ];
    on(&home, "textDocument/codeLens", &json!({"result": lenses}));
    let places = json!(["", {}, [{"uri": uri(&home, "b.x"), "range": range(1, 0, 3)}]]);
    let resolved = lens(1, "1 use", "editor.action.showReferences", places);
    on(&home, "codeLens/resolve", &json!({"result": resolved}));
    on(&home, "workspace/executeCommand", &json!({"result": null}));
    let file = path(&home, "a.x");
    let mut editor = Editor::open(home, "lsp", &file);

    let cell = editor.ui.wait_for("[Generate]");
    assert!(!editor.ui.text().contains("Foreign"));
    editor.ui.click(Button::B1, cell);
    wait_text(r#""arguments":["first"],"command":"generate""#, || {
        received(&editor.home)
    });

    let cell = editor.ui.wait_for("[1 use]");
    editor.ui.click(Button::B1, cell);
    editor.ui.wait_for("b.x:2");
    editor.ui.keys("\x1b");

    editor.home.ok(&["set", "code-lenses", "off"]);
    editor.ui.wait_gone("[Generate]");
}
