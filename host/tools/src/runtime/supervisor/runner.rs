//! Runs one version of each tool, with an actor in every session that needs it.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use apex_daemon::channels::tool_host::{SessionOpened, SessionRecords, SessionSnapshot};
use apex_daemon::trust::TrustStore;
use apex_replica::ids::SessionId;
use apex_replica::model::state::State;
use apex_replica::model::tool::Launch;
use apex_replica::timeouts::Deadline;
use tokio::runtime::Handle;
use tokio::sync::{mpsc, watch};
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep_until};

use super::demand::Watched;
use super::mirror::Mirror;
use crate::limits;
use crate::log::ToolLog;
use crate::packages::install::previous::{self, Trial};
use crate::packages::package::Package;
use crate::permissions::grants::GrantStatus;
use crate::runtime::actor::{self, Config, Registry, Tool};
use crate::runtime::replica::Backlog;
use crate::runtime::starting::Starts;
use crate::runtime::status::{Phase, Status};

/// How long tools have to stop when the daemon exits.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(1);

/// A runnable tool, with the file that it came from.
#[derive(Clone)]
pub(super) struct Version {
    pub(super) path: PathBuf,
    pub(super) package: Arc<Package>,
    pub(super) tool: Tool,
    /// The hash of the installed version that it has replaced, until it has passed a trial.
    pub(super) previous: Option<String>,
}

/// What to stop and run after the catalog has changed. Tools that it does not mention continue, so
/// a version keeps running while its replacement is invalid, compiling or not granted.
#[derive(Default)]
#[must_use]
pub(super) struct Plan {
    pub(super) stop: Vec<PathBuf>,
    pub(super) run: Option<(Version, GrantStatus)>,
}

impl Plan {
    pub(super) fn stopping(mut self, path: PathBuf) -> Self {
        self.stop.push(path);
        self
    }
}

pub(super) struct Running {
    pub(super) version: Version,
    pub(super) launch: Launch,
    pub(super) actors: BTreeMap<SessionId, ActorHandle>,
    /// The actors that were stopped because nobody uses their sessions.
    suspended: BTreeMap<SessionId, Predecessor>,
    /// The previous version, which runs again if this one fails before the deadline.
    fallback: Option<(Version, Instant)>,
}

impl Running {
    /// Returns whether it has stopped in every session, because none of them is in use.
    pub(super) fn is_suspended(&self) -> bool {
        self.actors.is_empty() && !self.suspended.is_empty()
    }

    /// Returns why the tool was disabled in a session, if it was.
    pub(super) fn failure(&self) -> Option<String> {
        let mut phases = self.actors.values().map(|actor| actor.status.phase());
        phases
            .rfind(|(phase, _)| *phase == Phase::Failed)
            .map(|(_, why)| why)
    }
}

/// An actor's task, which returns the tool's saved state.
type Task = JoinHandle<Option<Vec<u8>>>;

/// An actor that has been told to stop. The next one of its tool and session waits for it.
struct Predecessor {
    task: Task,
    /// Whether the next one gets its state. A user who restarts a tool wants it fresh.
    passes_state: bool,
}

impl Predecessor {
    async fn state(self) -> Option<Vec<u8>> {
        let saved = self.task.await.unwrap_or_default();
        if self.passes_state { saved } else { None }
    }
}

pub(super) struct ActorHandle {
    pub(super) backlog: Arc<Backlog>,
    pub(super) status: Arc<Status>,
    trial_end: Option<Instant>,
    stop: watch::Sender<bool>,
    task: Task,
}

impl ActorHandle {
    fn stop(self) -> Task {
        self.stop.send_replace(true);
        self.task
    }
}

pub(super) enum RunnerEvent {
    ActorStopped(SessionId),
    TrialEnded,
    /// A preview or popup has code in this language.
    Previewed(SessionId, String),
    /// A version of the tool at this path has registered these commands.
    Registered(PathBuf, Arc<Package>, Vec<String>),
}

