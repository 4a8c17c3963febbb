//! Cursor motion. Only vertical motion is computed here, because it depends on the screen's rows.

use apex_editing::Context;
use apex_editing::motion;
use apex_replica::selection::{Selection, Selections};
use apex_replica::text::Text;

use crate::input::Motion;
use crate::layout::wrap::Flow;

/// Laying out this many characters costs about as much as finding a row from scratch.
const NEAR_COUNT: u64 = 128;

/// Returns the selections after a motion in a view that has this flow and height.
pub(crate) fn go(
    cx: &Context<'_>,
    (mut flow, height): (Flow<'_>, u16),
    motion: Motion,
    is_extending: bool,
) -> Selections {
    let page = flow.page(height);
    // The line that a cursor moves to will have nothing concealed.
    flow.decor.active = None;
    let by_rows = |rows: i64| {
        let is_near =
            |a: &Selection, b: &Selection| b.head - a.head <= NEAR_COUNT * rows.unsigned_abs();
        let groups = cx.selections().chunk_by(is_near);
        let mut steps = groups.flat_map(|group| step(cx.text(), flow, rows, group));
        motion::go_vertically(cx, is_extending, |head, _| {
            steps.next().unwrap_or((head, 0))
        })
    };
    let moved = match (motion.target(), motion) {
        (Some(target), _) => motion::go(cx, target, is_extending),
        (None, Motion::Up) => by_rows(-1),
        (None, Motion::Down) => by_rows(1),
        (None, Motion::PageUp) => by_rows(-page),
        (None, _) => by_rows(page),
    };
    let is_forward = match motion {
        // Like any jump, this opens the fold that it ends in.
        Motion::End => return moved,
        _ if flow.decor.hidden.is_empty() => return moved,
        Motion::Right | Motion::WordRight | Motion::Down | Motion::PageDown => true,
        _ => false,
    };
    moved.transform(|to| pass_fold(cx.text(), flow, to, is_forward, is_extending))
}

/// Moves a head that has entered a closed fold to the fold's other side.
fn pass_fold(
    text: &Text,
    flow: Flow<'_>,
    to: Selection,
    is_forward: bool,
    is_extending: bool,
) -> Selection {
    let head = match flow.decor.fold_over(to.head) {
        None => return to,
        Some(fold) if is_forward && (is_extending || fold.q1 < text.len()) => {
            (fold.q1 + 1).min(text.len())
        }
        Some(fold) => text.align(fold.q0),
    };
    Selection::new(if is_extending { to.anchor } else { head }, head).with_goal(to.goal)
}

/// Returns the position `rows` below each head, with its goal column. From the first or last row,
/// it is the start or end of the text. The whole group takes two passes over its rows.
fn step(text: &Text, flow: Flow<'_>, rows: i64, group: &[Selection]) -> Vec<(u64, u64)> {
    let first = flow.scroll(text, group[0].head, rows.min(0));
    let mut rest = group.iter().peekable();
    let mut sources = Vec::new();
    let mut number = 0;
    flow.rows_while(text, first, &mut |row| {
        while let Some(from) = rest.next_if(|from| from.head < row.end || row.is_last) {
            let column = || flow.column_in(text, row, from.head);
            sources.push((number, from.goal.unwrap_or_else(column)));
        }
        number += 1;
        rest.peek().is_some()
    });
    let mut rest = sources.into_iter().peekable();
    let mut targets = Vec::new();
    let mut number = 0;
    flow.rows_while(text, first, &mut |row| {
        while let Some((own, goal)) = rest.next_if(|(own, _)| own + rows <= number || row.is_last) {
            let to = if own != number {
                flow.position_in(text, row, goal)
            } else if rows < 0 {
                text.content_start()
            } else {
                text.len()
            };
            targets.push((to, goal));
        }
        number += 1;
        rest.peek().is_some()
    });
    targets
}
