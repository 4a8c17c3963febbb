//! What the authority hands to a journal, and what it says only once that is kept.
//!
//! 1. Entries are handed over in the order in which they were appended, and go to followers at the
//!    same time. After a loss a follower may have entries that the journal has not: it is cut back
//!    by its snapshot, and who typed them ships them again.
//! 2. Acknowledgements, outcomes and answers promise that something is kept, and are held back
//!    until it is. Who appended hears once it is written, and again once it is synced; it keeps its
//!    entries until then. Who only asked keeps nothing, and hears once it is synced.
//! 3. Attachments, epochs and SERVER's counters are used only as far as a synced item reserved
//!    them.

use alloc::collections::{BTreeMap, BTreeSet, VecDeque};
use alloc::vec::Vec;

use super::{Authority, Output};
use crate::canary::{self, Canary};
use crate::ids::{AttachmentId, ConnectionId, Epoch, Incarnation, Place, SERVER, Seq, Shard};
use crate::journal::{Checkpoint, Item, KeptParty, Marks, Reserved};
use crate::limits;
use crate::log::SharedRecord;
use crate::protocol::v2::{AckMark, ServerMessage};
use crate::replica::private::PrivateShards;

/// Appends of one party that are not kept yet.
#[derive(Clone, Debug)]
struct Unkept {
    upto: Place,
    of: AttachmentId,
    /// Their last entries.
    heads: Vec<(Shard, Seq)>,
}

/// The authority's side of a journal.
#[derive(Clone, Debug)]
pub(super) struct Journaling {
    is_on: bool,
    items: Vec<(Place, Item)>,
    last: Place,
    marks: Marks,
    /// What promises that the items up to a place are synced.
    held: VecDeque<(Place, Output)>,
    unwritten: VecDeque<Unkept>,
    unsynced: VecDeque<Unkept>,
    /// Connections whose fresh snapshot waits.
    waiting: BTreeSet<ConnectionId>,
    /// The first numbers that this run may use, and the first that it may not.
    first: Reserved,
    reserved: Reserved,
    /// Reservations that are not synced.
    asked: VecDeque<(Place, Reserved)>,
    /// One past the highest epoch of any shard.
    next_epoch: Epoch,
    private: PrivateShards,
}

/// Every number there is.
const ALL: Reserved = Reserved {
    attachment: AttachmentId::new(u64::MAX),
    counter: u64::MAX,
    epoch: Epoch::new(u64::MAX),
};

impl Journaling {
    /// Returns the side of a session that is not kept.
    pub(super) const fn off() -> Self {
        Self {
            is_on: false,
            items: Vec::new(),
            last: Place::new(0),
            marks: Marks {
                written: Place::new(0),
                synced: Place::new(0),
            },
            held: VecDeque::new(),
            unwritten: VecDeque::new(),
            unsynced: VecDeque::new(),
            waiting: BTreeSet::new(),
            first: Reserved {
                attachment: AttachmentId::new(1),
                counter: 1,
                epoch: Epoch::new(1),
            },
            reserved: ALL,
            asked: VecDeque::new(),
            next_epoch: Epoch::new(1),
            private: PrivateShards::new(),
        }
    }

    /// Returns the side of a run that goes on behind what was kept of the one before.
    pub(super) const fn behind(last: Place, first: Reserved) -> Self {
        let mut behind = Self::off();
        behind.last = last;
        behind.first = first;
        behind.next_epoch = first.epoch;
        behind
    }

    /// Returns the first numbers that may not be used yet.
    pub(super) const fn reserved(&self) -> Reserved {
        self.reserved
    }

    /// Returns the epoch of a shard after `epoch`, if it may be used. The first of a shard that a
    /// client makes is always 1: it leads it at once, and nobody else makes one of that name.
    pub(super) fn next_epoch(&mut self, shard: Shard, epoch: Epoch) -> Option<Epoch> {
        let is_first = epoch == Epoch::default() && shard.issuer() != SERVER;
        let next = if is_first {
            epoch.next()
        } else {
            epoch.next().max(self.first.epoch)
        };
        if next >= self.reserved.epoch && !is_first {
            return None;
        }
        self.next_epoch = self.next_epoch.max(next.next());
        Some(next)
    }

