//! Creates, places and closes windows and columns.

pub mod comparisons;
pub(super) mod consoles;
pub(super) mod panels;
pub(crate) mod repair;
pub mod sides;
pub mod tags;

use alloc::string::{String, ToString};
use alloc::vec;
use alloc::vec::Vec;

use self::tags::{COLUMN_TAG, TOP_TAG};
use crate::ids::{BufferId, ColumnId, Shard, ViewId, WindowId};
use crate::model::buffer::{Buffer, View, is_errors_name};
use crate::model::entry::{Body, BufferKind, BufferOp, Dot, LayoutOp, WindowOp};
use crate::model::layout::{Column, Layout, WEIGHT_DEFAULT};
use crate::model::preset;
use crate::model::records::{USER_DIRECTORY, WINDOWLESS};
use crate::protocol::shell::BUILD_WINDOW;
use crate::replica::node::{Node, NodeError};
use crate::replica::{buffers, tag_text};
use crate::text::Span;
use crate::text::edit::Splice;

/// The position of a new window.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Placement {
    /// Into the column that has the focus, splitting its largest window.
    #[default]
    Active,
    /// Into the last column, like `+Errors`.
    LastColumn,
    /// Below a window, splitting it.
    Below(WindowId),
    /// At the end of a column.
    Column(ColumnId),
}

/// The slot of a new window, and the remaining weight of the window that it splits.
#[derive(Clone, Copy)]
struct Place {
    column: ColumnId,
    index: u32,
    weight: u32,
    split: Option<(WindowId, u32)>,
}

/// Creates a new session's layout: the top row, one column and a directory window.
///
/// # Errors
/// As [`Node::append`].
pub fn init_session(
    node: &mut Node,
    directory: &str,
    listing: &str,
) -> Result<WindowId, NodeError> {
    node.create_shard(Shard::Layout)?;
    let top = new_tag(node, ViewId::Top, TOP_TAG)?;
    node.append_layout(LayoutOp::Create { top })?;
    let column = new_column(node)?;
    let body = node.new_buffer(BufferKind::Directory, directory)?;
    node.append_buffer(
        body,
        BufferOp::Load {
            text: listing.into(),
        },
    )?;
    let window = new_window(node, body, Placement::Column(column))?;
    focus(node, Some(ViewId::Body(window)))?;
    tags::refresh(node)?;
    Ok(window)
}

/// Creates a tag's buffer and its view.
fn new_tag(node: &mut Node, view: ViewId, text: &str) -> Result<BufferId, NodeError> {
    let tag = node.new_buffer(BufferKind::Tag, "")?;
    node.append_buffer(tag, BufferOp::ViewAdd(view))?;
    if !text.is_empty() {
        node.append_edit(tag, Splice::new(Span::at(0), text), None)?;
    }
    Ok(tag)
}

/// Adds a column at the right, taking two fifths of the last one, and returns it.
///
/// # Errors
/// As [`Node::append`].
pub fn new_column(node: &mut Node) -> Result<ColumnId, NodeError> {
    let id = ColumnId::new(node.alloc());
    let last = node
        .state()
        .layout()
        .and_then(|layout| layout.columns.last());
    let (old, weight) = match last {
        Some(last) => {
            let taken = last.weight / 5 * 2;
            (Some((last.id, last.weight - taken)), taken.max(1))
        }
        None => (None, WEIGHT_DEFAULT),
    };
    let tag = new_tag(node, ViewId::Column(id), COLUMN_TAG)?;
    let index = u32::MAX;
    node.append_layout(LayoutOp::ColumnAdd {
        column: id,
        tag,
        index,
        weight,
    })?;
    if let Some(old) = old {
        node.append_layout(LayoutOp::ColumnWeights(vec![old]))?;
    }
    Ok(id)
}

