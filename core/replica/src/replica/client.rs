//! The client's side of the protocol, without I/O. [`Client`] coordinates the types in the
//! submodules, each of which owns one part of its state.
//!
//! A client leads ahead of the daemon: it applies its entries first and sends them later. If the
//! daemon rejects them, it cannot roll back. It resyncs instead, which replaces its node with one
//! built from a snapshot.
//!
//! # Typed text is never lost
//!
//! 1. An entry stays in the log until the daemon has synced it (`outbox`).
//! 2. A requested lease is released only after the shard's last entry was sent (`leases`).
//! 3. After a reconnection, everything unconfirmed is sent again (`connection`).
//! 4. Before a snapshot replaces the node, the entries that it lacks are appended again
//!    (`reconcile`), or their edits become unsent steps of a draft (`review`).
//! 5. Those are delivered until they are in their buffer or in `+Recovered` (`delivery`).
//!
//! # A proposal is applied at most once
//!
//! The daemon accepts a proposal's entries only from the leader that it is waiting for, and only
//! once. The client adds these rules:
//!
//! 1. As the author, it resends a proposal under the same id, and reports `Retry` only when its own
//!    replica is free of the proposal's entries (`proposals`).
//! 2. As the leader, it repeats its outcome for a proposal that it has decided (`decisions`). After
//!    a snapshot, the buffers recognize the proposal instead (`judge::decide`).
//! 3. It sends a proposal's entries alone in one append, which is accepted or rejected whole.
//! 4. It never recovers a proposal's rejected entries, because the next leader decides on that
//!    proposal again (`reconcile`).

mod arrivals;
mod connection;
mod continuity;
mod decisions;
mod delivery;
mod event;
mod inheritance;
mod leases;
mod missed;
mod outbox;
mod proposals;
mod reconcile;
mod recoveries;
mod renames;
mod review;
mod shards;
mod sharing;
mod unrecorded;

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::{String, ToString};
use alloc::vec;
use alloc::vec::Vec;
use core::mem;

pub use self::connection::ui_hello;
use self::connection::{Connection, Progress};
use self::continuity::Continuity;
use self::decisions::{Decision, Decisions};
use self::delivery::Delivery;
pub(super) use self::delivery::needs_lease;
pub use self::event::ClientEvent;
use self::inheritance::Inheritance;
use self::leases::{LeaseState, Leases, Reclaim};
use self::missed::Missed;
use self::outbox::{Outbox, has_own, own_after, retain_unsynced};
use self::proposals::Proposals;
use self::reconcile::Reconciler;
pub use self::recoveries::recovery;
pub(super) use self::recoveries::{Recovery, RecoveryKind};
use self::review::Review;
use self::shards::ShardChanges;
use self::sharing::Requests;
use super::departures;
use super::draft::history::{Draft, Stage};
use super::draft::stored::{Stored, Update, Writer};
use super::node::marks::{Checker, Verdict};
use super::node::{Node, NodeError};
use super::projection;
use super::undo::{self, Direction, Undone};
use super::windows::repair;
use crate::bytes::Bytes;
use crate::ids::{
    AttachmentId, BufferId, GroupId, ProposalId, RequestId, SERVER, Seq, SessionId, Shard, ViewId,
};
use crate::model::entry::{MetaOp, Op, Origin};
use crate::model::proposal::{self, Atomicity, Change, Outcome, Proposal, Refusal};
use crate::model::state::State;
use crate::protocol::feed::{self, Inventory};
use crate::protocol::{
    ClientMessage, ErrorCode, ErrorMessage, Hello, Resumed, ServerMessage, ShardHash, Welcome,
};
use crate::replica::sharing::shares;
use crate::text::edit::Splice;

/// One attachment's side of the protocol. Methods that take `out` append the messages to send.
#[derive(Debug)]
pub struct Client {
    node: Option<Node>,
    connection: Connection,
    outbox: Outbox,
    shards: ShardChanges,
    leases: Leases,
    requests: Requests,
    proposals: Proposals,
    decisions: Decisions,
    delivery: Delivery,
    inheritance: Inheritance,
    checker: Checker,
    /// The events that the current call will return.
    events: Vec<ClientEvent>,
    last_request: RequestId,
}

impl Client {
    /// Returns a client that will join a session with this hello.
    #[must_use]
    pub fn new(hello: Hello) -> Self {
        Self {
            node: None,
            connection: Connection::new(hello),
            outbox: Outbox::default(),
            shards: ShardChanges::default(),
            leases: Leases::default(),
            requests: Requests::default(),
            proposals: Proposals::default(),
            decisions: Decisions::default(),
            delivery: Delivery::default(),
            inheritance: Inheritance::default(),
            checker: Checker::default(),
            events: Vec::new(),
            last_request: RequestId::new(0),
        }
    }

