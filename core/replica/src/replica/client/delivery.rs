//! Takes the unsent steps of each draft to their buffer.
//!
//! Each step ends in the log once, or its text goes to `+Recovered`. A leader normally appends its
//! steps. Anyone else proposes them in [`flights`], and [`route`] decides which applies. A draft
//! can outlive its buffer and even its client, and is then merged into wherever its file is open.

mod flights;
mod route;

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use self::flights::{AfterRefusal, Flights};
pub(super) use self::route::awaits_lease;
pub(in crate::replica) use self::route::needs_lease;
use self::route::{Route, awaits_text, is_late};
use super::event::ClientEvent;
use super::outbox::Outbox;
use super::proposals::Proposals;
use super::recoveries::Recoveries;
use super::renames::Renames;
use super::unrecorded::Unrecorded;
use crate::ids::{BufferId, GroupId, ProposalId, Seq};
use crate::model::proposal::{Atomicity, Outcome};
use crate::protocol::ClientMessage;
use crate::replica::draft::history::{Stage, Target};
use crate::replica::draft::merge::{Timing, merge};
use crate::replica::draft::patch::Patch;
use crate::replica::draft::retrace;
use crate::replica::draft::stored::Stored;
use crate::replica::node::Node;
use crate::replica::projection;
use crate::replica::projection::following::{Sent, follow};
use crate::text::conflict::Conflict;

/// As a number of steps to promote, all that are at the stage.
const ALL_STEPS: usize = usize::MAX;

#[derive(Debug, Default)]
pub(super) struct Delivery {
    pub(super) flights: Flights,
    barrier: Barrier,
    /// Its flights and barriers that have no outcome yet. A flight that has landed is still here.
    undecided: BTreeMap<ProposalId, Purpose>,
    /// The names of the buffers whose late edits are announced once they are stored.
    late: BTreeMap<BufferId, String>,
    pub(super) recoveries: Recoveries,
    pub(super) renames: Renames,
    pub(super) unrecorded: Unrecorded,
}

/// An empty proposal, whose outcome says that the steps that were found in the log are synced.
///
/// Their own confirmations went to an attachment that has ended, but every outcome follows a sync.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Barrier {
    #[default]
    Unneeded,
    Needed,
    Proposed(ProposalId),
}

/// The reason for a proposal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Purpose {
    Strokes(BufferId),
    Barrier,
}

/// Sending.
impl Delivery {
    /// Lets each draft follow its log, and delivers what it can. Returns whether it has appended.
    pub(super) fn advance(
        &mut self,
        node: &mut Node,
        outbox: &Outbox,
        proposals: &mut Proposals,
        out: &mut Vec<ClientMessage>,
    ) -> bool {
        self.rehome_all(node);

        let mut has_appended = false;
        for id in Vec::from_iter(node.drafts.projections().map(|(id, _)| id)) {
            self.follow(node, outbox, id);

            // The next strokes build on those in flight, which may yet be refused.
            let has_unlogged_steps = node.has_draft(id);
            if self.flights.has(id) || !has_unlogged_steps {
                continue;
            }

            match Route::of(node, id) {
                Route::Append => {
                    has_appended = true;
                    if projection::commit(node, id).is_err() {
                        self.give_up(node, id);
                    }
                }
                Route::Propose => self.propose_strokes(node, id, proposals, out),
                Route::Wait => {}
            }
        }
        self.flights.trim(node);

        if self.barrier == Barrier::Needed {
            self.propose_barrier(node, proposals, out);
        }
        self.recoveries.propose(node, proposals, out);
        self.renames.propose(node, proposals, out);
        has_appended
    }

    /// Moves a projection to the newest logged text, unless it must wait for its flight.
    fn follow(&mut self, node: &mut Node, outbox: &Outbox, id: BufferId) {
        let Some(sent) = self.flights.progress(node, outbox, id) else {
            return;
        };
        let Some(conflicts) = follow(node, id, sent) else {
            return;
        };

        if matches!(sent, Sent::Arrived(..)) {
            self.flights.land(id);
        }
        self.add_conflicts(node, id, &conflicts);
    }

    fn propose_strokes(
        &mut self,
        node: &mut Node,
        buffer: BufferId,
        proposals: &mut Proposals,
        out: &mut Vec<ClientMessage>,
    ) {
        let Some(batch) = projection::batch(node, buffer) else {
            return;
        };

        let (id, message) = proposals.submit(node, Atomicity::All, batch.changes);
        node.drafts
            .promote(buffer, Stage::Unsent, Stage::Proposed(id), batch.step_count);
        self.flights.start(buffer, id, batch.stroke_count);
        self.undecided.insert(id, Purpose::Strokes(buffer));
        out.push(message);
    }

