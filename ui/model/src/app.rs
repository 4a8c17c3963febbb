//! The editor. [`App`] owns the connection and the frames, and passes events to the router. The
//! router delegates to parts, which own their state and do the work.
//!
//! Front ends reach it only through [`crate::Model`], which calls its methods in the right order.
//!
//! A module imports only the modules listed before it.

mod target;

mod failure;

mod events;

mod workspace;

mod intent;

mod part;

mod settings;

mod connection;

mod windows;

mod terminal;

mod presence;

mod tools;

mod table;

mod bindings;

mod input;

mod editor;

mod screen;

mod overlay;

mod comparison;

mod sync;

mod vim;

mod commands;

mod dragging;

mod browser;

mod contents;

mod clicks;

mod router;

mod inert;

mod actions;

mod waits;

use std::rc::Rc;
use std::sync::Arc;

use apex_commands::exec;
use apex_replica::ids::{Millis, RequestId};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::MetaOp;
use apex_replica::protocol::request::Request;
use apex_replica::protocol::{ClientMessage, Hello, ServerMessage};
use apex_replica::replica::client::{Client, ClientEvent};

pub use self::actions::default_keymap;
use self::bindings::Bindings;
pub use self::commands::help::menu_of;
use self::connection::Connection;
pub use self::editor::clipboard::LEN_MAX as TERMINAL_COPY_LEN_MAX;
pub(crate) use self::events::Exit;
pub use self::events::{Effect, Event, FileArgument, Media, Opening, Picture};
use self::input::pending;
use self::router::Router;
use self::screen::regions;
pub use self::screen::regions::Region;
use self::screen::render::{Layers, Renderer};
use self::screen::sheet::Sheet;
use self::sync::awaited;
use self::sync::excerpt::Excerpt;
use self::sync::exit::Unconfirmed;
use self::sync::feed::Feed;
pub use self::sync::startup::fresh_window;
use self::terminal::outer::Outer;
use self::tools::channel::{self, Channel};
use self::tools::viewports::Viewports;
pub use self::windows::media::Embed;
use self::workspace::Workspace;
pub use self::workspace::geometry::catalog::STDIN_WINDOW;
use crate::browser::BrowserEvent;
use crate::browser::parts::Controls;
use crate::input::Input;
use crate::layout::Size;
use crate::progress::Progress;
use crate::remote::LoginEvent;
use crate::shutdown::{Switch, UnsentKeys};
use crate::spool::{HeldTexts, Stranded};
use crate::theme::Role;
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

/// An event's possible effect on the screen.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Impact {
    /// Nothing, or only what [`App::take_stale`] reports.
    None,
    Repaint,
}

/// The state of the editor.
#[derive(Debug)]
pub(crate) struct App {
    ws: Workspace,
    router: Router,
    channel: Channel,
    outer: Outer,
    renderer: Renderer,
    viewports: Viewports,
    excerpt: Excerpt,
    connection: Connection,
    feed: Feed,
    deferred: Deferred,
}

impl App {
    /// Creates a UI that attaches with `hello`.
    #[must_use]
    pub(crate) fn new(hello: Hello, mut opening: Opening, size: Size, seed: u64) -> Self {
        let bindings = Bindings::new(default_keymap(), &opening.keys);
        let vim_keys = opening.vim_keys.or(bindings.keymap.has_vim_keys());
        let mut ws = Workspace::new(hello, size);
        ws.session.delivery.next_stream = seed;
        for keys in std::mem::take(&mut opening.unsent_keys) {
            ws.session.delivery.adopt(&mut ws.session.client, keys);
        }
        ws.peers.name = opening.name.take();
        ws.own_vim_keys = vim_keys;
        let origin = opening.switch.as_ref().map(|switch| switch.origin.clone());
        ws.neighbours = workspace::neighbours::Neighbours::new(opening.has_neighbours, origin);
        ws.server = opening.server.as_ref().map(|server| server.name.clone());
        ws.geometry.is_browser = opening.has_controls;
        Self {
            ws,
            router: Router::new(opening, bindings, actions::functions(), waits::TABLE),
            channel: Channel::default(),
            outer: Outer::default(),
            renderer: Renderer::default(),
            viewports: Viewports::default(),
            excerpt: Excerpt::default(),
            connection: Connection::Up,
            feed: Feed::default(),
            deferred: Deferred::Nothing,
        }
    }

