//! Turns the commands of terminals and of the command line into operations of the timeline.
//!
//! This is the session's side: it follows which shells are idle, and gives the worker its jobs. A
//! line in a terminal never waits for one. A command that the daemon starts does, and so does the
//! report of a program's exit.

mod failures;
mod programs;
mod projects;

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use apex_config::history::{COMMANDS, SWITCH};
use apex_config::settings::truth;
use apex_history::error::{HistoryError, Result};
use apex_history::timeline::{self, BRIEF_COMMAND_MS, Scope, Served};
use apex_replica::ids::{ProcessId, TermId};
use apex_replica::model::records::UNRECORDED;
use apex_replica::model::state::State;
use apex_replica::protocol::Answer;
use apex_replica::protocol::timeline::TimelineRequest;
use tokio::task::JoinSet;
use tokio::time::Instant;

pub(in crate::session) use self::projects::Runner;
use self::projects::WatchedProjects;
use super::history_host::with_root;
use super::worker::{Session, Worker};
use crate::channels::reply::Reply;
use crate::lock::lock;
use crate::mailbox::Mailbox;
use crate::project;
use crate::session::context::Context;
use crate::session::services::history_errors::to_wire;
use crate::session::services::versions::revise_lists;
use crate::storage::files::path_of;
use crate::tasks;
use crate::terminal::ShellEvent;
use crate::trust::{TrustStatus, TrustStore};

/// How long changes gather before the snapshot for the next command is renewed. The pause doubles
/// while a program keeps writing.
const PAUSE_MIN: Duration = Duration::from_millis(50);
const PAUSE_MAX: Duration = Duration::from_secs(30);
/// The changes have stopped if none comes for this long after a snapshot.
const CALM: Duration = Duration::from_secs(1);
/// So many snapshots in a row are taken without a longer pause.
const BURST_COUNT: u32 = 8;

#[derive(Debug)]
pub(super) enum Event {
    /// A command that is still running is now listed.
    Lasting(Runner),
    /// Something has changed in a project since its last snapshot.
    Changed(PathBuf),
    /// The pause after that is over.
    Due(PathBuf),
    /// The user has trusted a project, or has stopped trusting one.
    Trust,
    Failed(String),
}

#[derive(Debug)]
pub(super) struct ShellCommands {
    mailbox: Mailbox<Event>,
    trust: Option<TrustStore>,
    /// The directories of the shells that wait for a command.
    idle: BTreeMap<TermId, PathBuf>,
    /// The terminals that have started a recorded command, and have not been idle since.
    busy: BTreeSet<TermId>,
    /// The terminals in which a command of the previous daemon's time may still be running.
    adopted: BTreeSet<TermId>,
    /// The recorded commands that the daemon has started.
    processes: BTreeSet<ProcessId>,
    paces: BTreeMap<PathBuf, Pace>,
    /// Only the worker locks this.
    projects: Arc<Mutex<WatchedProjects>>,
    /// The settings as they were last seen.
    is_on: bool,
    /// Follows the decisions about trust, once a shell has been idle.
    trust_watch: JoinSet<()>,
}

/// How often a project has had a snapshot lately.
#[derive(Clone, Copy, Debug)]
struct Pace {
    burst_count: u32,
    due_at: Instant,
}

impl ShellCommands {
    pub(super) fn new(mailbox: Mailbox<Event>, trust: Option<TrustStore>) -> Self {
        let changes = mailbox.clone();
        let wake = Arc::new(move |root| _ = changes.post(Event::Changed(root)));
        Self {
            mailbox,
            trust,
            idle: BTreeMap::new(),
            busy: BTreeSet::new(),
            adopted: BTreeSet::new(),
            processes: BTreeSet::new(),
            paces: BTreeMap::new(),
            projects: Arc::new(Mutex::new(WatchedProjects::new(wake))),
            is_on: true,
            trust_watch: JoinSet::new(),
        }
    }

    /// Returns the root of the project in which a directory's commands are recorded, or else why
    /// they are not.
    pub(super) fn root_of(
        &self,
        state: &State,
        directory: &Path,
    ) -> std::result::Result<PathBuf, &'static str> {
        if !is_switched_on(state) {
            return Err("switched off");
        }

