//! Routes the user's input, and the intents and command effects that follow from it, to the parts.

mod held;
mod messages;
mod playing;
mod steps;
mod vim;
mod vim_line;

use std::collections::{BTreeMap, VecDeque};

use apex_core::editing::clip::Shape;
use apex_core::exec::{self, Engine, Env, Invocation, Kind, UiCommand};
use apex_core::ids::{Millis, ViewId};
use apex_core::text::Span;

use super::commands::help::{Configuration, Help};
use super::commands::obstacles::Obstacles;
use super::commands::resave::Resave;
use super::commands::{self, Commands};
use super::commands::{key_help, settings};
use super::editor::clipboard::{Clipboard, Paste};
use super::editor::complete::Completer;
use super::editor::find::Find;
use super::editor::folding;
use super::editor::jumps::Jumps;
use super::editor::mouse::Pointer;
use super::editor::{self, Editor};
use super::events::{Effect, Opening};
use super::input::bindings::{Bindings, Keyboard, Press};
use super::input::intent::{Intent, focused_edit};
use super::input::macros::{Macros, Step};
use super::input::task::Task;
use super::overlay::Context;
use super::overlay::assist::Used;
use super::overlay::assist::library::Library;
use super::overlay::dialog;
use super::overlay::prompt::{History, Prompt};
use super::overlay::stack::{Outcome, Overlays};
use super::overlay::trust::Question;
use super::screen::notices::Notices;
use super::screen::themes::Themes;
use super::screen::{file_row, status};
use super::sync::awaited;
use super::sync::calls::Calls;
use super::sync::exit::ExitGuard;
use super::sync::gate::Gate;
use super::sync::pending::{self, Ready, Turn};
use super::sync::presence;
use super::sync::presence::follow::{self, Follow};
use super::sync::recovery::Recovery;
use super::terminal::{self, TerminalInput, attention, win};
use super::tools::rows::{self, Rows};
use super::tools::{self, gutter, questions};
use super::vim::Vim;
use super::windows::media::MediaWindows;
use super::windows::panel::{self, Panel};
use super::windows::recent_files::RecentFiles;
use super::windows::{self, panes};
use super::workspace::Workspace;
use crate::input::key::Key;
use crate::input::vim::word::{Token, VimInput};
use crate::input::{Action, Button, Edit, Input, Motion, Mouse, MouseKind, MouseReport};
use crate::layout::tree::Axis;
use crate::view::Status;

/// The function of an action.
pub(super) type Function = fn(&mut Router, &mut Workspace);

/// Owns the parts that input can reach.
#[derive(Debug, Default)]
pub(super) struct Router {
    pub(super) bindings: Bindings,
    functions: BTreeMap<Action, Function>,
    /// The remaining inputs of a key that stands for several. They precede any later key.
    follow_ups: VecDeque<Input>,
    /// The remaining keys of a typed input that was several. A failure does not drop them.
    typed_ahead: VecDeque<Input>,
    /// Whether a control key in `win` must wait for the text that was typed before it.
    is_behind_edits: bool,
    /// The view whose file the held input waits for.
    awaited_view: Option<ViewId>,
    /// Whether the last step that was played may have changed more than a text and its selections.
    must_settle: bool,
    /// The message of the last failure that playing has gone on after.
    passed_failure: Option<Status>,
    pub(super) macros: Macros,
    pub(super) vim: Vim,
    pub(super) media: MediaWindows,
    pub(super) editor: Editor,
    pub(super) pointer: Pointer,
    find: Find,
    help: Help,
    keys_path: Option<String>,
    key_note: String,
    jumps: Jumps,
    pub(super) completer: Completer,
    pub(super) clipboard: Clipboard,
    pub(super) overlays: Overlays,
    history: History,
    ex_history: History,
    pub(super) commands: Commands,
    pub(super) terminal: TerminalInput,
    pub(super) notices: Notices,
    pub(super) themes: Themes,
    pub(super) gate: Gate,
    pub(super) calls: Calls,
    pub(super) recovery: Recovery,
    pub(super) panel: Panel,
    pub(super) rows: Rows,
    pub(super) follow: Follow,
    recent_files: RecentFiles,
    resave: Resave,
    obstacles: Obstacles,
    pub(super) exit_guard: ExitGuard,
}

