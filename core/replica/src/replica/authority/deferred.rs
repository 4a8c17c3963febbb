//! Coordinates leases and proposals with the buffers that a remote UI has yet to receive.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;
use core::mem;

use super::proposals::Part;
use super::{Authority, Output};
use crate::ids::{AttachmentId, ConnectionId, Millis, Shard};
use crate::model::proposal::{Change, Proposal};

impl Authority {
    /// Sets the buffers that a UI has yet to receive. It gets no lease of one until then.
    pub fn set_deferred(
        &mut self,
        now: Millis,
        connection: ConnectionId,
        shards: &BTreeSet<Shard>,
        out: &mut Vec<Output>,
    ) {
        let Some(ui) = self.attachment_of(connection) else {
            return;
        };
        let attachment = self.attachments.get_mut(ui);
        let Some(attachment) = attachment.filter(|it| it.deferred != *shards) else {
            return;
        };
        let before = mem::replace(&mut attachment.deferred, shards.clone());
        for &shard in shards.difference(&before) {
            if self.node.log().is_held_by(shard, ui) {
                self.change_leases(now, |leases| leases.pass_on(now, shard));
            }
        }
        for &shard in before.difference(shards) {
            if !self.is_loading(shard) {
                self.grant_to_leading_ui(shard);
            }
        }
        self.settle(now, out);
    }

    /// Returns whether an atomic proposal needs a UI's shards and one that is on its way there.
    pub(super) fn awaits_deferred(&self, part: &Part) -> bool {
        let Some(ui) = self.leading_ui() else {
            return false;
        };
        let shards = || part.shards(&self.node);
        part.is_atomic()
            && shards().any(|shard| self.attachments.is_deferred(ui, shard))
            && shards().any(|shard| self.node.log().is_held_by(shard, ui))
    }

    /// Returns a proposal as a leader can decide it. `Open` waits for the text before it selects
    /// an address, which `Show` does not.
    pub(super) fn adapt_to_deferred(&self, leader: AttachmentId, part: &Part) -> Proposal {
        let mut proposal = part.proposal().clone();
        for change in &mut proposal.changes {
            if let Change::Show { buffer, address } = change
                && !address.is_empty()
                && self.attachments.is_deferred(leader, Shard::Buffer(*buffer))
                && let Some(file) = self.node.state().buffer(*buffer)
                && file.name().starts_with('/')
            {
                *change = Change::Open {
                    path: file.name().into(),
                    address: mem::take(address),
                };
            }
        }
        proposal
    }
}
