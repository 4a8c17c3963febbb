//! Decides which sharing UI gets which leases next.
//!
//! 1. UIs take turns. A turn's transfers finish before the next turn starts, so a UI gets all that
//!    it needs at the same time.
//! 2. Requests come first, in the order of their arrival.
//! 3. Otherwise a shard goes to the UI that was active in it last, once its holder has been idle
//!    there for [`limits::IDLE_MS`]. Any activity counts for the layout, which stands for the lead.

use alloc::collections::{BTreeMap, BTreeSet, VecDeque};
use alloc::vec::Vec;

use crate::canary::{self, Canary};
use crate::ids::{AttachmentId, BufferId, Millis, Shard};
use crate::limits;

/// The leases that one UI gets together.
#[derive(Clone, Debug)]
pub(super) struct Turn {
    pub ui: AttachmentId,
    pub shards: BTreeSet<Shard>,
    /// Whether a command or a proposal is waiting for them.
    pub is_requested: bool,
}

/// A UI's latest input.
#[derive(Clone, Copy, Debug)]
struct Activity {
    ui: AttachmentId,
    at: Millis,
    buffer: Option<BufferId>,
}

impl Activity {
    fn shards(self) -> impl Iterator<Item = Shard> {
        [Shard::Layout]
            .into_iter()
            .chain(self.buffer.map(Shard::Buffer))
    }

    fn is_in(self, shard: Shard) -> bool {
        self.shards().any(|own| own == shard)
    }
}

#[derive(Debug, Default)]
pub(super) struct Turns {
    /// One for each UI, the latest last.
    activities: Vec<Activity>,
    requests: VecDeque<Turn>,
    /// The UI whose transfers are in progress.
    current: Option<AttachmentId>,
    /// Until when each shard that has moved stays with its UI, unless another requests it.
    kept_until: BTreeMap<Shard, Millis>,
    /// When an idle holder will next have to give way.
    deadline: Option<Millis>,
}

impl Turns {
    pub(super) fn note_activity(&mut self, at: Millis, ui: AttachmentId, buffer: Option<BufferId>) {
        self.activities.retain(|activity| activity.ui != ui);
        self.activities.push(Activity { ui, at, buffer });
    }

    pub(super) fn request(&mut self, ui: AttachmentId, shards: impl IntoIterator<Item = Shard>) {
        match self.requests.iter_mut().find(|turn| turn.ui == ui) {
            Some(turn) => turn.shards.extend(shards),
            None => self.requests.push_back(Turn {
                ui,
                shards: shards.into_iter().collect(),
                is_requested: true,
            }),
        }
    }

    /// Forgets a UI that cannot use any lease now.
    pub(super) fn forget(&mut self, ui: AttachmentId) {
        self.activities.retain(|activity| activity.ui != ui);
        self.requests.retain(|turn| turn.ui != ui);
    }

    /// Returns the UIs that have been active, the latest first.
    pub(super) fn by_recency(&self) -> impl Iterator<Item = AttachmentId> {
        self.activities.iter().rev().map(|activity| activity.ui)
    }

    /// Returns the buffers that the other UIs are in.
    pub(super) fn occupied(&self, except: AttachmentId) -> BTreeSet<Shard> {
        let others = self.activities.iter().filter(|it| it.ui != except);
        let buffers = others.filter_map(|activity| activity.buffer);
        buffers.map(Shard::Buffer).collect()
    }

    pub(super) const fn next_deadline(&self) -> Option<Millis> {
        self.deadline
    }

    /// Waits for transfers, whose own deadline causes the next call.
    pub(super) const fn pause(&mut self) {
        self.deadline = None;
    }

    /// Ends the current turn, and returns its UI.
    pub(super) const fn finish(&mut self) -> Option<AttachmentId> {
        self.current.take()
    }

    /// Starts the next turn, if one is due. `holder` returns who holds a shard that can be moved.
    pub(super) fn start(
        &mut self,
        now: Millis,
        holder: impl Fn(Shard) -> Option<AttachmentId>,
    ) -> Option<Turn> {
        self.pause();
        self.kept_until.retain(|_, until| now < *until);
        let request = self.requests.pop_front();
        let turn = request.or_else(|| self.follow_activity(now, holder))?;
        let until = now.after(limits::IDLE_MS);
        self.kept_until
            .extend(turn.shards.iter().map(|shard| (*shard, until)));
        self.current = Some(turn.ui);
        Some(turn)
    }

    fn follow_activity(
        &mut self,
        now: Millis,
        holder: impl Fn(Shard) -> Option<AttachmentId>,
    ) -> Option<Turn> {
        if canary::is_on(Canary::TypistIgnored) {
            return None;
        }
        let mut seen = BTreeSet::new();
        for activity in self.activities.iter().rev() {
            let mut shards = BTreeSet::new();
            for shard in activity.shards().filter(|shard| seen.insert(*shard)) {
                let Some(holder) = holder(shard).filter(|id| *id != activity.ui) else {
                    continue;
                };
                match self.busy_until(holder, shard).filter(|until| now < *until) {
                    Some(until) => self.deadline = Some(until.min(self.deadline.unwrap_or(until))),
                    None => _ = shards.insert(shard),
                }
            }
            if !shards.is_empty() {
                return Some(Turn {
                    ui: activity.ui,
                    shards,
                    is_requested: false,
                });
            }
        }
        None
    }

    fn busy_until(&self, holder: AttachmentId, shard: Shard) -> Option<Millis> {
        let mut activities = self.activities.iter();
        let active = activities.find(|it| it.ui == holder && it.is_in(shard));
        let idle_at = active.map(|activity| activity.at.after(limits::IDLE_MS));
        let idle_at = idle_at.filter(|_| !canary::is_on(Canary::IdleIgnored));
        idle_at.max(self.kept_until.get(&shard).copied())
    }
}
