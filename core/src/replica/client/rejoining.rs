//! Coming back on a new connection: what was said on the old one may not have arrived, and what was
//! answered may not have come.
//!
//! The client tells up to where its logs are those of the daemon: the entries behind are its own.
//! The daemon sends what came since, or a fresh snapshot. Then the client says again what is not
//! confirmed: the same bytes, which the daemon passes over where it has them.

use alloc::collections::{BTreeMap, BTreeSet, VecDeque};
use alloc::string::String;
use alloc::vec::Vec;

use super::{Client, ClientEvent};
use crate::bytes::Bytes;
use crate::ids::{BufferId, ProposalId, Seq, Shard, Version};
use crate::limits;
use crate::log::MirrorNotice;
use crate::model::entry::MetaOp;
use crate::model::proposal::{Change, NO_VERSION, Proposal, Refusal};
use crate::protocol::v2::{ClientMessage, ErrorCode, Resume, Resumed, SessionName, Standing};
use crate::protocol::wire;
use crate::replica::node::Node;

/// The last versions of texts that a client and the daemon have in common, where they parted.
pub(super) type Forks = BTreeMap<BufferId, Version>;

/// What this client said and was not answered yet.
#[derive(Debug, Default)]
pub(super) struct Unconfirmed {
    made: BTreeSet<Shard>,
    ended: BTreeSet<Shard>,
    /// The shards whose end the metalog told last, in case that the daemon forgets it.
    gone: VecDeque<Shard>,
    asked: BTreeMap<ProposalId, Proposal>,
    /// The last of these that was made before this connection: later ones were said on it.
    last_before: Option<ProposalId>,
    /// Whether what is asked is said again when the fresh snapshot is there.
    pub(super) is_unsaid: bool,
}

impl Unconfirmed {
    pub(super) const fn new() -> Self {
        Self {
            made: BTreeSet::new(),
            ended: BTreeSet::new(),
            gone: VecDeque::new(),
            asked: BTreeMap::new(),
            last_before: None,
            is_unsaid: false,
        }
    }

    /// Notes what goes out.
    pub(super) fn say(&mut self, notice: MirrorNotice) {
        match notice {
            MirrorNotice::Created(shard) => self.made.insert(shard),
            MirrorNotice::Deleted(shard) => self.ended.insert(shard),
        };
    }

    pub(super) fn ask(&mut self, proposal: Proposal) {
        self.asked.insert(proposal.id, proposal);
    }

    pub(super) fn answer(&mut self, id: ProposalId) {
        self.asked.remove(&id);
    }

    /// Notes what the metalog tells. Returns the shard whose end is forgotten for it.
    pub(super) fn hear(&mut self, op: &MetaOp) -> Option<Shard> {
        match op {
            MetaOp::ShardNew(shard) => {
                self.made.remove(shard);
                None
            }
            MetaOp::ShardDel(shard) => {
                self.made.remove(shard);
                if !self.ended.remove(shard) {
                    return None;
                }
                self.gone.push_back(*shard);
                let is_full = self.gone.len() > limits::ENDED_COUNT_MAX;
                is_full.then(|| self.gone.pop_front()).flatten()
            }
            _ => None,
        }
    }

    /// Takes the base from what was proposed on versions that only the old node had: one of that
    /// number is another text by now. Whether it landed before, the daemon knows.
    pub(super) fn unbase(&mut self, forks: &Forks) {
        let changes = self.asked.values_mut().flat_map(|asked| &mut asked.changes);
        let bases = changes.filter_map(Change::base_mut);
        for (id, base) in bases {
            if forks.get(&id).is_some_and(|fork| *base > *fork) {
                *base = NO_VERSION;
            }
        }
    }

    /// Notes a refusal. Returns whether a shard was to be made or ended by it, so that the replica
    /// is not what the daemon has.
    pub(super) fn refuse(&mut self, code: ErrorCode, shards: &[Shard]) -> bool {
        let [shard] = shards else { return false };
        let (is_made, is_ended) = (self.made.remove(shard), self.ended.remove(shard));
        // What is not there need not be ended.
        is_made || (is_ended && code != ErrorCode::NotFound)
    }

