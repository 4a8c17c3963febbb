//! File operations that the standard library lacks.

use std::fs::{self, File};
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};

use rustix::fs::{CWD, Mode, OFlags, RenameFlags, renameat_with};
use rustix::io::Errno;

use crate::{kernel, layer};

/// Creates a file in memory that has no path. The label only serves debugging. On the portable
/// layer, it is a deleted temporary file.
///
/// # Errors
/// The process has no descriptors or memory left.
pub fn anonymous(label: &str) -> io::Result<File> {
    layer::anonymous(label)
}

/// Reads a regular file of at most `len_max` bytes. Never waits for a pipe or a device.
///
/// # Errors
/// The file cannot be read, is not a regular file, or is larger.
pub fn read_bounded(path: &Path, len_max: u64) -> io::Result<Vec<u8>> {
    read_opened(open_without_waiting(path, OFlags::empty())?, len_max)
}

/// Opens a file for reading. Even some regular files in /proc would block their reader.
pub(crate) fn open_without_waiting(path: &Path, flags: OFlags) -> io::Result<File> {
    let flags = flags | OFlags::RDONLY | OFlags::NONBLOCK | OFlags::CLOEXEC;
    Ok(rustix::fs::open(path, flags, Mode::empty())?.into())
}

pub(crate) fn read_opened(file: File, len_max: u64) -> io::Result<Vec<u8>> {
    const MIB: u64 = 1 << 20;
    let metadata = file.metadata()?;
    if !metadata.is_file() {
        return Err(io::Error::other("it is not a regular file"));
    }
    if metadata.len() <= len_max {
        // A growing buffer would leave freed memory of every size behind.
        let mut bytes = Vec::with_capacity(usize::try_from(metadata.len()).unwrap_or(0));
        if file.take(len_max + 1).read_to_end(&mut bytes)? as u64 <= len_max {
            return Ok(bytes);
        }
    }
    let limit = match len_max {
        MIB.. => format!("{} MiB", len_max / MIB),
        _ => format!("{len_max} bytes"),
    };
    Err(io::Error::other(format!("the file is larger than {limit}")))
}

/// Returns the path that an open file or directory has now.
///
/// # Errors
/// The system does not say.
pub fn path(file: &File) -> io::Result<PathBuf> {
    kernel::path_of_file(file)
}

/// Returns whether an open file is the memory or the environment of a process, or of the kernel.
#[must_use]
pub fn is_process_memory(file: &File) -> bool {
    kernel::is_process_memory(file)
}

/// Like [`File::sync_all`], but also works on the network volumes of macOS.
pub fn sync_all(file: &File) -> io::Result<()> {
    file.sync_all().or_else(|error| sync_plainly(file, error))
}

/// The same for [`File::sync_data`].
pub fn sync_data(file: &File) -> io::Result<()> {
    file.sync_data().or_else(|error| sync_plainly(file, error))
}

/// Returns whether [`sync_file_system`] is as good as syncing each file at or beside a path. A FUSE
/// volume, for example, reports success without asking its server.
#[must_use]
pub fn can_sync_file_system(path: &Path) -> bool {
    !layer::IS_PORTABLE && kernel::can_sync_file_system(path)
}

/// Makes everything durable that has been written to the file system of a file or a directory.
///
/// # Errors
/// Writing has failed, or the system has no such call.
pub fn sync_file_system(file: &File) -> io::Result<()> {
    kernel::sync_file_system(file)
}

/// On macOS the standard library uses `F_FULLFSYNC`, which SMB, WebDAV and FUSE volumes refuse.
fn sync_plainly(file: &File, error: io::Error) -> io::Result<()> {
    match Errno::from_io_error(&error) {
        Some(Errno::NOTSUP | Errno::NOTTY | Errno::INVAL) if layer::IS_PORTABLE => {
            Ok(rustix::fs::fsync(file)?)
        }
        _ => Err(error),
    }
}

/// Renames a file without replacing another.
///
/// # Errors
/// [`io::ErrorKind::AlreadyExists`] if `to` exists, or any error of [`fs::rename`].
pub fn rename_new(from: &Path, to: &Path) -> io::Result<()> {
    match renameat_with(CWD, from, CWD, to, RenameFlags::NOREPLACE) {
        // Some network file systems lack the flag.
        Err(Errno::INVAL | Errno::NOSYS | Errno::NOTSUP) => match to.symlink_metadata() {
            Ok(_) => Err(Errno::EXIST.into()),
            Err(_) => fs::rename(from, to),
        },
        result => Ok(result?),
    }
}
