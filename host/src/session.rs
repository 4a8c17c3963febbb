//! A session: the one task that owns its authority and everything the daemon keeps for it.
//!
//! The task takes inputs one by one and never waits in between: files, commands and long answers
//! are tasks of their own that report back. A panic is caught here: the session ends, its texts are
//! rescued, and no other session notices.

mod agent;
mod background;
mod build;
mod channel;
mod decisions;
mod decorations;
mod delivery;
mod diverged;
mod exec;
mod export;
mod extension;
mod feed;
mod figures;
mod file_errors;
mod get;
mod grants;
mod history;
mod hosting;
mod keeping;
mod listing;
mod lookup;
mod merge;
mod merge_mark;
mod open;
mod plumbing;
mod preview;
mod private;
mod put;
mod query;
mod read;
mod relay;
mod rescue;
mod run;
mod services;
mod shell;
mod shutdown;
mod terminals;

use std::collections::{BTreeMap, BTreeSet};
use std::panic::AssertUnwindSafe;
use std::path::{Path, PathBuf};

use apex_core::ids::{
    BufferId, ConnectionId, Incarnation, Millis, ProposalId, RequestId, SERVER, Secret, SessionId,
};
use apex_core::limits;
use apex_core::model::entry::{ApplyLimits, MetaOp};
use apex_core::protocol::v2::{Answer, ClientMessage, ErrorMessage};
use apex_core::replica::authority::{self, Authority, Genesis, Output, RecoverError};
use tokio::sync::{mpsc, oneshot};
use tokio::task::JoinHandle;

use self::decisions::OnDecided;
use self::feed::Feed;
use self::keeping::Keeping;
use crate::clock::Clock;
use crate::config;
use crate::desk::{Desk, SessionDoor};
use crate::environment::Environments;
use crate::extensions::SessionRequest;
use crate::seam::{
    Asker, Peer, SESSION_QUEUE_COUNT_MAX, SessionInput, SessionLink, TaskReport, ToolHandle,
};
use crate::storage::files::known::KnownFiles;
use crate::storage::files::{self, Found};
use crate::storage::journal;
use crate::storage::journal::Progress;

/// What a session is made with.
#[derive(Clone, Debug)]
pub struct SessionConfig {
    /// Its label.
    pub label: String,
    /// The directory of its first window.
    pub directory: String,
    /// The user's settings file.
    pub settings_path: PathBuf,
    /// Where its texts go when it ends and is not kept: the first that has room.
    pub rescue_dirs: [PathBuf; 2],
    /// Where commands find filters.
    pub filters_dir: PathBuf,
    /// Where it is kept what a replica that went wrong computed.
    pub diverged_dir: PathBuf,
    /// Where the journals of sessions are.
    pub journals_dir: PathBuf,
    /// What it tells its user first.
    pub notices: Vec<String>,
    /// The daemon's clock.
    pub clock: Clock,
    /// The way to the daemon.
    pub desk: Desk,
    /// The way to the tool host.
    pub tools: ToolHandle,
}

/// How a session ended.
#[derive(Debug)]
pub struct Ended {
    /// Which.
    pub session: SessionId,
    /// What its panic said, if it had one, and where its texts are.
    pub panic: Option<(String, Vec<PathBuf>)>,
}

/// A peer of the session.
#[derive(Debug)]
struct PeerState {
    asker: Asker,
    /// What its Hello asked for.
    is_follower: bool,
    /// Whether it has its snapshot, so that entries make sense to it.
    is_welcomed: bool,
}

/// Why the task stops.
struct Stop {
    reason: ErrorMessage,
    is_deleted: bool,
    reply: Option<oneshot::Sender<Vec<PathBuf>>>,
    panic: Option<String>,
}

/// What wakes the task.
enum Wake {
    Input(SessionInput),
    Extension(SessionRequest),
    Decorations(crate::decorations::Update),
    Background(background::Continuation),
    Deadline,
    FeedRoom,
    FeedWish,
    Grants,
    Kept(Progress),
}

