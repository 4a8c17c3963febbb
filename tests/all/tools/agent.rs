//! The `agent` tool, against a scripted agent on the protocol's official SDK.

mod conversation;
mod files;
mod reading;
mod real;
mod starting;
mod turns;

use std::fs;

use apex_tests::harness::home::{Patience, toolchains};
use apex_tests::harness::{Editor, Home, Peer};

use crate::e2e::{PUT, TO_END};

const AGENT: &str = "\x1bA";
const QUESTION: &str = "\x1bZ";
const ESCAPE: &str = "\x1b[27u";
const TEXT: &str = "one\ntwo\nthree\nfour\nfive\n";

/// A trusted project in which `a.txt` is open.
struct Project(Editor);

impl Project {
    fn new() -> Self {
        let project = Self::untrusted("");
        project.0.home.ok(&["trust"]);
        project
    }

    fn untrusted(flag: &str) -> Self {
        let home = Home::new();
        configure(&home, flag);
        let path = home.file("a.txt", TEXT.as_bytes());
        home.commit_files();
        Self(Editor::open(home, "agent", &path))
    }

    /// Runs a command as a script, and returns its output or its error.
    fn exec(&self, command: &str) -> Result<String, String> {
        let ended = self.0.window(&["exec", command]);
        if ended.code == Some(0) {
            Ok(ended.text())
        } else {
            Err(ended.stderr)
        }
    }

    fn ask(&self, steps: &str) {
        self.exec(&format!("Agent ask {steps}")).unwrap();
    }

    /// Waits for words in the transcript, and returns it without the notes about a slow start,
    /// which depend on the machine's load.
    #[track_caller]
    fn hear(&self, words: &str) -> String {
        let without_notes = |text: &str| {
            let lines = text.split_inclusive('\n');
            String::from_iter(lines.filter(|it| !it.starts_with("No answer yet. ")))
        };
        without_notes(&self.wait_until("+Agent", |text| without_notes(text).contains(words)))
    }

    #[track_caller]
    fn wait_text(&self, name: &str, expected: &str) {
        self.wait_until(name, |text| text == expected);
    }

    #[track_caller]
    fn wait_until(&self, name: &str, is_so: impl Fn(&str) -> bool) -> String {
        let path = self.0.home.files().join(name);
        let text = |peer: &Peer| Some(peer.buffer(&path)?.1.text().to_string());
        Peer::follow(&self.0.home).wait(|peer| text(peer).filter(|it| is_so(it)))
    }

    /// Ends the agent's step `wait NAME`.
    fn release(&self, name: &str) {
        fs::write(self.0.home.files().with_file_name(name), "").unwrap();
    }

    fn sh(&self, script: &str) -> String {
        let mut shell = self.0.home.program("/bin/sh".as_ref(), &["-ec", script]);
        let output = shell.output().unwrap();
        assert!(output.status.success(), "{output:?}");
        String::from_utf8(output.stdout).unwrap()
    }
}

/// Makes the scripted agent the default one.
pub(super) fn configure(home: &Home, flag: &str) {
    let python = toolchains().join("mcp/bin/python");
    let script = concat!(env!("CARGO_MANIFEST_DIR"), "/all/tools/agent/scripted.py");
    let table = format!("agent.bot.command = [{python:?}, {script:?}, {flag:?}]");
    super::runnable::configure(home, "agent", &table);
}
