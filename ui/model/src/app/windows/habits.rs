//! Explains the keys that do something else in other editors.

use apex_core::model::buffer::Buffer;
use apex_core::model::entry::BufferKind;

use crate::app::workspace::Workspace;
use crate::input::{Direction, Edit, Erase, Input};

/// Call this before a key takes effect. Someone who is already editing most likely means to delete.
pub(crate) fn may_mean_close(ws: &Workspace, raw: &Input, bound: Option<&Input>) -> bool {
    bound == Some(&Input::Edit(Edit::Erase(Erase::Word)))
        && raw.is_key("Ctrl-W")
        && has_standard_keys(ws)
        && !is_modified(ws)
}

/// Call this after such a key, which may have found nothing to delete.
pub(crate) fn explain_deletion(ws: &mut Workspace) {
    if is_modified(ws) {
        ws.mention("Ctrl-W deletes a word; if you meant `Del`, undo that first");
    }
}

/// Returns the advice for an Alt-arrow that has found no pane to go to.
pub(crate) fn instead_of_focusing(ws: &Workspace, direction: Direction) -> Option<&'static str> {
    let advice = match direction {
        Direction::Up => "to move the line, choose `move-line-up`",
        Direction::Down => "to move the line, choose `move-line-down`",
        Direction::Left => "for the last place, choose `jump-back`",
        Direction::Right => return None,
    };
    is_editing_file(ws).then_some(advice)
}

/// Returns the advice for an Alt-Shift-arrow that has found no pane to swap with.
pub(crate) fn instead_of_swapping(ws: &Workspace, direction: Direction) -> Option<&'static str> {
    let is_vertical = matches!(direction, Direction::Up | Direction::Down);
    (is_vertical && is_editing_file(ws)).then_some("to copy the line, choose `duplicate-line`")
}

fn is_editing_file(ws: &Workspace) -> bool {
    let buffer = ws.focus.and_then(|view| ws.buffer(view));
    has_standard_keys(ws) && buffer.is_some_and(|it| it.kind() == BufferKind::File)
}

fn has_standard_keys(ws: &Workspace) -> bool {
    !ws.session.is_acme() && !ws.has_vim_keys()
}

fn is_modified(ws: &Workspace) -> bool {
    let file = ws.focus.and_then(|view| ws.buffer(view));
    file.is_some_and(Buffer::is_modified)
}
