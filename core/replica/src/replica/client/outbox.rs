//! The progress of a client's own entries: appended, sent, acknowledged, synced.
//!
//! An entry stays in the node's log until it is synced. Until then it can be sent again, with the
//! same bytes, which the daemon skips if it has them.

use alloc::vec::Vec;
use core::mem;

use crate::bytes::Bytes;
use crate::canary::{self, Canary};
use crate::ids::{ProposalId, Seq, Shard};
use crate::limits;
use crate::log::SharedRecord;
use crate::model::buffer::private::is_marker;
use crate::model::entry::{BufferOp, Op, Origin};
use crate::model::mru::MruMap;
use crate::protocol::{AckMark, ClientMessage};
use crate::replica::node::Node;
use crate::replica::node::marks::{Checker, Pace};
use crate::stored::{self, Mark};

#[derive(Debug, Default)]
pub(super) struct Outbox {
    /// The last entry sent in each shard.
    sent: MruMap<Shard, Seq>,
    /// The last entry of each shard that the daemon has accepted.
    acked: MruMap<Shard, Seq>,
    /// Whether the daemon is known to have a journal. Without one, no entry is ever synced.
    has_journal: bool,
    /// Schedules the hashes that are sent with the entries.
    pub(super) pace: Pace,
}

impl Outbox {
    /// Sends the entries appended since the last call, in one `Append` if they fit.
    pub(super) fn send(
        &mut self,
        node: &mut Node,
        checker: &mut Checker,
        out: &mut Vec<ClientMessage>,
    ) {
        let mut batch = Vec::new();
        let mut len = 0;
        for shard in mem::take(&mut node.unshipped) {
            let sent = self.sent.get(&shard).copied();
            let after = sent.unwrap_or_else(|| base_of(node, shard));
            for record in node.log.after(shard, after) {
                if len + record.bytes.len() > limits::APPEND_LEN_MAX && len > 0 {
                    out.push(ClientMessage::Append(mem::take(&mut batch)));
                    len = 0;
                }
                len += record.bytes.len();
                self.pace.note(shard, record.bytes.len());
                self.sent.insert(shard, record.entry.seq);
                match batch.last_mut() {
                    Some((last, entries)) if *last == shard => entries.push(record.bytes.clone()),
                    _ => batch.push((shard, Vec::from([record.bytes.clone()]))),
                }
            }
        }
        if batch.is_empty() {
            return;
        }
        let marks = self.pace.due(node, batch.iter().map(|(shard, _)| *shard));
        out.push(ClientMessage::Append(batch));
        if !marks.is_empty() {
            checker.tell(&marks);
            out.push(ClientMessage::HashMarks(marks));
        }
    }

    /// Returns the unsent entries of a deleted buffer if the file history needs them: they edit
    /// it, or make it private.
    pub(super) fn last_edits(&self, node: &Node, shard: Shard) -> Option<ClientMessage> {
        let sent = self.last_sent(shard).unwrap_or_default();
        let lease = node.state.meta().lease(shard)?;
        let mut entries = Vec::new();
        let mut len = 0;
        let mut is_needed = false;
        for record in node
            .log
            .ended_records(shard)
            .filter(|it| it.entry.seq > sent && it.entry.epoch == lease.epoch)
        {
            let entry = &record.entry;
            len += record.bytes.len();
            // The daemon might reject these, and then the deletion too.
            if entry.origin.is_some()
                || entry.attachment != node.attachment
                || len > limits::APPEND_LEN_MAX
            {
                break;
            }
            is_needed |= match &entry.op {
                Op::Buffer(BufferOp::Edit { group, .. }) => group.is_some(),
                Op::Buffer(op) => is_marker(op),
                _ => false,
            };
            entries.push(record.bytes.clone());
        }
        is_needed.then(|| ClientMessage::Append(Vec::from([(shard, entries)])))
    }

    /// Records an acknowledgement, and drops the entries that can no longer be lost.
    pub(super) fn acknowledge(&mut self, node: Option<&mut Node>, mark: AckMark) {
        // Clients never append to the metalog, so only a journal causes its acknowledgement.
        self.has_journal |= mark.shard == Shard::Meta || mark.written > Seq::default();
        let Some(node) = node else { return };
        let acked = self.advance(mark.shard, mark.received);
        let needs_sync = self.has_journal && !canary::is_on(Canary::CompactedUnsynced);
        let safe = if needs_sync { mark.synced } else { acked };
        node.log.compact(mark.shard, safe);
        node.log.drop_others(mark.shard, node.attachment);
    }

    /// Treats an own entry that comes back as acknowledged. The daemon returns them to a resuming
    /// client, because the acknowledgement may have been lost with the old connection.
    pub(super) fn acknowledge_echo(&mut self, node: &Node, shard: Shard, bytes: &Bytes) {
        if let Ok(entry) = stored::decode_entry(bytes)
            && node.has_entry(shard, entry.seq, bytes)
        {
            self.advance(shard, entry.seq);
        }
    }

    /// Steps over another leader's entry, which can arrive after the grant that it preceded.
    pub(super) fn skip(&mut self, shard: Shard, seq: Seq) {
        if self.acked.get(&shard).is_some() {
            self.advance(shard, seq);
        }
    }

    fn advance(&mut self, shard: Shard, seq: Seq) -> Seq {
        let acked = self.acked.get_or_insert_with(shard, Seq::default);
        *acked = seq.max(*acked);
        *acked
    }

