//! Versions and other updates on their way to the store.

use std::path::{Path, PathBuf};

use apex_replica::text::Text;
use apex_replica::text::charset::Charset;

use crate::clock::now_ms;
use crate::model::author::Author;

#[derive(Debug)]
pub(crate) enum Update {
    Add(NewVersion),
    /// A modified buffer was closed, so its text no longer describes the file.
    Discard(PathBuf),
    /// A file or directory has a new path.
    Move(PathBuf, PathBuf),
    /// Refuses a file's contents until an ordinary buffer has them.
    Hide(PathBuf),
    /// A file has lost the second path, under which it was private or excluded.
    Inherit(PathBuf, PathBuf),
    /// Erases the versions at or under a path.
    Erase(PathBuf),
}

/// Where a version's contents were. The numbers are stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    Unsaved = 0,
    Saved = 1,
    Deleted = 2,
    /// Neither in the file nor in its buffer.
    Elsewhere = 3,
}

/// The cause of a version, which decides when it is a duplicate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Source {
    /// It repeats the newest version if their contents are equal.
    Buffer,
    /// The same, but the file may be private.
    Scan,
    /// The same, and only snapshots need it.
    Snapshot,
    /// It repeats the newest saved version if their contents are equal.
    Precaution,
    /// It repeats the newest version only if their reasons are equal too.
    Request,
}

#[derive(Debug)]
pub(crate) struct NewVersion {
    /// Without symbolic links.
    pub(crate) path: PathBuf,
    pub(crate) bytes: Vec<u8>,
    /// Unknown for bytes that no buffer has decoded.
    pub(crate) charset: Option<Charset>,
    pub(crate) kind: Kind,
    pub(crate) source: Source,
    pub(crate) time_ms: u64,
    pub(crate) author: Author,
    pub(crate) reason: String,
    /// Whether the file did not exist before. It counts only for a file's first version.
    pub(crate) is_new_file: bool,
    /// Whether it is from the middle of a run of edits, which the journal can repeat.
    pub(crate) is_interim: bool,
}

impl NewVersion {
    /// Returns the version for bytes that are on disk now.
    pub(crate) fn new(path: &Path, bytes: Vec<u8>, source: Source, reason: &str) -> Self {
        Self {
            path: path.to_owned(),
            charset: Charset::from_bom(&bytes),
            bytes,
            kind: Kind::Saved,
            source,
            time_ms: now_ms(),
            author: Author::Disk,
            reason: reason.into(),
            is_new_file: false,
            is_interim: false,
        }
    }

    /// Returns the version for a buffer's text, in UTF-8 if its own encoding cannot represent it.
    pub(crate) fn of_text(path: &Path, text: &Text, charset: Charset, reason: &str) -> Self {
        let (bytes, charset) = match charset.encode(text) {
            Ok(bytes) => (bytes, charset),
            Err(_) => (text.byte_pieces().flatten().collect(), Charset::UTF_8),
        };
        Self {
            charset: Some(charset),
            ..Self::new(path, bytes, Source::Buffer, reason)
        }
    }
}
