//! Scrolling by visual rows, keeping context around the cursor, and following new output.

mod conflict;
pub(crate) mod sideways;

use std::collections::BTreeMap;

use apex_replica::ids::{Version, ViewId, WindowId};
use apex_replica::model::decoration::{ButtonPlace, Kind, Layer, LayerId};
use apex_replica::model::entry::BufferKind;
use apex_replica::model::records::CONSOLE_TRANSCRIPT;
use apex_replica::text::Span;

use crate::app::part::Part;
use crate::app::workspace::Workspace;
use crate::app::workspace::geometry::catalog::is_help;
use crate::app::workspace::kind::WindowKind;
use crate::layout::Rect;
use crate::layout::folds::hides;
use crate::layout::wrap::{Top, Wrap};

/// The fewest rows of context on each side of a jump's target.
const JUMP_MARGIN_MIN: u16 = 3;
const ADDING_TEXT: [Kind; 6] = [
    Kind::Button(ButtonPlace::Above),
    Kind::Inline,
    Kind::LineAbove,
    Kind::LineBelow,
    Kind::Ghost,
    Kind::Conceal,
];

/// Why a position is scrolled into view. That decides how much context it gets, and where it goes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Reveal {
    /// It needs no context, and goes to the nearest edge if it is within a page.
    Near,
    /// A key moved the cursor there. Like `Near`, but inside the scroll margin.
    Cursor,
    /// Undo or Redo changed it. It goes a quarter of the way down unless it is inside the margin.
    Undone,
    /// It is the target of a jump. Like `Undone`, but with context even if there is no margin.
    Quarter,
}

/// Scrolls visible scratch windows whose cursor is at the end as their text grows, and keeps
/// the cursor in view when the focus moves or the focused window is resized.
#[derive(Debug, Default)]
pub(crate) struct AutoScroll {
    seen: BTreeMap<ViewId, Seen>,
    /// The focused body and its area at the last update.
    focus: Option<(ViewId, Rect)>,
    /// Its selection then.
    dot: Span,
    wrap: Wrap,
}

/// A scratch view when it was last visible.
#[derive(Clone, Copy, Debug)]
struct Seen {
    version: Version,
    area: Rect,
    len: u64,
    origin: u64,
    /// Whether the user has scrolled up from the end.
    is_scrolled_back: bool,
}

impl AutoScroll {
    /// Follows the windows that a new command has printed to, wherever they were scrolled to.
    pub(crate) fn resume(&mut self, printed: &[WindowId]) {
        for window in printed {
            if let Some(seen) = self.seen.get_mut(&ViewId::Body(*window)) {
                seen.is_scrolled_back = false;
            }
        }
    }

    fn follow_output(&mut self, ws: &mut Workspace, view: ViewId) -> Option<()> {
        let (_, buffer, shown) = ws.text(view)?;
        if buffer.kind() != BufferKind::Scratch
            || ws.kind(view) == WindowKind::Terminal
            || ws.comparisons.side_of(view).is_some()
        {
            return None;
        }
        let area = ws.geometry.text_area(view).filter(|area| area.height > 0)?;
        let version = buffer.version();
        let len = buffer.text().len();
        let before = self.seen.get(&view);
        let has_changed =
            before.is_none_or(|old| (old.version, old.area, old.len) != (version, area, len));
        let is_scrolled_back = before.is_some_and(|old| {
            let has_left = old.is_scrolled_back || !has_changed && shown.origin < old.origin;
            has_left && is_below(ws, view, old.area, old.len.min(len))
        });
        let was_at_end = before.is_some_and(|old| shown.dot == Span::at(old.len) && old.len < len);
        // A full transcript loses as much text as it gains, so its length says nothing.
        let is_transcript = CONSOLE_TRANSCRIPT.get(buffer).is_some();
        let is_left_alone = ws.focus != Some(view) && shown.dot.is_empty() && !is_scrolled_back;
        if was_at_end && follows_output(ws, view) || is_transcript && has_changed && is_left_alone {
            ws.set_dot(view, Span::at(len));
        }
        if has_changed && !is_scrolled_back && ws.dot(view) == Span::at(len) {
            reveal(ws, view, len, Reveal::Near);
        }
        if has_changed && ws.state().console_windows(view.window()?).is_some() {
            fill_last_page(ws, view);
        }
        let origin = ws.text(view)?.2.origin;
        self.seen.insert(
            view,
            Seen {
                version,
                area,
                len,
                origin,
                is_scrolled_back,
            },
        );
        Some(())
    }

