//! The user's actions on panes: splitting, closing, resizing, zooming and moving among them.

use apex_replica::ids::{ViewId, WindowId};
use apex_replica::model::entry::BufferKind;
use apex_replica::model::panel::Side;
use apex_replica::model::records::{PANEL_SIZES, SHOWN_PANES, TAB_ORDER};
use apex_replica::replica::windows;

use super::habits;
use crate::app::failure::{Failure, Result, fail, miss};
use crate::app::intent::Intent;
use crate::app::workspace::{NO_FOCUS, Workspace};
use crate::input::Direction;
use crate::layout::Rect;
use crate::layout::tree::{Axis, Border, PANE_COUNT_MAX, Tree};
use crate::view;

pub(crate) const NO_PANES: &str = "this needs panes; set layout to panes in the palette";
const NO_OTHER_FILE: &str = "no other file is open";
const NO_PANE: &str = "there is no pane in that direction";

/// Splits the active pane. A file is shown twice; any other window gets the last file beside it.
pub(crate) fn split(ws: &mut Workspace, axis: Axis) -> Result<Option<Intent>> {
    if !ws.has_panes() {
        let command = match axis {
            Axis::Right => "Newcol",
            Axis::Down => "Zerox",
        };
        return Ok(Some(Intent::command(ws.command_view(), command)));
    }
    if ws.comparisons.shown().is_some() {
        return miss("a comparison cannot be split; close it first");
    }
    let panes = &ws.geometry.panes;
    let Some((active, area)) = panes.active().and_then(|id| Some((id, area_of(ws, id)?))) else {
        return miss(NO_FOCUS);
    };
    if axis.extent(area).1 < 2 * axis.len_min() || panes.shown.panes().len() >= PANE_COUNT_MAX {
        return fail("there is no room for another pane; close or resize one");
    }
    let view = ViewId::Body(active);
    let kind = ws.text(view).ok_or(Failure::Evident)?.1.kind();
    let can_copy = kind == BufferKind::File && ws.session.client.can_lead();
    if let Some(other) = panes.hidden(&ws.recent).filter(|_| !can_copy) {
        ws.geometry.panes.split(axis, other);
        focus(ws, other);
        return Ok(None);
    }
    ws.geometry.panes.next_split = Some(axis);
    let is_listing = kind == BufferKind::Directory;
    Ok(Some(Intent::command(
        view,
        if is_listing { "Newcol" } else { "Zerox" },
    )))
}

/// Closes the focused pane or the panel. Its window stays open in the background, unless it is a
/// tool's panel.
pub(crate) fn close(ws: &mut Workspace) -> Result<Option<Intent>> {
    let body = ws.focused_body();
    if let Some(body) = body.filter(|body| ws.kind(*body).is_docked()) {
        return Ok((!hide_shared_dock(ws)).then(|| Intent::command(body, "Del")));
    }
    let window = focused(ws)?;
    if ws.state().is_side(window) {
        return Ok(Some(Intent::command(ViewId::Body(window), "Del")));
    }
    let shown = &mut ws.geometry.panes.shown;
    match &mut shown.tree {
        _ if shown.panel == Some(window) => close_panel(ws),
        Some(tree @ Tree::Split(_)) => {
            tree.remove(window);
            ws.focus_active_pane();
        }
        _ => ws.info("this is the only pane; Close closes its file"),
    }
    Ok(None)
}

/// Hides the focused panel of a tool, if closing it would take it from another UI, or the
/// focused console. Returns whether it did.
pub(crate) fn hide_shared_dock(ws: &mut Workspace) -> bool {
    let is_shared_dock = |window: &WindowId| {
        ws.geometry.panes.catalog.docked.contains(window) && ws.is_shown_elsewhere(*window)
            || ws.state().console_windows(*window).is_some()
    };
    let window = ws.focused_window().filter(is_shared_dock);
    let Some(window) = window.filter(|_| ws.has_panes()) else {
        return false;
    };
    let window = ws
        .state()
        .console_windows(window)
        .map_or(window, |[transcript, _]| transcript);
    ws.geometry.panes.hide_dock(window);
    ws.focus_active_pane();
    true
}

/// Shows a file in a pane that does not have the focus, which may be a new one, unless the focus
/// is in a file.
pub(crate) fn show_beside(ws: &mut Workspace, window: WindowId) {
    let focused = ws.focused_body().and_then(|view| ws.buffer(view));
    if focused.is_some_and(|it| it.kind() == BufferKind::File) {
        return;
    }
    ws.arrange();
    let focus = ws.focused_window();
    ws.geometry.panes.show_beside(window, focus);
    ws.arrange();
}

