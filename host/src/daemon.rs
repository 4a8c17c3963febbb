//! The daemon's own task: it takes connections, knows the sessions by label, and ends cleanly.

mod figures;
mod importing;
mod state_watch;

use std::collections::BTreeMap;
use std::io;
use std::path::PathBuf;
use std::time::Duration;

use apex_core::ids::{Millis, RequestId, SessionId};
use apex_core::limits;
use apex_core::model::registry::RegistryOp;
use apex_core::protocol::v2::{Answer, ErrorCode, ErrorMessage, SessionName};
use tokio::sync::{mpsc, oneshot};
use tokio::task::{JoinError, JoinSet};

use self::state_watch::StateWatch;
use crate::clock::Clock;
use crate::config::{END_WAIT_MS, INFO_WAIT_MS, Paths, SOCKET_CHECK_MS, SOCKET_RETRY_MS};
use crate::desk::{Ask, DaemonInput, Desk, SessionDoor};
use crate::link::connection::{self, BUILD};
use crate::link::gate::Gate;
use crate::link::{Accepted, Listener};
use crate::registry::Register;
use crate::seam::{Asker, SessionInput, ToolHandle, ToolHostMessage};
use crate::session::{self, Ended, SessionConfig, Started};
use crate::storage::files;
use crate::storage::journal;
use crate::storage::journal::quarantine::Quarantine;
use crate::storage::journal::restore::{Restored, restore};
use crate::terminal::Holders;
use crate::trust::TrustStore;

/// What the daemon is started with.
#[derive(Debug)]
pub struct DaemonConfig {
    /// Where its things are.
    pub paths: Paths,
    /// The way to the tool host.
    pub tools: ToolHandle,
    /// After how long without a connection, a command or a word of a tool it ends, if it does.
    pub idle_exit: Option<Duration>,
}

/// A session, as the daemon knows it.
#[derive(Debug)]
struct Entry {
    inputs: mpsc::Sender<SessionInput>,
    /// When it began, in this run of the daemon.
    since: Millis,
}

/// What wakes the daemon.
enum Wake {
    Connection(io::Result<Accepted>),
    ConnectionEnded,
    Input(DaemonInput),
    SessionEnded(SessionId, Result<Ended, JoinError>),
    Imported(importing::Import),
    CheckSocket,
    CheckJournals,
    Idle,
    Shutdown,
}

struct Daemon {
    config: DaemonConfig,
    listener: Listener,
    gate: Gate,
    clock: Clock,
    desk: Desk,
    sessions: BTreeMap<SessionId, Entry>,
    register: Register,
    session_tasks: JoinSet<(SessionId, Result<Ended, JoinError>)>,
    connections: JoinSet<()>,
    /// Files that are read to become sessions.
    imports: JoinSet<importing::Import>,
    /// Since when nobody is connected, and nothing else was seen to happen.
    idle_since: Option<Millis>,
    next_check: Millis,
    /// A warning for each journal that could not be read.
    unreadable: BTreeMap<PathBuf, String>,
    state_watch: StateWatch,
}

/// Serves until `shutdown` is done, or until nothing has happened for long enough.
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
    let (mut desk, mut inputs) = Desk::new();
    desk.holders = holders;
    let changes = config.tools.trust_changes.clone();
    desk.trust = Some(TrustStore::beside(&config.paths.grants(), changes));
    let mut daemon = Daemon {
        state_watch: StateWatch::new(config.paths.sessions()),
        config,
        listener,
        gate: Gate::new(clock),
        clock,
        desk,
        sessions: BTreeMap::new(),
        register: Register::default(),
        session_tasks: JoinSet::new(),
        connections: JoinSet::new(),
        imports: JoinSet::new(),
        idle_since: None,
        next_check: clock.now().after(SOCKET_CHECK_MS),
        unreadable: BTreeMap::new(),
    };
    let journals = journal::list(&daemon.config.paths.sessions());
    daemon.restore(journals).await;
    daemon.note_idle();
    tokio::pin!(shutdown);
    loop {
        let wake = tokio::select! {
            () = &mut shutdown => Wake::Shutdown,
            wake = daemon.wake(&mut inputs) => wake,
        };
        match wake {
            Wake::Connection(accepted) => daemon.take_connection(accepted),
            Wake::ConnectionEnded => {}
            Wake::Input(input) => daemon.take(input).await,
            Wake::SessionEnded(session, ended) => daemon.session_ended(session, ended).await,
            Wake::Imported(import) => daemon.take_import(import),
            Wake::CheckSocket => {
                let is_there = daemon.listener.renew();
                daemon.config.paths.publish();
                let wait_ms = if is_there {
                    SOCKET_CHECK_MS
                } else {
                    SOCKET_RETRY_MS
                };
                daemon.next_check = clock.now().after(wait_ms);
            }
            Wake::CheckJournals => daemon.check_journals().await,
            Wake::Idle => {
                if daemon.is_quiet().await {
                    tracing::info!("idle with no clients: exiting");
                    break;
                }
            }
            Wake::Shutdown => break,
        }
        daemon.note_idle();
    }
    drop(inputs);
    daemon.config.paths.unpublish();
    daemon.end().await;
}

