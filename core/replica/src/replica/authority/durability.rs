//! The items on their way to the journal, and the messages that must wait for them.
//!
//! 1. Entries go to the journal in the order of appending, and to followers at the same time. After
//!    a crash, a follower may have entries that the journal lost. A snapshot rolls it back, and the
//!    leader that wrote them sends them again.
//! 2. An append is acknowledged when it is written and again when it is synced. Its leader keeps
//!    the entries until then. While the journal cannot be written, it is acknowledged as received,
//!    so that leases can still move.
//! 3. A client that only made a request or a proposal keeps nothing, so its reply waits for a sync.

use alloc::collections::{BTreeMap, BTreeSet, VecDeque};
use alloc::vec::Vec;

use super::attachments::Attachments;
use super::output::Output;
use crate::canary::{self, Canary};
use crate::ids::{AttachmentId, ConnectionId, Place, Seq, Shard};
use crate::journal::{Item, Marks};
use crate::log::{Log, SharedRecord};
use crate::model::buffer::private::ends_journaling;
use crate::model::entry::Op;
use crate::protocol::{AckMark, ServerMessage};
use crate::small_map::SmallMap;

#[derive(Debug)]
pub(super) struct Durability {
    has_journal: bool,
    /// The items that the host has not taken yet.
    items: Vec<(Place, Item)>,
    /// The place of the newest item.
    last: Place,
    progress: Marks,
    /// While the journal cannot be written: the last place whose appends have been acknowledged as
    /// received.
    stalled_at: Option<Place>,
    /// An append moves through these two queues, and is acknowledged as it leaves each.
    unwritten: VecDeque<Append>,
    unsynced: VecDeque<Append>,
    /// Replies that wait until a place is synced.
    replies: VecDeque<(Place, Output)>,
    /// Connections whose `Welcome` waits for the journal.
    postponed: BTreeSet<ConnectionId>,
    /// The private and fixed buffers.
    transient: BTreeSet<Shard>,
}

#[derive(Debug)]
struct Append {
    place: Place,
    leader: AttachmentId,
    /// Its last entry in each shard.
    heads: Vec<(Shard, Seq)>,
}

/// The acknowledgements that are due, by leader and shard.
#[derive(Default)]
struct Acks(SmallMap<AttachmentId, BTreeMap<Shard, AckMark>>);

impl Acks {
    fn add(&mut self, append: &Append, is_written: bool, is_synced: bool) {
        let marks = self.0.get_or_default(append.leader);
        for &(shard, seq) in &append.heads {
            let new = ack((shard, seq), is_written, is_synced);
            let mark = marks.entry(shard).or_insert(new);
            mark.received = mark.received.max(new.received);
            mark.written = mark.written.max(new.written);
            mark.synced = mark.synced.max(new.synced);
        }
    }

    fn send(self, attachments: &Attachments, out: &mut Vec<Output>) {
        for (leader, marks) in self.0 {
            if let Some(connection) = attachments.connection_of(leader) {
                let acked = ServerMessage::Acked(marks.into_values().collect());
                out.push(Output::Send(connection, acked));
            }
        }
    }
}

impl Durability {
    /// Returns the state of a session that has no journal yet, and whose last item was `last`.
    pub(super) fn after(last: Place) -> Self {
        Self {
            has_journal: false,
            items: Vec::new(),
            last,
            progress: Marks::default(),
            stalled_at: None,
            unwritten: VecDeque::new(),
            unsynced: VecDeque::new(),
            replies: VecDeque::new(),
            postponed: BTreeSet::new(),
            transient: BTreeSet::new(),
        }
    }

    /// Starts journaling. Returns the place of the first checkpoint.
    pub(super) fn begin(&mut self) -> Place {
        self.has_journal = true;
        self.last = self.last.next();
        self.last
    }

    pub(super) const fn last(&self) -> Place {
        self.last
    }

    pub(super) const fn progress(&self) -> Marks {
        self.progress
    }

    /// Queues an item and returns its place, if there is a journal.
    pub(super) fn push(&mut self, item: Item) -> Option<Place> {
        self.has_journal.then(|| {
            self.last = self.last.next();
            self.items.push((self.last, item));
            self.last
        })
    }

    /// Queues entries as one item, without those of private and fixed buffers.
    pub(super) fn push_entries(&mut self, records: &[SharedRecord]) {
        let mut public = Vec::with_capacity(records.len());
        for record in records {
            if !self.transient.contains(&record.shard) {
                public.push(record.clone());
            }
            // This entry itself is journaled, so that recovery closes the buffer.
            if matches!(&record.entry.op, Op::Buffer(op) if ends_journaling(op)) {
                self.transient.insert(record.shard);
            }
        }
        if !public.is_empty() {
            self.push(Item::Entries(public));
        }
    }

    pub(super) fn take_items(&mut self) -> Vec<(Place, Item)> {
        core::mem::take(&mut self.items)
    }

    pub(super) fn has_replies(&self) -> bool {
        !self.replies.is_empty()
    }

    /// Sends replies, in order, once every item so far is synced.
    pub(super) fn send_when_synced(
        &mut self,
        replies: impl IntoIterator<Item = Output>,
        out: &mut Vec<Output>,
    ) {
        let is_synced = !self.has_journal || self.last <= self.progress.synced;
        if (is_synced || canary::is_on(Canary::ToldUnsynced)) && self.replies.is_empty() {
            return out.extend(replies);
        }
        let replies = replies.into_iter().map(|reply| (self.last, reply));
        self.replies.extend(replies);
    }

