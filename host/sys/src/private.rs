//! Files and directories that only the user may read.

use std::fs::{self, DirBuilder, File, OpenOptions};
use std::io::{self, Write as _};
use std::os::unix::fs::{DirBuilderExt as _, MetadataExt as _, OpenOptionsExt as _};
use std::path::{Path, PathBuf};

use rustix::fs::OFlags;

use crate::file::{open_without_waiting, read_opened, rename_new, sync_all};

/// Creates a directory and its missing parents with mode 0700.
///
/// # Errors
/// Those of [`fs::create_dir_all`].
pub fn create_dir(path: &Path) -> io::Result<()> {
    DirBuilder::new().recursive(true).mode(0o700).create(path)
}

/// Returns options that give a new file mode 0600.
#[must_use]
pub fn options() -> OpenOptions {
    let mut options = OpenOptions::new();
    options.mode(0o600);
    options
}

/// Like [`crate::file::read_bounded`], for a file that only this user can have written.
///
/// # Errors
/// Also if it is a symbolic link, belongs to another user, or is open to others.
pub fn read(path: &Path, len_max: u64) -> io::Result<Vec<u8>> {
    let file = open_without_waiting(path, OFlags::NOFOLLOW)?;
    let metadata = file.metadata()?;
    if metadata.uid() != rustix::process::geteuid().as_raw() || metadata.mode() & 0o077 != 0 {
        return Err(io::Error::other("not a private file of this user"));
    }
    read_opened(file, len_max)
}

/// Replaces a file atomically and durably, and creates its directory if necessary.
///
/// # Errors
/// The file or its directory cannot be written.
pub fn replace(path: &Path, pieces: &[&[u8]]) -> io::Result<()> {
    create_dir(directory_of(path))?;
    let draft = Draft::create(path)?;
    for piece in pieces {
        draft.file().write_all(piece)?;
    }
    draft.replace()
}

/// Creates a file and its directory, unless something has the file's name already.
///
/// # Errors
/// The file or its directory cannot be written.
pub fn create_missing(path: &Path, contents: &[u8]) -> io::Result<()> {
    if path.symlink_metadata().is_ok() {
        return Ok(());
    }
    create_dir(directory_of(path))?;
    let mut file = options().write(true).create_new(true).open(path)?;
    file.write_all(contents)
}

/// Writes a new diagnostic dump and returns its path.
///
/// # Errors
/// The directory already has `count_max` files, or the file cannot be written.
pub fn write_dump(dir: &Path, name: &str, bytes: &[u8], count_max: usize) -> io::Result<PathBuf> {
    create_dir(dir)?;
    if fs::read_dir(dir)?.count() >= count_max {
        let dir = dir.display();
        let message = format!("{dir} already has the maximum number of diagnostic dumps");
        return Err(io::Error::other(message));
    }
    let path = dir.join(name);
    let mut file = options().write(true).create_new(true).open(&path)?;
    file.write_all(bytes)?;
    Ok(path)
}

/// A file that gets its name only when it is complete. It is deleted if it is dropped before that.
#[derive(Debug)]
pub struct Draft {
    file: File,
    temporary: PathBuf,
    target: PathBuf,
}

impl Draft {
    /// Creates a hidden file beside `target`.
    ///
    /// # Errors
    /// The directory cannot be written.
    pub fn create(target: &Path) -> io::Result<Self> {
        let temporary = target.with_file_name(format!(".apex-{}", uuid::Uuid::new_v4()));
        Ok(Self {
            file: options().write(true).create_new(true).open(&temporary)?,
            temporary,
            target: target.to_owned(),
        })
    }

    /// Returns the file to write to.
    #[must_use]
    pub fn file(&self) -> &File {
        &self.file
    }

    /// Returns the file's hidden path.
    #[must_use]
    pub fn path(&self) -> &Path {
        &self.temporary
    }

    /// Syncs the file and gives it its name, replacing any other.
    ///
    /// # Errors
    /// Syncing or renaming fails.
    pub fn replace(self) -> io::Result<()> {
        self.commit(|from, to| fs::rename(from, to))
    }

    /// Syncs the file and gives it its name, unless that is taken.
    ///
    /// # Errors
    /// [`io::ErrorKind::AlreadyExists`] if it is taken, or syncing or renaming fails.
    pub fn add(self) -> io::Result<()> {
        self.commit(rename_new)
    }

    fn commit(self, rename: fn(&Path, &Path) -> io::Result<()>) -> io::Result<()> {
        sync_all(&self.file)?;
        rename(&self.temporary, &self.target)?;
        sync_all(&File::open(directory_of(&self.target))?)
    }
}

impl Drop for Draft {
    fn drop(&mut self) {
        // After a commit there is nothing to delete.
        fs::remove_file(&self.temporary).ok();
    }
}

fn directory_of(path: &Path) -> &Path {
    let parent = path.parent().filter(|dir| !dir.as_os_str().is_empty());
    parent.unwrap_or(Path::new("."))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::TempDir;

    #[test]
    fn dumps_are_private_never_overwritten_and_bounded_in_number() {
        let temp = TempDir::new();
        let dir = temp.join("state/diverged");
        let path = write_dump(&dir, "0", b"first", 2).unwrap();
        let mode = |path: &Path| path.metadata().unwrap().mode() & 0o777;
        assert_eq!((mode(&path), mode(&dir)), (0o600, 0o700));
        write_dump(&dir, "0", b"other", 2).unwrap_err();
        assert_eq!(fs::read(path).unwrap(), b"first");
        write_dump(&dir, "1", b"", 2).unwrap();
        write_dump(&dir, "2", b"", 2).unwrap_err();
    }

    #[test]
    fn a_draft_replaces_a_file_only_on_request_and_leaves_nothing_behind() {
        let dir = TempDir::new();
        let path = dir.join("a");
        replace(&path, &[b"old"]).unwrap();
        replace(&path, &[b"ne", b"w"]).unwrap();
        let error = Draft::create(&path).unwrap().add().unwrap_err();
        assert_eq!(error.kind(), io::ErrorKind::AlreadyExists);
        assert_eq!(fs::read(path).unwrap(), b"new");
        assert_eq!(fs::read_dir(&*dir).unwrap().count(), 1);
    }
}
