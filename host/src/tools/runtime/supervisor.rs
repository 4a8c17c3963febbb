//! The tool host's own task: sessions come and go, files come and go, users order.
//!
//! It never waits for a tool or for a session: what may take time is done by tasks that report
//! back. So whatever one tool does, the replicas follow and every question is answered. It runs
//! where the sessions run; guests are compiled and run on threads of their own.

mod compile_queue;
mod orders;
mod versions;

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use apex_core::ids::{ConnectionId, RequestId, SessionId};
use apex_core::protocol::v2::{ClientMessage, ErrorMessage, ServerMessage, ToolLoad};
use tokio::runtime::{Handle, Runtime, RuntimeFlavor};
use tokio::sync::{mpsc, oneshot, watch};
use tokio::task::block_in_place;
use tokio::time::Instant;

use super::actor::{self, Mail, Part, Registry};
use super::filter::Scripts;
use super::loader::{LoadError, Loaded, Loader};
use super::replica::{Backlog, Replica};
use super::slot::{Seat, SeatTask, Slot};
use super::starting::Starts;
use super::status::{Doing, Status};
use crate::seam::{
    Grants, SessionLink, SessionOpened, SessionRecords, SessionSnapshot, ToolConfig, ToolHandle,
    ToolHostMessage,
};
use crate::tools::limits;
use crate::tools::packages::watch::watch as watch_dirs;
use crate::trust::TrustStore;

/// Threads that run guests: a busy one leaves another.
const WORKER_COUNT: usize = 2;
/// Most messages that are taken in one go.
const INBOX_COUNT_MAX: usize = 256;
/// How long tools have to leave when the daemon ends, in milliseconds.
const SHUTDOWN_MS: u64 = 1_000;

/// The tool host, before it is started.
#[derive(Clone, Copy, Debug)]
pub struct ToolHost;

impl ToolHost {
    /// Starts the tool host. Guests run on threads of their own. Where those cannot be had there
    /// are no tools, and the handle answers as it does when the tool host has ended. What the tool
    /// host itself does is a task of the caller's runtime, where sessions run too: records and
    /// outcomes come to a tool over one change of threads, not two.
    ///
    /// # Panics
    /// Outside a runtime.
    #[must_use]
    pub fn start(config: ToolConfig) -> ToolHandle {
        let (handle, messages) = ToolHandle::new();
        let (grants, keys) = (handle.grants().clone(), handle.keys.clone());
        let trust = TrustStore::beside(&config.grants_path, handle.trust_changes.clone());
        tokio::spawn(async move {
            // Nobody waits for its threads. Without them the receiver is dropped, which is how an
            // ended host looks.
            if let Ok(Ok(workers)) = tokio::task::spawn_blocking(Workers::start).await {
                supervise(config, messages, workers, grants, keys, trust).await;
            }
        });
        handle
    }
}

/// The threads that run guests and compile them.
struct Workers {
    handle: Handle,
    runtime: Option<Runtime>,
}

impl Workers {
    fn start() -> std::io::Result<Self> {
        let runtime = tokio::runtime::Builder::new_multi_thread()
            .worker_threads(WORKER_COUNT)
            .thread_name("apex-tool")
            .enable_all()
            .build()?;
        Ok(Self {
            handle: runtime.handle().clone(),
            runtime: Some(runtime),
        })
    }
}

impl Drop for Workers {
    fn drop(&mut self) {
        // A compilation cannot be interrupted; it is not waited for.
        if let Some(runtime) = self.runtime.take() {
            runtime.shutdown_background();
        }
    }
}

/// A session as the tool host knows it.
struct Session {
    link: SessionLink,
    /// The newest wish for a snapshot of it.
    wish: u64,
    /// Entries that replicas of it have applied.
    count: u64,
    following: Following,
}

/// How the tool host follows a session. Only with tools in it: a replica is a second copy of every
/// text.
enum Following {
    /// It has no tool there.
    Not,
    /// A snapshot is on its way.
    Wished,
    /// It follows.
    Replica(Box<Replica>),
    /// An entry did not apply to the replica. A tool that is seated begins it anew.
    Broken,
}

