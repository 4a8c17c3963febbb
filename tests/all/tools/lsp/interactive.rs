//! The features through the UI, by their default keys.

use std::fs;

use apex_tests::harness::Editor;
use apex_tests::harness::agent::Agent;
use apex_tests::harness::deadlines::{Deadline, with_real};
use serde_json::{Value, json};

use super::scripted::{self, HOVER, RENAME, edit, edits, on, publish, range, received, send, uri};
use super::{Window, assert_contains, path, wait_text};
use crate::e2e::TO_END;

const F12: &str = "\x1b[24~";
const DEFINITION: &str = "textDocument/definition";

fn open() -> Editor {
    let home = scripted::start("timeout-seconds = 60");
    on(
        &home,
        "textDocument/didOpen",
        &json!({"send": [publish(&home, "misspelled")]}),
    );
    let file = path(&home, "a.x");
    let editor = Editor::open(home, "lsp", &file);
    editor.ui.wait_for("misspelled");
    editor
}

#[track_caller]
fn wait_buffer(editor: &Editor, name: &str, expected: &str) {
    let file = path(&editor.home, name);
    let read = || editor.home.run(&["cat", file.to_str().unwrap()]).text();
    assert_eq!(wait_text(expected, read), expected);
}

#[test]
fn diagnostics_and_hover_survive_disruptions() {
    open().through_disruptions(|editor, round| {
        editor.ui.wait_for("misspelled");
        let text = format!("documentation {round}");
        on(&editor.home, HOVER, &json!({"result": {"contents": text}}));
        editor.ui.keys("\x0bk");
        editor.ui.wait_for(&text);
        assert!(!editor.ui.text().contains("via lsp"));
    });
}

#[test]
fn syntax_colours_the_code_in_a_hover() {
    let mut editor = open();
    editor.home.add_tool("syntax");
    super::super::syntax::wait_highlighter(&mut editor);
    let contents = "Return\n```py\nlambda: 'quoted'\n```\nwhile prose";
    on(
        &editor.home,
        HOVER,
        &json!({"result": {"contents": contents}}),
    );
    editor.ui.keys("\x0bk");
    editor.ui.wait("colours in the code alone", |screen| {
        let [before, keyword, string, after] =
            ["Return", "lambda", "quoted", "while"].map(|word| screen.colour_of(word));
        (before? == after? && keyword? != after? && keyword? != string?).then_some(())
    });
}

#[test]
fn an_agent_reads_the_diagnostics() {
    let editor = open();
    let mut command = editor.home.command(&["mcp"]);
    let reply =
        Agent::start(command.current_dir(path(&editor.home, ""))).call("diagnostics", &json!({}));
    let fields =
        ["path", "line", "column", "severity", "message"].map(|key| &reply["diagnostics"][0][key]);
    assert_eq!(json!(fields), json!(["a.x", 2, 1, "error", "misspelled"]));
}

#[test]
fn completion_has_documentation_tab_stops_and_imports() {
    let mut editor = open();
    let mut item =
        json!({"label": "zip", "insertText": "zip ${1:a} ${2:b}", "insertTextFormat": 2});
    on(
        &editor.home,
        "textDocument/completion",
        &json!({"result": [item]}),
    );
    item["documentation"] = "Pairs two lists.".into();
    item["additionalTextEdits"] = json!([edit(0, 0, 0, "import zip\n")]);
    on(
        &editor.home,
        "completionItem/resolve",
        &json!({"result": item}),
    );
    let signatures = json!({"signatures": [{"label": "y(count: int)"}]});
    on(
        &editor.home,
        "textDocument/signatureHelp",
        &json!({"result": signatures}),
    );
    editor.ui.keys(&format!("{TO_END}😀.zi"));
    editor.ui.wait_for("zip");
    editor.ui.keys("\x0e");
    editor.ui.wait_for("Pairs two lists.");
    editor.ui.keys("\rx\ty");
    wait_buffer(&editor, "a.x", "import zip\none two\nthree\n😀.zip x y");
    editor.ui.keys("(");
    editor.ui.wait_for("y(count: int)");
}

