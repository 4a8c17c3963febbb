//! One attachment's side of the protocol, sans-io: a node over a mirror, and what it says.
//!
//! 1. The node leads ahead of the daemon; [`Client::flush`] ships what it appended.
//! 2. A lease that is asked for is given back behind the last entry: nothing is lost.
//! 3. A lease that was reclaimed leaves a tail that did not arrive. The state cannot go back, so
//!    the client asks for a fresh snapshot, and the tail is proposed to the new leader; what
//!    conflicts goes to `+Recovered`. Nothing typed is dropped.
//! 4. A connection that ended is followed by another one, on which the client comes back.

mod deciding;
mod missed;
mod rejoining;
mod tails;
mod undo;
mod welcoming;

use alloc::boxed::Box;
use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use self::deciding::Deciding;
use self::missed::Missed;
use self::rejoining::Unconfirmed;
use self::tails::{Tail, has_own, own_after};
pub use self::tails::{private_recovery, recovery};
use super::node::Node;
use super::node::decide::FollowUp;
use super::node::marks::{Checker, Divergence, Pace, Verdict};
use crate::bytes::Bytes;
use crate::canary::{self, Canary};
use crate::ids::{AttachmentId, BufferId, Incarnation, ProposalId, RequestId, SERVER, Seq, Shard};
use crate::limits;
use crate::log::{MirrorNotice, SharedRecord};
use crate::model::entry::{AttachmentKind, ChainHash, MetaOp, Op};
use crate::model::mru::MruMap;
use crate::model::proposal::{Atomicity, Change, Outcome, Proposal};
use crate::model::state::snapshot::SnapshotReader;
use crate::protocol::v2::{
    AckMark, Answer, ClientMessage, ErrorCode, ErrorMessage, Hello, Query, ServerMessage,
    SessionName, ShardHash, Welcome,
};
use crate::text::edit::Splice;

/// What happened that the owner of a client acts on.
#[derive(Clone, Debug)]
pub enum ClientEvent {
    /// The node is there, or was replaced by a fresh one.
    Welcome,
    /// Entries of others were applied, or are in the snapshot that came in place of them.
    Entries(Vec<SharedRecord>),
    /// A request was answered.
    Reply {
        /// Which.
        request: RequestId,
        /// How.
        answer: Result<Answer, ErrorMessage>,
    },
    /// A proposal of this client ended.
    Decided {
        /// Which.
        id: ProposalId,
        /// How.
        outcome: Outcome,
    },
    /// What was typed into a buffer is not in the fresh state, and on its way to the new leader:
    /// positions of the old text go back over this edit, by [`crate::text::edit::map_back`]. What the
    /// new leader did since comes as entries behind this, then [`Self::Welcome`].
    Overtaken {
        /// Which buffer.
        buffer: BufferId,
        /// What was typed, in positions of the text before it.
        splices: Vec<Splice>,
    },
    /// Leases came or went.
    LeadershipChanged,
    /// Typed text that was overtaken by another leader was found again: in the buffer or in
    /// `+Recovered`, as the words say.
    Recovered(String),
    /// A proposal that this client accepted asks for something outside the logs.
    FollowUp(FollowUp),
    /// The daemon complains.
    Error(ErrorMessage),
    /// The client came back on a new connection and goes on with its replica. Requests that were
    /// not answered before are not answered any more; proposals are. When the replica is a fresh
    /// one, this is a [`Self::Welcome`] instead.
    Resumed,
    /// The replica differs from the daemon's: keep this. A fresh snapshot was asked for; told once
    /// for each shard.
    Diverged(Box<Divergence>),
}

