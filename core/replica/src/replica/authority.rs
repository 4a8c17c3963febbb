//! The daemon's side of one session. It does no I/O: it takes messages and the time, and returns
//! [`Output`]s.
//!
//! [`Authority`] owns the definitive logs, and leads every shard that no client holds. Each other
//! concern is a type with its own state, which the authority coordinates:
//!
//! | Module | Question |
//! |---|---|
//! | `attachments` | Who is attached, and who is connected? |
//! | `leases` | Who may append to each shard, and who is waiting to? |
//! | `turns` | Which sharing UI gets which leases next? |
//! | `liveness` | Which sharing UI has stopped answering? |
//! | `proposals` | Where is each proposal, and why is it applied at most once? |
//! | `mirrors` | Which clients have entries that the log rejected or lost? |
//! | `durability` | Which messages must wait for the journal? |
//! | `reservations` | Which ids and epochs are safe to use? |
//! | `retention` | Which entries stay in memory? |
//! | `marks` | Do the replicas agree? |
//!
//! The coordination of entries, proposals and leases is in this file. The rest is in `connections`,
//! `attribution`, `deferred`, `handover`, `recovery`, `successors`, `tool_leases`, `requests`
//! and `queries`.

mod attachments;
mod attribution;
mod catch_up;
mod causes;
mod connections;
mod deferred;
mod durability;
mod handover;
mod leases;
mod liveness;
mod marks;
mod mirrors;
mod output;
mod proposals;
mod queries;
mod recovery;
mod replay;
mod requests;
mod reservations;
mod retention;
mod round_trips;
mod successors;
mod tool_leases;
mod turns;

use alloc::collections::BTreeSet;
use alloc::string::{String, ToString};
use alloc::vec;
use alloc::vec::Vec;

use self::attachments::{Attachments, Role};
use self::causes::Causes;
use self::durability::Durability;
use self::leases::{LeaseChange, Leases};
use self::liveness::Liveness;
use self::marks::{HashMarks, HashQueries};
use self::mirrors::Mirrors;
pub use self::output::{Asker, Output};
use self::proposals::{Blocked, Decision, Part, Proposals, Route, Router};
pub use self::replay::RecoverError;
pub(super) use self::replay::replay_one;
use self::reservations::Reservations;
use self::retention::Retention;
use self::round_trips::RoundTrips;
use self::turns::Turns;
use super::judge;
use super::node::{Node, NodeError};
use super::windows::{repair, tags};
use crate::bytes::Bytes;
use crate::canary::{self, Canary};
use crate::ids::{
    AttachmentId, ConnectionId, Incarnation, Millis, Place, ProposalId, SERVER, Secret, Seq,
    SessionId, Shard,
};
use crate::limits;
use crate::log::{LogError, SharedRecord};
use crate::model::entry::{ApplyLimits, MetaOp, Op, Origin};
use crate::model::mru::MruMap;
use crate::model::proposal::{Atomicity, Change, Outcome, Proposal, Refusal};
use crate::protocol::{ClientMessage, ErrorCode, ErrorMessage, ServerMessage};
use crate::sort::Sort;
use crate::stored;

/// Format of the logs that this version writes.
pub const FORMAT: u32 = 1;
// These limits are part of the format, because `apply` enforces them.
const _: () = assert!(limits::NOTICE_COUNT_MAX == 256 && limits::EXEC_COUNT_MAX == 64);

/// The most turns that start in one call of [`Authority::settle`]. The UIs' answers cause the next.
const TURN_COUNT_MAX: usize = 8;

/// The parameters of a new session.
#[derive(Clone, Debug)]
pub struct Genesis {
    /// A new random id.
    pub session: SessionId,
    /// A new random id for this run of the authority.
    pub incarnation: Incarnation,
    /// The session's name for users.
    pub label: String,
    /// The limits that `apply` enforces.
    pub limits: ApplyLimits,
}

