//! Multiple selections, as left by `Edit ,x/name/`. An edit applies to all of them as one undo
//! step.

use std::collections::VecDeque;
use std::iter::successors;
use std::rc::Rc;

use apex_core::exec::search::word_at;
use apex_core::ids::{GroupId, Version, ViewId};
use apex_core::model::entry::Dot;
use apex_core::replica::node::rewriting::Rewrite;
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
    active: Option<Active>,
    history: VecDeque<UndoStep>,
}

/// Sorted, disjoint spans. They expire when the buffer or the view's own selection changes.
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
    fn active(&self, ws: &Workspace) -> Option<&Active> {
        let active = self.active.as_ref()?;
        let (_, buffer, shown) = ws.text(active.view)?;
        (buffer.version() == active.version && active.spans.last() == Some(&shown.dot))
            .then_some(active)
    }

    pub(crate) fn shown(&self, ws: &Workspace) -> Option<(ViewId, &[Span])> {
        self.active(ws).map(|active| (active.view, &*active.spans))
    }

    /// Selects two or more disjoint spans, if the buffer is still at `version`.
    pub(crate) fn select(
        &mut self,
        ws: &mut Workspace,
        view: ViewId,
        version: Version,
        mut spans: Vec<Span>,
    ) {
        spans.sort_unstable();
        spans.dedup();
        if let [_, .., last] = spans[..]
            && spans.is_sorted_by(|a, b| a.q1 <= b.q0)
            && ws.leads_text(view)
            && ws
                .text(view)
                .is_some_and(|(_, buffer, _)| buffer.version() == version)
        {
            ws.set_dot(view, last);
            self.active = Some(Active {
                view,
                version,
                spans: spans.into(),
            });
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

    /// Returns to a single selection. Returns whether there were several.
    pub(super) fn clear(&mut self, ws: &Workspace) -> bool {
        let was_active = self.active(ws).is_some();
        self.active = None;
        was_active
    }

    /// Returns a view's selected text, with a line break between selections.
    pub(super) fn text(&self, ws: &Workspace, view: ViewId) -> Option<String> {
        let (text, dot) = (ws.text(view)?.1.text(), ws.aligned_dot(view));
        let Some(active) = self.active(ws).filter(|active| active.view == view) else {
            return Some(text.slice(dot));
        };
        let pieces: Vec<_> = active.spans.iter().map(|at| text.slice(*at)).collect();
        Some(pieces.join(splices::replacement(ws, view, dot, "\n").text.as_str()))
    }

    /// Applies an edit at every selection. Returns false if the view has only one.
    pub(super) fn change(
        &mut self,
        ws: &mut Workspace,
        view: ViewId,
        edit: &Edit,
        clipboard: &str,
        group: GroupId,
    ) -> bool {
        let active = self
            .active(ws)
            .filter(|active| active.view == view)
            .cloned();
        let Some(old) = active else {
            return false;
        };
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
        self.apply(ws, old, Plan { splices, spans }, group);
        true
    }

    /// Returns a view's selections, even if there is only one.
    fn current(&self, ws: &Workspace, view: ViewId) -> Option<Active> {
        let version = ws.text(view)?.1.version();
        let several = self
            .active(ws)
            .filter(|active| active.view == view)
            .cloned();
        several.or_else(|| {
            Some(Active {
                view,
                version,
                spans: Rc::from([ws.aligned_dot(view)]),
            })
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
        let Some(buffer) = ws.state().buffer_of(view) else {
            return;
        };
        let rewrite = Rewrite {
            buffer,
            base: old.version,
            splices: plan.splices,
            dot: Some(Dot { view, at }),
        };
        if let Err(refusal) = ws.node_mut().rewrite(vec![rewrite], group) {
            return ws.error(&refusal);
        }
        let spans: Rc<[Span]> = plan.spans.into();
        // Cursors that have merged into one still update their undo step.
        let is_multiple =
            old.spans.len() > 1 || self.history.back().is_some_and(|last| last.group == group);
        self.remember(UndoStep {
            group,
            view,
            before: old.spans,
            after: spans.clone(),
        });
        self.active = ws
            .text(view)
            .filter(|_| is_multiple)
            .map(|(_, buffer, _)| Active {
                view,
                version: buffer.version(),
                spans,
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
        if !ws.leads_text(view) {
            return ws.error(&"cannot add a selection: this UI does not lead the buffer");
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