/// One attachment's side of the protocol.
#[derive(Debug)]
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
pub struct Client {
    hello: Hello,
    node: Option<Node>,
    /// A snapshot on its way in, and how many of its bytes are to come.
    incoming: Option<(Welcome, SnapshotReader, u64)>,
    shipped: MruMap<Shard, Seq>,
    acked: MruMap<Shard, Seq>,
    /// Whether the daemon has a journal, as far as it is known.
    has_journal: bool,
    last_request: RequestId,
    is_resyncing: bool,
    /// Whether nothing is shipped, because there is no connection, or no answer on it yet.
    is_away: bool,
    /// Shards of which the daemon has other entries than it acknowledged; it said so when this
    /// client came back, and a snapshot follows.
    lost: Option<BTreeSet<Shard>>,
    /// The shards of which it cannot tell: its log begins behind where this client stood.
    unsure: BTreeSet<Shard>,
    /// Where the logs of texts stood when this client came back: before its own entries, and before
    /// those that others had appended behind them. Of these the daemon was not told.
    untold: BTreeMap<BufferId, (Seq, Seq)>,
    /// The run of the daemon before this one, when the last snapshot was the first of a run.
    former_run: Option<Incarnation>,
    unconfirmed: Unconfirmed,
    deciding: Deciding,
    /// The last entries before those that a reclaim left behind, until the fresh snapshot is there.
    overtaken: BTreeMap<Shard, Seq>,
    /// Tails that wait for the fresh snapshot, or for another try.
    tails: Vec<Tail>,
    /// Tails that were proposed.
    proposed: BTreeMap<ProposalId, Tail>,
    welcome: Option<Welcome>,
    /// What others appended while a fresh snapshot was on its way.
    missed: Missed,
    /// The buffer that no tool gets.
    kept: Option<BufferId>,
    pace: Pace,
    checker: Checker,
    has_old_daemon: bool,
}

impl Client {
    /// Returns a client that will say this hello.
    #[must_use]
    pub fn new(hello: Hello) -> Self {
        Self {
            hello,
            node: None,
            incoming: None,
            shipped: MruMap::new(),
            acked: MruMap::new(),
            has_journal: false,
            last_request: RequestId::new(0),
            is_resyncing: false,
            is_away: false,
            lost: None,
            unsure: BTreeSet::new(),
            untold: BTreeMap::new(),
            former_run: None,
            unconfirmed: Unconfirmed::new(),
            deciding: Deciding::new(),
            overtaken: BTreeMap::new(),
            tails: Vec::new(),
            proposed: BTreeMap::new(),
            welcome: None,
            missed: Missed::new(),
            kept: None,
            pace: Pace::new(),
            checker: Checker::new(),
            has_old_daemon: false,
        }
    }

    /// Returns the message that joins the session.
    #[must_use]
    pub fn hello(&self) -> ClientMessage {
        ClientMessage::Hello(self.hello.clone())
    }

    /// Returns what the daemon said at the last snapshot.
    #[must_use]
    pub const fn welcome(&self) -> Option<&Welcome> {
        self.welcome.as_ref()
    }

    /// Returns the node, once the snapshot is there.
    #[must_use]
    pub const fn node(&self) -> Option<&Node> {
        self.node.as_ref()
    }

    /// Returns the node, to lead with it. Ship what was appended with [`Self::flush`].
    pub const fn node_mut(&mut self) -> Option<&mut Node> {
        self.node.as_mut()
    }

    /// Gives a client that will never connect a state to paint. It leads nothing.
    pub fn show_excerpt(&mut self, state: crate::model::state::State) {
        self.node = Some(Node::mirror(AttachmentId::new(u64::MAX), state, &[], 1));
    }

    /// Records whether the daemon lacks extensions, and with them private buffers and encodings.
    pub const fn set_old_daemon(&mut self, is_old: bool) {
        self.has_old_daemon = is_old;
        if let Some(node) = &mut self.node {
            node.has_old_daemon = is_old;
        }
    }

    /// Returns whether this client leads the layout, and so the session's windows.
    #[must_use]
    pub fn is_leading(&self) -> bool {
        !self.is_resyncing
            && self
                .node
                .as_ref()
                .is_some_and(|node| node.leads(Shard::Layout))
    }

    /// Returns who leads the layout.
    #[must_use]
    pub fn leader(&self) -> AttachmentId {
        let lease = self
            .node
            .as_ref()
            .and_then(|node| node.log().lease(Shard::Layout));
        lease.map_or(SERVER, |lease| lease.holder)
    }

    /// Says which buffer the user is in: tools that ask for it do not get it.
    pub const fn keep(&mut self, buffer: Option<BufferId>) {
        self.kept = buffer;
    }

    /// Returns a fresh request id.
    pub const fn next_request(&mut self) -> RequestId {
        self.last_request = self.last_request.next();
        self.last_request
    }

    /// Returns the message that asks for all shards; at once if `steal`.
    #[must_use]
    pub const fn take_over(steal: bool) -> ClientMessage {
        ClientMessage::LeaseRequest {
            shards: Vec::new(),
            steal,
        }
    }

    /// Returns the message that proposes changes, all or nothing, and the proposal's id.
    pub fn propose(&mut self, changes: Vec<Change>) -> Option<(ProposalId, ClientMessage)> {
        self.propose_as(Atomicity::All, changes)
    }