    /// Returns the message that joins the session.
    #[must_use]
    pub fn hello(&self) -> ClientMessage {
        ClientMessage::Hello(self.connection.hello())
    }

    /// Returns the header of the last snapshot.
    #[must_use]
    pub const fn welcome(&self) -> Option<&Welcome> {
        self.connection.welcome()
    }

    /// Returns the node, once the first snapshot has arrived.
    #[must_use]
    pub const fn node(&self) -> Option<&Node> {
        self.node.as_ref()
    }

    /// Returns the node for appending. Call [`Self::flush`] afterwards.
    pub const fn node_mut(&mut self) -> Option<&mut Node> {
        self.node.as_mut()
    }

    /// Gives a client that will never connect a state to paint. It leads nothing.
    pub fn show_excerpt(&mut self, state: State) {
        self.node = Some(Node::mirror(AttachmentId::new(u64::MAX), state, &[], 1));
    }

    /// Returns whether this client leads the layout, and so the session's windows.
    #[must_use]
    pub fn is_leading(&self) -> bool {
        self.valid_node().is_some_and(|n| n.leads(Shard::Layout))
    }

    /// Returns whether this UI leads the session, or can have the lead whenever it needs it.
    #[must_use]
    pub fn can_lead(&self) -> bool {
        self.node()
            .is_some_and(|node| shares(&node.state, node.attachment))
    }

    /// Returns whether a command should wait for the lead, or for other UIs to release `shards`.
    #[must_use]
    pub fn awaits_lead(&self, shards: &[Shard]) -> bool {
        let has_lead = |node| sharing::has_lead(node, shards);
        self.can_lead() && !self.is_disconnected() && !self.valid_node().is_some_and(has_lead)
    }

    /// Returns a sharing UI's request for leases, unless they are on their way. The layout stands
    /// for the lead. Call it whenever they are still missing.
    pub fn request_leases(&mut self, shards: &[Shard]) -> Option<ClientMessage> {
        let node = self.node.as_ref().filter(|_| self.connection.is_ready())?;
        self.requests.request(node, shards)
    }

    /// Returns whether a connected client has entries in a shard that the daemon may yet
    /// reject.
    pub fn is_ahead_in(&self, shard: Shard) -> bool {
        let is_ahead = |node| has_own(node, shard, self.outbox.acked(node, shard));
        !self.is_disconnected() && self.valid_node().is_none_or(is_ahead)
    }

    /// Returns the layout's leader.
    #[must_use]
    pub fn leader(&self) -> AttachmentId {
        let lease = self.node().and_then(|node| node.log.lease(Shard::Layout));
        lease.map_or(SERVER, |lease| lease.holder)
    }

    /// Sets the buffer that the user is in. Its lease is not released to tools.
    pub(crate) const fn reserve_buffer(&mut self, buffer: Option<BufferId>) {
        self.leases.reserved = buffer;
    }

    /// Returns a new request id.
    pub const fn next_request(&mut self) -> RequestId {
        self.last_request = self.last_request.next();
        self.last_request
    }

    /// Returns the message that requests all leases. With `steal`, they are reclaimed immediately.
    #[must_use]
    pub const fn take_over(steal: bool) -> ClientMessage {
        let shards = Vec::new();
        ClientMessage::LeaseRequest { shards, steal }
    }

    /// Returns the id and message of a proposal whose changes are applied together or not at all.
    pub fn propose(&mut self, changes: Vec<Change>) -> Option<(ProposalId, ClientMessage)> {
        let node = self.node.as_mut()?;
        Some(self.proposals.submit(node, Atomicity::All, changes))
    }

    /// Like [`Self::propose`], but each buffer's changes are decided separately.
    pub fn propose_each(&mut self, changes: Vec<Change>) -> Option<(ProposalId, ClientMessage)> {
        let node = self.node.as_mut()?;
        Some(self.proposals.submit(node, Atomicity::Each, changes))
    }

    /// Forgets a proposal whose message was never sent.
    pub fn cancel_proposal(&mut self, id: ProposalId) {
        self.proposals.remove(id);
    }

