//! Vim keys. The keymap turns keys into words, the grammar turns words into a command, and the
//! command has its turn in the queue of pending input like any edit.

mod archive;
mod buffers;
mod changes;
mod delimiters;
mod departure;
pub(super) mod ex;
pub(super) mod grammar;
mod insert;
pub(super) mod keys;
mod line_keys;
mod marked;
mod marks;
mod mode;
mod moves;
pub(super) mod needs;
mod operate;
mod quickfix;
mod recorder;
mod registers;
pub(super) mod scene;
mod selecting;
mod spot;
mod surround;
mod tabs;
mod targets;
mod undo;
mod window;

use apex_editing::clip::{Clip, Shape};
use apex_editing::vi::lines;
use apex_editing::vi::motion;
use apex_editing::vi::region::{Reach, Region};
use apex_replica::ids::{GroupId, ViewId};
use apex_replica::model::state::Bookmark;
use apex_replica::replica::anchor::Gravity;
use apex_replica::selection::Selection;
use apex_replica::text::Span;
use apex_replica::word::is_word;

use self::archive::Archive;
use self::grammar::{Grammar, Parsed, Situation};
use self::mode::{State, Visual};
use self::recorder::Recorder;
use self::scene::{Memory, Next, Parts, Scene};
use super::bindings::Keyboard;
use super::editor::Editor;
use super::events::Opening;
use super::failure::{Failure, Result, miss};
use super::input::queue::Step;
use super::input::transcript::Letters;
use super::overlay::stack::Overlays;
use super::sync::awaited;
use super::terminal::win;
use super::windows;
use super::windows::scroll::{Reveal, reveal};
use super::workspace::Workspace;
use crate::input::key::{Code, Key};
use crate::input::vim::command::{Act, Command, Move, Operator, Target, Typing, Verb, Way};
use crate::input::vim::word::{Mode, Token, Word};
use crate::input::vim::{notation, table};
use crate::input::{Edit, Erase, Input, Motion};
use crate::view::{Caret, CaretShape, Modal};

/// The register that holds the last command line.
const LAST_LINE: char = ':';

#[derive(Debug, Default)]
pub(super) struct Vim {
    grammar: Grammar,
    /// The keys of the incomplete command, to show.
    typed: Vec<Key>,
    state: State,
    memory: Memory,
    bookmark: Bookmark,
    pub(super) archive: Archive,
    pub(super) recorder: Recorder,
    /// Where Ctrl-O has left Insert mode for one command.
    pause: Option<Pause>,
    /// Whether steps that were played have moved the cursor without scrolling to it.
    pub(super) owes_scrolling: bool,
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

#[derive(Clone, Copy, Debug)]
struct Pause {
    /// The cursor's line, if the cursor was at its end.
    line_end: Option<u64>,
}

/// Reading the state.
impl Vim {
    /// Returns the layer of vim keys for the focused view, if they apply there.
    pub(super) fn keyboard(&self, ws: &Workspace) -> Option<Keyboard> {
        ws.has_vim_keys().then_some(())?;
        let mode = match ws.focus {
            _ if self.grammar.awaits_character() => return Some(Keyboard::Literal),
            None => Mode::Panel,
            Some(view @ ViewId::Body(_)) if scene::is_panel(ws, view) || has_ended(ws, view) => {
                Mode::Panel
            }
            Some(view @ ViewId::Body(_)) if !is_for_program(ws, view) => match self.state {
                _ if self.grammar.has_operator() => Mode::Operator,
                State::Visual(_) => Mode::Visual,
                State::Insert(_) if ws.terminal(view).is_none() => Mode::Insert,
                _ => Mode::Normal,
            },
            Some(_) => return None,
        };
        Some(Keyboard::Vim(mode))
    }

    /// Returns whether the mode is Normal, and no command has been begun.
    pub(super) const fn is_idle(&self) -> bool {
        matches!(self.state, State::Normal) && self.grammar.is_empty() && self.pause.is_none()
    }

    /// Returns the operator that waits for its motion.
    pub(super) fn operator(&self) -> Option<Operator> {
        self.grammar.operator()
    }

    /// Returns the count of the incomplete command.
    pub(super) fn count(&self) -> Option<u64> {
        self.grammar.count()
    }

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