impl Router {
    pub(super) fn new(
        opening: &Opening,
        bindings: Bindings,
        functions: impl Iterator<Item = (Action, Function)>,
    ) -> Self {
        let mut router = Self {
            bindings,
            functions: functions.collect(),
            follow_ups: opening.inputs.iter().cloned().collect(),
            keys_path: opening.keys_path.clone(),
            key_note: opening.key_note.clone(),
            ..Self::default()
        };
        router.overlays.assist.library = Library::new(&opening.snippets);
        router.commands.is_remote = opening.is_remote;
        router.media.is_supported = opening.shows_media;
        router
    }

    /// Returns what an input would do. A key that a program gets stays a key.
    pub(super) fn peek(&self, ws: &Workspace, input: Input) -> Option<Input> {
        let to = self.keyboard(ws, &input);
        self.bindings.peek(ws, input, to)
    }

    /// Returns the text for the top row. `offline` describes a lost connection.
    pub(super) fn status(&self, ws: &Workspace, offline: Option<String>) -> status::StatusLine {
        let warning = offline.or_else(|| self.recovery.warning());
        let progress = self.commands.engine.progress(ws.now);
        let is_block = self.vim.selected_shape() == Some(Shape::Block);
        let hint = awaited::hint(ws, &self.bindings);
        let mut line = status::line(ws, &self.notices, warning, progress, hint, is_block);
        let (marked, mode) = (attention::summary(ws), self.bindings.mode(ws));
        for state in mode
            .as_deref()
            .into_iter()
            .chain(self.macros.state(ws.now))
            .chain(self.vim.recording().as_deref())
            .chain(marked.as_deref())
            .chain(presence::summary(ws).as_deref())
            .chain(ws.session.is_viewer().then_some("read-only"))
        {
            line.status.text = format!("{} [{state}]", line.status.text)
                .trim_start()
                .into();
        }
        line
    }

    /// Returns when the parts have work to do without any input.
    pub(super) fn deadline(&self, now: Millis) -> Option<Millis> {
        let deadlines = [
            self.commands.engine.deadline(),
            self.commands.busy_until(now),
            self.overlays.deadline(now),
            self.macros.deadline(now),
            self.bindings.deadline(),
            self.gate.deadline(now),
            self.calls.deadline(),
            self.clipboard.deadline(),
            self.pointer.deadline(),
            self.terminal.echo.deadline(),
        ];
        deadlines.into_iter().flatten().min()
    }

    pub(super) fn on_deadline(&mut self, ws: &mut Workspace) {
        self.macros.resume();
        if let Some(press) = self.bindings.on_deadline(ws, self.vim.keyboard(ws)) {
            self.route_press(ws, None, press);
        }
        self.terminal.echo.expire(ws.now);
        self.pointer.tick(ws);
    }

    pub(super) fn run_pending(&mut self, ws: &mut Workspace) {
        while let Some((turn, ready)) = Turn::next(ws) {
            if let Some(ready) = ready {
                self.carry_out(ws, ready);
            }
            turn.end(ws);
        }
        ws.pending.update(&mut ws.session.client, ws.now);
        self.gate.advance(ws, &self.bindings.keymap, &self.commands);
    }

    pub(super) fn route_input(&mut self, ws: &mut Workspace, input: &Input) {
        if self.bindings.is_in_sequence() {
            // The popup of next keys.
            self.overlays.pop();
        }
        let (input, is_mapped) = match input {
            Input::Vim(VimInput(Token::Unmapped(key))) => (&Input::Key(*key), false),
            _ => (input, true),
        };
        if let Some(inputs) = self.in_vim_line(ws, input) {
            return self.follow_with(inputs);
        }
        if self.leaves_terminal(ws, input) {
            return;
        }
        self.calls.on_input(self.overlays.dialogs.is_open());
        if !self.overlays.has_keyboard() {
            self.vim.update(ws, &mut self.editor);
        }
        let to = self.keyboard(ws, input);
        if let (Input::Key(key), Keyboard::Vim(_) | Keyboard::Literal) = (input, to) {
            self.vim.on_key(*key, !self.bindings.is_in_sequence());
        }
        let press = self.bindings.press(ws, input, to, is_mapped);
        self.route_press(ws, Some(input), press);
    }

