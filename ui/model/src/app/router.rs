//! Routes the user's input, and the intents and command effects that follow from it, to the parts.

mod accidents;
mod detour;
mod events;
mod held;
mod messages;
mod packages;
mod parts;
mod playing;
mod reports;
mod running;
mod steps;

use std::collections::BTreeMap;

use apex_commands::exec::{Engine, Invocation, Kind, kind_of};
use apex_replica::ids::ViewId;
use apex_replica::sort::Gather;
use apex_replica::text::name::last_word;

use super::bindings::{Bindings, Keyboard, Press};
use super::browser::presses;
use super::clicks::Clicks;
use super::commands::Commands;
use super::commands::calls::Calls;
use super::commands::help::Help;
use super::commands::running::{Goal, Running};
use super::comparison::Comparison;
use super::contents::Contents;
use super::editor::Editor;
use super::editor::clipboard::Clipboard;
use super::editor::complete::Completer;
use super::editor::find::Find;
use super::editor::jumps::Jumps;
use super::editor::mouse::Pointer;
use super::events::Opening;
use super::failure::{Failure, Result, fail, miss};
use super::input::gate::Gate;
use super::input::macros::Macros;
use super::input::pending;
use super::input::pending::Turn;
use super::input::queue::{Paste, Step};
use super::input::wait::Wait;
use super::intent::{Intent, Outcome, focused_edit, on_selection};
use super::overlay::Context;
use super::overlay::assist::Used;
use super::overlay::assist::library::Library;
use super::overlay::stack::Overlays;
use super::presence::follow;
use super::presence::follow::Follow;
use super::screen::hints::Hints;
use super::screen::links::PointedLink;
use super::screen::notices::Notices;
use super::screen::themes::Themes;
use super::sync::awaited::Awaited;
use super::sync::earlier_edits::EarlierEdits;
use super::sync::exit::ExitGuard;
use super::sync::lead::Lead;
use super::sync::overdue::Overdue;
use super::sync::recovery::Recovery;
use super::sync::startup::Startup;
use super::table::ArgumentPrompt;
use super::terminal::views::TerminalViews;
use super::terminal::win;
use super::vim::Vim;
use super::vim::keys::Keys;
use super::windows::habits::CloseKey;
use super::windows::media::MediaWindows;
use super::windows::panel;
use super::windows::panel::Panel;
use super::windows::recent_files::RecentFiles;
use super::windows::scroll::AutoScroll;
use super::workspace::Workspace;
use super::workspace::double_clicks::Receiver;
use super::workspace::task::Task;
use super::{comparison, terminal, tools, windows};
use crate::input::control::{self, Control, Gesture};
use crate::input::key::{Code, Key};
use crate::input::vim::word::{Token, VimInput};
use crate::input::{Action, Button, Edit, Input, Motion, Mouse, MouseKind};

const CLICK_MISSED: &str = "the window had moved before the click took effect; click again";

pub(super) type Work<T> = fn(&mut Router, &mut Workspace) -> Result<T>;

/// The function of an action.
#[derive(Clone, Copy, Debug)]
pub(super) enum Function {
    Call(Work<()>),
    Ask(Work<Option<Intent>>),
}

/// Owns the parts. Only the tables of actions and waits name them from outside.
#[derive(Debug, Default)]
pub(super) struct Router {
    functions: BTreeMap<Action, Function>,
    waits: &'static [Wait<Self>],
    /// Whether the last step that was played may have changed more than a text and its selections.
    must_settle: bool,

    // The way of an input, from its arrival to its window.
    pub(super) gate: Gate,
    pub(super) macros: Macros,
    pub(super) bindings: Bindings,
    pub(super) clicks: Clicks,
    pub(super) overlays: Overlays,
    pub(super) vim: Vim,
    pub(super) contents: Contents,

    // Editing.
    pub(super) editor: Editor,
    pub(super) pointer: Pointer,
    pub(super) clipboard: Clipboard,
    pub(super) completer: Completer,
    pub(super) find: Find,
    pub(super) jumps: Jumps,
    close_key: CloseKey,

