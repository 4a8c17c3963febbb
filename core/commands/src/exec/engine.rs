//! The entry points through which a driver starts and resumes commands.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use apex_replica::ids::{BufferId, Millis, Shard, Version, ViewId};
use apex_replica::protocol::ErrorMessage;
use apex_replica::protocol::exec::Submission;
use apex_replica::replica::client::ClientEvent;
use apex_replica::text::Span;

use super::builtins::{files, live_lists, next_error};
use super::context::{Applied, Context, Key, Purpose, Reply, Runtime, ThenWith, Wait};
use super::dispatch;
use super::effect::{Effect, Ticket};
use super::env::Env;
use super::error::{Error, Result};
use super::invocation::Invocation;
use super::job::JobResult;
use super::kind::Kind;
use super::remote::{self, Subscription};
use super::save::Save;

/// How long a command runs before its progress is shown, and the interval between updates.
const PROGRESS_MS: u64 = 200;

/// Runs commands and holds the unfinished ones. Dropping it cancels their jobs.
#[derive(Default)]
pub struct Engine {
    pub(crate) runtime: Runtime,
    subscription: Subscription,
    /// The time of the latest call.
    now: Millis,
}

impl fmt::Debug for Engine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Engine({} tasks)", self.runtime.tasks.len())
    }
}

