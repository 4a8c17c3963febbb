//! The text field of the search bar, the command line, pickers and prompts.
//!
//! It plans its edits with the functions that files use, on one line with one selection. What
//! happens to the input that it has no use for is decided in [`stray`].

mod pointer;
pub(super) mod stray;
mod undo;

use std::ops::Range;

use apex_editing as editing;
use apex_editing::motion::{self, Target};
use apex_editing::typing::{self, Extent};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::BufferKind;
use apex_replica::model::state::State;
use apex_replica::plan::Plan;
use apex_replica::selection::Selection;
use apex_replica::text::{Text, edit};

use self::pointer::FieldPointer;
use self::undo::{FieldState, UndoStack};
use super::Context;
use crate::app::editor::Run;
use crate::app::workspace::Workspace;
use crate::app::workspace::double_clicks::Receiver;
use crate::input::{Edit, Erase, Input, Motion};
use crate::view::floating::field::FieldView;

/// The longest text, in bytes. It has room for an access token.
const LEN_MAX: usize = 8192;

#[derive(Debug, Default)]
pub(crate) struct Field {
    state: FieldState,
    undo: UndoStack,
    pointer: FieldPointer,
    /// The state without the text that an input method is still composing.
    uncomposed: Option<FieldState>,
}

impl Field {
    /// Returns a field with the cursor after its text.
    pub(crate) fn new(text: &str) -> Self {
        Self {
            state: FieldState::default().replaced(0..0, text),
            ..Self::default()
        }
    }

    pub(crate) fn text(&self) -> &str {
        &self.state.text
    }

    pub(crate) fn before_cursor(&self) -> &str {
        &self.text()[..self.state.cursor]
    }

    pub(crate) fn selected(&self) -> &str {
        &self.text()[self.view().selection()]
    }

    pub(crate) fn view(&self) -> FieldView<'_> {
        FieldView {
            text: self.text(),
            anchor: self.state.anchor,
            cursor: self.state.cursor,
            viewport: Some(&self.pointer.viewport),
        }
    }

    /// Selects between two byte offsets.
    pub(crate) const fn select(&mut self, anchor: usize, cursor: usize) {
        self.state.anchor = anchor;
        self.state.cursor = cursor;
        self.undo.end_run();
    }

    pub(crate) fn select_all(&mut self) {
        self.select(0, self.text().len());
    }

    /// Replaces a range of bytes, as an undo step of its own.
    pub(crate) fn replace(&mut self, range: Range<usize>, text: &str) {
        let new = self.state.replaced(range, text);
        self.undo.change(&mut self.state, new, None);
    }

    /// Puts an input method's unfinished text in place of the selection, until the next input.
    pub(crate) fn compose(&mut self, text: &str) {
        self.end_composition();
        if !text.is_empty() {
            let composed = self.state.replaced(self.view().selection(), text);
            self.uncomposed = Some(std::mem::replace(&mut self.state, composed));
        }
    }

    fn end_composition(&mut self) {
        if let Some(state) = self.uncomposed.take() {
            self.state = state;
        }
    }

    /// Returns whether an input is a press of a mouse button on the field's cells.
    pub(crate) fn is_pressed(&self, input: &Input) -> bool {
        self.pointer.is_pressed(input)
    }

    /// Applies an input, and returns whether a field has a use for it.
    pub(in crate::app) fn handle(&mut self, cx: &mut Context<'_>, input: &Input) -> bool {
        self.end_composition();
        match input.as_clipboard_key() {
            Some(Input::Edit(Edit::Paste { .. })) => self.insert(cx.ws, cx.clipboard.text(), None),
            Some(cut_or_copy) => {
                if self.selected().is_empty() {
                    cx.ws.info("nothing is selected; Esc closes");
                    return true;
                }
                let selected = self.selected().to_owned();
                cx.clipboard.copy(selected, &mut cx.ws.effects);
                self.edit(cx.ws, &cut_or_copy);
            }
            None => return self.edit(cx.ws, input),
        }
        true
    }

    /// Like [`Self::handle`], but without access to the clipboard.
    pub(crate) fn edit(&mut self, ws: &mut Workspace, input: &Input) -> bool {
        match input {
            Input::Command(line) if line == "Undo" => self.undo.undo(&mut self.state),
            Input::Command(line) if line == "Redo" => self.undo.redo(&mut self.state),
            Input::Edit(Edit::SelectAll) => self.select_all(),
            // Whatever part of a suggestion is selected, this is the key that clears it.
            Input::Edit(Edit::Erase(Erase::Line)) if !self.selected().is_empty() => {
                self.replace(0..self.text().len(), "");
            }
            Input::Edit(edit @ (Edit::Type(text) | Edit::Insert(text))) => {
                self.insert(ws, text, Run::of(edit));
            }
            Input::Edit(edit) => {
                let Some(new) = after_edit(&self.state, edit) else {
                    return false;
                };
                self.undo.change(&mut self.state, new, Run::of(edit));
            }
            _ => {
                let Some((anchor, cursor)) = self.pointer.select(&self.state, input, ws.now) else {
                    return false;
                };
                self.select(anchor, cursor);
                if input.is_click() {
                    ws.double_clicks.claim(Receiver::Overlay);
                }
            }
        }
        true
    }

    /// Inserts text as it is. A query or a command gets no closing bracket and no indentation.
    fn insert(&mut self, ws: &mut Workspace, text: &str, run: Option<Run>) {
        let mut lines = text.lines().filter(|line| !line.is_empty());
        let Some(first) = lines.next() else { return };

        let new = self.state.replaced(self.view().selection(), first);
        if new.text.len() > LEN_MAX {
            return ws.info(format!("not inserted: a field holds {LEN_MAX} bytes"));
        }
        if lines.next().is_some() {
            ws.info("only the first line was pasted");
        }
        self.undo.change(&mut self.state, new, run);
    }
}

