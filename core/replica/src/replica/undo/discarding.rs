//! Takes back all unsaved edits of one UI, with an edit that can itself be undone.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use super::authors::Author;
use crate::ids::{AttachmentId, BufferId, GroupId};
use crate::model::buffer::Buffer;
use crate::model::buffer::timeline::Timeline;
use crate::model::entry::AttachmentKind;
use crate::replica::node::{Node, NodeError};
use crate::replica::undo::formats;
use crate::text::edit;

/// Identifies a UI's edits. Unlike for Undo, those of scripts and of earlier UIs are not included.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct OwnEdits {
    /// A UI gets another attachment after a long disconnection.
    pub attachments: BTreeSet<AttachmentId>,
    /// The groups that it has undone or redone.
    pub stepped: BTreeSet<GroupId>,
}

#[derive(Debug)]
pub enum Discarded {
    Done,
    /// Only the file has the text to return to, because it was saved within or after an undo step.
    NeedsReload,
    /// Another UI's edit overlaps at this position.
    Blocked(u64),
}

impl OwnEdits {
    /// Returns whether a buffer has unsaved changes by this UI.
    #[must_use]
    pub fn are_in(&self, buffer: &Buffer) -> bool {
        let (groups, is_complete) = buffer.unsaved_groups();
        let nearest = [buffer.undo_group(), buffer.redo_group()]
            .into_iter()
            .flatten();
        let unsaved = groups.iter().map(|it| it.id());
        let mut all = unsaved.chain(nearest.filter(|_| !is_complete));
        buffer.is_modified() && all.any(|group| self.has(group))
    }

    fn has(&self, group: GroupId) -> bool {
        self.attachments
            .contains(&AttachmentId::issuer_of(group.raw()))
            || self.stepped.contains(&group)
    }
}

/// Returns whether another attached UI has unsaved edits in a buffer.
#[must_use]
pub fn has_others_edits(node: &Node, buffer: &Buffer) -> bool {
    let author = Author::new(&node.state, node.attachment);
    let (groups, _) = buffer.unsaved_groups();
    groups.iter().any(|it| !author.owns(it.id()))
}

pub fn discard(
    node: &mut Node,
    id: BufferId,
    own: &OwnEdits,
    group: GroupId,
) -> Result<Discarded, NodeError> {
    let buffer = node.existing(id)?;
    let (groups, is_complete) = buffer.unsaved_groups();
    if !is_complete && groups.iter().all(|it| own.has(it.id())) {
        return Ok(Discarded::NeedsReload);
    }
    // The oldest group of an incomplete list may be partly in the file.
    let whole_count = groups.len() - usize::from(!is_complete);
    let mut removed: Vec<_> = groups[..whole_count].iter().map(|it| it.id()).collect();
    let oldest = removed.iter().rposition(|it| own.has(*it));
    removed.truncate(oldest.map_or(0, |index| index + 1));
    let count = removed.len();
    let timeline = Timeline::of_history(buffer);
    let splices = if let Ok(splices) = timeline.reverse_all(count, |it| own.has(it)) {
        removed.retain(|it| own.has(*it));
        splices
    } else {
        // A tool, such as a formatter, may have rewritten the UI's text.
        let is_removed = |it| own.has(it) || is_by_tool(node, it);
        removed.retain(|it| is_removed(*it));
        match timeline.reverse_all(count, is_removed) {
            Ok(splices) => splices,
            Err(at) => return Ok(Discarded::Blocked(at)),
        }
    };
    let is_as_saved = is_complete && removed.len() == groups.len();
    for splices in edit::steps(splices) {
        node.append_edit(id, splices, Some(group))?;
    }
    for reversed in removed {
        formats::restore_format(node, id, reversed, group)?;
    }
    let after = node.existing(id)?;
    let is_blank = after.saved().is_none() && after.text().is_empty();
    if is_blank || is_as_saved {
        formats::mark_as_saved(node, id)?;
    }
    Ok(Discarded::Done)
}

fn is_by_tool(node: &Node, group: GroupId) -> bool {
    let issuer = AttachmentId::issuer_of(group.raw());
    let found = node.state().meta().attachments.get(&issuer);
    found.is_some_and(|it| it.kind != AttachmentKind::Ui)
}
