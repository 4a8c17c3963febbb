//! A UI on one file with one tool, and the disruptions that every tool must survive.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::os::unix::net::UnixStream;
use std::path::{Path, PathBuf};
use std::time::Duration;

use apex_core::ids::{Shard, ViewId, WindowId};
use apex_core::text::Span;
use rustix::process::{Signal, kill_process};

use super::artifacts::extensions;
use super::home::{Ended, Home, Patience, program, text};
use super::peer::Peer;
use super::proxy::Proxy;
use super::pty::Pty;

/// The leading UI of a session in which a tool runs. The tool must offer a command.
#[derive(Debug)]
pub struct Editor {
    /// The leading UI.
    pub ui: Pty,
    /// The file that each new UI opens.
    pub path: PathBuf,
    /// The user who owns the daemon and the files.
    pub home: Home,
    /// The user at the near end of ssh.
    client: Home,
    tool: String,
}

impl Editor {
    /// Installs and grants a tool, opens a file, and waits until the UI knows the tool's commands.
    #[must_use]
    pub fn open(home: Home, tool: &str, path: &Path) -> Self {
        home.add_tool(tool);
        let mut editor = Self {
            ui: Pty::apex(&home, &[text(path)]),
            path: path.to_owned(),
            home,
            client: Home::new(),
            tool: tool.to_owned(),
        };
        editor.wait_ready();
        editor
    }

    /// Runs `check` now, after a takeover, over ssh, after the tool was stopped and started, and
    /// after it was killed with its daemon. The second argument counts the rounds from 0.
    pub fn through_disruptions(&mut self, mut check: impl FnMut(&mut Self, usize)) {
        check(self, 0);
        self.take_over();
        check(self, 1);
        self.take_over_by_ssh();
        check(self, 2);
        self.restart_tool();
        check(self, 3);
        self.kill_daemon();
        check(self, 4);
    }

    /// Replaces the UI with a new one, which attaches before the old one is killed.
    pub fn take_over(&mut self) {
        self.replace_ui(|editor| Pty::apex(&editor.home, &[text(&editor.path)]));
    }

    /// Like [`Self::take_over`], over a link with a round trip of 200 ms. Call it only once.
    pub fn take_over_slowly(&mut self) {
        let proxy = Proxy::slow(&self.home, Duration::from_millis(200));
        self.replace_ui(|editor| {
            Pty::apex_of(&editor.home, &[text(&editor.path)], |ui| {
                ui.env("APEX_RUNTIME_DIR", proxy.runtime());
            })
        });
    }

    /// Like [`Self::take_over`], from another user through a stand-in for ssh.
    pub fn take_over_by_ssh(&mut self) {
        let mut script = "#!/bin/sh\n[ \"$1\" = -G ] && exit\nfor last; do :; done\n".to_owned();
        for (name, value) in self.home.environment() {
            script += &format!("export {name}='{}'\n", value.display());
        }
        script += &format!(
            "unset APEX_SSH\nPATH='{}':$PATH\ncd\nexec sh -c \"$last\"\n",
            program("apex").with_file_name("").display()
        );
        let ssh = self.client.file("ssh", script.as_bytes());
        fs::set_permissions(&ssh, fs::Permissions::from_mode(0o700)).unwrap();
        self.replace_ui(|editor| {
            let arguments = ["--ssh", "there", text(&editor.path)];
            Pty::apex_of(&editor.client, &arguments, |ui| ui.env("APEX_SSH", &ssh))
        });
    }

    /// Ends the tool's instance and starts a new one, under the same UI.
    pub fn restart_tool(&mut self) {
        let end = extensions(&self.tool).last().unwrap();
        fs::remove_file(self.home.plugins().join(format!("{}.{end}", self.tool))).unwrap();
        Peer::follow(&self.home).wait(|peer| (!self.has_commands(peer)).then_some(()));
        self.home.install(&self.tool);
        self.sync();
    }

    /// Kills the UI and the daemon, and with it the tool. Then starts a new UI.
    pub fn kill_daemon(&mut self) {
        self.sync();
        self.ui.signal(Signal::KILL);
        let daemon = super::processes::listener(&self.home.socket()).unwrap();
        kill_process(daemon, Signal::KILL).unwrap();
        let patience = Patience::new();
        while UnixStream::connect(self.home.socket()).is_ok() {
            patience.check(|| "the killed daemon still listens".into());
        }
        self.ui = Pty::apex(&self.home, &[text(&self.path)]);
        self.wait_ready();
    }

    /// Enters a command in the UI's command line.
    pub fn command(&mut self, line: &str) {
        self.ui.keys(&format!("\x1b[19~{line}\r"));
    }

    /// Runs `apex window` on the file's window.
    pub fn window(&self, arguments: &[&str]) -> Ended {
        let window = Peer::follow(&self.home).wait(|peer| self.window_id(peer));
        let number = window.raw().to_string();
        self.home
            .run(&[&["window", "-w", &number], arguments].concat())
    }

    /// Waits for a selection in the file's window.
    #[track_caller]
    pub fn wait_selection(&self, at: Span) {
        Peer::follow(&self.home).wait(|peer| {
            let view = ViewId::Body(self.window_id(peer)?);
            (peer.buffer(&self.path)?.1.view(view)?.dot == at).then_some(())
        });
    }

    fn window_id(&self, peer: &Peer) -> Option<WindowId> {
        let (_, buffer) = peer.buffer(&self.path)?;
        buffer.views().find_map(|(view, _)| view.window())
    }

    /// Waits until the tool offers its commands and the UI has received all earlier entries.
    pub fn sync(&mut self) {
        Peer::follow(&self.home).wait(|peer| self.has_commands(peer).then_some(()));
        self.ui.catch_up(&self.home);
    }

    fn replace_ui(&mut self, start: impl FnOnce(&Self) -> Pty) {
        let mut peer = Peer::follow(&self.home);
        let newcomer = peer.state().meta().next_attachment();
        let ui = start(self);
        peer.wait(|peer| {
            peer.leader(Shard::Layout)
                .filter(|leader| *leader >= newcomer)
        });
        self.ui = ui;
        self.wait_ready();
    }

    fn wait_ready(&mut self) {
        let name = self.path.file_name().unwrap();
        self.ui.wait_tag(&name.display().to_string());
        self.sync();
    }

    fn has_commands(&self, peer: &Peer) -> bool {
        let meta = peer.state().meta();
        let keys = meta.settings.keys();
        keys.filter_map(|key| key.strip_prefix("command."))
            .any(|word| meta.tool_of(word) == Some(self.tool.as_str()))
    }
}