/// Checks that this node leads every shard that closing a window changes.
pub(super) fn check_closing(node: &Node, id: WindowId) -> Result<(), NodeError> {
    check_frame(node, id)?;
    match node.state().window(id).map(|window| window.body) {
        Some(Body::Buffer(body)) if !node.state().is_side(id) => {
            node.check_led(Shard::Buffer(body))
        }
        _ => Ok(()),
    }
}

/// Checks that this node leads a window, its tag and the layout.
fn check_frame(node: &Node, id: WindowId) -> Result<(), NodeError> {
    let window = node.state().window(id);
    let window = window.ok_or(NodeError::Missing("the window"))?;
    let shards = [Shard::Layout, Shard::Window(id), Shard::Buffer(window.tag)];
    shards
        .into_iter()
        .try_for_each(|shard| node.check_led(shard))
}

/// Closes a column and its windows, even if they have unsaved changes.
///
/// # Errors
/// The column does not exist, or part of it has another leader. Nothing has changed.
pub fn close_column(node: &mut Node, id: ColumnId) -> Result<(), NodeError> {
    let layout = existing_layout(node)?;
    let column = layout.column(id).ok_or(NodeError::Missing("the column"))?;
    let tag = column.tag;
    let weight = column.weight;
    let windows: Vec<WindowId> = column.windows.iter().map(|slot| slot.window).collect();
    let index = layout
        .columns
        .iter()
        .position(|column| column.id == id)
        .unwrap_or(0);
    let heir = if index > 0 { index - 1 } else { 1 };
    let heir = layout
        .columns
        .get(heir)
        .map(|heir| (heir.id, heir.weight + weight));
    node.check_led(Shard::Buffer(tag))?;
    let mut parts = windows.iter();
    parts.try_for_each(|window| check_closing(node, *window))?;
    for window in windows {
        remove_window(node, window, false)?;
    }
    sides::retire_halves(node)?;
    node.append_layout(LayoutOp::ColumnDel(id))?;
    if let Some(heir) = heir {
        node.append_layout(LayoutOp::ColumnWeights(vec![heir]))?;
    }
    if focus_view(node) == Some(ViewId::Column(id)) {
        focus(node, None)?;
    }
    node.delete_shard(Shard::Buffer(tag))
}

fn existing_layout(node: &Node) -> Result<&Layout, NodeError> {
    node.state()
        .layout()
        .ok_or(NodeError::Missing("the layout"))
}

/// Returns the view that has the keyboard focus.
#[must_use]
pub fn focus_view(node: &Node) -> Option<ViewId> {
    node.state().layout().and_then(|layout| layout.focus)
}

/// Gives a view the keyboard focus.
///
/// # Errors
/// As [`Node::append`].
pub fn focus(node: &mut Node, view: Option<ViewId>) -> Result<(), NodeError> {
    if focus_view(node) != view {
        node.append_layout(LayoutOp::Focus(view))?;
    }
    Ok(())
}

/// Shows a buffer in a new window. The focus stays where it is.
///
/// # Errors
/// No such buffer or column, or as [`Node::append`].
pub fn new_window(
    node: &mut Node,
    body: BufferId,
    placement: Placement,
) -> Result<WindowId, NodeError> {
    node.existing(body)?;
    let place = place_for(node, placement)?;
    let needed_repair = node.trackers.layout.needs_repair;
    let id = WindowId::new(node.alloc());
    let tag = new_tag(node, ViewId::Tag(id), "")?;
    if node.state().is_private(body) {
        node.make_private(tag)?;
    }
    node.create_shard(Shard::Window(id))?;
    let shown = match node.state().term(body.term()) {
        Some(_) => Body::Term(body.term()),
        None => Body::Buffer(body),
    };
    node.append_window(id, WindowOp::Create { tag, body: shown })?;
    // If the daemon is still loading the buffer, the view is added when the lease arrives.
    if node.leads(Shard::Buffer(body)) {
        add_body_view(node, body, ViewId::Body(id))?;
    }
    add_to_column(node, id, &place)?;
    // The window is complete, so creating it does not require a scan of the layout.
    node.trackers.layout.needs_repair = needed_repair;
    tags::refresh(node)?;
    Ok(id)
}

