//! A directory on a real disk, as a journal needs one: for the user alone, also each file in it.

use std::collections::BTreeMap;
use std::fmt;
use std::fs::{File, OpenOptions};
use std::io::{self, Write as _};
use std::os::unix::fs::{FileExt as _, OpenOptionsExt as _};
use std::path::{Path, PathBuf};

use apex_core::journal::{Folder, Source};

/// Why a journal's directory did not do something.
#[derive(Debug)]
pub struct DirectoryError {
    /// On what.
    pub path: PathBuf,
    /// What the system says.
    pub source: io::Error,
}

impl fmt::Display for DirectoryError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.path.display(), self.source)
    }
}

impl std::error::Error for DirectoryError {
    fn source(&self) -> Option<&(dyn std::error::Error + 'static)> {
        Some(&self.source)
    }
}

/// A directory of plain files.
#[derive(Debug)]
pub struct Directory {
    path: PathBuf,
    /// The file that was written to last: the next write is mostly there too.
    open: Option<(String, File)>,
}

impl Directory {
    /// Opens a directory, which is made when it is not there.
    ///
    /// # Errors
    /// It cannot be made.
    pub fn open(path: &Path) -> Result<Self, DirectoryError> {
        let directory = Self::at(path);
        let made = apex_sys::private::create_dir(path);
        made.map_err(|source| directory.error("", source))?;
        Ok(directory)
    }

    /// Returns a directory that may not be there.
    #[must_use]
    pub fn at(path: &Path) -> Self {
        Self {
            path: path.to_owned(),
            open: None,
        }
    }

    fn error(&self, name: &str, source: io::Error) -> DirectoryError {
        DirectoryError {
            path: self.path.join(name),
            source,
        }
    }

    /// Opens the files that are there, to be read as they are now.
    ///
    /// # Errors
    /// They cannot be read.
    pub fn hold(&self) -> Result<Held, DirectoryError> {
        let mut files = BTreeMap::new();
        for name in self.names()? {
            let file = File::open(self.path.join(&name));
            match file.and_then(|file| Ok((file.metadata()?.len(), file))) {
                Ok((len, file)) => {
                    files.insert(name, (file, len));
                }
                // A checkpoint was made meanwhile, and nobody needs this file any more.
                Err(error) if error.kind() == io::ErrorKind::NotFound => {}
                Err(source) => return Err(self.error(&name, source)),
            }
        }
        let path = self.path.clone();
        Ok(Held { path, files })
    }

    /// Does something with a file that is written to.
    fn with<T>(
        &mut self,
        name: &str,
        work: impl FnOnce(&mut File) -> io::Result<T>,
    ) -> Result<T, DirectoryError> {
        let open = self.open.take().filter(|(of, _)| of == name);
        let file = match open {
            Some((_, file)) => Ok(file),
            None => OpenOptions::new().append(true).open(self.path.join(name)),
        };
        let done = file.and_then(|mut file| {
            let done = work(&mut file);
            self.open = Some((name.to_owned(), file));
            done
        });
        done.map_err(|source| self.error(name, source))
    }
}

impl Source for Directory {
    type Error = DirectoryError;

    fn names(&self) -> Result<Vec<String>, DirectoryError> {
        let entries = std::fs::read_dir(&self.path);
        let names = entries.and_then(|entries| {
            let name = |entry: io::Result<std::fs::DirEntry>| Ok(entry?.file_name());
            entries.map(name).collect::<io::Result<Vec<_>>>()
        });
        let names = names.map_err(|source| self.error("", source))?;
        // Another name is no file of the journal.
        let names = names.into_iter().map(std::ffi::OsString::into_string);
        Ok(names.filter_map(Result::ok).collect())
    }

    fn len(&self, name: &str) -> Result<u64, DirectoryError> {
        let metadata = std::fs::metadata(self.path.join(name));
        let metadata = metadata.map_err(|source| self.error(name, source))?;
        Ok(metadata.len())
    }

    fn read(&self, name: &str, offset: u64, len: usize) -> Result<Vec<u8>, DirectoryError> {
        let read = || {
            let file = File::open(self.path.join(name))?;
            let whole = file.metadata()?.len();
            read_at(&file, whole, offset, len)
        };
        read().map_err(|source| self.error(name, source))
    }
}