    /// Returns whether the steps that are playing come from a register.
    pub(super) const fn is_in_macro(&self) -> bool {
        self.memory.is_in_macro
    }

    /// Returns the command that breaks the line, if a step may have made it too wide.
    pub(super) fn wrapping_after(&self, ws: &Workspace, step: &Step) -> Option<Command> {
        if self.is_pasting() {
            return None;
        }

        let width = self.memory.text_width.filter(|_| self.is_inserting())?;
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

    /// Returns whether the last key was one that chooses among completions.
    pub(super) fn has_browsed(&self) -> bool {
        self.typed.last().is_some_and(|key| match key.code {
            Code::Char('n' | 'p') => key.ctrl,
            code => matches!(code, Code::Up | Code::Down),
        })
    }

    /// Returns the position of the focused view's primary cursor.
    pub(super) fn cursor(&self, ws: &Workspace) -> Option<u64> {
        let cx = scene::context(ws, ws.focus?, &self.state).ok()?;
        Some(cx.selections().primary().head)
    }

    /// Returns what the focused window shows of the mode.
    pub(super) fn modal(&self, ws: &Workspace, sequence: &[Key]) -> Option<Modal> {
        self.keyboard(ws)
            .filter(|it| *it != Keyboard::Vim(Mode::Panel))?;
        let (name, shape) = match &self.state {
            State::Normal if self.pause.is_some() => ("(INSERT)", CaretShape::Block),
            State::Normal => ("NORMAL", CaretShape::Block),
            State::Visual(visual) if visual.shape == Shape::Lines => ("V-LINE", CaretShape::Block),
            State::Visual(visual) if visual.shape == Shape::Block => ("V-BLOCK", CaretShape::Block),
            State::Visual(_) => ("VISUAL", CaretShape::Block),
            state if state.is_replace() => ("REPLACE", CaretShape::Underline),
            State::Insert(_) if self.is_pasting() => ("INSERT (paste)", CaretShape::Bar),
            State::Insert(_) => ("INSERT", CaretShape::Bar),
        };
        let is_waiting = self.grammar.has_operator() || self.grammar.awaits_character();
        let typed = if self.grammar.is_empty() {
            sequence
        } else {
            &self.typed
        };
        Some(Modal {
            view: ws.focus?,
            name,
            typed: notation::label(typed),
            caret: Caret {
                at: self.cursor(ws)?,
                shape: if is_waiting {
                    CaretShape::Underline
                } else {
                    shape
                },
            },
        })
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
            self.typed.clear();
            return Parsed::Incomplete;
        }
        let situation = Situation {
            is_visual: self.state.visual().is_some(),
            is_recording: self.recorder.register().is_some(),
        };
        self.grammar.feed(word, situation)
    }

    /// Returns the message for a command that apex lacks, as far as it has been typed.
    pub(super) fn refusal(&self) -> String {
        format!("{} is not supported", notation::label(&self.typed))
    }

    /// Returns the failure for keys that are no command. Those that cancel one need no message.
    fn rejection(&self) -> Failure {
        let cancels = |key: &Key| key.code == Code::Esc || key.is_ctrl('c') || key.is_ctrl('[');
        let keys = notation::label(&self.typed);
        if self.typed.last().is_none_or(cancels) || keys == r"<C-\><C-n>" {
            return Failure::Evident;
        }
        Failure::Miss(format!("{keys} is not bound"))
    }

    /// Returns the command that goes back to Insert mode, if Ctrl-O has left it for Normal mode.
    pub(super) fn end_pause(&mut self) -> Option<Command> {
        let pause = self.pause.take_if(|_| self.state.visual().is_none())?;
        Some(Act::InInsert(Typing::Resume(pause.line_end)).into())
    }

    pub(super) const fn is_refusing(&self) -> bool {
        self.grammar.is_refusing()
    }

    /// Drops the incomplete command, and returns its count.
    pub(super) fn cancel(&mut self) -> Option<u64> {
        self.grammar.reset()
    }

    /// Notes a key before the keymap has it. `is_first` is whether it starts a sequence.
    pub(super) fn on_key(&mut self, ws: &Workspace, key: Key, is_first: bool) {
        self.typed.push(key);
        if is_first && self.grammar.is_empty() && !self.has_long_form() {
            self.typed.drain(..self.typed.len() - 1);
        }
        if self.is_inserting() {
            self.memory.departures.stay();
        } else {
            self.memory.departures.on_keys(ws, &self.typed);
        }
    }