impl Engine {
    fn enter(&mut self, env: Env<'_>, run: impl FnOnce(&mut Context<'_>)) -> Vec<Effect> {
        self.now = env.now;
        let mut cx = Context::new(env, &mut self.runtime);
        remote::interrupt_if_displaced(&mut cx);
        run(&mut cx);
        wake_ready(&mut cx);
        cx.request_leases();
        cx.effects
    }

    /// Starts a command for the user.
    pub fn start(&mut self, env: Env<'_>, invocation: Invocation) -> Vec<Effect> {
        self.enter(env, |cx| dispatch::start(cx, invocation))
    }

    /// Runs a shell command for the user, and delivers its output as an effect.
    pub fn capture(
        &mut self,
        env: Env<'_>,
        view: ViewId,
        directory: String,
        command: &str,
        input: Option<Span>,
    ) -> Vec<Effect> {
        self.enter(env, |cx| {
            cx.spawn(view, |cx| {
                cx.task().directory = directory;
                next_error::collect(cx, view, command, input)
            });
        })
    }

    /// Returns whether the last step through a list of locations has found one.
    #[must_use]
    pub fn is_at_location(&self) -> bool {
        self.runtime
            .output
            .list
            .as_ref()
            .is_some_and(|it| !it.is_exhausted)
    }

    /// Makes the next command or follow-up end with an [`Effect::Ended`].
    pub const fn watch_next(&mut self) -> Ticket {
        let ticket = Ticket(self.runtime.next_id());
        self.runtime.watched = Some(ticket);
        ticket
    }

    /// Returns whether a watched command may yet move the focus or the cursor.
    #[must_use]
    pub fn holds_keys(&self, ticket: Ticket) -> bool {
        let task = self.runtime.tasks.get(&ticket.0);
        let Some(task) = task.filter(|it| it.right.is_expected()) else {
            return false;
        };
        let mut waits = self
            .runtime
            .waits
            .values()
            .filter(|(id, _)| *id == ticket.0);
        task.moves_focus
            || task.is_editing
            || waits.any(|(_, wait)| match wait {
                Wait::Request(request) => request.purpose == Purpose::Open,
                Wait::Job(_) | Wait::Lead(..) => !task.kind.saves(),
                _ => false,
            })
    }

    /// Returns whether the program of an [`Invocation::Foreground`] is running.
    #[must_use]
    pub fn has_foreground(&self) -> bool {
        self.runtime
            .tasks
            .values()
            .any(|task| task.foreground.is_some())
    }

    /// Kills that program.
    pub fn kill_foreground(&mut self, env: Env<'_>) -> Vec<Effect> {
        self.enter(env, |cx| {
            let running = cx.runtime.tasks.values_mut().find_map(|task| {
                let process = task.foreground.take()?;
                task.applied = Applied::Irreversible;
                Some(process)
            });
            if let Some(process) = running {
                cx.kill(process);
            }
        })
    }

    /// Cancels a watched command.
    pub fn cancel_watched(&mut self, env: Env<'_>, ticket: Ticket) -> Vec<Effect> {
        self.enter(env, |cx| cx.cancel_task(ticket.0, "cancelled"))
    }

    /// Notes that the user has chosen this step of a question, so that it does not ask again.
    pub fn approve(&mut self, step: &Invocation) {
        if let Some(asked) = &mut self.runtime.consent {
            asked.is_approved = asked.candidate.invocation == *step;
        }
    }

    /// Starts a script's command in the daemon. It ends with one [`Effect::Done`].
    pub fn submit(&mut self, env: Env<'_>, id: u64, submission: Submission) -> Vec<Effect> {
        self.enter(env, |cx| remote::submit(cx, id, submission))
    }

    /// Cancels a submitted command, if it can still be cancelled.
    pub fn withdraw(&mut self, env: Env<'_>, id: u64) -> Vec<Effect> {
        self.enter(env, |cx| remote::withdraw(cx, id))
    }

    /// Returns whether an event answers one of the engine's own requests or proposals.
    #[must_use]
    pub fn owns(&self, event: &ClientEvent) -> bool {
        match event {
            ClientEvent::Reply { request, .. } => {
                self.subscription.is(*request)
                    || self.runtime.waits.contains_key(&Key::Request(*request))
            }
            ClientEvent::Decided { id, .. } => self.runtime.waits.contains_key(&Key::Proposal(*id)),
            _ => false,
        }
    }

    /// Handles an event from the daemon. Events that do not concern the engine are ignored.
    pub fn handle(&mut self, env: Env<'_>, event: &ClientEvent) -> Vec<Effect> {
        let mut subscription = self.subscription;
        let effects = self.enter(env, |cx| match event {
            ClientEvent::Reply { request, answer } if !subscription.is(*request) => {
                cx.replied(*request, answer.clone());
            }
            ClientEvent::Decided { id, outcome } => {
                let outcome = outcome.clone();
                cx.wake(Key::Proposal(*id), |cx, wait| match wait {
                    Wait::Decision(then) => then(cx, outcome),
                    _ => Ok(()),
                });
            }
            ClientEvent::FollowUp(follow_up) => dispatch::follow_up(cx, follow_up),
            _ => subscription.handle(cx, event),
        });
        self.subscription = subscription;
        effects
    }

    /// Resumes commands that wait for the session to change or for [`Self::deadline`].
    pub fn poll(&mut self, env: Env<'_>) -> Vec<Effect> {
        self.enter(env, |cx| {
            dispatch::follow_moves(cx);
            show_new_output(cx);
            if let Some(list) = &mut cx.runtime.output.list {
                let state = cx.env.state();
                list.files.retain(|id, _| state.buffer(*id).is_some());
            }
            files::resume_saves(cx);
            dispatch::report_reverted(cx);
            live_lists::keep_current(cx);
        })
    }

    /// Answers an [`Effect::Probe`] with the paths that exist.
    pub fn probed(&mut self, env: Env<'_>, probe: u64, found: Vec<String>) -> Vec<Effect> {
        self.wake(env, probe, |cx, wait| match wait {
            Wait::Probe(then) => then(cx, found),
            _ => Ok(()),
        })
    }

    /// Answers an [`Effect::Job`].
    pub fn job_done(&mut self, env: Env<'_>, result: JobResult) -> Vec<Effect> {
        let JobResult { id, value } = result;
        let Some(value) = value else {
            return self.enter(env, |cx| {
                cx.cancel("cancelled", |_, task| task.monitor.is_cancelled());
            });
        };
        self.wake(env, id, |cx, wait| match wait {
            Wait::Job(then) => then(cx, value),
            _ => Ok(()),
        })
    }

    /// Answers an [`Effect::AwaitLease`] or an [`Effect::Ui`].
    pub fn resume(
        &mut self,
        env: Env<'_>,
        ticket: Ticket,
        result: Result<(), String>,
    ) -> Vec<Effect> {
        self.wake(env, ticket.0, |cx, wait| {
            result.map_err(Error::alert)?;
            match wait {
                Wait::Driver(then) => then(cx, ()),
                _ => Ok(()),
            }
        })
    }

    fn wake(&mut self, env: Env<'_>, id: u64, run: impl ThenWith<Wait>) -> Vec<Effect> {
        self.enter(env, |cx| cx.wake(Key::Driver(id), run))
    }

    /// Cancels all long commands.
    pub fn cancel(&mut self, env: Env<'_>) -> Vec<Effect> {
        self.enter(env, |cx| _ = cx.cancel("cancelled", |_, _| true))
    }

    /// Fails the requests that a lost connection will never answer. The user's saves are repeated
    /// by [`Self::poll`] after reconnecting.
    pub fn disconnected(&mut self, env: Env<'_>) -> Vec<Effect> {
        self.subscription = Subscription::default();
        self.runtime.abandoned.clear();
        let requests: Vec<_> = self.requests().collect();
        self.enter(env, |cx| {
            for (key, purpose) in requests {
                cx.wake(key, move |cx, wait| {
                    let error = unanswered(cx, purpose);
                    let (Purpose::Put(..), Wait::Request(put)) = (purpose, wait) else {
                        return Err(error);
                    };
                    let answer = Err(ErrorMessage::new(error.code, error.message));
                    let text = String::new();
                    (put.then)(cx, Reply { answer, text })
                });
            }
            // The daemon has told the scripts, and a restarted one reuses their ids.
            for task in cx.runtime.tasks.values_mut() {
                task.script = None;
            }
        })
    }

    fn requests(&self) -> impl Iterator<Item = (Key, Purpose)> {
        let waits = self.runtime.waits.iter();
        waits.filter_map(|(key, (_, wait))| match wait {
            Wait::Request(pending) => Some((*key, pending.purpose)),
            _ => None,
        })
    }

    /// Returns whether no command is running.
    #[must_use]
    pub fn is_idle(&self) -> bool {
        self.runtime.tasks.is_empty()
    }

    /// Returns whether [`Self::cancel`] would stop anything.
    #[must_use]
    pub fn is_cancellable(&self) -> bool {
        self.runtime.cancellable().next().is_some()
    }

    /// Returns when the driver should call [`Self::poll`] and redraw the progress.
    #[must_use]
    pub fn deadline(&self) -> Option<Millis> {
        let waits = self.runtime.waits.values();
        let timeouts = waits.filter_map(|(_, wait)| match wait {
            Wait::Condition(_, deadline, _) => *deadline,
            _ => None,
        });
        let updates = self.runtime.cancellable().map(|(_, task)| {
            let elapsed = self.now.raw().saturating_sub(task.started.raw());
            self.now.after(PROGRESS_MS - elapsed % PROGRESS_MS)
        });
        timeouts.chain(updates).min()
    }

    /// Returns the status line for a command that has run for 200 ms or more.
    #[must_use]
    pub fn progress(&self, now: Millis) -> Option<String> {
        let mut tasks = self.runtime.cancellable().map(|(_, task)| task);
        let task = tasks.find(|task| task.started.after(PROGRESS_MS) <= now)?;
        let seconds = (now.raw() - task.started.raw()) / 1000;
        let stage = match task.monitor.percent() {
            0 if self.awaited_shards().next().is_some() => "waiting for text to arrive".into(),
            0 => "running".into(),
            percent => format!("{percent}%"),
        };
        let title = &task.title;
        Some(format!("{title}: {stage}, {seconds} s (Esc cancels)"))
    }

    /// Returns whether keys should wait for a file that has no window yet or is not at its address,
    /// or for a window that is about to close.
    #[must_use]
    pub fn is_opening(&self) -> bool {
        self.requests().any(|(_, purpose)| purpose == Purpose::Open)
            || self.runtime.tasks.values().any(|task| task.moves_focus)
    }

    /// Like [`Self::is_opening`], without the commands of scripts.
    #[must_use]
    pub fn is_moving_focus(&self) -> bool {
        self.focus_moves().next().is_some()
    }

    /// Cancels the commands that [`Self::is_moving_focus`] reports.
    pub fn cancel_focus_moves(&mut self, env: Env<'_>) -> Vec<Effect> {
        let tasks: Vec<u64> = self.focus_moves().collect();
        self.enter(env, |cx| {
            tasks.iter().for_each(|id| cx.cancel_task(*id, "cancelled"));
        })
    }

    fn focus_moves(&self) -> impl Iterator<Item = u64> {
        self.runtime.waits.values().filter_map(|(id, wait)| {
            let task = self.runtime.tasks.get(id)?;
            let opens = matches!(wait, Wait::Request(it) if it.purpose == Purpose::Open);
            // While it waits for a lease, keys for that buffer queue behind it instead.
            let moves = task.moves_focus && !matches!(wait, Wait::Driver(_));
            let is_expected = task.script.is_none() && task.right.is_expected();
            (is_expected && (opens || moves)).then_some(*id)
        })
    }

    /// Returns the buffers on which a job of the user's, such as a long `Edit`, is working.
    pub fn computing(&self) -> impl Iterator<Item = BufferId> {
        self.runtime.waits.values().filter_map(|(id, wait)| {
            let task = self.runtime.tasks.get(id)?;
            let is_wanted = matches!(wait, Wait::Job(_)) && task.script.is_none();
            task.buffer.filter(|_| is_wanted)
        })
    }

    /// Returns the placeholders that commands wait for.
    pub fn awaited_shards(&self) -> impl Iterator<Item = Shard> {
        let lists = self
            .runtime
            .waits
            .values()
            .filter_map(|(_, wait)| match wait {
                Wait::Arrival(shards, _) => Some(shards),
                _ => None,
            });
        lists.flatten().copied()
    }

    /// Returns whether a command of this kind is in progress.
    #[must_use]
    pub fn is_busy_with(&self, kind: Kind) -> bool {
        self.runtime.tasks.values().any(|task| task.kind == kind)
    }

    /// Returns whether any request to the daemon is unanswered.
    #[must_use]
    pub fn is_waiting(&self) -> bool {
        self.requests().next().is_some()
    }

    /// Returns the buffer versions that are being written.
    pub fn saving(&self) -> impl Iterator<Item = (BufferId, Version)> {
        self.requests().filter_map(|(_, purpose)| match purpose {
            Purpose::Put(buffer, version) => Some((buffer, version)),
            _ => None,
        })
    }

    /// Returns the files whose saves wait for a connection.
    pub fn deferred_saves(&self) -> impl Iterator<Item = &str> {
        self.runtime.deferred_saves.iter().map(Save::target)
    }

    /// Records a warning about unsaved changes. Returns whether it is the first for this version.
    pub fn warn_once(&mut self, buffer: BufferId, version: Version) -> bool {
        self.runtime.warn_once(buffer, version)
    }

    /// Makes the next command that would discard a buffer warn again.
    pub fn forget_warning(&mut self, buffer: BufferId) {
        self.runtime.warned.remove(&buffer);
        self.runtime.warned_scripts.remove(&buffer);
    }
}

