//! Focusing, showing and resizing windows. What depends on the layout is passed on to it.

pub(super) mod columns;
pub(super) mod habits;
pub(super) mod home;
pub(super) mod media;
pub(super) mod panel;
pub(super) mod panes;
pub(super) mod placeholders;
pub(super) mod placement;
mod places;
pub(super) mod recent_files;
pub(super) mod scroll;
pub(super) mod sides;
pub(super) mod weights;

use apex_replica::ids::{ViewId, WindowId};
use apex_replica::text::Span;

use self::scroll::{Reveal, reveal};
use super::workspace::{NO_FOCUS, Workspace};

use super::failure::{Result, miss};
use super::intent::Intent;
use crate::input::{Button, Direction};
use crate::layout::tree::Axis;

/// The body rows that a newly shown window gets, if the column has room.
const SHOWN_ROWS_MIN: u16 = 5;

/// Focuses a window and brings its selection into view.
pub(super) fn show(ws: &mut Workspace, window: WindowId) {
    let view = ViewId::Body(window);
    ws.set_focus(view);
    ws.selected = Some(view);
    uncover_rows(ws, window, SHOWN_ROWS_MIN);
    reveal(ws, view, ws.dot(view).q0, Reveal::Quarter);
}

/// Makes a folder this UI's project without leaving the session. Returns the intent that lists it.
pub(super) fn enter_folder(ws: &mut Workspace, folder: &str) -> Option<Intent> {
    let root = home::as_directory(folder);
    if ws.project() == Some(&root) {
        return None;
    }
    home::set(ws, &root, &root);
    Some(Intent::open(root.to_string(), String::new()))
}

/// Returns the focus to the body after a command was executed in `view`, if that is a tag.
pub(super) fn leave_tag(ws: &mut Workspace, view: ViewId) {
    match view {
        _ if ws.focus != Some(view) => {}
        ViewId::Tag(window) => ws.set_focus(ViewId::Body(window)),
        ViewId::Top | ViewId::Column(_) if ws.has_panes() => ws.focus_active_pane(),
        ViewId::Top | ViewId::Column(_) | ViewId::Body(_) => {}
    }
}

pub(super) fn tag_or_body(ws: &mut Workspace) {
    match ws.focus {
        Some(ViewId::Body(window)) => focus_tag(ws, window),
        Some(ViewId::Tag(window)) => ws.set_focus(ViewId::Body(window)),
        _ if ws.has_panes() => ws.focus_active_pane(),
        Some(ViewId::Column(_) | ViewId::Top) | None => {
            let first = ws.geometry.screen.windows().next();
            if let Some(window) = ws.selected.and_then(ViewId::window).or(first.map(|w| w.id)) {
                ws.set_focus(ViewId::Body(window));
            }
        }
    }
}

/// Focuses a tag. On the first visit the cursor goes to the end, unless a name can be typed there.
fn focus_tag(ws: &mut Workspace, window: WindowId) {
    let tag = ViewId::Tag(window);
    ws.set_focus(tag);
    let body = ws.text(ViewId::Body(window));
    let is_named = body.is_none_or(|(_, body, _)| !body.name().is_empty());
    let awaits_name = !is_named && ws.session.is_acme();
    if !awaits_name && ws.dot(tag) == Span::at(0) {
        ws.set_dot(tag, Span::at(ws.end_of(tag)));
    }
}

pub(super) fn focus_column_tag(ws: &mut Workspace) {
    let Some(layout) = ws.state().layout() else {
        return;
    };
    let own = match ws.focus {
        Some(ViewId::Column(column)) => Some(column),
        view => view
            .and_then(ViewId::window)
            .and_then(|window| Some(layout.place(window)?.0)),
    };
    if let Some(column) = own.or(layout.columns.first().map(|column| column.id)) {
        ws.set_focus(ViewId::Column(column));
    }
}

pub(super) fn focus_towards(ws: &mut Workspace, direction: Direction) -> Result {
    if ws.has_panes() {
        panes::focus_towards(ws, direction)?;
    } else {
        columns::focus_towards(ws, direction);
    }
    Ok(())
}

/// Focuses the next visible window, or the first after the last.
pub(super) fn focus_next(ws: &mut Workspace) {
    let visible: Vec<_> = ws.geometry.visible_windows().collect();
    let own = visible
        .iter()
        .position(|it| ws.focused_window() == Some(*it));
    if let Some(next) = visible.get(own.map_or(0, |own| (own + 1) % visible.len())) {
        ws.set_focus(ViewId::Body(*next));
    }
}

