//! The selections before and after each undo step, for Undo and Redo to restore.

use std::collections::VecDeque;

use apex_core::editing::Selections;
use apex_core::ids::{GroupId, ViewId};

const STEP_COUNT_MAX: usize = 1000;
/// Older steps are forgotten when all together hold more selections than this.
const SELECTION_COUNT_MAX: usize = 1 << 20;

#[derive(Debug, Default)]
pub(super) struct History {
    steps: VecDeque<Step>,
}

#[derive(Debug)]
pub(super) struct Step {
    pub(super) group: GroupId,
    pub(super) view: ViewId,
    pub(super) before: Selections,
    pub(super) after: Selections,
}

impl History {
    /// Records an edit, which may continue the last step.
    pub(super) fn record(&mut self, step: Step) {
        let is_continued = |last: &&mut Step| (last.group, last.view) == (step.group, step.view);
        if let Some(last) = self.steps.front_mut().filter(is_continued) {
            last.after = step.after;
            return;
        }
        self.steps.push_front(step);
        let mut count = 0;
        let fitting = self.steps.iter().take(STEP_COUNT_MAX).take_while(|step| {
            count += step.before.len() + step.after.len();
            count <= SELECTION_COUNT_MAX
        });
        self.steps.truncate(fitting.count().max(1));
    }

    /// Like [`Self::record`], but also replaces the selections from before a continued step.
    pub(super) fn replace(&mut self, step: Step) {
        self.steps
            .pop_front_if(|last| (last.group, last.view) == (step.group, step.view));
        self.record(step);
    }

    /// Returns whether the last step belongs to this group.
    pub(super) fn is_open(&self, group: GroupId) -> bool {
        self.steps.front().is_some_and(|last| last.group == group)
    }

    /// Returns the selections to show after a group is undone or redone.
    pub(super) fn restored(&self, group: GroupId, is_undo: bool) -> Option<(ViewId, Selections)> {
        let mut steps = self.steps.iter().filter(|step| step.group == group);
        let step = if is_undo {
            steps.next_back()
        } else {
            steps.next()
        }?;
        let selections = if is_undo { &step.before } else { &step.after };
        Some((step.view, selections.clone()))
    }
}
