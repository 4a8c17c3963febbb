//! Leases for hosted tools. They have no node, so the authority plays the leader's part for them.

use alloc::vec::Vec;

use super::attachments::Role;
use super::{Authority, Output};
use crate::ids::{AttachmentId, BufferId, ConnectionId, Millis, Seq, Shard};
use crate::limits;
use crate::model::proposal::{Change, Outcome, Proposal, Refusal};
use crate::protocol::ErrorMessage;
use crate::replica::judge;
use crate::replica::node::Node;

impl Authority {
    /// Sets how long a tool may lead a buffer at a time. `None` revokes its leases at once.
    pub fn allow_leases(&mut self, now: Millis, tool: AttachmentId, ms: Option<u64>) {
        let role = self.attachments.get_mut(tool).map(|tool| &mut tool.role);
        if let Some(Role::Tool { lease_ms }) = role {
            *lease_ms = ms.map(|ms| ms.min(limits::TOOL_LEASE_MS_MAX));
            if ms.is_none() {
                self.change_leases(now, |leases| leases.revoke_all(now, tool));
            }
        }
    }

    /// Requests a buffer's lease for a tool whose permission the caller has checked.
    ///
    /// # Errors
    /// The buffer is closed, loading or being handed to a UI.
    pub fn request_tool_lease(
        &mut self,
        now: Millis,
        tool: AttachmentId,
        buffer: BufferId,
        duration_ms: u64,
    ) -> Result<(), ErrorMessage> {
        self.allow_leases(now, tool, Some(duration_ms));
        let shards = [Shard::Buffer(buffer)];
        self.change_leases(now, |leases| leases.request_for_tool(now, tool, &shards))
    }

    /// Gives back a tool's lease.
    pub fn end_tool_lease(
        &mut self,
        now: Millis,
        tool: AttachmentId,
        buffer: BufferId,
        out: &mut Vec<Output>,
    ) {
        if let Some(mark) = self.node.log().mark(Shard::Buffer(buffer)) {
            self.change_leases(now, |leases| {
                leases.release(now, tool, mark.shard, mark.seq);
            });
            self.settle(now, out);
        }
    }

    /// Decides on a proposal that was routed to a tool. Only the tool's own edits are accepted.
    pub fn decide_for_tool(
        &mut self,
        now: Millis,
        connection: ConnectionId,
        proposal: &Proposal,
        out: &mut Vec<Output>,
    ) {
        let Some(tool) = self.attachment_of(connection) else {
            return;
        };
        let is_edit = |change: &Change| {
            matches!(
                change,
                Change::Edit { .. }
                    | Change::JoinGroup(..)
                    | Change::ReactTo(..)
                    | Change::Annotate { .. }
                    | Change::Select { .. }
                    | Change::Dock(..)
                    | Change::OpenConsole(..)
            )
        };
        let outcome = if proposal.author == tool && proposal.changes.iter().all(is_edit) {
            self.append_for_tool(now, connection, proposal, out)
        } else {
            Err(Refusal::Retry("a tool holds the buffer's lease".into()))
        };
        self.receive_decision(now, tool, proposal.origin(), outcome, out);
    }

    /// Applies a proposal to a temporary mirror, whose entries then pass the usual fence.
    fn append_for_tool(
        &mut self,
        now: Millis,
        connection: ConnectionId,
        proposal: &Proposal,
        out: &mut Vec<Output>,
    ) -> Outcome {
        let (state, marks) = (self.node.state().clone(), self.node.log().marks());
        // A proposal allocates at most one id, for its undo group.
        let mut mirror = Node::mirror(proposal.author, state, &marks, proposal.id.raw());
        for id in proposal.changes.iter().filter_map(Change::buffer) {
            if let Some(recent) = self.node.recent.get(&id) {
                mirror.recent.insert(id, recent.clone());
            }
        }
        let items = judge::decide(&mut mirror, proposal).0?;
        let entries = |shard: &Shard| {
            let records = mirror.log().after(*shard, Seq::default());
            (*shard, records.map(|record| record.bytes.clone()).collect())
        };
        let appends: Vec<_> = mirror.unshipped.iter().map(entries).collect();
        if !appends.is_empty() {
            self.append(now, (connection, proposal.author), &appends, out);
        }
        Ok(items)
    }
}
