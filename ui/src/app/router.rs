//! Routes the user's input, and the intents and command effects that follow from it, to the parts.

use apex_core::exec::{self, Engine, Env, UiCommand};
use apex_core::exec::{Kind, kind_of};
use apex_core::ids::{Shard, ViewId};
use apex_core::model::entry::MetaOp;
use apex_core::protocol::v2::extension::channel::ToUi;
use apex_core::protocol::v2::extension::overlay::Update;

use super::assist::Assist;
use super::bindings::Bindings;
use super::channel::Received;
use super::clipboard::{Clipboard, Paste};
use super::commands::{self, Commands};
use super::dialog::{self, Dialogs};
use super::editor::Editor;
use super::editor::complete::Completer;
use super::editor::find::Find;
use super::editor::mouse::Pointer;
use super::events::Opening;
use super::intent::{Edit, Intent, LineEdit};
use super::jumps::Jumps;
use super::notices::Notices;
use super::overlay::prompt::{History, Prompt};
use super::overlay::{Overlays, Response};
use super::resave::Resave;
use super::search::Search;
use super::sync::exit::ExitGuard;
use super::sync::pending::{Pending, Ready};
use super::sync::recovery::Recovery;
use super::terminal::copy::CopyMode;
use super::terminal::launch::Launch;
use super::terminal::{self, TerminalInput, win};
use super::themes::Themes;
use super::workspace::Workspace;
use super::{actions, help, questions, scroll, status, windows};
use crate::input::event::Named;
use crate::input::key::{Key, UserInput};
use crate::input::{Action, Button, Motion, Mouse, MouseKind};
use crate::view::Status;
use crate::view::grid::Grid;

/// Owns the parts that input can reach.
#[derive(Debug, Default)]
pub(super) struct Router {
    bindings: Bindings,
    pub(super) editor: Editor,
    pub(super) pointer: Pointer,
    find: Find,
    pub(super) search: Search,
    jumps: Jumps,
    pub(super) completer: Completer,
    pub(super) clipboard: Clipboard,
    pub(super) overlays: Overlays,
    pub(super) dialogs: Dialogs,
    pub(super) assist: Assist,
    history: History,
    pub(super) commands: Commands,
    pub(super) terminal: TerminalInput,
    pub(super) launch: Launch,
    copy_mode: CopyMode,
    pub(super) notices: Notices,
    pub(super) themes: Themes,
    pub(super) pending: Pending,
    pub(super) recovery: Recovery,
    resave: Resave,
    exit_guard: ExitGuard,
}

impl Router {
    pub(super) fn new(opening: &Opening) -> Self {
        let mut router = Self::default();
        router.bindings.keymap.clone_from(&opening.keymap);
        router.commands.is_remote = opening.is_remote;
        router
    }

    /// Applies the key bindings, unless a program gets the key as it is.
    pub(super) fn resolve(&self, ws: &Workspace, input: UserInput) -> Option<UserInput> {
        self.bindings
            .resolve(ws, input, self.is_modal() || self.search.is_open())
    }

    /// Returns the text for the top row. `offline` describes a lost connection.
    pub(super) fn status(&self, ws: &Workspace, offline: Option<String>) -> status::StatusLine {
        let warning = offline.or_else(|| self.recovery.warning());
        let progress = self.commands.engine.progress(ws.now);
        status::line(ws, &self.notices, warning, progress)
    }

    pub(super) fn run_pending(&mut self, ws: &mut Workspace) {
        while self.commands.busy_until(ws.now).is_none()
            && let Some(ready) = self.pending.advance(ws, &mut self.clipboard)
        {
            self.carry_out(ws, ready);
            self.pending.end_turn(ws);
        }
        self.pending.release_views(ws);
        self.launch.advance(ws, &self.commands, &mut self.pending);
    }

