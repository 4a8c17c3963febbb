//! Changes to a buffer's format settings, which Undo and Redo restore together with the text.
//!
//! The undo history holds only edits and names. So the leader stores the previous value in a
//! setting named after the undo group, and swaps the two whenever it steps over that group.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::ids::{BufferId, GroupId, Version};
use crate::model::buffer::Buffer;
use crate::model::entry::{BufferOp, SaveCause, Saved};
use crate::model::format::{ENCODING, EOL, MERGE, Reformat};
use crate::model::proposal::Change;
use crate::replica::node::{Node, NodeError};
use crate::text::edit;

/// Prefix of the layer name that carries a proposed setting.
pub(crate) const SETTING_LAYER: &str = "setting:";

const UNDOABLE_KEYS: [&str; 3] = [ENCODING, EOL, MERGE];

impl Change {
    /// Returns a change that sets or removes a buffer setting. Only the daemon may propose it.
    ///
    /// Protocol 2 has no such change, so it travels as an empty annotation layer, which an older
    /// leader accepts without effect. The key must not contain `=`.
    #[must_use]
    pub fn setting(buffer: BufferId, base: Version, key: &str, value: Option<&str>) -> Self {
        let layer = match value {
            Some(value) => format!("{SETTING_LAYER}{key}={value}"),
            None => format!("{SETTING_LAYER}{key}"),
        };
        Self::Annotate {
            buffer,
            base,
            layer,
            spans: Vec::new(),
        }
    }
}

impl Node {
    /// Applies a format change, computed on the buffer's current version, as one undo step.
    ///
    /// # Errors
    /// As [`Node::append`].
    pub fn reformat(&mut self, id: BufferId, change: Reformat) -> Result<(), NodeError> {
        let before = self.existing(id)?;
        let stays_clean = !before.is_modified() && !change.is_conversion();
        let saved = before.saved().filter(|_| stays_clean).cloned();
        let group = self.new_group();
        for splices in edit::steps(change.splices) {
            if !splices.is_empty() {
                let op = BufferOp::Edit {
                    splices: splices.into(),
                    group: Some(group),
                    dot: None,
                };
                self.append_buffer(id, op)?;
            }
        }
        self.set_in_group(id, group, change.key, change.value)?;
        let after = self.existing(id)?;
        if let Some(saved) = saved.filter(|_| after.is_modified()) {
            let saved = Saved {
                version: after.version(),
                content: after.content(),
                cause: SaveCause::Load,
                ..saved
            };
            self.append_buffer(id, BufferOp::Saved(saved))?;
        }
        Ok(())
    }

    /// Applies a [`Change::setting`], given its layer name.
    pub(crate) fn set_proposed(
        &mut self,
        id: BufferId,
        group: GroupId,
        layer: &str,
    ) -> Result<(), NodeError> {
        let assignment = &layer[SETTING_LAYER.len()..];
        match assignment.split_once('=') {
            Some((key, value)) => self.set_in_group(id, group, key, Some(value)),
            None => self.set_in_group(id, group, assignment, None),
        }
    }

    /// Swaps the settings that a group changed, after it was undone or redone.
    pub(super) fn step_format(&mut self, id: BufferId, group: GroupId) -> Result<(), NodeError> {
        for key in UNDOABLE_KEYS {
            let other = self.existing(id)?.setting(&undo_key(group, key));
            if let Some(other) = other.map(String::from) {
                self.store_for_undo(id, group, key)?;
                self.set_buffer(
                    id,
                    key,
                    Some(other.as_str()).filter(|value| !value.is_empty()),
                )?;
            }
        }
        Ok(())
    }

    fn set_in_group(
        &mut self,
        id: BufferId,
        group: GroupId,
        key: &str,
        value: Option<&str>,
    ) -> Result<(), NodeError> {
        let buffer = self.existing(id)?;
        if buffer.setting(key) == value {
            return Ok(());
        }
        if UNDOABLE_KEYS.contains(&key) && buffer.undo_group() == Some(group) {
            self.store_for_undo(id, group, key)?;
        }
        self.set_buffer(id, key, value)
    }

    fn store_for_undo(&mut self, id: BufferId, group: GroupId, key: &str) -> Result<(), NodeError> {
        let value = String::from(self.existing(id)?.setting(key).unwrap_or_default());
        self.set_buffer(id, &undo_key(group, key), Some(&value))
    }

    fn existing(&self, id: BufferId) -> Result<&Buffer, NodeError> {
        self.state
            .buffer(id)
            .ok_or(NodeError::Missing("the buffer"))
    }
}

fn undo_key(group: GroupId, key: &str) -> String {
    format!("undo.{}.{key}", group.raw())
}
