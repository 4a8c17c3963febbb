//! Copying from a terminal: the state of copy mode, in which keys move through its output, and the
//! end of a copy.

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

/// Confirms a copy from a terminal, where Ctrl-C has two meanings, and drops the selection.
pub(crate) fn conclude(ws: &mut Workspace, view: ViewId, text: &str) {
    if ws.terminal(view).is_none() || ws.session.is_acme() {
        return;
    }

    match text.chars().count() {
        1 => ws.info("copied 1 character"),
        count => ws.info(format!("copied {count} characters")),
    }
    ws.set_dot(view, Span::at(ws.dot(view).q1));
}
