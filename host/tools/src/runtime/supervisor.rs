//! The tool host's event loop, which connects the catalog of files, the runner and the daemon.
//!
//! It never waits for a tool or a session, so replicas advance and queries are answered whatever a
//! tool does. Compilation and guests have their own threads.

mod accepted;
mod admin;
mod cards;
mod catalog;
mod compiler;
mod demand;
mod mirror;
mod packages;
mod report;
mod runner;
mod urgency;
mod vocabulary;

use std::collections::{BTreeSet, VecDeque};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use apex_daemon::channels::reply::Delivery;
use apex_daemon::channels::tool_host::{
    Inventory, SessionRecords, ToolConfig, ToolHandle, ToolHostMessage,
};
use apex_daemon::tasks;
use apex_daemon::trust::TrustStore;
use apex_replica::ids::ConnectionId;
use apex_replica::model::meta::Meta;
use apex_replica::protocol::{ServerMessage, ToolInfo};
use apex_replica::timeouts::Deadline;
use apex_sys::allocator;
use tokio::runtime::{Handle, Runtime, RuntimeFlavor};
use tokio::sync::{OwnedSemaphorePermit, mpsc, oneshot, watch};
use tokio::task::block_in_place;
use tokio::time::{Instant, sleep_until};

use self::accepted::Installer;
use self::admin::Admin;
use self::cards::Installation;
use self::catalog::Catalog;
use self::compiler::{Compiled, Compiler, Queue};
use self::demand::Watched;
use self::packages::Offers;
use self::report::Report;
use self::runner::{Runner, RunnerEvent, Spawner};
use self::vocabulary::Vocabularies;
use super::actor::Registry;
use super::loader::Loader;
use super::starting::Starts;
use crate::limits;
use crate::packages::receipts::Receipts;
use crate::packages::script::write_support_files;
use crate::packages::watch::{WatchEvent, has_tools, watch_with};
use crate::packages::{bundled, strays};

/// The threads that run guests. With two, one busy guest does not delay the others.
const WORKER_COUNT: usize = 2;
/// The most messages handled in one turn.
const INBOX_COUNT_MAX: usize = 256;
/// How long a query waits for plugin directories that keep changing. On a busy machine, a scan of
/// quiet ones can take seconds too. A client waits for ten.
const SCAN_TIMEOUT: Duration = Duration::from_secs(8);

/// Starts the tool host.
#[derive(Clone, Copy, Debug)]
pub struct ToolHost;