    /// Undoes or redoes a group like `undo::step`. For each of the group's buffers that has another
    /// leader, it sends a separate proposal, so that one refusal does not block the others.
    ///
    /// # Errors
    /// As [`Node::append`], or the client has not joined the session yet.
    pub fn step(
        &mut self,
        view: ViewId,
        direction: Direction,
        out: &mut Vec<ClientMessage>,
    ) -> Result<Undone, NodeError> {
        let node = self.node_mut().ok_or(NodeError::Missing("the session"))?;
        let mut undone = undo::step(node, view, direction)?;
        let Some(group) = undone.group else {
            return Ok(undone);
        };
        self.flush(out);
        for &buffer in &undone.elsewhere {
            let change = match direction {
                Direction::Back => Change::Undo { buffer, group },
                Direction::Forth => Change::Redo { buffer, group },
            };
            if let Some((id, message)) = self.propose(vec![change]) {
                undone.proposed.push((id, buffer));
                out.push(message);
            }
        }
        Ok(undone)
    }

    /// Returns the number of own entries that could still be lost if the client exited now,
    /// including those of shards that it has released.
    #[must_use]
    pub fn unsynced_count(&self) -> usize {
        let Some(node) = &self.node else { return 0 };
        let count = |shard| own_after(node, shard, Seq::default()).count();
        node.log.occupied_shards().map(count).sum()
    }

    /// Returns the buffers with such entries that are the user's own, rather than proposals.
    pub(super) fn unsynced_buffers(&self) -> impl Iterator<Item = BufferId> {
        self.node.iter().flat_map(|node| {
            node.log.occupied_shards().filter_map(move |shard| {
                let Shard::Buffer(id) = shard else {
                    return None;
                };
                let mut own = own_after(node, shard, Seq::default());
                own.any(|record| record.entry.origin.is_none())
                    .then_some(id)
            })
        })
    }

    /// Returns whether typed text may still have to reach a new leader. Until it has, the state
    /// either lacks that text or has a version that nobody else has.
    #[must_use]
    pub fn is_recovering(&self) -> bool {
        let has_late = |node: &Node| node.drafts.all.values().any(Draft::is_late);
        self.is_outdated()
            || self.recoveries().next().is_some()
            || self.node().is_some_and(has_late)
    }

    /// Returns whether a snapshot or a rename has yet to reach the node.
    pub(super) fn is_outdated(&self) -> bool {
        let has_names = |node: &Node| node.trackers.renaming.has_queued();
        self.connection.is_resyncing()
            || !self.delivery.renames.is_empty()
            || self.node().is_some_and(has_names)
    }

    /// Returns whether a proposal restores text that was typed here before a takeover.
    #[must_use]
    pub fn is_recovery(&self, origin: Origin) -> bool {
        let node = self.node().filter(|it| it.attachment == origin.author);
        node.is_some_and(|node| self.delivery.is_recovery(node, origin.id))
    }

    /// Records that the connection is lost. The node keeps leading, but nothing is sent.
    pub const fn lose_connection(&mut self) {
        self.connection.disconnect();
    }

    /// Returns whether the connection is lost, or the daemon has not answered on the new one yet.
    #[must_use]
    pub const fn is_disconnected(&self) -> bool {
        self.connection.is_disconnected()
    }

    /// Returns the hello for a new connection, which replaces the old one. [`ClientEvent::Resumed`]
    /// or [`ClientEvent::Welcome`] follows. If the attachment has expired, the client joins as a
    /// new one and recovers its unaccepted typing.
    pub fn rejoin(&mut self) -> ClientMessage {
        if let Some(node) = &mut self.node {
            node.drafts.interrupt();
        }
        self.outbox.reconnect();
        self.inheritance.reconnect();
        self.requests.forget();
        self.leases.reconnect();
        self.proposals.interrupt();
        self.decisions.reconnect();
        ClientMessage::Hello(self.connection.reconnect(self.node.as_ref()))
    }

    /// Returns what the next snapshot need not include, and keeps it until then.
    pub fn take_inventory(&mut self) -> Inventory {
        let node = self.node.as_ref();
        node.map(|node| self.connection.arrivals.inventory(node))
            .unwrap_or_default()
    }

    /// Returns how much has arrived of a file that [awaits its text](State::awaits_text).
    #[must_use]
    pub fn arrived_percent(&self, id: BufferId) -> u64 {
        self.connection.arrivals.percent(Shard::Buffer(id))
    }

    /// Returns whether a long buffer has to be hashed. If so, call [`Self::do_idle_work`] whenever
    /// there is nothing else to do.
    #[must_use]
    pub fn has_idle_work(&self) -> bool {
        let node = self.valid_node();
        node.is_some_and(|node| self.checker.unread(node).is_some())
    }