    /// Returns the shards that this client ended last, as to be ended again.
    pub(super) fn gone(&self) -> impl Iterator<Item = MirrorNotice> + '_ {
        self.gone.iter().copied().map(MirrorNotice::Deleted)
    }

    pub(super) fn ended(&self) -> impl Iterator<Item = Shard> + '_ {
        self.ended.iter().copied()
    }

    /// Returns the shards to make and to end, as to be told again.
    pub(super) fn take_notices(&mut self) -> Vec<MirrorNotice> {
        let made = core::mem::take(&mut self.made).into_iter();
        let ended = core::mem::take(&mut self.ended).into_iter();
        let made = made.map(MirrorNotice::Created);
        made.chain(ended.map(MirrorNotice::Deleted)).collect()
    }

    /// A snapshot came: what it has, or has no more, is confirmed. One that was asked for was made
    /// when all was heard.
    pub(super) fn settle(&mut self, fresh: &Node, is_asked_for: bool) {
        let is_there = |shard: &Shard| fresh.log.mark(*shard).is_some();
        self.made.retain(|shard| !is_asked_for && !is_there(shard));
        self.ended.retain(|shard| !is_asked_for && is_there(shard));
    }
}

impl Client {
    /// Notes that the connection is gone: nothing is shipped until the client has come back. The
    /// node leads on meanwhile.
    pub const fn lose_connection(&mut self) {
        self.is_away = true;
    }

    /// Returns whether the connection is gone, or the daemon has not answered on the new one yet.
    #[must_use]
    pub const fn is_away(&self) -> bool {
        self.is_away
    }

    /// Returns the hello of a new connection, which ends the old one. The session goes on where it
    /// was when the attachment is there still; else the client joins anew, and what it led and did
    /// not ship is a tail. [`ClientEvent::Resumed`] or [`ClientEvent::Welcome`] follows. It names
    /// the session by its id: it may have another label by now, and one that was ended is not made
    /// again.
    pub fn rejoin(&mut self) -> ClientMessage {
        self.is_away = true;
        // The daemon says anew what arrived: another run of it may have lost entries.
        self.acked.clear();
        self.overtaken.clear();
        self.lost = None;
        self.unsure.clear();
        self.incoming = None;
        self.deciding.forget_waiting();
        self.untold = self.node.as_ref().map(behind_own).unwrap_or_default();
        let last = self.unconfirmed.asked.last_key_value();
        self.unconfirmed.last_before = last.map(|(id, _)| *id);
        let mut hello = self.hello.clone();
        let known = self.welcome.as_ref().zip(self.node.as_ref());
        if let Some((welcome, _)) = known {
            hello.session = SessionName::Id(welcome.session);
        }
        hello.resume = known.map(|(welcome, node)| Resume {
            attachment: welcome.attachment,
            secret: welcome.secret,
            incarnation: welcome.incarnation,
            marks: node.log.bases(),
        });
        ClientMessage::Hello(hello)
    }

    /// The daemon knows this client; the entries that it lacked have come, or a snapshot will.
    pub(super) fn take_resumed(
        &mut self,
        resumed: Resumed,
        out: &mut Vec<ClientMessage>,
        events: &mut Vec<ClientEvent>,
    ) {
        let Resumed { marks, apart } = resumed;
        if !apart.is_empty() {
            let is_lost = |(_, standing): &(Shard, Standing)| *standing == Standing::Mismatch;
            let (lost, unsure): (Vec<_>, Vec<_>) = apart.into_iter().partition(is_lost);
            self.lost = Some(lost.into_iter().map(|(shard, _)| shard).collect());
            self.unsure = unsure.into_iter().map(|(shard, _)| shard).collect();
            return;
        }
        let Some(node) = self.node.as_mut().filter(|_| self.is_away) else {
            return;
        };
        self.is_away = false;
        // One run of the daemon loses nothing.
        self.untold.clear();
        self.shipped.clear();
        node.log.forget_releases(node.state.meta());
        let mut notices = self.unconfirmed.take_notices();
        notices.extend(node.log.take_notices());
        let ended = |shard| notices.contains(&MirrorNotice::Deleted(shard));
        // A fresh snapshot that was asked for on the old connection is asked for again.
        let mut is_other = core::mem::take(&mut self.is_resyncing);
        for mark in &marks {
            if node.log.chain_at(mark.shard, mark.seq) == Some(mark.chain) {
                self.acked.insert(mark.shard, mark.seq);
                self.shipped.insert(mark.shard, mark.seq);
                if !self.has_journal {
                    node.log.compact(mark.shard, mark.seq);
                }
            } else {
                is_other |= !ended(mark.shard);
            }
        }
        let known: BTreeSet<Shard> = marks.into_iter().map(|mark| mark.shard).collect();
        node.log.put_notices(notices, &known);
        node.unshipped = node
            .log
            .shards()
            .filter(|shard| node.leads(*shard))
            .collect();
        if is_other {
            self.resync(out);
            self.unconfirmed.is_unsaid = true;
        } else {
            out.push(ClientMessage::Ack(Vec::new()));
        }
        self.flush(out);
        if !is_other {
            self.ask_again(out);
            self.decide_waiting(out, events);
        }
        self.retry(out);
        self.answer_requests(out);
        events.push(ClientEvent::Resumed);
    }

