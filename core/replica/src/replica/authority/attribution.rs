//! Follows each command to its proposals and notices, and brings those to the UI that ran it.
//!
//! Nothing here is journaled. A cause counts only while its UI is connected.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use super::proposals::Part;
use super::{Authority, Output};
use crate::ids::{AttachmentId, BufferId, ExecId, RequestId, Shard};
use crate::limits::GRACE_UI_MS;
use crate::model::entry::{BufferKind, Exec, MetaOp};
use crate::model::plumb::DECLINED_MS;
use crate::model::proposal::{Change, Proposal};
use crate::protocol::ServerMessage;
use crate::protocol::cause::{Attribution, Cause, Subject, moves_focus, needs_right};
use crate::settings::claims;

/// Beyond this, the oldest command loses its cause.
const COMMAND_COUNT_MAX: usize = 1024;

/// Finding causes.
impl Authority {
    /// Sets the cause of what a tool, a script or the daemon does next.
    pub fn act_for(&mut self, client: AttachmentId, cause: Option<Cause>) {
        let clients = &mut self.causes.clients;
        clients.retain(|id, _| *id != client && self.node.is_attached(*id));
        clients.extend(cause.map(|cause| (client, cause)));
    }

    /// Sets the command that a tool is serving.
    pub fn serve(&mut self, tool: AttachmentId, command: Option<ExecId>) {
        let cause = command.and_then(|id| self.causes.commands.get(&id));
        self.act_for(tool, cause.copied());
    }

    /// Returns the cause of a program that a tool has started for a command.
    #[must_use]
    pub fn cause_of_program(&self, command: ExecId) -> Option<Cause> {
        let cause = self.causes.commands.get(&command)?;
        Some(Cause::new(cause.ui, cause.request))
    }

    /// Returns the cause of a client's request.
    #[must_use]
    pub fn cause_of(&self, client: AttachmentId, request: RequestId) -> Option<Cause> {
        if self.attachments.is_ui(client) {
            return Some(Cause::new(client, request));
        }
        self.live(self.causes.clients.get(&client))
    }

    /// Records the cause of a command in the metalog.
    pub fn note_command(&mut self, id: ExecId, cause: Option<Cause>) {
        let commands = &mut self.causes.commands;
        commands.extend(cause.map(|cause| (id, cause)));
        if commands.len() > COMMAND_COUNT_MAX {
            commands.pop_first();
        }
    }

    /// Attributes the entry that a client's request has just appended to the metalog.
    pub(super) fn attribute_entry(
        &mut self,
        from: AttachmentId,
        request: RequestId,
        op: &MetaOp,
        out: &mut Vec<Output>,
    ) {
        let Some(mut cause) = self.cause_of(from, request) else {
            return;
        };
        match op {
            MetaOp::Exec(exec) | MetaOp::Offer(exec) => {
                cause.is_answer |= cause.ui == from;
                self.note_command(exec.id, Some(cause));
            }
            MetaOp::Notify { notice, .. } if cause.ui != from => {
                self.announce_to_all(cause, &Subject::Notice(*notice), out);
            }
            _ => {}
        }
    }

    pub(super) fn attribute_proposal(&mut self, proposal: &Proposal) {
        let known = self.causes.clients.get(&proposal.author).copied();
        if let Some(cause) = known.or_else(|| self.last_command_for(proposal)) {
            let proposals = &mut self.causes.proposals;
            proposals.retain(|origin, _| self.node.is_attached(origin.author));
            proposals.insert(proposal.origin(), cause);
        }
    }

    /// Returns how much longer than usual a proposal may wait. The answer to a user's command
    /// outlasts a stall, because that user's next keys depend on it.
    pub(super) fn slack_ms(&self, proposal: &Proposal) -> u64 {
        match self.live(self.causes.proposals.get(&proposal.origin())) {
            Some(cause) if cause.is_answer => GRACE_UI_MS,
            _ => self.round_trips.slack_ms(),
        }
    }

    /// What a tool shows or selects outside any command, as a debugger does when it stops, is for
    /// the user who used that tool last. External tools never name a command.
    fn last_command_for(&self, proposal: &Proposal) -> Option<Cause> {
        let shows = |it| needs_right(it) || matches!(it, Change::Board { .. });
        if !proposal.changes.iter().any(shows) {
            return None;
        }
        let state = self.node.state();
        let meta = state.meta();
        let name = meta.attachments.get(&proposal.author)?.name.as_str();
        let is_for_tool = |exec: &&Exec| {
            if let Some((by, ms)) = meta.claims.get(&exec.id) {
                return *by == proposal.author && *ms != DECLINED_MS;
            }
            let word = exec.text.split_whitespace().next().unwrap_or_default();
            !exec.is_look && claims::command_tool(state, word, exec.view) == Some(name)
        };
        let exec = meta.execs.iter().rfind(is_for_tool)?;
        let cause = self.causes.commands.get(&exec.id)?;
        Some(Cause::new(cause.ui, cause.request))
    }

