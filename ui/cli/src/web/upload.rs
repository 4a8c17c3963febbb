//! A file that is being uploaded. It takes its name only once it is complete and on the disk.

use std::fs::{self, File};
use std::io;
use std::os::unix::fs::{MetadataExt as _, OpenOptionsExt as _};
use std::path::{Path, PathBuf};

use apex_sys::attributes::Attributes;
use apex_sys::file::rename_new;

/// Dropping it removes the incomplete file.
pub(super) struct Upload {
    pub(super) file: File,
    temporary: PathBuf,
    target: PathBuf,
    replaces: bool,
}

impl Upload {
    /// Starts a new file, and creates its directory.
    pub(super) fn new(target: PathBuf) -> io::Result<Self> {
        target.parent().map_or(Ok(()), fs::create_dir_all)?;
        Self::beside(target, false)
    }

    /// Starts the replacement of a file, or of a link's target, with its owner and permissions.
    pub(super) fn replacing(path: &Path) -> io::Result<Self> {
        let target = path.canonicalize()?;
        let old = target.metadata()?;
        if !old.is_file() {
            return Err(io::Error::other("only a regular file can be replaced"));
        }

        // Writing in place is safe only with a backup, which the daemon makes and reports.
        if old.nlink() > 1 {
            return Err(io::Error::other(
                "the file has other hard links, which would keep the old contents; delete it \
                 first, or upload under another name",
            ));
        }

        // A rename alone would also replace a read-only file.
        let attributes = Attributes::of(&File::options().write(true).open(&target)?)?;
        let upload = Self::beside(target, true)?;
        attributes.apply(&upload.file)?;
        Ok(upload)
    }

    pub(super) fn commit(self) -> io::Result<()> {
        apex_sys::file::sync_all(&self.file)?;
        if self.replaces {
            fs::rename(&self.temporary, &self.target)
        } else {
            rename_new(&self.temporary, &self.target)
        }
    }

    fn beside(target: PathBuf, replaces: bool) -> io::Result<Self> {
        let temporary = target.with_file_name(format!(".apex-upload-{}", uuid::Uuid::new_v4()));
        let mode = if replaces { 0o600 } else { 0o666 };
        let file = File::options()
            .write(true)
            .create_new(true)
            .mode(mode)
            .open(&temporary)?;
        Ok(Self {
            file,
            temporary,
            target,
            replaces,
        })
    }
}

impl Drop for Upload {
    fn drop(&mut self) {
        fs::remove_file(&self.temporary).ok();
    }
}
