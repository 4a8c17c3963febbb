//! The daemon's own task: it accepts connections, starts and stops sessions, and exits cleanly.

mod projects;
mod restoring;
mod state_watch;

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};
use std::time::Duration;

use apex_replica::ids::{Millis, SessionId};
use apex_replica::protocol::projects::MAIN_SESSION;
use apex_replica::protocol::request::{DaemonRequest, TypedDaemonRequest};
use apex_replica::protocol::{Answer, DaemonStatus, ErrorCode, ErrorMessage, Figures, SessionName};
use apex_replica::replica::authority::Authority;
use tokio::sync::mpsc;
use tokio::task::{JoinError, JoinSet};
use tokio::time::{sleep_until, timeout};

use self::state_watch::StateWatch;
use super::catalogue;
use super::connection::{self, BUILD};
use super::gate::Gate;
use super::import;
use super::neighbours::Neighbours;
use super::sessions::Sessions;
use super::settings_file;
use super::socket::{Accepted, Listener};
use crate::channels::daemon::{DaemonHandle, Found, IfMissing, Input};
use crate::channels::reply::{Reply, Response};
use crate::channels::session::{self as queue, SessionHandle, Stop};
use crate::channels::tool_host::{ToolHandle, ToolHostMessage};
use crate::clock::Clock;
use crate::config::{END_WAIT_MS, Paths, SOCKET_CHECK_MS, SOCKET_RETRY_MS};
use crate::project::file_watch::FileWatch;
use crate::separation::{Offshoot, Part};
use crate::session::{self, Failure, Origin};
use crate::storage::files;
use crate::storage::projects::Roots;
use crate::tasks;
use crate::terminal::Holders;
use crate::trust::TrustStore;

/// How long a session must have run to be restarted after a failure, in milliseconds. One that
/// fails sooner would probably fail again.
const RESTART_AGE_MS: u64 = 10_000;
/// How long clients have to read their last messages when the daemon exits.
const DRAIN_WAIT: Duration = Duration::from_millis(500);

/// The daemon's settings.
#[derive(Debug)]
pub struct DaemonConfig {
    /// Its directories and files.
    pub paths: Paths,
    /// The way to the tool host.
    pub tools: ToolHandle,
    /// Exits after this long without a connection, a running program or a message from a tool.
    pub idle_exit: Option<Duration>,
}

/// The result of one of the daemon's tasks.
enum Finished {
    Session(SessionId, Result<Option<Failure>, JoinError>),
    /// An export has been read, and should become a session with this label.
    Read(Reply, Option<String>, Result<Box<Authority>, ErrorMessage>),
    /// An imported session's journal has started, or has failed to.
    Journaled(Reply, SessionId, bool),
    /// The projects that share a session have been copied.
    Copied(Reply, Result<Vec<Part>, ErrorMessage>),
    /// The journals of those copies have started, or one has failed to.
    Separated(Reply, Vec<Offshoot>, bool),
}

struct Daemon {
    config: DaemonConfig,
    listener: Listener,
    gate: Gate,
    clock: Clock,
    handle: DaemonHandle,
    sessions: Sessions,
    roots: Roots,
    are_roots_stored: bool,
    is_separating: bool,
    neighbours: Neighbours,
    tasks: JoinSet<Finished>,
    connections: JoinSet<()>,
    /// Since when there has been no connection, and no session is known to have been active.
    idle_since: Option<Millis>,
    next_check: Millis,
    /// A warning for each journal that could not be read.
    unreadable: BTreeMap<PathBuf, String>,
    state_watch: StateWatch,
    settings_watch: FileWatch,
    plumbing_watch: FileWatch,
    settings_writer: settings_file::Writer,
}

/// Serves until `shutdown` is done, or until it has been idle for long enough.
pub async fn run(config: DaemonConfig, listener: Listener, shutdown: impl Future<Output = ()>) {
    serve(config, listener, shutdown, None).await;
}