fn show_new_output(cx: &mut Context<'_>) {
    while cx.env.has_ui()
        && let Some(view) = cx.runtime.output.take_arrived(&cx.env)
    {
        if let Ok((_, buffer)) = cx.env.buffer(view) {
            let at = Span::at(buffer.text().len());
            cx.effects.extend([
                Effect::Select { view, at },
                Effect::Uncover(view),
                Effect::RevealEnd(view),
            ]);
        }
    }
}

/// Resumes the tasks whose conditions hold, oldest first.
fn wake_ready(cx: &mut Context<'_>) {
    loop {
        let mut conditions = cx.runtime.waits.iter_from(&Key::Condition(0));
        let ready = conditions.find(|(_, (task, wait))| match wait {
            Wait::Condition(is_ready, deadline, _) => {
                deadline.is_some_and(|at| at <= cx.env.now) || is_ready(&cx.env)
            }
            Wait::Lead(shards, _) => !cx.env.awaits_lead(shards),
            Wait::Arrival(shards, _) => {
                cx.env.is_offline() || shards.iter().all(|it| cx.env.has_arrived(*it))
            }
            _ => !cx.runtime.is_blocked(*task),
        });
        let Some(&(key, _)) = ready else { return };
        cx.wake(key, |cx, wait| match wait {
            Wait::Condition(_, _, then)
            | Wait::Lead(_, then)
            | Wait::Arrival(_, then)
            | Wait::Turn(then) => then(cx, ()),
            _ => Ok(()),
        });
    }
}

fn unanswered(cx: &mut Context<'_>, purpose: Purpose) -> Error {
    Error::logged(match purpose {
        Purpose::Put(buffer, _) => format!(
            "save again: disconnected before apexd confirmed that {} was written",
            cx.env.name(buffer)
        ),
        Purpose::Get(buffer) => format!(
            "reload again: disconnected before {} was read",
            cx.env.name(buffer)
        ),
        // Nothing has changed, so a message is enough.
        Purpose::Open => {
            return Error::alert("open it again: disconnected before the file was opened");
        }
        Purpose::Capture => format!(
            "{}: disconnected before the command finished",
            cx.task().title
        ),
        Purpose::Query => return Error::alert(super::error::OFFLINE),
        Purpose::Other => {
            "check whether it took effect: disconnected before apexd answered the last command"
                .into()
        }
    })
}
