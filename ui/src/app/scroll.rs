//! Scrolling by visual rows, and following new output.

use std::collections::BTreeMap;

use apex_core::entry::BufferKind;
use apex_core::ids::{Version, ViewId};
use apex_core::text::Span;

use super::workspace::Workspace;
use crate::layout::wrap;

/// Where to put a position that is scrolled into view.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Reveal {
    /// At the nearest edge, if it is within a page.
    Near,
    /// A quarter of the way down.
    Quarter,
}

/// Scrolls visible scratch windows whose cursor is at the end as their text grows.
#[derive(Debug, Default)]
pub(super) struct AutoScroll {
    versions: BTreeMap<ViewId, Version>,
}

impl AutoScroll {
    pub(super) fn update(&mut self, ws: &mut Workspace) {
        let views: Vec<_> = ws.geometry.visible_windows().map(ViewId::Body).collect();
        for view in views {
            if let Some((_, buffer, shown)) = ws.text(view)
                && buffer.kind() == BufferKind::Scratch
                && ws.terminal(view).is_none()
                && self.versions.insert(view, buffer.version()) != Some(buffer.version())
                && shown.dot == Span::at(buffer.text().len())
            {
                reveal(ws, view, shown.dot.q0, Reveal::Near);
            }
        }
    }
}

pub(super) fn scroll_page(ws: &mut Workspace, view: ViewId, is_down: bool) {
    let Some((_, height)) = ws.shape(view) else {
        return;
    };
    let rows = i64::from(height.saturating_sub(1).max(1));
    scroll_rows(ws, view, if is_down { rows } else { -rows });
}

/// Scrolls down by `rows`, or up if it is negative.
pub(super) fn scroll_rows(ws: &mut Workspace, view: ViewId, rows: i64) {
    let Some((shape, _)) = ws.shape(view) else {
        return;
    };
    let Some((_, buffer, old)) = ws.text(view) else {
        return;
    };
    let origin = wrap::scroll(buffer.text(), old.origin, rows, shape);
    ws.set_origin(view, origin);
}

/// Scrolls to a fraction of the buffer.
pub(super) fn scroll_to_part(ws: &mut Workspace, view: ViewId, numerator: u64, denominator: u64) {
    let Some((shape, _)) = ws.shape(view) else {
        return;
    };
    let Some((_, buffer, _)) = ws.text(view) else {
        return;
    };
    let len = u128::from(buffer.text().len());
    let at = len * u128::from(numerator) / u128::from(denominator.max(1));
    let at = u64::try_from(at).unwrap_or(u64::MAX);
    let origin = wrap::row_start(buffer.text(), at, shape);
    ws.set_origin(view, origin);
}

/// Scrolls a position into view, unless it is already visible.
pub(super) fn reveal(ws: &mut Workspace, view: ViewId, q: u64, how: Reveal) {
    let Some((shape, height)) = ws.shape(view) else {
        return;
    };
    let Some((_, buffer, old)) = ws.text(view) else {
        return;
    };
    let text = buffer.text();
    let height = i64::from(height.max(1));
    let origin = wrap::row_start(text, old.origin, shape);
    let count = usize::try_from(height).unwrap_or(1);
    let (is_visible, end) = wrap::sight(text, origin, q, shape, count);
    // If everything from the origin on was deleted, scroll back to the remaining text.
    let is_empty = how == Reveal::Quarter && origin > 0 && origin >= text.len();
    if is_visible && !is_empty {
        return;
    }
    let row = wrap::row_start(text, q, shape);
    let near = if how == Reveal::Quarter {
        None
    } else if row < origin {
        // At most one page up.
        (wrap::scroll(text, origin, -height, shape) <= row).then_some(row)
    } else {
        let below = wrap::scroll(text, row, 1 - height, shape);
        (below <= end).then_some(below)
    };
    let quarter = || wrap::scroll(text, row, -(height / 4), shape);
    let origin = near.unwrap_or_else(quarter);
    ws.set_origin(view, origin);
}
