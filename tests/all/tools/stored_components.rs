//! Installed components that were built for an earlier interface.

use std::fs;

use apex_tests::harness::Home;
use apex_tests::harness::home::built;

use super::hostile_services::workspace;
use super::workspace::Workspace;
use super::{note, state};

/// Returns a test tool as if it had been built for the interface with this minor version.
fn for_interface(tool: &str, minor: u8) -> Vec<u8> {
    let mut bytes = built(tool, "wasm");
    for index in 0..bytes.len() {
        if bytes[index..].starts_with(b"@1.6.0") {
            bytes[index + 3] = b'0' + minor;
        }
    }
    bytes
}

fn replace(home: &Home, tool: &str, bytes: &[u8]) {
    fs::write(home.plugins().join(format!("{tool}.wasm")), bytes).unwrap();
    home.ok(&["tool", "grant", tool]);
}

/// Waits until a tool with a valid grant is refused, with the upgrade step.
#[track_caller]
pub(crate) fn wait_refused(home: &Home, tool: &str) {
    let tool = home.wait_tool(tool, |tool| note(tool).contains("would miss events"));
    assert!(note(&tool).contains("`apex tool sdk`"), "{tool:#}");
    assert_eq!(state(&tool), "invalid");
}

#[test]
fn one_that_follows_no_events_runs() {
    let w = Workspace::with_tool(false, "Try", |home| {
        home.install("ordinary");
        replace(home, "ordinary", &for_interface("ordinary", 4));
    });
    assert_eq!(w.ok("Try count default").trim(), "1 b count");
}

#[test]
fn a_follower_is_refused_and_has_its_data_once_it_is_built_again() {
    let w = workspace(&[]);
    w.check(&[("services,store,-,word,kept", "ok")]);
    w.home.ok(&["tool", "revoke", "caller"]);

    replace(&w.home, "caller", &for_interface("caller", 4));
    wait_refused(&w.home, "caller");

    replace(&w.home, "caller", &built("caller", "wasm"));
    w.home.wait_tool("caller", |tool| state(tool) == "running");
    w.check(&[("services,load,-,word", "kept")]);
}

#[test]
fn a_follower_for_interface_1_5_runs() {
    let w = workspace(&[]);
    w.home.ok(&["tool", "revoke", "caller"]);
    replace(&w.home, "caller", &for_interface("caller", 5));
    w.home.wait_tool("caller", |tool| state(tool) == "running");
    w.check(&[
        ("services,store,-,word,kept", "ok"),
        ("services,load,-,word", "kept"),
    ]);
}
