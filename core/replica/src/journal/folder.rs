//! The file operations that a journal needs.

use alloc::string::String;
use alloc::vec::Vec;

/// Files that a journal is read from.
pub trait Source {
    /// A failed operation, which may have been done in part.
    type Error: core::error::Error;

    /// Returns the names of the files that are there, in any order.
    ///
    /// # Errors
    /// The directory cannot be read.
    fn names(&self) -> Result<Vec<String>, Self::Error>;

    /// Returns the length of a file, in bytes.
    ///
    /// # Errors
    /// The file is not there.
    fn len(&self, name: &str) -> Result<u64, Self::Error>;

    /// Returns up to `len` bytes of a file from `offset`; fewer only at its end.
    ///
    /// # Errors
    /// The file is not there, or cannot be read.
    fn read(&self, name: &str, offset: u64, len: usize) -> Result<Vec<u8>, Self::Error>;
}

/// One journal's directory. Neither bytes nor names are durable until they are synced.
pub trait Folder: Source {
    /// Creates an empty file, replacing any other of that name.
    ///
    /// # Errors
    /// It cannot be made.
    fn create(&mut self, name: &str) -> Result<(), Self::Error>;

    /// Appends to a file.
    ///
    /// # Errors
    /// There is no room, or the disk fails; some of the bytes may be there.
    fn append(&mut self, name: &str, bytes: &[u8]) -> Result<(), Self::Error>;

    /// Makes a file's bytes durable. After an error, a later success says nothing about them.
    ///
    /// # Errors
    /// The disk fails.
    fn sync(&mut self, name: &str) -> Result<(), Self::Error>;

    /// Renames a file, replacing any other.
    ///
    /// # Errors
    /// It is not there, or the disk fails.
    fn rename(&mut self, from: &str, to: &str) -> Result<(), Self::Error>;

    /// Removes a file.
    ///
    /// # Errors
    /// It is not there, or the disk fails.
    fn remove(&mut self, name: &str) -> Result<(), Self::Error>;

    /// Makes creations, renames and removals durable.
    ///
    /// # Errors
    /// The disk fails.
    fn sync_names(&mut self) -> Result<(), Self::Error>;
}
