//! Decides which undo groups are a UI's own. A group's id names the attachment that issued it.

use alloc::vec::Vec;

use crate::ids::{AttachmentId, BufferId, GroupId, SERVER};
use crate::model::buffer::Buffer;
use crate::model::buffer::history::Group;
use crate::model::entry::AttachmentKind;
use crate::model::records::{REDOES, RETURNED_AS, SUCCESSOR, UNDOES};
use crate::model::state::State;
use crate::replica::node::Node;
use crate::replica::sharing;

/// The owner of all groups but those of other UIs. The edits of tools, of scripts and of UIs that
/// have left belong to every UI.
#[derive(Debug)]
pub(in crate::replica) struct Author {
    /// A script or a tool does not, and owns every group.
    shares: bool,
    others: Vec<AttachmentId>,
}

impl Author {
    pub(in crate::replica) fn new(state: &State, id: AttachmentId) -> Self {
        let shares = sharing::shares(state, id);
        let meta = state.meta();
        let is_other = |ui: &AttachmentId| {
            shares && ![id, SERVER].contains(ui) && SUCCESSOR.at(*ui).get(meta) != Some(id)
        };
        let attached = meta.attachments.iter();
        let uis = attached.filter(|(_, it)| it.kind == AttachmentKind::Ui);
        let mut others: Vec<_> = uis.map(|(ui, _)| *ui).filter(is_other).collect();
        for (expired, present) in RETURNED_AS.members(meta) {
            if others.contains(&present) && !meta.attachments.contains_key(&expired) {
                others.push(expired);
            }
        }
        Self { shares, others }
    }

    pub(super) fn owns(&self, group: GroupId) -> bool {
        !self.others.contains(&AttachmentId::issuer_of(group.raw()))
    }

    /// Returns whether Undo and Redo simply follow the buffer's history.
    pub(super) fn is_alone_in(&self, buffer: &Buffer) -> bool {
        let mut inverses = UNDOES.members(buffer).chain(REDOES.members(buffer));
        !self.shares || self.others.is_empty() && inverses.next().is_none()
    }

    /// Returns whether only other UIs have edited a buffer since a group.
    pub(in crate::replica) fn was_last_in(&self, buffer: &Buffer, group: GroupId) -> bool {
        let mut groups = buffer.undo_groups().map(Group::id);
        groups.find(|id| self.owns(*id)) == Some(group)
    }
}

/// Returns whether a group is this UI's last one, although other UIs may have edited the buffer
/// since.
#[must_use]
pub fn is_last_own_group(node: &Node, id: BufferId, group: GroupId) -> bool {
    let author = Author::new(node.state(), node.attachment());
    node.shown(id)
        .is_some_and(|buffer| author.was_last_in(buffer, group))
}