/// The daemon's side of one session.
#[derive(Debug)]
pub struct Authority {
    node: Node,
    genesis: Genesis,
    /// The earlier runs whose logs this one continues, oldest first.
    former_runs: Vec<Incarnation>,
    attachments: Attachments,
    leases: Leases,
    turns: Turns,
    liveness: Liveness,
    round_trips: RoundTrips,
    proposals: Proposals,
    causes: Causes,
    mirrors: Mirrors,
    durability: Durability,
    reservations: Reservations,
    /// Added to the first counter of each attachment.
    counter_offset: u64,
    hash_marks: HashMarks,
    /// The last entry of each shard that has gone to the journal and the followers.
    published: MruMap<Shard, Seq>,
    retention: Retention,
    hash_queries: HashQueries,
}

impl Authority {
    /// Returns the authority of a new session.
    ///
    /// # Panics
    /// Never: the first entries of an empty log apply.
    #[must_use]
    pub fn new(genesis: Genesis) -> Self {
        let mut node = Node::authority();
        let first = [
            MetaOp::Genesis {
                format: FORMAT,
                limits: genesis.limits,
            },
            MetaOp::Identity(genesis.session),
            MetaOp::Label(genesis.label.clone()),
        ];
        for op in first {
            node.append_meta(op)
                .expect("the first entries of an empty log apply");
        }
        Self::with(node, genesis)
    }

    fn with(node: Node, genesis: Genesis) -> Self {
        Self {
            node,
            genesis,
            former_runs: Vec::new(),
            attachments: Attachments::default(),
            leases: Leases::default(),
            turns: Turns::default(),
            liveness: Liveness::default(),
            round_trips: RoundTrips::default(),
            proposals: Proposals::default(),
            causes: Causes::default(),
            mirrors: Mirrors::default(),
            durability: Durability::after(Place::default()),
            reservations: Reservations::new(),
            counter_offset: 0,
            hash_marks: HashMarks::default(),
            published: MruMap::new(),
            retention: Retention::new(),
            hash_queries: HashQueries::default(),
        }
    }

    /// Starts all counters at a number that depends on the session, so that the ids of its windows
    /// and buffers are almost certainly not in use in another session.
    pub fn offset_ids(&mut self) {
        // Each process keeps at least half of its range of counters.
        const OFFSET_MAX: u64 = limits::COUNTER_STRIDE / 2;

        let (_, random) = self.genesis.session.0.as_u64_pair();
        self.counter_offset = random % OFFSET_MAX;
        self.node.skip_to(self.counter_offset);
    }

    /// Returns the daemon's node.
    #[must_use]
    pub const fn node(&self) -> &Node {
        &self.node
    }

    /// Returns the daemon's node, to append where it leads. Call [`Self::settle`] afterwards.
    pub const fn node_mut(&mut self) -> &mut Node {
        &mut self.node
    }

    /// Limits each shard's entries in memory to `count` entries and `len` bytes, instead of
    /// [`limits::KEPT_COUNT_MAX`] and [`limits::KEPT_LEN_MAX`]. The newest entry always stays.
    pub const fn set_retention(&mut self, count: usize, len: usize) {
        self.retention.set_shard_limits(count, len);
    }

    /// Returns the session's id.
    #[must_use]
    pub const fn session(&self) -> SessionId {
        self.genesis.session
    }

    /// Returns the attachment of a connection.
    #[must_use]
    pub fn attachment_of(&self, connection: ConnectionId) -> Option<AttachmentId> {
        self.attachments.id_of(connection)
    }

    /// Returns the connection of an attachment, unless it is disconnected.
    #[must_use]
    pub fn connection_of(&self, attachment: AttachmentId) -> Option<ConnectionId> {
        self.attachments.connection_of(attachment)
    }

