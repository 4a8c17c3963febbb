//! The layer that uses Linux's own calls.

use std::ffi::OsStr;
use std::fs::{self, File};
use std::io;
use std::os::fd::AsRawFd as _;
use std::path::{Path, PathBuf};

use rustix::fs::{CWD, MemfdFlags, Mode, OFlags, ResolveFlags, memfd_create, openat2};
use rustix::net::{RecvFlags, SendFlags};

use crate::kernel::Entry;

pub(crate) const SOCKET_PATH_LEN_MAX: usize = 107;
pub(crate) const SEND_FLAGS: SendFlags = SendFlags::NOSIGNAL;
pub(crate) const RECEIVE_FLAGS: RecvFlags = RecvFlags::CMSG_CLOEXEC;

pub(crate) fn anonymous(label: &str) -> io::Result<File> {
    Ok(memfd_create(label, MemfdFlags::CLOEXEC)?.into())
}

/// Returns true only if a path exists and has no symbolic link. `realpath` makes a call for each
/// part, and each of those starts again at the root.
pub(crate) fn is_known_without_links(path: &Path) -> bool {
    let flags = OFlags::PATH | OFlags::CLOEXEC;
    openat2(CWD, path, flags, Mode::empty(), ResolveFlags::NO_SYMLINKS).is_ok()
}

pub(crate) fn with_short_path<T>(
    directory: &Path,
    name: &OsStr,
    open: impl FnOnce(PathBuf) -> io::Result<T>,
) -> io::Result<T> {
    let directory = File::open(directory)?;
    let alias = Entry::current().file(&format!("fd/{}", directory.as_raw_fd()));
    open(alias.join(name))
}

pub(crate) fn executable(process: &Entry) -> PathBuf {
    process.file("exe")
}

pub(crate) fn umask(process: &Entry) -> Option<u32> {
    process.number("Umask:", 8)?.try_into().ok()
}

pub(crate) fn adopt_orphans() -> io::Result<()> {
    Ok(rustix::process::set_child_subreaper(Some(
        rustix::process::getpid(),
    ))?)
}

pub(crate) fn set_name(name: &str) {
    fs::write("/proc/self/comm", name).ok();
}
