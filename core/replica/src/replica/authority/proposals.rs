//! The proposals in flight, and the guarantee that each is applied at most once.
//!
//! A proposal is applied when a leader's entries for it enter the authority's log. Those entries
//! carry the proposal's [`Origin`] and arrive in one append, so the log is the only evidence that
//! counts: a leader may accept a proposal whose entries never arrive. Three rules protect the log:
//!
//! 1. **Only the assigned leader can apply a proposal, and only once.** [`Proposals::may_apply`]
//!    checks each of its entries. The assignment ends before the proposal goes to another leader,
//!    and before its author is told to retry.
//! 2. **The log is checked before every assignment.** [`History`] indexes the log by origin, and
//!    the [`Router`] never sends an applied proposal to a leader.
//! 3. **A resent proposal is not a new one.** [`Proposals::submit`] ignores it while the first
//!    copy is in flight, and repeats the outcome afterwards.
//!
//! They cover the four ways to lose track of a proposal:
//!
//! - **Takeover.** When a lease moves, [`Proposals::withdraw`] takes the proposal from the old
//!   leader and queues it again. The authority handles one message at a time, so the old leader's
//!   append comes either before that or after it:
//!   - Before: [`Proposals::note_entry`] has indexed it, so the new leader is never asked (2).
//!   - After: it is rejected, for its old epoch or for the ended assignment (1), and the new leader
//!     decides. The old leader replaces its replica. It proposes the user's rejected typing again,
//!     but never the rejected changes of a proposal (see [`crate::replica::client`]).
//! - **Timeout.** A slow leader keeps its lease and its epoch. Only rule 1 stops its late entries,
//!   so `Retry` means that the proposal was not applied and will not be, unless it is resent.
//! - **Reconnection.** A leader that disconnects loses its assignments, as in a takeover. An author
//!   that reconnects resends whatever is unanswered (3).
//! - **Daemon restart.** Assignments are not journaled, so no old entries are accepted (1). The
//!   index is rebuilt from the journal, so a resent proposal is recognized (2). If the journal lost
//!   the entries, it lost their effect too, and the author has no outcome yet, because outcomes are
//!   held back until the journal is synced. The resent copy is then the only one applied.
//!
//! A proposal with [`Atomicity::Each`](crate::model::proposal::Atomicity::Each) is atomic per
//! buffer. It is split into a [`Part`] per leader, and the rules apply to each buffer separately.

mod history;
mod part;
mod router;

use alloc::vec::Vec;

pub(super) use self::history::History;
pub(super) use self::part::Part;
use self::part::Stage;
pub(super) use self::router::{Blocked, Route, Router};
use super::attachments::Attachments;
use crate::ids::{AttachmentId, Millis, SERVER, Shard};
use crate::limits;
use crate::log::Record;
use crate::model::entry::Origin;
use crate::model::proposal::{self, Change, Outcome, Parts, Proposal, Refusal};
use crate::replica::judge;
use crate::replica::node::Node;
use crate::small_map::SmallMap;

/// Every proposal from its submission to its outcome.
#[derive(Debug, Default)]
pub(super) struct Proposals {
    /// The proposals whose authors are waiting for an outcome.
    pending: SmallMap<Origin, Pending>,
    /// The parts without a leader, in routing order.
    queue: Vec<Part>,
    /// The parts that are [`Stage::Sent`] or [`Stage::Applied`], by proposal and leader.
    assigned: SmallMap<(Origin, AttachmentId), Part>,
    pub(super) history: History,
}

#[derive(Debug)]
struct Pending {
    /// Collects the outcomes of the parts, if the proposal is split.
    outcomes: Parts,
    /// The author has reconnected, and its resent copy has not arrived yet.
    awaits_resend: bool,
}

/// A leader's report on a proposal. It follows the entries, if there are any.
pub(super) struct Decision {
    pub leader: AttachmentId,
    pub origin: Origin,
    pub outcome: Outcome,
    pub were_entries_rejected: bool,
}

