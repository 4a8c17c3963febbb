//! Logs, leases and readers, as they show on the wire.

use std::collections::{BTreeMap, BTreeSet};

use apex_core::bytes::Bytes;
use apex_core::ids::{AttachmentId, ConnectionId, Epoch, SERVER, Shard};
use apex_core::log::{Record, SharedRecord};
use apex_core::model::entry::{AttachmentKind, ChainHash, MetaOp, Op};
use apex_core::protocol::{AckMark, ServerMessage};
use apex_core::stored::{self, Mark};

use super::failure::{Failure, hold};
use super::kept::Heads;

const ORDER: &str = "logs have no gaps";
const FENCE: &str = "one attachment appends under an epoch (5)";
const REUSE: &str = "ids and epochs are never reused (7)";
const META: &str = "the metalog comes first (9)";
const ACKED: &str = "what is acknowledged stays (6)";
const RIGHTS: &str = "watchers and tools lead what they may (14)";

/// What was published of a shard.
#[derive(Debug, Default)]
struct Published {
    entries: Vec<Bytes>,
    chain: ChainHash,
    epoch: Epoch,
}

/// Who holds a shard.
#[derive(Clone, Copy, Debug)]
struct Lease {
    holder: AttachmentId,
    epoch: Epoch,
    is_released: bool,
}

/// The books.
#[derive(Debug, Default)]
pub(crate) struct Logs {
    shards: BTreeMap<Shard, Published>,
    leases: BTreeMap<Shard, Lease>,
    granted: BTreeMap<(Shard, Epoch), AttachmentId>,
    made: BTreeSet<Shard>,
    ended: BTreeSet<Shard>,
    attached: BTreeMap<AttachmentId, AttachmentKind>,
    last_attached: u64,
    watchers: BTreeSet<AttachmentId>,
    /// Tools that may lead texts.
    allowed: BTreeSet<AttachmentId>,
    readers: BTreeMap<ConnectionId, BTreeMap<Shard, u64>>,
    /// What came on each connection to be appended, until it is acknowledged or refused.
    said: BTreeMap<ConnectionId, BTreeMap<(Shard, u64), Bytes>>,
    /// The runs of the daemon that ended.
    ended_runs: Vec<EndedRun>,
    /// What was granted since anybody could join.
    new_grants: Vec<(Shard, Epoch)>,
    /// The accepted entries that each connection has sent. It has them even if a snapshot does not.
    sent: BTreeSet<(ConnectionId, Shard, u64)>,
    /// First leaders of shards that were lost with the daemon: only they make them again.
    makers: BTreeMap<Shard, AttachmentId>,
}

/// A run of the daemon that ended.
#[derive(Debug)]
struct EndedRun {
    /// Its last connection.
    last: ConnectionId,
    /// The entries that were lost with it; who heard of them goes on hearing for a while.
    lost: BTreeMap<(Shard, u64), Bytes>,
}

impl Logs {
    /// The daemon is about to take an append.
    pub(crate) fn say(&mut self, at: ConnectionId, appends: &[(Shard, Vec<Bytes>)]) {
        let said = self.said.entry(at).or_default();
        for (shard, entries) in appends {
            for bytes in entries {
                if let Ok(entry) = stored::decode_entry(bytes) {
                    said.insert((*shard, entry.seq.raw()), bytes.clone());
                }
            }
        }
    }

    /// The daemon refuses what came to be appended to these.
    pub(crate) fn refuse(&mut self, at: ConnectionId, shards: &[Shard]) {
        if let Some(said) = self.said.get_mut(&at) {
            said.retain(|(shard, _), _| !shards.contains(shard));
        }
    }

    /// Says who watches and has not asked to lead.
    pub(crate) fn watches(&mut self, id: AttachmentId, is_watcher: bool) {
        if is_watcher {
            self.watchers.insert(id);
        } else {
            self.watchers.remove(&id);
        }
    }

    /// Says whether a tool may lead texts.
    pub(crate) fn allow(&mut self, id: AttachmentId, is_allowed: bool) {
        if is_allowed {
            self.allowed.insert(id);
        } else {
            self.allowed.remove(&id);
        }
    }