    fn propose_barrier(
        &mut self,
        node: &mut Node,
        proposals: &mut Proposals,
        out: &mut Vec<ClientMessage>,
    ) {
        let (id, message) = proposals.submit(node, Atomicity::All, Vec::new());
        self.barrier = Barrier::Proposed(id);
        self.undecided.insert(id, Purpose::Barrier);
        out.push(message);
    }

    /// Notes that steps have been found in the log. An earlier barrier does not cover them.
    pub(super) const fn await_sync(&mut self) {
        self.barrier = Barrier::Needed;
    }
}

/// Outcomes.
impl Delivery {
    /// Returns whether a flight or a barrier has no outcome yet.
    pub(super) fn awaits_outcome(&self) -> bool {
        !self.undecided.is_empty()
    }

    /// Returns whether one of this client's proposals has late edits, a rename or recovered text.
    pub(super) fn is_recovery(&self, node: &Node, id: ProposalId) -> bool {
        let has_late_edits = match self.undecided.get(&id) {
            Some(Purpose::Strokes(buffer)) => is_late(node, *buffer),
            Some(Purpose::Barrier) | None => false,
        };
        has_late_edits || self.recoveries.is_proposed(id) || self.renames.is_proposed(id)
    }

    /// Returns the undo groups of the undecided proposals that carry no strokes, such as a pipe's.
    pub(super) fn command_groups(&self, proposals: &Proposals) -> Vec<GroupId> {
        let others = proposals
            .ids()
            .filter(|id| !self.undecided.contains_key(id));
        others.map(|id| GroupId::new(id.raw())).collect()
    }

    /// Handles the outcome of any proposal. Returns what the client's owner should hear of it.
    pub(super) fn resolve(
        &mut self,
        node: &mut Node,
        id: ProposalId,
        outcome: Outcome,
    ) -> Option<ClientEvent> {
        if self.renames.is_proposed(id) {
            let recoveries = &mut self.recoveries;
            let news = self.renames.resolve(&node.state, id, &outcome, recoveries);
            return news.map(ClientEvent::Recovered);
        }
        if self.recoveries.is_proposed(id) {
            return self.recoveries.resolve(outcome).map(ClientEvent::Recovered);
        }

        match self.undecided.remove(&id) {
            Some(Purpose::Strokes(buffer)) => self.resolve_strokes(node, buffer, id, &outcome),
            Some(Purpose::Barrier) => self.resolve_barrier(node, id),
            None => return Some(ClientEvent::Decided { id, outcome }),
        }
        None
    }

    fn resolve_strokes(
        &mut self,
        node: &mut Node,
        buffer: BufferId,
        id: ProposalId,
        outcome: &Outcome,
    ) {
        // Whatever the outcome, a step that is still `Arrived` was in the last snapshot.
        node.drafts
            .promote(buffer, Stage::Arrived(id), Stage::Settled, ALL_STEPS);

        // Usually the entries have come first, and ended the flight.
        if !self.flights.is_current(buffer, id) {
            return;
        }
        let Err(refusal) = outcome else {
            self.flights.accept(buffer);
            return;
        };

        node.drafts
            .promote(buffer, Stage::Proposed(id), Stage::Unsent, ALL_STEPS);
        if self.flights.refuse(buffer, refusal) == AfterRefusal::GiveUp {
            self.give_up(node, buffer);
        }
    }

    fn resolve_barrier(&mut self, node: &mut Node, id: ProposalId) {
        // More steps have been found since it was sent, and all wait for the next.
        if self.barrier != Barrier::Proposed(id) {
            return;
        }

        self.barrier = Barrier::Unneeded;
        for draft in node.drafts.all.values_mut() {
            draft.promote(Stage::Found, Stage::Settled, ALL_STEPS);
        }
    }

    /// Marks a draft as late, so that the user hears when it has been stored.
    pub(super) fn mark_late(&mut self, node: &mut Node, id: BufferId) {
        if let Some(draft) = node.drafts.all.get_mut(&id) {
            draft.mark_late();
            self.late.insert(id, draft.target.name.clone());
        }
    }

    /// Returns a message for each buffer whose late edits have all been stored.
    pub(super) fn take_news(&mut self, node: &Node) -> impl Iterator<Item = String> {
        let stored = self.late.extract_if(.., |id, _| !is_late(node, *id));
        stored.map(|(_, name)| format!("text typed in {name} arrived late and is in the buffer"))
    }
}

/// Drafts that have lost their buffer or their client.
impl Delivery {
    /// Takes back what was appended to a closed buffer after its last accepted entry.
    pub(super) fn retract_after(&mut self, node: &mut Node, id: BufferId, accepted: Seq) {
        self.recover_unrecorded(node, id);
        if let Some(draft) = node.drafts.all.get_mut(&id) {
            draft.retract_after(accepted);
        }
    }

    fn rehome_all(&mut self, node: &mut Node) {
        let targets = node.drafts.all.values().map(|draft| &draft.target);
        let homeless = targets.filter(|target| target.find(&node.state) != Some(target.id));

        for id in Vec::from_iter(homeless.map(|target| target.id)) {
            // A flight may have been applied before the buffer closed, and would then land twice.
            if !self.flights.is_undecided(id) {
                self.rehome(node, id);
            }
        }
    }