/// The task's own data.
pub(crate) struct Session {
    authority: Authority,
    keeping: Keeping,
    config: SessionConfig,
    /// For tasks that report back.
    inputs: mpsc::Sender<SessionInput>,
    extensions: mpsc::UnboundedReceiver<SessionRequest>,
    background: background::Background,
    peers: BTreeMap<ConnectionId, PeerState>,
    questions: query::Questions,
    decisions: BTreeMap<ProposalId, OnDecided>,
    feed: Feed,
    decorations: decorations::Decorations,
    /// What is known of the file of each buffer, and of which file.
    known: KnownFiles,
    /// Buffers whose file could not be read to its end.
    incomplete: BTreeSet<BufferId>,
    opens: open::Opens,
    puts: put::Puts,
    file_errors: file_errors::FileErrors,
    gets: get::Gets,
    authors: history::Authors,
    listings: listing::Listings,
    commands: run::Commands,
    environments: Environments,
    terminals: terminals::Terminals,
    relay: relay::Relay,
    services: services::Services,
    executor: exec::Executor,
    out: Vec<Output>,
    /// When somebody last said something, or a task reported.
    heard_at: Millis,
    /// The last step took as much as one may.
    is_full: bool,
    /// Somebody was told something since the task last let others run.
    has_told: bool,
}

impl SessionConfig {
    /// Returns where the journal of a session is.
    #[must_use]
    pub fn journal_dir(&self, session: SessionId) -> PathBuf {
        self.journals_dir.join(session.to_string())
    }

    fn runtime_dir(&self) -> &Path {
        self.filters_dir.parent().unwrap_or(&self.filters_dir)
    }
}

/// How a session begins.
enum Begin {
    /// Nothing is there yet.
    New,
    /// It was kept: the number of the next file of its journal.
    Kept(u64),
    /// It is a copy of one that was kept elsewhere, under the label that it is started with.
    Copy,
}

/// Starts the task of a new session.
#[must_use]
pub fn start(config: SessionConfig) -> Started {
    let genesis = Genesis {
        session: SessionId(uuid::Uuid::new_v4()),
        incarnation: Incarnation(uuid::Uuid::new_v4()),
        label: config.label.clone(),
        limits: ApplyLimits {
            undo_len: limits::UNDO_LEN_DEFAULT,
            annotation_count: limits::ANNOTATION_COUNT_MAX as u64,
            scrollback_count: limits::SCROLLBACK_COUNT_DEFAULT,
        },
    };
    Session::start(Authority::new(genesis), config, Begin::New)
}

/// A session's way in, and its task.
pub type Started = (SessionDoor, JoinHandle<Ended>);

/// Starts the task of a session that was kept; returns its label too. Costs a replay of what its
/// journal has behind its last checkpoint.
///
/// # Errors
/// What was kept is no session.
pub fn start_kept(
    config: SessionConfig,
    found: journal::Found,
) -> Result<(String, Started), RecoverError> {
    let incarnation = Incarnation(uuid::Uuid::new_v4());
    let authority = Authority::recover(found.kept, incarnation, config.clock.now())?;
    Ok(start_restored(authority, config, found.number))
}

/// Starts a restored session, whose journal continues with file `number`. Also returns its label.
pub(crate) fn start_restored(
    authority: Authority,
    mut config: SessionConfig,
    number: u64,
) -> (String, Started) {
    let label = authority.node().state().meta().label.clone();
    config.label.clone_from(&label);
    let rescued = rescue::found(&config.rescue_dirs, &label);
    config.notices.extend(rescued);
    let started = Session::start(authority, config, Begin::Kept(number));
    (label, started)
}

/// Starts the task of a copy of a session, under the label in `config`.
#[must_use]
pub fn start_copy(authority: Authority, config: SessionConfig) -> Started {
    Session::start(authority, config, Begin::Copy)
}

impl Session {
    fn start(authority: Authority, config: SessionConfig, begin: Begin) -> Started {
        let (inputs, receiver) = mpsc::channel(SESSION_QUEUE_COUNT_MAX);
        let session = authority.session();
        let mut link = SessionLink::new(
            inputs.clone(),
            config.tools.sender(),
            config.desk.connections.clone(),
        );
        let background = background::Background::new();
        services::connect(&mut link.0, &background);
        let known = link.0.known.clone();
        let (registry, is_new) = (&config.desk.environments, matches!(begin, Begin::New));
        let environments = registry.open(session, config.runtime_dir(), is_new);
        link.0.environments = environments.clone();
        let feed = Feed::new(session, config.tools.clone(), link);
        let door = SessionDoor {
            session,
            inputs: inputs.clone(),
        };
        let state = Self {
            authors: history::Authors::new(authority.node().state()),
            authority,
            keeping: Keeping::default(),
            extensions: config.desk.extensions.open(session),
            config,
            inputs,
            background,
            peers: BTreeMap::new(),
            questions: query::Questions::default(),
            decisions: BTreeMap::new(),
            decorations: decorations::Decorations::new(feed.channel().clone()),
            feed,
            known,
            incomplete: BTreeSet::new(),
            opens: open::Opens::default(),
            puts: put::Puts::default(),
            file_errors: file_errors::FileErrors::default(),
            gets: get::Gets::default(),
            listings: listing::Listings::new(),
            commands: run::Commands::default(),
            environments,
            terminals: terminals::Terminals::default(),
            relay: relay::Relay::default(),
            services: services::Services::default(),
            executor: exec::Executor::default(),
            out: Vec::new(),
            heard_at: Millis::default(),
            is_full: false,
            has_told: false,
        };
        (door, tokio::spawn(state.run(receiver, begin)))
    }

