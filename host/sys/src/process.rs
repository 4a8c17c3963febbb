//! Information about processes and the machine.
//!
//! A process may exit at any moment or belong to another user, so most answers are optional.

use std::io::ErrorKind;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use rustix::process::{Pid, Signal};

pub use crate::descendants::Descendants;
use crate::kernel::{self, Entry, PTY_PREFIX};
use crate::layer::{self, IS_PORTABLE};
pub use crate::status::Status;
use crate::status::contains;

/// A process, which need not exist.
#[derive(Clone, Debug)]
pub struct Process {
    entry: Entry,
}

impl From<u32> for Process {
    fn from(pid: u32) -> Self {
        Self {
            entry: Entry::new(pid),
        }
    }
}

impl From<Pid> for Process {
    fn from(pid: Pid) -> Self {
        pid.as_raw_pid().cast_unsigned().into()
    }
}

impl Process {
    /// Returns the calling process.
    #[must_use]
    pub fn current() -> Self {
        Self {
            entry: Entry::current(),
        }
    }

    /// Returns every visible process.
    pub fn all() -> impl Iterator<Item = Self> {
        Entry::all().into_iter().map(Self::from)
    }

    /// Returns the children of the main thread.
    #[must_use]
    pub fn children(&self) -> Vec<Self> {
        self.entry.children().into_iter().map(Self::from).collect()
    }

    /// Returns `None` if the process has exited.
    #[must_use]
    pub fn status(&self) -> Option<Status> {
        self.entry.status()
    }

    /// Returns whether the process is running. Unlike a test with a signal, a zombie is not.
    #[must_use]
    pub fn is_running(&self) -> bool {
        self.entry.is_running()
    }

    /// Returns whether one of its threads is known to use a processor or a disk, or to
    /// wait for one.
    #[must_use]
    pub fn is_working(&self) -> bool {
        self.entry.is_working()
    }

    /// Returns whether the process has a handler for a signal.
    #[must_use]
    pub fn handles(&self, signal: Signal) -> bool {
        let signals = self.entry.caught_signals();
        signals.is_some_and(|signals| contains(signals, signal))
    }

    /// Returns the umask. The portable layer knows only this process's.
    #[must_use]
    pub fn umask(&self) -> Option<u32> {
        layer::umask(&self.entry)
    }

    /// Returns a path that leads to the running program even after it was replaced or deleted.
    /// The portable layer has only its ordinary path.
    #[must_use]
    pub fn executable(&self) -> PathBuf {
        layer::executable(&self.entry)
    }

    /// Returns whether the process is known to run another file than the one at a path.
    #[must_use]
    pub fn runs_other_than(&self, program: &Path) -> bool {
        let inode = |path: &Path| path.metadata().ok().map(|it| (it.dev(), it.ino()));
        match inode(&self.executable()) {
            // A replaced program has no ordinary path.
            None => IS_PORTABLE && self.is_running(),
            running => running != inode(program),
        }
    }

    /// Returns the path from which the program was started.
    #[must_use]
    pub fn program(&self) -> Option<PathBuf> {
        self.entry.program()
    }

    /// Returns the working directory, or its last path if it was deleted.
    #[must_use]
    pub fn working_directory(&self) -> Option<PathBuf> {
        self.entry.working_directory()
    }

    /// Returns the path of the standard input.
    #[must_use]
    pub fn input(&self) -> Option<PathBuf> {
        self.entry.open_file(0).ok()
    }

    /// Returns whether a standard stream is a terminal, or may be one.
    #[must_use]
    pub fn uses_terminal(&self) -> bool {
        (0..3).any(|fd| self.is_terminal(fd))
    }

    /// The same for its input alone.
    #[must_use]
    pub fn reads_terminal(&self) -> bool {
        self.is_terminal(0)
    }

    fn is_terminal(&self, fd: i32) -> bool {
        match self.entry.open_file(fd) {
            Ok(path) => {
                path.to_string_lossy().starts_with(PTY_PREFIX) || path.as_os_str() == "/dev/tty"
            }
            Err(error) => error.kind() == ErrorKind::PermissionDenied,
        }
    }

    /// Returns whether the process has the master side of a pty open.
    #[must_use]
    pub fn has_pty(&self) -> bool {
        self.open_files().any(|path| path.ends_with("ptmx"))
    }

    pub(crate) fn open_files(&self) -> impl Iterator<Item = PathBuf> {
        self.entry.open_files().into_iter()
    }
}

/// Sets the name that `ps` shows for this process, if the system allows it.
pub fn set_name(name: &str) {
    layer::set_name(name);
}

/// Returns the machine's name, or an empty string if it is unknown.
#[must_use]
pub fn hostname() -> String {
    let name = kernel::hostname();
    String::from_utf8_lossy(name.trim_ascii()).into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn this_process_is_described() {
        let pid = rustix::process::getpid();
        let process = Process::from(pid);
        let status = process.status().unwrap();
        assert_eq!(
            (status.pid, status.parent),
            (pid, rustix::process::getppid())
        );
        assert_eq!(process.program(), std::env::current_exe().ok());
        assert_eq!(process.working_directory(), std::env::current_dir().ok());
        assert!(process.handles(Signal::SEGV) && !process.handles(Signal::USR1));
        assert!(process.is_running() && !Process::from(u32::MAX).is_running());
    }
}
