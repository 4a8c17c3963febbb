//! Logging in to a server that has apex, through a real sshd.

mod environment;
mod reconnecting;

use std::fs;
use std::path::PathBuf;

use apex_tests::harness::home::text;
use apex_tests::harness::sshd::Sshd;
use apex_tests::harness::{Ended, Home, Pty};

use super::wait_window;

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
}