impl Daemon {
    async fn wake(&mut self, inputs: &mut mpsc::Receiver<DaemonInput>) -> Wake {
        let idle_end = self.idle_end();
        let idle_at = self.clock.instant_of(idle_end.unwrap_or_default());
        let check_at = self.clock.instant_of(self.next_check);
        let (gate, listener) = (&self.gate, &self.listener);
        let accepting = async {
            gate.open().await;
            listener.accept().await
        };
        tokio::select! {
            accepted = accepting => Wake::Connection(accepted),
            input = inputs.recv() => {
                Wake::Input(input.expect("the daemon holds a sender of its own queue"))
            }
            Some(_) = self.connections.join_next() => Wake::ConnectionEnded,
            Some(Ok((session, ended))) = self.session_tasks.join_next() => {
                Wake::SessionEnded(session, ended)
            }
            Some(Ok(import)) = self.imports.join_next() => Wake::Imported(import),
            () = tokio::time::sleep_until(idle_at), if idle_end.is_some() => Wake::Idle,
            () = tokio::time::sleep_until(check_at) => Wake::CheckSocket,
            () = listener.removal() => Wake::CheckSocket,
            () = self.state_watch.removal() => Wake::CheckJournals,
        }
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

    /// Returns whether nothing has happened for long enough. Where something did, the time begins
    /// anew from there.
    async fn is_quiet(&mut self) -> bool {
        let quiet = ask_all(self.inputs(), |reply| SessionInput::Quiet { reply }).await;
        let now = self.clock.now();
        // A session that does not answer is at work, and who waits to be let in is somebody.
        let is_busy = quiet.len() < self.sessions.len() || self.listener.is_awaited();
        let since = if is_busy {
            Some(now)
        } else {
            quiet.into_iter().max()
        };
        self.idle_since = self.idle_since.max(since);
        self.idle_end().is_some_and(|end| end <= now)
    }

    /// Returns the ways into all sessions.
    fn inputs(&self) -> Vec<mpsc::Sender<SessionInput>> {
        let entries = self.sessions.values();
        entries.map(|entry| entry.inputs.clone()).collect()
    }

    fn take_connection(&mut self, accepted: io::Result<Accepted>) {
        match accepted {
            Ok(Accepted::Peer(stream)) => {
                match self.gate.check_connection(self.connections.len()) {
                    Ok(()) => {
                        let serving = connection::serve(stream, self.desk.clone());
                        self.connections.spawn(serving);
                    }
                    Err(error) => connection::refuse(stream, error),
                }
            }
            Ok(Accepted::Stranger(stream, uid)) => {
                tracing::warn!("user {uid} was refused");
                let words = "this apexd serves another user; start your own with apex";
                connection::refuse(stream, ErrorMessage::new(ErrorCode::Denied, words));
            }
            Err(error) => self.gate.close(&error),
        }
    }

    async fn take(&mut self, input: DaemonInput) {
        match input {
            // Who asked may have gone.
            DaemonInput::Find {
                name,
                is_made,
                reply,
            } => {
                drop(reply.send(self.find(name, is_made)));
            }
            DaemonInput::Ask {
                asker,
                request,
                ask,
            } => self.answer(asker, request, ask).await,
        }
    }

    fn find(&mut self, name: SessionName, is_made: bool) -> Result<SessionDoor, ErrorMessage> {
        let found = match &name {
            SessionName::Id(id) => self.sessions.get_key_value(id),
            SessionName::Label(label) => self.labelled(label),
        };
        match (found, name) {
            (Some((id, entry)), _) => Ok(SessionDoor {
                session: *id,
                inputs: entry.inputs.clone(),
            }),
            (None, SessionName::Label(label)) if is_made => self.make(label),
            (None, SessionName::Label(label)) => Err(no_session(&label)),
            (None, SessionName::Id(id)) => Err(no_session(&id.to_string())),
        }
    }

    fn labelled(&self, label: &str) -> Option<(&SessionId, &Entry)> {
        let session = self.register.registry().labelled(label)?;
        self.sessions.get_key_value(&session)
    }

    fn make(&mut self, label: String) -> Result<SessionDoor, ErrorMessage> {
        check_label(&label)?;
        self.gate.check_session(self.sessions.len())?;
        let started = session::start(self.session_config(label.clone()));
        Ok(self.keep(label, started))
    }

    /// Checks that a label can be given to a session.
    fn check_free(&self, label: &str) -> Result<(), ErrorMessage> {
        check_label(label)?;
        if self.labelled(label).is_none() {
            return Ok(());
        }
        let words = format!("session {label} already exists; choose another label");
        Err(ErrorMessage::new(ErrorCode::Exists, words))
    }

    /// Returns a label, or the first with a number behind it, that no session has.
    fn free_label(&self, label: &str) -> String {
        let others = (2..).map(|number| format!("{label} {number}"));
        let mut labels = std::iter::once(label.to_owned()).chain(others);
        let free = labels.find(|label| self.labelled(label).is_none());
        free.expect("numbers do not end")
    }

    fn session_config(&self, label: String) -> SessionConfig {
        let paths = &self.config.paths;
        SessionConfig {
            label,
            directory: files::name_of(&paths.home_dir),
            settings_path: paths.settings(),
            rescue_dirs: paths.rescued(),
            filters_dir: paths.filters(),
            diverged_dir: paths.diverged(),
            journals_dir: paths.sessions(),
            notices: self.warnings(),
            clock: self.clock,
            desk: self.desk.clone(),
            tools: self.config.tools.clone(),
        }
    }

    /// Notes a session that was started.
    fn keep(&mut self, label: String, (door, task): Started) -> SessionDoor {
        let session = door.session;
        tracing::info!(session = label, id = %session, "session started");
        let entry = Entry {
            inputs: door.inputs.clone(),
            since: self.clock.now(),
        };
        self.sessions.insert(session, entry);
        self.note(RegistryOp::SessionNew { session, label });
        self.session_tasks
            .spawn(async move { (session, task.await) });
        door
    }

    /// Notes what happened to a session.
    fn note(&mut self, op: RegistryOp) {
        if let Err(error) = self.register.append(op) {
            tracing::error!("cannot update the session registry: {error}");
        }
    }

    /// Forgets a session, and returns its label.
    fn forget(&mut self, session: SessionId) -> Option<(Entry, String)> {
        let entry = self.sessions.remove(&session)?;
        let label = self.register.label(session);
        self.note(RegistryOp::SessionDel(session));
        Some((entry, label))
    }

    /// Restores the sessions in these journal directories.
    async fn restore(&mut self, dirs: Vec<PathBuf>) {
        let spawn = |dir: &PathBuf| {
            let (dir, quarantine, now) = (dir.clone(), self.quarantine(), self.clock.now());
            tokio::task::spawn_blocking(move || restore(&dir, &quarantine, now))
        };
        let tasks: Vec<_> = dirs.iter().map(spawn).collect();
        let mut sessions: Vec<Restored> = Vec::new();
        for (dir, task) in dirs.into_iter().zip(tasks) {
            match task.await {
                Ok(Ok(restored)) => sessions.extend(restored),
                Ok(Err(error)) => self.note_unreadable(dir, &error.to_string()),
                Err(_) => self.note_unreadable(dir, "internal error"),
            }
        }
        // A session that lost a rename must not take the label of an intact one.
        sessions.sort_by_key(|restored| restored.is_incomplete);
        // Sessions start only now, so that each one shows the warnings about all of them.
        for restored in sessions {
            let config = self.session_config(String::new());
            let (label, started) =
                session::start_restored(restored.authority, config, restored.next_number);
            self.take_kept(label, started).await;
        }
    }

    fn note_unreadable(&mut self, dir: PathBuf, cause: &str) {
        let warning = format!(
            "cannot restore the session in {}: {cause}; it is left as it is, so fix the cause and \
             restart apexd",
            dir.display()
        );
        tracing::error!("{warning}");
        self.unreadable.insert(dir, warning);
    }

    fn quarantine(&self) -> Quarantine {
        Quarantine::beside(&self.config.paths.sessions())
    }

    /// Returns the warnings about damaged state that the user has not removed yet.
    fn warnings(&self) -> Vec<String> {
        let mut warnings = self.quarantine().warnings();
        let unreadable = self.unreadable.iter().filter(|(dir, _)| dir.exists());
        warnings.extend(unreadable.map(|(_, warning)| warning.clone()));
        warnings
    }

    /// Has each session check that its journal still exists.
    async fn check_journals(&mut self) {
        self.state_watch.renew().await;
        self.config.paths.publish();
        tokio::spawn(ask_all(self.inputs(), |reply| SessionInput::Kept { reply }));
    }

    /// Takes a session that came back: under its label, if no other one has that by now.
    async fn take_kept(&mut self, label: String, started: Started) {
        let new_label = self.free_label(&label);
        let is_other = new_label != label;
        let door = self.keep(new_label.clone(), started);
        if is_other {
            // A session that has ended is removed by its own report.
            let rename = SessionInput::Rename { label: new_label };
            drop(door.inputs.send(rename).await);
        }
    }

    async fn session_ended(&mut self, session: SessionId, ended: Result<Ended, JoinError>) {
        let entry = self.forget(session);
        let since = entry.as_ref().map(|(entry, _)| entry.since);
        let label = entry.map_or_else(String::new, |(_, label)| label);
        let is_failed = !matches!(ended, Ok(Ended { panic: None, .. }));
        match ended {
            Ok(Ended { panic: None, .. }) => {
                tracing::info!(session = label, id = %session, "session closed");
            }
            // What the panic said, the diary has as far as it may.
            Ok(Ended {
                panic: Some((_, files)),
                ..
            }) => {
                let count = files.len();
                let words = format!("failed; {count} buffers were rescued");
                tracing::error!(session = label, id = %session, "{words}");
            }
            Err(_) => tracing::error!(session = label, id = %session, "failed while stopping"),
        }
        // One that fails at once when it comes back would go on so for ever.
        let is_old = since.is_some_and(|since| since.after(FAILED_WAIT_MS) <= self.clock.now());
        if is_failed && is_old {
            let dir = self.config.paths.sessions().join(session.to_string());
            self.restore(vec![dir]).await;
        }
    }

    async fn answer(&mut self, asker: Asker, request: RequestId, ask: Ask) {
        let done = match ask {
            Ask::Sessions => {
                tokio::spawn(list_sessions(self.inputs(), asker, request));
                return;
            }
            Ask::Figures => {
                self.tell_figures(asker, request);
                return;
            }
            Ask::Tools | Ask::ToolLoads | Ask::ToolLog(_) | Ask::Tool(_) => {
                tokio::spawn(ask_tools(self.config.tools.clone(), asker, request, ask));
                return;
            }
            Ask::Status => Ok(Answer::Lines(self.status())),
            Ask::Registry => return self.register.follow(asker, request),
            Ask::Files(names) => {
                tokio::task::spawn_blocking(move || {
                    asker.reply(request, Ok(Answer::Lines(files::existing(names))));
                });
                return;
            }
            Ask::SessionNew(label) => match self.labelled(&label) {
                Some(_) => Err(ErrorMessage::new(
                    ErrorCode::Exists,
                    format!("session {label} already exists; `apex --session {label}` joins it"),
                )),
                None => self.make(label).map(|_| Answer::Done),
            },
            Ask::SessionRename { label, new_label } => self.rename(&label, new_label).await,
            Ask::SessionImport { path, label } => {
                self.import((asker, request), path, label);
                return;
            }
            Ask::SessionDelete(label) => match self.labelled(&label).map(|(id, _)| *id) {
                Some(id) => {
                    self.delete(id, (asker, request), Ok(Answer::Done));
                    return;
                }
                None => Err(no_session(&label)),
            },
        };
        asker.reply(request, done);
    }

    async fn rename(&mut self, label: &str, new_label: String) -> Result<Answer, ErrorMessage> {
        let Some(session) = self.register.registry().labelled(label) else {
            return Err(no_session(label));
        };
        self.check_free(&new_label)?;
        let entry = self.sessions.get(&session);
        let entry = entry.ok_or_else(|| no_session(label))?;
        self.register
            .rename(session, &new_label)
            .map_err(|error| ErrorMessage::new(ErrorCode::BadOp, error.to_string()))?;
        // A session that has ended is removed by its own report.
        drop(
            entry
                .inputs
                .send(SessionInput::Rename { label: new_label })
                .await,
        );
        Ok(Answer::Done)
    }

    /// Ends a session; its label is free at once, and who asked is told the answer when it has
    /// ended.
    fn delete(
        &mut self,
        id: SessionId,
        (asker, request): (Asker, RequestId),
        answer: Result<Answer, ErrorMessage>,
    ) {
        let Some((entry, label)) = self.forget(id) else {
            return asker.reply(request, answer);
        };
        tokio::spawn(async move {
            let words = format!("session {label} was deleted");
            let reason = ErrorMessage::new(ErrorCode::NotFound, words);
            let (reply, ended) = oneshot::channel();
            let input = SessionInput::End {
                reason,
                is_deleted: true,
                reply,
            };
            if entry.inputs.send(input).await.is_ok() {
                // An error here means that it ended by itself meanwhile.
                drop(ended.await);
            }
            asker.reply(request, answer);
        });
    }

    fn status(&self) -> Vec<String> {
        let seconds = self.clock.now().raw() / 1000;
        let mut lines = vec![
            format!("build {BUILD}"),
            format!("process {}", std::process::id()),
            format!("socket {}", self.config.paths.socket().display()),
            format!("home {}", files::name_of(&self.config.paths.home_dir)),
            format!("uptime {seconds} s"),
            format!("sessions {}", self.sessions.len()),
            format!("connections {}", self.connections.len()),
        ];
        lines.extend(self.desk.holders.as_ref().map(|_| "handover yes".into()));
        lines.extend(self.warnings().iter().map(|text| format!("warning {text}")));
        lines
    }

    /// Ends everything: sessions are kept, tools and commands stopped, peers told.
    async fn end(mut self) {
        let reason = ErrorMessage::daemon_stop(&format!(
            "the next one restores the sessions from {}",
            self.config.paths.sessions().display()
        ));
        let mut ends = JoinSet::new();
        for (session, entry) in self.sessions {
            let label = self.register.label(session);
            let (reply, ended) = oneshot::channel();
            let input = SessionInput::End {
                reason: reason.clone(),
                is_deleted: false,
                reply,
            };
            ends.spawn(async move {
                let sent = entry.inputs.send(input).await.is_ok();
                let files = if sent {
                    ended.await.unwrap_or_default()
                } else {
                    Vec::new()
                };
                (label, files)
            });
        }
        let wait = Duration::from_millis(END_WAIT_MS);
        let ending = async {
            while let Some(ended) = ends.join_next().await {
                if let Ok((label, files)) = ended
                    && !files.is_empty()
                {
                    let count = files.len();
                    tracing::warn!(
                        session = label,
                        "not journaled; {count} buffers were rescued"
                    );
                }
            }
            let (reply, stopped) = oneshot::channel();
            self.config.tools.send(ToolHostMessage::Shutdown { reply });
            // Without a tool host there is nobody to answer.
            drop(stopped.await);
            while self.session_tasks.join_next().await.is_some() {}
            // Sessions that could not be restored may have terminals too.
            if let Some(holders) = self
                .desk
                .holders
                .as_ref()
                .filter(|it| !it.is_handing_over())
            {
                holders.close(None).await;
            }
        };
        if tokio::time::timeout(wait, ending).await.is_err() {
            tracing::error!("shutdown did not finish within {END_WAIT_MS} ms");
        }
        self.listener.close();
        // Those that never joined wait for nothing any more; those that did are writing last words.
        let leaving = async { while self.connections.join_next().await.is_some() {} };
        drop(tokio::time::timeout(Duration::from_millis(LAST_WORDS_MS), leaving).await);
    }
}

/// How old a session must be to be brought back when it failed, in milliseconds.
const FAILED_WAIT_MS: u64 = 10_000;

/// How long peers have to take their last words when the daemon ends, in milliseconds.
const LAST_WORDS_MS: u64 = 500;

fn no_session(name: &str) -> ErrorMessage {
    let words = format!("no session {name}; apex ls lists them, apex new {name} creates it");
    ErrorMessage::new(ErrorCode::NotFound, words)
}

fn check_label(label: &str) -> Result<(), ErrorMessage> {
    let is_good = !label.is_empty()
        && label.len() <= limits::NAME_LEN_MAX
        && !label.chars().any(char::is_control);
    if is_good {
        return Ok(());
    }
    let words = "invalid session label: use one non-empty line of text";
    Err(ErrorMessage::new(ErrorCode::BadOp, words))
}

/// Asks sessions the same, and returns the answers that come in time, in no order.
async fn ask_all<T: Send + 'static>(
    sessions: Vec<mpsc::Sender<SessionInput>>,
    question: fn(oneshot::Sender<T>) -> SessionInput,
) -> Vec<T> {
    let mut asks = JoinSet::new();
    for inputs in sessions {
        let asking = async move {
            let (reply, answer) = oneshot::channel();
            inputs.send(question(reply)).await.ok()?;
            answer.await.ok()
        };
        asks.spawn(tokio::time::timeout(
            Duration::from_millis(INFO_WAIT_MS),
            asking,
        ));
    }
    let mut answers = Vec::new();
    while let Some(answer) = asks.join_next().await {
        answers.extend(answer.ok().and_then(Result::ok).flatten());
    }
    answers
}