    /// Continues a shard after an entry that the daemon has.
    pub(super) fn continue_after(&mut self, shard: Shard, seq: Seq) {
        self.sent.insert(shard, seq);
        self.acked.insert(shard, seq);
    }

    pub(super) fn remove(&mut self, shard: Shard) {
        self.sent.remove(&shard);
        self.acked.remove(&shard);
        self.pace.clear(shard);
    }

    pub(super) fn last_sent(&self, shard: Shard) -> Option<Seq> {
        self.sent.get(&shard).copied()
    }

    pub(super) fn last_acked(&self, shard: Shard) -> Option<Seq> {
        self.acked.get(&shard).copied()
    }

    /// Returns a shard's last acknowledged entry, or the one before its first retained entry.
    pub(super) fn acked(&self, node: &Node, shard: Shard) -> Seq {
        let acked = self.last_acked(shard);
        acked.unwrap_or_else(|| base_of(node, shard))
    }

    /// Returns whether the node has applied an own proposal in entries that are not acknowledged.
    pub(super) fn has_unacked(&self, node: &Node, id: ProposalId) -> bool {
        let author = node.attachment;
        node.log.occupied_shards().any(|shard| {
            let mut unacked = node.log.after(shard, self.acked(node, shard));
            unacked.any(|record| record.entry.origin == Some(Origin { author, id }))
        })
    }

    /// Handles an append that was rejected because one of its leases was lost, by queuing the other
    /// shards again. Returns false if there are none, or the node does not know of the loss yet.
    pub(super) fn rewind(&mut self, node: &mut Node, shards: &[Shard]) -> bool {
        let led: Vec<Shard> = shards.iter().copied().filter(|s| node.leads(*s)).collect();
        if led.is_empty() || led.len() == shards.len() {
            return false;
        }
        for shard in led {
            node.unshipped.insert(shard);
            self.sent.insert(shard, self.acked(node, shard));
        }
        true
    }

    /// Forgets the acknowledgements, because a restarted daemon may have lost entries.
    pub(super) fn reconnect(&mut self) {
        self.acked.clear();
    }

    /// Queues everything after the daemon's marks again. Returns the shards whose logs differ.
    pub(super) fn resume(&mut self, node: &mut Node, marks: &[Mark]) -> Vec<Shard> {
        self.sent.clear();
        let mut different = Vec::new();
        for mark in marks {
            if !has_mark(node, mark) {
                if node.log.has_ended_behind(mark) {
                    self.sent.insert(mark.shard, mark.seq);
                }
                different.push(mark.shard);
                continue;
            }
            self.continue_after(mark.shard, mark.seq);
            if !self.has_journal {
                node.log.compact(mark.shard, mark.seq);
            }
        }
        let led = node.log.held_by(node.attachment);
        node.unshipped = led.map(|(shard, _)| shard).collect();
        different
    }

    /// Continues with the node of a new snapshot, given the result of [`retain_unsynced`]. Sent
    /// entries that it lacks are still in transit, unless it is final or the lease has changed.
    pub(super) fn restart(&mut self, old: &Node, fresh: &Node, is_final: bool, retained: &[Mark]) {
        if !canary::is_on(Canary::ShippedKept) {
            let has_same_lease = |s| fresh.leads(s) && old.log.epoch(s) == fresh.log.epoch(s);
            self.sent.retain(|s, _| !is_final && has_same_lease(*s));
        }
        self.acked.clear();
        for mark in retained {
            self.acked.insert(mark.shard, mark.seq);
            self.sent.get_or_insert_with(mark.shard, || mark.seq);
        }
        self.pace.clear_all();
    }
}

/// Copies to a new snapshot's node the entries that are accepted but not synced, because the daemon
/// can still lose them. Returns where they end.
pub(super) fn retain_unsynced(old: &Node, fresh: &mut Node) -> Vec<Mark> {
    let mut retained = Vec::new();
    for mark in fresh.log.marks() {
        let is_at_risk = fresh.leads(mark.shard) || has_own(old, mark.shard, Seq::default());
        if is_at_risk && fresh.log.keep_records(mark.shard, &old.log) {
            fresh.keep_changes(old, &mark);
            retained.push(mark);
        }
    }
    retained
}

pub(super) const fn previous(seq: Seq) -> Seq {
    Seq::new(seq.raw().saturating_sub(1))
}

/// Returns the entry before a shard's first retained one, which is 0 for a new shard.
pub(super) fn base_of(node: &Node, shard: Shard) -> Seq {
    node.log.floor(shard).map(previous).unwrap_or_default()
}

/// Returns whether a node's log passes through a mark.
pub(super) fn has_mark(node: &Node, mark: &Mark) -> bool {
    node.log.chain_at(mark.shard, mark.seq) == Some(mark.chain)
}

/// Returns the retained entries that a node appended to a shard after `after`.
pub(super) fn own_after(
    node: &Node,
    shard: Shard,
    after: Seq,
) -> impl Iterator<Item = &SharedRecord> {
    let records = node.log.after(shard, after);
    records.filter(|record| record.entry.attachment == node.attachment)
}

pub(super) fn has_own(node: &Node, shard: Shard, after: Seq) -> bool {
    own_after(node, shard, after).next().is_some()
}
