//! Undo steps for commands that changed nothing, such as `<<` on a line without indentation.
//!
//! A buffer's history has no such steps. Without them, the `u` that is meant for that command would
//! undo the one before it.

use apex_replica::ids::{BufferId, GroupId, ViewId};

use crate::app::workspace::Workspace;
use crate::input::vim::command::Way;

const STEP_COUNT_MAX: usize = 100;

#[derive(Debug, Default)]
pub(super) struct EmptySteps {
    done: Vec<Step>,
    undone: Vec<Step>,
}

/// The place of a step in a buffer's history.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Step {
    buffer: BufferId,
    after: Option<GroupId>,
    /// The group that Redo would bring back next, once this step has been undone.
    before: Option<GroupId>,
}

impl Step {
    fn now(ws: &Workspace, view: ViewId) -> Option<Self> {
        let (buffer, shown, _) = ws.text(view)?;
        Some(Self {
            buffer,
            after: shown.undo_group(),
            before: shown.redo_group(),
        })
    }
}

impl EmptySteps {
    pub(super) fn record(&mut self, ws: &Workspace, view: ViewId) {
        self.undone.clear();
        self.done.extend(Step::now(ws, view));
        self.done
            .drain(..self.done.len().saturating_sub(STEP_COUNT_MAX));
    }

    /// Undoes or redoes such a step if one is next. Returns whether it did.
    pub(super) fn step(&mut self, ws: &Workspace, view: ViewId, way: Way) -> bool {
        let Some(now) = Step::now(ws, view) else {
            return false;
        };
        let (from, to) = match way {
            Way::Back => (&mut self.done, &mut self.undone),
            Way::Forward => (&mut self.undone, &mut self.done),
        };
        let is_next = |it: &Step| {
            *it == now || way == Way::Back && (it.buffer, it.after) == (now.buffer, now.after)
        };
        let found = from
            .iter()
            .rposition(is_next)
            .map(|index| from.remove(index));
        to.extend(found.map(|_| now));
        found.is_some()
    }
}
