//! What the authority knows about each client's mirror of the logs.
//!
//! A leader applies its entries before the authority accepts them. If they are rejected or lost,
//! its mirror has *forked*: the same version numbers now mean different text. The client repairs
//! this by requesting a snapshot (`Resync`) and confirming it (`Ack`). Until then, the authority
//! must distrust whatever the client bases on those entries.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use crate::bytes::Bytes;
use crate::ids::{AttachmentId, BufferId, Shard};
use crate::limits;
use crate::model::entry::Origin;
use crate::model::proposal::{Change, NO_VERSION};
use crate::small_map::SmallMap;
use crate::stored;

#[derive(Debug, Default)]
pub(super) struct Mirrors(SmallMap<AttachmentId, Mirror>);

/// The state of one client, for the lifetime of its connection.
#[derive(Debug, Default)]
struct Mirror {
    /// The proposals that it was sent and has not decided, including withdrawn ones.
    undecided: BTreeSet<Origin>,
    /// The proposals whose entries were rejected since its last `Resync`.
    rejected: BTreeSet<Origin>,
    /// The shards in which it may have entries that the log does not.
    forked: BTreeSet<Shard>,
}

impl Mirrors {
    /// Returns whether a leader can be sent a part of this proposal now. It gets one part at a
    /// time, even after a withdrawal, because entries name their proposal but not the part.
    pub(super) fn can_decide(&self, leader: AttachmentId, origin: Origin) -> bool {
        self.0.get(&leader).is_none_or(|mirror| {
            !mirror.undecided.contains(&origin)
                && mirror.undecided.len() < limits::PROPOSAL_QUEUE_COUNT_MAX
                && mirror.rejected.is_empty()
        })
    }

    pub(super) fn note_sent(&mut self, leader: AttachmentId, origin: Origin) {
        self.of(leader).undecided.insert(origin);
    }

    pub(super) fn note_decided(&mut self, leader: AttachmentId, origin: Origin) {
        self.of(leader).undecided.remove(&origin);
    }

    /// Notes an accepted append, which proves that the mirror agrees with the log in those shards.
    pub(super) fn note_accepted(&mut self, id: AttachmentId, appends: &[(Shard, Vec<Bytes>)]) {
        if let Some(mirror) = self.0.get_mut(&id) {
            for (shard, _) in appends {
                mirror.forked.remove(shard);
            }
        }
    }

    pub(super) fn note_rejected(&mut self, id: AttachmentId, appends: &[(Shard, Vec<Bytes>)]) {
        self.note_forked(id, appends.iter().map(|(shard, _)| *shard));
        let entries = appends.iter().flat_map(|(_, entries)| entries);
        let origins = entries.filter_map(|bytes| stored::decode_entry(bytes).ok()?.origin);
        self.of(id).rejected.extend(origins);
    }

    pub(super) fn note_forked(&mut self, id: AttachmentId, shards: impl Iterator<Item = Shard>) {
        self.of(id).forked.extend(shards);
    }

    /// Notes a `Resync`: the client's later decisions will not build on the rejected entries.
    pub(super) fn begin_resync(&mut self, id: AttachmentId) {
        self.of(id).rejected.clear();
    }

    /// Notes an `Ack`: the client has loaded a snapshot, whether or not it asked for one.
    pub(super) fn end_resync(&mut self, id: AttachmentId) {
        self.begin_resync(id);
        self.of(id).forked.clear();
    }

    /// Forgets a client whose connection has ended. If it resumes, it reports its position anew.
    pub(super) fn forget(&mut self, id: AttachmentId) {
        self.0.remove(&id);
    }

    pub(super) fn was_rejected(&self, leader: AttachmentId, origin: Origin) -> bool {
        let mirror = self.0.get(&leader);
        mirror.is_some_and(|mirror| mirror.rejected.contains(&origin))
    }

    pub(super) fn has_forked(&self, id: AttachmentId) -> bool {
        let mirror = self.0.get(&id);
        mirror.is_some_and(|mirror| !mirror.rejected.is_empty() || !mirror.forked.is_empty())
    }

    /// Returns whether a client's version numbers of a buffer may stand for other text.
    pub(super) fn has_forked_in(&self, id: AttachmentId, buffer: BufferId) -> bool {
        let mirror = self.0.get(&id);
        mirror.is_some_and(|mirror| mirror.forked.contains(&Shard::Buffer(buffer)))
    }

    /// Clears the base versions that may exist only in the author's mirror. Such a change is then
    /// refused as stale, unless it was applied earlier.
    pub(super) fn clear_forked_bases(&self, author: AttachmentId, changes: &mut [Change]) {
        for (buffer, base) in changes.iter_mut().filter_map(Change::base_mut) {
            if self.has_forked_in(author, buffer) {
                *base = NO_VERSION;
            }
        }
    }

    fn of(&mut self, id: AttachmentId) -> &mut Mirror {
        self.0.get_or_default(id)
    }
}
