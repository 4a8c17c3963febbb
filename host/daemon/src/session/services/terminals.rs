//! The terminal service. A terminal's screen is a shard that the daemon leads, and the terminal is
//! closed with the last window that shows it.

mod access;
mod activity;
mod owned;
mod relay;
mod restart;
mod seats;

use std::io;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use apex_replica::ids::{
    AttachmentId, ConnectionId, Millis, Place, ProcessId, RequestId, Shard, TermId,
};
use apex_replica::model::entry::{MetaOp, TermOp};
use apex_replica::model::term::Frame;
use apex_replica::protocol::cause::Cause;
use apex_replica::protocol::request::{
    TerminalRequest, ToolTerminal, ToolTerminalReply, TypedTerminalRequest,
};
use apex_replica::protocol::terminal::{Activity, Input};
use apex_replica::protocol::{Answer, ErrorCode, ErrorMessage, Run, ServerMessage};
use apex_replica::replica::authority::Output;
use apex_replica::replica::private::COMMAND_PLACEHOLDER;
use apex_replica::replica::terminals;
use apex_replica::small_map::SmallMap;
use tokio::sync::{mpsc, oneshot};
use tokio::task::JoinSet;
use tokio::time::Instant;

use self::access::{Refusal, is_ui, may_type};
use self::activity::Activities;
use self::owned::OwnedTerminals;
pub(in crate::session) use self::relay::subscribe;
use self::seats::Seats;
use super::launcher::{Launcher, Slot, is_from_confidential_window};
use crate::caller::{self, Parent};
use crate::channels::reply::{Reply, Response};
use crate::channels::send_queue::SendQueue;
use crate::mailbox::Mailbox;
use crate::session::context::{Context, Level};
use crate::tasks;
use crate::terminal::{
    Control, Held, Holders, Keys, LOST_STATUS, Launch, Report, Route, Routes, Shared, ShellEvent,
    Terminal, TerminalError, TerminalEvent, is_interactive_shell,
};

/// How long a new terminal waits for its first window, in milliseconds.
const FIRST_WINDOW_MS: u64 = 60_000;
/// How long a slow typist may delay the next frame. Other clients may be faster.
const FRAME_DELAY_MAX: Duration = Duration::from_secs(1);
/// The size of a tool's terminal until a UI shows it.
const TOOL_SIZE: (u16, u16) = (80, 24);
/// The exit code of a program whose terminal was closed: 128 plus SIGHUP.
const HUNG_UP_CODE: i32 = 128 + 1;

/// A report from a terminal's task.
#[derive(Debug)]
pub(in crate::session) enum Event {
    Report {
        term: TermId,
        kind: TerminalEvent,
        /// Lets the task send its next frame, or release its holder after an exit.
        resume: oneshot::Sender<()>,
    },
    Activity(TermId, Activity),
    /// This one is for the timeline.
    Shell(TermId, ShellEvent),
    /// Nothing is left of a tool's program, which had this exit code.
    Cleared(Reply, i32),
}

impl Event {
    /// Returns whether this is a screen update, which need not be journaled at once.
    pub(in crate::session) const fn frame(&self) -> Option<&Frame> {
        match self {
            Self::Report {
                kind: TerminalEvent::Frame(frame),
                ..
            } => Some(frame),
            _ => None,
        }
    }

    /// Returns the terminal whose exit this reports, if it does.
    pub(in crate::session) const fn exited(&self) -> Option<TermId> {
        match self {
            Self::Report {
                term,
                kind: TerminalEvent::Exited(_),
                ..
            } => Some(*term),
            _ => None,
        }
    }
}

/// Why a session stops.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::session) enum StopCause {
    Deleted,
    DaemonExit,
    Panic,
}

#[derive(Debug)]
pub(in crate::session) struct Terminals {
    open: SmallMap<TermId, Handle>,
    tasks: JoinSet<()>,
    shared: Shared,
    /// The tasks that keep their holders until the exit status is in the journal, each with the
    /// place to wait for. That is unknown until the journal is next flushed.
    exits: Vec<(Option<Place>, oneshot::Sender<()>)>,
    mailbox: Mailbox<Event>,
    launcher: Launcher,
    holders: Option<Holders>,
    routes: Routes,
    activities: Activities,
    owned: OwnedTerminals,
}

