//! The logs of one session in memory, either the daemon's (the authority) or a client's (a mirror).
//!
//! The authority appends to the metalog, owns the leases and rejects entries from old epochs. A
//! mirror may run ahead of it in the shards that its node leads. A mirror never appends to the
//! metalog: it reports the shards that its node creates or deletes, and learns leases by replay.

use alloc::collections::{BTreeMap, BTreeSet, VecDeque};
use alloc::vec::Vec;

use crate::bytes::Bytes;
use crate::canary::{self, Canary};
use crate::ids::{AttachmentId, Epoch, SERVER, Seq, Shard};
use crate::limits;
use crate::model::entry::{ChainHash, Entry, MetaOp, Op, Origin};
use crate::model::meta::{Lease, Meta};
use crate::model::mru::MruMap;
use crate::stored::Mark;

/// An entry with its bytes and the chain hash after it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Record {
    /// The shard that the entry belongs to.
    pub shard: Shard,
    /// The decoded entry.
    pub entry: Entry,
    /// Its bytes, encoded once.
    pub bytes: Bytes,
    /// The chain hash after it.
    pub chain: ChainHash,
}

/// A record that the log, connections and tools share.
pub type SharedRecord = triomphe::Arc<Record>;

/// Whether a log is the daemon's or a client's.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    /// The definitive log, which checks leases and epochs.
    Authority,
    /// A copy, which may run ahead of the authority.
    Mirror,
}

/// A change in a mirror that its client must report to the daemon.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MirrorNotice {
    /// The node created a shard.
    Created(Shard),
    /// The node deleted a shard.
    Deleted(Shard),
}

/// The reason why an entry cannot be appended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum LogError {
    /// No such shard.
    #[error("no shard {0}")]
    UnknownShard(Shard),
    /// A shard with this id already exists.
    #[error("shard {0} already exists")]
    ShardExists(Shard),
    /// Another attachment holds the lease, or it has been released.
    #[error("{shard} is led by client {holder}")]
    NotLeader {
        /// The entry's shard.
        shard: Shard,
        /// The holder of its lease.
        holder: AttachmentId,
    },
    /// The entry's epoch is not the current one.
    #[error("fenced: {shard} is at epoch {current}, but the append has epoch {found}")]
    Fenced {
        /// The entry's shard.
        shard: Shard,
        /// The shard's epoch.
        current: Epoch,
        /// The entry's epoch.
        found: Epoch,
    },
    /// The entry is out of sequence.
    #[error("received entry {found} of {shard}, expected entry {expected}")]
    WrongSeq {
        /// The entry's shard.
        shard: Shard,
        /// The shard's next sequence number.
        expected: Seq,
        /// The entry's sequence number.
        found: Seq,
    },
    /// The operation is for another kind of shard.
    #[error("the operation is not valid for {0}")]
    DoesNotFit(Shard),
}

/// One shard's log.
#[derive(Clone, Debug)]
struct ShardLog {
    lease: Lease,
    /// The last entry before the lease was granted. The holder continues after it.
    granted: Seq,
    /// The entry before the first retained one.
    base: Seq,
    base_chain: ChainHash,
    records: VecDeque<SharedRecord>,
    /// The encoded size of `records`, in bytes.
    len: usize,
    /// The chain hashes of other leaders' entries just before `base`, oldest first. A mirror
    /// retains them because the authority may lose those entries in a crash.
    passed: VecDeque<ChainHash>,
    /// Each current attachment's last entry, retained or not, with the newest last. Only the
    /// authority tracks this.
    last: Vec<(AttachmentId, Seq)>,
}

impl ShardLog {
    const fn new(lease: Lease, base: Seq, base_chain: ChainHash) -> Self {
        Self {
            lease,
            granted: Seq::new(0),
            base,
            base_chain,
            records: VecDeque::new(),
            len: 0,
            passed: VecDeque::new(),
            last: Vec::new(),
        }
    }

    /// Returns whether an attachment may append now. A mirror can receive a grant before the
    /// entries that precede it.
    fn is_held_by(&self, attachment: AttachmentId) -> bool {
        let Lease {
            holder, released, ..
        } = self.lease;
        // `base` is usually past the grant, which saves reading the last record.
        let is_reached = self.base >= self.granted || self.head() >= self.granted;
        holder == attachment && released.is_none() && is_reached
    }