    /// Prepares the state, starts the journal and announces the session to the tool host.
    async fn begin(&mut self, begin: Begin) {
        let is_new = matches!(begin, Begin::New);
        let number = match begin {
            Begin::New => {
                self.lay_out().await;
                1
            }
            Begin::Kept(number) => {
                terminals::handover::adopt(self).await;
                self.find_incomplete();
                self.tell_found();
                self.clean_up_puts();
                number
            }
            Begin::Copy => {
                self.append_meta(MetaOp::Label(self.config.label.clone()));
                self.tell_found();
                self.settle();
                // Nobody follows yet.
                self.out.clear();
                self.find_incomplete();
                1
            }
        };
        self.begin_journal(number, is_new);
        self.feed.announce();
    }

    async fn run(mut self, mut inputs: mpsc::Receiver<SessionInput>, begin: Begin) -> Ended {
        self.begin(begin).await;
        let far = self.config.clock.instant_of(Millis::new(u64::MAX));
        let timer = tokio::time::sleep_until(far);
        tokio::pin!(timer);
        loop {
            if inputs.is_empty() && std::mem::take(&mut self.has_told) {
                // What was said and published goes out first.
                tokio::task::yield_now().await;
            }
            self.keep_due();
            if self.keeping.is_lingering() && inputs.is_empty() {
                self.keeping.linger(&self.config.clock, &inputs);
            }
            let deadline = self.next_deadline();
            let deadline = deadline.map(|at| self.config.clock.instant_of(at));
            // A deadline that moves away with each key leaves the timer, which is early then: to
            // set it wakes the thread that waits for the system.
            if let Some(deadline) = deadline.filter(|at| *at < timer.deadline()) {
                timer.as_mut().reset(deadline);
            }
            let wake = tokio::select! {
                input = inputs.recv() => Wake::Input(
                    input.expect("the session holds a sender of its own queue"),
                ),
                () = &mut timer => {
                    timer.as_mut().reset(far);
                    Wake::Deadline
                }
                Some(request) = self.extensions.recv() => Wake::Extension(request),
                Some(then) = self.background.next() => Wake::Background(then),
                update = self.decorations.exchange.next() => Wake::Decorations(update),
                wake = self.feed.wake() => wake,
                progress = self.keeping.progress() => Wake::Kept(progress),
            };
            let stepped =
                std::panic::catch_unwind(AssertUnwindSafe(|| self.step(wake, &mut inputs)));
            let stop = match stepped {
                Ok(None) => {
                    if std::mem::take(&mut self.is_full) {
                        // What was said is written before more is taken.
                        tokio::task::yield_now().await;
                    }
                    continue;
                }
                Ok(Some(stop)) => stop,
                Err(panic) => self.stop_of(panic.as_ref()),
            };
            terminals::handover::stop(&mut self, &stop, &mut inputs).await;
            return self.end(stop).await;
        }
    }

    /// Makes the first layout and tells the tool host of the session.
    async fn lay_out(&mut self) {
        let directory = self.config.directory.clone();
        let settings_path = self.config.settings_path.clone();
        let path = files::path_of(&directory);
        let reading = move || (files::find(&path), config::read_settings(&settings_path));
        let read = tokio::task::spawn_blocking(reading).await;
        let (found, settings) = read.expect("reading a directory and a file does not panic");
        let mut notices = std::mem::take(&mut self.config.notices);
        let listing = match found {
            Ok(Found::Directory(listing)) => listing,
            Ok(Found::File(_) | Found::New) => {
                notices.push(format!("{directory} is not a directory"));
                String::new()
            }
            Err(error) => {
                notices.push(error.to_string());
                String::new()
            }
        };
        let slash = if directory.ends_with('/') { "" } else { "/" };
        let first = open::cut(&listing, limits::PIECE_LEN_MAX);
        let name = format!("{directory}{slash}");
        let node = self.authority.node_mut();
        let created = node.init_session(&name, first);
        if let Err(error) = created.and_then(|_| node.set_user_directory(&name)) {
            let session = &self.config.label;
            tracing::error!(session, "cannot create the initial layout: {error}");
        }
        match settings {
            Ok(settings) => {
                for (key, value) in settings {
                    self.append_meta(MetaOp::Setting {
                        key,
                        value: Some(value),
                    });
                }
            }
            Err(error) => notices.push(format!("ignoring the settings file: {error}")),
        }
        for text in notices {
            self.notify(2, text);
        }
        self.settle();
        // Nobody follows yet: the first snapshot will hold all of it.
        self.out.clear();
    }

