//! Explains Ctrl-W, which deletes a word here but closes the file in other editors.

use apex_core::model::buffer::Buffer;

use crate::app::workspace::Workspace;
use crate::input::{Edit, Erase, Input};

/// Call this before a key takes effect. Someone who is already editing most likely means to delete.
pub(crate) fn may_mean_close(ws: &Workspace, raw: &Input, bound: Option<&Input>) -> bool {
    bound == Some(&Input::Edit(Edit::Erase(Erase::Word)))
        && raw.is_key("Ctrl-W")
        && !ws.session.is_acme()
        && !ws.has_vim_keys()
        && !is_modified(ws)
}

/// Call this after such a key, which may have found nothing to delete.
pub(crate) fn explain_deletion(ws: &mut Workspace) {
    if is_modified(ws) {
        ws.mention("Ctrl-W deletes a word; if you meant `Del`, undo that first");
    }
}

fn is_modified(ws: &Workspace) -> bool {
    let file = ws.focus.and_then(|view| ws.buffer(view));
    file.is_some_and(Buffer::is_modified)
}