    /// Records an attachment's last entry. Usually it also appended the previous one.
    #[inline]
    fn note_last(&mut self, attachment: AttachmentId, seq: Seq) {
        if let Some((newest, last)) = self.last.last_mut()
            && *newest == attachment
        {
            *last = seq;
            return;
        }
        self.last.retain(|(of, _)| *of != attachment);
        self.last.push((attachment, seq));
    }

    fn head(&self) -> Seq {
        self.records
            .back()
            .map_or(self.base, |record| record.entry.seq)
    }

    fn chain(&self) -> ChainHash {
        self.records
            .back()
            .map_or(self.base_chain, |record| record.chain)
    }

    fn drop_first(&mut self) {
        if let Some(record) = self.records.pop_front() {
            (self.base, self.base_chain) = (record.entry.seq, record.chain);
            self.len -= record.bytes.len();
        }
    }

    fn chain_at(&self, seq: Seq) -> Option<ChainHash> {
        if seq == self.base {
            return Some(self.base_chain);
        }
        let passed = seq.raw().checked_sub(self.base.raw() + 1)?;
        let record = self.records.get(usize::try_from(passed).ok()?)?;
        Some(record.chain)
    }
}

/// The logs of one session.
#[derive(Clone, Debug)]
pub struct Log {
    role: Role,
    /// The epoch of the shards that the daemon always leads. Every restart raises it.
    pinned: Epoch,
    shards: MruMap<Shard, ShardLog>,
    notices: Vec<MirrorNotice>,
    /// The logs of the shards that this mirror has deleted, to detect whether the authority has
    /// accepted other entries for them.
    ended: BTreeMap<Shard, ShardLog>,
    /// Includes every shard that has records.
    occupied: BTreeSet<Shard>,
}

impl Log {
    /// Returns the empty logs of a new session.
    #[must_use]
    pub fn authority() -> Self {
        let meta = ShardLog::new(Lease::default(), Seq::default(), ChainHash::default());
        Self {
            role: Role::Authority,
            pinned: Epoch::default(),
            shards: MruMap::from_iter([(Shard::Meta, meta)]),
            notices: Vec::new(),
            ended: BTreeMap::new(),
            occupied: BTreeSet::new(),
        }
    }

    /// Returns a mirror that continues from these marks, with the leases in `meta`.
    #[must_use]
    pub fn mirror(meta: &Meta, marks: &[Mark]) -> Self {
        let shard_log = |mark: &Mark| {
            let lease = meta.lease(mark.shard).unwrap_or_default();
            (mark.shard, ShardLog::new(lease, mark.seq, mark.chain))
        };
        Self {
            role: Role::Mirror,
            pinned: Epoch::default(),
            shards: marks.iter().map(shard_log).collect(),
            notices: Vec::new(),
            ended: BTreeMap::new(),
            occupied: BTreeSet::new(),
        }
    }

    /// Turns a mirror that has replayed the journal into the authority. `pinned` is the new epoch
    /// of the shards that the daemon always leads.
    pub(crate) fn become_authority(&mut self, pinned: Epoch) {
        (self.role, self.pinned) = (Role::Authority, pinned);
        let shards: Vec<Shard> = self.shards().filter(|shard| shard.is_pinned()).collect();
        for shard in shards {
            self.set_lease(shard, |lease| lease.epoch = pinned);
        }
    }

    /// Copies a shard's earlier records from `old`, if this log has none and `old` passes through
    /// its starting point. Returns whether it did.
    pub(crate) fn keep_records(&mut self, shard: Shard, old: &Self) -> bool {
        let Some(log) = self.shards.get_mut(&shard) else {
            return false;
        };
        let Some(before) = old.shards.get(&shard).filter(|_| log.records.is_empty()) else {
            return false;
        };
        if log.base < before.base || old.chain_at(shard, log.base) != Some(log.base_chain) {
            return false;
        }
        let is_within = |record: &&SharedRecord| record.entry.seq <= log.base;
        log.records = before
            .records
            .iter()
            .take_while(is_within)
            .cloned()
            .collect();
        log.len = log.records.iter().map(|record| record.bytes.len()).sum();
        (log.base, log.base_chain) = (before.base, before.base_chain);
        self.occupied.insert(shard);
        true
    }

    /// Returns whether this is the authority or a mirror.
    #[must_use]
    pub const fn role(&self) -> Role {
        self.role
    }

    /// Returns a shard's lease.
    #[must_use]
    pub fn lease(&self, shard: Shard) -> Option<Lease> {
        self.shards.get(&shard).map(|log| log.lease)
    }

