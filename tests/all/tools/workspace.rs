//! A repository with a window on `a.txt` and one tool, driven by `apex window exec`.

use std::fs;
use std::path::PathBuf;
use std::process::Command;

use apex_tests::harness::home::{Patience, text};
use apex_tests::harness::{Home, Peer, Pty};

use crate::e2e::screen;

pub(super) struct Workspace {
    pub(super) ui: Option<Pty>,
    pub(super) home: Home,
    pub(super) window: String,
}

impl Workspace {
    pub(super) fn new(tool: &str, has_ui: bool) -> Self {
        let command = if tool == "find" { "Apply" } else { "Call" };
        Self::with_tool(has_ui, command, |home| home.add_tool(tool))
    }

    /// Waits for a command of the tool that `add` installs.
    pub(super) fn with_tool(has_ui: bool, command: &str, add: impl FnOnce(&Home)) -> Self {
        let mut workspace = Self {
            ui: None,
            home: Home::new(),
            window: String::new(),
        };
        workspace.write(".git/config", "one secret\n");
        let path = workspace.write("a.txt", "one\n");
        workspace.open("a.txt");
        workspace.ui = has_ui.then(|| screen(&workspace.home, &path));
        add(&workspace.home);
        workspace
            .peer()
            .wait(|peer| peer.state().meta().tool_of(command).map(drop));
        workspace
    }

    pub(super) fn peer(&self) -> Peer {
        Peer::follow(&self.home)
    }

    pub(super) fn path(&self, name: &str) -> PathBuf {
        self.home.files().join(name)
    }

    pub(super) fn write(&self, name: &str, bytes: impl AsRef<[u8]>) -> PathBuf {
        fs::create_dir_all(self.path(name).parent().unwrap()).unwrap();
        self.home.file(name, bytes.as_ref())
    }

    pub(super) fn on_disk(&self, name: &str) -> String {
        fs::read_to_string(self.path(name)).unwrap()
    }

    pub(super) fn text(&self, name: &str) -> String {
        self.peer()
            .buffer(&self.path(name))
            .unwrap()
            .1
            .text()
            .to_string()
    }

    pub(super) fn open(&mut self, name: &str) {
        self.home.ok(&["open", name]);
        self.switch(name);
    }

    /// Waits for a buffer's window, and runs later commands there.
    pub(super) fn switch(&mut self, name: &str) {
        let window = self.peer().wait(|peer| {
            peer.state()
                .windows_of(peer.buffer(&self.path(name))?.0)
                .next()
        });
        self.window = window.to_string();
    }

    pub(super) fn command(&self, command: &str) -> Command {
        self.home
            .command(&["window", "-w", &self.window, "exec", command])
    }

    /// Returns the output and the error message of a command that must fail.
    #[track_caller]
    pub(super) fn fails(&self, command: &str) -> String {
        let output = self.command(command).output().unwrap();
        assert_eq!(output.status.code(), Some(1), "{command}: {output:?}");
        String::from_utf8([output.stdout, output.stderr].concat()).unwrap()
    }

    #[track_caller]
    pub(super) fn ok(&self, command: &str) -> String {
        self.home
            .ok(&["window", "-w", &self.window, "exec", command])
    }

    /// Makes the tool `caller` make a call. `@` stands for the project root.
    #[track_caller]
    pub(super) fn call(&self, call: &str) -> String {
        let root = self.home.files();
        self.ok(&format!("Call {}", call.replace('@', text(&root))))
            .replace(text(&root), "@")
    }

    #[track_caller]
    pub(super) fn check(&self, calls: &[(&str, &str)]) {
        for (call, expected) in calls {
            assert_eq!(self.call(call), *expected, "{call}");
        }
    }

    #[track_caller]
    pub(super) fn wait_event(&self, event: &str) {
        let patience = Patience::new();
        while !self.call("events").contains(event) {
            patience.check(|| format!("no {event:?} in {}", self.call("events")));
        }
    }
}
