//! The editor. [`App`] handles events from the front end and the daemon, and passes input to the
//! router. Both delegate to parts, which own their state and do the work.
//!
//! Front ends reach it only through [`crate::Model`], which calls its methods in the right order.

mod commands;
mod editor;
mod events;
mod failure;
mod input;
mod overlay;
mod router;
mod screen;
mod sync;
mod terminal;
mod tools;
mod vim;
mod windows;
mod workspace;

use std::rc::Rc;
use std::sync::Arc;

use apex_core::exec::Kind;
use apex_core::exec::{self, Engine, JobResult};
use apex_core::ids::{Millis, RequestId, Shard, ViewId};
use apex_core::model::buffer::Buffer;
use apex_core::model::entry::Op;
use apex_core::protocol::features::{Feature, Features};
use apex_core::protocol::v2::extension::Request;
use apex_core::protocol::v2::{ClientMessage, Hello, ServerMessage};
use apex_core::replica::client::{Client, ClientEvent};

pub use self::commands::key_help::key_table;
use self::commands::running::Goal;
pub use self::editor::clipboard::LEN_MAX as TERMINAL_COPY_LEN_MAX;
pub use self::events::{Effect, Event, Exit, FileArgument, Media, Opening, Picture};
use self::failure::Failure;
use self::input::actions;
pub use self::input::actions::default_keymap;
use self::input::bindings::Bindings;
use self::input::bindings::tool_keymaps::ToolKeymaps;
use self::input::gate::Wait;
use self::router::Router;
pub use self::screen::regions::Region;
use self::screen::render::{Layers, Renderer};
use self::screen::{regions, themes};
use self::sync::awaited::{self, Awaited};
use self::sync::connection::{self, Connection};
use self::sync::earlier_edits::EarlierEdits;
use self::sync::excerpt::Excerpt;
use self::sync::exit;
use self::sync::feed::Feed;
use self::sync::focused::Focused;
use self::sync::lead::Lead;
use self::sync::overdue::Overdue;
use self::sync::pending::{self, Turn};
use self::sync::placeholders;
use self::sync::presence;
use self::sync::receive::receive;
use self::sync::recovery;
pub use self::sync::startup::fresh_window;
use self::terminal::delivery::Transport;
use self::terminal::outer::Outer;
use self::terminal::views::TerminalViews;
use self::tools::channel::{self, Channel};
use self::tools::questions;
use self::tools::viewports::Viewports;
pub use self::windows::geometry::catalog::STDIN_WINDOW;
pub use self::windows::media::Embed;
use self::windows::scroll::AutoScroll;
use self::windows::{home, placement};
use self::workspace::Workspace;
use crate::input::{Edit, Input, Mouse, MouseReport};
use crate::layout::Size;
use crate::spool::HeldTexts;
use crate::theme::Theme;
use crate::theme::scheme::Scheme;
use crate::view::grid::Grid;
use crate::view::{Frame, Status};

/// Returns whether a name is that of a built-in command.
pub fn is_built_in(name: &str) -> bool {
    exec::find(name).is_some_and(|command| command.name == name)
}

/// Work that is put off until a typed key has been painted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Deferred {
    Nothing,
    Settle,
    Repaint,
}

/// The state of the editor.
#[derive(Debug)]
pub struct App {
    ws: Workspace,
    router: Router,
    channel: Channel,
    terminal_views: TerminalViews,
    outer: Outer,
    auto_scroll: AutoScroll,
    renderer: Renderer,
    viewports: Viewports,
    excerpt: Excerpt,
    awaited: Option<Awaited>,
    earlier_edits: EarlierEdits,
    connection: Connection,
    feed: Feed,
    lead: Lead,
    overdue: Overdue,
    deferred: Deferred,
}

