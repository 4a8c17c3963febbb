//! Scrolls a jump to a merge conflict far enough to show both of its sides.

use apex_replica::ids::ViewId;
use apex_replica::text::Span;

use crate::app::workspace::Workspace;

const OPENING: &str = "<<<<<<<";
const CLOSING: &str = "\n>>>>>>>";

/// Scrolls down to the end of a conflict that starts at `q`, as far as its start stays in view.
///
/// It reads the markers, because a tool's decorations arrive only after a file has been shown.
pub(super) fn reveal_rest(ws: &mut Workspace, view: ViewId, q: u64, margin: u16) -> Option<()> {
    let ((flow, height), (_, buffer, shown)) = ws.flow(view).zip(ws.text(view))?;
    let text = buffer.text();
    let start = Span::new(q, q + OPENING.len() as u64).clamped(text.len());
    if text.slice(start) != OPENING {
        return None;
    }
    let end = text.find(CLOSING, q)?.q1;

    let margin = margin.min(height.saturating_sub(1) / 2);
    let with_rows_above =
        |q, rows: u16| flow.scroll_screen(text, flow.top_of(text, q), -i64::from(rows));
    let showing_end = with_rows_above(end, height.saturating_sub(1 + margin));
    let showing_start = with_rows_above(q, margin.max(flow.pin_count(text, q, height)));
    let top = showing_end.min(showing_start);
    if top > flow.top(text, shown.origin) {
        ws.set_top(view, top);
    }
    Some(())
}