    /// Gives the daemon the outcomes of its own proposals early. A crash takes its knowledge of
    /// them along with their entries.
    pub(super) fn release_own_outcomes(&mut self, out: &mut Vec<Output>) {
        for (place, reply) in core::mem::take(&mut self.replies) {
            match reply {
                Output::Decided(..) => out.push(reply),
                _ => self.replies.push_back((place, reply)),
            }
        }
    }

    /// Notes that the journal cannot be written, and tells leaders which appends have arrived.
    pub(super) fn stall(&mut self, attachments: &Attachments, out: &mut Vec<Output>) {
        let told = self.stalled_at.replace(self.last).unwrap_or_default();
        let mut acks = Acks::default();
        for append in self.unwritten.iter().rev().take_while(|it| it.place > told) {
            acks.add(append, false, false);
        }
        acks.send(attachments, out);
    }

    /// Returns the connections whose welcome or reply waits for the journal.
    pub(super) fn waiting(&self) -> impl Iterator<Item = ConnectionId> {
        let asking = self.replies.iter().filter_map(|(_, reply)| match reply {
            Output::Send(to, _) => Some(*to),
            _ => None,
        });
        asking.chain(self.postponed.iter().copied())
    }

    /// Acknowledges an append: at once without a journal, and otherwise in [`Self::advance`].
    /// Returns whether it is already written, which happens when it was resent.
    pub(super) fn acknowledge(
        &mut self,
        (connection, leader): (ConnectionId, AttachmentId),
        heads: Vec<(Shard, Seq)>,
        out: &mut Vec<Output>,
    ) -> bool {
        if !self.has_journal || canary::is_on(Canary::AckedUnwritten) {
            let marks = heads.iter().map(|head| ack(*head, self.has_journal, false));
            let acked = ServerMessage::Acked(marks.collect());
            out.push(Output::Send(connection, acked));
        }
        if self.has_journal {
            self.unwritten.push_back(Append {
                place: self.last,
                leader,
                heads,
            });
        }
        self.has_journal && self.last <= self.progress.written
    }

    /// Records the journal's progress, and sends the acknowledgements and replies that are due.
    pub(super) fn advance(&mut self, to: Marks, attachments: &Attachments, out: &mut Vec<Output>) {
        if to.written > self.progress.written {
            self.stalled_at = None;
        }
        self.progress = to;
        let mut acks = Acks::default();
        while let Some(append) = self.unwritten.pop_front_if(|next| next.place <= to.written) {
            acks.add(&append, true, false);
            self.unsynced.push_back(append);
        }
        while let Some(append) = self.unsynced.pop_front_if(|next| next.place <= to.synced) {
            acks.add(&append, true, true);
        }
        acks.send(attachments, out);
        while let Some((_, reply)) = self.replies.pop_front_if(|(place, _)| *place <= to.synced) {
            out.push(reply);
        }
    }

    /// Acknowledges all that a client has ever appended, before it gets a snapshot or missed
    /// entries. An acknowledgement may have been lost, and the client must know which entries
    /// arrived even if another leader has appended since. With a journal, the metalog's first entry
    /// is included, which tells a new client to keep its entries until they are synced.
    pub(super) fn acknowledge_all(&self, log: &Log, id: AttachmentId) -> Option<ServerMessage> {
        let own = log.lasts().filter(|(_, leader, _)| *leader == id);
        let first = self.has_journal.then_some((Shard::Meta, Seq::new(1)));
        let heads = first
            .into_iter()
            .chain(own.map(|(shard, _, seq)| (shard, seq)));
        // Nothing is durable before the first checkpoint of a new session.
        let has_checkpoint = self.progress.synced > Place::default();
        let mark = |(shard, seq)| {
            let is_past = |queue| shards_in(queue, id).all(|queued| queued != shard);
            let is_written = has_checkpoint && is_past(&self.unwritten);
            ack(
                (shard, seq),
                is_written,
                is_written && is_past(&self.unsynced),
            )
        };
        let marks: Vec<AckMark> = heads.map(mark).collect();
        (!marks.is_empty()).then_some(ServerMessage::Acked(marks))
    }

    /// Returns whether another leader has appended after a client's unsynced entries. A snapshot
    /// would make the client drop those, although a crash could still lose them. A stalled journal
    /// is not worth waiting for, because the client could not save meanwhile.
    pub(super) fn has_overtaken_entries(&self, log: &Log, id: AttachmentId) -> bool {
        let mut shards = shards_in(&self.unwritten, id).chain(shards_in(&self.unsynced, id));
        self.stalled_at.is_none()
            && shards.any(|shard| log.mark(shard).map(|mark| mark.seq) > log.last_of(shard, id))
    }

    pub(super) fn postpone_welcome(&mut self, connection: ConnectionId) {
        self.postponed.insert(connection);
    }

    pub(super) fn take_postponed(&mut self) -> BTreeSet<ConnectionId> {
        core::mem::take(&mut self.postponed)
    }
}

/// Returns the shards of a leader's appends in a queue.
fn shards_in(queue: &VecDeque<Append>, leader: AttachmentId) -> impl Iterator<Item = Shard> {
    let own = queue.iter().filter(move |append| append.leader == leader);
    own.flat_map(|append| append.heads.iter().map(|(shard, _)| *shard))
}

pub(super) fn ack((shard, seq): (Shard, Seq), is_written: bool, is_synced: bool) -> AckMark {
    AckMark {
        shard,
        received: seq,
        written: if is_written { seq } else { Seq::default() },
        synced: if is_synced { seq } else { Seq::default() },
    }
}
