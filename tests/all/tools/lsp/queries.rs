//! An agent's definitions, references, symbols and renames.

use std::os::unix::fs::symlink;
use std::{fs, thread};

use apex_tests::harness::Home;
use apex_tests::harness::agent::Agent;
use apex_tests::harness::home::text;
use serde_json::{Value, json};

use super::scripted::{self, RENAME, SOURCE, edit, edits, on, range, received, uri};
use super::{Window, assert_contains, on_disk, path, wait_text, write};

/// A private file, one outside the project, and a link to each.
const HIDDEN: [&str; 4] = ["diary.x", "../secret.x", "alias.x", "link.x"];

fn connect(home: &Home) -> Agent {
    Agent::start(home.command(&["mcp"]).current_dir(path(home, "")))
}

fn hide(home: &Home) {
    for [file, link] in [[HIDDEN[0], HIDDEN[2]], [HIDDEN[1], HIDDEN[3]]] {
        write(home, file, "one secret\n");
        symlink(file, path(home, link)).unwrap();
    }
    home.ok(&["open", "--private", text(&path(home, HIDDEN[0]))]);
}

fn location(home: &Home, name: &str, start: u32) -> Value {
    json!({"uri": uri(home, name), "range": range(0, start, start + 3)})
}

fn renaming(agent: &mut Agent, symbol: &str) -> Value {
    let version = &agent.read("a.x")["version"];
    json!({"path": "a.x", "version": version, "line": 1, "symbol": symbol, "new_name": "new"})
}

#[test]
fn a_query_starts_no_server_and_opens_no_window() {
    let home = scripted::start("");
    write(&home, "b.x", "😀 one\n");
    home.ok(&["open", text(&path(&home, "notes"))]);
    let mut agent = connect(&home);
    let at = json!({"path": "b.x", "line": 1, "symbol": "one"});
    for (call, arguments) in [("definition", &at), ("symbols", &json!({"query": "one"}))] {
        let result = agent.call(call, arguments).to_string();
        assert_contains(&result, "no language server");
    }
    assert_eq!(received(&home), "");

    let window = Window::open(&home, "a.x");
    scripted::assert_synchronized(&window);
    let selection = agent.call("selection", &json!({}));
    let windows = home.ok(&["window", "ls"]);
    let found = json!({"result": location(&home, "b.x", 3)});
    on(&home, "textDocument/definition", &found);
    assert_eq!(
        agent.call("definition", &at)["locations"],
        json!([{"path": "b.x", "line": 1, "column": 3, "text": "😀 one"}])
    );
    assert_contains(
        &wait_text("didClose", || received(&home)),
        r#""character":3"#,
    );
    assert_eq!(agent.call("selection", &json!({})), selection);
    assert_eq!(home.ok(&["window", "ls"]), windows);
    scripted::assert_synchronized(&Window::open(&home, "b.x"));
}

