//! The queue of input that cannot take effect yet.
//!
//! A step is a task with its view and anchored selections. How it is delivered is decided only when
//! its turn comes, so any number of takeovers can happen while it waits. In its turn the view shows
//! the step's selections, and the owner carries the task out as if it had just been typed.
//!
//! ```text
//! Queued     --turn, leading------------------------> done
//! Queued     --turn, following----------------------> Drafted
//! Drafted    --Retry, Stale, entries of some edits--> Drafted
//! Drafted    --lease--------------------------------> done
//! Drafted    --entries--> arrived --outcome---------> done
//! any        --refused, place lost or view closed---> Recovering
//! Recovering --outcome------------------------------> done
//! ```
//!
//! The steps of a buffer stay in order, except that edits and motions do not wait for its draft:
//! they act on it. A draft has one proposal under way at a time. The next, with all the edits made
//! meanwhile, is sent when the entries arrive; the outcome, which needs a disk sync, comes later.
//! If a tool leads the buffer, its lease is requested instead. Text that cannot be applied goes to
//! `+Recovered`.

mod drafting;
mod step;

use alloc::collections::{BTreeMap, BTreeSet, VecDeque};
use alloc::string::String;
use alloc::vec;
use alloc::vec::Vec;
use core::mem;

use self::step::{Delivery, Stage, Step};
pub use self::step::{Role, Task};
use super::anchor::Anchor;
use super::client::Client;
use super::node::Node;
use super::node::refusals::refused;
use super::sharing::{self, Tie};
use super::views::{Local, Run, Views, leads};
use crate::editing::{Plan, Selections};
use crate::ids::{BufferId, GroupId, Millis, ProposalId, Shard, ViewId};
use crate::model::entry::AttachmentKind;
use crate::model::proposal::{Outcome, Refusal};
use crate::protocol::v2::ClientMessage;
use crate::timeouts::Deadline;

const STEP_COUNT_MAX: usize = 4096;
const STALE_COUNT_MAX: u8 = 3;
/// How long input for a buffer that this UI leads waits for overtaken edits to be reapplied.
const RECOVERY_WAIT_MS: u64 = 5000;

/// A UI's pending input. The methods that take a client do nothing until it has a node.
#[derive(Debug)]
pub struct Pending<T> {
    /// The selections that tasks act on.
    pub views: Views,
    steps: VecDeque<Step<T>>,
    /// Where the first step of each run acts.
    runs: BTreeMap<Run, Anchor<Selections>>,
    /// Steps that are in their buffer but not yet acknowledged as stored.
    arrived: Vec<Step<T>>,
    /// Buffers whose lease has been requested.
    requested: BTreeSet<BufferId>,
    /// Buffers whose text or selections a command is still computing.
    busy: BTreeSet<BufferId>,
    turn: Option<Turn>,
    patience: Patience,
    notices: Vec<Notice>,
}

/// An event that the user should see.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Notice {
    /// Never reported, because a view shows a proposed edit before it arrives.
    Arrived(ViewId),
    /// Input waits for the lease of a buffer.
    AwaitingLease(BufferId),
    /// An edit conflicted with another change. Its text, if any, is on its way to `+Recovered`.
    Conflict,
    /// The text of a failed step has been added to `+Recovered`.
    Recovered,
    /// This text could not be added to `+Recovered` either, and is now nowhere else.
    Unrecovered(String, Refusal),
    /// The queue is full, and a task was refused.
    Full,
}

/// A task whose turn has come. [`Pending::end_turn`] must follow.
#[derive(Debug)]
#[non_exhaustive]
pub enum Due<T> {
    /// Carry it out in this view.
    Ready(ViewId, T),
    /// It waited for a lease, but its view was closed.
    Closed(T),
    /// It waited for a lease, but another UI took over.
    Displaced(T),
}

/// Whether input in a buffer that this UI leads still waits for overtaken edits.
#[derive(Clone, Copy, Debug)]
enum Patience {
    Unneeded,
    Until(Millis),
    Exhausted,
}

