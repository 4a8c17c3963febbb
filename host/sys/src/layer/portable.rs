//! The layer that uses only POSIX.

use std::ffi::OsStr;
use std::fs::{self, File};
use std::os::unix::ffi::OsStrExt as _;
use std::os::unix::fs::{OpenOptionsExt as _, symlink};
use std::path::{Path, PathBuf};
use std::sync::LazyLock;
use std::{env, io};

use rustix::fs::Mode;
use rustix::net::{RecvFlags, SendFlags};
use rustix::process;
use uuid::Uuid;

use crate::kernel::Entry;

/// The limit of macOS.
pub(crate) const SOCKET_PATH_LEN_MAX: usize = 103;
/// Rust programs ignore SIGPIPE anyway.
pub(crate) const SEND_FLAGS: SendFlags = SendFlags::empty();
pub(crate) const RECEIVE_FLAGS: RecvFlags = RecvFlags::empty();

/// Deletes a new, empty file. Shared memory would not do, because macOS can only map it.
pub(crate) fn anonymous(label: &str) -> io::Result<File> {
    let create = |directory: &Path| {
        let path = directory.join(format!("{}-{}", label.replace('/', "-"), Uuid::new_v4()));
        let mut options = File::options();
        options.read(true).write(true).create_new(true).mode(0o600);
        let file = options.open(&path)?;
        fs::remove_file(path).map(|()| file)
    };
    // A daemon can outlive the `$TMPDIR` that it was started with.
    create(&env::temp_dir()).or_else(|_| create(Path::new("/tmp")))
}

/// POSIX has nothing quicker than resolving the path.
pub(crate) const fn is_known_without_links(_path: &Path) -> bool {
    false
}

pub(crate) fn with_short_path<T>(
    directory: &Path,
    name: &OsStr,
    open: impl FnOnce(PathBuf) -> io::Result<T>,
) -> io::Result<T> {
    let path = directory.join(name);
    if path.as_os_str().len() <= SOCKET_PATH_LEN_MAX {
        return open(path);
    }
    // `$TMPDIR` is too long on macOS. The sticky bit keeps other users from replacing the link.
    let alias = PathBuf::from(format!("/tmp/apex-{}", Uuid::new_v4().simple()));
    symlink(std::path::absolute(directory)?, &alias)?;
    let opened = open(alias.join(name));
    fs::remove_file(alias).ok();
    opened
}

/// After an upgrade, this process's path leads to the new program.
pub(crate) fn executable(process: &Entry) -> PathBuf {
    if !is_current(process) {
        return process.program().unwrap_or_default();
    }
    let path = env::current_exe().unwrap_or_default();
    let replaced = path.as_os_str().as_bytes().strip_suffix(b" (deleted)");
    replaced.map_or(path.as_os_str(), OsStr::from_bytes).into()
}

/// Reading the mask means setting it. A file that another thread creates just then is private.
pub(crate) fn umask(process: &Entry) -> Option<u32> {
    static MASK: LazyLock<u64> = LazyLock::new(|| {
        let mask = process::umask(Mode::RWXG | Mode::RWXO);
        process::umask(mask);
        mask.bits().into()
    });
    is_current(process).then(|| *MASK)?.try_into().ok()
}

/// Orphans always go to process 1, so `Descendants` searches for them.
pub(crate) const fn adopt_orphans() -> io::Result<()> {
    Ok(())
}

/// A process keeps the name of its file.
pub(crate) const fn set_name(_: &str) {}

fn is_current(process: &Entry) -> bool {
    let status = process.status();
    status.is_some_and(|it| it.pid == process::getpid())
}
