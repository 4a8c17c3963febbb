//! Compares each draft with a new snapshot, and makes the steps that it lacks unsent again.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use super::continuity::Continuity;
use super::delivery::Delivery;
use super::event::ClientEvent;
use super::proposals::{Forks, Proposals};
use super::unrecorded::Unrecorded;
use crate::canary::{self, Canary};
use crate::ids::{BufferId, ProposalId, Seq};
use crate::model::proposal::NO_VERSION;
use crate::model::records;
use crate::replica::draft::arrival::{self, Evidence, Tally};
use crate::replica::draft::history::{Source, Stage, Step};
use crate::replica::draft::patch::Patch;
use crate::replica::draft::stroke;
use crate::replica::node::Node;
use crate::replica::projection;

/// How many of a client's entries in one buffer a snapshot has.
#[derive(Clone, Copy, Debug)]
pub(super) struct Reach {
    /// It came with those up to this one.
    pub(super) accepted: Seq,
    /// It has those up to this one, now that the client has appended some again.
    pub(super) certain: Seq,
    /// It lacks those after this one.
    pub(super) possible: Seq,
}

/// Whether a snapshot has a step.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Fate {
    /// The step goes on as it was.
    Unchanged,
    /// Nothing more is to be done for it.
    Settled,
    /// The snapshot has it, but its confirmation will never come.
    Found,
    Doubtful,
    Missing,
}

/// A draft with steps that are unsent again.
struct Setback {
    id: BufferId,
    /// How many of the first of them the snapshot may have all the same.
    doubtful_count: usize,
    was_appended: bool,
}

pub(super) struct Review<'a> {
    pub(super) old: &'a mut Node,
    pub(super) fresh: &'a mut Node,
    pub(super) continuity: &'a Continuity,
    pub(super) reaches: &'a BTreeMap<BufferId, Reach>,
    pub(super) forks: &'a Forks,
    pub(super) delivery: &'a mut Delivery,
    pub(super) proposals: &'a mut Proposals,
    pub(super) events: &'a mut Vec<ClientEvent>,
}

