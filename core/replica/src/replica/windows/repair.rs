//! Repairs the layout after an interrupted change.
//!
//! Creating or closing a window or column changes several shards. If the leader loses its leases or
//! its connection meanwhile, only some of those changes reach the log.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use super::tags::COLUMN_TAG;
use crate::ids::{BufferId, ColumnId, SERVER, Shard, ViewId, WindowId};
use crate::model::buffer::Buffer;
use crate::model::entry::{Body, BufferKind, BufferOp, LayoutOp};
use crate::model::layout::Column;
use crate::replica::departures;
use crate::replica::node::{Node, NodeError};
use crate::replica::trackers::damage::{has_text, is_changed, is_half, is_new_and_intact};
use crate::replica::windows::{self, Placement};

/// Places windows that are in no column, deletes incomplete windows and orphaned slots, columns and
/// tags, and opens a window for each changed buffer without one. Returns whether anything changed.
pub(crate) fn fix_layout(node: &mut Node) -> Result<bool, NodeError> {
    node.trackers.layout.check_deletions(&node.state);
    if !node.trackers.layout.needs_repair || !node.leads(Shard::Layout) || is_giving_layout(node) {
        return Ok(false);
    }
    node.trackers.layout.needs_repair = false;
    let Some(layout) = node.state().layout() else {
        return Ok(false);
    };
    let placed: BTreeSet<WindowId> = layout.windows().collect();
    let all: BTreeSet<WindowId> = node.state().windows().map(|(id, _)| id).collect();
    let half = all.iter().copied().filter(|id| is_half(node.state(), *id));
    let half: BTreeSet<WindowId> = half.collect();
    let whole: BTreeSet<WindowId> = all.difference(&half).copied().collect();
    let mut is_mended = false;
    for window in placed.difference(&whole) {
        node.append_layout(LayoutOp::WindowDel(*window))?;
        if windows::focus_view(node).and_then(ViewId::window) == Some(*window) {
            windows::focus(node, None)?;
        }
        is_mended = true;
    }
    is_mended |= fix_columns(node)?;
    for window in whole.difference(&placed) {
        windows::place_window(node, *window, Placement::LastColumn)?;
        is_mended = true;
    }
    is_mended |= end_half(node, half)?;
    is_mended |= super::sides::retire_halves(node)?;
    Ok(show_unseen(node)? || is_mended)
}

/// Starts leading shards that were just created, without scanning the whole session: opening
/// one file grants three leases. Returns false, with nothing changed, if one of the shards
/// might need a repair or has been requested by another client.
pub(in crate::replica) fn adopt_new_shards(node: &mut Node, shards: &BTreeSet<Shard>) -> bool {
    if !shards
        .iter()
        .all(|shard| is_new_and_intact(node.state(), *shard))
    {
        return false;
    }
    for shard in shards {
        let Shard::Buffer(id) = *shard else { continue };
        let Some(buffer) = node.state().buffer(id).filter(|_| node.leads(*shard)) else {
            continue;
        };
        let views = node.state().windows_of(id).map(ViewId::Body);
        let missing: Vec<ViewId> = views.filter(|view| buffer.view(*view).is_none()).collect();
        // This node leads the buffer, so appending cannot fail.
        departures::forget_gone(node, id).ok();
        for view in missing {
            windows::add_body_view(node, id, view).ok();
        }
    }
    true
}

/// Opens a window for each changed buffer without one. Either closing its last window was
/// interrupted, or the creation of its window never reached the log.
fn show_unseen(node: &mut Node) -> Result<bool, NodeError> {
    let changed = node
        .state()
        .buffers()
        .filter(|(_, buffer)| is_changed(buffer));
    let unseen = changed.map(|(id, _)| id);
    let unseen = unseen.filter(|id| node.state().windows_of(*id).next().is_none());
    let unseen: Vec<BufferId> = unseen.collect();
    for buffer in &unseen {
        windows::new_window(node, *buffer, Placement::LastColumn)?;
        node.trackers.layout.needs_repair = true;
    }
    Ok(!unseen.is_empty())
}

/// Returns whether the layout's lease has been requested from this client. The next leader must
/// then do the repair, because the daemon accepts no new shards from a client that is handing over.
fn is_giving_layout(node: &Node) -> bool {
    let lease = node.log().lease(Shard::Layout).unwrap_or_default();
    node.attachment() != SERVER && lease.pending.is_some()
}

