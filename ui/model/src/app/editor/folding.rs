//! The user's ways to close and open folds: actions, and clicks on a mark or a placeholder.
//! The user's own edits also pass through here, to keep or report the folds that they include.

use apex_replica::ids::{GroupId, ViewId};
use apex_replica::plan::Plan;
use apex_replica::selection::Selection;
use apex_replica::text::Span;
use apex_replica::text::edit::Splice;
use unicode_width::UnicodeWidthStr as _;

use crate::app::failure::{Result, miss};
use crate::app::windows::scroll::{Reveal, reveal};
use crate::app::workspace::Workspace;
use crate::input::{Button, Mouse, MouseKind};
use crate::layout::folds::{Fold, line_at, line_count, placeholder, range_from};

const NO_RANGE: &str = "nothing to fold here; folds come from the tool for its language";

/// Closes the innermost open fold at each cursor.
pub(crate) fn fold(ws: &mut Workspace) -> Result {
    act(ws, NO_RANGE, close_at_cursors)
}

/// Opens the folds whose headers the selections touch.
pub(crate) fn unfold(ws: &mut Workspace) -> Result {
    act(ws, "no fold is closed on this line", open_at_selections)
}

pub(crate) fn toggle(ws: &mut Workspace) -> Result {
    act(ws, NO_RANGE, |ws, view| {
        open_at_selections(ws, view) || close_at_cursors(ws, view)
    })
}

/// Closes the folds of every level.
pub(crate) fn fold_all(ws: &mut Workspace) -> Result {
    act(ws, NO_RANGE, |ws, view| {
        let all = folds_touching(ws, view, Span::new(0, u64::MAX));
        close(ws, view, all)
    })
}

pub(crate) fn unfold_all(ws: &mut Workspace) -> Result {
    act(ws, "no fold is closed in this window", |ws, view| {
        ws.outlines.open(view, |_| true)
    })
}

/// Toggles the fold whose mark or placeholder is pressed. Returns whether there is one.
pub(crate) fn click(ws: &mut Workspace, view: ViewId, mouse: Mouse) -> bool {
    ws.follow_decorations();
    let is_press = mouse.kind == MouseKind::Down(Button::First) && !mouse.is_marked;
    let Some(fold) = is_press.then(|| fold_at_cell(ws, view, mouse)).flatten() else {
        return false;
    };
    match fold {
        Clicked::Closed(hidden) => ws.outlines.open(view, |it| it.hidden.q0 == hidden.q0),
        Clicked::Open(fold) => close(ws, view, vec![fold]),
    }
}

/// Like [`Workspace::apply`], but the folds that a line command keeps whole stay closed.
pub(crate) fn apply(ws: &mut Workspace, view: ViewId, plan: Plan, group: GroupId) -> Result {
    let kept = kept_folds(ws, view, &plan);
    let note = replacement_note(ws, view, &plan.splices).filter(|_| kept.is_empty());
    ws.apply(view, plan, group)?;
    if let Some(note) = note {
        ws.info(note);
    }
    if !kept.is_empty()
        && let Some((_, buffer, _)) = ws.text(view)
    {
        let fold = |lines| Fold::of_lines(buffer.text(), lines);
        let folds = kept.into_iter().map(fold).collect();
        ws.outlines.follow(ws.session.node());
        ws.outlines.close(ws.session.node(), view, folds);
    }
    Ok(())
}

/// Returns the first and last lines that the closed folds in a plan's kept lines will have.
fn kept_folds(ws: &Workspace, view: ViewId, plan: &Plan) -> Vec<[u64; 2]> {
    let has_folds = !plan.kept_lines.is_empty() && !ws.decor(view).hidden.is_empty();
    let Some((_, buffer, _)) = ws.text(view).filter(|_| has_folds) else {
        return Vec::new();
    };
    let lines = |it: &Fold| [it.hidden.q0, it.hidden.q1].map(|q| buffer.text().line_of(q));
    let closed: Vec<_> = ws.outlines.closed(view).iter().map(lines).collect();
    let mut kept = Vec::new();
    for (old, start) in &plan.kept_lines {
        let rest = &closed[closed.partition_point(|[header, _]| *header < old.start)..];
        let inside = rest.iter().take_while(|[_, last]| *last < old.end);
        kept.extend(inside.map(|fold| fold.map(|line| line - old.start + start)));
    }
    kept
}

/// Returns a message for an edit that replaces whole folds, which leaves nothing to open.
fn replacement_note(ws: &Workspace, view: ViewId, change: &[Splice]) -> Option<String> {
    let text = ws.buffer(view)?.text();
    let hidden = ws.decor(view).hidden;
    let covered = change.iter().flat_map(|Splice { at, .. }| {
        let rest = &hidden[hidden.partition_point(|fold| fold.q0 < at.q0)..];
        rest.iter().take_while(move |fold| fold.q1 <= at.q1)
    });
    match covered.map(|fold| line_count(text, *fold)).sum::<u64>() {
        0 => None,
        1 => Some("the edit included 1 folded line".into()),
        count => Some(format!("the edit included {count} folded lines")),
    }
}