/// Like [`run`], with terminals that outlive the daemon. When `handover` is done, the daemon exits
/// and leaves them running. The program must call [`crate::terminal::run_holder`] when it is
/// started under the name [`crate::terminal::HOLDER_NAME`].
pub async fn run_with_holders(
    config: DaemonConfig,
    listener: Listener,
    shutdown: impl Future<Output = ()>,
    handover: impl Future,
) {
    let holders = Holders::beside(config.paths.sessions());
    let stop = async {
        tokio::select! {
            () = shutdown => {}
            _ = handover => holders.hand_over(),
        }
    };
    serve(config, listener, stop, Some(holders.clone())).await;
}

async fn serve(
    config: DaemonConfig,
    listener: Listener,
    shutdown: impl Future<Output = ()>,
    holders: Option<Holders>,
) {
    config.paths.publish();
    let clock = Clock::start();
    let (mut handle, mut inputs) = DaemonHandle::new();
    handle.holders = holders;
    let changes = config.tools.trust_changes.clone();
    handle.trust = Some(TrustStore::beside(&config.paths.grants(), changes));
    let mut daemon = Daemon {
        state_watch: StateWatch::new(config.paths.sessions()),
        settings_watch: FileWatch::new(config.paths.settings()),
        plumbing_watch: FileWatch::new(config.paths.plumbing()),
        settings_writer: settings_file::Writer::default(),
        config,
        listener,
        gate: Gate::new(clock),
        clock,
        handle,
        sessions: Sessions::default(),
        roots: Roots::new(),
        are_roots_stored: true,
        is_separating: false,
        neighbours: Neighbours::default(),
        tasks: JoinSet::new(),
        connections: JoinSet::new(),
        idle_since: None,
        next_check: clock.now().after(SOCKET_CHECK_MS),
        unreadable: BTreeMap::new(),
    };
    daemon.find_sessions().await;
    daemon.run(&mut inputs, shutdown).await;
    drop(inputs);
    daemon.config.paths.unpublish();
    daemon.stop().await;
}

impl Daemon {
    /// Handles events until `shutdown` is done or the daemon has been idle for long enough.
    async fn run(&mut self, inputs: &mut mpsc::Receiver<Input>, shutdown: impl Future) {
        tokio::pin!(shutdown);
        let mut occupancies = self.handle.occupancies.subscribe();
        loop {
            self.sessions.announce_assigned(self.roots.keys().copied());
            self.store_roots().await;
            self.neighbours.update(&occupancies.borrow_and_update());
            self.neighbours.publish(&self.sessions, &self.roots);
            self.note_idle();
            let idle_end = self.idle_end();
            let idle_at = self.clock.instant_of(idle_end.unwrap_or_default());
            let check_at = self.clock.instant_of(self.next_check);
            let accepting = async {
                self.gate.open().await;
                self.listener.accept().await
            };
            tokio::select! {
                _ = &mut shutdown => return,
                accepted = accepting => self.accept(accepted),
                Some(input) = inputs.recv() => self.input(input).await,
                Ok(()) = occupancies.changed() => {}
                Some(_) = self.connections.join_next() => {}
                Some(Ok(result)) = self.tasks.join_next() => self.finished(result).await,
                () = sleep_until(check_at) => self.check_socket(),
                () = self.listener.removal() => self.check_socket(),
                () = self.state_watch.removal() => self.check_journals().await,
                () = self.settings_watch.change() => {
                    for session in self.sessions.handles() {
                        session.post(queue::Input::ReloadSettings);
                    }
                }
                () = self.plumbing_watch.change() => {
                    for session in self.sessions.handles() {
                        session.post(queue::Input::ReloadPlumbing);
                    }
                }
                () = sleep_until(idle_at), if idle_end.is_some() => {
                    if self.is_idle().await {
                        return tracing::info!("idle with no clients: exiting");
                    }
                }
            }
        }
    }

    fn check_socket(&mut self) {
        let exists = self.listener.renew();
        self.config.paths.publish();
        let wait_ms = if exists {
            SOCKET_CHECK_MS
        } else {
            SOCKET_RETRY_MS
        };
        self.next_check = self.clock.now().after(wait_ms);
    }

