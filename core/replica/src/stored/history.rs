//! The values in a session's history, and the rows that are read from it.
//!
//! Their field names are also their JSON form. Times are milliseconds since 1970.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::text::name;

/// The reason of a version that Undo or Redo has led to.
pub const UNDONE: &str = "undone";
/// The largest version, in bytes. It fits in one frame.
pub const CONTENTS_LEN_MAX: u64 = 8_000_000;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum OperationKind {
    #[default]
    Change,
    Mark,
    /// Whatever has happened between two other operations.
    Other,
    Undo,
}

/// The time in which changes were made.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Period {
    /// Between two marks.
    Marks(String, String),
    /// During these operations, as one. A mark stands for the time since it.
    Operations(Vec<u64>),
    /// From the start of an operation until now.
    Since(u64),
    /// From a mark until now. Taking that back deletes and moves nothing.
    SinceMark(String),
    /// The rest of the work of an operation that was interrupted, which is finished instead.
    Unfinished(u64),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Remark {
    pub path: String,
    pub reason: String,
    /// Whether later changes are in the way.
    pub conflict: bool,
}

impl Remark {
    #[must_use]
    pub fn new(path: impl Into<String>, reason: impl Into<String>) -> Self {
        Self {
            path: path.into(),
            reason: reason.into(),
            conflict: false,
        }
    }

    /// Returns a line for each, such as "a.txt was not restored: it is private".
    #[must_use]
    pub fn lines(all: &[Self], fate: &str) -> Vec<String> {
        let line = |it: &Self| format!("{} {fate}: {}", name::one_line(&it.path), it.reason);
        all.iter().map(line).collect()
    }
}

/// New text for a line. `wit/files.wit` documents the fields. It is stored with unfinished jobs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LineEdit {
    pub line: u64,
    pub before: String,
    pub after: String,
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
