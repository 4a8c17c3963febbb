//! Docks panels, and keeps their cursors on their rows.

use alloc::format;
use alloc::vec::Vec;

use crate::ids::{BufferId, ViewId, WindowId};
use crate::model::buffer::Buffer;
use crate::model::entry::BufferKind;
use crate::model::panel::{self, Docking};
use crate::model::proposal::Refusal;
use crate::model::records::DOCK;
use crate::replica::node::{Node, NodeError};
use crate::replica::{buffers, windows};
use crate::text::Span;

/// Returns the buffer and the window that a docking names.
pub(in crate::replica) fn dockable(
    node: &Node,
    name: &str,
) -> Result<(BufferId, WindowId), Refusal> {
    let is_scratch = |id: &BufferId| {
        let kind = node.state().buffer(*id).map(Buffer::kind);
        kind == Some(BufferKind::Scratch) && node.state().term(id.term()).is_none()
    };
    let id = node.state().buffer_named(name).filter(is_scratch);
    id.and_then(|id| Some((id, windows::window_of_buffer(node, id)?)))
        .ok_or_else(|| Refusal::NotFound(format!("the output window {name}")))
}

pub(in crate::replica) fn dock(
    node: &mut Node,
    (id, window): (BufferId, WindowId),
    docking: Docking<'_>,
) -> Result<(), NodeError> {
    node.check_writable(id)?;
    if node.state().dock(id) != Some(docking.dock) {
        node.append_buffer(id, DOCK.set(docking.dock).into())?;
    }
    let view = ViewId::Body(window);
    if let Some(row) = docking.current {
        let at = panel::cursor(node.existing(id)?.text(), row);
        buffers::select(node, view, Span::at(at))?;
    }
    if docking.takes_focus {
        windows::focus(node, Some(view))?;
    }
    Ok(())
}

/// Moves each cursor in a panel to a position that will stay in its row during the next edit.
pub(in crate::replica) fn hold_rows(node: &mut Node, id: BufferId) -> Result<(), NodeError> {
    if node.state().dock(id).is_none() {
        return Ok(());
    }
    let buffer = node.existing(id)?;
    let text = buffer.text();
    let moves = buffer.views().filter_map(|(view, shown)| {
        let at = panel::cursor(text, panel::row_at(text, shown.dot.q0)?);
        let is_loose = shown.dot.q0 < at || shown.dot.q0 == text.len();
        is_loose.then_some((view, at))
    });
    for (view, at) in moves.collect::<Vec<_>>() {
        buffers::select(node, view, Span::at(at))?;
    }
    Ok(())
}
