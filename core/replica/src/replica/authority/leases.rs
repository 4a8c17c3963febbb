//! Leases: which attachment may append to each shard, and how that changes.
//!
//! The metalog records holders and epochs, so that every replica knows them. [`Leases`] adds what
//! only the authority needs, and [`LeaseChange`] has the transitions.
//!
//! 1. A UI that takes over waits for the holder until one deadline, which nobody can extend. Then
//!    the lease is reclaimed.
//! 2. A tool with permission leads single buffers for a limited time. It can only ask: at the
//!    deadline, its request fails and the holder keeps the lease.
//! 3. Every grant and reclaim starts a new epoch, which fences off the old holder's entries.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use super::attachments::{Attachments, Role};
use super::reservations::Reservations;
use super::round_trips::RoundTrips;
use crate::canary::{self, Canary};
use crate::ids::{AttachmentId, Epoch, Millis, SERVER, Seq, Shard};
use crate::limits;
use crate::model::entry::{BufferKind, MetaOp};
use crate::model::meta::Lease;
use crate::model::state::State;
use crate::protocol::{ErrorCode, ErrorMessage};
use crate::replica::departures;
use crate::replica::node::Node;
use crate::replica::sharing::{self, Tie};
use crate::stored::Mark;

/// The state of a shard's lease. A grant returns it to `Held` from any other.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum LeaseState {
    /// Nobody is waiting for it.
    Held,
    /// The daemon keeps it while it loads a file. Afterwards it goes to the leading UI.
    Loading,
    /// A UI is waiting for it, and gets it by the deadline. Proposals wait meanwhile.
    Transferring { to: AttachmentId, deadline: Millis },
    /// A tool has asked for it, and is refused at the deadline.
    Requested { by: AttachmentId, deadline: Millis },
}

impl LeaseState {
    /// Returns who is waiting for the lease, and until when.
    const fn waiter(self) -> Option<(AttachmentId, Millis)> {
        match self {
            Self::Held | Self::Loading => None,
            Self::Transferring { to: id, deadline } | Self::Requested { by: id, deadline } => {
                Some((id, deadline))
            }
        }
    }
}

#[derive(Debug, Default)]
pub(super) struct Leases {
    /// The UI that gets every lease that nobody else has asked for.
    leading_ui: Option<AttachmentId>,
    /// Omits the shards that are [`LeaseState::Held`].
    states: BTreeMap<Shard, LeaseState>,
    /// When each lease that a tool holds runs out.
    tool_expiries: BTreeMap<Shard, Millis>,
}

impl Leases {
    pub(super) fn with_leading_ui(leading_ui: Option<AttachmentId>) -> Self {
        Self {
            leading_ui,
            ..Self::default()
        }
    }

    pub(super) const fn leading_ui(&self) -> Option<AttachmentId> {
        self.leading_ui
    }

    pub(super) const fn set_leading_ui(&mut self, ui: AttachmentId) {
        self.leading_ui = Some(ui);
    }

    pub(super) fn begin_load(&mut self, shard: Shard) {
        self.states.insert(shard, LeaseState::Loading);
    }

    pub(super) fn end_load(&mut self, shard: Shard) {
        if self.is_loading(shard) {
            self.states.remove(&shard);
        }
    }

    pub(super) fn is_loading(&self, shard: Shard) -> bool {
        self.state(shard) == LeaseState::Loading
    }

    pub(super) fn is_transferring(&self, shard: Shard) -> bool {
        matches!(self.state(shard), LeaseState::Transferring { .. })
    }

    /// Returns the shards that are being transferred, each with the UI that gets it.
    pub(super) fn transfers(&self) -> impl Iterator<Item = (Shard, AttachmentId)> {
        self.states.iter().filter_map(|(shard, state)| match state {
            LeaseState::Transferring { to, .. } => Some((*shard, *to)),
            _ => None,
        })
    }

    pub(super) fn next_deadline(&self) -> Option<Millis> {
        let waits = self.states.values().filter_map(|state| state.waiter());
        let expiries = self.tool_expiries.values().copied();
        waits.map(|(_, deadline)| deadline).chain(expiries).min()
    }

