//! The queue of input that cannot take effect yet.
//!
//! Input whose target is unknown, as at start-up, waits uninterpreted at the back. Everything else
//! is a step, tied to a view and a selection. How a step is delivered is decided only when its turn
//! comes, so any number of takeovers can happen while it waits:
//!
//! - If this UI leads the buffer, the step is applied locally.
//! - If another UI has taken over or the daemon is loading the file, it is proposed. The next step
//!   starts when the entry arrives; the acknowledgement, which needs a disk sync, comes later.
//! - Otherwise the lease is requested.
//!
//! The steps of one buffer stay in order. A command also waits for earlier edits to other buffers,
//! so that neither Put nor Putall overtakes a key. Text that cannot be applied goes to
//! `+Recovered`.

use std::collections::{BTreeSet, VecDeque};

use apex_core::exec::Kind;
use apex_core::exec::{Invocation, Ticket};
use apex_core::ids::{BufferId, Millis, ProposalId, SERVER, Shard, Version, ViewId};
use apex_core::model::buffer::View;
use apex_core::model::entry::AttachmentKind;
use apex_core::model::proposal::{Change, Outcome, Refusal};
use apex_core::protocol::v2::ClientMessage;
use apex_core::text::Span;
use apex_core::text::edit::{self, Bias, Splice};

use super::step::{Sent, Step, Task, is_command, map_since, map_span, ordered_view, target};
use super::unmoved::Unmoved;
use crate::app::clipboard::Clipboard;
use crate::app::editor::splices;
use crate::app::scroll::{Reveal, reveal};
use crate::app::workspace::Workspace;
use crate::input::{Edit, Erase, Input};
use crate::spool::HeldTexts;

const STEP_COUNT_MAX: usize = 4096;
const STALE_COUNT_MAX: u8 = 3;
const INPUT_COUNT_MAX: usize = 1 << 16;
const QUEUE_FULL: &str = "too many queued keystrokes; wait for this buffer's leader to respond";
/// How long input for a buffer that this UI leads waits for overtaken edits to be reapplied.
const RECOVERY_WAIT_MS: u64 = 5000;

#[derive(Debug, Default)]
pub(crate) struct Pending {
    steps: VecDeque<Step>,
    /// Uninterpreted input, all of it newer than the steps.
    inputs: VecDeque<Input>,
    /// Steps that are in their buffer but not yet acknowledged as stored.
    unconfirmed: Vec<Step>,
    /// Buffers whose lease has been requested.
    requested: BTreeSet<BufferId>,
    pub(super) unmoved: Unmoved,
    turn: Option<Turn>,
    recovery_deadline: Option<Millis>,
}

/// A step for the dispatcher to carry out. [`Pending::end_turn`] must follow.
#[derive(Debug)]
pub(crate) enum Ready {
    Edit(ViewId, Edit),
    Command(Invocation),
    Lease(Ticket, Result<(), String>),
}

/// The user's state, set aside while a step runs at its own selection.
#[derive(Debug)]
struct Turn {
    /// Where any steps that this one causes are inserted.
    index: usize,
    view: ViewId,
    at: Span,
    base: Version,
    shown: View,
    focus: Option<ViewId>,
    selected: Option<ViewId>,
}

/// What the steps ahead of some point in the queue hold back.
#[derive(Default)]
struct Ahead {
    buffers: BTreeSet<BufferId>,
    changes_text: bool,
    uses_clipboard: bool,
}

impl Ahead {
    fn add(&mut self, step: &Step) {
        if !matches!(step.task, Task::Recover(_)) {
            self.buffers.insert(step.buffer);
        }
        self.changes_text |= step.edit().is_some_and(Edit::changes_text);
        self.uses_clipboard |= step.edit().is_some_and(Edit::uses_clipboard);
    }

    fn blocks(&self, ws: &Workspace, buffer: BufferId, task: &Task) -> bool {
        self.buffers.contains(&buffer)
            || match task {
                Task::Edit(edit) => self.uses_clipboard && edit.uses_clipboard(),
                // Nothing can be saved offline, and the edits could wait indefinitely.
                Task::Command { .. } => self.changes_text && !ws.session.is_offline(),
                Task::Lease(_) | Task::Recover(_) => false,
            }
    }
}

impl Pending {
    pub(crate) fn is_empty(&self) -> bool {
        self.steps.is_empty() && self.inputs.is_empty() && self.unconfirmed.is_empty()
    }

