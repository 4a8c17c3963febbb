//! The queue of input that cannot take effect yet.
//!
//! A step is a task with its view and anchored selections. How it is delivered is decided only when
//! its turn comes, so any number of takeovers can happen while it waits. In its turn the view shows
//! the step's selections, and the owner carries the task out as if it had just been typed.
//!
//! The steps of a buffer stay in order. An edit that this UI cannot append goes into the buffer's
//! draft, which the client delivers. Edits and motions act on a draft, and commands wait for it.
//! The text of a step whose place is lost or whose view is closed goes to `+Recovered`.

mod step;

use alloc::collections::{BTreeMap, BTreeSet, VecDeque};
use alloc::string::String;
use alloc::vec;
use alloc::vec::Vec;
use core::mem;

use ecow::EcoString;

use self::step::Step;
pub use self::step::{Role, Task};
use super::anchor::{Anchor, Gravity};
use super::client::{Client, Recovery, RecoveryKind, needs_lease};
use super::feed::NOT_ARRIVED;
use super::node::Node;
use super::node::refusals::refused;
use super::views::{Local, Run, Views, leads};
use crate::canary::{self, Canary};
use crate::ids::{BufferId, GroupId, Millis, Shard, ViewId};
use crate::model::proposal::Refusal;
use crate::plan::Plan;
use crate::protocol::ClientMessage;
use crate::selection::Selections;

const STEP_COUNT_MAX: usize = 4096;

/// A UI's pending input. The methods that take a client do nothing until it has a node.
#[derive(Debug)]
pub struct Pending<T> {
    /// The selections that tasks act on.
    pub views: Views,
    steps: VecDeque<Step<T>>,
    /// Where the first step of each run acts.
    runs: BTreeMap<Run, Anchor<Selections>>,
    /// The client's progress when this queue last saw it.
    backlog: Backlog,
    /// Text for `+Recovered`, and the buffers whose lease was refused, until the client is told.
    diverted: Vec<Recovery>,
    refused: Vec<BufferId>,
    /// Buffers whose lease has been requested.
    requested: BTreeSet<BufferId>,
    /// Buffers whose text or selections a command is still computing.
    busy: BTreeSet<BufferId>,
    turn: Option<Turn>,
    notices: Vec<Notice>,
}

/// An event that the user should see.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Notice {
    /// Never reported, because a view shows a proposed edit before it arrives.
    Arrived(ViewId),
    /// Input waits for the lease of a buffer.
    AwaitingLease(BufferId),
    /// An edit conflicted with another change. Its text, if any, is on its way to `+Recovered`.
    Conflict,
    /// The text of a failed step has been added to `+Recovered`.
    Recovered,
    /// This text could not be added to `+Recovered` either. The client keeps trying.
    Unrecovered(String, Refusal),
    /// The queue is full, and a task was refused.
    Full,
}

/// A task whose turn has come. [`Pending::end_turn`] must follow.
#[derive(Debug)]
pub enum Due<T> {
    /// Carry it out in this view.
    Ready(ViewId, T),
    /// It waited for a lease, but its view was closed.
    Closed(T),
    /// It waited for a lease, but another UI took over.
    Displaced(T),
}

/// The input that has had its turn, and that the client is delivering.
#[derive(Debug, Default)]
struct Backlog {
    /// The text of each splice that its buffer's log lacks.
    unapplied: Vec<EcoString>,
    is_unconfirmed: bool,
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
    /// Returns what the drafts hold back, which are ahead of every step.
    fn new(node: &Node) -> Self {
        let drafts: BTreeSet<BufferId> = node.drafts.projections().map(|(id, _)| id).collect();
        Self {
            changes_text: !drafts.is_empty(),
            drafts,
            ..Self::default()
        }
    }

    fn add(&mut self, step: &Step<impl Task>) {
        self.buffers.insert(step.buffer);
        if step.task.role() == Role::Command {
            self.awaited.clone_from(&self.drafts);
        }
        self.changes_text |= step.task.role() == Role::Edit;
        self.uses_clipboard |= step.task.uses_clipboard();
    }