/// The step that is being carried out.
#[derive(Debug)]
struct Turn {
    /// Where any steps that this one causes are inserted.
    index: usize,
    view: ViewId,
    run: Run,
    /// The view as the user sees it.
    shown: Local,
    /// The task's text, or `None` if that is the text that it inserts.
    text: Option<String>,
}

/// What the steps ahead of some point in the queue hold back.
#[derive(Default)]
struct Ahead {
    buffers: BTreeSet<BufferId>,
    drafts: BTreeSet<BufferId>,
    /// The drafts that a command waits for. If they grew, it could wait until typing stops.
    awaited: BTreeSet<BufferId>,
    changes_text: bool,
    uses_clipboard: bool,
}

impl Ahead {
    fn add(&mut self, step: &Step<impl Task>) {
        if step.is_draft() {
            self.drafts.insert(step.buffer);
        } else {
            self.buffers.extend(step.role().map(|_| step.buffer));
        }
        if step.role() == Some(Role::Command) {
            self.awaited.clone_from(&self.drafts);
        }
        self.changes_text |= step.role() == Some(Role::Edit);
        self.uses_clipboard |= step.task().is_some_and(Task::uses_clipboard);
    }

    /// Returns whether a step with this role waits for steps in its own buffer.
    fn holds(&self, client: &Client, buffer: BufferId, role: Option<Role>) -> bool {
        self.buffers.contains(&buffer)
            || match role {
                Some(Role::Command | Role::Lease) => self.drafts.contains(&buffer),
                Some(Role::Edit) => self.awaited.contains(&buffer) && !client.is_disconnected(),
                Some(Role::Motion) | None => false,
            }
    }

    /// Returns whether a task waits for steps in other buffers.
    fn blocks(&self, client: &Client, task: &impl Task) -> bool {
        // Nothing can be saved offline, and the edits could wait indefinitely.
        let is_command = task.role() == Role::Command && !client.is_disconnected();
        self.changes_text && is_command || self.uses_clipboard && task.uses_clipboard()
    }
}

impl<T> Default for Pending<T> {
    fn default() -> Self {
        Self {
            views: Views::default(),
            steps: VecDeque::new(),
            runs: BTreeMap::new(),
            arrived: Vec::new(),
            requested: BTreeSet::new(),
            busy: BTreeSet::new(),
            turn: None,
            patience: Patience::Unneeded,
            notices: Vec::new(),
        }
    }
}