    /// Returns the message that proposes changes for each buffer apart, and the proposal's id.
    pub fn propose_each(&mut self, changes: Vec<Change>) -> Option<(ProposalId, ClientMessage)> {
        self.propose_as(Atomicity::Each, changes)
    }

    fn propose_as(
        &mut self,
        atomicity: Atomicity,
        changes: Vec<Change>,
    ) -> Option<(ProposalId, ClientMessage)> {
        let node = self.node.as_mut()?;
        let (author, id) = (node.attachment(), node.new_proposal());
        let proposal = Proposal {
            author,
            id,
            atomicity,
            changes,
        };
        self.unconfirmed.ask(proposal.clone());
        Some((id, ClientMessage::Propose(proposal)))
    }

    /// Forgets a proposal whose message is not said after all.
    pub fn unpropose(&mut self, id: ProposalId) {
        self.unconfirmed.answer(id);
    }

    /// Returns how many of its entries may still be lost, also of shards that it has given back
    /// since: who leaves before there are none takes them along.
    #[must_use]
    pub fn unkept_count(&self) -> usize {
        let Some(node) = &self.node else { return 0 };
        let count = |shard| own_after(node, shard, Seq::default()).count();
        node.log().occupied_shards().map(count).sum()
    }

    /// Returns the last acknowledged entry of a shard, or the one before its first own.
    fn acked_of(&self, shard: Shard) -> Seq {
        let acked = self.acked.get(&shard).copied();
        let first = || Some(first_of(self.node.as_ref()?, shard));
        acked.or_else(first).unwrap_or_default()
    }

    /// Ships what the node made and appended since the last call.
    pub fn flush(&mut self, out: &mut Vec<ClientMessage>) {
        if self.is_resyncing || self.is_away {
            return;
        }
        let Some(node) = &mut self.node else { return };
        let unshipped = core::mem::take(&mut node.unshipped);
        let notices = node.log.take_notices();
        for notice in &notices {
            self.unconfirmed.say(*notice);
            if let MirrorNotice::Created(shard) = notice {
                out.push(ClientMessage::CreateShard(*shard));
            }
        }
        let mut appends = Vec::new();
        let mut len = 0;
        for shard in unshipped {
            let shipped = self.shipped.get(&shard).copied();
            let after = shipped.unwrap_or_else(|| first_of(node, shard));
            let mut entries = Vec::new();
            for record in node.log.after(shard, after) {
                if len + record.bytes.len() > limits::APPEND_LEN_MAX && len > 0 {
                    if !entries.is_empty() {
                        appends.push((shard, core::mem::take(&mut entries)));
                    }
                    out.push(ClientMessage::Append(core::mem::take(&mut appends)));
                    len = 0;
                }
                len += record.bytes.len();
                self.pace.note(shard, record.bytes.len());
                self.shipped.insert(shard, record.entry.seq);
                entries.push(record.bytes.clone());
            }
            if !entries.is_empty() {
                appends.push((shard, entries));
            }
        }
        if !appends.is_empty() {
            let shards: Vec<Shard> = appends.iter().map(|(shard, _)| *shard).collect();
            out.push(ClientMessage::Append(appends));
            let marks = self.pace.due(node, shards);
            if !marks.is_empty() {
                self.checker.tell(&marks);
                out.push(ClientMessage::HashMarks(marks));
            }
        }
        for notice in notices {
            if let MirrorNotice::Deleted(shard) = notice {
                self.shipped.remove(&shard);
                self.acked.remove(&shard);
                self.pace.clear(shard);
                out.push(ClientMessage::DeleteShard(shard));
            }
        }
        if self.node.as_ref().is_some_and(Node::has_overtaken_names) {
            self.retry(out);
        }
    }

