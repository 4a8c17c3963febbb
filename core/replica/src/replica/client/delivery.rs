//! Takes the unsent steps of each draft to their buffer.
//!
//! A leader appends them. Anyone else proposes them, one proposal at a time for each buffer. The
//! next, with all the edits made meanwhile, is sent when the entries arrive; the outcome, which
//! needs a disk sync, comes later.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::event::ClientEvent;
use super::outbox::Outbox;
use super::proposals::Proposals;
use super::recoveries::Recoveries;
use super::renames::Renames;
use super::unrecorded::Unrecorded;
use crate::ids::{AttachmentId, BufferId, GroupId, ProposalId, Seq, Shard};
use crate::model::entry::{AttachmentKind, BufferKind};
use crate::model::proposal::{Atomicity, Outcome, Refusal};
use crate::protocol::v2::ClientMessage;
use crate::replica::draft::history::{Draft, Stage, Target};
use crate::replica::draft::merge::{Timing, merge};
use crate::replica::draft::patch::Patch;
use crate::replica::draft::retrace;
use crate::replica::draft::stored::Stored;
use crate::replica::node::Node;
use crate::replica::projection;
use crate::replica::projection::following::{Sent, follow};
use crate::replica::sharing::{self, Tie};
use crate::text::conflict::Conflict;

/// How often in a row strokes are proposed again for a reason that this client cannot see.
const REFUSAL_COUNT_MAX: u8 = 8;

/// The proposal that a buffer's next strokes wait for.
#[derive(Clone, Copy, Debug)]
pub(super) struct Flight {
    pub(super) id: ProposalId,
    stroke_count: usize,
    /// The daemon has stored it, but this replica may not have its entries yet.
    pub(super) is_accepted: bool,
}

/// An empty proposal, whose outcome says that the steps that were found in the log are synced.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Barrier {
    #[default]
    Unneeded,
    Needed,
    Proposed(ProposalId),
}

#[derive(Debug, Default)]
pub(super) struct Delivery {
    barrier: Barrier,
    pub(super) flights: BTreeMap<BufferId, Flight>,
    /// The proposals that have no outcome yet, with the buffer of their strokes.
    pub(super) undecided: BTreeMap<ProposalId, Option<BufferId>>,
    refusal_counts: BTreeMap<BufferId, u8>,
    /// The names of the buffers whose late edits are announced once they are stored.
    late: BTreeMap<BufferId, String>,
    pub(super) recoveries: Recoveries,
    pub(super) renames: Renames,
    pub(super) unrecorded: Unrecorded,
}

impl Delivery {
    /// Returns how many strokes of a buffer's projection are on their way.
    pub(super) fn sent_count(&self, id: BufferId) -> usize {
        self.flights.get(&id).map_or(0, |it| it.stroke_count)
    }

    /// Lets each draft follow its log, and delivers what it can. Returns whether it has appended.
    pub(super) fn advance(
        &mut self,
        node: &mut Node,
        outbox: &Outbox,
        proposals: &mut Proposals,
        out: &mut Vec<ClientMessage>,
    ) -> bool {
        let is_homeless = |it: &&Draft| it.target.find(&node.state) != Some(it.target.id);
        let homeless = node.drafts.all.values().filter(is_homeless);
        for id in Vec::from_iter(homeless.map(|it| it.target.id)) {
            if self.flights.get(&id).is_none_or(|it| it.is_accepted) {
                self.rehome(node, id);
            }
        }
        let mut has_appended = false;
        for id in Vec::from_iter(node.drafts.projections().map(|(id, _)| id)) {
            self.follow(node, outbox, id);
            if self.flights.contains_key(&id) || !node.has_draft(id) || awaits_text(node, id) {
                continue;
            }
            if may_append(node, id) {
                has_appended = true;
                if projection::commit(node, id).is_err() {
                    self.give_up(node, id);
                }
            } else if !awaits_lease(node, id) {
                self.propose(node, id, proposals, out);
            }
        }
        self.refusal_counts.retain(|id, _| node.has_draft(*id));
        if self.barrier == Barrier::Needed {
            let (id, message) = proposals.submit(node, Atomicity::All, Vec::new());
            self.barrier = Barrier::Proposed(id);
            self.undecided.insert(id, None);
            out.push(message);
        }
        self.recoveries.propose(node, proposals, out);
        self.renames.propose(node, proposals, out);
        has_appended
    }

    /// Returns whether one of this client's proposals has late edits, a rename or recovered text.
    pub(super) fn is_recovery(&self, node: &Node, id: ProposalId) -> bool {
        let buffer = self.undecided.get(&id).copied().flatten();
        buffer.is_some_and(|buffer| is_late(node, buffer))
            || self.recoveries.is_proposed(id)
            || self.renames.is_proposed(id)
    }

    /// Returns the undo groups of the undecided proposals that carry no strokes, such as a pipe's.
    pub(super) fn command_groups(&self, proposals: &Proposals) -> Vec<GroupId> {
        let others = proposals
            .ids()
            .filter(|id| !self.undecided.contains_key(id));
        others.map(|id| GroupId::new(id.raw())).collect()
    }

