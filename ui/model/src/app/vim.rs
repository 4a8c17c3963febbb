//! Vim keys. The keymap turns keys into words, the grammar turns words into a command, and the
//! command has its turn in the queue of pending input like any edit.
//!
//! [`Vim`] has the mode, the command that is being typed, and the results of earlier commands.
//! `keys` brings it the router's keys, and `dispatch` runs a complete command on a `scene`.

mod archive;
mod buffers;
mod changes;
mod delimiters;
mod departure;
mod dispatch;
pub(super) mod ex;
pub(super) mod grammar;
mod incomplete;
mod insert;
pub(super) mod keys;
mod line_keys;
mod marked;
mod marks;
mod mode;
mod moves;
pub(super) mod needs;
mod operate;
mod pause;
mod quickfix;
mod recorder;
mod registers;
pub(super) mod scene;
mod scrolling;
mod selecting;
mod spot;
mod surround;
mod tabs;
mod targets;
mod undo;
mod window;

use apex_editing::clip::{Clip, Shape};
use apex_editing::vi::region::Reach;
use apex_editing::vi::{lines, motion};
use apex_replica::ids::{GroupId, ViewId};
use apex_replica::model::state::Bookmark;
use apex_replica::replica::anchor::Gravity;
use apex_replica::selection::Selection;
use apex_replica::text::Span;
use apex_replica::word::is_word;

use self::archive::Archive;
use self::dispatch::dispatch;
use self::grammar::{Parsed, Situation};
use self::incomplete::Incomplete;
use self::mode::{State, Visual};
use self::pause::Pause;
use self::recorder::Recorder;
use self::registers::LAST_LINE;
use self::scene::{Memory, Next, Parts, Scene};
use self::scrolling::Scrolling;
use super::bindings::Keyboard;
use super::editor::Editor;
use super::events::Opening;
use super::failure::{Failure, Result};
use super::input::queue::Step;
use super::input::transcript::Letters;
use super::overlay::stack::Overlays;
use super::terminal::win;
use super::windows::scroll::{Reveal, reveal};
use super::workspace::Workspace;
use crate::input::key::{Code, Key};
use crate::input::vim::command::{Act, Command, Move, Typing, Verb};
use crate::input::vim::notation;
use crate::input::vim::word::{Mode, Word};
use crate::input::{Edit, Erase, Input, Motion};
use crate::view::{Caret, CaretShape, Modal};

#[derive(Debug, Default)]
pub(super) struct Vim {
    state: State,
    pub(super) incomplete: Incomplete,
    /// Where Ctrl-O has left Insert mode for one command.
    pause: Option<Pause>,
    memory: Memory,
    /// How far the memory's positions have followed the session's changes.
    bookmark: Bookmark,
    pub(super) archive: Archive,
    pub(super) recorder: Recorder,
    pub(super) scrolling: Scrolling,
    /// The last key in the command line or the search line, if it waits for another.
    pub(super) line_prefix: Option<LinePrefix>,
    /// The focus epoch in which Ctrl-\ was the last key for a terminal.
    pub(super) terminal_prefix: Option<u64>,
}

#[derive(Clone, Copy, Debug)]
pub(super) enum LinePrefix {
    Register,
    Literal,
    Backslash,
    /// A digraph lacks this many keys.
    Digraph(u8),
}

/// Reading the state.
impl Vim {
    /// Returns the layer of vim keys for the focused view, if they apply there.
    pub(super) fn keyboard(&self, ws: &Workspace) -> Option<Keyboard> {
        if !ws.has_vim_keys() {
            return None;
        }
        if self.incomplete.awaits_character() {
            return Some(Keyboard::Literal);
        }

        let view = match ws.focus {
            Some(view @ ViewId::Body(_)) => view,
            // A tag has no modes.
            Some(_) => return None,
            None => return Some(Keyboard::Vim(Mode::Panel)),
        };
        if scene::is_panel(ws, view) || has_ended(ws, view) {
            return Some(Keyboard::Vim(Mode::Panel));
        }
        if is_for_program(ws, view) {
            return None;
        }
        Some(Keyboard::Vim(self.mode_in(ws, view)))
    }