    fn put(&mut self, item: Item) {
        if self.is_on {
            self.last = self.last.next();
            self.items.push((self.last, item));
        }
    }

    pub(super) fn put_entries(&mut self, records: &[SharedRecord]) {
        // The entry that makes a buffer private is journaled, so that recovery closes the buffer.
        let is_public = |record: &&SharedRecord| {
            self.private.note(record) || !self.private.contains(record.shard)
        };
        let public: Vec<SharedRecord> = records.iter().filter(is_public).cloned().collect();
        if !public.is_empty() {
            self.put(Item::Entries(public));
        }
    }

    const fn is_written(&self) -> bool {
        !self.is_on || self.last.raw() <= self.marks.written.raw()
    }

    const fn is_synced(&self) -> bool {
        !self.is_on || self.last.raw() <= self.marks.synced.raw()
    }
}

impl Authority {
    /// Begins to hand over what is to be kept. The journal begins with what this returns. Who goes
    /// on with the session of an earlier run cannot let anybody join until that is synced. A new
    /// session is gone as a whole if the daemon ends before: nobody can meet its numbers again.
    pub fn begin_journal(&mut self) -> Checkpoint {
        self.journaling.is_on = true;
        self.journaling.last = self.journaling.last.next();
        let reserved = self.next_reserved();
        let is_new = self.former_runs.is_empty();
        self.journaling.reserved = if is_new {
            reserved
        } else {
            Reserved::default()
        };
        self.journaling.asked = VecDeque::from([(self.journaling.last, reserved)]);
        self.checkpoint()
    }

    /// Returns the session as it is, to be kept in place of all items that were handed over.
    #[must_use]
    pub fn checkpoint(&self) -> Checkpoint {
        let asked = self.journaling.asked.back().map(|(_, reserved)| *reserved);
        let mut incarnations = self.former_runs.clone();
        incarnations.push(self.genesis.incarnation);
        Checkpoint {
            session: self.genesis.session,
            incarnations,
            upto: self.journaling.last,
            reserved: asked.unwrap_or(self.journaling.reserved),
            parties: self.parties.keys().map(|id| self.kept_party(*id)).collect(),
            landed: self.landing.all(),
            arrived: self.node.log().lasts().collect(),
            marks: self.node.log().marks(),
            state: self.node.state().redacted(),
        }
    }

    /// Returns the items since the last call, in order: the journal's next.
    pub fn take_items(&mut self) -> Vec<(Place, Item)> {
        core::mem::take(&mut self.journaling.items)
    }

    /// Hears how far the journal has come, and says what was held back for that.
    pub fn note_kept(&mut self, marks: Marks, out: &mut Vec<Output>) {
        let journaling = &mut self.journaling;
        journaling.marks = marks;
        let mut acks: BTreeMap<AttachmentId, BTreeMap<Shard, AckMark>> = BTreeMap::new();
        let mut tell = |unkept: &Unkept, is_synced: bool| {
            let marks = acks.entry(unkept.of).or_default();
            for (shard, seq) in &unkept.heads {
                let mark = marks.entry(*shard).or_insert_with(|| unkept_mark(*shard));
                mark.received = mark.received.max(*seq);
                mark.written = mark.written.max(*seq);
                if is_synced {
                    mark.synced = mark.synced.max(*seq);
                }
            }
        };
        while let Some(unkept) = journaling
            .unwritten
            .pop_front_if(|u| u.upto <= marks.written)
        {
            tell(&unkept, false);
            journaling.unsynced.push_back(unkept);
        }
        while let Some(unkept) = journaling.unsynced.pop_front_if(|u| u.upto <= marks.synced) {
            tell(&unkept, true);
        }
        while let Some((_, reserved)) = journaling.asked.pop_front_if(|a| a.0 <= marks.synced) {
            journaling.reserved = journaling.reserved.max(reserved);
        }
        for (of, marks) in acks {
            let party = self.parties.get(&of);
            if let Some(connection) = party.and_then(|party| party.connection) {
                let marks = marks.into_values().collect();
                out.push(Output::Send(connection, ServerMessage::Acked(marks)));
            }
        }
        while let Some((_, said)) = self.journaling.held.pop_front_if(|h| h.0 <= marks.synced) {
            out.push(said);
        }
        for connection in core::mem::take(&mut self.journaling.waiting) {
            if let Some(id) = self.attachment_of(connection) {
                self.welcome(connection, id, out);
            }
        }
    }

