//! The circumstances of a snapshot, which determine how far the old node agrees with it.

use alloc::collections::{BTreeMap, BTreeSet};

use super::outbox::previous;
use crate::ids::{BufferId, Seq, Shard};
use crate::protocol::{Standing, Welcome};
use crate::replica::node::Node;
use crate::sort::Gather;

/// The state of the link to the daemon.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Link {
    #[default]
    Connected,
    /// The node keeps leading, but nothing is sent.
    Disconnected,
    /// `Hello` was sent on a new connection. The daemon sends the entries that the client lacks and
    /// `Resumed`, or a snapshot.
    Resuming,
    /// The daemon has resumed the attachment, but the client needs a snapshot to continue.
    Forked,
}

impl Link {
    pub(super) const fn is_down(self) -> bool {
        matches!(self, Self::Disconnected | Self::Resuming)
    }
}

/// The facts collected between two snapshots.
#[derive(Debug, Default)]
pub(super) struct Continuity {
    /// The link's state when the snapshot arrived.
    pub(super) link: Link,
    /// Whether nothing is in transit any more: anything that the snapshot lacks was rejected or
    /// never sent.
    pub(super) is_final: bool,
    /// Whether the daemon has restarted since the previous snapshot.
    pub(super) has_restarted: bool,
    /// Whether the daemon has reported every loss: it has not restarted, or it has recovered this
    /// attachment.
    pub(super) are_losses_known: bool,
    /// Shards in which the daemon has lost entries that it had acknowledged.
    lost: BTreeSet<Shard>,
    /// Shards for which it cannot tell, because its log starts after the client's position.
    uncertain: BTreeSet<Shard>,
    /// Buffers in which others appended after this client's unsynced entries. The hello covers
    /// neither, so a restarted daemon cannot report their loss. The positions are those before the
    /// first own entry and before the first entry of another attachment.
    pub(super) interleaved: BTreeMap<BufferId, (Seq, Seq)>,
}

impl Continuity {
    pub(super) fn at_reconnection(node: &Node) -> Self {
        let interleaved = node.log.shards().filter_map(|shard| {
            let Shard::Buffer(id) = shard else {
                return None;
            };
            let mut records = node.log.after(shard, Seq::default()).peekable();
            let first = records.peek()?.entry.seq;
            let foreign = records.find(|record| record.entry.attachment != node.attachment)?;
            Some((id, (previous(first), previous(foreign.entry.seq))))
        });
        Self {
            interleaved: interleaved.gather(),
            ..Self::default()
        }
    }

    pub(super) fn record_losses(&mut self, shards: &[(Shard, Standing)]) {
        self.are_losses_known = true;
        for (shard, standing) in shards {
            match standing {
                Standing::Mismatch => self.lost.insert(*shard),
                Standing::Snapshot => self.uncertain.insert(*shard),
            };
        }
    }

    /// Compares the headers of the previous snapshot and the new one.
    pub(super) fn compare_runs(&mut self, old: &Welcome, new: &Welcome) {
        self.has_restarted = old.incarnation != new.incarnation;
        self.are_losses_known |= !self.has_restarted;
        self.are_losses_known &= old.session == new.session;
        if !self.has_restarted {
            // A running daemon loses nothing, however late its log starts.
            self.uncertain.clear();
        }
    }

    pub(super) fn has_lost(&self, shard: Shard) -> bool {
        self.lost.contains(&shard)
    }

    pub(super) fn may_have_lost(&self, shard: Shard) -> bool {
        self.has_lost(shard) || self.uncertain.contains(&shard)
    }
}