/// Adds a window's view to a buffer. If a tool or script has loaded and edited the file without
/// a window, the view starts at the change.
fn add_body_view(node: &mut Node, id: BufferId, view: ViewId) -> Result<(), NodeError> {
    let buffer = node.existing(id)?;
    let is_unseen = WINDOWLESS.get(buffer).is_some() && buffer.views().next().is_none();
    let start = latest_change(buffer).filter(|_| is_unseen && !preset::is_acme(node.state()));
    node.append_buffer(id, BufferOp::ViewAdd(view))?;
    if let Some(View { dot, origin }) = start {
        node.append_buffer(id, BufferOp::Select(Dot { view, at: dot }))?;
        node.append_buffer(id, BufferOp::Origin { view, at: origin })?;
    }
    Ok(())
}

/// Adds an unplaced window to a column.
fn place_window(node: &mut Node, window: WindowId, placement: Placement) -> Result<(), NodeError> {
    let place = place_for(node, placement)?;
    add_to_column(node, window, &place)
}

fn add_to_column(node: &mut Node, window: WindowId, place: &Place) -> Result<(), NodeError> {
    let Place {
        column,
        index,
        weight,
        split,
    } = *place;
    node.append_layout(LayoutOp::WindowAdd {
        window,
        column,
        index,
        weight,
    })?;
    if let Some(split) = split {
        node.append_layout(LayoutOp::WindowWeights(vec![split]))?;
    }
    Ok(())
}

/// Chooses the slot of a new window. Creates a column if there is none.
fn place_for(node: &mut Node, placement: Placement) -> Result<Place, NodeError> {
    if node
        .state()
        .layout()
        .is_some_and(|layout| layout.columns.is_empty())
    {
        new_column(node)?;
    }
    let layout = existing_layout(node)?;
    let missing = NodeError::Missing("the column");
    let column = match placement {
        Placement::Active => active_column(node),
        Placement::LastColumn => layout.columns.last(),
        Placement::Below(window) => layout
            .place(window)
            .and_then(|(column, _)| layout.column(column)),
        Placement::Column(column) => layout.column(column),
    };
    let column = column.ok_or(missing)?;
    let split = match placement {
        Placement::Below(window) => column.windows.iter().position(|s| s.window == window),
        _ => (0..column.windows.len()).max_by_key(|i| (column.windows[*i].weight, *i)),
    };
    let Some(split) = split else {
        let index = 0;
        let weight = WEIGHT_DEFAULT;
        return Ok(Place {
            column: column.id,
            index,
            weight,
            split: None,
        });
    };
    let slot = column.windows[split];
    let taken = slot.weight / 2;
    let index = u32::try_from(split + 1).unwrap_or(u32::MAX);
    let split = Some((slot.window, slot.weight - taken));
    Ok(Place {
        column: column.id,
        index,
        weight: taken,
        split,
    })
}

/// Returns the column that has the focus, else the last one.
#[must_use]
pub fn active_column(node: &Node) -> Option<&Column> {
    let layout = node.state().layout()?;
    let focused = layout.focus.and_then(|focus| match focus {
        ViewId::Column(column) => Some(column),
        view => layout.place(view.window()?).map(|(id, _)| id),
    });
    focused
        .and_then(|id| layout.column(id))
        .or_else(|| layout.columns.last())
}

/// Shows a window's buffer in a second window below it, with a view of its own.
///
/// # Errors
/// No such window, or as [`Node::append`].
pub fn zerox(node: &mut Node, window: WindowId) -> Result<WindowId, NodeError> {
    let old = ViewId::Body(window);
    let body = node.buffer_of(old)?;
    let view = node.view(old)?;
    let id = new_window(node, body, Placement::Below(window))?;
    if node.state().term(body.term()).is_some() {
        // Each UI keeps its views of a terminal locally.
        return Ok(id);
    }
    buffers::select(node, ViewId::Body(id), view.dot)?;
    buffers::set_origin(node, ViewId::Body(id), view.origin)?;
    Ok(id)
}

