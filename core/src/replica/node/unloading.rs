//! Deletes buffers that were loaded without a window and are no longer needed.

use alloc::vec::Vec;

use super::{Node, NodeError};
use crate::ids::{BufferId, Shard, Version};
use crate::model::proposal::Change;

pub(in crate::replica) const UNLOAD_LAYER: &str = "unload:";

impl Change {
    /// Returns a change that deletes a buffer unless it is shown or modified. Only the daemon may
    /// propose it, alone. It travels like [`Change::setting`], so an older leader ignores it.
    #[must_use]
    pub fn unload(buffer: BufferId, base: Version) -> Self {
        Self::Annotate {
            buffer,
            base,
            layer: UNLOAD_LAYER.into(),
            spans: Vec::new(),
        }
    }
}

impl Node {
    pub(in crate::replica) fn unload(&mut self, id: BufferId) -> Result<(), NodeError> {
        // Only the layout's leader knows about every window.
        let is_unused = self.leads(Shard::Layout)
            && self.window_of_buffer(id).is_none()
            && self
                .state
                .buffer(id)
                .is_some_and(|buffer| !buffer.is_unsaved());
        if is_unused {
            self.delete_shard(Shard::Buffer(id))
        } else {
            Ok(())
        }
    }
}
