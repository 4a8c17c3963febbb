//! Routes the inputs of vim keys, and the steps that their commands lead to.

use apex_commands::exec::Engine;
use apex_editing::vi::motion;
use apex_replica::ids::ViewId;
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::BufferKind;
use apex_replica::word::is_word;

use super::departure::Harm;
use super::grammar::Parsed;
use super::needs::lacks_end;
use super::scene::{Next, Parts};
use super::{Vim, ex};
use crate::app::bindings::{Bindings, Keyboard};
use crate::app::editor::Editor;
use crate::app::editor::clipboard::Clipboard;
use crate::app::editor::jumps::Jumps;
use crate::app::failure::{Failure, Result};
use crate::app::input::gate::Gate;
use crate::app::input::macros::Macros;
use crate::app::input::pending;
use crate::app::input::queue::{Paste, Step};
use crate::app::intent::is_listing;
use crate::app::overlay::assist::Used;
use crate::app::overlay::prompt::Prompt;
use crate::app::overlay::stack::Overlays;
use crate::app::terminal::{self, copy};
use crate::app::workspace::Workspace;
use crate::app::workspace::kind::WindowKind;
use crate::app::workspace::task::Task;
use crate::app::workspace::typing_guard::TypingGuard;
use crate::input::key::{Code, Key};
use crate::input::vim::command::{Act, Command, Move, Operator, Typing, Verb};
use crate::input::vim::notation;
use crate::input::vim::word::{Mode, Token, Word};
use crate::input::{Edit, Input};

/// Vim keys, with what they drive. Anything else is reached through steps in the queue.
#[derive(Debug)]
pub(crate) struct Keys<'a> {
    pub(crate) vim: &'a mut Vim,
    pub(crate) bindings: &'a mut Bindings,
    pub(crate) gate: &'a mut Gate,
    pub(crate) macros: &'a mut Macros,
    pub(crate) overlays: &'a mut Overlays,
    pub(crate) editor: &'a mut Editor,
    pub(crate) clipboard: &'a mut Clipboard,
    pub(crate) jumps: &'a mut Jumps,
    pub(crate) engine: &'a mut Engine,
}