/// Closes a window, and its buffer if no other window shows it, even with unsaved changes. A side
/// of a comparison closes together with the other one, and never discards text.
///
/// # Errors
/// The window does not exist, or part of it has another leader. Nothing has changed.
pub fn close_window(node: &mut Node, window: WindowId) -> Result<(), NodeError> {
    check_closing(node, window)?;
    match node.state().comparison_of(window) {
        Some(comparison) => sides::end(node, |it| it.windows == comparison.windows).map(drop),
        None if node.state().is_side(window) => sides::retire(node, window),
        None => remove_window(node, window, false),
    }
}

/// Removes a window. Its buffer stays if it has another window or leader, or with `keeps_buffer`.
fn remove_window(node: &mut Node, window: WindowId, keeps_buffer: bool) -> Result<(), NodeError> {
    let closed = node
        .state()
        .window(window)
        .ok_or(NodeError::Missing("the window"))?;
    let tag = closed.tag;
    let body = closed.body;
    let layout = existing_layout(node)?;
    let heir = layout.place(window).and_then(|(column, index)| {
        let windows = &layout.column(column)?.windows;
        let heir = if index > 0 {
            windows.get(index - 1)
        } else {
            windows.get(1)
        }?;
        Some((heir.window, heir.weight + windows[index].weight))
    });
    let is_placed = layout.place(window).is_some();
    let had_focus = focus_view(node).and_then(ViewId::window) == Some(window);
    if is_placed {
        node.append_layout(LayoutOp::WindowDel(window))?;
    }
    if let Some(heir) = heir {
        node.append_layout(LayoutOp::WindowWeights(vec![heir]))?;
    }
    if had_focus {
        focus(node, heir.map(|(window, _)| ViewId::Body(window)))?;
    }
    if let Body::Buffer(body) = body
        && node.leads(Shard::Buffer(body))
    {
        let view = ViewId::Body(window);
        if !keeps_buffer && node.state().windows_of(body).all(|other| other == window) {
            node.delete_shard(Shard::Buffer(body))?;
        } else if node.existing(body)?.view(view).is_some() {
            node.append_buffer(body, BufferOp::ViewDel(view))?;
        }
    }
    node.trackers.renaming.cancel(window);
    node.delete_shard(Shard::Window(window))?;
    node.delete_shard(Shard::Buffer(tag))
}

/// Like [`window_of_buffer`], without the sides of comparisons, unless the text is fixed.
pub fn own_window(node: &Node, buffer: BufferId) -> Option<WindowId> {
    let state = node.state();
    let window =
        window_of_buffer(node, buffer).filter(|it| !state.is_side(*it) || state.is_fixed(buffer));
    window.or_else(|| state.own_windows_of(buffer).next())
}

/// Returns the window that shows a buffer: the focused one if it does, else the first.
#[must_use]
pub fn window_of_buffer(node: &Node, buffer: BufferId) -> Option<WindowId> {
    let focused = focus_view(node).and_then(ViewId::window);
    let mut windows = node.state().windows_of(buffer);
    let first = windows.next()?;
    Some(
        windows
            .find(|window| Some(*window) == focused)
            .unwrap_or(first),
    )
}

/// Returns the buffer with this name and its window. Creates a scratch buffer or a window if
/// needed.
///
/// # Errors
/// As [`Node::append`].
pub fn scratch_window(
    node: &mut Node,
    name: &str,
    placement: Placement,
) -> Result<(BufferId, WindowId), NodeError> {
    let buffer = match node.state().buffer_named(name) {
        Some(buffer) => buffer,
        None => node.new_buffer(BufferKind::Scratch, name)?,
    };
    node.protect(buffer, name)?;
    let window = match window_of_buffer(node, buffer) {
        Some(window) => window,
        None => new_window(node, buffer, placement)?,
    };
    Ok((buffer, window))
}

