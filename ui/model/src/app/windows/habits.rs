//! Explains the keys that do something else in other editors.

use apex_replica::ids::Version;
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::BufferKind;

use crate::app::workspace::Workspace;
use crate::input::{Direction, Edit, Erase, Input};

/// Ctrl-W deletes a word here, and closes the file elsewhere.
#[derive(Debug, Default)]
pub(crate) struct CloseKey {
    is_explained: bool,
}

impl CloseKey {
    /// Call this before a key takes effect. It returns the version of the text, if the key may be
    /// meant to close it. Someone who has been told, and is editing, most likely means to delete.
    pub(crate) fn watch(
        &self,
        ws: &Workspace,
        raw: &Input,
        bound: Option<&Input>,
    ) -> Option<Version> {
        let is_key = bound == Some(&Input::Edit(Edit::Erase(Erase::Word))) && raw.is_key("Ctrl-W");
        let file = focused_file(ws).filter(|_| is_key && has_standard_keys(ws))?;
        (!self.is_explained || !file.is_modified()).then(|| file.version())
    }

    /// Call this after such a key, which may have found nothing to delete.
    pub(crate) fn explain(&mut self, ws: &mut Workspace, before: Version) {
        if focused_file(ws).is_some_and(|file| file.version() != before) {
            self.is_explained = true;
            ws.mention("Ctrl-W deletes a word; if you meant `Del`, undo that first");
        }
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
    let advice = match direction {
        Direction::Up | Direction::Down => "to copy the line, choose `duplicate-line`",
        Direction::Right => "to select more, choose `Expand`",
        Direction::Left => "to select less, choose `Shrink`",
    };
    is_editing_file(ws).then_some(advice)
}

fn is_editing_file(ws: &Workspace) -> bool {
    has_standard_keys(ws) && focused_file(ws).is_some()
}

pub(crate) fn has_standard_keys(ws: &Workspace) -> bool {
    !ws.session.is_acme() && !ws.has_vim_keys()
}

fn focused_file(ws: &Workspace) -> Option<&Buffer> {
    ws.buffer(ws.focus?)
        .filter(|it| it.kind() == BufferKind::File)
}