/// Asks all sessions what they are, and sends the list, in order of label.
async fn list_sessions(
    sessions: Vec<mpsc::Sender<SessionInput>>,
    asker: Asker,
    request: RequestId,
) {
    let mut infos = ask_all(sessions, |reply| SessionInput::Info { reply }).await;
    infos.sort_by(|a, b| a.label.cmp(&b.label));
    asker.reply(request, Ok(Answer::Sessions(infos)));
}

async fn ask_tools(tools: ToolHandle, asker: Asker, request: RequestId, ask: Ask) {
    let (reply, answer) = oneshot::channel();
    let answer = match ask {
        Ask::ToolLog(tool) => {
            let (reply, lines) = oneshot::channel();
            tools.send(ToolHostMessage::Log { tool, reply });
            lines
                .await
                .unwrap_or_else(|_| Err(no_tools()))
                .map(Answer::Lines)
        }
        Ask::Tool(order) => {
            tools.send(ToolHostMessage::Order { order, reply });
            answer.await.unwrap_or_else(|_| Err(no_tools()))
        }
        Ask::ToolLoads => Ok(Answer::ToolLoads(tools.loads().await)),
        Ask::Tools
        | Ask::Sessions
        | Ask::Status
        | Ask::Registry
        | Ask::Figures
        | Ask::Files(_)
        | Ask::SessionNew(_)
        | Ask::SessionRename { .. }
        | Ask::SessionImport { .. }
        | Ask::SessionDelete(_) => Ok(Answer::Tools(tools.list().await)),
    };
    asker.reply(request, answer);
}

fn no_tools() -> ErrorMessage {
    ErrorMessage::new(
        ErrorCode::NotFound,
        "no tools are running; start apexd without --no-tools",
    )
}

#[cfg(test)]
mod tests;