impl App {
    /// Creates a UI that attaches with `hello`.
    #[must_use]
    pub fn new(hello: Hello, mut opening: Opening, size: Size, seed: u64) -> Self {
        let bindings = Bindings::new(default_keymap(), &opening.keys);
        let vim_keys = opening.vim_keys.or(bindings.keymap.has_vim_keys());
        let mut ws = Workspace::new(hello, size);
        ws.session.delivery.next_stream = seed;
        (ws.peers.name, ws.own_vim_keys) = (opening.name.take(), vim_keys);
        Self {
            ws,
            awaited: opening.waits.then(Awaited::default),
            earlier_edits: EarlierEdits::default(),
            router: Router::new(opening, bindings, actions::functions()),
            channel: Channel::default(),
            terminal_views: TerminalViews::default(),
            outer: Outer::default(),
            auto_scroll: AutoScroll::default(),
            renderer: Renderer::default(),
            viewports: Viewports::default(),
            excerpt: Excerpt::default(),
            connection: Connection::Up,
            feed: Feed::default(),
            lead: Lead::default(),
            overdue: Overdue::default(),
            deferred: Deferred::Nothing,
        }
    }

    /// Leaves long computations to [`Effect::Job`]. By default they run inside [`Self::update`].
    pub const fn use_workers(&mut self) {
        self.router.commands.has_workers = true;
    }

    /// Handles an event.
    pub fn update(&mut self, now: Millis, event: Event) {
        self.ws.now = now;
        if let Event::Mouse(report, None) = event {
            return self.router.hover(&mut self.ws, report);
        }
        let is_typing = self.is_typing(&event);
        if !is_typing {
            self.run_deferred();
        }
        let ws = &mut self.ws;
        match event {
            Event::Input(input) => self.accept_input(input),
            Event::SideWheel { x, y, columns } => editor::mouse::side_wheel(ws, x, y, columns),
            Event::Mouse(report, mouse) => self.accept_mouse(report, mouse),
            Event::Resize(size) => ws.geometry.size = size,
            Event::Foreground(has_focus) => {
                self.terminal_views.is_in_background = !has_focus;
                if has_focus {
                    self.router.clipboard.request(ws);
                }
            }
            Event::Message(message) => self.route_message(message),
            Event::Lost(why) if ws.session.is_attached() => {
                self.connection.lose(ws, why);
                self.router.call_engine(&mut self.ws, Engine::disconnected);
                for save in pending::take_saves(&mut self.ws) {
                    self.router
                        .call_engine(&mut self.ws, |engine, env| engine.start(env, save));
                }
            }
            Event::Lost(why) => {
                self.end(format!("disconnected before the session was loaded: {why}"));
            }
            Event::Connected(features) => self.connect(features),
            Event::Quit => self.router.exit_guard.force(ws),
            Event::Fatal(why) => self.end(why),
            Event::Surroundings(surroundings) => self.router.themes.configure(surroundings),
            Event::Keys(file) => self.router.reload_keys(ws, &file),
            Event::ClipboardProgram(is_present) => self.router.clipboard.set_program(is_present),
            Event::JobDone(result) => self.finish_job(result),
            Event::SpoolFailed(error) => ws.error(&recovery::spool_error(&error)),
            Event::Kept(dump) => self.router.recovery.report_divergence(ws, dump),
            Event::Clipboard(text) => self.router.clipboard.receive(text),
            Event::Failed(error) => ws.error(&error),
            Event::Probed { probe, found } => {
                self.router
                    .call_engine(&mut self.ws, |engine, env| engine.probed(env, probe, found));
            }
            Event::Rest => {
                for event in ws.session.client.do_idle_work(&mut ws.session.outbox) {
                    self.route_client_event(&event);
                }
            }
            Event::Due => self.router.on_deadline(ws),
        }
        if is_typing && !self.ws.pending.is_shown() {
            self.router.run_pending(&mut self.ws);
        }
        if is_typing && self.ws.pending.is_shown() && self.router.gate.is_empty() {
            self.terminal_views.follow_output(&mut self.ws);
            self.deferred = Deferred::Settle;
        } else {
            self.settle();
        }
        let wait = self.wait();
        self.router.gate.observe(&self.ws, wait);
        self.overdue.update(&self.ws, &self.router.commands.engine);
        self.ws.follow_decorations();
    }

