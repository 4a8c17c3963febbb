//! Typing, erasing, cutting and pasting, and how they group into undo steps.
//!
//! Every change ends in [`Workspace::apply`], which proposes it if another attachment leads.

pub(super) mod complete;
pub(super) mod find;
mod indentation;
mod lines;
mod motion;
pub(super) mod mouse;
mod pairs;
pub(super) mod selections;
pub(super) mod splices;

use apex_core::editing::Plan;
use apex_core::ids::{GroupId, ViewId};
use apex_core::text::Span;
use apex_core::text::edit::Splice;

use self::motion::Cursor;
use self::selections::Selections;
use super::clipboard::Clipboard;
use super::intent::Intent;
use super::scroll::{Reveal, reveal};
use super::workspace::Workspace;
use crate::input::{Edit, Erase};

#[derive(Debug, Default)]
pub(super) struct Editor {
    pub(super) selections: Selections,
    /// The view and focus epoch for which the fields below are valid.
    scope: Option<(ViewId, u64)>,
    cursor: Cursor,
    undo_step: Option<OpenStep>,
    /// The start of the text typed since the last click or motion.
    typed_from: Option<u64>,
}

/// An undo step that the next edit joins, if it is of the same run and at the same position.
#[derive(Clone, Copy, Debug)]
struct OpenStep {
    group: GroupId,
    run: Run,
    position: u64,
}

/// A kind of edit that is undone together with its repetitions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Run {
    Typing,
    Erasing,
}

impl Run {
    /// Returns `None` for an edit that is an undo step of its own.
    const fn of(edit: &Edit) -> Option<Self> {
        match edit {
            Edit::Type(_) | Edit::Tab | Edit::Newline => Some(Self::Typing),
            Edit::Erase(Erase::Char | Erase::Next) => Some(Self::Erasing),
            _ => None,
        }
    }
}

impl Editor {
    pub(super) const fn end_undo_step(&mut self) {
        self.undo_step = None;
    }

    /// Forgets the current run of typing or motion.
    pub(super) fn reset(&mut self) {
        self.cursor = Cursor::default();
        self.undo_step = None;
        self.typed_from = None;
    }

    pub(super) fn apply(
        &mut self,
        ws: &mut Workspace,
        clipboard: &mut Clipboard,
        view: ViewId,
        edit: &Edit,
    ) -> Option<Intent> {
        let scope = (view, ws.focus_epoch);
        if self.scope.replace(scope) != Some(scope) {
            self.reset();
        }
        self.undo_step
            .take_if(|step| Run::of(edit) != Some(step.run));
        match edit {
            Edit::Move(motion) | Edit::Extend(motion) => {
                self.typed_from = None;
                self.cursor
                    .go(ws, view, *motion, matches!(edit, Edit::Extend(_)));
            }
            Edit::SelectAll => {
                let text = ws.text(view)?.1.text();
                ws.set_dot(view, Span::new(text.content_start(), text.len()));
                ws.selected = Some(view);
                self.cursor = Cursor::default();
            }
            Edit::SelectNext => {
                self.selections.add_next(ws, view);
                ws.selected = Some(view);
            }
            Edit::MatchingBracket => match pairs::partner(ws.text(view)?.1.text(), ws.dot(view).q0)
            {
                Some(q) => {
                    ws.set_dot(view, Span::at(q));
                    reveal(ws, view, q, Reveal::Near);
                }
                None => ws.info("no matching bracket"),
            },
            Edit::Escape => return self.escape(ws, view),
            Edit::Copy | Edit::Cut if ws.aligned_dot(view).is_empty() => {}
            Edit::Copy | Edit::Cut => {
                clipboard.copy(self.selections.text(ws, view)?, &mut ws.effects);
                if *edit == Edit::Cut {
                    self.change(ws, view, edit, "");
                }
            }
            Edit::Paste { .. } if clipboard.text().is_empty() => {}
            Edit::Paste { .. }
            | Edit::Tab
            | Edit::Lines(_)
            | Edit::Type(_)
            | Edit::Newline
            | Edit::Insert(_)
            | Edit::Erase(_) => {
                self.change(ws, view, edit, clipboard.text());
            }
        }
        None
    }