/// Queries.
impl<T: Task> Pending<T> {
    /// Returns whether all input has been carried out, and all proposals confirmed.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.steps.is_empty() && self.arrived.is_empty()
    }

    /// Returns whether all input has reached its buffer. Confirmations may be outstanding.
    #[must_use]
    pub fn is_applied(&self) -> bool {
        self.steps.is_empty()
    }

    /// Returns whether all input shows in its buffer, if only in a draft.
    #[must_use]
    pub fn is_shown(&self) -> bool {
        self.tasks().next().is_none()
    }

    /// Returns the tasks that have not had their turn, with their views.
    pub fn tasks(&self) -> impl Iterator<Item = (ViewId, &T)> {
        let steps = self.steps.iter();
        steps.filter_map(|step| Some((step.view, step.task()?)))
    }

    /// Returns the typed text that the daemon has not stored, in order, except private text.
    pub fn texts<'a>(&'a self, node: &'a Node) -> impl Iterator<Item = (BufferId, &'a str)> {
        let steps = self.arrived.iter().chain(&self.steps);
        let public = steps.filter(|step| !step.is_private(node) && !step.text().is_empty());
        public.map(|step| (step.buffer, step.text()))
    }

    /// Returns the typed text that has not reached its buffer.
    pub fn unapplied_texts(&self) -> impl Iterator<Item = &str> {
        self.steps.iter().map(Step::text)
    }

    /// Returns when [`Self::update`] must be called.
    #[must_use]
    pub const fn deadline(&self) -> Option<Millis> {
        match self.patience {
            Patience::Until(end) => Some(end),
            Patience::Unneeded | Patience::Exhausted => None,
        }
    }

    /// Takes the events since the last call.
    pub fn take_notices(&mut self) -> Vec<Notice> {
        mem::take(&mut self.notices)
    }

    /// Returns whether a task must be queued. Otherwise the owner carries it out now.
    #[must_use]
    pub fn must_wait(&self, client: &Client, view: ViewId, task: &T) -> bool {
        let Some((node, buffer)) = locate(client, view) else {
            return false;
        };
        let (mut ahead, mut is_in_run) = (Ahead::default(), false);
        for step in self.steps.range(..self.insertion_point()) {
            ahead.add(step);
            is_in_run |= step.acts_at_selections() && Some(step.run) == self.run_of(view);
        }
        let is_held = ahead.holds(client, buffer, Some(task.role()));
        let is_behind = match task.role() {
            Role::Edit | Role::Lease => !leads(node, view) || is_held,
            Role::Motion => is_in_run,
            Role::Command => is_held || awaits_lead(client, buffer),
        };
        is_behind
            || ahead.blocks(client, task)
            || task.role() != Role::Command && self.busy.contains(&buffer)
            || self.awaits_recovery(client, view)
    }

    fn insertion_point(&self) -> usize {
        let turn = self.turn.as_ref();
        turn.map_or(self.steps.len(), |turn| turn.index)
    }

    fn run_of(&self, view: ViewId) -> Option<Run> {
        let turn = self.turn.as_ref().filter(|turn| turn.view == view);
        turn.map(|turn| turn.run).or_else(|| self.views.run(view))
    }

    /// Returns whether a view must wait for edits that a takeover or a crash has retracted.
    fn awaits_recovery(&self, client: &Client, view: ViewId) -> bool {
        let Some(node) = client.node() else {
            return false;
        };
        let is_patient = !client.is_disconnected() && !matches!(self.patience, Patience::Exhausted);
        let buffer = node.state().buffer_of(view);
        let is_led = || buffer.is_some_and(|id| node.leads(Shard::Buffer(id)));
        self.lacks_edits(client, view)
            && (!is_led() || self.views.run(view).is_some() && is_patient)
    }

    fn lacks_edits(&self, client: &Client, view: ViewId) -> bool {
        let is_missing = |step: &Step<T>| {
            locate(client, view)
                .is_some_and(|(node, id)| step.buffer == id && step.is_missing(node))
        };
        client.is_recovering() || self.arrived.iter().any(is_missing)
    }
}

/// Accepting input.
impl<T: Task> Pending<T> {
    /// Queues a task at the view's current selections.
    pub fn push(&mut self, client: &Client, view: ViewId, task: T) {
        let (index, run) = (self.insertion_point(), self.run_of(view));
        if let Some(last) = self.steps.range_mut(..index).next_back()
            && let (Stage::Queued(earlier), true) = (&mut last.stage, Some(last.run) == run)
            && earlier.merge(&task)
        {
        } else if self.steps.len() >= STEP_COUNT_MAX && task.role() != Role::Lease {
            return self.notices.push(Notice::Full);
        } else {
            self.insert(client, view, Stage::Queued(task));
        }
        let buffer = locate(client, view).map(|(_, buffer)| buffer);
        let requested = buffer.filter(|buffer| self.requested.contains(buffer));
        self.notices.extend(requested.map(Notice::AwaitingLease));
    }

    /// Applies a plan as part of an undo group, or drafts it if another attachment leads.
    ///
    /// # Errors
    /// The view does not exist, or the plan does not fit its text.
    pub fn apply(
        &mut self,
        client: &mut Client,
        view: ViewId,
        plan: Plan,
        group: GroupId,
    ) -> Result<(), Refusal> {
        let Some(node) = client.node_mut() else {
            return Ok(());
        };
        if plan.splices.is_empty() {
            return self
                .views
                .select(node, view, plan.selections)
                .map_err(refused);
        }
        if leads(node, view) {
            return self.views.apply(node, view, plan, group);
        }
        self.draft(client, view, plan, group)
    }