    pub(super) commands: Commands,
    pub(super) running: Running,
    pub(super) help: Help,
    overdue: Overdue,

    // The screen.
    pub(super) comparison: Comparison,
    pub(super) media: MediaWindows,
    pub(super) panel: Panel,
    pub(super) recent_files: RecentFiles,
    pub(super) themes: Themes,
    hints: Hints,
    link: PointedLink,
    notices: Notices,
    follow: Follow,
    auto_scroll: AutoScroll,
    terminal_views: TerminalViews,

    // The session, from attaching to leaving.
    pub(super) startup: Startup,
    pub(super) lead: Lead,
    pub(super) recovery: Recovery,
    pub(super) awaited: Option<Awaited>,
    pub(super) exit_guard: ExitGuard,
    earlier_edits: EarlierEdits,
}

impl Router {
    pub(super) fn new(
        mut opening: Opening,
        bindings: Bindings,
        functions: impl Iterator<Item = (Action, Function)>,
        waits: &'static [Wait<Self>],
    ) -> Self {
        let mut router = Self {
            bindings,
            functions: functions.gather(),
            waits,
            awaited: opening.waits.then(|| Awaited::new(&opening)),
            ..Self::default()
        };
        router.overlays.assist.library = Library::new(&opening.snippets);
        router.bindings.snippet_problems = router.overlays.assist.library.problems.clone();
        router.bindings.key_note = std::mem::take(&mut opening.key_note);
        router.commands.is_remote = opening.is_remote;
        router.media.is_supported = opening.shows_media;
        router.gate.queue.cause(std::mem::take(&mut opening.inputs));
        for key in opening
            .switch
            .take()
            .into_iter()
            .flat_map(|switch| switch.keys)
        {
            router.gate.queue.push_typed(key);
        }
        opening.complaint = opening
            .complaint
            .or_else(|| router.bindings.first_problem());
        router.vim.set_arguments(&opening);
        router.startup = Startup::new(opening);
        router
    }

    /// Returns what an input would do. A key that a program gets stays a key.
    pub(super) fn peek(&self, ws: &Workspace, input: Input) -> Option<Input> {
        let to = self.keyboard(ws, &input);
        self.bindings.peek(ws, input, to)
    }

    /// Carries out the pending edits and commands whose turn has come.
    pub(super) fn run_pending(&mut self, ws: &mut Workspace) {
        while let Some((turn, view, task)) = Turn::next(ws) {
            // Nothing else is routed while a command of vim keys is pending.
            let is_awaited = self.macros.has_begun() || matches!(task, Task::Vim(_));
            let result = match (task, view) {
                (Task::Edit(edit), Some(view)) => self.apply_edit(ws, view, edit),
                (Task::Vim(command), Some(view)) => self.keys().run(ws, view, &command),
                (Task::Take(take), Some(view)) => {
                    comparison::apply_take(ws, &mut self.editor, view, take)
                }
                (Task::Edit(_) | Task::Vim(_) | Task::Take(_), None) => Err(Failure::Evident),
                (Task::Command(invocation, clicked), _) => pending::aim(ws, invocation, clicked)
                    .map(|aimed| self.start(ws, Goal::of(ws, &aimed), aimed)),
                (Task::Lease(ticket), _) => {
                    self.resume_with_lease(ws, ticket, view);
                    Ok(())
                }
            };
            self.gate.conclude(ws, result, is_awaited);
            turn.end(ws);
        }
        let result = pending::take_result(ws);
        self.gate.conclude(ws, result, self.macros.has_begun());
        ws.pending.update(&mut ws.session.client, ws.now);
    }

    /// Takes the result of an input. A failure is shown, and drops the steps that depend on it.
    pub(super) fn conclude(&mut self, ws: &mut Workspace, result: Result) {
        let has_failed = result.is_err();
        self.gate.conclude(ws, result, true);
        if has_failed {
            self.keys().on_failure(ws);
        }
    }