#[test]
fn a_completion_replaces_the_whole_name_with_its_punctuation() {
    let mut editor = open();
    let items = json!([{"label": "#secretValue", "filterText": "secretValue"}]);
    on(
        &editor.home,
        "textDocument/completion",
        &json!({"result": items}),
    );

    let left = "\x1b[D".repeat("Value".len());
    editor.ui.keys(&format!("{TO_END}this.#Value{left}sec"));
    wait_buffer(&editor, "a.x", "one two\nthree\nthis.#secValue");
    editor.sync();
    editor.ui.wait_for("#secretValue");
    editor.ui.keys("\t");
    wait_buffer(&editor, "a.x", "one two\nthree\nthis.#secretValue");
}

#[test]
fn an_import_arrives_however_much_is_typed_before_the_server_answers() {
    let mut editor = open();
    let item = json!({"label": "zip"});
    on(
        &editor.home,
        "textDocument/completion",
        &json!({"result": [item]}),
    );
    let item = json!({"label": "zip", "additionalTextEdits": [edit(0, 0, 0, "import zip\n")]});
    let script = json!({"wait": "gate", "result": item});
    on(&editor.home, "completionItem/resolve", &script);

    editor.ui.keys(&format!("{TO_END}z"));
    editor.ui.wait_for("zip");
    editor.ui.keys("\t");
    wait_text("completionItem/resolve", || received(&editor.home));

    // Each word is a request, and apex remembers only the latest.
    let mut typed = String::from("one two\nthree\nzip");
    for _ in 0..20 {
        editor.ui.keys(" a");
        typed += " a";
        wait_buffer(&editor, "a.x", &typed);
    }
    fs::write(editor.home.path().join("gate"), "").unwrap();
    wait_buffer(&editor, "a.x", &format!("import zip\n{typed}"));
}

/// Accepts an item, which the server resolves without its import once the text has changed.
fn accept_too_early(editor: &mut Editor, item: &Value) {
    let list = json!({"result": [item]});
    on(&editor.home, "textDocument/completion", &list);
    let late = json!({"wait": "gate", "result": item});
    on(&editor.home, "completionItem/resolve", &late);

    editor.ui.keys(&format!("{TO_END}z"));
    editor.ui.wait_for("zip");
    editor.ui.keys("\t");
    wait_text("completionItem/resolve", || received(&editor.home));
    wait_buffer(editor, "a.x", "one two\nthree\nzip");
}

#[test]
fn an_import_that_the_server_has_dropped_is_asked_for_again() {
    let mut editor = open();
    accept_too_early(&mut editor, &json!({"label": "zip"}));

    let item = json!({"label": "zip", "additionalTextEdits": [edit(0, 0, 0, "import zip\n")]});
    let script = json!({"result": item});
    on(&editor.home, "completionItem/resolve", &script);
    fs::write(editor.home.path().join("gate"), "").unwrap();
    wait_buffer(&editor, "a.x", "import zip\none two\nthree\nzip");
}

#[test]
fn an_import_that_cannot_be_had_is_reported() {
    let mut editor = open();
    let item = json!({"label": "zip", "data": {"imports": ["zip"]}});
    accept_too_early(&mut editor, &item);

    fs::write(editor.home.path().join("gate"), "").unwrap();
    editor.ui.wait_for("zip may lack its import");
}

#[test]
fn the_outline_has_members_but_no_locals() {
    let mut editor = open();
    let symbol = |name, kind, at: Value, children: &[Value]| {
        let mut symbol = json!({"name": name, "kind": kind, "range": at, "children": children});
        symbol["selectionRange"] = at;
        symbol
    };
    let local = symbol("local", 14, range(1, 2, 3), &[]);
    let method = symbol("#secret", 6, range(1, 0, 5), &[local]);
    let class = symbol("Shop", 5, range(0, 0, 3), &[method]);
    on(
        &editor.home,
        "textDocument/documentSymbol",
        &json!({"result": [class]}),
    );

    assert_eq!(
        Window::open(&editor.home, "a.x").exec("Symbols"),
        "a.x:1:1: Shop (class)\na.x:2:1: #secret (in Shop)\n"
    );

    editor.command("Symbols");
    editor.ui.wait_for("  Shop.#secret");
    editor.ui.wait_for("the cursor is in Shop");
}