    /// Returns the connections that receive entries.
    pub fn followers(&self) -> impl Iterator<Item = ConnectionId> + '_ {
        self.attachments.followers()
    }

    /// Returns the UI that leads the session, or that is taking it over.
    #[must_use]
    pub const fn leading_ui(&self) -> Option<AttachmentId> {
        self.leases.leading_ui()
    }

    /// Returns whether an attachment is a read-only UI.
    #[must_use]
    pub fn is_watcher(&self, attachment: AttachmentId) -> bool {
        self.attachments.role(attachment) == Some(Role::Watcher)
    }

    /// Returns whether an attachment is a tool or a script.
    #[must_use]
    pub fn is_tool(&self, id: AttachmentId) -> bool {
        matches!(self.attachments.role(id), Some(Role::Tool { .. }))
    }
}

/// Messages and time.
impl Authority {
    /// Handles any message but a `Request`. `secret` is a new random value, which a `Hello` uses.
    pub fn replicate(
        &mut self,
        now: Millis,
        (connection, secret): (ConnectionId, Secret),
        message: ClientMessage,
        out: &mut Vec<Output>,
    ) {
        match (message, self.attachment_of(connection)) {
            (ClientMessage::Hello(hello), None) => {
                self.hello(now, (connection, secret), &hello, out);
            }
            (ClientMessage::Hello(_), Some(_)) => {
                let message = "Hello was already sent on this connection";
                refuse(connection, ErrorCode::Protocol, message, out);
            }
            (ClientMessage::Ping(n), _) => {
                out.push(Output::Send(connection, ServerMessage::Pong(n)));
            }
            (message, Some(from)) => self.dispatch(now, (connection, from), message, out),
            (_, None) => {
                let message = "the first message must be Hello";
                refuse(connection, ErrorCode::Protocol, message, out);
            }
        }
        self.settle(now, out);
        self.probe(now, connection, out);
    }

    fn dispatch(
        &mut self,
        now: Millis,
        sender @ (connection, from): (ConnectionId, AttachmentId),
        message: ClientMessage,
        out: &mut Vec<Output>,
    ) {
        self.liveness.clear(from);
        let reject = |shards| move |error| Output::error(connection, error, shards);
        match message {
            ClientMessage::Append(appends) => self.append(now, sender, &appends, out),
            ClientMessage::Propose(proposal) => self.receive_proposal(now, from, proposal, out),
            ClientMessage::Decided {
                author,
                id,
                outcome,
            } => {
                self.receive_decision(now, from, Origin { author, id }, outcome, out);
            }
            ClientMessage::CreateShard(shard) => {
                let result =
                    self.change_leases(now, |leases| leases.create_shard(now, from, shard));
                out.extend(result.err().map(reject(vec![shard])));
            }
            ClientMessage::DeleteShard(shard, epoch) => {
                let has_forked = self.mirrors.has_forked(from);
                let mut leases = self.lease_change();
                let result = leases.delete_shard(from, shard, epoch, has_forked);
                out.extend(result.err().map(reject(vec![shard])));
            }
            ClientMessage::LeaseRequest { shards, steal } => {
                let result = self.request_leases(now, from, &shards, steal);
                out.extend(result.err().map(reject(shards)));
            }
            ClientMessage::LeaseRelease { shard, seq } => {
                if !self.node.log().is_held_by(shard, from) {
                    // It has missed the deadline.
                    self.round_trips.measure(from);
                }
                self.change_leases(now, |leases| leases.release(now, from, shard, seq));
            }
            ClientMessage::Resync => {
                self.mirrors.begin_resync(from);
                out.push(Output::Send(connection, ServerMessage::Anew));
                self.welcome(connection, out);
            }
            ClientMessage::Ack(_) => self.mirrors.end_resync(from),
            ClientMessage::Detach => {
                self.detach(now, from);
                out.push(Output::Close(connection));
            }
            ClientMessage::HashMarks(marks) => {
                self.hash_marks.check(&mut self.node, sender, marks, out);
            }
            ClientMessage::HashMark { request, hashes } => {
                if let Some((to, request)) = self.hash_queries.finish(from, request) {
                    self.reply(to, request, Ok(marks::hashes_answer(from, hashes)), out);
                }
            }
            ClientMessage::MetaRequest { request, op } => {
                let answer = self.meta_request(from, request, op, out);
                self.detach_predecessors(now, from, out);
                let asker = Asker {
                    connection: Some(connection),
                    attachment: from,
                    request,
                };
                self.reply_when_durable(asker, answer, out);
            }
            _ => refuse(connection, ErrorCode::Protocol, "unexpected message", out),
        }
    }