impl ToolHost {
    /// Starts the supervisor on the caller's runtime, beside the sessions, so that records and
    /// outcomes change threads only once on their way to a tool. If the guests' threads cannot be
    /// created, the handle behaves as if the tool host had stopped.
    ///
    /// # Panics
    /// Outside a runtime.
    #[must_use]
    pub fn start(config: ToolConfig) -> ToolHandle {
        let (handle, messages) = ToolHandle::new();
        let published = Published {
            inventory: handle.inventory.clone(),
            awaited: handle.awaited.clone(),
        };
        if has_tools(&config.plugin_dirs) {
            published.inventory.send_replace(Arc::default());
        }
        let trust = TrustStore::beside(&config.grants_path, handle.trust_changes.clone());
        tasks::spawn(async move {
            if let Ok(Ok(workers)) = tasks::run_blocking(Workers::start).await {
                let (supervisor, inputs) =
                    blocking(|| Supervisor::new(config, &workers.handle, published, trust));
                supervisor.run(messages, inputs).await;
            } else {
                // Commands must not wait for a list that will never come.
                published.inventory.send_replace(Inventory::empty());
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
            .on_thread_park(allocator::free_empty_pages)
            .thread_keep_alive(allocator::IDLE_THREAD_WAIT)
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

/// The state that sessions read from the tool host.
struct Published {
    inventory: watch::Sender<Arc<Inventory>>,
    /// Sessions add to it, and the tool host removes the tools that have been compiled.
    awaited: watch::Sender<BTreeSet<String>>,
}

/// The events of the supervisor's own background tasks.
struct Inputs {
    files: mpsc::UnboundedReceiver<WatchEvent>,
    compiled: mpsc::UnboundedReceiver<Compiled>,
    runner: mpsc::UnboundedReceiver<RunnerEvent>,
    installations: mpsc::UnboundedReceiver<()>,
}

/// Consecutive records of one session, and the mail to deliver after them.
#[derive(Default)]
struct Batch {
    records: Vec<SessionRecords>,
    mails: Vec<(ConnectionId, Vec<Delivery>)>,
}

impl Batch {
    /// Limits the size, so that tools work on one batch while the next is replayed.
    fn accepts(&self, new: &SessionRecords) -> bool {
        let count: usize = self.records.iter().map(|it| it.records.len()).sum();
        let session = self.records.first().map(|it| it.session);
        count < limits::BATCH_COUNT_MAX / 2 && session == Some(new.session)
    }

    fn add_mail(&mut self, connection: ConnectionId, mail: Delivery) {
        match self.mails.last_mut() {
            Some((to, mails)) if *to == connection => mails.push(mail),
            _ => self.mails.push((connection, vec![mail])),
        }
    }
}

/// A query that waits for a scan of the plugin directories, so that it sees the current files.
struct Query {
    scan: u64,
    deadline: Instant,
    message: ToolHostMessage,
}

struct Supervisor {
    config: ToolConfig,
    catalog: Catalog,
    runner: Runner,
    vocabularies: Vocabularies,
    offers: Offers,
    /// Whether the first scan has ended.
    is_listed: bool,
    /// Lasts until then. Otherwise the first tool to be found would be the first to compile.
    compiler_pause: Option<OwnedSemaphorePermit>,
    /// The manifests of tools that the user has deleted, which need no explanation.
    leftovers: BTreeSet<PathBuf>,
    registry: Registry,
    starts: Arc<Starts>,
    published: Published,
    /// The number of the latest requested scan.
    scans: watch::Sender<u64>,
    queries: VecDeque<Query>,
}

impl Supervisor {
    fn new(
        config: ToolConfig,
        workers: &Handle,
        published: Published,
        trust: TrustStore,
    ) -> (Self, Inputs) {
        let (file_events, files) = mpsc::unbounded_channel();
        let (results, compiled) = mpsc::unbounded_channel();
        let (events, runner) = mpsc::unbounded_channel();
        let (changes, installations) = mpsc::unbounded_channel();
        let (scans, scan_requests) = watch::channel(0);
        make_user_dirs(&config);
        let receipts = Receipts::open(&config.cache_dir);
        bundled::RECEIPTS.get_or_init(|| receipts.clone());
        workers.spawn(watch_with(
            Some(receipts),
            config.plugin_dirs.clone(),
            scan_requests,
            file_events,
        ));
        let (registry, starts) = (
            Registry::default(),
            Arc::new(Starts::new(&config.starts_dir)),
        );
        let compiler = Compiler {
            loader: Loader::new(&config.cache_dir).map(Arc::new),
            queue: Queue::new(&config.grants_path, published.awaited.subscribe()),
            workers: workers.clone(),
            results,
        };
        let spawner = Spawner {
            workers: workers.clone(),
            registry: registry.clone(),
            trust,
            starts: Arc::clone(&starts),
            restart_wait_ms: config.restart_wait_ms,
            events,
        };
        let installer = Installer {
            packages_dir: config.packages_dir.clone(),
            workers: workers.clone(),
            changes,
        };
        let supervisor = Self {
            compiler_pause: compiler.pause(),
            catalog: Catalog::new(compiler, installer, Arc::clone(&starts), &config),
            runner: Runner::new(spawner),
            vocabularies: Vocabularies::new(&config.cache_dir),
            offers: Offers::new(&config.packages_dir),
            is_listed: false,
            leftovers: BTreeSet::new(),
            config,
            registry,
            starts,
            published,
            scans,
            queries: VecDeque::new(),
        };
        (
            supervisor,
            Inputs {
                files,
                compiled,
                runner,
                installations,
            },
        )
    }

    /// Runs until it is shut down or all handles are dropped.
    async fn run(
        mut self,
        mut messages: mpsc::UnboundedReceiver<ToolHostMessage>,
        mut inputs: Inputs,
    ) {
        let mut inbox = Vec::new();
        let reply = loop {
            let deadline = self.queries.front().map(|query| query.deadline);
            tokio::select! {
                count = messages.recv_many(&mut inbox, INBOX_COUNT_MAX) => {
                    let reply = self.receive(inbox.drain(..));
                    if count == 0 || reply.is_some() {
                        break reply;
                    }
                }
                Some(event) = inputs.runner.recv() => self.runner_event(event),
                Some(event) = inputs.files.recv() => blocking(|| {
                    // A scan reports every tool at once, and each `blocking` moves a thread's work.
                    self.file_event(event);
                    while let Ok(event) = inputs.files.try_recv() {
                        self.file_event(event);
                    }
                }),
                Some(compiled) = inputs.compiled.recv() => blocking(|| {
                    self.runner.apply(self.catalog.compiled(compiled));
                    self.publish();
                    allocator::release_free_memory();
                }),
                Some(()) = inputs.installations.recv() => blocking(|| {
                    self.wake_tools();
                    self.publish();
                }),
                () = async { sleep_until(deadline.unwrap_or_else(Instant::now)).await },
                    if deadline.is_some() => blocking(|| self.answer_late(&mut inputs.files)),
            }
            if self.runner.meet_demand() {
                blocking(|| {
                    self.wake_tools();
                    self.publish();
                });
            }
        };
        blocking(|| self.starts.end());
        self.runner.shut_down().await;
        // The requester may have stopped waiting.
        reply.map(|reply| reply.send(()));
    }

    fn runner_event(&mut self, event: RunnerEvent) {
        match event {
            RunnerEvent::ActorStopped(session) => {
                for (failed, why) in self.runner.actor_stopped(session) {
                    self.catalog.rolled_back(failed, why);
                }
                blocking(|| self.publish());
            }
            RunnerEvent::TrialEnded => self.runner.end_trials(),
            RunnerEvent::Previewed(session, it) => self.runner.note_preview(session, &it),
            RunnerEvent::Registered(path, package, names) => blocking(|| {
                let is_current = self
                    .runner
                    .get(&path)
                    .is_some_and(|it| it.version.package == package);
                let is_new =
                    is_current && self.vocabularies.register(&path, &package.sha256, names);
                if is_new {
                    self.publish();
                }
            }),
        }
    }

    /// Answers the oldest query without its scan. After a stall, that may have ended meanwhile.
    fn answer_late(&mut self, files: &mut mpsc::UnboundedReceiver<WatchEvent>) {
        let scan = self.queries.front().map(|query| query.scan);
        while let Ok(event) = files.try_recv() {
            self.file_event(event);
        }
        self.answer_queries(scan.unwrap_or_default());
    }

    fn file_event(&mut self, event: WatchEvent) {
        match event {
            WatchEvent::Found(found) => {
                self.vocabularies.found(&found);
                let running = self.runner.get(&found.path).map(|it| &it.version);
                self.runner.apply(self.catalog.found(found, running));
            }
            WatchEvent::Gone(path) => {
                self.leftovers.insert(path.with_extension("toml"));
                self.vocabularies.removed(&path);
                self.runner.apply(self.catalog.removed(path));
            }
            WatchEvent::Settled(scan) => {
                self.is_listed = true;
                self.wake_tools();
                self.compiler_pause = None;
                self.publish();
                self.answer_queries(scan);
                allocator::release_soon();
            }
        }
    }

    /// Compiles the tools whose languages a session has shown, and watches for the others.
    fn wake_tools(&mut self) {
        let mut languages = Watched {
            of_tools: self.catalog.languages(),
            of_offers: BTreeSet::new(),
        };
        // With a part of the list, an installed package could be offered.
        if self.is_listed {
            let offered = self.offers.awaited(&self.catalog).into_iter();
            languages.of_offers = offered.map(|(language, _)| language.into()).collect();
        }
        self.runner.await_languages(languages);
        self.offers.advance(&self.catalog, &self.runner);
        self.catalog.wake(|languages| self.runner.needs(languages));
    }

    /// Handles messages in order, batching records and mail. Returns a shutdown's reply handle.
    fn receive(
        &mut self,
        messages: impl Iterator<Item = ToolHostMessage>,
    ) -> Option<oneshot::Sender<()>> {
        let mut batch = Batch::default();
        for message in messages {
            match message {
                ToolHostMessage::Records(records) => {
                    if !batch.accepts(&records) {
                        self.flush(&mut batch);
                    }
                    batch.records.push(records);
                }
                ToolHostMessage::FromDaemon {
                    session,
                    connection,
                    message: ServerMessage::HashQuery(request),
                } => {
                    self.flush(&mut batch);
                    if let Some(mirror) = self.runner.mirror(session) {
                        blocking(|| mirror.send_hashes(connection, request));
                    }
                }
                ToolHostMessage::FromDaemon {
                    connection,
                    message,
                    ..
                } => batch.add_mail(connection, Delivery::Message(message)),
                ToolHostMessage::ConnectionClosed {
                    connection, reason, ..
                } => batch.add_mail(connection, Delivery::Closed(reason)),
                ToolHostMessage::Shutdown { reply } => {
                    self.flush(&mut batch);
                    return Some(reply);
                }
                other => {
                    self.flush(&mut batch);
                    self.handle(other);
                }
            }
        }
        self.flush(&mut batch);
        None
    }

    fn flush(&mut self, batch: &mut Batch) {
        let Batch { records, mails } = std::mem::take(batch);
        if let Some(first) = records.first() {
            self.runner.replay(first.session, &records);
        }
        for (connection, deliveries) in mails {
            self.registry.post(connection, deliveries);
        }
    }

    fn handle(&mut self, message: ToolHostMessage) {
        match message {
            ToolHostMessage::SessionOpened(opened) => self.runner.open(opened),
            ToolHostMessage::Snapshot(snapshot) => self.runner.reset(snapshot),
            ToolHostMessage::SessionClosed { session } => self.runner.close(session),
            ToolHostMessage::SessionUnused(session) => self.runner.suspend(session),
            ToolHostMessage::SessionUsed(session) => self.runner.resume(session),
            // Usage changes constantly, so this does not wait for a scan.
            ToolHostMessage::Loads { reply } => {
                drop(reply.send(self.reports().map(|tool| tool.load()).collect()));
            }
            message => {
                self.scans.send_modify(|scan| *scan += 1);
                let scan = *self.scans.borrow();
                let deadline = Instant::now() + Deadline::Answer.scale_duration(SCAN_TIMEOUT);
                self.queries.push_back(Query {
                    scan,
                    deadline,
                    message,
                });
            }
        }
    }

    /// Answers the queries up to a scan. Their requesters may have stopped waiting.
    fn answer_queries(&mut self, scan: u64) {
        while let Some(query) = self.queries.pop_front_if(|query| query.scan <= scan) {
            let mut admin = Admin::new(&mut self.catalog, &mut self.runner, &self.config);
            match query.message {
                ToolHostMessage::Order { order, reply } => {
                    let answer = admin.execute(order);
                    self.wake_tools();
                    self.publish();
                    drop(reply.send(answer));
                }
                ToolHostMessage::Describe { tool, reply } => {
                    drop(reply.send(admin.describe(&tool)));
                }
                ToolHostMessage::List { reply } => drop(reply.send(self.rows())),
                ToolHostMessage::Log { tool, reply } => {
                    drop(reply.send(admin.find_active(&tool).map(|tool| tool.slot.log.newest())));
                }
                _ => {}
            }
        }
    }

    fn reports(&self) -> impl Iterator<Item = Report<'_>> {
        Report::all(&self.catalog, &self.runner)
    }

    /// Returns the rows of `apex tools`.
    fn rows(&self) -> Vec<ToolInfo> {
        let mut published = Meta::default();
        published.settings = self
            .published
            .inventory
            .borrow()
            .cards
            .clone()
            .unwrap_or_default();
        let sessions = Vec::from_iter(self.runner.states());

        let row = |tool: Report<'_>| {
            let mut row = tool.row(self.reports());
            row.roles = cards::held_roles(&tool, &published, &sessions);
            row
        };
        let strays = self
            .config
            .plugin_dirs
            .iter()
            .flat_map(|dir| strays::find(dir))
            .filter(|stray| !self.leftovers.contains(&stray.path));
        self.reports()
            .map(row)
            .chain(strays.map(|stray| report::stray_row(&stray)))
            .collect()
    }

    /// Publishes the tools' cards to the sessions.
    fn publish(&self) {
        // With a part of the list, the other tools' commands would count as programs.
        if !self.is_listed {
            return;
        }

        let installation = Installation {
            catalog: &self.catalog,
            runner: &self.runner,
            vocabularies: &self.vocabularies,
            grants_path: &self.config.grants_path,
        };
        let inventory = Inventory {
            cards: Some(installation.cards()),
            compiling: self.catalog.compiling(),
            packaged: packages::publish(&self.catalog),
            notices: packages::notices(&self.catalog)
                .chain(self.offers.notices())
                .collect(),
        };

        let awaited = &self.published.awaited;
        awaited.send_modify(|tools| tools.retain(|tool| inventory.compiling.contains(tool)));
        self.published.inventory.send_if_modified(|published| {
            let has_changed = **published != inventory;
            *published = Arc::new(inventory);
            has_changed
        });
    }
}

/// Runs work that may wait for a disk, without delaying the sessions.
fn blocking<T>(work: impl FnOnce() -> T) -> T {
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
        drop(apex_sys::private::create_dir(dir).and_then(|()| write_support_files(dir)));
    }
}

#[cfg(test)]
mod tests;
