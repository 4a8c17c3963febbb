//! Versions and other updates on their way to the store.

use std::path::{Path, PathBuf};

use apex_core::text::Text;
use apex_core::text::charset::Charset;
use jiff::Timestamp;
use jiff::tz::TimeZone;

use crate::clock;

/// The author of contents that were found in a file.
pub(crate) const DISK: &str = "disk";

/// Identifies contents, and verifies them when they are read.
pub(crate) type Hash = [u8; 16];

#[derive(Debug)]
pub(super) enum Update {
    Add(NewVersion),
    /// A file or directory has a new path.
    Move(PathBuf, PathBuf),
    /// Refuses a file's contents until an ordinary buffer has them.
    Hide(PathBuf),
    /// Erases the versions at or under a path.
    Erase(PathBuf),
}

/// Where a version's contents were. The numbers are stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    Unsaved = 0,
    Saved = 1,
    Deleted = 2,
    /// Neither in the file nor in its buffer.
    Elsewhere = 3,
}

/// What has led to a version, which decides when it is a duplicate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Source {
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
pub(super) struct NewVersion {
    /// Without symbolic links.
    pub(super) path: PathBuf,
    pub(super) bytes: Vec<u8>,
    /// Unknown for bytes that no buffer has decoded.
    pub(super) charset: Option<Charset>,
    pub(super) kind: Kind,
    pub(super) source: Source,
    pub(super) time_ms: u64,
    pub(super) author: String,
    pub(super) reason: String,
    /// Whether the file did not exist before. It counts only for a file's first version.
    pub(super) is_new_file: bool,
}

impl NewVersion {
    /// Returns the version for bytes that are on disk now.
    pub(super) fn new(path: &Path, bytes: Vec<u8>, source: Source, reason: &str) -> Self {
        Self {
            path: path.to_owned(),
            charset: Charset::from_bom(&bytes),
            bytes,
            kind: Kind::Saved,
            source,
            time_ms: now_ms(),
            author: DISK.into(),
            reason: reason.into(),
            is_new_file: false,
        }
    }

    /// Returns the version for a buffer's text, in UTF-8 if its own encoding cannot represent it.
    pub(super) fn of_text(path: &Path, text: &Text, charset: Charset, reason: &str) -> Self {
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

pub(crate) fn hash(bytes: &[u8]) -> Hash {
    let whole = blake3::hash(bytes);
    std::array::from_fn(|index| whole.as_bytes()[index])
}

pub(crate) fn now_ms() -> u64 {
    u64::try_from(clock::unix_time().as_millis()).unwrap_or_default()
}

pub(super) fn timestamp(ms: u64) -> Timestamp {
    Timestamp::from_millisecond(ms.cast_signed()).unwrap_or_default()
}

pub(super) fn local_time(ms: u64, zone: &TimeZone) -> String {
    zone.to_datetime(timestamp(ms))
        .strftime("%F %T")
        .to_string()
}