    /// Publishes the daemon's new entries and then routes the queued proposals, so that a new
    /// leader learns of its leases before it is asked to decide anything.
    pub fn settle(&mut self, now: Millis, out: &mut Vec<Output>) {
        self.fill_vacant_lead(now);
        self.publish(out);
        for _ in 0..TURN_COUNT_MAX {
            let queue = self.proposals.take_queue(now);
            if !queue.is_empty() {
                self.route(now, queue, out);
                self.publish(out);
            }
            if !self.advance_turn(now, out) {
                break;
            }
            self.publish(out);
        }
        self.watch_holders(now);
        if self.hash_marks.next_deadline().is_none() {
            self.restart_idle_timer(now);
        }
    }

    /// Acts on the deadlines that have passed.
    pub fn tick(&mut self, now: Millis, out: &mut Vec<Output>) {
        self.change_leases(now, |leases| leases.expire(now));
        self.suspend_silent(now);
        for id in self.attachments.expired(now) {
            self.detach(now, id);
        }
        for (part, outcome) in self.proposals.expire(now, &self.node, &self.attachments) {
            self.finish(&part, outcome, out);
        }
        self.settle(now, out);
        self.hash_marks.tick(now, &mut self.node, out);
    }

    /// Returns when [`Self::tick`] is needed next.
    #[must_use]
    pub fn next_deadline(&self) -> Option<Millis> {
        let deadlines = [
            self.leases.next_deadline(),
            self.turns.next_deadline(),
            self.liveness.next_deadline(),
            self.attachments.next_deadline(),
            self.proposals.next_deadline(),
            self.hash_marks.next_deadline(),
        ];
        deadlines.into_iter().flatten().min()
    }

    fn restart_idle_timer(&mut self, now: Millis) {
        let has_followers = self.followers().next().is_some();
        self.hash_marks.restart_idle_timer(now, has_followers);
    }

    #[cfg(test)]
    pub(super) fn mark_some(&mut self, out: &mut Vec<Output>) {
        self.hash_marks.mark_some(&mut self.node, out);
    }
}

/// Entries.
impl Authority {
    /// Accepts a leader's entries, or rejects them all.
    fn append(
        &mut self,
        now: Millis,
        sender @ (connection, from): (ConnectionId, AttachmentId),
        appends: &[(Shard, Vec<Bytes>)],
        out: &mut Vec<Output>,
    ) {
        self.settle(now, out);
        if canary::is_on(Canary::AckedEarly) {
            out.push(Output::Send(connection, acknowledge_unchecked(appends)));
        }
        let may_apply = |origin, shard| self.proposals.may_apply(from, origin, shard);
        let shards = appends.iter().map(|(shard, _)| *shard);
        let records = match self.node.accept_of(from, appends, may_apply) {
            Ok(records) => records,
            Err(error) => {
                self.mirrors.note_rejected(from, appends);
                let error = ErrorMessage::new(code_of(&error), error.to_string());
                return out.push(Output::error(connection, error, shards.collect()));
            }
        };
        self.mirrors.note_accepted(from, appends);
        self.distribute(Some(connection), records, out);
        self.restart_idle_timer(now);
        let heads = shards.filter_map(|shard| Some((shard, self.node.log().mark(shard)?.seq)));
        let is_written = self.durability.acknowledge(sender, heads.collect(), out);
        if is_written {
            self.note_journal_progress(self.durability.progress(), out);
        }
    }

