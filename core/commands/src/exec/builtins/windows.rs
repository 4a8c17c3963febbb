//! Commands that create, close and arrange windows and columns.

mod losses;

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::vec;
use alloc::vec::Vec;

use apex_replica::ids::{BufferId, ColumnId, Shard, ViewId, WindowId};
use apex_replica::model::entry::{BufferKind, LayoutOp};
use apex_replica::model::layout::Column;
use apex_replica::replica::node::NodeError;
use apex_replica::replica::windows::{self, Placement, sides};
use apex_replica::sort::Sort;

use self::losses::{Closing, confirm};
use super::open;
use crate::exec::call::Call;
use crate::exec::context::Context;
use crate::exec::effect::Effect;
use crate::exec::env::Env;
use crate::exec::error::{Error, Result};
use crate::exec::resolution::Sequel;

/// The narrowest column that can be split, in cells.
const COLUMN_WIDTH_MIN: u16 = 20;

pub(crate) fn new(cx: &mut Context<'_>, call: &Call) -> Result {
    cx.env.require_lead()?;
    if call.argument.is_empty() {
        return new_empty(cx, call.placement());
    }
    open::open_each(cx, &call.argument, Some(call.placement()))
}

fn new_empty(cx: &mut Context<'_>, placement: Placement) -> Result {
    let buffer = cx.env.node_mut().new_buffer(BufferKind::File, "")?;
    let window = windows::new_window(cx.env.node_mut(), buffer, placement)?;
    cx.focus(ViewId::Body(window), 1)
}

pub(crate) fn newcol(cx: &mut Context<'_>, _: &Call) -> Result {
    cx.env.require_lead()?;
    if cx.env.last_column_width < COLUMN_WIDTH_MIN {
        return Err(Error::alert("the last column is too narrow to split"));
    }
    let column = windows::new_column(cx.env.node_mut())?;
    new_empty(cx, Placement::Column(column))
}

/// Continues when the driver may add or remove a view of the command's window.
fn with_window(
    cx: &mut Context<'_>,
    call: &Call,
    then: fn(&mut Context<'_>, WindowId) -> Result,
) -> Result {
    cx.env.require_lead()?;
    let window = cx.env.window(call.view)?;
    cx.with_lead(buffers_of(&cx.env, &parts_of(&cx.env, window)), move |cx| {
        if cx.env.terminal(ViewId::Body(window)).is_some() {
            return then(cx, window);
        }
        cx.with_lease(ViewId::Body(window), move |cx| then(cx, window))
    })
}

/// Returns a window, or both windows of its console.
fn parts_of(env: &Env<'_>, window: WindowId) -> Vec<WindowId> {
    env.state()
        .console_windows(window)
        .map_or_else(|| vec![window], Vec::from)
}

/// Returns the shards of the windows' bodies and tags.
fn buffers_of(env: &Env<'_>, windows: &[WindowId]) -> Vec<Shard> {
    let views = (windows.iter()).flat_map(|id| [ViewId::Body(*id), ViewId::Tag(*id)]);
    let buffers = views.filter_map(|view| env.state().buffer_of(view));
    buffers.map(Shard::Buffer).collect()
}

pub(crate) fn zerox(cx: &mut Context<'_>, call: &Call) -> Result {
    with_window(cx, call, |cx, window| {
        if cx.env.buffer(ViewId::Body(window))?.1.kind() == BufferKind::Directory {
            return Err(Error::alert("Zerox does not work on a directory"));
        }
        if cx.env.state().console_windows(window).is_some() {
            return Err(Error::alert("Zerox does not work on a console"));
        }
        add_clone(cx, window)
    })
}

fn add_clone(cx: &mut Context<'_>, window: WindowId) -> Result {
    let clone = windows::zerox(cx.env.node_mut(), window)?;
    cx.task().created = Some(clone);
    let body = ViewId::Body(window);
    if let Some(shown) = cx.env.local_view(body) {
        cx.select(ViewId::Body(clone), shown.dot)?;
    }
    let (buffer, _) = cx.env.buffer(body)?;
    cx.focus(ViewId::Body(clone), 1)?;
    open::after_acceptance(cx, clone, move |cx, is_open| {
        if is_open {
            return Ok(());
        }
        cx.after_edits(buffer, move |cx| {
            cx.with_lease(body, move |cx| add_clone(cx, window))
        })
    })
}

pub(crate) fn del(cx: &mut Context<'_>, call: &Call) -> Result {
    let window = cx.env.window(call.view)?;
    if cx.env.state().is_side(window) {
        return close_side(cx, window);
    }
    with_window(cx, call, |cx, window| {
        let (id, buffer) = cx.env.buffer(ViewId::Body(window))?;
        let warned = cx.warning(id);
        let finish = move |cx: &mut Context<'_>| {
            // This Del cannot confirm a warning that appeared while it waited.
            if cx.warning(id) != warned {
                cx.warnings_mut().remove(&id);
            }
            close_unless_lossy(cx, window)
        };
        // A Put that is still running may make the warning unnecessary.
        if buffer.is_unsaved() {
            cx.after_saves(finish)
        } else {
            finish(cx)
        }
    })
}

fn close_unless_lossy(cx: &mut Context<'_>, window: WindowId) -> Result {
    let closing = Closing::by("Del", ViewId::Body(window), parts_of(&cx.env, window));
    confirm(cx, closing, move |cx| close(cx, window))
}

