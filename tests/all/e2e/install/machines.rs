//! A user, a server without apex behind a real sshd, and the archives to send there.

use std::env;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Child, Command};
use std::sync::OnceLock;

use apex_tests::harness::home::{Patience, built, program, target, text};
use apex_tests::harness::sshd::Sshd;
use apex_tests::harness::{Ended, Home, Pty};

pub(super) const VERSION: &str = env!("CARGO_PKG_VERSION");
pub(super) const INSTALL: &[&str] = &["remote", "install"];
/// Lists the hashes of the files in the working directory.
pub(super) const REHASH: &str =
    "find * -type f ! -name SHA256SUMS | sort | xargs sha256sum >SHA256SUMS";

pub(super) struct Machines {
    pub(super) sshd: Sshd,
    pub(super) here: Home,
    pub(super) there: Home,
    pub(super) archives: PathBuf,
}

impl Machines {
    pub(super) fn new() -> Self {
        let there = Home::new();
        let machines = Self {
            sshd: Sshd::start(&there, ""),
            here: Home::new(),
            archives: archives(&there).to_owned(),
            there,
        };
        fs::create_dir(machines.path("first")).unwrap();
        machines.on_login("");
        machines
    }

    /// Returns a path in the server's home.
    pub(super) fn path(&self, name: &str) -> PathBuf {
        self.there.path().join(name)
    }

    /// Runs shell commands at each login, with `~/first` at the start of `PATH`.
    pub(super) fn on_login(&self, script: &str) {
        self.sshd.on_login(&format!(
            "echo >>logins; PATH=$HOME/first:/usr/bin:/bin; SHELL=/bin/sh\n{script}"
        ));
    }

    pub(super) fn login_count(&self) -> usize {
        fs::read(self.path("logins")).unwrap().len()
    }

    pub(super) fn add_program(&self, name: &str, script: &str) {
        fs::write(
            self.path("first").join(name),
            format!("#!/bin/sh\n{script}\n"),
        )
        .unwrap();
        sh(&self.there, "chmod +x ~/first/*");
    }

    /// Puts the tested apex on the server's `PATH`, where it claims another version.
    pub(super) fn add_apex(&self, version: &str) {
        let apex = program("apex");
        let claim = format!("[ $1 = --version ] && exec echo apex {version}");
        self.add_program("apex", &format!("{claim}\nexec '{}' \"$@\"", text(&apex)));
    }

    /// Makes uploads wait after their first megabyte, until `~/hold` is deleted.
    pub(super) fn hold_uploads(&self) {
        sh(&self.there, "mkdir ~/hold");
        self.add_program(
            "head",
            "PATH=/usr/bin:/bin; [ $2 = 1 ] && exec head -c 1\n\
             head -c 1000000; touch ~/hold/$$ 2>/dev/null\n\
             while [ -d ~/hold ]; do sleep 0.05; done; exec head -c $(($2 - 1000000))",
        );
    }

    pub(super) fn wait_held(&self, count: usize) {
        let patience = Patience::new();
        while fs::read_dir(self.path("hold")).unwrap().count() < count {
            patience.check(|| "the upload did not start".into());
        }
    }

    pub(super) fn release_uploads(&self) {
        fs::remove_dir_all(self.path("hold")).unwrap();
    }

    /// Switches to a copy of the archive, whose files a script changes.
    pub(super) fn repack(&mut self, script: &str) {
        let name = archive_name();
        let unpack = format!("tar -xzf '{}'", text(&self.archives.join(&name)));
        sh(
            &self.here,
            &format!("{unpack}; cd apex-{VERSION}; {script}; {}", pack()),
        );
        self.archives = self.here.files();
    }

    fn command(&self, arguments: &[&str]) -> Command {
        let mut command = self
            .here
            .command(&[&["--ssh", Sshd::HOST], arguments].concat());
        command.env("APEX_SSH", self.sshd.ssh());
        command.env("APEX_ARCHIVES", &self.archives);
        command
    }

    pub(super) fn spawn(&self, arguments: &[&str]) -> Child {
        self.command(arguments).spawn().unwrap()
    }

    #[track_caller]
    pub(super) fn ok(&self, arguments: &[&str]) -> String {
        finish(self.spawn(arguments), 0, "").text()
    }

    #[track_caller]
    pub(super) fn expect(&self, arguments: &[&str], code: i32, message: &str) {
        finish(self.spawn(arguments), code, message);
    }

    pub(super) fn screen(&self, arguments: &[&str]) -> Pty {
        let arguments = [&["--ssh", Sshd::HOST], arguments].concat();
        Pty::apex_of(&self.here, &arguments, |command| {
            command.env("APEX_SSH", self.sshd.ssh());
            command.env("APEX_ARCHIVES", &self.archives);
        })
    }

    /// Counts the entries of `~/.apex-remote` whose names start like this.
    pub(super) fn count(&self, start: &str) -> usize {
        let entries = fs::read_dir(self.path(".apex-remote")).unwrap();
        let names = entries.map(|entry| entry.unwrap().file_name());
        names
            .filter(|it| it.to_string_lossy().starts_with(start))
            .count()
    }

    pub(super) fn current(&self) -> PathBuf {
        self.path(".apex-remote/current").canonicalize().unwrap()
    }

    /// Returns the directory that the server's daemon runs from.
    pub(super) fn daemon_directory(&self) -> PathBuf {
        let status = self.there.json(&["status", "--json"]);
        let program = fs::read_link(format!("/proc/{}/exe", status["process"])).unwrap();
        program.parent().unwrap().to_owned()
    }
}

/// Waits for a program, and checks its exit code and a part of its standard error.
#[track_caller]
pub(super) fn finish(child: Child, code: i32, message: &str) -> Ended {
    let ended = Ended::new(child.wait_with_output().unwrap());
    assert_eq!(ended.code, Some(code), "{}", ended.stderr);
    assert!(ended.stderr.contains(message), "{}", ended.stderr);
    ended
}

#[track_caller]
pub(super) fn sh(home: &Home, script: &str) {
    let mut command = home.program(Path::new("sh"), &["-ec", script]);
    finish(command.spawn().unwrap(), 0, "");
}

pub(super) fn archive_name() -> String {
    format!("apex-{VERSION}-{}-linux-static.tar.gz", env::consts::ARCH)
}

/// Returns the commands that replace the working directory with its archive.
fn pack() -> String {
    let name = archive_name();
    format!("cd ..; tar -cf - apex-{VERSION} | gzip -1 >{name}; rm -r apex-{VERSION}")
}

/// Returns `$APEX_ARCHIVES`, or else a directory with an archive of the tested programs.
fn archives(home: &Home) -> &'static Path {
    static DIRECTORY: OnceLock<PathBuf> = OnceLock::new();
    DIRECTORY.get_or_init(|| {
        if let Some(directory) = env::var_os("APEX_ARCHIVES") {
            return fs::canonicalize(directory).unwrap();
        }
        let directory = target().join("test-archives");
        let tree = directory.join(format!("apex-{VERSION}"));
        fs::create_dir_all(tree.join("plugins")).unwrap();
        for end in ["toml", "wasm"] {
            fs::write(
                tree.join(format!("plugins/syntax.{end}")),
                built("syntax", end),
            )
            .unwrap();
        }
        let enter = format!("cd '{}'", text(&tree));
        for name in ["apex", "apexd"] {
            sh(
                home,
                &format!("{enter}; strip -o {name} '{}'", text(&program(name))),
            );
        }
        sh(home, &format!("{enter}; {REHASH}; {}", pack()));
        directory
    })
}