    pub(super) fn route_input(&mut self, ws: &mut Workspace, input: UserInput) {
        let raw = input.clone();
        let bound = self.resolve(ws, input);
        if let Some(bound) = &bound {
            if self.launch.discards(ws, bound) {
                return;
            }
            ws.message = Status::default();
            self.bindings.is_quoting = false;
            if bound.command_kind() == Kind::Paste && self.clipboard.is_stale(ws) {
                return self.clipboard.read_for(ws, Paste::Key(bound.clone()));
            }
            if matches!(bound, UserInput::Named(_) | UserInput::Action(Action::Find)) {
                // A search or a jump moves the cursor, even if it later comes back.
                self.editor.end_undo_step();
            }
            self.jumps.on_input();
            self.resave.cancel();
        }
        if self
            .dialogs
            .handle(ws, &raw, bound.as_ref(), self.clipboard.text())
            || !self.is_modal()
                && !self.search.is_open()
                && self
                    .assist
                    .handle(ws, &mut self.editor, &raw, bound.as_ref())
        {
            return;
        }
        let Some(input) = bound else {
            return self.dialogs.on_unbound(ws, &raw);
        };
        let has_line = !self.overlays.is_empty() || self.search.is_open();
        if has_line && input.command_kind() == Kind::Cut && !ws.session.is_acme() {
            // The line has the keyboard, so the window's selection must stay.
            return;
        }
        if self.overlays.is_empty() && self.search.is_open() {
            if self.search.handle(ws, &input, self.clipboard.text()) {
                return;
            }
            self.observe_jumps(ws);
        }
        let input = if self.overlays.is_empty() {
            self.copy_mode.filter(ws, &mut self.clipboard, input)
        } else {
            Some(input)
        };
        let Some(input) = input else { return };
        let intent = match (self.overlays.handle(&input, self.clipboard.text()), input) {
            (Response::Keep(intent) | Response::Close(intent), _) => intent,
            (_, UserInput::Key(key)) => return self.route_key(ws, key),
            (_, UserInput::Action(action)) => return self.route_action(ws, action),
            (_, UserInput::Named(named)) => return self.route_named(ws, named),
            (_, UserInput::Mouse(mouse)) => return self.route_mouse(ws, mouse),
            (_, UserInput::Execute(text)) => Some(Intent::command(ws.command_view(), text)),
            (_, UserInput::Paste(text)) => ws
                .require_focus()
                .map(|view| Intent::Edit(view, Edit::Insert(text))),
        };
        self.route(ws, intent);
    }

    /// Carries out a paste that has waited for the desktop clipboard.
    pub(super) fn resume_paste(&mut self, ws: &mut Workspace) {
        let Some(paste) = self.clipboard.take_ready(ws.now) else {
            return;
        };
        self.clipboard.is_fresh = true;
        match paste {
            Paste::Key(input) => self.route_input(ws, input),
            Paste::Chord(intent) => self.route(ws, Some(intent)),
            Paste::Command(effect) => self.route_effects(ws, vec![*effect]),
        }
        self.clipboard.is_fresh = false;
    }

    /// Updates the jump history. A whole search counts as one jump.
    pub(super) fn observe_jumps(&mut self, ws: &Workspace) {
        if !self.search.is_open() && self.pointer.is_idle() && !self.find.is_active(ws) {
            self.jumps.observe(ws);
        }
    }

    fn route_edit(&mut self, ws: &mut Workspace, edit: Edit) {
        let intent = ws.require_focus().map(|view| Intent::Edit(view, edit));
        self.route(ws, intent);
    }

    fn route_key(&mut self, ws: &mut Workspace, key: Key) {
        if let Some((view, text)) = ws.focus.zip(win::control_key(ws, key)) {
            win::press(ws, view, text);
        } else {
            self.terminal.key(ws, key);
        }
    }