    /// Sends the first messages of a connection.
    fn connect(&mut self, features: Features) {
        let ws = &mut self.ws;
        ws.session.client.set_daemon_features(features);
        ws.session.delivery.transport = if features.has(Feature::TerminalInput) {
            Transport::Numbered
        } else {
            Transport::Plain
        };
        if features.has(Feature::Sharing) {
            let share = Effect::Request(RequestId::default(), Request::Share);
            ws.effects.push(share);
        }
        self.feed.connect(features, &self.router.startup.opening);
        if ws.session.is_attached() {
            let hello = self.rejoin();
            let inventory = self.inventory();
            self.ws.effects.extend(inventory);
            return self.ws.effects.push(Effect::Send(hello));
        }
        // Files would change the screen that an excerpt shows.
        if self.router.startup.opening.files.is_empty()
            && let Some((id, request)) = self.excerpt.request(ws)
        {
            ws.effects.push(Effect::Request(id, request));
        }
        let inventory = self.feed.inventory(ws, &self.router.startup.opening);
        ws.effects.extend(inventory);
        ws.effects.push(Effect::Send(ws.session.client.hello()));
    }

    /// Returns the request that precedes one for a snapshot.
    pub(crate) fn inventory(&mut self) -> Option<Effect> {
        self.feed
            .inventory(&mut self.ws, &self.router.startup.opening)
    }

    fn finish_job(&mut self, result: JobResult) {
        let turn = Turn::for_job(&mut self.ws);
        self.router
            .call_engine(&mut self.ws, |engine, env| engine.job_done(env, result));
        turn.end(&mut self.ws);
    }

    /// Takes what the front end must do.
    pub fn take_effects(&mut self) -> Vec<Effect> {
        std::mem::take(&mut self.ws.effects)
    }

    /// Takes the request to exit.
    pub const fn take_exit(&mut self) -> Option<Exit> {
        self.ws.exit.take()
    }

    pub(crate) const fn has_excerpt(&self) -> bool {
        self.excerpt.shown.is_some()
    }

    /// Returns whether an event is typing in a body, or terminal output. These are painted before
    /// tags and layout are updated.
    fn is_typing(&self, event: &Event) -> bool {
        self.wait().is_none()
            && !self.router.overlays.has_keyboard()
            && match event {
                Event::Input(input) => match self.router.peek(&self.ws, input.clone()) {
                    Some(Input::Key(_)) => self.has_program(),
                    Some(Input::Edit(
                        Edit::Type(_) | Edit::Newline | Edit::Tab | Edit::Erase(_),
                    )) => {
                        matches!(self.ws.focus, Some(ViewId::Body(_)))
                    }
                    _ => false,
                },
                Event::Message(ServerMessage::Entries(records)) => records
                    .iter()
                    .all(|(shard, _)| matches!(shard, Shard::Term(_))),
                _ => false,
            }
    }

    fn run_deferred(&mut self) {
        if self.deferred == Deferred::Settle {
            let before = self.ws.geometry.revision();
            self.settle();
            self.ws.follow_decorations();
            self.deferred = if self.ws.geometry.revision() == before {
                Deferred::Nothing
            } else {
                Deferred::Repaint
            };
        }
    }

    /// Lets the parts catch up with the session, and replays held input.
    fn settle(&mut self) {
        if !self.ws.session.is_attached() {
            self.excerpt.arrange(&self.ws);
            if let Some(shown) = &mut self.excerpt.shown {
                self.router.themes.update(shown);
            }
            return self.ws.arrange();
        }
        loop {
            self.lead
                .update(&mut self.ws, !self.router.startup.is_finished());
            home::store(&mut self.ws);
            self.router.resume_paste(&mut self.ws);
            self.router.recovery.restore(&mut self.ws);
            for open in self.router.startup.advance(&mut self.ws) {
                if let Some(awaited) = &mut self.awaited {
                    awaited.previous = self.ws.focus;
                }
                self.router.start(&mut self.ws, Goal::Argument, open);
            }
            self.router.advance_floating(&mut self.ws);
            self.router.run_pending(&mut self.ws);
            self.router.call_engine(&mut self.ws, Engine::poll);
            self.router.run_pending(&mut self.ws);
            self.ws.refresh();
            self.router.startup.try_finish(
                &mut self.ws,
                &mut self.router.gate,
                &self.router.bindings.keymap,
            );
            if self.router.startup.is_finished() {
                if let Some(awaited) = &mut self.awaited {
                    awaited.update(&mut self.ws, self.router.startup.error());
                }
                home::settle_in(&mut self.ws);
                if let Some(question) = self.earlier_edits.next_question(&self.ws) {
                    self.router.overlays.push(question);
                }
            }
            self.router.themes.update(&mut self.ws);
            let selected = self.router.overlays.dialogs.selected_theme();
            self.router.themes.preview(&mut self.ws, selected);
            // Windows do not move under a pressed button.
            if self.router.pointer.is_idle() {
                placement::update(
                    &mut self.ws,
                    self.router.commands.engine.is_busy_with(Kind::Layout),
                );
            }
            self.router.update_windows(&mut self.ws);
            self.router.follow.update(&mut self.ws);
            self.router.update_help(&mut self.ws);
            self.auto_scroll.update(&mut self.ws);
            self.router.rows.update(&mut self.ws);
            self.router.media.update(&mut self.ws);
            self.terminal_views.follow_output(&mut self.ws);
            self.terminal_views.notify_programs(&mut self.ws);
            if self.router.startup.is_finished() {
                self.router.observe_jumps(&self.ws);
            }
            if !self.router.advance(&mut self.ws) {
                return;
            }
        }
    }