    /// Takes a message of the daemon; appends what is to be said in return.
    pub fn receive(
        &mut self,
        message: ServerMessage,
        out: &mut Vec<ClientMessage>,
    ) -> Vec<ClientEvent> {
        let mut events = Vec::new();
        match message {
            ServerMessage::Welcome(welcome) => self.begin_snapshot(welcome, out, &mut events),
            ServerMessage::Snapshot(piece) => self.take_piece(&piece, out, &mut events),
            ServerMessage::Entries(entries) => self.take_entries(&entries, out, &mut events),
            ServerMessage::Acked(marks) => {
                for mark in marks {
                    self.take_ack(mark);
                }
            }
            ServerMessage::Propose(proposal) => self.take_proposal(proposal, out, &mut events),
            ServerMessage::ProposeResult { id, outcome } => {
                self.take_result((id, outcome), out, &mut events);
            }
            ServerMessage::Reply { request, answer } => {
                events.push(ClientEvent::Reply { request, answer });
            }
            ServerMessage::HashQuery(request) => {
                let hashes = self.node.as_ref().map_or_else(Vec::new, hashes_of);
                out.push(ClientMessage::HashMark { request, hashes });
            }
            ServerMessage::Error { error, shards } => {
                self.take_error(error, &shards, out, &mut events);
            }
            ServerMessage::Pong(_) => {}
            ServerMessage::Resumed(resumed) => self.take_resumed(resumed, out, &mut events),
            ServerMessage::Anew => self.missed.is_heard = true,
            // It is about no log; who has a clipboard takes it before.
            ServerMessage::Copied { .. } => {}
            ServerMessage::HashMarks(marks) => {
                for mark in marks {
                    self.pace.clear(mark.shard);
                    self.check(mark, out, &mut events);
                }
            }
        }
        events
    }

    /// Gives back what this client was asked for while it could not answer.
    fn answer_requests(&mut self, out: &mut Vec<ClientMessage>) {
        let Some(node) = &self.node else { return };
        let me = node.attachment();
        let asked = node.log().held_by(me).filter_map(|(shard, _)| {
            let by = node.log().lease(shard)?.pending.filter(|by| *by != me)?;
            Some((shard, by))
        });
        for (shard, by) in asked.collect::<Vec<_>>() {
            self.give(shard, by, out);
        }
    }

    /// Gives a shard back that a party asked for, behind its last entry. Returns whether it did.
    fn give(&mut self, shard: Shard, by: AttachmentId, out: &mut Vec<ClientMessage>) -> bool {
        if self.keeps(shard, by) || self.is_resyncing || self.is_away {
            return false;
        }
        self.flush(out);
        let released = self
            .node
            .as_mut()
            .and_then(|node| node.release_lease(shard));
        if let Some(seq) = released {
            out.push(ClientMessage::LeaseRelease { shard, seq });
        }
        released.is_some()
    }

    fn take_entries(
        &mut self,
        entries: &[(Shard, Bytes)],
        out: &mut Vec<ClientMessage>,
        events: &mut Vec<ClientEvent>,
    ) {
        let mut records = Vec::with_capacity(entries.len());
        // The shards whose leases changed.
        let mut moved = BTreeSet::new();
        for (shard, bytes) in entries {
            self.confirm(*shard, bytes);
            let Some(node) = &mut self.node else { return };
            if self.is_resyncing && *shard != Shard::Meta {
                self.missed.push(*shard, bytes);
                continue;
            }
            let was_leading = node.leads(*shard);
            match node.follow(*shard, bytes) {
                Ok(None) => {}
                Ok(Some(record)) => {
                    if let Op::Meta(op) = &record.entry.op {
                        moved.extend(self.take_meta(op, out));
                    } else {
                        let seq = record.entry.seq;
                        // The last entry before a grant that was heard of already.
                        moved.extend((!was_leading && node.leads(*shard)).then_some(*shard));
                        node.log.drop_others(*shard, node.attachment);
                        // What the daemon appended before it granted the shard may come behind.
                        if let Some(acked) = self.acked.get_mut(shard) {
                            *acked = (*acked).max(seq);
                        }
                    }
                    if let Some(mark) = self.checker.follow(&record) {
                        self.check(mark, out, events);
                    }
                    records.push(record);
                }
                Err(error) => {
                    let error = ErrorMessage::new(ErrorCode::Protocol, alloc::format!("{error}"));
                    events.push(ClientEvent::Error(error));
                    self.resync(out);
                }
            }
        }
        if let Some(node) = &mut self.node {
            let head = node.log.mark(Shard::Meta).map(|mark| mark.seq);
            node.log.compact(Shard::Meta, head.unwrap_or_default());
        }
        if !records.is_empty() {
            events.push(ClientEvent::Entries(records));
        }
        if !moved.is_empty() {
            let node = self.node.as_mut().filter(|_| !self.is_resyncing);
            if !node.is_some_and(|node| node.adopt_new_shards(&moved)) {
                self.begin_leading();
                self.answer_requests(out);
            }
            events.push(ClientEvent::LeadershipChanged);
        }
        if self.mend_layout() || !moved.is_empty() {
            self.flush(out);
        }
        self.retry(out);
    }