#[test]
fn results_have_nothing_from_inaccessible_files() {
    let home = scripted::start("");
    hide(&home);
    scripted::assert_synchronized(&Window::open(&home, "a.x"));
    let mut agent = connect(&home);
    let all = || {
        HIDDEN
            .iter()
            .chain(&["b.x"])
            .map(|name| location(&home, name, 0))
    };
    on(
        &home,
        "textDocument/references",
        &json!({"result": all().collect::<Value>()}),
    );
    let at = json!({"path": "a.x", "line": 1, "column": 2});
    let result = agent.call("references", &at);
    assert_eq!(
        result["locations"],
        json!([{"path": "b.x", "line": 1, "column": 1, "text": "one two"}])
    );
    assert_contains(&result["warnings"].to_string(), "left out");

    let symbol =
        |name, at| json!({"name": name, "kind": 12, "containerName": "secret", "location": at});
    let symbols = all().flat_map(|at| [symbol("one", at.clone()), symbol("secret", at)]);
    let symbols = json!({"result": symbols.collect::<Value>()});
    on(&home, "workspace/symbol", &symbols);
    on(&home, "textDocument/documentSymbol", &symbols);
    let one = json!({"path": "b.x", "line": 1, "column": 1, "name": "one", "kind": "function"});
    for arguments in [json!({"query": "e"}), json!({"path": "b.x"})] {
        let expected = json!({"symbols": [one], "truncated": false});
        assert_eq!(agent.call("symbols", &arguments), expected);
    }

    on(
        &home,
        "textDocument/references",
        &json!({"result": "secret"}),
    );
    let failure = agent.call("references", &at);
    assert!(failure["error"] == "failed" && !failure.to_string().contains("secret"));
    let moved = json!({"kind": "rename", "oldUri": uri(&home, "b.x"), "newUri": uri(&home, "c.x")});
    let change = |name| edits(&home, name, &[edit(0, 0, 3, "new")]);
    let cases = HIDDEN.map(|name| (change(name), "denied"));
    for (other, error) in cases.into_iter().chain([(moved, "failed")]) {
        on(
            &home,
            RENAME,
            &json!({"result": {"documentChanges": [change("a.x"), other]}}),
        );
        let call = renaming(&mut agent, "one");
        let result = agent.call("rename", &call);
        assert_eq!(result["error"], error, "{result}");
        assert_contains(&result.to_string(), "nothing was changed");
        assert!(!result.to_string().contains(".x"), "{result}");
        assert_eq!(agent.read("a.x")["text"], SOURCE);
    }
}

#[test]
fn a_rename_is_an_edit_by_the_agent() {
    let home = scripted::start("");
    let window = Window::open(&home, "a.x");
    scripted::assert_synchronized(&window);
    let mut agent = connect(&home);
    let (call, outdated) = (renaming(&mut agent, "two"), renaming(&mut agent, "one"));
    window.replace(1..2, "wl");
    assert_eq!(agent.call("rename", &outdated)["error"], "conflict");

    let changes = [("a.x", 5), ("b.x", 4)]
        .map(|(name, at)| edits(&home, name, &[edit(0, at, at + 3, "new")]));
    on(
        &home,
        RENAME,
        &json!({"result": {"documentChanges": changes}}),
    );
    let result = agent.call("rename", &call);
    assert_contains(&received(&home), r#""position":{"character":5"#);
    assert_eq!(
        result["files"][1]["version"],
        agent.read("b.x")["version"],
        "{result}"
    );
    assert_eq!(window.text(), "owle new\nthree\n");
    assert_eq!(agent.read("b.x")["text"], "one new\nthree\n");
    assert_eq!(agent.call("selection", &json!({}))["path"], "a.x");
    assert_eq!(on_disk(&path(&home, "b.x")), SOURCE);
    assert_eq!(agent.call("rename", &call)["error"], "conflict");

    window.exec("Undo");
    assert_eq!(window.text(), "owle two\nthree\n");
    assert_eq!(agent.read("b.x")["text"], SOURCE);
}

#[test]
fn a_file_that_the_user_opens_during_a_query_stays_open_in_its_server() {
    let home = scripted::start("");
    scripted::assert_synchronized(&Window::open(&home, "a.x"));
    let mut agent = connect(&home);
    on(&home, "textDocument/definition", &json!({"wait": "gate"}));
    let at = json!({"path": "b.x", "line": 1, "symbol": "two"});
    let window = thread::scope(|scope| {
        let call = scope.spawn(|| agent.call("definition", &at));
        wait_text("textDocument/definition", || received(&home));
        let window = Window::open(&home, "b.x");
        window.exec("Lsp");
        fs::write(home.path().join("gate"), "").unwrap();
        assert_eq!(call.join().unwrap()["locations"], json!([]));
        window
    });
    window.replace(0..0, "typed ");
    scripted::assert_synchronized(&window);
}
