//! A session: one task that takes events from one ordered queue and hands each to a service.
//!
//! The task never waits while it handles an event. Slow work runs elsewhere and posts its result to
//! the same queue. Services queue their effects in the `Context`, and the loop carries them out
//! in order, so a client always has the entries that a reply refers to. A panic stops only this
//! session, and its unsaved text is rescued.

mod batching;
mod callers;
mod clients;
mod comparisons;
mod config;
mod context;
mod diverged;
mod launches;
mod plumbing;
mod rescue;
mod services;
mod settings;

mod assignment;
mod occupancy;
mod project_settings;
mod setup;
mod stopping;
mod viewers;
mod waiters;

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::PathBuf;

use apex_replica::ids::{ConnectionId, Millis, Secret};
use apex_replica::log::SharedRecord;
use apex_replica::model::entry::MetaOp;
use apex_replica::model::proposal;
use apex_replica::model::records::PathDigest;
use apex_replica::model::role::Role;
use apex_replica::protocol::event::Topic;
use apex_replica::protocol::request::{
    FileRequest, Inspection, ProcessRequest, Request, TerminalRequest, ToolRequest, TypedInspection,
};
use apex_replica::protocol::succession::Stakes;
use apex_replica::protocol::timeline::TimelineRequest;
use apex_replica::protocol::typed::Piece;
use apex_replica::protocol::versions::{TypedVersionRequest, VersionRequest};
use apex_replica::protocol::{
    Answer, ClientMessage, ErrorCode, ErrorMessage, ServerMessage, SessionFigures, Takeover,
};
use apex_replica::replica::authority::{Authority, Output};
use apex_sys::allocator;
use tokio::sync::{mpsc, oneshot};
use tokio::task::{JoinHandle, yield_now};
use tokio::time::Instant;

use self::assignment::Assignment;
use self::callers::Callers;
pub(crate) use self::config::{Config, Origin};
use self::context::{Context, Then};
use self::launches::Prepared;
use self::project_settings::ProjectSettings;
use self::services::Launcher;
use self::services::commands::{self, Commands};
use self::services::files::Scope;
use self::services::files::{self, Files};
use self::services::journal::{Change, Journal, Urgency};
use self::services::presence::Presence;
use self::services::processes::{self, Processes};
use self::services::terminals::{self, Terminals};
use self::services::tools::{self, Tools};
use self::services::versions::{self, Versions};
use self::settings::Settings;
pub(crate) use self::setup::new_authority;
use self::viewers::Viewers;
use self::waiters::Waiters;
use crate::channels::daemon;
use crate::channels::reply::{Peer, Reply};
use crate::channels::session::{Input, Queued, SessionHandle, Status, Stop};
use crate::mailbox::Mailbox;
use crate::storage::files::known::KnownFiles;
use crate::tasks;

/// The number of messages after which a step ends, so that their effects reach the clients.
const STEP_MESSAGE_COUNT_MAX: usize = 256;

/// An item in the session's queue.
enum Event {
    Input(Queued),
    Files(files::Event),
    Processes(processes::Event),
    Terminals(terminals::Event),
    Commands(commands::Event),
    Tools(tools::Event),
    Versions(versions::Event),
    Prepared(Box<Prepared>),
    /// A project's settings may have changed.
    Project(PathDigest),
    /// The journal's thread has made progress, or has failed.
    Journal,
    Deadline,
}

type Queue = mpsc::UnboundedReceiver<Event>;

/// Why a session stopped by itself.
#[derive(Debug)]
pub(crate) struct Failure {
    /// The files that hold its unsaved text, if the journal does not.
    pub(crate) rescued: Vec<PathBuf>,
}

struct Session {
    ctx: Context,
    config: Config,
    assignment: Assignment,
    occupancy: occupancy::Reporter,
    settings: Settings,
    projects: ProjectSettings,
    files: Files,
    processes: Processes,
    terminals: Terminals,
    commands: Commands,
    callers: Callers,
    tools: Tools,
    presence: Presence,
    viewers: Viewers,
    waiters: Waiters,
    journal: Journal,
    versions: Versions,
    /// For the events that wait for a snapshot of the timeline.
    events: Mailbox<Event>,
    /// The inputs of clients that wait until the journal has started.
    held: Vec<Queued>,
    active_at: Millis,
    /// Whether other tasks have been sent something since the loop last let them run.
    has_sent: bool,
}

