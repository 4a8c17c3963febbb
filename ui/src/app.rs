//! The UI model. [`App`] routes events to parts, which own their state and do the work.
//!
//! A front end calls [`App::update`], paints [`App::frame`] and then sends [`App::flush`], so the
//! user sees a key before the daemon hears of it. Nothing here blocks, reads files or knows the
//! terminal.

mod actions;
mod clipboard;
mod commands;
mod editor;
mod events;
mod geometry;
mod intent;
mod notices;
mod overlay;
mod questions;
mod render;
mod scroll;
mod session;
mod status;
mod sync;
mod terminal;
mod windows;
mod workspace;

use std::rc::Rc;

use apex_core::buffer::Buffer;
use apex_core::entry::{MetaOp, Op};
use apex_core::exec::{self, Engine, Env, Job, JobResult, UiCommand};
use apex_core::ids::{Millis, RequestId, Shard, ViewId};
use apex_core::message::extension::Request;
use apex_core::message::{ClientMessage, Hello, ServerMessage};
use apex_core::node::client::{Client, ClientEvent};

use self::clipboard::Clipboard;
use self::commands::Commands;
use self::editor::Editor;
use self::editor::complete::Completer;
use self::editor::find::Find;
use self::editor::mouse::Pointer;
pub use self::events::{Effect, Event, FileArgument, Opening};
use self::intent::{Edit, Intent};
use self::notices::Notices;
use self::overlay::prompt::{History, Prompt};
use self::overlay::{Overlays, Response};
use self::render::{Layers, Renderer};
use self::scroll::AutoScroll;
use self::sync::connection::{self, Connection};
use self::sync::exit::{self, ExitGuard};
use self::sync::pending::{Pending, Ready};
use self::sync::positions::Positions;
use self::sync::recovery::{self, Recovery};
use self::sync::startup::Startup;
pub use self::sync::startup::fresh_window;
use self::terminal::views::TerminalViews;
use self::terminal::{TerminalInput, win};
use self::workspace::Workspace;
use crate::input::key::{Key, UserInput};
use crate::input::{Action, Button, Input, Mouse, MouseKind};
use crate::layout::Size;
use crate::spool::HeldTexts;
use crate::theme::Theme;
use crate::view::grid::Grid;
use crate::view::{Frame, Status};

pub(crate) fn is_built_in(name: &str) -> bool {
    exec::find(name).is_some_and(|command| command.name == name)
}

/// Work that is put off until a typed key has been painted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Deferred {
    Nothing,
    Settle,
    Repaint,
}

/// The UI model.
#[derive(Debug)]
pub struct App {
    ws: Workspace,
    editor: Editor,
    pointer: Pointer,
    find: Find,
    completer: Completer,
    clipboard: Clipboard,
    overlays: Overlays,
    history: History,
    commands: Commands,
    terminal: TerminalInput,
    terminal_views: TerminalViews,
    notices: Notices,
    auto_scroll: AutoScroll,
    renderer: Renderer,
    startup: Startup,
    connection: Connection,
    pending: Pending,
    positions: Positions,
    recovery: Recovery,
    exit_guard: ExitGuard,
    deferred: Deferred,
}

impl App {
    /// Creates a UI that attaches with `hello`.
    #[must_use]
    pub fn new(hello: Hello, opening: Opening, size: Size) -> Self {
        let mut commands = Commands::default();
        commands.is_remote = opening.is_remote;
        Self {
            ws: Workspace::new(hello, size),
            editor: Editor::default(),
            pointer: Pointer::default(),
            find: Find::default(),
            completer: Completer::default(),
            clipboard: Clipboard::default(),
            overlays: Overlays::default(),
            history: History::default(),
            commands,
            terminal: TerminalInput::default(),
            terminal_views: TerminalViews::default(),
            notices: Notices::default(),
            auto_scroll: AutoScroll::default(),
            renderer: Renderer::default(),
            startup: Startup::new(opening),
            connection: Connection::Up,
            pending: Pending::default(),
            positions: Positions::default(),
            recovery: Recovery::default(),
            exit_guard: ExitGuard::default(),
            deferred: Deferred::Nothing,
        }
    }

