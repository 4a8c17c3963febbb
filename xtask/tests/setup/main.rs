//! Tests of installation and set-up. They reuse the programs and tools that are already built.
#![expect(clippy::unwrap_used, reason = "a failed step fails the test")]

mod bundled;
mod doctor;
mod install;
mod outside;
mod packages;
mod release;
mod user;

use std::ffi::OsStr;
use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::process::Command;

use apex_tests::harness::{Ended, Home};

/// The bundled components.
const TOOLS: [&str; 12] = [
    "agent", "debug", "find", "fmt", "git", "lsp", "syntax", "task", "test", "tidy", "tree",
    "watch",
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

/// Returns a temporary directory that other users can enter.
fn scratch() -> Home {
    let scratch = Home::new();
    fs::set_permissions(scratch.path(), Permissions::from_mode(0o755)).unwrap();
    scratch
}

#[expect(clippy::disallowed_methods, reason = "builds need the real home")]
fn command(program: impl AsRef<OsStr>) -> Command {
    let mut command = Command::new(program);
    // Installers must not fill the user's own cache.
    command.env("APEX_SKIP_COMPILE", "1");
    // xtask sets it for the test runner. Build scripts watch it, so cargo would rebuild everything.
    command.env_remove("RUSTC_BOOTSTRAP");
    command
}

/// Returns the sorted relative paths of all files below a directory.
fn files_in(directory: &Path) -> Vec<String> {
    let found = succeed(
        command("find")
            .arg(directory)
            .args(["-type", "f", "-printf", "%P\n"]),
    );
    let mut files: Vec<String> = found.lines().map(String::from).collect();
    files.sort();
    files
}

/// Returns the files that an installation has for the Rust tools in `plugins/`.
fn bundled_files() -> Vec<String> {
    let sources = files_in(&root().join("plugins"));
    let tools = sources
        .iter()
        .filter_map(|path| path.strip_suffix("/Cargo.toml"));
    let libraries = ["formatting", "lexer", "runners", "sdk"];
    let tools = tools.filter(|tool| !tool.contains('/') && !libraries.contains(tool));
    tools
        .flat_map(|tool| match tool {
            "script" => vec!["script.engine".to_owned()],
            _ => vec![format!("{tool}.toml"), format!("{tool}.wasm")],
        })
        .collect()
}