/// Shows a document in the pane of another, and focuses it. If it has a pane, the two swap places.
pub(crate) fn move_to_pane(ws: &mut Workspace, window: WindowId, pane: WindowId) {
    let buffer = |id| ws.state().buffer_of(ViewId::Body(id));
    if buffer(window) == buffer(pane) {
        return focus(ws, pane);
    }

    match &mut ws.geometry.panes.shown.tree {
        Some(tree) if tree.contains(window) && tree.contains(pane) => tree.swap(window, pane),
        // A document replaces the one that had the focus before it.
        Some(tree) if tree.contains(pane) => focus(ws, pane),
        _ => {}
    }
    focus(ws, window);
}

/// Brings the next panel of the focused side to the front. From a file, goes to a panel.
pub(crate) fn next_panel(ws: &mut Workspace) -> Result {
    let window = focused(ws)?;
    let panes = &ws.geometry.panes;
    let front = |side| {
        let docked = panes
            .shown
            .docks
            .at(side)
            .next()
            .map(|docked| docked.window);
        docked.or(panes.shown.panel.filter(|_panel| side == Side::Bottom))
    };
    let is_output = panes.shown.panel == Some(window);
    let next = match panes
        .shown
        .docks
        .side_of(window)
        .or(is_output.then_some(Side::Bottom))
    {
        Some(side) => {
            let tabs = panes.tabs(ws.state(), side);
            let own = tabs.iter().position(|(tab, _)| Some(*tab) == front(side));
            let next = own.filter(|_own| tabs.len() > 1);
            next.map(|own| tabs[(own + 1) % tabs.len()].0)
        }
        None => Side::ALL.into_iter().find_map(front),
    };
    let Some(next) = next else {
        return miss("there is no other panel on this side");
    };
    let field = ws.state().console_windows(next).map(|[_, field]| field);
    focus(ws, field.unwrap_or(next));
    Ok(())
}

pub(crate) fn close_others(ws: &mut Workspace) -> Result {
    focused(ws)?;
    ws.geometry.panes.shown.tree = ws.geometry.panes.active().map(Tree::Pane);
    close_panel(ws);
    Ok(())
}

pub(crate) fn close_panel(ws: &mut Workspace) {
    let closed = ws.geometry.panes.shown.panel.take();
    if closed.is_some() && ws.focused_window() == closed {
        ws.focus_after_closing();
        ws.arrange();
    }
}

/// Lets a window fill the screen, or shows the others again.
pub(crate) fn toggle_zoom(ws: &mut Workspace, window: WindowId) {
    if ws.focused_window() != Some(window) {
        focus(ws, window);
    }
    let zoomed = &mut ws.geometry.panes.shown.zoomed;
    *zoomed = zoomed.xor(Some(window));
    ws.arrange();
}

/// Makes the focused pane larger or smaller along an axis, or along the other if that has no split.
pub(crate) fn resize_focused(ws: &mut Workspace, axis: Axis, is_larger: bool) -> Result {
    resize(ws, focused(ws)?, axis, is_larger);
    Ok(())
}

pub(crate) fn resize(ws: &mut Workspace, window: WindowId, axis: Axis, is_larger: bool) {
    let has_moved = [axis, axis.other()].into_iter().any(|axis| {
        let step = match axis {
            Axis::Right => 5,
            Axis::Down => 2,
        };
        move_border(ws, window, axis, &|border| {
            Some(if border.follows_pane == is_larger {
                border.at.saturating_add(step)
            } else {
                border.at.saturating_sub(step)
            })
        })
    });
    if !has_moved {
        ws.info("this pane already fills the screen");
    }
}

/// Moves the top left corner of a pane or the panel to where its box was dropped.
pub(crate) fn drop_corner(ws: &mut Workspace, window: WindowId, x: u16, y: u16) {
    move_edge(ws, window, Axis::Right, x);
    move_edge(ws, window, Axis::Down, y);
}

/// Moves the left or the top edge of a pane or a panel.
pub(crate) fn move_edge(ws: &mut Workspace, window: WindowId, axis: Axis, at: u16) {
    let edge = area_of(ws, window).map(|area| axis.extent(area).0);
    move_border(ws, window, axis, &|border| {
        (Some(border.at) == edge).then_some(at)
    });
}