/// What all actors share.
pub(super) struct Spawner {
    pub(super) workers: Handle,
    pub(super) registry: Registry,
    pub(super) trust: TrustStore,
    pub(super) starts: Arc<Starts>,
    pub(super) restart_wait_ms: u64,
    pub(super) events: mpsc::UnboundedSender<RunnerEvent>,
}

/// Keeps or undoes an update on disk, in the background because a download may hold the lock.
pub(super) fn conclude_update(
    workers: &Handle,
    path: &Path,
    package: &Package,
    log: &Arc<ToolLog>,
    trial: Trial,
) {
    let path = path.to_owned();
    let sha256 = package.sha256.clone();
    let log = Arc::clone(log);
    workers.spawn_blocking(move || {
        if let Err(error) = previous::conclude(&path, &sha256, trial) {
            log.push_host(&format!("cannot finish the update: {error}"));
        }
    });
}

impl Spawner {
    /// Adds an actor to a session that needs the tool. It starts when the task of its predecessor
    /// has finished.
    fn spawn(
        &self,
        tool: &mut Running,
        session: SessionId,
        mirror: &mut Mirror,
        predecessor: Option<Predecessor>,
    ) {
        if mirror.is_suspended {
            if let Some(predecessor) = predecessor {
                tool.suspended.insert(session, predecessor);
            }
            return;
        }
        if !mirror
            .demand
            .needs(&tool.version.package.manifest.languages)
        {
            return;
        }
        let (backlog, status) = (Arc::<Backlog>::default(), Arc::<Status>::default());
        mirror.subscribe(&backlog);
        let (stop, stop_receiver) = watch::channel(false);
        let version = &tool.version;
        let trial_end = match &tool.fallback {
            Some((_, end)) => Some(*end),
            None => version.previous.is_some().then(|| self.begin_trial()),
        };
        let config = Config {
            tool: version.tool.clone(),
            launch: tool.launch,
            session,
            link: mirror.link.clone(),
            backlog: Arc::clone(&backlog),
            status: Arc::clone(&status),
            registry: self.registry.clone(),
            services: mirror.services.clone(),
            report_language: self.language_reporter(session),
            report_commands: self.command_reporter(version),
            restart_wait_ms: self.restart_wait_ms,
            trust: Some(self.trust.clone()),
            trial_end,
            stop: stop_receiver,
        };
        let starts = Arc::clone(&self.starts);
        let sha256 = version.package.sha256.clone();
        let events = self.events.clone();
        let task = self.workers.spawn(async move {
            let inherited = match predecessor {
                Some(predecessor) => predecessor.state().await,
                None => None,
            };
            let mark_start = || Some(starts.begin(&sha256));
            let saved = actor::run(&config, inherited, &mark_start).await;
            config.backlog.close();
            // The supervisor may have stopped.
            drop(events.send(RunnerEvent::ActorStopped(session)));
            saved
        });
        tool.actors.insert(
            session,
            ActorHandle {
                backlog,
                status,
                trial_end,
                stop,
                task,
            },
        );
    }

    /// Returns when a trial that begins now ends.
    fn begin_trial(&self) -> Instant {
        let end = Instant::now() + Duration::from_millis(limits::TRIAL_MS);
        let events = self.events.clone();
        self.workers.spawn(async move {
            // The extra second lets a failure just before the deadline be reported first.
            sleep_until(end + Duration::from_secs(1)).await;
            // The supervisor may have stopped.
            drop(events.send(RunnerEvent::TrialEnded));
        });
        end
    }

    fn conclude(&self, version: &Version, trial: Trial) {
        conclude_update(
            &self.workers,
            &version.path,
            &version.package,
            &version.tool.log,
            trial,
        );
    }

    fn command_reporter(&self, version: &Version) -> Box<dyn Fn(Vec<String>) + Send + Sync> {
        let events = self.events.clone();
        let path = version.path.clone();
        let package = Arc::clone(&version.package);
        Box::new(move |names| {
            let event = RunnerEvent::Registered(path.clone(), Arc::clone(&package), names);
            // The supervisor may have stopped.
            drop(events.send(event));
        })
    }

