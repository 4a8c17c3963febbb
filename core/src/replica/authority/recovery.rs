//! An authority that goes on where another run of it was ended: by a kill, or by a loss of power.
//!
//! 1. What was kept is replayed; an entry that is not what was handed over is a typed error.
//! 2. Every shard gets a fence above all that were reserved: what a party appended that was lost
//!    comes again under the new one or not at all.
//! 3. Who can prove who it is may come back within its grace, and a UI goes on leading what it led.
//!    Leases of tools, whose time nobody measured, go to the UI that leads, as do texts that were
//!    about to change hands. Processes are gone.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;
use core::fmt;

use super::attaching::grace_ms;
use super::journaling::Journaling;
use super::{Authority, Genesis, Party};
use crate::canary::{self, Canary};
use crate::ids::{
    AttachmentId, Epoch, Incarnation, Millis, Place, SERVER, SecretHash, Seq, SessionId, Shard,
    TermId,
};
use crate::journal::{Checkpoint, Item, Kept, KeptParty, Reserved};
use crate::limits;
use crate::log::Record;
use crate::model::entry::{AttachmentKind, MetaOp, Origin};
use crate::model::meta::Lease;
use crate::replica::node::{Node, NodeError};

/// The exit code of a process that was left behind: as if it had been killed.
const LOST_PROCESS_CODE: i32 = 128 + 9;
/// The hash of no secret.
const NO_SECRET: SecretHash = SecretHash(uuid::Uuid::nil());

/// Why what a journal gave back is no session.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RecoverError {
    /// An item is missing: this one came where the one after `Place` must follow.
    Gap(Place),
    /// An entry in an item does not apply.
    Entry(Place, NodeError),
    /// An entry in an item is not the one that was handed over: its chain hash is another one.
    Chain(Place, Shard, Seq),
    /// The checkpoint has no run of an authority.
    NoRun,
}

impl fmt::Display for RecoverError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Gap(place) => write!(f, "journal record {place} is out of sequence"),
            Self::Entry(place, error) => write!(f, "journal record {place}: {error}"),
            Self::Chain(place, shard, seq) => write!(
                f,
                "journal record {place}: chain hash mismatch at entry {seq} of {shard}"
            ),
            Self::NoRun => f.write_str("the checkpoint does not identify a run of the session"),
        }
    }
}

impl core::error::Error for RecoverError {}

/// What a replay comes to.
struct Replayed {
    node: Node,
    last: Place,
    reserved: Reserved,
    parties: BTreeMap<AttachmentId, KeptParty>,
    landed: Vec<(Origin, Shard)>,
}

impl Authority {
    /// Returns the authority of a session that was kept, in a new run; `incarnation` is fresh and
    /// random. Before anybody joins, [`Self::begin_journal`] is called and its checkpoint synced.
    ///
    /// # Errors
    /// What was kept is damaged; nothing is guessed.
    pub fn recover(
        kept: Kept,
        incarnation: Incarnation,
        now: Millis,
    ) -> Result<Self, RecoverError> {
        Self::recover_as(kept, incarnation, now, false)
    }

    /// Like [`Self::recover`], but leaves terminals running. The caller must record the exit of
    /// each one that it cannot adopt.
    ///
    /// # Errors
    /// As [`Self::recover`].
    pub fn recover_with_terminals(
        kept: Kept,
        incarnation: Incarnation,
        now: Millis,
    ) -> Result<Self, RecoverError> {
        Self::recover_as(kept, incarnation, now, true)
    }

