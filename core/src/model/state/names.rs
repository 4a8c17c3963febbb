//! Which buffer has which name, so that one is found without going through all of them.

use ecow::EcoString;
use rpds::RedBlackTreeSetSync;
use triomphe::Arc;

use crate::ids::BufferId;
use crate::model::buffer::Buffer;
use crate::model::entry::{BufferKind, BufferOp};

/// The names of all buffers that can be found by them: those that are no tags. A clone shares them.
#[derive(Clone, Debug, Default)]
pub(super) struct Names(Arc<RedBlackTreeSetSync<(EcoString, BufferId)>>);

impl Names {
    /// Returns the first buffer of a name.
    pub(super) fn find(&self, name: &str) -> Option<BufferId> {
        let name = EcoString::from(name);
        let all = (name.clone(), BufferId::new(0))..=(name, BufferId::new(u64::MAX));
        self.0.range(all).next().map(|(_, id)| *id)
    }

    /// Takes a buffer up under the name that it has.
    pub(super) fn add(&mut self, id: BufferId, buffer: &Buffer) {
        if buffer.kind() != BufferKind::Tag {
            Arc::make_mut(&mut self.0).insert_mut((buffer.name().into(), id));
        }
    }

    /// Forgets a buffer under the name that it has.
    pub(super) fn remove(&mut self, id: BufferId, buffer: &Buffer) {
        Arc::make_mut(&mut self.0).remove_mut(&(buffer.name().into(), id));
    }
}

/// Returns whether an operation may give a buffer another name.
pub(super) const fn may_rename(op: &BufferOp) -> bool {
    matches!(
        op,
        BufferOp::Name { .. } | BufferOp::Undo { .. } | BufferOp::Redo { .. }
    )
}
