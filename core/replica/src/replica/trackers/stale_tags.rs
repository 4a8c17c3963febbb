//! Tracks the buffers whose windows' tags may be out of date.

use alloc::collections::BTreeSet;

use crate::ids::{BufferId, Shard};
use crate::log::Record;
use crate::model::entry::{BufferKind, BufferOp, Op, TermOp, WindowOp};
use crate::model::mru::MruMap;
use crate::model::state::State;
use crate::replica::tag_text;

/// The buffers that have changed since the tags were last refreshed.
#[derive(Clone, Debug, Default)]
pub(in crate::replica) struct StaleTags {
    buffers: BTreeSet<BufferId>,
    /// Each buffer's status after its last edit. Most keys change neither it nor the tag.
    statuses: MruMap<BufferId, Option<EditStatus>>,
}

/// The facts that decide whether a tag shows `Undo`, `Redo` and `Put`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct EditStatus {
    can_undo: bool,
    can_redo: bool,
    is_modified: bool,
}

impl StaleTags {
    pub(in crate::replica) fn mark(&mut self, id: BufferId) {
        self.buffers.insert(id);
    }

    pub(in crate::replica) fn mark_all(&mut self, state: &State) {
        self.buffers = state.buffers().map(|(id, _)| id).collect();
    }

    pub(in crate::replica) fn take(&mut self) -> BTreeSet<BufferId> {
        core::mem::take(&mut self.buffers)
    }

    pub(super) fn note(&mut self, state: &State, record: &Record) {
        match (record.shard, &record.entry.op) {
            (Shard::Buffer(id), Op::Buffer(op)) => match op {
                BufferOp::Select(_) | BufferOp::Origin { .. } => {}
                BufferOp::Edit { .. } => self.note_edit(state, id),
                _ => {
                    self.reset_status(id);
                    self.mark(id);
                }
            },
            (Shard::Window(id), Op::Window(WindowOp::Setting { .. } | WindowOp::Body(_))) => {
                let body = tag_text::body_buffer(state, id);
                self.buffers.extend(body.map(|(id, _)| id));
            }
            (
                Shard::Term(id),
                Op::Term(TermOp::Create { .. } | TermOp::Cwd(_) | TermOp::Exit { .. }),
            ) => self.mark(id.text()),
            _ => {}
        }
    }

    fn note_edit(&mut self, state: &State, id: BufferId) {
        let Some(buffer) = state.buffer(id) else {
            return;
        };
        let status = EditStatus {
            can_undo: buffer.undo_group().is_some(),
            can_redo: buffer.redo_group().is_some(),
            is_modified: buffer.is_modified(),
        };
        let old = self
            .statuses
            .get_or_insert_with(id, || None)
            .replace(status);
        if buffer.kind() == BufferKind::Tag || old != Some(status) {
            self.mark(id);
        }
    }

    /// Makes the next edit of a buffer mark it, whatever its status.
    pub(super) fn reset_status(&mut self, id: BufferId) {
        if let Some(status) = self.statuses.get_mut(&id) {
            *status = None;
        }
    }

    pub(super) fn forget(&mut self, id: BufferId) {
        self.buffers.remove(&id);
        self.statuses.remove(&id);
    }
}