    /// Hashes the next piece of a long buffer. After the last, compares the hash with the daemon's.
    pub fn do_idle_work(&mut self, out: &mut Vec<ClientMessage>) -> Vec<ClientEvent> {
        if let Some(mark) = self.node.as_mut().and_then(|node| self.checker.read(node)) {
            self.check_hash(mark, out);
        }
        mem::take(&mut self.events)
    }

    /// Sends the node's new shards, entries and deletions, in that order.
    pub fn flush(&mut self, out: &mut Vec<ClientMessage>) {
        let Some(node) = self.node.as_mut().filter(|_| self.connection.is_ready()) else {
            return;
        };
        let (created, deleted) = self.shards.take_unsent(node);
        out.extend(created.into_iter().map(ClientMessage::CreateShard));
        self.outbox.send(node, &mut self.checker, out);
        for shard in deleted {
            out.extend(self.outbox.last_edits(node, shard));
            self.outbox.remove(shard);
            let epoch = node.log.epoch_at_deletion(shard).unwrap_or_default();
            out.push(ClientMessage::DeleteShard(shard, epoch));
        }
        if node.trackers.renaming.has_queued() {
            self.delivery
                .renames
                .propose(node, &mut self.proposals, out);
        }
    }

    /// Handles a message from the daemon.
    pub fn receive(
        &mut self,
        message: ServerMessage,
        out: &mut Vec<ClientMessage>,
    ) -> Vec<ClientEvent> {
        if self.is_disconnected() {
            self.node.iter_mut().for_each(|it| it.drafts.mark_offline());
        }
        match message {
            ServerMessage::Welcome(welcome) => {
                let progress = self.connection.begin_snapshot(welcome);
                self.on_snapshot(progress, out);
            }
            ServerMessage::Snapshot(piece) => {
                let progress = self.connection.continue_snapshot(&piece);
                self.on_snapshot(progress, out);
            }
            ServerMessage::Anew => self.connection.accept_resync(),
            ServerMessage::Resumed(resumed) => self.on_resumed(&resumed, out),
            ServerMessage::Entries(entries) => self.on_entries(&entries, out),
            ServerMessage::Acked(marks) => {
                for mark in marks {
                    self.outbox.acknowledge(self.node.as_mut(), mark);
                }
            }
            ServerMessage::Propose(proposal) => {
                self.decisions.enqueue(proposal);
                self.decide_queued(out);
            }
            ServerMessage::ProposeResult { id, outcome } => self.on_outcome(id, outcome, out),
            ServerMessage::Delivery(delivery) => self.on_feed(delivery, out),
            ServerMessage::Reply { request, answer } => {
                self.events.push(ClientEvent::Reply { request, answer });
            }
            ServerMessage::HashQuery(request) => {
                let hashes = self.node().map(hashes_of).unwrap_or_default();
                out.push(ClientMessage::HashMark { request, hashes });
            }
            ServerMessage::HashMarks(marks) => {
                for mark in marks {
                    self.outbox.pace.clear(mark.shard);
                    self.check_hash(mark, out);
                }
            }
            ServerMessage::Error { error, shards } => self.on_error(error, &shards, out),
            // These are for the client's owner.
            ServerMessage::Pong(_)
            | ServerMessage::Copied { .. }
            | ServerMessage::Attribution(_) => {}
        }
        self.deliver(out);
        mem::take(&mut self.events)
    }

    /// Returns the node, unless a resync is about to replace it.
    fn valid_node(&self) -> Option<&Node> {
        self.node().filter(|_| !self.connection.is_resyncing())
    }

    fn valid_node_mut(&mut self) -> Option<&mut Node> {
        let is_valid = !self.connection.is_resyncing();
        self.node.as_mut().filter(|_| is_valid)
    }

    fn on_snapshot(&mut self, progress: Progress, out: &mut Vec<ClientMessage>) {
        let snapshot = match progress {
            None => return,
            Some(Err(error)) => return self.events.push(ClientEvent::Error(error)),
            Some(Ok(snapshot)) => snapshot,
        };
        let welcome = &snapshot.welcome;
        let counter = self.node().map_or(1, Node::counter);
        let counter = counter.max(welcome.counter_floor);
        let mut fresh = Node::mirror(welcome.attachment, snapshot.state, &welcome.marks, counter);
        fresh.salt.mix(welcome.secret);
        if let Some(old) = self.node.take() {
            self.carry_over(old, &mut fresh, snapshot.missed, &snapshot.continuity);
            // This tells the daemon that later proposals are based on the snapshot.
            let meta = welcome.marks.iter().filter(|m| m.shard == Shard::Meta);
            out.push(ClientMessage::Ack(meta.map(|m| (m.shard, m.seq)).collect()));
        }
        fresh.trackers.stale_tags.mark_all(&fresh.state);
        fresh.drafts.author = Some(fresh.attachment);
        self.node = Some(fresh);
        self.begin_leading();
        self.events.push(ClientEvent::Welcome);
        self.flush(out);
        self.proposals.resend(out);
        self.retry_delivery(out);
        self.release_requested(out);
        self.decide_queued(out);
        for (id, outcome) in self.proposals.take_withheld() {
            self.report_outcome(id, outcome);
        }
    }