    /// Leaves long computations to [`Effect::Job`]. By default they run inside [`Self::update`].
    pub(crate) const fn use_workers(&mut self) {
        self.router.use_workers();
    }

    pub(crate) fn report_to(&mut self, progress: Progress) {
        self.ws.session.progress = progress;
    }

    /// Handles an event.
    pub(crate) fn update(&mut self, now: Millis, event: Event) -> Impact {
        self.ws.now = now;
        if let Event::Mouse(report, None) = event {
            if self.router.hover(&mut self.ws, report) {
                self.run_deferred();
                self.deferred = Deferred::Repaint;
            }
            return Impact::None;
        }

        // These are frequent. They can end a wait, but seldom change the screen.
        let is_routine = matches!(event, Event::Message(ServerMessage::Acked(_)) | Event::Rest);
        let mut is_inert = false;
        let is_input = matches!(
            event,
            Event::Input(_) | Event::Mouse(..) | Event::Browser(BrowserEvent::Pressed(_))
        );
        let is_typing = self.router.is_typing(&self.ws, &event);
        if !is_typing {
            self.run_deferred();
        }
        let ws = &mut self.ws;
        // Before the first frame, a click has no meaning.
        let is_blank = !ws.session.is_attached() && self.excerpt.shown.is_none();
        match event {
            Event::Input(Input::Mouse(_)) | Event::Mouse(..) if is_blank => {}
            Event::Message(message) => is_inert = self.route_message(message),
            Event::Lost(why) if ws.session.is_attached() => {
                self.connection.lose(ws, why);
                self.router.on_disconnected(ws);
            }
            Event::Lost(why) => {
                self.end(format!("disconnected before the session was loaded: {why}"));
            }
            Event::Login(LoginEvent::Needed(why)) => {
                self.connection = Connection::Denied(why.clone());
                self.router.on_login_needed(why);
            }
            Event::Connected => {
                self.router.on_connected();
                self.connect();
            }
            Event::Superseded => ws.exit = Some(Exit::Restart),
            Event::Fatal(why) => self.end(why),
            Event::Rest => {
                for event in ws.session.client.do_idle_work(&mut ws.session.outbox) {
                    self.route_client_event(&event);
                }
            }
            event => self.router.handle(ws, event),
        }
        if is_typing && self.router.show_typing(&mut self.ws) {
            self.deferred = Deferred::Settle;
        } else if !is_inert {
            self.settle();
        }
        self.router.after_event(&mut self.ws, is_input);

        if is_inert || is_routine {
            Impact::None
        } else {
            Impact::Repaint
        }
    }

    /// Sends the first messages of a connection.
    fn connect(&mut self) {
        let ws = &mut self.ws;
        self.feed.connect(self.router.opening());
        if ws.session.is_attached() {
            let hello = self.rejoin();
            let inventory = self.inventory();
            self.ws.effects.extend(inventory);
            return self.ws.effects.push(Effect::Send(hello));
        }
        // Files would change the screen that an excerpt shows.
        if self.router.opening().files.is_empty()
            && let Some((id, request)) = self.excerpt.request(ws)
        {
            ws.effects
                .push(Effect::Send(ClientMessage::Request(id, request)));
        }
        let inventory = self.feed.inventory(ws, self.router.opening());
        ws.effects.extend(inventory);
        ws.effects.push(Effect::Send(ws.session.client.hello()));
    }

    /// Returns the request that precedes one for a snapshot.
    pub(crate) fn inventory(&mut self) -> Option<Effect> {
        self.feed.inventory(&mut self.ws, self.router.opening())
    }

    /// Takes what the front end must do.
    pub(crate) fn take_effects(&mut self) -> Vec<Effect> {
        std::mem::take(&mut self.ws.effects)
    }

    /// Takes the request to exit.
    pub(crate) const fn take_exit(&mut self) -> Option<Exit> {
        self.ws.exit.take()
    }