    /// Compares what the daemon computed of a shard with what this client did.
    fn check(
        &mut self,
        mark: ShardHash,
        out: &mut Vec<ClientMessage>,
        events: &mut Vec<ClientEvent>,
    ) {
        let acked = self.acked_of(mark.shard);
        let Some(node) = self.node.as_mut().filter(|_| !self.is_resyncing) else {
            return;
        };
        let is_settled = !has_own(node, mark.shard, acked);
        if let Some(Verdict(divergence)) = self.checker.check(node, mark, is_settled) {
            events.extend(divergence.map(ClientEvent::Diverged));
            self.resync(out);
        }
    }

    /// Returns whether a mark waits for a long text to be read: [`Self::rest`] is to be called
    /// while nothing else is to be done.
    #[must_use]
    pub fn is_reading(&self) -> bool {
        let node = self.node.as_ref().filter(|_| !self.is_resyncing);
        node.is_some_and(|node| self.checker.unread(node).is_some())
    }

    /// Reads what one moment allows of a text for which a mark waits, and compares it at the end.
    pub fn rest(&mut self, out: &mut Vec<ClientMessage>) -> Vec<ClientEvent> {
        let mut events = Vec::new();
        let node = self.node.as_mut();
        if let Some(mark) = node.and_then(|node| self.checker.read(node)) {
            self.check(mark, out, &mut events);
        }
        events
    }

    /// Does what falls to a leader, when leases have come in entries or in a snapshot: views for
    /// windows, and an end to what attachments owned that left.
    fn begin_leading(&mut self) {
        if let Some(node) = self.node.as_mut().filter(|_| !self.is_resyncing) {
            let shards: Vec<Shard> = node.log.held_by(node.attachment).map(|(s, _)| s).collect();
            for shard in shards {
                if let Shard::Buffer(id) = shard {
                    // It is led, so this does not fail.
                    let _ = node.forget_gone(id).is_ok();
                }
            }
            // Only buffers that this node leads are mended, so a refusal cannot be.
            let _ = node.mend_views().is_ok();
            node.is_unmended = true;
        }
        self.mend_layout();
    }

    /// Returns whether there was anything to mend.
    fn mend_layout(&mut self) -> bool {
        let node = self.node.as_mut().filter(|_| !self.is_resyncing);
        // Only with a layout that this node leads, so a refusal cannot be.
        node.is_some_and(|node| node.mend_layout() == Ok(true))
    }

    /// Acts on a metalog entry. Returns the shard whose lease came or went.
    fn take_meta(&mut self, op: &MetaOp, out: &mut Vec<ClientMessage>) -> Option<Shard> {
        let node = self.node.as_mut()?;
        let me = node.attachment();
        if let Some(shard) = self.unconfirmed.hear(op) {
            node.log.forget_end(shard);
        }
        match op {
            MetaOp::LeaseGrant { shard, to, .. } => {
                if *to == me
                    && let Shard::Buffer(id) = shard
                {
                    node.touched.insert(*id);
                }
                let head = node
                    .log
                    .mark(*shard)
                    .map_or_else(Seq::default, |mark| mark.seq);
                // Entries that were overtaken are no place to go on from.
                if *to == me
                    && !self.is_resyncing
                    && node
                        .state
                        .meta()
                        .lease(*shard)
                        .is_some_and(|l| l.epoch.raw() > 1)
                {
                    self.shipped.insert(*shard, head);
                    self.acked.insert(*shard, head);
                }
                Some(*shard)
            }
            MetaOp::LeaseRequest { shard, by } if *by != me && node.leads(*shard) => {
                self.give(*shard, *by, out).then_some(*shard)
            }
            MetaOp::LeaseReclaim {
                shard, head, chain, ..
            } => {
                self.take_reclaim(*shard, (*head, *chain), out);
                Some(*shard)
            }
            MetaOp::Detach(id) => {
                // A refusal means that another party leads the buffer and forgets in it.
                let _ = node.forget(*id).is_ok();
                self.flush(out);
                None
            }
            _ => None,
        }
    }

    /// Returns whether a request is left unanswered: a tool does not get the text that the user is
    /// in. The deadline refuses it.
    fn keeps(&self, shard: Shard, by: AttachmentId) -> bool {
        let party = |node: &Node| node.state().meta().attachments.get(&by).map(|by| by.kind);
        let kind = self.node.as_ref().and_then(party);
        kind == Some(AttachmentKind::Tool) && self.kept.map(Shard::Buffer) == Some(shard)
    }

