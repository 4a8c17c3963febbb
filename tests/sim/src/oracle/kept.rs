//! The disk: what is promised to be kept is there, and what may be used once is reserved.
//!
//! It reads what is handed to the journal, how far the disk has come, and what the daemon says.

use std::collections::BTreeMap;

use apex_core::ids::{AttachmentId, Epoch, Place, ProposalId, SERVER, Shard};
use apex_core::journal::{Checkpoint, Item, Marks, Reserved};
use apex_core::log::Record;
use apex_core::model::entry::{MetaOp, Op};
use apex_core::protocol::ServerMessage;

use super::failure::{Failure, hold};

const PROMISED: &str = "what is promised is on the disk (6)";
const RESERVED: &str = "a number is reserved before its use";
const CUT: &str = "a checkpoint is what its items come to";

/// Where the logs stand, by shard.
pub(crate) type Heads = BTreeMap<Shard, u64>;

/// The books.
#[derive(Debug, Default)]
pub(crate) struct Disk {
    /// Whether there is a journal.
    is_there: bool,
    /// What was handed over, and what each of it leads the logs to.
    items: Vec<(Place, Vec<(Shard, u64)>)>,
    /// Where the logs stand behind all of it, behind what is written, and what is synced.
    heads: Heads,
    written: Heads,
    synced: Heads,
    /// How many of the items are in `written`, and in `synced`.
    written_count: usize,
    synced_count: usize,
    /// Where the last entries of proposals went.
    landed: BTreeMap<(AttachmentId, ProposalId), Place>,
    marks: Marks,
    /// Reservations, and up to which numbers may be used.
    asked: Vec<(Place, Reserved)>,
    reserved: Reserved,
}

impl Disk {
    /// A run of the daemon begins with a checkpoint: what it found, and what it made of it.
    pub(crate) fn begin(&mut self, checkpoint: &Checkpoint) {
        if !self.is_there {
            // A new session: nobody can meet its numbers again if it goes before this is kept.
            self.reserved = checkpoint.reserved;
        }
        self.is_there = true;
        let marks = checkpoint.marks.iter();
        let marks = marks.map(|mark| (mark.shard, mark.seq.raw())).collect();
        self.items.push((checkpoint.upto, marks));
        self.heads = self.heads_at(checkpoint.upto);
    }

    /// A run of the daemon ended, and the items up to a place are there: all that it was told to be
    /// written, or after a loss of power synced.
    pub(crate) fn end(&mut self, upto: Place, is_power: bool) -> Result<(), Failure> {
        let Marks { written, synced } = self.marks;
        let promised = if is_power { synced } else { written };
        self.items.retain(|(place, _)| *place <= upto);
        self.landed.retain(|_, place| *place <= upto);
        self.asked.retain(|(place, _)| *place <= upto);
        self.heads = self.heads_at(upto);
        (self.written, self.synced) = (Heads::new(), Heads::new());
        (self.written_count, self.synced_count) = (0, 0);
        let synced = if is_power { upto } else { synced.min(upto) };
        let written = upto;
        self.mark(Marks { written, synced });
        hold(promised <= upto, PROMISED, || {
            format!("the items up to {promised} were promised, those up to {upto} are there")
        })
    }

    /// A checkpoint is handed over, in place of all items before it.
    pub(crate) fn checkpoint(&mut self, checkpoint: &Checkpoint) -> Result<(), Failure> {
        self.asked.push((checkpoint.upto, checkpoint.reserved));
        for mark in &checkpoint.marks {
            let (shard, seq) = (mark.shard, mark.seq.raw());
            let head = self.heads.get(&shard).copied().unwrap_or_default();
            hold(seq == head, CUT, || {
                format!("{shard} stands at {seq}, and its items come to {head}")
            })?;
        }
        Ok(())
    }

    /// An item is handed over.
    pub(crate) fn put(&mut self, place: Place, item: &Item) -> Result<(), Failure> {
        let mut heads = Vec::new();
        match item {
            Item::Entries(records) => {
                for record in records {
                    let seq = record.entry.seq.raw();
                    heads.push((record.shard, seq));
                    self.heads.insert(record.shard, seq);
                    if let Some(origin) = record.entry.origin {
                        self.landed.insert((origin.author, origin.id), place);
                    }
                    self.check_numbers(record)?;
                }
            }
            Item::Reserved(more) => self.asked.push((place, *more)),
            Item::Party(_) => {}
        }
        self.items.push((place, heads));
        Ok(())
    }

    fn check_numbers(&self, record: &Record) -> Result<(), Failure> {
        let Op::Meta(op) = &record.entry.op else {
            return Ok(());
        };
        let told = || format!("{op:?}, and {:?} is on the disk", self.reserved);
        match op {
            MetaOp::Attach { id, .. } => hold(*id < self.reserved.attachment, RESERVED, told),
            MetaOp::LeaseGrant { shard, epoch, .. } | MetaOp::LeaseReclaim { shard, epoch, .. } => {
                // Who makes a shard leads it at once, and nobody else makes one of that name.
                let is_first = *epoch == Epoch::new(1) && shard.issuer() != SERVER;
                hold(is_first || *epoch < self.reserved.epoch, RESERVED, told)
            }
            _ => Ok(()),
        }
    }

    /// The disk has come that far.
    pub(crate) fn mark(&mut self, marks: Marks) {
        self.marks = marks;
        let items = self.items.iter();
        for (_, heads) in items
            .skip(self.written_count)
            .take_while(|item| item.0 <= marks.written)
        {
            self.written.extend(heads.iter().copied());
            self.written_count += 1;
        }
        let items = self.items.iter();
        for (_, heads) in items
            .skip(self.synced_count)
            .take_while(|item| item.0 <= marks.synced)
        {
            self.synced.extend(heads.iter().copied());
            self.synced_count += 1;
        }
        let reserved = self.asked.iter().filter(|asked| asked.0 <= marks.synced);
        self.reserved = reserved.fold(self.reserved, |reserved, (_, more)| reserved.max(*more));
        self.asked.retain(|asked| asked.0 > marks.synced);
    }

    /// Returns where the logs stand behind the items up to a place.
    pub(crate) fn heads_at(&self, place: Place) -> Heads {
        let items = self.items.iter().take_while(|item| item.0 <= place);
        items.flat_map(|(_, heads)| heads.iter().copied()).collect()
    }

    /// The daemon says something to a party.
    pub(crate) fn tell(
        &self,
        to: Option<AttachmentId>,
        message: &ServerMessage,
    ) -> Result<(), Failure> {
        match message {
            _ if !self.is_there => Ok(()),
            ServerMessage::Acked(marks) => {
                let head = |heads: &Heads, shard| heads.get(&shard).copied().unwrap_or_default();
                for mark in marks {
                    let shard = mark.shard;
                    let (written, synced) = (head(&self.written, shard), head(&self.synced, shard));
                    let is_kept = mark.written.raw() <= written && mark.synced.raw() <= synced;
                    hold(is_kept, PROMISED, || {
                        format!("{mark:?}, and {written} is written, {synced} synced")
                    })?;
                }
                Ok(())
            }
            ServerMessage::ProposeResult { id, outcome: Ok(_) } => {
                let place = to.and_then(|author| self.landed.get(&(author, *id)).copied());
                let place = place.unwrap_or_default();
                let synced = self.marks.synced;
                hold(place <= synced, PROMISED, || {
                    format!("{id} is told to be in, at {place} of {synced}")
                })
            }
            _ => Ok(()),
        }
    }
}