/// Starts a session's task.
pub(crate) fn spawn(
    authority: Authority,
    origin: Origin,
    config: Config,
) -> (SessionHandle, JoinHandle<Option<Failure>>) {
    let (events, queue) = Mailbox::channel();
    let handle = SessionHandle::new(authority.session(), events.map(Event::Input));
    let session = Session::new(authority, &origin, config, &events, handle.clone());
    (handle, tokio::spawn(session.run(origin, queue)))
}

impl Session {
    fn new(
        authority: Authority,
        origin: &Origin,
        config: Config,
        events: &Mailbox<Event>,
        handle: SessionHandle,
    ) -> Self {
        let mut ctx = Context::new(authority, config.clock);
        ctx.authority.measure_round_trips();
        let (daemon, is_new) = (&config.daemon, matches!(origin, Origin::New));
        let environments = daemon
            .environments
            .open(handle.id, config.runtime_dir(), is_new);
        ctx.environments = environments.clone();
        let launcher = Launcher::new(environments.clone(), config.filters_dir.clone());
        let (known, journals) = (KnownFiles::default(), &config.journals_dir);
        let commands = Commands::new(events.map(Event::Commands), daemon.connections.next());
        ctx.clients.connect(commands.connection, commands.peer());
        let dir = journals.join(handle.id.to_string());
        let versions = Versions::new(events.map(Event::Versions), &dir);
        let mut link = config.tools.link(handle, daemon.connections.clone());
        (link.known, link.environments) = (known.clone(), environments.clone());
        let presence = Presence::new(link.typing.clone());
        let (holders, routes, tools) =
            (daemon.holders.clone(), daemon.routes.clone(), &config.tools);
        Self {
            files: Files::new(
                &ctx,
                events.map(Event::Files),
                known,
                journals.clone(),
                daemon.clone(),
                &versions.history,
            ),
            processes: Processes::new(
                events.map(Event::Processes),
                launcher.clone(),
                tools.clone(),
                daemon.trust.clone(),
            ),
            terminals: Terminals::new(events.map(Event::Terminals), launcher, holders, routes),
            tools: Tools::new(events.map(Event::Tools), tools.clone(), link),
            journal: Journal::new(
                events.map(|()| Event::Journal),
                journals.clone(),
                versions.history.clone(),
            ),
            versions,
            events: events.map(|event| event),
            assignment: Assignment::new(config.is_assigned),
            occupancy: occupancy::Reporter::default(),
            settings: Settings::new(config.settings_path.clone()),
            projects: ProjectSettings::new(daemon.trust.clone(), events.map(Event::Project)),
            presence,
            viewers: Viewers::default(),
            callers: Callers::default(),
            waiters: Waiters::new(ctx.state()),
            commands,
            ctx,
            config,
            held: Vec::new(),
            active_at: Millis::default(),
            has_sent: false,
        }
    }

    async fn run(mut self, origin: Origin, mut queue: Queue) -> Option<Failure> {
        self.start(origin).await;
        let clock = self.config.clock;
        let never = clock.instant_of(Millis::new(u64::MAX));
        let timer = tokio::time::sleep_until(never);
        tokio::pin!(timer);
        loop {
            if queue.is_empty() && std::mem::take(&mut self.has_sent) && self.journal.is_flush_due()
            {
                // Clients get their messages before the journal's thread is woken.
                yield_now().await;
            }
            if let Some(last) = self.journal.flush_if_due(&mut self.ctx) {
                self.terminals.journal_flushed(last);
            }
            self.journal.linger(clock, || queue.is_empty());
            allocator::release_soon();
            // Moving the timer is expensive, and some deadlines move with every key. So the timer
            // only ever moves earlier, and may fire with nothing to do.
            let deadline = self.next_deadline().map(|at| clock.instant_of(at));
            if let Some(deadline) = deadline.filter(|at| *at < timer.deadline()) {
                timer.as_mut().reset(deadline);
            }
            let event = tokio::select! {
                Some(event) = queue.recv() => event,
                () = &mut timer => {
                    timer.as_mut().reset(never);
                    Event::Deadline
                }
            };
            match catch_unwind(AssertUnwindSafe(|| self.step(event, &mut queue))) {
                Ok(Ok(count)) if count >= STEP_MESSAGE_COUNT_MAX => yield_now().await,
                Ok(Ok(_)) => {}
                Ok(Err(stop)) => return Box::pin(self.stop(stop, None, queue)).await,
                Err(panic) => {
                    let message = rescue::panic_message(panic.as_ref());
                    let reason = format!("the session failed ({message})");
                    let stop = Stop {
                        reason: ErrorMessage::new(ErrorCode::System, reason),
                        is_deleted: false,
                        stopped: oneshot::channel().0,
                    };
                    return Box::pin(self.stop(stop, Some(message), queue)).await;
                }
            }
        }
    }