    fn idle_end(&self) -> Option<Millis> {
        let wait_ms = u64::try_from(self.config.idle_exit?.as_millis()).unwrap_or(u64::MAX);
        self.idle_since.map(|since| since.after(wait_ms))
    }

    fn note_idle(&mut self) {
        if !self.connections.is_empty() {
            self.idle_since = None;
        } else if self.idle_since.is_none() {
            self.idle_since = Some(self.clock.now());
        }
    }

    /// Returns whether the sessions have been inactive for long enough. Otherwise the idle time
    /// restarts from their last activity.
    async fn is_idle(&mut self) -> bool {
        let statuses = self.sessions.statuses(self.clock).await;
        let now = self.clock.now();
        // A session that does not answer is busy, and a client may be waiting to be accepted.
        let is_busy = statuses.len() < self.sessions.count() || self.listener.has_backlog();
        let active_at = statuses.iter().map(|status| status.active_at).max();
        self.idle_since = self.idle_since.max(is_busy.then_some(now)).max(active_at);
        self.idle_end().is_some_and(|end| end <= now)
    }

    fn accept(&mut self, accepted: io::Result<Accepted>) {
        match accepted {
            Ok(Accepted::Peer(stream)) => {
                match self.gate.check_connection(self.connections.len()) {
                    Ok(()) => {
                        let serving = connection::serve(stream, self.handle.clone());
                        self.connections.spawn(serving);
                    }
                    Err(error) => connection::refuse(stream, error),
                }
            }
            Ok(Accepted::Stranger(stream, uid)) => {
                tracing::warn!("user {uid} was refused");
                let message = "this apexd serves another user; start your own with apex";
                connection::refuse(stream, ErrorMessage::new(ErrorCode::Denied, message));
            }
            Err(error) => self.gate.close(&error),
        }
    }

    async fn input(&mut self, input: Input) {
        self.wake_addressee(&input).await;
        match input {
            Input::Find(name, if_missing, reply) => {
                let found = match (self.sessions.find(&name), name, if_missing) {
                    (Err(_), SessionName::Label(label), IfMissing::Create) => self.create(label),
                    (found, ..) => found,
                };
                drop(reply.send(found));
            }
            Input::FileMoved(origin, moved) => {
                for session in self.sessions.handles().filter(|it| it.id != origin) {
                    session.post(queue::Input::FileMoved(moved.clone()));
                }
            }
            Input::Stakes(reply) => {
                let answers = self
                    .sessions
                    .handles()
                    .map(|it| it.ask(queue::Input::Stakes));
                drop(reply.send(answers.collect()));
            }
            Input::Subscribe(reply) => self.sessions.subscribe(reply),
            Input::SubscribeToOthers(session, reply) => self.neighbours.subscribe(session, reply),
            Input::FreeMain(reply) => drop(reply.send(self.free_main())),
            Input::Choose(reply, located, tenants) => {
                let chosen = self.choose(&located, tenants);
                let answer = TypedDaemonRequest::choose_session();
                reply.send(chosen.and_then(|chosen| answer.encode(&chosen)));
            }
            Input::Request(reply, request) => {
                if let Err(error) = self.request(&reply, request) {
                    reply.send(Err(error));
                }
            }
        }
    }

