//! Sizes windows as they open, close and get the focus. `preset = "acme"` turns this off.
//!
//! The core places a window without knowing the screen. The leading UI then compares the layout
//! with the one that it last saw, and logs better weights.

mod columns;

use std::collections::BTreeMap;

use apex_core::entry::BufferKind;
use apex_core::ids::{ColumnId, Seq, Shard, ViewId, WindowId};

use super::windows::set_heights;
use super::workspace::Workspace;
use crate::layout::Size;
use crate::layout::share::{self, Content, Pane, USABLE_ROWS};

/// A window at the last update.
#[derive(Clone, Copy, Debug)]
struct Known {
    column: ColumnId,
    rows: u16,
    content: Content,
}

/// The inputs of an update, which has nothing to do while they stay the same.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Inputs {
    layout: Option<Seq>,
    size: Size,
    focus: Option<WindowId>,
}

#[derive(Debug, Default)]
pub(super) struct Placement {
    /// Set while `Load` restores the sizes of a dump.
    pub(super) is_paused: bool,
    /// `None` makes the next update accept the layout as it is.
    inputs: Option<Inputs>,
    known: BTreeMap<WindowId, Known>,
    /// When each window was last focused or brought into view, by `clock`.
    used: BTreeMap<WindowId, u64>,
    /// When each window was last focused.
    focused: BTreeMap<WindowId, u64>,
    clock: u64,
}

/// Places new windows, reuses the rows of closed ones, and keeps the focused one usable.
pub(super) fn update(ws: &mut Workspace, is_paused: bool) {
    if std::mem::replace(&mut ws.placement.is_paused, is_paused) {
        ws.placement.inputs = None;
    }
    run(ws, |_, _| {});
}

/// Gives a window's body at least `rows` rows if there is room, without moving the focus.
pub(super) fn show(ws: &mut Workspace, window: WindowId, rows: u16) {
    run(ws, |placement, ws| {
        placement.touch(window);
        placement.expand(ws, window, rows);
    });
}

fn run(ws: &mut Workspace, then: impl FnOnce(&mut Placement, &mut Workspace)) {
    if ws.placement.is_paused || ws.session.is_acme() || !ws.session.is_leading() {
        ws.placement.inputs = None;
        return;
    }
    ws.arrange();
    let mut placement = std::mem::take(&mut ws.placement);
    if placement.inputs != Some(inputs(ws)) {
        placement.catch_up(ws);
    }
    then(&mut placement, ws);
    if placement.inputs != Some(inputs(ws)) {
        placement.remember(ws);
    }
    ws.placement = placement;
}

impl Placement {
    /// Returns the most recently focused window that `accept` accepts.
    pub(super) fn last_focused(&self, accept: impl Fn(WindowId) -> bool) -> Option<WindowId> {
        let open = self.focused.iter().filter(|(window, _)| accept(**window));
        open.max_by_key(|(_, time)| **time)
            .map(|(window, _)| *window)
    }

    fn touch(&mut self, window: WindowId) {
        self.clock += 1;
        self.used.insert(window, self.clock);
    }

    fn catch_up(&mut self, ws: &mut Workspace) {
        let focus = inputs(ws).focus;
        if let Some(window) = focus {
            self.touch(window);
            self.focused.insert(window, self.clock);
        }
        if self.inputs.is_some() {
            let mut new: Vec<_> = ws.state().windows().map(|(id, _)| id).collect();
            new.retain(|window| !self.known.contains_key(window));
            let mut has_moved = false;
            for window in new {
                self.touch(window);
                match columns::choose(self, ws, window) {
                    Ok(is_moved) => has_moved |= is_moved,
                    Err(error) => ws.error(&error),
                }
            }
            if let Err(error) = columns::close_unused(self, ws) {
                ws.error(&error);
            }
            ws.arrange();
            for column in 0..ws.geometry.screen.columns.len() {
                self.share_column(ws, column, has_moved);
            }
        }
        if let Some(window) = focus {
            self.expand(ws, window, 1);
        }
    }

