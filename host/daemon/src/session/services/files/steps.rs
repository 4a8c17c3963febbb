//! Reconstructs earlier texts of a buffer from its undo history.

use apex_replica::ids::{GroupId, Version};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::BufferKind;
use apex_replica::text::Text;
use apex_replica::text::edit::{self, Splice};

use crate::diff::TEXT_LEN_MAX;

/// One undo step.
pub(super) struct Step {
    pub(super) group: GroupId,
    pub(super) before: Text,
    /// The [`Buffer::content`] of `before`.
    pub(super) content: Version,
    pub(super) after: Text,
    pub(super) undo: Vec<Splice>,
    pub(super) redo: Vec<Splice>,
}

/// Returns whether a buffer's changes can be listed and reverted.
pub(super) fn is_tracked(buffer: &Buffer) -> bool {
    let is_small = buffer.text().len_bytes() <= TEXT_LEN_MAX;
    buffer.kind() == BufferKind::File && !buffer.is_private() && is_small
}

/// Returns a buffer's undo steps, newest first.
pub(super) fn of(buffer: &Buffer) -> impl Iterator<Item = Step> {
    buffer
        .undo_groups()
        .scan(buffer.text().clone(), |text, group| {
            let (undo, after) = (group.reversal(), text.clone());
            let redo = edit::apply(text, &undo);
            Some(Step {
                group: group.id(),
                before: text.clone(),
                content: group.content().0,
                after,
                undo,
                redo,
            })
        })
}