    /// Saves everything from the old node that the snapshot lacks.
    fn carry_over(
        &mut self,
        mut old: Node,
        fresh: &mut Node,
        missed: Missed,
        continuity: &Continuity,
    ) {
        let retained = retain_unsynced(&old, fresh);
        let missed = missed.into_records(&old, fresh, continuity.has_restarted);
        fresh.learn(&missed);
        self.shards.restart(&mut old, fresh, continuity);
        let mut reaches = BTreeMap::new();
        let reconciler = Reconciler {
            old: &old,
            fresh,
            continuity,
            outbox: &self.outbox,
            leases: &self.leases,
            renames: &mut self.delivery.renames,
            reaches: &mut reaches,
        };
        let forks = reconciler.run();
        let review = Review {
            old: &mut old,
            fresh,
            continuity,
            reaches: &reaches,
            forks: &forks,
            delivery: &mut self.delivery,
            proposals: &mut self.proposals,
            events: &mut self.events,
        };
        review.run();
        self.proposals.clear_forked_bases(&forks);
        if old.attachment != fresh.attachment {
            self.delivery
                .recoveries
                .abandon(&fresh.state, &mut self.proposals);
            self.proposals.abandon();
        }
        if !missed.is_empty() {
            self.events.push(ClientEvent::Entries(missed));
        }
        self.outbox
            .restart(&old, fresh, continuity.is_final, &retained);
        self.shards.settle(fresh, continuity.is_final);
        self.leases.forget_reclaims();
        self.requests.forget();
        self.decisions.restart();
        self.checker.restart(&fresh.state);
    }

    fn on_resumed(&mut self, resumed: &Resumed, out: &mut Vec<ClientMessage>) {
        if !resumed.apart.is_empty() {
            return self.connection.expect_snapshot(&resumed.apart);
        }
        let is_awaited = self.is_disconnected();
        let Some(node) = self.node.as_mut().filter(|_| is_awaited) else {
            return;
        };
        node.log.forget_releases(node.state.meta());
        let deleted = self.shards.resume(node, &resumed.marks);
        let different = self.outbox.resume(node, &resumed.marks);
        let do_logs_match = different.iter().all(|shard| deleted.contains(shard));
        self.connection.resume(do_logs_match, out);
        if self.connection.is_ready() {
            self.flush(out);
            self.proposals.resend(out);
            self.decide_queued(out);
            self.retry_delivery(out);
            self.release_requested(out);
        }
        self.events.push(ClientEvent::Resumed);
    }

    fn on_feed(&mut self, delivery: feed::Delivery, out: &mut Vec<ClientMessage>) {
        let node = self.node.as_mut().filter(|_| self.connection.is_ready());
        match self.connection.arrivals.receive(node, delivery) {
            Ok(None) => {}
            Ok(Some(entry)) => self.on_entries(&[entry], out),
            Err(_) => self.connection.request_resync(out),
        }
    }

    fn on_entries(&mut self, entries: &[(Shard, Bytes)], out: &mut Vec<ClientMessage>) {
        let mut records = Vec::with_capacity(entries.len());
        let mut moved_leases = BTreeSet::new();
        for &(shard, ref bytes) in entries {
            let Some(node) = &mut self.node else { return };
            if self.connection.is_disconnected() {
                self.outbox.acknowledge_echo(node, shard, bytes);
            }
            if self.connection.is_resyncing() && shard != Shard::Meta {
                self.connection.miss(shard, bytes);
                continue;
            }
            let was_leading = node.leads(shard);
            let record = match node.follow(shard, bytes) {
                Ok(Some(record)) => record,
                Ok(None) => continue,
                Err(error) => {
                    let error = ErrorMessage::new(ErrorCode::Protocol, error.to_string());
                    self.events.push(ClientEvent::Error(error));
                    self.connection.request_resync(out);
                    continue;
                }
            };
            if let Op::Meta(op) = &record.entry.op {
                moved_leases.extend(self.on_meta(op, out));
            } else {
                // A grant takes effect only when the entries before it have arrived.
                moved_leases.extend((!was_leading && node.leads(shard)).then_some(shard));
                node.log.drop_others(shard, node.attachment);
                self.outbox.skip(shard, record.entry.seq);
            }
            if let Some(mark) = self.checker.follow(&record) {
                self.check_hash(mark, out);
            }
            records.push(record);
        }
        if let Some(node) = &mut self.node
            && let Some(head) = node.log.mark(Shard::Meta)
        {
            node.log.compact(Shard::Meta, head.seq);
        }
        if !records.is_empty() {
            self.events.push(ClientEvent::Entries(records));
        }
        if !moved_leases.is_empty() {
            self.requests.forget();
            let node = self.valid_node_mut();
            if !node.is_some_and(|node| repair::adopt_new_shards(node, &moved_leases)) {
                self.begin_leading();
                self.release_requested(out);
            }
            self.events.push(ClientEvent::LeadershipChanged);
        }
        if self.repair_layout() || !moved_leases.is_empty() {
            self.flush(out);
        }
        self.delivery.recoveries.wake();
    }

