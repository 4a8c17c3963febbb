//! The state of copy mode, in which a terminal's keys move through its output.

use apex_replica::ids::ViewId;
use apex_replica::text::Span;

use crate::app::workspace::Workspace;
use crate::input::{Edit, Input};

pub(crate) const HINT: &str = "copy mode: / search, v select, y copy, q quit";

pub(crate) fn is_active(ws: &Workspace) -> bool {
    ws.copying.is_some() && ws.copying == ws.focus
}

/// Returns the input that clears the search highlights.
pub(crate) fn leave(ws: &mut Workspace, view: ViewId) -> Input {
    ws.copying = None;
    ws.scrolled_back.remove(&view);
    ws.set_dot(view, Span::at(ws.end_of(view)));
    Input::Edit(Edit::Escape)
}