    pub(crate) const fn inputs(&self) -> &VecDeque<Input> {
        &self.inputs
    }

    pub(crate) fn push_input(&mut self, ws: &mut Workspace, input: Input) {
        if self.inputs.len() >= INPUT_COUNT_MAX {
            return ws.error(&QUEUE_FULL);
        }
        self.inputs.push_back(input);
    }

    pub(crate) fn pop_input(&mut self) -> Option<Input> {
        self.inputs.pop_front()
    }

    pub(crate) fn deadline(&self, now: Millis) -> Option<Millis> {
        self.recovery_deadline.filter(|at| *at > now)
    }

    fn insertion_point(&self) -> usize {
        self.turn
            .as_ref()
            .map_or(self.steps.len(), |turn| turn.index)
    }

    fn ahead(&self) -> Ahead {
        let mut ahead = Ahead::default();
        self.steps
            .range(..self.insertion_point())
            .for_each(|step| ahead.add(step));
        ahead
    }

    /// Returns whether a view must wait for edits that a takeover removed from this replica.
    fn awaits_recovery(&self, ws: &Workspace, view: ViewId) -> bool {
        let is_worth_waiting =
            || !ws.session.is_offline() && self.recovery_deadline.is_none_or(|at| ws.now < at);
        ws.session.client.is_recovering()
            && (!ws.leads_text(view) || ws.local.contains_key(&view) && is_worth_waiting())
    }

    /// Returns the edit if it can be applied now. Otherwise queues it or shows why it is refused.
    pub(crate) fn admit_edit(
        &mut self,
        ws: &mut Workspace,
        view: ViewId,
        edit: Edit,
    ) -> Option<Edit> {
        let (buffer, _, View { dot, .. }) = ws.text(view)?;
        let (index, ahead) = (self.insertion_point(), self.ahead());
        let is_in_run = |step: &Step| (step.view, step.at) == (view, dot) && step.edit().is_some();
        let must_wait = if edit.changes_text() {
            !ws.leads_text(view) || ahead.buffers.contains(&buffer)
        } else {
            self.steps.range(..index).any(is_in_run)
        };
        if !(must_wait
            || self.awaits_recovery(ws, view)
            || ahead.uses_clipboard && edit.uses_clipboard())
        {
            return Some(edit);
        }
        let is_deliverable =
            ws.leads_text(view) || matches!(view, ViewId::Body(_)) && can_propose(ws, buffer);
        if edit.changes_text() && !is_deliverable && !ws.require_lead() {
            return None;
        }
        let last = self.steps.range_mut(..index).next_back();
        if !last.is_some_and(|last| is_in_run(last) && last.merge(&edit)) {
            self.push(ws, view, Task::Edit(edit));
        }
        if self.requested.contains(&buffer) && ws.last_error().is_none() {
            explain_wait(ws, buffer);
        }
        None
    }

    /// Returns the invocation if it can start now, and otherwise queues it.
    pub(crate) fn admit_command(
        &mut self,
        ws: &mut Workspace,
        mut invocation: Invocation,
    ) -> Option<Invocation> {
        if is_command(ws, &invocation, Kind::Exit) {
            return self.admit_exit(ws, invocation);
        }
        let Some(source) = ordered_view(ws, &invocation) else {
            return Some(invocation);
        };
        let view = ws.window_for(source).map_or(source, ViewId::Body);
        let Some((buffer, _, shown)) = ws.text(view) else {
            return Some(invocation);
        };
        let clicked = target(&mut invocation).filter(|(of, at)| (*of, **at) != (view, shown.dot));
        let base = clicked.and_then(|(of, _)| Some(ws.text(of)?.1.version()));
        let task = Task::Command {
            invocation: invocation.clone(),
            base,
        };
        if !self.ahead().blocks(ws, buffer, &task) && !self.awaits_recovery(ws, view) {
            return Some(invocation);
        }
        if ws.require_connection() {
            self.push(ws, view, task);
        }
        None
    }

    /// Returns whether a command of this kind is queued.
    pub(crate) fn has_command(&self, ws: &Workspace, kind: Kind) -> bool {
        self.steps.iter().any(|step| match &step.task {
            Task::Command { invocation, .. } => is_command(ws, invocation, kind),
            _ => false,
        })
    }