    /// Returns whether a step with this role waits for steps in its own buffer.
    fn holds(&self, client: &Client, buffer: BufferId, role: Role) -> bool {
        self.buffers.contains(&buffer)
            || match role {
                Role::Command | Role::Lease => self.drafts.contains(&buffer),
                Role::Edit => self.awaited.contains(&buffer) && !client.is_disconnected(),
                Role::Motion => false,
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
            backlog: Backlog::default(),
            diverted: Vec::new(),
            refused: Vec::new(),
            requested: BTreeSet::new(),
            busy: BTreeSet::new(),
            turn: None,
            notices: Vec::new(),
        }
    }
}

/// Queries.
impl<T: Task> Pending<T> {
    /// Returns whether all input has been carried out, and all proposals confirmed.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.is_applied() && self.diverted.is_empty() && !self.backlog.is_unconfirmed
    }

    /// Returns whether all input has reached its buffer. Confirmations may be outstanding.
    #[must_use]
    pub fn is_applied(&self) -> bool {
        self.steps.is_empty() && self.backlog.unapplied.is_empty()
    }

    /// Returns whether all input shows in its buffer, if only in a draft.
    #[must_use]
    pub fn is_shown(&self) -> bool {
        self.steps.is_empty()
    }

    /// Returns the tasks that have not had their turn, with their views.
    pub fn tasks(&self) -> impl Iterator<Item = (ViewId, &T)> {
        self.steps.iter().map(|step| (step.view, &step.task))
    }

    /// Returns the drafted and the queued text, in order, except private text.
    pub fn texts<'a>(&'a self, node: &'a Node) -> impl Iterator<Item = (BufferId, &'a str)> {
        let drafted = node
            .drafts
            .public(&node.state)
            .into_iter()
            .flat_map(|draft| {
                let id = draft.target.id;
                let texts = node
                    .drafts
                    .projection(id)
                    .into_iter()
                    .flat_map(|it| it.patch.texts());
                texts.map(move |text| (id, text.as_str()))
            });
        drafted
            .chain(self.queued_texts(node))
            .filter(|(_, text)| !text.is_empty())
    }

    /// Returns the text that no draft has, because it has no place: it is queued, or on
    /// its way to `+Recovered`. Private text is left out.
    pub fn unplaced_texts<'a>(
        &'a self,
        client: &'a Client,
    ) -> impl Iterator<Item = (BufferId, &'a str)> {
        let recovered = self.public_recoveries(client).flat_map(|recovery| {
            // The spool names the buffer, which may only be beside the intended place.
            let name = client
                .node()
                .map(|node| node.state().shown_name(recovery.buffer));
            let is_elsewhere =
                recovery.kind == RecoveryKind::Announced && name != Some(&recovery.place);
            let heading = is_elsewhere.then_some(["meant for ", &recovery.place, ":\n"]);
            let pieces = heading.into_iter().flatten().chain([&recovery.text, "\n"]);
            pieces.map(|piece| (recovery.buffer, piece))
        });
        let queued = client
            .node()
            .into_iter()
            .flat_map(|node| self.queued_texts(node));
        recovered.chain(queued)
    }

    /// Returns the last piece of that text, without its heading.
    #[must_use]
    pub fn last_unplaced_text(&self, client: &Client) -> String {
        let queued = client
            .node()
            .into_iter()
            .flat_map(|node| self.queued_texts(node));
        let queued: String = queued.map(|(_, text)| text).collect();
        match self.public_recoveries(client).last() {
            Some(recovery) if queued.is_empty() => recovery.text.clone(),
            _ => queued,
        }
    }

    /// Returns the length of the private text that is on its way to be recovered.
    #[must_use]
    pub fn private_unplaced_len(&self, client: &Client) -> usize {
        let recoveries = client.recoveries().chain(&self.diverted);
        recoveries
            .filter(|recovery| recovery.is_private && recovery.kind != RecoveryKind::Output)
            .map(|recovery| recovery.text.len())
            .sum()
    }

    fn public_recoveries<'a>(&'a self, client: &'a Client) -> impl Iterator<Item = &'a Recovery> {
        let recoveries = client.recoveries().chain(&self.diverted);
        recoveries.filter(|recovery| !recovery.is_private)
    }

    fn queued_texts<'a>(&'a self, node: &'a Node) -> impl Iterator<Item = (BufferId, &'a str)> {
        let steps = self.steps.iter();
        let public = steps.filter(|step| !step.is_private(node) && !step.text().is_empty());
        public.map(|step| (step.buffer, step.text()))
    }

    /// Returns the typed text that has not reached its buffer.
    pub fn unapplied_texts(&self) -> impl Iterator<Item = &str> {
        let drafted = self.backlog.unapplied.iter().map(EcoString::as_str);
        drafted.chain(self.steps.iter().map(Step::text))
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
        let mut ahead = Ahead::new(node);
        let mut is_in_run = false;
        for step in self.steps.range(..self.insertion_point()) {
            ahead.add(step);
            is_in_run |= step.acts_at_selections() && Some(step.run) == self.run_of(view);
        }
        let is_held = ahead.holds(client, buffer, task.role());
        let is_behind = match task.role() {
            Role::Edit | Role::Lease => !leads(node, view) || is_held,
            Role::Motion => is_in_run,
            Role::Command => is_held || awaits_lead(client, buffer),
        };
        is_behind
            || ahead.blocks(client, task)
            || task.role() != Role::Command && self.busy.contains(&buffer)
            || awaits_recovery(client, view)
    }

    fn insertion_point(&self) -> usize {
        let turn = self.turn.as_ref();
        turn.map_or(self.steps.len(), |turn| turn.index)
    }

    fn run_of(&self, view: ViewId) -> Option<Run> {
        let turn = self.turn.as_ref().filter(|turn| turn.view == view);
        turn.map(|turn| turn.run).or_else(|| self.views.run(view))
    }
}

