//! Mending the layout: what a leader left half done that lost it while it made or closed windows
//! and columns, or that was away when it closed them.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use super::tags::COLUMN_TAG;
use super::windows::Placement;
use super::{Node, NodeError};
use crate::ids::{BufferId, SERVER, Shard, ViewId, WindowId};
use crate::model::buffer::Buffer;
use crate::model::entry::{Body, BufferKind, LayoutOp};
use crate::model::layout::Column;

impl Node {
    /// Places the windows that are in no column. Ends those without a text or a tag, and places,
    /// columns and tags of what is gone. Shows what was changed and is in no window. Returns
    /// whether there was anything.
    ///
    /// # Errors
    /// As [`Node::append`].
    pub fn mend_layout(&mut self) -> Result<bool, NodeError> {
        if !self.is_unmended || !self.leads(Shard::Layout) || self.is_giving_layout() {
            return Ok(false);
        }
        self.is_unmended = false;
        let Some(layout) = self.state.layout() else {
            return Ok(false);
        };
        let placed: BTreeSet<WindowId> = layout.windows().collect();
        let all: BTreeSet<WindowId> = self.state.windows().map(|(id, _)| id).collect();
        let half = all.iter().copied().filter(|id| self.is_half(*id));
        let half: BTreeSet<WindowId> = half.collect();
        let whole: BTreeSet<WindowId> = all.difference(&half).copied().collect();
        let mut is_mended = false;
        for window in placed.difference(&whole) {
            self.append_layout(LayoutOp::WindowDel(*window))?;
            if self.focus_view().and_then(ViewId::window) == Some(*window) {
                self.focus(None)?;
            }
            is_mended = true;
        }
        is_mended |= self.mend_columns()?;
        for window in whole.difference(&placed) {
            self.place_window(*window, Placement::LastColumn)?;
            is_mended = true;
        }
        is_mended |= self.end_half(half)?;
        Ok(self.show_unseen()? || is_mended)
    }

    /// Starts leading shards that were just created, without scanning the whole session: opening
    /// one file grants three leases. Returns false, with nothing changed, if one of the shards
    /// might need a repair or has been requested by another client.
    pub(in crate::replica) fn adopt_new_shards(&mut self, shards: &BTreeSet<Shard>) -> bool {
        if !shards.iter().all(|shard| self.is_new_and_intact(*shard)) {
            return false;
        }
        for shard in shards {
            let Shard::Buffer(id) = *shard else { continue };
            let Some(buffer) = self.state.buffer(id).filter(|_| self.leads(*shard)) else {
                continue;
            };
            let views = self.state.windows_of(id).map(ViewId::Body);
            let missing: Vec<ViewId> = views.filter(|view| buffer.view(*view).is_none()).collect();
            // This node leads the buffer, so appending cannot fail.
            self.forget_gone(id).ok();
            for view in missing {
                self.add_body_view(id, view).ok();
            }
        }
        true
    }

    /// Returns whether a shard is on its first lease, is not requested, and needs no repair.
    pub(in crate::replica) fn is_new_and_intact(&self, shard: Shard) -> bool {
        let lease = self.state.meta().lease(shard);
        let is_first = lease.is_some_and(|lease| lease.epoch.raw() == 1 && lease.pending.is_none());
        let has_window = |view: ViewId| {
            view.window()
                .is_none_or(|id| self.state.window(id).is_some())
        };
        is_first
            && match shard {
                Shard::Buffer(id) => self.state.buffer(id).is_none_or(|buffer| {
                    let needs_window = buffer.kind() == BufferKind::Tag || is_changed(buffer);
                    buffer.views().all(|(view, _)| has_window(view))
                        && (!needs_window || self.state.windows_with(id).next().is_some())
                }),
                Shard::Window(id) => {
                    !self.is_half(id)
                        && self
                            .state
                            .layout()
                            .is_some_and(|layout| layout.place(id).is_some())
                }
                Shard::Meta | Shard::Layout | Shard::Term(_) => false,
            }
    }

    /// Shows each text that was changed and has no window: whoever closed the last one did not come
    /// to close the text, or changed it in a window that was never made.
    fn show_unseen(&mut self) -> Result<bool, NodeError> {
        let changed = self
            .state
            .buffers()
            .filter(|(_, buffer)| is_changed(buffer));
        let unseen = changed.map(|(id, _)| id);
        let unseen = unseen.filter(|id| self.state.windows_of(*id).next().is_none());
        let unseen: Vec<BufferId> = unseen.collect();
        for buffer in &unseen {
            self.new_window(*buffer, Placement::LastColumn)?;
            self.is_unmended = true;
        }
        Ok(!unseen.is_empty())
    }