impl Session {
    /// Asks for a fresh snapshot.
    fn wish(&mut self) {
        self.wish += 1;
        self.following = Following::Wished;
        self.link.wish(Some(self.wish));
    }
}

/// What came in one go and is not told yet.
#[derive(Default)]
struct Came {
    /// Of one session.
    records: Vec<SessionRecords>,
    mails: Vec<(ConnectionId, Vec<Mail>)>,
}

impl Came {
    fn session(&self) -> Option<SessionId> {
        self.records.first().map(|records| records.session)
    }

    fn mail(&mut self, connection: ConnectionId, mail: Mail) {
        match self.mails.last_mut() {
            Some((to, mails)) if *to == connection => mails.push(mail),
            _ => self.mails.push((connection, vec![mail])),
        }
    }

    fn count(&self) -> usize {
        self.records.iter().map(|some| some.records.len()).sum()
    }
}

/// Returns the seats in a session whose tool is there.
fn seats_in(
    slots: &BTreeMap<PathBuf, Slot>,
    session: SessionId,
) -> impl Iterator<Item = (&Slot, &Seat)> {
    slots.values().filter_map(move |slot| {
        let seat = slot.running.as_ref()?.seats.get(&session)?;
        (!seat.backlog.is_closed()).then_some((slot, seat))
    })
}

/// A compilation that has ended.
struct LoadEnd {
    path: PathBuf,
    generation: u64,
    result: Result<Arc<Loaded>, LoadError>,
}

struct Supervisor {
    config: ToolConfig,
    workers: Workers,
    loader: Result<Arc<Loader>, String>,
    loads: mpsc::UnboundedSender<LoadEnd>,
    /// Told by an actor that ends, of which session it was; none when a trial is over.
    ends: mpsc::UnboundedSender<Option<SessionId>>,
    slots: BTreeMap<PathBuf, Slot>,
    sessions: BTreeMap<SessionId, Session>,
    registry: Registry,
    /// By which commands find filters.
    scripts: Scripts,
    /// Which tools are starting.
    starts: Starts,
    compiles: compile_queue::CompileQueue,
    /// Where sessions read what tools ask for.
    grants: watch::Sender<Grants>,
    keys: watch::Sender<BTreeMap<String, String>>,
    trust: TrustStore,
    /// Asks for a look at the directories.
    asked: watch::Sender<u64>,
    /// Questions that wait for that look, and until when at most.
    waiting: Vec<(u64, Instant, ToolHostMessage)>,
}

/// Runs the tool host until it is shut down or nobody is left to speak to it.
async fn supervise(
    config: ToolConfig,
    mut messages: mpsc::UnboundedReceiver<ToolHostMessage>,
    workers: Workers,
    grants: watch::Sender<Grants>,
    keys: watch::Sender<BTreeMap<String, String>>,
    trust: TrustStore,
) {
    let (sightings_sender, mut sightings) = mpsc::unbounded_channel();
    let (loads, mut load_ends) = mpsc::unbounded_channel();
    let (ends, mut actor_ends) = mpsc::unbounded_channel();
    let (asked, asked_receiver) = watch::channel(0);
    let dirs = config.plugin_dirs.clone();
    let watching = watch_dirs(dirs, asked_receiver, sightings_sender);
    let (loader, scripts, starts) = at_leisure(|| {
        make_user_dirs(&config);
        (
            Loader::new(&config.cache_dir),
            Scripts::new(&config.filters_dir),
            Starts::new(&config.starts_dir),
        )
    });
    workers.handle.spawn(watching);
    let mut supervisor = Supervisor {
        config,
        workers,
        loader: loader.map(Arc::new).map_err(|error| error.to_string()),
        loads,
        ends,
        slots: BTreeMap::new(),
        sessions: BTreeMap::new(),
        registry: Registry::default(),
        scripts,
        starts,
        compiles: compile_queue::CompileQueue::default(),
        grants,
        keys,
        trust,
        asked,
        waiting: Vec::new(),
    };
    let mut inbox = Vec::new();
    loop {
        let deadline = supervisor.waiting.iter().map(|(_, at, _)| *at).min();
        tokio::select! {
            count = messages.recv_many(&mut inbox, INBOX_COUNT_MAX) => {
                let reply = supervisor.take_all(inbox.drain(..));
                if count == 0 || reply.is_some() {
                    supervisor.shut_down().await;
                    // Whoever asked may have stopped waiting.
                    reply.map(|reply| reply.send(()));
                    return;
                }
            }
            Some(end) = actor_ends.recv() => match end {
                Some(session) => {
                    supervisor.roll_back();
                    supervisor.unfollow(session);
                }
                None => supervisor.end_trials(),
            },
            Some(sighting) = sightings.recv() => at_leisure(|| supervisor.see(sighting)),
            Some(end) = load_ends.recv() => at_leisure(|| supervisor.loaded(end)),
            () = until(deadline) => at_leisure(|| supervisor.answer_waiting(u64::MAX)),
        }
    }
}