    /// Reacts to a metalog entry that has been applied. Returns the shard whose lease has moved.
    fn on_meta(&mut self, op: &MetaOp, out: &mut Vec<ClientMessage>) -> Option<Shard> {
        let node = self.node.as_mut()?;
        self.shards.confirm(node, op);
        match *op {
            MetaOp::LeaseGrant {
                shard, to, epoch, ..
            } if to == node.attachment => {
                if let Shard::Buffer(id) = shard {
                    node.trackers.stale_tags.mark(id);
                }
                // After the first grant, or during a resync, the log may end in unaccepted entries.
                if epoch.raw() > 1 && !self.connection.is_resyncing() {
                    let head = node.log.mark(shard).map(|mark| mark.seq);
                    self.outbox.continue_after(shard, head.unwrap_or_default());
                }
                Some(shard)
            }
            MetaOp::LeaseGrant { shard, head, .. } if !has_own(node, shard, head) => Some(shard),
            MetaOp::LeaseRequest { shard, .. } => {
                let is_requested = self.leases.state(node, shard) == LeaseState::Requested;
                (is_requested && self.release(shard, out)).then_some(shard)
            }
            // The holder has taken the session over meanwhile. Whatever still waits must ask again.
            MetaOp::LeaseRefuse { by, .. } if by == node.attachment => {
                self.requests.forget();
                None
            }
            // A node can lead again while its release is still on its way, for example after a
            // snapshot. The grant that follows the release then overtakes it as a reclaim does.
            MetaOp::LeaseGrant {
                shard, head, chain, ..
            }
            | MetaOp::LeaseReclaim {
                shard, head, chain, ..
            } => {
                if self.leases.reclaim(node, shard, head, chain) != Reclaim::Clean {
                    self.connection.request_resync(out);
                }
                if let (Shard::Buffer(id), Some(seq)) = (shard, self.leases.rejected_after(shard)) {
                    self.delivery.unrecorded.collect(node, id, seq);
                }
                Some(shard)
            }
            // The new leader may close a buffer before the snapshot is taken.
            MetaOp::ShardDel(shard @ Shard::Buffer(id)) => {
                let accepted = self.leases.rejected_after(shard)?;
                self.delivery.retract_after(node, id, accepted);
                None
            }
            MetaOp::Detach(id) => {
                // If this fails, another attachment leads the buffer and cleans it up.
                departures::forget(node, id).ok();
                self.flush(out);
                None
            }
            _ => None,
        }
    }

    fn on_error(&mut self, error: ErrorMessage, shards: &[Shard], out: &mut Vec<ClientMessage>) {
        if shards.is_empty() {
            return self.events.push(ClientEvent::Error(error));
        }
        if self.shards.reject(error.code, shards) {
            self.connection.request_resync(out);
        }
        match error.code {
            ErrorCode::Fenced | ErrorCode::NotLeader => {
                let node = self.node.as_mut();
                if node.is_some_and(|node| self.outbox.rewind(node, shards)) {
                    self.flush(out);
                } else {
                    self.connection.request_resync(out);
                }
            }
            ErrorCode::WrongSeq | ErrorCode::NotFound | ErrorCode::Withdrawn => {
                self.connection.request_resync(out);
            }
            ErrorCode::BadOp => {
                self.connection.request_resync(out);
                self.events.push(ClientEvent::Error(error));
            }
            _ => {}
        }
    }

    fn on_outcome(&mut self, id: ProposalId, outcome: Outcome, out: &mut Vec<ClientMessage>) {
        let is_applied_here = |node| self.outbox.has_unacked(node, id);
        if proposal::is_put_off(&outcome) && self.node().is_some_and(is_applied_here) {
            self.proposals.withhold(id, outcome);
            self.connection.request_resync(out);
        } else {
            self.proposals.remove(id);
            self.report_outcome(id, outcome);
        }
    }