    /// Prepares the state, starts the journal and announces the session to the tool host.
    async fn start(&mut self, origin: Origin) {
        let (ctx, mut warnings) = (&mut self.ctx, std::mem::take(&mut self.config.notices));
        match &origin {
            Origin::New => {
                warnings.extend(setup::lay_out(ctx, &self.config).await);
                self.settings.reload(ctx);
            }
            Origin::Restored(..) => {
                warnings.extend(rescue::found(&self.config.rescue_dirs, ctx.label()));
                self.terminals.adopt(ctx).await;
            }
            Origin::Imported(label) => ctx.append_meta(MetaOp::Label(label.clone())),
        }
        setup::record_home(ctx, &self.config);
        self.tools.start(ctx);
        ctx.warn(warnings);
        // There are no followers yet, and their snapshots will include all of this.
        ctx.out.clear();
        match origin {
            Origin::New => self.journal.open_early(),
            Origin::Restored(file, journal) => {
                self.journal.continue_at(ctx, file, &journal);
                self.versions.history.recover(*journal);
                self.files.restore(ctx);
                self.files.recover_saves(ctx.state()).await;
                self.files.clean_up(ctx);
                self.files.recover_operations(ctx);
            }
            Origin::Imported(_) => self.files.restore(ctx),
        }
        if let Some(change) = self.journal.start(ctx) {
            self.journal_changed(change);
        }
        self.occupancy.report(&self.ctx, &self.config.daemon);
        if !self.config.defers_tools {
            self.tools.resume(&mut self.ctx);
        }
    }

    fn next_deadline(&self) -> Option<Millis> {
        let deadlines = [
            self.ctx.authority.next_deadline(),
            self.ctx.clients.next_deadline(),
            self.files.next_deadline(),
            self.commands.next_deadline(self.ctx.now()),
            self.presence.next_deadline(),
            self.journal.next_deadline(),
            self.assignment.next_deadline(),
        ];
        deadlines.into_iter().flatten().min()
    }

    /// Handles an event and carries out its effects. Messages that are already queued behind other
    /// messages join the same step, to be published and journaled together. Returns their number.
    fn step(&mut self, first: Event, queue: &mut Queue) -> Result<usize, Stop> {
        let (mut next, mut count) = (Some(first), 0);
        while let Some(event) = next.take() {
            self.journal.expect(urgency(&event), self.ctx.now());
            if let Event::Input(Queued {
                input: Input::Messages(_, messages),
                ..
            }) = &event
            {
                count += messages.len();
                if count < STEP_MESSAGE_COUNT_MAX {
                    next = queue.try_recv().ok();
                }
            } else {
                self.carry_out();
            }
            self.handle(event)?;
        }
        self.carry_out();
        Ok(count)
    }