async fn until(deadline: Option<Instant>) {
    match deadline {
        Some(deadline) => tokio::time::sleep_until(deadline).await,
        None => std::future::pending().await,
    }
}

/// Does what may wait for a disk, where that keeps no session waiting.
fn at_leisure<T>(work: impl FnOnce() -> T) -> T {
    match Handle::current().runtime_flavor() {
        RuntimeFlavor::MultiThread => block_in_place(work),
        // There is no other thread to go on meanwhile.
        _ => work(),
    }
}

/// Makes the user's plugin directory, so that there is a place to drop a tool; no other.
fn make_user_dirs(config: &ToolConfig) {
    let Some(own) = config.data_dir.parent() else {
        return;
    };
    for dir in config.plugin_dirs.iter().filter(|dir| dir.starts_with(own)) {
        // Where it cannot be made there is nothing to watch either, and tools lie elsewhere.
        drop(apex_sys::private::create_dir(dir));
    }
}

impl Supervisor {
    /// Takes messages in order, but records of one session together, and mail behind the records
    /// that came with it. Returns whom to tell when the tool host has ended, if it is to.
    fn take_all(
        &mut self,
        messages: impl Iterator<Item = ToolHostMessage>,
    ) -> Option<oneshot::Sender<()>> {
        let mut came = Came::default();
        for message in messages {
            match message {
                ToolHostMessage::Records(records) => {
                    // Tools work on one batch while the next one is replayed.
                    let is_full = came.count() >= limits::BATCH_COUNT_MAX / 2;
                    if is_full || came.session() != Some(records.session) {
                        self.tell(std::mem::take(&mut came));
                    }
                    came.records.push(records);
                }
                ToolHostMessage::FromDaemon {
                    session,
                    connection,
                    message: ServerMessage::HashQuery(request),
                } => {
                    self.tell(std::mem::take(&mut came));
                    self.tell_hashes(session, connection, request);
                }
                ToolHostMessage::FromDaemon {
                    connection,
                    message,
                    ..
                } => came.mail(connection, Mail::Message(message)),
                ToolHostMessage::ConnectionClosed {
                    connection, reason, ..
                } => came.mail(connection, Mail::Closed(reason.message)),
                ToolHostMessage::Shutdown { reply } => {
                    self.tell(came);
                    return Some(reply);
                }
                other => {
                    self.tell(std::mem::take(&mut came));
                    self.take(other);
                }
            }
        }
        self.tell(came);
        None
    }