    fn change(&mut self, ws: &mut Workspace, view: ViewId, edit: &Edit, clipboard: &str) {
        self.cursor = Cursor::default();
        if let Some(what) = splices::line_edit(edit, ws.aligned_dot(view)) {
            if matches!(view, ViewId::Body(_)) {
                self.selections.change_lines(ws, view, what);
            }
            return self.reset();
        }
        let dot = ws.aligned_dot(view);
        let group = self.undo_group(ws, view, dot);
        let several = self.selections.change(ws, view, edit, clipboard, group);
        let position = several.or_else(|| {
            let splice = splices::for_edit(ws, view, dot, edit, clipboard);
            let end = splice.at.q0 + splice.count();
            let is_change = !splices::is_noop(&splice);
            is_change.then(|| self.replace(ws, view, edit, splice, group))?;
            Some(end)
        });
        let Some(position) = position else { return };
        self.undo_step = Run::of(edit)
            .filter(|_| *edit != Edit::Newline)
            .map(|run| OpenStep {
                group,
                run,
                position,
            });
    }

    /// Applies an edit at a view's only selection.
    fn replace(
        &mut self,
        ws: &mut Workspace,
        view: ViewId,
        edit: &Edit,
        splice: Splice,
        group: GroupId,
    ) {
        let dot = ws.aligned_dot(view);
        let (start, end) = (splice.at.q0, splice.at.q0 + splice.count());
        if !matches!(edit, Edit::Cut | Edit::Paste { selects: true }) {
            self.typed_from = Some(
                self.typed_from
                    .filter(|_| dot.is_empty())
                    .map_or(start, |from| from.min(start)),
            );
        }
        let after = Span::new(
            if *edit == Edit::ACME_PASTE {
                start
            } else {
                end
            },
            end,
        );
        if !ws.apply(view, Plan::new(vec![splice], after.into()), group) {
            return;
        }
        // Undo and Redo would select the text that they bring back, for the next key to replace.
        if matches!(view, ViewId::Body(_)) && !ws.session.is_acme() {
            self.selections.remember_one(group, view, dot, after);
        }
        ws.selected = Some(view);
        reveal(ws, view, after.q0, Reveal::Near);
    }

    fn undo_group(&self, ws: &mut Workspace, view: ViewId, dot: Span) -> GroupId {
        // Another client's edit ends the step. Tags have no undo history.
        let latest = ws.text(view).and_then(|(_, buffer, _)| buffer.undo_group());
        self.undo_step
            .filter(|step| dot == Span::at(step.position))
            .map(|step| step.group)
            .filter(|group| latest.is_none_or(|id| id == *group))
            .unwrap_or_else(|| ws.node_mut().new_group())
    }

    fn escape(&mut self, ws: &mut Workspace, view: ViewId) -> Option<Intent> {
        if ws.selections(view).len() > 1 {
            ws.set_dot(view, ws.dot(view));
            return None;
        }
        let dot = ws.aligned_dot(view);
        // Selecting the text just typed in a body would let the next key replace it.
        if !ws.session.is_acme() && (!dot.is_empty() || matches!(view, ViewId::Body(_))) {
            ws.set_dot(view, Span::at(dot.q1));
            self.reset();
            return None;
        }
        if !dot.is_empty() {
            return Some(Intent::Edit(view, Edit::Cut));
        }
        let from = self.typed_from.take().filter(|from| *from < dot.q0)?;
        ws.set_dot(view, Span::new(from, dot.q0));
        ws.selected = Some(view);
        None
    }

    /// Restores the selections of an undo step after Undo or Redo.
    pub(super) fn after_undo(
        &mut self,
        ws: &mut Workspace,
        view: ViewId,
        group: GroupId,
        is_undo: bool,
    ) {
        self.reset();
        self.selections.restore(ws, group, is_undo);
        reveal(ws, view, ws.dot(view).q0, Reveal::Quarter);
    }
}
