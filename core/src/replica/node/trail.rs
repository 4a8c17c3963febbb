//! The data of a buffer's draft, and the path that positions take through its drafts.

use alloc::collections::VecDeque;
use alloc::vec::Vec;

use triomphe::Arc;

use super::bridge::Move;
use super::revision::Revision;
use crate::ids::{Seq, Version};
use crate::model::buffer::Buffer;
use crate::protocol::v2::change::Joining;
use crate::text::Text;
use crate::text::edit::Splice;

/// The history of the text that a buffer has shown since its first draft.
#[derive(Clone, Debug)]
pub(super) struct Trail {
    /// The logged text under the draft, or where the moves end if there is none.
    pub(super) base: Revision,
    /// The version before the first move.
    pub(super) floor: Version,
    pub(super) moves: VecDeque<Move>,
    pub(super) draft: Option<Draft>,
}

#[derive(Clone, Debug)]
pub(super) struct Draft {
    pub(super) strokes: Vec<Stroke>,
    pub(super) shown: Arc<Buffer>,
    /// The logged text that the strokes apply to, and the last entry that `shown` reflects.
    pub(super) base: Text,
    pub(super) seq: Option<Seq>,
}

/// One edit, in positions of the text after the strokes before it.
#[derive(Clone, Debug)]
pub(super) struct Stroke {
    pub(super) splices: Vec<Splice>,
    pub(super) joining: Joining,
    /// The bytes of its author's input that it stands for.
    pub(super) typed_len: usize,
}
