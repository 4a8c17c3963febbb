//! Internal: the requests to a session's file history.
//!
//! Paths are absolute, and times are milliseconds since 1970. The field names of the answers are
//! also their JSON form.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::comparison::Show;
use crate::bytes::Bytes;
use crate::text::charset::Charset;

/// The longest reason or name of a mark, in bytes.
pub const LABEL_LEN_MAX: usize = 64;
/// The reason of a version that Undo or Redo has led to.
pub const UNDONE: &str = "undone";
/// The largest version, in bytes. It fits in one frame.
pub const CONTENTS_LEN_MAX: u64 = 8_000_000;

/// Encoded by index: add variants at the end only.
///
/// The error is `BadOp` if history is off, `Denied` for a requester without access or a file that
/// gets no versions, `Limit` for an invalid argument, `NotFound`, or `System` if the store fails.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum VersionRequest {
    /// The payload is a `Vec<FileVersion>`, newest first. It includes the latest edits.
    List { path: String },
    /// The payload is [`Contents`].
    Read { path: String, id: u64 },
    /// The payload is the [`ProjectChanges`] of the project that contains a directory.
    /// `since` is the name of a mark, or else a time such as `1h` or `14:30`.
    Changes { directory: String, since: String },
    /// The payload is that project's `Vec<HistoryMark>`, newest first.
    Marks { directory: String },
    /// Names the present moment in that project. A mark with the same name moves.
    Mark { directory: String, name: String },
    /// Stores a file as it is on disk, and its unsaved buffer.
    Store { path: String, reason: String },
    /// Stores contents of a file that exist elsewhere.
    StoreContents {
        path: String,
        reason: String,
        contents: Bytes,
    },
    /// Erases the versions of a file, or of all files under a directory, even if history is off.
    /// The payload is their number, a `u64`.
    Forget { path: String },
    /// Shows a comparison with a version of its file in place of the first side.
    Compare { id: u64, show: Box<Show> },
}

/// One version of a file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileVersion {
    /// Unique in the session, and higher for a later version.
    pub id: u64,
    pub time_ms: u64,
    /// In the daemon's time zone, such as `2026-03-01 14:30:05`.
    pub time: String,
    /// Who made this text, such as `user`, `agent NAME`, `tool NAME` or `disk`.
    pub author: String,
    /// Why it was stored, such as `saved`.
    pub reason: String,
    /// The lines added since the previous version.
    pub added: u64,
    /// The lines removed since then.
    pub removed: u64,
    /// The size of the contents.
    pub bytes: u64,
    /// The start of their BLAKE3 hash, in 32 hexadecimal digits.
    pub hash: String,
    /// Whether the file on disk had these contents.
    pub saved: bool,
    /// Whether the file was deleted at this point. The contents are the last that it had.
    pub deleted: bool,
    /// Whether the file's open buffer has these contents now.
    pub current: bool,
}

/// The contents of a version.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Contents {
    /// What the file held, or what saving would have written.
    pub bytes: Bytes,
    /// The buffer's `encoding` setting, which is absent for UTF-8 and binary data.
    pub encoding: Option<String>,
}

impl Contents {
    /// Returns the text as a buffer holds it.
    #[must_use]
    pub fn text(&self) -> String {
        let named = self.encoding.as_deref().and_then(Charset::named);
        let mut charsets = named.into_iter().chain([Charset::UTF_8]);
        let text = charsets.find_map(|charset| charset.decode(&self.bytes));
        text.unwrap_or_default()
    }
}

/// The files of a project that differ from what they were at some moment.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProjectChanges {
    pub root: String,
    /// The moment, in the daemon's time zone.
    pub since: String,
    /// Sorted by path.
    pub files: Vec<FileChange>,
}

/// How one file has changed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileChange {
    pub path: String,
    /// The version at that moment, or else the oldest one. Absent if the file did not exist.
    pub before: Option<u64>,
    /// The newest version.
    pub after: u64,
    /// The time of the newest version.
    pub time_ms: u64,
    /// In the order of their first changes.
    pub authors: Vec<String>,
    pub added: u64,
    pub removed: u64,
    pub deleted: bool,
}

impl FileChange {
    /// Returns the word for it in a list.
    #[must_use]
    pub const fn status(&self) -> &'static str {
        match self.before {
            _ if self.deleted => "deleted",
            Some(_) => "changed",
            None => "new",
        }
    }
}

/// A named moment.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HistoryMark {
    pub name: String,
    pub time_ms: u64,
    pub time: String,
    pub author: String,
}