    fn wait(&self) -> Option<Wait> {
        self.router.wait(&self.ws)
    }

    fn accept_mouse(&mut self, report: MouseReport, mouse: Option<Mouse>) {
        self.router.terminal.reported = Some(report);
        if let Some(mouse) = mouse {
            self.accept_input(Input::Mouse(mouse));
        }
        self.router.terminal.reported = None;
    }

    fn accept_input(&mut self, input: Input) {
        // Before the first frame, a click has no meaning.
        let is_blank = !self.ws.session.is_attached() && self.excerpt.shown.is_none();
        if !(is_blank && matches!(input, Input::Mouse(_))) {
            self.lead.note_input();
            let result = self.router.accept(&mut self.ws, input);
            self.router.conclude(&mut self.ws, result);
        }
    }

    fn route_message(&mut self, message: ServerMessage) {
        let ws = &mut self.ws;
        if self.excerpt.receive(ws, &message) {
            return;
        }
        if let ServerMessage::Reply { request, answer } = &message {
            ws.session.delivery.on_reply(*request, answer);
        }
        self.feed.observe(&message);
        let was_attached = ws.session.is_attached();
        if was_attached && let ServerMessage::Copied { term, text } = message {
            return self.router.clipboard.offer(ws, term, text);
        }
        self.router
            .recovery
            .before_message(ws, &self.connection, &message);
        if let Some(error) = self.connection.rejection(&message) {
            if let Some(why) = connection::on_rejected(ws, error) {
                self.end(why);
            }
            return;
        }
        self.connection.save_views(ws, &message);
        ws.causes.keyboard.has_queue =
            !self.router.gate.is_empty() || self.router.macros.is_playing();
        self.router.running.on_message(ws, &message);
        let focused = Focused::before(ws, &message);
        let watched = editor::rewrites::watch(ws, &message);
        let events = receive(ws, message);
        self.router.editor.after_message(ws, watched);
        if let Some(focused) = focused {
            focused.report_if_closed(ws, &mut self.router.gate);
        }
        self.router.recovery.after_message(ws, &events);
        self.router.terminal.check_echo(ws);
        if !was_attached && ws.session.is_attached() {
            if let Some(shown) = self.excerpt.shown.take() {
                (ws.focus, self.router.startup.shown_focus) = (shown.focus, shown.focus);
                ws.last_window = shown.focus.and_then(ViewId::window);
                ws.message = shown.message;
                // Held clicks were aimed at the excerpt's layout, which a listing would change.
                if !self.router.gate.is_empty() {
                    self.router.startup.opening.directory = None;
                }
            }
            ws.refresh();
            self.router.clipboard.request(ws);
        }
        for event in &events {
            self.route_client_event(event);
        }
    }

