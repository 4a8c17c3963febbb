//! The requests to a session's file history.
//!
//! Paths are absolute, and times are milliseconds since 1970. The field names of the answers are
//! also their JSON form.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::answer::{Answer, ErrorMessage};
use super::comparison::Show;
use super::payload;
use super::typed::{AnswerCodec, Payload, answer_types};
use crate::bytes::Bytes;
use crate::stored::history::{FileChange, HistoryMark, Remark};
use crate::text::charset::Charset;

/// The longest reason or name of a mark, in bytes.
pub const LABEL_LEN_MAX: usize = 64;

///
///
/// The error is `BadOp` if history is off, `Denied` for a requester without access or a file that
/// gets no versions, `Limit` for an invalid argument, `NotFound`, or `System` if the store fails.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum VersionRequest {
    /// Lists a file's versions, newest first. That includes the latest edits.
    List { path: String },
    /// Reads one version.
    Read { path: String, id: u64 },
    /// Lists the changed files of the project that contains a directory.
    /// `since` is the name of a mark, or else a time such as `1h` or `14:30`.
    Changes { directory: String, since: String },
    /// Lists that project's marks, newest first.
    Marks { directory: String },
    /// Names the present moment in that project. A mark with the same name moves.
    /// A daemon without the feature `timeline` answers `Done`.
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
    /// The answer is their number.
    Forget { path: String },
    /// Shows a comparison with a version of its file in place of the first side.
    Compare { id: u64, show: Box<Show> },
    /// Like `Forget`, for all secret files.
    ForgetSecrets,
}

answer_types! {
    VersionRequest => TypedVersionRequest;
    list: List { path: String } -> Vec<FileVersion>;
    read: Read { path: String, id: u64 } -> Contents;
    changes: Changes { directory: String, since: String } -> Since;
    marks: Marks { directory: String } -> Vec<HistoryMark>;
    mark: Mark { directory: String, name: String } -> SnapshotSummary;
    store: Store { path: String, reason: String } -> ();
    store_contents: StoreContents { path: String, reason: String, contents: Bytes } -> ();
    forget: Forget { path: String } -> u64;
    compare: Compare { id: u64, show: Box<Show> } -> ();
    forget_secrets: ForgetSecrets -> u64;
}

impl VersionRequest {
    /// Returns whether it erases versions, which only the user may.
    #[must_use]
    pub const fn is_erasure(&self) -> bool {
        matches!(self, Self::Forget { .. } | Self::ForgetSecrets)
    }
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

impl Payload for Contents {
    /// Contents may exceed the limit of other payloads, but they fit in a frame.
    fn to_answer(&self, _: AnswerCodec<Self>) -> Result<Answer, ErrorMessage> {
        let bytes = postcard::to_vec(self).expect("contents always encode");
        Ok(Answer::Piece {
            bytes: bytes.into(),
            is_last: true,
        })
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

#[derive(Debug, Default, Serialize, Deserialize)]
pub struct SnapshotSummary {
    /// The operation.
    pub id: u64,
    pub stored_count: u64,
    pub skipped_count: u64,
    /// The first of those paths, each with the reason. Without a mark, only the plan's paths count.
    pub skipped: Vec<(String, String)>,
}

impl Payload for SnapshotSummary {}

/// It starts with the answer that clients without the feature `timeline` read.
#[derive(Debug, Serialize, Deserialize)]
pub struct Since {
    pub changes: ProjectChanges,
    /// Whether the moment has a snapshot. Otherwise only the files that apex has seen are covered.
    pub has_snapshot: bool,
    /// The changes that no version can take back, by absolute path.
    pub problems: Vec<Remark>,
}

impl Payload for Since {
    /// Also reads the answer of a daemon without the feature `timeline`.
    fn from_answer(answer: &Answer, _: AnswerCodec<Self>) -> Result<Self, ErrorMessage> {
        payload::decode(answer).or_else(|_| payload::decode(answer).map(Self::without_snapshot))
    }
}

impl Since {
    #[must_use]
    pub const fn without_snapshot(changes: ProjectChanges) -> Self {
        Self {
            changes,
            has_snapshot: false,
            problems: Vec::new(),
        }
    }
}
