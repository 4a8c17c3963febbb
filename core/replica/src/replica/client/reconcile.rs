//! Carries the entries that a new snapshot lacks over from the old node.
//!
//! If a log is unchanged and the client still leads it, the entries are appended again. Otherwise
//! their edits are left to the draft (`review`).

use alloc::collections::BTreeMap;
use alloc::string::String;

use super::continuity::Continuity;
use super::leases::Leases;
use super::outbox::{Outbox, base_of, has_mark, has_own, own_after};
use super::proposals::Forks;
use super::renames::Renames;
use super::review::Reach;
use crate::ids::{BufferId, Seq, Shard, Version};
use crate::model::entry::{BufferOp, Op, SaveCause};
use crate::replica::node::Node;
use crate::replica::windows::tags;
use crate::sort::Gather;
use crate::stored::Mark;

/// The comparison of an old node with the fresh one that replaces it.
pub(super) struct Reconciler<'a> {
    pub(super) old: &'a Node,
    pub(super) fresh: &'a mut Node,
    pub(super) continuity: &'a Continuity,
    /// The old node's acknowledgements and reclaims.
    pub(super) outbox: &'a Outbox,
    pub(super) leases: &'a Leases,
    pub(super) renames: &'a mut Renames,
    /// Receives how many of the old node's entries the fresh one has.
    pub(super) reaches: &'a mut BTreeMap<BufferId, Reach>,
}