    /// Lets a fresh snapshot wait that would take entries from their author before they are synced:
    /// a client keeps its own beside a snapshot, but not where others appended behind them. A new
    /// process of a party waits until the counters are reserved that it may use. Returns whether it
    /// waits.
    pub(super) fn put_off(&mut self, connection: ConnectionId, id: AttachmentId) -> bool {
        let log = self.node.log();
        let is_behind = |(shard, _): &(Shard, Seq)| {
            let head = log.mark(*shard).map(|mark| mark.seq);
            head > log.last_of(*shard, id)
        };
        let unkept = self.journaling.unwritten.iter();
        let mut own = unkept
            .chain(&self.journaling.unsynced)
            .filter(|unkept| unkept.of == id)
            .flat_map(|unkept| &unkept.heads);
        let party = self.parties.get(&id);
        let is_unreserved = party.is_some_and(|party| {
            party.counter_floor > 1 && party.kept_at > self.journaling.marks.synced
        });
        let is_early = own.any(is_behind) || is_unreserved;
        if is_early {
            self.journaling.waiting.insert(connection);
        }
        is_early
    }

    /// Says what promises that everything up to now is kept, once it is.
    pub(super) fn promise(
        &mut self,
        said: impl IntoIterator<Item = Output>,
        out: &mut Vec<Output>,
    ) {
        let is_kept = self.journaling.is_synced() || canary::is_on(Canary::ToldUnsynced);
        if is_kept && self.journaling.held.is_empty() {
            return out.extend(said);
        }
        let last = self.journaling.last;
        let said = said.into_iter().map(|said| (last, said));
        self.journaling.held.extend(said);
    }

    /// Acknowledges appends, once they are written and once they are synced.
    pub(super) fn acknowledge(
        &mut self,
        (connection, of): (ConnectionId, AttachmentId),
        marks: Vec<AckMark>,
        out: &mut Vec<Output>,
    ) {
        if !self.journaling.is_on {
            return out.push(Output::Send(connection, ServerMessage::Acked(marks)));
        }
        if canary::is_on(Canary::AckedUnwritten) {
            let early = |mark: &AckMark| AckMark {
                written: mark.received,
                ..*mark
            };
            let early = marks.iter().map(early).collect();
            out.push(Output::Send(connection, ServerMessage::Acked(early)));
        }
        let heads = marks.iter().map(|mark| (mark.shard, mark.received));
        self.journaling.unwritten.push_back(Unkept {
            upto: self.journaling.last,
            of,
            heads: heads.collect(),
        });
        if self.journaling.is_written() {
            // A retry of what is written already.
            self.note_kept(self.journaling.marks, out);
        }
    }