    /// Tells the user what was found beside the session, unless that is told already.
    fn tell_found(&mut self) {
        for text in std::mem::take(&mut self.config.notices) {
            let mut told = self.authority.node().state().meta().notices.values();
            if told.all(|notice| notice.text != text) {
                self.notify(2, text);
            }
        }
    }

    /// Tells the user something.
    fn notify(&mut self, level: u8, text: String) {
        let notice = self.authority.node_mut().new_notice();
        self.append_meta(MetaOp::Notify {
            notice,
            owner: SERVER,
            level,
            text,
        });
    }

    fn append_meta(&mut self, op: MetaOp) {
        if let Err(error) = self.authority.node_mut().append_meta(op) {
            let session = &self.config.label;
            tracing::error!(session, "the metalog refused an entry: {error}");
        }
    }

    fn now(&self) -> Millis {
        self.config.clock.now()
    }

    fn next_deadline(&self) -> Option<Millis> {
        let deadlines = [
            self.authority.next_deadline(),
            self.questions.next_deadline(),
            self.puts.next_deadline(),
            self.executor.next_deadline(self.now()),
            self.keeping.next_deadline(),
        ];
        deadlines.into_iter().flatten().min()
    }

    /// Takes what woke the task and what has come since, and carries out what follows from all of
    /// it together: what waits anyway is published, sent and written in one go, and nothing waits.
    fn step(&mut self, wake: Wake, inputs: &mut mpsc::Receiver<SessionInput>) -> Option<Stop> {
        let mut next = self.handle_wake(wake);
        let mut count = 0;
        while let Some(input) = next.take() {
            self.note_input(&input);
            let may_go_on = if let SessionInput::Messages { messages, .. } = &input {
                count += messages.len();
                count < STEP_MESSAGE_COUNT_MAX
            } else {
                // What came before it is carried out before it; what comes behind it is a step of
                // its own.
                self.carry_out();
                false
            };
            if let Some(stop) = self.take(input) {
                return Some(stop);
            }
            if may_go_on {
                next = inputs.try_recv().ok();
            }
        }
        self.carry_out();
        self.is_full = count >= STEP_MESSAGE_COUNT_MAX;
        None
    }

    /// Handles the event that woke the task, or returns it if it is an input.
    fn handle_wake(&mut self, wake: Wake) -> Option<SessionInput> {
        if !matches!(wake, Wake::Input(_)) {
            self.keeping.hasten();
        }
        if matches!(wake, Wake::FeedRoom | Wake::FeedWish) {
            // An unpublished entry would reach the tool host twice: in its snapshot, and later.
            self.settle();
            self.deliver();
        }
        match wake {
            Wake::Input(input) => return Some(input),
            Wake::Extension(request) => {
                self.take_extension(request);
            }
            Wake::Decorations(update) => {
                self.decorations.apply(self.authority.node(), update);
            }
            Wake::Background(then) => {
                self.heard_at = self.now();
                then(self);
            }
            Wake::Deadline => {
                let now = self.now();
                self.authority.tick(now, &mut self.out);
                self.questions.end_late(now);
                self.end_late_puts(now);
                self.retry_journal(now);
            }
            Wake::Kept(progress) => {
                self.kept(&progress);
            }
            Wake::FeedRoom => {
                self.feed.open(&self.authority);
            }
            Wake::FeedWish => {
                self.feed.serve(&self.authority);
            }
            Wake::Grants => {
                self.tell_grants();
            }
        }
        None
    }

    /// Carries out what the inputs up to now led to.
    fn carry_out(&mut self) {
        self.environments.set_leader(self.leading_peer());
        self.end_unseen_terminals();
        self.deliver();
        exec::advance(self);
        self.deliver();
        self.start_puts();
        services::advance(self);
        self.deliver();
        for (asker, error) in self.file_errors.take_replies() {
            self.answer(asker, Err(error));
            self.deliver();
        }
    }

