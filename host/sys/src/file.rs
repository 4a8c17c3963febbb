//! File operations that the standard library lacks.

use std::fs::{self, File};
use std::io;
use std::path::Path;

use rustix::fs::{CWD, MemfdFlags, RenameFlags, memfd_create, renameat_with};
use rustix::io::Errno;

/// Creates a file in memory that has no path. The label only serves debugging.
///
/// # Errors
/// The process has no descriptors or memory left.
pub fn anonymous(label: &str) -> io::Result<File> {
    Ok(memfd_create(label, MemfdFlags::CLOEXEC)?.into())
}

/// Renames a file without replacing another.
///
/// # Errors
/// [`io::ErrorKind::AlreadyExists`] if `to` exists, or any error of [`fs::rename`].
pub fn rename_new(from: &Path, to: &Path) -> io::Result<()> {
    match renameat_with(CWD, from, CWD, to, RenameFlags::NOREPLACE) {
        // Some network file systems lack the flag.
        Err(Errno::INVAL | Errno::NOSYS) => match to.symlink_metadata() {
            Ok(_) => Err(Errno::EXIST.into()),
            Err(_) => fs::rename(from, to),
        },
        result => Ok(result?),
    }
}