    fn report_outcome(&mut self, id: ProposalId, outcome: Outcome) {
        if let Some(node) = &mut self.node {
            self.events.extend(self.delivery.resolve(node, id, outcome));
        }
    }

    fn decide_queued(&mut self, out: &mut Vec<ClientMessage>) {
        if self.connection.is_ready() && self.node.is_some() {
            for proposal in self.decisions.take_queued() {
                self.decide(&proposal, out);
            }
        }
    }

    fn decide(&mut self, proposal: &Proposal, out: &mut Vec<ClientMessage>) {
        // Flushing before and after gives the proposal's entries an append of their own.
        self.flush(out);
        let Some(node) = &mut self.node else { return };
        let outcome = match self.decisions.decide(node, proposal) {
            Decision::Repeated(outcome) => outcome,
            Decision::New(outcome, follow_ups) => {
                self.flush(out);
                if self.repair_layout() {
                    self.flush(out);
                }
                let follow_ups = follow_ups.into_iter().map(ClientEvent::FollowUp);
                self.events.extend(follow_ups);
                outcome
            }
        };
        out.push(ClientMessage::Decided {
            author: proposal.author,
            id: proposal.id,
            outcome,
        });
    }

    /// Releases the leases that were requested while the client was not ready.
    fn release_requested(&mut self, out: &mut Vec<ClientMessage>) {
        let requested = self.node().map(|node| self.leases.requested(node));
        for shard in requested.unwrap_or_default() {
            self.release(shard, out);
        }
    }

    /// Sends a shard's last entries and releases its lease. Returns whether it could.
    fn release(&mut self, shard: Shard, out: &mut Vec<ClientMessage>) -> bool {
        if !self.connection.is_ready() {
            return false;
        }
        self.flush(out);
        let last = self.node_mut().and_then(|node| node.release_lease(shard));
        out.extend(last.map(|seq| ClientMessage::LeaseRelease { shard, seq }));
        last.is_some()
    }

    /// Finishes what the previous leader left undone: removing the data of departed attachments,
    /// adding views for windows and repairing the layout.
    fn begin_leading(&mut self) {
        if let Some(node) = self.valid_node_mut() {
            // These append only to shards that the node leads, so they cannot fail.
            for (shard, _) in node.log.held_by(node.attachment).collect::<Vec<_>>() {
                if let Shard::Buffer(id) = shard {
                    departures::forget_gone(node, id).ok();
                }
            }
            repair::fix_views(node).ok();
            node.trackers.layout.needs_repair = true;
        }
        self.repair_layout();
    }

    /// Returns whether anything was repaired.
    fn repair_layout(&mut self) -> bool {
        let node = self.valid_node_mut();
        node.is_some_and(|node| repair::fix_layout(node) == Ok(true))
    }

    /// Compares the daemon's hash of a shard with the replica's, and resyncs if they differ.
    fn check_hash(&mut self, mark: ShardHash, out: &mut Vec<ClientMessage>) {
        let is_valid = !self.connection.is_resyncing();
        let Some(node) = self.node.as_mut().filter(|_| is_valid) else {
            return;
        };
        let is_settled = !has_own(node, mark.shard, self.outbox.acked(node, mark.shard));
        if let Some(Verdict(divergence)) = self.checker.check(node, mark, is_settled) {
            self.events.extend(divergence.map(ClientEvent::Diverged));
            self.connection.request_resync(out);
        }
    }
}

/// The delivery and recovery of edits that are not in the log yet.
impl Client {
    /// Returns the updates that bring a spool up to date. `is_online` says whether the
    /// newest edits can reach the daemon.
    pub fn store_drafts(&self, writer: &mut Writer, is_online: bool) -> Vec<Update> {
        let Some(node) = self.node() else {
            return Vec::new();
        };
        let drafts = node.drafts.public(&node.state).into_iter();
        let drafts = drafts.map(|draft| (draft, node.shown(draft.target.id)));
        let commands = self.delivery.command_groups(&self.proposals);
        writer.follow(node.attachment, drafts.collect(), &commands, is_online)
    }

    /// Returns the name and the inserted text of each draft, except private ones.
    pub fn drafted_texts(&self) -> impl Iterator<Item = (&str, String)> {
        let drafts = self
            .node
            .iter()
            .flat_map(|node| node.drafts.public(&node.state));
        drafts.map(|draft| (draft.target.name.as_str(), draft.typed()))
    }

