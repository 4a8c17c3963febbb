//! Selections. A cursor is an empty selection, and one cursor is a list of one.

use alloc::vec::Vec;
use core::ops::Deref;

use ecow::EcoVec;

use crate::text::edit::{Bias, Mapping, Splice};
use crate::text::reader::Reader;
use crate::text::{Span, Text};

/// A span with a direction.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Selection {
    /// The end that stays in place when the selection is extended.
    pub anchor: u64,
    /// The end that moves, where the cursor is drawn.
    pub head: u64,
    /// The column, in cells, that a run of vertical motions aims for.
    pub goal: Option<u64>,
    /// How many of the closing brackets and quotes after the head were inserted automatically and
    /// can be typed over. It is kept here so that it follows queued and proposed input.
    closers: u8,
}

impl Selection {
    /// Returns a selection without a goal column.
    #[must_use]
    pub const fn new(anchor: u64, head: u64) -> Self {
        Self {
            anchor,
            head,
            goal: None,
            closers: 0,
        }
    }

    /// Returns the empty selection at `q`.
    #[must_use]
    pub const fn cursor(q: u64) -> Self {
        Self::new(q, q)
    }

    /// Returns the selection with another goal column.
    #[must_use]
    pub const fn with_goal(self, goal: Option<u64>) -> Self {
        Self { goal, ..self }
    }

    /// Returns how many closing marks after the head can be typed over.
    #[must_use]
    pub const fn closers(self) -> u8 {
        self.closers
    }

    /// Returns the selection with another number of closing marks that can be typed over.
    #[must_use]
    pub const fn with_closers(self, closers: u8) -> Self {
        Self { closers, ..self }
    }

    /// Returns the selection moved to `span`, with the same direction and state.
    #[must_use]
    pub const fn with_span(self, span: Span) -> Self {
        let (anchor, head) = if self.is_backward() {
            (span.q1, span.q0)
        } else {
            (span.q0, span.q1)
        };
        Self {
            anchor,
            head,
            ..self
        }
    }

    /// Returns the selected span.
    #[must_use]
    pub const fn span(self) -> Span {
        if self.is_backward() {
            Span::new(self.head, self.anchor)
        } else {
            Span::new(self.anchor, self.head)
        }
    }

    /// Returns whether it is a cursor.
    #[must_use]
    pub const fn is_empty(self) -> bool {
        self.anchor == self.head
    }

    /// Returns whether the head is before the anchor.
    #[must_use]
    pub const fn is_backward(self) -> bool {
        self.head < self.anchor
    }

    /// Returns the selection after an edit. `bias` places a cursor relative to text inserted at
    /// it. A selection never grows to include text inserted at its ends.
    #[must_use]
    pub fn map(self, mapping: &Mapping<'_>, bias: Bias) -> Self {
        let span = self.span();
        let moved = if span.is_empty() {
            Span::at(mapping.map(span.q0, bias))
        } else {
            let q0 = mapping.map(span.q0, Bias::Right);
            Span::new(q0, mapping.map(span.q1, Bias::Left).max(q0))
        };
        self.with_span(moved)
    }

    /// Returns the union with a selection that does not start earlier, if the two overlap or one
    /// is a cursor that touches the other.
    fn merge(self, next: Self) -> Option<Self> {
        let (first, second) = (self.span(), next.span());
        let has_cursor = self.is_empty() || next.is_empty();
        let larger = if second.len() > first.len() {
            next
        } else {
            self
        };
        let union = Span::new(first.q0, first.q1.max(second.q1));
        (second.q0 < first.q1 || second.q0 == first.q1 && has_cursor)
            .then(|| larger.with_span(union))
    }
}

impl From<Span> for Selection {
    fn from(span: Span) -> Self {
        Self::new(span.q0, span.q1)
    }
}

/// A view's selections: at least one, sorted and disjoint. Clones share the list.
///
/// One of them is the primary, which the window scrolls to and which tools see as the dot.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Selections {
    list: EcoVec<Selection>,
    primary: usize,
}

impl Selections {
    /// Sorts and merges a list, in linear time if it is already sorted. `primary` is an index into
    /// `list`; one past its end means the last. Returns `None` if the list is empty.
    #[must_use]
    pub fn new(list: impl IntoIterator<Item = Selection>, primary: usize) -> Option<Self> {
        Self::from_vec(list.into_iter().collect(), primary)
    }