impl Proposals {
    /// Queues a client's proposal. Returns an outcome instead if it is a repeat or is refused.
    pub(super) fn submit(
        &mut self,
        now: Millis,
        from: AttachmentId,
        is_watcher: bool,
        proposal: Proposal,
        slack_ms: u64,
    ) -> Option<Outcome> {
        let (author, id) = (from, proposal.id);
        let origin = Origin { author, id };
        if let Some(pending) = self.pending.get_mut(&origin) {
            // The first copy's outcome will answer this one too (rule 3).
            pending.awaits_resend = false;
            return None;
        }
        let is_full = self.queue.len() >= limits::PROPOSAL_QUEUE_COUNT_MAX;
        let refusal = if proposal.author != from {
            Refusal::Refused("a proposal's author must be the client that sends it".into())
        } else if let Some(outcome) = self.history.outcome(origin) {
            return Some(outcome.clone());
        } else if is_watcher && !proposal.changes.iter().all(is_recovered_text) {
            Refusal::NotGranted("a watching UI cannot make changes".into())
        } else if is_full && !self.history.is_applied(origin) {
            Refusal::Retry("too many proposals are pending".into())
        } else {
            self.enqueue(now, proposal, slack_ms);
            return None;
        };
        let outcome = Err(refusal);
        self.history.record_outcome(origin, &outcome);
        Some(outcome)
    }

    /// Queues a proposal that is known to be new and permitted.
    pub(super) fn enqueue(&mut self, now: Millis, proposal: Proposal, slack_ms: u64) {
        let pending = Pending {
            outcomes: Parts::new(proposal.changes.len()),
            awaits_resend: false,
        };
        self.pending.insert(proposal.origin(), pending);
        self.queue.push(Part::new(now, proposal, slack_ms));
    }

    /// Takes the queue for routing. Each part must return through [`Self::keep_queued`],
    /// [`Self::assign`] or [`Self::finish`].
    pub(super) fn take_queue(&mut self, now: Millis) -> Vec<Part> {
        self.queue.iter_mut().for_each(|part| part.wake(now));
        core::mem::take(&mut self.queue)
    }

    pub(super) fn keep_queued(&mut self, part: Part) {
        self.queue.push(part);
    }

    pub(super) fn assign(&mut self, now: Millis, node: &Node, mut part: Part, to: AttachmentId) {
        part.send(now, node);
        self.assigned.insert((part.origin(), to), part);
    }

    /// Returns whether an atomic part has been applied, perhaps before a restart (rule 2).
    pub(super) fn is_in_log(&self, part: &Part) -> bool {
        part.is_atomic() && self.history.is_applied(part.origin())
    }

    /// Returns whether a leader may append an entry for a proposal to a shard (rule 1).
    pub(super) fn may_apply(&self, leader: AttachmentId, origin: Origin, shard: Shard) -> bool {
        match self.assigned.get(&(origin, leader)) {
            None => false,
            // After the first append the part is `Applied`, so a second one fails here.
            Some(part) if part.is_atomic() => part.stage() == Stage::Sent,
            // Some buffers may have been changed under an earlier assignment. Side effects on other
            // shards do not count, because two parts can change the same tag.
            Some(part) => !(part.targets(shard) && self.history.is_applied_to(origin, shard)),
        }
    }

    /// Records an entry that has entered the log (rule 2).
    pub(super) fn note_entry(&mut self, node: &Node, record: &Record) {
        let Some(origin) = record.entry.origin else {
            return;
        };
        self.history.record_applied(origin, record.shard);
        if let Some(part) = self.assigned.get_mut(&(origin, record.entry.attachment)) {
            part.note_entry(node, record.shard);
        }
    }

    /// Ends an assignment with the leader's decision, checked against the log. Returns the part and
    /// its outcome, unless the decision came too late or the part has to be decided again.
    pub(super) fn note_decision(
        &mut self,
        now: Millis,
        node: &Node,
        decision: Decision,
    ) -> Option<(Part, Outcome)> {
        let mut part = self.assigned.remove(&(decision.origin, decision.leader))?;
        let will_never_arrive =
            || decision.were_entries_rejected || self.history.is_buffer_lost(node, part.proposal());
        match decision.outcome {
            // The log overrules a refusal.
            Err(_) if part.is_fully_applied() => {
                let items = part.items_from_log(node);
                return Some((part, Ok(items)));
            }
            // An acceptance does not count if its entries were lost.
            Ok(_) if part.stage() == Stage::Sent && will_never_arrive() => part.withdraw(now),
            // The daemon has no client that would resend its own proposal.
            Err(Refusal::Retry(_)) if decision.origin.author == SERVER => part.defer(now),
            outcome => return Some((part, outcome)),
        }
        self.requeue(part);
        None
    }