    /// Queues Exit behind a waiting command, such as a Put of a file that is still loading. A
    /// second Exit does not wait.
    fn admit_exit(&mut self, ws: &mut Workspace, invocation: Invocation) -> Option<Invocation> {
        let may_wait = ws.session.is_leading()
            && !ws.session.is_offline()
            && !self.has_command(ws, Kind::Exit);
        let last = self
            .steps
            .iter()
            .rfind(|step| matches!(step.task, Task::Command { .. } | Task::Lease(_)));
        let Some(view) = last.filter(|_| may_wait).map(|step| step.view) else {
            return Some(invocation);
        };
        let invocation = Invocation::Command {
            view,
            text: "Exit".into(),
        };
        self.push(
            ws,
            view,
            Task::Command {
                invocation,
                base: None,
            },
        );
        ws.info("exiting after the queued commands; Exit again to quit without them");
        None
    }

    /// Queues a running command until this UI leads the view's buffer.
    pub(crate) fn await_lease(&mut self, ws: &mut Workspace, view: ViewId, ticket: Ticket) {
        self.push(ws, view, Task::Lease(ticket));
    }

    fn push(&mut self, ws: &mut Workspace, view: ViewId, task: Task) {
        let Some((buffer, text, shown)) = ws.text(view) else {
            return;
        };
        if self.steps.len() >= STEP_COUNT_MAX && !matches!(task, Task::Lease(_)) {
            return ws.error(&QUEUE_FULL);
        }
        let step = Step {
            buffer,
            view,
            at: shown.dot,
            task,
            sent: None,
            stale_count: 0,
            is_private: text.is_private(),
        };
        self.steps.insert(self.insertion_point(), step);
        if let Some(turn) = &mut self.turn {
            turn.index += 1;
        }
        ws.pin(view);
    }

    /// Sends the proposals and lease requests that are due, and returns the first step that can be
    /// carried out locally.
    pub(crate) fn advance(
        &mut self,
        ws: &mut Workspace,
        clipboard: &mut Clipboard,
    ) -> Option<Ready> {
        let (mut index, mut ahead) = (0, Ahead::default());
        while let Some(step) = self.steps.get(index) {
            let count = self.steps.len();
            if !ahead.blocks(ws, step.buffer, &step.task)
                && !self.awaits_recovery(ws, step.view)
                && let Some(ready) = self.deliver(ws, clipboard, index)
            {
                return Some(ready);
            }
            if self.steps.len() == count {
                ahead.add(&self.steps[index]);
                index += 1;
            }
        }
        self.requested
            .retain(|buffer| ahead.buffers.contains(buffer));
        None
    }

    fn deliver(
        &mut self,
        ws: &mut Workspace,
        clipboard: &mut Clipboard,
        index: usize,
    ) -> Option<Ready> {
        let step = &self.steps[index];
        let (view, buffer) = (step.view, step.buffer);
        if let Some(sent) = &step.sent {
            // No entry announces an edit that this UI decided itself or that came in a snapshot.
            if sent.is_accepted {
                let shift = |q: u64| (q + step.at.q0).saturating_sub(sent.from);
                let at = Span::new(shift(sent.splice.at.q0), shift(sent.splice.at.q1));
                self.land(ws, index, &[Splice::new(at, sent.splice.text.as_str())]);
            }
            return None;
        }
        let is_closed = ws.text(view).is_none();
        match &step.task {
            Task::Recover(_) => {
                let change = step.recovery(ws);
                self.send(ws, index, change, Splice::new(Span::at(0), ""));
            }
            Task::Lease(ticket) if is_closed || !ws.session.is_leading() => {
                let ticket = *ticket;
                let why = if is_closed {
                    "its window was closed"
                } else {
                    "another UI took over"
                };
                self.steps.remove(index);
                return Some(Ready::Lease(
                    ticket,
                    Err(format!("the command was interrupted: {why}")),
                ));
            }
            _ if is_closed => {
                self.divert(index);
                if self
                    .steps
                    .get(index)
                    .is_some_and(|step| matches!(step.task, Task::Recover(_)))
                {
                    return self.deliver(ws, clipboard, index);
                }
            }
            _ if ws.leads_text(view) => return self.take(ws, index),
            Task::Command { .. } => return self.take(ws, index),
            Task::Edit(edit) if !edit.changes_text() => return self.take(ws, index),
            Task::Edit(_) if can_propose(ws, buffer) || !ws.session.is_leading() => {
                self.propose(ws, clipboard, index);
            }
            Task::Edit(_) | Task::Lease(_) => {
                if self.requested.insert(buffer) {
                    ws.session.send(ClientMessage::LeaseRequest {
                        shards: vec![Shard::Buffer(buffer)],
                        steal: false,
                    });
                    explain_wait(ws, buffer);
                }
            }
        }
        None
    }