    fn mode_in(&self, ws: &Workspace, view: ViewId) -> Mode {
        if self.incomplete.has_operator() {
            return Mode::Operator;
        }

        match self.state {
            State::Visual(_) => Mode::Visual,
            // A terminal in copy mode has nothing to type into.
            State::Insert(_) if ws.terminal(view).is_none() => Mode::Insert,
            State::Insert(_) | State::Normal => Mode::Normal,
        }
    }

    /// Returns whether the mode is Normal, and no command has been begun.
    pub(super) const fn is_idle(&self) -> bool {
        matches!(self.state, State::Normal) && self.incomplete.is_empty() && self.pause.is_none()
    }

    /// Returns whether printable keys are text or commands.
    pub(super) fn letters(&self, ws: &Workspace) -> Letters {
        match (ws.has_vim_keys(), self.is_inserting()) {
            (false, _) => Letters::Text,
            (true, true) => Letters::VimText,
            (true, false) => Letters::VimCommands(None),
        }
    }

    pub(super) const fn is_inserting(&self) -> bool {
        self.state.is_insert()
    }

    /// Returns whether the steps that are playing come from a register.
    pub(super) const fn is_in_macro(&self) -> bool {
        self.memory.is_in_macro
    }

    /// Returns the command that breaks the line, if a step may have made it too wide.
    pub(super) fn wrapping_after(&self, ws: &Workspace, step: &Step) -> Option<Command> {
        if self.is_pasting() || !self.is_inserting() {
            return None;
        }

        let width = self.memory.text_width?;
        let is_typed = matches!(step, Step::Input(Input::Edit(Edit::Type(text))) if text != " ");
        let cx = ws.editing(ws.focused_body()?)?;
        let is_wide = |cursor: &Selection| lines::column(&cx, cursor.head) > width;
        (is_typed && cx.selections().iter().any(is_wide))
            .then(|| Act::InInsert(Typing::Wrap).into())
    }

    /// Returns whether keys are text that gets no indentation, pairs, completion or mappings.
    pub(super) const fn is_pasting(&self) -> bool {
        self.memory.is_pasting && self.is_inserting()
    }

    pub(super) const fn is_replacing(&self) -> bool {
        self.state.is_replace()
    }

    /// Returns the shape of the selection in Visual mode.
    pub(super) fn selected_shape(&self) -> Option<Shape> {
        self.state.shape()
    }

    /// Returns an edit as it applies in the current mode: text that is pasted over whole lines
    /// keeps the last line's ending, and arrows stop at the edges.
    pub(super) fn adapt(&self, ws: &Workspace, view: ViewId, mut edit: Edit) -> Option<Edit> {
        if let Edit::Move(motion) = edit
            && self.keyboard(ws) == Some(Keyboard::Vim(Mode::Insert))
            && insert::is_at_edge(ws, view, motion)
        {
            return None;
        }

        if self.is_pasting() && matches!(edit, Edit::Type(_) | Edit::Newline | Edit::Tab) {
            return edit.text().map(|text| Edit::Insert(text.into()));
        }

        if let Edit::Insert(pasted) = &mut edit
            && self.selected_shape() == Some(Shape::Lines)
            && pasted.ends_with(|last| !matches!(last, '\n' | '\r'))
            && let Some((_, buffer, shown)) = ws.text(view)
            && buffer.text().chars_before(shown.dot.q1).next() == Some('\n')
        {
            pasted.push('\n');
        }
        Some(edit)
    }

    /// Returns the position of the focused view's primary cursor.
    pub(super) fn cursor(&self, ws: &Workspace) -> Option<u64> {
        let cx = scene::context(ws, ws.focus?, &self.state).ok()?;
        Some(cx.selections().primary().head)
    }

    /// Returns what the focused window shows of the mode.
    pub(super) fn modal(&self, ws: &Workspace, sequence: &[Key]) -> Option<Modal> {
        if self.keyboard(ws)? == Keyboard::Vim(Mode::Panel) {
            return None;
        }

        let (name, mut shape) = self.name_and_caret();
        if self.incomplete.has_operator() || self.incomplete.awaits_character() {
            shape = CaretShape::Underline;
        }

        // Until the keymap has a whole word, only it knows that the keys are waiting.
        let typed = if self.incomplete.is_empty() {
            sequence
        } else {
            self.incomplete.keys()
        };
        Some(Modal {
            view: ws.focus?,
            name,
            typed: notation::label(typed),
            caret: Caret {
                at: self.cursor(ws)?,
                shape,
            },
        })
    }