/// Accepting input.
impl<T: Task> Pending<T> {
    /// Queues a task at the view's current selections.
    pub fn push(&mut self, client: &Client, view: ViewId, task: T) {
        let run = self.run_of(view);
        let last = self.steps.range_mut(..self.insertion_point()).next_back();
        let is_merged = last.is_some_and(|last| Some(last.run) == run && last.task.merge(&task));
        if !is_merged {
            if self.steps.len() >= STEP_COUNT_MAX && task.role() != Role::Lease {
                return self.notices.push(Notice::Full);
            }
            self.insert(client, view, task);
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
        if node
            .buffer_of(view)
            .is_ok_and(|id| node.state().awaits_text(id))
        {
            return Err(Refusal::Refused(NOT_ARRIVED.into()));
        }
        if plan.splices.is_empty() {
            return self
                .views
                .select(node, view, plan.selections)
                .map_err(refused);
        }
        if leads(node, view) {
            return self.views.apply(node, view, plan, group);
        }
        let buffer = node.buffer_of(view).map_err(refused)?;
        self.views.pin(node, view);
        let before = self.views.selections(node, view);
        client.draft(buffer, plan.splices, group)?;
        self.observe(client);
        let stays = canary::is_on(Canary::CursorStays);
        let selections = before.filter(|_| stays).unwrap_or(plan.selections);
        let select = |node| self.views.select(node, view, selections).map_err(refused);
        client.node_mut().map_or(Ok(()), select)
    }

    /// Adds text that never reached a buffer to `+Recovered`, beside the buffer of `view`.
    /// `target` describes where it was meant to go.
    pub fn recover(
        &mut self,
        client: &Client,
        view: ViewId,
        (target, is_private): (&str, bool),
        text: String,
    ) {
        if let Some((node, buffer)) = locate(client, view) {
            let name = node.state().shown_name(buffer);
            self.diverted.push(Recovery {
                buffer,
                place: target.into(),
                directory: node.state().directory_for(name).into(),
                text,
                is_private,
                kind: RecoveryKind::Announced,
            });
        }
    }

    /// Drops the tasks for which `is_kept` is false. It is called in the order of [`Self::tasks`].
    pub fn retain(&mut self, mut is_kept: impl FnMut(&T) -> bool) {
        self.steps.retain(|step| is_kept(&step.task));
    }

    /// Sets the buffers whose input waits for the result of a command.
    pub fn set_busy(&mut self, buffers: impl IntoIterator<Item = BufferId>) {
        self.busy = buffers.into_iter().collect();
    }

    fn insert(&mut self, client: &Client, view: ViewId, task: T) {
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
            task,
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
        self.deliver(client, out);
        // A place that the last message has lost must not pass for a known one.
        let node = client.node()?;
        self.runs.values_mut().for_each(|at| at.update(node));
        let mut ahead = Ahead::new(node);
        let mut index = 0;
        while let Some(step) = self.steps.get(index) {
            let is_blocked = ahead.holds(client, step.buffer, step.task.role())
                || awaits_recovery(client, step.view) && !self.may_draft(step)
                || ahead.blocks(client, &step.task)
                || self.busy.contains(&step.buffer);
            let progress = match is_blocked {
                true => Progress::Waiting,
                false => self.advance(client, index, out)?,
            };
            match progress {
                Progress::Due(due) => return Some(due),
                Progress::Diverted => self.deliver(client, out),
                Progress::Waiting => {
                    ahead.add(&self.steps[index]);
                    index += 1;
                }
            }
        }
        for &buffer in &ahead.drafts {
            if client.awaits_lease(buffer) {
                self.request_lease(client, buffer, out);
            }
        }
        self.requested
            .retain(|id| ahead.buffers.contains(id) || ahead.drafts.contains(id));
        None
    }

    /// Has the client deliver what has left the queue.
    fn deliver(&mut self, client: &mut Client, out: &mut Vec<ClientMessage>) {
        self.refused
            .drain(..)
            .for_each(|buffer| client.give_up(buffer));
        self.diverted
            .drain(..)
            .for_each(|recovery| client.recover(recovery));
        // New drafts need local views before they can be appended.
        self.observe(client);
        if client.is_delivering() {
            client.deliver(out);
            self.observe(client);
        }
    }

    /// Catches up with the client's drafts.
    fn observe(&mut self, client: &mut Client) {
        self.notices
            .extend(client.take_recovered().map(|news| match news {
                Ok(()) => Notice::Recovered,
                Err((text, refusal)) => Notice::Unrecovered(text, refusal),
            }));
        self.backlog.is_unconfirmed = client.is_delivering();
        self.backlog.unapplied.clear();
        let Some(node) = client.node() else { return };
        for (id, projection) in node.drafts.projections() {
            self.backlog
                .unapplied
                .extend(projection.patch.texts().cloned());
            // A logged dot is a position in the logged text.
            for window in node.state().windows_of(id) {
                self.views.pin(node, ViewId::Body(window));
            }
        }
        self.views.update(node);
    }

    /// Returns whether a task can act on the shown text, although a snapshot will replace the log.
    fn may_draft(&self, step: &Step<T>) -> bool {
        let is_placed = self.runs.get(&step.run).is_some_and(Anchor::is_plain);
        step.acts_at_selections() && is_placed && matches!(step.view, ViewId::Body(_))
    }

    fn advance(
        &mut self,
        client: &mut Client,
        index: usize,
        out: &mut Vec<ClientMessage>,
    ) -> Option<Progress<T>> {
        let node = client.node()?;
        let step = &self.steps[index];
        let Step { view, run, .. } = *step;
        let role = step.task.role();
        let is_open = node.buffer_of(view).is_ok();
        let is_ready = match role {
            Role::Lease if !is_open => return Some(Progress::Due(Due::Closed(self.take(index)?))),
            Role::Lease if !client.can_lead() => {
                return Some(Progress::Due(Due::Displaced(self.take(index)?)));
            }
            _ if !is_open => {
                self.divert(node, index);
                return Some(Progress::Diverted);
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
            self.request_lease(client, step.buffer, out);
            return Some(Progress::Waiting);
        }
        if !client.is_outdated() {
            let at = self.runs.get_mut(&run)?;
            at.stop_waiting(node);
            if !at.is_plain() && matches!(role, Role::Edit | Role::Motion) {
                self.notices.push(Notice::Conflict);
                self.divert(node, index);
                return Some(Progress::Diverted);
            }
        }
        if leads(node, view) {
            self.requested.remove(&self.steps[index].buffer);
        }
        let task = self.take(index)?;
        self.begin_turn(client.node_mut()?, index, view, run);
        Some(Progress::Due(Due::Ready(view, task)))
    }

    fn take(&mut self, index: usize) -> Option<T> {
        self.steps.remove(index).map(|step| step.task)
    }

    fn request_lease(
        &mut self,
        client: &mut Client,
        buffer: BufferId,
        out: &mut Vec<ClientMessage>,
    ) {
        if client.can_lead() {
            out.extend(client.request_leases(&[Shard::Buffer(buffer)]));
        }
        if self.requested.insert(buffer) {
            self.notices.push(Notice::AwaitingLease(buffer));
            if !client.is_disconnected() && !client.can_lead() {
                client.flush(out);
                let (shards, steal) = (vec![Shard::Buffer(buffer)], false);
                out.push(ClientMessage::LeaseRequest { shards, steal });
            }
        }
    }

    /// Begins a turn for the result of a command, so that the input that has waited for it starts
    /// at the selections that it leaves. Returns that input's view. [`Self::end_turn`] must follow.
    pub fn begin_result_turn(&mut self, client: &mut Client) -> Option<ViewId> {
        let node = client.node_mut()?;
        let is_held = |step: &&Step<T>| self.busy.contains(&step.buffer);
        let &Step { view, run, .. } = self.steps.iter().find(is_held)?;
        self.begin_turn(node, 0, view, run);
        Some(view)
    }

    fn begin_turn(&mut self, node: &mut Node, index: usize, view: ViewId, run: Run) {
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
    pub fn update(&mut self, client: &mut Client, _now: Millis) {
        self.observe(client);
        let Some(node) = client.node() else { return };
        let steps = self.steps.iter();
        let (views, runs): (BTreeSet<_>, BTreeSet<_>) = steps.map(|it| (it.view, it.run)).unzip();
        self.runs.retain(|run, _| runs.contains(run));
        self.runs.values_mut().for_each(|at| at.update(node));
        let local = self.views.active();
        let idle = local.filter(|view| !views.contains(view));
        for view in idle.collect::<Vec<_>>() {
            if !awaits_recovery(client, view)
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
    /// Gives up on a buffer whose lease was refused. Returns the tasks that waited for the lease,
    /// or `None` if the refusal does not matter.
    pub fn on_refused(&mut self, client: &Client, buffer: BufferId) -> Option<Vec<T>> {
        // After a takeover that lost to another UI, the steps continue as proposals.
        if !self.requested.remove(&buffer) || !client.can_lead() {
            return None;
        }
        self.refused.push(buffer);
        let is_waiting = |step: &Step<T>| step.buffer == buffer;
        let mut failed = Vec::new();
        while let Some(index) = self.steps.iter().position(is_waiting) {
            if self.steps[index].task.role() == Role::Lease {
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

    /// Sends the text of a failed step, and of the later edits in its view, to `+Recovered`.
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
        let name = node.state().shown_name(step.buffer);
        self.diverted.push(Recovery {
            buffer: step.buffer,
            place: name.into(),
            directory: node.state().directory_for(name).into(),
            text,
            is_private: step.is_private(node),
            kind: RecoveryKind::News,
        });
    }
}

/// The result of trying to advance one step.
enum Progress<T> {
    Waiting,
    /// It has failed and left the queue.
    Diverted,
    Due(Due<T>),
}

fn locate(client: &Client, view: ViewId) -> Option<(&Node, BufferId)> {
    let node = client.node()?;
    Some((node, node.state().buffer_of(view)?))
}

/// Returns whether a view of another leader's buffer waits for a snapshot or a rename.
fn awaits_recovery(client: &Client, view: ViewId) -> bool {
    let is_led = |(node, id): (&Node, _)| node.leads(Shard::Buffer(id));
    client.is_outdated() && !locate(client, view).is_some_and(is_led)
}

fn awaits_lead(client: &Client, buffer: BufferId) -> bool {
    client.awaits_lead(&[Shard::Buffer(buffer)])
}

/// Returns whether edits to a buffer that this UI does not lead are proposed. Otherwise they wait
/// for the lease.
#[must_use]
pub fn can_propose(client: &Client, buffer: BufferId) -> bool {
    let needs_lease = client.node().is_some_and(|node| needs_lease(node, buffer));
    !client.can_lead() || !client.is_disconnected() && !needs_lease
}

/// Takes the cursors that belong to the text that has come back from spools.
pub fn take_restored_cursors(node: &mut Node) -> Vec<Anchor<u64>> {
    let restored = node.drafts.restored.drain(..);
    restored
        .map(|(revision, q)| Anchor::new(revision, q, Gravity::Left))
        .collect()
}