    /// Ends those assignments of a leader that match a condition, and queues the parts again.
    pub(super) fn withdraw(
        &mut self,
        now: Millis,
        leader: AttachmentId,
        condition: impl Fn(&Part) -> bool,
    ) {
        let ended = self
            .assigned
            .remove_if(|(_, to), part| *to == leader && condition(part));
        for (_, mut part) in ended {
            part.withdraw(now);
            self.requeue(part);
        }
    }

    /// Queues a part ahead of its author's later proposals, or drops it if the author has left.
    fn requeue(&mut self, part: Part) {
        let Origin { author, id } = part.origin();
        if self.pending.contains_key(&part.origin()) {
            let mut origins = self.queue.iter().map(Part::origin);
            let later = origins.position(|other| other.author == author && other.id > id);
            self.queue.insert(later.unwrap_or(self.queue.len()), part);
        }
    }

    /// Removes the parts whose deadline has passed, and returns them with their outcomes.
    pub(super) fn expire(
        &mut self,
        now: Millis,
        node: &Node,
        attachments: &Attachments,
    ) -> Vec<(Part, Outcome)> {
        let assigned = self.assigned.remove_if(|_, part| part.is_overdue(now));
        let queued = self.queue.extract_if(.., |part| part.is_overdue(now));
        let with_outcome = |part: Part| {
            let outcome = part.outcome_at_deadline(node, attachments);
            (part, outcome)
        };
        let overdue = assigned.into_iter().map(|(_, part)| part).chain(queued);
        overdue.map(with_outcome).collect()
    }

    /// Returns the parts that have no outcome yet.
    pub(super) fn parts(&self) -> impl Iterator<Item = &Part> {
        self.assigned.values().chain(&self.queue)
    }

    pub(super) fn next_deadline(&self) -> Option<Millis> {
        self.parts().filter_map(Part::next_deadline).min()
    }

    /// Ends a part. Returns the outcome to send to the author, once all parts have ended.
    pub(super) fn finish(&mut self, node: &Node, part: &Part, outcome: Outcome) -> Option<Outcome> {
        let origin = part.origin();
        let mut outcome = self.history.reconcile(node, part.proposal(), outcome);
        let mut pending = self.pending.remove(&origin)?;
        if let Some(positions) = part.positions() {
            let places = judge::places_of(node, part.proposal());
            pending.outcomes.note(positions, places, outcome);
            if !pending.outcomes.is_complete() {
                self.pending.insert(origin, pending);
                return None;
            }
            outcome = pending.outcomes.outcome();
        }
        // The author would take this `Retry` for the answer to its resent copy, which is still on
        // its way and may yet be applied.
        if pending.awaits_resend && proposal::is_put_off(&outcome) {
            return None;
        }
        self.history.record_outcome(origin, &outcome);
        Some(outcome)
    }

    /// Notes that an author has reconnected, and will resend its pending proposals.
    pub(super) fn expect_resend(&mut self, author: AttachmentId) {
        for (origin, pending) in self.pending.iter_mut() {
            pending.awaits_resend |= origin.author == author;
        }
    }

    /// Ends the assignments of an author's proposals, so that their entries are rejected.
    pub(super) fn revoke_author(&mut self, author: AttachmentId) {
        self.assigned
            .retain(|(origin, _), _| origin.author != author);
    }

    /// Drops the proposals of a detached author. Assignments stay, because their leaders may
    /// already have applied them locally.
    pub(super) fn forget_author(&mut self, author: AttachmentId) {
        self.pending.retain(|origin, _| origin.author != author);
        self.queue.retain(|part| part.origin().author != author);
        self.history.forget_author(author);
    }
}

/// Returns whether a change saves text that was lost in a takeover. Even a watcher may do that.
fn is_recovered_text(change: &Change) -> bool {
    matches!(change, Change::Append { name, .. } if name.rsplit('/').next() == Some("+Recovered"))
}
