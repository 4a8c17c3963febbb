//! Code that was written for WASI, and not for apex.

mod asking;
mod concurrent;
mod engine;
mod network;
mod ordinary;
mod programs;

use std::fs;

use apex_tests::harness::Home;

/// Installs and grants a test tool, with one text of its manifest replaced.
fn add_changed(home: &Home, tool: &str, old: &str, new: &str) {
    home.install(tool);
    let path = home.plugins().join(format!("{tool}.toml"));
    let manifest = fs::read_to_string(&path).unwrap();
    assert!(manifest.contains(old));
    fs::write(path, manifest.replace(old, new)).unwrap();
    home.ok(&["tool", "grant", tool]);
}

/// Returns the output of a command in a file's window, followed by its error.
fn exec(home: &Home, file: &str, line: &str) -> String {
    let window = home.wait_window_id(file);
    let ended = home.run(&["window", "-w", &window, "exec", "--wait", line]);
    (ended.text() + &ended.stderr).trim().into()
}

#[track_caller]
fn assert_has(text: &str, words: &str) {
    assert!(text.contains(words), "no {words:?} in {text:?}");
}