    fn take(&mut self, message: ToolHostMessage) {
        match message {
            ToolHostMessage::SessionOpened(opened) => self.open(opened),
            ToolHostMessage::Snapshot(snapshot) => self.begin(snapshot),
            ToolHostMessage::SessionClosed { session } => self.close(session),
            // What changes from moment to moment waits for no look at files.
            ToolHostMessage::Loads { reply } => {
                let mut loads: Vec<ToolLoad> = self.slots.values().map(Slot::load).collect();
                loads.sort_by(|a, b| a.name.cmp(&b.name));
                drop(reply.send(loads));
            }
            ToolHostMessage::Order { .. }
            | ToolHostMessage::List { .. }
            | ToolHostMessage::Log { .. } => self.wait_for_look(message),
            ToolHostMessage::Records(_)
            | ToolHostMessage::FromDaemon { .. }
            | ToolHostMessage::ConnectionClosed { .. }
            | ToolHostMessage::Shutdown { .. } => {}
        }
    }

    /// A session is there.
    fn open(&mut self, opened: SessionOpened) {
        let session = opened.session;
        self.sessions.insert(
            session,
            Session {
                link: opened.link,
                wish: 0,
                count: 0,
                following: Following::Not,
            },
        );
        let paths: Vec<PathBuf> = self.slots.keys().cloned().collect();
        for path in paths {
            self.seat(&path, session, None);
        }
    }

    /// The state of a session is there: its replica begins, or begins afresh.
    fn begin(&mut self, opened: SessionSnapshot) {
        let SessionSnapshot {
            session,
            wish,
            snapshot,
            marks,
        } = opened;
        let Some(known) = self.sessions.get_mut(&session) else {
            return;
        };
        if wish != known.wish || matches!(known.following, Following::Not) {
            return;
        }
        let mut replica = Replica::new(snapshot, &marks);
        replica.count_from(known.count);
        for (_, seat) in seats_in(&self.slots, session) {
            seat.backlog.begin(&replica);
            if seat.status.words().0 == Doing::Failed {
                let note = "resumed from the session's current state";
                seat.status.say(Doing::Running, note);
            }
        }
        known.following = Following::Replica(Box::new(replica));
    }

    /// Follows a session and tells its tools, then hands out the mail.
    fn tell(&mut self, came: Came) {
        if let Some(session) = came.session() {
            self.follow(session, &came.records);
        }
        if !came.mails.is_empty() {
            self.registry.post(came.mails);
        }
    }

    fn follow(&mut self, session: SessionId, records: &[SessionRecords]) {
        let Some(known) = self.sessions.get_mut(&session) else {
            return;
        };
        let Following::Replica(replica) = &mut known.following else {
            return;
        };
        match replica.apply(records.iter().flat_map(|some| some.records.iter())) {
            Ok(chunks) => {
                known.count = replica.count();
                for (_, seat) in seats_in(&self.slots, session) {
                    seat.backlog.push(&chunks);
                }
            }
            Err(error) => {
                known.following = Following::Broken;
                known.link.wish(None);
                for (slot, seat) in seats_in(&self.slots, session) {
                    let why = format!(
                        "the tool host is out of sync with the session ({error}) and receives no \
                         events; run `apex tool reload {}`",
                        slot.name
                    );
                    slot.log.push_host(&why);
                    seat.status.say(Doing::Failed, why);
                }
            }
        }
    }

    /// Follows a session no more once no tool is left in it.
    fn unfollow(&mut self, session: SessionId) {
        if seats_in(&self.slots, session).next().is_some() {
            return;
        }
        if let Some(known) = self.sessions.get_mut(&session) {
            known.following = Following::Not;
            known.link.wish(None);
        }
    }

    fn close(&mut self, session: SessionId) {
        self.sessions.remove(&session);
        for slot in self.slots.values_mut() {
            let seats = slot.running.as_mut().map(|running| &mut running.seats);
            if let Some(seat) = seats.and_then(|seats| seats.remove(&session)) {
                // It has nobody to say goodbye to.
                seat.dismiss().abort();
            }
        }
    }

    /// Answers for a tool with what the replica computed.
    fn tell_hashes(&self, session: SessionId, connection: ConnectionId, request: RequestId) {
        let Some(session) = self.sessions.get(&session) else {
            return;
        };
        let Following::Replica(replica) = &session.following else {
            return;
        };
        let hashes = at_leisure(|| replica.hashes());
        let link = session.link.clone();
        tokio::spawn(async move {
            // A session that has ended asks no more.
            let _ = link
                .send(
                    connection,
                    vec![ClientMessage::HashMark { request, hashes }],
                )
                .await;
        });
    }