    /// Serves a request. The caller sends an error; any other reply is sent from here.
    fn request(&mut self, reply: &Reply, request: DaemonRequest) -> Result<(), ErrorMessage> {
        let tools = self.config.tools.clone();
        match request {
            DaemonRequest::ListSessions => answer_later(reply, self.list()),
            DaemonRequest::SeparateProjects => self.begin_separation(reply.clone())?,
            DaemonRequest::CreateSession(label) if self.sessions.has_label(&label) => {
                let message =
                    format!("session {label} already exists; `apex --session {label}` joins it");
                return Err(ErrorMessage::new(ErrorCode::Exists, message));
            }
            DaemonRequest::CreateSession(label) => {
                reply.send(self.create(label).map(|_| Answer::Done));
            }
            DaemonRequest::RenameSession(old, new) => {
                let main = self.sessions.labelled(MAIN_SESSION);
                self.sessions.rename(old, new)?;
                // Renaming `main` sets it aside, and its project starts afresh.
                if let Some(main) = main
                    && !self.sessions.has_label(MAIN_SESSION)
                {
                    self.assign(main, Vec::new());
                }
                reply.send(Ok(Answer::Done));
            }
            DaemonRequest::DeleteSession(label) => {
                let session = self.sessions.find(&SessionName::Label(label))?;
                self.delete(session.id, reply, Ok(Answer::Done));
            }
            DaemonRequest::ImportSession(path, label) => self.import(reply.clone(), path, label)?,
            DaemonRequest::Status => {
                reply.send(TypedDaemonRequest::status().encode(&self.status()));
            }
            DaemonRequest::SettingsFile => {
                answer_later(reply, settings_file::create(self.config.paths.settings()));
            }
            DaemonRequest::KeepSetting { key, value, root } => {
                let file = match root {
                    Some(root) => settings_file::File::OfProject(files::path_of(&root)),
                    None => settings_file::File::OfUser(self.config.paths.settings()),
                };
                answer_later(reply, self.settings_writer.keep(file, key, value));
            }
            DaemonRequest::Statistics => answer_later(reply, self.statistics()),
            DaemonRequest::ListTools => {
                answer_later(reply, async move {
                    TypedDaemonRequest::list_tools().encode(&tools.list().await)
                });
            }
            DaemonRequest::ToolUsage => {
                answer_later(reply, async move {
                    TypedDaemonRequest::tool_usage().encode(&tools.loads().await)
                });
            }
            DaemonRequest::ToolLog(tool) => answer_later(reply, async move {
                let lines = tools.ask(|reply| ToolHostMessage::Log { tool, reply });
                lines.await.ok_or_else(no_tools)?.map(Answer::Lines)
            }),
            DaemonRequest::Catalogue(request) => {
                answer_later(reply, catalogue::answer(request, tools));
            }
            DaemonRequest::DescribeTool(tool) => answer_later(reply, async move {
                let request = tools.ask(|reply| ToolHostMessage::Describe { tool, reply });
                TypedDaemonRequest::describe_tool().encode(&request.await.ok_or_else(no_tools)??)
            }),
            DaemonRequest::ManageTool(order) => answer_later(reply, async move {
                let answer = tools.ask(|reply| ToolHostMessage::Order { order, reply });
                answer.await.ok_or_else(no_tools)?
            }),
            _ => return Err(ErrorMessage::misplaced()),
        }
        Ok(())
    }

    fn create(&mut self, label: String) -> Found {
        self.sessions.check_label(&label)?;
        self.gate.check_session(self.sessions.count())?;
        Ok(self.start(session::new_authority(label.clone()), Origin::New, label))
    }

    fn list(&self) -> impl Future<Output = Response> + use<> {
        let statuses = self.sessions.statuses(self.clock);
        let roots = self.roots.clone();
        let recencies = self.neighbours.recencies.clone();
        async move {
            let mut all = Vec::from_iter(statuses.await.into_iter().map(|status| status.info));
            for info in &mut all {
                let assigned = roots.get(&info.id).and_then(|roots| roots.first().cloned());
                info.project = assigned.or(info.project.take());
                info.recency = recencies.get(&info.id).copied().unwrap_or(0);
            }
            TypedDaemonRequest::list_sessions().encode(&all)
        }
    }

    fn start(&mut self, authority: Authority, origin: Origin, label: String) -> SessionHandle {
        self.start_with(authority, origin, label, self.session_config())
    }

