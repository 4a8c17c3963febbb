//! Several selections of one text, as `Edit ,x/name/` leaves them: what is typed, erased, cut and
//! pasted there is so in each of them, as one step of undo.

use std::collections::VecDeque;
use std::rc::Rc;

use apex_core::edit::Splice;
use apex_core::entry::Dot;
use apex_core::ids::{GroupId, Version, ViewId};
use apex_core::node::rewriting::Rewrite;
use apex_core::text::Span;

use super::App;
use super::motion::Reveal;
use crate::input::Erase;

/// Selections of a text, in order and disjoint.
#[derive(Clone, Debug)]
pub(super) struct Selections {
    view: ViewId,
    /// Of which version they are: what others change ends them.
    version: Version,
    /// The last of them, which is the view's own. Another one there ends them.
    dot: Span,
    spans: Rc<[Span]>,
    /// The step of undo that typing goes on with.
    group: Option<GroupId>,
}

/// Steps of undo whose selections are known.
const STEP_COUNT_MAX: usize = 100;

/// A step of undo that changed a text in several places.
#[derive(Clone, Debug)]
struct Step {
    group: GroupId,
    view: ViewId,
    /// What was selected before it and after it.
    before: Rc<[Span]>,
    after: Rc<[Span]>,
}

/// The latest steps of undo that changed a text in several places.
#[derive(Clone, Debug, Default)]
pub(super) struct Steps(VecDeque<Step>);

impl Steps {
    fn push(&mut self, step: Step) {
        match self.0.back_mut().filter(|last| last.group == step.group) {
            Some(last) => last.after = step.after,
            None => self.0.push_back(step),
        }
        if self.0.len() > STEP_COUNT_MAX {
            self.0.pop_front();
        }
    }
}

impl App {
    /// Selects again what was selected before a step that was undone, or after one that was redone.
    pub(super) fn select_step(&mut self, group: GroupId, is_undo: bool) {
        let Some(step) = self.steps.0.iter().find(|step| step.group == group) else {
            return;
        };
        let spans = if is_undo { &step.before } else { &step.after };
        let (view, spans) = (step.view, spans.to_vec());
        if let Some((_, buffer, _)) = self.text(view) {
            self.select_each(view, buffer.version(), spans);
        }
    }

    /// Selects spans of a version of a view's text, unless there is only one or the text has
    /// changed since.
    pub(super) fn select_each(&mut self, view: ViewId, version: Version, mut spans: Vec<Span>) {
        spans.sort_unstable();
        spans.dedup();
        let is_apart = spans.is_sorted_by(|a, b| a.q1 <= b.q0);
        let now = self.text(view).map(|(_, buffer, _)| buffer.version());
        let (Some(dot), true) = (spans.last().copied(), spans.len() > 1 && is_apart) else {
            return;
        };
        if now != Some(version) || !self.leads_text(view) {
            return;
        }
        self.set_dot(view, dot);
        self.selections = Some(Selections {
            view,
            version,
            dot,
            spans: spans.into(),
            group: None,
        });
    }

    /// Returns the selections of a view's text, if there are several.
    pub(super) fn selections(&self) -> Option<&Selections> {
        let selections = self.selections.as_ref()?;
        let (_, buffer, shown) = self.text(selections.view)?;
        let is_same = buffer.version() == selections.version && shown.dot == selections.dot;
        is_same.then_some(selections)
    }

    /// Returns the selections of a view's text, if there are several.
    fn selections_of(&self, view: ViewId) -> Option<Selections> {
        let selections = self.selections().filter(|all| all.view == view);
        selections.cloned()
    }

    /// Ends several selections; returns whether there were.
    pub(super) fn leave_each(&mut self) -> bool {
        let is_several = self.selections().is_some();
        self.selections = None;
        is_several
    }

    /// Types a text in the place of each of several selections, and selects it there if
    /// `is_selecting`. Returns whether there were several.
    pub(super) fn type_each(&mut self, view: ViewId, text: &str, is_selecting: bool) -> bool {
        let Some(selections) = self.selections_of(view) else {
            return false;
        };
        let splices = selections
            .spans
            .iter()
            .map(|at| self.replacement(view, *at, text));
        let splices = splices.collect();
        self.change_each(&selections, splices, is_selecting);
        // A step of undo ends with the line.
        if let Some(selections) = self.selections.as_mut().filter(|_| text.contains('\n')) {
            selections.group = None;
        }
        true
    }

    /// Erases each of several selections, or what the key says before each cursor. Returns whether
    /// there were several.
    pub(super) fn erase_each(&mut self, view: ViewId, what: Erase) -> bool {
        let Some(selections) = self.selections_of(view) else {
            return false;
        };
        let mut splices: Vec<Splice> = Vec::with_capacity(selections.spans.len());
        let mut end = 0;
        for span in &*selections.spans {
            let at = if span.is_empty() {
                self.erased(view, span.q0, what)
            } else {
                *span
            };
            // What two of them erase goes once.
            let at = Span::new(at.q0.max(end), at.q1.max(end));
            end = at.q1;
            splices.push(Splice::new(at, ""));
        }
        self.change_each(&selections, splices, false);
        true
    }

    /// Returns the text of several selections, one a line.
    pub(super) fn text_of_each(&self, view: ViewId) -> Option<String> {
        let selections = self.selections_of(view)?;
        let (_, buffer, _) = self.text(view)?;
        let texts = selections.spans.iter().map(|at| buffer.text().slice(*at));
        let newline = self.replacement(view, selections.dot, "\n").text;
        Some(texts.collect::<Vec<_>>().join(newline.as_str()))
    }

    fn change_each(&mut self, old: &Selections, splices: Vec<Splice>, is_selecting: bool) {
        let Selections { view, version, .. } = *old;
        let Some((buffer, ..)) = self.text(view) else {
            return;
        };
        let group = old.group.unwrap_or_else(|| self.node_mut().new_group());
        let mut spans = behind(&splices, is_selecting);
        spans.dedup();
        let dot = spans.last().copied().unwrap_or_default();
        let rewrite = Rewrite {
            buffer,
            base: version,
            splices,
            dot: Some(Dot { view, at: dot }),
        };
        self.typing = None;
        self.anchor = None;
        if let Err(refusal) = self.node_mut().rewrite(vec![rewrite], group) {
            return self.complain(&refusal);
        }
        let spans: Rc<[Span]> = spans.into();
        self.steps.push(Step {
            group,
            view,
            before: old.spans.clone(),
            after: spans.clone(),
        });
        let version = self.text(view).map(|(_, buffer, _)| buffer.version());
        self.selections = version.map(|version| Selections {
            view,
            version,
            dot,
            spans,
            group: Some(group),
        });
        self.reveal(view, dot.q1, Reveal::Near);
    }
}

impl Selections {
    /// Returns where they are, and in which view.
    pub(super) fn shown(&self) -> (ViewId, &[Span]) {
        (self.view, &self.spans)
    }
}

/// Returns where the texts of splices stand in the new text, or the places behind them.
fn behind(splices: &[Splice], is_selecting: bool) -> Vec<Span> {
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