    /// Adds text that never reached a buffer to `+Recovered`, beside the buffer of `view`.
    /// `target` describes where it was meant to go.
    #[expect(clippy::needless_pass_by_value, reason = "the signature is released")]
    pub fn recover(
        &mut self,
        client: &Client,
        view: ViewId,
        (target, is_private): (&str, bool),
        text: String,
    ) {
        if let Some((node, buffer)) = locate(client, view) {
            let name = node.state().shown_name(buffer);
            let directory = node.state().directory_for(name);
            for stage in Stage::recoveries(directory, target, &text, is_private) {
                self.steps.push_back(Step {
                    buffer,
                    view,
                    run: Run::NONE,
                    stage,
                    is_private,
                });
            }
        }
    }

    /// Drops the tasks for which `is_kept` is false. It is called in the order of [`Self::tasks`].
    pub fn retain(&mut self, mut is_kept: impl FnMut(&T) -> bool) {
        self.steps
            .retain(|step| step.task().is_none_or(&mut is_kept));
    }

    /// Sets the buffers whose input waits for the result of a command.
    pub fn set_busy(&mut self, buffers: impl IntoIterator<Item = BufferId>) {
        self.busy = buffers.into_iter().collect();
    }

    fn insert(&mut self, client: &Client, view: ViewId, stage: Stage<T>) {
        let Some((node, buffer)) = locate(client, view) else {
            return;
        };
        let run = match &self.turn {
            Some(turn) if turn.view == view => turn.run,
            _ => {
                let Some(local) = self.views.take_local(node, view) else {
                    return;
                };
                let (run, at) = (local.run, || local.selections.clone());
                self.runs.entry(run).or_insert_with(at);
                self.views.put_local(node, view, local);
                run
            }
        };
        let step = Step {
            buffer,
            view,
            run,
            stage,
            is_private: node.state().is_private(buffer),
        };
        self.steps.insert(self.insertion_point(), step);
        if let Some(turn) = &mut self.turn {
            turn.index += 1;
        }
    }
}

/// Delivery.
impl<T: Task> Pending<T> {
    /// Sends the proposals and lease requests that are due, and begins the turn of the first task
    /// that can have one.
    pub fn next(&mut self, client: &mut Client, out: &mut Vec<ClientMessage>) -> Option<Due<T>> {
        // A place that the last message has lost must not pass for a known one.
        let node = client.node()?;
        self.runs.values_mut().for_each(|at| at.update(node));
        let (mut index, mut ahead) = (0, Ahead::default());
        while let Some(step) = self.steps.get(index) {
            let is_blocked = ahead.holds(client, step.buffer, step.role())
                || self.awaits_recovery(client, step.view) && !self.may_draft(client, step)
                || step.task().is_some_and(|task| {
                    ahead.blocks(client, task) || self.busy.contains(&step.buffer)
                });
            let progress = match is_blocked {
                true => Progress::Waiting,
                false => self.advance(client, index, out)?,
            };
            match progress {
                Progress::Due(due) => return Some(due),
                Progress::Replaced => {}
                Progress::Waiting => {
                    ahead.add(&self.steps[index]);
                    index += 1;
                }
            }
        }
        self.requested
            .retain(|id| ahead.buffers.contains(id) || ahead.drafts.contains(id));
        None
    }

    fn advance(
        &mut self,
        client: &mut Client,
        index: usize,
        out: &mut Vec<ClientMessage>,
    ) -> Option<Progress<T>> {
        match &mut self.steps[index].stage {
            Stage::Queued(_) => return self.advance_task(client, index, out),
            Stage::Drafted(..) => return self.advance_draft(client, index, out),
            Stage::Recovering(_, change, delivery @ Delivery::Unsent) => {
                let (id, message) = client.propose(vec![change.clone()])?;
                *delivery = Delivery::Sent(id);
                out.push(message);
            }
            Stage::Recovering(..) => {}
        }
        Some(Progress::Waiting)
    }