#[test]
fn a_diagnostic_shows_its_related_places() {
    let mut editor = open();
    let location = json!({"uri": uri(&editor.home, "b.x"), "range": range(0, 4, 7)});
    let mut report = publish(&editor.home, "defined twice");
    report["params"]["diagnostics"][0]["relatedInformation"] =
        json!([{"location": location, "message": "first defined here"}]);
    let window = Window::open(&editor.home, "a.x");
    send(&window, &[report]);
    editor.ui.wait_for("defined twice");

    editor.window(&["select", "2"]);
    assert_contains(&window.exec("Hover"), "\nb.x:1:5: first defined here");
    assert_eq!(window.exec("Diagnostics").lines().count(), 1);

    editor.command("Diagnostics");
    editor.ui.wait_for("└ b.x:1: first defined");
}

#[test]
fn an_extraction_asks_for_a_name() {
    let mut editor = open();
    let home = &editor.home;
    let change = |all: &[Value]| json!({"documentChanges": [edits(home, "a.x", all)]});
    let extraction = change(&[edit(0, 0, 3, "made = one\nmade")]);
    let action = json!({"title": "Extract", "kind": "refactor.extract", "edit": extraction});
    let renaming = change(&[edit(0, 0, 4, "mine"), edit(1, 0, 4, "mine")]);
    on(
        home,
        "textDocument/codeAction",
        &json!({"result": [action]}),
    );
    on(home, RENAME, &json!({"result": renaming}));

    editor.ui.keys("\x1bq");
    editor.ui.wait_for("Extract");
    editor.ui.keys("\r");
    editor.ui.wait_for("Rename to");
    editor.ui.keys("mine\r");
    wait_buffer(&editor, "a.x", "mine = one\nmine two\nthree\n");
}

