//! The life of a proposal, from the queue to its outcome.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use crate::ids::{AttachmentId, Millis, SERVER, Shard};
use crate::limits;
use crate::model::entry::Origin;
use crate::model::proposal::{Atomicity, Landed, Outcome, Proposal, Refusal};
use crate::replica::authority::attachments::Attachments;
use crate::replica::judge;
use crate::replica::node::Node;
use crate::timeouts::Deadline;

/// How far a part has come. The part ends, in any stage, when its outcome is known.
///
/// ```text
/// Queued ──send──> Sent ──note_entry──> Applied ──withdraw──> Orphaned
///  ^  ^──withdraw──┘ │
///  └─wake─ Deferred <┘ defer
/// ```
///
/// A part that is not atomic is withdrawn to `Queued` even if it is `Applied`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Stage {
    /// Waiting until its shards have a leader that can be asked.
    Queued,
    /// Pausing after a leader answered `Retry`. Only the daemon's own proposals do this; a client
    /// gets the `Retry` instead.
    Deferred { until: Millis },
    /// Assigned to a leader, whose entries have not arrived.
    Sent,
    /// Its entries are in the log, and the leader's decision has not arrived.
    Applied,
    /// Its entries are in the log, and the leader was withdrawn. The log supplies the outcome.
    Orphaned,
}

/// A proposal, or those of its changes that go to one leader.
#[derive(Clone, Debug)]
pub(in crate::replica::authority) struct Part {
    proposal: Proposal,
    /// The indexes of its changes in the original proposal, if that was split.
    positions: Option<Vec<usize>>,
    stage: Stage,
    /// When the author stops waiting. The daemon waits for its own proposals indefinitely.
    deadline: Option<Millis>,
    /// How much longer it waits in each stage, because of slow links or a waiting user.
    slack_ms: u64,
    /// The shards that its changes have targeted since it was sent.
    targets: BTreeSet<Shard>,
}

/// The transitions.
impl Part {
    pub(super) fn new(now: Millis, proposal: Proposal, slack_ms: u64) -> Self {
        let mut part = Self {
            proposal,
            positions: None,
            stage: Stage::Queued,
            deadline: None,
            slack_ms,
            targets: BTreeSet::new(),
        };
        part.enter(
            Stage::Queued,
            now.after(Deadline::Leader.scale(limits::PROPOSAL_WAIT_MS)),
        );
        part
    }

    pub(super) fn send(&mut self, now: Millis, node: &Node) {
        self.targets = self.shards(node).collect();
        self.enter(
            Stage::Sent,
            now.after(Deadline::Leader.scale(limits::PROPOSAL_DECIDE_MS)),
        );
    }

    /// Notes that its leader has appended an entry for it to a shard.
    pub(super) fn note_entry(&mut self, node: &Node, shard: Shard) {
        // The change may target a buffer that was created after the part was sent.
        let shards: Vec<Shard> = self.shards(node).collect();
        self.targets.extend(shards);
        if self.targets(shard) {
            self.stage = Stage::Applied;
        }
    }

    /// Takes it from its leader. A part that is not atomic is queued even if it has entries: the
    /// router then sorts out which of its buffers are done.
    pub(super) fn withdraw(&mut self, now: Millis) {
        let stage = match self.is_fully_applied() {
            true => Stage::Orphaned,
            false => Stage::Queued,
        };
        self.enter(
            stage,
            now.after(Deadline::Leader.scale(limits::PROPOSAL_WAIT_MS)),
        );
    }

    pub(super) fn defer(&mut self, now: Millis) {
        let until = now.after(limits::PROPOSAL_AGAIN_MS);
        self.stage = Stage::Deferred { until };
    }

    pub(super) fn wake(&mut self, now: Millis) {
        if matches!(self.stage, Stage::Deferred { until } if until <= now) {
            self.stage = Stage::Queued;
        }
    }

    fn enter(&mut self, stage: Stage, deadline: Millis) {
        self.stage = stage;
        self.deadline = (self.proposal.author != SERVER).then_some(deadline.after(self.slack_ms));
    }
}

impl Part {
    pub(in crate::replica::authority) const fn proposal(&self) -> &Proposal {
        &self.proposal
    }

    pub(in crate::replica::authority) const fn origin(&self) -> Origin {
        self.proposal.origin()
    }

    pub(super) const fn stage(&self) -> Stage {
        self.stage
    }

    pub(super) fn positions(&self) -> Option<&[usize]> {
        self.positions.as_deref()
    }

    /// Returns a part with only the changes at these indexes.
    pub(super) fn select(&self, indexes: &[usize]) -> Self {
        let position = |index: &usize| self.positions().map_or(*index, |all| all[*index]);
        Self {
            proposal: self.proposal.part(indexes),
            positions: Some(indexes.iter().map(position).collect()),
            targets: BTreeSet::new(),
            ..*self
        }
    }

    pub(in crate::replica::authority) fn is_atomic(&self) -> bool {
        self.proposal.atomicity == Atomicity::All
    }

    /// Returns whether all its entries are known to be in the log.
    pub(super) fn is_fully_applied(&self) -> bool {
        self.is_atomic() && matches!(self.stage, Stage::Applied | Stage::Orphaned)
    }

    pub(super) fn targets(&self, shard: Shard) -> bool {
        self.targets.contains(&shard)
    }

    /// Returns the shards that its leader must hold, given the current state.
    pub(in crate::replica::authority) fn shards(&self, node: &Node) -> impl Iterator<Item = Shard> {
        let changes = self.proposal.changes.iter();
        changes.flat_map(|change| judge::shards_of(node, change))
    }

    pub(in crate::replica::authority) fn is_led_by(&self, node: &Node, id: AttachmentId) -> bool {
        let mut shards = self.shards(node);
        shards.all(|shard| node.log().is_held_by(shard, id))
    }

    pub(super) fn is_overdue(&self, now: Millis) -> bool {
        self.deadline.is_some_and(|deadline| deadline <= now)
    }

    pub(super) const fn next_deadline(&self) -> Option<Millis> {
        match self.stage {
            Stage::Deferred { until } => Some(until),
            Stage::Queued | Stage::Sent | Stage::Applied | Stage::Orphaned => self.deadline,
        }
    }

    pub(super) fn outcome_at_deadline(&self, node: &Node, attachments: &Attachments) -> Outcome {
        let mut leaders = self
            .shards(node)
            .filter_map(|shard| node.log().lease(shard));
        let is_disconnected = leaders.any(|lease| {
            lease.holder != SERVER && attachments.connection_of(lease.holder).is_none()
        });
        if self.is_fully_applied() {
            Ok(self.items_from_log(node))
        } else if is_disconnected {
            Err(Refusal::Retry("the leader is disconnected".into()))
        } else {
            Err(Refusal::Retry("the leading UI is not responding".into()))
        }
    }

    /// Returns the outcome of an applied part without its leader's decision. The log cannot show
    /// whether follow-ups, such as writing a file, took place.
    pub(in crate::replica::authority) fn items_from_log(&self, node: &Node) -> Vec<Landed> {
        let message =
            "the leader disconnected before replying; check whether the change was applied";
        let mut items = judge::places_of(node, &self.proposal);
        for (item, change) in items.iter_mut().zip(&self.proposal.changes) {
            if change.is_follow_up() {
                item.refusal = Some(Refusal::Refused(message.into()));
            }
        }
        items
    }
}