    fn advance_task(
        &mut self,
        client: &mut Client,
        index: usize,
        out: &mut Vec<ClientMessage>,
    ) -> Option<Progress<T>> {
        let (node, step) = (client.node()?, &self.steps[index]);
        let (view, run, role) = (step.view, step.run, step.role()?);
        let is_open = node.buffer_of(view).is_ok();
        let is_ready = match role {
            Role::Lease if !is_open => return Some(Progress::Due(Due::Closed(self.take(index)?))),
            Role::Lease if !client.can_lead() => {
                return Some(Progress::Due(Due::Displaced(self.take(index)?)));
            }
            _ if !is_open => {
                self.divert(node, index);
                return Some(Progress::Replaced);
            }
            Role::Command | Role::Lease if awaits_lead(client, step.buffer) => {
                out.extend(client.request_leases(&[Shard::Layout, Shard::Buffer(step.buffer)]));
                return Some(Progress::Waiting);
            }
            Role::Motion | Role::Command => true,
            Role::Edit if matches!(view, ViewId::Body(_)) => true,
            Role::Edit => leads(node, view) || can_propose(client, step.buffer),
            Role::Lease => leads(node, view),
        };
        if !is_ready {
            return Some(self.request_lease(client, index, out));
        }
        if !self.lacks_edits(client, view) {
            let at = self.runs.get_mut(&run)?;
            at.stop_waiting(node);
            if !at.is_plain() && matches!(role, Role::Edit | Role::Motion) {
                self.on_conflict(node, index);
                return Some(Progress::Replaced);
            }
        }
        if leads(node, view) {
            self.requested.remove(&self.steps[index].buffer);
        }
        let task = self.take(index)?;
        let text = (!task.uses_clipboard()).then(|| task.text().unwrap_or_default().into());
        self.begin_turn(client.node_mut()?, index, (view, run), text);
        Some(Progress::Due(Due::Ready(view, task)))
    }

    fn take(&mut self, index: usize) -> Option<T> {
        match self.steps.remove(index)?.stage {
            Stage::Queued(task) => Some(task),
            Stage::Drafted(..) | Stage::Recovering(..) => None,
        }
    }

    fn request_lease(
        &mut self,
        client: &mut Client,
        index: usize,
        out: &mut Vec<ClientMessage>,
    ) -> Progress<T> {
        let buffer = self.steps[index].buffer;
        if client.is_sharing() {
            out.extend(client.request_leases(&[Shard::Buffer(buffer)]));
        }
        if self.requested.insert(buffer) {
            self.notices.push(Notice::AwaitingLease(buffer));
            if !client.is_disconnected() && !client.is_sharing() {
                client.flush(out);
                let (shards, steal) = (vec![Shard::Buffer(buffer)], false);
                out.push(ClientMessage::LeaseRequest { shards, steal });
            }
        }
        Progress::Waiting
    }

    /// Begins a turn for the result of a command, so that the input that has waited for it starts
    /// at the selections that it leaves. Returns that input's view. [`Self::end_turn`] must follow.
    pub fn begin_result_turn(&mut self, client: &mut Client) -> Option<ViewId> {
        let node = client.node_mut()?;
        let is_held = |step: &&Step<T>| step.task().is_some() && self.busy.contains(&step.buffer);
        let &Step { view, run, .. } = self.steps.iter().find(is_held)?;
        self.begin_turn(node, 0, (view, run), None);
        Some(view)
    }