    fn handle(&mut self, event: Event) -> Result<(), Stop> {
        let (ctx, now) = (&mut self.ctx, self.config.clock.now());
        if !matches!(
            event,
            Event::Input(_)
                | Event::Tools(_)
                | Event::Project(_)
                | Event::Versions(_)
                | Event::Journal
                | Event::Deadline
        ) {
            self.active_at = now;
        }
        match event {
            Event::Input(queued) if !self.journal.is_open() && needs_journal(&queued.input) => {
                self.held.push(queued);
            }
            Event::Input(Queued { input, receipt }) => {
                self.input(input)?;
                drop(receipt);
            }
            Event::Files(event) => {
                if event.needs_history() {
                    self.journal.flush(ctx);
                }
                self.files.event(ctx, event);
            }
            Event::Prepared(prepared) => self.launch(*prepared),
            // A script continues when it sees the exit, and its next changes are not the command's.
            event if exited(&event).is_some_and(|runner| self.files.end_command(runner)) => {
                self.post_after_snapshots(event);
            }
            Event::Processes(event) => self.processes.event(ctx, event),
            Event::Terminals(terminals::Event::Shell(term, event)) => {
                self.files.shell_event(ctx, term, event);
            }
            Event::Terminals(event) => self.terminals.event(ctx, event),
            Event::Commands(event) => self.commands.event(ctx, event),
            Event::Tools(event) => {
                if matches!(event, tools::Event::CaughtUp) {
                    self.publish_everything();
                }
                self.tools.event(&mut self.ctx, event);
            }
            Event::Project(id) => self.projects.reload(ctx, id),
            Event::Versions(event) => self.versions.event(ctx, &self.journal, event),
            Event::Journal => {
                let changes = self.journal.poll(ctx);
                if let Some(error) = &self.journal.failure {
                    ctx.authority.note_journal_failure(error, &mut ctx.out);
                    self.commands.fail_tool_calls(ctx, error);
                }
                self.terminals.journal_written(self.journal.written());
                changes.into_iter().for_each(|it| self.journal_changed(it));
            }
            Event::Deadline => {
                ctx.authority.tick(now, &mut ctx.out);
                ctx.clients.tick(now);
                self.files.tick(ctx, now);
                self.journal.tick(ctx);
            }
        }
        Ok(())
    }

    fn input(&mut self, input: Input) -> Result<(), Stop> {
        let (ctx, now) = (&mut self.ctx, self.config.clock.now());
        match input {
            Input::Connect(connection, peer) => {
                self.journal.refresh_warnings(ctx);
                self.settings.reload(ctx);
                plumbing::refresh(ctx, &self.config.plumbing_path);
                ctx.clients.connect(connection, peer);
            }
            Input::Caller(connection, caller) => self.callers.connect(connection, caller),
            Input::Messages(connection, messages) => {
                self.active_at = now;
                for message in messages {
                    self.message(connection, message);
                }
            }
            Input::Request(reply, Request::Inspect(_, what)) => self.inspect(reply, what),
            Input::Request(reply, Request::Feed(request)) => {
                if let Some(connection) = reply.connection() {
                    ctx.clients.request_feed(now, connection, request);
                }
            }
            Input::Request(reply, request) => self.admit(reply, request),
            Input::Viewer(reply, request) => {
                let services = (&mut self.tools, &mut self.presence);
                self.viewers.request(ctx, services, reply, request);
            }
            Input::Drained(connection) => ctx.authority.resync(now, connection, &mut ctx.out),
            Input::Disconnect(connection) => {
                ctx.authority.disconnect(now, connection, &mut ctx.out);
                ctx.clients.remove(connection);
                self.ctx.environments.detach(connection);
                self.occupancy.report(&self.ctx, &self.config.daemon);
                self.unsubscribe(connection);
            }
            Input::Follow(number) => {
                self.publish_everything();
                self.tools.follow(&self.ctx, number);
            }
            Input::State(reply) => drop(reply.try_send(ctx.state().clone())),
            Input::LongCallBegan(tool, call) => self.tools.long_calls.begin(ctx, tool, call),
            Input::LongCallEnded(tool, code) => self.tools.long_calls.end(ctx, tool, code),
            Input::Stakes(reply) => self.send_stakes(reply),
            Input::Status(reply) => drop(reply.send(self.status())),
            Input::VerifyJournal(reply) => {
                self.journal.verify();
                let _ = reply.send(());
            }
            Input::ReloadSettings => self.settings.reload(ctx),
            Input::ReloadPlumbing => plumbing::refresh(ctx, &self.config.plumbing_path),
            Input::FileMoved(moved) => self.files.follow(moved),
            Input::Rename(label) => {
                ctx.append_meta(MetaOp::Label(label));
                ctx.settle();
            }
            Input::Assign(roots) => self.assignment.assign(ctx, &roots),
            Input::Checkpoint(reply) => drop(reply.send(Box::new(ctx.authority.checkpoint()))),
            Input::Surrender(windows) => {
                for (window, version) in windows {
                    let change = proposal::Change::Surrender(window, version);
                    ctx.propose_then(vec![change], Then::Log("closing a window that has moved"));
                }
            }
            Input::Stop(stop) => return Err(stop),
        }
        Ok(())
    }

