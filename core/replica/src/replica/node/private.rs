//! Making buffers private, and creating them again after a daemon restart.

use alloc::vec::Vec;

use super::{Node, NodeError};
use crate::ids::{BufferId, Secret, Shard, ViewId};
use crate::model::buffer::private::marker;
use crate::model::records;
use crate::replica::private::is_private_name;

/// A random value that exists only in memory.
#[derive(Clone, Debug, Default)]
pub(in crate::replica) struct Salt([u8; 32]);

impl Salt {
    /// Mixes in the secret of an attachment, which is the only randomness that core receives.
    pub(in crate::replica) fn mix(&mut self, secret: Secret) {
        self.0 = *blake3::keyed_hash(&self.0, secret.0.as_bytes()).as_bytes();
    }
}

impl Node {
    /// Makes a buffer and the tags of its windows private. The daemon erases earlier entries.
    ///
    /// # Errors
    /// As [`Node::append`].
    pub fn make_private(&mut self, id: BufferId) -> Result<(), NodeError> {
        if self.state.is_private(id) {
            return Ok(());
        }
        self.append_buffer(id, marker())?;
        let salt = blake3::Hash::from(self.salt.0).to_hex();
        self.append_buffer(id, records::PRIVATE_SALT.set(&salt).into())?;
        let windows = self.state.windows_of(id);
        let tags = windows.filter_map(|window| self.state.buffer_of(ViewId::Tag(window)));
        let tags: Vec<BufferId> = tags.filter(|tag| self.leads(Shard::Buffer(*tag))).collect();
        tags.into_iter().try_for_each(|tag| self.make_private(tag))
    }

    /// Makes a buffer private if it has, or is about to get, a private name.
    pub(in crate::replica) fn protect(
        &mut self,
        id: BufferId,
        name: &str,
    ) -> Result<(), NodeError> {
        if is_private_name(&self.state, name) {
            // After a refusal, the tag must show the old name again.
            self.trackers.stale_tags.mark(id);
            self.make_private(id)?;
        }
        Ok(())
    }
}