    /// Gives a running tool its seat in a session, behind the one who sat there.
    fn seat(&mut self, path: &PathBuf, id: SessionId, before: Option<SeatTask>) {
        let Some(slot) = self.slots.get_mut(path) else {
            return;
        };
        let Some(running) = &mut slot.running else {
            return;
        };
        let Some(session) = self.sessions.get_mut(&id) else {
            return;
        };
        let backlog = Arc::new(Backlog::default());
        match &session.following {
            Following::Replica(replica) => backlog.begin(replica),
            Following::Wished => {}
            Following::Not | Following::Broken => session.wish(),
        }
        let status = Arc::new(Status::new());
        let (leave, leave_receiver) = watch::channel(false);
        let trial_end = running.before.as_ref().map(|(_, end)| *end);
        let mut part = Part {
            name: Arc::clone(&slot.name),
            loaded: Arc::clone(&running.loaded),
            rights: running.rights.clone(),
            log: Arc::clone(&slot.log),
            session: id,
            link: session.link.clone(),
            backlog: Arc::clone(&backlog),
            status: Arc::clone(&status),
            registry: self.registry.clone(),
            restart_wait_ms: self.config.restart_wait_ms,
            inherited: None,
            trust: Some(self.trust.clone()),
            trial_end,
            start: Some(self.starts.begin(&running.offer.sha256)),
            is_rehearsal: false,
            leave: leave_receiver,
        };
        let ends = self.ends.clone();
        let task = self.workers.handle.spawn(async move {
            if let Some(before) = before {
                // However it ended, its seat is free now. Only another version takes what it knew:
                // who starts a tool again wants it fresh.
                let known = before.await.unwrap_or_default();
                part.inherited = known.filter(|_| trial_end.is_some());
            }
            let backlog = Arc::clone(&part.backlog);
            let known = actor::run(part).await;
            backlog.close();
            // The tool host may have ended.
            let _ = ends.send(Some(id));
            known
        });
        running.seats.insert(
            id,
            Seat {
                backlog,
                status,
                leave,
                task,
            },
        );
    }

    /// Lets a question wait until the directories have been looked at.
    fn wait_for_look(&mut self, message: ToolHostMessage) {
        /// Directories that are written to all the time are not waited for any longer, in ms.
        const LOOK_MS: u64 = 3_000;
        let mut number = 0;
        self.asked.send_modify(|asked| {
            *asked += 1;
            number = *asked;
        });
        let deadline = Instant::now() + Duration::from_millis(LOOK_MS);
        self.waiting.push((number, deadline, message));
    }

    fn answer_waiting(&mut self, asked: u64) {
        let now = Instant::now();
        let (ready, waiting) =
            std::mem::take(&mut self.waiting)
                .into_iter()
                .partition(|(number, deadline, _)| {
                    *number <= asked.min(u64::MAX - 1) || *deadline <= now
                });
        self.waiting = waiting;
        for (_, _, message) in ready {
            self.answer(message);
        }
    }

    /// Lets all tools leave, but not for ever.
    async fn shut_down(&mut self) {
        let tasks: Vec<SeatTask> = self
            .slots
            .values_mut()
            .flat_map(|slot| slot.dismiss().into_values())
            .collect();
        let all = async {
            for task in tasks {
                // However it ended, it has.
                drop(task.await);
            }
        };
        at_leisure(|| self.starts.end());
        // What has not left by then is dropped with the runtime.
        drop(tokio::time::timeout(Duration::from_millis(SHUTDOWN_MS), all).await);
    }
}

/// Returns an error for the peer.
fn refusal(code: apex_core::protocol::v2::ErrorCode, message: impl Into<String>) -> ErrorMessage {
    ErrorMessage::new(code, message)
}

#[cfg(test)]
mod tests;
