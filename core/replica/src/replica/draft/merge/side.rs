//! One side of a late merge, as the lines of the base that it changes.
//!
//! Its splices say where the author typed, and a diff says what git would see. Among repeated lines
//! the two can differ, and then a change covers both places.

use alloc::vec::Vec;
use core::ops::Range;

use crate::sort::Sort;
use crate::text::diff::three_way::Variant;
use crate::text::diff::{ChangedLines, changed_lines};
use crate::text::edit::{Mapping, Splice};
use crate::text::{Span, Text};

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Owner {
    /// Has the index of our hunk.
    Ours(usize),
    Theirs,
}

/// A splice that changes something.
pub(super) struct Alteration<'a> {
    pub(super) owner: Owner,
    pub(super) splice: &'a Splice,
    pub(super) removed: &'a str,
    /// The text of its side.
    pub(super) edited: &'a Text,
    /// The place of its text in `edited`.
    pub(super) new: Span,
    /// The bytes of the lines of the base that it alters. It is empty if it only adds lines.
    pub(super) lines: Range<usize>,
}

/// The base, as a rope for positions and as a string for the diff.
#[derive(Clone, Copy)]
pub(super) struct Base<'a> {
    pub(super) rope: &'a Text,
    pub(super) string: &'a str,
}

/// Lines of the base, with the bytes by which they grow according to the splices and the diff.
struct Stretch {
    lines: Range<usize>,
    spliced_growth: isize,
    compared_growth: isize,
}

impl<'a> Base<'a> {
    /// Describes the splices that lead to `edited`.
    pub(super) fn alterations(
        self,
        splices: &'a [Splice],
        edited: &'a Text,
        owner: fn(usize) -> Owner,
    ) -> Vec<Alteration<'a>> {
        let mapping = Mapping::new(splices);
        let mut alterations = Vec::new();
        for (index, splice) in splices.iter().enumerate() {
            let removed = &self.string[self.bytes(splice.at)];
            if removed != splice.text.as_str() {
                alterations.push(Alteration {
                    owner: owner(index),
                    splice,
                    removed,
                    edited,
                    new: mapping.inserted(index),
                    lines: self.altered_lines(splice),
                });
            }
        }
        alterations
    }

    /// Returns the version that some alterations have made. Each lies within one of its changes.
    pub(super) fn variant(self, alterations: &[Alteration<'_>], text: &'a str) -> Variant<'a> {
        let growth = |old: usize, new: usize| new.cast_signed() - old.cast_signed();
        let spliced = alterations.iter().map(|alteration| Stretch {
            lines: alteration.lines.clone(),
            spliced_growth: growth(alteration.removed.len(), alteration.splice.text.len()),
            compared_growth: 0,
        });
        let mut stretches = Vec::from_iter(spliced);
        for ChangedLines { old, new } in Variant::new(self.string, text).changes {
            stretches.push(Stretch {
                spliced_growth: 0,
                compared_growth: growth(old.len(), new.len()),
                lines: old,
            });
        }
        stretches.order_by_key(|stretch| stretch.lines.start);
        stretches.dedup_by(|next, last| last.absorb(next));

        let mut shift = 0;
        let mut changes = Vec::new();
        for stretch in stretches {
            let start = stretch.lines.start.saturating_add_signed(shift);
            shift += stretch.compared_growth;
            changes.push(ChangedLines {
                new: start..stretch.lines.end.saturating_add_signed(shift),
                old: stretch.lines,
            });
        }
        Variant {
            base: self.string,
            text,
            changes,
        }
    }

    fn altered_lines(self, splice: &Splice) -> Range<usize> {
        let first = self.rope.line_of(splice.at.q0);
        let last = self.rope.line_of(splice.at.q1);
        let span = Span::new(self.rope.line_start(first), self.rope.line_start(last + 1));
        let lines = self.bytes(span);
        if first == last && !splice.text.contains('\n') {
            return lines;
        }

        // A new line can be typed at either end of a neighbour, which stays as it is.
        let at = self.bytes(splice.at);
        let before = &self.string[lines.start..at.start];
        let after = &self.string[at.end..lines.end];
        let new = [before, &splice.text, after].concat();
        let changes = changed_lines(&self.string[lines.clone()], &new);
        match changes.first().zip(changes.last()) {
            Some((first, last)) => lines.start + first.old.start..lines.start + last.old.end,
            None => lines,
        }
    }

    fn bytes(self, at: Span) -> Range<usize> {
        self.rope.byte_of(at.q0)..self.rope.byte_of(at.q1)
    }
}

impl Stretch {
    /// Joins the next stretch, unless the splices and the diff agree on a line between the two.
    fn absorb(&mut self, next: &Self) -> bool {
        if self.lines.end < next.lines.start && self.spliced_growth == self.compared_growth {
            return false;
        }
        self.lines.end = self.lines.end.max(next.lines.end);
        self.spliced_growth += next.spliced_growth;
        self.compared_growth += next.compared_growth;
        true
    }
}
