//! Horizontal scrolling of views whose lines are not wrapped.

use apex_config::settings::{WRAP, WRAP_PROSE};
use apex_replica::ids::ViewId;
use apex_replica::model::records::Setting;
use apex_replica::settings::BufferSettings;
use apex_replica::text::Text;

use crate::app::failure::Result;
use crate::app::settings;
use crate::app::workspace::Workspace;
use crate::layout::wrap::{Flow, Glyph, Wrap, virtual_glyphs};
use crate::view::is_code;

/// The columns that stay in view beside the cursor, so that it is never on the mark of a cut.
const MARGIN: u16 = 5;

/// Returns whether a view's lines are cut.
pub(crate) fn is_possible(ws: &Workspace, view: ViewId) -> bool {
    cut_flow(ws, view).is_some()
}

/// Turns wrapping on or off, and chooses the preset's default if that does so for the focused text.
/// A file whose language or project has its own setting changes alone.
pub(crate) fn toggle(ws: &mut Workspace) -> Result {
    let view = ws.focused_body().unwrap_or(ws.command_view());
    let settings = ws
        .buffer(view)
        .map(|it| BufferSettings::new(ws.state(), it));
    let is_acme = ws.session.is_acme();
    let is_code = settings.as_ref().is_some_and(is_code);
    let value = match wrap(ws, view) {
        Wrap::Off if is_acme => "characters",
        Wrap::Off if is_code => "words",
        Wrap::Off => WRAP_PROSE,
        Wrap::Words | Wrap::Characters if is_code && !is_acme => WRAP_PROSE,
        Wrap::Words | Wrap::Characters => "off",
    };

    if settings.is_some_and(|it| it.has_overrides() && it.specific(WRAP).is_some()) {
        ws.require_lead_with(ws.state().buffer_of(view))?;
        ws.store(view, Setting::new(WRAP, Some(value.into())));
    } else {
        settings::keep(ws, WRAP, value)?;
    }
    Ok(())
}

fn wrap(ws: &Workspace, view: ViewId) -> Wrap {
    ws.geometry.options.preferences_in(ws.state(), view).wrap
}

/// Scrolls right, or left if `columns` is negative. Returns whether the view has moved.
pub(crate) fn scroll(ws: &mut Workspace, view: ViewId, columns: i64) -> bool {
    let Some(((flow, height), (_, buffer, shown))) = cut_flow(ws, view).zip(ws.text(view)) else {
        return false;
    };
    let mut is_cut = false;
    let text = buffer.text();
    let right = flow.left + u64::from(flow.shape.width);
    let is_beyond = |glyph: Glyph| u64::from(glyph.column + glyph.width) > right;
    let top = flow.top(text, shown.origin);
    flow.for_screen_rows(text, top, height, &mut |row, line| {
        is_cut |= match line {
            Some(line) => virtual_glyphs(line.text, flow.shape.tab).any(is_beyond),
            None => row.visible().q1 < row.shown_end() || row.inlays.iter().any(|it| it.is_cut),
        };
    });
    let old = flow.left;
    let new = flow.left.saturating_add_signed(columns);
    let is_moved = new < old || new > old && is_cut;
    if is_moved {
        set(ws, view, new);
    }
    is_moved
}

/// Scrolls sideways to a position, unless it has a cell already.
pub(super) fn reveal(ws: &mut Workspace, view: ViewId, q: u64) {
    if let Some(((flow, _), (_, buffer, _))) = cut_flow(ws, view).zip(ws.text(view))
        && !flow.shows(&flow.row_of(buffer.text(), q), q)
    {
        reveal_target(ws, view, q);
    }
}

/// Scrolls as little as possible to show a position and the columns beside it.
pub(crate) fn follow(ws: &mut Workspace, view: ViewId, q: u64) {
    if let Some(((flow, _), (_, buffer, _))) = cut_flow(ws, view).zip(ws.text(view)) {
        let width = flow.shape.width;
        let margin = margin(width);
        let left = new_left(flow, buffer.text(), q, margin, (margin, width - 1 - margin));
        set(ws, view, left);
    }
}

/// Shows a position and the selection that starts there. If it is out of view, it goes a third of
/// the way across.
pub(super) fn reveal_target(ws: &mut Workspace, view: ViewId, q: u64) {
    if let Some(((flow, _), (_, buffer, shown))) = cut_flow(ws, view).zip(ws.text(view)) {
        let width = flow.shape.width;
        let count = if shown.dot.q0 == q {
            shown.dot.len()
        } else {
            0
        };
        let after = u16::try_from(count).unwrap_or(u16::MAX).min(width / 2);
        let after = (after + margin(width)).min(width - 1);
        let left = new_left(flow, buffer.text(), q, after, (width / 3, width / 3));
        set(ws, view, left);
    }
}

/// Forgets the columns of closed views, and of those whose lines wrap.
pub(super) fn forget_unused(ws: &mut Workspace) {
    let options = &ws.geometry.options;
    let state = ws.session.node().state();
    let is_off = |view| options.preferences_in(state, view).wrap == Wrap::Off;
    ws.lefts.retain(|view, _| {
        let buffer = state.buffer_of(*view);
        buffer.is_some_and(|id| is_off(*view) || state.term(id.term()).is_some())
    });
}

/// Returns a first column that shows `q` with a margin before it and `after` cells after it.
/// `cells` says where to put a position that is beyond the left edge, and the right one.
fn new_left(flow: Flow<'_>, text: &Text, q: u64, after: u16, cells: (u16, u16)) -> u64 {
    let fits = |left| {
        let flow = flow.scrolled_to(left);
        let row = flow.row_of(text, q);
        flow.shows(&row, q) && row.column_of(q) < flow.shape.width - after
    };
    let column = flow.column_of(text, q);
    let is_before = flow.left > 0 && column < flow.left + u64::from(margin(flow.shape.width));
    if !is_before && fits(flow.left) {
        return flow.left;
    }
    if column < u64::from(flow.shape.width) && fits(0) {
        return 0;
    }
    // Far into a line, columns count code points, so wide characters can need several tries.
    let cell = if is_before { cells.0 } else { cells.1 };
    let cells = std::iter::successors(Some(u64::from(cell)), |cell| {
        (*cell > 0).then(|| cell * 3 / 4)
    });
    let mut lefts = cells.map(|cell| column.saturating_sub(cell));
    lefts.find(|left| fits(*left)).unwrap_or(column)
}

fn margin(width: u16) -> u16 {
    MARGIN.min(width / 4)
}

fn cut_flow(ws: &Workspace, view: ViewId) -> Option<(Flow<'_>, u16)> {
    let is_off = wrap(ws, view) == Wrap::Off;
    let found = is_off.then(|| ws.flow(view)).flatten();
    found.filter(|(flow, _)| flow.wrap == Wrap::Off)
}

pub(crate) fn set(ws: &mut Workspace, view: ViewId, left: u64) {
    if left == 0 {
        ws.lefts.remove(&view);
    } else {
        ws.lefts.insert(view, left);
    }
}