    fn begin_turn(
        &mut self,
        node: &mut Node,
        index: usize,
        (view, run): (ViewId, Run),
        text: Option<String>,
    ) {
        let Some((at, shown)) = self.runs.get(&run).zip(self.views.take_local(node, view)) else {
            return;
        };
        let mut local = shown.clone();
        local.selections = at.clone();
        self.views.put_local(node, view, local);
        // If this fails, so does the task, which reports it.
        self.views.unpin(node, view).ok();
        self.turn = Some(Turn {
            index,
            view,
            run,
            shown,
            text,
        });
    }

    /// Moves the rest of the run to where the task ended. If the user has selected something else
    /// in the meantime, the view shows that again.
    pub fn end_turn(&mut self, client: &Client) {
        let Some((turn, node)) = self.turn.take().zip(client.node()) else {
            return;
        };
        let Some(mut after) = self.views.take_local(node, turn.view) else {
            return;
        };
        self.runs.insert(turn.run, after.selections.clone());
        after.run = turn.run;
        let is_current = turn.shown.run == turn.run;
        let shown = if is_current { after } else { turn.shown };
        self.views.put_local(node, turn.view, shown);
    }

    /// Follows the buffers' changes, and logs the views again that nothing is pending for. Call it
    /// after every message, and once [`Self::next`] has nothing to do.
    pub fn update(&mut self, client: &mut Client, now: Millis) {
        self.draft_overtaken(client);
        let Some(node) = client.node() else { return };
        let is_missing = |step: &Step<T>| step.is_missing(node);
        self.patience = match self.patience {
            _ if !client.is_recovering() && !self.arrived.iter().any(is_missing) => {
                Patience::Unneeded
            }
            Patience::Unneeded => {
                Patience::Until(now.after(Deadline::Leader.scale(RECOVERY_WAIT_MS)))
            }
            Patience::Until(end) if now < end => Patience::Until(end),
            Patience::Until(_) | Patience::Exhausted => Patience::Exhausted,
        };
        self.views.update(node);
        let acting = self.steps.iter().filter(|step| step.task().is_some());
        let (views, runs): (BTreeSet<_>, BTreeSet<_>) = acting.map(|it| (it.view, it.run)).unzip();
        self.runs.retain(|run, _| runs.contains(run));
        self.runs.values_mut().for_each(|at| at.update(node));
        for step in &mut self.steps {
            if let Stage::Drafted(drafted, _) = &mut step.stage {
                drafted.update(node, step.buffer);
            }
        }
        let local = self.views.active();
        let idle = local.filter(|view| !views.contains(view));
        for view in idle.collect::<Vec<_>>() {
            if !self.awaits_recovery(client, view)
                && let Some(node) = client.node_mut()
            {
                self.views.settle(node, view);
                // A view that cannot be logged has been closed.
                self.views.unpin(node, view).ok();
            }
        }
    }
}

/// Failures.
impl<T: Task> Pending<T> {
    /// Handles the outcome of a proposal. Returns whether the proposal carried a step.
    pub fn on_decided(&mut self, client: &Client, id: ProposalId, outcome: &Outcome) -> bool {
        let Some(node) = client.node() else {
            return false;
        };
        let is_carried = |step: &Step<T>| step.proposal() == Some(id);
        if let Some(index) = self.arrived.iter().position(is_carried) {
            let step = self.arrived.remove(index);
            // A daemon that crashed before its next sync has lost the entry.
            if outcome.is_err() {
                self.steps.push_back(step);
                self.on_conflict(node, self.steps.len() - 1);
            }
            return true;
        }
        let Some(index) = self.steps.iter().position(is_carried) else {
            return false;
        };
        let step = &mut self.steps[index];
        match (&mut step.stage, outcome) {
            (
                Stage::Drafted(_, delivery) | Stage::Recovering(_, _, delivery),
                Err(Refusal::Retry(_)),
            ) => *delivery = Delivery::Unsent,
            (Stage::Drafted(_, delivery), Ok(_)) => *delivery = Delivery::Accepted(id),
            // The base included edits that a takeover or a crash has retracted.
            (Stage::Drafted(drafted, delivery), Err(Refusal::Stale { .. }))
                if drafted.stale_count < STALE_COUNT_MAX =>
            {
                drafted.stale_count += 1;
                *delivery = Delivery::Unsent;
            }
            (Stage::Recovering(text, ..), _) => {
                self.notices.extend(match outcome {
                    Ok(_) => (step.run != Run::NONE).then_some(Notice::Recovered),
                    Err(refusal) => Some(Notice::Unrecovered(mem::take(text), refusal.clone())),
                });
                self.steps.remove(index);
            }
            (Stage::Drafted(_, delivery), _) => {
                self.notices.push(Notice::Conflict);
                *delivery = Delivery::Refused;
            }
            (Stage::Queued(_), _) => {}
        }
        true
    }

