//! Logging in to a server that has apex, through a real sshd.

mod environment;
mod forwarding;
mod reconnecting;

use std::fs;
use std::path::PathBuf;

use apex_tests::harness::home::text;
use apex_tests::harness::sshd::Sshd;
use apex_tests::harness::{Ended, Home, Peer, Pty};

use super::{EXIT, PUT, wait_end, wait_window};

const MASTERS: &str = "ControlMaster auto\nControlPath HOME/%n\nControlPersist 100";

struct Machines {
    sshd: Sshd,
    here: Home,
    there: Home,
    file: PathBuf,
}

impl Machines {
    /// In the client's `options`, `HOME` is the server's home.
    fn new(options: &str) -> Self {
        let (here, there) = (Home::new(), Home::new());
        let sshd = Sshd::start(&there, &options.replace("HOME", text(there.path())));
        sshd.on_login("export SHELL=/bin/bash");
        let file = there.file("a", b"");
        Self {
            sshd,
            here,
            there,
            file,
        }
    }

    /// Writes a file in the server's home.
    fn write(&self, name: &str, text: &str) {
        let path = self.there.path().join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
    }

    fn run(&self, arguments: &[&str]) -> Ended {
        let mut command = self.here.command(&["--ssh", Sshd::HOST]);
        let command = command.args(arguments).env("APEX_SSH", self.sshd.ssh());
        Ended::new(command.output().unwrap())
    }

    fn screen(&self) -> Pty {
        let pty = Pty::apex_of(&self.here, &["--ssh", Sshd::HOST, "files/a"], |command| {
            command.env("APEX_SSH", self.sshd.ssh());
        });
        wait_window(&pty, &self.file);
        pty
    }

    fn ssh(&self, arguments: &[&str]) -> bool {
        let mut ssh = self.here.program(&self.sshd.ssh(), arguments);
        let ssh = ssh.stdout(std::process::Stdio::null());
        let status = ssh.stderr(std::process::Stdio::null()).status();
        status.unwrap().success()
    }

    fn wait_text(&self, pty: &Pty, text: &str) {
        pty.wait_gone("offline");
        let mut peer = Peer::follow(&self.there);
        wait_end(&mut peer, &self.file, text);
        assert_eq!(peer.buffer(&self.file).unwrap().1.text().to_string(), text);
    }
}

#[test]
fn a_ui_switches_projects_without_another_login() {
    let machines = Machines::new("");
    machines.write("blog/.git/HEAD", "");
    machines.write("blog/notes", "of blog\n");
    let mut open = machines.there.command(&["open", "notes"]);
    let mut pty = machines.screen();
    let opened = open
        .current_dir(machines.there.path().join("blog"))
        .output();
    assert!(opened.unwrap().status.success());
    let count = machines.sshd.connection_count();

    pty.keys("here\x0bPblog");
    pty.wait_for("blog  in ");
    pty.keys("\rahead ");
    pty.wait_for("ahead of blog");
    pty.keys("\x0bP");
    pty.wait_for("1 unsaved");
    pty.keys("\r again");
    pty.wait_for("here again");
    assert_eq!(machines.sshd.connection_count(), count);
}

fn save_and_exit(mut ui: Pty) {
    ui.keys(PUT);
    ui.wait_gone("•");
    ui.keys(EXIT);
    ui.end();
}
