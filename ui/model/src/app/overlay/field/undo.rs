//! The states of a text field, and undo among them. A field is short, so each step is a copy.

use std::ops::Range;

use crate::app::editor::Run;

const STEP_COUNT_MAX: usize = 200;

/// A text, and the ends of its selection as byte offsets.
#[derive(Clone, Debug, Default)]
pub(super) struct FieldState {
    pub(super) text: String,
    pub(super) anchor: usize,
    pub(super) cursor: usize,
}

#[derive(Debug, Default)]
pub(super) struct UndoStack {
    earlier: Vec<FieldState>,
    later: Vec<FieldState>,
    /// The kind of edit that would join the last step.
    run: Option<Run>,
}

impl FieldState {
    /// Returns the state with a range replaced, and the cursor after the new text.
    pub(super) fn replaced(&self, range: Range<usize>, new: &str) -> Self {
        let cursor = range.start + new.len();
        Self {
            text: [&self.text[..range.start], new, &self.text[range.end..]].concat(),
            anchor: cursor,
            cursor,
        }
    }

    /// Converts a byte offset to a position in code points.
    pub(super) fn position_of(&self, offset: usize) -> u64 {
        self.text[..offset].chars().count() as u64
    }

    /// Converts a position in code points to a byte offset.
    pub(super) fn offset_of(&self, position: u64) -> usize {
        let before = self.text.chars().zip(0..position);
        before.map(|(c, _)| c.len_utf8()).sum()
    }
}

impl UndoStack {
    /// Makes `new` the current state. Edits of one run, such as typing, are undone together.
    pub(super) fn change(&mut self, current: &mut FieldState, new: FieldState, run: Option<Run>) {
        let old = std::mem::replace(current, new);
        if old.text == current.text {
            return self.end_run();
        }

        let continues_run = run.is_some() && run == self.run;
        if !continues_run {
            if self.earlier.len() == STEP_COUNT_MAX {
                self.earlier.remove(0);
            }
            self.earlier.push(old);
        }
        self.later.clear();
        self.run = run;
    }

    pub(super) const fn end_run(&mut self) {
        self.run = None;
    }

    pub(super) fn undo(&mut self, current: &mut FieldState) {
        self.end_run();
        if let Some(state) = self.earlier.pop() {
            self.later.push(std::mem::replace(current, state));
        }
    }

    pub(super) fn redo(&mut self, current: &mut FieldState) {
        self.end_run();
        if let Some(state) = self.later.pop() {
            self.earlier.push(std::mem::replace(current, state));
        }
    }
}
