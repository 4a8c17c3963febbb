//! Lets a new UI undo the edits of a disconnected one, which it probably replaces. The record lasts
//! until the old UI resumes or its grace period ends.

use super::Authority;
use super::attachments::Role;
use crate::ids::AttachmentId;
use crate::model::entry::MetaOp;
use crate::model::records::{SUCCESSOR, Setting};

impl Authority {
    /// Makes a new sharing UI the successor of each disconnected UI that has no connected one.
    pub(super) fn record_successor(&mut self, new: AttachmentId) {
        let is_away = |id| self.connection_of(id).is_none();
        let meta = self.node.state().meta();
        let former = self.attachments.ids_where(|id, attachment| {
            attachment.role == Role::Ui
                && is_away(id)
                && SUCCESSOR.at(id).get(meta).is_none_or(is_away)
        });
        if self.shares(new) {
            for id in former {
                self.set_successor(id, Some(new));
            }
        }
    }

    /// Gives a UI that has resumed its edits back.
    pub(super) fn clear_successor(&mut self, id: AttachmentId) {
        if SUCCESSOR.at(id).get(self.node.state().meta()).is_some() {
            self.set_successor(id, None);
        }
    }

    fn set_successor(&mut self, id: AttachmentId, successor: Option<AttachmentId>) {
        let Setting { key, value } = SUCCESSOR.at(id).replace(successor);
        let owner = value.clone().map(|value| (id, value));
        self.attachments.set_owner(key.clone(), owner);
        let appended = self.node.append_meta(MetaOp::Setting { key, value });
        debug_assert!(appended.is_ok(), "a setting always applies");
        self.journal_attachment(id);
    }
}
