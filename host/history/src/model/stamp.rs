//! The metadata by which a file is recognized without reading it.

use std::fs::Metadata;
use std::os::unix::fs::MetadataExt as _;
use std::time::UNIX_EPOCH;

use serde::{Deserialize, Serialize};

pub const MODE_MASK: u32 = 0o7777;
const NS_PER_S: i64 = 1_000_000_000;
/// A file that has changed this shortly before can change again and keep its stamp.
pub const SETTLED_MS: u64 = 3000;

/// Times are in nanoseconds since 1970, or 0 if they are not known.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Stamp {
    pub inode: u64,
    pub born_ns: i64,
    pub len: u64,
    pub modified_ns: i64,
    pub changed_ns: i64,
}

impl Stamp {
    pub fn of(metadata: &Metadata) -> Self {
        let ns = |seconds: i64, rest| seconds.saturating_mul(NS_PER_S).saturating_add(rest);
        let age = metadata.created().ok();
        let age = age.and_then(|time| time.duration_since(UNIX_EPOCH).ok());
        Self {
            inode: metadata.ino(),
            born_ns: age.map_or(0, |age| age.as_nanos().try_into().unwrap_or_default()),
            len: if metadata.is_dir() { 0 } else { metadata.len() },
            modified_ns: ns(metadata.mtime(), metadata.mtime_nsec()),
            changed_ns: ns(metadata.ctime(), metadata.ctime_nsec()),
        }
    }

    /// Compares all that a rename leaves alone.
    pub(crate) fn is_like(&self, other: &Self) -> bool {
        (self.inode, self.len, self.modified_ns) == (other.inode, other.len, other.modified_ns)
    }
}