    /// Distributes the entries that the daemon has appended since the last call, Meta first.
    fn publish(&mut self, out: &mut Vec<Output>) {
        // A tag that the daemon cannot refresh is led, and refreshed, by a client.
        let _ = tags::refresh(&mut self.node).is_ok();
        // This appends only while the daemon leads the layout, so it cannot fail.
        let _ = repair::fix_layout(&mut self.node).is_ok();
        let mut records = Vec::new();
        for shard in core::mem::take(&mut self.node.unshipped) {
            if canary::is_on(Canary::CompactedPastReader) && shard == Shard::Layout {
                self.node.log.compact(shard, Seq::new(u64::MAX));
            }
            let published = self.published.get(&shard).copied().unwrap_or_default();
            records.extend(self.node.log().after(shard, published).cloned());
        }
        if canary::is_on(Canary::MetaLast) {
            records.order_by_key(|record| core::cmp::Reverse(record.shard));
        }
        self.distribute(None, records, out);
        self.retention.expire(&mut self.node);
        self.reservations.renew(&self.node, &mut self.durability);
    }

    /// Passes new entries to the journal and to the followers; neither waits for the other. Every
    /// entry of the log comes through here once.
    fn distribute(
        &mut self,
        except: Option<ConnectionId>,
        records: Vec<SharedRecord>,
        out: &mut Vec<Output>,
    ) {
        if records.is_empty() {
            return;
        }
        self.durability.push_entries(&records);
        for record in &records {
            self.proposals.note_entry(&self.node, record);
            self.published.insert(record.shard, record.entry.seq);
            self.hash_marks.pace.note(record.shard, record.bytes.len());
            self.retention.note(&mut self.node, record);
            if let Op::Meta(MetaOp::ShardDel(shard)) = &record.entry.op {
                self.published.remove(shard);
                self.hash_marks.pace.clear(*shard);
            }
        }
        out.push(Output::Publish { except, records });
    }
}

/// Proposals.
impl Authority {
    /// Proposes changes in the daemon's name. They wait for a disconnected leader indefinitely.
    pub fn propose_as_server(
        &mut self,
        now: Millis,
        changes: Vec<Change>,
        out: &mut Vec<Output>,
    ) -> ProposalId {
        let id = self.node.new_proposal();
        let proposal = Proposal {
            author: SERVER,
            id,
            atomicity: Atomicity::All,
            changes,
        };
        self.attribute_proposal(&proposal);
        self.proposals.enqueue(now, proposal, 0);
        self.settle(now, out);
        id
    }

    fn receive_proposal(
        &mut self,
        now: Millis,
        author: AttachmentId,
        mut proposal: Proposal,
        out: &mut Vec<Output>,
    ) {
        let (id, is_watcher) = (proposal.id, self.is_watcher(author));
        self.mirrors
            .clear_forked_bases(author, &mut proposal.changes);
        self.attribute_proposal(&proposal);
        let slack_ms = self.slack_ms(&proposal);
        let outcome = self
            .proposals
            .submit(now, author, is_watcher, proposal, slack_ms);
        if let Some(outcome) = outcome {
            self.send_outcome(Origin { author, id }, outcome, out);
        }
    }

    fn route(&mut self, now: Millis, queue: Vec<Part>, out: &mut Vec<Output>) {
        let mut blocked = Blocked::default();
        for part in queue {
            // A resent proposal that is in the log needs no leader. If it waited for one, its
            // author would be told at the deadline that it was not applied.
            let waits_for_leases = !self.proposals.is_in_log(&part)
                && (self.gather_for_cause(&part)
                    || self.gather(&part)
                    || self.awaits_deferred(&part));
            if waits_for_leases {
                blocked.add(&self.node, &part);
                self.proposals.keep_queued(part);
                continue;
            }
            let router = Router {
                node: &self.node,
                attachments: &self.attachments,
                leases: &self.leases,
                mirrors: &self.mirrors,
                history: &self.proposals.history,
                blocked: &blocked,
            };
            for (route, part) in router.route(part) {
                match route {
                    Route::Leader(leader, connection) => {
                        self.announce_part(&part, leader, out);
                        let message = ServerMessage::Propose(self.adapt_to_deferred(leader, &part));
                        out.push(Output::Send(connection, message));
                        self.mirrors.note_sent(leader, part.origin());
                        self.proposals.assign(now, &self.node, part, leader);
                    }
                    Route::Server => self.decide(&part, out),
                    Route::Wait => {
                        blocked.add(&self.node, &part);
                        self.proposals.keep_queued(part);
                    }
                    Route::Missing(shard) => {
                        self.finish(&part, Err(Refusal::NotFound(shard.to_string())), out);
                    }
                    Route::SplitLeadership => {
                        self.finish(&part, Err(Refusal::SplitLeadership), out);
                    }
                    Route::Applied => self.finish(&part, Ok(part.items_from_log(&self.node)), out),
                }
            }
        }
    }

