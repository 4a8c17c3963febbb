//! The requests behind `Changes`, `Revert` and `Merge`. The daemon computes their differences.

use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use serde::{Deserialize, Serialize};

use super::typed::answer_types;
use crate::ids::{AttachmentId, BufferId, GroupId, Version};
use crate::limits;
use crate::text::edit::Splice;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum HistoryRequest {
    /// Lists recent changes whose author contains this word. The payload is a `String`.
    List(String),
    /// Computes the edits that revert a change. The payload is a `Vec<Reversal>`.
    Revert(ChangeId),
    /// Merges a buffer's file into it. The payload is the number of conflicts, a `usize`.
    Merge(BufferId),
}

answer_types! {
    HistoryRequest => TypedHistoryRequest;
    list: List(author: String) -> String;
    revert: Revert(change: ChangeId) -> Vec<Reversal>;
    merge: Merge(buffer: BufferId) -> usize;
}

/// The edit that reverts a change in one buffer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Reversal {
    /// The buffer.
    pub buffer: BufferId,
    /// The version that the positions refer to.
    pub base: Version,
    /// The edit.
    pub splices: Vec<Splice>,
}

/// An undo group as the user sees it: `AUTHOR.COUNTER`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChangeId(pub GroupId);

impl ChangeId {
    /// Parses the form that users see.
    pub fn parse(text: &str) -> Option<Self> {
        let (author, counter) = text.split_once('.')?;
        let (author, counter): (u64, u64) = (author.parse().ok()?, counter.parse().ok()?);
        (author <= limits::ATTACHMENT_MAX && counter >> limits::COUNTER_BITS == 0)
            .then(|| Self(GroupId::new(AttachmentId::new(author).prefix(counter))))
    }
}

impl fmt::Display for ChangeId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let id = self.0.raw();
        let counter = id % (1 << limits::COUNTER_BITS);
        write!(f, "{}.{counter}", AttachmentId::issuer_of(id))
    }
}