    fn route_press(&mut self, ws: &mut Workspace, raw: Option<&Input>, press: Press) {
        match (press, raw) {
            (Press::Single(bound), Some(raw)) => self.route_recorded(ws, raw, bound),
            (Press::Prefix(Some(popup)), _) => self.overlays.push(popup),
            (Press::Used(inputs), _) => self.follow_with(inputs),
            (Press::Single(_) | Press::Prefix(None), _) => {}
        }
    }

    /// Routes inputs next, before any that follow from an earlier one.
    fn follow_with(&mut self, inputs: Vec<Input>) {
        inputs
            .into_iter()
            .rev()
            .for_each(|input| self.follow_ups.push_front(input));
    }

    /// Routes an input, and records what it meant.
    fn route_recorded(&mut self, ws: &mut Workspace, raw: &Input, bound: Option<Input>) {
        let (was_modal, view) = (
            self.overlays.is_modal(),
            ws.focus.filter(|_| !self.overlays.search.is_open()),
        );
        let had_dialog = self.overlays.dialogs.is_open();
        self.route_bound(ws, raw, bound.clone());
        let used = self.overlays.assist.used.take();
        if let Some(used) = &used {
            self.note_assist(ws, used);
        }
        let step = match (used, bound) {
            (Some(Used::Chose(choice)), _) => Step::Assist(choice),
            (Some(Used::Browsed), _) | (_, None) => return,
            // This paste is routed again when the clipboard has been read.
            _ if self.clipboard.is_awaited() => return,
            (_, Some(Input::Mouse(_))) => return self.macros.skip(ws, Some("the mouse")),
            (_, Some(input)) if was_modal || self.overlays.is_modal() => {
                let is_picker =
                    !had_dialog && self.overlays.dialogs.is_open() && input.kind() != Kind::Palette;
                return self.macros.skip(ws, is_picker.then_some("a picker"));
            }
            (_, Some(input)) => Step::Input(input),
        };
        self.macros.record(ws, step, view);
    }

    fn help(&mut self) -> (&mut Help, Configuration<'_>) {
        let config = Configuration::new(&self.bindings, &self.overlays.assist.library.problems);
        (&mut self.help, config.with_key_note(&self.key_note))
    }

    /// Returns the lines and entries of the user's files that were ignored.
    fn problems(&self) -> Vec<&str> {
        Configuration::new(&self.bindings, &self.overlays.assist.library.problems).problems()
    }

    /// Describes the first of them.
    pub(super) fn first_problem(&self) -> Option<String> {
        Some(match self.problems().split_first()? {
            (first, []) => (*first).into(),
            (first, rest) => format!("{first} (F1 lists {} more)", rest.len()),
        })
    }

    pub(super) fn show_keys(&self, ws: &mut Workspace) {
        let text = key_help::text(ws, &self.bindings, &self.problems());
        commands::show_keys(ws, &text);
    }

    pub(super) fn toggle_help(&mut self, ws: &mut Workspace) {
        if ws.session.is_acme() {
            return self.show_keys(ws);
        }
        let (help, config) = self.help();
        help.toggle(ws, config);
    }

    pub(super) fn update_help(&mut self, ws: &mut Workspace) {
        let (help, config) = self.help();
        help.update(ws, config);
    }

    pub(super) fn open_keys(&mut self, ws: &mut Workspace) {
        let open = settings::open_keys(ws, self.keys_path.as_deref(), self.commands.is_remote);
        self.route(ws, open);
    }

    pub(super) fn reload_keys(&mut self, ws: &mut Workspace, file: &str) {
        if self.bindings.is_in_sequence() {
            self.overlays.pop();
        }
        let chosen = self.bindings.keymap.has_vim_keys();
        self.bindings.reload(file);
        if self.bindings.keymap.has_vim_keys() != chosen {
            ws.own_vim_keys = self.bindings.keymap.has_vim_keys();
        }
        self.bindings.load_tools(ws);
        match self.first_problem() {
            Some(problem) if !self.bindings.problems.is_empty() => ws.error(&problem),
            _ => ws.info("keys.toml was reloaded"),
        }
    }

