//! Splices for text that does not come from the keyboard, such as a completion or a replacement.

use apex_replica::ids::ViewId;
use apex_replica::model::buffer::Buffer;
use apex_replica::model::records;
use apex_replica::text::Span;
use apex_replica::text::edit::Splice;
use apex_replica::text::lines::LineEnding;

use crate::app::workspace::Workspace;

pub(crate) fn is_noop(splice: &Splice) -> bool {
    splice.at.is_empty() && splice.text.is_empty()
}

/// Returns the splice that replaces `at` with `text`, in the line endings used there.
pub(crate) fn replacement(ws: &Workspace, view: ViewId, at: Span, text: &str) -> Splice {
    let Some(buffer) = ws.buffer(view) else {
        return Splice::new(at, text);
    };
    Splice::new(at, adapt(buffer, at.q0, text))
}

/// Returns text with the line endings that a buffer has at `q`.
pub(crate) fn adapt(buffer: &Buffer, q: u64, text: &str) -> String {
    let fallback = LineEnding::from_setting(records::EOL.get(buffer));
    buffer.text().adapt(q, text, fallback).into_owned()
}