    fn language_reporter(&self, session: SessionId) -> Box<dyn Fn(String) + Send + Sync> {
        let events = self.events.clone();
        // The supervisor may have stopped.
        Box::new(move |language| drop(events.send(RunnerEvent::Previewed(session, language))))
    }
}

pub(super) struct Runner {
    tools: BTreeMap<PathBuf, Running>,
    /// The actors that were last told to stop, by tool. They remove records that bear its name, so
    /// the next tool of that name waits for them.
    stopping: BTreeMap<Arc<str>, BTreeMap<SessionId, Task>>,
    sessions: BTreeMap<SessionId, Mirror>,
    languages: Watched,
    last_launch: Launch,
    spawner: Spawner,
}

impl Runner {
    pub(super) fn new(spawner: Spawner) -> Self {
        Self {
            tools: BTreeMap::new(),
            stopping: BTreeMap::new(),
            sessions: BTreeMap::new(),
            languages: Watched::default(),
            last_launch: Launch::NONE,
            spawner,
        }
    }

    pub(super) fn get(&self, path: &Path) -> Option<&Running> {
        self.tools.get(path)
    }

    pub(super) fn mirror(&self, session: SessionId) -> Option<&Mirror> {
        self.sessions.get(&session)
    }

    /// Returns the states of the sessions that have tools.
    pub(super) fn states(&self) -> impl Iterator<Item = &State> {
        self.sessions
            .values()
            .filter_map(|it| Some(it.replica()?.state()))
    }

    pub(super) fn apply(&mut self, plan: Plan) {
        for path in plan.stop {
            self.stop(&path);
        }
        let Some((new, status)) = plan.run else {
            return;
        };
        match self.get(&new.path).map(|running| running.version.clone()) {
            Some(old) if old.package == new.package => {
                old.tool.permissions.copy_from(&new.tool.permissions);
            }
            // A developer must see the crash, and not an earlier build that hides it.
            Some(_) if status == GrantStatus::GrantedDev => self.replace(new, None, true),
            Some(old) => self.replace(new, Some(old), true),
            None => self.start(new),
        }
    }

    /// Watches all sessions for these languages, and for those of the running versions.
    pub(super) fn await_languages(&mut self, mut languages: Watched) {
        let running = self.tools.values().map(|it| &it.version.package.manifest);
        languages
            .of_tools
            .extend(running.flat_map(|it| it.languages.iter().cloned()));
        if languages != self.languages {
            for mirror in self.sessions.values_mut() {
                mirror.await_languages(&languages);
            }
            self.languages = languages;
        }
    }

    pub(super) fn note_preview(&mut self, session: SessionId, language: &str) {
        if let Some(mirror) = self.sessions.get_mut(&session) {
            mirror.demand.note_preview(language);
        }
    }

    /// Returns whether any session needs a tool with these languages in its manifest.
    pub(super) fn needs(&self, languages: &[String]) -> bool {
        self.sessions.values().any(|it| it.demand.needs(languages))
    }

    /// Returns a session that has a buffer in an awaited language.
    pub(super) fn session_showing(&self, language: &str) -> Option<SessionId> {
        let mut sessions = self.sessions.iter();
        sessions.find_map(|(id, it)| it.demand.has_buffer_in(language).then_some(*id))
    }

    /// Adds actors to the sessions that have shown a new language. Returns whether there were any.
    pub(super) fn meet_demand(&mut self) -> bool {
        let mut has_grown = false;
        for (id, mirror) in &mut self.sessions {
            if mirror.demand.take_growth() {
                has_grown = true;
                let absent = self.tools.values_mut();
                for tool in absent.filter(|tool| !tool.actors.contains_key(id)) {
                    self.spawner.spawn(tool, *id, mirror, None);
                }
            }
        }
        has_grown
    }