    /// Decides a part whose shards the daemon leads.
    fn decide(&mut self, part: &Part, out: &mut Vec<Output>) {
        self.announce_part(part, SERVER, out);
        let (outcome, follow_ups) = judge::decide(&mut self.node, part.proposal());
        // The author must have the entries by the time that it gets the outcome.
        self.publish(out);
        self.finish(part, outcome, out);
        let to_output = |follow_up| Output::follow_up(&self.node, follow_up);
        out.extend(follow_ups.into_iter().filter_map(to_output));
    }

    fn receive_decision(
        &mut self,
        now: Millis,
        leader: AttachmentId,
        origin: Origin,
        outcome: Outcome,
        out: &mut Vec<Output>,
    ) {
        self.round_trips.note_answer(now, leader, origin.id);
        self.mirrors.note_decided(leader, origin);
        let decision = Decision {
            leader,
            origin,
            outcome,
            were_entries_rejected: self.mirrors.was_rejected(leader, origin),
        };
        let decided = self.proposals.note_decision(now, &self.node, decision);
        self.settle(now, out);
        if let Some((part, outcome)) = decided
            && !canary::is_on(Canary::AnswerForgotten)
        {
            self.finish(&part, outcome, out);
        }
    }

    fn finish(&mut self, part: &Part, outcome: Outcome, out: &mut Vec<Output>) {
        if let Some(outcome) = self.proposals.finish(&self.node, part, outcome) {
            self.send_outcome(part.origin(), outcome, out);
        }
    }

    /// Sends an outcome once the journal is synced. A disconnected author gets it when it resends.
    fn send_outcome(&mut self, origin: Origin, outcome: Outcome, out: &mut Vec<Output>) {
        self.causes.proposals.remove(&origin);
        let Origin { author, id } = origin;
        let output = match self.attachments.connection_of(author) {
            Some(to) => Output::Send(to, ServerMessage::ProposeResult { id, outcome }),
            None if author == SERVER => Output::Decided(id, outcome),
            None => return,
        };
        self.durability.send_when_synced([output], out);
    }
}

/// Leases.
impl Authority {
    /// Returns the leader of the layout, or none while its lease is being transferred.
    #[must_use]
    pub fn layout_leader(&self) -> Option<AttachmentId> {
        let lease = self.node.log().lease(Shard::Layout)?;
        let is_transferring = self.leases.transfers().next().is_some();
        (!is_transferring && lease.released.is_none()).then_some(lease.holder)
    }

    /// Returns whether a buffer's file is still being read.
    pub fn is_loading(&self, shard: Shard) -> bool {
        self.leases.is_loading(shard)
    }

    /// Keeps the lease of a shard that the daemon has created, while it loads a file into it.
    pub fn begin_load(&mut self, shard: Shard) {
        self.leases.begin_load(shard);
    }

    /// Grants a loaded shard to the leading UI, if there is one.
    pub fn end_load(&mut self, shard: Shard) {
        self.leases.end_load(shard);
        self.grant_to_leading_ui(shard);
    }

    /// Grants a shard that the daemon has created to the leading UI, if there is one.
    pub fn grant_to_leading_ui(&mut self, shard: Shard) {
        self.lease_change().grant_to_leading_ui(shard);
    }