    /// A shard went to the daemon at `head`: entries of ours behind it were not accepted. Where the
    /// entry at `head` is somebody else's, it went before, at a place that is known by then.
    fn take_reclaim(
        &mut self,
        shard: Shard,
        (head, chain): (Seq, ChainHash),
        out: &mut Vec<ClientMessage>,
    ) {
        let Some(node) = &self.node else { return };
        let is_other = node
            .log
            .chain_at(shard, head)
            .is_some_and(|own| own != chain);
        let is_lost = has_own(node, shard, head);
        if is_lost && !is_other {
            self.overtaken.entry(shard).or_insert(head);
        }
        if let Some(from) = self.overtaken.get(&shard) {
            self.gather_tail(shard, *from);
        }
        if is_lost || is_other {
            self.resync(out);
        }
    }

    fn resync(&mut self, out: &mut Vec<ClientMessage>) {
        if !self.is_resyncing {
            self.is_resyncing = true;
            self.missed.is_heard = false;
            self.incoming = None;
            out.push(ClientMessage::Resync);
        }
    }

    /// Keeps its own entries until they survive a loss of power, where the daemon has a journal.
    fn take_ack(&mut self, mark: AckMark) {
        // No client appends to the metalog: it hears of that where there is a journal.
        self.has_journal |= mark.shard == Shard::Meta || mark.written > Seq::default();
        let Some(node) = &mut self.node else { return };
        let acked = self.acked.get_or_insert_with(mark.shard, Seq::default);
        *acked = (*acked).max(mark.received);
        let safe = if self.has_journal && !canary::is_on(Canary::CompactedUnsynced) {
            mark.synced
        } else {
            *acked
        };
        node.log.compact(mark.shard, safe);
        node.log.drop_others(mark.shard, node.attachment);
    }

    fn take_error(
        &mut self,
        error: ErrorMessage,
        shards: &[Shard],
        out: &mut Vec<ClientMessage>,
        events: &mut Vec<ClientEvent>,
    ) {
        let is_append = !shards.is_empty();
        if self.unconfirmed.refuse(error.code, shards) {
            self.resync(out);
        }
        match error.code {
            ErrorCode::Fenced | ErrorCode::NotLeader if is_append => {
                self.ship_again(shards, out);
            }
            ErrorCode::WrongSeq | ErrorCode::BadOp | ErrorCode::NotFound | ErrorCode::Withdrawn
                if is_append =>
            {
                self.resync(out);
            }
            _ => {}
        }
        if !is_append || error.code == ErrorCode::BadOp {
            events.push(ClientEvent::Error(error));
        }
    }

    /// Entries of several shards were refused together, for one that this client does not lead any
    /// more: the others go again. If it leads all of them, it has not heard of the reclaim.
    fn ship_again(&mut self, shards: &[Shard], out: &mut Vec<ClientMessage>) {
        let leads = |shard: &&Shard| self.node.as_ref().is_some_and(|node| node.leads(**shard));
        let led_count = shards.iter().filter(leads).count();
        if led_count == 0 || led_count == shards.len() {
            return self.resync(out);
        }
        for shard in shards {
            let acked = self.acked_of(*shard);
            let Some(node) = &mut self.node else { return };
            if node.leads(*shard) {
                node.unshipped.insert(*shard);
                self.shipped.insert(*shard, acked);
            }
        }
        self.flush(out);
    }
}

/// Returns the seq before the first own entry of a shard: a shard that the node made begins at 0.
fn first_of(node: &Node, shard: Shard) -> Seq {
    Seq::new(node.log.floor(shard).map_or(0, |floor| floor.raw() - 1))
}

/// Returns a node's own figures, per shard.
#[must_use]
pub fn hashes_of(node: &Node) -> Vec<ShardHash> {
    node.log()
        .marks()
        .into_iter()
        .map(|mark| ShardHash {
            shard: mark.shard,
            seq: mark.seq,
            chain: mark.chain,
            state: node.state().shard_hash(mark.shard),
        })
        .collect()
}

/// Returns the hello of a UI.
#[must_use]
pub const fn ui_hello(
    session: SessionName,
    name: String,
    takeover: crate::protocol::v2::Takeover,
) -> Hello {
    Hello {
        session,
        kind: AttachmentKind::Ui,
        name,
        takeover,
        is_follower: true,
        resume: None,
    }
}

/// Returns the query of a party's hashes.
#[must_use]
pub const fn hash_query(request: RequestId, of: Option<AttachmentId>) -> ClientMessage {
    ClientMessage::Query {
        request,
        session: None,
        query: Query::Hash(of),
    }
}