    /// Applies the keymap to an input, carries it out, and records what it meant.
    pub(super) fn press(&mut self, ws: &mut Workspace, input: &Input) -> Result {
        if let Some(switch) = &mut self.overlays.dialogs.switch {
            // A click was aimed at this session's screen.
            switch
                .keys
                .extend(input.mouse_kind().is_none().then(|| input.clone()));
            return Ok(());
        }
        if self.copies_from_terminal(ws, input) {
            return focused_edit(ws, Edit::Copy).and_then(|intent| self.route(ws, intent));
        }
        if self.bindings.is_in_sequence() {
            // The popup of next keys.
            self.overlays.pop();
        }
        self.bindings.tools.are_listed = self.overlays.lists_keys();
        let translated = match self.overlays.focused() {
            Some(overlay) => overlay.translate(ws, input),
            None => Contents::translate(ws, input),
        };
        let input = translated.as_ref().unwrap_or(input);
        let (input, is_mapped) = match input {
            Input::Vim(VimInput(Token::Unmapped(key))) => (&Input::Key(*key), false),
            _ => (input, !self.vim.is_pasting()),
        };
        // A command that waits for a key outlasts the wheel.
        if let Input::Mouse(mouse) = input
            && !mouse.is_press()
            && self.bindings.tools.reading.is_some()
        {
            return self.route_mouse(ws, *mouse);
        }
        if self.calls().give_key(ws, input).is_some() {
            return Ok(());
        }
        if let Some(inputs) = self.keys().in_line(ws, input) {
            self.gate.queue.cause(inputs);
            return Ok(());
        }
        if self.leaves_terminal(ws, input)? {
            return Ok(());
        }

        if !input.is_pointer_motion() {
            self.contents.rows.focus.on_input();
        }
        if !self.awaits_edit() || input.is_pointer() {
            self.running.move_on(self.overlays.dialogs.is_open());
        }
        self.update_vim_before_keymap(ws);
        let to = self.keyboard(ws, input);
        if let (Input::Key(key), Keyboard::Vim(_) | Keyboard::Literal) = (input, to) {
            self.vim.on_key(ws, *key, !self.bindings.is_in_sequence());
        } else if matches!(input, Input::Key(_)) || input.is_pointer() {
            self.vim.on_other_input();
        }
        let press = self.bindings.press(ws, input, to, is_mapped);
        let Press::Single(bound) = press else {
            self.continue_sequence(press);
            return Ok(());
        };

        let is_postponed = bound
            .as_ref()
            .is_some_and(|bound| self.keys().await_end(ws, bound));
        if is_postponed {
            return Ok(());
        }
        if let Some(step) = self.overlays.dialogs.step_for(input) {
            self.macros.append(ws, step);
        }
        let was_modal = self.overlays.is_modal();
        let view = if self.overlays.search.is_open() {
            None
        } else {
            ws.focus
        };
        let watched = self.close_key.watch(ws, input, bound.as_ref());
        let result = self.dispatch(ws, input, bound.clone());
        if let Some(before) = watched {
            self.close_key.explain(ws, before);
        }
        self.bindings.offer = None;
        let used = self.overlays.assist.used.take();
        if let Some(used) = &used {
            self.keys().note_assist(ws, used);
        }
        let chooses_command =
            self.overlays.is_modal() && self.overlays.dialogs.step_for(input).is_none();
        match (used, bound) {
            (Some(Used::Chose(choice)), _) => self.macros.record(ws, Step::Assist(choice), view),
            (Some(Used::Browsed), _) | (_, None) => {}
            // This paste is pressed again when the clipboard has been read.
            _ if self.clipboard.is_awaited() => {}
            (_, Some(input)) if input.is_pointer() => self.macros.skip(ws, Some("the mouse")),
            (_, Some(input)) if result == Err(Failure::NeedsLead) => {
                self.gate.queue.cause(vec![input]);
                return Ok(());
            }
            _ if was_modal || chooses_command => self.macros.skip(ws, None),
            (_, Some(input)) => self.macros.record(ws, Step::Input(input), view),
        }
        result
    }

