//! Docking panels, and keeping them read-only.

use alloc::format;
use alloc::vec::Vec;

use super::{Node, NodeError};
use crate::ids::{BufferId, ViewId, WindowId};
use crate::model::buffer::Buffer;
use crate::model::entry::{BufferKind, BufferOp};
use crate::model::panel::{self, Docking};
use crate::model::proposal::Refusal;
use crate::model::records::DOCK;
use crate::text::Span;

/// Missing for everyone but a panel's tool. [`NodeError`] cannot get a variant for that.
pub(super) const WRITE_ACCESS: &str = "write access to the panel";

impl Node {
    /// Checks that a buffer is not a panel, or that its own tool's proposal is being applied.
    pub(super) fn check_writable(&self, id: BufferId) -> Result<(), NodeError> {
        let Some(dock) = self.state.dock(id) else {
            return Ok(());
        };
        let author = self.transaction.as_ref().map(|open| open.origin.author);
        match author.and_then(|author| self.state.meta().attachments.get(&author)) {
            Some(author) if author.name == dock.tool => Ok(()),
            _ => Err(NodeError::Missing(WRITE_ACCESS)),
        }
    }

    /// Returns the buffer and the window that a docking names.
    pub(super) fn dockable(&self, name: &str) -> Result<(BufferId, WindowId), Refusal> {
        let is_scratch = |id: &BufferId| {
            let kind = self.state.buffer(*id).map(Buffer::kind);
            kind == Some(BufferKind::Scratch) && self.state.term(id.term()).is_none()
        };
        let id = self.state.buffer_named(name).filter(is_scratch);
        id.and_then(|id| Some((id, self.window_of_buffer(id)?)))
            .ok_or_else(|| Refusal::NotFound(format!("the output window {name}")))
    }

    pub(super) fn dock(
        &mut self,
        (id, window): (BufferId, WindowId),
        docking: Docking<'_>,
    ) -> Result<(), NodeError> {
        self.check_writable(id)?;
        if self.state.dock(id) != Some(docking.dock) {
            self.append_buffer(id, DOCK.set(docking.dock).into())?;
        }
        let view = ViewId::Body(window);
        if let Some(row) = docking.current {
            let at = panel::cursor(self.existing(id)?.text(), row);
            self.select(view, Span::at(at))?;
        }
        if docking.takes_focus {
            self.focus(Some(view))?;
        }
        Ok(())
    }

    /// Moves each cursor in a panel to where it follows its row through the next edit.
    pub(super) fn hold_rows(&mut self, id: BufferId) -> Result<(), NodeError> {
        if self.state.dock(id).is_none() {
            return Ok(());
        }
        let buffer = self.existing(id)?;
        let text = buffer.text();
        let moves = buffer.views().filter_map(|(view, shown)| {
            let at = panel::cursor(text, panel::row_at(text, shown.dot.q0)?);
            let is_loose = shown.dot.q0 < at || shown.dot.q0 == text.len();
            is_loose.then_some((view, at))
        });
        for (view, at) in moves.collect::<Vec<_>>() {
            self.select(view, Span::at(at))?;
        }
        Ok(())
    }
}

/// Returns whether an operation changes a buffer's text or name.
pub(super) const fn is_write(op: &BufferOp) -> bool {
    matches!(
        op,
        BufferOp::Edit { .. }
            | BufferOp::Load { .. }
            | BufferOp::Undo { .. }
            | BufferOp::Redo { .. }
            | BufferOp::Name { .. }
    )
}