/// Moves the nearest border for which `to` returns a place. The panels' are the outermost ones.
fn move_border(
    ws: &mut Workspace,
    window: WindowId,
    axis: Axis,
    to: &dyn Fn(Border) -> Option<u16>,
) -> bool {
    let whole = view::below_top_row(ws.geometry.inner_size());
    let strip = ws.geometry.panes.shown.strip();
    let panel_top = strip.first().and_then(|id| area_of(ws, *id)).map(|it| it.y);
    let shown = &mut ws.geometry.panes.shown;
    let centre = shown.docks.centre(whole);
    let above = centre.first_rows(panel_top.unwrap_or(u16::MAX) - whole.y);
    let own_side = shown.docks.side_of(window).filter(|it| *it != Side::Bottom);
    shown.zoomed = None;
    let tree = shown.tree.as_mut().filter(|_| shown.pair.is_none());
    let mut has_moved = tree.is_some_and(|tree| tree.move_border(above, window, axis, to));
    let follows_pane = !strip.contains(&window);
    let border = panel_top.map(|at| Border { at, follows_pane });
    if let Some(top) = border
        .filter(|_| !has_moved && axis == Axis::Down && own_side.is_none())
        .and_then(to)
    {
        shown.docks.bottom_rows = Some(whole.bottom().saturating_sub(top));
        has_moved = true;
    }
    for side in [Side::Left, Side::Right] {
        let follows_pane = (side == Side::Left) == own_side.is_some();
        let is_candidate = axis == Axis::Right && own_side.is_none_or(|own| own == side);
        let at = shown.docks.edge(whole, side);
        let at = at.filter(|_| is_candidate && !has_moved);
        if let Some(x) = at.and_then(|at| to(Border { at, follows_pane })) {
            shown.docks.move_edge(whole, side, x);
            has_moved = true;
        }
    }
    ws.arrange();
    has_moved
}

/// Returns the side whose panels end at a column of the screen.
pub(crate) fn edge_at(ws: &Workspace, x: u16) -> Option<Side> {
    let whole = view::below_top_row(ws.geometry.inner_size());
    let shown = &ws.geometry.panes.shown;
    let mut sides = Side::ALL.into_iter();
    let side = sides.find(|side| shown.docks.edge(whole, *side) == Some(x));
    side.filter(|_| ws.has_panes() && shown.zoomed.is_none())
}

pub(crate) fn drag_edge(ws: &mut Workspace, side: Side, x: u16) {
    let whole = view::below_top_row(ws.geometry.inner_size());
    ws.geometry.panes.shown.docks.move_edge(whole, side, x);
    ws.arrange();
}

/// Focuses the neighbouring pane or the panel. Without one, steps through the open files, or
/// through the tabs at the bottom. With the standard keys, Up and Down never leave a file that way.
pub(crate) fn focus_towards(ws: &mut Workspace, direction: Direction) -> Result {
    let window = ws.focused_window();
    let panes = &ws.geometry.panes;
    let is_at_bottom = |window| {
        panes.shown.panel == Some(window) || panes.shown.docks.side_of(window) == Some(Side::Bottom)
    };
    let has_tabs = window.is_some_and(is_at_bottom)
        && matches!(direction, Direction::Left | Direction::Right)
        && panes.tabs(ws.state(), Side::Bottom).len() > 1;
    match window.map(|window| neighbour(ws, window, direction)) {
        Some(Some(neighbour)) => focus(ws, neighbour),
        Some(None) if has_tabs => next_panel(ws)?,
        Some(None) => {
            let advice = habits::instead_of_focusing(ws, direction);
            // Someone who meant to move a line would go on typing in another file.
            if let (Some(advice), Direction::Up | Direction::Down) = (advice, direction) {
                return miss(format!("{NO_PANE}; {advice}"));
            }

            let stepped = step(ws, matches!(direction, Direction::Right | Direction::Down));
            match (advice, stepped) {
                (Some(advice), Err(_)) => return miss(format!("{NO_OTHER_FILE}; {advice}")),
                (_, stepped) => stepped?,
            }
        }
        None => ws.focus_active_pane(),
    }
    Ok(())
}

/// Shows the next or previous document of the file row that no pane shows.
pub(crate) fn step(ws: &mut Workspace, is_forward: bool) -> Result {
    let panes = &ws.geometry.panes;
    let buffer = |window| ws.state().buffer_of(ViewId::Body(window));
    let mut windows: Vec<_> = panes.catalog.tabs.iter().map(|tab| tab.window).collect();
    windows.retain(|window| panes.catalog.documents.contains(window));
    if !is_forward {
        windows.reverse();
    }
    let current = panes.active().and_then(buffer);
    let index = windows.iter().position(|window| buffer(*window) == current);
    windows.rotate_left(index.unwrap_or(0));
    let uncovered = panes
        .shown
        .panes()
        .into_iter()
        .filter(|_| panes.shown.pair.is_none());
    let shown: Vec<_> = uncovered.map(buffer).collect();
    match windows.into_iter().find(|id| !shown.contains(&buffer(*id))) {
        Some(window) => focus(ws, window),
        None => return miss(NO_OTHER_FILE),
    }
    Ok(())
}