    fn follow_focus(&mut self, ws: &mut Workspace) {
        let Some(view) = ws.focused_body() else {
            return;
        };
        let Some(area) = ws.geometry.text_area(view).filter(|area| area.height > 0) else {
            return;
        };
        // Scrolling would stop a watcher from following the leader.
        let is_own = ws.leads_text(view) || ws.is_local(view);
        let dot = ws.dot(view);
        let has_stayed = std::mem::replace(&mut self.dot, dot) == dot;
        // A panel that opens must not bring back a cursor that the user has scrolled away from.
        let was_away = |old: Rect| {
            let is_above = ws.text(view).is_some_and(|(.., it)| dot.q0 < it.origin);
            has_stayed && (is_above || is_below(ws, view, old, dot.q0))
        };
        // Another UI's edits can make the tag wrap, or the line numbers wider.
        let is_same = |(old_view, old): (ViewId, Rect)| {
            let is_nudged = (old.right(), old.bottom()) == (area.right(), area.bottom())
                && old.x.abs_diff(area.x).max(old.y.abs_diff(area.y)) <= 1;
            old_view == view
                && (old == area || is_nudged && ws.session.has_company() || was_away(old))
        };
        let has_moved = is_own && !self.focus.replace((view, area)).is_some_and(is_same);
        let wrap = ws.geometry.options.preferences_in(ws.state(), view).wrap;
        let has_wrap_toggled =
            (std::mem::replace(&mut self.wrap, wrap) == Wrap::Off) != (wrap == Wrap::Off);
        if (has_moved && !ws.session.is_acme() || is_own && has_wrap_toggled)
            && ws.kind(view) != WindowKind::Terminal
            && let Some((_, _, shown)) = ws.text(view)
            && !(shown.dot.q0..shown.dot.q1).contains(&shown.origin)
            && !shows_change_above(ws, view)
        {
            reveal(ws, view, shown.dot.q0, Reveal::Near);
        }
    }
}

impl Part for AutoScroll {
    fn settle(&mut self, ws: &mut Workspace) {
        let views: Vec<_> = ws.geometry.visible_bodies().collect();
        for view in views {
            self.follow_output(ws, view);
        }
        sideways::forget_unused(ws);
        self.follow_focus(ws);
    }
}

/// Returns whether a side of a comparison shows the start of the other side's lines that precede
/// its cursor. They may be too many for the cursor to fit.
fn shows_change_above(ws: &Workspace, view: ViewId) -> bool {
    let Some(((flow, height), (_, buffer, shown))) = ws.flow(view).zip(ws.text(view)) else {
        return false;
    };
    let text = buffer.text();
    flow.decor.compared.is_some() && {
        let top = flow.top(text, shown.origin);
        let own = flow.top_of(text, shown.dot.q0);
        let bottom = flow.scroll_screen(text, top, i64::from(height) - 1);
        own.skip > 0 && (top.start..=bottom.start).contains(&own.start)
    }
}

/// Returns whether this UI must move a cursor after new output, because the leader moves only the
/// logged one.
fn follows_output(ws: &Workspace, view: ViewId) -> bool {
    ws.session.has_company()
        && ws.is_local(view)
        && ws.pending.is_applied()
        && ws.kind(view) != WindowKind::List
        && view
            .window()
            .is_some_and(|window| !is_help(ws.state(), window))
}

/// Scrolls back, if there are empty rows below the text and hidden ones above.
pub(crate) fn fill_last_page(ws: &mut Workspace, view: ViewId) {
    if let Some(((flow, height), (_, buffer, old))) = ws.flow(view).zip(ws.text(view)) {
        let text = buffer.text();
        let rows = 1 - i64::from(height.max(1));
        let last_page = flow.scroll(text, flow.row_start(text, text.len()), rows);
        ws.set_origin(view, old.origin.min(last_page));
    }
}

pub(crate) fn scroll_page(ws: &mut Workspace, view: ViewId, is_down: bool) {
    let Some((flow, height)) = ws.flow(view) else {
        return;
    };
    let rows = flow.page(height);
    scroll_rows(ws, view, if is_down { rows } else { -rows });
}

/// Scrolls down by `rows`, or up if it is negative.
pub(crate) fn scroll_rows(ws: &mut Workspace, view: ViewId, rows: i64) {
    ws.follow_decorations();
    let Some(((flow, _), (_, buffer, old))) = ws.flow(view).zip(ws.text(view)) else {
        return;
    };
    let text = buffer.text();
    let top = flow.scroll_screen(text, flow.top(text, old.origin), rows);
    ws.set_top(view, top);
}

/// Scrolls to a fraction of the buffer.
pub(crate) fn scroll_to_part(ws: &mut Workspace, view: ViewId, numerator: u64, denominator: u64) {
    let Some(((flow, _), buffer)) = ws.flow(view).zip(ws.buffer(view)) else {
        return;
    };
    let len = u128::from(buffer.text().len());
    let at = len * u128::from(numerator) / u128::from(denominator.max(1));
    let at = u64::try_from(at).unwrap_or(u64::MAX);
    let start = flow.row_start(buffer.text(), at);
    ws.set_top(view, Top { start, skip: 0 });
}

/// Replaces or removes a layer. If its text pushes the cursor out of view, the view follows.
pub(crate) fn set_layer(ws: &mut Workspace, id: LayerId, layer: Option<Layer>) {
    let mut items = layer.iter().flat_map(Layer::items);
    let adds_text = items.any(|item| ADDING_TEXT.contains(&item.kind));
    // Scrolling would stop a watcher from following the leader.
    let view = ws.focus.filter(|view| {
        adds_text
            && ws.state().buffer_of(*view) == Some(id.buffer)
            && (ws.leads_text(*view) || ws.is_local(*view))
    });
    let cursor = view.and_then(|view| visible_cursor(ws, view));
    ws.dismissed.take_if(|it| it.0 == id);
    ws.decorations.set(id, layer);
    if let Some((view, q)) = view.zip(cursor) {
        reveal(ws, view, q, Reveal::Near);
    }
}

