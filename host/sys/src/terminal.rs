//! Finds the device behind `/dev/tty`, on which macOS can use neither kqueue nor `poll`.

use std::fs::{self, File, Metadata};
use std::os::fd::BorrowedFd;
use std::os::unix::fs::{FileTypeExt as _, MetadataExt as _};
use std::path::Path;

use crate::kernel::{Entry, PTY_PREFIX};
use crate::layer::IS_PORTABLE;

/// Opens the controlling terminal by its own name, if `input` cannot be waited for.
#[must_use]
pub fn replacement(input: BorrowedFd<'_>) -> Option<File> {
    let alias = || rustix::fs::stat("/dev/tty").ok();
    if !IS_PORTABLE || rustix::fs::fstat(input).ok()?.st_rdev != alias()?.st_rdev {
        return None;
    }
    let device = Entry::current().terminal_device()?;
    let is_it = |it: Metadata| it.file_type().is_char_device() && it.rdev() == device;
    let directory = Path::new(PTY_PREFIX.rsplit_once('/')?.0);
    let mut entries = fs::read_dir(directory).ok()?.flatten();
    let path = entries.find(|it| it.metadata().is_ok_and(is_it))?.path();
    File::options().read(true).write(true).open(path).ok()
}
