//! An adapter of the user's, and the parts of the protocol that the built-in ones rarely use.

use std::io::{BufRead, BufReader};
use std::process::Stdio;

use apex_tests::harness::running;

use super::{CONSOLE, CONTINUE, DEBUG, Project, RESTART, STOP};
use crate::tools::runnable;

const ADAPTER: (&str, &str) = ("toy_adapter.py", include_str!("toy_adapter.py"));
const CONFIG: &str = include_str!("../../../../plugins/debug/fixtures/config-1.toml");
const QUESTION: &str = "\x1bZ";

#[test]
fn an_adapter_is_added_and_its_threads_stop_one_at_a_time() {
    let mut project = Project::new(&["python"], &[("a.toy", "toy\n"), ADAPTER]);
    runnable::configure(&project.editor.home, "debug", CONFIG);
    project.keys(&[DEBUG]);
    project.read("+Debug", "launch in files");
    project.see_stop("two generated");
    project.read("+Stack", "Second running");

    project.keys(&[CONSOLE, "nes"]);
    project.see("variable");
    project.keys(&["\t\r"]);
    project.read("+Variables", "deep = needle");
    project.keys(&["later\r"]);
    project.read("+Variables", "state = new");

    project.keys(&["spawn\r"]);
    project.read("+Debug", "caused by Inner: the cause\nOuter");
    assert!(project.read("+Stack", "Third running").contains("in1"));
    project.keys(&[CONTINUE]);
    assert!(project.read("+Stack", "in2").contains("First running"));
    project.keys(&[STOP]);
    project.wait_no_process();
    assert!(project.editor.home.files().join("cleaned").exists());
}

#[test]
fn variables_that_are_late_or_unreadable_do_not_look_absent() {
    let mut project = Project::new(&["python"], &[("a.toy", "toy\n"), ADAPTER]);
    runnable::configure(&project.editor.home, "debug", CONFIG);
    project.keys(&[DEBUG]);
    project.read("+Variables", "state = old");

    project.run("DebugConsole ignore variables");
    project.read("+Variables", "loading…");

    project.run("DebugConsole refuse variables");
    let rows = project.read("+Variables", "the adapter refused `variables`");
    assert!(
        !rows.contains("loading") && !rows.contains("state"),
        "{rows}"
    );

    project.run("DebugConsole refuse stackTrace");
    for panel in ["+Variables", "+Stack"] {
        project.read(panel, "cannot read the stack: the adapter refused");
    }
}

#[test]
fn an_address_is_named_and_allowed_before_anything_connects_to_it() {
    let mut project = Project::new(&["python"], &[("a.py", ""), ADAPTER]);
    let python = running::directory("python").join("bin/python");
    let mut server = project.editor.home.program(&python, &[ADAPTER.0, "listen"]);
    let mut server = server.stdout(Stdio::piped()).spawn().unwrap();
    let mut port = String::new();
    let mut output = BufReader::new(server.stdout.take().unwrap());
    output.read_line(&mut port).unwrap();
    let address = format!("127.0.0.1:{}", port.trim());
    let launch = format!(
        r#"{{"configurations": [{{"name": "Far", "type": "debugpy", "request": "attach",
            "connect": {{"host": "127.0.0.1", "port": {port}}}}}]}}"#
    );
    std::fs::create_dir(project.editor.home.files().join(".vscode")).unwrap();
    project
        .editor
        .home
        .file(".vscode/launch.json", launch.as_bytes());

    // The server takes only one connection, so each refusal is shown to have made none.
    let refused = project.editor.window(&["exec", "--wait", "Debug Far"]);
    assert!(refused.stderr.contains(&format!("--connect {address}")));
    for (choice, outcome) in [(1, "did not connect"), (2, "attach None")] {
        project.keys(&[DEBUG]);
        project.see(&format!("{address}? "));
        project.keys(&[QUESTION]);
        project.editor.ui.choose(choice);
        project.read("+Debug", outcome);
    }
    project.read("+Stack", "in1");
    project.keys(&[RESTART]);
    assert!(server.wait().unwrap().success());
    project.read("+Debug", &format!("cannot connect to {address}"));
}