    /// Returns a shard's epoch, or 0 for an unknown shard.
    #[must_use]
    pub fn epoch(&self, shard: Shard) -> Epoch {
        self.lease(shard).unwrap_or_default().epoch
    }

    /// Returns whether an attachment may append to a shard now.
    #[must_use]
    pub(crate) fn is_held_by(&self, shard: Shard, attachment: AttachmentId) -> bool {
        let log = self.shards.get(&shard);
        log.is_some_and(|log| log.is_held_by(attachment))
    }

    /// Returns the shards that an attachment may append to.
    pub fn held_by(&self, attachment: AttachmentId) -> impl Iterator<Item = (Shard, Epoch)> + '_ {
        self.shards
            .iter()
            .filter(move |(_, log)| log.is_held_by(attachment))
            .map(|(shard, log)| (*shard, log.lease.epoch))
    }

    /// Returns the leases, except those that an attachment can use and has not itself requested.
    pub(crate) fn leases_lacked_by(
        &self,
        id: AttachmentId,
    ) -> impl Iterator<Item = (Shard, Lease)> + '_ {
        self.shards
            .iter()
            .filter(move |(_, log)| !log.is_held_by(id) || log.lease.pending == Some(id))
            .map(|(shard, log)| (*shard, log.lease))
    }

    /// Returns the shards, Meta first.
    pub fn shards(&self) -> impl Iterator<Item = Shard> + '_ {
        self.shards.keys().copied()
    }

    /// Returns the head of a shard's log.
    #[must_use]
    pub fn mark(&self, shard: Shard) -> Option<Mark> {
        let log = self.shards.get(&shard)?;
        Some(Mark {
            shard,
            seq: log.head(),
            chain: log.chain(),
        })
    }

    /// Returns the head of every log, Meta first.
    #[must_use]
    pub fn marks(&self) -> Vec<Mark> {
        self.shards
            .keys()
            .filter_map(|shard| self.mark(*shard))
            .collect()
    }

    /// Returns the position before each log's first retained entry, Meta first. A mirror retains
    /// the entries that the authority has not acknowledged.
    #[must_use]
    pub fn bases(&self) -> Vec<Mark> {
        let base = |(shard, log): (&Shard, &ShardLog)| Mark {
            shard: *shard,
            seq: log.base,
            chain: log.base_chain,
        };
        self.shards.iter().map(base).collect()
    }

    /// Returns a shard's first retained entry, or one past the head if there is none.
    #[must_use]
    pub fn floor(&self, shard: Shard) -> Option<Seq> {
        self.shards.get(&shard).map(|log| log.base.next())
    }

    /// Returns the chain hash after entry `seq`, or `None` if it was dropped or has not arrived.
    #[must_use]
    pub(crate) fn chain_at(&self, shard: Shard, seq: Seq) -> Option<ChainHash> {
        self.shards.get(&shard)?.chain_at(seq)
    }

    /// Returns whether a mark matches an entry that this mirror has recently followed and dropped.
    #[must_use]
    pub fn has_passed(&self, mark: &Mark) -> bool {
        let chain_at = |log: &ShardLog| {
            let before = log.base.raw().checked_sub(mark.seq.raw())?;
            let index = log
                .passed
                .len()
                .checked_sub(usize::try_from(before).ok()?)?;
            log.passed.get(index).copied()
        };
        let chain = self.shards.get(&mark.shard).and_then(chain_at);
        chain == Some(mark.chain)
    }

    /// Returns the shards that may have retained entries. A client has few of them.
    pub fn occupied_shards(&self) -> impl Iterator<Item = Shard> + '_ {
        self.occupied.iter().copied()
    }

    /// Returns the retained entries of a shard after `after`, in order.
    pub fn after(&self, shard: Shard, after: Seq) -> impl Iterator<Item = &SharedRecord> {
        let log = self.shards.get(&shard);
        let passed = log.map_or(0, |log| after.raw().saturating_sub(log.base.raw()));
        let passed = usize::try_from(passed).unwrap_or(usize::MAX);
        log.into_iter()
            .flat_map(move |log| log.records.iter().skip(passed))
    }

    /// Returns a current attachment's last entry in a shard.
    #[must_use]
    pub fn last_of(&self, shard: Shard, attachment: AttachmentId) -> Option<Seq> {
        let mut last = self.shards.get(&shard)?.last.iter();
        let own = last.find(|(of, _)| *of == attachment);
        own.map(|(_, seq)| *seq)
    }

    /// Returns every current attachment's last entry in each shard.
    pub(crate) fn lasts(&self) -> impl Iterator<Item = (Shard, AttachmentId, Seq)> + '_ {
        self.shards.iter().flat_map(|(shard, log)| {
            let last = log.last.iter();
            last.map(|(of, seq)| (*shard, *of, *seq))
        })
    }

    /// Records an attachment's last entry in a shard, which need not be retained.
    pub(crate) fn note_last(&mut self, shard: Shard, attachment: AttachmentId, seq: Seq) {
        if let Some(log) = self.shards.get_mut(&shard) {
            log.note_last(attachment, seq);
        }
    }

    /// Builds and encodes the leader's next record. [`Self::push`] then appends it.
    ///
    /// # Errors
    /// The attachment does not hold the lease, or the operation is for another kind of shard.
    #[inline]
    pub(crate) fn next(
        &self,
        shard: Shard,
        attachment: AttachmentId,
        origin: Option<Origin>,
        op: Op,
    ) -> Result<SharedRecord, LogError> {
        let log = self
            .shards
            .get(&shard)
            .ok_or(LogError::UnknownShard(shard))?;
        if !log.is_held_by(attachment) || (shard == Shard::Meta && self.role == Role::Mirror) {
            return Err(LogError::NotLeader {
                shard,
                holder: log.lease.holder,
            });
        }
        if !op.fits(shard) {
            return Err(LogError::DoesNotFit(shard));
        }
        let entry = Entry {
            seq: log.head().next(),
            attachment,
            epoch: log.lease.epoch,
            origin,
            op,
        };
        let bytes = crate::stored::encode_entry(&entry);
        let chain = log.chain().extend(&bytes);
        Ok(SharedRecord::new(Record {
            shard,
            entry,
            bytes,
            chain,
        }))
    }

    /// Builds the next record from another leader's entry and its original bytes. [`Self::push`]
    /// then appends it.
    ///
    /// # Errors
    /// As [`Self::check`].
    pub(crate) fn next_of(
        &self,
        shard: Shard,
        entry: Entry,
        bytes: Bytes,
    ) -> Result<SharedRecord, LogError> {
        self.check(shard, &entry, 0)?;
        let log = self.shards.get(&shard);
        let chain = log
            .ok_or(LogError::UnknownShard(shard))?
            .chain()
            .extend(&bytes);
        Ok(SharedRecord::new(Record {
            shard,
            entry,
            bytes,
            chain,
        }))
    }

    /// Appends the next record of a shard.
    ///
    /// # Panics
    /// If the shard does not exist.
    #[inline]
    pub(crate) fn push(&mut self, record: SharedRecord) -> &SharedRecord {
        let log = self.shards.get_mut(&record.shard);
        let log = log.expect("a record is made for a shard that is there");
        if self.role == Role::Authority {
            log.note_last(record.entry.attachment, record.entry.seq);
        }
        if log.records.is_empty() {
            self.occupied.insert(record.shard);
        }
        log.len += record.bytes.len();
        log.records.push_back(record);
        log.records.back().expect("it was appended just now")
    }

    /// Checks another leader's entry. `ahead` counts the earlier entries of the shard that have
    /// been checked but not yet appended.
    ///
    /// # Errors
    /// The entry has the wrong epoch, leader, sequence number or kind of operation.
    pub fn check(&self, shard: Shard, entry: &Entry, ahead: u64) -> Result<(), LogError> {
        let log = self
            .shards
            .get(&shard)
            .ok_or(LogError::UnknownShard(shard))?;
        if self.role == Role::Authority {
            if entry.epoch != log.lease.epoch && !canary::is_on(Canary::EpochNotCompared) {
                let (current, found) = (log.lease.epoch, entry.epoch);
                return Err(LogError::Fenced {
                    shard,
                    current,
                    found,
                });
            }
            if !log.is_held_by(entry.attachment) {
                return Err(LogError::NotLeader {
                    shard,
                    holder: log.lease.holder,
                });
            }
        }
        let expected = Seq::new(log.head().raw() + ahead + 1);
        if entry.seq != expected {
            return Err(LogError::WrongSeq {
                shard,
                expected,
                found: entry.seq,
            });
        }
        if entry.op.fits(shard) {
            Ok(())
        } else {
            Err(LogError::DoesNotFit(shard))
        }
    }

    /// Removes a shard's last record, for a rollback.
    pub fn take_back(&mut self, shard: Shard) -> Option<SharedRecord> {
        let log = self.shards.get_mut(&shard)?;
        let taken = log.records.pop_back()?;
        log.len -= taken.bytes.len();
        if self.role == Role::Authority {
            log.note_last(taken.entry.attachment, log.head());
        }
        Some(taken)
    }

    /// Rolls back the creation of a shard that has not been reported yet.
    pub(crate) fn uncreate_shard(&mut self, shard: Shard) {
        self.shards.remove(&shard);
        self.occupied.remove(&shard);
        self.notices
            .retain(|notice| *notice != MirrorNotice::Created(shard));
    }

    /// Updates the shards and leases for a metalog entry.
    pub(crate) fn note_meta(&mut self, op: &MetaOp) {
        match op {
            MetaOp::ShardNew(shard) => {
                let epoch = if shard.is_pinned() {
                    self.pinned
                } else {
                    Epoch::default()
                };
                let lease = Lease {
                    epoch,
                    ..Lease::default()
                };
                let new = || ShardLog::new(lease, Seq::default(), ChainHash::default());
                self.shards.get_or_insert_with(*shard, new);
            }
            MetaOp::ShardDel(shard) => {
                self.shards.remove(shard);
                self.occupied.remove(shard);
            }
            MetaOp::Detach(id) => {
                let lasts = self.lasts().filter(|(_, of, _)| of == id);
                let shards: Vec<Shard> = lasts.map(|(shard, ..)| shard).collect();
                for shard in shards {
                    if let Some(log) = self.shards.get_mut(&shard) {
                        log.last.retain(|(of, _)| of != id);
                    }
                }
            }
            MetaOp::LeaseGrant {
                shard,
                to,
                epoch,
                head,
                ..
            } => {
                let lease = Lease {
                    holder: *to,
                    epoch: *epoch,
                    pending: None,
                    released: None,
                };
                if let Some(log) = self.shards.get_mut(shard) {
                    (log.lease, log.granted) = (lease, *head);
                }
            }
            MetaOp::LeaseReclaim { shard, epoch, .. } => {
                let (holder, epoch) = (SERVER, *epoch);
                self.set_lease(*shard, |old| {
                    *old = Lease {
                        holder,
                        epoch,
                        pending: old.pending,
                        released: None,
                    };
                });
            }
            MetaOp::LeaseRequest { shard, by } => {
                self.set_lease(*shard, |lease| lease.pending = Some(*by));
            }
            MetaOp::LeaseRelease { shard, seq } => {
                self.set_lease(*shard, |lease| lease.released = Some(*seq));
            }
            MetaOp::LeaseRefuse { shard, .. } => {
                self.set_lease(*shard, |lease| lease.pending = None);
            }
            _ => {}
        }
    }

    /// Continues a mirror's log at a mark, or removes it if there is none.
    pub(crate) fn restart(&mut self, shard: Shard, mark: Option<Mark>, meta: &Meta) {
        self.occupied.remove(&shard);
        self.shards.remove(&shard);
        if let Some(mark) = mark {
            let lease = meta.lease(shard).unwrap_or_default();
            self.shards
                .insert(shard, ShardLog::new(lease, mark.seq, mark.chain));
        }
    }

    fn set_lease(&mut self, shard: Shard, change: impl FnOnce(&mut Lease)) {
        if let Some(log) = self.shards.get_mut(&shard) {
            change(&mut log.lease);
        }
    }

    /// Creates a shard before the metalog does, with the lease that the authority will grant.
    ///
    /// # Errors
    /// The shard exists.
    pub(crate) fn assume_shard(
        &mut self,
        shard: Shard,
        creator: AttachmentId,
    ) -> Result<(), LogError> {
        if self.shards.contains_key(&shard) {
            return Err(LogError::ShardExists(shard));
        }
        let epoch = Epoch::default().next();
        let lease = Lease {
            holder: creator,
            epoch,
            pending: None,
            released: None,
        };
        self.shards.insert(
            shard,
            ShardLog::new(lease, Seq::default(), ChainHash::default()),
        );
        self.notices.push(MirrorNotice::Created(shard));
        Ok(())
    }

    /// Deletes a shard before the metalog does.
    pub fn drop_shard(&mut self, shard: Shard) {
        self.occupied.remove(&shard);
        if let Some(log) = self.shards.remove(&shard) {
            self.ended.insert(shard, log);
            self.notices.push(MirrorNotice::Deleted(shard));
        }
    }

    /// Marks a lease as released before the metalog does, so that nothing more is appended.
    pub fn release(&mut self, shard: Shard, seq: Seq) {
        self.set_lease(shard, |lease| lease.released = Some(seq));
    }

    /// Cancels the local releases that never reached the daemon. `meta` must be up to date.
    pub(crate) fn forget_releases(&mut self, meta: &Meta) {
        let shards: Vec<Shard> = self.shards().collect();
        for shard in shards {
            if let Some(known) = meta.lease(shard) {
                self.set_lease(shard, |lease| lease.released = known.released);
            }
        }
    }

    /// Copies the logs of deleted shards from this attachment's previous mirror, except for shards
    /// that exist here.
    pub(crate) fn keep_ends(&mut self, old: &Self) {
        for (shard, log) in &old.ended {
            if self.shards.contains_key(shard) {
                continue;
            }

            // A deletion that this mirror has repeated is sent under the lease that it has now.
            let lease = self.ended.get(shard).unwrap_or(log).lease;
            let log = log.clone();
            self.ended.insert(*shard, ShardLog { lease, ..log });
        }
    }

    /// Returns the epoch of the lease under which this mirror deleted a shard.
    pub(crate) fn epoch_at_deletion(&self, shard: Shard) -> Option<Epoch> {
        Some(self.ended.get(&shard)?.lease.epoch)
    }

    /// Returns whether this mirror deleted a shard whose log passed through this mark.
    #[must_use]
    pub(crate) fn has_ended_behind(&self, mark: &Mark) -> bool {
        let ended = self.ended.get(&mark.shard);
        ended.is_some_and(|log| log.chain_at(mark.seq) == Some(mark.chain))
    }

    /// Returns the retained records of a shard that this mirror has deleted.
    pub(crate) fn ended_records(&self, shard: Shard) -> impl Iterator<Item = &SharedRecord> {
        self.ended
            .get(&shard)
            .into_iter()
            .flat_map(|it| &it.records)
    }

    /// Drops the log of a deleted shard once it is no longer needed.
    pub(crate) fn forget_end(&mut self, shard: Shard) {
        self.ended.remove(&shard);
    }

    /// Returns the creations and deletions since the last call.
    pub fn take_notices(&mut self) -> Vec<MirrorNotice> {
        core::mem::take(&mut self.notices)
    }

    /// Replaces the pending notices with those of `notices` that the daemon still needs. `known`
    /// lists the shards that the daemon has.
    pub(crate) fn put_notices(&mut self, notices: Vec<MirrorNotice>, known: &BTreeSet<Shard>) {
        let is_news = |notice: &MirrorNotice| match *notice {
            MirrorNotice::Created(shard) => {
                self.shards.contains_key(&shard) && !known.contains(&shard)
            }
            MirrorNotice::Deleted(shard) => {
                !self.shards.contains_key(&shard) && known.contains(&shard)
            }
        };
        self.notices = notices.into_iter().filter(is_news).collect();
    }

    /// Drops the entries of a shard up to and including `upto`.
    pub fn compact(&mut self, shard: Shard, upto: Seq) {
        let is_early = self.role == Role::Mirror && canary::is_on(Canary::CompactedPastAck);
        let upto = if is_early { Seq::new(u64::MAX) } else { upto };
        let Some(log) = self.shards.get_mut(&shard) else {
            return;
        };
        while log
            .records
            .front()
            .is_some_and(|record| record.entry.seq <= upto)
        {
            log.passed.clear();
            log.drop_first();
        }
    }

    /// Drops a shard's oldest entries until at most `count` entries and `len` bytes remain. The
    /// newest entry is always retained.
    pub fn bound(&mut self, shard: Shard, (count, len): (usize, usize)) {
        let Some(log) = self.shards.get_mut(&shard) else {
            return;
        };
        while log.records.len() > 1 && (log.records.len() > count || log.len > len) {
            log.drop_first();
        }
    }

    /// Drops other leaders' entries from the start of a shard's log. A mirror retains its own
    /// entries, and all after them, until they are durable.
    pub(crate) fn drop_others(&mut self, shard: Shard, own: AttachmentId) {
        let Some(log) = self.shards.get_mut(&shard) else {
            return;
        };
        let is_other = |record: &SharedRecord| record.entry.attachment != own;
        while log.records.front().is_some_and(is_other) {
            if log.passed.len() >= limits::PASSED_COUNT_MAX {
                log.passed.pop_front();
            }
            log.passed.push_back(log.base_chain);
            log.drop_first();
        }
        if log.records.is_empty() {
            self.occupied.remove(&shard);
        }
    }
}
