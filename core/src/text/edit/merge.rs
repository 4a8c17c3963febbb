//! Separates the splices of a late edit that can still be applied from those that conflict.

use alloc::vec::Vec;

use super::{Shift, Splice, is_before, overlaps};
use crate::text::Span;

/// The parts of an edit. All splices keep the positions of the text that it was made for.
#[derive(Debug, Default)]
pub(crate) struct Merge {
    pub(crate) clean: Vec<Splice>,
    pub(crate) conflicts: Vec<Splice>,
}

/// A splice on its way through the other edits.
struct Carried {
    splice: Splice,
    at: Span,
    has_conflict: bool,
}

impl Merge {
    /// Divides an edit by the rules of [`super::carry`]. `others` is a series of edits that starts
    /// at the same text.
    pub(crate) fn new(splices: Vec<Splice>, others: &[&[Splice]]) -> Self {
        let start = |splice: Splice| Carried {
            at: splice.at,
            splice,
            has_conflict: false,
        };
        let mut all: Vec<_> = splices.into_iter().map(start).collect();
        for other in others {
            carry_each(&mut all, other);
        }
        let mut merge = Self::default();
        for carried in all {
            if carried.has_conflict {
                merge.conflicts.push(carried.splice);
            } else {
                merge.clean.push(carried.splice);
            }
        }
        merge
    }

    /// Returns whether some splices conflict, and others do not.
    pub(crate) const fn is_partial(&self) -> bool {
        !self.clean.is_empty() && !self.conflicts.is_empty()
    }
}

fn carry_each(all: &mut [Carried], other: &[Splice]) {
    let mut moved = Shift::default();
    let mut rest = other.iter().peekable();
    for carried in all.iter_mut().filter(|it| !it.has_conflict) {
        let at = carried.at;
        while let Some(passed) = rest.next_if(|it| is_before(it.at, at)) {
            moved.pass(passed.at.len(), passed.count());
        }
        carried.has_conflict = rest.peek().is_some_and(|it| overlaps(it.at, at));
        carried.at = Span::new(moved.forward(at.q0), moved.forward(at.q1));
    }
}