/// The service's end of a terminal's task. Dropping it closes the terminal.
#[derive(Debug)]
struct Handle {
    keys: Arc<Keys>,
    controls: mpsc::UnboundedSender<Control>,
    /// Only the typist has one, so the session sees the first key of any other UI.
    route: Option<Route>,
    seats: Seats,
    /// The UI that typed last, among those that are present.
    typist: Option<AttachmentId>,
    /// The command that opened it.
    opener: Option<Cause>,
    /// When to stop waiting for the requester to make a window, or `None` once there was one.
    awaits_window_until: Option<Millis>,
    /// `None` once the program has exited.
    slot: Option<Slot>,
}

impl Handle {
    const fn is_running(&self) -> bool {
        self.slot.is_some()
    }

    /// Gives the terminal to the UI that typed last. Returns whether that is another one now.
    fn follow_typist(&mut self, ctx: &Context) -> bool {
        let attachments = &ctx.state().meta().attachments;
        self.seats.retain(|ui| attachments.contains_key(&ui));
        let is_present = |ui| may_type(ctx, ui) && ctx.authority.connection_of(ui).is_some();
        if let Some(size) = self.seats.take_size(is_present) {
            // The task has ended if the program has exited.
            _ = self.controls.send(Control::Resize(size));
        }
        let typist = self.seats.typist(is_present);
        let connection = typist.and_then(|ui| ctx.authority.connection_of(ui));
        self.route
            .take_if(|route| Some(route.connection) != connection);
        std::mem::replace(&mut self.typist, typist) != typist
    }
}

impl Terminals {
    pub(in crate::session) fn new(
        mailbox: Mailbox<Event>,
        launcher: Launcher,
        holders: Option<Holders>,
        routes: Routes,
    ) -> Self {
        Self {
            open: SmallMap::new(),
            tasks: JoinSet::new(),
            shared: Shared::default(),
            exits: Vec::new(),
            mailbox,
            launcher,
            holders,
            routes,
            activities: Activities::default(),
            owned: OwnedTerminals::default(),
        }
    }

    /// Returns the number of running programs.
    pub(in crate::session) fn count(&self) -> usize {
        self.open.values().filter(|it| it.is_running()).count()
    }

    /// Returns whether a tool is running a program in a terminal, such as a task.
    pub(in crate::session) fn has_tool_program(&self) -> bool {
        !self.owned.is_empty()
    }

    /// Kills a terminal's foreground job. Returns false if the process is not a running terminal.
    pub(in crate::session) fn kill(&self, process: ProcessId) -> bool {
        self.control(TermId::new(process.raw()), Control::Kill)
    }

    /// Subscribes a client to the activity of terminals.
    pub(in crate::session) fn watch(&mut self, ctx: &mut Context, subscriber: Reply) {
        self.activities.subscribe(ctx, subscriber);
    }

    fn control(&self, term: TermId, control: Control) -> bool {
        let handle = self.open.get(&term);
        handle.is_some_and(|handle| handle.controls.send(control).is_ok())
    }

    pub(in crate::session) fn request(
        &mut self,
        ctx: &mut Context,
        reply: &Reply,
        request: TerminalRequest,
    ) {
        match access::refusal(ctx, reply.attachment, &request) {
            Some(Refusal::Answer(error)) => return ctx.answer(reply, Err(error)),
            Some(Refusal::Report(error)) => return send_error(ctx, reply, error),
            None => {}
        }

        let answer = match request {
            TerminalRequest::Input(input) => match self.input(ctx, reply, &input) {
                Some(answer) => answer,
                None => return,
            },
            TerminalRequest::WindowInput(window, keys) => relay::forward(ctx, reply, window, keys),
            TerminalRequest::Open(run, size) => self.open(ctx, reply, &run, size, None),
            TerminalRequest::OpenForTool(program) => match self.open_for_tool(ctx, reply, &program)
            {
                Ok(()) => return,
                Err(error) => Err(error),
            },
            TerminalRequest::Terminate(term) => {
                return self.owned.terminate(reply.attachment, term);
            }
            TerminalRequest::RestartShell(term) => restart::prepare(ctx.state(), term)
                .and_then(|it| self.open(ctx, reply, &it.run, it.size, Some(&it.text))),
            TerminalRequest::Type(term, bytes) => {
                self.on_input(ctx, reply.attachment, term, &bytes);
                if let Some(Err(error)) = self.open.get(&term).map(|it| it.keys.put(&bytes)) {
                    send_error(
                        ctx,
                        reply,
                        ErrorMessage::new(ErrorCode::Limit, error.to_string()),
                    );
                }
                return;
            }
            TerminalRequest::Resize(term, size) => {
                match self.open.get_mut(&term) {
                    Some(handle) if is_ui(ctx, reply.attachment) => {
                        handle.seats.on_resize(reply.attachment, size);
                    }
                    _ => _ = self.control(term, Control::Resize(size)),
                }
                self.follow_typist(ctx, term);
                return;
            }
        };
        ctx.answer(reply, answer);
    }