    fn take(&mut self, ws: &mut Workspace, index: usize) -> Option<Ready> {
        let Step {
            buffer,
            view,
            at,
            task,
            ..
        } = self.steps.remove(index)?;
        let ready = match task {
            Task::Edit(edit) => Ready::Edit(view, edit),
            Task::Lease(ticket) => Ready::Lease(ticket, Ok(())),
            Task::Command {
                mut invocation,
                base,
            } => {
                if let Some((of, span)) = target(&mut invocation) {
                    let Some(moved) = base.map_or(Some(at), |base| map_since(ws, of, base, *span))
                    else {
                        ws.error(&"the command was not run: its text changed while it waited");
                        return None;
                    };
                    *span = moved;
                }
                Ready::Command(invocation)
            }
            Task::Recover(_) => return None,
        };
        self.requested.remove(&buffer);
        self.begin_turn(ws, index, view, at);
        Some(ready)
    }

    /// Starts a turn for the result of a background job, so that queued steps move with its edits.
    pub(crate) fn begin_job_turn(&mut self, ws: &mut Workspace) {
        if let Some(step) = self
            .steps
            .iter()
            .find(|step| step.sent.is_none() && ws.leads_text(step.view))
        {
            self.begin_turn(ws, 0, step.view, step.at);
        }
    }

    fn begin_turn(&mut self, ws: &mut Workspace, index: usize, view: ViewId, at: Span) {
        let Some((_, buffer, shown)) = ws.text(view) else {
            return;
        };
        self.turn = Some(Turn {
            index,
            view,
            at,
            base: buffer.version(),
            shown,
            focus: ws.focus,
            selected: ws.selected,
        });
        ws.set_dot(view, at);
        ws.unpin(view);
    }

    /// Moves the rest of the run to where the step ended, and restores the user's selection and
    /// focus if the user had moved on.
    pub(crate) fn end_turn(&mut self, ws: &mut Workspace) {
        let Some(Turn {
            view,
            at,
            base,
            shown,
            focus,
            selected,
            ..
        }) = self.turn.take()
        else {
            return;
        };
        if let Some(focus) = focus
            && focus.window() != view.window()
            && ws.text(focus).is_some()
        {
            ws.set_focus(focus);
            ws.selected = selected;
        }
        let Some((buffer, _, after)) = ws.text(view) else {
            return;
        };
        let changes = ws.node().changes_since(buffer, base).unwrap_or_default();
        let changes: Vec<_> = changes.into_iter().map(<[_]>::to_vec).collect();
        let dot = |of, span| {
            if (of, span) == (view, at) {
                after.dot
            } else {
                changes
                    .iter()
                    .fold(span, |span, splices| map_span(splices, span, Bias::Right))
            }
        };
        let origin = |q| {
            changes
                .iter()
                .fold(q, |q, splices| edit::map(splices, q, Bias::Left))
        };
        ws.local.insert(view, shown);
        self.map_positions(ws, buffer, dot, origin);
        if shown.dot == at {
            ws.local.insert(view, after);
        }
    }

    fn propose(&mut self, ws: &mut Workspace, clipboard: &mut Clipboard, index: usize) {
        let step = &mut self.steps[index];
        let (Task::Edit(edit), Some((buffer, text, _))) = (&mut step.task, ws.text(step.view))
        else {
            return;
        };
        let (base, text) = (text.version(), text.text());
        let at = text.align_span(step.at.clamped(text.len()));
        let (splice, selection) = splices::for_lines(ws, step.view, at, edit).unzip();
        let splice =
            splice.unwrap_or_else(|| splices::for_edit(ws, step.view, at, edit, clipboard.text()));
        if splices::is_noop(&splice) {
            self.steps.remove(index);
            return;
        }
        // The clipboard is used once, even if the proposal has to be repeated.
        match edit {
            Edit::Cut => {
                clipboard.copy(text.slice(at), &mut ws.effects);
                *edit = Edit::Erase(Erase::Char);
            }
            Edit::Paste { .. } => *edit = Edit::Insert(clipboard.text().into()),
            _ => {}
        }
        let splices = vec![splice.clone()];
        self.send(
            ws,
            index,
            Change::Edit {
                buffer,
                base,
                splices,
            },
            splice,
        );
        if let Some(sent) = &mut self.steps[index].sent {
            sent.selection = selection;
        }
    }