    fn route_client_event(&mut self, event: &ClientEvent) {
        let ws = &mut self.ws;
        terminal::attention::receive(ws, event);
        if let Some(name) = ws.peers.receive(&mut ws.session, event) {
            ws.info(format!("{name} has left"));
        }
        if let Some(received) = self.channel.receive(&mut ws.session, event) {
            if matches!(received, channel::Received::Reset) {
                self.viewports = Viewports::default();
            }
            self.router.route_channel(ws, received);
        }
        match event {
            _ if self.router.commands.engine.owns(event) => {}
            ClientEvent::Welcome | ClientEvent::Resumed => {
                self.connection = Connection::Up;
                ws.session.claim_attachments();
                ws.pending.on_reconnect();
                ws.clear_lease_request();
                if matches!(event, ClientEvent::Welcome) {
                    self.router.editor.end_undo_step();
                    self.router.notices.load(ws.state().meta());
                    questions::update_all(ws);
                    self.router.bindings.load_tools(ws);
                }
            }
            ClientEvent::Entries(records) => {
                let mut has_keymaps = false;
                for record in records {
                    if let Op::Meta(op) = &record.entry.op {
                        self.router.route_meta(&mut self.ws, op);
                        has_keymaps |= ToolKeymaps::depend_on(op);
                    }
                }
                if has_keymaps {
                    self.router.bindings.load_tools(&self.ws);
                }
            }
            ClientEvent::Reply { request, answer } => {
                if ws.session.checked.remove(request)
                    && let Err(error) = answer
                {
                    ws.error(&error.message);
                }
                self.router.overlays.dialogs.on_reply(ws, *request, answer);
                self.router.media.on_reply(ws, *request, answer);
                self.router.startup.on_reply(ws, *request, answer);
                let trusted = self.router.overlays.trust.on_reply(ws, *request, answer);
                let next = self.router.completer.on_reply(ws, *request, answer);
                self.router.route_late(&mut self.ws, next.or(trusted));
            }
            ClientEvent::Decided {
                outcome: Err(refusal),
                ..
            } => ws.error(refusal),
            ClientEvent::LeadershipChanged => ws.clear_lease_request(),
            ClientEvent::Recovered(text) => ws.info(text),
            ClientEvent::Diverged(divergence) => {
                self.feed.has_diverged = true;
                recovery::dump_divergence(ws, divergence);
            }
            ClientEvent::Error(error) if ws.session.is_attached() => ws.error(error),
            ClientEvent::Error(error) => connection::on_attach_refused(ws, error),
            ClientEvent::FollowUp(follow_up) => self.router.expect_follow_up(ws, follow_up),
            ClientEvent::Decided { .. } | ClientEvent::Overtaken { .. } => {}
        }
        self.router
            .call_engine(&mut self.ws, |engine, env| engine.handle(env, event));
    }

    fn end(&mut self, why: String) {
        let lines: Vec<_> = [why].into_iter().chain(self.owed()).collect();
        self.ws.exit = Some(Exit::Fail(lines.join("\n")));
    }

    pub(crate) fn status(&self) -> Status {
        if self.excerpt.shown.is_some() && !self.router.gate.is_empty() {
            return Status {
                text: "attaching; your input is queued".into(),
                is_alarm: false,
            };
        }
        let overdue = self.overdue.warning(&self.ws, &self.router.commands.engine);
        let is_alarm = overdue.is_some();
        // A dialog and an `Edit` explain their own waits.
        let held = match self.wait() {
            _ if !self.router.gate.is_announced(self.ws.now) => None,
            Some(Wait::Dialog | Wait::Edit) => None,
            Some(Wait::Clipboard) => Some("keys wait for the clipboard; Esc cancels".to_owned()),
            Some(Wait::Tool) => Some("keys wait for the tool; Esc cancels".to_owned()),
            _ => Some("keys wait for the window; Esc cancels".to_owned()),
        };
        let text = match (overdue, held) {
            (Some(overdue), Some(_)) => Some(format!("{overdue}; Esc cancels")),
            (overdue, held) => overdue.or(held),
        };
        if let Some(text) = text.filter(|_| !self.ws.message.is_alarm) {
            return Status { text, is_alarm };
        }
        let offline = self.connection.status(|| pending::text(&self.ws));
        self.router.status(&self.ws, offline).status
    }