    fn route_action(&mut self, ws: &mut Workspace, action: Action) {
        let view = ws.command_view();
        if action == Action::Escape {
            self.search.clear_highlights();
        }
        let is_copy = matches!(action, Action::Command(name) if kind_of(name) == Kind::Copy);
        let intent = match action {
            Action::Escape if self.find.is_active(ws) => return self.find.cancel(ws),
            _ if (is_copy || action == Action::Escape) && self.commands.engine.is_cancellable() => {
                return self.call_engine(ws, Engine::cancel);
            }
            Action::Insert('\n') if self.find.is_active(ws) => self.find.accept(ws),
            Action::Find if ws.session.is_acme() && ws.copying != Some(view) => self.find.start(ws),
            Action::Find => return self.search.open(ws, false),
            Action::Complete if self.assist.complete(ws, &self.editor) => return,
            Action::Complete => return self.completer.complete_at_cursor(ws),
            Action::Prompt => return self.overlays.push(Prompt::new(&self.history)),
            Action::TakeOffered => return self.clipboard.accept_offer(ws),
            Action::Help => return commands::show_keys(ws, &self.bindings),
            _ => actions::perform(ws, action),
        };
        self.route(ws, intent);
        if matches!(action, Action::Execute | Action::ExecuteWithArgument) {
            windows::leave_tag(ws, view);
        }
    }

    fn route_named(&mut self, ws: &mut Workspace, named: Named) {
        let view = ws.command_view();
        match named {
            Named::Indent => self.route_edit(ws, Edit::Lines(LineEdit::Indent)),
            Named::Outdent => self.route_edit(ws, Edit::Lines(LineEdit::Outdent)),
            Named::ToggleComment => self.route_edit(ws, Edit::Lines(LineEdit::Comment)),
            Named::MoveLineUp => self.route_edit(ws, Edit::Lines(LineEdit::MoveUp)),
            Named::MoveLineDown => self.route_edit(ws, Edit::Lines(LineEdit::MoveDown)),
            Named::DuplicateLine => self.route_edit(ws, Edit::Lines(LineEdit::Duplicate)),
            Named::SelectNext => self.route_edit(ws, Edit::SelectNext),
            Named::MatchingBracket => self.route_edit(ws, Edit::MatchingBracket),
            Named::NextMatch => self.search.step(ws, true),
            Named::PreviousMatch => self.search.step(ws, false),
            Named::Replace => self.search.open(ws, true),
            Named::ToggleRegex => self.search.toggle_regex(ws),
            Named::GoToLine => {
                self.route_action(ws, Action::Prompt);
                self.route_input(ws, UserInput::Paste(":".into()));
            }
            Named::JumpBack | Named::JumpForward => {
                let open = self.jumps.go(ws, named == Named::JumpBack);
                self.route(ws, open);
            }
            Named::ScrollPageUp => scroll::scroll_page(ws, view, false),
            Named::ScrollPageDown => scroll::scroll_page(ws, view, true),
            Named::PreviousPrompt => terminal::go_to_prompt(ws, view, false),
            Named::NextPrompt => terminal::go_to_prompt(ws, view, true),
            Named::CopyMode => self.copy_mode.enter(ws),
            Named::SendNextKey => {
                self.bindings.is_quoting = true;
                ws.info("the next key goes to the program");
            }
        }
    }

    fn route_mouse(&mut self, ws: &mut Workspace, mouse: Mouse) {
        if self.pointer.is_idle() && self.terminal.mouse(ws, mouse) {
            return;
        }
        if mouse.kind == MouseKind::Down(Button::First) {
            self.editor.reset();
        }
        let intent = self.pointer.handle(ws, mouse);
        self.jumps.follow(ws);
        let kill = intent
            .as_ref()
            .filter(|_| !ws.session.is_offline())
            .and_then(|click| status::kill_at(ws, &self.status(ws, None), click, mouse.x));
        self.route(ws, kill.or(intent));
    }

