//! Detects when the layout may disagree with the windows, so that it is scanned only then.

use crate::ids::{BufferId, Shard, ViewId, WindowId};
use crate::log::Record;
use crate::model::buffer::{Buffer, Effect};
use crate::model::entry::{Body, BufferKind, BufferOp, MetaOp, Op, WindowOp};
use crate::model::state::{Bookmark, State};

/// The most changed windows that are checked one by one.
const CHECKED_COUNT_MAX: usize = 64;

/// Possible damage to the layout since its last repair.
#[derive(Clone, Debug)]
pub(in crate::replica) struct LayoutDamage {
    pub(in crate::replica) needs_repair: bool,
    /// Whether a shard was deleted since `checked`.
    pub(in crate::replica) has_deletions: bool,
    checked: Bookmark,
}

impl Default for LayoutDamage {
    /// A new node has not checked its layout yet.
    fn default() -> Self {
        Self {
            needs_repair: true,
            has_deletions: false,
            checked: Bookmark::default(),
        }
    }
}

impl LayoutDamage {
    pub(super) fn note(&mut self, state: &State, record: &Record, effect: &Effect) {
        self.has_deletions |= matches!(record.entry.op, Op::Meta(MetaOp::ShardDel(_)));
        self.needs_repair |= match (record.shard, &record.entry.op) {
            (_, Op::Window(WindowOp::Create { .. })) => true,
            (_, Op::Meta(MetaOp::LeaseGrant { shard, .. })) => !is_new_and_intact(state, *shard),
            (Shard::Buffer(id), Op::Buffer(op)) => {
                // A changed buffer needs a window. Typing happens in one, so keys skip the lookup;
                // if that window was lost, the entries for its view reveal it.
                let may_be_hidden = match op {
                    BufferOp::ViewAdd(_) | BufferOp::ViewDel(_) => true,
                    _ => record.entry.origin.is_some() && *effect != Effect::None,
                };
                may_be_hidden && state.windows_with(id).next().is_none()
            }
            _ => false,
        };
    }

    /// Finds out whether deleted shards have left damage. Closing a whole window leaves none.
    pub(in crate::replica) fn check_deletions(&mut self, state: &State) {
        if !core::mem::take(&mut self.has_deletions) {
            return;
        }
        let Some(layout) = state.layout() else { return };
        let buffers = state.changed_buffers(&mut self.checked.clone(), []);
        let windows = state.changed_windows(&mut self.checked, []);
        let row_tags = || layout.columns.iter().map(|it| it.tag).chain([layout.top]);
        let is_broken = |id: WindowId| {
            is_half(state, id) || state.window(id).is_some() != layout.place(id).is_some()
        };
        let is_orphan = |id: BufferId| {
            let needs_window = |it: &Buffer| it.kind() == BufferKind::Tag || is_changed(it);
            state.buffer(id).is_some_and(needs_window)
                && state.windows_with(id).next().is_none()
                && row_tags().all(|tag| tag != id)
        };
        self.needs_repair |= windows.len() > CHECKED_COUNT_MAX
            || windows.into_iter().any(is_broken)
            || buffers.into_iter().any(is_orphan)
            || row_tags().any(|tag| state.buffer(tag).is_none())
            || state.sides().any(|id| state.comparison_of(id).is_none());
    }
}

/// Returns whether a shard is on its first lease, is not requested, and needs no repair.
pub(in crate::replica) fn is_new_and_intact(state: &State, shard: Shard) -> bool {
    let lease = state.meta().lease(shard);
    let is_first = lease.is_some_and(|lease| lease.epoch.raw() == 1 && lease.pending.is_none());
    let has_window = |view: ViewId| view.window().is_none_or(|id| state.window(id).is_some());
    is_first
        && match shard {
            Shard::Buffer(id) => state.buffer(id).is_none_or(|buffer| {
                let needs_window = buffer.kind() == BufferKind::Tag || is_changed(buffer);
                buffer.views().all(|(view, _)| has_window(view))
                    && (!needs_window || state.windows_with(id).next().is_some())
            }),
            Shard::Window(id) => {
                !is_half(state, id)
                    && state
                        .layout()
                        .is_some_and(|layout| layout.place(id).is_some())
            }
            Shard::Meta | Shard::Layout | Shard::Term(_) => false,
        }
}

/// Returns whether a window lacks its tag or its body.
pub(in crate::replica) fn is_half(state: &State, id: WindowId) -> bool {
    let window = state.window(id);
    window.is_some_and(|window| state.buffer(window.tag).is_none() || !has_text(state, window.body))
}

pub(in crate::replica) fn has_text(state: &State, body: Body) -> bool {
    match body {
        Body::Buffer(body) => state.buffer(body).is_some(),
        Body::Term(term) => state.term(term).is_some(),
    }
}

/// Returns whether a buffer holds edits or output that the user must be able to see.
pub(in crate::replica) fn is_changed(buffer: &Buffer) -> bool {
    match buffer.kind() {
        BufferKind::File | BufferKind::Directory => buffer
            .undo_group()
            .or_else(|| buffer.redo_group())
            .is_some(),
        BufferKind::Scratch => !buffer.text().is_empty() && !buffer.is_fixed(),
        BufferKind::Tag => false,
    }
}
