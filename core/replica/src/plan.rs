//! The result of an edit, before it is applied or proposed.

use alloc::vec::Vec;
use core::ops::Range;

use super::selection::Selections;
use crate::text::edit::{Bias, Splice};

/// One atomic change, and the selections after it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Plan {
    /// Sorted and disjoint, in positions of the text before the change. A motion has none.
    pub splices: Vec<Splice>,
    /// In positions of the text after the change.
    pub selections: Selections,
    /// The runs of lines that a line command keeps together, each with the new number of
    /// its first line. Folds within them stay closed.
    pub kept_lines: Vec<(Range<u64>, u64)>,
}

impl Plan {
    /// Returns the plan with these parts.
    #[must_use]
    pub const fn new(splices: Vec<Splice>, selections: Selections) -> Self {
        Self {
            splices,
            selections,
            kept_lines: Vec::new(),
        }
    }

    /// Adds runs of lines that the change keeps together.
    #[must_use]
    pub fn keeping(mut self, lines: impl IntoIterator<Item = (Range<u64>, u64)>) -> Self {
        self.kept_lines.extend(lines);
        self
    }

    /// Returns the plan in which the selections follow their text, and cursors end up after text
    /// that is inserted at them.
    #[must_use]
    pub fn following(splices: Vec<Splice>, before: &Selections) -> Self {
        let selections = before.map(&splices, Bias::Right);
        Self::new(splices, selections)
    }
}

impl From<Selections> for Plan {
    fn from(selections: Selections) -> Self {
        Self::new(Vec::new(), selections)
    }
}
