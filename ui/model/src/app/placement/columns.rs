//! Keeps output and terminals in a column beside the files on wide screens.

use apex_core::ids::WindowId;
use apex_core::model::entry::LayoutOp;
use apex_core::model::layout::{Column, WEIGHT_DEFAULT};
use apex_core::replica::node::NodeError;

use super::history::History;
use super::measure::content;
use crate::app::workspace::Workspace;
use crate::layout::share::Content;

/// The narrowest screen that gets a second column.
const WIDE_WIDTH: u16 = 140;

/// Moves a new window to the column for its kind. Returns whether it moved.
pub(super) fn choose(ws: &mut Workspace, window: WindowId) -> Result<bool, NodeError> {
    let Some(layout) = ws.state().layout() else {
        return Ok(false);
    };
    let Some(own) = layout.place(window).and_then(|(id, _)| layout.column(id)) else {
        return Ok(false);
    };
    let is_other_file = |other| other != window && content(ws, other) == Content::File;
    let has_files = |column: &Column| column.windows.iter().any(|slot| is_other_file(slot.window));
    let (from, is_wide) = (own.id, ws.geometry.size.width >= WIDE_WIDTH);
    let target = match content(ws, window) {
        Content::File if own.windows.len() > 1 && !has_files(own) => {
            let recent = ws.recent.find(is_other_file);
            let place = recent.and_then(|recent| layout.place(recent));
            Some(place.map_or(layout.columns[0].id, |(column, _)| column))
        }
        Content::File => None,
        _ if !is_wide || !has_files(own) => None,
        _ if layout.columns.len() == 1 => Some(ws.node_mut().new_column()?),
        _ => layout.columns.last().map(|column| column.id),
    };
    if let Some(column) = target.filter(|column| *column != from) {
        let op = LayoutOp::WindowMove {
            window,
            column,
            index: u32::MAX,
            weight: WEIGHT_DEFAULT,
        };
        ws.node_mut().append_layout(op)?;
        return Ok(true);
    }
    Ok(false)
}

/// Closes the last column when its last output window has closed, unless its tag was edited.
pub(super) fn close_unused(history: &History, ws: &mut Workspace) -> Result<(), NodeError> {
    let Some([_, .., last]) = ws.state().layout().map(|layout| &layout.columns[..]) else {
        return Ok(());
    };
    let id = last.id;
    let had_output = history
        .known
        .values()
        .any(|known| known.column == id && known.content != Content::File);
    let is_edited = ws
        .state()
        .buffer(last.tag)
        .is_some_and(|tag| tag.undo_group().is_some());
    if last.windows.is_empty() && had_output && !is_edited {
        ws.node_mut().close_column(id)?;
    }
    Ok(())
}