    /// Handles a request for leases. A UI that lists no shards takes over the session.
    fn request_leases(
        &mut self,
        now: Millis,
        from: AttachmentId,
        shards: &[Shard],
        is_steal: bool,
    ) -> Result<(), ErrorMessage> {
        if self.is_tool(from) {
            return self.change_leases(now, |leases| leases.request_for_tool(now, from, shards));
        }
        if let Some(watcher) = self.attachments.get_mut(from)
            && watcher.role == Role::Watcher
        {
            watcher.role = Role::Ui;
            self.journal_attachment(from);
            self.record_sharing(from);
        }
        if shards.is_empty() {
            self.take_over(now, from, is_steal);
        } else if !is_steal {
            self.turns.request(from, shards.iter().copied());
        } else {
            self.change_leases(now, |leases| {
                leases.request_for_ui(now, from, shards, is_steal);
            });
        }
        Ok(())
    }

    fn take_over(&mut self, now: Millis, ui: AttachmentId, is_steal: bool) {
        // The other UIs get their buffers back when their users return to them.
        self.turns = Turns::default();
        self.change_leases(now, |leases| leases.take_over(now, ui, is_steal));
    }

    /// Changes leases, then withdraws each proposal whose leader has lost one of its shards.
    fn change_leases<T>(&mut self, now: Millis, f: impl FnOnce(&mut LeaseChange<'_>) -> T) -> T {
        let mut change = self.lease_change();
        let result = f(&mut change);
        for leader in change.displaced {
            let has_lost = |part: &Part| !part.is_led_by(&self.node, leader);
            self.proposals.withdraw(now, leader, has_lost);
        }
        result
    }

    /// Starts a change that takes no lease from a client. Otherwise use [`Self::change_leases`].
    fn lease_change(&mut self) -> LeaseChange<'_> {
        LeaseChange {
            leases: &mut self.leases,
            node: &mut self.node,
            attachments: &self.attachments,
            reservations: &mut self.reservations,
            round_trips: &self.round_trips,
            displaced: BTreeSet::new(),
        }
    }

    #[cfg(test)]
    pub(super) fn grant(&mut self, shard: Shard, to: AttachmentId) {
        self.lease_change().grant(shard, to);
    }
}

/// Acknowledges entries without looking at the log, for [`Canary::AckedEarly`].
fn acknowledge_unchecked(appends: &[(Shard, Vec<Bytes>)]) -> ServerMessage {
    let mark = |(shard, entries): &(Shard, Vec<Bytes>)| {
        let last = stored::decode_entry(entries.last()?).ok()?;
        Some(durability::ack((*shard, last.seq), false, false))
    };
    ServerMessage::Acked(appends.iter().filter_map(mark).collect())
}

fn refuse(connection: ConnectionId, code: ErrorCode, message: &str, out: &mut Vec<Output>) {
    let error = ErrorMessage::new(code, message);
    out.push(Output::error(connection, error, Vec::new()));
}

const fn code_of(error: &NodeError) -> ErrorCode {
    match error {
        NodeError::Bytes => ErrorCode::Protocol,
        NodeError::Missing(_) | NodeError::Log(LogError::UnknownShard(_)) => ErrorCode::NotFound,
        NodeError::Denied(_) => ErrorCode::Denied,
        NodeError::TooLong | NodeError::Limit(..) => ErrorCode::Limit,
        NodeError::Withdrawn => ErrorCode::Withdrawn,
        NodeError::Log(LogError::ShardExists(_)) => ErrorCode::Exists,
        NodeError::Log(LogError::NotLeader { .. }) => ErrorCode::NotLeader,
        NodeError::Log(LogError::Fenced { .. }) => ErrorCode::Fenced,
        NodeError::Log(LogError::WrongSeq { .. }) => ErrorCode::WrongSeq,
        NodeError::Log(LogError::DoesNotFit(_)) | NodeError::Apply(..) => ErrorCode::BadOp,
    }
}
