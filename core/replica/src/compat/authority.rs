//! The released names in `node::authority`.

mod requests;

use alloc::vec::Vec;

use crate::ids::{AttachmentId, Shard};
use crate::journal::Marks;
use crate::protocol::v2::SessionName;
use crate::replica::authority::{Authority, Output};

#[doc(hidden)]
impl Authority {
    #[must_use]
    pub const fn chief(&self) -> Option<AttachmentId> {
        self.leading_ui()
    }

    pub fn grant_to_chief(&mut self, shard: Shard) {
        self.grant_to_leading_ui(shard);
    }

    pub const fn keep_entries(&mut self, count: usize, len: usize) {
        self.set_retention(count, len);
    }

    pub fn note_kept(&mut self, marks: Marks, out: &mut Vec<Output>) {
        self.note_journal_progress(marks, out);
    }
}

/// Returns whether a name refers to this session.
#[must_use]
pub fn is_named(authority: &Authority, name: &SessionName) -> bool {
    match name {
        SessionName::Id(id) => *id == authority.session(),
        SessionName::Label(label) => authority.node().state().meta().label == *label,
    }
}