    /// The parts have settled before a macro's steps, which can only have changed the selections.
    fn update_vim_before_keymap(&mut self, ws: &mut Workspace) {
        if self.overlays.has_keyboard() {
            return;
        }

        if self.macros.has_begun() {
            self.vim.follow_selection(ws);
        } else {
            self.vim.update(ws, &mut self.editor);
        }
    }

    /// Returns whether an input is Ctrl-C straight after the mouse has selected a terminal's text.
    /// An interrupt by mistake can end a long job, whereas a copy by mistake costs one more key.
    fn copies_from_terminal(&self, ws: &mut Workspace, input: &Input) -> bool {
        if input.is_pointer_motion() {
            return false;
        }

        let is_possible = terminal::copies_on_ctrl_c(ws) && !self.overlays.has_keyboard();
        ws.just_selected = None;
        is_possible
            && matches!(self.peek(ws, input.clone()), Some(Input::Key(key)) if key.is_ctrl('c'))
    }

    /// Returns whether an input is part of Ctrl-\ Ctrl-N in a terminal. The program gets Ctrl-\
    /// only together with another key.
    fn leaves_terminal(&mut self, ws: &mut Workspace, input: &Input) -> Result<bool> {
        let is_second = self.vim.terminal_prefix.take() == Some(ws.focus_epoch);
        let applies = ws.has_vim_keys() && terminal::has_focus(ws) && !self.bindings.is_quoting();
        let Some(Input::Key(key)) = applies.then(|| self.peek(ws, input.clone())).flatten() else {
            return Ok(false);
        };
        let [first, second] = ['\\', 'n'].map(|c| Key {
            ctrl: true,
            ..Key::new(Code::Char(c))
        });
        if !is_second && key.canonical() == first {
            self.vim.terminal_prefix = Some(ws.focus_epoch);
            ws.info(r"Ctrl-N leaves the terminal; any other key is sent after Ctrl-\");
            return Ok(true);
        }
        if is_second && key.canonical() == second {
            ws.info("i returns to the program");
            self.overlays.copy_mode.enter(ws)?;
            self.overlays.copy_mode.is_lasting = true;
            return Ok(true);
        }
        if is_second {
            self.contents.terminal.key(ws, first)?;
        }
        Ok(false)
    }

    /// Opens the part of the menu that these keys lead to.
    pub(super) fn open_menu(&mut self, ws: &Workspace, path: Vec<char>) {
        let popup = self.bindings.open_menu(ws, path);
        self.overlays.push(popup);
    }

    fn continue_sequence(&mut self, press: Press) {
        match press {
            Press::Prefix(Some(popup)) => self.overlays.push(popup),
            Press::Passed(offer) => self.gate.queue.pass_on(offer.keys, &offer.tools),
            Press::Used(inputs) => self.gate.queue.cause(inputs),
            Press::Single(_) | Press::Prefix(None) => {}
        }
    }

    /// Opens the part of the menu that an input stands for. Returns whether there is one.
    fn opens_submenu(&mut self, ws: &Workspace, input: &Input) -> bool {
        let path = self.bindings.table(ws).submenu_for(input).map(Vec::from);
        path.map(|path| self.open_menu(ws, path)).is_some()
    }

    pub(super) const fn keys(&mut self) -> Keys<'_> {
        self.calls().keys
    }