/// Returns the result of an edit, unless it needs several lines or several selections.
fn after_edit(old: &FieldState, edit: &Edit) -> Option<FieldState> {
    let mut text = Text::from(old.text.as_str());
    let selection = Selection::new(old.position_of(old.anchor), old.position_of(old.cursor));

    // A tag in an empty session has no language and no settings.
    let session = State::new();
    let tag = Buffer::new(BufferKind::Tag, String::new());
    let cx = editing::Context::new(&session, &tag, &Selection::cursor(0).into())
        .with_text(text.clone(), selection.into());
    let plan = plan(&cx, edit)?;

    edit::apply(&mut text, &plan.splices);
    let adds_line = plan.splices.iter().any(|splice| splice.text.contains('\n'));
    if adds_line || plan.selections.len() > 1 {
        return None;
    }

    let mut new = FieldState {
        text: text.to_string(),
        ..FieldState::default()
    };
    new.anchor = new.offset_of(plan.selections.primary().anchor);
    new.cursor = new.offset_of(plan.selections.primary().head);
    Some(new)
}

fn plan(cx: &editing::Context<'_>, edit: &Edit) -> Option<Plan> {
    match edit {
        Edit::Erase(what) => Some(typing::erase(cx, what.extent())),
        Edit::Cut => Some(typing::erase(cx, Extent::Selection)),
        Edit::Change(function) => function.call(cx).ok(),
        Edit::Select(function) => function.call(cx).ok().map(Plan::from),
        Edit::MatchingBracket => motion::to_matching_bracket(cx).ok().map(Plan::from),
        Edit::Move(to) | Edit::Extend(to) => {
            // Blanks at the start of a query are not indentation.
            let target = match to {
                Motion::LineStart => Target::Start,
                _ => to.target()?,
            };
            Some(motion::go(cx, target, matches!(edit, Edit::Extend(_))).into())
        }
        _ => None,
    }
}