/// Reads up to `len` bytes of a file of `whole` bytes.
fn read_at(file: &File, whole: u64, offset: u64, len: usize) -> io::Result<Vec<u8>> {
    let left = usize::try_from(whole.saturating_sub(offset)).unwrap_or(len);
    let mut bytes = vec![0; len.min(left)];
    file.read_exact_at(&mut bytes, offset)?;
    Ok(bytes)
}

impl Folder for Directory {
    fn create(&mut self, name: &str) -> Result<(), DirectoryError> {
        self.open = None;
        let mut options = OpenOptions::new();
        options.append(true).create(true).mode(0o600);
        let file = options.open(self.path.join(name));
        let file = file.and_then(|file| file.set_len(0).map(|()| file));
        let file = file.map_err(|source| self.error(name, source))?;
        self.open = Some((name.to_owned(), file));
        Ok(())
    }

    fn append(&mut self, name: &str, bytes: &[u8]) -> Result<(), DirectoryError> {
        self.with(name, |file| file.write_all(bytes))
    }

    fn sync(&mut self, name: &str) -> Result<(), DirectoryError> {
        let synced = self.with(name, |file| file.sync_data());
        if synced.is_err() {
            // What this file has of it, nobody can say any more.
            self.open = None;
        }
        synced
    }

    fn rename(&mut self, from: &str, to: &str) -> Result<(), DirectoryError> {
        self.open = None;
        let renamed = std::fs::rename(self.path.join(from), self.path.join(to));
        renamed.map_err(|source| self.error(from, source))
    }

    fn remove(&mut self, name: &str) -> Result<(), DirectoryError> {
        let removed = std::fs::remove_file(self.path.join(name));
        removed.map_err(|source| self.error(name, source))
    }

    fn sync_names(&mut self) -> Result<(), DirectoryError> {
        let synced = File::open(&self.path).and_then(|directory| directory.sync_all());
        synced.map_err(|source| self.error("", source))
    }
}

/// Files of a directory as they were when they were opened: what is appended and removed meanwhile
/// does not disturb whoever reads them.
#[derive(Debug)]
pub struct Held {
    path: PathBuf,
    /// With their lengths then.
    files: BTreeMap<String, (File, u64)>,
}

impl Held {
    /// Does something with a file and its length.
    fn with<T>(
        &self,
        name: &str,
        work: impl FnOnce(&File, u64) -> io::Result<T>,
    ) -> Result<T, DirectoryError> {
        let done = match self.files.get(name) {
            Some((file, len)) => work(file, *len),
            None => Err(io::ErrorKind::NotFound.into()),
        };
        done.map_err(|source| DirectoryError {
            path: self.path.join(name),
            source,
        })
    }
}

impl Source for Held {
    type Error = DirectoryError;

    fn names(&self) -> Result<Vec<String>, DirectoryError> {
        Ok(self.files.keys().cloned().collect())
    }

    fn len(&self, name: &str) -> Result<u64, DirectoryError> {
        self.with(name, |_, len| Ok(len))
    }

    fn read(&self, name: &str, offset: u64, len: usize) -> Result<Vec<u8>, DirectoryError> {
        self.with(name, |file, whole| read_at(file, whole, offset, len))
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt as _;

    use super::*;
    use crate::storage::disk::testing::TempDir;

    #[test]
    fn a_directory_holds_files_for_the_user_alone() {
        let dir = TempDir::new();
        let path = dir.path().join("a/b");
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
        let mode = |path: &Path| std::fs::metadata(path).unwrap().permissions().mode() & 0o777;
        assert_eq!((mode(&path), mode(&path.join("z"))), (0o700, 0o600));
        let error = directory.append("gone", b"x").unwrap_err();
        assert!(
            error.to_string().contains("a/b/gone: No such file"),
            "{error}"
        );
    }

    #[test]
    fn files_that_are_held_are_as_they_were() {
        let dir = TempDir::new();
        let mut directory = Directory::open(dir.path()).unwrap();
        directory.create("x").unwrap();
        directory.append("x", b"one").unwrap();
        let held = directory.hold().unwrap();
        directory.append("x", b" two").unwrap();
        directory.create("y").unwrap();
        directory.remove("x").unwrap();
        assert_eq!(held.names().unwrap(), ["x"]);
        assert_eq!(held.len("x").unwrap(), 3);
        assert_eq!(held.read("x", 1, 100).unwrap(), b"ne");
        assert!(held.read("y", 0, 100).is_err());
    }
}