    /// Returns whether this node was asked for the layout: whoever gets it mends it. The daemon
    /// takes no new shards of a party that gives way to another one.
    fn is_giving_layout(&self) -> bool {
        let lease = self.log.lease(Shard::Layout).unwrap_or_default();
        self.attachment != SERVER && lease.pending.is_some()
    }

    /// Returns whether a window lacks its tag or its text.
    fn is_half(&self, id: WindowId) -> bool {
        let window = self.state.window(id);
        window.is_some_and(|window| {
            self.state.buffer(window.tag).is_none() || !self.has_text(window.body)
        })
    }

    /// Columns whose tags are gone: one without windows goes too, another gets a new tag, which
    /// only a new column can have.
    fn mend_columns(&mut self) -> Result<bool, NodeError> {
        let columns = self.state.layout().map(|layout| layout.columns.clone());
        let columns = columns.unwrap_or_default().into_iter().enumerate();
        let is_bare = |(_, column): &(usize, Column)| self.state.buffer(column.tag).is_none();
        let bare: Vec<(usize, Column)> = columns.filter(is_bare).collect();
        // From the right, so that the places of the others stay.
        for (index, column) in bare.iter().rev() {
            if !column.windows.is_empty() {
                self.replace_column(u32::try_from(*index).unwrap_or(u32::MAX), column)?;
            }
            self.append_layout(LayoutOp::ColumnDel(column.id))?;
            if self.focus_view() == Some(ViewId::Column(column.id)) {
                self.focus(None)?;
            }
        }
        Ok(!bare.is_empty())
    }

    /// Moves the windows of a column into a new one at its place.
    fn replace_column(&mut self, index: u32, old: &Column) -> Result<(), NodeError> {
        let column = self.new_column_id();
        let tag = self.new_tag(ViewId::Column(column), COLUMN_TAG)?;
        self.append_layout(LayoutOp::ColumnAdd {
            column,
            tag,
            index,
            weight: old.weight,
        })?;
        for slot in &old.windows {
            self.append_layout(LayoutOp::WindowMove {
                window: slot.window,
                column,
                index: u32::MAX,
                weight: slot.weight,
            })?;
        }
        Ok(())
    }

    /// Ends windows that are not whole, and tags of nothing. Returns whether there were any.
    fn end_half(&mut self, half: BTreeSet<WindowId>) -> Result<bool, NodeError> {
        let mut ended: Vec<Shard> = half.into_iter().map(Shard::Window).collect();
        ended.extend(self.loose_tags().into_iter().map(Shard::Buffer));
        // What is on its way here, by its leader's end or as a lease, is ended when it has come.
        self.is_unmended = ended.iter().any(|shard| !self.leads(*shard));
        ended.retain(|shard| self.leads(*shard));
        for shard in &ended {
            let text = match shard {
                Shard::Window(id) => self.state.buffer_of(ViewId::Body(*id)),
                _ => None,
            };
            self.delete_shard(*shard)?;
            // A text whose last window went without it is shown again.
            if let Some(text) = text.filter(|text| self.state.buffer(*text).is_some())
                && self.window_of_buffer(text).is_none()
            {
                self.new_window(text, Placement::LastColumn)?;
                self.is_unmended = true;
            }
        }
        Ok(!ended.is_empty())
    }

    fn has_text(&self, body: Body) -> bool {
        match body {
            Body::Buffer(body) => self.state.buffer(body).is_some(),
            Body::Term(term) => self.state.term(term).is_some(),
        }
    }

    /// Returns the tags of nothing that is there with a text.
    fn loose_tags(&self) -> Vec<BufferId> {
        let layout = self.state.layout();
        let columns = layout.into_iter().flat_map(|layout| &layout.columns);
        let mut tags: BTreeSet<BufferId> = columns.map(|column| column.tag).collect();
        tags.extend(layout.map(|layout| layout.top));
        let windows = self.state.windows();
        let windows = windows.filter(|(_, window)| self.has_text(window.body));
        tags.extend(windows.map(|(_, window)| window.tag));
        let all = self.state.buffers();
        let all = all.filter(|(_, buffer)| buffer.kind() == BufferKind::Tag);
        all.map(|(id, _)| id)
            .filter(|id| !tags.contains(id))
            .collect()
    }
}

/// Returns whether a buffer holds edits or output that the user must be able to see.
fn is_changed(buffer: &Buffer) -> bool {
    match buffer.kind() {
        BufferKind::File | BufferKind::Directory => buffer
            .undo_group()
            .or_else(|| buffer.redo_group())
            .is_some(),
        BufferKind::Scratch => !buffer.text().is_empty(),
        BufferKind::Tag => false,
    }
}