impl Review<'_> {
    /// Moves the drafts to the fresh node.
    pub(super) fn run(mut self) {
        self.old.drafts.trim(&self.old.state, &self.old.log);
        self.delivery.unrecorded = Unrecorded::default();
        for (id, reach) in self.reaches {
            self.delivery
                .unrecorded
                .collect(self.old, *id, reach.certain);
            self.delivery.recover_unrecorded(self.fresh, *id);
        }
        let ids: Vec<BufferId> = self.old.drafts.all.keys().copied().collect();
        let setbacks: Vec<Setback> = ids.iter().filter_map(|id| self.judge(*id)).collect();
        self.fresh
            .bridge_from(self.old, self.forks, self.continuity.has_restarted);
        self.fresh.drafts.trim(&self.fresh.state, &self.fresh.log);
        for id in ids {
            // A draft without a projection must end in the logged text.
            if !self.fresh.has_draft(id)
                && let Some(buffer) = self.fresh.state.buffer(id)
                && let Some(draft) = self.fresh.drafts.all.get_mut(&id)
                && !draft.has(Stage::is_unlogged)
            {
                let base = buffer.text().clone();
                draft.rewrite(&mut Patch {
                    base,
                    strokes: Vec::new(),
                });
            }
        }
        let (open, closed): (Vec<_>, Vec<_>) = setbacks.iter().partition(|it| self.is_open(it.id));
        for setback in open {
            self.transplant(setback);
        }
        for setback in closed {
            self.delivery.rehome(self.fresh, setback.id);
        }
    }

    /// Returns whether both nodes have a buffer.
    fn is_open(&self, id: BufferId) -> bool {
        self.old.state.buffer(id).is_some() && self.fresh.state.buffer(id).is_some()
    }

    /// Gives the steps of a draft their new stages.
    fn judge(&mut self, id: BufferId) -> Option<Setback> {
        let steps = &self.old.drafts.all.get(&id)?.steps;
        let mut fates: Vec<Fate> = steps.iter().map(|it| self.fate(id, it)).collect();
        // A log that has a step has those before it.
        let is_present = |(step, fate): (&Step, &Fate)| {
            !matches!(step.stage, Stage::Unsent | Stage::Settled)
                && matches!(fate, Fate::Unchanged | Fate::Found)
        };
        let present_count = steps.iter().zip(&fates).rposition(is_present).unwrap_or(0);
        for fate in fates[..present_count]
            .iter_mut()
            .filter(|it| **it == Fate::Doubtful)
        {
            *fate = Fate::Found;
        }
        let is_set_back = fates
            .iter()
            .any(|it| matches!(it, Fate::Doubtful | Fate::Missing));
        let mut setback = Setback {
            id,
            doubtful_count: 0,
            was_appended: false,
        };
        let mut unsent_count = 0;
        for (step, fate) in self
            .old
            .drafts
            .all
            .get_mut(&id)?
            .steps
            .iter_mut()
            .zip(fates)
        {
            // A proposal that builds on a missing step can only be refused.
            let is_doomed = is_set_back && step.stage.is_unlogged();
            if fate == Fate::Settled {
                step.stage = Stage::Settled;
            } else if fate == Fate::Found {
                step.stage = Stage::Found;
                self.delivery.await_sync();
            } else if fate != Fate::Unchanged || is_doomed {
                if let Stage::Proposed(proposal) | Stage::Arrived(proposal) = step.stage {
                    self.proposals.void(proposal);
                }
                setback.was_appended |= matches!(step.stage, Stage::Appended(..));
                step.stage = Stage::Unsent;
                unsent_count += 1;
            }
            if fate == Fate::Doubtful {
                setback.doubtful_count = unsent_count;
            }
        }
        if is_set_back {
            self.delivery.flights.abandon(id);
            // This keeps the old text on the screen. It fails for a closed buffer, which has none.
            projection::begin(self.old, id).ok();
        }
        let is_stranded = self.old.state.buffer(id).is_none() && !self.delivery.flights.has(id);
        (is_set_back || is_stranded).then_some(setback)
    }

    fn fate(&self, id: BufferId, step: &Step) -> Fate {
        let has_restarted = self.continuity.has_restarted;
        let present = if self.has_expired() {
            Fate::Found
        } else {
            Fate::Unchanged
        };
        match step.stage {
            Stage::Found if has_restarted => Fate::Doubtful,
            Stage::Found => Fate::Found,
            Stage::Unsent | Stage::Settled => Fate::Unchanged,
            Stage::Appended(seq, source) => match self.reaches.get(&id) {
                Some(reach) if seq <= reach.accepted && source == Source::User => present,
                Some(reach) if seq <= reach.certain => Fate::Unchanged,
                _ if source == Source::Daemon && !has_restarted => Fate::Settled,
                _ if canary::is_on(Canary::TailDropped) => Fate::Settled,
                Some(reach) if seq <= reach.possible => match source {
                    // Another leader may have applied it, without the steps before it.
                    Source::Daemon if self.has_group(id, step) => Fate::Settled,
                    _ => Fate::Doubtful,
                },
                Some(_) => Fate::Missing,
                None => Fate::Settled,
            },
            // The UI restores the whole of a private buffer, which no restart keeps.
            Stage::Arrived(_) if has_restarted && self.old.state.is_private(id) => Fate::Settled,
            Stage::Arrived(proposal) | Stage::Proposed(proposal) if has_restarted => {
                self.fate_after_restart(id, proposal)
            }
            Stage::Proposed(_) if self.has_expired() => match self.delivery.flights.accepted(id) {
                Some(_) => Fate::Unchanged,
                None => Fate::Doubtful,
            },
            Stage::Arrived(_) => present,
            Stage::Proposed(_) => Fate::Unchanged,
        }
    }

    fn fate_after_restart(&self, id: BufferId, proposal: ProposalId) -> Fate {
        let buffer = self.fresh.state.buffer(id);
        if self.has_expired() {
            Fate::Doubtful
        } else if buffer.and_then(|it| it.accepted(self.fresh.attachment)) < Some(proposal) {
            Fate::Missing
        } else {
            Fate::Unchanged
        }
    }

    fn has_group(&self, id: BufferId, step: &Step) -> bool {
        let buffer = self.fresh.state.buffer(id);
        buffer.is_some_and(|it| arrival::has_group(it, step.joining.group))
    }

    fn has_expired(&self) -> bool {
        self.old.attachment != self.fresh.attachment
    }

    /// Makes the unsent steps of a draft its projection, which is merged when it next follows.
    fn transplant(&mut self, setback: &Setback) -> Option<()> {
        let id = setback.id;
        let fresh = &mut *self.fresh;
        // After damage to the journal, the UI puts back its whole copy of the buffer.
        let [before, after] =
            [&self.old.state, &fresh.state].map(|it| records::SALVAGE_ID.get(it.meta()));
        if before != after {
            self.delivery.give_up(fresh, id);
            return None;
        }
        let fork = self.forks.get(&id).copied().unwrap_or(NO_VERSION);
        let base = fresh.revision_of_log(id).with_version(fork);
        let commands = self.delivery.command_groups(self.proposals);
        let tally = Tally::of(fresh.drafts.all.get(&id)?, fresh.shown(id)?, &commands);
        let draft = fresh.drafts.all.get_mut(&id)?;
        let evidence = Evidence::new(draft, setback.doubtful_count, tally);
        let separated = draft.separate();
        self.delivery
            .recoveries
            .add_text(&fresh.state, &draft.target, separated.erased);
        let mut patch = separated.patch;
        let found_count = evidence.count(&patch, fresh.state.buffer(id)?);
        if found_count > 0 {
            patch.advance(found_count);
            draft.promote(Stage::Unsent, Stage::Found, found_count);
            self.delivery.await_sync();
        }
        patch.repack();
        draft.rewrite(&mut patch);
        let splices = stroke::composed(&patch.strokes);
        fresh.drafts.trails.get_mut(&id)?.transplant(base, patch);
        if setback.was_appended && !splices.is_empty() {
            self.delivery.mark_late(fresh, id);
            self.events.push(ClientEvent::Overtaken {
                buffer: id,
                splices,
            });
        }
        Some(())
    }
}