    /// Notes that an own entry arrived: the daemon sends it back to who comes back, because the
    /// acknowledgement may have been lost with the old connection.
    pub(super) fn confirm(&mut self, shard: Shard, bytes: &Bytes) {
        let Some(node) = self.node.as_ref().filter(|_| self.is_away) else {
            return;
        };
        let Ok(entry) = wire::decode_entry(bytes) else {
            return;
        };
        let before = Seq::new(entry.seq.raw().saturating_sub(1));
        let own = node.log.after(shard, before).next();
        if own.is_some_and(|own| own.entry.seq == entry.seq && own.bytes == *bytes) {
            let acked = self.acked.get_or_insert_with(shard, Seq::default);
            *acked = (*acked).max(entry.seq);
        }
    }

    /// Notes where texts part in which others had appended behind own entries: another run of the
    /// daemon may have lost that.
    pub(super) fn part_untold(&mut self, old: &Node, forks: &mut Forks) {
        for (id, (base, last)) in core::mem::take(&mut self.untold) {
            if self.former_run.is_some() {
                let acked = self.acked.get(&Shard::Buffer(id)).copied();
                let common = acked.unwrap_or_default().clamp(base, last);
                let changes = old.changes_after(id, common);
                let fork = changes.map_or(Version::default(), |(version, _)| version);
                let known = forks.entry(id).or_insert(fork);
                *known = fork.min(*known);
            }
        }
    }

    /// The attachment is gone, and whether what it proposed happened is not known. Tails are shown.
    pub(super) fn give_up_asked(&mut self, events: &mut Vec<ClientEvent>) {
        for (id, tail) in core::mem::take(&mut self.proposed) {
            self.unconfirmed.answer(id);
            self.tails.push(tail.into_conflict());
        }
        for id in core::mem::take(&mut self.unconfirmed.asked).into_keys() {
            let words =
                "the connection was down for too long; check whether the request was carried out";
            let outcome = Err(Refusal::Refused(String::from(words)));
            events.push(ClientEvent::Decided { id, outcome });
        }
    }

    /// Proposes again what was not answered on earlier connections.
    pub(super) fn ask_again(&self, out: &mut Vec<ClientMessage>) {
        let last = self.unconfirmed.last_before;
        let asked = self.unconfirmed.asked.values();
        let asked = asked.filter(|proposal| Some(proposal.id) <= last).cloned();
        out.extend(asked.map(ClientMessage::Propose));
    }
}

/// Returns the texts in which others appended behind own entries that are kept still: where the log
/// stands before the first of these, and before the first of those.
fn behind_own(node: &Node) -> BTreeMap<BufferId, (Seq, Seq)> {
    let log = node.log();
    let of = |shard: Shard| {
        let Shard::Buffer(id) = shard else {
            return None;
        };
        let mut records = log.after(shard, Seq::default()).peekable();
        let before = |seq: Seq| Seq::new(seq.raw().saturating_sub(1));
        let base = before(records.peek()?.entry.seq);
        let mut others = records.filter(|record| record.entry.attachment != node.attachment());
        let last = before(others.next()?.entry.seq);
        Some((id, (base, last)))
    };
    log.shards().filter_map(of).collect()
}