    fn recover_as(
        kept: Kept,
        incarnation: Incarnation,
        now: Millis,
        keeps_terminals: bool,
    ) -> Result<Self, RecoverError> {
        let Kept {
            checkpoint,
            mut items,
        } = kept;
        if canary::is_on(Canary::KeptDropped) {
            items.pop();
        }
        let mut former = checkpoint.incarnations.clone();
        if former.is_empty() {
            return Err(RecoverError::NoRun);
        }
        let surplus = former.len().saturating_sub(limits::INCARNATION_COUNT_MAX);
        former.drain(..surplus);
        let session = checkpoint.session;
        let replayed = replay(checkpoint, items)?;
        let meta = replayed.node.state().meta();
        let genesis = Genesis {
            session,
            incarnation,
            label: meta.label.clone(),
            limits: meta.limits,
        };
        let mut authority = Self::with(replayed.node, genesis);
        authority.former_runs = former;
        for (Origin { author, id }, shard) in replayed.landed {
            if authority.node.is_attached(author) {
                authority.landing.land((author, id), shard);
            }
        }
        authority.journaling = Journaling::behind(replayed.last, replayed.reserved);
        authority.close_private();
        authority.take_up(now, &replayed.parties);
        authority.fence_all(replayed.reserved.epoch);
        authority.end_processes(keeps_terminals);
        if !keeps_terminals {
            authority.node.end_terms(LOST_PROCESS_CODE);
        }
        let touched = authority.node.state().buffers().map(|(id, _)| id).collect();
        authority.node.touched = touched;
        // Tags are refreshed; nobody follows yet, and who joins has all up to here.
        authority.publish(&mut Vec::new());
        let marks = authority.node.log().marks().into_iter();
        authority.published = marks.map(|mark| (mark.shard, mark.seq)).collect();
        Ok(authority)
    }

    /// Returns the authority of a copy of a session that was kept, under an identity of its own.
    /// Who was there has left, with all that goes then: nobody comes back to a copy. The metalog
    /// still names the session in which it began.
    ///
    /// # Errors
    /// As [`Self::recover`].
    pub fn recover_copy(
        mut kept: Kept,
        (session, incarnation): (SessionId, Incarnation),
        now: Millis,
    ) -> Result<Self, RecoverError> {
        kept.checkpoint.session = session;
        let mut authority = Self::recover(kept, incarnation, now)?;
        authority.detach_all(now);
        Ok(authority)
    }

    /// Detaches every client of a session that was just recovered, so that none can resume.
    pub fn detach_all(&mut self, now: Millis) {
        self.former_runs.clear();
        let parties: Vec<AttachmentId> = self.parties.keys().copied().collect();
        for party in parties {
            self.detach(now, party);
        }
        // Nobody follows yet.
        self.settle(now, &mut Vec::new());
    }

    /// Lets those come back who were there; who cannot prove who it is has left.
    fn take_up(&mut self, now: Millis, kept: &BTreeMap<AttachmentId, KeptParty>) {
        let attached: Vec<(AttachmentId, AttachmentKind)> = {
            let attachments = &self.node.state().meta().attachments;
            attachments
                .iter()
                .map(|(id, party)| (*id, party.kind))
                .collect()
        };
        for (id, kind) in &attached {
            let kept = kept.get(id);
            let party = Party {
                kind: *kind,
                is_follower: false,
                is_watcher: kept.is_some_and(|kept| kept.is_watcher),
                secret_hash: kept.map_or(NO_SECRET, |kept| kept.secret_hash),
                connection: None,
                grace_end: Some(now.after(grace_ms(*kind))),
                lease_ms: None,
                counter_floor: kept.map_or(1, |kept| kept.counter_floor),
                kept_at: Place::default(),
            };
            self.parties.insert(*id, party);
            let settings = kept.map(|kept| kept.settings.clone()).unwrap_or_default();
            let owned = settings.into_iter().map(|(key, value)| (key, (*id, value)));
            self.owned_settings.extend(owned);
        }
        let lease = self.node.log().lease(Shard::Layout).unwrap_or_default();
        let leads = |id: &AttachmentId| {
            let party = self.parties.get(id).filter(|_| kept.contains_key(id));
            party.is_some_and(Party::may_be_chief)
        };
        let mut leaders = lease.pending.into_iter().chain([lease.holder]);
        self.chief = leaders.find(leads);
        for (id, _) in attached {
            if !kept.contains_key(&id) {
                self.detach(now, id);
            }
        }
    }

    /// Returns the UI that asked for a lease and had not got it: the holder, whose connection ended
    /// with the daemon, does not keep it waiting.
    fn asking_ui(&self, lease: Lease) -> Option<AttachmentId> {
        let is_ui = |id: &AttachmentId| {
            let party = self.parties.get(id);
            party.is_some_and(|party| party.kind == AttachmentKind::Ui)
        };
        lease.pending.filter(is_ui)
    }