impl Reconciler<'_> {
    /// Reconciles every shard. Returns where the buffers' histories have forked.
    pub(super) fn run(mut self) -> Forks {
        let old = self.old;
        // A closed buffer is back if the daemon lost its deletion. No shared version is known.
        let buffers = self.fresh.state.buffers().map(|(id, _)| id);
        let reopened = buffers.filter(|id| old.state.buffer(*id).is_none());
        let mut forks: Forks = reopened.map(|id| (id, Version::default())).gather();
        forks.extend(old.log.shards().filter_map(|shard| self.reconcile(shard)));
        let names = tags::resume_rename(self.fresh, old);
        self.renames.add(&self.fresh.state, names);
        if self.continuity.has_restarted {
            for (&id, &(base, last_own)) in &self.continuity.interleaved {
                let acked = self.outbox.last_acked(Shard::Buffer(id));
                let fork = self.version_at(id, acked.unwrap_or_default().clamp(base, last_own));
                let earliest = forks.entry(id).or_insert(fork);
                *earliest = fork.min(*earliest);
            }
        }
        forks
    }

    /// Reconciles one shard. Returns its fork, if it is a buffer and has one.
    fn reconcile(&mut self, shard: Shard) -> Option<(BufferId, Version)> {
        let (old, continuity) = (self.old, self.continuity);
        let mark = self.fresh.log.mark(shard);
        if continuity.has_restarted && mark.is_none() && old.state.is_transient_shard(shard) {
            // It does not survive a restart. The UI restores the whole of a private buffer.
            return None;
        }
        let shared_mark = mark.filter(|mark| has_mark(old, mark));
        let accepted = shared_mark.map_or_else(|| self.last_accepted(shard), |mark| mark.seq);
        let mut kept = accepted;
        if has_own(old, shard, kept) {
            if shared_mark.is_some() && self.fresh.leads(shard) {
                kept = self.append_again(shard, kept);
            }
            self.delete_if_empty(shard);
        }
        let Shard::Buffer(id) = shard else {
            return None;
        };
        // The daemon acknowledges nothing to an attachment that has expired.
        let is_exact = shared_mark.is_some() || old.attachment == self.fresh.attachment;
        let sent = self.outbox.last_sent(shard).unwrap_or_default();
        let reach = Reach {
            accepted,
            certain: kept,
            possible: if is_exact { kept } else { sent },
        };
        self.reaches.insert(id, reach);
        self.renames.add(
            &self.fresh.state,
            name_after(old, id, kept).map(|name| (id, name)),
        );
        // After a loss, even other leaders' versions may now stand for different text.
        let has_forked = has_own(old, shard, kept) || continuity.may_have_lost(shard);
        has_forked.then(|| (id, self.fork(id, kept, mark)))
    }

    /// Returns the last own entry that the daemon accepted in a shard that another leader has
    /// continued, or that is gone. Every acknowledgement precedes the snapshot, so none is missing.
    fn last_accepted(&self, shard: Shard) -> Seq {
        let reclaimed = self.leases.last_accepted(shard).unwrap_or_default();
        let acked = self.outbox.acked(self.old, shard);
        acked.max(reclaimed).max(base_of(self.old, shard))
    }

    /// Appends the old node's entries after `kept` to the fresh node. Returns the last that fits.
    fn append_again(&mut self, shard: Shard, mut kept: Seq) -> Seq {
        let (old, fresh) = (self.old, &mut *self.fresh);
        let epoch = fresh.log.epoch(shard);
        let is_in_transit = !self.continuity.is_final && old.log.epoch(shard) == epoch;
        for record in old.log.after(shard, kept) {
            let entry = &record.entry;
            // The daemon has a proposal decided again, unless its entries can still arrive.
            // A restarted one has forgotten its saves, and would take them for another program's.
            let is_forgotten = self.continuity.has_restarted && records_save(&entry.op);
            let is_decided_again = entry.origin.is_some() && !is_in_transit && !is_forgotten;
            if entry.attachment != old.attachment
                || is_decided_again
                || forgets_attached(fresh, &entry.op)
            {
                break;
            }
            // In the same epoch the bytes must be the same, so that the daemon can skip duplicates.
            let is_appended = if entry.epoch == epoch {
                matches!(fresh.follow(shard, &record.bytes), Ok(Some(_)))
            } else {
                fresh.append(shard, entry.op.clone()).is_ok()
            };
            if !is_appended {
                break;
            }
            fresh.unshipped.insert(shard);
            kept = entry.seq;
        }
        kept
    }

    /// Deletes a shard that was created for entries that were not appended again.
    fn delete_if_empty(&mut self, shard: Shard) {
        let is_empty = self.fresh.state.applied(shard) == Some(Seq::default());
        if is_empty && !shard.is_pinned() && self.fresh.leads(shard) {
            // The node leads the shard, so this cannot fail.
            self.fresh.delete_shard(shard).ok();
        }
    }

    /// Returns a buffer's last version that the old node shares with the daemon, whose log ends at
    /// `mark`. It is the first version if the daemon has lost more than the old node remembers.
    fn fork(&self, id: BufferId, kept: Seq, mark: Option<Mark>) -> Version {
        let shard = Shard::Buffer(id);
        let is_intact = !self.continuity.may_have_lost(shard) || kept > base_of(self.old, shard);
        match mark {
            _ if is_intact => self.version_at(id, kept),
            Some(mark) if has_mark(self.old, &mark) => self.version_at(id, kept),
            Some(mark) if self.old.log.has_passed(&mark) => self.version_at(id, mark.seq),
            _ => Version::default(),
        }
    }

    fn version_at(&self, id: BufferId, seq: Seq) -> Version {
        let changes = self.old.changes_after(id, seq);
        changes.map(|(version, _)| version).unwrap_or_default()
    }
}

fn records_save(op: &Op) -> bool {
    matches!(op, Op::Buffer(BufferOp::Saved(saved)) if saved.cause != SaveCause::Load)
}

/// Returns whether an entry follows a departure that the daemon has lost. The attachment can then
/// resume, and needs the buffer's record of its proposals to know which have been applied.
fn forgets_attached(node: &Node, op: &Op) -> bool {
    matches!(op, Op::Buffer(BufferOp::Forget(attachment)) if node.is_attached(*attachment))
}

/// Returns the name that the user gave to a buffer in the entries after `accepted`.
fn name_after(node: &Node, id: BufferId, accepted: Seq) -> Option<String> {
    own_after(node, Shard::Buffer(id), accepted).find(|record| {
        let is_name = matches!(&record.entry.op, Op::Buffer(BufferOp::Name { .. }));
        is_name && record.entry.origin.is_none()
    })?;
    Some(node.state.buffer(id)?.name().into())
}