    fn send(&mut self, ws: &mut Workspace, index: usize, change: Change, splice: Splice) {
        let step = &mut self.steps[index];
        step.sent = ws.session.propose(change).map(|id| Sent {
            id,
            splice,
            from: step.at.q0,
            selection: None,
            is_accepted: false,
        });
    }

    /// Handles the entry of one of this UI's proposals. Returns whether it carried a step.
    pub(super) fn on_entry(
        &mut self,
        ws: &mut Workspace,
        id: ProposalId,
        buffer: BufferId,
        splices: &[Splice],
    ) -> bool {
        let index = self.position(id, buffer);
        if let Some(index) = index {
            self.land(ws, index, splices);
        }
        index.is_some()
    }

    /// Notes that this UI has applied its own proposal, which the daemon has yet to confirm.
    pub(super) fn on_applied(&mut self, ws: &Workspace, id: ProposalId, buffer: BufferId) {
        let steps = self.steps.iter().map(|step| (step.view, step.at));
        let views = ws.local.iter().map(|(view, local)| (*view, local.dot));
        self.unmoved
            .record(id, buffer, steps.chain(views).collect());
    }

    /// Finds the edit to `buffer` that a proposal carries.
    pub(super) fn position(&self, id: ProposalId, buffer: BufferId) -> Option<usize> {
        self.steps
            .iter()
            .position(|step| step.is_sent_as(id) && step.buffer == buffer && step.edit().is_some())
    }

    fn land(&mut self, ws: &mut Workspace, index: usize, splices: &[Splice]) {
        let Some(step) = self.steps.remove(index) else {
            return;
        };
        let after = step.selection_after(splices);
        let dot = |view, span| {
            if (view, span) == (step.view, step.at) {
                after
            } else {
                map_span(splices, span, Bias::Left)
            }
        };
        let id = step.sent.as_ref().map(|sent| sent.id);
        let dot = self.unmoved.restrict(id, dot);
        self.map_positions(ws, step.buffer, dot, |q| edit::map(splices, q, Bias::Left));
        if ws.dot(step.view) == after {
            reveal(ws, step.view, after.q1, Reveal::Near);
        }
        if step.sent.as_ref().is_some_and(|sent| !sent.is_accepted) {
            self.unconfirmed.push(step);
        }
    }

    /// Handles the outcome of a proposal. Returns whether it carried a step.
    pub(crate) fn on_decided(
        &mut self,
        ws: &mut Workspace,
        id: ProposalId,
        outcome: &Outcome,
    ) -> bool {
        if outcome.is_err() {
            self.unmoved.forget(id);
        }
        if let Some(index) = self.unconfirmed.iter().position(|step| step.is_sent_as(id)) {
            let step = self.unconfirmed.remove(index);
            // A daemon that crashed before its next sync has lost the entry.
            if outcome.is_err() {
                self.steps.push_back(step);
                self.divert(self.steps.len() - 1);
            }
            return true;
        }
        let Some(index) = self.steps.iter().position(|step| step.is_sent_as(id)) else {
            return false;
        };
        let step = &mut self.steps[index];
        match (outcome, &step.task) {
            (Err(Refusal::Retry(_)), _) => step.sent = None,
            // The base included edits that a takeover overtook. The cursor has moved with them.
            (Err(Refusal::Stale { .. }), _)
                if step.at.is_empty() && step.stale_count < STALE_COUNT_MAX =>
            {
                step.stale_count += 1;
                step.sent = None;
            }
            (Ok(_), Task::Recover(_)) => {
                ws.error(&"your edit conflicted with another change; the text is in +Recovered");
                self.steps.remove(index);
            }
            (Err(refusal), Task::Recover(text)) => {
                ws.error(&format!("cannot add to +Recovered ({refusal}): {text}"));
                self.steps.remove(index);
            }
            (Ok(_), _) => step
                .sent
                .iter_mut()
                .for_each(|sent| sent.is_accepted = true),
            (Err(_), _) => {
                ws.error(&"your edit conflicted with another change; check the text and try again");
                self.divert(index);
            }
        }
        true
    }

    /// Replaces a failed step, and the later edits in its view, with one step that recovers their
    /// text.
    fn divert(&mut self, index: usize) {
        let Some(step) = self.steps.remove(index) else {
            return;
        };
        let mut text = step.text().unwrap_or_default().to_owned();
        for later in self.steps.split_off(index) {
            match later.edit().filter(|_| later.view == step.view) {
                Some(edit) => text.extend(edit.text()),
                None => self.steps.push_back(later),
            }
        }
        if !text.is_empty() {
            self.steps.insert(
                index,
                Step {
                    task: Task::Recover(text),
                    sent: None,
                    ..step
                },
            );
        }
    }

