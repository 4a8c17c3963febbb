//! Sizes the windows in columns as they open, close and get the focus. `preset = "acme"` turns this
//! off.
//!
//! The core places a window without knowing the screen. The leading UI then compares the layout
//! with the one that it last saw, and logs better weights.

mod columns;
mod measure;

use apex_replica::ids::{Shard, ViewId, WindowId};

use self::measure::{content, panes};
use super::weights::set_heights;
use crate::app::workspace::Workspace;
use crate::app::workspace::placement::{History, Inputs, Known};
use crate::layout::share::{self, Content, Pane, USABLE_ROWS};

/// Places new windows, reuses the rows of closed ones, and keeps the focused one usable.
pub(crate) fn update(ws: &mut Workspace, is_paused: bool) {
    if std::mem::replace(&mut ws.placement.is_paused, is_paused) {
        ws.placement.inputs = None;
    }
    run(ws, |_, _| {});
}

/// Gives a window's body at least `rows` rows if there is room, without moving the focus.
pub(crate) fn show(ws: &mut Workspace, window: WindowId, rows: u16) {
    run(ws, |history, ws| {
        history.touch(window);
        expand(history, ws, window, rows);
    });
}

fn run(ws: &mut Workspace, then: impl FnOnce(&mut History, &mut Workspace)) {
    let is_automatic = !ws.session.is_acme() && !ws.has_panes();
    if ws.placement.is_paused || !is_automatic || !ws.session.is_leading() {
        ws.placement.inputs = None;
        return ws.placement.pinned.clear();
    }
    ws.arrange();
    let mut history = std::mem::take(&mut ws.placement);
    if history.inputs != Some(inputs(ws)) {
        catch_up(&mut history, ws);
    }
    history.pinned.clear();
    then(&mut history, ws);
    if history.inputs != Some(inputs(ws)) {
        remember(&mut history, ws);
    }
    ws.placement = history;
}

fn catch_up(history: &mut History, ws: &mut Workspace) {
    let focus = inputs(ws).focus;
    if let Some(window) = focus {
        history.touch(window);
    }
    if history.inputs.is_some() {
        let known = history.known.keys().copied();
        let changed = ws
            .state()
            .changed_windows(&mut history.bookmark.clone(), known);
        let (mut new, closed): (Vec<_>, Vec<_>) = changed
            .into_iter()
            .partition(|it| ws.state().window(*it).is_some());
        new.retain(|window| !history.known.contains_key(window));
        let mut has_moved = false;
        for window in new {
            history.touch(window);
            match columns::choose(history, ws, window) {
                Ok(is_moved) => has_moved |= is_moved,
                Err(error) => ws.error(&error),
            }
        }
        let result = columns::close_unused(history, ws);
        ws.check(result);
        ws.arrange();
        for column in 0..ws.geometry.screen.columns.len() {
            let id = ws.geometry.screen.columns[column].id;
            let was_here =
                |window: &WindowId| history.known.get(window).is_some_and(|it| it.column == id);
            share_column(
                history,
                ws,
                column,
                has_moved || closed.iter().any(was_here),
            );
        }
    }
    // Getting the lead is no reason to change what other UIs see.
    let is_change = history
        .inputs
        .is_some_and(|old| (old.focus, old.size) != (focus, ws.geometry.size));
    if let Some(window) = focus.filter(|_| is_change || !ws.session.has_company()) {
        expand(history, ws, window, 1);
    }
}

