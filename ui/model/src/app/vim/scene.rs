//! The things that a command acts on, and the operations that all commands share.

use std::collections::BTreeSet;
use std::rc::Rc;

use apex_editing::Context;
use apex_editing::clip::{Clip, Shape};
use apex_editing::vi::lines;
use apex_editing::vi::motion::Motion;
use apex_editing::vi::region::Reach;
use apex_replica::ids::{BufferId, GroupId, ViewId};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::BufferKind;
use apex_replica::plan::Plan;
use apex_replica::replica::anchor::Anchor;
use apex_replica::selection::{Selection, Selections};
use apex_replica::text::Span;

use super::buffers::Buffers;
use super::changes::Changes;
use super::departure::Departures;
use super::marked::{Line, MarkedLines};
use super::marks::{self, Marks};
use super::mode::{State, Visual};
use super::quickfix::{ListKind, Quickfix};
use super::registers::{self, Cause, Registers, UNNAMED};
use super::tabs::Tabs;
use super::undo::EmptySteps;
use crate::app::bindings::tool_keymaps::ToolKeymaps;
use crate::app::editor::clipboard::Clipboard;
use crate::app::editor::{Editor, splices};
use crate::app::failure::{Failure, Result, miss};
use crate::app::input::queue::Step;
use crate::app::overlay::search::{LastSearch, Pattern, Search};
use crate::app::workspace::Workspace;
use crate::app::workspace::geometry::catalog::is_help;
use crate::input::keymap::Keymap;
use crate::input::vim::command::Command;

const CLIPBOARD_SETTING: &str = "vim.clipboard";

/// The parts of the UI that a command can use.
#[derive(Debug)]
pub(crate) struct Parts<'a> {
    pub(crate) ws: &'a mut Workspace,
    pub(crate) editor: &'a mut Editor,
    pub(crate) search: &'a mut Search,
    pub(crate) clipboard: &'a mut Clipboard,
    pub(crate) keymap: &'a Keymap,
    pub(crate) tools: &'a ToolKeymaps,
    /// Whether a macro is playing, so that nobody reads reports.
    pub(crate) is_playing: bool,
    /// Whether the last step through a list of locations has found one.
    pub(crate) is_at_location: bool,
}

/// The results of earlier commands.
#[derive(Debug, Default)]
pub(super) struct Memory {
    pub(super) registers: Registers,
    pub(super) marks: Marks,
    pub(super) changes: Changes,
    pub(super) arguments: Arguments,
    pub(super) buffers: Buffers,
    pub(super) tabs: Tabs,
    pub(super) departures: Departures,
    /// The buffers that only `:write!` saves.
    pub(super) read_only: BTreeSet<BufferId>,
    /// The file that `:diffthis` has named first.
    pub(super) compared: Option<String>,
    pub(super) tour: Option<Tour>,
    pub(super) listing: Option<Listing>,
    /// The list that was last used, which is of the kind `list_kind`.
    pub(super) quickfix: Option<Quickfix>,
    pub(super) list_kind: ListKind,
    /// The list of the other kind.
    pub(super) other_list: Option<Quickfix>,
    /// The files that the shell has found for the next command line.
    pub(super) names: Option<Vec<String>>,
    /// The last shell command, which a `!` in the next one stands for.
    pub(super) last_shell: Option<String>,
    /// vim's option `paste`: whether typed text is inserted exactly as it is.
    pub(super) is_pasting: bool,
    /// The width at which typing breaks lines.
    pub(super) text_width: Option<u64>,
    /// Whether the steps that are playing come from a register.
    pub(super) is_in_macro: bool,
    /// The output of the last [`Next::Capture`].
    pub(super) captured: String,
    pub(super) last_find: Option<(Motion, char)>,
    /// The end of the motion of a tool.
    pub(super) destination: Option<(Anchor<u64>, Reach)>,
    pub(super) last_visual: Option<LastVisual>,
    /// The view whose file was empty when the typing began.
    pub(super) filling: Option<ViewId>,
    /// The steps that `.` plays. The first is a command.
    pub(super) last_change: Vec<Step>,
    /// The search that was typed as the motion of the last change.
    pub(super) repeated_search: Option<LastSearch>,
    /// The `!` operator that has opened the command line.
    pub(super) filter: Option<Command>,
    pub(super) substitution: Option<Substitution>,
    pub(super) marked: Option<Marked>,
    /// The place to which the cursor returns after `:w !`, or if a `:read` fails.
    pub(super) before_read: Option<(ViewId, Anchor<u64>)>,
    pub(super) empty_steps: EmptySteps,
    /// The groups that this UI has undone or redone.
    pub(super) stepped: BTreeSet<GroupId>,
}