    /// Gives up on a buffer whose lease was refused. Returns the commands that waited for it.
    pub(crate) fn on_refused(&mut self, ws: &mut Workspace, buffer: BufferId) -> Vec<Ready> {
        // After a takeover that lost to another UI, the steps continue as proposals.
        if !self.requested.remove(&buffer) || !ws.session.is_leading() {
            return Vec::new();
        }
        let error = format!(
            "{} did not release this buffer",
            ws.session.name_of(ws.session.leader_of(buffer))
        );
        ws.error(&error);
        let is_waiting = |step: &Step| {
            step.buffer == buffer && step.sent.is_none() && !matches!(step.task, Task::Recover(_))
        };
        let mut failed = Vec::new();
        while let Some(index) = self.steps.iter().position(is_waiting) {
            if let Task::Lease(ticket) = self.steps[index].task {
                failed.push(Ready::Lease(ticket, Err(error.clone())));
            }
            self.divert(index);
        }
        failed
    }

    /// Causes lease requests to be sent again.
    pub(crate) fn on_reconnect(&mut self) {
        self.requested.clear();
    }

    /// Maps the positions of a buffer's steps and local views.
    pub(super) fn map_positions(
        &mut self,
        ws: &mut Workspace,
        buffer: BufferId,
        dot: impl Fn(ViewId, Span) -> Span,
        origin: impl Fn(u64) -> u64,
    ) {
        self.unmoved.map(buffer, &dot);
        for step in self.steps.iter_mut().filter(|step| step.buffer == buffer) {
            step.at = dot(step.view, step.at);
        }
        let state = ws.session.node().state();
        for (view, local) in &mut ws.local {
            if state.buffer_of(*view) == Some(buffer) {
                *local = View {
                    dot: dot(*view, local.dot),
                    origin: origin(local.origin),
                };
            }
        }
    }

    /// Returns local selections to the session where this UI leads and nothing is pending.
    pub(crate) fn release_views(&mut self, ws: &mut Workspace) {
        let deadline = self
            .recovery_deadline
            .unwrap_or_else(|| ws.now.after(RECOVERY_WAIT_MS));
        self.recovery_deadline = ws.session.client.is_recovering().then_some(deadline);
        for view in ws.local.keys().copied().collect::<Vec<_>>() {
            if ws.text(view).is_none() {
                ws.local.remove(&view);
            } else if !self.awaits_recovery(ws, view)
                && !self.steps.iter().any(|step| step.view == view)
            {
                ws.unpin(view);
            }
        }
    }

    fn public_steps<'a>(&'a self, ws: &'a Workspace) -> impl Iterator<Item = &'a Step> {
        self.unconfirmed
            .iter()
            .chain(&self.steps)
            .filter(|step| !step.is_private(ws))
    }

    /// Returns the typed text that the daemon has not stored, except private text.
    pub(crate) fn text(&self, ws: &Workspace) -> String {
        self.public_steps(ws).filter_map(Step::text).collect()
    }

    /// Returns the same text by buffer.
    pub(crate) fn texts(&self, ws: &Workspace) -> HeldTexts {
        let mut texts = HeldTexts::new();
        for step in self.public_steps(ws) {
            if let Some(text) = step.text() {
                texts.entry(step.buffer).or_default().push_str(text);
            }
        }
        texts
    }

    pub(super) fn has_commands(&self) -> bool {
        self.steps
            .iter()
            .any(|step| matches!(step.task, Task::Command { .. } | Task::Lease(_)))
    }
}

/// Returns whether edits to a buffer that this UI does not lead are delivered as proposals.
pub(crate) fn can_propose(ws: &Workspace, buffer: BufferId) -> bool {
    let session = &ws.session;
    let leader = ws
        .state()
        .meta()
        .attachments
        .get(&session.leader_of(buffer));
    if session.is_leading() {
        !session.is_offline() && leader.is_none_or(|client| client.kind == AttachmentKind::Ui)
    } else {
        !session.is_watcher
    }
}

fn explain_wait(ws: &mut Workspace, buffer: BufferId) {
    match ws.session.leader_of(buffer) {
        SERVER => ws.info("this file is being read; your edits will be applied when it has loaded"),
        leader => ws.show_lease_request(leader, "this buffer"),
    }
}
