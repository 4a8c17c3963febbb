//! The services that a running command uses: output and waiting.
//!
//! Each invocation is a task. A command never blocks: it registers a continuation for the event
//! that it needs and returns. The task finishes when none of its continuations is left.

use alloc::boxed::Box;
use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::String;
use alloc::vec;
use alloc::vec::Vec;
use core::mem;

use apex_replica::ids::{
    BufferId, GroupId, Millis, ProcessId, ProposalId, RequestId, Shard, Version, ViewId, WindowId,
};
use apex_replica::limits;
use apex_replica::model::buffer::{Buffer, errors_name};
use apex_replica::model::proposal::{Change, Outcome};
use apex_replica::protocol::exec::Report;
use apex_replica::protocol::request::{DaemonRequest, ProcessRequest};
use apex_replica::protocol::typed::{Lines, Payload, Typed};
use apex_replica::protocol::{Answer, Asking, ClientMessage, ErrorCode, ErrorMessage};
use apex_replica::replica::feed::NOT_ARRIVED;
use apex_replica::replica::undo::{self, Direction};
use apex_replica::replica::{private, windows};
use apex_replica::small_map::SmallMap;

use super::candidate::AwaitedConsent;
use super::effect::{Effect, Ticket, UiCommand};
use super::env::{Driver, Env};
use super::error::{Error, OFFLINE, Result, Severity};
use super::freshness::Freshness;
use super::job::{Job, Value};
use super::keyboard::Right;
use super::kind::Kind;
use super::output::Output;
use super::resolution::Resolution;
use super::restoration::{Restoration, UnopenedVersion};
use super::save::Save;
use super::walk::Walk;
use crate::sam::Memory;
use crate::sam::monitor::Monitor;

/// The longest text, in characters, that one pass may read without a job.
const INLINE_COUNT_MAX: u64 = 1 << 18;
/// The most output that is returned to a script, in bytes. It fits into one frame.
const OUTPUT_LEN_MAX: usize = 4 << 20;
/// The most processes whose status a script can wait for.
const PROCESS_COUNT_MAX: usize = 100_000;