    fn paint(&self, is_incremental: bool) -> Frame {
        let matches = self.router.overlays.search.matches(&self.ws);
        let layers = Layers {
            matches: matches
                .as_ref()
                .map(|(view, spans)| (*view, spans.as_slice())),
            status: self.status(),
            sweep: self.router.pointer.sweep(),
            echo: self.router.terminal.echo.shown(),
            modal: self.router.modal(&self.ws),
        };
        let ws = self.excerpt.shown.as_deref().unwrap_or(&self.ws);
        self.renderer.paint(ws, &layers, is_incremental)
    }

    /// Paints the screen from scratch.
    #[must_use]
    pub fn grid(&self) -> Grid {
        let mut grid = self.paint(false).grid;
        self.router.media.paint(&self.ws, &mut grid);
        placeholders::paint(&self.ws, &mut grid);
        self.router.overlays.paint(&self.ws, &mut grid);
        Rc::unwrap_or_clone(grid)
    }

    /// Paints the screen, reusing what has not changed since the last frame.
    pub fn frame(&mut self) -> Rc<Grid> {
        if self.excerpt.shown.is_some() {
            return self.paint(false).grid;
        }
        let frame = self.paint(true);
        let mut grid = self.renderer.present(&mut self.ws, frame);
        self.router.media.paint(&self.ws, &mut grid);
        placeholders::paint(&self.ws, &mut grid);
        self.router.overlays.paint(&self.ws, &mut grid);
        grid
    }

    pub(crate) fn regions(&self) -> Vec<Region> {
        regions::visible(&self.ws)
    }

    pub(crate) const fn awaits_clipboard(&self) -> bool {
        self.router.clipboard.is_awaited()
    }

    pub(crate) fn holds_input(&self) -> bool {
        !self.router.gate.is_empty()
    }

    pub(crate) fn is_settled(&self) -> bool {
        self.ws.session.is_attached() && !self.ws.session.is_offline() && !self.is_owing()
    }

    pub(crate) fn is_at_risk(&self) -> bool {
        let router = &self.router;
        self.ws.session.is_attached()
            && exit::is_at_risk(
                &self.ws,
                &router.commands.engine,
                &router.gate,
                &router.recovery,
            )
    }

    pub(crate) fn must_ask_before_leaving(&self) -> bool {
        self.router.exit_guard.must_ask(&self.ws)
    }

    /// Takes back the request to leave, and tells the user why.
    pub(crate) fn ask_before_leaving(&mut self) {
        self.router.overlays.dialogs.next_session = None;
        let warning = self.router.exit_guard.ask(&self.ws, Vec::new());
        self.ws.error(&warning);
    }

    pub(crate) fn embeds(&self, grid: &Grid) -> Vec<Embed> {
        self.router.media.embeds(&self.ws, grid)
    }

    /// Takes the changes to the front end's title and mouse mode.
    pub(crate) fn take_outer(&mut self) -> Vec<Effect> {
        self.outer.update(&self.ws)
    }

    /// Returns whether deferred work has changed the screen since the last frame.
    pub const fn take_stale(&mut self) -> bool {
        let is_stale = matches!(self.deferred, Deferred::Repaint);
        if is_stale {
            self.deferred = Deferred::Nothing;
        }
        is_stale
    }

    /// Returns whether the predicted terminal echo has changed since the last call.
    pub fn take_expected(&mut self) -> bool {
        self.router.terminal.echo.take_changed()
    }

    /// Returns the session's theme.
    #[must_use]
    pub fn theme(&self) -> Theme {
        themes::built_in(&self.ws)
    }

    /// Returns the loaded theme, once the session is attached.
    pub(crate) fn scheme(&self) -> Option<&Arc<Scheme>> {
        self.router.themes.scheme()
    }

    /// Returns whether keys go to a program in a terminal window.
    #[must_use]
    pub fn has_program(&self) -> bool {
        !self.router.overlays.has_keyboard() && terminal::has_focus(&self.ws)
    }

    /// Returns whether an event only sends a key to a program, and so needs no repaint.
    #[must_use]
    pub fn is_for_program(&self, event: &Event) -> bool {
        matches!(event, Event::Input(Input::Key(_)))
            && self.has_program()
            && self.is_typing(event)
            && self.ws.message == Status::default()
            && !self.ws.session.is_offline()
            && !self.ws.session.delivery.has_stopped()
            && !self.ws.scrolled_back.contains(&self.ws.command_view())
    }