/// Starts again from a column's previous heights if windows have opened or closed in it.
fn share_column(history: &History, ws: &mut Workspace, index: usize, has_lost_window: bool) {
    let mut panes = panes(history, ws, index, None);
    let column = &ws.geometry.screen.columns[index];
    let total = column.area.height.saturating_sub(1);
    let before: Vec<_> = column
        .windows
        .iter()
        .map(|window| history.known.get(&window.id))
        .collect();
    let kept: u32 = before
        .iter()
        .flatten()
        .map(|known| u32::from(known.rows))
        .sum();
    let has_changed = has_lost_window || before.iter().any(Option::is_none);
    let free = u16::try_from(kept)
        .ok()
        .and_then(|kept| total.checked_sub(kept));
    let heir = (0..panes.len()).max_by_key(|i| {
        let is_open = before[*i].is_some_and(|known| known.rows > 1);
        let can_use = is_open || free >= Some(USABLE_ROWS);
        (can_use, panes[*i].content == Content::File, panes[*i].used)
    });
    let Some((free, heir)) = free.zip(heir).filter(|_| has_changed) else {
        return;
    };
    for (pane, known) in panes.iter_mut().zip(&before) {
        pane.rows = known.map_or(0, |known| known.rows);
    }
    panes[heir].rows += free;
    let buffer = |i: usize| ws.state().buffer_of(ViewId::Body(column.windows[i].id));
    for new in (0..panes.len()).filter(|i| before[*i].is_none()) {
        let is_copy = new > 0 && buffer(new) == buffer(new - 1);
        if is_copy && panes[new - 1].rows >= 2 * USABLE_ROWS {
            let half = panes[new - 1].rows / 2;
            panes[new - 1].rows -= half;
            panes[new].rows += half;
        } else {
            let wanted = panes[new].wanted(total);
            share::grow(&mut panes, new, wanted);
        }
    }
    divide_consoles(ws, index, &mut panes);
    set_heights(ws, index, panes.iter().map(|pane| pane.rows));
}

fn expand(history: &History, ws: &mut Workspace, window: WindowId, body_rows: u16) {
    let Some((column, index, area)) = ws.geometry.screen.window(window) else {
        return;
    };
    let before = panes(history, ws, column, Some(window));
    let mut panes = before.clone();
    let mut wanted = body_rows
        .saturating_add(area.tag.height.max(1))
        .max(USABLE_ROWS);
    if area.area.height <= USABLE_ROWS / 2 {
        wanted = wanted.max(panes[index].wanted(ws.geometry.size.height.saturating_sub(2)));
    }
    if area.area.height < wanted {
        share::grow(&mut panes, index, wanted);
    }
    share::limit_tags(&mut panes, index);
    if panes != before {
        divide_consoles(ws, column, &mut panes);
        set_heights(ws, column, panes.iter().map(|pane| pane.rows));
    }
}

/// Keeps both parts of each console in a column visible, since neither is of use alone.
fn divide_consoles(ws: &Workspace, column: usize, panes: &mut [Pane]) {
    for (index, pair) in ws.geometry.screen.columns[column]
        .windows
        .windows(2)
        .enumerate()
    {
        let total = panes[index].rows + panes[index + 1].rows;
        if total >= USABLE_ROWS
            && ws.state().console_windows(pair[0].id) == Some([pair[0].id, pair[1].id])
        {
            panes[index + 1].rows = USABLE_ROWS.min(total / 2);
            panes[index].rows = total - panes[index + 1].rows;
        }
    }
}

fn remember(history: &mut History, ws: &Workspace) {
    history.inputs = Some(inputs(ws));
    let changed = ws.state().changed_windows(&mut history.bookmark, []);
    let mut count = 0;
    for column in &ws.geometry.screen.columns {
        count += column.windows.len();
        for window in &column.windows {
            let id = window.id;
            let rows = window.area.height;
            let is_still_hidden = |it: &Known| rows == 0 && it.rows == 0 && it.column == column.id;
            if history.known.get(&id).is_some_and(is_still_hidden) && !changed.contains(&id) {
                continue;
            }
            let known = Known {
                column: column.id,
                rows,
                is_panel: ws.kind(ViewId::Body(id)).is_docked(),
                content: history
                    .still_hidden(id, rows)
                    .unwrap_or_else(|| content(ws, id)),
            };
            history.known.insert(id, known);
        }
    }
    if history.known.len() > count {
        let is_open = |window: &WindowId| ws.state().window(*window).is_some();
        history.known.retain(|window, _| is_open(window));
        history.used.retain(|window, _| is_open(window));
    }
}

fn inputs(ws: &Workspace) -> Inputs {
    Inputs {
        layout: ws.state().applied(Shard::Layout),
        size: ws.geometry.size,
        focus: ws.focused_window(),
    }
}
