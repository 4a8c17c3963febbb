//! The selections before and after each undo step, for Undo and Redo to restore.

use std::collections::{BTreeMap, VecDeque};

use apex_replica::ids::{GroupId, ViewId};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::buffer::history::Standing;
use apex_replica::model::state::State;
use apex_replica::selection::Selections;
use apex_replica::text::edit::Bias;
use apex_replica::text::{Text, diff};

const STEP_COUNT_MAX: usize = 1000;
/// Older steps are forgotten when all together hold more selections than this.
const SELECTION_COUNT_MAX: usize = 1 << 20;
/// The longest text that a step keeps across a snapshot, after which it is a second copy.
const COPY_LEN_MAX: u64 = 1 << 20;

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
    /// The texts that those selections are in, if others may edit around the step.
    pub(super) texts: Option<[Text; 2]>,
}

impl History {
    /// Records an edit, which may continue the last step.
    pub(super) fn record(&mut self, step: Step) {
        let is_continued = |last: &&mut Step| (last.group, last.view) == (step.group, step.view);
        if let Some(last) = self.steps.front_mut().filter(is_continued) {
            last.after = step.after;
            let texts = last.texts.take().zip(step.texts);
            last.texts = texts.map(|([before, _], [_, after])| [before, after]);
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

    /// Frees the texts of closed windows, and after a snapshot also all large ones.
    pub(super) fn release_texts(&mut self, state: &State, is_snapshot: bool) {
        for step in &mut self.steps {
            step.texts.take_if(|texts| {
                state.buffer_of(step.view).is_none()
                    || is_snapshot && texts.iter().any(|it| it.len_bytes() > COPY_LEN_MAX)
            });
        }
    }

    /// Frees the texts of a view's oldest steps, as far as its buffer can no longer undo them.
    pub(super) fn release_forgotten(&mut self, view: ViewId, buffer: &Buffer) {
        let steps = self.steps.iter_mut().rev();
        for step in steps.filter(|it| it.view == view && it.texts.is_some()) {
            match buffer.undo_standing(step.group) {
                Standing::Forgotten => step.texts = None,
                Standing::Next | Standing::Changed => break,
                Standing::Apart => {}
            }
        }
    }

    /// Returns a view's selections for the text that Undo or Redo has left, if its step has texts.
    pub(super) fn carried(
        &self,
        group: GroupId,
        view: ViewId,
        is_undo: bool,
        text: &Text,
    ) -> Option<Selections> {
        let is_part = |step: &&Step| (step.group, step.view) == (group, view);
        let (selections, old) = if is_undo {
            let first = self.steps.iter().rfind(is_part)?;
            (&first.before, &first.texts.as_ref()?[0])
        } else {
            let last = self.steps.iter().find(is_part)?;
            (&last.after, &last.texts.as_ref()?[1])
        };
        Some(selections.map(&diff::splices(old, text), Bias::Left))
    }

    /// Like [`Self::record`], but also replaces the selections from before a continued step.
    pub(super) fn replace(&mut self, step: Step) {
        self.steps
            .pop_front_if(|last| (last.group, last.view) == (step.group, step.view));
        self.record(step);
    }

    /// Returns whether the last step is of this group and view, and has left these selections.
    pub(super) fn ends_with(&self, group: GroupId, view: ViewId, after: &Selections) -> bool {
        let last = self.steps.front();
        last.is_some_and(|step| (step.group, step.view, &step.after) == (group, view, after))
    }

    /// Returns whether a step belongs to this group.
    pub(super) fn has(&self, group: GroupId) -> bool {
        self.steps.iter().any(|step| step.group == group)
    }

    /// Returns the selections to show after a group is undone or redone.
    pub(super) fn restored(&self, group: GroupId, is_undo: bool) -> BTreeMap<ViewId, Selections> {
        let steps = self.steps.iter().filter(|step| step.group == group);
        let mut restored = BTreeMap::new();
        // The newest step comes first, and the last entry for a view counts.
        if is_undo {
            restored.extend(steps.map(|it| (it.view, it.before.clone())));
        } else {
            restored.extend(steps.rev().map(|it| (it.view, it.after.clone())));
        }
        restored
    }
}
