//! A client's side of leases: releasing them on request, and losing them to a reclaim.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use super::outbox::has_own;
use crate::ids::{BufferId, Seq, Shard};
use crate::model::entry::{AttachmentKind, ChainHash};
use crate::replica::node::Node;

/// A client's relation to one shard, according to its lease table.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum LeaseState {
    Following,
    Leading,
    /// Another attachment wants the lease. The client sends its last entries and then releases it,
    /// so nothing is lost.
    Requested,
    /// A tool wants the buffer that the user is in. The request is left to fail at its deadline.
    Reserved,
}

/// The effect on the replica when the daemon reclaims a lease.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Reclaim {
    /// The daemon has accepted all of this client's entries.
    Clean,
    /// The client's last entries were not accepted.
    Overtaken,
    /// The logs already differ before the reclaim. The snapshot will show where.
    Forked,
}

#[derive(Debug, Default)]
pub(super) struct Leases {
    /// The buffer that the user is in.
    pub(super) reserved: Option<BufferId>,
    /// The last accepted entry of each overtaken shard, until the next snapshot or reconnection.
    overtaken: BTreeMap<Shard, Seq>,
    /// The same from earlier connections. A restarted daemon may have fewer entries.
    overtaken_earlier: BTreeMap<Shard, Seq>,
}

impl Leases {
    pub(super) fn state(&self, node: &Node, shard: Shard) -> LeaseState {
        if !node.leads(shard) {
            return LeaseState::Following;
        }
        let requester = node.log.lease(shard).and_then(|lease| lease.pending);
        let Some(requester) = requester.filter(|by| *by != node.attachment) else {
            return LeaseState::Leading;
        };
        let attached = node.state.meta().attachments.get(&requester);
        let is_tool = attached.is_some_and(|by| by.kind == AttachmentKind::Tool);
        if is_tool && self.reserved.map(Shard::Buffer) == Some(shard) {
            LeaseState::Reserved
        } else {
            LeaseState::Requested
        }
    }

    pub(super) fn requested(&self, node: &Node) -> Vec<Shard> {
        let is_requested = |shard: &Shard| self.state(node, *shard) == LeaseState::Requested;
        let led = node.log.held_by(node.attachment).map(|(shard, _)| shard);
        led.filter(is_requested).collect()
    }

    /// Records that the daemon reclaimed a shard whose log ended at `head`, with this chain hash.
    pub(super) fn reclaim(
        &mut self,
        node: &Node,
        shard: Shard,
        head: Seq,
        chain: ChainHash,
    ) -> Reclaim {
        let own_chain = node.log.chain_at(shard, head);
        let is_forked = own_chain.is_some_and(|own| own != chain);
        if !is_forked && has_own(node, shard, head) {
            // If the shard was overtaken before, the earlier place still holds.
            self.overtaken.entry(shard).or_insert(head);
        }
        match self.last_accepted(shard) {
            Some(_) => Reclaim::Overtaken,
            None if is_forked => Reclaim::Forked,
            None => Reclaim::Clean,
        }
    }

    pub(super) fn last_accepted(&self, shard: Shard) -> Option<Seq> {
        self.overtaken.get(&shard).copied()
    }

    /// Returns an entry after which the daemon has accepted none of this client's.
    pub(super) fn rejected_after(&self, shard: Shard) -> Option<Seq> {
        let earlier = self.overtaken_earlier.get(&shard).copied();
        earlier.or_else(|| self.last_accepted(shard))
    }

    pub(super) fn reconnect(&mut self) {
        for (shard, seq) in core::mem::take(&mut self.overtaken) {
            self.overtaken_earlier.entry(shard).or_insert(seq);
        }
    }

    pub(super) fn forget_reclaims(&mut self) {
        self.overtaken.clear();
        self.overtaken_earlier.clear();
    }
}