    /// Gives up on a buffer whose lease was refused. Returns the tasks that waited for the lease,
    /// or `None` if the refusal does not matter.
    pub fn on_refused(&mut self, client: &Client, buffer: BufferId) -> Option<Vec<T>> {
        // After a takeover that lost to another UI, the steps continue as proposals.
        if !self.requested.remove(&buffer) || !client.can_lead() {
            return None;
        }
        for step in self.steps.iter_mut().filter(|step| step.buffer == buffer) {
            if let Stage::Drafted(_, delivery @ Delivery::Unsent) = &mut step.stage {
                *delivery = Delivery::Refused;
            }
        }
        let is_waiting = |step: &Step<T>| step.buffer == buffer && step.task().is_some();
        let mut failed = Vec::new();
        while let Some(index) = self.steps.iter().position(is_waiting) {
            if self.steps[index].role() == Some(Role::Lease) {
                failed.extend(self.take(index));
            } else {
                self.divert(client.node()?, index);
            }
        }
        Some(failed)
    }

    /// Causes lease requests to be sent again.
    pub fn on_reconnect(&mut self) {
        self.requested.clear();
    }

    fn on_conflict(&mut self, node: &Node, index: usize) {
        self.notices.push(Notice::Conflict);
        self.divert(node, index);
    }

    /// Replaces a failed step, and the later edits in its view, with one step that recovers their
    /// text.
    fn divert(&mut self, node: &Node, index: usize) {
        let Some(step) = self.steps.remove(index) else {
            return;
        };
        let mut text = String::from(step.text());
        for later in self.steps.split_off(index) {
            if later.view == step.view && later.acts_at_selections() {
                text += later.text();
            } else {
                self.steps.push_back(later);
            }
        }
        if !text.is_empty() {
            for recovery in step.recoveries(node, &text).into_iter().rev() {
                self.steps.insert(index, recovery);
            }
        }
    }
}

/// The result of trying to advance one step.
enum Progress<T> {
    Waiting,
    /// Another step, or none, is now at its index.
    Replaced,
    Due(Due<T>),
}

fn locate(client: &Client, view: ViewId) -> Option<(&Node, BufferId)> {
    let node = client.node()?;
    Some((node, node.state().buffer_of(view)?))
}

fn awaits_lead(client: &Client, buffer: BufferId) -> bool {
    client.awaits_lead(&[Shard::Buffer(buffer)])
}

/// Returns whether edits to a buffer that this UI does not lead are proposed. Otherwise they wait
/// for the lease.
#[must_use]
pub fn can_propose(client: &Client, buffer: BufferId) -> bool {
    let leader = client.node().and_then(|node| {
        let lease = node.log().lease(Shard::Buffer(buffer))?;
        node.state().meta().attachments.get(&lease.holder)
    });
    let is_tool = leader.is_some_and(|leader| leader.kind != AttachmentKind::Ui);
    // Only a tag's leader can tell the user's edits to the name from the editor's own.
    let is_tag = |node: &Node| sharing::tie(node.state(), Shard::Buffer(buffer)) == Tie::Tag;
    let needs_lease = is_tool || client.is_sharing() && client.node().is_some_and(is_tag);
    !client.can_lead() || !client.is_disconnected() && !needs_lease
}
