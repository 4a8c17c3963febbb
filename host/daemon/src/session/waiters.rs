//! Records the unsaved text that an `apex --wait` leaves behind, so that the next one can tell it
//! from other edits. The command cannot do that itself, because it is often killed.

use std::collections::BTreeSet;

use apex_replica::ids::BufferId;
use apex_replica::model::buffer::Buffer;
use apex_replica::model::records::{AWAITED, Setting, UNSAVED_AFTER_WAIT, UNSAVED_BEFORE_WAIT};
use apex_replica::model::state::State;

use super::context::Context;

#[derive(Debug)]
pub(super) struct Waiters {
    /// The buffers that a connected client waited for after the last step.
    awaited: BTreeSet<BufferId>,
}

impl Waiters {
    pub(super) fn new(state: &State) -> Self {
        let lists = AWAITED.members(state.meta());
        let awaited = lists.flat_map(|(_, buffers)| buffers).collect();
        Self { awaited }
    }

    pub(super) fn advance(&mut self, ctx: &mut Context) {
        let state = ctx.state();
        let awaited = AWAITED
            .members(state.meta())
            .filter(|(waiter, _)| ctx.authority.connection_of(*waiter).is_some())
            .flat_map(|(_, buffers)| buffers)
            .collect();
        let mut writes = obsolete(state);
        for &id in self.awaited.difference(&awaited) {
            if let Some(buffer) = state.buffer(id).filter(|it| it.is_modified()) {
                writes.push(UNSAVED_AFTER_WAIT.at(id).set(buffer.version()));
            }
        }
        self.awaited = awaited;
        for write in writes {
            ctx.append_meta(write.into());
            ctx.settle();
        }
    }
}

/// Returns the removals of the records whose waiter has left, or whose buffer is saved or closed.
fn obsolete(state: &State) -> Vec<Setting> {
    let meta = state.meta();
    let is_settled = |id| !state.buffer(id).is_some_and(Buffer::is_modified);
    let waiters = AWAITED
        .members(meta)
        .filter(|(id, _)| !meta.attachments.contains_key(id));
    let before = UNSAVED_BEFORE_WAIT
        .members(meta)
        .filter(|(id, _)| is_settled(*id));
    let after = UNSAVED_AFTER_WAIT
        .members(meta)
        .filter(|(id, _)| is_settled(*id));
    waiters
        .map(|(id, _)| AWAITED.at(id).clear())
        .chain(before.map(|(id, _)| UNSAVED_BEFORE_WAIT.at(id).clear()))
        .chain(after.map(|(id, _)| UNSAVED_AFTER_WAIT.at(id).clear()))
        .collect()
}
