//! A journal's directory on disk. It and its files are private to the user.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, Write as _};
use std::os::unix::fs::FileExt as _;
use std::path::{Path, PathBuf};

use apex_replica::journal::{Folder, Source};

/// A failed operation on a journal's files.
#[derive(Debug, thiserror::Error)]
#[error("{path}: {source}")]
pub struct DirectoryError {
    /// The file or directory.
    pub path: PathBuf,
    /// The system's error.
    pub source: io::Error,
}

/// Returns a function that adds a file's path to an error. An empty name means the directory.
fn in_file(dir: &Path, name: &str) -> impl Fn(io::Error) -> DirectoryError {
    move |source| DirectoryError {
        path: dir.join(name),
        source,
    }
}

/// A directory of plain files.
#[derive(Debug)]
pub struct Directory {
    path: PathBuf,
    /// The last file that was written, which the next write usually needs too.
    open: Option<(String, File)>,
}

impl Directory {
    /// Opens a directory, and creates it if necessary.
    ///
    /// # Errors
    /// It cannot be created.
    pub fn open(path: &Path) -> Result<Self, DirectoryError> {
        apex_sys::private::create_dir(path).map_err(in_file(path, ""))?;
        Ok(Self::at(path))
    }

    /// Returns a directory that need not exist.
    #[must_use]
    pub fn at(path: &Path) -> Self {
        let path = path.to_owned();
        Self { path, open: None }
    }

    pub(crate) fn open_files(&self) -> Result<OpenFiles, DirectoryError> {
        let mut files = BTreeMap::new();
        for name in self.names()? {
            match open_with_len(&self.path.join(&name)) {
                Ok(file) => drop(files.insert(name, file)),
                // A new checkpoint has made this file obsolete.
                Err(error) if error.kind() == io::ErrorKind::NotFound => {}
                Err(error) => return Err(in_file(&self.path, &name)(error)),
            }
        }
        let path = self.path.clone();
        Ok(OpenFiles { path, files })
    }

    /// Returns a file that is open for appending.
    fn file(&mut self, name: &str) -> io::Result<&mut File> {
        let open = match self.open.take().filter(|(open, _)| open == name) {
            Some(open) => open,
            None => (
                name.to_owned(),
                File::options().append(true).open(self.path.join(name))?,
            ),
        };
        Ok(&mut self.open.insert(open).1)
    }
}

impl Source for Directory {
    type Error = DirectoryError;

    fn names(&self) -> Result<Vec<String>, DirectoryError> {
        let (fail, mut names) = (in_file(&self.path, ""), Vec::new());
        for entry in fs::read_dir(&self.path).map_err(&fail)? {
            // A name that is not UTF-8 does not belong to the journal.
            names.extend(entry.map_err(&fail)?.file_name().into_string());
        }
        Ok(names)
    }

    fn len(&self, name: &str) -> Result<u64, DirectoryError> {
        let metadata = self.path.join(name).metadata();
        Ok(metadata.map_err(in_file(&self.path, name))?.len())
    }

    fn read(&self, name: &str, offset: u64, len: usize) -> Result<Vec<u8>, DirectoryError> {
        let file = open_with_len(&self.path.join(name));
        let bytes = file.and_then(|file| read_at(&file, offset, len));
        bytes.map_err(in_file(&self.path, name))
    }
}

impl Folder for Directory {
    fn create(&mut self, name: &str) -> Result<(), DirectoryError> {
        self.open = None;
        let (fail, mut options) = (in_file(&self.path, name), apex_sys::private::options());
        let file = options.append(true).create(true).open(self.path.join(name));
        let file = file.map_err(&fail)?;
        file.set_len(0).map_err(&fail)?;
        self.open = Some((name.to_owned(), file));
        Ok(())
    }

    fn append(&mut self, name: &str, bytes: &[u8]) -> Result<(), DirectoryError> {
        let written = self.file(name).and_then(|file| file.write_all(bytes));
        written.map_err(in_file(&self.path, name))
    }

    fn sync(&mut self, name: &str) -> Result<(), DirectoryError> {
        let synced = self
            .file(name)
            .and_then(|file| apex_sys::file::sync_data(file));
        if synced.is_err() {
            // The file's contents on disk are unknown from here on.
            self.open = None;
        }
        synced.map_err(in_file(&self.path, name))
    }

    fn rename(&mut self, from: &str, to: &str) -> Result<(), DirectoryError> {
        self.open = None;
        fs::rename(self.path.join(from), self.path.join(to)).map_err(in_file(&self.path, from))
    }

    fn remove(&mut self, name: &str) -> Result<(), DirectoryError> {
        fs::remove_file(self.path.join(name)).map_err(in_file(&self.path, name))
    }