    pub(crate) const fn set_old_daemon(&mut self, is_old: bool) {
        self.ws.session.client.set_old_daemon(is_old);
    }

    pub(crate) const fn open_privately(&mut self) {
        self.startup.is_private = true;
    }

    /// Leaves long computations to the caller, through [`Self::take_jobs`] and
    /// [`Self::finish_job`]. By default they run inside [`Self::update`].
    pub const fn use_workers(&mut self) {
        self.commands.has_workers = true;
    }

    /// Takes the jobs to run on other threads.
    pub fn take_jobs(&mut self) -> Vec<Job> {
        self.commands.take_jobs()
    }

    /// Handles the result of a job, and returns what the front end must do.
    pub fn finish_job(&mut self, now: Millis, result: JobResult) -> Vec<Effect> {
        self.ws.now = now;
        self.pending.begin_job_turn(&mut self.ws);
        let effects = self.commands.finish_job(&mut self.ws, result);
        self.route_effects(effects);
        self.pending.end_turn(&mut self.ws);
        self.update(now, Event::Due)
    }

    /// Handles an event, and returns what the front end must do.
    pub fn update(&mut self, now: Millis, event: Event) -> Vec<Effect> {
        self.ws.now = now;
        let is_typing = self.is_typing(&event);
        if !is_typing {
            self.run_deferred();
        }
        let ws = &mut self.ws;
        match event {
            Event::Input(input) => self.accept_input(input),
            Event::Message(message) => self.route_message(message),
            Event::Lost(why) if ws.session.is_attached() => {
                self.connection.lose(ws, why);
                self.call_engine(Engine::disconnected);
            }
            Event::Lost(why) => {
                self.end(format!("disconnected before the session was loaded: {why}"));
            }
            Event::Barred(why) => self.end(why),
            Event::Kept(dump) => self.recovery.report_divergence(ws, dump),
            Event::Clipboard(text) => self.clipboard.receive(text),
            Event::Failed(error) => ws.error(&error),
            Event::Probed { probe, found } => {
                self.call_engine(|engine, env| engine.probed(env, probe, found));
            }
            Event::Rest => {
                for event in ws.session.client.rest(&mut ws.session.outbox) {
                    self.route_client_event(&event);
                }
            }
            Event::Due => {
                self.terminal.echo.expire(now);
                self.pointer.tick(ws);
            }
        }
        if is_typing && self.pending.is_empty() {
            self.terminal_views.follow_output(&mut self.ws);
            self.deferred = Deferred::Settle;
        } else {
            self.settle();
        }
        std::mem::take(&mut self.ws.effects)
    }

    /// Returns whether an event is typing in a body, or terminal output. These are painted before
    /// tags and layout are updated.
    fn is_typing(&self, event: &Event) -> bool {
        !self.is_holding_input()
            && match event {
                Event::Input(input @ (Input::Key(_) | Input::Action(_)))
                    if self.overlays.is_empty() =>
                {
                    match UserInput::new(input.clone()).and_then(|input| self.resolve(input)) {
                        Some(UserInput::Key(key)) => {
                            self.has_program() && !terminal::is_reserved(key)
                        }
                        Some(UserInput::Action(Action::Insert(_) | Action::Erase(_))) => {
                            matches!(self.ws.focus, Some(ViewId::Body(_)))
                        }
                        _ => false,
                    }
                }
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
            return self.ws.arrange();
        }
        loop {
            self.recovery.restore(&mut self.ws);
            for open in self.startup.advance(&mut self.ws) {
                self.call_engine(|engine, env| engine.start(env, open));
            }
            self.run_pending();
            self.call_engine(Engine::poll);
            self.run_pending();
            self.ws.refresh();
            self.startup
                .try_finish(&mut self.ws, &self.commands, &mut self.pending);
            self.auto_scroll.update(&mut self.ws);
            self.terminal_views.follow_output(&mut self.ws);
            self.terminal_views.notify_programs(&mut self.ws);
            if self.is_holding_input() {
                return;
            }
            let Some(input) = self.pending.pop_input() else {
                return;
            };
            self.route_input(input);
        }
    }