    /// Returns the cause of what a terminal's programs do. They act for the UI that typed last.
    pub(in crate::session) fn cause(&self, term: TermId) -> Option<Cause> {
        let handle = self.open.get(&term)?;
        let opener = handle.opener.map(|it| it.ui);
        match handle.typist {
            Some(ui) if Some(ui) != opener => Some(Cause::new(ui, RequestId::default())),
            _ => handle.opener,
        }
    }

    /// Runs a program in a new terminal, for which the requester then makes a window. A shell that
    /// is restarted begins with `old_text`.
    fn open(
        &mut self,
        ctx: &mut Context,
        reply: &Reply,
        run: &Run,
        size: (u16, u16),
        old_text: Option<&Frame>,
    ) -> Response {
        self.launcher.check_limit()?;
        let failed = |error: TerminalError| ErrorMessage::new(ErrorCode::System, error.to_string());
        let environment = self.launcher.environment(ctx, reply, &run.directory);
        let mut launch = Launch::new(run, environment.variables, size.0, size.1).map_err(failed)?;
        launch.umask = environment.umask;
        if !run.command.is_empty() && is_from_confidential_window(ctx.state(), &run.environment) {
            launch.name = COMMAND_PLACEHOLDER.into();
        }
        let term = create(ctx, &mut launch, size, &run.directory)?;
        if let Some(frame) = old_text {
            launch.run_directly();
            record_frame(ctx, term, frame);
        }
        let at = Instant::now();
        // After a failure, the terminal is deleted like any other that has no window.
        let terminal = self.launch(ctx, term, &launch).map_err(failed)?;
        if !is_interactive_shell(terminal.command()) {
            let directory = run.directory.clone();
            let line = terminal.command().into();
            let started = ShellEvent::Started {
                directory,
                at,
                line,
            };
            self.mailbox.post(Event::Shell(term, started));
        }
        let keys = terminal.keys();
        self.register(ctx, reply, term, terminal);
        self.on_typing(ctx, reply.attachment, term);
        keys.put(run.input.as_bytes()).map_err(failed)?;
        Ok(Answer::Opened {
            buffer: term.text(),
            is_new: false,
        })
    }

    /// A tool's terminal has no holder, because it must not outlive the daemon.
    fn open_for_tool(
        &mut self,
        ctx: &mut Context,
        tool: &Reply,
        program: &ToolTerminal,
    ) -> Result<(), ErrorMessage> {
        self.launcher.check_limit()?;
        let failed = |error: TerminalError| ErrorMessage::new(ErrorCode::System, error.to_string());
        let directory = &program.run.directory;
        let mut launch = Launch::for_tool(program, TOOL_SIZE).map_err(failed)?;
        launch.umask = self.launcher.environment(ctx, tool, directory).umask;
        launch
            .variables
            .insert("APEX_SESSION".into(), ctx.label().into());
        let term = create(ctx, &mut launch, TOOL_SIZE, directory)?;
        let terminal = spawn(ctx, term, &launch).map_err(failed)?;
        let pid = terminal.pid();
        self.register(ctx, tool, term, terminal);
        self.owned.add(ctx, tool, term, pid, program.takes_focus);
        Ok(())
    }

    /// Records that a new terminal's program has started, and begins to serve it.
    fn register(&mut self, ctx: &mut Context, opener: &Reply, term: TermId, terminal: Terminal) {
        ctx.append_meta(MetaOp::ProcStart {
            process: ProcessId::new(term.raw()),
            owner: opener.attachment,
            command: terminal.command().into(),
        });
        self.spawn_task(ctx, term, terminal, false);
        ctx.settle();
        if let Some(handle) = self.open.get_mut(&term) {
            handle.opener = ctx.cause_of(opener);
        }
    }

    /// Terminates what is left in a terminal, if it is a tool's, and then reports the exit.
    fn clear(&mut self, term: TermId, code: i32) {
        if let Some(cleared) = self.owned.remove(term) {
            let mailbox = self.mailbox.clone();
            self.tasks.spawn(async move {
                let tool = cleared.await;
                mailbox.post(Event::Cleared(tool, code));
            });
        }
    }