/// Focuses the visible window that had the focus before the current one.
pub(super) fn focus_previous(ws: &mut Workspace) -> Result {
    let previous = ws.recent.find(|window| {
        ws.focused_window() != Some(window) && ws.geometry.visible_windows().any(|it| it == window)
    });
    match previous {
        Some(window) => ws.set_focus(ViewId::Body(window)),
        None => return miss("no other pane has been used"),
    }
    Ok(())
}

/// Goes to the next or previous open file.
pub(super) fn step(ws: &mut Workspace, is_forward: bool) -> Result {
    match (ws.has_panes(), is_forward) {
        (true, _) => panes::step(ws, is_forward)?,
        (false, true) => columns::focus_towards(ws, Direction::Down),
        (false, false) => columns::focus_towards(ws, Direction::Up),
    }
    Ok(())
}

/// Returns to the buffer that was used before the current one. With panes, output does not count.
pub(super) fn show_previous(ws: &mut Workspace) -> Result {
    let buffer = |window| ws.state().buffer_of(ViewId::Body(window));
    let current = ws.last_window.and_then(buffer);
    let panes = &ws.geometry.panes;
    let previous = ws.recent.find(|window| {
        let is_output = ws.has_panes() && panes.catalog.outputs.contains(&window);
        let is_panel = ws.kind(ViewId::Body(window)).is_docked();
        buffer(window).is_some_and(|buffer| Some(buffer) != current) && !is_output && !is_panel
    });
    match previous {
        Some(window) => {
            ws.set_focus(ViewId::Body(window));
            uncover(ws, window);
        }
        None => step(ws, false)?,
    }
    Ok(())
}

/// Makes at least one row of a window's body visible.
pub(super) fn uncover(ws: &mut Workspace, window: WindowId) {
    uncover_rows(ws, window, 1);
}

/// Gives a window's body `rows` rows in its column. With panes it opens the panel for an output
/// window, and a document needs the focus to be shown.
pub(super) fn uncover_rows(ws: &mut Workspace, window: WindowId, rows: u16) {
    ws.arrange();
    if !ws.has_panes() {
        return columns::uncover_rows(ws, window, rows);
    }
    let panes = &mut ws.geometry.panes;
    if panes.catalog.outputs.contains(&window) && panes.shown.visible_panel() != Some(window) {
        let old = panes.shown.panel.replace(window);
        panes.shown.zoomed = None;
        if old.is_some() && ws.focused_window() == old {
            ws.set_focus(ViewId::Body(window));
        }
        ws.arrange();
    }
}

pub(super) fn grow_focused(ws: &mut Workspace, button: Button) -> Result {
    match ws.focus.and_then(|view| ws.window_for(view)) {
        Some(window) => grow(ws, window, button),
        None => miss(NO_FOCUS),
    }
}

/// Handles a click on a window's box.
pub(super) fn grow(ws: &mut Workspace, window: WindowId, button: Button) -> Result {
    match button {
        _ if !ws.has_panes() => columns::grow(ws, window, button)?,
        Button::First => panes::resize(ws, window, Axis::Down, true),
        Button::Second | Button::Third => panes::toggle_zoom(ws, window),
    }
    Ok(())
}

/// Handles a window's box that was dragged to a cell.
pub(super) fn drop_window(ws: &mut Workspace, window: WindowId, x: u16, y: u16) -> Result {
    if ws.has_panes() {
        panes::drop_corner(ws, window, x, y);
    } else {
        columns::drop_window(ws, window, x, y)?;
    }
    Ok(())
}

pub(super) fn move_focused(ws: &mut Workspace, direction: Direction) -> Result {
    if ws.has_panes() {
        panes::swap_towards(ws, direction)
    } else {
        columns::move_focused(ws, direction)
    }
}

/// Notes where the pointer rests. Under it, a tag shows its commands, and a gutter its folds.
pub(crate) fn point_at(ws: &mut Workspace, x: u16, y: u16) {
    let pointed = ws.geometry.visible.windows().find_map(|window| {
        if window.tag.contains(x, y) {
            return Some(ViewId::Tag(window.id));
        }
        let body = ViewId::Body(window.id);
        let is_in_gutter = window.body.contains(x, y) && x < ws.geometry.text_area(body)?.x;
        is_in_gutter.then_some(body)
    });

    if std::mem::replace(&mut ws.pointed, pointed) != pointed {
        ws.arrange();
    }
}