/// The rest of a command.
pub(crate) trait Then: FnOnce(&mut Context<'_>) -> Result + Send + 'static {}
impl<F: FnOnce(&mut Context<'_>) -> Result + Send + 'static> Then for F {}

/// The rest of a command, which takes the value that it waited for.
pub(crate) trait ThenWith<T>:
    FnOnce(&mut Context<'_>, T) -> Result + Send + 'static
{
}
impl<T, F: FnOnce(&mut Context<'_>, T) -> Result + Send + 'static> ThenWith<T> for F {}

type Continuation<T> = Box<dyn FnOnce(&mut Context<'_>, T) -> Result + Send>;
type Predicate = Box<dyn Fn(&Env<'_>) -> bool + Send>;

/// The final answer to a request, with the text that was streamed before it.
pub(crate) struct Reply {
    pub(crate) answer: Result<Answer, ErrorMessage>,
    pub(crate) text: String,
}

/// The kind of a request to the daemon.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Purpose {
    Put(BufferId, Version),
    Get(BufferId),
    Open,
    /// A command whose output is collected until it exits. It can be cancelled.
    Capture,
    Query,
    Other,
}

/// The event that a continuation waits for. Conditions sort last.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Key {
    Request(RequestId),
    Proposal(ProposalId),
    Driver(u64),
    Condition(u64),
}

pub(super) struct PendingRequest {
    pub(super) purpose: Purpose,
    pub(super) process: Option<ProcessId>,
    pub(super) text: String,
    pub(super) then: Continuation<Reply>,
}

pub(super) enum Wait {
    Request(PendingRequest),
    Decision(Continuation<Outcome>),
    Probe(Continuation<Vec<String>>),
    Job(Continuation<Value>),
    Driver(Continuation<()>),
    Condition(Predicate, Option<Millis>, Continuation<()>),
    /// Waits for the lead, and for other UIs to release these shards.
    Lead(Vec<Shard>, Continuation<()>),
    /// Waits for these placeholders to be replaced.
    Arrival(Vec<Shard>, Continuation<()>),
    /// Queued until no job is computing on the task's buffer.
    Turn(Continuation<()>),
}

/// The changes that an unfinished task has already made.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Applied {
    #[default]
    Nothing,
    /// One undo group, which can be undone from this view.
    Group(ViewId, GroupId),
    Irreversible,
}

/// How text from a file or a program is inserted.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Reading {
    #[default]
    Exact,
    WholeLines,
}

#[derive(Default)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
pub(crate) struct Task {
    /// The name in progress messages and for `Kill`.
    pub(crate) title: String,
    pub(super) kind: Kind,
    /// The directory whose error window receives the output.
    pub(crate) directory: String,
    /// Whether its output and errors may quote private text or names.
    pub(crate) is_private: bool,
    /// The body that the command acts on.
    pub(crate) buffer: Option<BufferId>,
    /// The id under which a script waits for the report.
    pub(crate) script: Option<u64>,
    pub(crate) report: Report,
    pub(crate) applied: Applied,
    pub(crate) reading: Reading,
    /// The answer that has started it.
    pub(crate) resolution: Option<Resolution>,
    /// The edits that `History` has prepared so far.
    pub(super) restorations: Vec<Restoration>,
    /// The versions that it has read for files that it has yet to open.
    pub(super) unopened_versions: Vec<UnopenedVersion>,
    /// The window that the task created last.
    pub(crate) created: Option<WindowId>,
    /// Whether it may yet change where keys go, by moving the focus or selecting an address.
    pub(crate) moves_focus: bool,
    pub(crate) right: Right,
    /// The open list that it brings up to date. Such a task shows nothing else, and takes no lead.
    pub(crate) refreshes: Option<BufferId>,
    /// Whether it runs an `Edit` script or a pipe.
    pub(crate) is_editing: bool,
    /// Whether its programs run in the user's shell instead of `sh`.
    pub(crate) has_user_shell: bool,
    /// The program of vim's `:!`, once it has started. Cancelling the task leaves it running.
    pub(crate) foreground: Option<ProcessId>,
    has_conflict: bool,
    /// Set if the driver waits for [`Effect::Ended`].
    ticket: Option<Ticket>,
    pub(crate) focused: Option<ViewId>,
    pub(crate) monitor: Monitor,
    pub(super) started: Millis,
    pub(super) wait_count: usize,
    /// Whether its turn comes only after all saves.
    follows_saves: bool,
    next: Option<Continuation<()>>,
}

impl Drop for Task {
    fn drop(&mut self) {
        self.monitor.cancel();
    }
}

/// The state that outlives a call to the engine.
#[derive(Default)]
pub(crate) struct Runtime {
    pub(crate) tasks: SmallMap<u64, Task>,
    /// Each continuation, with the id of its task.
    pub(super) waits: SmallMap<Key, (u64, Wait)>,
    /// Cancelled requests whose process must be killed once its id is known.
    pub(super) abandoned: BTreeSet<RequestId>,
    /// The version at which the user was warned about losing each buffer.
    pub(super) warned: BTreeMap<BufferId, Version>,
    /// The same for scripts, which have not seen the user's warnings.
    pub(super) warned_scripts: BTreeMap<BufferId, Version>,
    /// The saves that wait for a connection.
    pub(super) deferred_saves: Vec<Save>,
    pub(super) consent: Option<AwaitedConsent>,
    pub(super) walks: SmallMap<BufferId, Walk>,
    pub(crate) memory: Memory,
    pub(crate) output: Output,
    pub(crate) lists: Freshness,
    /// The clipboard when there is no UI.
    pub(crate) snarf: String,
    /// The id of the next task, if the driver watches it.
    pub(super) watched: Option<Ticket>,
    last_id: u64,
}

impl Runtime {
    pub(super) const fn next_id(&mut self) -> u64 {
        self.last_id += 1;
        self.last_id
    }

    /// Records a warning. Returns whether it is the first for this version.
    pub(crate) fn warn_once(&mut self, buffer: BufferId, version: Version) -> bool {
        self.warned.insert(buffer, version) != Some(version)
    }

    /// Returns the tasks that wait for a job, for a file to arrive or for a command's output.
    pub(crate) fn cancellable(&self) -> impl Iterator<Item = (u64, &Task)> {
        self.waits.values().filter_map(|(id, wait)| match wait {
            Wait::Job(_)
            | Wait::Arrival(..)
            | Wait::Request(PendingRequest {
                purpose: Purpose::Capture,
                ..
            }) => Some((*id, self.tasks.get(id)?)),
            _ => None,
        })
    }

    /// Returns whether a task must wait for a save, or for a job on the same buffer.
    pub(super) fn is_blocked(&self, task: u64) -> bool {
        if self.tasks.get(&task).is_some_and(|task| task.follows_saves) {
            return self.tasks.values().any(|task| task.kind.saves());
        }
        let buffer = |id| self.tasks.get(&id).and_then(|task| task.buffer);
        self.waits
            .values()
            .any(|(id, wait)| matches!(wait, Wait::Job(_)) && buffer(*id) == buffer(task))
    }
}

pub(crate) struct Context<'a> {
    pub(crate) env: Env<'a>,
    pub(crate) runtime: &'a mut Runtime,
    pub(super) effects: Vec<Effect>,
    current: u64,
}

/// Scheduling.
impl<'a> Context<'a> {
    pub(super) const fn new(env: Env<'a>, runtime: &'a mut Runtime) -> Self {
        Self {
            env,
            runtime,
            effects: Vec::new(),
            current: 0,
        }
    }

    pub(crate) fn task(&mut self) -> &mut Task {
        self.runtime
            .tasks
            .get_mut(&self.current)
            .expect("commands run inside a task")
    }

    /// Returns whether a script waits for the command's report.
    pub(crate) fn is_script(&self) -> bool {
        let task = self.runtime.tasks.get(&self.current);
        task.is_some_and(|task| task.script.is_some())
    }

    pub(crate) fn is_refresh(&self) -> bool {
        let task = self.runtime.tasks.get(&self.current);
        task.is_some_and(|task| task.refreshes.is_some())
    }

    /// Returns the version at which the command's author was warned about losing a buffer.
    pub(crate) fn warning(&self, buffer: BufferId) -> Option<Version> {
        let warnings = match self.is_script() {
            true => &self.runtime.warned_scripts,
            false => &self.runtime.warned,
        };
        warnings.get(&buffer).copied()
    }

    pub(crate) fn warnings_mut(&mut self) -> &mut BTreeMap<BufferId, Version> {
        match self.is_script() {
            true => &mut self.runtime.warned_scripts,
            false => &mut self.runtime.warned,
        }
    }

    /// Returns whether the command acts on a private buffer.
    pub(crate) fn has_private_body(&mut self) -> bool {
        let buffer = self.task().buffer;
        buffer.is_some_and(|id| self.env.state().is_private(id))
    }

    /// Returns whether the user has caused the command, and has done nothing since.
    pub(crate) fn is_awaited(&mut self) -> bool {
        let (Right::Direct(input) | Right::Asked(input)) = self.task().right else {
            return false;
        };
        self.env.causes.is_some()
            && self.task().script.is_none()
            && self.env.allows(Right::Asked(input)) == Ok(true)
    }

    /// Starts a task for a command executed in `view`.
    pub(super) fn spawn(&mut self, view: ViewId, run: impl FnOnce(&mut Self) -> Result) {
        let ticket = self.runtime.watched.take();
        let id = ticket.map_or_else(|| self.runtime.next_id(), |it| it.0);
        let task = self.runtime.tasks.get_or_default(id);
        task.ticket = ticket;
        task.directory = self.env.directory(view);
        task.started = self.env.now;
        if let Some(causes) = &self.env.causes {
            task.right = causes.keyboard.direct();
        }
        let body = self.env.body(view).ok();
        task.buffer = body.and_then(|body| self.env.state().buffer_of(body));
        task.is_private = task
            .buffer
            .is_some_and(|it| self.env.state().is_confidential(it));
        self.step(id, run);
    }

    /// The same for one that the user has not started, and that leaves the next command's ticket.
    pub(crate) fn spawn_unwatched(&mut self, view: ViewId, run: impl FnOnce(&mut Self) -> Result) {
        let ticket = self.runtime.watched.take();
        self.spawn(view, run);
        self.runtime.watched = ticket;
    }

    /// Runs one part of a task, and finishes the task if it has nothing left to wait for.
    pub(super) fn step(&mut self, id: u64, run: impl FnOnce(&mut Self) -> Result) {
        let outer = mem::replace(&mut self.current, id);
        self.attempt(run);
        while self.task().wait_count == 0 {
            let Some(next) = self.task().next.take() else {
                self.finish();
                break;
            };
            self.attempt(|cx| next(cx, ()));
        }
        self.current = outer;
    }

    fn finish(&mut self) {
        if let Some(ticket) = self.task().ticket {
            let focused = self.task().focused;
            let has_conflict = self.task().has_conflict;
            let error = self.task().report.error.take();
            let result = error.map_or(Ok(()), |it| Err(it.message));
            self.emit(Effect::Ended {
                ticket,
                focused,
                result,
                has_conflict,
            });
        }
        if let Some(id) = self.task().script {
            let report = mem::take(&mut self.task().report);
            self.emit(Effect::Done { id, report });
        }
        self.runtime.tasks.remove(&self.current);
    }

    fn wait(&mut self, key: Key, wait: Wait) {
        self.task().wait_count += 1;
        self.runtime.waits.insert(key, (self.current, wait));
    }

    fn wait_for_driver(&mut self, wait: Wait) -> u64 {
        let id = self.runtime.next_id();
        self.wait(Key::Driver(id), wait);
        id
    }

    /// Passes a continuation to `run`, unless its task was cancelled. If another UI has had the
    /// lead since, the task first waits to get it back.
    pub(super) fn wake(&mut self, key: Key, run: impl ThenWith<Wait>) {
        if let Some((id, wait)) = self.runtime.waits.remove(&key) {
            self.step(id, |cx| {
                cx.task().wait_count -= 1;
                let needs_lead = !matches!(wait, Wait::Driver(_)) && !cx.is_refresh();
                if !needs_lead || !cx.env.awaits_lead(&[]) {
                    return run(cx, wait);
                }
                let opens = matches!(&wait, Wait::Request(it) if it.purpose == Purpose::Open);
                cx.task().moves_focus |= opens;
                cx.with_lead(Vec::new(), |cx| run(cx, wait))
            });
        }
    }

    /// Requests the leases that tasks are waiting for.
    pub(super) fn request_leases(&mut self) {
        let Driver::Client(client) = &mut self.env.driver else {
            return;
        };
        for (_, (_, wait)) in self.runtime.waits.iter_from(&Key::Condition(0)) {
            if let Wait::Lead(shards, _) = wait {
                let request = client.request_leases(&[&[Shard::Layout], &shards[..]].concat());
                self.effects.extend(request.map(Effect::Send));
            }
        }
    }

    /// Stops the chosen long commands. Returns whether there were any.
    pub(crate) fn cancel(&mut self, reason: &str, is_chosen: impl Fn(u64, &Task) -> bool) -> bool {
        let tasks = self.runtime.cancellable();
        let chosen = tasks.filter_map(|(id, task)| is_chosen(id, task).then_some(id));
        let chosen: Vec<u64> = chosen.collect();
        chosen.iter().for_each(|id| self.cancel_task(*id, reason));
        !chosen.is_empty()
    }

    /// Stops a task, kills the command that it reads from, and undoes its edits if possible.
    pub(super) fn cancel_task(&mut self, id: u64, reason: &str) {
        if !self.runtime.tasks.contains_key(&id) {
            return;
        }
        let waits = self.runtime.waits.remove_if(|_, (task, _)| *task == id);
        for (key, (_, wait)) in waits {
            if let (Key::Request(request), Wait::Request(pending)) = (key, wait) {
                match pending.process {
                    Some(process) => self.kill(process),
                    None => _ = self.runtime.abandoned.insert(request),
                }
            }
        }
        self.step(id, |cx| {
            cx.task().wait_count = 0;
            cx.task().next = None;
            let state = if cx.task().foreground.is_some() {
                "the program continues in the background"
            } else if cx.roll_back() {
                "nothing was changed"
            } else {
                "its earlier steps remain"
            };
            let title = &cx.task().title;
            Err(Error::alert(format!("{title}: {reason}; {state}")))
        });
    }

    /// Undoes the task's edits if possible. Returns whether none is left.
    pub(crate) fn roll_back(&mut self) -> bool {
        match self.task().applied {
            Applied::Nothing => true,
            Applied::Irreversible => false,
            Applied::Group(view, group) => {
                self.env
                    .buffer(view)
                    .is_ok_and(|(_, buffer)| buffer.undo_group() == Some(group))
                    && undo::step(self.env.node_mut(), view, Direction::Back).is_ok_and(|undone| {
                        undone.diverged.is_empty() && undone.elsewhere.is_empty()
                    })
            }
        }
    }

    pub(super) fn kill(&mut self, process: ProcessId) {
        let request = RequestId::default();
        self.emit(Effect::Send(ClientMessage::request(
            request,
            ProcessRequest::Kill(process),
        )));
    }
}

/// Waiting.
impl Context<'_> {
    /// Continues when everything else that the task waits for has succeeded or failed.
    pub(crate) fn join(&mut self, then: impl Then) {
        self.task().next = Some(boxed(then));
    }

    /// Continues after the jobs on the task's buffer, so that commands take effect in order.
    pub(crate) fn in_turn(&mut self, then: impl Then) -> Result {
        if !self.runtime.is_blocked(self.current) {
            return then(self);
        }
        let key = Key::Condition(self.runtime.next_id());
        self.wait(key, Wait::Turn(boxed(then)));
        Ok(())
    }

    /// Continues when the running saves have finished.
    pub(crate) fn after_saves(&mut self, then: impl Then) -> Result {
        self.task().follows_saves = true;
        self.in_turn(then)
    }

    /// Returns whether another task is saving the buffer of this one.
    pub(crate) fn is_behind_save(&mut self) -> bool {
        let (kind, buffer) = (self.task().kind, self.task().buffer);
        let mut tasks = self.runtime.tasks.values();
        !kind.saves() && tasks.any(|task| task.kind.saves() && task.buffer == buffer)
    }

    /// Continues when a condition holds or a deadline has passed.
    pub(crate) fn until(
        &mut self,
        deadline: Option<Millis>,
        is_ready: impl Fn(&Env<'_>) -> bool + Send + 'static,
        then: impl Then,
    ) -> Result {
        if is_ready(&self.env) {
            return then(self);
        }
        let (key, then) = (Key::Condition(self.runtime.next_id()), boxed(then));
        self.wait(key, Wait::Condition(Box::new(is_ready), deadline, then));
        Ok(())
    }

    /// Continues when the user's edits are in a buffer's log, or the connection is lost.
    pub(crate) fn after_edits(&mut self, buffer: BufferId, then: impl Then) -> Result {
        let is_ready = move |env: &Env<'_>| env.is_offline() || !env.lacks_edits(buffer);
        self.until(None, is_ready, then)
    }

    /// Continues when a buffer's whole file has been read.
    pub(crate) fn after_load(&mut self, buffer: BufferId, then: impl Then) -> Result {
        self.after_arrival(vec![Shard::Buffer(buffer)], move |cx| {
            cx.until(None, move |env| !env.is_loading(buffer), then)
        })
    }

    /// Continues when none of these shards is a placeholder. Fails if the connection is lost first.
    pub(crate) fn after_arrival(&mut self, mut shards: Vec<Shard>, then: impl Then) -> Result {
        shards.retain(|shard| self.env.state().is_placeholder(*shard));
        if shards.is_empty() {
            return then(self);
        }
        if self.task().title.is_empty() {
            self.task().title = "Open".into();
        }
        let then = boxed(|cx: &mut Context<'_>| {
            if cx.env.is_offline() {
                return Err(Error::alert(NOT_ARRIVED));
            }
            then(cx)
        });
        let key = Key::Condition(self.runtime.next_id());
        self.wait(key, Wait::Arrival(shards, then));
        Ok(())
    }

    /// Continues when a sharing UI has the lead, and no other holds one of `shards`.
    pub(crate) fn with_lead(&mut self, shards: Vec<Shard>, then: impl Then) -> Result {
        if !self.env.awaits_lead(&shards) {
            return then(self);
        }
        let key = Key::Condition(self.runtime.next_id());
        self.wait(key, Wait::Lead(shards, boxed(then)));
        Ok(())
    }

    /// Continues when the driver may change a view's buffer.
    pub(crate) fn with_lease(&mut self, view: ViewId, then: impl Then) -> Result {
        let shard = Shard::Buffer(self.env.buffer(view)?.0);
        self.after_arrival(vec![shard], move |cx| cx.await_lease(view, then))
    }

    fn await_lease(&mut self, view: ViewId, then: impl Then) -> Result {
        let (buffer, _) = self.env.buffer(view)?;
        if self.env.leads(buffer) {
            return then(self);
        }
        if self.env.terminal(view).is_some() {
            return Err(Error::read_only());
        }
        self.env.require_lead()?;
        if self.env.has_ui() {
            let ticket = Ticket(self.wait_for_driver(Wait::Driver(boxed(then))));
            self.emit(Effect::AwaitLease {
                ticket,
                view,
                buffer,
            });
            return Ok(());
        }
        self.after_load(buffer, move |cx| {
            cx.env.require_lead()?;
            if !cx.env.leads(cx.env.buffer(view)?.0) {
                return Err(Error::alert(
                    "a tool is editing this buffer; try again later",
                ));
            }
            then(cx)
        })
    }

    /// Passes a command to the UI and waits for its result.
    pub(crate) fn in_ui(&mut self, view: ViewId, command: UiCommand) -> Result {
        if !self.env.has_ui() {
            let message = format!("{} needs a UI; start one with `apex`", self.task().title);
            return Err(Error::alert(message));
        }
        if !command.takes_keyboard() {
            self.pass_to_ui(view, command);
            return Ok(());
        }
        self.ask_keyboard(move |cx, is_allowed| {
            if is_allowed {
                cx.pass_to_ui(view, command);
            } else {
                cx.fail_script("the command did not run");
            }
            Ok(())
        })
    }

    fn pass_to_ui(&mut self, view: ViewId, command: UiCommand) {
        let ticket = Ticket(self.wait_for_driver(Wait::Driver(Box::new(|_, ()| Ok(())))));
        self.emit(Effect::Ui {
            ticket,
            view,
            command,
        });
    }

    /// Runs `work` as a cancellable job and continues with its result.
    pub(crate) fn job<T: Send + 'static>(
        &mut self,
        work: impl FnOnce(&Monitor) -> T + Send + 'static,
        then: impl ThenWith<T>,
    ) {
        let id = self.wait_for_driver(Wait::Job(Box::new(|cx, value| {
            let value = value.downcast();
            then(
                cx,
                *value.expect("a result returns to the engine of its job"),
            )
        })));
        let monitor = self.task().monitor.clone();
        self.emit(Effect::Job(Job {
            id,
            monitor,
            work: Box::new(|monitor| Box::new(work(monitor))),
        }));
    }

    /// Makes one pass over a view's buffer: directly if it is small, otherwise as a job.
    pub(crate) fn scan<T: Send + 'static>(
        &mut self,
        view: ViewId,
        work: impl FnOnce(&Buffer) -> T + Send + 'static,
        then: impl ThenWith<T>,
    ) -> Result {
        self.env.require_text(view)?;
        let (_, buffer) = self.env.buffer(view)?;
        if buffer.text().len() <= INLINE_COUNT_MAX {
            let value = work(buffer);
            return then(self, value);
        }
        let buffer = buffer.clone();
        self.job(move |_| work(&buffer), then);
        Ok(())
    }

    pub(super) fn next_request(&mut self) -> RequestId {
        match &mut self.env.driver {
            Driver::Client(client) => client.next_request(),
            Driver::Daemon(..) => RequestId::new(self.runtime.next_id()),
        }
    }

    fn await_reply(&mut self, purpose: Purpose, then: Continuation<Reply>) -> Result<RequestId> {
        if self.env.is_offline() {
            return Err(Error::alert(OFFLINE));
        }
        let id = self.next_request();
        let right = self.task().right;
        if let Some(causes) = &mut self.env.causes {
            causes.keyboard.note_request(right, id);
        }
        let pending = PendingRequest {
            purpose,
            process: None,
            text: String::new(),
            then,
        };
        self.wait(Key::Request(id), Wait::Request(pending));
        Ok(id)
    }

    /// Sends a request to the host and continues with the reply.
    pub(crate) fn ask(
        &mut self,
        purpose: Purpose,
        message: impl Asking,
        then: impl ThenWith<Reply>,
    ) -> Result {
        let id = self.await_reply(purpose, Box::new(then))?;
        self.emit(Effect::Send(message.into_message(id)));
        Ok(())
    }

    /// Sends a request whose reply matters only if it is an error.
    pub(crate) fn request(&mut self, message: impl Asking) -> Result {
        self.ask(Purpose::Other, message, |_, reply| {
            Ok(reply.answer.map(drop)?)
        })
    }

    /// Continues with the decoded answer. An error ends the command.
    pub(crate) fn ask_typed<T: Payload>(
        &mut self,
        purpose: Purpose,
        Typed { request, codec }: Typed<impl Asking, T>,
        then: impl ThenWith<T>,
    ) -> Result {
        self.ask(purpose, request, move |cx, reply| {
            then(cx, codec.decode(&reply.answer?)?)
        })
    }

    /// Handles a reply from the host, which may be one of several for its request.
    pub(super) fn replied(&mut self, request: RequestId, answer: Result<Answer, ErrorMessage>) {
        if self.runtime.abandoned.remove(&request)
            && let Ok(Answer::Started(process)) = answer
        {
            self.kill(process);
        }
        let key = Key::Request(request);
        let Some((task, Wait::Request(pending))) = self.runtime.waits.get_mut(&key) else {
            return;
        };
        match &answer {
            Ok(Answer::Text(text)) => return pending.text.push_str(text),
            Ok(Answer::Started(process)) => {
                if let Some(task) = self.runtime.tasks.get_mut(task)
                    && task.report.processes.len() < PROCESS_COUNT_MAX
                {
                    task.report.processes.push(*process);
                }
                if pending.purpose == Purpose::Capture {
                    pending.process = Some(*process);
                    return;
                }
            }
            _ => {}
        }
        self.wake(key, |cx, wait| match wait {
            Wait::Request(PendingRequest { text, then, .. }) => then(cx, Reply { answer, text }),
            _ => Ok(()),
        });
    }

    /// Continues with those of the absolute paths that exist.
    pub(crate) fn probe(&mut self, paths: Vec<String>, then: impl ThenWith<Vec<String>>) -> Result {
        if !self.env.is_remote {
            let probe = self.wait_for_driver(Wait::Probe(Box::new(then)));
            self.emit(Effect::Probe { probe, paths });
            return Ok(());
        }
        let request = DaemonRequest::existing_files(paths);
        self.ask_typed(Purpose::Query, request, |cx, Lines(found)| then(cx, found))
    }

    /// Proposes changes to the leaders of their buffers.
    pub(crate) fn propose(&mut self, changes: Vec<Change>) -> ProposalId {
        match &mut self.env.driver {
            Driver::Daemon(authority, out) => {
                authority.propose_as_server(self.env.now, changes, out)
            }
            Driver::Client(client) => {
                let proposed = if changes.len() > 1 {
                    client.propose_each(changes)
                } else {
                    client.propose(changes)
                };
                let (id, message) = proposed.expect("the client has its snapshot");
                self.emit(Effect::Send(message));
                id
            }
        }
    }

    pub(crate) fn on_decision(&mut self, id: ProposalId, then: impl ThenWith<Outcome>) {
        self.wait(Key::Proposal(id), Wait::Decision(Box::new(then)));
    }
}