    /// Starts a terminal's program, under a holder if possible.
    fn launch(
        &self,
        ctx: &mut Context,
        term: TermId,
        launch: &Launch,
    ) -> Result<Terminal, TerminalError> {
        let Some(holders) = &self.holders else {
            return spawn(ctx, term, launch);
        };
        let held = holders.start(ctx.authority.session(), term, launch);
        if let Some(held) = held.map_err(TerminalError::System)? {
            return attach(ctx, term, held).map_err(TerminalError::System);
        }
        let terminal = spawn(ctx, term, launch)?;
        let warning = "this terminal will not survive a restart of apexd: its holder did not \
                       start; check that the state directory is writable and supports sockets";
        ctx.notify(Level::Warning, warning.into());
        Ok(terminal)
    }

    fn spawn_task(
        &mut self,
        ctx: &Context,
        term: TermId,
        mut terminal: Terminal,
        is_adopted: bool,
    ) {
        let observer = self.mailbox.map(move |it| Event::Activity(term, it));
        terminal.share(&self.shared, observer);
        let directory = ctx.state().term(term).map(|shown| shown.cwd.clone());
        let observer = self.mailbox.map(move |event| Event::Shell(term, event));
        terminal.follow_commands(observer, directory.unwrap_or_default(), is_adopted);
        self.shared.update(ctx.state().meta());
        let (controls, receiver) = mpsc::unbounded_channel();
        let handle = Handle {
            keys: terminal.keys(),
            controls,
            route: None,
            seats: Seats::default(),
            typist: None,
            opener: None,
            awaits_window_until: Some(ctx.now().after(FIRST_WINDOW_MS)),
            slot: Some(self.launcher.slot()),
        };
        self.open.insert(term, handle);
        let mailbox = self.mailbox.clone();
        let report: Report = Box::new(move |kind, resume| {
            Box::pin(std::future::ready(mailbox.post(Event::Report {
                term,
                kind,
                resume,
            })))
        });
        while self.tasks.try_join_next().is_some() {}
        self.tasks.spawn(terminal.attend(receiver, report));
    }

    /// Accepts input, and returns the reply if one is due. Later input from the same UI bypasses
    /// the session.
    fn input(&mut self, ctx: &mut Context, sender: &Reply, input: &Input) -> Option<Response> {
        self.on_input(ctx, sender.attachment, input.term, &input.bytes);
        let refuse = |code, message: &str| Some(Err(ErrorMessage::new(code, message)));
        let Some(handle) = self.open.get_mut(&input.term).filter(|it| it.is_running()) else {
            return refuse(ErrorCode::NotFound, "the terminal's program has exited");
        };
        if !may_type(ctx, sender.attachment) && !handle.keys.has_received(input) {
            return refuse(
                ErrorCode::NotLeader,
                "this UI only watches; take over to type",
            );
        }
        if let Some(connection) = sender.connection()
            && handle.typist == Some(sender.attachment)
        {
            let open = || {
                self.routes
                    .open(connection, input.term, handle.keys.clone())
            };
            handle.route.get_or_insert_with(open);
        }
        handle.keys.receive(input)
    }

    fn on_input(&mut self, ctx: &mut Context, sender: AttachmentId, term: TermId, bytes: &[u8]) {
        if seats::is_typing(bytes) && may_type(ctx, sender) {
            self.on_typing(ctx, sender, term);
        }
    }

    fn on_typing(&mut self, ctx: &mut Context, sender: AttachmentId, term: TermId) {
        if let Some(handle) = self.open.get_mut(&term).filter(|_| is_ui(ctx, sender)) {
            handle.seats.on_typing(sender);
            self.follow_typist(ctx, term);
        }
    }

    fn follow_typist(&mut self, ctx: &mut Context, term: TermId) {
        if let Some(handle) = self.open.get_mut(&term)
            && handle.follow_typist(ctx)
        {
            let activity = Activity::Typist(handle.typist);
            self.activities.publish(ctx, term, activity);
        }
    }

    /// Returns the connection of the UI that typed last in a terminal, or else of the leading UI.
    fn user_of(&self, ctx: &Context, term: TermId) -> Option<ConnectionId> {
        let typist = self.open.get(&term).and_then(|handle| handle.typist);
        let connection = typist.and_then(|ui| ctx.authority.connection_of(ui));
        connection.or_else(|| ctx.leading_connection())
    }

