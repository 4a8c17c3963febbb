//! Making buffers private, and creating them again after a daemon restart.

use alloc::vec::Vec;

use super::{Node, NodeError};
use crate::ids::{BufferId, Secret, Shard, ViewId};
use crate::limits;
use crate::model::buffer::Buffer;
use crate::model::buffer::private::marker;
use crate::model::entry::{BufferKind, BufferOp, SaveCause, Saved};
use crate::model::records;
use crate::protocol::features::Feature;
use crate::replica::private::is_private_name;
use crate::text::Span;

/// What [`NodeError::Missing`] names if the daemon would journal private text.
pub(in crate::replica) const DAEMON_SUPPORT: &str = "support for private buffers";
/// Characters that always fit into one `Load` entry.
const PIECE_COUNT: u64 = limits::PIECE_LEN_MAX as u64 / 4;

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
    /// Fails if the daemon would journal a private buffer like any other.
    pub(crate) const fn require_private_support(&self) -> Result<(), NodeError> {
        if !self.daemon_features.has(Feature::PrivateBuffers) {
            return Err(NodeError::Missing(DAEMON_SUPPORT));
        }
        Ok(())
    }

    /// Makes a buffer and the tags of its windows private. Earlier entries stay in the journal.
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
            self.touched.insert(id);
            self.require_private_support()?;
            self.make_private(id)?;
        }
        Ok(())
    }

    /// Creates a private buffer with the text, settings and saved state of `old`, but without its
    /// views and undo history.
    ///
    /// # Errors
    /// As [`Node::append`].
    pub fn restore_private(
        &mut self,
        old: &Buffer,
        kind: BufferKind,
        name: &str,
    ) -> Result<BufferId, NodeError> {
        self.require_private_support()?;
        let id = self.new_buffer(kind, name)?;
        self.make_private(id)?;
        for op in old.setting_ops() {
            self.append_buffer(id, op)?;
        }
        let len = old.text().len();
        for start in (0..len.div_ceil(PIECE_COUNT)).map(|index| index * PIECE_COUNT) {
            let text = old
                .text()
                .slice(Span::new(start, len.min(start + PIECE_COUNT)));
            self.append_buffer(id, BufferOp::Load { text })?;
        }
        if let Some(saved) = old.saved() {
            // The digest lets Put detect a file that changed while the daemon was down.
            let version = self.version_of(id);
            let saved = Saved {
                version,
                content: version,
                cause: SaveCause::Load,
                ..saved.clone()
            };
            self.append_buffer(id, BufferOp::Saved(saved))?;
        }
        if old.is_modified() {
            // A rename marks a buffer as modified without changing its text.
            let (name, group) = (name.into(), None);
            self.append_buffer(id, BufferOp::Name { name, group })?;
        }
        Ok(id)
    }
}