    fn session_config(&self) -> session::Config {
        let paths = &self.config.paths;
        session::Config {
            home: files::name_of(&paths.home_dir),
            directory: files::name_of(&paths.home_dir),
            is_assigned: false,
            defers_tools: false,
            settings_path: paths.settings(),
            plumbing_path: paths.plumbing(),
            rescue_dirs: paths.rescued(),
            filters_dir: paths.filters(),
            diverged_dir: paths.diverged(),
            journals_dir: paths.sessions(),
            notices: self.warnings(),
            clock: self.clock,
            daemon: self.handle.clone(),
            tools: self.config.tools.clone(),
        }
    }

    fn start_with(
        &mut self,
        authority: Authority,
        origin: Origin,
        label: String,
        config: session::Config,
    ) -> SessionHandle {
        let (handle, task) = session::spawn(authority, origin, config);
        let id = handle.id;
        self.sessions.add(handle.clone(), label, self.clock.now());
        self.tasks
            .spawn(async move { Finished::Session(id, task.await) });
        handle
    }

    /// Has each session check that its journal still exists.
    async fn check_journals(&mut self) {
        self.state_watch.renew().await;
        self.config.paths.publish();
        // Replacing the table counts as a removal too, so it is written again only if it is gone.
        self.are_roots_stored &= self.roots.is_empty() || self.config.paths.projects().exists();
        for session in self.sessions.handles() {
            drop(session.ask(queue::Input::VerifyJournal));
        }
    }

    /// Starts reading an export. Nothing is created until that has succeeded.
    fn import(
        &mut self,
        reply: Reply,
        path: String,
        label: Option<String>,
    ) -> Result<(), ErrorMessage> {
        if let Some(label) = &label {
            self.sessions.check_label(label)?;
        }
        self.gate.check_session(self.sessions.count())?;
        let now = self.clock.now();
        self.tasks.spawn(async move {
            let read = tasks::run_blocking(move || import::read(Path::new(&path), now)).await;
            let read = read.unwrap_or_else(|error| {
                let message = format!("the session in the file cannot be read: {error}");
                Err(ErrorMessage::new(ErrorCode::System, message))
            });
            Finished::Read(reply, label, read)
        });
        Ok(())
    }

    async fn finished(&mut self, result: Finished) {
        match result {
            Finished::Session(id, result) => self.session_stopped(id, result).await,
            Finished::Copied(reply, parts) => self.start_offshoots(reply, parts),
            Finished::Separated(reply, all, is_stored) => {
                self.end_separation(&reply, all, is_stored);
            }
            Finished::Read(reply, _, Err(error)) => reply.send(Err(error)),
            Finished::Read(reply, label, Ok(authority)) => {
                let old = &authority.node().state().meta().label;
                let label = self.sessions.unused_label(label.as_ref().unwrap_or(old));
                let session = self.start(*authority, Origin::Imported(label.clone()), label);
                let journaled = session.ask(queue::Input::VerifyJournal);
                self.tasks.spawn(async move {
                    Finished::Journaled(reply, session.id, journaled.await.is_ok())
                });
            }
            Finished::Journaled(reply, id, true) => {
                reply.send(Ok(Answer::Lines(vec![self.sessions.label(id).into()])));
            }
            Finished::Journaled(reply, id, false) => {
                let message = "cannot write the session to disk, so it was not imported; make \
                               room, then import it again";
                let error = ErrorMessage::new(ErrorCode::System, message);
                self.delete(id, &reply, Err(error));
            }
        }
    }

    async fn session_stopped(&mut self, id: SessionId, result: Result<Option<Failure>, JoinError>) {
        let removed = self.sessions.remove(id);
        self.handle
            .occupancies
            .send_modify(|all| drop(all.remove(&id)));
        let session = removed.as_ref().map_or("", |removed| &removed.label);
        match result {
            Ok(None) => return tracing::info!(session, %id, "session closed"),
            // The panic hook has logged as much of the message as is safe.
            Ok(Some(Failure { rescued })) => {
                tracing::error!(session, %id, "failed; {} buffers were rescued", rescued.len());
            }
            Err(_) => tracing::error!(session, %id, "failed while stopping"),
        }
        if removed.is_some_and(|it| it.started_at.after(RESTART_AGE_MS) <= self.clock.now()) {
            let dir = self.config.paths.sessions().join(id.to_string());
            self.restore(vec![dir]).await;
        }
        self.forget_lost_roots();
    }

