//! When leases move between UIs, and how long anybody waits for one.
//!
//! 1. A UI is not asked for a file that it was just active in, unless somebody needs it at once.
//! 2. A transfer ends by its deadline, and so does a UI's wait for a silent holder.
//! 3. In the end, a file is with the UI that was active in it last.
//!
//! All times are those of the daemon's clock.

use std::collections::{BTreeMap, BTreeSet};

use apex_core::ids::{AttachmentId, BufferId, Millis, Shard};
use apex_core::limits::{IDLE_MS, TRANSFER_MS};
use apex_core::log::SharedRecord;
use apex_core::model::entry::{BufferKind, BufferOp, MetaOp, Op};
use apex_core::model::proposal::{Change, Proposal};

use super::failure::{Failure, hold};

const STAYS: &str = "an active holder keeps its lease";
const DEADLINE: &str = "nobody waits beyond the deadline";
const FOLLOWS: &str = "a lease follows the typist";

/// The daemon's timer can fire this much too late.
const SLACK_MS: u64 = 2;

#[derive(Debug, Default)]
pub(crate) struct Turns {
    uis: BTreeSet<AttachmentId>,
    holders: BTreeMap<Shard, AttachmentId>,
    files: BTreeSet<Shard>,
    /// Each UI's latest report, the newest last.
    activities: Vec<(AttachmentId, Option<BufferId>, Millis)>,
    /// The requests that have not led to a transfer yet. A UI's can be queued behind its own.
    requests: Vec<(AttachmentId, Shard)>,
    /// The buffers that a proposal has needed together with other shards.
    gathered: BTreeSet<Shard>,
    /// The UI whose takeover the daemon is handling.
    taker: Option<AttachmentId>,
    /// Since when each shard has been requested.
    transfers: BTreeMap<Shard, Millis>,
    /// The holders that have been silent since they were sent a UI's edit, with its author.
    silent: BTreeMap<(AttachmentId, Shard), (AttachmentId, Millis)>,
}

/// Messages.
impl Turns {
    /// Notes a UI's hello. It has not been active on this connection. When a new one joins, the
    /// daemon may take the logged focus for the other's place, and simulated users rarely log it.
    pub(crate) fn greet(&mut self, ui: AttachmentId, joins: bool) {
        self.uis.insert(ui);
        self.doubt_activity(ui);
        if joins {
            self.activities.clear();
        }
    }

    pub(crate) fn forget_activity(&mut self, ui: AttachmentId) {
        self.activities.retain(|activity| activity.0 != ui);
    }

    /// Expects nothing of a UI's report, which the daemon forgets only if it suspends the UI. The
    /// report keeps its place, because it may still outrank the earlier ones.
    fn doubt_activity(&mut self, ui: AttachmentId) {
        if let Some((_, buffer, _)) = self.activities.iter_mut().find(|it| it.0 == ui) {
            *buffer = None;
        }
    }

    pub(crate) fn hear(&mut self, from: AttachmentId) {
        self.silent.retain(|(holder, _), _| *holder != from);
    }

    pub(crate) fn act(&mut self, now: Millis, ui: AttachmentId, buffer: Option<BufferId>) {
        self.forget_activity(ui);
        self.activities.push((ui, buffer, now));
    }

    pub(crate) fn request(&mut self, ui: AttachmentId, shards: &[Shard]) {
        let missing = shards.iter().map(|shard| (ui, *shard));
        self.requests.extend(missing);
    }

    /// Sets the UI whose takeover causes the entries that are published next.
    pub(crate) fn set_taker(&mut self, ui: Option<AttachmentId>) {
        self.taker = ui;
        if ui.is_some() {
            self.activities.clear();
        }
    }

    pub(crate) fn propose(&mut self, proposal: &Proposal) {
        let buffers = proposal.changes.iter().map(Change::buffer);
        let buffers: BTreeSet<Option<BufferId>> = buffers.collect();
        if buffers.len() > 1 {
            let shards = buffers.into_iter().flatten().map(Shard::Buffer);
            self.gathered.extend(shards);
        }
    }

    /// Notes that the daemon sends a proposal to the UI that must decide on it.
    pub(crate) fn route(&mut self, now: Millis, holder: AttachmentId, proposal: &Proposal) {
        let author = proposal.author;
        if let Some(Change::Edit { buffer, .. }) = proposal.changes.first()
            && self.uis.contains(&holder)
            && self.uis.contains(&author)
            && author != holder
        {
            let wait = self.silent.entry((holder, Shard::Buffer(*buffer)));
            wait.or_insert((author, now));
        }
    }

    /// Notes that an author no longer waits for some proposal.
    pub(crate) fn answer(&mut self, author: AttachmentId) {
        self.silent.retain(|_, (waiter, _)| *waiter != author);
    }