    fn name_and_caret(&self) -> (&'static str, CaretShape) {
        match &self.state {
            State::Normal if self.pause.is_some() => ("(INSERT)", CaretShape::Block),
            State::Normal => ("NORMAL", CaretShape::Block),
            State::Visual(visual) if visual.shape == Shape::Lines => ("V-LINE", CaretShape::Block),
            State::Visual(visual) if visual.shape == Shape::Block => ("V-BLOCK", CaretShape::Block),
            State::Visual(_) => ("VISUAL", CaretShape::Block),
            State::Insert(_) if self.is_replacing() => ("REPLACE", CaretShape::Underline),
            State::Insert(_) if self.is_pasting() => ("INSERT (paste)", CaretShape::Bar),
            State::Insert(_) => ("INSERT", CaretShape::Bar),
        }
    }

    /// Returns the text for the status while edits would be refused after a failed jump.
    pub(super) fn departure_hint(&self) -> Option<&'static str> {
        self.memory
            .departures
            .has_failed()
            .then_some("Esc Esc stays here")
    }

    /// Returns the text for the status while a macro is recorded.
    pub(super) fn recording(&self) -> Option<String> {
        self.recorder
            .register()
            .map(|name| format!("recording @{name}"))
    }

    /// Returns whether a command reads the system clipboard.
    pub(super) fn reads_clipboard(ws: &Workspace, command: &Command) -> bool {
        let source = match &command.verb {
            Verb::Ex(line) => ex::source(line),
            _ => command.source(),
        };
        source.is_some_and(|name| scene::uses_clipboard(ws, name))
    }
}

/// Reading keys.
impl Vim {
    pub(super) fn feed(&mut self, word: Word) -> Parsed {
        if self.has_long_form() {
            self.incomplete.clear_keys();
            return Parsed::Incomplete;
        }

        let situation = Situation {
            is_visual: self.state.visual().is_some(),
            is_recording: self.recorder.register().is_some(),
        };
        self.incomplete.feed(word, situation)
    }

    /// Returns the command that goes back to Insert mode, if Ctrl-O has left it for Normal mode.
    pub(super) fn end_pause(&mut self) -> Option<Command> {
        take_pause(&mut self.pause, &self.state).map(Pause::resumption)
    }

    /// Notes a key before the keymap has it. `is_first` is whether it starts a sequence.
    pub(super) fn on_key(&mut self, ws: &Workspace, key: Key, is_first: bool) {
        self.incomplete.push_key(key);
        let begins_command = is_first && self.incomplete.is_empty() && !self.has_long_form();
        if begins_command {
            self.incomplete.drop_earlier_keys();
        }

        if self.is_inserting() {
            self.memory.departures.stay();
        } else {
            self.memory.departures.on_keys(ws, self.incomplete.keys());
        }
    }

    fn has_long_form(&self) -> bool {
        self.is_idle() && self.incomplete.is_long_form()
    }

    /// Notes a key or a click that is not for vim keys.
    pub(super) fn on_other_input(&mut self) {
        self.memory.departures.stay();
        if self.is_idle() {
            self.incomplete.clear_keys();
        }
    }

    /// Returns what an ordinary input means if it is the argument of a command, or typing in
    /// Replace mode.
    pub(super) fn interpret(&mut self, input: &Input) -> Option<Parsed> {
        let text = match input {
            Input::Edit(edit) if input.is_typing() => edit.text(),
            _ => None,
        };
        let character = text.and_then(|text| text.chars().next());

        if let Some(parsed) = self.continue_command(input, character) {
            return Some(parsed);
        }

        // Any other input ends the command. Only the alternate file's key has a use for its count.
        if let Some(number) = self.incomplete.cancel()
            && *input == Input::action("previous-file")
        {
            let command = Verb::Ex(format!("buffer {number}")).into();
            return Some(Parsed::Complete(command));
        }

        if !self.is_replacing() {
            return None;
        }
        let typing = match (input, character) {
            (Input::Edit(Edit::Erase(Erase::Char)), _) => Typing::Restore,
            (_, Some(_)) => Typing::Overwrite,
            (_, None) => return None,
        };
        Some(Parsed::Complete(Command {
            character,
            ..Act::InInsert(typing).into()
        }))
    }

