//! Information about processes and the machine, from `/proc`.
//!
//! A process may exit at any moment or belong to another user, so most answers are optional.

use std::ffi::OsStr;
use std::fs::{self, Metadata};
use std::io::ErrorKind;
use std::os::unix::ffi::OsStrExt as _;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use rustix::io::Errno;
use rustix::process::{Pid, Signal, WaitOptions};

/// A process, which need not exist.
#[derive(Clone, Debug)]
pub struct Process {
    directory: PathBuf,
}

/// The state of a running process.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Status {
    /// The process's id.
    pub pid: Pid,
    /// The program's name, which the kernel may have shortened.
    pub name: String,
    /// `None` if the parent is outside this namespace.
    pub parent: Option<Pid>,
    /// The id of the process group, or 0 if its leader is outside this namespace.
    pub group: i32,
    /// `None` if the session's leader is outside this namespace.
    pub session: Option<Pid>,
    /// Whether SIGHUP is ignored, as under `nohup`.
    pub ignores_hang_up: bool,
}

impl Status {
    /// Parses `proc_pid_stat(5)`. Returns `None` for a zombie.
    fn parse(stat: &str) -> Option<Self> {
        // The name, in parentheses, may contain anything.
        let (pid, rest) = stat.split_once(" (")?;
        let (name, fields) = rest.rsplit_once(')')?;
        let fields: Vec<&str> = fields.split_whitespace().take(31).collect();
        let [state, parent, group, session, .., ignored_signals] = fields[..] else {
            return None;
        };
        (state != "Z").then_some(Self {
            pid: parse_pid(pid)?,
            name: name.into(),
            parent: parse_pid(parent),
            group: group.parse().ok()?,
            session: parse_pid(session),
            ignores_hang_up: contains(ignored_signals.parse().ok()?, Signal::HUP),
        })
    }
}

impl From<u32> for Process {
    fn from(pid: u32) -> Self {
        let directory = format!("/proc/{pid}").into();
        Self { directory }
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
        let directory = "/proc/self".into();
        Self { directory }
    }

    /// Returns every visible process.
    pub fn all() -> impl Iterator<Item = Self> {
        let entries = fs::read_dir("/proc").into_iter().flatten().flatten();
        entries.filter_map(|entry| Some(parse_pid(entry.file_name().to_str()?)?.into()))
    }

    /// Returns the children of the main thread.
    #[must_use]
    pub fn children(&self) -> Vec<Self> {
        let pid = self.directory.file_name().unwrap_or_default().display();
        let list = fs::read_to_string(self.directory.join(format!("task/{pid}/children")));
        let list = list.unwrap_or_default();
        let pids = list.split_whitespace().filter_map(parse_pid);
        pids.map(Self::from).collect()
    }

    /// Returns `None` if the process has exited.
    #[must_use]
    pub fn status(&self) -> Option<Status> {
        let stat = fs::read(self.directory.join("stat")).ok()?;
        Status::parse(&String::from_utf8_lossy(&stat))
    }

    /// Returns whether the process is running. Unlike a test with a signal, a zombie is not.
    #[must_use]
    pub fn is_running(&self) -> bool {
        let program = self.executable().read_link();
        !program.is_err_and(|error| error.kind() == ErrorKind::NotFound)
    }

    /// Returns whether the process has a handler for a signal.
    #[must_use]
    pub fn handles(&self, signal: Signal) -> bool {
        let signals = self.number("SigCgt:", 16);
        signals.is_some_and(|signals| contains(signals, signal))
    }

    /// Returns the umask, which the system call cannot read without changing it for all threads.
    #[must_use]
    pub fn umask(&self) -> Option<u32> {
        self.number("Umask:", 8)?.try_into().ok()
    }

    /// Returns a path that leads to the running program even after it was replaced or deleted.
    #[must_use]
    pub fn executable(&self) -> PathBuf {
        self.directory.join("exe")
    }

    /// Returns the path from which the program was started.
    #[must_use]
    pub fn program(&self) -> Option<PathBuf> {
        self.executable().read_link().ok()
    }