    /// Says, ahead of a snapshot or of what a party lacks, up to where its entries arrived and how
    /// far they are kept: its tail begins behind them, also where another party has appended since,
    /// and an acknowledgement may have been lost with a connection. Where there is a journal, the
    /// first entry of all is among them; so who joins knows that it has to keep its own.
    pub(super) fn tell_arrived(
        &self,
        (connection, id): (ConnectionId, AttachmentId),
        out: &mut Vec<Output>,
    ) {
        let journaling = &self.journaling;
        let is_in = |all: &VecDeque<Unkept>, shard: Shard| {
            let mut own = all.iter().filter(|unkept| unkept.of == id);
            own.any(|unkept| unkept.heads.iter().any(|head| head.0 == shard))
        };
        let mark_of = |(shard, received): (Shard, Seq)| {
            // Nothing is, before the first checkpoint of a new session.
            let is_begun = journaling.marks.synced > Place::default();
            let is_written = is_begun && !is_in(&journaling.unwritten, shard);
            let is_synced = is_written && !is_in(&journaling.unsynced, shard);
            AckMark {
                shard,
                received,
                written: if is_written { received } else { Seq::default() },
                synced: if is_synced { received } else { Seq::default() },
            }
        };
        let lasts = self.node.log().lasts().filter(|(_, of, _)| *of == id);
        let first = journaling.is_on.then_some((Shard::Meta, Seq::new(1)));
        let lasts = lasts.map(|(shard, _, last)| (shard, last));
        let marks: Vec<AckMark> = first.into_iter().chain(lasts).map(mark_of).collect();
        if !marks.is_empty() {
            out.push(Output::Send(connection, ServerMessage::Acked(marks)));
        }
    }

    /// Keeps what is to be known of a party beside the metalog.
    pub(super) fn keep_party(&mut self, id: AttachmentId) {
        let party = self.kept_party(id);
        self.journaling.put(Item::Party(party));
        if let Some(party) = self.parties.get_mut(&id).filter(|_| self.journaling.is_on) {
            party.kept_at = self.journaling.last;
        }
    }

    fn kept_party(&self, id: AttachmentId) -> KeptParty {
        let party = &self.parties[&id];
        KeptParty {
            attachment: id,
            secret_hash: party.secret_hash,
            is_watcher: party.is_watcher,
            counter_floor: party.counter_floor,
            settings: self.settings_of(id),
        }
    }

    /// Returns the id of the next attachment.
    pub(super) fn next_attachment(&self) -> AttachmentId {
        let next = self.node.state().meta().next_attachment();
        next.max(self.journaling.first.attachment)
    }

    /// Returns whether an incarnation is this run, or one whose log this run goes on with.
    pub(super) fn was_run(&self, incarnation: Incarnation) -> bool {
        incarnation == self.genesis.incarnation || self.former_runs.contains(&incarnation)
    }

    fn used(&self) -> Reserved {
        Reserved {
            attachment: self.next_attachment(),
            counter: self.node.counter(),
            epoch: self.journaling.next_epoch,
        }
    }

    fn next_reserved(&self) -> Reserved {
        let used = self.used();
        Reserved {
            attachment: AttachmentId::new(
                used.attachment.raw() + limits::RESERVED_ATTACHMENT_COUNT,
            ),
            counter: used.counter + limits::RESERVED_COUNTER_COUNT,
            epoch: Epoch::new(used.epoch.raw() + limits::RESERVED_EPOCH_COUNT),
        }
    }

    /// Reserves further numbers once half of those that were asked for are used.
    pub(super) fn reserve(&mut self) {
        if !self.journaling.is_on {
            return;
        }
        let asked = self.journaling.asked.back().map(|(_, reserved)| *reserved);
        let asked = asked.unwrap_or(self.journaling.reserved);
        let used = self.used();
        let attachment = used.attachment.raw() + limits::RESERVED_ATTACHMENT_COUNT / 2;
        let counter = used.counter + limits::RESERVED_COUNTER_COUNT / 2;
        let epoch = used.epoch.raw() + limits::RESERVED_EPOCH_COUNT / 2;
        if attachment > asked.attachment.raw()
            || counter > asked.counter
            || epoch > asked.epoch.raw()
        {
            let next = self.next_reserved();
            self.journaling.put(Item::Reserved(next));
            self.journaling
                .asked
                .push_back((self.journaling.last, next));
        }
    }
}

/// Returns the mark of a shard of which nothing is kept.
fn unkept_mark(shard: Shard) -> AckMark {
    AckMark {
        shard,
        received: Seq::default(),
        written: Seq::default(),
        synced: Seq::default(),
    }
}
