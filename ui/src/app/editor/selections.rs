//! Multiple selections, as left by `Edit ,x/name/`. An edit applies to all of them as one undo
//! step.

use std::collections::VecDeque;
use std::rc::Rc;

use apex_core::edit::Splice;
use apex_core::entry::Dot;
use apex_core::ids::{GroupId, Version, ViewId};
use apex_core::node::rewriting::Rewrite;
use apex_core::text::Span;

use super::splices;
use crate::app::intent::Edit;
use crate::app::scroll::{Reveal, reveal};
use crate::app::workspace::Workspace;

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
    group: Option<GroupId>,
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
                group: None,
            });
        }
    }

    pub(super) fn restore(&mut self, ws: &mut Workspace, group: GroupId, is_undo: bool) {
        if let Some(step) = self.history.iter().find(|step| step.group == group)
            && let Some((_, buffer, _)) = ws.text(step.view)
        {
            let spans = if is_undo { &step.before } else { &step.after };
            self.select(ws, step.view, buffer.version(), spans.to_vec());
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
    ) -> bool {
        let active = self
            .active(ws)
            .filter(|active| active.view == view)
            .cloned();
        let Some((old, buffer)) = active.zip(ws.state().buffer_of(view)) else {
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
        let ends_line = splices
            .iter()
            .any(|splice| splice.text.as_str().contains('\n'));
        let group = old.group.unwrap_or_else(|| ws.node_mut().new_group());
        let mut spans = spans_after(&splices, *edit == Edit::Paste);
        spans.dedup();
        let at = spans.last().copied().unwrap_or_default();
        let rewrite = Rewrite {
            buffer,
            base: old.version,
            splices,
            dot: Some(Dot { view, at }),
        };
        if let Err(refusal) = ws.node_mut().rewrite(vec![rewrite], group) {
            ws.error(&refusal);
            return true;
        }
        let spans: Rc<[Span]> = spans.into();
        self.remember(UndoStep {
            group,
            view,
            before: old.spans,
            after: spans.clone(),
        });
        self.active = ws.text(view).map(|(_, buffer, _)| Active {
            view,
            version: buffer.version(),
            spans,
            group: (!ends_line).then_some(group),
        });
        reveal(ws, view, at.q1, Reveal::Near);
        true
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
