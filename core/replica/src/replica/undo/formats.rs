//! Changes to a buffer's format settings, which Undo and Redo restore together with the text.
//!
//! The undo history holds only edits and names. So the leader stores the previous value in a
//! setting named after the undo group, and swaps the two whenever it steps over that group.

use alloc::string::String;

use crate::ids::{BufferId, GroupId};
use crate::model::entry::{BufferOp, SaveCause, Saved};
use crate::model::format::Reformat;
use crate::model::records::{BLANK_CONTENT, UNDO_VALUE, undoable_keys};
use crate::replica::buffers;
use crate::replica::node::{Node, NodeError};
use crate::text::edit;

/// Applies a format change, computed on the buffer's current version, as one undo step.
///
/// # Errors
/// As [`Node::append`].
pub fn reformat(node: &mut Node, id: BufferId, change: Reformat) -> Result<(), NodeError> {
    let before = node.existing(id)?;
    let stays_clean = !before.is_modified() && !change.is_conversion();
    let group = node.new_group();
    for splices in edit::steps(change.splices) {
        if !splices.is_empty() {
            node.append_edit(id, splices, Some(group))?;
        }
    }
    set_in_group(node, id, group, change.key, change.value)?;
    if stays_clean {
        mark_as_saved(node, id)?;
    }
    Ok(())
}

/// Records that the buffer's current content is the one in its file, or is blank without one.
pub fn mark_as_saved(node: &mut Node, id: BufferId) -> Result<(), NodeError> {
    let after = node.existing(id)?;
    if let Some(saved) = after.saved().filter(|_| after.is_modified()).cloned() {
        let saved = Saved {
            version: after.version(),
            content: after.content(),
            cause: SaveCause::Load,
            ..saved
        };
        node.append_buffer(id, BufferOp::Saved(saved))?;
    } else if after.is_modified() && after.text().is_empty() {
        node.append_buffer(id, BLANK_CONTENT.set(after.content()).into())?;
    }
    Ok(())
}

/// Swaps the settings that a group changed, after it was undone or redone.
pub(super) fn step_format(node: &mut Node, id: BufferId, group: GroupId) -> Result<(), NodeError> {
    for key in undoable_keys() {
        let other = UNDO_VALUE.at((group, key)).get(node.existing(id)?);
        if let Some(other) = other.map(String::from) {
            store_for_undo(node, id, group, key)?;
            buffers::set_buffer(
                node,
                id,
                key,
                Some(other.as_str()).filter(|value| !value.is_empty()),
            )?;
        }
    }
    Ok(())
}

/// Restores the settings that `reversed` changed, as part of the group of its inverse.
pub(super) fn restore_format(
    node: &mut Node,
    id: BufferId,
    reversed: GroupId,
    group: GroupId,
) -> Result<(), NodeError> {
    for key in undoable_keys() {
        let former = UNDO_VALUE.at((reversed, key)).get(node.existing(id)?);
        if let Some(former) = former.map(String::from) {
            let value = Some(former.as_str()).filter(|value| !value.is_empty());
            set_in_group(node, id, group, key, value)?;
        }
    }
    Ok(())
}

/// Sets a setting, so that undoing `group` restores it if it is undoable.
pub fn set_in_group(
    node: &mut Node,
    id: BufferId,
    group: GroupId,
    key: &str,
    value: Option<&str>,
) -> Result<(), NodeError> {
    let buffer = node.existing(id)?;
    if buffer.setting(key) == value {
        return Ok(());
    }
    if undoable_keys().any(|other| other == key) && buffer.undo_group() == Some(group) {
        store_for_undo(node, id, group, key)?;
    }
    buffers::set_buffer(node, id, key, value)
}

fn store_for_undo(
    node: &mut Node,
    id: BufferId,
    group: GroupId,
    key: &str,
) -> Result<(), NodeError> {
    let value = node.existing(id)?.setting(key).unwrap_or_default();
    let stored = UNDO_VALUE.at((group, key)).set(value);
    node.append_buffer(id, stored.into()).map(drop)
}
