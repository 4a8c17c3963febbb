//! A new user, who has configured, granted and trusted nothing.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;

use apex_tests::harness::home::{self, text};
use apex_tests::harness::{Home, Peer, Pty};
use serde_json::json;

use super::state;
use crate::e2e::{PUT, screen};

const F12: &str = "\x1b[24~";
const FORMAT: &str = "\x1b=";

/// Answers yes to the question that a command has caused.
#[track_caller]
pub(super) fn trust_for(ui: &mut Pty, command: &str) {
    ui.wait("the question and its keys", |screen| {
        screen.find(&format!("{command} is waiting"))?;
        screen.find("Alt-Shift-Y yes")
    });
    ui.keys("\x1bY");
}

pub(super) fn program(home: &Home, name: &str, body: &str) {
    let path = home.path().join("bin").join(name);
    fs::create_dir_all(path.parent().unwrap()).unwrap();
    fs::write(&path, format!("#!/bin/sh\n{body}\n")).unwrap();
    fs::set_permissions(path, fs::Permissions::from_mode(0o755)).unwrap();
}

pub(super) fn start(home: &Home, file: &str) -> Pty {
    let path = format!(
        "{}/bin:{}",
        text(home.path()),
        std::env::var("PATH").unwrap()
    );
    Pty::apex_of(home, &[file], |command| command.env("PATH", &path))
}

/// Puts a scripted server on the path, which like pyright finds definitions but does not format.
pub(super) fn install_server(home: &Home) {
    let body = format!("exec '{}' utf-16", super::lsp::SERVER);
    program(home, "pyright-langserver", &body);
    let capabilities = json!({"definitionProvider": true, "textDocumentSync": 2});
    let at = json!({"line": 0, "character": 4});
    let uri = format!("file://{}/shapes.py", text(&home.files()));
    let definition = json!({"uri": uri, "range": {"start": at, "end": at}});
    for (method, result) in [
        ("initialize", json!({"capabilities": capabilities})),
        ("textDocument.definition", definition),
    ] {
        let script = json!({"result": result}).to_string();
        fs::write(home.path().join(format!("{method}.json")), script).unwrap();
    }
}

#[test]
fn f12_and_one_answer_reach_a_definition_and_the_other_tools_need_nothing_more() {
    let home = Home::new();
    for tool in ["fmt", "git", "lsp", "tidy", "watch"] {
        home.install(tool);
    }
    install_server(&home);
    program(&home, "black", "tr -s ' '");
    home.file("main.py", b"import shapes\n\n\nshapes.area(2)\n");
    let shapes = home.file("shapes.py", b"def area(side):   pass\n");
    home.commit_files();

    let mut ui = start(&home, "main.py:4:8");
    ui.wait_for("shapes.area(2)");
    ui.keys(F12);
    trust_for(&mut ui, "Def");
    ui.wait_for("def area(side):   pass");
    let trusted = format!("trusted {}\n", text(&home.files()));
    assert_eq!(home.ok(&["trust", "--list"]), trusted);

    let mut peer = Peer::follow(&home);
    peer.wait(|peer| peer.state().meta().tool_of("Fmt").map(drop));
    ui.keys(FORMAT);
    ui.wait_for("def area(side): pass");
    // Git marks the line.
    ui.wait("a changed line", |screen| {
        let (_, y) = screen.find("def area")?;
        screen.row(y.into()).contains('~').then_some(())
    });

    ui.keys(&format!("\x1b[1;5Fx   =  1  {PUT}"));
    let untouched = "def area(side): pass\nx   =  1  ";
    peer.wait_buffer(&shapes, |buffer| {
        *buffer.text() == untouched.into() && !buffer.is_modified()
    });
    assert_eq!(fs::read_to_string(&shapes).unwrap(), untouched);
    // It ran on request only.
    assert_eq!(home.ok(&["tool", "log", "fmt"]).matches("runs ").count(), 1);

    home.wait_tool("watch", |tool| state(tool) == "running");
    home.file("shapes.py", b"changed  =  2");
    ui.wait_for("changed  =  2");

    home.ok(&["set", "language.python.format-on-save", "on"]);
    ui.keys("\x1bpFormatOnSave\ron\r");
    for tool in ["fmt", "tidy"] {
        let granted = format!("{tool}: granted\n");
        home.wait_tool(tool, |_| home.ok(&["tool", "grants"]).contains(&granted));
    }
    ui.keys(PUT);
    ui.wait_for("changed = 2");
    ui.keys("\x1bxFormatOnSave off\r");
    home.wait_tool("tidy", |tool| state(tool) == "waiting");
    let grants = home.ok(&["tool", "grants"]);
    assert!(grants.contains("fmt: granted what it needs"), "{grants}");
}

#[test]
fn a_refused_or_revoked_tool_stays_off_and_its_key_says_so() {
    let home = Home::new();
    for (tool, order) in [("fmt", "deny"), ("git", "revoke")] {
        home.install(tool);
        home.ok(&["tool", order, tool]);
    }
    home.ok(&["daemon", "stop"]);
    for tool in ["fmt", "git"] {
        home.wait_tool(tool, |tool| state(tool) == "denied");
    }
    home.file("a.txt", b"text\n");
    let mut ui = start(&home, "a.txt");
    ui.wait_for("text");
    ui.keys("\x1bj");
    ui.wait_for("git is denied; run Grant git");
}

#[test]
fn tools_run_on_a_server_that_limits_the_address_space() {
    let home = Home::new();
    let (apexd, plugins) = (home::program("apexd"), home.plugins());
    let script = r#"ulimit -v 4000000; exec "$0" --plugins "$1""#;
    let arguments = ["-c", script, text(&apexd), text(&plugins)];
    let _daemon = Home::start(home.program(Path::new("sh"), &arguments));
    let path = home.file("a.txt", b"");
    let mut ui = screen(&home, &path);
    for tool in ["tidy", "watch"] {
        home.add_tool(tool);
        home.wait_tool(tool, |tool| state(tool) == "running");
    }
    ui.keys(&format!("typed  {PUT}"));
    Peer::follow(&home).wait_buffer(&path, |buffer| {
        *buffer.text() == "typed\n".into() && !buffer.is_modified()
    });
    home.file("a.txt", b"reloaded\n");
    ui.wait_for("reloaded");
}