/// Swaps the focused pane with its neighbour.
pub(crate) fn swap_towards(ws: &mut Workspace, direction: Direction) -> Result {
    let window = focused(ws)?;
    let other = neighbour(ws, window, direction);
    let shown = &mut ws.geometry.panes.shown;
    let other = other.filter(|other| shown.in_pane(*other) && shown.in_pane(window));
    match shown.tree.as_mut().zip(other) {
        Some((tree, other)) => tree.swap(window, other),
        None => match habits::instead_of_swapping(ws, direction) {
            Some(advice) => ws.info(format!("{NO_PANE}; {advice}")),
            None => ws.info(NO_PANE),
        },
    }
    Ok(())
}

/// Closes the copies that splits no longer show, and stores the arrangement for the next UI.
pub(crate) fn update(ws: &mut Workspace) {
    if !ws.has_panes() || !ws.session.is_leading() || ws.comparisons.shown().is_some() {
        return;
    }
    if ws.pending.is_empty() {
        for window in ws.geometry.panes.unused_copies(ws.state()) {
            let view = ViewId::Body(window);
            let is_held_elsewhere = ws.session.has_company() && !ws.leads_text(view);
            if ws.text(view).is_some() && (is_held_elsewhere || ws.is_shown_elsewhere(window)) {
                continue;
            }
            ws.geometry.panes.forget_copy(window);
            if is_spare(ws, window) && windows::close_window(ws.node_mut(), window).is_ok() {
                ws.refresh();
            }
        }
    }
    if ws.geometry.panes.is_isolated || !ws.awaited.is_empty() {
        return;
    }

    let Some(top) = ws.buffer(ViewId::Top) else {
        return;
    };
    let shown = &ws.geometry.panes.shown;
    let changes = [
        SHOWN_PANES.update(top, shown.to_words()),
        PANEL_SIZES.update(top, shown.docks.sizes()),
    ];
    for change in changes.into_iter().flatten() {
        ws.store(ViewId::Top, change);
    }

    if ws.leads_text(ViewId::Top) && std::mem::take(&mut ws.geometry.panes.catalog.has_new_order) {
        let order = ws.geometry.panes.catalog.order_to_store();
        ws.store_in_top_row(&TAB_ORDER, order);
    }
}

/// Returns whether closing a window loses nothing: its buffer has another, and its tag is unedited.
fn is_spare(ws: &Workspace, window: WindowId) -> bool {
    let texts = ws
        .text(ViewId::Body(window))
        .zip(ws.text(ViewId::Tag(window)));
    texts.is_some_and(|((body, ..), (_, tag, _))| {
        ws.state().own_windows_of(body).count() > 1 && tag.undo_group().is_none()
    })
}

fn focus(ws: &mut Workspace, window: WindowId) {
    ws.set_focus(ViewId::Body(window));
    ws.arrange();
}

/// Returns the window that an action on panes applies to.
fn focused(ws: &Workspace) -> Result<WindowId> {
    if !ws.has_panes() {
        return miss(NO_PANES);
    }
    let window = ws.focused_window();
    let window = window.or(ws.geometry.panes.active());
    window.map_or_else(|| miss(NO_FOCUS), Ok)
}

/// Returns the areas that the windows have when none is zoomed.
fn areas(ws: &Workspace) -> Vec<(WindowId, Rect)> {
    let geometry = &ws.geometry;
    view::pane_areas(
        ws.state(),
        geometry.inner_size(),
        &geometry.options,
        &geometry.panes.shown,
    )
}

fn area_of(ws: &Workspace, window: WindowId) -> Option<Rect> {
    let mut areas = areas(ws).into_iter();
    areas.find_map(|(id, area)| (id == window).then_some(area))
}

/// Returns the most recently used of the windows that touch one side of a window.
fn neighbour(ws: &Workspace, window: WindowId, direction: Direction) -> Option<WindowId> {
    let own = area_of(ws, window)?;
    let mut touching = areas(ws);
    touching.retain(|(id, area)| {
        let is_level = area.y < own.bottom() && own.y < area.bottom();
        let is_in_line = area.x < own.right() && own.x < area.right();
        *id != window
            && match direction {
                Direction::Left => is_level && area.right() == own.x,
                Direction::Right => is_level && area.x == own.right(),
                Direction::Up => is_in_line && area.bottom() == own.y,
                Direction::Down => is_in_line && area.y == own.bottom(),
            }
    });
    let latest = ws
        .recent
        .find(|id| touching.iter().any(|(it, _)| *it == id));
    latest.or(touching.first().map(|(id, _)| *id))
}