    pub(super) const fn calls(&mut self) -> Calls<'_> {
        let keys = Keys {
            vim: &mut self.vim,
            bindings: &mut self.bindings,
            gate: &mut self.gate,
            macros: &mut self.macros,
            overlays: &mut self.overlays,
            editor: &mut self.editor,
            clipboard: &mut self.clipboard,
            jumps: &mut self.jumps,
            engine: &mut self.commands.engine,
        };
        Calls {
            running: &mut self.running,
            keys,
        }
    }

    /// Executes the selection or the word at the cursor.
    pub(super) fn execute(&mut self, ws: &mut Workspace, argument: Option<String>) -> Result {
        let source = ws.command_view();
        let intent = on_selection(ws, |view, at| Invocation::Execute { view, at, argument })?;
        self.route(ws, intent)?;
        windows::leave_tag(ws, source);
        Ok(())
    }

    /// Offers an input to the overlays, to vim keys and then to the focused window. The keymap has
    /// turned `raw` into `bound`.
    fn dispatch(&mut self, ws: &mut Workspace, raw: &Input, bound: Option<Input>) -> Result {
        if let Some(bound) = &bound {
            // A release must not erase the answer to its own press.
            if !matches!(bound, Input::Mouse(mouse) if matches!(mouse.kind, MouseKind::Up(_))) {
                ws.clear_message();
            }
            if bound.kind() == Kind::Paste && self.clipboard.is_stale(ws) {
                self.clipboard
                    .read(ws, &mut self.gate.queue, Paste::Key(bound.clone()));
                return Ok(());
            }
            if matches!(bound, Input::Action(_)) {
                // A search or a jump moves the cursor, even if it later comes back.
                self.editor.end_undo_step();
            }
            self.parts().for_each(|part| part.before_input(ws));
        }
        let was_searching = self.overlays.search.is_open();
        let mut cx = Context {
            ws,
            editor: &mut self.editor,
            clipboard: &mut self.clipboard,
        };
        let input = match self.overlays.handle(&mut cx, raw, bound)? {
            Outcome::Used(intent) => return self.route(ws, intent),
            Outcome::Left(None) => {
                self.vim.incomplete.cancel();
                return self.route_unbound(ws, raw);
            }
            Outcome::Left(Some(input)) => input,
        };
        if let Some(result) = self.intercept_in_detour(ws, &input) {
            return result;
        }
        // A key from the command line must not overtake an `Edit`, and waits only outside it.
        if self.awaits_edit() && input != Input::Action(Action::COMMAND_LINE) {
            self.overlays.dismiss(ws);
            return self.route(ws, Some(Intent::Input(input)));
        }
        if was_searching {
            self.observe_jumps(ws);
        }
        // Anything else may leave the file, and vim keys return to the line where it was left.
        if self.macros.has_begun() && !matches!(input, Input::Vim(_) | Input::Edit(_)) {
            self.vim.update(ws, &mut self.editor);
        }
        if self.keys().check_input(ws, &input)? {
            return Ok(());
        }
        if let Some(result) = self.offer_to_tool(ws, &input) {
            return result;
        }
        if let Some(parsed) = self.keys().interpret(ws, &input) {
            return self.keys().route_parsed(ws, parsed);
        }
        let noted = self.vim.is_inserting().then(|| Step::Input(input.clone()));
        follow::on_window_input(ws, &input);
        let view = ws.command_view();
        let result = match input {
            Input::Vim(VimInput(token)) => {
                let Some(edit) = self.keys().usual_edit(ws, &token) else {
                    return self.keys().route(ws, token);
                };
                let intent = self.interpret_edit(ws, edit)?;
                return self.route(ws, intent);
            }
            Input::Key(key) => match win::control_key(ws, key) {
                Some(text) => win::press(ws, view, text),
                None => self.contents.terminal.key(ws, key),
            },
            Input::Action(action) => {
                self.must_settle = true;
                self.perform(ws, action)
            }
            Input::Mouse(mouse) => self.route_mouse(ws, mouse),
            Input::Control(control::Press(token, gesture)) => {
                self.route_control(ws, &token.0, gesture)
            }
            Input::Command(line) => self.run_built_in(ws, view, &line),
            Input::Tool { tool, line } => self.run_row(ws, view, &tool, &line),
            Input::Edit(edit) => {
                let intent = self.interpret_edit(ws, edit)?;
                self.route(ws, intent)
            }
        };
        if let Some(step) = noted {
            self.keys().note_step(ws, &step);
        }
        result
    }

    /// Runs a built-in command line, or first asks for an argument that it cannot do without.
    fn run_built_in(&mut self, ws: &mut Workspace, view: ViewId, line: &str) -> Result {
        let row = self.bindings.table(ws).incomplete(line);
        let Some(prompt) = row.and_then(|row| ArgumentPrompt::of(ws, row)) else {
            return self.route(ws, Some(Intent::command(view, line)));
        };
        self.overlays.dialogs.ask_for_argument(ws, prompt);
        Ok(())
    }

    /// Runs a tool's command line, or first asks for the argument that its row declares.
    fn run_row(&mut self, ws: &mut Workspace, view: ViewId, tool: &str, line: &str) -> Result {
        let row = self.bindings.table(ws).asking(tool, line);
        let Some(prompt) = row.and_then(|row| ArgumentPrompt::of(ws, row)) else {
            return self.route(ws, Some(Intent::tool(ws, view, tool, line)));
        };
        self.overlays.dialogs.ask_for_argument(ws, prompt);
        Ok(())
    }

    /// Says that a key does nothing, unless it belongs to a tool that is still starting.
    fn route_unbound(&mut self, ws: &mut Workspace, input: &Input) -> Result {
        let command = tools::command_for_unbound(ws, input);
        // The keymap reports a letter that a mode does not type.
        if command.is_none()
            && let Input::Key(key) = input
            && key.text().is_none()
        {
            ws.info(format!("{} is not bound", key.canonical()));
        }
        self.route(ws, command)
    }

    fn perform(&mut self, ws: &mut Workspace, action: Action) -> Result {
        accidents::aim(ws, action);
        match self.functions.get(&action).copied() {
            Some(Function::Call(call)) => call(self, ws),
            Some(Function::Ask(ask)) => ask(self, ws).and_then(|next| self.route(ws, next)),
            None if self.opens_submenu(ws, &Input::Action(action)) => Ok(()),
            None => fail(format!("unknown action {}", action.0)),
        }
    }

    /// Updates the jump history. A whole search is one jump, and so is a file with an address.
    pub(super) fn observe_jumps(&mut self, ws: &Workspace) {
        let engine = &self.commands.engine;
        let is_moving = engine.is_opening() || self.running.wait(engine).is_some();
        let is_searching = self.overlays.search.is_open() || self.find.is_active(ws);
        if !is_moving && !is_searching && self.pointer.is_idle() {
            self.jumps.observe(ws);
        }
    }

    /// Returns what an editing key does in the focused window.
    fn interpret_edit(&mut self, ws: &mut Workspace, edit: Edit) -> Result<Option<Intent>> {
        if edit == Edit::Escape {
            self.overlays.search.clear_highlights();
        }
        if self.help.on_edit(ws, &self.bindings, &edit)? {
            return Ok(None);
        }
        match edit {
            Edit::Escape if self.find.is_active(ws) => self.find.cancel(ws),
            // It has ended copy mode, and the next keys are for the program.
            Edit::Escape if terminal::has_focus(ws) => {}
            Edit::Escape | Edit::Copy if self.commands.engine.is_cancellable() => {
                self.call_engine(ws, Engine::cancel);
            }
            Edit::Escape if self.editor.escape_leaves_tag(ws) => {
                windows::tag_or_body(ws);
            }
            Edit::Escape => {
                let is_used = comparison::actions::escape(ws) || panel::escape(ws);
                if !is_used {
                    return focused_edit(ws, edit);
                }
            }
            Edit::Newline if self.find.is_active(ws) => return Ok(self.find.accept(ws)),
            Edit::Newline if terminal::restart(ws).is_some() => return Ok(terminal::restart(ws)),
            edit => return focused_edit(ws, edit),
        }
        Ok(None)
    }

    fn route_mouse(&mut self, ws: &mut Workspace, raw: Mouse) -> Result {
        let hit = raw.is_press().then(|| self.clicks.take(raw));
        if self.pointer.is_idle()
            && let Some(target) = hit.as_ref().and_then(|hit| hit.missed_target(ws, raw))
        {
            let keymap = &self.bindings.keymap;
            self.gate
                .refuse_if_typed_ahead(ws, keymap, target, CLICK_MISSED);
            return miss(CLICK_MISSED);
        }
        if self.pointer.is_idle() && self.contents.terminal.mouse(ws, raw) {
            if raw.is_press() {
                ws.double_clicks.claim(Receiver::Window);
            }
            return Ok(());
        }
        let mouse = self.pointer.resolve_ctrl_click(ws, raw);
        let mouse = self.pointer.resolve_alt_click(ws, mouse);
        self.clicks.aim(ws, &self.contents.drag, mouse);
        if mouse.kind == MouseKind::Up(Button::First) {
            let drag = std::mem::take(&mut self.contents.drag);
            if let Some(intent) = self.contents.rows.release(ws, mouse)? {
                return self.route(ws, Some(intent));
            }
            let target = self.clicks.drop_target(ws, &drag, mouse);
            if let Some(target) = target.filter(|_| self.pointer.is_idle()) {
                let intent = drag.drop_on(ws, &mut self.contents.rows, target)?;
                return self.route(ws, intent);
            }
        }
        if mouse.kind == MouseKind::Down(Button::First) {
            self.editor.reset();
        }
        if self.pointer.is_idle()
            && let Some(hit) = hit
            && let Outcome::Used(intent) =
                Clicks::press(ws, &mut self.contents, &self.bindings, hit, mouse)?
        {
            self.editor.reset();
            return self.route(ws, intent);
        }
        if raw.is_press() {
            let receiver = accidents::receiver_of(ws, raw);
            ws.double_clicks.claim(receiver);
        }
        let selected = terminal::selection(ws);
        let intent = self.pointer.handle(ws, mouse)?;
        terminal::note_selection(ws, selected);
        if intent.is_none() && self.pointer.is_idle() {
            self.help.on_mouse(ws, &self.bindings, mouse)?;
        }
        self.jumps.follow(ws);
        if matches!(mouse.kind, MouseKind::Drag | MouseKind::Up(Button::First))
            && self.pointer.sweep().is_none()
        {
            self.vim.adopt_selection(ws);
        }
        self.route(ws, intent)
    }

    fn route_control(&mut self, ws: &mut Workspace, control: &Control, gesture: Gesture) -> Result {
        self.editor.reset();
        self.must_settle = true;
        let queue = &mut self.gate.queue;
        let Contents { rows, drag, .. } = &mut self.contents;
        let intent = match (control, gesture) {
            (Control::Link(window, url), _) => Some(self.media.follow_link(ws, *window, url)?),
            (_, Gesture::Drag | Gesture::Drop) => presses::drag(ws, drag, rows, control, gesture)?,
            _ => presses::handle(ws, &self.bindings, queue, rows, (control, gesture))?,
        };
        self.route(ws, intent)
    }

    /// Carries out what a part has asked for.
    pub(super) fn route(&mut self, ws: &mut Workspace, intent: Option<Intent>) -> Result {
        let Some(intent) = intent else { return Ok(()) };
        if !self.media.admit(ws, &intent) {
            return Err(Failure::Evident);
        }
        match intent {
            Intent::Edit(_, Edit::Paste { .. }) if self.clipboard.is_stale(ws) => {
                self.clipboard
                    .read(ws, &mut self.gate.queue, Paste::Chord(intent));
            }
            Intent::Edit(view, edit) => {
                let (view, edit) =
                    match self.contents.admit(ws, view, edit, self.clipboard.text())? {
                        Outcome::Used(next) => return self.route(ws, next),
                        Outcome::Left(left) => left,
                    };
                if let Some(Task::Edit(edit)) = pending::admit(ws, view, Task::Edit(edit))? {
                    self.apply_edit(ws, view, edit)?;
                }
            }
            Intent::Run(Invocation::Look { view, at }) if self.help.has_link(view, at.q0) => {
                self.help.follow(ws, &self.bindings, view, at.q0)?;
            }
            Intent::Run(invocation) => self.run_or_list_fixes(ws, invocation)?,
            Intent::RunAsIs(invocation) => self.run(ws, invocation)?,
            Intent::Confirmed(invocation) => {
                self.gate.acknowledge(ws, &self.bindings);
                self.commands.engine.approve(&invocation);
                self.run(ws, invocation)?;
            }
            Intent::Choose(commands) => {
                let only = self.overlays.dialogs.choose_among(ws, commands);
                self.route(ws, only)?;
            }
            Intent::Input(input) => self.gate.queue.cause(vec![input]),
            Intent::Submit(line) => {
                self.overlays.history.add(&line);
                let kind = line.split_whitespace().next().map(kind_of);
                if self.awaits_edit() && kind != Some(Kind::Interrupt) {
                    return self.route(ws, Some(Intent::Input(Input::command(line))));
                }
                self.macros
                    .record(ws, Step::Input(Input::command(line.clone())), None);
                let view = ws.command_view();
                self.run_or_list_fixes(ws, Invocation::Command { view, text: line })?;
            }
            Intent::Ex(line) => self.keys().submit_ex(ws, line)?,
            Intent::Searched(is_accepted) => self.keys().after_search(ws, is_accepted)?,
            Intent::Complete(line) => {
                self.complete_line(ws, &line, ws.directory(ws.command_view()))?;
            }
            Intent::CompleteEx(line) => self.complete_line(ws, &line, ws.start_directory())?,
            Intent::Suggest { typed, candidates } => self.overlays.suggest(ws, &typed, &candidates),
        }
        Ok(())
    }

    /// Runs a command, unless it asks for quick fixes where tools have put some.
    fn run_or_list_fixes(&mut self, ws: &mut Workspace, invocation: Invocation) -> Result {
        let has_listed = self.overlays.dialogs.show_quick_fixes(ws, &invocation);
        if has_listed {
            return Ok(());
        }
        self.run(ws, invocation)
    }

    /// Like [`Self::route`], for an intent that follows from a message instead of an input.
    pub(super) fn route_late(&mut self, ws: &mut Workspace, intent: Option<Intent>) {
        let result = self.route(ws, intent);
        self.gate.conclude(ws, result, false);
    }

    fn complete_line(&mut self, ws: &mut Workspace, line: &str, directory: String) -> Result {
        let (start, typed) = last_word(line);
        let mut candidates: Vec<_> = match kind_of(line[..start].trim()) {
            Kind::Themes => self
                .themes
                .list()
                .into_iter()
                .map(|theme| theme.0)
                .collect(),
            Kind::Follow => ws
                .peers
                .others
                .iter()
                .map(|peer| peer.name.clone())
                .collect(),
            _ => {
                let next = self.completer.complete_line(ws, line, directory)?;
                return self.route(ws, next);
            }
        };
        candidates.retain(|name| name.starts_with(&typed));
        self.route(ws, Some(Intent::Suggest { typed, candidates }))
    }

    fn apply_edit(&mut self, ws: &mut Workspace, view: ViewId, edit: Edit) -> Result {
        if self.contents.apply(ws, view, &edit)? {
            self.editor.reset();
            return Ok(());
        }
        let Some(edit) = self.vim.adapt(ws, view, edit) else {
            return Ok(());
        };
        self.editor.moves_by_lines =
            self.macros.is_active() || self.vim.recorder.register().is_some();
        let assist = &mut self.overlays.assist;
        if assist.before_edit(ws, &mut self.editor, view, &edit) {
            self.jumps.follow(ws);
            return Ok(());
        }
        let next = self.editor.apply(ws, &mut self.clipboard, view, &edit)?;
        assist.after_edit(ws, &edit);
        let is_jump = matches!(
            edit,
            Edit::Move(Motion::Start | Motion::End) | Edit::MatchingBracket | Edit::SelectAll
        );
        if !self.find.is_active(ws) && !is_jump {
            self.jumps.follow(ws);
        }
        if edit.changes_text() {
            self.find.update(ws);
        }
        if matches!(edit, Edit::Select(_) | Edit::Extend(_) | Edit::SelectAll) {
            self.vim.adopt_selection(ws);
        }
        self.route(ws, next)
    }
}
