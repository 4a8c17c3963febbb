//! The errors of applying an entry and of reading a snapshot.

use crate::ids::Seq;
use crate::model::buffer::OpError;
use crate::model::entry::APPLY_VERSION;

/// Why an entry does not apply.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ApplyError {
    /// The operation is of another kind of shard.
    #[error("the operation is for a different kind of shard")]
    DoesNotFit,
    /// The seq is not the next one.
    #[error("received entry {found}, expected entry {expected}")]
    WrongSeq {
        /// The seq that would be right.
        expected: Seq,
        /// The entry's.
        found: Seq,
    },
    /// No such shard, not yet or not any more.
    #[error("no such shard")]
    UnknownShard,
    /// The operation does not apply to the state.
    #[error(transparent)]
    Op(#[from] OpError),
}

/// Bytes that are no snapshot of this version.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SnapshotError {
    /// Made by another version of `apply`.
    #[error("the snapshot has apply version {0}, but this build uses {APPLY_VERSION}")]
    Version(u32),
    /// Not an encoded state.
    #[error("damaged snapshot")]
    Bytes,
}
