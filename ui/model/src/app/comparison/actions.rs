//! The user's actions in a comparison.

use apex_replica::ids::ViewId;
use apex_replica::plan::Plan;
use apex_replica::text::Span;
use apex_replica::text::edit::Splice;

use crate::app::failure::{Failure, Result, fail, miss};
use crate::app::intent::Intent;
use crate::app::tools::rows;
use crate::app::windows::scroll::{Reveal, reveal, sideways};
use crate::app::windows::sides::Sides;
use crate::app::workspace::Workspace;
use crate::app::workspace::task::Take;
use crate::input::Mouse;
use crate::layout::differences::{Lines, other};
use crate::layout::wrap::Top;

pub(crate) const NO_DIFFERENCES: &str = "no differences";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Taking {
    Selected,
    All,
    /// The other side takes the selected changes.
    Give,
}

/// Goes to the next or previous change, or else on to another file. Returns whether it did that.
pub(crate) fn step(ws: &mut Workspace, is_forward: bool) -> Result<bool> {
    let sides = Sides::require(ws)?;
    let side = sides.side;
    let view = sides.views[side];
    let changes = &sides.differences.changes;
    let here = sides
        .differences
        .touching(side, sides.line(side)..sides.line(side) + 1);
    let next = if is_forward {
        changes.get(here.end)
    } else {
        changes[..here.start].last()
    };
    let cursor = match next {
        Some(change) => sides.line_start(side, change[side].start),
        None if sides.list().is_some() => return step_file(ws, is_forward).map(|()| true),
        None if changes.is_empty() => return miss(NO_DIFFERENCES),
        None if is_forward => return miss("there is no later change"),
        None => return miss("there is no earlier change"),
    };
    ws.set_dot(view, Span::at(cursor));
    reveal_change(ws, view);
    Ok(false)
}

pub(crate) fn step_file(ws: &mut Workspace, is_forward: bool) -> Result {
    let Some(list) = ws.comparisons.shown().and_then(|it| it.list(ws.state())) else {
        return miss("no comparison with a list of files is shown");
    };
    match rows::step_to_leaf(ws, ViewId::Body(list), is_forward) {
        Some(()) => Ok(()),
        None if is_forward => miss("this is the end of the list"),
        None => miss("this is the start of the list"),
    }
}

/// Scrolls to the cursor, and to the start of the other side's lines above it. If both do not fit,
/// the start wins, because a change is read from there.
pub(super) fn reveal_change(ws: &mut Workspace, view: ViewId) -> Option<()> {
    ws.follow_decorations();
    let ((flow, height), (_, buffer, shown)) = ws.flow(view).zip(ws.text(view))?;
    let text = buffer.text();
    let q = shown.dot.q0;
    let first = Top {
        skip: 0,
        ..flow.top_of(text, q)
    };
    let top = flow.top(text, shown.origin);
    let shows = |q, rows| flow.screen_index(text, top, q, rows).is_some();
    if first < top || !shows(q, height - height / 3) && !shows(text.len(), height) {
        let top = flow.scroll_screen(text, first, -i64::from(height / 4));
        ws.set_top(view, top);
    }
    sideways::follow(ws, view, q);
    Some(())
}

/// Focuses the other side, or from outside the comparison the side with the cursor.
pub(crate) fn switch_side(ws: &mut Workspace) -> Result {
    let Sides { views, side, .. } = Sides::require(ws)?;
    let is_inside = ws.focused_body() == Some(views[side]);
    focus(ws, views[if is_inside { other(side) } else { side }]);
    Ok(())
}

pub(crate) fn toggle_inline(ws: &mut Workspace) -> Result {
    let sides = Sides::require(ws)?;
    let view = sides.views[sides.side];
    ws.comparisons.is_inline = Some(sides.is_visible(other(sides.side)));
    ws.arrange();
    reveal(ws, view, ws.dot(view).q0, Reveal::Near);
    Ok(())
}

pub(crate) fn close(ws: &Workspace) -> Result<Option<Intent>> {
    match ws.comparisons.shown() {
        Some(open) => Ok(Some(Intent::command(ViewId::Body(open.window()), "Del"))),
        None => miss("no comparison is shown"),
    }
}

/// Returns to the list for an Esc that has nothing else to end. Returns whether it did.
pub(crate) fn escape(ws: &mut Workspace) -> bool {
    let view = ws.command_view();
    let is_idle = ws.dot(view).is_empty()
        && ws.selections(view).len() == 1
        && ws.geometry.panes.shown.panel.is_none();
    let sides = Sides::of(ws).filter(|it| it.views.contains(&view) && is_idle);
    let Some(list) = sides.and_then(Sides::list) else {
        return false;
    };
    focus(ws, list);
    true
}

