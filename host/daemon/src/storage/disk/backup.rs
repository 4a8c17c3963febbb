//! A copy of a file's previous contents, which exists while the file is overwritten in place.

use std::fs::{self, File};
use std::io::{self, Seek as _};
use std::path::{Path, PathBuf};

use super::sync_dir;
use super::temporary::{self, Temporary};
use super::umask::Umask;

/// The name in the temporary file of a backup that is not complete yet.
const INCOMPLETE: &str = "backup";

/// A complete backup. Dropping it leaves its file on disk.
pub(super) struct Backup {
    pub(super) file: File,
    /// `None` for a backup in memory.
    pub(super) path: Option<PathBuf>,
}

impl Backup {
    /// Copies `target` into `directory` and syncs the copy. Without a directory, uses memory.
    pub(super) fn create(target: &Path, directory: Option<&Path>) -> io::Result<Self> {
        let mut original = File::open(target)?;
        let Some(directory) = directory else {
            let mut file = apex_sys::file::anonymous("apex-backup")?;
            io::copy(&mut original, &mut file)?;
            return Ok(Self { file, path: None });
        };
        apex_sys::private::create_dir(directory)?;
        sync_dir(directory);
        let copy = Temporary::beside(&directory.join(INCOMPLETE), 0o600, Umask::default())?;
        let mut file = copy.file.try_clone()?;
        io::copy(&mut original, &mut file)?;
        apex_sys::file::sync_all(&file)?;
        let name = format!(
            "{}-{}",
            uuid::Uuid::new_v4().simple(),
            temporary::short_name(target)
        );
        let path = directory.join(name);
        fs::rename(&copy.path, &path)?;
        sync_dir(&path);
        Ok(Self {
            file,
            path: Some(path),
        })
    }

    pub(super) fn remove(self) {
        if let Some(path) = &self.path {
            drop(fs::remove_file(path));
            sync_dir(path);
        }
    }
}

/// Copies all of `from` to the current position of `to`.
pub(super) fn copy_all(mut from: &File, mut to: &File) -> io::Result<()> {
    from.rewind()?;
    io::copy(&mut from, &mut to).map(drop)
}

/// Returns the backups of interrupted saves. Removes incomplete ones, whose originals are intact.
pub(crate) fn abandoned(directory: &Path) -> Vec<PathBuf> {
    temporary::remove_abandoned(&[directory.join(INCOMPLETE)]);
    let entries = fs::read_dir(directory).into_iter().flatten().flatten();
    entries
        .filter(|entry| !entry.file_name().as_encoded_bytes().starts_with(b"."))
        .map(|entry| entry.path())
        .filter(|path| !temporary::is_locked(path) && path.exists())
        .collect()
}
