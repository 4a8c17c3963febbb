//! Scrolling by visual rows, and following new output.

use std::collections::BTreeMap;

use apex_core::ids::{Version, ViewId};
use apex_core::model::entry::BufferKind;
use apex_core::text::Span;

use super::workspace::Workspace;
use crate::layout::Rect;

/// Where to put a position that is scrolled into view.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Reveal {
    /// At the nearest edge, if it is within a page.
    Near,
    /// A quarter of the way down.
    Quarter,
}

/// Scrolls visible scratch windows whose cursor is at the end as their text grows, and keeps
/// the cursor in view when the focus moves or the focused window is resized.
#[derive(Debug, Default)]
pub(super) struct AutoScroll {
    versions: BTreeMap<ViewId, (Version, Rect)>,
    /// The focused body and its area at the last update.
    focus: Option<(ViewId, Rect)>,
}

impl AutoScroll {
    pub(super) fn update(&mut self, ws: &mut Workspace) {
        let views: Vec<_> = ws.geometry.visible_windows().map(ViewId::Body).collect();
        for view in views {
            if let Some((_, buffer, shown)) = ws.text(view)
                && buffer.kind() == BufferKind::Scratch
                && ws.terminal(view).is_none()
                && let Some(area) = ws.geometry.text_area(view).filter(|area| area.height > 0)
                && self.versions.insert(view, (buffer.version(), area))
                    != Some((buffer.version(), area))
                && shown.dot == Span::at(buffer.text().len())
            {
                reveal(ws, view, shown.dot.q0, Reveal::Near);
            }
        }
        self.follow_focus(ws);
    }

    fn follow_focus(&mut self, ws: &mut Workspace) {
        let Some(view) = ws.focus.and_then(ViewId::window).map(ViewId::Body) else {
            return;
        };
        let Some(area) = ws.geometry.text_area(view).filter(|area| area.height > 0) else {
            return;
        };
        // Scrolling would stop a watcher from following the leader.
        let is_own = ws.leads_text(view) || ws.is_local(view);
        if is_own
            && self.focus.replace((view, area)) != Some((view, area))
            && !ws.session.is_acme()
            && ws.terminal(view).is_none()
            && let Some((_, _, shown)) = ws.text(view)
            && !(shown.dot.q0..shown.dot.q1).contains(&shown.origin)
        {
            reveal(ws, view, shown.dot.q0, Reveal::Near);
        }
    }
}

pub(super) fn scroll_page(ws: &mut Workspace, view: ViewId, is_down: bool) {
    let Some((_, height)) = ws.flow(view) else {
        return;
    };
    let rows = i64::from(height.saturating_sub(1).max(1));
    scroll_rows(ws, view, if is_down { rows } else { -rows });
}

/// Scrolls down by `rows`, or up if it is negative.
pub(super) fn scroll_rows(ws: &mut Workspace, view: ViewId, rows: i64) {
    let Some((flow, _)) = ws.flow(view) else {
        return;
    };
    let Some((_, buffer, old)) = ws.text(view) else {
        return;
    };
    let origin = flow.scroll(buffer.text(), old.origin, rows);
    ws.set_origin(view, origin);
}

/// Scrolls to a fraction of the buffer.
pub(super) fn scroll_to_part(ws: &mut Workspace, view: ViewId, numerator: u64, denominator: u64) {
    let Some((flow, _)) = ws.flow(view) else {
        return;
    };
    let Some((_, buffer, _)) = ws.text(view) else {
        return;
    };
    let len = u128::from(buffer.text().len());
    let at = len * u128::from(numerator) / u128::from(denominator.max(1));
    let at = u64::try_from(at).unwrap_or(u64::MAX);
    let origin = flow.row_start(buffer.text(), at);
    ws.set_origin(view, origin);
}

/// Scrolls a position into view, unless it is already visible.
pub(super) fn reveal(ws: &mut Workspace, view: ViewId, q: u64, how: Reveal) {
    let Some((flow, height)) = ws.flow(view) else {
        return;
    };
    let Some((_, buffer, old)) = ws.text(view) else {
        return;
    };
    let text = buffer.text();
    let height = i64::from(height.max(1));
    let origin = flow.row_start(text, old.origin);
    let count = usize::try_from(height).unwrap_or(1);
    let (is_visible, end) = flow.sight(text, origin, q, count);
    // If everything from the origin on was deleted, scroll back to the remaining text.
    let is_empty = how == Reveal::Quarter && origin > 0 && origin >= text.len();
    if is_visible && !is_empty {
        return;
    }
    let row = flow.row_start(text, q);
    let near = if how == Reveal::Quarter {
        None
    } else if row < origin {
        // At most one page up.
        (flow.scroll(text, origin, -height) <= row).then_some(row)
    } else {
        let below = flow.scroll(text, row, 1 - height);
        (below <= end).then_some(below)
    };
    let quarter = || flow.scroll(text, row, -(height / 4));
    let mut origin = near.unwrap_or_else(quarter);
    if buffer.kind() == BufferKind::Scratch && ws.terminal(view).is_none() && !ws.session.is_acme()
    {
        // The end of long output fills its window.
        origin = origin.min(flow.scroll(text, text.len(), 1 - height));
    }
    ws.set_origin(view, origin);
}
