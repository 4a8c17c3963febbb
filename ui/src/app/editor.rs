//! Typing, erasing, cutting and pasting, and how they group into undo steps.
//!
//! Changes are made only in buffers that this UI leads. `sync::pending` deals with the others.

pub(super) mod complete;
pub(super) mod find;
mod indentation;
mod lines;
mod motion;
pub(super) mod mouse;
mod pairs;
pub(super) mod selections;
pub(super) mod splices;

use apex_core::ids::{GroupId, ViewId};
use apex_core::text::Span;

use self::motion::Cursor;
use self::selections::Selections;
use super::clipboard::Clipboard;
use super::intent::{Edit, Intent};
use super::scroll::{Reveal, reveal};
use super::workspace::Workspace;

#[derive(Debug, Default)]
pub(super) struct Editor {
    pub(super) selections: Selections,
    /// The view and focus epoch for which the fields below are valid.
    scope: Option<(ViewId, u64)>,
    cursor: Cursor,
    /// The open undo step, and the position at which typing continues it.
    undo_step: Option<(GroupId, u64)>,
    /// The start of the text typed since the last click or motion.
    typed_from: Option<u64>,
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
        if !matches!(
            edit,
            Edit::Type(_) | Edit::Tab | Edit::Newline | Edit::Erase(_)
        ) {
            self.end_undo_step();
        }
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
            Edit::Paste if clipboard.text().is_empty() => {}
            Edit::Paste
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
        ws.unpin(view);
        if let Some(what) = splices::line_edit(edit, ws.aligned_dot(view)) {
            if matches!(view, ViewId::Body(_)) {
                self.selections.change_lines(ws, view, what);
            }
            return self.reset();
        }
        if self.selections.change(ws, view, edit, clipboard) {
            return self.end_undo_step();
        }
        let dot = ws.aligned_dot(view);
        let splice = splices::for_edit(ws, view, dot, edit, clipboard);
        if splices::is_noop(&splice) {
            return;
        }
        let (start, end) = (splice.at.q0, splice.at.q0 + splice.count());
        if !edit.uses_clipboard() {
            self.typed_from = Some(
                self.typed_from
                    .filter(|_| dot.is_empty())
                    .map_or(start, |from| from.min(start)),
            );
        }
        let group = self.undo_group(ws, view, dot);
        let after = Span::new(if *edit == Edit::Paste { start } else { end }, end);
        if let Err(error) = ws.node_mut().replace(view, splice, after, group) {
            return ws.error(&error);
        }
        self.undo_step =
            matches!(edit, Edit::Type(_) | Edit::Tab | Edit::Erase(_)).then_some((group, end));
        ws.selected = Some(view);
        reveal(ws, view, after.q0, Reveal::Near);
    }

    fn undo_group(&self, ws: &mut Workspace, view: ViewId, dot: Span) -> GroupId {
        // Another client's edit ends the step. Tags have no undo history.
        let latest = ws.text(view).and_then(|(_, buffer, _)| buffer.undo_group());
        match self.undo_step {
            Some((group, at)) if dot == Span::at(at) && latest.is_none_or(|id| id == group) => {
                group
            }
            _ => ws.node_mut().new_group(),
        }
    }

    fn escape(&mut self, ws: &mut Workspace, view: ViewId) -> Option<Intent> {
        if self.selections.clear(ws) {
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