    fn sync_names(&mut self) -> Result<(), DirectoryError> {
        let synced =
            File::open(&self.path).and_then(|directory| apex_sys::file::sync_all(&directory));
        synced.map_err(in_file(&self.path, ""))
    }
}

/// A directory's files as they were when they were opened. Later appends and removals do not show.
/// The files that are created in it exist only in memory.
#[derive(Debug, Default)]
pub(crate) struct OpenFiles {
    path: PathBuf,
    /// Each file, with its length at that time.
    files: BTreeMap<String, (File, u64)>,
}

impl OpenFiles {
    fn file(&self, name: &str) -> Result<&(File, u64), DirectoryError> {
        let missing = || in_file(&self.path, name)(io::ErrorKind::NotFound.into());
        self.files.get(name).ok_or_else(missing)
    }
}

impl Source for OpenFiles {
    type Error = DirectoryError;

    fn names(&self) -> Result<Vec<String>, DirectoryError> {
        Ok(self.files.keys().cloned().collect())
    }

    fn len(&self, name: &str) -> Result<u64, DirectoryError> {
        Ok(self.file(name)?.1)
    }

    fn read(&self, name: &str, offset: u64, len: usize) -> Result<Vec<u8>, DirectoryError> {
        read_at(self.file(name)?, offset, len).map_err(in_file(&self.path, name))
    }
}

impl Folder for OpenFiles {
    fn create(&mut self, name: &str) -> Result<(), DirectoryError> {
        let file = apex_sys::file::anonymous(name).map_err(in_file(&self.path, name))?;
        self.files.insert(name.into(), (file, 0));
        Ok(())
    }

    fn append(&mut self, name: &str, bytes: &[u8]) -> Result<(), DirectoryError> {
        let (file, len) = self.file(name)?;
        let written = file.write_all_at(bytes, *len);
        written.map_err(in_file(&self.path, name))?;

        let grow = |(_, len): &mut (File, u64)| *len += bytes.len() as u64;
        self.files.entry(name.into()).and_modify(grow);
        Ok(())
    }

    fn sync(&mut self, _: &str) -> Result<(), DirectoryError> {
        Ok(())
    }

    fn rename(&mut self, from: &str, to: &str) -> Result<(), DirectoryError> {
        let file = self.files.remove(from);
        self.files.extend(file.map(|file| (to.into(), file)));
        Ok(())
    }

    fn remove(&mut self, name: &str) -> Result<(), DirectoryError> {
        self.files.remove(name);
        Ok(())
    }

    fn sync_names(&mut self) -> Result<(), DirectoryError> {
        Ok(())
    }
}

fn open_with_len(path: &Path) -> io::Result<(File, u64)> {
    let file = File::open(path)?;
    let len = file.metadata()?.len();
    Ok((file, len))
}

/// Reads up to `len` bytes, but none past `end`.
fn read_at((file, end): &(File, u64), offset: u64, len: usize) -> io::Result<Vec<u8>> {
    let left = usize::try_from(end.saturating_sub(offset)).unwrap_or(len);
    let mut bytes = vec![0; len.min(left)];
    file.read_exact_at(&mut bytes, offset)?;
    Ok(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::storage::disk::testing::{TempDir, assert_fails, mode};

    #[test]
    fn a_directory_holds_files_for_the_user_alone() {
        let dir = TempDir::new();
        let path = dir.join("a/b");
        let mut directory = Directory::open(&path).unwrap();
        directory.create("x").unwrap();
        directory.append("x", b"one").unwrap();
        directory.create("y").unwrap();
        directory.append("x", b" two").unwrap();
        directory.sync("x").unwrap();
        directory.rename("x", "z").unwrap();
        directory.sync_names().unwrap();
        assert_eq!(directory.read("z", 2, 100).unwrap(), b"e two");
        assert_eq!(directory.read("z", 90, 100).unwrap(), b"");
        assert_eq!(directory.len("z").unwrap(), 7);
        directory.remove("y").unwrap();
        assert_eq!(directory.names().unwrap(), ["z"]);
        assert_eq!((mode(&path), mode(&path.join("z"))), (0o700, 0o600));
        assert_fails(directory.append("gone", b"x"), "a/b/gone: No such file");
    }

    #[test]
    fn open_files_do_not_show_later_changes() {
        let dir = TempDir::new();
        let mut directory = Directory::open(dir.path()).unwrap();
        directory.create("x").unwrap();
        directory.append("x", b"one").unwrap();
        let files = directory.open_files().unwrap();
        directory.append("x", b" two").unwrap();
        directory.create("y").unwrap();
        directory.remove("x").unwrap();
        assert_eq!(files.names().unwrap(), ["x"]);
        assert_eq!(files.len("x").unwrap(), 3);
        assert_eq!(files.read("x", 1, 100).unwrap(), b"ne");
        assert!(files.read("y", 0, 100).is_err());
    }
}