    /// Returns the holder and the epoch of a shard.
    pub(crate) fn lease(&self, shard: Shard) -> Option<(AttachmentId, Epoch)> {
        let lease = self.leases.get(&shard)?;
        Some((lease.holder, lease.epoch))
    }

    /// Returns how many entries of a shard were published.
    pub(crate) fn head(&self, shard: Shard) -> u64 {
        self.shards
            .get(&shard)
            .map_or(0, |log| log.entries.len() as u64)
    }

    /// Returns what was published of a shard, in order.
    pub(crate) fn entries(&self, shard: Shard) -> impl Iterator<Item = &Bytes> {
        self.shards
            .get(&shard)
            .into_iter()
            .flat_map(|log| &log.entries)
    }

    /// Returns the shards that are there.
    pub(crate) fn shards(&self) -> impl Iterator<Item = Shard> + '_ {
        self.shards
            .keys()
            .copied()
            .filter(|shard| !self.ended.contains(shard))
    }

    /// Takes what the daemon publishes to all but the connection that has it already.
    pub(crate) fn publish(
        &mut self,
        except: Option<ConnectionId>,
        records: &[SharedRecord],
    ) -> Result<(), Failure> {
        for record in records {
            self.publish_one(record)?;
        }
        let Some(except) = except else { return Ok(()) };
        let reader = self.readers.entry(except).or_default();
        for record in records {
            let known = reader.entry(record.shard).or_default();
            *known = (*known).max(record.entry.seq.raw());
            self.sent
                .insert((except, record.shard, record.entry.seq.raw()));
        }
        Ok(())
    }

    fn publish_one(&mut self, record: &Record) -> Result<(), Failure> {
        let (shard, entry) = (record.shard, &record.entry);
        let told = || format!("{shard} {} by {}", entry.seq, entry.attachment);
        let is_known = shard == Shard::Meta || self.made.contains(&shard);
        hold(is_known && !self.ended.contains(&shard), META, || {
            format!("{} is published outside of its shard's life", told())
        })?;
        let log = self.shards.entry(shard).or_default();
        let head = log.entries.len() as u64;
        hold(entry.seq.raw() == head + 1, ORDER, || {
            format!("{} is published after entry {head}", told())
        })?;
        hold(entry.epoch >= log.epoch, FENCE, || {
            format!("{} falls behind epoch {}", told(), log.epoch)
        })?;
        log.chain = log.chain.extend(&record.bytes);
        hold(log.chain == record.chain, ORDER, || {
            format!("{} has another chain hash", told())
        })?;
        log.epoch = entry.epoch;
        log.entries.push(record.bytes.clone());
        self.check_fence(record)?;
        match &entry.op {
            Op::Meta(op) => self.note(op),
            _ => Ok(()),
        }
    }

    fn check_fence(&self, record: &Record) -> Result<(), Failure> {
        let (shard, entry) = (record.shard, &record.entry);
        let told = || {
            format!(
                "{shard} {} by {} under {}",
                entry.seq, entry.attachment, entry.epoch
            )
        };
        if shard.is_pinned() {
            return hold(entry.attachment == SERVER, FENCE, told);
        }
        let granted = self.granted.get(&(shard, entry.epoch));
        hold(granted == Some(&entry.attachment), FENCE, || {
            format!("{}, which {granted:?} was granted", told())
        })?;
        if entry.attachment == SERVER {
            return Ok(());
        }
        let lease = self.leases.get(&shard);
        let is_current = lease.is_some_and(|lease| {
            lease.holder == entry.attachment && lease.epoch == entry.epoch && !lease.is_released
        });
        hold(is_current, FENCE, || format!("{}, now {lease:?}", told()))
    }

    /// Forgets a deleted shard that is created again. Its creator does that if it has heard of
    /// neither the creation nor the deletion, because it cannot tell them from a lost request.
    fn forget_deleted(&mut self, shard: Shard) {
        if let Some(&maker) = self.granted.get(&(shard, Epoch::new(1)))
            && self.ended.contains(&shard)
        {
            self.made.remove(&shard);
            self.shards.remove(&shard);
            self.granted.retain(|(other, _), _| *other != shard);
            self.makers.insert(shard, maker);
        }
    }

    fn note(&mut self, op: &MetaOp) -> Result<(), Failure> {
        if let MetaOp::ShardNew(shard) = op {
            self.forget_deleted(*shard);
        }
        let found = self.check(op);
        self.book(op);
        found
    }

    /// Checks a metalog entry against the books.
    fn check(&self, op: &MetaOp) -> Result<(), Failure> {
        match op {
            MetaOp::ShardNew(shard) => {
                let is_new = !self.made.contains(shard);
                hold(is_new, REUSE, || format!("{shard} is made a second time"))?;
                self.check_grant(*shard, SERVER, Epoch::new(0))
            }
            MetaOp::Attach { id, .. } => hold(id.raw() > self.last_attached, REUSE, || {
                format!("attachment {id} again")
            }),
            MetaOp::LeaseGrant {
                shard, to, epoch, ..
            } => {
                self.check_rights(*shard, *to)?;
                self.check_grant(*shard, *to, *epoch)
            }
            MetaOp::LeaseReclaim { shard, epoch, .. } => self.check_grant(*shard, SERVER, *epoch),
            _ => Ok(()),
        }
    }

    fn book(&mut self, op: &MetaOp) {
        match op {
            MetaOp::ShardNew(shard) => {
                self.made.insert(*shard);
                self.ended.remove(shard);
                self.lend(*shard, SERVER, Epoch::new(0));
            }
            MetaOp::ShardDel(shard) => {
                self.ended.insert(*shard);
                self.leases.remove(shard);
            }
            MetaOp::Attach { id, kind, .. } => {
                self.last_attached = self.last_attached.max(id.raw());
                self.attached.insert(*id, *kind);
            }
            MetaOp::Detach(id) => {
                self.attached.remove(id);
            }
            MetaOp::LeaseGrant {
                shard, to, epoch, ..
            } => self.lend(*shard, *to, *epoch),
            MetaOp::LeaseReclaim { shard, epoch, .. } => self.lend(*shard, SERVER, *epoch),
            MetaOp::LeaseRelease { shard, .. } => {
                if let Some(lease) = self.leases.get_mut(shard) {
                    lease.is_released = true;
                }
            }
            _ => {}
        }
    }

    fn check_rights(&self, shard: Shard, to: AttachmentId) -> Result<(), Failure> {
        let kind = self.attached.get(&to);
        hold(kind.is_some(), RIGHTS, || {
            format!("{shard} is granted to {to}, which is not there")
        })?;
        hold(!self.watchers.contains(&to), RIGHTS, || {
            format!("{shard} is granted to {to}, which watches")
        })?;
        let is_text = matches!(shard, Shard::Buffer(_)) && self.allowed.contains(&to);
        hold(
            is_text || kind != Some(&AttachmentKind::Tool),
            RIGHTS,
            || format!("{shard} is granted to the tool {to}"),
        )
    }

    fn lend(&mut self, shard: Shard, holder: AttachmentId, epoch: Epoch) {
        let lease = Lease {
            holder,
            epoch,
            is_released: false,
        };
        self.leases.insert(shard, lease);
        if self.granted.insert((shard, epoch), holder).is_none() {
            self.new_grants.push((shard, epoch));
        }
    }

    fn check_grant(&self, shard: Shard, holder: AttachmentId, epoch: Epoch) -> Result<(), Failure> {
        let old = self.leases.get(&shard).map(|lease| lease.epoch);
        let is_new = old.is_none_or(|old| epoch > old);
        let is_first = !self.granted.contains_key(&(shard, epoch));
        hold(is_new && is_first, REUSE, || {
            format!("{shard} gets epoch {epoch} after {old:?}")
        })?;
        let maker = self.makers.get(&shard).filter(|_| epoch == Epoch::new(1));
        hold(maker.is_none_or(|maker| *maker == holder), REUSE, || {
            format!("{shard} was lost with {maker:?}, and is made by {holder}")
        })
    }

    /// A run of the daemon ended, and the logs stand at these heads. Returns the entries that were
    /// lost. What it granted before anybody could join, it granted nobody.
    pub(crate) fn end(
        &mut self,
        heads: &Heads,
        was_serving: bool,
        last: ConnectionId,
    ) -> Vec<(Shard, Bytes)> {
        let mut lost = BTreeMap::new();
        for (shard, log) in &mut self.shards {
            let head = heads.get(shard).copied().unwrap_or_default();
            let kept = usize::try_from(head).unwrap_or(usize::MAX);
            let gone = log.entries.split_off(kept.min(log.entries.len()));
            lost.extend(
                (head + 1..)
                    .zip(gone)
                    .map(|(seq, bytes)| ((*shard, seq), bytes)),
            );
            let chain = |chain: ChainHash, bytes: &Bytes| chain.extend(bytes);
            log.chain = log.entries.iter().fold(ChainHash::default(), chain);
            let newest = log.entries.last().map(|bytes| stored::decode_entry(bytes));
            log.epoch = newest
                .and_then(Result::ok)
                .map_or(Epoch::default(), |e| e.epoch);
        }
        for grant in std::mem::take(&mut self.new_grants) {
            if !was_serving {
                self.granted.remove(&grant);
            }
        }
        self.read_again();
        self.ended_runs.push(EndedRun {
            last,
            lost: lost.clone(),
        });
        lost.into_iter()
            .map(|((shard, _), bytes)| (shard, bytes))
            .collect()
    }

    /// Makes the books anew of the metalog that is left. What was granted stays granted.
    fn read_again(&mut self) {
        self.made.clear();
        self.ended.clear();
        self.leases.clear();
        self.attached.clear();
        self.allowed.clear();
        self.said.clear();
        let meta = self.shards.get(&Shard::Meta);
        let entries = meta.map_or_else(Vec::new, |log| log.entries.clone());
        for bytes in entries {
            if let Ok(Op::Meta(op)) = stored::decode_entry(&bytes).map(|entry| entry.op) {
                self.book(&op);
            }
        }
        let made = &self.made;
        self.shards
            .retain(|shard, _| *shard == Shard::Meta || made.contains(shard));
        // Who makes a shard leads it ahead of the daemon, so it may do that once more.
        let is_lost = |shard: &Shard, epoch: &Epoch| !made.contains(shard) && epoch.raw() <= 1;
        let makers = self
            .granted
            .iter()
            .filter(|((shard, epoch), _)| is_lost(shard, epoch));
        let makers = makers.map(|((shard, _), holder)| (*shard, *holder));
        self.makers.extend(makers);
        self.granted
            .retain(|(shard, epoch), _| !is_lost(shard, epoch));
    }

    /// A run of the daemon begins, and says where its logs stand: each under a new fence.
    pub(crate) fn stand(&self, marks: &[Mark]) -> Result<(), Failure> {
        for (shard, lease) in self.leases.iter().filter(|(shard, _)| !shard.is_pinned()) {
            let unseen = (*shard, lease.epoch);
            let is_new = self.ended_runs.is_empty() || self.new_grants.contains(&unseen);
            hold(is_new, FENCE, || {
                format!(
                    "{shard} is under {} still, after an end of the daemon",
                    lease.epoch
                )
            })?;
        }
        for mark in marks {
            let log = self.shards.get(&mark.shard);
            let (head, chain) = log.map_or((0, ChainHash::default()), |log| {
                (log.entries.len() as u64, log.chain)
            });
            hold((mark.seq.raw(), mark.chain) == (head, chain), ORDER, || {
                format!("{mark:?} is what a run found, and {head} entries are there")
            })?;
        }
        Ok(())
    }

    /// Returns an entry as it was published in the time of a connection.
    fn published(&self, at: ConnectionId, shard: Shard, seq: u64) -> Option<&Bytes> {
        let runs = self.ended_runs.iter().filter(|run| at <= run.last);
        let mut lost = runs.filter_map(|run| run.lost.get(&(shard, seq)));
        lost.next().or_else(|| {
            let at = usize::try_from(seq).ok()?.checked_sub(1)?;
            self.shards.get(&shard)?.entries.get(at)
        })
    }

    /// Takes an acknowledgement as the daemon makes it.
    pub(crate) fn ack(&mut self, to: ConnectionId, marks: &[AckMark]) -> Result<(), Failure> {
        let Some(said) = self.said.get_mut(&to) else {
            return Ok(());
        };
        for mark in marks {
            let shard = mark.shard;
            let acked = (shard, 0)..=(shard, mark.received.raw());
            let acked: Vec<(Shard, u64)> = said.range(acked).map(|(key, _)| *key).collect();
            for key in acked {
                let (seq, bytes) = (key.1, said.remove(&key));
                let kept = usize::try_from(seq).ok().and_then(|seq| {
                    let log = self.shards.get(&shard)?;
                    log.entries.get(seq.checked_sub(1)?)
                });
                hold(kept == bytes.as_ref(), ACKED, || {
                    format!("{shard} {seq} of {to} is acknowledged and not in the log so")
                })?;
            }
        }
        Ok(())
    }

    /// A party comes back on a connection, and has the logs up to these marks.
    pub(crate) fn resume(&mut self, at: ConnectionId, marks: &[Mark]) {
        let mut known: BTreeMap<Shard, u64> = marks
            .iter()
            .map(|mark| (mark.shard, mark.seq.raw()))
            .collect();
        // The metalog that it has tells of shards of which it has nothing.
        let told = known.get(&Shard::Meta).copied().unwrap_or_default();
        let told = usize::try_from(told).unwrap_or(usize::MAX);
        let meta = self.shards.get(&Shard::Meta);
        for bytes in meta.iter().flat_map(|log| &log.entries).take(told) {
            match stored::decode_entry(bytes).map(|entry| entry.op) {
                Ok(Op::Meta(MetaOp::ShardNew(shard))) => {
                    known.entry(shard).or_insert(0);
                }
                Ok(Op::Meta(MetaOp::ShardDel(shard))) => {
                    known.remove(&shard);
                }
                _ => {}
            }
        }
        self.readers.insert(at, known);
    }

    /// Takes what a party receives.
    pub(crate) fn receive(
        &mut self,
        at: ConnectionId,
        message: &ServerMessage,
    ) -> Result<(), Failure> {
        match message {
            ServerMessage::Welcome(welcome) => {
                let marks = welcome.marks.iter();
                let known = marks.map(|mark| (mark.shard, mark.seq.raw())).collect();
                self.readers.insert(at, known);
                Ok(())
            }
            ServerMessage::Resumed(resumed) => {
                let reader = self.readers.entry(at).or_default();
                for mark in &resumed.marks {
                    let known = reader.entry(mark.shard).or_default();
                    *known = (*known).max(mark.seq.raw());
                }
                Ok(())
            }
            ServerMessage::Acked(marks) => {
                let reader = self.readers.entry(at).or_default();
                for mark in marks {
                    let known = reader.entry(mark.shard).or_default();
                    *known = (*known).max(mark.received.raw());
                }
                Ok(())
            }
            ServerMessage::Entries(entries) => {
                for (shard, bytes) in entries {
                    self.read(at, *shard, bytes)?;
                }
                Ok(())
            }
            _ => Ok(()),
        }
    }

    fn read(&mut self, at: ConnectionId, shard: Shard, bytes: &Bytes) -> Result<(), Failure> {
        let entry = stored::decode_entry(bytes);
        let entry = entry.map_err(|error| Failure {
            oracle: ORDER,
            words: format!("{shard}: {error}"),
        })?;
        let seq = entry.seq.raw();
        let reader = self.readers.entry(at).or_default();
        let known = reader.get(&shard).copied();
        hold(known.is_some(), META, || {
            format!("connection {at} hears of {shard} {seq} before its shard")
        })?;
        let known = known.unwrap_or_default();
        let is_own = |seq| self.sent.contains(&(at, shard, seq));
        hold((known + 1..seq).all(is_own), ORDER, || {
            format!("connection {at} hears of {shard} {seq} after {known}")
        })?;
        reader.insert(shard, known.max(seq));
        match &entry.op {
            Op::Meta(MetaOp::ShardNew(shard)) => {
                reader.entry(*shard).or_insert(0);
            }
            Op::Meta(MetaOp::ShardDel(shard)) => {
                reader.remove(shard);
            }
            _ => {}
        }
        let published = self.published(at, shard, seq);
        hold(published == Some(bytes), ORDER, || {
            format!("connection {at} hears of another {shard} {seq} than was published")
        })
    }
}