    /// Gives an ordinary input to the incomplete command, if that takes it.
    fn continue_command(&mut self, input: &Input, character: Option<char>) -> Option<Parsed> {
        if self.incomplete.awaits_character() {
            return Some(match character {
                Some(character) => self.incomplete.feed_character(character),
                None => self.feed(Word::Unknown),
            });
        }

        // A key that is not a motion cancels the operator, and does nothing else.
        let is_key = !input.is_pointer() && !matches!(input, Input::Edit(Edit::Insert(_)));
        if self.incomplete.has_operator() && is_key {
            return Some(self.feed(Word::Unknown));
        }

        // A list has its own keys for these, and a count applies to them too.
        let to = match input {
            Input::Edit(Edit::Move(Motion::Up)) => motion::UP,
            Input::Edit(Edit::Move(Motion::Down)) => motion::DOWN,
            _ => return None,
        };
        let has_count = self.incomplete.count().is_some();
        has_count.then(|| self.feed(Word::Move(Move::Text(to))))
    }

    /// Notes an ordinary input in Insert mode. Typing becomes part of the last change, and moving
    /// the cursor begins another.
    pub(super) fn on_step(&mut self, parts: Parts<'_>, step: &Step) {
        let view = parts.ws.command_view();
        let Some(insertion) = self.state.insertion() else {
            return;
        };
        let is_in_text = matches!(view, ViewId::Body(_)) && !is_for_program(parts.ws, view);
        if insertion.is_repeating || !is_in_text {
            return;
        }

        if step.changes_text() {
            insertion.steps.push(step.clone());
            return;
        }

        let may_move_cursor = matches!(
            step,
            Step::Input(Input::Edit(_) | Input::Mouse(_) | Input::Control(_))
        );
        if may_move_cursor {
            let is_replacing = insertion.overwritten.is_some();
            let mut done = std::mem::take(insertion);
            let afterwards = std::mem::take(&mut done.afterwards);

            let mut scene = Scene::new(parts, view, &mut self.state, &mut self.memory);
            let end = scene.ws.dot(view).q1;
            insert::remember(&mut scene, done, end);
            insert::resume(&mut scene, is_replacing).afterwards = afterwards.after_moving();
        }
    }

    /// Returns the text that Ctrl-R and a key insert into a line: a register, or for Ctrl-W and
    /// Ctrl-A the word or the WORD at the cursor.
    pub(super) fn text_for_line(&mut self, parts: Parts<'_>, key: Key) -> Option<String> {
        let view = parts.ws.command_view();
        let scene = Scene::new(parts, view, &mut self.state, &mut self.memory);
        let belongs: fn(char) -> bool = match (key.text(), key.code) {
            (Some(name), _) => return Some(scene.register(name).ok()?.text().into()),
            (_, Code::Char('w')) => is_word,
            (_, Code::Char('a')) => |c| !c.is_whitespace(),
            _ => return None,
        };
        scene.run_at_cursor(belongs).ok()
    }

    /// Keeps a command line for `@:` and `":`.
    pub(super) fn on_line(&mut self, line: &str) {
        let clip = Clip::new(line.into(), Shape::Characters);
        self.memory.registers.set(LAST_LINE, clip.into());
    }
}

/// Following the session.
impl Vim {
    pub(super) fn set_arguments(&mut self, opening: &Opening) {
        self.memory.arguments.paths = opening.files.iter().map(|file| file.path.clone()).collect();
        self.memory.arguments.is_private = opening.is_private;
        self.memory.buffers.add(&self.memory.arguments.paths);
    }

    fn follow_files(&mut self, ws: &Workspace) {
        let memory = &mut self.memory;
        memory.buffers.update(ws, &mut memory.arguments.paths);
    }

    /// Notes that the files on the command line are open. None of them is the alternate file yet.
    pub(crate) fn on_started(&mut self, ws: &Workspace) {
        self.follow_files(ws);
        self.memory.buffers.forget_visits();
        self.memory.buffers.set_alternate("");
    }

    /// Notes where the next [`Move::ByTool`] goes.
    pub(super) fn set_destination(&mut self, ws: &Workspace, view: ViewId, q: u64, reach: Reach) {
        self.memory.destination = ws.anchor(view, q, Gravity::Right).map(|at| (at, reach));
    }

    pub(super) fn on_captured(&mut self, output: String) {
        self.memory.captured = output;
    }