    /// Deletes a session, and sends `answer` once it has stopped.
    fn delete(&mut self, id: SessionId, reply: &Reply, answer: Response) {
        let stopped = self.sessions.remove(id).map(|removed| {
            let message = format!("session {} was deleted", removed.label);
            let reason = ErrorMessage::new(ErrorCode::NotFound, message);
            stop(&removed.handle, reason, true)
        });
        if self.roots.contains_key(&id) {
            self.assign(id, Vec::new());
        }
        answer_later(reply, async {
            if let Some(stopped) = stopped {
                stopped.await;
            }
            answer
        });
    }

    fn statistics(&self) -> impl Future<Output = Response> + use<> {
        let mut figures = Figures {
            build: BUILD.to_owned(),
            process: std::process::id(),
            socket: self.config.paths.socket().display().to_string(),
            uptime_ms: self.clock.now().raw(),
            connections: self.connections.len() as u64,
            sessions: Vec::new(),
            tools: Vec::new(),
        };
        let statuses = self.sessions.statuses(self.clock);
        let tools = self.config.tools.clone();
        async move {
            let (statuses, tools) = tokio::join!(statuses, tools.list());
            figures.sessions = statuses.into_iter().map(|it| it.statistics).collect();
            figures.tools = tools;
            TypedDaemonRequest::statistics().encode(&figures)
        }
    }

    fn status(&self) -> DaemonStatus {
        DaemonStatus {
            process: std::process::id(),
            socket: self.config.paths.socket().display().to_string(),
            home: files::name_of(&self.config.paths.home_dir),
            warnings: self.warnings(),
        }
    }

    /// Stops the sessions, which keep their journals, then the tools, then the connections.
    async fn stop(mut self) {
        let reason = ErrorMessage::daemon_stop(&format!(
            "the next one restores the sessions from {}",
            self.config.paths.sessions().display()
        ));
        let handles = self.sessions.handles();
        let stops: Vec<_> = handles
            .map(|session| (session.id, stop(session, reason.clone(), false)))
            .collect();
        let stopping = async {
            for (id, stopped) in stops {
                let (session, count) = (self.sessions.label(id), stopped.await.len());
                if count > 0 {
                    tracing::warn!(session, "not journaled; {count} buffers were rescued");
                }
            }
            let tools = &self.config.tools;
            tools.ask(|reply| ToolHostMessage::Shutdown { reply }).await;
            while self.tasks.join_next().await.is_some() {}
            // Sessions that could not be restored may have terminals too.
            if let Some(holders) = self.handle.holders.filter(|it| !it.is_handing_over()) {
                holders.close(None).await;
            }
        };
        let wait = Duration::from_millis(END_WAIT_MS);
        if timeout(wait, stopping).await.is_err() {
            tracing::error!("shutdown did not finish within {END_WAIT_MS} ms");
        }
        self.listener.close();
        let draining = async { while self.connections.join_next().await.is_some() {} };
        drop(timeout(DRAIN_WAIT, draining).await);
    }
}

/// Stops a session. The future returns the files to which unsaved text was rescued.
fn stop(
    session: &SessionHandle,
    reason: ErrorMessage,
    is_deleted: bool,
) -> impl Future<Output = Vec<PathBuf>> + use<> {
    let stopped = session.ask(|stopped| {
        queue::Input::Stop(Stop {
            reason,
            is_deleted,
            stopped,
        })
    });
    async { stopped.await.unwrap_or_default() }
}

fn answer_later(reply: &Reply, answer: impl Future<Output = Response> + Send + 'static) {
    let reply = reply.clone();
    tasks::spawn(async move { reply.send(answer.await) });
}

fn no_tools() -> ErrorMessage {
    ErrorMessage::new(
        ErrorCode::NotFound,
        "no tools are running; start apexd without --no-tools",
    )
}

#[cfg(test)]
mod tests;
