//! Multiple selections, as left by `Edit ,x/name/`. An edit applies to all of them as one undo
//! step.

use std::collections::VecDeque;
use std::iter::successors;
use std::rc::Rc;

use apex_core::editing;
use apex_core::exec::search::word_at;
use apex_core::ids::{GroupId, Version, ViewId};
use apex_core::text::Span;
use apex_core::text::edit::Splice;

use super::lines::{self, Plan};
use super::splices;
use crate::app::scroll::{Reveal, reveal};
use crate::app::workspace::Workspace;
use crate::input::{Edit, LineEdit};

/// The number of undo steps whose selections are remembered.
const HISTORY_COUNT_MAX: usize = 100;

#[derive(Debug, Default)]
pub(crate) struct Selections {
    history: VecDeque<UndoStep>,
}

/// A view's selections as sorted, disjoint spans.
#[derive(Clone, Debug)]
struct Active {
    view: ViewId,
    version: Version,
    spans: Rc<[Span]>,
}

#[derive(Debug)]
struct UndoStep {
    group: GroupId,
    view: ViewId,
    before: Rc<[Span]>,
    after: Rc<[Span]>,
}

impl Selections {
    /// Selects two or more disjoint spans, if the buffer is still at `version`.
    pub(crate) fn select(
        &mut self,
        ws: &mut Workspace,
        view: ViewId,
        version: Version,
        spans: Vec<Span>,
    ) {
        if ws
            .text(view)
            .is_some_and(|(_, buffer, _)| buffer.version() == version)
            && let Some(selections) = from_spans(&spans).filter(|_| spans.len() > 1)
        {
            ws.set_selections(view, selections);
        }
    }

    pub(super) fn restore(&mut self, ws: &mut Workspace, group: GroupId, is_undo: bool) {
        if let Some(step) = self.history.iter().find(|step| step.group == group)
            && let Some((_, buffer, _)) = ws.text(step.view)
        {
            let spans = if is_undo { &step.before } else { &step.after };
            match spans[..] {
                [only] => ws.set_dot(step.view, only),
                _ => self.select(ws, step.view, buffer.version(), spans.to_vec()),
            }
        }
    }

    /// Returns a view's selected text, with a line break between selections.
    pub(super) fn text(&self, ws: &Workspace, view: ViewId) -> Option<String> {
        let (text, dot) = (ws.text(view)?.1.text(), ws.aligned_dot(view));
        let Some(active) = self.current(ws, view) else {
            return Some(text.slice(dot));
        };
        let pieces: Vec<_> = active.spans.iter().map(|at| text.slice(*at)).collect();
        Some(pieces.join(splices::replacement(ws, view, dot, "\n").text.as_str()))
    }

    /// Applies an edit at every selection. Returns where the last one ends, or `None` if the view
    /// has only one.
    pub(super) fn change(
        &mut self,
        ws: &mut Workspace,
        view: ViewId,
        edit: &Edit,
        clipboard: &str,
        group: GroupId,
    ) -> Option<u64> {
        let old = self.current(ws, view).filter(|old| old.spans.len() > 1)?;
        let mut splices: Vec<_> = old
            .spans
            .iter()
            .map(|at| splices::for_edit(ws, view, *at, edit, clipboard))
            .collect();
        // Neighbouring cursors can erase the same text.
        let mut end = 0;
        for splice in &mut splices {
            splice.at = Span::new(splice.at.q0.max(end), splice.at.q1.max(end));
            end = splice.at.q1;
        }
        let mut spans = spans_after(&splices, *edit == Edit::ACME_PASTE);
        spans.dedup();
        let end = spans.last().map(|last| last.q1);
        self.apply(ws, old, Plan { splices, spans }, group);
        end
    }

    /// Returns a view's selections, even if there is only one.
    fn current(&self, ws: &Workspace, view: ViewId) -> Option<Active> {
        let buffer = ws.text(view)?.1;
        Some(Active {
            view,
            version: buffer.version(),
            spans: ws.selections(view).aligned(buffer.text()).spans().collect(),
        })
    }

