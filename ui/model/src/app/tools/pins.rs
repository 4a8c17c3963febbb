//! Clicks on pinned rows.

use apex_replica::ids::ViewId;
use apex_replica::text::Span;

use crate::app::windows::scroll::{Reveal, reveal};
use crate::app::workspace::Workspace;
use crate::input::Mouse;
use crate::layout::wrap::Decor;

/// If a button is pressed on a pinned row, moves the cursor to the line that it stands for, and
/// scrolls that under the pointer.
pub(crate) fn click(ws: &mut Workspace, view: ViewId, mouse: Mouse) -> Option<()> {
    let area = ws.geometry.text_area(view)?;
    let ((flow, height), (_, buffer, shown)) = ws.flow(view).zip(ws.text(view))?;
    let index = mouse
        .y
        .checked_sub(area.y)
        .filter(|it| *it < flow.pin_room(height))?;
    let text = buffer.text();
    let pins = flow.pins(text, flow.top(text, shown.origin), height);
    let pin = pins.get(usize::from(index))?;
    let column = if pin.content.text.is_empty() {
        mouse.x.saturating_sub(area.x)
    } else {
        0
    };
    let q = flow
        .decorated(Decor::default())
        .row_of(text, pin.start)
        .position_at(column);
    let top = flow.scroll_screen(text, flow.top_of(text, q), -i64::from(index));
    ws.set_focus(view);
    ws.selected = Some(view);
    ws.set_dot(view, Span::at(q));
    ws.set_top(view, top);
    reveal(ws, view, q, Reveal::Near);
    Some(())
}