    pub(super) fn route(&mut self, ws: &mut Workspace, intent: Option<Intent>) {
        let Some(intent) = intent else { return };
        match intent {
            Intent::Edit(_, Edit::Paste { .. }) if self.clipboard.is_stale(ws) => {
                self.clipboard.read_for(ws, Paste::Chord(intent));
            }
            Intent::Edit(view, edit) => {
                if let Some(edit) = self.terminal.filter(ws, view, edit, self.clipboard.text())
                    && let Some(edit) = self.pending.admit_edit(ws, view, edit)
                {
                    self.carry_out(ws, Ready::Edit(view, edit));
                }
            }
            Intent::Run(invocation) => {
                if let Some(picker) = dialog::built_in(ws, &invocation) {
                    self.route_ui_command(ws, ws.command_view(), picker);
                } else if let Some(invocation) = self.dialogs.admit(ws, invocation) {
                    self.launch.on_request(ws, &invocation);
                    if let Some(invocation) = self.pending.admit_command(ws, invocation) {
                        self.carry_out(ws, Ready::Command(invocation));
                    }
                }
            }
            Intent::Submit(line) => {
                self.history.add(&line);
                self.route(ws, Some(Intent::command(ws.command_view(), line)));
            }
            Intent::Complete(line) => {
                let next = self.completer.complete_line(ws, &line);
                self.route(ws, next);
            }
            Intent::Suggest { typed, candidates } => {
                self.overlays
                    .suggest(&typed, &candidates, ws.geometry.size.width);
            }
        }
    }

    fn carry_out(&mut self, ws: &mut Workspace, ready: Ready) {
        match ready {
            Ready::Edit(view, edit) => {
                self.resave.cancel();
                let next = self.editor.apply(ws, &mut self.clipboard, view, &edit);
                self.assist.after_edit(ws, &self.editor, &edit);
                if !self.find.is_active(ws)
                    && !matches!(
                        edit,
                        Edit::Move(Motion::Start | Motion::End)
                            | Edit::MatchingBracket
                            | Edit::SelectAll
                    )
                {
                    self.jumps.follow(ws);
                }
                if edit.changes_text() {
                    self.find.update(ws);
                }
                self.route(ws, next);
            }
            Ready::Command(invocation) => {
                self.editor.end_undo_step();
                self.launch
                    .on_command(ws, &invocation, self.commands.tally());
                self.resave.on_command(ws, &invocation);
                let effects = self.commands.start(ws, invocation);
                self.route_effects(ws, effects);
            }
            Ready::Lease(ticket, result) => {
                self.call_engine(ws, |engine, env| engine.resume(env, ticket, result));
            }
        }
    }