    /// Runs a version afresh in all sessions, in place of the current one.
    pub(super) fn start(&mut self, version: Version) {
        self.replace(version, None, false);
    }

    fn replace(&mut self, version: Version, fallback: Option<Version>, is_upgrade: bool) {
        self.stop(&version.path);
        let mut predecessors = self.stopping.remove(&version.tool.name).unwrap_or_default();
        let Package {
            manifest, sha256, ..
        } = &*version.package;
        let line = format!(
            "starts {} {} (sha256 {sha256})",
            manifest.id, manifest.version
        );
        version.tool.log.push_host(&line);
        let fallback = fallback.map(|version| (version, self.spawner.begin_trial()));
        self.last_launch.0 += 1;
        let mut tool = Running {
            version,
            launch: self.last_launch,
            actors: BTreeMap::new(),
            suspended: BTreeMap::new(),
            fallback,
        };
        for (id, mirror) in &mut self.sessions {
            let predecessor = predecessors.remove(id).map(|task| Predecessor {
                task,
                passes_state: is_upgrade,
            });
            self.spawner.spawn(&mut tool, *id, mirror, predecessor);
        }
        self.tools.insert(tool.version.path.clone(), tool);
    }

    /// Asks a tool's actors to stop.
    fn stop(&mut self, path: &Path) {
        if let Some(tool) = self.tools.remove(path) {
            let running = tool.actors.into_iter();
            let running = running.map(|(id, actor)| (id, actor.stop()));
            let suspended = tool.suspended.into_iter();
            let suspended = suspended.map(|(id, actor)| (id, actor.task));
            let tasks = running.chain(suspended).collect();
            self.stopping.insert(tool.version.tool.name, tasks);
        }
    }

    /// Stops a version if it is running. A call in progress fails from its next import.
    pub(super) fn revoke(&mut self, path: &Path, package: &Package) {
        if let Some(Running { version, .. }) = self.get(path)
            && *version.package == *package
        {
            version.tool.permissions.revoke();
            version.tool.log.push_host("the user revoked the grant");
            self.stop(path);
        }
    }

    /// Rolls back the versions that failed their trial, and returns them with the reasons.
    pub(super) fn actor_stopped(&mut self, session: SessionId) -> Vec<(Version, String)> {
        let (mut failed, mut fallbacks) = (Vec::new(), Vec::new());
        for tool in self.tools.values_mut() {
            let can_go_back = tool.fallback.is_some() || tool.version.previous.is_some();
            let Some(why) = tool.failure().filter(|_| can_go_back) else {
                continue;
            };
            let log = &tool.version.tool.log;
            log.push_host("rolled back to the previous version");
            failed.push((tool.version.clone(), why));
            fallbacks.extend(tool.fallback.take().map(|(version, _)| version));
            if tool.version.previous.take().is_some() {
                self.spawner.conclude(&tool.version, Trial::Failed);
            }
        }
        for fallback in fallbacks {
            self.start(fallback);
        }
        if live_actors(&self.tools, session).next().is_none()
            && let Some(mirror) = self.sessions.get_mut(&session)
            && (self.languages.of_tools.is_empty() || mirror.is_suspended)
        {
            mirror.unsubscribe();
        }
        failed
    }

    /// Forgets the previous versions of the tools that have passed their trial.
    pub(super) fn end_trials(&mut self) {
        let now = Instant::now();
        let has_passed = |actor: &ActorHandle| {
            actor.trial_end.is_some_and(|end| end <= now)
                && actor.status.phase().0 <= Phase::Running
        };
        for tool in self.tools.values_mut() {
            tool.fallback.take_if(|(_, end)| *end <= now);
            if tool.actors.values().any(has_passed) && tool.version.previous.take().is_some() {
                self.spawner.conclude(&tool.version, Trial::Passed);
            }
        }
    }

