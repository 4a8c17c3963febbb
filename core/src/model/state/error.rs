//! The errors of applying an entry and of reading a snapshot.

use crate::ids::Seq;
use crate::model::buffer::OpError;
use crate::model::entry::APPLY_VERSION;

/// Why an entry does not apply.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ApplyError {
    /// The operation is of another kind of shard.
    DoesNotFit,
    /// The seq is not the next one.
    WrongSeq {
        /// The seq that would be right.
        expected: Seq,
        /// The entry's.
        found: Seq,
    },
    /// No such shard, not yet or not any more.
    UnknownShard,
    /// The operation does not apply to the state.
    Op(OpError),
}

impl From<OpError> for ApplyError {
    fn from(error: OpError) -> Self {
        Self::Op(error)
    }
}

impl core::fmt::Display for ApplyError {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        match self {
            Self::DoesNotFit => f.write_str("the operation is for a different kind of shard"),
            Self::WrongSeq { expected, found } => {
                write!(f, "received entry {found}, expected entry {expected}")
            }
            Self::UnknownShard => f.write_str("no such shard"),
            Self::Op(error) => error.fmt(f),
        }
    }
}

impl core::error::Error for ApplyError {}

/// Bytes that are no snapshot of this version.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SnapshotError {
    /// Made by another version of `apply`.
    Version(u32),
    /// Not an encoded state.
    Bytes,
}

impl core::fmt::Display for SnapshotError {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        match self {
            Self::Version(version) => {
                write!(
                    f,
                    "the snapshot has apply version {version}, but this build uses {APPLY_VERSION}"
                )
            }
            Self::Bytes => f.write_str("damaged snapshot"),
        }
    }
}

impl core::error::Error for SnapshotError {}
