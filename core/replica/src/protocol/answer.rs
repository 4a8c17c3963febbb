//! The daemon's replies to requests: answers and errors.

use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::bytes::Bytes;
use crate::ids::{AttachmentId, BufferId, ProcessId, Seq, SessionId, Shard, Version, WindowId};
use crate::model::entry::{AttachmentKind, ChainHash};
use crate::model::registry::{Registry, RegistryEntry};
use crate::text::Span;

/// One attachment's hashes of one shard.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ShardHash {
    pub shard: Shard,
    /// The last entry that was applied.
    pub seq: Seq,
    /// The chain hash there.
    pub chain: ChainHash,
    /// blake3 of the shard's part of the state.
    pub state: [u8; 32],
}

/// A session, as listed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SessionInfo {
    pub id: SessionId,
    pub label: String,
    /// Each attachment's id, kind and name, and whether it leads the layout.
    pub attachments: Vec<(AttachmentId, AttachmentKind, String, bool)>,
    /// The number of windows.
    pub windows: u64,
    /// Names of the buffers that differ from their files.
    pub modified: Vec<String>,
    /// The root of its project, ending in a slash.
    pub project: Option<String>,
    /// Higher for a session that a UI has joined or left more recently.
    pub recency: u64,
}

/// A window, as listed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WindowInfo {
    pub id: WindowId,
    /// From 0, left to right.
    pub column: usize,
    /// Its place in the column, from 0 at the top.
    pub index: usize,
    pub name: String,
    pub tag: String,
    pub buffer: BufferId,
    /// The length of its text in code points.
    pub len: u64,
    pub is_modified: bool,
    pub is_terminal: bool,
    pub selection: Span,
}

/// A buffer, as listed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BufferInfo {
    pub id: BufferId,
    pub name: String,
    pub version: Version,
    /// The length in code points.
    pub len: u64,
    /// Whether it differs from its file.
    pub is_modified: bool,
    pub leader: AttachmentId,
}

/// A session with its buffers, tags included.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SessionSummary {
    pub info: SessionInfo,
    pub buffers: Vec<BufferInfo>,
}

/// One attachment's hashes of a session.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Hashes {
    pub of: AttachmentId,
    /// One for each shard, in order.
    pub shards: Vec<ShardHash>,
    /// The hash over all of them.
    pub state: [u8; 32],
}

/// Consecutive entries of a shard.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entries {
    pub entries: Vec<Bytes>,
    /// The first seq that is still kept.
    pub floor: Seq,
    /// The seq of the shard's last entry.
    pub head: Seq,
}

/// An answer as it travels. [`super::typed`] turns it into the type that its request names.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Answer {
    /// The request has succeeded, and has no result.
    Done,
    Session(SessionSummary),
    /// A piece of bytes; more follow under the same request until `is_last`.
    Piece {
        bytes: Bytes,
        /// Whether nothing follows.
        is_last: bool,
    },
    Hashes(Hashes),
    Entries(Entries),
    /// Lines for a person.
    Lines(Vec<String>),
    /// A file's buffer.
    Opened {
        buffer: BufferId,
        /// Whether the file does not exist yet.
        is_new: bool,
    },
    /// A process has started.
    Started(ProcessId),
    /// A piece of a text; more follow under the same request.
    Text(String),
    /// A process has exited, with its exit code or 128 plus the signal.
    Exited(i32),
    /// The registry; its entries follow under the same request.
    Registry(Registry),
    /// The next entry of the registry.
    Registered(RegistryEntry),
}

/// The kind of an error, which programs can act on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ErrorCode {
    /// The bytes are not a message, or the message is not valid at this point.
    Protocol,
    /// The append names a fence that is not the current one.
    Fenced,
    /// The append's seq is not the next one.
    WrongSeq,
    /// The operation does not fit the shard, or cannot be applied to it.
    BadOp,
    /// The client does not lead the shard.
    NotLeader,
    /// No such session, shard, buffer, tool or file.
    NotFound,
    /// The name is already in use.
    Exists,
    /// The file changed on disk since it was read or written.
    ChangedOnDisk,
    /// The operating system refused.
    System,
    /// A limit was reached.
    Limit,
    /// The sender lacks the permission.
    Denied,
    /// The same request may succeed later.
    Retry,
    /// The append has entries of a proposal that the leader was not asked about, or not any more:
    /// its author may have been told that it did not happen.
    Withdrawn,
    /// The daemon was stopped on purpose, so a client must not start another.
    Stopped,
}

/// An error that is sent to the peer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
#[error("{message}")]
pub struct ErrorMessage {
    pub code: ErrorCode,
    /// The text for the user, which says what failed and what to do.
    pub message: String,
}

impl ErrorMessage {
    /// Returns the error for a request that has reached a part of the daemon that cannot serve it.
    #[must_use]
    pub fn misplaced() -> Self {
        Self::new(ErrorCode::Protocol, "this request is not valid here")
    }

    /// Returns the error with which a daemon that was asked to stop ends requests and connections.
    #[must_use]
    pub fn daemon_stop(advice: &str) -> Self {
        Self::new(
            ErrorCode::Stopped,
            alloc::format!("the daemon stopped; {advice}"),
        )
    }

    pub fn new(code: ErrorCode, message: impl Into<String>) -> Self {
        Self {
            code,
            message: message.into(),
        }
    }
}
