//! The commands that depend on what the window shows: scrolling, `H`, `M` and `L`, and folds.

use apex_editing::Context;
use apex_editing::vi::lines;
use apex_editing::vi::region::Region;
use apex_replica::ids::ViewId;
use apex_replica::selection::Selection;

use crate::app::windows::scroll::{self, Reveal};
use crate::app::workspace::Workspace;
use crate::input::vim::command::{Distance, Edge, Way};

/// Returns the starts of the rows that the cursor can be on without causing a scroll.
pub(super) fn rows(ws: &Workspace, view: ViewId) -> Option<Vec<u64>> {
    let ((flow, height), (_, buffer, shown)) = ws.flow(view).zip(ws.text(view))?;
    let text = buffer.text();
    let mut starts = Vec::new();
    let top = flow.top(text, shown.origin);
    flow.for_screen_rows(text, top, height, &mut |row, line| {
        starts.push(line.is_none().then_some(row.start));
    });
    let margin = usize::from(margin(ws, view, height));
    if flow.screen_index(text, top, text.len(), height).is_none() {
        starts.truncate(starts.len().saturating_sub(margin));
    }
    let skipped = if top.start > text.content_start() {
        // The cursor is about to move, so the pins that it hides count too.
        let mut flow = flow;
        flow.decor.active = Some(&[]);
        margin.max(flow.pins(text, top, height).len())
    } else {
        0
    };
    let is_text = |q: &u64| *q < text.len().max(1);
    Some(
        starts
            .into_iter()
            .skip(skipped)
            .flatten()
            .filter(is_text)
            .collect(),
    )
}

fn margin(ws: &Workspace, view: ViewId, height: u16) -> u16 {
    scroll::margin(ws, view, Reveal::Cursor).min(height.saturating_sub(1) / 2)
}

/// Returns the line that is `count` from an edge of the window, starting at 1.
pub(super) fn line_at(ws: &Workspace, view: ViewId, edge: Edge, count: u64) -> Option<u64> {
    let text = ws.buffer(view)?.text();
    let mut numbers: Vec<u64> = rows(ws, view)?
        .iter()
        .map(|q| lines::number(text, *q))
        .collect();
    numbers.dedup();
    let last = numbers.len().checked_sub(1)?;
    let offset = usize::try_from(count - 1).unwrap_or(last).min(last);
    Some(match edge {
        Edge::Top => numbers[offset],
        Edge::Middle => numbers[last / 2],
        Edge::Bottom => numbers[last - offset],
    })
}

/// Scrolls, and returns where the cursor at `q` goes.
pub(super) fn scroll(
    ws: &mut Workspace,
    view: ViewId,
    q: u64,
    (way, distance, count): (Way, Distance, Option<u64>),
) -> Option<u64> {
    let ((flow, height), (_, buffer, shown)) = ws.flow(view).zip(ws.text(view))?;
    let text = buffer.text();
    let page = u64::from(height);
    let rows_moved = way.signed(match distance {
        Distance::Row => count.unwrap_or(1),
        Distance::HalfPage => count.unwrap_or(page / 2).max(1),
        Distance::Page => {
            count.unwrap_or(1)
                * page
                    .saturating_sub(2 + u64::from(flow.pin_room(height)))
                    .max(1)
        }
    });
    let carried = if distance == Distance::Row {
        q
    } else {
        flow.scroll(text, q, rows_moved)
    };
    let shows_end = flow.screen_index(text, flow.top(text, shown.origin), text.len(), height);
    if distance == Distance::Row || way == Way::Back || shows_end.is_none() {
        scroll::scroll_rows(ws, view, rows_moved);
    }
    let rows = rows(ws, view)?;
    let text = ws.buffer(view)?.text();
    let Some((first, last)) = rows.first().zip(rows.last()) else {
        return Some(carried);
    };
    let is_below = ws.flow(view)?.0.row_start(text, carried) > *last;
    Some(if is_below { *last } else { carried.max(*first) })
}

/// Scrolls the row of `q` to an edge, as far as the scroll margin allows.
pub(super) fn align(ws: &mut Workspace, view: ViewId, q: u64, edge: Edge) -> Option<()> {
    let ((flow, height), (_, buffer, _)) = ws.flow(view).zip(ws.text(view))?;
    let text = buffer.text();
    let margin = margin(ws, view, height);
    let last = height.saturating_sub(1);
    let above = match edge {
        Edge::Top => margin.max(flow.pin_count(text, q, height)),
        Edge::Middle => last / 2,
        Edge::Bottom => last - margin,
    };
    let top = flow.scroll_screen(text, flow.top_of(text, q), -i64::from(above));
    ws.set_top(view, top);
    Some(())
}

/// Returns the header of the closed fold that hides a line, or else that line.
pub(super) fn fold_start(ws: &Workspace, view: ViewId, cx: &Context<'_>, line: u64) -> u64 {
    let fold = ws.decor(view).fold_over(cx.text().line_start(line));
    fold.map_or(line, |fold| lines::number(cx.text(), fold.q0))
}

/// Returns the last line that a line stands for, which is a later one if it heads a closed fold.
pub(super) fn fold_end(ws: &Workspace, view: ViewId, cx: &Context<'_>, line: u64) -> u64 {
    let fold = ws.decor(view).fold_over(cx.text().line_start(line + 1));
    fold.map_or(line, |fold| lines::number(cx.text(), fold.q1))
}

/// Adds the hidden lines of a closed fold to whole lines that end with its header.
pub(super) fn with_fold(ws: &Workspace, view: ViewId, cx: &Context<'_>, region: Region) -> Region {
    region.down_to(fold_end(ws, view, cx, *region.lines().end()))
}

/// Moves each cursor to the last line that its line stands for, for adding lines below it.
pub(super) fn below_folds<'a>(ws: &Workspace, view: ViewId, cx: &Context<'a>) -> Context<'a> {
    let cursors = cx.selections().transform(|it| {
        let line = fold_end(ws, view, cx, lines::number(cx.text(), it.head));
        Selection::cursor(lines::content(cx.text(), line).q0)
    });
    cx.clone().with_selections(cursors)
}

/// Returns the number of lines in `count` steps from a line, if a closed fold is one step.
pub(super) fn lines_in_steps(
    (ws, view): (&Workspace, ViewId),
    cx: &Context<'_>,
    from: u64,
    (way, count): (Way, u64),
) -> u64 {
    let text = cx.text();
    let decor = ws.decor(view);
    let mut line = from;
    if decor.hidden.is_empty() {
        return count;
    }
    for _ in 0..count {
        let next = match way {
            Way::Forward => {
                Some(fold_end(ws, view, cx, line) + 1).filter(|it| *it <= lines::last(text))
            }
            Way::Back => line
                .checked_sub(1)
                .map(|above| fold_start(ws, view, cx, above)),
        };
        let Some(next) = next else { break };
        line = next;
    }
    line.abs_diff(from)
}