    /// Returns whether there is idle work for [`Event::Rest`].
    #[must_use]
    pub fn can_rest(&self) -> bool {
        !self.ws.session.is_offline() && self.client().has_idle_work()
    }

    /// Returns when the front end should send [`Event::Due`].
    #[must_use]
    pub fn deadline(&self) -> Option<Millis> {
        let deadlines = [
            self.router.deadline(self.ws.now),
            self.overdue.deadline(self.ws.now),
            self.ws.session.delivery.deadline(),
        ];
        deadlines.into_iter().flatten().min()
    }

    /// Returns the protocol client.
    #[must_use]
    pub const fn client(&self) -> &Client {
        &self.ws.session.client
    }

    /// Returns the first message of a later connection.
    pub fn rejoin(&mut self) -> ClientMessage {
        self.connection.rejoin(&mut self.ws.session)
    }

    /// Takes the messages to send to the daemon.
    pub fn flush(&mut self) -> Vec<ClientMessage> {
        self.run_deferred();
        if let Some(frame) = self.renderer.last_frame() {
            self.viewports.report(&mut self.ws, frame);
            presence::report(&mut self.ws, frame);
        }
        self.lead.report(&mut self.ws);
        self.feed.report(&mut self.ws, &self.router.commands.engine);
        self.connection.flush(&mut self.ws.session)
    }

    /// Takes the extension requests to send after the messages of [`Self::flush`].
    pub fn take_extensions(&mut self) -> Vec<(RequestId, Request)> {
        std::mem::take(&mut self.ws.session.extensions)
    }

    /// Takes terminal input that can be sent ahead of [`Self::flush`].
    pub fn take_keys(&mut self) -> Vec<ClientMessage> {
        self.ws.session.take_terminal_input()
    }

    pub(crate) fn take_numbered_keys(&mut self) -> Vec<(RequestId, Request)> {
        self.ws.session.take_numbered_input()
    }

    /// Takes the final messages to the daemon.
    pub fn leave(&mut self) -> Vec<ClientMessage> {
        let mut messages = self.flush();
        messages.push(ClientMessage::Detach);
        messages
    }

    /// Clears the last message, unless it explains why attaching failed.
    pub fn hush(&mut self) {
        if self.ws.session.is_attached() {
            self.ws.unseen = None;
            self.ws.clear_message();
        }
    }

    /// Returns an error that the user has not seen, or says that the user has aborted.
    #[must_use]
    pub fn complaint(&self) -> Option<String> {
        match &self.ws.unseen {
            Some(Failure::Error(error)) => Some(error.clone()),
            _ => awaited::failure(&self.ws),
        }
    }

    /// Returns whether the UI should wait for the daemon to confirm edits or saves before exiting.
    #[must_use]
    pub fn is_owing(&self) -> bool {
        self.ws.session.is_attached()
            && !self.ws.session.is_offline()
            && (self.client().is_inheriting()
                || exit::has_unconfirmed(&self.ws, &self.router.commands.engine, &self.router.gate))
    }

    /// Describes the edits and saves that are not confirmed.
    #[must_use]
    pub fn owed(&self) -> Option<String> {
        let report = exit::report(
            &self.ws,
            &self.router.commands.engine,
            &self.router.gate,
            &self.router.recovery,
        )?;
        let typed = self
            .excerpt
            .report(&self.router.gate, &self.router.bindings.keymap);
        let lines: Vec<_> = [report].into_iter().chain(typed).collect();
        Some(lines.join("\n"))
    }

    /// Returns the queued text by buffer, except private text.
    #[must_use]
    pub fn held_texts(&self) -> HeldTexts {
        pending::texts(&self.ws)
    }

    /// Notes that the spool has everything that the daemon has not stored.
    pub(crate) fn on_spooled(&mut self) {
        self.router.startup.inheritance.release(&mut self.ws);
    }

    /// Returns the session that the user chose to switch to.
    pub(crate) fn next_session(&self) -> Option<String> {
        self.router.overlays.dialogs.next_session.clone()
    }

    pub(crate) fn sole_copies(&self) -> Vec<Buffer> {
        self.router.recovery.sole_copies()
    }
}

#[cfg(test)]
mod tests;