    /// Reads what earlier UIs have remembered, or stores what this one does.
    pub(super) fn update_archive(&mut self, ws: &mut Workspace, overlays: &mut Overlays) {
        let Overlays {
            ex_history, search, ..
        } = overlays;
        self.archive
            .update(ws, &mut self.memory, ex_history, search);
    }

    /// Follows changes to the text, and to the selections and the focus that no command has made.
    pub(super) fn update(&mut self, ws: &mut Workspace, editor: &mut Editor) {
        if !ws.has_vim_keys() {
            self.switch_off(editor);
            return;
        }

        self.follow_text(ws);
        self.memory.tabs.update(ws);
        self.memory.departures.update(ws);
        self.follow_files(ws);
    }

    /// The part of [`Self::update`] that is due after a played step. One that changes more than a
    /// text and its selections has all parts settle.
    pub(super) fn follow_text(&mut self, ws: &mut Workspace) {
        self.follow_changes(ws);
        self.follow_privacy(ws);
        self.follow_selection(ws);
    }

    /// Leaves nothing half done while the user has other keys.
    fn switch_off(&mut self, editor: &mut Editor) {
        if !self.is_idle() {
            self.state = State::Normal;
            self.incomplete.cancel();
            self.pause = None;
            editor.release_undo_step();
        }
        self.memory.departures.acknowledge();
    }

    /// Moves the remembered positions with their text, and forgets those of closed buffers.
    fn follow_changes(&mut self, ws: &mut Workspace) {
        let memory = &mut self.memory;
        let known = memory.marks.buffers().chain(memory.changes.buffers());
        let changed = ws.node().changed_buffers(&mut self.bookmark, known);

        memory.marks.update(ws, &changed);
        for list in memory.lists() {
            list.update(ws, &changed);
        }

        for id in changed {
            if ws.state().buffer(id).is_none() {
                self.memory.changes.forget(id);
            }
        }
    }

    /// Tells the registers where their next text comes from, and whether it may be stored.
    fn follow_privacy(&mut self, ws: &Workspace) {
        let view = ws.command_view();
        let registers = &mut self.memory.registers;

        // A macro can hold what was typed in any view since its recording began.
        let has_recorded_transient = registers.is_transient && self.recorder.register().is_some();
        registers.is_transient = has_recorded_transient || scene::is_transient(ws, view);
        registers.source = ws.state().buffer_of(view);
    }

    /// Ends Visual mode or takes up the view's selection, if something else has changed that.
    pub(super) fn follow_selection(&mut self, ws: &mut Workspace) {
        let State::Visual(visual) = &mut self.state else {
            return;
        };

        let has_text = visual.update(ws);
        if ws.focus != Some(visual.view) {
            self.state = State::Normal;
        } else if !has_text || !visual.is_shown(ws) {
            self.state = Visual::adopt(ws, visual.view).map_or(State::Normal, State::Visual);
        }
    }

    /// Enters Visual mode after the user has selected text by other means.
    pub(super) fn adopt_selection(&mut self, ws: &Workspace) {
        if self.keyboard(ws) == Some(Keyboard::Vim(Mode::Normal))
            && let Some(visual) = ws.focus.and_then(|view| Visual::adopt(ws, view))
        {
            self.state = State::Visual(visual);
        }
    }

    /// Leaves one cursor, at the first change, after Undo or Redo.
    pub(super) fn after_undo(&mut self, ws: &mut Workspace, view: ViewId, group: GroupId) {
        self.memory.stepped.insert(group);
        if ws.has_vim_keys() && !self.is_inserting() {
            self.state = State::Normal;
            if let Ok(first) = scene::context(ws, view, &self.state).map(|cx| cx.selections()[0]) {
                ws.set_selections(view, first.into());
                reveal(ws, view, first.head, Reveal::Undone);
            }
        }
    }

    /// Forgets the work of the steps that were played. Returns the cursor, if they may have left it
    /// out of view.
    pub(super) fn after_playing(&mut self, ws: &mut Workspace) -> Option<u64> {
        self.memory.marked = None;
        self.memory.tour = None;
        self.memory.names = None;
        self.memory.is_in_macro = false;
        self.follow_files(ws);

        if let Some((view, cursor)) = self.memory.before_read.take() {
            ws.set_dot(view, Span::at(cursor.get(ws.node())));
        }

        if !self.scrolling.take() {
            return None;
        }
        self.cursor(ws)
    }