    /// Edits the lines of every selection, as one undo step.
    pub(super) fn change_lines(&mut self, ws: &mut Workspace, view: ViewId, what: LineEdit) {
        let Some((old, (_, buffer, _))) = self.current(ws, view).zip(ws.text(view)) else {
            return;
        };
        match lines::plan(buffer, &old.spans, what) {
            None => ws.error(&lines::NO_COMMENT_SYNTAX),
            Some(plan) if plan.splices.is_empty() => {}
            Some(plan) => {
                let group = ws.node_mut().new_group();
                self.apply(ws, old, plan, group);
            }
        }
    }

    fn apply(&mut self, ws: &mut Workspace, old: Active, plan: Plan, group: GroupId) {
        let (view, at) = (old.view, plan.spans.last().copied().unwrap_or_default());
        let Some(selections) = from_spans(&plan.spans) else {
            return;
        };
        if !ws.apply(view, editing::Plan::new(plan.splices, selections), group) {
            return;
        }
        self.remember(UndoStep {
            group,
            view,
            before: old.spans,
            after: plan.spans.into(),
        });
        reveal(ws, view, at.q1, Reveal::Near);
    }

    /// Selects the word at the cursor, or adds the next occurrence of the selection. Whole words
    /// match only whole words.
    pub(super) fn add_next(&mut self, ws: &mut Workspace, view: ViewId) {
        let Some((old, (_, buffer, _))) = self.current(ws, view).zip(ws.text(view)) else {
            return;
        };
        let (text, dot) = (buffer.text(), ws.aligned_dot(view));
        if dot.is_empty() {
            return ws.set_dot(view, word_at(text, dot.q0));
        }
        let is_word = |at: &Span| word_at(text, at.q0) == *at;
        let (needle, wants_word) = (&text.slice(dot), old.spans.iter().all(is_word));
        let from = |q| {
            successors(text.find(needle, q), move |at: &Span| {
                text.find(needle, at.q1)
            })
        };
        let is_free = |at: &Span| {
            old.spans
                .iter()
                .all(|old| old.q1 <= at.q0 || at.q1 <= old.q0)
        };
        let found = from(dot.q1)
            .chain(from(0))
            .find(|at| (!wants_word || is_word(at)) && is_free(at));
        let Some(found) = found else {
            return ws.info("every occurrence is selected");
        };
        self.select(ws, view, old.version, [&old.spans[..], &[found]].concat());
        ws.info(format!("{} selections", old.spans.len() + 1));
        reveal(ws, view, found.q0, Reveal::Quarter);
    }

    /// Records a single selection for Undo and Redo to restore.
    pub(super) fn remember_one(&mut self, group: GroupId, view: ViewId, before: Span, after: Span) {
        self.remember(UndoStep {
            group,
            view,
            before: Rc::from([before]),
            after: Rc::from([after]),
        });
    }

    fn remember(&mut self, step: UndoStep) {
        match self
            .history
            .back_mut()
            .filter(|last| last.group == step.group)
        {
            Some(last) => last.after = step.after,
            None => self.history.push_back(step),
        }
        if self.history.len() > HISTORY_COUNT_MAX {
            self.history.pop_front();
        }
    }
}

/// Returns the focused view's selections, if it has several.
pub(crate) fn shown(ws: &Workspace) -> Option<(ViewId, Vec<Span>)> {
    let view = ws.focus.filter(|_| ws.session.is_attached())?;
    let selections = ws.selections(view);
    (selections.len() > 1).then(|| (view, selections.spans().collect()))
}

fn from_spans(spans: &[Span]) -> Option<editing::Selections> {
    let mut spans = spans.to_vec();
    spans.sort_unstable();
    editing::Selections::new(spans.iter().map(|span| (*span).into()), spans.len())
}

/// Returns the spans of the inserted texts, or the cursors after them.
fn spans_after(splices: &[Splice], is_selecting: bool) -> Vec<Span> {
    let (mut added, mut removed) = (0, 0);
    let place = |splice: &Splice| {
        let from = splice.at.q0 + added - removed;
        added += splice.count();
        removed += splice.at.len();
        let to = from + splice.count();
        Span::new(if is_selecting { from } else { to }, to)
    };
    splices.iter().map(place).collect()
}
