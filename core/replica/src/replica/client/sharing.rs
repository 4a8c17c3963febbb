//! A sharing UI's side of leases: which ones it lacks, and asking for them.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use crate::ids::{AttachmentId, Shard};
use crate::model::entry::AttachmentKind;
use crate::model::meta::Lease;
use crate::protocol::ClientMessage;
use crate::replica::node::Node;
use crate::replica::sharing::{self, Tie};

/// Returns whether the node has the whole lead, and no other sharing UI holds one of `shards`.
pub(super) fn has_lead(node: &Node, shards: &[Shard]) -> bool {
    let others: Vec<AttachmentId> = sharing::uis(&node.state)
        .filter(|ui| *ui != node.attachment)
        .collect();
    let is_missing = |(shard, lease): (Shard, Lease)| {
        let is_needed = || shards.contains(&shard) || sharing::tie(&node.state, shard) == Tie::Lead;
        // A lease that this node has released is still recorded as its own.
        let is_elsewhere =
            others.contains(&lease.holder) || lease.holder == node.attachment && !node.leads(shard);
        lease.pending == Some(node.attachment) || is_elsewhere && is_needed()
    };
    let attached = node.state.meta().attachments.values();
    let is_alone = attached.filter(|it| it.kind == AttachmentKind::Ui).count() == 1;
    node.leads(Shard::Layout)
        && (is_alone || !node.log.leases_lacked_by(node.attachment).any(is_missing))
}

/// The shards that the client has requested since leases last moved.
#[derive(Debug, Default)]
pub(super) struct Requests(BTreeSet<Shard>);

impl Requests {
    /// Returns the request for these shards, unless they are on their way.
    pub(super) fn request(&mut self, node: &Node, shards: &[Shard]) -> Option<ClientMessage> {
        let is_coming = |(_, lease): (Shard, Lease)| lease.pending == Some(node.attachment);
        if shards.iter().all(|shard| self.0.contains(shard))
            || node.log.leases_lacked_by(node.attachment).any(is_coming)
        {
            return None;
        }
        self.0.extend(shards);
        let (shards, steal) = (shards.to_vec(), false);
        Some(ClientMessage::LeaseRequest { shards, steal })
    }

    /// Allows requests to be repeated, because they may have been served or dropped.
    pub(super) fn forget(&mut self) {
        self.0.clear();
    }
}