impl Memory {
    pub(super) fn lists(&mut self) -> impl Iterator<Item = &mut Quickfix> {
        self.quickfix.iter_mut().chain(&mut self.other_list)
    }
}

/// The last selection, whose ends are two marks.
#[derive(Clone, Copy, Debug)]
pub(super) struct LastVisual {
    pub(super) view: ViewId,
    pub(super) shape: Shape,
    /// The direction of the selection, and its goal column.
    pub(super) model: Selection,
    /// The columns of its ends, which a block keeps when text is inserted in it.
    pub(super) columns: [u64; 2],
}

/// The arguments of the last `:substitute`.
#[derive(Clone, Debug)]
pub(super) struct Substitution {
    pub(super) query: String,
    pub(super) template: String,
    pub(super) flags: String,
}

/// The lines on which `:global` is running a command.
#[derive(Debug)]
pub(super) struct Marked {
    pub(super) view: ViewId,
    pub(super) lines: MarkedLines,
    pub(super) step: Step,
}

/// The files of the command line, or of `:args`.
#[derive(Debug, Default)]
pub(super) struct Arguments {
    pub(super) paths: Vec<String>,
    pub(super) is_private: bool,
}

/// The progress of `:cdo` or `:cfdo`.
#[derive(Debug)]
pub(super) struct Tour {
    pub(super) step: Step,
    /// The last file, if the step is played only where the list enters another.
    pub(super) file: Option<String>,
    /// Whether the step has been started at this location.
    pub(super) has_played: bool,
    /// Where the step has last left the cursor.
    pub(super) cursor: Option<(ViewId, Span)>,
    /// The row of the quickfix list at which it was last played, from which `:cnext` goes on.
    pub(super) row: Option<(ViewId, Span)>,
}

/// How the output of the running program becomes a list of locations.
#[derive(Debug)]
pub(super) struct Listing {
    pub(super) source: ListSource,
    pub(super) kind: ListKind,
    /// Whether the cursor goes to the first one.
    pub(super) jumps: bool,
}

#[derive(Debug)]
pub(super) enum ListSource {
    Grep,
    Make,
    /// `:vimgrep`, with the most matches that it lists for each line.
    Pattern(Rc<Pattern>, usize),
}

/// The work that a command leaves to the router.
#[derive(Debug)]
pub(crate) enum Next {
    Nothing,
    Play(Vec<Step>),
    /// Opens the command line with this text.
    Prompt(String),
    /// Runs this shell command, perhaps on a part of the text, and keeps its output.
    Capture(String, Option<Span>),
}

#[derive(Debug)]
pub(super) struct Scene<'a> {
    pub(super) ws: &'a mut Workspace,
    pub(super) editor: &'a mut Editor,
    pub(super) search: &'a mut Search,
    pub(super) clipboard: &'a mut Clipboard,
    pub(super) keymap: &'a Keymap,
    pub(super) tools: &'a ToolKeymaps,
    pub(super) is_playing: bool,
    pub(super) view: ViewId,
    pub(super) state: &'a mut State,
    pub(super) memory: &'a mut Memory,
}

/// Returns whether a register stands for the system clipboard.
pub(crate) fn uses_clipboard(ws: &Workspace, name: char) -> bool {
    registers::is_clipboard(name) || name == UNNAMED && ws.session.is_on(CLIPBOARD_SETTING)
}

/// Returns whether text from a view must not be stored in the session.
pub(super) fn is_transient(ws: &Workspace, view: ViewId) -> bool {
    ws.state().is_confidential_view(view) || ws.terminal(view).is_some()
}

/// Returns whether a view is a list, a tree or the help.
pub(super) fn is_panel(ws: &Workspace, view: ViewId) -> bool {
    ws.state().dock_of(view).is_some() || view.window().is_some_and(|id| is_help(ws.state(), id))
}

/// Returns the context whose selections are the cursors of Normal mode, the ends of Visual mode's
/// selections, or else the view's own.
pub(super) fn context<'a>(ws: &'a Workspace, view: ViewId, state: &State) -> Result<Context<'a>> {
    let cx = ws.editing(view).ok_or(Failure::Evident)?;
    let selections = match state {
        State::Insert(_) => return Ok(cx),
        State::Visual(visual) => {
            let end = lines::around(cx.text(), u64::MAX).q1;
            let ends = visual.ends(ws).aligned(cx.text());
            ends.transform(|it| it.with_span(it.span().clamped(end)))
        }
        State::Normal => cx.selections().transform(|it| {
            Selection::cursor(lines::on_character(&cx, it.span().q0)).with_goal(it.goal)
        }),
    };
    Ok(cx.with_selections(selections))
}