    /// Returns the working directory, or its last path if it was deleted.
    #[must_use]
    pub fn working_directory(&self) -> Option<PathBuf> {
        let link = self.directory.join("cwd");
        let path = link.read_link().ok()?;
        let inode = |path: &Path| {
            path.metadata()
                .ok()
                .map(|it: Metadata| (it.dev(), it.ino()))
        };
        // The kernel marks a deleted directory with a suffix, which a real name may also have.
        match path.as_os_str().as_bytes().strip_suffix(b" (deleted)") {
            Some(deleted) if inode(&path) != inode(&link) => {
                Some(OsStr::from_bytes(deleted).into())
            }
            _ => Some(path),
        }
    }

    /// Returns the path of the standard input.
    #[must_use]
    pub fn input(&self) -> Option<PathBuf> {
        self.descriptor(0).read_link().ok()
    }

    /// Returns whether a standard stream is a terminal, or may be one.
    #[must_use]
    pub fn uses_terminal(&self) -> bool {
        (0..3).any(|fd| match self.descriptor(fd).read_link() {
            Ok(path) => path.starts_with("/dev/pts") || path.as_os_str() == "/dev/tty",
            Err(error) => error.kind() == ErrorKind::PermissionDenied,
        })
    }

    /// Returns whether the process has the master side of a pty open.
    #[must_use]
    pub fn has_pty(&self) -> bool {
        self.open_files().any(|path| path.ends_with("ptmx"))
    }

    pub(crate) fn open_files(&self) -> impl Iterator<Item = PathBuf> {
        let files = fs::read_dir(self.directory.join("fd"));
        let files = files.into_iter().flatten().flatten();
        files.filter_map(|file| fs::read_link(file.path()).ok())
    }

    /// Returns a path that leads to an open file.
    pub(crate) fn descriptor(&self, fd: i32) -> PathBuf {
        self.directory.join(format!("fd/{fd}"))
    }

    /// Returns a field of `proc_pid_status(5)`.
    fn number(&self, label: &str, radix: u32) -> Option<u128> {
        let status = fs::read_to_string(self.directory.join("status")).ok()?;
        let value = status.lines().find_map(|line| line.strip_prefix(label))?;
        u128::from_str_radix(value.trim(), radix).ok()
    }
}

/// All processes that this one starts, and all that they start. Dropping this kills them.
#[derive(Debug)]
pub struct Descendants(());

impl Descendants {
    /// Makes this process the parent of orphans, so that none can escape by detaching.
    ///
    /// # Errors
    /// The system does not allow that.
    pub fn adopt() -> std::io::Result<Self> {
        rustix::process::set_child_subreaper(Some(rustix::process::getpid()))?;
        Ok(Self(()))
    }
}

impl Drop for Descendants {
    fn drop(&mut self) {
        let me = Some(rustix::process::getpid());
        // Each child that dies leaves its own children to this process.
        loop {
            let processes = Process::all().filter_map(|process| process.status());
            for child in processes.filter(|status| status.parent == me) {
                rustix::process::kill_process(child.pid, Signal::KILL).ok();
            }
            match rustix::process::wait(WaitOptions::empty()) {
                Ok(_) | Err(Errno::INTR) => {}
                Err(_) => return,
            }
        }
    }
}

/// Sets the name that `ps` shows for this process, if the system allows it.
pub fn set_name(name: &str) {
    fs::write("/proc/self/comm", name).ok();
}

/// Returns the machine's name, or an empty string if it is unknown.
#[must_use]
pub fn hostname() -> String {
    let name = fs::read("/proc/sys/kernel/hostname").unwrap_or_default();
    String::from_utf8_lossy(name.trim_ascii()).into_owned()
}

fn parse_pid(text: &str) -> Option<Pid> {
    Pid::from_raw(text.parse().ok().filter(|pid| *pid > 0)?)
}

fn contains(signals: u128, signal: Signal) -> bool {
    signals & (1 << (signal.as_raw() - 1)) != 0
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

    #[test]
    fn a_process_that_entered_a_container_has_no_visible_parent_or_session() {
        let stat = format!("7 (a) (b) S 0 0 0{} 1 0", " 0".repeat(26));
        let status = Status::parse(&stat).unwrap();
        assert_eq!((&*status.name, status.ignores_hang_up), ("a) (b", true));
        assert_eq!((status.parent, status.session), (None, None));
    }
}