    pub(super) fn call_engine(
        &mut self,
        ws: &mut Workspace,
        call: impl FnOnce(&mut Engine, Env<'_>) -> Vec<exec::Effect>,
    ) {
        if let Some(term) = self.terminal.take_used() {
            self.commands.engine.forget_warning(term.text());
        }
        if ws.session.is_attached() {
            let effects = self.commands.call(ws, call);
            self.route_effects(ws, effects);
        }
    }

    pub(super) fn route_effects(&mut self, ws: &mut Workspace, effects: Vec<exec::Effect>) {
        for effect in effects {
            let Some(effect) = self.commands.apply(ws, effect) else {
                continue;
            };
            match effect {
                exec::Effect::Job(job) => {
                    self.call_engine(ws, |engine, env| engine.job_done(env, job.run()));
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
                } => {
                    self.assist.after_undo(group);
                    self.editor.after_undo(ws, view, group, is_undo);
                }
                exec::Effect::Type { view, term, bytes } => {
                    self.terminal.send(ws, view, term, &bytes);
                }
                exec::Effect::Copy(text) => self.clipboard.copy(text, &mut ws.effects),
                exec::Effect::Ui {
                    command: UiCommand::Paste,
                    ..
                } if self.clipboard.is_stale(ws) => {
                    self.clipboard
                        .read_for(ws, Paste::Command(Box::new(effect)));
                }
                exec::Effect::Ui {
                    ticket,
                    view,
                    command,
                } => {
                    ws.message = Status::default();
                    self.route_ui_command(ws, view, command);
                    let result = ws.last_error().map_or(Ok(()), Err);
                    self.call_engine(ws, |engine, env| engine.resume(env, ticket, result));
                }
                _ => {}
            }
        }
    }

    fn route_ui_command(&mut self, ws: &mut Workspace, view: ViewId, command: UiCommand) {
        match command {
            UiCommand::Cut => self.route(ws, Some(Intent::Edit(view, Edit::Cut))),
            UiCommand::Snarf => self.route(ws, Some(Intent::Edit(view, Edit::Copy))),
            UiCommand::Paste => self.route(ws, Some(Intent::Edit(view, Edit::ACME_PASTE))),
            UiCommand::Send(text) => {
                let next = self
                    .terminal
                    .send_line(ws, view, &text, self.clipboard.text());
                self.route(ws, next);
            }
            UiCommand::Theme(name) => self.themes.choose(ws, &name),
            UiCommand::Exit => self
                .exit_guard
                .exit(ws, &mut self.commands.engine, &self.recovery),
            UiCommand::Keys => commands::show_keys(ws, &self.bindings),
            UiCommand::Help(topic) => help::show(ws, &self.bindings, &topic),
            UiCommand::Palette => self.dialogs.show_palette(ws, &self.bindings),
            UiCommand::Windows => self.dialogs.show_windows(ws),
            UiCommand::Sessions(name) => self.dialogs.show_sessions(ws, &name),
            UiCommand::Notices => self.notices.show(ws),
            UiCommand::OpenUrl(url) => {
                ws.info(format!("opening {url}"));
                self.commands.urls.push(url);
            }
            UiCommand::Grants => questions::show_grants(ws),
            other => ws.error(&format!("this UI does not support {other:?}")),
        }
    }

    /// Returns whether the command line or a dialog has the keyboard.
    pub(super) fn is_modal(&self) -> bool {
        !self.overlays.is_empty() || self.dialogs.is_open()
    }

    pub(super) fn advance_floating(&mut self, ws: &mut Workspace) {
        let intent = self.dialogs.advance(ws);
        self.route(ws, intent);
        if self.assist.advance(ws) {
            self.completer.complete_at_cursor(ws);
        }
    }

    pub(super) fn paint_floating(&self, ws: &Workspace, grid: &mut Grid) {
        if !self.is_modal() && !self.search.is_open() && self.assist.is_visible() {
            self.assist.paint(ws, grid);
        }
        self.dialogs.paint(grid);
    }

    pub(super) fn route_channel(&mut self, ws: &mut Workspace, received: Received) {
        let stopped = match received {
            Received::Reset => {
                ws.decorations.clear();
                None
            }
            Received::Message(ToUi::Decorations(id, layer)) => {
                return ws.decorations.set(id, layer);
            }
            Received::Message(ToUi::ToolStopped(tool)) => Some(tool),
            Received::Message(ToUi::Overlay(tool, update)) => {
                if let Update::CommandFinished(name) = &update {
                    let save = self.resave.on_finished(ws, tool, name);
                    self.route(ws, save.map(Intent::Run));
                }
                if let Some(update) = self.assist.on_update(ws, tool, update) {
                    self.dialogs.on_update(ws, tool, update);
                }
                return;
            }
            Received::Message(_) => return,
        };
        self.assist.disconnect(stopped);
        self.dialogs.disconnect(ws, stopped);
    }

    pub(super) fn route_meta(&mut self, ws: &mut Workspace, op: &MetaOp) {
        self.notices.on_meta(ws, op);
        questions::on_meta(ws, op);
        if let MetaOp::LeaseRefuse {
            shard: Shard::Buffer(buffer),
            by,
        } = op
            && *by == ws.node().attachment()
        {
            for failed in self.pending.on_refused(ws, *buffer) {
                self.carry_out(ws, failed);
            }
        }
    }
}