/// Output.
impl Context<'_> {
    pub(crate) fn emit(&mut self, effect: Effect) {
        self.effects.push(effect);
    }

    /// Runs part of a command. A failure is reported, and the caller continues.
    pub(crate) fn attempt(&mut self, run: impl FnOnce(&mut Self) -> Result) {
        let Err(error) = run(self) else { return };
        self.show(&error);
        self.task().has_conflict |= error.is_conflict;
        let first = ErrorMessage::new(error.code, "");
        let failure = self.task().report.error.get_or_insert(first);
        let message = &mut failure.message;
        if !message.is_empty() {
            message.push('\n');
        }
        message.push_str(error.message.trim_end());
        message.truncate(message.floor_char_boundary(limits::MESSAGE_LEN_MAX));
    }

    /// Shows a problem that does not make the command fail.
    pub(crate) fn warn(&mut self, warning: Error) {
        self.show(&warning);
        self.task().report.warnings.push(warning.message);
    }

    fn show(&mut self, error: &Error) {
        if self.is_refresh() {
            return;
        }

        let text = error.message.lines().next().unwrap_or_default().into();
        self.emit(Effect::Message {
            text,
            is_error: error.severity != Severity::Hint,
        });
        if error.severity == Severity::Logged && self.env.is_leading() {
            let is_private = self.is_private_output(&error.message);
            self.append(&error.message, is_private);
        }
    }

    /// Shows a status message, which a script does not receive.
    pub(crate) fn status(&mut self, text: impl Into<String>) {
        self.emit(Effect::Message {
            text: text.into(),
            is_error: false,
        });
    }

    /// Outputs one line as a status message.
    pub(crate) fn say(&mut self, text: &str) {
        self.status(text);
        self.capture(text);
    }

    /// Outputs lines to the error window, or to its private counterpart.
    pub(crate) fn print(&mut self, text: &str, is_private: bool) {
        let is_private = is_private || self.is_private_output(text);
        self.expect_output(is_private);
        self.append(text, is_private);
        self.capture(text);
    }

    /// Like [`Self::print`], as a proposal, which outlasts another loss of the lead.
    pub(crate) fn print_after_stall(&mut self, text: &str) {
        let is_private = self.is_private_output(text);
        self.expect_output(is_private);
        let name = self.error_window(is_private);
        let text = terminated(text);
        self.propose(vec![Change::Append { name, text }]);
    }

    /// Outputs text to a script only.
    pub(crate) fn capture(&mut self, text: &str) {
        if self.task().report.output.len() + text.len() > OUTPUT_LEN_MAX {
            return self.note_truncation();
        }
        if self.task().script.is_some() {
            self.task().report.output += &terminated(text);
        }
    }

    /// Makes a script's command fail, so that it does not take partial output for all of it.
    pub(crate) fn note_truncation(&mut self) {
        if self.task().script.is_some() {
            let message = "the output was truncated; use `apex window read` for large ranges";
            let error = ErrorMessage::new(ErrorCode::Limit, message);
            self.task().report.error.get_or_insert(error);
        }
    }

    /// Has the error window brought into view when its next text arrives.
    pub(crate) fn expect_output(&mut self, is_private: bool) {
        let name = self.error_window(is_private);
        self.runtime.output.expect(&self.env, name);
    }

    fn is_private_output(&mut self, text: &str) -> bool {
        self.task().is_private || private::names_private_buffer(self.env.state(), text)
    }

    fn error_window(&mut self, is_private: bool) -> String {
        let directory = &self.task().directory;
        if is_private {
            private::errors_name(directory)
        } else {
            errors_name(directory)
        }
    }

    fn append(&mut self, text: &str, is_private: bool) {
        let name = self.error_window(is_private);
        let text = terminated(text);
        if self.env.is_leading()
            && let Ok((_, window)) = windows::append_scratch(self.env.node_mut(), &name, &text)
        {
            return self.emit(Effect::RevealEnd(ViewId::Body(window)));
        }
        self.propose(vec![Change::Append { name, text }]);
    }
}

fn boxed(then: impl Then) -> Continuation<()> {
    Box::new(|cx, ()| then(cx))
}

/// Returns a text that ends in a newline.
pub(crate) fn terminated(text: &str) -> String {
    format!("{}\n", text.strip_suffix('\n').unwrap_or(text))
}