        let directory = project::resolve(directory);
        let root = project::root(&directory).filter(|root| !apex_sys::project::is_shared(root));
        let root = root.ok_or("no project")?;
        match self.trust.as_ref().map(|trust| trust.status(root)) {
            Some(Ok(TrustStatus::Trusted)) => Ok(root.into()),
            _ => Err("untrusted project"),
        }
    }

    pub(super) fn recover(&mut self, state: &State, worker: &mut Worker) {
        let alive = state.terms().filter(|(_, term)| term.is_running());
        self.adopted = alive.map(|(id, _)| id).collect();

        let alive = Vec::from_iter(self.adopted.iter().copied());
        self.enqueue(worker, move |projects, session| {
            projects.recover(session, &alive)
        });
    }

    /// Makes a project's snapshot ready.
    pub(super) fn prepare(&self, worker: &mut Worker, root: PathBuf) {
        self.enqueue(worker, move |projects, session| {
            projects.prepare(session, &root)
        });
    }

    /// Serves a request to the timeline, which can use what is known of the project's changes.
    pub(super) fn serve(
        &self,
        worker: &mut Worker,
        reply: Reply,
        scope: Scope,
        request: TimelineRequest,
    ) {
        let projects = self.projects.clone();
        worker.enqueue(reply, move |session| {
            let root = scope.root().map_err(to_wire)?;
            let projects = lock(&projects);
            let changes = projects.changes_of(&root);
            let served = with_root(session, root, changes, |project| {
                timeline::serve(project, &scope, request)
            });
            served.map_err(to_wire)
        });
    }

    /// `at` must not be later than the start.
    pub(super) fn process_started(
        &mut self,
        state: &State,
        worker: &mut Worker,
        process: ProcessId,
        root: PathBuf,
        at: Instant,
    ) {
        // This is not the real line if that is private.
        let line = state
            .meta()
            .processes
            .get(&process)
            .map(|known| known.command.clone());
        self.processes.insert(process);
        self.start(
            worker,
            Runner::Process(process),
            root,
            at,
            line.unwrap_or_default(),
        );
    }

    /// Returns whether the program's last command is being recorded.
    pub(super) fn exited(&mut self, worker: &mut Worker, runner: Runner) -> bool {
        match runner {
            // It has already reported the end of its command.
            Runner::Terminal(term) => self.busy.remove(&term),
            Runner::Process(process) => {
                let is_recorded = self.processes.remove(&process);
                if is_recorded {
                    self.end(worker, runner);
                }
                is_recorded
            }
        }
    }

    pub(super) fn shell_event(
        &mut self,
        ctx: &mut Context,
        worker: &mut Worker,
        term: TermId,
        event: ShellEvent,
    ) {
        let runner = Runner::Terminal(term);
        // Its command has ended while no daemon was watching, if it has had one.
        if self.adopted.remove(&term) && !matches!(event, ShellEvent::Ended(_)) {
            self.end(worker, runner);
        }

        self.idle.remove(&term);
        match event {
            ShellEvent::Idle(directory) => {
                let directory = path_of(&directory);
                let root = self.root_of(ctx.state(), &directory);
                show_gap(ctx, term, root.as_ref().err().copied());
                if let Ok(root) = root {
                    self.paces.remove(&root);
                    self.prepare(worker, root);
                }
                self.busy.remove(&term);
                self.idle.insert(term, directory);
                self.watch_trust();
            }
            ShellEvent::Started {
                directory,
                at,
                line,
            } => {
                let root = self.root_of(ctx.state(), &path_of(&directory));
                show_gap(ctx, term, root.as_ref().err().copied());
                if let Ok(root) = root {
                    self.busy.insert(term);
                    self.start(worker, runner, root, at, line);
                }
            }
            ShellEvent::Read(lines) => self.name(worker, term, &lines),
            ShellEvent::Ended(lines) => {
                self.name(worker, term, &lines);
                self.end(worker, runner);
            }
            ShellEvent::Closed => {
                show_gap(ctx, term, None);
                self.busy.retain(|term| ctx.state().term(*term).is_some());
            }
        }
    }

    /// Follows a change of the settings.
    pub(super) fn advance(&mut self, ctx: &mut Context, worker: &mut Worker) {
        let is_on = is_switched_on(ctx.state());
        if std::mem::replace(&mut self.is_on, is_on) == is_on {
            return;
        }

        self.enqueue(worker, |projects, _| {
            projects.clear();
            Ok(())
        });
        self.prepare_idle(ctx, worker, None);
    }

    pub(super) fn event(&mut self, ctx: &mut Context, worker: &mut Worker, event: Event) {
        match event {
            Event::Lasting(Runner::Terminal(term)) if !self.busy.contains(&term) => {}
            Event::Lasting(Runner::Process(process)) if !self.processes.contains(&process) => {}
            Event::Lasting(_) => revise_lists(ctx),
            Event::Changed(root) => {
                let due_at = self.schedule(&root);
                let mailbox = self.mailbox.clone();
                tasks::spawn(async move {
                    tokio::time::sleep_until(due_at).await;
                    mailbox.post(Event::Due(root));
                });
            }
            Event::Due(root) => self.prepare_idle(ctx, worker, Some(&root)),
            Event::Trust => self.prepare_idle(ctx, worker, None),
            Event::Failed(why) => {
                ctx.warn(vec![format!(
                    "commands are not recorded in the timeline: {why}"
                )]);
            }
        }
    }

    /// Makes the snapshots ready for the idle shells, or for those in one project.
    fn prepare_idle(&self, ctx: &mut Context, worker: &mut Worker, only: Option<&Path>) {
        let mut roots = BTreeSet::new();
        for (term, directory) in &self.idle {
            let root = self.root_of(ctx.state(), directory);
            show_gap(ctx, *term, root.as_ref().err().copied());
            roots.extend(root.ok());
        }

        for root in roots {
            if only.is_none_or(|only| only == root) {
                self.prepare(worker, root);
            }
        }
    }

    fn watch_trust(&mut self) {
        if self.trust_watch.is_empty()
            && let Some(trust) = &self.trust
        {
            let mut changes = trust.subscribe();
            let mailbox = self.mailbox.clone();
            self.trust_watch.spawn(async move {
                while changes.changed().await.is_ok() && mailbox.post(Event::Trust) {}
            });
        }
    }

    /// Returns when a project that has just changed gets its next snapshot.
    fn schedule(&mut self, root: &Path) -> Instant {
        let now = Instant::now();
        self.paces.retain(|_, pace| now < pace.due_at + CALM);

        let burst_count = self.paces.get(root).map_or(0, |pace| pace.burst_count + 1);
        let factor = 2_u32.saturating_pow(burst_count.saturating_sub(BURST_COUNT));
        let due_at = now + PAUSE_MIN.saturating_mul(factor).min(PAUSE_MAX);
        self.paces.insert(
            root.into(),
            Pace {
                burst_count,
                due_at,
            },
        );
        due_at
    }

    fn start(&self, worker: &mut Worker, runner: Runner, root: PathBuf, at: Instant, line: String) {
        let programs = programs::describe(&[line]);
        self.enqueue(worker, move |projects, session| {
            projects.start(session, runner, root, at, programs)
        });

        let mailbox = self.mailbox.clone();
        tasks::spawn(async move {
            tokio::time::sleep(Duration::from_millis(BRIEF_COMMAND_MS) + PAUSE_MIN).await;
            mailbox.post(Event::Lasting(runner));
        });
    }

    /// A command that has started before this daemon keeps the names that it has.
    fn name(&self, worker: &mut Worker, term: TermId, lines: &[String]) {
        if self.busy.contains(&term) {
            let programs = programs::describe(lines);
            self.enqueue(worker, move |projects, session| {
                projects.name(session, Runner::Terminal(term), programs)
            });
        }
    }

    fn end(&self, worker: &mut Worker, runner: Runner) {
        let is_on = self.is_on;
        self.enqueue(worker, move |projects, session| {
            projects.end(session, runner, is_on)
        });
    }

    fn enqueue(
        &self,
        worker: &mut Worker,
        job: impl FnOnce(&mut WatchedProjects, &Session) -> Result<()> + Send + 'static,
    ) {
        let projects = self.projects.clone();
        let mailbox = self.mailbox.clone();
        worker.enqueue(Reply::NOBODY, move |session| {
            match job(&mut lock(&projects), session) {
                // The setting has changed while the job was waiting.
                Ok(()) | Err(HistoryError::SwitchedOff) => {}
                Err(error) => _ = mailbox.post(Event::Failed(error.to_string())),
            }
            Ok(Served::Answer(Answer::Done))
        });
    }
}

/// Tells the UIs why a terminal's commands are not recorded, or that they are.
fn show_gap(ctx: &mut Context, term: TermId, why: Option<&str>) {
    let record = UNRECORDED.at(term.text());
    if let Some(setting) = record.update(ctx.state().meta(), why) {
        ctx.append_meta(setting.into());
        ctx.settle();
    }
}

fn is_switched_on(state: &State) -> bool {
    let settings = &state.meta().settings;
    let is_on = |key: &str| settings.get(key).and_then(|value| truth(value)) != Some(false);
    is_on(SWITCH) && is_on(COMMANDS)
}