    fn has_long_form(&self) -> bool {
        let typed = self.typed.iter().map(|key| key.text());
        let is_typed = |keys: &&str| keys.chars().map(Some).eq(typed.clone());
        self.is_idle() && table::LONG_FORMS.iter().any(is_typed)
    }

    /// Notes a key or a click that is not for vim keys.
    pub(super) fn on_other_input(&mut self) {
        self.memory.departures.stay();
        if self.is_idle() {
            self.typed.clear();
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
        if self.grammar.awaits_character() {
            return Some(match character {
                Some(c) => self.grammar.feed_character(c),
                None => self.feed(Word::Unknown),
            });
        }
        // A key that is not a motion cancels the operator, and does nothing else.
        let is_key = !input.is_pointer() && !matches!(input, Input::Edit(Edit::Insert(_)));
        if self.grammar.has_operator() && is_key {
            return Some(self.feed(Word::Unknown));
        }
        // A list has its own keys for these, and a count applies to them too.
        if let Input::Edit(Edit::Move(way @ (Motion::Up | Motion::Down))) = input
            && self.count().is_some()
        {
            let to = if *way == Motion::Up {
                motion::UP
            } else {
                motion::DOWN
            };
            return Some(self.feed(Word::Move(Move::Text(to))));
        }
        if let Some(number) = self.grammar.reset()
            && *input == Input::action("previous-file")
        {
            return Some(Parsed::Complete(
                Verb::Ex(format!("buffer {number}")).into(),
            ));
        }
        self.state.is_replace().then_some(())?;
        let typing = match input {
            Input::Edit(Edit::Erase(Erase::Char)) => Typing::Restore,
            _ => character.map(|_| Typing::Overwrite)?,
        };
        Some(Parsed::Complete(Command {
            character,
            ..Act::InInsert(typing).into()
        }))
    }

    /// Notes an ordinary input in Insert mode. Typing becomes part of the last change, and moving
    /// the cursor begins another.
    pub(super) fn on_step(&mut self, parts: Parts<'_>, step: &Step) {
        let view = parts.ws.command_view();
        let Some(insertion) = self.state.insertion().filter(|it| !it.is_repeating) else {
            return;
        };
        match step {
            _ if !matches!(view, ViewId::Body(_)) || is_for_program(parts.ws, view) => {}
            _ if step.changes_text() => insertion.steps.push(step.clone()),
            Step::Input(Input::Edit(_) | Input::Mouse(_) | Input::Control(_)) => {
                let is_replacing = insertion.overwritten.is_some();
                let mut done = std::mem::take(insertion);
                let afterwards = std::mem::take(&mut done.afterwards);
                let mut scene = Scene::new(parts, view, &mut self.state, &mut self.memory);
                let end = scene.ws.dot(view).q1;
                insert::remember(&mut scene, done, end);
                insert::resume(&mut scene, is_replacing).afterwards = afterwards.after_moving();
            }
            _ => {}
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
        self.memory.arguments.paths = opening.files.iter().map(|it| it.path.clone()).collect();
        self.memory.arguments.is_private = opening.is_private;
        self.memory.buffers.add(&self.memory.arguments.paths);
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
            if !self.is_idle() {
                self.state = State::Normal;
                self.grammar = Grammar::default();
                self.pause = None;
                editor.release_undo_step();
            }
            self.memory.departures.acknowledge();
            return;
        }
        let known = self
            .memory
            .marks
            .buffers()
            .chain(self.memory.changes.buffers());
        let changed = ws.node().changed_buffers(&mut self.bookmark, known);
        self.memory.marks.update(ws, &changed);
        self.memory.tabs.update(ws);
        self.memory.departures.update(ws);
        for list in self.memory.lists() {
            list.update(ws, &changed);
        }
        self.follow_files(ws);
        for id in changed
            .into_iter()
            .filter(|id| ws.state().buffer(*id).is_none())
        {
            self.memory.changes.forget(id);
        }
        // A macro can hold what was typed in any view since its recording began.
        let registers = &mut self.memory.registers;
        registers.is_transient &= self.recorder.register().is_some();
        registers.is_transient |= scene::is_transient(ws, ws.command_view());
        registers.source = ws.state().buffer_of(ws.command_view());
        if let State::Visual(visual) = &mut self.state {
            let has_text = visual.update(ws);
            if ws.focus != Some(visual.view) {
                self.state = State::Normal;
            } else if !has_text || !visual.is_shown(ws) {
                self.state = Visual::adopt(ws, visual.view).map_or(State::Normal, State::Visual);
            }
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
        std::mem::take(&mut self.owes_scrolling).then(|| self.cursor(ws))?
    }

    pub(super) const fn stop_repeating(&mut self) {
        if let Some(insertion) = self.state.insertion() {
            insertion.repeat_count = 0;
        }
    }
}

/// Running commands.
impl Vim {
    pub(super) fn run(
        &mut self,
        parts: Parts<'_>,
        view: ViewId,
        command: &Command,
    ) -> Result<Next> {
        self.memory.before_read = None;
        if command.verb == Verb::Act(Act::AtLocation)
            && !parts.is_at_location
            && let Some((list, row)) = self.memory.tour.take().and_then(|tour| tour.row)
        {
            parts.ws.set_dot(list, row);
        }
        let mut scene = Scene::new(parts, view, &mut self.state, &mut self.memory);
        let is_pausing = command.verb == Verb::Act(Act::InInsert(Typing::Pause));
        if !scene.state.is_insert() {
            scene.editor.hold_undo_step(scene.ws);
        }
        scene.ws.follow_decorations();
        if self.owes_scrolling && command.needs_window() {
            let q = scene.cursor()?;
            reveal(scene.ws, view, q, Reveal::Cursor);
        }
        if !matches!(command.verb, Verb::Ex(_)) {
            scene.memory.filter = None;
        }
        let advancing = self.pause.and_then(|_| put_and_advance(&scene, command));
        let next = dispatch(
            &mut scene,
            &mut self.recorder,
            advancing.as_ref().unwrap_or(command),
        );
        // After Ctrl-O, or in its turn among pending edits, the router does not see the failure.
        let has_failed = !matches!(next, Ok(_) | Err(Failure::NeedsLead));
        if has_failed && !scene.memory.is_in_macro {
            scene.memory.departures.on_failure(scene.ws);
        }
        if is_pausing && !scene.state.is_insert() {
            let q = scene.ws.dot(view).q0;
            let text = scene.cx()?.text().clone();
            let line_end = (lines::around(&text, q).q1 == q).then(|| lines::number(&text, q));
            self.pause = Some(Pause { line_end });
        } else if !matches!(next, Ok(Next::Prompt(_)))
            && let Some(pause) = self.pause.take_if(|_| scene.state.visual().is_none())
            && !scene.state.is_insert()
            && command.verb != Verb::Act(Act::Escape)
        {
            let resume = Step::from(Command::from(Act::InInsert(Typing::Resume(pause.line_end))));
            scene.editor.release_undo_step();
            let steps = match next {
                Ok(Next::Play(steps)) => steps,
                _ => Vec::new(),
            };
            return Ok(Next::Play([steps, vec![Step::Barrier, resume]].concat()));
        }
        if !scene.state.is_insert() {
            scene.editor.release_undo_step();
        }
        let is_scrolling = matches!(
            command.verb,
            Verb::Move(Move::Scroll(..)) | Verb::Act(Act::Align(_))
        );
        self.owes_scrolling =
            scene.is_playing && !is_scrolling && (self.owes_scrolling || moves_cursor(command));
        if !is_scrolling && !scene.is_playing && moves_cursor(command) {
            let how = if command.is_jump() {
                Reveal::Quarter
            } else {
                Reveal::Cursor
            };
            let q = scene.cursor()?;
            reveal(scene.ws, view, q, how);
        }
        next
    }
}

/// Returns a put of characters as it acts after Ctrl-O, where typing goes on after them.
fn put_and_advance(scene: &Scene<'_>, command: &Command) -> Option<Command> {
    let Verb::Operate(Operator::Put { side, .. }, target) = command.verb else {
        return None;
    };
    let clip = scene.register(command.source()?).ok()?;
    let put = Operator::Put {
        side,
        advances: true,
    };
    (clip.shape() == Shape::Characters).then(|| Command {
        verb: Verb::Operate(put, target),
        ..command.clone()
    })
}

fn moves_cursor(command: &Command) -> bool {
    !matches!(
        command.verb,
        Verb::Act(Act::CommandLine | Act::Record | Act::Describe | Act::SetMark | Act::History(_))
    )
}

/// Returns whether a view shows a terminal whose program has exited, outside copy mode.
fn has_ended(ws: &Workspace, view: ViewId) -> bool {
    ws.copying != Some(view) && ws.terminal(view).is_some_and(|(_, it)| !it.is_running())
}

/// Returns whether the keys in a view go to a program.
fn is_for_program(ws: &Workspace, view: ViewId) -> bool {
    ws.terminal(view).is_some() && ws.copying != Some(view) || win::has_program(ws, view)
}

fn dispatch(scene: &mut Scene<'_>, recorder: &mut Recorder, command: &Command) -> Result<Next> {
    let character = command.character.ok_or(Failure::Evident);
    let count = command.count.unwrap_or(1);
    match command.verb {
        Verb::Move(to) => return moves::go(scene, to, command),
        Verb::Operate(operator, target) => return operate::run(scene, (operator, target), command),
        Verb::Ex(ref line) => return scene.leave_visual().and_then(|()| ex::run(scene, line)),
        Verb::Select(object) => moves::select(scene, object, count)?,
        Verb::Act(Act::InInsert(typing)) => return insert::run(scene, typing, command),
        Verb::Act(Act::NextMarkedLine) => return ex::next_marked_line(scene),
        Verb::Capture(ref line, input) => return Ok(Next::Capture(line.clone(), input)),
        Verb::Act(Act::AtLocation) => return Ok(ex::at_location(scene)),
        Verb::Act(Act::FindFile(jump)) => return ex::find_file(scene, jump),
        Verb::Act(Act::ShowFile(jump)) => return ex::show_file(scene, jump),
        Verb::Act(Act::Tab(way)) => return ex::tab_key(way, command.count),
        Verb::Act(Act::ListMatches) => return ex::list_matches(scene),
        Verb::Act(Act::ShowLocation) => return Ok(ex::show_location(scene)),
        Verb::Act(Act::Miss(message)) => return miss(message),
        Verb::Open(ref path, arrival) => return ex::open(scene, path, arrival),
        Verb::Act(Act::Arrive(arrival)) => ex::arrive(scene, arrival)?,
        Verb::Act(Act::AfterRead {
            above,
            below,
            was_empty,
        }) => ex::after_read(scene, above, below, was_empty)?,
        Verb::Act(Act::TakeNames) => ex::take_names(scene),
        Verb::Act(Act::Focus(window)) => match scene.ws.state().window(window) {
            Some(_) => windows::show(scene.ws, window),
            None => return miss("that window has been closed"),
        },
        Verb::Act(Act::RestoreLine) => match scene.memory.changes.take_line(scene.ws, scene.view) {
            Some(plan) => scene.edit(plan)?,
            None => return miss("there is no changed line to restore"),
        },
        Verb::Act(Act::History(way)) => return Ok(step(scene, way, count)),
        Verb::Act(Act::Travel(way)) => return ex::travel(scene, way, &count.to_string()),
        Verb::Act(Act::Repeat) => return repeat(scene, command),
        Verb::Act(Act::Play) => return play(scene, recorder, character?, count),
        Verb::Act(Act::CommandLine) => return prompt(scene, command.count),
        Verb::Act(Act::Insert(entrance)) => insert::enter(scene, entrance, command)?,
        Verb::Act(Act::Visual(shape)) => selecting::toggle(scene, shape, count)?,
        Verb::Act(Act::Reselect) => selecting::reselect(scene)?,
        Verb::Act(Act::SwapEnds { keeps_lines }) => selecting::swap_ends(scene, keeps_lines)?,
        Verb::Act(Act::Escape) => selecting::escape(scene)?,
        Verb::Act(Act::Record) => match command.character {
            Some(name) => recorder.start(name)?,
            None => recorder.finish(&mut scene.memory.registers)?,
        },
        Verb::Act(Act::SetMark) => match character? {
            name if name.is_ascii_alphabetic() || "'`[]<>".contains(name) => {
                scene.mark([name], [scene.cursor()?]);
            }
            name => return Err(format!("cannot set the mark {name}; use a letter").into()),
        },
        Verb::Act(Act::Align(edge)) => {
            let q = scene.cursor()?;
            window::align(scene.ws, scene.view, q, edge);
        }
        Verb::Act(Act::StartOfLine(line)) => {
            let start = lines::content(scene.cx()?.text(), line).q0;
            scene.go(Span::at(start).into());
        }
        Verb::Act(Act::Describe) => describe(scene)?,
        Verb::Act(Act::Abort) => awaited::fail(scene.ws),
    }
    Ok(Next::Nothing)
}

/// Undoes or redoes `count` commands.
fn step(scene: &mut Scene<'_>, way: Way, count: u64) -> Next {
    let one = Command::from(Act::History(way)).into();
    let is_empty_step = count <= 1 && scene.memory.empty_steps.step(scene.ws, scene.view, way);
    Next::Play(vec![match way {
        _ if count > 1 => Step::Repeat([one].into(), count),
        _ if is_empty_step => return Next::Nothing,
        Way::Back => Step::Input(Input::command("Undo")),
        Way::Forward => Step::Input(Input::command("Redo")),
    }])
}

/// Plays the last change again, with a new count if one is given.
fn repeat(scene: &mut Scene<'_>, command: &Command) -> Result<Next> {
    scene.memory.destination = None;
    let mut steps = scene.memory.last_change.clone();
    let Some(Step::Input(Input::Vim(first))) = steps.first_mut() else {
        return miss("there is no change to repeat");
    };
    if let Token::Command(first) = &mut first.0 {
        let is_sized = matches!(first.verb, Verb::Operate(_, Target::Size(_)));
        first.count = command.count.filter(|_| !is_sized).or(first.count);
        if let Verb::Operate(_, Target::Motion(Move::Searched, _)) = first.verb
            && let Some(search) = scene.memory.repeated_search.clone()
        {
            scene.search.return_to(search);
        }
        // Repeating `"1p` goes through the earlier deletions.
        if let (Verb::Operate(Operator::Put { .. }, _), Some(number @ '1'..='8')) =
            (&first.verb, first.register)
        {
            first.register = (number..).nth(1);
        }
    }
    Ok(Next::Play(steps))
}

fn play(scene: &mut Scene<'_>, recorder: &mut Recorder, name: char, count: u64) -> Result<Next> {
    let name = match name {
        '@' => recorder
            .last_played
            .ok_or_else(|| Failure::Miss("no macro has been played yet".into()))?,
        name => name.to_ascii_lowercase(),
    };
    let clip = scene.register(name)?;
    recorder.last_played = Some(name);
    scene.memory.is_in_macro = true;
    let steps = match name {
        LAST_LINE => [Command::from(Verb::Ex(clip.text().into())).into()].into(),
        _ => recorder.steps(name, clip.text()),
    };
    Ok(Next::Play(vec![Step::Repeat(steps, count)]))
}

fn prompt(scene: &mut Scene<'_>, count: Option<u64>) -> Result<Next> {
    if let Some(shape) = scene.state.shape() {
        let cx = scene.cx()?;
        let start = Region::selected(&cx, cx.selections().primary(), shape).start();
        scene.leave_visual()?;
        scene.go(Span::at(start).into());
        return Ok(Next::Prompt("'<,'>".into()));
    }
    let range = match count {
        None => String::new(),
        Some(1) => ".".into(),
        Some(count) => format!(".,.+{}", count - 1),
    };
    Ok(Next::Prompt(range))
}

fn describe(scene: &mut Scene<'_>) -> Result {
    let cx = scene.cx()?;
    let (_, buffer, _) = scene.ws.text(scene.view).ok_or(Failure::Evident)?;
    let line = lines::number(cx.text(), cx.selections().primary().head) + 1;
    let name = scene.ws.relative(buffer.name());
    let count = lines::last(cx.text()) + 1;
    let state = if buffer.is_unsaved() { ", unsaved" } else { "" };
    scene
        .ws
        .info(format!("{name}: line {line} of {count}{state}"));
    Ok(())
}
