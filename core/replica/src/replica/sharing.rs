//! Which UIs share a session, and which shards move with its lead. The daemon and its clients must
//! agree on both.
//!
//! Every UI shares, except a watcher or a viewer. Each leaves the others their buffers.

use crate::ids::{AttachmentId, Shard};
use crate::model::buffer::Buffer;
use crate::model::entry::BufferKind;
use crate::model::records::SHARING_UI;
use crate::model::state::State;

/// Returns whether an attachment is a sharing UI.
#[must_use]
pub fn shares(state: &State, id: AttachmentId) -> bool {
    SHARING_UI.find(&id, state.meta()).is_some()
}

/// Returns the sharing UIs, including disconnected ones.
pub fn uis(state: &State) -> impl Iterator<Item = AttachmentId> {
    SHARING_UI.members(state.meta()).map(|(id, _)| id)
}

/// How a shard's lease follows the lead.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Tie {
    /// Commands need it: the layout, a window, a listing or an output buffer.
    Lead,
    /// It moves with the lead, unless another UI is in it. Moving it would commit a file name that
    /// is only half typed.
    Tag,
    /// It stays with its holder: a file, or a shard that the daemon always leads.
    None,
}

pub(super) fn tie(state: &State, shard: Shard) -> Tie {
    match shard {
        Shard::Layout | Shard::Window(_) => Tie::Lead,
        Shard::Meta | Shard::Term(_) => Tie::None,
        Shard::Buffer(id) => match state.buffer(id).map(Buffer::kind) {
            Some(BufferKind::File) => Tie::None,
            Some(BufferKind::Tag) => Tie::Tag,
            Some(BufferKind::Directory | BufferKind::Scratch) | None => Tie::Lead,
        },
    }
}