    fn message(&mut self, connection: ConnectionId, message: ClientMessage) {
        // A waiting save needs the text of its version before the next edit replaces it.
        let is_batched = batching::is_batched(&message) && !self.files.is_save_waiting();
        if !is_batched {
            self.carry_out();
        }
        let before = self.ctx.out.len();
        // The session may have closed the connection while this message was in the queue.
        let Some(peer) = self.ctx.clients.peer(connection) else {
            return;
        };
        match message {
            ClientMessage::Request(id, request) => {
                let reply = Reply::new(connection, peer.clone(), id);
                self.admit(reply, request);
            }
            message if self.is_local(connection) => self.replicate(connection, message),
            message => {
                if let ClientMessage::Hello(hello) = &message
                    && hello.takeover != Takeover::Observe
                {
                    self.ctx.clients.mark_as_user(connection);
                    self.assignment.advance(&mut self.ctx, &self.tools, true);
                }
                self.replicate(connection, message);
            }
        }
        let mut outputs = self.ctx.out.iter().skip(before);
        if !is_batched || outputs.any(batching::is_barrier) {
            self.carry_out();
        }
    }

    /// Passes a replication message to the authority.
    fn replicate(&mut self, connection: ConnectionId, message: ClientMessage) {
        let (now, mut secret) = (self.ctx.now(), Secret(uuid::Uuid::nil()));
        if let ClientMessage::Hello(hello) = &message
            && self.ctx.clients.hello(connection, hello.is_follower)
        {
            secret = Secret(uuid::Uuid::new_v4());
            if self.is_local(connection) {
                // Hosted tools never resume, and an old attachment's words would linger in tags.
                let ctx = &mut self.ctx;
                self.commands.add_hosted_tool(&hello.name, connection);
                ctx.authority
                    .detach_former_tool(now, &hello.name, &mut ctx.out);
                self.carry_out();
            }
        }
        let is_hello = matches!(message, ClientMessage::Hello(_));
        let ctx = &mut self.ctx;
        self.callers.attribute(ctx, &self.terminals, connection);
        ctx.authority
            .replicate(now, (connection, secret), message, &mut ctx.out);
        if is_hello {
            self.occupancy.report(ctx, &self.config.daemon);
        }
    }

    fn send_stakes(&self, reply: oneshot::Sender<Stakes>) {
        let (figures, state) = (self.status().statistics, self.ctx.state().clone());
        tasks::spawn_blocking(move || {
            drop(reply.send(Stakes {
                program_count: figures.commands,
                has_ui: figures.has_connected_ui(),
                unsaved_private: rescue::private_without_copy(&state),
            }));
        });
    }

    fn is_local(&self, connection: ConnectionId) -> bool {
        matches!(self.ctx.clients.peer(connection), Some(Peer::Local(_)))
    }

    /// Serves a client's request, if its attachment may make it.
    fn admit(&mut self, mut reply: Reply, request: Request) {
        if let Some(connection) = reply.connection() {
            self.callers
                .attribute(&mut self.ctx, &self.terminals, connection);
        }
        let authority = &self.ctx.authority;
        let Some(from) = reply
            .connection()
            .and_then(|it| authority.attachment_of(it))
        else {
            return;
        };
        (reply.attachment, self.active_at) = (from, self.ctx.now());
        match authority.check_request(from, &request) {
            Ok(()) => self.request(reply, request),
            Err(error) => self.ctx.answer(&reply, Err(error)),
        }
    }

    fn request(&mut self, reply: Reply, request: Request) {
        if matches!(
            request,
            Request::Process(ProcessRequest::Run(_) | ProcessRequest::Pipe(_))
        ) {
            // The command must see the files that were saved before it.
            self.files.flush_saves(&mut self.ctx);
        }

        let directory = launches::directory(&request);
        let root = directory.and_then(|name| self.files.recorded_root(self.ctx.state(), name));
        let Some(root) = root else {
            return self.serve(reply, request);
        };

        self.files.prepare_command(root.clone());
        self.post_after_snapshots(Event::Prepared(Box::new(Prepared {
            reply,
            request,
            root,
        })));
    }

    fn post_after_snapshots(&mut self, event: Event) {
        let events = self.events.clone();
        self.files.after_jobs(move || _ = events.post(event));
    }

    fn launch(&mut self, prepared: Prepared) {
        let Prepared {
            reply,
            request,
            root,
        } = prepared;
        let Request::Process(request) = request else {
            return self.serve(reply, request);
        };

        let at = Instant::now();
        if let Some(process) = self.processes.request(&mut self.ctx, reply, request) {
            self.files
                .process_started(self.ctx.state(), process, root, at);
        }
    }