enum Clicked {
    Closed(Span),
    Open(Fold),
}

/// Changes the folds of the focused window, or says why nothing happened.
fn act(
    ws: &mut Workspace,
    why: &str,
    change: impl FnOnce(&mut Workspace, ViewId) -> bool,
) -> Result {
    let focus = ws.require_focus()?;
    let view = ws.window_for(focus).map_or(focus, ViewId::Body);
    ws.follow_decorations();
    if !change(ws, view) {
        return miss(why);
    }
    reveal(ws, view, ws.selections(view).primary().head, Reveal::Cursor);
    Ok(())
}

fn close_at_cursors(ws: &mut Workspace, view: ViewId) -> bool {
    let Some(buffer) = ws.buffer(view) else {
        return false;
    };
    let selections = ws.selections(view);
    let text = buffer.text();
    let mut lines: Vec<_> = selections.iter().map(|it| line_at(text, it.head)).collect();
    lines.dedup();
    let innermost = |line: Span| {
        let is_around = |it: &Fold| (it.hidden.q0..=it.hidden.q1).contains(&(line.q1 - 1));
        let around = folds_touching(ws, view, line).into_iter().filter(is_around);
        let open = around.filter(|fold| !ws.outlines.is_closed(view, *fold));
        open.max_by_key(|fold| fold.hidden)
    };
    let folds = lines.into_iter().filter_map(innermost).collect();
    close(ws, view, folds)
}

fn open_at_selections(ws: &mut Workspace, view: ViewId) -> bool {
    let Some(buffer) = ws.buffer(view) else {
        return false;
    };
    let selections = ws.selections(view);
    let text = buffer.text();
    let to_line_end = |at: Span| Span::new(at.q0, text.line_end(at.q1));
    let spans: Vec<_> = selections.spans().map(to_line_end).collect();
    ws.outlines.open(view, |fold| {
        let hidden = fold.hidden;
        let next = spans.get(spans.partition_point(|at| at.q1 < hidden.q0));
        next.is_some_and(|at| at.q0 <= hidden.q0)
    })
}

fn folds_touching(ws: &Workspace, view: ViewId, at: Span) -> Vec<Fold> {
    let Some(buffer) = ws.buffer(view) else {
        return Vec::new();
    };
    if let Some(compared) = ws.decor(view).compared {
        return compared.differences.folds(compared.side, None);
    }
    let layers = ws.decor(view).fold_layers();
    let items = layers.iter().flat_map(|layer| layer.touching(at));
    let ranges = items.filter(|item| item.kind.is_fold());
    ranges
        .filter_map(|item| Fold::new(buffer.text(), &layers, item.at))
        .collect()
}

/// Closes folds, and moves the cursors in them to their headers. Returns whether there were any.
fn close(ws: &mut Workspace, view: ViewId, folds: Vec<Fold>) -> bool {
    if folds.is_empty() {
        return false;
    }
    ws.close_folds(view, folds);
    let Some(((flow, _), (_, buffer, shown))) = ws.flow(view).zip(ws.text(view)) else {
        return true;
    };
    let old = ws.selections(view);
    let text = buffer.text();
    let new = old.transform(|selection| {
        let header = |q| flow.decor.fold_over(q).map(|fold| text.align(fold.q0));
        match (header(selection.anchor), header(selection.head)) {
            (None, None) => selection,
            (_, head) => Selection::cursor(head.unwrap_or(selection.head)),
        }
    });
    // A hidden origin would make the view jump back when the fold opens.
    let top = flow.top(text, shown.origin);
    ws.set_top(view, top);
    if new != old {
        ws.set_selections(view, new);
    }
    true
}

fn fold_at_cell(ws: &Workspace, view: ViewId, Mouse { x, y, .. }: Mouse) -> Option<Clicked> {
    let ((flow, _), (_, buffer, shown)) = ws.flow(view).zip(ws.text(view))?;
    let area = ws.geometry.text_area(view)?;
    let text = buffer.text();
    let at = (shown.origin, y.checked_sub(area.y)?);
    let (start, width, hidden) =
        flow.read_row(text, at, |row| (row.start, row.width(), row.hidden))?;
    if let Some(column) = x.checked_sub(area.x) {
        let (hidden, offset) = hidden.zip(column.checked_sub(width + 1))?;
        let is_on_it = usize::from(offset) < placeholder(line_count(text, hidden)).width();
        return is_on_it.then_some(Clicked::Closed(hidden));
    }
    // The mark is in the gutter's first cell, and the cell before the text counts too.
    let (.., window) = ws.geometry.visible.window(view.window()?)?;
    let is_on_mark = x == window.body.after_first_column().x || x + 1 == area.x;
    let line = Some(line_at(text, start)).filter(|line| line.q0 == start && is_on_mark)?;
    if let Some(hidden) = flow.decor.fold_after(line.q1 - 1) {
        return Some(Clicked::Closed(hidden));
    }
    let layers = flow.decor.fold_layers();
    Fold::new(text, &layers, range_from(&layers, line)?).map(Clicked::Open)
}
