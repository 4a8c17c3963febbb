//! Explains a key that edits here, but does something harmless in other editors.

use apex_core::model::entry::BufferKind;

use crate::app::workspace::Workspace;
use crate::input::{Edit, Erase, Input};

/// Returns the message for a key. Call this before the key takes effect.
pub(crate) fn explain(ws: &Workspace, raw: &Input, bound: Option<&Input>) -> Option<&'static str> {
    let deletes_word = bound == Some(&Input::Edit(Edit::Erase(Erase::Word)));
    if !deletes_word || !raw.is_key("Ctrl-W") || ws.session.is_acme() || ws.has_vim_keys() {
        return None;
    }

    // Someone who is already editing most likely means it.
    let file = ws.buffer(ws.focus?)?;
    let is_saved = file.kind() == BufferKind::File && !file.is_modified();
    is_saved.then_some("Ctrl-W deletes a word; if you meant `Del`, choose `Undo` first")
}