/// Returns whether a position is after the last row that a view shows in an area.
pub(crate) fn is_below(ws: &Workspace, view: ViewId, area: Rect, q: u64) -> bool {
    let flow = ws.geometry.options.flow(ws.state(), view, area);
    let Some((flow, (_, buffer, shown))) = flow.zip(ws.text(view)) else {
        return false;
    };
    let flow = flow.decorated(ws.decor(view));
    let top = flow.top(buffer.text(), shown.origin);
    top.start <= q
        && flow
            .screen_index(buffer.text(), top, q, area.height)
            .is_none()
}

pub(crate) fn visible_cursor(ws: &Workspace, view: ViewId) -> Option<u64> {
    let ((flow, height), (_, buffer, shown)) = ws.flow(view).zip(ws.text(view))?;
    let text = buffer.text();
    let q = ws.selections(view).primary().head;
    flow.screen_index(text, flow.top(text, shown.origin), q, height)?;
    flow.shows(&flow.row_of(text, q), q).then_some(q)
}

/// Scrolls a position into view, unless it is already visible with enough context.
pub(crate) fn reveal(ws: &mut Workspace, view: ViewId, q: u64, how: Reveal) {
    ws.follow_decorations();
    if how == Reveal::Quarter {
        ws.outlines.open(view, |fold| hides(fold.hidden, q));
    }
    if let Some(top) = new_top(ws, view, q, how) {
        ws.set_top(view, top);
    }
    if how == Reveal::Quarter && !ws.session.is_acme() {
        conflict::reveal_rest(ws, view, q, margin(ws, view, how));
    }
    match how {
        Reveal::Near => sideways::reveal(ws, view, q),
        Reveal::Cursor => sideways::follow(ws, view, q),
        Reveal::Undone | Reveal::Quarter => sideways::reveal_target(ws, view, q),
    }
}

fn new_top(ws: &Workspace, view: ViewId, q: u64, how: Reveal) -> Option<Top> {
    let ((flow, height), (_, buffer, old)) = ws.flow(view).zip(ws.text(view))?;
    let text = buffer.text();
    let height = height.max(1);
    let margin = margin(ws, view, how).min((height - 1) / 2);
    let above = match how {
        Reveal::Near => margin,
        _ => margin.max(flow.pin_count(text, q, height)),
    };
    let top = flow.top(text, old.origin);
    let is_far = matches!(how, Reveal::Undone | Reveal::Quarter);
    // If everything from the origin on was deleted, scroll back to the remaining text.
    let is_empty = is_far && top.start > 0 && top.start >= text.len();
    let index = flow
        .screen_index(text, top, q, height)
        .filter(|_| !is_empty);
    let has_top = index.is_some_and(|index| index >= above || top == Top::default());
    if has_top && index < Some(height - margin) {
        return None;
    }
    // The context ends with the text, so the margin never scrolls past its end.
    let row = flow.top_of(text, q);
    let shows_end = |index| {
        flow.screen_index(text, row, text.len(), height - index)
            .is_some()
    };
    if has_top && index.is_some_and(shows_end) {
        return None;
    }
    let margin = i64::from(margin);
    let height = i64::from(height);
    let scroll = |from, rows| flow.scroll_screen(text, from, rows);
    let near = if is_far {
        None
    } else if row < top || index.is_some() && !has_top {
        (scroll(top, -height) <= row).then(|| scroll(row, -i64::from(above)))
    } else {
        let below = scroll(scroll(row, margin), 1 - height);
        (below <= scroll(top, height)).then_some(below)
    };
    let top = near.unwrap_or_else(|| scroll(row, -margin.max(height / 4)));
    let end = || flow.top_of(text, text.len());
    if flow.decor.compared.is_some() {
        return Some(top);
    }
    if buffer.kind() == BufferKind::Scratch
        && ws.kind(view) != WindowKind::Terminal
        && !ws.session.is_acme()
    {
        // The end of long output fills its window.
        return Some(top.min(scroll(end(), 1 - height)));
    }
    if near.is_none() && buffer.kind() == BufferKind::File && !ws.session.is_acme() {
        // A jump to the end leaves only the margin empty.
        return Some(top.min(scroll(end(), 1 + margin - height)));
    }
    Some(top)
}

/// Returns the rows of context that a position should have on each side.
pub(crate) fn margin(ws: &Workspace, view: ViewId, how: Reveal) -> u16 {
    let margin = ws.geometry.options.preferences.scroll_margin;
    match how {
        _ if !matches!(view, ViewId::Body(_)) || ws.kind(view) == WindowKind::Terminal => 0,
        Reveal::Near => 0,
        Reveal::Quarter if !ws.session.is_acme() => margin.max(JUMP_MARGIN_MIN),
        Reveal::Cursor | Reveal::Undone | Reveal::Quarter => margin,
    }
}