    /// Handles a task's report.
    pub(in crate::session) fn event(&mut self, ctx: &mut Context, event: Event) {
        let (term, kind, resume) = match event {
            Event::Report { term, kind, resume } => (term, kind, resume),
            Event::Cleared(tool, code) => {
                let exited = ToolTerminalReply::Exited(code);
                return ctx.answer(&tool, TypedTerminalRequest::open_for_tool().encode(&exited));
            }
            Event::Activity(term, activity) => return self.activities.publish(ctx, term, activity),
            Event::Shell(..) => return,
        };
        match kind {
            TerminalEvent::Frame(frame) => {
                record_frame(ctx, term, &frame);
                ctx.settle();
                let user = self.user_of(ctx, term);
                resume_when_ready(resume, user.and_then(|it| ctx.clients.queue(it)));
            }
            TerminalEvent::Copied(text) => {
                if let Some(user) = self.user_of(ctx, term) {
                    ctx.out
                        .push(Output::Send(user, ServerMessage::Copied { term, text }));
                }
            }
            TerminalEvent::Exited(code) => {
                if let Some(handle) = self.open.get_mut(&term) {
                    handle.slot = None;
                }
                record_exit(ctx, term, code);
                ctx.settle();
                self.clear(term, code);
                self.exits.push((None, resume));
            }
        }
    }

    /// Notes that everything recorded so far has been sent to the journal, and ends at `last`.
    pub(in crate::session) fn journal_flushed(&mut self, last: Place) {
        for (place, _) in &mut self.exits {
            place.get_or_insert(last);
        }
    }

    /// Releases the holders whose exit statuses are now in the journal.
    pub(in crate::session) fn journal_written(&mut self, written: Place) {
        let is_written = |place: Place| place <= written;
        for (_, resume) in self
            .exits
            .extract_if(.., |(place, _)| place.is_some_and(is_written))
        {
            let _ = resume.send(());
        }
    }

    /// Follows the UIs that come and go, and closes the terminals that no window shows any more.
    pub(in crate::session) fn advance(&mut self, ctx: &mut Context) {
        if ctx.state().terms().next().is_none() {
            return;
        }
        self.shared.update(ctx.state().meta());
        self.owned.advance(ctx);
        let windowless = terminals::unseen_terms(ctx.authority.node());
        self.open.retain(|term, handle| {
            if handle.follow_typist(ctx) {
                let activity = Activity::Typist(handle.typist);
                self.activities.publish(ctx, *term, activity);
            }
            handle
                .awaits_window_until
                .take_if(|_| !windowless.contains(term));
            handle.is_running() || handle.awaits_window_until.is_some()
        });
        let mut has_deleted = false;
        for term in windowless {
            let deadline = self.open.get(&term).and_then(|it| it.awaits_window_until);
            if deadline.is_some_and(|deadline| ctx.now() < deadline) {
                continue;
            }
            if self.open.remove(&term).is_some_and(|it| it.is_running()) {
                let (process, code) = (ProcessId::new(term.raw()), HUNG_UP_CODE);
                ctx.append_meta(MetaOp::ProcExit { process, code });
            }
            self.clear(term, HUNG_UP_CODE);
            has_deleted |= ctx
                .authority
                .node_mut()
                .delete_shard(Shard::Term(term))
                .is_ok();
        }
        if has_deleted {
            self.activities.forget_closed(ctx.state());
            ctx.settle();
        }
    }

    /// Adopts the terminals of a restored session from their holders, and records the others as
    /// killed. It must run before any client attaches.
    pub(in crate::session) async fn adopt(&mut self, ctx: &mut Context) {
        let found = match &self.holders {
            Some(holders) => holders.find(Some(ctx.authority.session())).await,
            None => Vec::new(),
        };
        let running = ctx.state().terms().filter(|(_, term)| term.is_running());
        let running: Vec<TermId> = running.map(|(id, _)| id).collect();
        for (term, held) in found {
            if !running.contains(&term) {
                self.tasks.spawn(held.close());
                continue;
            }
            match attach(ctx, term, held) {
                Ok(mut terminal) => {
                    record_frame(ctx, term, &terminal.first_frame());
                    self.spawn_task(ctx, term, terminal, true);
                }
                Err(error) => tracing::error!("cannot adopt a terminal: {error}"),
            }
        }
        for term in running.iter().filter(|id| !self.open.contains_key(id)) {
            record_exit(ctx, *term, LOST_STATUS);
        }
        if !running.is_empty() {
            ctx.settle();
            ctx.out.clear();
        }
    }

