//! The diagnostics that `apex mcp` gives to an agent.

use std::{fs, thread};

use apex_tests::harness::agent::Agent;
use apex_tests::harness::{Home, Peer};
use serde_json::{Value, json};

use super::scripted::{self, on, publish, received, send};
use super::{Window, assert_contains, path, wait_text, write};

const CHANGE: &str = "textDocument/didChange";

fn start() -> (Home, Agent) {
    let home = scripted::start("");
    on(
        &home,
        "textDocument/didOpen",
        &json!({"send": [publish(&home, "opened")]}),
    );
    Window::open(&home, "a.x");
    let agent = Agent::start(home.command(&["mcp"]).current_dir(path(&home, "")));
    (home, agent)
}

#[track_caller]
fn assert_current(result: &Value, message: &str) {
    assert_eq!(result["diagnostics"][0]["message"], message, "{result}");
    assert_eq!(result["current"], true, "{result}");
}

#[test]
fn diagnostics_wait_for_the_report_on_an_edit_or_a_change_on_disk() {
    let (home, mut agent) = start();
    assert_current(&agent.call("diagnostics", &json!({})), "opened");

    on(
        &home,
        CHANGE,
        &json!({"wait": "gate", "send": [publish(&home, "edited")]}),
    );
    let edit = agent.prepare("a.x", "one", "uno");
    agent.edit(&[edit]);
    let mut peer = Peer::follow(&home);
    let count = peer.state().meta().execs.len();
    thread::scope(|scope| {
        let call = scope.spawn(|| agent.call("diagnostics", &json!({"path": "a.x"})));
        peer.wait(|peer| (peer.state().meta().execs.len() > count).then_some(()));
        fs::write(home.path().join("gate"), "").unwrap();
        assert_current(&call.join().unwrap(), "edited");
    });

    agent.call("save", &json!({"path": "a.x"}));
    on(
        &home,
        CHANGE,
        &json!({"send": [publish(&home, "reloaded")]}),
    );
    write(&home, "a.x", "formatted\nthree\n");
    assert_current(&agent.call("diagnostics", &json!({})), "reloaded");
    wait_text("formatted", || received(&home));
}

#[test]
fn a_diagnostic_has_its_source_and_code_everywhere() {
    let (home, mut agent) = start();
    let (window, mut published) = (Window::open(&home, "a.x"), publish(&home, "unused"));
    let item = &mut published["params"]["diagnostics"][0];
    (item["source"], item["code"]) = ("Ruff".into(), "F401".into());
    item["codeDescription"] = json!({"href": "https://example.org/F401"});
    send(&window, &[published]);
    let text = "unused [Ruff F401]";
    assert_current(&agent.call("diagnostics", &json!({})), text);
    assert_eq!(
        window.exec("Diagnostics"),
        format!("a.x:2:1: error: {text}\n")
    );
    window.move_after("thr");
    assert_contains(
        &window.exec("Hover"),
        &format!("{text}\nhttps://example.org/F401"),
    );
}

#[test]
fn diagnostics_say_what_no_server_has_confirmed() {
    let (home, mut agent) = start();
    let window = Window::open(&home, "a.x");
    send(&window, &[]);
    write(&home, "notes", "");
    Window::open(&home, "notes");
    window.replace(0..0, "unreported");
    let result = agent.call("diagnostics", &json!({}));
    assert_eq!(result["current"], false);
    assert_eq!(result["diagnostics"][0]["current"], false);
    assert_contains(&result["unconfirmed"][0].to_string(), "has not reported");
    assert_contains(&result["unconfirmed"][1].to_string(), "no language server");

    window.exec("Lsp stop");
    let result = agent.call("diagnostics", &json!({"path": "a.x"}));
    assert_contains(&result["unconfirmed"].to_string(), "has stopped");
    assert!(!home.ok(&["window", "ls"]).contains("+Errors"));
}
