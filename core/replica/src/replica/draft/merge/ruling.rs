//! What a merge has decided, before it changes anything.

use alloc::vec::Vec;

use crate::text::Span;
use crate::text::edit::Splice;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Verdict {
    Keep,
    /// The new text already is as the hunk wants it.
    Needless,
    /// It deletes text that is already deleted, together with more.
    Covered,
    Conflict,
}

pub(super) struct Ruling {
    /// One for each of our hunks.
    pub(super) verdicts: Vec<Verdict>,
    /// The spans of the base that are shown as conflicts. Those that share a line are shown as one.
    pub(super) disputed: Vec<Span>,
    /// The edit of the base that gives our side of those conflicts.
    pub(super) preferred: Vec<Splice>,
    /// The places where both sides insert, in order, each with whether our text comes first.
    pub(super) precedence: Vec<(Span, bool)>,
}

impl Ruling {
    /// Lets the verdict on each hunk stand.
    pub(super) fn by_hunk(ours: &[Splice], verdicts: Vec<Verdict>) -> Self {
        let judged = ours.iter().zip(&verdicts);
        let refused = judged.filter(|(_, verdict)| **verdict == Verdict::Conflict);
        Self {
            disputed: refused.map(|(hunk, _)| hunk.at).collect(),
            preferred: ours.to_vec(),
            precedence: Vec::new(),
            verdicts,
        }
    }

    pub(super) fn comes_first(&self, at: Span) -> Option<bool> {
        let index = self.precedence.binary_search_by_key(&at, |(at, _)| *at);
        Some(self.precedence[index.ok()?].1)
    }
}