    /// Routes the input `raw`, which the keymap has turned into `bound`.
    fn route_bound(&mut self, ws: &mut Workspace, raw: &Input, bound: Option<Input>) {
        if let Some(bound) = &bound {
            ws.message = Status::default();
            if bound.kind() == Kind::Paste && self.clipboard.is_stale(ws) {
                return self.clipboard.read_for(ws, Paste::Key(bound.clone()));
            }
            if matches!(bound, Input::Action(_)) {
                // A search or a jump moves the cursor, even if it later comes back.
                self.editor.end_undo_step();
            }
            self.jumps.on_input();
            self.follow.before_input(ws);
            self.obstacles.on_input();
            self.resave.cancel();
        }
        let was_searching = self.overlays.search.is_open();
        let mut cx = Context {
            ws,
            editor: &mut self.editor,
            clipboard: &mut self.clipboard,
        };
        let input = match self.overlays.handle(&mut cx, raw, bound) {
            Outcome::Used(intent) => return self.route(ws, intent),
            Outcome::Left(None) => {
                self.vim.cancel();
                let command = tools::command_for_unbound(ws, raw);
                return self.route(ws, command.filter(|_| !self.overlays.dialogs.is_open()));
            }
            Outcome::Left(Some(input)) => input,
        };
        if was_searching {
            self.observe_jumps(ws);
        }
        match self.interpret_for_vim(ws, &input) {
            Some(parsed) => self.route_parsed(ws, parsed),
            None => self.route_to_window(ws, input),
        }
    }

    fn route_to_window(&mut self, ws: &mut Workspace, input: Input) {
        let repeatable = matches!(
            input,
            Input::Action(_) | Input::Edit(Edit::Newline | Edit::Escape | Edit::Erase(_))
        );
        let (again, was_waiting) = (repeatable.then(|| input.clone()), ws.awaits_lead);
        let noted = self.vim.is_inserting().then(|| Step::Input(input.clone()));
        follow::on_window_input(ws, &input);
        match input {
            Input::Vim(VimInput(token)) => return self.route_vim(ws, token),
            Input::Key(key) => self.route_key(ws, key),
            Input::Action(action) => self.call(ws, action),
            Input::Mouse(mouse) => self.route_mouse(ws, mouse),
            Input::Command(line) => self.route(ws, Some(Intent::command(ws.command_view(), line))),
            Input::Tool { tool, line } => {
                let intent = Intent::tool(ws, ws.command_view(), &tool, &line);
                self.route(ws, Some(intent));
            }
            Input::Edit(edit) => self.route_edit(ws, edit),
        }
        if let Some(step) = noted {
            self.note_for_vim(ws, &step);
        }
        match again {
            _ if was_waiting || !ws.awaits_lead => {}
            Some(input) => self.follow_ups.push_front(input),
            None => ws.info("another UI was using the layout; try again"),
        }
    }

    /// Carries out a paste that has waited for the desktop clipboard.
    pub(super) fn resume_paste(&mut self, ws: &mut Workspace) {
        self.clipboard.is_fresh = true;
        for paste in self.clipboard.take_ready(ws.now) {
            match paste {
                Paste::Key(input) => self.route_input(ws, &input),
                Paste::Chord(intent) => self.route(ws, Some(intent)),
                Paste::Command(effect) => self.route_effects(ws, vec![*effect]),
            }
        }
        self.clipboard.is_fresh = false;
    }

    /// Updates the jump history. A whole search counts as one jump.
    pub(super) fn observe_jumps(&mut self, ws: &Workspace) {
        if !self.overlays.search.is_open() && self.pointer.is_idle() && !self.find.is_active(ws) {
            self.jumps.observe(ws);
        }
    }

    fn route_edit(&mut self, ws: &mut Workspace, edit: Edit) {
        if edit == Edit::Escape {
            self.overlays.search.clear_highlights();
        }
        let (help, config) = self.help();
        if help.on_edit(ws, config, &edit) {
            return;
        }
        let intent = match edit {
            Edit::Escape if self.find.is_active(ws) => return self.find.cancel(ws),
            Edit::Escape | Edit::Copy if self.commands.engine.is_cancellable() => {
                return self.call_engine(ws, Engine::cancel);
            }
            Edit::Escape if panel::escape(ws) => return,
            Edit::Escape if ws.has_vim_keys() && matches!(ws.focus, Some(ViewId::Tag(_))) => {
                return windows::tag_or_body(ws);
            }
            Edit::Newline if self.find.is_active(ws) => self.find.accept(ws),
            Edit::Newline => terminal::restart(ws).or_else(|| focused_edit(ws, Edit::Newline)),
            edit => focused_edit(ws, edit),
        };
        self.route(ws, intent);
    }