    fn live(&self, cause: Option<&Cause>) -> Option<Cause> {
        let cause = *cause?;
        self.connection_of(cause.ui)?;
        // A watcher cannot show anything.
        self.shares(cause.ui).then_some(cause)
    }
}

/// Reaching the UI.
impl Authority {
    /// Requests a proposal's shards for the UI that caused it, if that UI must decide on it.
    /// Returns whether the proposal has to wait for them.
    pub(super) fn gather_for_cause(&mut self, part: &Part) -> bool {
        let Some(Cause { ui, .. }) = self.live(self.causes.proposals.get(&part.origin())) else {
            return false;
        };
        if !self.can_lead(ui) || !self.is_personal(part.proposal()) {
            return false;
        }
        let mut shards: BTreeSet<Shard> = part.shards(&self.node).collect();
        // Panels and comparisons travel as changes to a tag, but only the lead can move the focus.
        if part.proposal().changes.iter().any(Change::takes_focus) {
            shards.insert(Shard::Layout);
        }
        let log = self.node.log();
        let can_move = |shard: &Shard| {
            log.lease(*shard).is_some_and(|it| self.shares(it.holder))
                && !self.attachments.is_deferred(ui, *shard)
        };
        if shards.iter().all(|it| log.is_held_by(*it, ui)) {
            // The UI would answer "retry" until the rest of the lead has arrived. By then the next
            // turn has begun, so two UIs could take the lead from each other for ever.
            let is_coming = |shard| {
                log.lease(shard)
                    .is_some_and(|lease| lease.pending == Some(ui))
            };
            return shards.contains(&Shard::Layout)
                && self.leases.transfers().any(|(shard, _)| is_coming(shard));
        }
        if !shards.iter().all(can_move) {
            return false;
        }
        // During a transfer, it is too early to tell what will be missing.
        if self.leases.transfers().next().is_none() {
            self.turns.request(ui, shards);
        }
        true
    }

    /// Returns whether it matters which UI decides on a proposal. That UI moves its own focus and
    /// cursor, shows a new panel, and issues the undo group of a hosted tool's edit.
    fn is_personal(&self, proposal: &Proposal) -> bool {
        // A reaction names its group, and must not take the lease from somebody who is typing.
        if proposal.reaction().is_some() {
            return false;
        }

        let state = self.node.state();
        let is_file = |id: BufferId| {
            let buffer = state.buffer(id);
            buffer.is_some_and(|it| it.kind() == BufferKind::File)
        };
        let has_own_group = AttachmentId::issuer_of(proposal.id.raw()) == proposal.author;
        let is_docked = |name| {
            state
                .buffer_named(name)
                .and_then(|id| state.dock(id).or(state.console(id)))
                .is_some()
        };
        proposal.changes.iter().any(|change| match change {
            Change::Edit { buffer, .. } => !has_own_group && is_file(*buffer),
            Change::Select { view, .. } => state.buffer_of(*view).is_some_and(is_file),
            _ => moves_focus(change) || change.docking().is_some_and(|it| !is_docked(it.name)),
        })
    }

    /// Announces the cause of a proposal that a leader is about to get.
    pub(super) fn announce_part(&self, part: &Part, leader: AttachmentId, out: &mut Vec<Output>) {
        let origin = part.origin();
        let Some(cause) = self.live(self.causes.proposals.get(&origin)) else {
            return;
        };
        let changes = &part.proposal().changes;
        for change in changes {
            match change {
                Change::Append { name, .. } => {
                    self.announce_to_all(cause, &Subject::Append(name.clone(), origin), out);
                }
                Change::Board { name, .. } => {
                    self.announce_to_all(cause, &Subject::Rewrite(name.clone()), out);
                }
                _ => {}
            }
            if leader != cause.ui && moves_focus(change) {
                self.announce(cause.ui, cause, Subject::Missed(change.clone()), out);
            }
        }
        if changes.iter().any(needs_right) {
            self.announce(leader, cause, Subject::Next, out);
        }
    }

    fn announce_to_all(&self, cause: Cause, subject: &Subject, out: &mut Vec<Output>) {
        for client in self.node.state().meta().attachments.keys() {
            self.announce(*client, cause, subject.clone(), out);
        }
    }

    /// Tells a UI the cause of something that it will receive.
    pub fn announce(&self, ui: AttachmentId, cause: Cause, what: Subject, out: &mut Vec<Output>) {
        if let Some(connection) = self.connection_of(ui)
            && self.attachments.is_ui(ui)
        {
            let message = ServerMessage::Attribution(Attribution(cause, what));
            out.push(Output::Send(connection, message));
        }
    }
}