    fn serve(&mut self, reply: Reply, request: Request) {
        let ctx = &mut self.ctx;
        match request {
            Request::Active(buffer) => {
                let (now, ui) = (ctx.now(), reply.attachment);
                ctx.authority.note_activity(now, ui, buffer, &mut ctx.out);
            }
            Request::File(FileRequest::Timeline(directory, request)) => {
                let scope = match ctx.role_of(&reply) {
                    Role::Tool => Scope::Directory(directory),
                    _ => Scope::Project(directory),
                };
                if versions::admit(ctx, &reply, true) {
                    self.files.timeline(ctx, reply, scope, request);
                }
            }
            Request::File(request) => {
                if matches!(request, FileRequest::Save(_)) {
                    self.presence.end_typing(ctx, reply.attachment);
                }
                self.files.request(ctx, reply, request);
            }
            Request::Process(ProcessRequest::Kill(id))
                if self.terminals.kill(id) || self.tools.long_calls.kill(id) =>
            {
                ctx.answer(&reply, Ok(Answer::Done));
            }
            Request::Process(request) => _ = self.processes.request(ctx, reply, request),
            Request::Terminal(request) => self.terminals.request(ctx, &reply, request),
            Request::Command(request) => self.commands.request(ctx, reply, request),
            Request::Tool(request) => {
                if matches!(request, ToolRequest::Reset) {
                    self.files.release(ctx, reply.attachment);
                }
                self.tools.request(ctx, reply, request);
            }
            Request::Presence(request) => self.presence.request(ctx, reply, request),
            Request::Versions(request) => self.history(reply, request),
            Request::Subscribe(Topic::Commands) => ctx.subscriptions.add(Topic::Commands, reply),
            Request::Subscribe(Topic::ToolChannel) => self.tools.subscribe(ctx, reply),
            Request::Subscribe(Topic::Terminals) => self.terminals.watch(ctx, reply),
            Request::Subscribe(Topic::WindowInput(id)) => terminals::subscribe(ctx, &reply, id),
            Request::Subscribe(topic @ (Topic::FileError { .. } | Topic::Saves { .. })) => {
                self.files.subscribe(ctx, reply, topic);
            }
            Request::Subscribe(Topic::Sessions) => {
                let daemon = self.config.daemon.clone();
                tasks::spawn(async move { daemon.send(daemon::Input::Subscribe(reply)).await });
            }
            Request::Subscribe(Topic::OtherSessions) => {
                let daemon = self.config.daemon.clone();
                let input = daemon::Input::SubscribeToOthers(ctx.authority.session(), reply);
                tasks::spawn(async move { daemon.send(input).await });
            }
            Request::Daemon(request) => {
                let daemon = self.config.daemon.clone();
                tasks::spawn(async move { daemon.request(reply, request).await });
            }
            Request::Inspect(_, what) => self.inspect(reply, what),
            Request::Login(_)
            | Request::Interactive(_)
            | Request::Restrict(_)
            | Request::Feed(_) => {
                ctx.answer(&reply, Err(ErrorMessage::misplaced()));
            }
        }
    }

    /// The requests about a whole project go to its timeline.
    fn history(&mut self, reply: Reply, request: VersionRequest) {
        let ctx = &mut self.ctx;
        // The answer must include the entries so far.
        self.journal.flush(ctx);
        let (directory, request) = match request.clone().into_typed() {
            TypedVersionRequest::Mark(directory, name, codec) => {
                (directory, codec.delegate(TimelineRequest::mark(name)))
            }
            TypedVersionRequest::Changes(directory, since, codec) => {
                (directory, codec.delegate(TimelineRequest::since(since)))
            }
            _ => return self.versions.request(ctx, &reply, request),
        };
        if versions::admit(ctx, &reply, true) {
            self.files
                .timeline(ctx, reply, Scope::Project(directory), request);
        }
    }