    pub(crate) const fn has_excerpt(&self) -> bool {
        self.excerpt.shown.is_some()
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
                self.router.update_theme(shown);
            }
            return self.ws.arrange();
        }
        self.router.settle(&mut self.ws);
    }

    /// Returns whether the message was [`inert`].
    fn route_message(&mut self, message: ServerMessage) -> bool {
        let ws = &mut self.ws;
        let opening = self.router.opening();
        let directory = opening
            .directory
            .as_deref()
            .filter(|_| !opening.is_over_ssh());
        if self.excerpt.receive(ws, &message, directory) {
            return false;
        }
        if let ServerMessage::Reply { request, answer } = &message {
            ws.session.delivery.on_reply(*request, answer);
        }
        self.feed.observe(&message);
        let was_attached = ws.session.is_attached();
        self.router.before_message(ws, &self.connection, &message);
        if let Some(error) = self.connection.rejection(&message) {
            if let Some(why) = connection::on_rejected(ws, error) {
                self.end(why);
            }
            return false;
        }
        self.connection.save_views(ws, &message);
        let has_only_events = inert::has_only_events(&message);
        let events = self.router.receive(ws, message);
        if !was_attached && ws.session.is_attached() {
            self.router
                .on_attached(ws, self.excerpt.shown.take().as_deref());
        }

        let mut is_inert = has_only_events && !events.is_empty();
        for event in &events {
            is_inert &= self.route_client_event(event);
        }
        is_inert
    }

    /// Returns whether the event was [`inert`].
    fn route_client_event(&mut self, event: &ClientEvent) -> bool {
        let ws = &mut self.ws;
        terminal::attention::receive(ws, event);
        ws.neighbours.receive(&mut ws.session, event);
        if let Some(name) = ws.peers.receive(&mut ws.session, event) {
            ws.info(format!("{name} has left"));
        }
        let received = self
            .channel
            .receive(&mut ws.session, &self.connection, event);
        let is_inert = inert::is_inert(ws, &self.router, event, received.as_ref());
        if let Some(received) = received {
            if !matches!(received, channel::Received::Message(_)) {
                self.viewports = Viewports::default();
            }
            self.router.route_channel(ws, received);
        }
        match event {
            ClientEvent::Welcome | ClientEvent::Resumed => self.connection.accept(ws),
            ClientEvent::Diverged(_) => self.feed.has_diverged = true,
            _ => {}
        }
        self.router.route_event(ws, event);
        is_inert
    }

    fn end(&mut self, why: String) {
        let lines: Vec<_> = [why].into_iter().chain(self.owed()).collect();
        self.ws.exit = Some(Exit::Fail(lines.join("\n")));
    }

    pub(crate) fn status(&self) -> Status {
        if self.excerpt.shown.is_some() && self.holds_input() {
            return Status {
                text: "attaching; your input is queued".into(),
                is_alarm: false,
            };
        }
        let queued = || self.ws.pending.last_unplaced_text(&self.ws.session.client);
        let offline = self.connection.status(queued);
        let mut status = self.router.status(&self.ws, offline);
        // No other message may hide the only way back.
        if let Some(login) = self.router.login_announcement(&self.ws) {
            status.text = format!("{login} | {}", status.text);
        }
        if let Some(server) = &self.router.opening().server {
            status.text = server.advise(&status.text);
        }
        status
    }

    fn paint(&self, status: Status, is_incremental: bool) -> Frame {
        let shown = self.excerpt.shown.as_deref().unwrap_or(&self.ws);
        let paint = |layers: &Layers<'_>| self.renderer.paint(shown, layers, is_incremental);
        self.router.with_layers(&self.ws, status, paint)
    }

    /// Paints the screen, reusing what has not changed since the last frame.
    pub(crate) fn frame(&mut self) -> Rc<Grid> {
        if self.excerpt.shown.is_some() {
            return self.paint(self.status(), false).grid;
        }
        let status = self.status();
        let frame = self.paint(status.clone(), true);
        if self.ws.session.is_attached() {
            self.router.note_hotspots(&self.ws, &frame, &status.text);
        }
        let mut grid = self.renderer.present(&self.ws, frame);
        self.router.paint_over(&self.ws, &mut grid);
        grid
    }

    pub(crate) fn controls(&self, grid: &Grid, number: &mut dyn FnMut(Role) -> usize) -> Controls {
        let (mut sheet, status) = (Sheet::new(grid, number), self.status());
        let shown = self.excerpt.shown.as_deref();
        let of_excerpt = shown.map(|_| self.paint(status.clone(), false));
        if let Some(frame) = of_excerpt.as_ref().or(self.renderer.last_frame()) {
            let workspaces = [&self.ws, shown.unwrap_or(&self.ws)];
            self.router.describe(workspaces, &mut sheet, frame, &status);
        }
        sheet.parts
    }

    pub(crate) fn regions(&self) -> Vec<Region> {
        regions::visible(&self.ws)
    }

    pub(crate) const fn awaits_clipboard(&self) -> bool {
        self.router.awaits_clipboard()
    }

    pub(crate) fn holds_input(&self) -> bool {
        self.unconfirmed().has_input()
    }

    pub(crate) fn is_settled(&self) -> bool {
        self.ws.session.is_attached() && !self.ws.session.is_offline() && !self.is_owing()
    }

    pub(crate) fn is_at_risk(&self) -> bool {
        self.ws.session.is_attached()
            && (self.unconfirmed().is_at_risk() || self.router.holds_private_text(&self.ws))
    }

    pub(crate) fn must_ask_before_leaving(&self) -> bool {
        self.unconfirmed().must_ask()
    }

    /// Takes back the request to leave, and tells the user why.
    pub(crate) fn ask_before_leaving(&mut self) {
        self.router.ask_before_leaving(&mut self.ws);
    }

    pub(crate) fn embeds(&self, grid: &Grid) -> Vec<Embed> {
        self.router.embeds(&self.ws, grid)
    }

    /// Takes the changes to the front end's title and mouse mode.
    pub(crate) fn take_outer(&mut self) -> Vec<Effect> {
        self.outer.update(&self.ws)
    }

    /// Returns whether deferred work has changed the screen since the last frame.
    pub(crate) const fn take_stale(&mut self) -> bool {
        let is_stale = matches!(self.deferred, Deferred::Repaint);
        if is_stale {
            self.deferred = Deferred::Nothing;
        }
        is_stale
    }

    /// Returns whether the predicted terminal echo has changed since the last call.
    pub(crate) fn take_expected(&mut self) -> bool {
        self.router.take_expected()
    }

    /// Returns the loaded theme, once the session is attached.
    pub(crate) fn scheme(&self) -> Option<&Arc<Scheme>> {
        self.router.scheme()
    }

    /// Returns whether keys go to a program in a terminal window.
    #[must_use]
    pub(crate) fn has_program(&self) -> bool {
        self.router.has_program(&self.ws)
    }

    /// Returns whether an event only sends a key to a program, and so needs no repaint.
    #[must_use]
    pub(crate) fn is_for_program(&self, event: &Event) -> bool {
        matches!(event, Event::Input(Input::Key(_)))
            && self.has_program()
            && self.router.is_typing(&self.ws, event)
            && self.ws.message == Status::default()
            && !self.ws.session.is_offline()
            && !self.ws.session.delivery.has_stopped()
            && !self.ws.scrolled_back.contains(&self.ws.command_view())
    }

    /// Returns whether a command for a tool has yet to be sent.
    pub(crate) fn has_unsent_command(&self) -> bool {
        self.ws.session.outbox.iter().any(|message| {
            matches!(message, ClientMessage::MetaRequest { op: MetaOp::Exec(exec), .. }
                if !exec.is_look)
        })
    }

    /// Returns whether there is idle work for [`Event::Rest`].
    #[must_use]
    pub(crate) fn can_rest(&self) -> bool {
        !self.ws.session.is_offline() && self.client().has_idle_work()
    }

    /// Returns when the front end should send [`Event::Due`].
    #[must_use]
    pub(crate) fn deadline(&self) -> Option<Millis> {
        self.router.deadline(&self.ws)
    }

    /// Returns the protocol client.
    #[must_use]
    pub(crate) const fn client(&self) -> &Client {
        &self.ws.session.client
    }

    /// Returns the first message of a later connection.
    pub(crate) fn rejoin(&mut self) -> ClientMessage {
        self.connection.rejoin(&mut self.ws.session)
    }

    /// Takes the messages to send to the daemon.
    pub(crate) fn flush(&mut self) -> Vec<ClientMessage> {
        self.run_deferred();
        if let Some(frame) = self.renderer.last_frame() {
            self.viewports
                .report(&mut self.ws, frame, self.router.awaits_motion());
            presence::report(&mut self.ws, frame);
        }
        self.router.before_flush(&mut self.ws, &mut self.feed);
        self.connection.flush(&mut self.ws.session)
    }

    /// Takes the requests to send after the messages of [`Self::flush`].
    pub(crate) fn take_requests(&mut self) -> Vec<(RequestId, Request)> {
        std::mem::take(&mut self.ws.session.requests)
    }

    /// Takes terminal input that can be sent ahead of [`Self::flush`].
    pub(crate) fn take_keys(&mut self) -> Vec<(RequestId, Request)> {
        self.ws.session.take_terminal_input()
    }

    /// Takes the final messages to the daemon.
    pub(crate) fn leave(&mut self) -> Vec<ClientMessage> {
        let mut messages = self.flush();
        messages.push(ClientMessage::Detach);
        messages
    }

    /// Clears the last message, unless it explains why attaching failed.
    pub(crate) fn hush(&mut self) {
        if self.ws.session.is_attached() {
            self.ws.unseen = None;
            self.ws.own_error = None;
            self.ws.clear_message();
        }
    }

    /// Returns why exiting is a failure: the user's work is unconfirmed, has failed or was aborted.
    pub(crate) fn exit_problem(&self) -> Option<String> {
        let is_refused = !self.ws.session.is_attached();
        let problem = match (self.ws.own_error.clone(), self.owed()) {
            (Some(refusal), Some(loss)) if is_refused => Some(format!("{refusal}\n{loss}")),
            (error, loss) => loss.or(error),
        };
        problem.or_else(|| awaited::failure(&self.ws))
    }

    /// Returns whether the UI should wait for the daemon to confirm edits or saves before exiting.
    #[must_use]
    pub(crate) fn is_owing(&self) -> bool {
        self.unconfirmed().delays_exit()
    }

    /// Describes the edits and saves that are not confirmed.
    #[must_use]
    pub(crate) fn owed(&self) -> Option<String> {
        self.unconfirmed().report(&self.excerpt)
    }

    const fn unconfirmed(&self) -> Unconfirmed<'_> {
        self.router.unconfirmed(&self.ws)
    }

    /// Returns the queued text by buffer, except private text.
    #[must_use]
    pub(crate) fn held_texts(&self) -> HeldTexts {
        pending::texts(&self.ws)
    }

    /// Returns the text that has not reached its target, if it may be spooled.
    pub(crate) fn stranded_text(&self) -> Option<Stranded> {
        self.router.stranded_text(&self.ws)
    }

    /// Returns the names of the files that will be saved after reconnecting.
    pub(crate) fn waiting_saves(&self) -> Vec<&str> {
        self.unconfirmed().engine.deferred_saves().collect()
    }

    /// Notes that the spool has everything that the daemon has not stored.
    pub(crate) fn on_spooled(&mut self) {
        self.router.on_spooled(&mut self.ws);
    }

    /// Returns the session that the user chose to switch to.
    pub(crate) fn switch(&self) -> Option<&Switch> {
        self.router.switch()
    }

    /// Says what the user must do before this UI can be replaced without a loss. The next UI gets
    /// only the spool, and would send the following keys elsewhere than a dialog or a mode does.
    pub(crate) fn obstacle_to_restart(&self, has_spool_failed: bool) -> Option<&'static str> {
        let ws = &self.ws;
        if !ws.session.is_attached() {
            return None;
        }
        let has_only_copy = has_spool_failed
            || !self.sole_copies().is_empty()
            || self.unconfirmed().has_private_text()
            || self.router.holds_private_text(ws);
        if has_only_copy {
            return Some("only this UI has some of your text, so copy it, exit and start again");
        }
        (!self.router.is_at_rest(ws)).then_some("press Esc to continue in the new version")
    }

    pub(crate) fn unsent_keys(&self) -> Vec<UnsentKeys> {
        self.ws.session.delivery.unsent()
    }

    pub(crate) fn sole_copies(&self) -> Vec<Buffer> {
        self.unconfirmed().recovery.sole_copies()
    }

    pub(crate) fn unstored_copies(&self) -> Vec<Buffer> {
        sync::exit::unstored_copies(&self.ws, self.stranded_text())
    }
}

#[cfg(test)]
mod tests;
