//! Maps many spans through one edit, each in logarithmic time.

use alloc::vec::Vec;

use crate::text::Span;
use crate::text::edit::Splice;

/// The range of one splice before and after the edit.
#[derive(Debug)]
struct Step {
    old: Span,
    new: Span,
}

/// An edit, as decorations follow it.
#[derive(Debug)]
pub struct Mapping(Vec<Step>);

impl Mapping {
    /// Indexes an edit, in linear time.
    #[must_use]
    pub fn new(splices: &[Splice]) -> Self {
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

    /// Returns where a position goes. It moves past text that is inserted at it or replaces it.
    #[inline]
    #[must_use]
    pub fn position(&self, q: u64) -> u64 {
        self.after(self.0.partition_point(|step| step.old.q0 <= q), q)
    }

    /// Like [`Self::position`], but stays before a splice that starts at it.
    pub(super) fn before(&self, q: u64) -> u64 {
        self.after(self.0.partition_point(|step| step.old.q0 < q), q)
    }

    /// Returns whether one splice deletes the text on both sides of a position.
    pub(super) fn is_deleted(&self, q: u64) -> bool {
        let next = self.0.get(self.0.partition_point(|step| step.old.q1 <= q));
        next.is_some_and(|step| step.old.q0 < q)
    }

    /// Returns whether a splice deletes any of a span or inserts inside it.
    pub(super) fn changes(&self, at: Span) -> bool {
        let next = self
            .0
            .get(self.0.partition_point(|step| step.old.q1 <= at.q0));
        next.is_some_and(|step| step.old.q0 < at.q1)
    }

    /// Joins the splices that touch each other.
    pub(super) fn joined(mut self) -> Self {
        self.0.dedup_by(|next, step| {
            let touches = step.old.q1 == next.old.q0;
            if touches {
                step.old.q1 = next.old.q1;
                step.new.q1 = next.new.q1;
            }
            touches
        });
        self
    }

    /// Returns the range of the splice that touches a position, before and after the edit.
    pub(super) fn splice_at(&self, q: u64) -> Option<(Span, Span)> {
        let step = self.0.get(self.0.partition_point(|step| step.old.q1 < q))?;
        (step.old.q0 <= q).then_some((step.old, step.new))
    }

    /// Returns a position after the first `count` splices.
    #[inline]
    fn after(&self, count: usize, q: u64) -> u64 {
        self.0[..count].last().map_or(q, |step| {
            step.new.q1.saturating_add(q.saturating_sub(step.old.q1))
        })
    }
}
