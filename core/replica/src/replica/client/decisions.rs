//! The proposals that the daemon routes to this client as their leader.
//!
//! A proposal is queued until the client is ready, and then decided. After a reconnection the
//! daemon may route it again, and gets the same outcome.

use alloc::vec::Vec;
use core::mem;

use crate::ids::{AttachmentId, ProposalId};
use crate::model::proposal::{Atomicity, Outcome, Proposal, Refusal};
use crate::replica::judge::{self, FollowUp};
use crate::replica::node::Node;
use crate::small_map::SmallMap;

/// The number of outcomes in each of the two generations that are remembered.
const GENERATION_COUNT: usize = 256;

type Outcomes = SmallMap<(AttachmentId, ProposalId), Outcome>;

pub(super) enum Decision {
    /// The node has decided now, and may have appended entries.
    New(Outcome, Vec<FollowUp>),
    /// The proposal was decided before, and nothing has changed.
    Repeated(Outcome),
}

#[derive(Debug, Default)]
pub(super) struct Decisions {
    /// The daemon limits how many proposals it routes before it has their outcomes.
    queued: Vec<Proposal>,
    newer: Outcomes,
    older: Outcomes,
}

impl Decisions {
    pub(super) fn enqueue(&mut self, proposal: Proposal) {
        self.queued.push(proposal);
    }

    pub(super) fn take_queued(&mut self) -> Vec<Proposal> {
        mem::take(&mut self.queued)
    }

    pub(super) fn decide(&mut self, node: &mut Node, proposal: &Proposal) -> Decision {
        let key = (proposal.author, proposal.id);
        // The parts of an `Each` proposal share one id, so only their buffers can recognize them.
        let is_whole = proposal.atomicity == Atomicity::All;
        if is_whole && let Some(outcome) = self.newer.get(&key).or_else(|| self.older.get(&key)) {
            return Decision::Repeated(outcome.clone());
        }
        let (outcome, follow_ups) = judge::decide(node, proposal);
        if is_whole && !matches!(outcome, Err(Refusal::Retry(_))) {
            if self.newer.len() >= GENERATION_COUNT {
                self.older = mem::take(&mut self.newer);
            }
            self.newer.insert(key, outcome.clone());
        }
        Decision::New(outcome, follow_ups)
    }

    /// Drops the queue, which the daemon routes again on the new connection.
    pub(super) fn reconnect(&mut self) {
        self.queued.clear();
    }

    /// Forgets the outcomes, because a new snapshot may lack the entries that they stand for.
    pub(super) fn restart(&mut self) {
        self.newer.clear();
        self.older.clear();
    }
}