    fn state(&self, shard: Shard) -> LeaseState {
        self.states.get(&shard).copied().unwrap_or(LeaseState::Held)
    }

    fn forget(&mut self, shard: Shard) {
        self.states.remove(&shard);
        self.tool_expiries.remove(&shard);
    }
}

/// Changes leases, and appends each change to the metalog.
pub(super) struct LeaseChange<'a> {
    pub leases: &'a mut Leases,
    pub node: &'a mut Node,
    pub attachments: &'a Attachments,
    pub reservations: &'a mut Reservations,
    pub round_trips: &'a RoundTrips,
    /// The holders that were fenced off. The caller must withdraw their proposals.
    pub displaced: BTreeSet<AttachmentId>,
}

/// Requests from clients.
impl LeaseChange<'_> {
    /// Makes a UI the leading one. Connected tools keep their leases; the user takes those back one
    /// buffer at a time.
    pub(super) fn take_over(&mut self, now: Millis, ui: AttachmentId, is_steal: bool) {
        self.leases.leading_ui = Some(ui);
        let shards = self.shards_where(|shard, lease| {
            !(self.leases.tool_expiries.contains_key(&shard) && self.is_connected(lease.holder))
        });
        self.request_for_ui(now, ui, &shards, is_steal);
    }

    /// Gives shards to a UI. A connected holder is asked to release them, unless this is a steal.
    pub(super) fn request_for_ui(
        &mut self,
        now: Millis,
        ui: AttachmentId,
        shards: &[Shard],
        is_steal: bool,
    ) {
        for &shard in shards {
            let Some(lease) = self.node.log().lease(shard) else {
                continue;
            };
            if shard.is_pinned() || self.leases.is_loading(shard) {
                continue;
            }
            if lease.holder == ui && lease.released.is_none() {
                self.refuse_waiter(shard);
                continue;
            }
            self.refuse_tool(shard);
            if lease.holder == SERVER {
                self.grant(shard, ui);
            } else if is_steal || !self.is_connected(lease.holder) {
                self.reclaim(shard);
                self.grant(shard, ui);
            } else {
                self.begin_transfer(now, shard, ui);
            }
        }
    }

    /// Gives a tool the buffers that the daemon holds, renews those that the tool holds, and asks
    /// the holders of the others. On an error, nothing changes.
    pub(super) fn request_for_tool(
        &mut self,
        now: Millis,
        tool: AttachmentId,
        shards: &[Shard],
    ) -> Result<(), ErrorMessage> {
        let Some(ms) = self.tool_lease_ms(tool) else {
            let message =
                "this tool does not have permission to lead buffers; use a proposal instead";
            return Err(ErrorMessage::new(ErrorCode::Denied, message));
        };
        if shards.is_empty()
            || !shards
                .iter()
                .all(|shard| is_body(self.node.state(), *shard))
        {
            let message = "a tool can only lead existing buffers, and must list each one";
            return Err(ErrorMessage::new(ErrorCode::Denied, message));
        }
        let is_busy = |shard| self.leases.is_loading(shard) || self.leases.is_transferring(shard);
        if shards.iter().copied().any(is_busy) {
            let message = "the buffer is loading or being handed to a UI; try again later";
            return Err(ErrorMessage::new(ErrorCode::Retry, message));
        }
        for &shard in shards {
            let lease = self.lease(shard);
            if lease.holder == tool && lease.released.is_none() {
                self.leases.tool_expiries.insert(shard, now.after(ms));
            } else if lease.holder == SERVER {
                self.grant_to_waiter(now, shard, tool);
            } else {
                self.refuse_tool(shard);
                let deadline = now.after(self.round_trips.patience_ms(lease.holder));
                self.ask_holder(shard, tool, LeaseState::Requested { by: tool, deadline });
            }
        }
        Ok(())
    }

    /// Passes on a lease that its holder gives up after entry `seq`.
    pub(super) fn release(&mut self, now: Millis, from: AttachmentId, shard: Shard, seq: Seq) {
        // If it was reclaimed meanwhile or entries are missing, the deadline settles it.
        let log = self.node.log();
        let is_valid = log.is_held_by(shard, from) && log.mark(shard).is_some_and(|m| m.seq == seq);
        let release = MetaOp::LeaseRelease { shard, seq };
        if !is_valid || self.node.append_meta(release).is_err() {
            return;
        }
        // A sharing UI keeps a file that nobody is waiting for any more.
        let (state, leading_ui) = (self.node.state(), self.leases.leading_ui);
        let keeps = sharing::tie(state, shard) == Tie::None
            && sharing::shares(state, from)
            && leading_ui.is_some();
        match self.waiter(shard).or(leading_ui) {
            _ if keeps && self.waiter(shard).is_none() => {
                self.reclaim(shard);
                self.grant(shard, from);
            }
            Some(to) if to != from => self.grant_to_waiter(now, shard, to),
            // For example, the tool that asked for it has already been refused.
            _ => {
                self.reclaim(shard);
                self.grant_to_leading_ui(shard);
            }
        }
    }

    /// Creates a shard for a client. A UI may still do this while it is being taken over; the shard
    /// then joins the transfer.
    pub(super) fn create_shard(
        &mut self,
        now: Millis,
        from: AttachmentId,
        shard: Shard,
    ) -> Result<(), ErrorMessage> {
        let leading_ui = self.leases.leading_ui;
        let holds = |(shard, _)| self.node.log().is_held_by(shard, from);
        let (code, message) = if shard.is_pinned() || shard == Shard::Layout {
            (ErrorCode::Denied, "only the daemon can create this shard")
        } else if leading_ui != Some(from) && !self.leases.transfers().any(holds) {
            (ErrorCode::NotLeader, "another UI leads; take over first")
        } else if shard.issuer() != from {
            (ErrorCode::BadOp, "the id is outside this client's range")
        } else if self.node.check_shard_count().is_err() {
            let message = "the session has reached its limit of buffers and windows; close some";
            (ErrorCode::Limit, message)
        } else if self.node.append_meta(MetaOp::ShardNew(shard)).is_err() {
            (ErrorCode::Exists, "the shard already exists")
        } else {
            self.grant(shard, from);
            if let Some(ui) = leading_ui.filter(|ui| *ui != from) {
                self.begin_transfer(now, shard, ui);
            }
            return Ok(());
        };
        Err(ErrorMessage::new(code, message))
    }

    /// Deletes a shard for its holder. A client would be closing text that it has not seen if its
    /// mirror has forked, or if the lease has been away and come back since `epoch`.
    pub(super) fn delete_shard(
        &mut self,
        from: AttachmentId,
        shard: Shard,
        epoch: Epoch,
        has_forked: bool,
    ) -> Result<(), ErrorMessage> {
        let log = self.node.log();
        let (code, message) = if log.lease(shard).is_none() {
            (ErrorCode::NotFound, "no such shard")
        } else if shard.is_pinned() || shard == Shard::Layout || !log.is_held_by(shard, from) {
            (ErrorCode::NotLeader, "only a shard's leader can delete it")
        } else if self.lease(shard).epoch != epoch {
            let message = "cannot delete the shard because its lease has moved meanwhile";
            (ErrorCode::Fenced, message)
        } else if has_forked {
            let message = "cannot delete the shard because earlier entries were refused";
            (ErrorCode::Withdrawn, message)
        } else {
            self.delete(shard);
            return Ok(());
        };
        Err(ErrorMessage::new(code, message))
    }
}