    /// Restarts all waits, because the daemon could not keep time.
    pub(crate) fn excuse(&mut self, now: Millis) {
        let silent = self.silent.values_mut().map(|(_, since)| since);
        for since in self.transfers.values_mut().chain(silent) {
            *since = now;
        }
    }

    /// Forgets what a daemon knows only in memory.
    pub(crate) fn restart(&mut self, holders: impl Iterator<Item = (Shard, AttachmentId)>) {
        self.holders = holders.collect();
        self.activities.clear();
        self.transfers.clear();
        self.silent.clear();
    }
}

/// Checks.
impl Turns {
    pub(crate) fn publish(&mut self, now: Millis, records: &[SharedRecord]) -> Result<(), Failure> {
        let mut created = BTreeSet::new();
        for record in records {
            match &record.entry.op {
                Op::Buffer(BufferOp::Create {
                    kind: BufferKind::File,
                    ..
                }) => _ = self.files.insert(record.shard),
                Op::Meta(MetaOp::ShardNew(shard)) => _ = created.insert(*shard),
                Op::Meta(MetaOp::LeaseRequest { shard, by }) if self.uis.contains(by) => {
                    // A shard that is created during a transfer joins it.
                    if !created.contains(shard) {
                        self.check_request(now, *shard, *by)?;
                    }
                    self.transfers.entry(*shard).or_insert(now);
                }
                Op::Meta(MetaOp::LeaseGrant { shard, to, .. }) => {
                    self.end_waits(*shard);
                    self.holders.insert(*shard, *to);
                }
                Op::Meta(MetaOp::LeaseReclaim { shard, .. }) => {
                    self.end_waits(*shard);
                    if let Some(holder) = self.holders.remove(shard) {
                        self.doubt_activity(holder);
                    }
                }
                Op::Meta(MetaOp::ShardDel(shard)) => {
                    self.end_waits(*shard);
                    self.holders.remove(shard);
                }
                Op::Meta(MetaOp::LeaseRefuse { shard, by }) => {
                    self.transfers.remove(shard);
                    self.doubt_activity(*by);
                }
                Op::Meta(MetaOp::Detach(id)) => {
                    self.answer(*id);
                    self.forget_activity(*id);
                }
                _ => {}
            }
        }
        Ok(())
    }

    fn end_waits(&mut self, shard: Shard) {
        self.transfers.remove(&shard);
        self.silent.retain(|(_, held), _| *held != shard);
    }

    fn check_request(
        &mut self,
        now: Millis,
        shard: Shard,
        by: AttachmentId,
    ) -> Result<(), Failure> {
        let request = self.requests.iter().position(|it| *it == (by, shard));
        let request = request.map(|index| self.requests.remove(index));
        let is_needed =
            self.taker == Some(by) || request.is_some() || self.transfers.contains_key(&shard);
        let Some(holder) = self.holders.get(&shard).filter(|_| !is_needed) else {
            return Ok(());
        };
        let words = || format!("{holder} is asked for {shard} on behalf of {by}");
        let is_active = self.activities.iter().any(|(ui, buffer, at)| {
            ui == holder && buffer.map(Shard::Buffer) == Some(shard) && now < at.after(IDLE_MS)
        });
        let stays = is_active && self.files.contains(&shard) && !self.gathered.contains(&shard);
        hold(!stays, STAYS, words)
    }

    pub(crate) fn check_waits(&self, now: Millis) -> Result<(), Failure> {
        let is_late = |since: Millis| since.after(TRANSFER_MS + SLACK_MS) < now;
        let transfer = self.transfers.iter().find(|(_, since)| is_late(**since));
        hold(transfer.is_none(), DEADLINE, || {
            format!("at {now:?}, this transfer is unfinished: {transfer:?}")
        })?;
        let silent = self.silent.iter().find(|(_, (_, since))| is_late(*since));
        hold(silent.is_none(), DEADLINE, || {
            format!("at {now:?}, this holder still delays a UI: {silent:?}")
        })
    }

    /// Checks the leases once nothing is under way.
    pub(crate) fn end(&self) -> Result<(), Failure> {
        let holding_ui = |shard| self.holders.get(&shard).filter(|ui| self.uis.contains(ui));
        if let Some((ui, Some(buffer), _)) = self.activities.last()
            && holding_ui(Shard::Layout).is_some()
            && let Some(holder) = holding_ui(Shard::Buffer(*buffer))
        {
            return hold(holder == ui, FOLLOWS, || {
                format!("{ui} was last in buffer {buffer}, which {holder} holds")
            });
        }
        Ok(())
    }
}
