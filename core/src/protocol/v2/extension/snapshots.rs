//! Internal: tools' requests for snapshots of a project, as described in `wit/1.3/history.wit`.
//!
//! They never leave the daemon. The field names of the answers are also their JSON form.

use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

/// The errors are those of other requests to the history, and `ChangedOnDisk` for a conflict.
/// Paths are relative to the snapshots' directory.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SnapshotRequest {
    /// Takes a snapshot with this name. The payload is a [`SnapshotSummary`].
    Take(String),
    /// The payload is a `Vec<String>` of names, newest first.
    List,
    /// The payload is a `Vec<ChangedFile>`.
    Changes(Interval),
    /// The payload is a file's [`ChangedTexts`].
    Texts(Interval, String),
    Revert {
        interval: Interval,
        path: String,
        is_forced: bool,
    },
}

/// The names of two snapshots.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Interval {
    pub first: String,
    pub last: String,
}

#[derive(Debug, Default, Serialize, Deserialize)]
pub struct SnapshotSummary {
    pub stored_count: u64,
    pub skipped_count: u64,
    /// The first of those paths, each with the reason.
    pub skipped: Vec<(String, String)>,
}

#[derive(Debug, Serialize, Deserialize)]
pub struct ChangedFile {
    pub path: String,
    /// `new`, `changed` or `deleted`.
    pub status: String,
    /// Whether the file no longer has the change.
    pub reverted: bool,
    /// Why it can be neither shown nor reverted.
    pub problem: Option<String>,
}

#[derive(Debug, Serialize, Deserialize)]
pub struct ChangedTexts {
    pub before: String,
    pub after: String,
}
