//! Closes the windows of comparisons.

use alloc::vec::Vec;

use crate::ids::{BufferId, Shard, ViewId, WindowId};
use crate::model::comparison::Comparison;
use crate::model::entry::BufferKind;
use crate::model::records::{COMPARISON, PRIVATE_COMPARISON, WINDOWLESS};
use crate::replica::node::{Node, NodeError};
use crate::replica::trackers::damage::is_changed;
use crate::replica::windows;

/// Ends the chosen comparisons. Returns whether there were any.
pub fn end(node: &mut Node, is_chosen: impl Fn(&Comparison) -> bool) -> Result<bool, NodeError> {
    let chosen = node.state().comparisons().filter(is_chosen);
    let sides: Vec<WindowId> = chosen.flat_map(|it| it.windows).collect();
    sides
        .iter()
        .try_for_each(|side| windows::check_frame(node, *side))?;
    sides.iter().try_for_each(|side| retire(node, *side))?;
    Ok(!sides.is_empty())
}

/// Closes a window and whatever makes no sense without it. A panel takes its comparison with it, as
/// does a file's last own window, and a built-in list also closes with its comparison. The caller
/// must have checked for unsaved text as if those did not exist.
pub fn close_with_dependents(node: &mut Node, window: WindowId) -> Result<(), NodeError> {
    windows::check_closing(node, window)?;
    if let Some(both) = node.state().console_windows(window) {
        both.iter()
            .try_for_each(|it| windows::check_closing(node, *it))?;
        return both
            .iter()
            .try_for_each(|it| windows::close_window(node, *it));
    }
    let state = node.state().clone();
    let body = node.buffer_of(ViewId::Body(window))?;
    let list = state.list_of(window);
    if state.own_windows_of(body).eq([window]) {
        let shows_body = |side: &WindowId| state.buffer_of(ViewId::Body(*side)) == Some(body);
        let is_preview = |comparison: &Comparison| {
            let description = &comparison.description;
            let is_own = state.dock(body).map(|dock| dock.tool) == Some(&description.tool);
            is_own && state.buffer_named(&description.panel) == Some(body)
        };
        end(node, |it| {
            it.windows.iter().any(shows_body) || is_preview(it)
        })?;
    }
    windows::close_window(node, window)?;
    let is_used = node
        .state()
        .comparisons()
        .any(|it| state.list_of(it.windows[1]) == list);
    match list.filter(|id| *id != body && !is_used && node.leads(Shard::Buffer(*id))) {
        Some(list) => state
            .windows_of(list)
            .try_for_each(|it| windows::close_window(node, it)),
        None => Ok(()),
    }
}

/// Closes the sides that have lost the other one. Returns whether there were any.
pub(super) fn retire_halves(node: &mut Node) -> Result<bool, NodeError> {
    let state = node.state();
    let halves: Vec<WindowId> = state
        .sides()
        .filter(|id| state.comparison_of(*id).is_none())
        .filter(|id| windows::check_frame(node, *id).is_ok())
        .collect();
    halves.iter().try_for_each(|side| retire(node, *side))?;
    Ok(!halves.is_empty())
}

/// Closes a side, or makes it an ordinary window if its text would be lost.
pub(super) fn retire(node: &mut Node, side: WindowId) -> Result<(), NodeError> {
    let id = node.buffer_of(ViewId::Body(side))?;
    let is_last = node.state().windows_of(id).eq([side]);
    if is_last && is_only_copy(node, id) {
        node.append_window(side, COMPARISON.clear().into())?;
        node.append_window(side, PRIVATE_COMPARISON.clear().into())?;
        return Ok(());
    }
    // The daemon unloads what stays, once the tool that has loaded it lets go.
    let buffer = node.state().buffer(id);
    let is_held = buffer.is_some_and(|it| WINDOWLESS.get(it).is_some() && !is_changed(it));
    windows::remove_window(node, side, is_held)
}

fn is_only_copy(node: &Node, id: BufferId) -> bool {
    node.state().buffer(id).is_some_and(|buffer| {
        let is_output = buffer.kind() == BufferKind::Scratch && !buffer.is_fixed();
        is_output || buffer.is_unsaved() || node.has_draft(id)
    })
}