    fn route_key(&mut self, ws: &mut Workspace, key: Key) {
        if let Some((view, text)) = ws.focus.zip(win::control_key(ws, key)) {
            win::press(ws, view, text);
        } else {
            self.terminal.key(ws, key);
        }
    }

    fn call(&mut self, ws: &mut Workspace, action: Action) {
        self.must_settle = true;
        match self.functions.get(&action) {
            Some(function) => function(self, ws),
            None => ws.error(&format!("unknown action {}", action.0)),
        }
    }

    pub(super) fn open_command_line(&mut self) {
        self.overlays.push(Prompt::new(&self.history));
    }

    pub(super) fn go_to_line(&mut self, ws: &mut Workspace) {
        self.open_command_line();
        self.route_input(ws, &Input::typed(':'));
    }

    pub(super) fn find(&mut self, ws: &mut Workspace) {
        if ws.session.is_acme() && ws.copying != Some(ws.command_view()) {
            let intent = self.find.start(ws);
            self.route(ws, intent);
        } else {
            self.overlays.search.open(ws, false);
        }
    }

    pub(super) fn complete(&mut self, ws: &mut Workspace) {
        if !self.overlays.assist.complete(ws) {
            self.completer.complete_at_cursor(ws);
        }
    }

    pub(super) fn jump(&mut self, ws: &mut Workspace, is_back: bool) {
        let open = self.jumps.go(ws, is_back);
        self.route(ws, open);
    }

    /// Runs an invocation on the selection of the focused view.
    pub(super) fn invoke(
        &mut self,
        ws: &mut Workspace,
        on: impl FnOnce(ViewId, Span) -> Invocation,
    ) {
        let invocation = ws
            .require_focus()
            .map(|view| on(view, ws.aligned_dot(view)));
        self.route(ws, invocation.map(Intent::Run));
    }

    pub(super) fn execute(&mut self, ws: &mut Workspace, argument: Option<String>) {
        let source = ws.command_view();
        self.invoke(ws, |view, at| Invocation::Execute { view, at, argument });
        windows::leave_tag(ws, source);
    }

    pub(super) fn hover(&self, ws: &mut Workspace, report: MouseReport) {
        if ws.session.is_attached() && !self.overlays.has_keyboard() {
            terminal::mouse::hover(ws, report);
        }
    }

    fn route_mouse(&mut self, ws: &mut Workspace, mouse: Mouse) {
        if self.pointer.is_idle() && self.terminal.mouse(ws, mouse) {
            return;
        }
        let mouse = self.pointer.resolve_ctrl_click(ws, mouse);
        if mouse.kind == MouseKind::Down(Button::First) {
            self.editor.reset();
        }
        if self.pointer.is_idle() && folding::click(ws, mouse) {
            return;
        }
        if self.pointer.is_idle() && mouse.y == 0 && matches!(mouse.kind, MouseKind::Down(_)) {
            let line = self.status(ws, None);
            let kills = mouse.kind == MouseKind::Down(Button::Second) && !ws.session.is_offline();
            if let Some(kill) = status::kill_at(ws, &line, mouse.x).filter(|_| kills) {
                return self.route(ws, Some(kill));
            }
            if ws.geometry.top_view().is_none() {
                let intent = file_row::click(ws, mouse);
                return self.route(ws, intent);
            }
        }
        if self.pointer.is_idle() {
            if let rows::Outcome::Used(intent) = self.rows.on_mouse(ws, mouse) {
                return self.route(ws, intent);
            }
            if let Some(command) = gutter::click(ws, mouse) {
                return self.route(ws, Some(command));
            }
        }
        let intent = self.pointer.handle(ws, mouse);
        if intent.is_none() && self.pointer.is_idle() {
            let (help, config) = self.help();
            help.on_mouse(ws, config, mouse);
        }
        self.jumps.follow(ws);
        if matches!(mouse.kind, MouseKind::Drag | MouseKind::Up(Button::First))
            && self.pointer.sweep().is_none()
        {
            self.vim.adopt_selection(ws);
        }
        self.route(ws, intent);
    }