    /// Gives every shard that can be leased a new fence, at the entry where it stands.
    fn fence_all(&mut self, epoch: Epoch) {
        let shards: Vec<Shard> = self
            .node
            .state()
            .meta()
            .leases()
            .filter(|(shard, lease)| !shard.is_pinned() && lease.epoch < epoch)
            .filter(|_| !canary::is_on(Canary::FencesKept))
            .map(|(shard, _)| shard)
            .collect();
        for shard in shards {
            let lease = self.node.log().lease(shard).unwrap_or_default();
            let party = self.parties.get(&lease.holder);
            let is_ui = party.is_some_and(|party| party.kind == AttachmentKind::Ui);
            if is_ui && lease.released.is_none() && self.asking_ui(lease).is_none() {
                self.grant(shard, lease.holder);
            } else if let Some(chief) = self.chief {
                self.grant(shard, chief);
            } else {
                self.reclaim(shard);
                // Who asked the run before did not ask this one.
                self.refuse_waiting(shard);
            }
        }
    }

    fn end_processes(&mut self, keeps_terminals: bool) {
        let state = self.node.state();
        let processes = state.meta().processes.keys();
        let ended: Vec<MetaOp> = processes
            .filter(|id| !keeps_terminals || state.term(TermId::new(id.raw())).is_none())
            .map(|process| MetaOp::ProcExit {
                process: *process,
                code: LOST_PROCESS_CODE,
            })
            .collect();
        for op in ended {
            let noted = self.node.append_meta(op);
            debug_assert!(noted.is_ok(), "the end of a process always applies");
        }
    }
}

/// Replays what was kept: the node is SERVER's, and leads the pinned shards under a new fence.
fn replay(checkpoint: Checkpoint, items: Vec<(Place, Item)>) -> Result<Replayed, RecoverError> {
    let mut node = Node::mirror(SERVER, checkpoint.state, &checkpoint.marks, 1);
    for (shard, party, seq) in checkpoint.arrived {
        node.log.note_last(shard, party, seq);
    }
    let mut last = checkpoint.upto;
    let mut reserved = checkpoint.reserved;
    let mut landed = checkpoint.landed;
    let parties = checkpoint.parties.into_iter();
    let mut parties: BTreeMap<AttachmentId, KeptParty> =
        parties.map(|party| (party.attachment, party)).collect();
    for (place, item) in items {
        if place != last.next() {
            return Err(RecoverError::Gap(place));
        }
        last = place;
        match item {
            Item::Entries(records) => {
                for record in &records {
                    replay_one(&mut node, place, record)?;
                    landed.extend(record.entry.origin.map(|origin| (origin, record.shard)));
                }
            }
            Item::Party(party) => {
                parties.insert(party.attachment, party);
            }
            Item::Reserved(more) => reserved = reserved.max(more),
        }
    }
    if canary::is_on(Canary::IdsForgotten) {
        reserved.attachment = AttachmentId::default();
    }
    if canary::is_on(Canary::EpochsForgotten) {
        let epochs = node.state.meta().leases().map(|(_, lease)| lease.epoch);
        reserved.epoch = epochs.max().unwrap_or_default().next();
    }
    node.begin_run(reserved.counter, reserved.epoch);
    Ok(Replayed {
        node,
        last,
        reserved,
        parties,
        landed,
    })
}

/// Replays one record; one that the checkpoint has already is passed over.
pub(in crate::replica) fn replay_one(
    node: &mut Node,
    place: Place,
    record: &Record,
) -> Result<(), RecoverError> {
    let (shard, seq) = (record.shard, record.entry.seq);
    let in_item = |error| RecoverError::Entry(place, error);
    let unknown = NodeError::Log(crate::log::LogError::UnknownShard(shard));
    node.state()
        .applied(shard)
        .ok_or_else(|| in_item(unknown))?;
    let followed = node.follow(shard, &record.bytes).map_err(in_item)?;
    let Some(followed) = followed else {
        return Ok(());
    };
    if followed.chain != record.chain {
        return Err(RecoverError::Chain(place, shard, seq));
    }
    node.log.note_last(shard, followed.entry.attachment, seq);
    Ok(())
}