    /// Moves the unlogged steps of a draft whose buffer was closed to where its file is open now.
    pub(super) fn rehome(&mut self, node: &mut Node, id: BufferId) {
        if !awaits_text(node, id)
            && let Some((target, patch)) = self.end_draft(node, id)
        {
            self.adopt(node, &target, patch);
        }
    }

    /// Takes over the draft of a client that has exited. `id` is its buffer, if it has one here.
    pub(super) fn restore(&mut self, node: &mut Node, stored: &Stored, id: Option<BufferId>) {
        let target = stored.target();
        let buffer = id.and_then(|id| node.shown(id));

        // Its `found` has the edits whose surroundings are in the text, and `missing` the others.
        let mut unpacked = stored.unpack(buffer);

        if let Some((id, buffer)) = id.zip(buffer) {
            // The first steps may have reached the log already. Those only need to be synced.
            let found_count = unpacked.evidence.count(&unpacked.found, buffer);
            unpacked.missing.advance(found_count);
            node.drafts.begin(&node.state, id);
            if found_count > 0
                && let Some(draft) = node.drafts.all.get_mut(&id)
            {
                draft.prepend_found(unpacked.found.advance(found_count));
                self.await_sync();
            }

            if let Some(cursor) = self.adopt(node, target, unpacked.found) {
                let revision = node.revision(id);
                node.drafts.restored.push((revision, cursor));
            }
        }

        // These edits have no certain place in the text.
        self.recoveries
            .add_patch(&node.state, target, &unpacked.missing);
        self.recoveries
            .add_text(&node.state, target, unpacked.unplaced);
    }

    /// Merges a patch into the shown text of its target, as if the user had just typed it.
    /// Returns where the last edit ends.
    fn adopt(&mut self, node: &mut Node, target: &Target, mut patch: Patch) -> Option<u64> {
        let home = target.find(&node.state);
        let writable = home.filter(|id| node.check_writable(*id).is_ok());
        let Some((id, shown)) = writable.and_then(|id| Some((id, node.shown(id)?))) else {
            self.recoveries.add_patch(&node.state, target, &patch);
            return None;
        };

        patch.repack();
        let known = retrace::changes_since(&patch.base, shown);
        let name = node.state.shown_name(id);
        let kind = shown.kind();
        let mut merged = merge(&patch, shown.text(), known, name, kind, Timing::Late);
        projection::renew_groups(node, &mut merged.strokes);

        let last_stroke = merged.strokes.last();
        let last_splice = last_stroke.and_then(|stroke| stroke.splices.first());
        let end = last_splice.map(|splice| splice.at.q0 + splice.count());

        for stroke in merged.strokes {
            let sent_count = self.flights.stroke_count(id);
            projection::add(node, id, stroke.splices, stroke.joining.group, sent_count)
                .expect("a merged stroke fits its writable buffer");
            self.mark_late(node, id);
        }
        self.add_conflicts(node, id, &merged.conflicts);
        end
    }

    /// Ends a draft, and returns its unlogged steps.
    fn end_draft(&mut self, node: &mut Node, id: BufferId) -> Option<(Target, Patch)> {
        let mut draft = node.drafts.remove(id)?;

        // The daemon has these steps, although their entries are not here.
        if let Some(proposal) = self.flights.accepted(id) {
            draft.promote(Stage::Proposed(proposal), Stage::Settled, ALL_STEPS);
        }
        self.flights.abandon(id);
        self.late.remove(&id);

        let separated = draft.separate();
        self.recoveries
            .add_text(&node.state, &draft.target, separated.erased);
        Some((draft.target, separated.patch))
    }
}

/// Text for `+Recovered`.
impl Delivery {
    /// Sends the unlogged steps of a draft to `+Recovered`.
    pub(super) fn give_up(&mut self, node: &mut Node, id: BufferId) {
        if let Some((target, patch)) = self.end_draft(node, id) {
            self.recoveries.add_patch(&node.state, &target, &patch);
        }
    }

    /// Sends the rejected text that a buffer's draft lacks to `+Recovered`.
    pub(super) fn recover_unrecorded(&mut self, node: &Node, id: BufferId) {
        if let Some((target, texts)) = self.unrecorded.take(id) {
            for text in texts.into_values() {
                self.recoveries.add_text(&node.state, &target, text);
            }
        }
    }

    fn add_conflicts(&mut self, node: &Node, id: BufferId, conflicts: &[Conflict]) {
        if !conflicts.is_empty()
            && let Some(target) = Target::of(&node.state, id)
        {
            // It would be untrue to announce that all of the late text is in the buffer.
            self.late.remove(&id);
            self.recoveries
                .add_conflicts(&node.state, &target, conflicts);
        }
    }
}