    pub(super) fn split(&mut self, ws: &mut Workspace, axis: Axis) {
        let intent = panes::split(ws, axis);
        self.route(ws, intent);
    }

    pub(super) fn close_pane(&mut self, ws: &mut Workspace) {
        let intent = panes::close(ws);
        self.route(ws, intent);
    }

    pub(super) fn show_recent_files(&mut self, ws: &mut Workspace) {
        let items = self.recent_files.items(ws);
        self.overlays.dialogs.show_recent_files(ws, items);
    }

    /// Lets the panes, the panel and the recent files follow the session.
    pub(super) fn update_windows(&mut self, ws: &mut Workspace) {
        let printed = std::mem::take(&mut self.commands.printed);
        self.panel
            .update(ws, &printed, self.overlays.dialogs.awaits_tool());
        panes::update(ws);
        if !self.overlays.has_keyboard() {
            self.vim.update(ws, &mut self.editor);
        }
        self.recent_files.update(ws);
    }

    pub(super) fn route(&mut self, ws: &mut Workspace, intent: Option<Intent>) {
        let Some(intent) = intent else { return };
        match intent {
            _ if !self.media.admit(ws, &intent) => {}
            Intent::Edit(_, Edit::Paste { .. }) if self.clipboard.is_stale(ws) => {
                self.clipboard.read_for(ws, Paste::Chord(intent));
            }
            Intent::Edit(view, edit) => {
                let edit = match rows::on_edit(ws, view, edit) {
                    rows::Outcome::Used(next) => return self.route(ws, next),
                    rows::Outcome::Left(edit) => edit,
                };
                if let Some(edit) = self.terminal.filter(ws, view, edit, self.clipboard.text())
                    && let Some(edit) = pending::admit_edit(ws, view, edit)
                {
                    self.carry_out(ws, Ready::Edit(view, edit));
                }
            }
            Intent::Run(Invocation::Look { view, at }) if self.help.has_link(view, at.q0) => {
                let (help, config) = self.help();
                help.follow(ws, config, view, at.q0);
            }
            Intent::Run(it) if tools::closes_tree(ws, &it) && panes::hide_shared_dock(ws) => {}
            Intent::Run(invocation) => {
                self.must_settle = true;
                self.bindings.expects_menu_key |= tools::opens_menu(ws, &invocation);
                let invocation = self.obstacles.admit(ws, invocation);
                if let Some(picker) = dialog::built_in(ws, &invocation) {
                    self.route_ui_command(ws, ws.command_view(), picker);
                } else if let Some(invocation) = self.overlays.dialogs.admit(ws, invocation) {
                    self.gate.expect(ws, &invocation, self.commands.tally());
                    if let Some(invocation) = pending::admit_command(ws, invocation) {
                        self.carry_out(ws, Ready::Command(invocation));
                    }
                }
            }
            Intent::Submit(line) => {
                self.history.add(&line);
                self.macros
                    .record(ws, Step::Input(Input::command(line.clone())), None);
                self.route(ws, Some(Intent::command(ws.command_view(), line)));
            }
            Intent::Ex(line) => self.submit_ex(ws, line),
            Intent::Searched(is_accepted) => self.after_search(ws, is_accepted),
            Intent::Complete(line) => {
                self.complete_line(ws, &line, ws.directory(ws.command_view()));
            }
            Intent::CompleteEx(line) => self.complete_line(ws, &line, ws.start_directory()),
            Intent::Suggest { typed, candidates } => {
                self.overlays
                    .suggest(&typed, &candidates, ws.geometry.size.width);
            }
        }
    }

    fn complete_line(&mut self, ws: &mut Workspace, line: &str, directory: String) {
        let next = (self.themes.complete(line)).or_else(|| follow::complete(ws, line));
        let next = next.or_else(|| self.completer.complete_line(ws, line, directory));
        self.route(ws, next);
    }