    pub(super) fn open(&mut self, opened: SessionOpened) {
        let mut mirror = Mirror::new(opened.link);
        mirror.await_languages(&self.languages);
        for tool in self.tools.values_mut() {
            self.spawner.spawn(tool, opened.session, &mut mirror, None);
        }
        self.sessions.insert(opened.session, mirror);
    }

    /// Stops the tools of a session that nobody uses, unless one of them is at work.
    pub(super) fn suspend(&mut self, session: SessionId) {
        let is_at_work = |actor: &ActorHandle| actor.status.is_at_work.load(Ordering::Relaxed);
        if live_actors(&self.tools, session).any(|(_, actor)| is_at_work(actor)) {
            return;
        }
        let Some(mirror) = self.sessions.get_mut(&session) else {
            return;
        };

        mirror.is_suspended = true;
        for tool in self.tools.values_mut() {
            if let Some(actor) = tool.actors.remove(&session) {
                let predecessor = Predecessor {
                    task: actor.stop(),
                    passes_state: true,
                };
                tool.suspended.insert(session, predecessor);
            }
        }
    }

    /// Starts the tools of a suspended session again.
    pub(super) fn resume(&mut self, session: SessionId) {
        let Some(mirror) = self.sessions.get_mut(&session) else {
            return;
        };
        if !std::mem::take(&mut mirror.is_suspended) {
            return;
        }

        mirror.await_languages(&self.languages);
        for tool in self.tools.values_mut() {
            let predecessor = tool.suspended.remove(&session);
            self.spawner.spawn(tool, session, mirror, predecessor);
        }
    }

    pub(super) fn close(&mut self, session: SessionId) {
        self.sessions.remove(&session);
        for tool in self.tools.values_mut() {
            tool.suspended.remove(&session);
            if let Some(actor) = tool.actors.remove(&session) {
                // There is no session left to detach from.
                actor.stop().abort();
            }
        }
    }

    pub(super) fn reset(&mut self, snapshot: SessionSnapshot) {
        let session = snapshot.session;
        let Some(replica) = self
            .sessions
            .get_mut(&session)
            .and_then(|it| it.reset(snapshot))
        else {
            return;
        };
        for (_, actor) in live_actors(&self.tools, session) {
            actor.backlog.begin(replica);
            if actor.status.phase().0 == Phase::Failed {
                let note = "resumed from the session's current state";
                actor.status.set(Phase::Running, note);
            }
        }
    }

    pub(super) fn replay(&mut self, session: SessionId, batches: &[SessionRecords]) {
        let Some(result) = self.sessions.get_mut(&session).map(|it| it.apply(batches)) else {
            return;
        };
        for (version, actor) in live_actors(&self.tools, session) {
            match &result {
                Ok(chunks) if chunks.is_empty() => {}
                Ok(chunks) => actor.backlog.push(chunks),
                Err(error) => {
                    let why = format!(
                        "the tool host is out of sync with the session ({error}) and receives no \
                         events; run `apex tool reload {}`",
                        version.tool.name
                    );
                    version.tool.log.push_host(&why);
                    actor.status.set(Phase::Failed, why);
                }
            }
        }
    }

    pub(super) async fn shut_down(self) {
        let actors = self
            .tools
            .into_values()
            .flat_map(|it| it.actors.into_values());
        let tasks: Vec<Task> = actors.map(ActorHandle::stop).collect();
        let all = async {
            for task in tasks {
                drop(task.await);
            }
        };
        let limit = Deadline::ToolCall.scale_duration(SHUTDOWN_TIMEOUT);
        // The remaining actors are dropped with their threads.
        drop(tokio::time::timeout(limit, all).await);
    }
}

/// Returns the actors of a session that still read their backlog.
fn live_actors(
    tools: &BTreeMap<PathBuf, Running>,
    session: SessionId,
) -> impl Iterator<Item = (&Version, &ActorHandle)> {
    tools.values().filter_map(move |tool| {
        let actor = tool.actors.get(&session)?;
        (!actor.backlog.is_closed()).then_some((&tool.version, actor))
    })
}