/// Closes several windows, or none if that would lose something.
pub(crate) fn close_all(cx: &mut Context<'_>, view: ViewId, windows: Vec<WindowId>) -> Result {
    cx.with_lead(buffers_of(&cx.env, &windows), move |cx| {
        let closing = Closing {
            sequel: Sequel::Close(windows.clone()),
            ..Closing::by("D", view, windows.clone())
        };
        confirm(cx, closing, move |cx| {
            for window in windows {
                // A side of a comparison takes the other one along.
                if cx.env.state().window(window).is_some() {
                    close(cx, window)?;
                }
            }
            Ok(())
        })
    })
}

/// Ends a comparison. That discards no text, so it needs no warning.
fn close_side(cx: &mut Context<'_>, side: WindowId) -> Result {
    let list = cx.env.state().list_of(side).map(Shard::Buffer);
    cx.with_lead(Vec::from_iter(list), move |cx| {
        // A save that is still running decides whether the file stays open, and may end it too.
        cx.after_saves(move |cx| match cx.env.state().window(side) {
            Some(_) => close(cx, side),
            None => Ok(()),
        })
    })
}

pub(crate) fn delete(cx: &mut Context<'_>, call: &Call) -> Result {
    with_window(cx, call, close)
}

/// Closes every other window on a file or directory. Those with unsaved changes stay.
pub(crate) fn delothers(cx: &mut Context<'_>, call: &Call) -> Result {
    cx.env.require_lead()?;
    let (own, _) = cx.env.buffer(cx.env.body(call.view)?)?;
    let (windows, _) = other_files(cx, own);
    let closing = Closing::by("Delothers", call.view, windows.clone());
    let view = call.view;
    confirm(cx, closing, move |cx| {
        let (still_saved, kept_count) = other_files(cx, own);
        let checked: BTreeSet<_> = windows.into_iter().collect();
        for window in still_saved.into_iter().filter(|id| checked.contains(id)) {
            windows::close_window(cx.env.node_mut(), window)?;
        }
        close_other_comparisons(cx, view)?;
        cx.emit(Effect::Closed);
        if kept_count > 0 {
            cx.status(format!("{kept_count} left open: unsaved or in use"));
        }
        Ok(())
    })
}

/// Ends this UI's comparisons, except one that has `view`. Their unsaved texts stay open.
fn close_other_comparisons(cx: &mut Context<'_>, view: ViewId) -> Result {
    let ui = cx.env.node().attachment();
    let stays = |side: &WindowId| view.window() == Some(*side);

    sides::end(cx.env.node_mut(), |comparison| {
        comparison.ui == ui && !comparison.windows.iter().any(stays)
    })?;
    Ok(())
}

/// Returns the windows on other files that can be closed without loss, and how many cannot.
fn other_files(cx: &mut Context<'_>, own: BufferId) -> (Vec<WindowId>, usize) {
    let env = &cx.env;
    let others = env.state().windows().filter_map(|(window, _)| {
        let (id, buffer) = env.buffer(ViewId::Body(window)).ok()?;
        let is_file = matches!(buffer.kind(), BufferKind::File | BufferKind::Directory);
        (id != own && is_file && !env.state().is_side(window))
            .then(|| (window, env.leads(id) && !buffer.is_unsaved()))
    });
    let (saved, kept): (Vec<_>, Vec<_>) = others.partition(|(_, is_saved)| *is_saved);
    let saved = saved.into_iter().map(|(window, _)| window);
    (saved.collect(), kept.len())
}

fn close(cx: &mut Context<'_>, window: WindowId) -> Result {
    cx.env.require_lead()?;
    sides::close_with_dependents(cx.env.node_mut(), window)?;
    cx.emit(Effect::Closed);
    Ok(())
}

/// Returns the column that a command acts on, and its windows.
fn column(env: &Env<'_>, view: ViewId) -> Result<(ColumnId, Vec<WindowId>)> {
    env.require_lead()?;
    let layout = env.state().layout();
    let layout = layout.ok_or(NodeError::Missing("the layout"))?;
    let id = match view {
        ViewId::Column(id) => Some(id),
        _ => layout.place(env.window(view)?).map(|(id, _)| id),
    };
    let Column { id, windows, .. } = id
        .and_then(|id| layout.column(id))
        .ok_or(NodeError::Missing("the column"))?;
    Ok((*id, windows.iter().map(|slot| slot.window).collect()))
}

pub(crate) fn delcol(cx: &mut Context<'_>, call: &Call) -> Result {
    let (view, (_, windows)) = (call.view, column(&cx.env, call.view)?);
    cx.with_lead(buffers_of(&cx.env, &windows), move |cx| {
        close_column(cx, view)
    })
}

fn close_column(cx: &mut Context<'_>, view: ViewId) -> Result {
    let (column, windows) = column(&cx.env, view)?;
    for window in &windows {
        let (id, _) = cx.env.buffer(ViewId::Body(*window))?;
        if !cx.env.leads(id)
            && let Some(lease) = cx.env.node().log().lease(Shard::Buffer(id))
        {
            return Err(Error::alert(format!(
                "cannot close the column: client {} leads one of its windows",
                lease.holder
            )));
        }
    }
    let checked = windows.clone();
    confirm(cx, Closing::by("Delcol", view, windows), move |cx| {
        if self::column(&cx.env, view)? != (column, checked) {
            return Err(Error::alert("the column has changed; run `Delcol` again"));
        }
        windows::close_column(cx.env.node_mut(), column)?;
        cx.emit(Effect::Closed);
        Ok(())
    })
}

pub(crate) fn sort(cx: &mut Context<'_>, call: &Call) -> Result {
    let (column, mut windows) = column(&cx.env, call.view)?;
    let body = |window: &WindowId| cx.env.buffer(ViewId::Body(*window));
    windows.order_by_key(|window| body(window).map_or("", |(_, buffer)| buffer.name()));
    let op = LayoutOp::Sort { column, windows };
    cx.env.node_mut().append_layout(op)?;
    Ok(())
}