impl Keys<'_> {
    /// Returns the keys that an input stands for with vim keys, if it is not one key itself.
    ///
    /// An Alt key may be Esc and another key. Text from an on-screen keyboard or an input method is
    /// the keys that type it. Most keys first accept the completion that was chosen.
    pub(crate) fn split(&self, ws: &Workspace, input: &Input) -> Option<Vec<Input>> {
        let has_overlay = self.overlays.has_keyboard();
        let is_read = self.bindings.tools.reading.is_some();
        let is_plain = !ws.has_vim_keys() || terminal::has_focus(ws) && !has_overlay;
        match input {
            Input::Edit(Edit::Type(text)) if is_read || !is_plain => Some(
                text.chars()
                    .map(|c| notation::of_character(c).into())
                    .collect(),
            ),
            _ if is_plain => None,
            Input::Key(key) if key.may_follow_escape => {
                let is_busy = !self.vim.is_idle() || self.bindings.is_in_sequence() || has_overlay;
                let mode = match self.vim.keyboard(ws) {
                    Some(Keyboard::Vim(mode)) if !has_overlay => Some(mode),
                    Some(_) if !has_overlay => Some(Mode::Operator),
                    _ => None,
                };
                let keys = [Key::new(Code::Esc), key.after_escape()].map(Input::Key);
                self.bindings
                    .keymap
                    .prefers_escape(*key, is_busy, mode)
                    .then(|| keys.into())
            }
            Input::Key(key) if !has_overlay && !is_read && self.has_completion_to_accept() => {
                let accept = Input::Edit(Edit::Newline);
                let accepts = match key.code {
                    Code::Char('y') if key.ctrl => return Some(vec![accept]),
                    Code::Char('n' | 'p' | 'e' | ' ' | 'i' | 'j' | 'm') if key.ctrl => false,
                    Code::Up | Code::Down | Code::Tab | Code::Enter => false,
                    // These narrow a menu that has only been opened.
                    Code::Backspace => self.vim.incomplete.has_browsed(),
                    _ => self.vim.incomplete.has_browsed() || !key.text().is_some_and(is_word),
                };
                accepts.then(|| vec![accept, input.clone()])
            }
            _ => None,
        }
    }

    /// Keys that wait to become a mapping would be typed first, and could close the menu.
    fn has_completion_to_accept(&self) -> bool {
        self.vim.is_inserting()
            && !self.bindings.is_in_sequence()
            && self.overlays.assist.has_choice()
    }

    /// Plays steps before anything else that is waiting.
    pub(crate) fn play(&mut self, ws: &mut Workspace, steps: Vec<Step>) -> Result {
        self.macros.play_first(ws, &mut self.gate.queue, steps)
    }

    /// Queues an input again if it needs the end of a file that is being read, and returns true.
    pub(crate) fn await_end(&mut self, ws: &Workspace, input: &Input) -> bool {
        let must_wait = !self.overlays.has_keyboard() && lacks_end(ws, input);
        if must_wait {
            self.gate.queue.cause(vec![input.clone()]);
        }
        must_wait
    }

    pub(crate) fn route(&mut self, ws: &mut Workspace, token: Token) -> Result {
        match token {
            Token::Word(word) => self.route_word(ws, word),
            Token::Command(command) => self.admit(ws, command),
            Token::Unmapped(_) => {
                self.gate.queue.cause(vec![token.into()]);
                Ok(())
            }
        }
    }

    fn route_word(&mut self, ws: &mut Workspace, word: Word) -> Result {
        let view = ws.command_view();
        let is_idle = self.vim.is_idle();
        let kind = ws.buffer(view).map(Buffer::kind);
        let is_copying = copy::is_active(ws);
        let tools = &self.bindings.tools;
        let is_form = || tools.in_place_of_saving(ws, view).is_some();
        let parsed = match word {
            // A comparison's `do` and `dp` are the only actions that follow an operator.
            Word::Counted(_)
                if self
                    .vim
                    .incomplete
                    .operator()
                    .is_some_and(|operator| operator != Operator::Delete) =>
            {
                self.vim.feed(Word::Unknown)
            }
            Word::Counted(name) => {
                let step = Step::Named(name.into());
                let count = self.vim.incomplete.cancel().unwrap_or(1);
                return self.play(ws, vec![Step::Repeat([step].into(), count)]);
            }
            Word::Search(way) => {
                let from = self.vim.cursor(ws).unwrap_or(0);
                let is_shown = !self.macros.is_playing();
                return self
                    .overlays
                    .search
                    .open_for_motion(ws, from, way, is_shown);
            }
            Word::Reset => {
                self.overlays.dismiss(ws);
                self.bindings.cancel_sequence();
                self.vim.incomplete.cancel();
                let act = if self.vim.is_inserting() {
                    Act::InInsert(Typing::End)
                } else {
                    Act::Escape
                };
                Parsed::Complete(act.into())
            }
            Word::Act(Act::Escape) if is_copying && self.overlays.copy_mode.is_lasting => {
                self.vim.feed(word)
            }
            Word::Act(Act::Escape | Act::Record | Act::Insert(_)) if is_copying && is_idle => {
                self.leave_copy_mode(ws);
                return Ok(());
            }
            Word::Enter if is_copying => {
                return self.route_word(ws, Word::Operator(Operator::Yank));
            }
            Word::Enter if is_idle && kind == Some(BufferKind::Scratch) && !is_form() => {
                return self.play(ws, vec![Step::Named("look".into())]);
            }
            Word::Enter => self.vim.feed(Word::Move(Move::NEXT_LINE)),
            word => self.vim.feed(word),
        };
        self.route_parsed(ws, parsed)
    }

    /// Returns to Normal mode after a macro was stopped in the middle of a command.
    pub(crate) fn interrupt(&mut self, ws: &mut Workspace) -> Result {
        if ws.has_vim_keys() {
            self.vim.stop_repeating();
            self.route_word(ws, Word::Reset)?;
        }
        Ok(())
    }

    /// Returns the usual edit of Esc or Enter, where vim keys have no use for the key.
    pub(crate) fn usual_edit(&self, ws: &Workspace, token: &Token) -> Option<Edit> {
        let view = ws.command_view();
        if !self.vim.is_idle() || copy::is_active(ws) {
            return None;
        }
        match token {
            Token::Word(Word::Act(Act::Escape)) => {
                let selections = ws.selections(view);
                let is_cursor = selections.len() == 1 && selections.primary().is_empty();
                (is_cursor || self.engine.is_cancellable()).then_some(Edit::Escape)
            }
            Token::Word(Word::Enter) if is_listing(ws, view) || ws.kind(view).takes_enter() => {
                Some(Edit::Newline)
            }
            _ => None,
        }
    }

    /// Drops a command whose motion will not come.
    pub(crate) fn drop_command(&mut self, ws: &mut Workspace) {
        self.vim.incomplete.cancel();
        if let Some(resume) = self.vim.end_pause() {
            let result = self.route(ws, Token::Command(resume));
            self.gate.conclude(ws, result, true);
        }
    }

    fn leave_copy_mode(&mut self, ws: &mut Workspace) {
        copy::leave(ws, ws.command_view());
        self.overlays.search.clear_highlights();
    }

    pub(crate) fn route_parsed(&mut self, ws: &mut Workspace, parsed: Parsed) -> Result {
        let failure = match parsed {
            Parsed::Complete(command) => return self.admit(ws, command),
            Parsed::Incomplete => {
                if self.vim.incomplete.is_refusing() {
                    ws.info(format!("{}; Esc cancels", self.vim.incomplete.refusal()));
                }
                return Ok(());
            }
            Parsed::Unsupported => Failure::Miss(self.vim.incomplete.refusal()),
            Parsed::Invalid => self.vim.incomplete.rejection(),
        };
        if let Some(resume) = self.vim.end_pause() {
            self.admit(ws, resume)?;
        }
        Err(failure)
    }

    /// Goes on with the command that a search is the motion of.
    pub(crate) fn after_search(&mut self, ws: &mut Workspace, is_accepted: bool) -> Result {
        let word = if is_accepted {
            Word::Move(Move::Searched)
        } else {
            // The keys that have opened the search were no mistake.
            self.vim.incomplete.clear_keys();
            Word::Unknown
        };
        self.route_word(ws, word)
    }

    pub(crate) fn submit_ex(&mut self, ws: &mut Workspace, line: String) -> Result {
        if !self.macros.is_playing() {
            self.overlays.ex_history.add(&line);
            self.vim.on_line(&line);
        }
        self.admit(ws, Verb::Ex(line).into())
    }

    fn admit(&mut self, ws: &mut Workspace, command: Command) -> Result {
        self.check_command(ws, &command)?;

        let view = ws.command_view();
        let inserts = matches!(
            command.verb,
            Verb::Act(Act::Insert(_)) | Verb::Operate(Operator::Change, _)
        );
        if inserts && ws.kind(view) == WindowKind::Side && ws.require_writable(view).is_err() {
            ws.typing_guard = TypingGuard::Insertion(ws.focus_epoch);
        }

        let is_postponed = self.await_end(ws, &Token::Command(command.clone()).into());
        if is_postponed {
            return Ok(());
        }
        if Vim::reads_clipboard(ws, &command) && self.clipboard.is_stale(ws) {
            self.clipboard.read(
                ws,
                &mut self.gate.queue,
                Paste::Key(Token::Command(command).into()),
            );
        } else if ex::runs_at_once(&command.verb) {
            // Quitting, for one, must work in a UI that cannot edit.
            self.run(ws, view, &command)?;
        } else if let Some(Task::Vim(command)) = pending::admit(ws, view, Task::Vim(command))? {
            self.run(ws, view, &command)?;
        }
        Ok(())
    }

    pub(crate) fn run(&mut self, ws: &mut Workspace, view: ViewId, command: &Command) -> Result {
        if self.macros.has_begun() && command.is_textual() {
            self.vim.follow_text(ws);
        } else {
            self.vim.update(ws, self.editor);
        }

        let (vim, parts) = self.parts(ws);
        let result = vim.run(parts, view, command);
        if !command.is_jump() {
            self.jumps.follow(ws);
        }
        match result? {
            Next::Nothing
                if matches!(command.verb, Verb::Operate(..))
                    && copy::is_active(ws)
                    && !self.overlays.copy_mode.is_lasting =>
            {
                self.leave_copy_mode(ws);
            }
            Next::Nothing => {}
            Next::Play(steps) => self.play(ws, steps)?,
            Next::Capture(line, input) => self.play(ws, vec![Step::Capture(view, line, input)])?,
            Next::Prompt(text) => self
                .overlays
                .push(Prompt::for_vim(&self.overlays.ex_history, &text)),
        }
        Ok(())
    }

    /// Notes that the latest key or its command has failed.
    pub(crate) fn on_failure(&mut self, ws: &Workspace) {
        let memory = &mut self.vim.memory;
        if self.gate.is_refusing() {
            memory.departures.acknowledge();
        } else if !memory.is_in_macro {
            // A macro is meant to end with a failure, such as that of `:next` in the last file.
            memory.departures.on_failure(ws);
        }

        if !self.gate.has_presses() {
            memory.departures.on_awaited();
        }
    }

    /// Fails if a command would change the file that a failed one should have left.
    fn check_command(&mut self, ws: &Workspace, command: &Command) -> Result {
        let departures = &mut self.vim.memory.departures;
        if !departures.has_failed() {
            return Ok(());
        }

        let edits = match &command.verb {
            Verb::Ex(line) => return departures.check(ws, ex::harm(line)),
            Verb::Act(Act::History(_) | Act::Travel(_)) => true,
            _ => command.changes_text(),
        };
        let result = departures.check(ws, edits.then_some(Harm::Edit));
        if result.is_err() && !self.macros.is_playing() {
            // These keys tell the gate whether the following ones are text.
            self.gate.queue.retype(
                self.vim
                    .incomplete
                    .take_keys()
                    .into_iter()
                    .map(Input::Key)
                    .collect(),
            );
        }
        result
    }

    /// Like [`Self::check_command`], for any other input. Returns whether the input is used up.
    pub(crate) fn check_input(&mut self, ws: &Workspace, input: &Input) -> Result<bool> {
        let departures = &mut self.vim.memory.departures;
        // The argument of `f` or `m` looks like typing.
        if !departures.has_failed() || self.vim.incomplete.awaits_character() {
            return Ok(false);
        }

        if *input == Input::action("cancel-wait") {
            departures.acknowledge();
            return Ok(true);
        }
        if input.is_click() {
            departures.acknowledge();
        }

        let result = departures.check(ws, Harm::of(input));
        if result.is_err() && !self.macros.is_playing() {
            self.gate.queue.retype(vec![input.clone()]);
        }
        result.map(|()| false)
    }

    /// Returns what an ordinary input means to vim keys, if it means something else than usual.
    pub(crate) fn interpret(&mut self, ws: &Workspace, input: &Input) -> Option<Parsed> {
        let applies = !matches!(input, Input::Vim(_)) && self.vim.keyboard(ws).is_some();
        applies.then(|| self.vim.interpret(input))?
    }

    pub(crate) fn note_step(&mut self, ws: &mut Workspace, step: &Step) {
        let (vim, parts) = self.parts(ws);
        vim.on_step(parts, step);
        if let Some(wrap) = self.vim.wrapping_after(ws, step) {
            self.gate.queue.cause(vec![Token::Command(wrap).into()]);
        }
    }

    /// Notes what a key did in the completion menu or a snippet.
    pub(crate) fn note_assist(&mut self, ws: &mut Workspace, used: &Used) {
        let step = match used {
            Used::Chose(choice) => Some(Step::Assist(choice.clone())),
            Used::Browsed => None,
        };
        if let Some(step) = &step {
            self.note_step(ws, step);
        }
        if !self.macros.is_playing() {
            self.vim.recorder.amend(step);
        }
    }

    pub(crate) fn parts<'a>(&'a mut self, ws: &'a mut Workspace) -> (&'a mut Vim, Parts<'a>) {
        let parts = Parts {
            ws,
            editor: self.editor,
            search: &mut self.overlays.search,
            clipboard: self.clipboard,
            keymap: &self.bindings.keymap,
            tools: &self.bindings.tools,
            is_playing: self.macros.is_playing(),
            is_at_location: self.engine.is_at_location(),
        };
        (self.vim, parts)
    }

    /// Returns the input for a key of `:normal`, where Space opens no menu and no pair is closed.
    pub(crate) fn normal_key(&self, ws: &Workspace, key: Key, is_mapped: bool) -> Input {
        let is_first = !self.bindings.is_in_sequence()
            && !self.overlays.has_keyboard()
            && self.bindings.tools.reading.is_none();
        let keyboard = if is_first {
            self.vim.keyboard(ws)
        } else {
            None
        };
        let bound = || self.bindings.peek(ws, key.into(), keyboard?);
        let is_typed = |c| !is_mapped || bound() == Some(Input::typed(c));
        match (keyboard, key.text()) {
            (Some(Keyboard::Vim(Mode::Normal | Mode::Visual)), Some(' ')) => {
                Token::Word(Word::Move(Move::Text(motion::RIGHT))).into()
            }
            (Some(Keyboard::Vim(Mode::Insert)), Some(c @ ('(' | '[' | '{' | '"' | '\'' | '`')))
                if is_typed(c) && !self.vim.is_replacing() =>
            {
                Input::Edit(Edit::Insert(c.into()))
            }
            _ if is_mapped => key.into(),
            _ => Token::Unmapped(key).into(),
        }
    }

    /// Adds a typed input to the macro that is being recorded, unless it may be a password.
    pub(crate) fn record(&mut self, ws: &Workspace, input: &Input) {
        if matches!(self.overlays.dialogs.step_for(input), Some(Step::Gap)) {
            self.vim.recorder.push_gap();
        } else if let Some(Keyboard::Vim(_) | Keyboard::Literal) = self.vim.keyboard(ws) {
            self.vim.recorder.push(input);
        }
    }
}
