//! Starts a program on a new pty.

use std::collections::BTreeMap;
use std::ffi::{OsStr, OsString};
use std::fs::File;
use std::io;
use std::os::fd::{BorrowedFd, OwnedFd};
use std::path::PathBuf;
use std::process::Child;

use apex_replica::protocol::Run;
use apex_replica::protocol::request::ToolTerminal;
use portable_pty::{CommandBuilder, PtySize, native_pty_system};
use rustix::process::Pid;
use serde::{Deserialize, Serialize};
use tokio::signal::unix::{Signal, SignalKind, signal};

use super::error::TerminalError;
use super::jobs::is_interactive_shell;
use super::terminfo;
use crate::process::exit_code;
use crate::storage::files;
use crate::systemd;

/// What to run in a terminal. It includes the environment, so it must never be stored.
#[derive(Serialize, Deserialize)]
pub(crate) struct Launch {
    /// The command as the user sees it.
    pub(crate) name: String,
    pub(crate) umask: Option<u32>,
    pub(super) columns: u16,
    pub(super) rows: u16,
    arguments: Vec<OsString>,
    directory: OsString,
    pub(crate) variables: BTreeMap<OsString, OsString>,
}

/// The part of a terminal that outlives the daemon.
#[derive(Debug)]
pub(super) struct Handles {
    /// The first process, which leads the process session.
    pub(super) pid: Pid,
    pub(super) master: OwnedFd,
    /// In-memory files for the input ledger and the screen log.
    pub(super) input: File,
    pub(super) screen: File,
}

/// A terminal's first process, as seen by its parent.
#[derive(Debug)]
pub(super) struct Process {
    child: Child,
    exits: Signal,
}

impl Launch {
    /// Prepares a command, or the user's shell if it is empty, with a complete environment.
    pub(crate) fn new(
        run: &Run,
        mut variables: BTreeMap<OsString, OsString>,
        columns: u16,
        rows: u16,
    ) -> Result<Self, TerminalError> {
        let directory: PathBuf = files::path_of(&run.directory);
        if let Err(error) = std::fs::read_dir(&directory) {
            return Err(TerminalError::Directory(directory, error));
        }
        variables.remove(OsStr::new(systemd::NOTIFY_VARIABLE));
        for (name, value) in [
            ("TERM", terminfo::NAME),
            ("COLORTERM", "truecolor"),
            ("TERM_PROGRAM", "apex"),
        ] {
            variables.insert(name.into(), value.into());
        }
        terminfo::offer(&mut variables);
        for (name, value) in &run.environment {
            variables.insert(name.into(), files::path_of(value).into());
        }

        // Otherwise `sh` may stay as its parent, and an idle shell would look like a running job.
        let prefix = if is_interactive_shell(&run.command) {
            "exec "
        } else {
            ""
        };
        let mut launch = Self {
            name: run.command.clone(),
            umask: None,
            columns,
            rows,
            arguments: vec![
                "sh".into(),
                "-c".into(),
                files::path_of(&[prefix, &run.command].concat()).into(),
            ],
            directory: directory.into(),
            variables,
        };
        if run.command.is_empty() {
            launch.name = launch.command().get_shell();
            launch.run_directly();
        }
        Ok(launch)
    }

    /// Prepares a tool's program, which runs without a shell.
    pub(crate) fn for_tool(
        program: &ToolTerminal,
        (columns, rows): (u16, u16),
    ) -> Result<Self, TerminalError> {
        let decode = |text: &String| OsString::from(files::path_of(text));
        let inherited = program.inherited.iter();
        let variables = inherited.map(|(name, value)| (decode(name), decode(value)));
        let mut launch = Self::new(&program.run, variables.collect(), columns, rows)?;
        launch.arguments = program.argv.iter().map(decode).collect();
        Ok(launch)
    }

    /// Treats the command as the name of a program, so that no `sh` stays as its parent.
    pub(crate) fn run_directly(&mut self) {
        self.arguments = vec![self.name.clone().into()];
    }

    fn command(&self) -> CommandBuilder {
        let mut command = CommandBuilder::from_argv(self.arguments.clone());
        command.cwd(&self.directory);
        // A mode has 16 bits on macOS.
        let mask = self.umask.map(u64::from);
        command.umask(mask.and_then(|it| it.try_into().ok()));
        command.env_clear();
        for (name, value) in &self.variables {
            command.env(name, value);
        }
        command
    }

    /// Starts the program as a child of this process.
    pub(super) fn spawn(&self) -> io::Result<(Handles, Process)> {
        let size = PtySize {
            rows: self.rows,
            cols: self.columns,
            ..PtySize::default()
        };
        let pair = native_pty_system()
            .openpty(size)
            .map_err(io::Error::other)?;
        let raw = pair.master.as_raw_fd().ok_or(io::ErrorKind::Unsupported)?;
        #[expect(unsafe_code, reason = "portable-pty exposes only a raw descriptor")]
        // SAFETY: `pair` keeps the descriptor open while it is borrowed.
        let master = unsafe { BorrowedFd::borrow_raw(raw) }.try_clone_to_owned()?;
        rustix::io::ioctl_fionbio(&master, true)?;
        let (input, screen) = (memory_file()?, memory_file()?);
        let exits = signal(SignalKind::child())?;
        let spawned = pair.slave.spawn_command(self.command());
        let child: Box<dyn portable_pty::Child> = spawned.map_err(io::Error::other)?;
        // portable-pty reports a signal by its localized name instead of its number.
        let child = *child
            .downcast::<Child>()
            .map_err(|_| io::ErrorKind::Unsupported)?;
        let pid = Pid::from_child(&child);
        Ok((
            Handles {
                pid,
                master,
                input,
                screen,
            },
            Process { child, exits },
        ))
    }
}

impl Process {
    /// Waits for the exit code, or 128 plus the signal. Safe to cancel; finishes only once.
    pub(super) async fn wait(&mut self) -> i32 {
        loop {
            self.exits.recv().await;
            if let Some(status) = self.child.try_wait().transpose() {
                return exit_code(&status);
            }
        }
    }
}

pub(super) fn memory_file() -> io::Result<File> {
    apex_sys::file::anonymous("apex-terminal")
}