/// Appends to a scratch window such as `DIR/+Errors`, creating it if needed. Cursors at the end of
/// the text stay at the end.
///
/// # Errors
/// As [`Node::append`].
pub fn append_scratch(
    node: &mut Node,
    name: &str,
    text: &str,
) -> Result<(BufferId, WindowId), NodeError> {
    let (id, window) = scratch_window(node, name, Placement::LastColumn)?;
    let buffer = node.existing(id)?;
    let end = buffer.text().len();
    let followers: Vec<ViewId> = buffer
        .views()
        .filter(|(_, view)| view.dot == Span::at(end))
        .map(|(view, _)| view)
        .collect();
    let splice = appended(buffer, text);
    node.append_edit(id, splice, None)?;
    for view in followers {
        buffers::select(node, view, Span::at(u64::MAX))?;
    }
    Ok((id, window))
}

/// Returns the splice that appends text. A program's output that starts with a lone carriage return
/// replaces the last line, unless the user may have typed there.
fn appended(buffer: &Buffer, text: &str) -> Splice {
    let old = buffer.text();
    let end = Span::at(old.len());
    let is_output = is_errors_name(buffer.name()) || buffer.name().ends_with(BUILD_WINDOW);
    let is_replacement = |rest: &&str| is_output && rest.starts_with(|c| c != '\n');
    match text.strip_prefix('\r').filter(is_replacement) {
        None => Splice::new(end, text),
        Some(rest) if buffer.undo_group().is_some() => Splice::new(end, String::from("\n") + rest),
        Some(rest) => Splice::new(Span::new(old.line_start(old.line_of(end.q0)), end.q0), rest),
    }
}

/// Takes the descriptions of the user's commands whose effects the last snapshot lacked.
pub fn take_reverted(node: &mut Node) -> super::trackers::reverted::Changes {
    core::mem::take(&mut node.trackers.reverted)
}

/// Records the directory in which windows without a file name work. The root is ignored.
///
/// # Errors
/// As [`Node::append`].
pub fn set_user_directory(node: &mut Node, directory: &str) -> Result<(), NodeError> {
    let top = node.buffer_of(ViewId::Top)?;
    let value = alloc::format!("{}/", directory.trim_end_matches('/'));
    let known = node
        .state()
        .buffer(top)
        .and_then(|top| USER_DIRECTORY.get(top));
    if value != "/" && known != Some(&value) {
        node.append_buffer(top, USER_DIRECTORY.set(&value).into())?;
    }
    Ok(())
}

/// Returns the directory part of a window's name, including the final slash.
#[must_use]
pub fn directory_of(node: &Node, view: ViewId) -> Option<String> {
    let window = view.window()?;
    let name = match node.state().buffer_of(ViewId::Body(window)) {
        Some(body) if node.trackers.renaming.window() != Some(window) => {
            node.state().buffer(body)?.name().to_string()
        }
        _ => tag_text::name_in_tag(node.state(), ViewId::Tag(window))?,
    };
    name.rfind('/').map(|slash| name[..=slash].to_string())
}

/// Returns a view with its cursor at the start of a buffer's latest edit, a few lines from its top.
fn latest_change(buffer: &Buffer) -> Option<View> {
    const CONTEXT_LINES: u64 = 3;
    let text = buffer.text();
    let steps = buffer.undo_groups().next()?.iter_steps();
    let first = steps.rev().find_map(|step| step.splices().first())?;
    let q = text.align(first.at.q0);
    Some(View {
        dot: Span::at(q),
        origin: text.line_start(text.line_of(q).saturating_sub(CONTEXT_LINES)),
    })
}