    /// Returns whether the user has edits of a buffer that the daemon has not stored.
    #[must_use]
    pub fn owes(&self, id: BufferId) -> bool {
        let draft = self.node().and_then(|node| node.drafts.all.get(&id));
        draft.is_some_and(|it| it.has(Stage::is_owed))
    }

    /// Takes over the draft that an earlier client of `session` has stored. That of
    /// another session goes to `+Recovered`, whatever the name of its file.
    pub fn inherit(&mut self, session: SessionId, stored: Stored, out: &mut Vec<ClientMessage>) {
        if self.welcome().is_some_and(|it| it.session == session) {
            self.inheritance.waiting.push(stored);
        } else if let Some(node) = &mut self.node {
            self.delivery.restore(node, &stored, None);
        }
        self.deliver(out);
    }

    /// Adds text that an earlier client could not place in the buffer `name` to
    /// `+Recovered`.
    pub fn inherit_text(&mut self, name: &str, text: String, out: &mut Vec<ClientMessage>) {
        let Some(node) = &self.node else { return };
        self.delivery
            .recoveries
            .add_inherited(&node.state, name, text);
        self.deliver(out);
    }

    /// Returns whether an inherited draft has yet to become this client's own.
    #[must_use]
    pub const fn is_inheriting(&self) -> bool {
        !self.inheritance.waiting.is_empty()
    }

    /// Returns whether the daemon has yet to store an edit that was proposed or drafted.
    #[must_use]
    pub fn is_delivering(&self) -> bool {
        self.delivery.awaits_outcome()
            || self.recoveries().next().is_some()
            || self
                .node()
                .is_some_and(|node| node.drafts.projections().next().is_some())
    }

    /// Applies an edit of a buffer's shown text to its draft.
    pub(super) fn draft(
        &mut self,
        id: BufferId,
        splices: Vec<Splice>,
        group: GroupId,
    ) -> Result<(), Refusal> {
        let sent_count = self.delivery.flights.stroke_count(id);
        let add = |node| projection::add(node, id, splices, group, sent_count);
        self.node.as_mut().map_or(Ok(()), add)
    }

    /// Returns whether a buffer's draft waits for a lease, which the caller must request.
    pub(super) fn awaits_lease(&self, id: BufferId) -> bool {
        let is_waiting = |node: &Node| node.has_draft(id) && delivery::awaits_lease(node, id);
        self.connection.is_ready()
            && self.delivery.flights.stroke_count(id) == 0
            && self.node().is_some_and(is_waiting)
    }

    /// Sends a draft to `+Recovered` if it waits for a lease that was refused.
    pub(super) fn give_up(&mut self, id: BufferId) {
        if self.awaits_lease(id)
            && let Some(node) = &mut self.node
        {
            self.delivery.give_up(node, id);
        }
    }

    pub(super) fn recover(&mut self, recovery: Recovery) {
        self.delivery.recoveries.push(recovery);
    }

    /// Returns the text that is on its way to `+Recovered`.
    pub(super) fn recoveries(&self) -> impl Iterator<Item = &Recovery> {
        self.delivery.recoveries.all()
    }

    /// Returns the last news of `+Recovered`: that text is there, or which text is not and why.
    pub(super) const fn take_recovered(&mut self) -> Option<Result<(), (String, Refusal)>> {
        self.delivery.recoveries.news.take()
    }

    /// Takes the drafts, renames and recovered text as far as they can go now.
    pub(super) fn deliver(&mut self, out: &mut Vec<ClientMessage>) {
        let Some(node) = self.node.as_mut().filter(|_| self.connection.is_ready()) else {
            return;
        };
        self.inheritance
            .restore(node, &self.outbox, &mut self.delivery, out);
        let has_appended = self
            .delivery
            .advance(node, &self.outbox, &mut self.proposals, out);
        node.drafts.trim(&node.state, &node.log);
        self.events
            .extend(self.delivery.take_news(node).map(ClientEvent::Recovered));
        if has_appended {
            self.flush(out);
        }
    }

    pub(crate) fn retry_delivery(&mut self, out: &mut Vec<ClientMessage>) {
        self.delivery.recoveries.wake();
        self.deliver(out);
    }
}

/// Returns the hashes of all of a node's shards.
#[must_use]
pub fn hashes_of(node: &Node) -> Vec<ShardHash> {
    let hashes = node.log.marks().into_iter().map(|mark| ShardHash {
        shard: mark.shard,
        seq: mark.seq,
        chain: mark.chain,
        state: node.state.shard_hash(mark.shard),
    });
    hashes.collect()
}
