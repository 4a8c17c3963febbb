//! Maps many spans through one edit, each in logarithmic time.

use alloc::vec::Vec;

use crate::text::Span;
use crate::text::edit::Splice;

/// The range of one splice before and after the edit.
struct Step {
    old: Span,
    new: Span,
}

pub(super) struct Mapping(Vec<Step>);

impl Mapping {
    pub(super) fn new(splices: &[Splice]) -> Self {
        let (mut old_end, mut new_end) = (0, 0);
        let steps = splices.iter().map(|splice| {
            let start = new_end + (splice.at.q0 - old_end);
            (old_end, new_end) = (splice.at.q1, start + splice.count());
            Step {
                old: splice.at,
                new: Span::new(start, new_end),
            }
        });
        Self(steps.collect())
    }

    /// Text inserted at the end of a span joins it, so a word keeps its colour while it is typed.
    /// A span whose text is all replaced becomes empty.
    pub(super) fn span(&self, at: Span) -> Span {
        Span::new(self.position(at.q0), self.position(at.q1))
    }

    fn position(&self, q: u64) -> u64 {
        let before = &self.0[..self.0.partition_point(|step| step.old.q0 <= q)];
        before.last().map_or(q, |step| {
            step.new.q1.saturating_add(q.saturating_sub(step.old.q1))
        })
    }
}