    fn from_vec(mut list: Vec<Selection>, primary: usize) -> Option<Self> {
        let primary = list.get(primary).or(list.last())?.span();
        list.sort_by_key(|selection| selection.span());
        list.dedup_by(|next, last| last.merge(*next).map(|union| *last = union).is_some());
        let primary = list.partition_point(|selection| selection.span().q0 <= primary.q0) - 1;
        Some(Self {
            list: list.into(),
            primary,
        })
    }

    /// Returns the primary selection.
    #[must_use]
    pub fn primary(&self) -> Selection {
        self.list[self.primary]
    }

    /// Returns the primary selection's place in the list.
    #[must_use]
    pub const fn primary_index(&self) -> usize {
        self.primary
    }

    /// Returns the spans in order.
    pub fn spans(&self) -> impl ExactSizeIterator<Item = Span> + DoubleEndedIterator + '_ {
        self.iter().map(|selection| selection.span())
    }

    /// Returns the selections that overlap or touch `span`, in logarithmic time.
    #[must_use]
    pub fn touching(&self, span: Span) -> &[Selection] {
        let rest = &self[self.partition_point(|selection| selection.span().q1 < span.q0)..];
        &rest[..rest.partition_point(|selection| selection.span().q0 <= span.q1)]
    }

    /// Replaces each selection, in order.
    #[must_use]
    pub fn transform(&self, mut change: impl FnMut(Selection) -> Selection) -> Self {
        if let [only] = self[..] {
            let new = change(only);
            return if new == only {
                self.clone()
            } else {
                new.into()
            };
        }
        Self::new(self.iter().copied().map(change), self.primary).unwrap_or_else(|| self.clone())
    }

    /// Adds a selection, which becomes the primary.
    #[must_use]
    pub fn with(&self, added: Selection) -> Self {
        Self::new(self.iter().copied().chain([added]), self.len()).unwrap_or_else(|| added.into())
    }

    /// Returns the selections after an edit, by the rules of [`Selection::map`].
    #[must_use]
    pub fn map(&self, splices: &[Splice], bias: Bias) -> Self {
        let mapping = Mapping::new(splices);
        self.transform(|selection| selection.map(&mapping, bias))
    }

    /// Moves every end into the text and out of a BOM or CRLF, where a tool may have put it.
    #[must_use]
    pub fn aligned(&self, text: &Text) -> Self {
        let is_inside = |span: Span| span.q0 > 0 && span.q1 <= text.len();
        if text.crlf_count() == 0 && self.spans().all(is_inside) {
            return self.clone();
        }

        let reader = Reader::new(text);
        self.transform(|selection| {
            let span = reader.align_span(selection.span().clamped(text.len()));
            selection.with_span(span)
        })
    }
}

impl Deref for Selections {
    type Target = [Selection];

    fn deref(&self) -> &[Selection] {
        &self.list
    }
}

impl From<Selection> for Selections {
    fn from(selection: Selection) -> Self {
        Self {
            list: [selection].into(),
            primary: 0,
        }
    }
}

impl From<Span> for Selections {
    fn from(span: Span) -> Self {
        Selection::from(span).into()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn overlapping_selections_merge_and_keep_the_primary() {
        type Ends = &'static [(u64, u64)];
        let cases: [(Ends, usize, Ends, usize); 6] = [
            (&[(5, 5), (1, 1), (5, 5)], 0, &[(1, 1), (5, 5)], 1),
            (&[(0, 2), (2, 4)], 0, &[(0, 2), (2, 4)], 0),
            (&[(0, 2), (2, 4)], 1, &[(0, 2), (2, 4)], 1),
            (&[(2, 2), (4, 2), (4, 4)], 2, &[(4, 2)], 0),
            (&[(3, 0), (2, 4), (9, 9)], 1, &[(4, 0), (9, 9)], 0),
            (&[(0, 9), (2, 3), (11, 10)], 7, &[(0, 9), (11, 10)], 1),
        ];
        for (given, primary, expected, expected_primary) in cases {
            let list = given.iter().map(|ends| Selection::new(ends.0, ends.1));
            let merged = Selections::new(list, primary).unwrap();
            let ends: Vec<_> = merged.iter().map(|at| (at.anchor, at.head)).collect();
            assert_eq!((&*ends, merged.primary), (expected, expected_primary));
        }
        assert_eq!(Selections::new([], 0), None);
    }
}