    fn carry_out(&mut self, ws: &mut Workspace, ready: Ready) {
        match ready {
            Ready::Edit(view, edit) => {
                self.resave.cancel();
                let (edit, assist) = (self.vim.adapt(ws, view, edit), &mut self.overlays.assist);
                if assist.before_edit(ws, &mut self.editor, view, &edit) {
                    return self.jumps.follow(ws);
                }
                let next = self.editor.apply(ws, &mut self.clipboard, view, &edit);
                self.overlays.assist.after_edit(ws, &edit);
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
                if matches!(edit, Edit::Select(_) | Edit::Extend(_) | Edit::SelectAll) {
                    self.vim.adopt_selection(ws);
                }
                self.route(ws, next);
            }
            Ready::Vim(view, command) => self.run_vim(ws, view, &command),
            Ready::Command(invocation) => {
                self.editor.on_command(ws);
                self.resave.on_command(ws, &invocation);
                self.panel.on_command();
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
            self.watch_for_call(ws, &effect);
            let Some(effect) = self.commands.apply(ws, effect) else {
                continue;
            };
            match effect {
                exec::Effect::Job(job) => {
                    self.call_engine(ws, |engine, env| engine.job_done(env, job.run()));
                }
                exec::Effect::AwaitLease { ticket, view, .. } => {
                    pending::push(ws, view, Task::Lease(ticket));
                }
                exec::Effect::SelectEach {
                    view,
                    version,
                    spans,
                } => editor::select_each(ws, view, version, spans),
                exec::Effect::Stepped {
                    view,
                    group,
                    is_undo,
                } => {
                    self.overlays.assist.after_undo(group);
                    self.macros.after_undo(ws);
                    self.editor.after_undo(ws, view, group, is_undo);
                    self.vim.after_undo(ws, view, group);
                }
                exec::Effect::Type { view, term, bytes } => {
                    self.terminal.send(ws, view, term, &bytes);
                }
                // Held keys would have closed the question.
                exec::Effect::Confirm {
                    line,
                    danger,
                    invocation,
                } if self.gate.is_empty() => {
                    let question = Question::before_running(line, danger, invocation);
                    self.overlays.trust.ask(question);
                }
                exec::Effect::Copy(text) => self.clipboard.copy(text, &mut ws.effects),
                exec::Effect::Ui {
                    view, ref command, ..
                } if self.clipboard.is_stale(ws) && reads_clipboard(ws, view, command) => {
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
            UiCommand::Theme(name) if name.is_empty() => {
                self.overlays.dialogs.show_themes(ws, self.themes.list());
            }
            UiCommand::Theme(name) => self.themes.choose(ws, &name),
            UiCommand::Exit => self
                .exit_guard
                .exit(ws, &mut self.commands.engine, &self.recovery),
            UiCommand::Keys => self.show_keys(ws),
            UiCommand::Help(topic) => {
                let (help, config) = self.help();
                help.show(ws, config, &topic);
            }
            UiCommand::Palette => self.overlays.dialogs.show_palette(ws, &self.bindings),
            UiCommand::Windows => self.overlays.dialogs.show_windows(ws),
            UiCommand::Sessions(name) => self.overlays.dialogs.show_sessions(ws, &name),
            UiCommand::Preview => self.media.toggle_preview(ws, view),
            UiCommand::Follow(name) if self.follow.start(ws, &name) => {}
            UiCommand::Follow(_) => self.overlays.dialogs.show_peers(ws),
            UiCommand::Notices => self.notices.show(ws),
            UiCommand::OpenUrl(url) => {
                ws.info(format!("opening {url}"));
                ws.effects.push(Effect::OpenUrl(url));
            }
            UiCommand::Grants => questions::show_grants(ws),
            other => ws.error(&format!("this UI does not support {other:?}")),
        }
    }

    pub(super) fn advance_floating(&mut self, ws: &mut Workspace) {
        let intent = self.overlays.dialogs.advance(ws);
        self.route(ws, intent);
        if self.overlays.assist.advance(ws) {
            self.completer.complete_at_cursor(ws);
        }
        let is_busy = self.overlays.has_keyboard() || !self.gate.is_empty();
        self.overlays.trust.advance(ws, is_busy);
    }
}

fn reads_clipboard(ws: &Workspace, view: ViewId, command: &UiCommand) -> bool {
    match command {
        UiCommand::Paste => true,
        UiCommand::Send(text) => {
            text.is_empty() && terminal::selection_to_send(ws, view).is_empty()
        }
        _ => false,
    }
}