    fn run_pending(&mut self) {
        while self.commands.busy_until(self.ws.now).is_none()
            && let Some(ready) = self.pending.advance(&mut self.ws, &mut self.clipboard)
        {
            self.carry_out(ready);
            self.pending.end_turn(&mut self.ws);
        }
        self.pending.release_views(&mut self.ws);
    }

    fn is_holding_input(&self) -> bool {
        !self.startup.is_finished() || self.commands.busy_until(self.ws.now).is_some()
    }

    fn accept_input(&mut self, input: Input) {
        match input {
            Input::Resize(size) => self.ws.geometry.size = size,
            Input::Keyboard(has_focus) => {
                self.terminal_views.is_in_background = !has_focus;
                if has_focus {
                    clipboard::request(&mut self.ws);
                }
            }
            _ => {}
        }
        let Some(input) = UserInput::new(input) else {
            return;
        };
        if self.startup.is_abandoned_by(&input, &self.pending) {
            self.ws.effects.push(Effect::Leave(String::new()));
        } else if self.is_holding_input() || !self.pending.inputs().is_empty() {
            self.pending.push_input(&mut self.ws, input);
        } else {
            self.route_input(input);
        }
    }

    /// Applies the key bindings, unless a program gets the key as it is.
    fn resolve(&self, input: UserInput) -> Option<UserInput> {
        let is_raw =
            |key| terminal::has_focus(&self.ws) || win::control_key(&self.ws, key).is_some();
        match input {
            UserInput::Key(key) if self.overlays.is_empty() && is_raw(key) => Some(input),
            _ => input.resolve(&self.startup.opening.keymap),
        }
    }

    fn route_input(&mut self, input: UserInput) {
        let Some(input) = self.resolve(input) else {
            return;
        };
        self.ws.message = Status::default();
        let intent = match (self.overlays.handle(&input, self.clipboard.text()), input) {
            (Response::Keep(intent) | Response::Close(intent), _) => intent,
            (_, UserInput::Key(key)) => return self.route_key(key),
            (_, UserInput::Action(action)) => return self.route_action(action),
            (_, UserInput::Mouse(mouse)) => return self.route_mouse(mouse),
            (_, UserInput::Execute(text)) => Some(Intent::command(self.ws.command_view(), text)),
            (_, UserInput::Paste(text)) => self
                .ws
                .require_focus()
                .map(|view| Intent::Edit(view, Edit::Insert(text))),
        };
        self.route(intent);
    }

    fn route_key(&mut self, key: Key) {
        if let Some((view, text)) = self.ws.focus.zip(win::control_key(&self.ws, key)) {
            win::send(&mut self.ws, view, text);
        } else if let Some(action) = self.terminal.key(&mut self.ws, key) {
            self.route_action(action);
        }
    }

    fn route_action(&mut self, action: Action) {
        let (view, ws) = (self.ws.command_view(), &mut self.ws);
        let intent = match action {
            Action::Escape if self.find.is_active(ws) => return self.find.cancel(ws),
            Action::Escape | Action::Command("Snarf") if self.commands.engine.is_cancellable() => {
                return self.call_engine(Engine::cancel);
            }
            Action::Insert('\n') if self.find.is_active(ws) => self.find.accept(ws),
            Action::Find => self.find.start(ws),
            Action::Complete => return self.completer.complete_at_cursor(ws),
            Action::Prompt => return self.overlays.push(Prompt::new(&self.history)),
            Action::TakeOffered => return self.clipboard.accept_offer(ws),
            Action::Help => return commands::show_keys(ws, &self.startup.opening.keymap),
            _ => actions::perform(ws, action),
        };
        self.route(intent);
        if matches!(action, Action::Execute | Action::ExecuteWithArgument) {
            windows::leave_tag(&mut self.ws, view);
        }
    }

    fn route_mouse(&mut self, mouse: Mouse) {
        if self.pointer.is_idle() && self.terminal.mouse(&mut self.ws, mouse) {
            return;
        }
        if mouse.kind == MouseKind::Down(Button::First) {
            self.editor.reset();
        }
        let intent = self.pointer.handle(&mut self.ws, mouse);
        self.route(intent.map(|intent| {
            status::kill_at(&self.ws, &self.status(), &intent, mouse.x).unwrap_or(intent)
        }));
    }

