//! PageUp and PageDown among virtual lines.
//!
//! A cursor cannot be on a virtual line. If the view followed the cursor as usual, it would jump
//! over a run of them that is taller than it. Here the cursor follows the view instead.

use apex_editing::motion;
use apex_replica::ids::ViewId;
use apex_replica::selection::Selections;

use crate::app::windows::scroll::{scroll_page, sideways};
use crate::app::workspace::Workspace;
use crate::layout::wrap::Top;

/// Scrolls by a page. Returns whether that has also taken care of the cursor.
pub(super) fn turn(ws: &mut Workspace, view: ViewId, is_down: bool, is_extending: bool) -> bool {
    let before = cursor_row(ws, view, is_down);
    scroll_page(ws, view, is_down);
    let Some(moved) = before.and_then(|before| follow(ws, view, before, is_extending)) else {
        return false;
    };
    let head = moved.primary().head;
    ws.set_selections(view, moved);
    ws.selected = Some(view);
    sideways::follow(ws, view, head);
    true
}

/// Returns a view's top and its cursor's row, if it has virtual lines and only one cursor.
fn cursor_row(ws: &Workspace, view: ViewId, is_down: bool) -> Option<(Top, u16)> {
    let ((flow, height), (_, buffer, shown)) = ws.flow(view).zip(ws.text(view))?;
    let text = buffer.text();
    let selections = ws.selections(view);
    (flow.decor.has_lines && selections.len() == 1).then(|| {
        let top = flow.top(text, shown.origin);
        let index = flow.screen_index(text, top, selections.primary().head, height);
        (top, index.unwrap_or(if is_down { 0 } else { height }))
    })
}

/// Moves the cursor to the visible row of text that is nearest to its old place on the screen, if
/// there is any. Returns `None` if the view has not moved.
fn follow(
    ws: &Workspace,
    view: ViewId,
    (old, wanted): (Top, u16),
    is_extending: bool,
) -> Option<Selections> {
    let ((flow, height), cx) = ws.flow(view).zip(ws.editing(view))?;
    let text = cx.text();
    let top = Some(flow.top(text, ws.text(view)?.2.origin)).filter(|top| *top != old)?;
    Some(motion::go_vertically(&cx, is_extending, |head, goal| {
        let goal = goal.unwrap_or_else(|| flow.column_of(text, head));
        let mut index = 0_u16;
        let mut nearest = (u16::MAX, head);
        flow.for_screen_rows(text, top, height, &mut |row, line| {
            if line.is_none() && index.abs_diff(wanted) < nearest.0 {
                nearest = (index.abs_diff(wanted), flow.position_in(text, row, goal));
            }
            index += 1;
        });
        (nearest.1, goal)
    }))
}
