//! Keeps output and terminals in a column beside the files on wide screens, and gives the panels
//! at each side a column of their own.

use apex_replica::ids::{ColumnId, ViewId, WindowId};
use apex_replica::model::entry::LayoutOp;
use apex_replica::model::layout::{Column, WEIGHT_DEFAULT};
use apex_replica::model::panel::Side;
use apex_replica::replica::node::NodeError;
use apex_replica::replica::windows;

use super::measure::content;
use crate::app::workspace::Workspace;
use crate::app::workspace::placement::History;
use crate::layout::docks::initial_width;
use crate::layout::share::Content;

/// The narrowest screen that gets a second column.
const WIDE_WIDTH: u16 = 140;
/// The narrowest screen that gets a column for panels.
const PANELS_WIDTH: u16 = 60;

/// Moves a new window to the column for its kind. Returns whether it moved.
pub(super) fn choose(
    history: &History,
    ws: &mut Workspace,
    window: WindowId,
) -> Result<bool, NodeError> {
    let Some(layout) = ws.state().layout() else {
        return Ok(false);
    };
    let Some(own) = layout.place(window).and_then(|(id, _)| layout.column(id)) else {
        return Ok(false);
    };
    let body = ws.text(ViewId::Body(window));
    if body.is_some_and(|(_, body, _)| history.pinned.iter().any(|name| name == body.name())) {
        return Ok(false);
    }
    let side_of = |column: &Column| {
        let mut others = column.windows.iter().filter(|slot| slot.window != window);
        let side = dock(ws, others.next()?.window)?.0;
        others
            .all(|it| dock(ws, it.window).is_some())
            .then_some(side)
    };
    let mut plain = layout.columns.iter().filter(|it| side_of(it).is_none());
    let is_other_file = |other| other != window && content(ws, other) == Content::File;
    let has_files = |column: &Column| column.windows.iter().any(|slot| is_other_file(slot.window));
    let from = own.id;
    let is_wide = ws.geometry.size.width >= WIDE_WIDTH;
    let docked = dock(ws, window).filter(|_| ws.geometry.size.width >= PANELS_WIDTH);
    let target = match content(ws, window) {
        _ if let Some((side, size)) = docked => {
            let known = layout.columns.iter().find(|it| side_of(it) == Some(side));
            Some(match known.map(|column| column.id) {
                Some(column) => column,
                None => add_side(ws, side, size)?,
            })
        }
        Content::File if own.windows.len() > 1 && !has_files(own) => {
            let recent = ws.recent.find(is_other_file);
            let place = recent.and_then(|recent| layout.place(recent));
            let first = || plain.next().map(|column| column.id);
            place.map(|(column, _)| column).or_else(first)
        }
        Content::File => None,
        _ if side_of(own).is_some() => plain.next_back().map(|column| column.id),
        _ if !is_wide || !has_files(own) => None,
        _ if plain.clone().count() == 1 && layout.columns.last().map(|it| it.id) == Some(from) => {
            Some(windows::new_column(ws.node_mut())?)
        }
        _ => plain.next_back().map(|column| column.id),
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

/// Returns the side and size of a panel that belongs at the left or the right.
fn dock(ws: &Workspace, window: WindowId) -> Option<(Side, u16)> {
    let dock = ws.state().any_dock_of(ViewId::Body(window))?;
    (dock.side != Side::Bottom).then_some((dock.side, dock.size))
}

/// Adds a column at an edge of the screen. The others keep their proportions.
fn add_side(ws: &mut Workspace, side: Side, size: u16) -> Result<ColumnId, NodeError> {
    let columns = ws.state().layout().into_iter().flat_map(|it| &it.columns);
    let mut weights: Vec<_> = columns.map(|column| (column.id, column.weight)).collect();
    let total: u64 = weights.iter().map(|(_, weight)| u64::from(*weight)).sum();
    let screen = ws.geometry.size.width;
    let width = initial_width(size, screen);
    let weight = total * u64::from(width) / u64::from(screen - width);
    let node = ws.node_mut();
    let column = windows::new_column(node)?;
    weights.push((
        column,
        u32::try_from(weight).unwrap_or(WEIGHT_DEFAULT).max(1),
    ));
    node.append_layout(LayoutOp::ColumnWeights(weights))?;
    if side == Side::Left {
        node.append_layout(LayoutOp::ColumnMove { column, index: 0 })?;
    }
    Ok(column)
}

/// Closes a column whose last panel has closed, and the last column when its last output window
/// has, unless the column's tag was edited.
pub(super) fn close_unused(history: &History, ws: &mut Workspace) -> Result<(), NodeError> {
    let Some(columns @ [_, .., last]) = ws.state().layout().map(|it| &it.columns[..]) else {
        return Ok(());
    };
    let unused = columns.iter().find(|column| {
        let mut before = history.known.values().filter(|it| it.column == column.id);
        let tag = ws.state().buffer(column.tag);
        column.windows.is_empty()
            && before.any(|it| it.is_panel || column.id == last.id && it.content != Content::File)
            && tag.is_none_or(|tag| tag.undo_group().is_none())
    });
    match unused.map(|column| column.id) {
        Some(id) => windows::close_column(ws.node_mut(), id),
        None => Ok(()),
    }
}