    fn route(&mut self, intent: Option<Intent>) {
        let Some(intent) = intent else { return };
        let ws = &mut self.ws;
        match intent {
            Intent::Edit(view, edit) => {
                if let Some(edit) = self.terminal.filter(ws, view, edit, self.clipboard.text())
                    && let Some(edit) = self.pending.admit_edit(ws, view, edit)
                {
                    self.carry_out(Ready::Edit(view, edit));
                }
            }
            Intent::Run(invocation) => {
                if let Some(invocation) = self.pending.admit_command(ws, invocation) {
                    self.carry_out(Ready::Command(invocation));
                }
            }
            Intent::Submit(line) => {
                self.history.add(&line);
                self.route(Some(Intent::command(self.ws.command_view(), line)));
            }
            Intent::Complete(line) => {
                let next = self.completer.complete_line(ws, &line);
                self.route(next);
            }
            Intent::Suggest { typed, candidates } => {
                self.overlays
                    .suggest(&typed, &candidates, ws.geometry.size.width);
            }
        }
    }

    fn carry_out(&mut self, ready: Ready) {
        match ready {
            Ready::Edit(view, edit) => {
                let next = self
                    .editor
                    .apply(&mut self.ws, &mut self.clipboard, view, &edit);
                if edit.changes_text() {
                    self.find.update(&mut self.ws);
                }
                self.route(next);
            }
            Ready::Command(invocation) => {
                self.editor.end_undo_step();
                let effects = self.commands.start(&mut self.ws, invocation);
                self.route_effects(effects);
            }
            Ready::Lease(ticket, result) => {
                self.call_engine(|engine, env| engine.resume(env, ticket, result));
            }
        }
    }