    /// Notes that steps have been found in the log.
    pub(super) const fn await_sync(&mut self) {
        self.barrier = Barrier::Needed;
    }

    fn follow(&mut self, node: &mut Node, outbox: &Outbox, id: BufferId) {
        let sent = self
            .flights
            .get(&id)
            .map_or(Some(Sent::Nothing), |it| it.progress(node, outbox, id));
        let Some(conflicts) = sent.and_then(|sent| follow(node, id, sent)) else {
            return;
        };
        if let Some(Sent::Arrived(..)) = sent {
            self.flights.remove(&id);
            self.refusal_counts.remove(&id);
        }
        self.add_conflicts(node, id, &conflicts);
    }

    fn propose(
        &mut self,
        node: &mut Node,
        buffer: BufferId,
        proposals: &mut Proposals,
        out: &mut Vec<ClientMessage>,
    ) {
        // An exclusive UI may be an older one, which makes each continued stroke an undo step.
        let holder = node
            .log
            .lease(Shard::Buffer(buffer))
            .unwrap_or_default()
            .holder;
        let is_sticky = sharing::shares(&node.state, holder) || is_late(node, buffer);
        let Some(batch) = projection::batch(node, buffer, is_sticky) else {
            return;
        };
        let (id, message) = proposals.submit(node, Atomicity::All, batch.changes);
        node.drafts
            .promote(buffer, Stage::Unsent, Stage::Proposed(id), batch.step_count);
        let flight = Flight {
            id,
            stroke_count: batch.stroke_count,
            is_accepted: false,
        };
        self.flights.insert(buffer, flight);
        self.undecided.insert(id, Some(buffer));
        out.push(message);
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
            news.map(ClientEvent::Recovered)
        } else if self.recoveries.is_proposed(id) {
            self.recoveries.resolve(outcome).map(ClientEvent::Recovered)
        } else if self.undecided.contains_key(&id) {
            self.resolve_strokes(node, id, &outcome);
            None
        } else {
            Some(ClientEvent::Decided { id, outcome })
        }
    }

    fn resolve_strokes(&mut self, node: &mut Node, id: ProposalId, outcome: &Outcome) {
        if self.barrier == Barrier::Proposed(id) {
            self.barrier = Barrier::Unneeded;
            for draft in node.drafts.all.values_mut() {
                draft.promote(Stage::Found, Stage::Settled, usize::MAX);
            }
        }
        let Some(buffer) = self.undecided.remove(&id).flatten() else {
            return;
        };
        // Whatever the outcome, a step that is still `Arrived` was in the last snapshot.
        node.drafts
            .promote(buffer, Stage::Arrived(id), Stage::Settled, usize::MAX);
        let Some(flight) = self.flights.get_mut(&buffer).filter(|it| it.id == id) else {
            return;
        };
        let Err(refusal) = outcome else {
            flight.is_accepted = true;
            return;
        };
        self.flights.remove(&buffer);
        node.drafts
            .promote(buffer, Stage::Proposed(id), Stage::Unsent, usize::MAX);
        // The entries that caused a conflict, or the snapshot that a stale base needs, come first.
        if !matches!(refusal, Refusal::Retry(_)) {
            let count = self.refusal_counts.entry(buffer).or_default();
            *count += 1;
            if *count >= REFUSAL_COUNT_MAX {
                self.give_up(node, buffer);
            }
        }
    }

    /// Sends the unlogged steps of a draft to `+Recovered`.
    pub(super) fn give_up(&mut self, node: &mut Node, id: BufferId) {
        if let Some((target, patch)) = self.take(node, id) {
            self.recoveries.add_patch(&node.state, &target, &patch);
        }
    }

    /// Takes back what was appended to a closed buffer after its last accepted entry.
    pub(super) fn retract_after(&mut self, node: &mut Node, id: BufferId, accepted: Seq) {
        self.recover_unrecorded(node, id);
        if let Some(draft) = node.drafts.all.get_mut(&id) {
            draft.retract_after(accepted);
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

    /// Moves the unlogged steps of a draft whose buffer was closed to where its file is open now.
    pub(super) fn rehome(&mut self, node: &mut Node, id: BufferId) {
        if !awaits_text(node, id)
            && let Some((target, patch)) = self.take(node, id)
        {
            self.adopt(node, &target, patch);
        }
    }

    /// Ends a draft, and returns its unlogged steps.
    fn take(&mut self, node: &mut Node, id: BufferId) -> Option<(Target, Patch)> {
        let mut draft = node.drafts.remove(id)?;
        if let Some(flight) = self.flights.remove(&id).filter(|it| it.is_accepted) {
            draft.promote(Stage::Proposed(flight.id), Stage::Settled, usize::MAX);
        }
        self.late.remove(&id);
        let separated = draft.separate();
        self.recoveries
            .add_text(&node.state, &draft.target, separated.erased);
        Some((draft.target, separated.patch))
    }

    /// Takes over the draft of a client that has exited. `id` is its buffer, if it has one here.
    pub(super) fn restore(&mut self, node: &mut Node, stored: &Stored, id: Option<BufferId>) {
        let target = stored.target();
        let buffer = id.and_then(|id| node.shown(id));
        let mut unpacked = stored.unpack(buffer);
        if let Some((id, buffer)) = id.zip(buffer) {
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
        self.recoveries
            .add_patch(&node.state, target, &unpacked.missing);
        self.recoveries
            .add_text(&node.state, target, unpacked.unplaced);
    }

    /// Merges a patch into the shown text of its target, as if the user had just typed it.
    /// Returns where the last edit ends.
    fn adopt(&mut self, node: &mut Node, target: &Target, mut patch: Patch) -> Option<u64> {
        let id = target
            .find(&node.state)
            .filter(|id| node.check_writable(*id).is_ok());
        let Some((id, shown)) = id.and_then(|id| Some((id, node.shown(id)?))) else {
            self.recoveries.add_patch(&node.state, target, &patch);
            return None;
        };
        patch.repack();
        let known = retrace::changes_since(&patch.base, shown);
        let name = node.state.shown_name(id);
        let mut merged = merge(
            &patch,
            shown.text(),
            known,
            name,
            shown.kind(),
            Timing::Late,
        );
        projection::renew_groups(node, &mut merged.strokes);
        let last = merged
            .strokes
            .last()
            .and_then(|stroke| stroke.splices.first());
        let end = last.map(|splice| splice.at.q0 + splice.text.chars().count() as u64);
        for stroke in merged.strokes {
            let group = stroke.joining.group;
            projection::add(node, id, stroke.splices, group, self.sent_count(id))
                .expect("a merged stroke fits its writable buffer");
            self.mark_late(node, id);
        }
        self.add_conflicts(node, id, &merged.conflicts);
        end
    }

    fn add_conflicts(&mut self, node: &Node, id: BufferId, conflicts: &[Conflict]) {
        if !conflicts.is_empty()
            && let Some(target) = Target::of(&node.state, id)
        {
            self.late.remove(&id);
            self.recoveries
                .add_conflicts(&node.state, &target, conflicts);
        }
    }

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

impl Flight {
    /// Returns where its strokes are, or `None` if only its outcome can tell.
    fn progress(self, node: &Node, outbox: &Outbox, buffer: BufferId) -> Option<Sent> {
        let latest = node.state.buffer(buffer)?.accepted(node.attachment);
        let has_expired = AttachmentId::issuer_of(self.id.raw()) != node.attachment;
        if latest < Some(self.id) && !has_expired {
            return Some(Sent::UnderWay(self.stroke_count));
        }
        if self.is_accepted {
            return Some(Sent::Arrived(self.stroke_count, Stage::Settled));
        }
        // If this client has applied it as the leader, the daemon may yet reject the entries.
        let is_unconfirmed = outbox.has_unacked(node, self.id);
        let arrived = Sent::Arrived(self.stroke_count, Stage::Arrived(self.id));
        (latest == Some(self.id) && !is_unconfirmed).then_some(arrived)
    }
}

fn is_late(node: &Node, id: BufferId) -> bool {
    node.drafts.all.get(&id).is_some_and(Draft::is_late)
}

/// Returns whether a draft's file was opened again, and has yet to reach this client.
fn awaits_text(node: &Node, id: BufferId) -> bool {
    let draft = node.drafts.all.get(&id);
    let home = draft.and_then(|it| it.target.find(&node.state));
    home.is_some_and(|home| node.state.awaits_text(home))
}

fn may_append(node: &Node, id: BufferId) -> bool {
    // If a buffer has lost its windows, only a proposal makes the layout's leader open one.
    let is_tag = node
        .state
        .buffer(id)
        .is_some_and(|it| it.kind() == BufferKind::Tag);
    node.leads(Shard::Buffer(id)) && (is_tag || node.state.windows_of(id).next().is_some())
}

/// Returns whether a draft waits for its buffer's lease, which the client's owner must request.
pub(super) fn awaits_lease(node: &Node, id: BufferId) -> bool {
    !is_late(node, id) && needs_lease(node, id)
}

/// Returns whether a UI should take a buffer's lease to edit it, and not propose.
pub(in crate::replica) fn needs_lease(node: &Node, id: BufferId) -> bool {
    let holder = node.log.lease(Shard::Buffer(id)).unwrap_or_default().holder;
    let leader = node.state.meta().attachments.get(&holder);
    let is_tool = leader.is_some_and(|leader| leader.kind != AttachmentKind::Ui);
    if super::sharing::is_sharing(node) {
        // Only a tag's leader can tell the user's edits to the name from the editor's own.
        is_tool || sharing::tie(&node.state, Shard::Buffer(id)) == Tie::Tag
    } else {
        is_tool && node.leads(Shard::Layout)
    }
}
