//! Coordinates the authority's parts when leases move between sharing UIs. `turns` decides whose
//! turn it is, and `liveness` who has stopped answering.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use super::attachments::Role;
use super::proposals::Part;
use super::round_trips::PROBE;
use super::turns::Turn;
use super::{Authority, Output};
use crate::canary::{self, Canary};
use crate::ids::{AttachmentId, BufferId, ConnectionId, Millis, ProposalId, SERVER, Shard};
use crate::limits;
use crate::model::entry::MetaOp;
use crate::model::proposal::{Atomicity, Change, Proposal};
use crate::model::records::SHARING_UI;
use crate::model::role;
use crate::protocol::ServerMessage;
use crate::replica::sharing::{self, Tie};
use crate::replica::windows;
use crate::sort::Gather;

/// Requests.
impl Authority {
    /// Gives the sharing UIs more time if their links are slow.
    pub fn measure_round_trips(&mut self) {
        if self.round_trips.is_enabled {
            return;
        }
        self.round_trips.is_enabled = true;
        for ui in sharing::uis(self.node.state()) {
            self.round_trips.measure(ui);
        }
    }

    /// Notes that the user of a sharing UI has acted, in the focused buffer if there is one.
    pub fn note_activity(
        &mut self,
        now: Millis,
        ui: AttachmentId,
        buffer: Option<BufferId>,
        out: &mut Vec<Output>,
    ) {
        if self.shares(ui) {
            self.liveness.clear(ui);
            self.turns.note_activity(now, ui, buffer);
            self.settle(now, out);
        }
    }

    /// Returns whether an attachment is a sharing UI.
    #[must_use]
    pub fn shares(&self, id: AttachmentId) -> bool {
        sharing::shares(self.node.state(), id)
    }

    /// Returns whether a UI leads the session, or can have the lead whenever it needs it.
    #[must_use]
    pub fn can_lead(&self, ui: AttachmentId) -> bool {
        self.node.log().is_held_by(Shard::Layout, ui) || self.is_available(ui)
    }

    /// Asks a sharing UI for a sign of life. It is suspended unless it gives one in time.
    pub fn ping(&mut self, now: Millis, ui: AttachmentId, out: &mut Vec<Output>) {
        self.liveness.note_ping(ui);
        self.send_empty_proposal(ui, out);
        self.settle(now, out);
    }

    /// Returns whether a UI has neither answered [`Self::ping`] nor been suspended yet.
    #[must_use]
    pub fn is_pinged(&self, ui: AttachmentId) -> bool {
        self.liveness.is_pinged(ui)
    }

    /// Records that a UI shares, unless it is a watcher.
    pub(super) fn record_sharing(&mut self, ui: AttachmentId) {
        if !self.shares(ui) && self.attachments.role(ui) == Some(Role::Ui) {
            let (key, value) = SHARING_UI.at(ui).entry("");
            let owner = Some((ui, value.clone()));
            self.attachments.set_owner(key.clone(), owner);
            let value = Some(value);
            let appended = self.node.append_meta(MetaOp::Setting { key, value });
            debug_assert!(appended.is_ok(), "a setting always applies");
            self.journal_attachment(ui);
        }
    }

    /// Gives the lead to a sharing UI that has just attached, if other UIs are there to share with.
    /// Returns whether there are. Otherwise it has to take over.
    pub(super) fn join_others(&mut self, now: Millis, ui: AttachmentId) -> bool {
        let has_others = self.has_ui_besides(ui);
        if has_others {
            // A UI that was alone has not reported where it is.
            let was_alone = |_: &_| sharing::uis(self.node.state()).count() == 2;
            if let Some(leader) = self.leading_ui().filter(was_alone) {
                let focus = windows::focus_view(&self.node);
                let buffer = focus.and_then(|view| self.node.state().buffer_of(view));
                self.turns.note_activity(Millis::default(), leader, buffer);
            }
            self.turns.note_activity(now, ui, None);
            self.turns.request(ui, [Shard::Layout]);
        }
        has_others
    }

    fn is_available(&self, ui: AttachmentId) -> bool {
        self.shares(ui) && self.connection_of(ui).is_some() && !self.liveness.is_suspended(ui)
    }

    fn has_ui_besides(&self, ui: AttachmentId) -> bool {
        sharing::uis(self.node.state()).any(|other| other != ui && self.is_available(other))
    }

    /// Sends a message that changes nothing, and that every client answers.
    fn send_empty_proposal(&mut self, ui: AttachmentId, out: &mut Vec<Output>) {
        if let Some(connection) = self.connection_of(ui) {
            out.push(Output::Send(
                connection,
                empty_proposal(self.node.new_proposal()),
            ));
        }
    }

    /// Continues to measure the round trip of a connection that has just sent a message.
    pub(super) fn probe(&mut self, now: Millis, from: ConnectionId, out: &mut Vec<Output>) {
        let is_due = |ui: &AttachmentId| self.round_trips.needs_probe(*ui) && self.shares(*ui);
        let Some(ui) = self.attachment_of(from).filter(is_due) else {
            return;
        };
        out.push(Output::Send(from, empty_proposal(PROBE)));
        self.round_trips.note_probe(now, ui);
    }
}

/// Turns.
impl Authority {
    /// Gives a session without a leading UI to the sharing UI that was active last.
    pub(super) fn fill_vacant_lead(&mut self, now: Millis) {
        if self.leading_ui().is_some() {
            return;
        }
        let all = sharing::uis(self.node.state());
        let heir = (self.turns.by_recency().chain(all)).find(|ui| self.is_available(*ui));
        if let Some(ui) = heir {
            let (shards, is_requested) = ([Shard::Layout].into(), false);
            let turn = Turn {
                ui,
                shards,
                is_requested,
            };
            self.carry_out_turn(now, &turn);
        }
    }

