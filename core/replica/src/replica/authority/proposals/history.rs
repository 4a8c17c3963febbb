//! The record of which proposals are in the log, and of the outcomes that their authors got.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use crate::canary::{self, Canary};
use crate::ids::{AttachmentId, ProposalId, SERVER, Shard};
use crate::limits;
use crate::model::entry::Origin;
use crate::model::proposal::{self, Atomicity, Change, Landed, Outcome, Parts, Proposal};
use crate::replica::judge;
use crate::replica::node::Node;
use crate::small_map::SmallMap;

/// Each author's newest [`limits::TOLD_COUNT_MAX`] applied proposals and outcomes. For older ones
/// the leader's own check remains: a buffer remembers the highest id of each author.
#[derive(Debug, Default)]
pub(in crate::replica::authority) struct History {
    /// The shards in which a proposal has entries. This survives a restart.
    applied: ByAuthor<BTreeSet<Shard>>,
    outcomes: ByAuthor<Outcome>,
}

type ByAuthor<T> = SmallMap<AttachmentId, SmallMap<ProposalId, T>>;

impl History {
    pub(in crate::replica::authority) fn record_applied(&mut self, origin: Origin, shard: Shard) {
        let applied = self.applied.get_or_default(origin.author);
        applied.get_or_default(origin.id).insert(shard);
        trim(applied);
    }

    pub(super) fn is_applied(&self, origin: Origin) -> bool {
        find(&self.applied, origin).is_some()
    }

    pub(super) fn is_applied_to(&self, origin: Origin, shard: Shard) -> bool {
        find(&self.applied, origin).is_some_and(|shards| shards.contains(&shard))
    }

    /// Returns what a checkpoint must store. The daemon never resends its own proposals.
    pub(in crate::replica::authority) fn to_checkpoint(&self) -> Vec<(Origin, Shard)> {
        let mut all = Vec::new();
        for (&author, applied) in self.applied.iter().filter(|(id, _)| **id != SERVER) {
            for (&id, shards) in applied.iter() {
                all.extend(shards.iter().map(|shard| (Origin { author, id }, *shard)));
            }
        }
        all
    }

    /// Remembers an outcome, unless it contains a `Retry`, which invites another attempt.
    pub(super) fn record_outcome(&mut self, origin: Origin, outcome: &Outcome) {
        if origin.author != SERVER && !proposal::is_put_off(outcome) {
            let outcomes = self.outcomes.get_or_default(origin.author);
            outcomes.insert(origin.id, outcome.clone());
            trim(outcomes);
        }
    }

    pub(super) fn outcome(&self, origin: Origin) -> Option<&Outcome> {
        find(&self.outcomes, origin)
    }

    pub(super) fn forget_author(&mut self, author: AttachmentId) {
        self.applied.remove(&author);
        self.outcomes.remove(&author);
    }

    /// Returns whether a proposal changes a buffer that was closed before its entries arrived.
    pub(super) fn is_buffer_lost(&self, node: &Node, proposal: &Proposal) -> bool {
        let buffers = proposal.changes.iter().filter_map(Change::buffer);
        buffers.map(Shard::Buffer).any(|shard| {
            node.log().lease(shard).is_none() && !self.is_applied_to(proposal.origin(), shard)
        })
    }

    /// Corrects the outcome of a proposal that is atomic per buffer. A buffer that has its entries
    /// counts as changed, whatever the last leader said. A buffer whose changes were accepted is
    /// recorded as applied, even if they needed no entries.
    pub(super) fn reconcile(
        &mut self,
        node: &Node,
        proposal: &Proposal,
        reported: Outcome,
    ) -> Outcome {
        if proposal.atomicity == Atomicity::All {
            return reported;
        }
        let mut corrected = Parts::new(proposal.changes.len());
        for (shard, indexes) in judge::parts_of(node, proposal) {
            let places = judge::places_of(node, &proposal.part(&indexes));
            let is_applied = self.is_applied_to(proposal.origin(), shard);
            let outcome = match &reported {
                Err(_) if is_applied => Ok(places.clone()),
                Err(refusal) => Err(refusal.clone()),
                Ok(items) => {
                    let correct = |(index, place): (&usize, &Landed)| {
                        let item = items.get(*index).cloned().unwrap_or_default();
                        let is_in_log = is_applied && !proposal.changes[*index].is_follow_up();
                        if is_in_log && item.refusal.is_some() {
                            place.clone()
                        } else {
                            item
                        }
                    };
                    let items: Vec<Landed> = indexes.iter().zip(&places).map(correct).collect();
                    if items.iter().all(|item| item.refusal.is_none()) {
                        self.record_applied(proposal.origin(), shard);
                    }
                    Ok(items)
                }
            };
            corrected.note(&indexes, places, outcome);
        }
        corrected.outcome()
    }
}

fn find<T>(all: &ByAuthor<T>, origin: Origin) -> Option<&T> {
    let found = all.get(&origin.author)?.get(&origin.id);
    found.filter(|_| !canary::is_on(Canary::DedupeSkipped))
}

fn trim<T>(newest: &mut SmallMap<ProposalId, T>) {
    if newest.len() > limits::TOLD_COUNT_MAX {
        newest.pop_first();
    }
}