    /// Starts again from a column's previous heights if windows have opened or closed in it.
    fn share_column(&self, ws: &mut Workspace, index: usize, has_moved: bool) {
        let mut panes = self.panes(ws, index);
        let column = &ws.geometry.screen.columns[index];
        let total = column.area.height.saturating_sub(1);
        let before: Vec<_> = column
            .windows
            .iter()
            .map(|window| self.known.get(&window.id))
            .collect();
        let kept: u32 = before
            .iter()
            .flatten()
            .map(|known| u32::from(known.rows))
            .sum();
        let has_closed = self.known.iter().any(|(window, known)| {
            known.column == column.id && ws.state().window(*window).is_none()
        });
        let has_changed = has_closed || has_moved || before.iter().any(Option::is_none);
        let free = u16::try_from(kept)
            .ok()
            .and_then(|kept| total.checked_sub(kept));
        let heir = (0..panes.len()).max_by_key(|i| {
            let is_open = before[*i].is_some_and(|known| known.rows > 1);
            let can_use = is_open || free >= Some(USABLE_ROWS);
            (can_use, panes[*i].content == Content::File, panes[*i].used)
        });
        let (Some(free), Some(heir), true) = (free, heir, has_changed) else {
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
        set_heights(ws, index, panes.iter().map(|pane| pane.rows));
    }

    fn expand(&self, ws: &mut Workspace, window: WindowId, body_rows: u16) {
        let Some((column, index, area)) = ws.geometry.screen.window(window) else {
            return;
        };
        let before = self.panes(ws, column);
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
            set_heights(ws, column, panes.iter().map(|pane| pane.rows));
        }
    }

    fn panes(&self, ws: &Workspace, column: usize) -> Vec<Pane> {
        let focus = inputs(ws).focus;
        let windows = ws.geometry.screen.columns[column].windows.iter();
        let panes = windows.map(|window| Pane {
            content: content(ws, window.id),
            rows: window.area.height,
            needed: needed_rows(ws, window.id, window.area.width),
            used: self.used.get(&window.id).copied().unwrap_or(0),
            is_protected: focus == Some(window.id),
        });
        panes.collect()
    }

    fn remember(&mut self, ws: &Workspace) {
        self.inputs = Some(inputs(ws));
        self.known.clear();
        for column in &ws.geometry.screen.columns {
            for window in &column.windows {
                let known = Known {
                    column: column.id,
                    rows: window.area.height,
                    content: content(ws, window.id),
                };
                self.known.insert(window.id, known);
            }
        }
        self.used
            .retain(|window, _| self.known.contains_key(window));
        self.focused
            .retain(|window, _| self.known.contains_key(window));
    }
}

fn inputs(ws: &Workspace) -> Inputs {
    Inputs {
        layout: ws.state().applied(Shard::Layout),
        size: ws.geometry.size,
        focus: ws.focus.and_then(ViewId::window),
    }
}

fn content(ws: &Workspace, window: WindowId) -> Content {
    let view = ViewId::Body(window);
    match ws.text(view) {
        _ if ws.terminal(view).is_some() => Content::Terminal,
        Some((_, buffer, _)) if buffer.kind() == BufferKind::Scratch => Content::Output,
        _ => Content::File,
    }
}

/// Estimates the height that shows all of a window's text, without laying it out.
fn needed_rows(ws: &Workspace, window: WindowId, width: u16) -> u16 {
    let view = ViewId::Body(window);
    // Terminals and files that are still loading are led by the daemon.
    let Some((_, buffer, _)) = ws.text(view).filter(|_| ws.leads_text(view)) else {
        return u16::MAX;
    };
    let wrapped = buffer.text().len() / u64::from(width.max(1));
    u16::try_from(buffer.text().line_count() + wrapped + 2).unwrap_or(u16::MAX)
}
