//! The `lsp` tool, with real language servers and with a scripted one.

mod agents;
mod catalogue;
mod edits;
mod faults;
mod ignored;
mod incomplete;
mod interactive;
mod moves;
mod oddities;
mod protocol;
mod queries;
mod reading;
mod real;
mod requests;
mod scripted;
mod servers;
mod unconfigured;

use std::ffi::OsString;
use std::fs;
use std::path::{Path, PathBuf};

use apex_core::text::Span;
use apex_tests::harness::home::{Patience, text};
use apex_tests::harness::servers::{configure, environment};
use apex_tests::harness::{Ended, Home, Peer};

/// The language server that tests control.
pub(super) const SERVER: &str = env!("CARGO_BIN_EXE_scripted_server");
/// URIs must escape this name.
const PROJECT: &str = "my prøject";

fn path(home: &Home, name: &str) -> PathBuf {
    home.files().join(PROJECT).join(name)
}

fn write(home: &Home, name: &str, contents: &str) {
    fs::create_dir_all(path(home, name).parent().unwrap()).unwrap();
    fs::write(path(home, name), contents).unwrap();
}

/// Returns a user with a trusted project and a session in which the tool runs.
fn start(config: &str, files: &[(&str, &str)]) -> Home {
    start_with(environment(), config, files)
}

fn start_with(variables: Vec<(&str, OsString)>, config: &str, files: &[(&str, &str)]) -> Home {
    let home = Home::new();
    fs::create_dir_all(path(&home, ".jj")).unwrap();
    for (name, contents) in files {
        write(&home, name, contents);
    }
    configure(&home, config);
    let mut create = home.command(&["new", "main"]);
    create.envs(variables).env("PROJECT_VARIABLE", "inherited");
    assert!(create.output().unwrap().status.success());
    home.ok(&["trust", text(&path(&home, ""))]);
    home.add_tool("lsp");
    Peer::follow(&home).wait(|peer| peer.state().meta().tool_of("Type").map(drop));
    home
}

/// Polls until the text contains `expected`, and returns it.
#[track_caller]
fn wait_text(expected: &str, read: impl Fn() -> String) -> String {
    let patience = Patience::new();
    loop {
        let found = read();
        if found.contains(expected) {
            return found;
        }
        patience.check(|| format!("no {expected:?} in {found}"));
    }
}

#[track_caller]
fn assert_contains(found: &str, expected: &str) {
    assert!(found.contains(expected), "no {expected:?} in {found}");
}

/// A file's window, as a script uses it.
struct Window<'a> {
    home: &'a Home,
    path: PathBuf,
    id: String,
}

impl<'a> Window<'a> {
    fn open(home: &'a Home, name: &str) -> Self {
        let path = path(home, name);
        home.ok(&["open", text(&path)]);
        let id = home.window_id(text(&path));
        Peer::follow(home).wait_buffer(&path, |buffer| buffer.saved().is_some());
        Self { home, id, path }
    }

    fn run(&self, command: &str) -> Ended {
        self.home.run(&["window", "-w", &self.id, "exec", command])
    }

    /// Returns a command's output, with paths relative to the project.
    #[track_caller]
    fn exec(&self, command: &str) -> String {
        let ended = self.run(command);
        assert_eq!(
            ended.code,
            Some(0),
            "{command}: {}{}",
            ended.stderr,
            self.logs()
        );
        ended.text().replace(text(&path(self.home, "")), "")
    }

    #[track_caller]
    fn fails(&self, command: &str, expected: &str) {
        let ended = self.run(command);
        assert_ne!(ended.code, Some(0), "{command}: {}", ended.text());
        assert!(
            ended.stderr.contains(expected),
            "no {expected:?} in {}{}",
            ended.stderr,
            self.logs()
        );
    }

    /// Returns the output of a command that fails because its list is incomplete.
    #[track_caller]
    fn incomplete(&self, command: &str, reason: &str) -> String {
        let ended = self.run(command);
        assert_eq!(ended.code, Some(1), "{command}: {}", ended.text());
        assert_contains(&ended.stderr, reason);
        ended.text().replace(text(&path(self.home, "")), "")
    }

    /// Checks that the servers have sent nothing that the tool could not read or answer.
    #[track_caller]
    fn assert_understood(&self) {
        let log = self.exec("Lsp log");
        for complaint in [" is not supported\n", "sent an invalid", "sent invalid"] {
            assert!(!log.contains(complaint), "{complaint:?} in {log}");
        }
    }

    fn logs(&self) -> String {
        self.run("Lsp log").text() + &self.home.run(&["tool", "log", "lsp"]).text()
    }

    fn text(&self) -> String {
        self.home.ok(&["cat", text(&self.path)])
    }

    /// Puts the cursor after the last occurrence of `before`.
    fn move_after(&self, before: &str) {
        let text = self.text();
        let offset = text[..text.rfind(before).unwrap() + before.len()]
            .chars()
            .count();
        self.home
            .ok(&["window", "-w", &self.id, "select", &format!("#{offset}")]);
    }

    fn replace(&self, range: std::ops::Range<u64>, new: &str) {
        let mut peer = Peer::follow(self.home);
        peer.wait_buffer(&self.path, |_| true);
        peer.edit(
            &self.path,
            Span {
                q0: range.start,
                q1: range.end,
            },
            new,
        )
        .unwrap();
    }
}

fn on_disk(path: &Path) -> String {
    fs::read_to_string(path).unwrap()
}