    fn take(&mut self, input: SessionInput) -> Option<Stop> {
        let input = self.put_off(input)?;
        let now = self.now();
        match input {
            SessionInput::Connect { connection, peer } => self.connect(connection, peer),
            SessionInput::Messages {
                connection,
                messages,
            } => {
                self.heard_at = now;
                for message in messages {
                    self.take_message(connection, message);
                }
            }
            SessionInput::Disconnect { connection } => {
                self.authority.disconnect(now, connection, &mut self.out);
                self.peers.remove(&connection);
                self.file_errors.unsubscribe(connection);
                self.environments.detach(connection);
            }
            SessionInput::Room { connection } => {
                self.authority.resync(now, connection, &mut self.out);
            }
            SessionInput::Query {
                asker,
                request,
                query,
            } => self.query(asker, request, query),
            // Who asked may have gone.
            SessionInput::Info { reply } => drop(reply.send(self.authority.info())),
            SessionInput::Kept { reply } => drop(reply.send(())),
            SessionInput::Figures { reply } => drop(reply.send(self.figures())),
            SessionInput::Quiet { reply } => {
                let is_busy = self.commands.count() + self.terminals.count() > 0
                    || !private::unsaved(self.authority.node().state()).is_empty();
                let _ = reply.send(if is_busy { now } else { self.heard_at });
            }
            SessionInput::Rename { label } => {
                self.config.label.clone_from(&label);
                self.append_meta(MetaOp::Label(label));
                self.authority.settle(now, &mut self.out);
            }
            SessionInput::End {
                reason,
                is_deleted,
                reply,
            } => {
                return Some(Stop {
                    reason,
                    is_deleted,
                    reply: Some(reply),
                    panic: None,
                });
            }
            SessionInput::Task(report) => {
                self.heard_at = now;
                self.take_report(report);
            }
        }
        None
    }

    fn connect(&mut self, connection: ConnectionId, peer: Peer) {
        self.refresh_warnings();
        plumbing::refresh(self);
        if let Peer::Socket(outlet) = &peer {
            self.authority
                .set_features(connection, outlet.peer_features());
        }
        let asker = Asker {
            session: self.authority.session(),
            connection,
            peer,
        };
        let state = PeerState {
            asker,
            is_follower: false,
            is_welcomed: false,
        };
        self.peers.insert(connection, state);
    }

    fn take_message(&mut self, connection: ConnectionId, message: ClientMessage) {
        // A put takes the text of a version while it is the newest one.
        let is_batched = merge::is_batched(&message) && !self.puts.is_waiting();
        if !is_batched {
            self.carry_out();
        }
        let before = self.out.len();
        self.hear(connection, message);
        if !is_batched || self.out[before..].iter().any(merge::is_wall) {
            self.carry_out();
        }
    }

    fn hear(&mut self, connection: ConnectionId, message: ClientMessage) {
        let Some(peer) = self.peers.get_mut(&connection) else {
            // It was closed; what it said on the way is void.
            return;
        };
        let mut secret = Secret(uuid::Uuid::nil());
        match message {
            ClientMessage::Hello(ref hello) if !peer.is_welcomed => {
                peer.is_follower = hello.is_follower;
                secret = Secret(uuid::Uuid::new_v4());
                // Hosted tools never resume, and an old attachment's words would linger in tags.
                if matches!(peer.asker.peer, Peer::Tool(_)) {
                    let now = self.now();
                    self.executor.add_hosted_tool(&hello.name, connection);
                    self.authority
                        .detach_former_tool(now, &hello.name, &mut self.out);
                    self.carry_out();
                }
            }
            ClientMessage::Query { request, query, .. } => {
                let asker = peer.asker.clone();
                return self.query(asker, request, query);
            }
            _ => {}
        }
        if exec::intercept(self, connection, &message) {
            return;
        }
        let now = self.now();
        self.authority
            .receive(now, (connection, secret), message, &mut self.out);
    }

    fn take_report(&mut self, report: TaskReport) {
        match report {
            TaskReport::Load { buffer, step } => self.load(buffer, step),
            // Nothing sends these: they remain for compatibility, and `background` does their job.
            TaskReport::Found { .. } | TaskReport::Put { .. } | TaskReport::Get { .. } => {}
            TaskReport::Process {
                process,
                event,
                permit,
            } => {
                self.process_event(process, event, permit);
            }
            TaskReport::Terminal {
                term,
                event,
                permit,
            } => self.terminal_event(term, event, permit),
        }
    }

    /// Answers whoever asked. What SERVER asked for itself and could not have is told in the
    /// error window by whoever calls this.
    fn answer(&mut self, asker: authority::Asker, answer: Result<Answer, ErrorMessage>) {
        if let Some(connection) = asker.connection {
            self.authority
                .reply(connection, asker.request, answer, &mut self.out);
        }
    }
}

/// Messages after which a step takes no further input.
const STEP_MESSAGE_COUNT_MAX: usize = 256;

/// The request that wants no answer.
const NO_REQUEST: RequestId = RequestId::new(0);