/// Prepares a press in an inline comparison, by showing the side whose line it is on. Equal lines
/// belong to a side that can be edited.
pub(crate) fn aim(ws: &mut Workspace, mouse: Mouse) -> Option<()> {
    let sides = Sides::of(ws).filter(|it| !it.is_visible(other(it.side)) && !mouse.is_shifted)?;
    let Sides {
        differences,
        views,
        side,
        ..
    } = sides;
    let area = ws
        .geometry
        .text_area(views[side])
        .filter(|it| mouse.is_in(*it))?;
    let (flow, _) = ws.flow(views[side])?;
    let text = &differences.texts[side];
    let top = flow.top(text, sides.scroll(side).0.start);
    let prefers_other = sides.is_fixed(side) && !sides.is_fixed(other(side));
    let mut is_others = false;
    flow.for_screen_rows(text, top, mouse.y - area.y + 1, &mut |row, foreign| {
        let change = differences.change_at(side, text.line_of(row.start));
        let is_equal = change.is_none_or(|it| differences.changes[it][side].is_empty());
        is_others = foreign.is_some() || is_equal && prefers_other;
    });
    is_others.then(|| focus(ws, views[other(side)]))
}

/// Returns the view to edit and the task for it. A read-only side can only give.
pub(crate) fn begin_take(ws: &mut Workspace, which: Taking) -> Result<(ViewId, Take)> {
    let sides = Sides::require(ws)?;
    let Sides { views, side, .. } = sides;
    let is_read_only = sides.is_fixed(side);
    let target = if which == Taking::Give || is_read_only {
        other(side)
    } else {
        side
    };
    if sides.is_fixed(target) {
        return miss(if is_read_only {
            "both sides are read-only"
        } else {
            "the other side is read-only"
        });
    }
    let take = Take {
        windows: sides.open.record.windows,
        selected_in: (which != Taking::All).then_some(side),
    };

    Ok((views[target], take))
}

/// Returns the edit that makes a view's selected changes equal to the other side.
pub(crate) fn plan_take(ws: &mut Workspace, view: ViewId, take: Take) -> Result<Plan> {
    let side = ws.comparisons.side_of(view);
    let sides = Sides::require(ws)?;
    let Some(side) = side.filter(|_| sides.open.record.windows == take.windows) else {
        return fail("nothing was taken: the comparison changed meanwhile; try again");
    };
    let differences = sides.differences;
    let changes = match take.selected_in {
        Some(side) => selected(sides, side)?,
        None => &differences.changes,
    };
    let source = &differences.texts[other(side)];
    let splice = |change: &Lines| {
        let new = source.slice(differences.span(other(side), &change[other(side)]));
        Splice::new(differences.span(side, &change[side]), new)
    };
    let splices: Vec<_> = changes.iter().map(splice).collect();
    let first = splices
        .first()
        .ok_or(Failure::Miss(NO_DIFFERENCES.into()))?;
    let cursor = if first.at.q0 == 0 {
        source.content_start()
    } else {
        first.at.q0
    };
    Ok(Plan::new(splices, Span::at(cursor).into()))
}

/// Returns the changes that a selection touches, of which there is at least one.
fn selected(sides: Sides<'_>, side: usize) -> Result<&[Lines]> {
    let at = sides.dot(side);
    let differences = sides.differences;
    let text = &differences.texts[side];
    let first = text.line_of(at.q0);
    let end = text.line_of(at.q1 - u64::from(!at.is_empty())) + 1;
    let mut found = differences.touching(side, first..end);
    // Neither a selection nor vim's cursor reaches the empty line after a final line feed.
    if text.line_start(end) == text.len() && (found.is_empty() || end > first + 1) {
        found = differences.touching(side, first..end + 1);
    }
    match &differences.changes[found] {
        [] if differences.changes.is_empty() => miss(NO_DIFFERENCES),
        [] => miss("there is no change at the cursor; go to one first"),
        changes => Ok(changes),
    }
}

/// Shows the result of taking, in a window where Undo reverses it.
pub(crate) fn end_take(ws: &mut Workspace, view: ViewId) {
    let own = ws.comparisons.shown().map(|it| ViewId::Body(it.window()));
    let own = own
        .filter(|it| ws.require_writable(*it).is_ok())
        .unwrap_or(view);
    focus(ws, own);
    reveal_change(ws, own);
}

fn focus(ws: &mut Workspace, view: ViewId) {
    ws.set_focus(view);
    ws.selected = Some(view);
    ws.arrange();
}