/// Deadlines, departures and restarts.
impl LeaseChange<'_> {
    /// Completes overdue transfers, refuses overdue requests and ends expired tool leases.
    pub(super) fn expire(&mut self, now: Millis) {
        for (shard, state) in self.leases.states.clone() {
            match state {
                LeaseState::Transferring { deadline, .. } if deadline <= now => {
                    self.pass_on(now, shard);
                }
                LeaseState::Requested { deadline, .. } if deadline <= now => {
                    self.refuse_waiter(shard);
                }
                _ => {}
            }
        }
        for (shard, expiry) in self.leases.tool_expiries.clone() {
            if expiry <= now {
                self.pass_on(now, shard);
            }
        }
    }

    /// Completes the transfers that are waiting for a holder that has disconnected.
    pub(super) fn complete_transfers_from(&mut self, now: Millis, holder: AttachmentId) {
        for (shard, _) in self.leases.transfers().collect::<Vec<_>>() {
            if self.lease(shard).holder == holder {
                self.pass_on(now, shard);
            }
        }
    }

    /// Takes away the leases and requests of an attachment that has detached or lost permission.
    pub(super) fn revoke_all(&mut self, now: Millis, id: AttachmentId) {
        if self.leases.leading_ui == Some(id) {
            self.leases.leading_ui = None;
        }
        for shard in self.shards_where(|_, lease| lease.pending == Some(id)) {
            self.refuse_waiter(shard);
        }
        if canary::is_on(Canary::HeldByGone) && self.attachments.get(id).is_none() {
            return;
        }
        for shard in self.shards_where(|_, lease| lease.holder == id) {
            self.pass_on(now, shard);
        }
    }

    /// Moves every shard to `epoch` or later, after a restart. A UI keeps its leases, unless it was
    /// giving them up. Tools lose theirs, because their expiry times were not journaled.
    pub(super) fn fence_all(&mut self, epoch: Epoch) {
        let is_stale = |shard: Shard, lease: Lease| !shard.is_pinned() && lease.epoch < epoch;
        for shard in self.shards_where(is_stale) {
            let lease = self.lease(shard);
            let is_ui = |id| self.attachments.is_ui(id);
            if is_ui(lease.holder) && lease.released.is_none() && !lease.pending.is_some_and(is_ui)
            {
                self.grant(shard, lease.holder);
            } else if let Some(ui) = self.leases.leading_ui {
                self.grant(shard, ui);
            } else {
                self.reclaim(shard);
                self.refuse_waiter(shard);
            }
        }
    }
}