    /// Ends a turn whose transfers are complete, and starts the next. Returns whether it did.
    pub(super) fn advance_turn(&mut self, now: Millis, out: &mut Vec<Output>) -> bool {
        if self.leases.transfers().next().is_some() {
            self.turns.pause();
            return false;
        }
        if let Some(ui) = self.turns.finish() {
            // A client acts between messages. This keeps its grants apart from the next request.
            self.send_empty_proposal(ui, out);
        }
        let node = &self.node;
        let holder = |shard| {
            let holder = node.log().lease(shard)?.holder;
            sharing::shares(node.state(), holder).then_some(holder)
        };
        let Some(turn) = self.turns.start(now, holder) else {
            return false;
        };
        self.carry_out_turn(now, &turn);
        true
    }

    fn carry_out_turn(&mut self, now: Millis, turn: &Turn) {
        let mut shards = turn.shards.clone();
        if shards.contains(&Shard::Layout) {
            self.leases.set_leading_ui(turn.ui);
            let (state, log) = (self.node.state(), self.node.log());
            let occupied = self.turns.occupied(turn.ui);
            shards.extend(log.shards().filter(|shard| {
                let holder = log.lease(*shard).unwrap_or_default().holder;
                let is_tied = match sharing::tie(state, *shard) {
                    Tie::Lead => turn.is_requested || !occupied.contains(shard),
                    Tie::Tag => !occupied.contains(shard),
                    Tie::None => false,
                };
                holder == SERVER || is_tied && self.attachments.is_ui(holder)
            }));
        }
        let shards = Vec::from_iter(shards);
        self.change_leases(now, |leases| {
            leases.request_for_ui(now, turn.ui, &shards, false);
        });
    }

    /// Requests the shards of an atomic proposal for the leading UI, if several sharing UIs hold
    /// them. Returns whether the proposal has to wait for that.
    pub(super) fn gather(&mut self, part: &Part) -> bool {
        let shown = part.proposal().changes.iter().filter_map(|it| match it {
            Change::Show { buffer, .. } => Some(Shard::Buffer(*buffer)),
            _ => None,
        });
        let shards: BTreeSet<Shard> = part.shards(&self.node).chain(shown).collect();
        let leases = shards.iter().filter_map(|it| self.node.log().lease(*it));
        let holders: BTreeSet<AttachmentId> = leases.map(|lease| lease.holder).gather();
        let is_scattered =
            part.is_atomic() && holders.len() > 1 && holders.iter().all(|id| self.shares(*id));
        let Some(leader) = self.leading_ui().filter(|_| is_scattered) else {
            return false;
        };
        // During a transfer, it is too early to tell what will be missing.
        if self.leases.transfers().next().is_none() && self.is_available(leader) {
            self.turns.request(leader, shards);
        }
        true
    }
}

/// Suspension.
impl Authority {
    /// Starts the deadlines of the sharing UIs that keep transfers or proposals waiting.
    pub(super) fn watch_holders(&mut self, now: Millis) {
        let transfers = self.leases.transfers();
        let leases = transfers.filter_map(|(shard, _)| self.node.log().lease(shard));
        let mut awaited: BTreeSet<AttachmentId> = leases.map(|lease| lease.holder).gather();
        awaited.retain(|holder| self.shares(*holder));

        // This runs for every message, and a proposal can have a thousand shards.
        let has_several_uis = sharing::uis(self.node.state()).nth(1).is_some();
        for part in self.proposals.parts() {
            let author = part.origin().author;
            if !has_several_uis && !self.is_user(author) {
                continue;
            }

            let shards = part.shards(&self.node);
            let leases = shards.filter_map(|shard| self.node.log().lease(shard));
            let holders = leases.map(|lease| lease.holder);
            awaited.extend(holders.filter(|id| self.is_impatient(author, *id)));
        }
        // More time only helps a UI that can still answer.
        let patience_ms = |ui| match self.attachments.connection_of(ui) {
            Some(_) => self.round_trips.patience_ms(ui),
            None => limits::TRANSFER_MS,
        };
        self.liveness.set_awaited(now, awaited, patience_ms);
    }

    /// Returns whether an author's wait can cost a holder its leases. Tools and the daemon propose
    /// all the time, so they wait for the only UI, which may be slow or offline.
    fn is_impatient(&self, author: AttachmentId, holder: AttachmentId) -> bool {
        let is_due = author != holder && !canary::is_on(Canary::NeverSuspended);
        is_due && self.shares(holder) && (self.is_user(author) || self.has_ui_besides(holder))
    }

    fn is_user(&self, author: AttachmentId) -> bool {
        let attached = self.node.state().meta().attachments.get(&author);
        attached.is_some_and(|user| role::Role::of(user.kind, &user.name) != role::Role::Tool)
    }

    /// Takes the leases of the UIs that have not answered in time.
    pub(super) fn suspend_silent(&mut self, now: Millis) {
        for ui in self.liveness.expire(now) {
            self.turns.forget(ui);
            self.round_trips.measure(ui);
            self.change_leases(now, |leases| leases.revoke_all(now, ui));
        }
    }
}

const fn empty_proposal(id: ProposalId) -> ServerMessage {
    ServerMessage::Propose(Proposal {
        author: SERVER,
        id,
        atomicity: Atomicity::Each,
        changes: Vec::new(),
    })
}
