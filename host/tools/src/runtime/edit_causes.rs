//! The causes of edits, which travel beside their events because the interface's `edited` is
//! frozen.

use std::collections::BTreeMap;

use apex_replica::ids::{BufferId, SERVER};
use apex_replica::model::entry::{AttachmentKind, BufferKind, BufferOp, Entry, Op};
use apex_replica::model::records::{REDOES, UNDOES};
use apex_replica::model::state::State;

use super::bindings::Event;
use super::bindings::wit::session::EditCause;
use super::side_event::BatchItem;

/// The causes of the edits in the batch that a tool is handling.
#[derive(Debug, Default)]
pub(super) struct BatchCauses {
    /// By buffer, and by the version after the edit.
    of_edits: BTreeMap<(u64, u64), EditCause>,
}

impl BatchCauses {
    pub(super) fn new(batch: &[BatchItem]) -> Self {
        let edits = batch.iter().filter_map(|item| match item {
            BatchItem::Edit(entry, cause) => match &entry.event {
                Event::Edited(edit) => Some(((edit.buffer, edit.after), *cause)),
                _ => None,
            },
            BatchItem::Entry(_) | BatchItem::Side(_) => None,
        });
        Self {
            of_edits: edits.collect(),
        }
    }

    pub(super) fn find(&self, buffer: u64, after: u64) -> Option<EditCause> {
        self.of_edits.get(&(buffer, after)).copied()
    }
}

/// Returns the cause of an entry that has made a version of a buffer, given the state after it.
pub(super) fn cause_of(entry: &Entry, id: BufferId, state: &State) -> EditCause {
    let group = match &entry.op {
        Op::Buffer(BufferOp::Load { .. }) => return EditCause::Load,
        Op::Buffer(BufferOp::Undo { .. }) => return EditCause::Undo,
        Op::Buffer(BufferOp::Redo { .. }) => return EditCause::Redo,
        Op::Buffer(BufferOp::Edit { group, .. } | BufferOp::Name { group, .. }) => *group,
        _ => None,
    };
    let Some(buffer) = state.buffer(id) else {
        return EditCause::Tool;
    };

    let author = entry
        .origin
        .map_or(entry.attachment, |origin| origin.author);
    let attached = state.meta().attachments.get(&author);
    let is_tool = attached.is_some_and(|client| client.kind == AttachmentKind::Tool);
    let is_from_disk = matches!(buffer.kind(), BufferKind::File | BufferKind::Directory);
    if author == SERVER && entry.origin.is_some() && is_from_disk {
        return EditCause::Load;
    }
    // Beneath another UI's edit, Undo and Redo are ordinary edits that a record has announced. A
    // tool's edit in such a group is a reaction.
    match group {
        None => EditCause::Tool,
        Some(_) if is_tool => EditCause::Tool,
        Some(group) if UNDOES.at(group).get(buffer).is_some() => EditCause::Undo,
        Some(group) if REDOES.at(group).get(buffer).is_some() => EditCause::Redo,
        // The daemon runs the commands of scripts while no UI leads.
        Some(_) if author == SERVER => EditCause::Tool,
        Some(_) => EditCause::Typing,
    }
}
