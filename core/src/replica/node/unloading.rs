//! Deletes buffers that were loaded without a window and are no longer needed.

use super::{Node, NodeError};
use crate::ids::{BufferId, Shard};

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