    fn call_engine(&mut self, call: impl FnOnce(&mut Engine, Env<'_>) -> Vec<exec::Effect>) {
        if let Some(term) = self.terminal.take_used() {
            self.commands.engine.forget_warning(term.text());
        }
        if self.ws.session.is_attached() {
            let effects = self.commands.call(&mut self.ws, call);
            self.route_effects(effects);
        }
    }

    fn route_effects(&mut self, effects: Vec<exec::Effect>) {
        for effect in effects {
            let ws = &mut self.ws;
            let Some(effect) = self.commands.apply(ws, effect) else {
                continue;
            };
            match effect {
                exec::Effect::Job(job) => {
                    self.call_engine(|engine, env| engine.job_done(env, job.run()));
                }
                exec::Effect::AwaitLease { ticket, view, .. } => {
                    self.pending.await_lease(ws, view, ticket);
                }
                exec::Effect::SelectEach {
                    view,
                    version,
                    spans,
                } => self.editor.selections.select(ws, view, version, spans),
                exec::Effect::Stepped {
                    view,
                    group,
                    is_undo,
                } => self.editor.after_undo(ws, view, group, is_undo),
                exec::Effect::Type { view, term, bytes } => {
                    self.terminal.send(ws, view, term, &bytes);
                }
                exec::Effect::Copy(text) => self.clipboard.copy(text, &mut ws.effects),
                exec::Effect::Ui {
                    ticket,
                    view,
                    command,
                } => {
                    ws.message = Status::default();
                    self.route_ui_command(view, command);
                    let result = self.ws.last_error().map_or(Ok(()), Err);
                    self.call_engine(|engine, env| engine.resume(env, ticket, result));
                }
                _ => {}
            }
        }
    }

    fn route_ui_command(&mut self, view: ViewId, command: UiCommand) {
        let ws = &mut self.ws;
        match command {
            UiCommand::Cut => self.route(Some(Intent::Edit(view, Edit::Cut))),
            UiCommand::Snarf => self.route(Some(Intent::Edit(view, Edit::Copy))),
            UiCommand::Paste => self.route(Some(Intent::Edit(view, Edit::Paste))),
            UiCommand::Send(text) => {
                let next = self
                    .terminal
                    .send_line(ws, view, &text, self.clipboard.text());
                self.route(next);
            }
            UiCommand::Theme(name) => commands::set_theme(ws, &name),
            UiCommand::Exit => self
                .exit_guard
                .exit(ws, &mut self.commands.engine, &self.recovery),
            UiCommand::Keys => commands::show_keys(ws, &self.startup.opening.keymap),
            UiCommand::Notices => self.notices.show(ws),
            UiCommand::Grants => questions::show_grants(ws),
            other => ws.error(&format!("this UI does not support {other:?}")),
        }
    }

    fn route_message(&mut self, message: ServerMessage) {
        let ws = &mut self.ws;
        let was_attached = ws.session.is_attached();
        if was_attached && let ServerMessage::Copied { term, text } = message {
            return self.clipboard.offer(ws, term, text);
        }
        self.recovery.before_message(ws, &self.connection, &message);
        if let Some(error) = self.connection.rejection(&message) {
            if let Some(why) = connection::on_rejected(ws, error) {
                self.end(why);
            }
            return;
        }
        self.connection.save_views(ws, &message);
        let events = self.positions.receive(ws, &mut self.pending, message);
        self.recovery.after_message(ws);
        self.terminal.check_echo(ws);
        if !was_attached && ws.session.is_attached() {
            ws.refresh();
            clipboard::request(ws);
        }
        for event in &events {
            self.route_client_event(event);
        }
    }

    fn route_client_event(&mut self, event: &ClientEvent) {
        let ws = &mut self.ws;
        match event {
            _ if self.commands.engine.owns(event) => {}
            ClientEvent::Welcome | ClientEvent::Resumed => {
                self.connection = Connection::Up;
                self.pending.on_reconnect();
                connection::clear_lease_message(ws);
                if matches!(event, ClientEvent::Welcome) {
                    self.editor.end_undo_step();
                    self.notices.load(ws.state().meta());
                    questions::update_all(ws);
                }
            }
            ClientEvent::Entries(records) => {
                for record in records {
                    if let Op::Meta(op) = &record.entry.op {
                        self.route_meta(op);
                    }
                }
            }
            ClientEvent::Reply { request, answer } => {
                if ws.session.checked.remove(request)
                    && let Err(error) = answer
                {
                    ws.error(&error.message);
                }
                self.startup.on_reply(ws, *request, answer);
                let next = self.completer.on_reply(ws, *request, answer);
                self.route(next);
            }
            ClientEvent::Decided { id, outcome } => {
                if !self.pending.on_decided(ws, *id, outcome)
                    && !self.startup.on_decided(ws, *id, outcome)
                    && let Err(refusal) = outcome
                {
                    ws.error(refusal);
                }
            }
            ClientEvent::LeadershipChanged => connection::clear_lease_message(ws),
            ClientEvent::Recovered(text) => ws.info(text),
            ClientEvent::Diverged(divergence) => recovery::dump_divergence(ws, divergence),
            ClientEvent::Error(error) if ws.session.is_attached() => ws.error(error),
            ClientEvent::Error(error) => connection::on_attach_refused(ws, error),
            ClientEvent::Overtaken { .. } | ClientEvent::FollowUp(_) => {}
        }
        self.call_engine(|engine, env| engine.handle(env, event));
    }

    fn route_meta(&mut self, op: &MetaOp) {
        self.notices.on_meta(&mut self.ws, op);
        questions::on_meta(&mut self.ws, op);
        if let MetaOp::LeaseRefuse {
            shard: Shard::Buffer(buffer),
            by,
        } = op
            && *by == self.ws.node().attachment()
        {
            for failed in self.pending.on_refused(&mut self.ws, *buffer) {
                self.carry_out(failed);
            }
        }
    }

    fn end(&mut self, why: String) {
        let lines: Vec<_> = [why].into_iter().chain(self.owed()).collect();
        self.ws.effects.push(Effect::End(lines.join("\n")));
    }

    fn status(&self) -> Status {
        let offline = self.connection.status(|| self.pending.text(&self.ws));
        let warning = offline.or_else(|| self.recovery.warning());
        let progress = self.commands.engine.progress(self.ws.now);
        status::status(&self.ws, &self.notices, warning, progress)
    }

    fn paint(&self, is_incremental: bool) -> Frame {
        let layers = Layers {
            status: self.status(),
            sweep: self.pointer.sweep(),
            echo: self.terminal.echo.shown(),
            selections: self.editor.selections.shown(&self.ws),
        };
        self.renderer.paint(&self.ws, &layers, is_incremental)
    }

    /// Paints the screen from scratch.
    #[must_use]
    pub fn grid(&self) -> Grid {
        let mut grid = Rc::unwrap_or_clone(self.paint(false).grid);
        self.overlays.paint(&mut grid);
        grid
    }

    /// Paints the screen, reusing what has not changed since the last frame.
    pub fn frame(&mut self) -> Rc<Grid> {
        let frame = self.paint(true);
        self.renderer.present(&self.ws, frame, &self.overlays)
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
        self.terminal.echo.take_changed()
    }

    /// Returns the session's theme.
    #[must_use]
    pub fn theme(&self) -> Theme {
        commands::theme(&self.ws)
    }

    /// Returns whether keys go to a program in a terminal window.
    #[must_use]
    pub fn has_program(&self) -> bool {
        self.overlays.is_empty() && terminal::has_focus(&self.ws)
    }

    /// Returns whether an event only sends a key to a program, and so needs no repaint.
    #[must_use]
    pub fn is_for_program(&self, event: &Event) -> bool {
        matches!(event, Event::Input(Input::Key(_)))
            && self.has_program()
            && self.is_typing(event)
            && self.ws.message == Status::default()
            && !self.ws.session.is_offline()
            && !self.ws.scrolled_back.contains(&self.ws.command_view())
    }

    /// Returns whether there is idle work for [`Event::Rest`].
    #[must_use]
    pub fn can_rest(&self) -> bool {
        !self.ws.session.is_offline() && self.client().is_reading()
    }

    /// Returns when the front end should send [`Event::Due`].
    #[must_use]
    pub fn deadline(&self) -> Option<Millis> {
        let deadlines = [
            self.commands.engine.deadline(),
            self.commands.busy_until(self.ws.now),
            self.pending.deadline(self.ws.now),
            self.startup.deadline(),
            self.pointer.deadline(),
            self.terminal.echo.deadline(),
        ];
        deadlines.into_iter().flatten().min()
    }

    /// Returns the protocol client.
    #[must_use]
    pub const fn client(&self) -> &Client {
        &self.ws.session.client
    }

    /// Returns the first message to the daemon.
    #[must_use]
    pub fn hello(&self) -> ClientMessage {
        self.client().hello()
    }

    /// Returns the first message of a later connection.
    pub fn rejoin(&mut self) -> ClientMessage {
        self.connection.rejoin(&mut self.ws.session)
    }

    /// Takes the messages to send to the daemon.
    pub fn flush(&mut self) -> Vec<ClientMessage> {
        self.run_deferred();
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

    /// Takes the final messages to the daemon.
    pub fn leave(&mut self) -> Vec<ClientMessage> {
        let mut messages = self.flush();
        messages.push(ClientMessage::Detach);
        messages
    }

    /// Clears the last message, unless it explains why attaching failed.
    pub fn hush(&mut self) {
        if self.ws.session.is_attached() {
            self.ws.message = Status::default();
        }
    }

    /// Returns the last message if it is an error.
    #[must_use]
    pub fn complaint(&self) -> Option<String> {
        self.ws.last_error()
    }

    /// Returns whether the UI should wait for the daemon to confirm edits or saves before exiting.
    #[must_use]
    pub fn is_owing(&self) -> bool {
        self.ws.session.is_attached()
            && !self.ws.session.is_offline()
            && (self.startup.is_recovering()
                || exit::has_unconfirmed(&self.ws, &self.commands.engine, &self.pending))
    }

    /// Describes the edits and saves that are not confirmed.
    #[must_use]
    pub fn owed(&self) -> Option<String> {
        exit::report(
            &self.ws,
            &self.commands.engine,
            &self.pending,
            &self.recovery,
        )
    }

    /// Returns the queued text by buffer, except private text.
    #[must_use]
    pub fn held_texts(&self) -> HeldTexts {
        self.pending.texts(&self.ws)
    }

    pub(crate) fn sole_copies(&self) -> Vec<Buffer> {
        self.recovery.sole_copies()
    }
}

#[cfg(test)]
mod tests;
