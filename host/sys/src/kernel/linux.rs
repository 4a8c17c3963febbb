//! The answers of Linux, mostly from `/proc`.

use std::ffi::OsStr;
use std::fs::{self, File, Metadata};
use std::io::{self, ErrorKind};
use std::os::fd::{AsRawFd as _, BorrowedFd};
use std::os::unix::ffi::OsStrExt as _;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use rustix::fs::{IFlags, ioctl_getflags};
use rustix::process::{Pid, Signal};

use crate::status::{Status, contains};

/// How the path of a pty starts.
pub(crate) const PTY_PREFIX: &str = "/dev/pts/";
/// Checksums that the kernel maintains. A copy would be wrong for the new contents.
pub(crate) const COMPUTED_ATTRIBUTES: [&[u8]; 2] = [b"security.ima", b"security.evm"];

/// A process in the kernel's table.
#[derive(Clone, Debug)]
pub(crate) struct Entry(PathBuf);

impl Entry {
    pub(crate) fn new(pid: u32) -> Self {
        Self(format!("/proc/{pid}").into())
    }

    pub(crate) fn current() -> Self {
        Self("/proc/self".into())
    }

    pub(crate) fn all() -> Vec<Pid> {
        let entries = fs::read_dir("/proc").into_iter().flatten().flatten();
        let pids = entries.filter_map(|entry| parse_pid(entry.file_name().to_str()?));
        pids.collect()
    }

    pub(crate) fn children(&self) -> Vec<Pid> {
        let pid = self.0.file_name().unwrap_or_default().display();
        let list = fs::read_to_string(self.file(&format!("task/{pid}/children")));
        let list = list.unwrap_or_default();
        list.split_whitespace().filter_map(parse_pid).collect()
    }

    pub(crate) fn status(&self) -> Option<Status> {
        Status::parse(&self.stat()?)
    }

    pub(crate) fn is_running(&self) -> bool {
        let program = self.file("exe").read_link();
        !program.is_err_and(|error| error.kind() == ErrorKind::NotFound)
    }

    pub(crate) fn is_working(&self) -> bool {
        let mut threads = self.file("task").read_dir().into_iter().flatten().flatten();
        threads.any(|thread| {
            let stat = Self(thread.path()).stat().unwrap_or_default();
            let fields = stat.rsplit_once(") ").map_or("", |(_, fields)| fields);
            fields.starts_with(['R', 'D'])
        })
    }

    pub(crate) fn caught_signals(&self) -> Option<u128> {
        self.number("SigCgt:", 16)
    }

    pub(crate) fn terminal_device(&self) -> Option<u64> {
        let stat = self.stat()?;
        let mut fields = stat.rsplit_once(')')?.1.split_whitespace();
        fields.nth(4)?.parse().ok()
    }

    pub(crate) fn program(&self) -> Option<PathBuf> {
        self.file("exe").read_link().ok()
    }

    pub(crate) fn working_directory(&self) -> Option<PathBuf> {
        let link = self.file("cwd");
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

    pub(crate) fn open_file(&self, fd: i32) -> io::Result<PathBuf> {
        self.file(&format!("fd/{fd}")).read_link()
    }

    pub(crate) fn open_files(&self) -> Vec<PathBuf> {
        let files = self.file("fd").read_dir().into_iter().flatten().flatten();
        files.flat_map(|file| file.path().read_link()).collect()
    }

    /// Returns the variables that the process started with, separated by zeros.
    pub(crate) fn environment(&self) -> Option<Vec<u8>> {
        fs::read(self.file("environ")).ok()
    }

    pub(crate) fn file(&self, name: &str) -> PathBuf {
        self.0.join(name)
    }

    /// Returns a field of `proc_pid_status(5)`.
    pub(crate) fn number(&self, label: &str, radix: u32) -> Option<u128> {
        let status = fs::read_to_string(self.file("status")).ok()?;
        let value = status.lines().find_map(|line| line.strip_prefix(label))?;
        u128::from_str_radix(value.trim(), radix).ok()
    }

    fn stat(&self) -> Option<String> {
        Some(String::from_utf8_lossy(&fs::read(self.file("stat")).ok()?).into_owned())
    }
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

/// The attributes of a file that apex compares but does not set: its inode flags.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Flags(IFlags);

impl Flags {
    pub(crate) fn of(file: &File) -> io::Result<Self> {
        let kept =
            IFlags::NODUMP | IFlags::NOATIME | IFlags::SYNC | IFlags::NOCOW | IFlags::COMPRESSED;
        Ok(Self(ioctl_getflags(file).unwrap_or(IFlags::empty()) & kept))
    }
}

pub(crate) fn hostname() -> Vec<u8> {
    fs::read("/proc/sys/kernel/hostname").unwrap_or_default()
}

pub(crate) fn can_sync_file_system(path: &Path) -> bool {
    /// The magic numbers of the usual file systems on local disks.
    const LOCAL: [u32; 8] = [
        0xCA45_1A4E, // bcachefs
        0x9123_683E, // Btrfs
        0x0000_EF53, // ext4
        0xF2F5_2010, // F2FS
        0x794C_7630, // overlayfs
        0x0102_1994, // tmpfs
        0x5846_5342, // XFS
        0x2FC1_2FC1, // ZFS
    ];

    let Ok(system) = rustix::fs::statfs(path) else {
        return false;
    };
    u32::try_from(system.f_type).is_ok_and(|magic| LOCAL.contains(&magic))
}

pub(crate) fn sync_file_system(file: &File) -> io::Result<()> {
    Ok(rustix::fs::syncfs(file)?)
}

pub(crate) fn path_of_file(file: &File) -> io::Result<PathBuf> {
    fs::read_link(format!("/proc/self/fd/{}", file.as_raw_fd()))
}

pub(crate) fn is_process_memory(file: &File) -> bool {
    let is_memory = |path: PathBuf| {
        ["mem", "environ", "kcore"]
            .iter()
            .any(|it| path.ends_with(it))
    };
    rustix::fs::fstatfs(file).is_ok_and(|it| it.f_type == rustix::fs::PROC_SUPER_MAGIC)
        && path_of_file(file).ok().is_none_or(is_memory)
}

pub(crate) fn is_listening(socket: BorrowedFd<'_>) -> bool {
    rustix::net::sockopt::socket_acceptconn(socket).unwrap_or(false)
}

fn parse_pid(text: &str) -> Option<Pid> {
    Pid::from_raw(text.parse().ok().filter(|pid| *pid > 0)?)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::TempDir;

    #[test]
    fn memory_is_recognized_by_the_file_and_not_by_its_name() {
        let dir = TempDir::new();
        fs::write(dir.join("mem"), "").unwrap();
        std::os::unix::fs::symlink("/proc/thread-self/mem", dir.join("link")).unwrap();
        let paths = [dir.join("link"), dir.join("mem"), "/proc/self/stat".into()];
        assert_eq!(
            paths.map(|it| is_process_memory(&File::open(it).unwrap())),
            [true, false, false]
        );
    }

    #[test]
    fn a_process_that_entered_a_container_has_no_visible_parent_or_session() {
        let stat = format!("7 (a) (b) S 0 0 0{} 1 0", " 0".repeat(26));
        let status = Status::parse(&stat).unwrap();
        assert_eq!((&*status.name, status.ignores_hang_up), ("a) (b", true));
        assert_eq!((status.parent, status.session), (None, None));
    }
}