    /// Closes the terminals, or records their last output and leaves them to the next daemon.
    ///
    /// Meanwhile it drains the session's queue, and drops the items that `select` does not return.
    pub(in crate::session) async fn stop<T>(
        &mut self,
        ctx: &mut Context,
        cause: StopCause,
        queue: &mut mpsc::UnboundedReceiver<T>,
        select: impl Fn(T) -> Option<Event>,
    ) {
        let is_handing_over = self.holders.as_ref().is_some_and(|holders| match cause {
            StopCause::Deleted => false,
            StopCause::DaemonExit => holders.is_handing_over(),
            StopCause::Panic => true,
        });
        self.shared
            .is_handing_over
            .store(is_handing_over, Ordering::SeqCst);
        self.shared.is_stopping.store(true, Ordering::SeqCst);
        self.open.clear();
        // After a panic the state may be inconsistent, so nothing more is recorded.
        let select = move |item| select(item).filter(|_| cause != StopCause::Panic);
        while !self.tasks.is_empty() {
            // The journal no longer reports progress, so no task may wait for it.
            self.exits.clear();
            let event = tokio::select! {
                Some(item) = queue.recv() => select(item),
                _ = self.tasks.join_next() => None,
            };
            if let Some(event) = event {
                self.event(ctx, event);
            }
        }
        for _ in 0..queue.len() {
            if let Some(event) = queue.try_recv().ok().and_then(&select) {
                self.event(ctx, event);
            }
        }
        if let Some(holders) = self.holders.as_ref().filter(|_| !is_handing_over) {
            holders.close(Some(ctx.authority.session())).await;
        }
    }
}

/// Creates a terminal's shard, and names the terminal in its program's environment.
fn create(
    ctx: &mut Context,
    launch: &mut Launch,
    size: (u16, u16),
    directory: &str,
) -> Result<TermId, ErrorMessage> {
    let node = ctx.authority.node_mut();
    let (term, _) = terminals::new_term(node, size, launch.name.clone(), directory.into())
        .map_err(|error| ErrorMessage::new(ErrorCode::BadOp, error.to_string()))?;
    let parent = Parent::Terminal(term).encode(ctx.authority.session());
    launch
        .variables
        .insert(caller::VARIABLE.into(), parent.into());
    Ok(term)
}

/// Refuses a request that has no reply.
fn send_error(ctx: &mut Context, sender: &Reply, error: ErrorMessage) {
    if let Some(connection) = sender.connection() {
        let shards = Vec::new();
        ctx.out.push(Output::Send(
            connection,
            ServerMessage::Error { error, shards },
        ));
    }
}

/// Allows the next frame once a queue has room for it, so that a slow UI gets fewer frames.
fn resume_when_ready(resume: oneshot::Sender<()>, queue: Option<&SendQueue>) {
    let Some(queue) = queue.filter(|queue| !queue.has_room()).cloned() else {
        let _ = resume.send(());
        return;
    };
    tasks::spawn(async move {
        drop(tokio::time::timeout(FRAME_DELAY_MAX, queue.room()).await);
        let _ = resume.send(());
    });
}

fn scrollback_count(ctx: &Context) -> usize {
    usize::try_from(ctx.state().meta().limits.scrollback_count).unwrap_or(usize::MAX)
}

fn spawn(ctx: &Context, term: TermId, launch: &Launch) -> Result<Terminal, TerminalError> {
    let missing = || TerminalError::System(io::ErrorKind::NotFound.into());
    let shown = ctx.state().term(term).ok_or_else(missing)?;
    Terminal::spawn(launch, shown, scrollback_count(ctx))
}

fn attach(ctx: &Context, term: TermId, held: Held) -> io::Result<Terminal> {
    let shown = ctx.state().term(term).ok_or(io::ErrorKind::NotFound)?;
    Terminal::adopt(held, shown, scrollback_count(ctx))
}

fn record_frame(ctx: &mut Context, term: TermId, frame: &Frame) {
    if let Err(error) = terminals::show_frame(ctx.authority.node_mut(), term, frame) {
        tracing::warn!("cannot record a terminal's screen update: {error}");
    }
}

fn record_exit(ctx: &mut Context, term: TermId, code: i32) {
    let process = ProcessId::new(term.raw());
    ctx.append_meta(MetaOp::ProcExit { process, code });
    if let Err(error) =
        terminals::append_term(ctx.authority.node_mut(), term, TermOp::Exit { code })
    {
        // Its last window was closed.
        tracing::debug!("cannot record that a terminal exited: {error}");
    }
}

#[cfg(test)]
mod tests;
