//! The messages by which a remote UI gets bulk data last. See `docs/internals/link.md`.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::bytes::Bytes;
use crate::ids::{BufferId, Shard};
use crate::stored::Mark;

/// A message from the UI. It has no reply.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum FeedRequest {
    /// Precedes `Hello`, which starts the feed, and each `Resync`.
    Inventory(Inventory),
    /// Names the files and terminals that are visible, or that a command waits for.
    Want(BTreeSet<Shard>),
    /// Answers a [`Delivery::Probe`] and all before it.
    Received(u64),
}

/// The part of a session that a UI already has.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Inventory {
    /// The buffers that must not become placeholders, because the UI may have edited them.
    pub present: BTreeSet<BufferId>,
    /// The positions of the buffers that the UI can reuse if they have not changed.
    pub copies: Vec<Mark>,
    /// Whether even the files that the session shows may come later.
    pub defers_visible: bool,
}

/// A message from the daemon.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Delivery {
    /// Precedes each `Welcome`.
    Omitted(Omitted),
    /// Replaces a shard by a placeholder. The bytes are a snapshot of a state with only that shard.
    Placeholder(Shard, Bytes),
    /// Starts a copy of a shard at this position: a similar snapshot, of this length.
    Begin(Mark, u64),
    /// Continues the copy, which replaces the placeholder once it is complete.
    Piece(Shard, Bytes),
    /// Carries part of a long entry.
    Fragment {
        shard: Shard,
        bytes: Bytes,
        is_last: bool,
    },
    /// Asks for [`FeedRequest::Received`] with this number.
    Probe(u64),
}

/// The shards for which a snapshot has only placeholders.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Omitted {
    /// Those that will follow.
    pub deferred: Vec<Shard>,
    /// Those that equal the UI's copies.
    pub unchanged: Vec<Shard>,
    /// The length of the snapshot if nothing were omitted.
    pub whole_len: u64,
}