/// The steps that the transitions are made of.
impl LeaseChange<'_> {
    /// Asks the holder to release a shard to a UI. A pending transfer keeps its deadline.
    fn begin_transfer(&mut self, now: Millis, shard: Shard, to: AttachmentId) {
        let mut deadline = now.after(self.round_trips.patience_ms(self.lease(shard).holder));
        if canary::is_on(Canary::DeadlineDoubled) {
            deadline = deadline.after(limits::TRANSFER_MS);
        }
        match self.leases.state(shard).waiter() {
            Some((waiter, _)) if waiter == to => return,
            Some((_, earlier)) => deadline = deadline.min(earlier),
            None => {}
        }
        self.ask_holder(shard, to, LeaseState::Transferring { to, deadline });
    }

    fn ask_holder(&mut self, shard: Shard, by: AttachmentId, state: LeaseState) {
        let request = MetaOp::LeaseRequest { shard, by };
        if self.node.append_meta(request).is_ok() {
            self.leases.states.insert(shard, state);
        }
    }

    fn refuse_tool(&mut self, shard: Shard) {
        if let LeaseState::Requested { .. } = self.leases.state(shard) {
            self.refuse_waiter(shard);
        }
    }

    fn refuse_waiter(&mut self, shard: Shard) {
        self.leases.states.remove(&shard);
        if let Some(by) = self.lease(shard).pending {
            self.append(MetaOp::LeaseRefuse { shard, by });
        }
    }

    /// Reclaims a shard, and gives it to its waiter, or else to the leading UI.
    pub(super) fn pass_on(&mut self, now: Millis, shard: Shard) {
        let waiter = self.waiter(shard);
        self.reclaim(shard);
        match waiter {
            Some(to) => self.grant_to_waiter(now, shard, to),
            None => self.grant_to_leading_ui(shard),
        }
    }

    fn grant_to_waiter(&mut self, now: Millis, shard: Shard, to: AttachmentId) {
        if self.attachments.is_ui(to) {
            self.grant(shard, to);
        } else if let Some(ms) = self.tool_lease_ms(to) {
            self.grant(shard, to);
            self.leases.tool_expiries.insert(shard, now.after(ms));
        } else {
            self.refuse_tool(shard);
            self.grant_to_leading_ui(shard);
        }
    }

    /// Grants a shard to the leading UI, if there is one and the daemon holds the shard.
    pub(super) fn grant_to_leading_ui(&mut self, shard: Shard) {
        if let Some(ui) = self.leases.leading_ui
            && self.node.log().is_held_by(shard, SERVER)
        {
            self.grant(shard, ui);
        }
    }

    pub(super) fn grant(&mut self, shard: Shard, to: AttachmentId) {
        if self.attachments.is_deferred(to, shard) {
            // The daemon leads in the UI's place, as it does while it loads a file.
            if self.lease(shard).holder != SERVER {
                self.reclaim(shard);
            }
            if !self.leases.is_loading(shard) {
                self.refuse_waiter(shard);
            }
            return;
        }
        self.leases.forget(shard);
        if let Some((mark, epoch)) = self.fence(shard) {
            self.append(MetaOp::LeaseGrant {
                shard,
                to,
                epoch,
                head: mark.seq,
                chain: mark.chain,
            });
        }
    }

    /// Returns a shard to the daemon. An empty one is deleted, because the entries that would have
    /// filled it are now fenced off.
    fn reclaim(&mut self, shard: Shard) {
        self.leases.tool_expiries.remove(&shard);
        let Some((mark, epoch)) = self.fence(shard) else {
            return;
        };
        self.append(MetaOp::LeaseReclaim {
            shard,
            epoch,
            head: mark.seq,
            chain: mark.chain,
        });
        if mark.seq == Seq::default() {
            self.delete(shard);
        } else if let Shard::Buffer(id) = shard {
            self.node.trackers.stale_tags.mark(id);
            let forgotten = departures::forget_gone(self.node, id);
            debug_assert!(forgotten.is_ok(), "the daemon leads the buffer");
        } else if shard == Shard::Layout {
            self.node.trackers.layout.needs_repair = true;
        }
    }

    pub(super) fn delete(&mut self, shard: Shard) {
        if self.node.append_meta(MetaOp::ShardDel(shard)).is_ok() {
            self.leases.forget(shard);
        }
    }

    /// Displaces a shard's holder, and returns the shard's position and next epoch. Returns none if
    /// the shard does not exist or no epoch is reserved.
    fn fence(&mut self, shard: Shard) -> Option<(Mark, Epoch)> {
        let (mark, lease) = (self.node.log().mark(shard)?, self.lease(shard));
        self.displaced.insert(lease.holder);
        if canary::is_on(Canary::EpochKept) {
            return Some((mark, lease.epoch));
        }
        Some((mark, self.reservations.next_epoch(shard, lease.epoch)?))
    }

    fn append(&mut self, op: MetaOp) {
        let appended = self.node.append_meta(op);
        debug_assert!(appended.is_ok(), "the shard and the attachment exist");
    }

    fn lease(&self, shard: Shard) -> Lease {
        self.node.log().lease(shard).unwrap_or_default()
    }

    fn shards_where(&self, condition: impl Fn(Shard, Lease) -> bool) -> Vec<Shard> {
        let all = self.node.log().shards();
        all.filter(|shard| condition(*shard, self.lease(*shard)))
            .collect()
    }

    fn waiter(&self, shard: Shard) -> Option<AttachmentId> {
        let (id, _) = self.leases.state(shard).waiter()?;
        self.attachments.get(id).map(|_| id)
    }

    fn is_connected(&self, id: AttachmentId) -> bool {
        self.attachments.connection_of(id).is_some()
    }

    fn tool_lease_ms(&self, id: AttachmentId) -> Option<u64> {
        match self.attachments.role(id) {
            Some(Role::Tool { lease_ms: Some(ms) }) => Some(ms),
            _ => canary::is_on(Canary::ToolUnasked).then_some(1_000),
        }
    }
}

/// Returns whether a shard is an existing buffer other than a tag.
fn is_body(state: &State, shard: Shard) -> bool {
    let is_body = |id| {
        state
            .buffer(id)
            .is_some_and(|b| b.kind() != BufferKind::Tag)
    };
    matches!(shard, Shard::Buffer(id) if is_body(id))
}
