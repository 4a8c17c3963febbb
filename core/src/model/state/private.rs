//! Queries for private buffers, and copies of a state without their contents.

use super::State;
use crate::ids::{BufferId, Shard, ViewId};
use crate::model::buffer::Buffer;

impl State {
    /// Returns whether a buffer exists and is private.
    #[must_use]
    pub fn is_private(&self, id: BufferId) -> bool {
        self.buffer(id).is_some_and(Buffer::is_private)
    }

    /// Returns whether a view shows a private buffer.
    #[must_use]
    pub fn is_private_view(&self, view: ViewId) -> bool {
        self.buffer_of(view).is_some_and(|id| self.is_private(id))
    }

    pub(crate) fn is_private_shard(&self, shard: Shard) -> bool {
        matches!(shard, Shard::Buffer(id) if self.is_private(id))
    }

    /// Returns the private buffers, including the tags of their windows, in order of id.
    pub fn private_buffers(&self) -> impl Iterator<Item = (BufferId, &Buffer)> {
        self.buffers().filter(|(_, buffer)| buffer.is_private())
    }

    /// Returns a copy in which each private buffer is an empty placeholder.
    pub(crate) fn redacted(&self) -> Self {
        let mut copy = self.clone();
        for (id, buffer) in self.private_buffers() {
            copy.add_buffer(id, buffer.redacted());
        }
        copy
    }
}
