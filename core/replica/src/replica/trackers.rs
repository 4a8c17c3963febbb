//! The local state of window management and undo, which is not replicated.
//!
//! A node carries its trackers and reports every entry to them, but never reads them. They cannot
//! append, so they have no effect on replication.

mod branches;
pub(super) mod damage;
mod renaming;
pub(super) mod reverted;
mod stale_tags;

use self::branches::Branches;
use self::damage::LayoutDamage;
use self::renaming::Renaming;
use self::stale_tags::StaleTags;
use super::sharing;
use crate::ids::{AttachmentId, BufferId, Shard};
use crate::log::{Log, Record};
use crate::model::buffer::Effect;
use crate::model::entry::{BufferOp, MetaOp, Op};
use crate::model::state::State;

/// The observers of one node's entries.
#[derive(Clone, Debug, Default)]
pub(super) struct Trackers {
    pub(super) stale_tags: StaleTags,
    pub(super) renaming: Renaming,
    pub(super) layout: LayoutDamage,
    pub(super) branches: Branches,
    /// The changes that the last snapshot took back, until the user is told.
    pub(super) reverted: reverted::Changes,
}

impl Trackers {
    /// Notes a record that the node of `attachment` has just applied.
    pub(super) fn note(
        &mut self,
        attachment: AttachmentId,
        state: &State,
        log: &Log,
        record: &Record,
        effect: &Effect,
    ) {
        self.stale_tags.note(state, record);
        self.layout.note(state, record, effect);
        match &record.entry.op {
            Op::Meta(MetaOp::LeaseGrant { shard, .. } | MetaOp::LeaseReclaim { shard, .. })
                if !log.is_held_by(*shard, attachment) =>
            {
                self.renaming.note_lost_lease(state, attachment, *shard);
            }
            Op::Buffer(BufferOp::Undo { group, .. } | BufferOp::Redo { group, .. }) => {
                if let Shard::Buffer(id) = record.shard
                    && let Some(buffer) = state.buffer(id)
                    && sharing::shares(state, attachment)
                {
                    self.branches.note(id, buffer, *group);
                }
            }
            _ => {}
        }
    }

    /// Notes that an entry of a buffer was rolled back.
    pub(super) fn note_rollback(&mut self, id: BufferId) {
        self.stale_tags.reset_status(id);
    }

    /// Drops everything about a deleted buffer.
    pub(super) fn forget(&mut self, id: BufferId) {
        self.stale_tags.forget(id);
        self.branches.forget(id);
    }
}