    /// Answers directly, because the client need not be attached.
    fn inspect(&mut self, reply: Reply, what: Inspection) {
        let ctx = &mut self.ctx;
        let answer = match what {
            Inspection::Summary => Ok(ctx.authority.summary()),
            Inspection::Windows => TypedInspection::windows().encode(&ctx.authority.windows()),
            Inspection::Entries(shard, from) => ctx.authority.entries(shard, from),
            Inspection::Excerpt(rows) => {
                let excerpt = ctx.state().to_excerpt(rows).map(Into::into);
                let is_last = true;
                TypedInspection::excerpt().encode(&excerpt.map(|bytes| Piece { bytes, is_last }))
            }
            Inspection::Text(name) => return self.files.send_text(ctx, reply, &name),
            Inspection::Export => return self.journal.export(ctx, reply),
            Inspection::Hashes(of) => {
                if let Some(connection) = reply.connection() {
                    self.tools.send_unread(ctx);
                    ctx.authority
                        .request_hashes(connection, reply.id, of, &mut ctx.out);
                    ctx.clients.relay(connection, reply, ctx.clock.now());
                }
                return;
            }
        };
        reply.send(answer);
    }

    fn status(&self) -> Status {
        let info = self.ctx.authority.info();
        let program_count = self.processes.count() + self.terminals.count();
        let is_busy = program_count > 0 || !rescue::unsaved_private(self.ctx.state()).is_empty();
        let [written, synced] = self.journal.latencies();
        let statistics = SessionFigures {
            id: info.id,
            label: info.label.clone(),
            attachments: self.ctx.clients.statistics(&self.ctx.authority, &info),
            commands: program_count as u64,
            journal_len: self.journal.len(),
            written,
            synced,
        };
        let active_at = if is_busy {
            self.ctx.now()
        } else {
            self.active_at
        };
        Status {
            info,
            statistics,
            active_at,
        }
    }

    fn unsubscribe(&mut self, connection: ConnectionId) {
        self.presence.disconnect(&self.ctx, connection);
        self.viewers.disconnect(connection);
        self.callers.disconnect(connection);
        for (topic, subscriber) in self.ctx.subscriptions.disconnect(connection) {
            if topic == Topic::ToolChannel {
                self.tools.unsubscribed(subscriber.attachment);
            }
        }
    }

    fn journal_changed(&mut self, change: Change) {
        let held = std::mem::take(&mut self.held);
        match change {
            Change::Started => {
                for queued in held {
                    let result = self.handle(Event::Input(queued));
                    debug_assert!(result.is_ok(), "`Stop` is never held");
                    self.carry_out();
                }
                self.files.journal_started(&mut self.ctx);
            }
            // Clients reconnect, and are admitted once their edits can be journaled.
            Change::CannotStart(error) => {
                for queued in held {
                    if let Input::Connect(connection, peer) = queued.input {
                        self.ctx.clients.connect(connection, peer);
                    }
                }
                let engine = Some(self.commands.connection);
                self.ctx.clients.close_all(engine, &error);
            }
        }
    }

    /// Lets each service act on the latest state, and delivers the effects.
    fn carry_out(&mut self) {
        self.ctx
            .environments
            .set_leader(self.ctx.leading_connection());
        self.terminals.advance(&mut self.ctx);
        self.deliver();
        self.commands.advance(&mut self.ctx);
        self.deliver();
        self.settings.advance(&mut self.ctx);
        self.files.advance(&mut self.ctx);
        self.waiters.advance(&mut self.ctx);
        self.projects.advance(&mut self.ctx);
        self.tools.advance(&mut self.ctx);
        self.deliver();
        let ctx = &mut self.ctx;
        self.has_sent |=
            ctx.clients
                .advance_feeds(ctx.clock.now(), &mut ctx.authority, &mut ctx.out);
        self.deliver();
        self.has_sent |= self.presence.send(&self.ctx);
        let is_in_use = self.is_in_use();
        self.assignment
            .advance(&mut self.ctx, &self.tools, is_in_use);
    }

    /// A shell does not count, because it needs no tool.
    fn is_in_use(&self) -> bool {
        self.ctx.clients.has_user()
            || !self.viewers.is_empty()
            || self.processes.count() > 0
            || self.terminals.has_tool_program()
    }

    /// Must precede a snapshot for the tool host, which would otherwise get some entries twice.
    fn publish_everything(&mut self) {
        self.ctx.settle();
        self.deliver();
    }

    /// Carries out the queued effects, and those that follow from them.
    fn deliver(&mut self) {
        loop {
            for output in batching::merged(std::mem::take(&mut self.ctx.out)) {
                self.output(output);
            }
            for (reply, request) in self.commands.take_requests() {
                self.request(reply, request);
            }
            if self.ctx.out.is_empty() {
                return;
            }
        }
    }