impl<'a> Scene<'a> {
    pub(super) const fn new(
        parts: Parts<'a>,
        view: ViewId,
        state: &'a mut State,
        memory: &'a mut Memory,
    ) -> Self {
        let Parts {
            ws,
            editor,
            search,
            clipboard,
            keymap,
            tools,
            is_playing,
            ..
        } = parts;
        Self {
            ws,
            editor,
            search,
            clipboard,
            keymap,
            tools,
            is_playing,
            view,
            state,
            memory,
        }
    }

    pub(super) fn cx(&self) -> Result<Context<'_>> {
        context(self.ws, self.view, self.state)
    }

    /// Returns the position of the primary cursor.
    pub(super) fn cursor(&self) -> Result<u64> {
        Ok(self.cx()?.selections().primary().head)
    }

    /// Returns the buffer in the body of the command's window.
    pub(super) fn body(&self) -> Option<(BufferId, &Buffer)> {
        let (id, buffer, _) = self.ws.text(ViewId::Body(self.view.window()?))?;
        Some((id, buffer))
    }

    /// Returns a path relative to the directory that the UI started in, if it is below that.
    pub(super) fn relative(&self, path: &str) -> String {
        let directory = self.ws.start_directory();
        let rest = path.strip_prefix(directory.trim_end_matches('/'));
        match rest.and_then(|rest| rest.strip_prefix('/')) {
            Some("") => "./".into(),
            Some(rest) => rest.into(),
            None => path.into(),
        }
    }

    /// Returns the run of some characters at the cursor, or the next one in its line.
    pub(super) fn run_at_cursor(&self, belongs: fn(char) -> bool) -> Result<String> {
        let cx = self.cx()?;
        let q = self.cursor()?;
        let is_inside = cx.text().char_at(q).is_some_and(belongs);
        let before = cx.text().chars_before(q);
        let start = q - before.take_while(|c| is_inside && belongs(*c)).count() as u64;
        let rest = cx.text().chars_from(start).take_while(|c| *c != '\n');
        let run = rest.skip_while(|c| !belongs(*c));
        Ok(run.take_while(|c| belongs(*c)).collect())
    }

    /// Moves the cursors, or in Visual mode the ends of the selections.
    pub(super) fn go(&mut self, to: Selections) {
        match self.state.visual() {
            Some(visual) => self.select(visual.shape, &to),
            None => self.ws.set_selections(self.view, to),
        }
        self.ws.selected = Some(self.view);
    }

    pub(super) fn select(&mut self, shape: Shape, ends: &Selections) {
        let visual = Visual::show(self.ws, self.view, shape, ends);
        *self.state = visual.map_or(State::Normal, State::Visual);
    }

    /// Ends Visual mode, if that is the mode, and leaves the cursors at the heads.
    pub(super) fn leave_visual(&mut self) -> Result {
        let Some(shape) = self.state.shape() else {
            return Ok(());
        };
        let cx = self.cx()?;
        let ends = cx.selections();
        let primary = cx.selections().primary();
        let heads = ends.transform(|it| Selection::cursor(lines::on_character(&cx, it.head)));
        let span = primary.span();
        let columns = [span.q0, span.q1].map(|q| lines::column(&cx, q));
        self.remember_selection(shape, primary, columns);
        *self.state = State::Normal;
        self.go(heads);
        Ok(())
    }

    /// Makes the text between the characters at `ends` the last selection.
    fn remember_selection(&mut self, shape: Shape, ends: Selection, columns: [u64; 2]) {
        self.memory.last_visual = Some(LastVisual {
            view: self.view,
            shape,
            model: ends,
            columns,
        });
        self.mark(marks::SELECTED, [ends.span().q0, ends.span().q1]);
    }

    pub(super) fn mark<const N: usize>(&mut self, names: [char; N], positions: [u64; N]) {
        for (name, q) in names.into_iter().zip(positions) {
            self.memory.marks.set(self.ws, self.view, name, q);
            if name == marks::LAST_CHANGE {
                self.memory.changes.add(self.ws, self.view, q);
            }
        }
    }

    /// Notes the cursor as the place before a jump. All of `:global` is one jump.
    pub(super) fn mark_jump(&mut self) -> Result {
        if self.memory.marked.is_none() {
            self.mark([marks::PREVIOUS], [self.cursor()?]);
        }
        Ok(())
    }

    /// Sets marks at the starts of lines.
    pub(super) fn mark_lines(&mut self, names: [char; 2], numbers: [u64; 2]) -> Result {
        let cx = self.cx()?;
        let starts = numbers.map(|line| lines::content(cx.text(), line).q0);
        self.mark(names, starts);
        Ok(())
    }

    /// Returns the position of a mark in this buffer.
    pub(super) fn marked(&self, name: char) -> Result<u64> {
        self.memory.marks.get(self.ws, self.view, name)
    }

    /// Has `:global` pass over the lines after `first` that are about to be joined to it. If that
    /// line is empty, the edit alone would look like its deletion.
    pub(super) fn pass_joined(&mut self, (first, last): (u64, u64)) {
        if let Some((marked, buffer)) = self.memory.marked.as_mut().zip(self.ws.buffer(self.view)) {
            let joined = first + 1..=last.max(first + 1);
            let is_joined = |it: Line| joined.contains(&buffer.text().line_of(it.span.q0));
            marked.lines.update(self.ws.node());
            while marked.lines.next_if(is_joined).is_some() {}
        }
    }

    /// Fails in a view whose text the user cannot change.
    pub(super) fn check_writable(&self) -> Result {
        let is_text = matches!(self.view, ViewId::Body(_)) && self.ws.terminal(self.view).is_none();
        match is_text && !is_panel(self.ws, self.view) {
            true => Ok(()),
            false => miss("this window is read-only"),
        }
    }

    /// Applies a plan. Undo returns the cursors to `before`.
    pub(super) fn apply(&mut self, before: Selections, mut plan: Plan) -> Result {
        self.check_writable()?;
        // The one line of an empty file gets its ending with the first text.
        let is_empty_file = |own: &Buffer| own.kind() == BufferKind::File && own.text().is_empty();
        if self.ws.buffer(self.view).is_some_and(is_empty_file)
            && let Some(last) = plan.splices.last_mut().filter(|last| !last.text.is_empty())
        {
            let ending = splices::replacement(self.ws, self.view, last.at, "\n");
            last.text.push_str(&ending.text);
        }
        let ends = plan.splices.first().zip(plan.splices.last());
        let old_len = self.ws.end_of(self.view);
        let changed = ends.map(|(first, last)| (first.at.q0, old_len - last.at.q1));
        self.memory
            .changes
            .before_edit(self.ws, self.view, &plan.splices);
        self.editor.commit(self.ws, self.view, before, plan)?;
        if let Some((start, rest)) = changed {
            let last = (self.ws.end_of(self.view) - rest)
                .saturating_sub(1)
                .max(start);
            self.mark(marks::CHANGED, [start, last]);
            self.mark([marks::LAST_CHANGE], [start]);
        }
        Ok(())
    }

    /// Applies a plan. Undo restores the current selections.
    pub(super) fn edit(&mut self, plan: Plan) -> Result {
        self.apply(self.cx()?.selections().clone(), plan)
    }

    /// Returns the contents of a register.
    pub(super) fn register(&self, name: char) -> Result<Rc<Clip>> {
        let characters = |text: &str| Rc::new(Clip::new(text.into(), Shape::Characters));
        let found = match name {
            _ if uses_clipboard(self.ws, name) => {
                let clip = self.clipboard.clip();
                (!clip.text().is_empty()).then(|| clip.clone().into())
            }
            '/' => self.search.query().map(characters),
            '%' => {
                (self.ws.text(self.view)).map(|(_, it, _)| characters(&self.relative(it.name())))
            }
            '#' => {
                let alternate = self.memory.buffers.alternate(self.ws, self.view);
                alternate.map(|path| characters(&self.relative(path)))
            }
            '=' => return Err("the expression register is not supported".into()),
            _ => self.memory.registers.get(name),
        };
        found.ok_or_else(|| Failure::Miss(format!("the register {name} is empty")))
    }

    pub(super) fn store(&mut self, name: Option<char>, clip: Clip, cause: Cause) {
        let clip = Rc::new(clip);
        self.memory.registers.has_private |= self.ws.state().is_private_view(self.view);
        self.memory.registers.is_transient |= is_transient(self.ws, self.view);
        // A terminal's output is copied in order to paste it elsewhere.
        let is_shared = uses_clipboard(self.ws, name.unwrap_or(UNNAMED))
            || name.is_none() && self.ws.terminal(self.view).is_some();
        if self.memory.registers.store(name, &clip, cause) && is_shared {
            self.clipboard.copy((*clip).clone(), &mut self.ws.effects);
        }
    }
}
