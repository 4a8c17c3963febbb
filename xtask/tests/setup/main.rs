//! Tests of installation and set-up. They reuse the programs and tools that are already built.
#![expect(clippy::unwrap_used, reason = "a failed step fails the test")]

mod doctor;
mod install;
mod packages;
mod user;

use std::path::{Path, PathBuf};
use std::process::Command;

use apex_tests::harness::Ended;

/// The bundled components.
const TOOLS: [&str; 8] = [
    "find", "fmt", "git", "lsp", "syntax", "tidy", "tree", "watch",
];

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR"))
        .parent()
        .unwrap()
        .into()
}

/// Runs a command that must succeed, and returns its standard output.
#[track_caller]
fn succeed(command: &mut Command) -> String {
    let ended = Ended::new(command.output().unwrap());
    assert_eq!(
        ended.code,
        Some(0),
        "{command:?}\n{}{}",
        ended.text(),
        ended.stderr
    );
    ended.text()
}

/// Runs a command that must fail with `message` in its standard error.
#[track_caller]
fn fail(command: &mut Command, message: &str) {
    let ended = Ended::new(command.output().unwrap());
    assert_eq!(ended.code, Some(1), "{command:?}\n{}", ended.stderr);
    assert!(ended.stderr.contains(message), "{}", ended.stderr);
}
