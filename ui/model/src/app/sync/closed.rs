//! This UI's copy of a private buffer that a restarted daemon has closed.

use apex_replica::ids::{BufferId, Shard, ViewId, WindowId};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::{BufferKind, BufferOp, LayoutOp};
use apex_replica::model::state::State;
use apex_replica::replica::node::{Node, NodeError};
use apex_replica::replica::windows::{self, Placement};
use apex_replica::replica::{buffers, private};
use apex_replica::text::edit;

use crate::view::metrics::text_of;

#[derive(Debug)]
pub(super) struct Closed {
    id: BufferId,
    buffer: Buffer,
    /// The session before the restart, for the windows and their places.
    before: State,
    focus: Option<ViewId>,
    /// Whether another UI led the buffer and is expected back with a copy at least as new.
    is_secondary: bool,
}

impl Closed {
    /// Returns the private buffers of `before` that `node` no longer has.
    pub(super) fn find(before: &State, node: &Node, focus: Option<ViewId>) -> Vec<Self> {
        let is_wanted = |(id, buffer): &(BufferId, &Buffer)| {
            let is_partly_loaded = buffer.kind() == BufferKind::File
                && buffer.saved().is_none()
                && !buffer.is_modified()
                && !buffer.text().is_empty();
            buffer.kind() != BufferKind::Tag
                && !is_partly_loaded
                && !before.is_fixed(*id)
                && !node.state().is_private(*id)
        };
        let attachments = &node.state().meta().attachments;
        let copy = |(id, buffer): (BufferId, &Buffer)| Self {
            id,
            buffer: buffer.clone(),
            before: before.clone(),
            focus,
            is_secondary: before.meta().lease(Shard::Buffer(id)).is_some_and(|lease| {
                lease.holder != node.attachment() && attachments.contains_key(&lease.holder)
            }),
        };
        before
            .private_buffers()
            .filter(is_wanted)
            .map(copy)
            .collect()
    }

    pub(super) fn name(&self) -> &str {
        self.buffer.name()
    }

    pub(super) fn is_unsaved(&self) -> bool {
        self.buffer.is_unsaved()
    }

    /// Returns whether the buffer is open again and this copy has nothing to add.
    pub(super) fn is_superseded(&self, state: &State) -> bool {
        let mut open = state.buffers().map(|(_, buffer)| buffer);
        open.any(|open| {
            let is_restored = self.is_secondary && open.is_private();
            (open.kind(), open.name()) == (self.buffer.kind(), self.name())
                && (is_restored || !self.is_unsaved() || open.text() == self.buffer.text())
        })
    }

    /// Creates the buffer and its windows again. If the file was reopened in the meantime, the text
    /// goes to a recovery buffer. Returns the view that should get the focus, if any.
    pub(super) fn restore(&self, node: &mut Node) -> Result<Option<ViewId>, NodeError> {
        let is_reopened =
            !self.name().is_empty() && node.state().buffer_named(self.name()).is_some();
        let id = if is_reopened {
            let name = private::recovered_name(self.name());
            buffers::restore_private(node, &self.buffer, BufferKind::Scratch, &name)?
        } else {
            buffers::restore_private(node, &self.buffer, self.buffer.kind(), self.name())?
        };
        let mut focus = None;
        for old in self.before.windows_of(self.id) {
            let new = windows::new_window(node, id, Placement::LastColumn)?;
            self.restore_place(node, old, new)?;
            self.restore_tag(node, old, new)?;
            let view = self.buffer.view(ViewId::Body(old)).unwrap_or_default();
            buffers::select(node, ViewId::Body(new), view.dot)?;
            buffers::set_origin(node, ViewId::Body(new), view.origin)?;
            if self.focus == Some(ViewId::Body(old)) {
                focus = Some(ViewId::Body(new));
            } else if self.focus == Some(ViewId::Tag(old)) {
                focus = Some(ViewId::Tag(new));
            }
        }
        Ok(focus)
    }

    fn restore_place(
        &self,
        node: &mut Node,
        old: WindowId,
        new: WindowId,
    ) -> Result<(), NodeError> {
        let Some((before, now)) = self.before.layout().zip(node.state().layout()) else {
            return Ok(());
        };
        let place = before
            .place(old)
            .filter(|(column, _)| now.column(*column).is_some());
        let Some((column, index)) = place else {
            return Ok(());
        };
        let slots = before.columns.iter().flat_map(|column| &column.windows);
        let weights = slots
            .map(|slot| {
                (
                    if slot.window == old { new } else { slot.window },
                    slot.weight,
                )
            })
            .filter(|(window, _)| now.place(*window).is_some())
            .collect();
        node.append_layout(LayoutOp::WindowMove {
            window: new,
            column,
            index: u32::try_from(index).unwrap_or(u32::MAX),
            weight: 1,
        })?;
        node.append_layout(LayoutOp::WindowWeights(weights))?;
        Ok(())
    }

    fn restore_tag(&self, node: &mut Node, old: WindowId, new: WindowId) -> Result<(), NodeError> {
        let tag_of = |state, window| text_of(state, ViewId::Tag(window));
        let tags = tag_of(&self.before, old).zip(tag_of(node.state(), new));
        let Some(((_, wanted), (id, tag))) = tags else {
            return Ok(());
        };
        let dot = wanted.view(ViewId::Tag(old)).unwrap_or_default().dot;
        if let Some(splice) = edit::difference(tag.text(), wanted.text()) {
            let op = BufferOp::Edit {
                splices: splice.into(),
                group: None,
                dot: None,
            };
            node.append_buffer(id, op)?;
        }
        buffers::select(node, ViewId::Tag(new), dot)
    }
}
