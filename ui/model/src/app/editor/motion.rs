//! Cursor motion. Only vertical motion is computed here, because it depends on the screen's rows.

use apex_core::editing::motion::{self, Target};
use apex_core::editing::{Context, Selections};
use apex_core::text::Text;

use crate::input::Motion;
use crate::layout::wrap::Flow;

/// Returns the selections after a motion in a view that has this flow and height.
pub(super) fn go(
    cx: &Context<'_>,
    (flow, height): (Flow<'_>, u16),
    motion: Motion,
    is_extending: bool,
) -> Selections {
    let page = i64::from(height.saturating_sub(1).max(1));
    let to = |target| motion::go(cx, target, is_extending);
    let by_rows = |rows| {
        let step = |head, goal| step(cx.text(), flow, rows, head, goal);
        motion::go_vertically(cx, is_extending, step)
    };
    match motion {
        Motion::Left => to(Target::Left),
        Motion::Right => to(Target::Right),
        Motion::WordLeft => to(Target::WordLeft),
        Motion::WordRight => to(Target::WordRight),
        Motion::LineStart => to(Target::Home),
        Motion::LineEnd => to(Target::LineEnd),
        Motion::Start => to(Target::Start),
        Motion::End => to(Target::End),
        Motion::Up => by_rows(-1),
        Motion::Down => by_rows(1),
        Motion::PageUp => by_rows(-page),
        Motion::PageDown => by_rows(page),
    }
}

/// Returns the position `rows` below `head` and the goal column. From the first or last row, it is
/// the start or end of the text.
fn step(text: &Text, flow: Flow<'_>, rows: i64, head: u64, goal: Option<u64>) -> (u64, u64) {
    let start = flow.row_start(text, head);
    let goal = goal.unwrap_or_else(|| flow.column_of(text, head));
    let to = match flow.scroll(text, start, rows) {
        row if row != start => flow.position_at(text, row, goal),
        _ if rows < 0 => text.content_start(),
        _ => text.len(),
    };
    (to, goal)
}