    fn output(&mut self, output: Output) {
        self.has_sent |= !matches!(output, Output::Publish { .. });
        let ctx = &mut self.ctx;
        match output {
            // A hosted tool leads a buffer only through the daemon, which decides for it.
            Output::Send(to, ServerMessage::Propose(proposal))
                if matches!(ctx.clients.peer(to), Some(Peer::Local(_)))
                    && ctx
                        .authority
                        .attachment_of(to)
                        .is_some_and(|it| ctx.authority.is_tool(it)) =>
            {
                ctx.authority
                    .decide_for_tool(ctx.clock.now(), to, &proposal, &mut ctx.out);
            }
            Output::Send(to, message) => ctx.clients.send(to, message),
            Output::Publish { except, records } => self.publish(except, records),
            Output::Welcome(to, welcome, snapshot) => ctx.clients.welcome(to, welcome, snapshot),
            Output::Marks { except, marks } => {
                ctx.clients
                    .broadcast(except, &ServerMessage::HashMarks(marks));
            }
            Output::Diverged(it) => diverged::dump(&self.config.diverged_dir, ctx.label(), it),
            Output::File(request) => self.files.request(ctx, Reply::NOBODY, request),
            Output::Decided(id, outcome) => {
                ctx.decided(id, &outcome);
                self.files.decided(ctx, id, &outcome);
                self.commands.decided(ctx, id, outcome);
            }
            Output::Close(connection) => {
                ctx.clients.close(connection);
                self.occupancy.report(ctx, &self.config.daemon);
                self.unsubscribe(connection);
            }
        }
    }

    fn publish(&mut self, except: Option<ConnectionId>, records: Vec<SharedRecord>) {
        let state = self.ctx.authority.node().state();
        self.has_sent |=
            self.ctx.clients.publish(state, except, &records) || self.tools.is_followed();
        self.has_sent |= self.viewers.publish(&self.ctx, &self.tools, &records);
        self.presence.published(&self.ctx, &records);
        self.occupancy
            .published(&self.ctx, &self.config.daemon, &records);
        self.settings.published(&records);
        self.projects.published(&records);
        self.files.published(&self.ctx, &records);
        self.tools.published(&self.ctx, records);
    }
}

/// Returns the process or the terminal whose exit an event reports.
fn exited(event: &Event) -> Option<files::Runner> {
    match event {
        Event::Processes(event) => event.exited().map(files::Runner::Process),
        Event::Terminals(event) => event.exited().map(files::Runner::Terminal),
        _ => None,
    }
}

/// Returns how soon the journal needs the entries that an event may cause.
fn urgency(event: &Event) -> Urgency {
    match event {
        Event::Terminals(terminals::Event::Shell(..)) => Urgency::None,
        Event::Terminals(event) => match event.frame() {
            Some(frame) if frame.scrolled.is_empty() && frame.recalled == 0 => Urgency::Later,
            Some(_) => Urgency::Soon,
            None => Urgency::Now,
        },
        Event::Input(queued) => match &queued.input {
            Input::Request(
                _,
                Request::Terminal(TerminalRequest::Input(_) | TerminalRequest::Type(..))
                | Request::Feed(_),
            ) => Urgency::None,
            Input::Messages(_, all) if all.iter().all(|it| matches!(it, ClientMessage::Ack(_))) => {
                Urgency::None
            }
            _ => Urgency::Now,
        },
        _ => Urgency::Now,
    }
}

/// Returns whether an input must wait for the journal, since an id that was given to a client must
/// survive a crash.
const fn needs_journal(input: &Input) -> bool {
    match input {
        Input::Request(_, request) => !matches!(request, Request::Inspect(..)),
        Input::Connect(..)
        | Input::Caller(..)
        | Input::Messages(..)
        | Input::Drained(_)
        | Input::Disconnect(_)
        | Input::FileMoved(_)
        | Input::LongCallBegan(..)
        | Input::LongCallEnded(..)
        | Input::ReloadSettings
        | Input::ReloadPlumbing
        | Input::Surrender(_)
        | Input::VerifyJournal(_) => true,
        Input::Follow(_)
        | Input::Viewer(..)
        | Input::State(_)
        | Input::Status(_)
        | Input::Stakes(_)
        | Input::Rename(_)
        | Input::Assign(_)
        | Input::Checkpoint(_)
        | Input::Stop(_) => false,
    }
}