    /// Drops the count of the command that began the typing.
    pub(super) const fn stop_repeating(&mut self) {
        if let Some(insertion) = self.state.insertion() {
            insertion.repeat_count = 0;
        }
    }
}

/// Running commands.
impl Vim {
    /// Runs a complete command, and returns what is to follow it.
    pub(super) fn run(
        &mut self,
        mut parts: Parts<'_>,
        view: ViewId,
        command: &Command,
    ) -> Result<Next> {
        self.end_earlier_work(&mut parts, command);
        let mut scene = Scene::new(parts, view, &mut self.state, &mut self.memory);

        // A command is one undo step, together with any typing that it begins.
        if !scene.state.is_insert() {
            scene.editor.hold_undo_step(scene.ws);
        }

        if needs_decorations(&scene, command) {
            scene.ws.follow_decorations();
        }
        self.scrolling.before(&mut scene, command)?;

        // Only the command line that `!` has opened completes that operator.
        if !matches!(command.verb, Verb::Ex(_)) {
            scene.memory.filter = None;
        }

        let adapted = match self.pause {
            Some(_) => pause::put_and_advance(&scene, command),
            None => None,
        };
        let next = dispatch(
            &mut scene,
            &mut self.recorder,
            adapted.as_ref().unwrap_or(command),
        );

        // If the command was to leave this file, the next keys must not edit it. After Ctrl-O, or
        // in its turn among pending edits, the router does not see the failure.
        let has_failed = !matches!(next, Ok(_) | Err(Failure::NeedsLead));
        if has_failed && !scene.memory.is_in_macro {
            scene.memory.departures.on_failure(scene.ws);
        }

        let is_inserting = scene.state.is_insert();
        let begins_pause = command.verb == Verb::Act(Act::InInsert(Typing::Pause)) && !is_inserting;
        let goes_on_in_prompt = matches!(next, Ok(Next::Prompt(_)));
        if begins_pause {
            self.pause = Some(Pause::at_cursor(&scene)?);
        } else if !goes_on_in_prompt && let Some(pause) = take_pause(&mut self.pause, scene.state) {
            // The pause is over, but the one command may itself have chosen a mode.
            let is_escape = command.verb == Verb::Act(Act::Escape);
            if !is_inserting && !is_escape {
                scene.editor.release_undo_step();
                return Ok(pause.resume_after(next));
            }
        }

        if !is_inserting {
            scene.editor.release_undo_step();
        }
        self.scrolling.after(&mut scene, command)?;
        next
    }

    /// Forgets the steps of earlier commands that this one does not continue.
    fn end_earlier_work(&mut self, parts: &mut Parts<'_>, command: &Command) {
        self.memory.before_read = None;

        // `:cdo` has run out of locations. `:cnext` goes on from the last that it visited.
        if command.verb == Verb::Act(Act::AtLocation)
            && !parts.is_at_location
            && let Some((list, row)) = self.memory.tour.take().and_then(|tour| tour.row)
        {
            parts.ws.set_dot(list, row);
        }
    }
}

/// Motions need the present folds, and some need the present window. Moving all of a file's
/// decorations at each step of a macro would take quadratic time.
fn needs_decorations(scene: &Scene<'_>, command: &Command) -> bool {
    let ignores_window = command.is_textual() || matches!(command.verb, Verb::Ex(_));
    let has_folds =
        !scene.ws.outlines.closed(scene.view).is_empty() || scene.ws.comparisons.shown().is_some();
    has_folds || !(scene.is_playing && ignores_window)
}

/// Ends the pause of Ctrl-O, unless its one command is still selecting in Visual mode.
fn take_pause(pause: &mut Option<Pause>, state: &State) -> Option<Pause> {
    if state.visual().is_some() {
        return None;
    }
    pause.take()
}

/// Returns whether a view shows a terminal whose program has exited, outside copy mode.
fn has_ended(ws: &Workspace, view: ViewId) -> bool {
    let terminal = ws.terminal(view);
    ws.copying != Some(view) && terminal.is_some_and(|(_, terminal)| !terminal.is_running())
}

/// Returns whether the keys in a view go to a program.
fn is_for_program(ws: &Workspace, view: ViewId) -> bool {
    ws.terminal(view).is_some() && ws.copying != Some(view) || win::has_program(ws, view)
}