#[test]
fn a_completions_command_runs_once_it_is_inserted() {
    let mut editor = open();
    let home = &editor.home;
    let items =
        ["zag", "zip"].map(|it| json!({"label": it, "command": {"title": "", "command": it}}));
    on(home, "textDocument/completion", &json!({"result": items}));
    let params = json!({"edit": {"documentChanges": [edits(home, "a.x", &[edit(2, 3, 3, "()")])]}});
    let request = json!({"id": "edit", "method": "workspace/applyEdit", "params": params});
    on(
        home,
        "workspace/executeCommand",
        &json!({"send": [request]}),
    );
    editor.ui.keys(&format!("{TO_END}z"));
    editor.ui.wait_for("zip");
    editor.ui.keys("\x0e\x0e\r");
    wait_buffer(&editor, "a.x", "one two\nthree\nzip()");
    assert!(!received(&editor.home).contains(r#""arguments":[],"command":"zag""#));
}

#[test]
fn the_server_prepares_a_rename_and_formats_a_selection() {
    let home = scripted::start("");
    let capabilities = json!({
        "renameProvider": {"prepareProvider": true},
        "documentFormattingProvider": true,
        "documentRangeFormattingProvider": true,
    });
    scripted::declare(&home, capabilities);
    for (method, text) in [("formatting", "file "), ("rangeFormatting", "range ")] {
        let script = json!({"result": [edit(0, 0, 0, text), edit(1, 0, 0, text)]});
        on(&home, &format!("textDocument/{method}"), &script);
    }
    let file = path(&home, "a.x");
    let mut editor = Editor::open(home, "lsp", &file);
    let (home, ui) = (&editor.home, &mut editor.ui);
    let window = Window::open(home, "a.x");
    scripted::assert_synchronized(&window);
    ui.keys("\x1br");
    ui.wait_for("nothing to rename here");
    let prepared = json!({"range": range(0, 0, 3), "placeholder": "the-name"});
    on(
        home,
        "textDocument/prepareRename",
        &json!({"result": prepared}),
    );
    ui.keys("\x1br");
    ui.wait_for("the-name");
    ui.keys("\x15other\r");
    wait_text(r#""newName":"other""#, || received(home));

    ui.keys("\x1b[B\x1b[1;2C\x1b=");
    ui.wait_for("range three");
    assert_contains(&received(home), &format!(r#""range":{}"#, range(1, 0, 5)));
    window.exec("Format");
    window.exec("Format selection");
    assert_eq!(window.text(), "file one two\nrange file range three\n");
}

#[test]
fn keys_rename_fix_and_navigate() {
    let mut editor = open();
    let home = &editor.home;
    let change = |edit| json!({"documentChanges": [edits(home, "a.x", &[edit])]});
    on(
        home,
        RENAME,
        &json!({"result": change(edit(0, 0, 3, "first"))}),
    );
    let action = json!({"title": "Correct the spelling", "edit": change(edit(1, 0, 5, "3"))});
    on(
        home,
        "textDocument/codeAction",
        &json!({"result": [action]}),
    );
    let location = |line| json!({"uri": uri(home, "b.x"), "range": range(line, 4, 5)});
    on(home, DEFINITION, &json!({"result": location(0)}));
    let symbol = json!({"name": "Widget", "kind": 5, "location": location(1)});
    on(home, "workspace/symbol", &json!({"result": [symbol]}));

    editor.ui.keys("\x1br\x15first\r");
    wait_buffer(&editor, "a.x", "first two\nthree\n");
    wait_text(r#""newName":"first""#, || received(home));
    editor.ui.keys("\x1b.\x1bq");
    editor.ui.wait_for("Correct the spelling");
    wait_text("misspelled", || received(home));
    editor.ui.keys("\r");
    wait_buffer(&editor, "a.x", "first two\n3\n");
    editor.ui.keys(F12);
    editor.ui.wait_for("1:5");
    editor.ui.keys("!\x1bT");
    editor.ui.wait_for("Widget (class)");
    editor.ui.keys("\r");
    editor.ui.wait_for("2:5");
    wait_buffer(&editor, "b.x", "one !two\nthree\n");
}

#[test]
fn a_hung_server_is_reported_and_its_late_answer_is_not_followed() {
    let mut editor = with_real(Deadline::Keys, open);
    let (home, ui) = (&editor.home, &mut editor.ui);
    let window = Window::open(home, "a.x");
    let location = json!({"uri": uri(home, "b.x"), "range": range(0, 0, 0)});
    on(
        home,
        DEFINITION,
        &json!({"wait": "gate", "result": location}),
    );
    ui.keys(F12);
    wait_text(DEFINITION, || received(home));
    ui.wait_for("“Go to definition” is still working");
    // Shift-F2 acknowledges that the definition was not reached.
    ui.keys("\x1b[1;2Qstill typing ");
    ui.wait_for("still typing one");
    wait_text("still typing one", || window.text());
    window.exec("Lsp");
    fs::write(home.path().join("gate"), "").unwrap();
    ui.wait_for("b.x is open in the background");
    ui.keys("here ");
    ui.wait_for("still typing here one");

    let progress = |value| json!({"method": "$/progress", "params": {"token": 1, "value": value}});
    send(
        &window,
        &[progress(
            json!({"kind": "begin", "title": "Indexing", "percentage": 40}),
        )],
    );
    ui.wait_for("[Indexing 40%]");
    let mut cleared = publish(window.home, "");
    cleared["params"]["diagnostics"] = json!([]);
    send(&window, &[cleared]);
    ui.keys("\x1bQ");
    ui.wait_for("no problems found yet");
    send(&window, &[progress(json!({"kind": "end"}))]);
    ui.wait_gone("Indexing");
}

#[test]
fn completions_of_one_name_show_their_modules() {
    let mut editor = open();
    let items = json!([
        {"label": "Path", "detail": "Auto-import", "labelDetails": {"description": "pathlib"}},
        {"label": "Path", "detail": "./paths"},
    ]);
    on(
        &editor.home,
        "textDocument/completion",
        &json!({"result": items}),
    );
    editor.ui.keys(&format!("{TO_END}Pa"));
    editor.ui.wait_for("Path  pathlib");
    editor.ui.wait_for("Path  ./paths");
    editor.ui.keys("\t");
    wait_buffer(&editor, "a.x", "one two\nthree\nPath");
}

#[test]
fn the_resting_pointer_shows_the_type_and_takes_no_key() {
    let mut editor = open();
    editor.ui.wait_for("misspelled");
    let contents = json!({"result": {"contents": "a number"}});
    on(&editor.home, HOVER, &contents);

    editor.ui.point_at("two");
    editor.ui.wait_for("a number");
    let asked = received(&editor.home);
    let request = asked.lines().rfind(|line| line.contains(HOVER)).unwrap();
    let request: Value = serde_json::from_str(request).unwrap();
    let position = json!({"line": 0, "character": 4});
    assert_eq!(request["params"]["position"], position);

    editor.ui.keys("z");
    editor.ui.wait_for("zone");
    editor.ui.wait_gone("a number");
}