/// Deletes the columns that have lost their tags. Their windows move to new columns, because no op
/// replaces a column's tag.
fn fix_columns(node: &mut Node) -> Result<bool, NodeError> {
    let columns = node.state().layout().map(|layout| layout.columns.clone());
    let columns = columns.unwrap_or_default().into_iter().enumerate();
    let is_bare = |(_, column): &(usize, Column)| node.state().buffer(column.tag).is_none();
    let bare: Vec<(usize, Column)> = columns.filter(is_bare).collect();
    // Start at the right, so that the remaining indexes stay valid.
    for (index, column) in bare.iter().rev() {
        if !column.windows.is_empty() {
            replace_column(node, u32::try_from(*index).unwrap_or(u32::MAX), column)?;
        }
        node.append_layout(LayoutOp::ColumnDel(column.id))?;
        if windows::focus_view(node) == Some(ViewId::Column(column.id)) {
            windows::focus(node, None)?;
        }
    }
    Ok(!bare.is_empty())
}

/// Moves a column's windows into a new column at the same index.
fn replace_column(node: &mut Node, index: u32, old: &Column) -> Result<(), NodeError> {
    let column = ColumnId::new(node.alloc());
    let tag = windows::new_tag(node, ViewId::Column(column), COLUMN_TAG)?;
    node.append_layout(LayoutOp::ColumnAdd {
        column,
        tag,
        index,
        weight: old.weight,
    })?;
    for slot in &old.windows {
        node.append_layout(LayoutOp::WindowMove {
            window: slot.window,
            column,
            index: u32::MAX,
            weight: slot.weight,
        })?;
    }
    Ok(())
}

/// Deletes incomplete windows and orphaned tags. Returns whether it deleted any.
fn end_half(node: &mut Node, half: BTreeSet<WindowId>) -> Result<bool, NodeError> {
    let mut ended: Vec<Shard> = half.into_iter().map(Shard::Window).collect();
    ended.extend(loose_tags(node).into_iter().map(Shard::Buffer));
    // Shards with another leader must wait for a later repair, when their leases have arrived.
    node.trackers.layout.needs_repair = ended.iter().any(|shard| !node.leads(*shard));
    ended.retain(|shard| node.leads(*shard));
    for shard in &ended {
        let text = match shard {
            Shard::Window(id) => node.state().buffer_of(ViewId::Body(*id)),
            _ => None,
        };
        node.delete_shard(*shard)?;
        // A buffer that has lost its last window gets a new one.
        if let Some(text) = text.filter(|text| node.state().buffer(*text).is_some())
            && windows::window_of_buffer(node, text).is_none()
        {
            windows::new_window(node, text, Placement::LastColumn)?;
            node.trackers.layout.needs_repair = true;
        }
    }
    Ok(!ended.is_empty())
}

/// Returns the tags that belong neither to the top row, a column nor a window with a body.
fn loose_tags(node: &Node) -> Vec<BufferId> {
    let layout = node.state().layout();
    let columns = layout.into_iter().flat_map(|layout| &layout.columns);
    let mut tags: BTreeSet<BufferId> = columns.map(|column| column.tag).collect();
    tags.extend(layout.map(|layout| layout.top));
    let windows = node.state().windows();
    let windows = windows.filter(|(_, window)| has_text(node.state(), window.body));
    tags.extend(windows.map(|(_, window)| window.tag));
    let all = node.state().buffers();
    let all = all.filter(|(_, buffer)| buffer.kind() == BufferKind::Tag);
    all.map(|(id, _)| id)
        .filter(|id| !tags.contains(id))
        .collect()
}

/// Adds missing views to the buffers that this node leads, and removes the views of closed windows.
/// The entries that did so may have been lost in a daemon crash.
pub(crate) fn fix_views(node: &mut Node) -> Result<(), NodeError> {
    let mut mended = Vec::new();
    for (id, window) in node.state().windows() {
        if let Body::Buffer(body) = window.body
            && node.leads(Shard::Buffer(body))
            && let Some(buffer) = node.state().buffer(body)
            && buffer.view(ViewId::Body(id)).is_none()
        {
            mended.push((body, BufferOp::ViewAdd(ViewId::Body(id))));
        }
    }
    for (shard, _) in node.log().held_by(node.attachment()) {
        let Shard::Buffer(id) = shard else { continue };
        let views = node.state().buffer(id).into_iter().flat_map(Buffer::views);
        let is_gone = |view: &ViewId| match view {
            ViewId::Body(window) => node.state().window(*window).is_none(),
            ViewId::Tag(_) | ViewId::Column(_) | ViewId::Top => false,
        };
        let gone = views.map(|(view, _)| view).filter(is_gone);
        mended.extend(gone.map(|view| (id, BufferOp::ViewDel(view))));
    }
    for (buffer, op) in mended {
        if let BufferOp::ViewAdd(view) = op {
            windows::add_body_view(node, buffer, view)?;
        } else {
            node.append_buffer(buffer, op)?;
        }
    }
    Ok(())
}
