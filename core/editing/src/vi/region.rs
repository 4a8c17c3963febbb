//! The part of a text that an operator acts on, or that Visual mode selects.

use alloc::vec;
use alloc::vec::Vec;
use core::ops::RangeInclusive;

use apex_replica::selection::Selection;
use apex_replica::text::Span;

use super::lines;
use crate::cells::{self, Ruler};
use crate::clip::Shape;
use crate::context::Context;

/// The goal column of a cursor that keeps to the ends of lines.
pub const END_OF_LINE: u64 = u64::MAX;

/// How much of the text between two positions an operator takes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reach {
    /// Everything before the later position.
    Exclusive,
    /// The character at the later position too.
    Inclusive,
    /// The whole lines of both.
    Lines,
}

/// Characters, lines or a block.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Region {
    pub(super) shape: Shape,
    /// Its characters. In any shape, an operator normally leaves the cursor at the start.
    pub(super) span: Span,
    pub(super) first: u64,
    pub(super) last: u64,
    /// A block's first column, and the one after its last or [`END_OF_LINE`].
    pub(super) columns: (u64, u64),
}

/// The part of one line that is in a block.
#[derive(Clone, Copy, Debug)]
pub(super) struct Slice {
    /// The characters that have any cell in the block.
    pub(super) span: Span,
    /// The columns at which `span` starts and ends. A short line has both left of the block.
    pub(super) columns: (u64, u64),
}

impl Region {
    /// Returns the region between the ends of a motion or a text object.
    ///
    /// An exclusive one that ends at the start of a line stops on the line before, and then takes
    /// whole lines if it starts within the indentation.
    #[must_use]
    pub fn between(cx: &Context<'_>, ends: Selection, reach: Reach) -> Self {
        let (text, mut region) = (&cx.text, Self::new(cx, ends.span(), Shape::Characters));
        let Span { q0, q1 } = region.span;
        match reach {
            Reach::Lines => region.shape = Shape::Lines,
            Reach::Inclusive => region.span.q1 = lines::after_character(cx, q1),
            Reach::Exclusive if region.first < region.last && lines::around(text, q1).q0 == q1 => {
                region.last -= 1;
                region.span.q1 = lines::content(text, region.last).q1;
                if q0 <= lines::indent_end(text, region.first) {
                    region.shape = Shape::Lines;
                }
            }
            Reach::Exclusive => {}
        }
        region
    }

    /// Returns the region that Visual mode selects, given the characters at its ends.
    #[must_use]
    pub fn selected(cx: &Context<'_>, ends: Selection, shape: Shape) -> Self {
        let (text, mut region) = (&cx.text, Self::new(cx, ends.span(), shape));
        match shape {
            Shape::Characters if region.last < lines::last(text) => {
                region.span.q1 = cells::next(cx, region.span.q1);
            }
            Shape::Characters => region.span.q1 = lines::after_character(cx, region.span.q1),
            Shape::Lines => region.span.q0 = lines::around(text, ends.anchor).q0.min(ends.head),
            Shape::Block => {
                let [a, b] = [ends.anchor, ends.head].map(|q| {
                    let (left, next) = (lines::column(cx, q), lines::after_character(cx, q));
                    (left, lines::column(cx, next).max(left + 1))
                });
                let to_end = ends.goal.filter(|goal| *goal == END_OF_LINE);
                region.columns = (a.0.min(b.0), to_end.unwrap_or(a.1.max(b.1)));
                region.span.q0 = lines::at_column(cx, region.first, region.columns.0);
            }
        }
        region
    }

    /// Returns whole lines, starting at the first one's text.
    #[must_use]
    pub fn of_lines(cx: &Context<'_>, lines: RangeInclusive<u64>) -> Self {
        let start = lines::first_non_blank(cx, *lines.start());
        let end = lines::content(&cx.text, *lines.end()).q1;
        Self::new(cx, Span::new(start, end), Shape::Lines)
    }

    /// Returns a block that starts in a column. Its width may be [`END_OF_LINE`].
    #[must_use]
    pub fn block(cx: &Context<'_>, lines: RangeInclusive<u64>, left: u64, width: u64) -> Self {
        let mut region = Self::of_lines(cx, lines);
        region.span.q0 = lines::at_column(cx, region.first, left);
        (region.shape, region.columns) = (Shape::Block, (left, left.saturating_add(width.max(1))));
        region
    }

    /// Returns exactly these characters.
    #[must_use]
    pub fn of_characters(cx: &Context<'_>, span: Span) -> Self {
        Self::new(cx, span, Shape::Characters)
    }

    fn new(cx: &Context<'_>, span: Span, shape: Shape) -> Self {
        Self {
            shape,
            span,
            first: lines::number(&cx.text, span.q0),
            last: lines::number(&cx.text, span.q1),
            columns: (0, 0),
        }
    }

    /// Returns whole lines instead of characters that span lines and leave only blanks around them.
    /// Deleting by a motion does that.
    #[must_use]
    pub fn without_blank_remainder(mut self, cx: &Context<'_>) -> Self {
        let text = &cx.text;
        if self.shape == Shape::Characters
            && self.first < self.last
            && self.span.q0 <= lines::indent_end(text, self.first)
            && cells::skip_blanks(text, self.span.q1) == lines::content(text, self.last).q1
        {
            self.shape = Shape::Lines;
        }
        self
    }

    /// Returns the region with more lines, if it is made of lines.
    #[must_use]
    pub fn down_to(mut self, last: u64) -> Self {
        if self.shape == Shape::Lines {
            self.last = self.last.max(last);
        }
        self
    }

    /// Returns the shape.
    #[must_use]
    pub const fn shape(&self) -> Shape {
        self.shape
    }

    /// Returns the position at which it starts, which for lines may be anywhere in the first.
    #[must_use]
    pub const fn start(&self) -> u64 {
        self.span.q0
    }

    /// Returns the numbers of its lines.
    #[must_use]
    pub const fn lines(&self) -> RangeInclusive<u64> {
        self.first..=self.last
    }

    /// Returns the width of a block, or [`END_OF_LINE`].
    #[must_use]
    pub const fn width(&self) -> u64 {
        match self.columns {
            (_, END_OF_LINE) => END_OF_LINE,
            (left, right) => right - left,
        }
    }

    /// Returns whether it is characters, but none.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.shape == Shape::Characters && self.span.is_empty()
    }

    /// Returns its text in order. A block has a span for each line.
    #[must_use]
    pub fn spans(&self, cx: &Context<'_>) -> Vec<Span> {
        match self.shape {
            Shape::Characters => vec![self.span],
            Shape::Lines => vec![lines::span(&cx.text, self.first, self.last)],
            Shape::Block => self.slices(cx).map(|slice| slice.span).collect(),
        }
    }

    pub(super) fn slices(&self, cx: &Context<'_>) -> impl Iterator<Item = Slice> {
        let (mut ruler, (left, right)) = (Ruler::new(cx), self.columns);
        self.lines().map(move |line| {
            let q0 = ruler.position(line, left);
            let start = ruler.column_of(q0);
            let q1 = lines::after_character(cx, ruler.position(line, right - 1));
            Slice {
                span: Span::new(q0, q1),
                columns: (start, ruler.column_of(q1)),
            }
        })
    }

    /// Returns the union with a region that does not start earlier, if the two overlap.
    pub(super) fn merge(self, next: Self) -> Option<Self> {
        let overlaps = match (self.shape, next.shape) {
            (Shape::Characters, Shape::Characters) => next.span.q0 < self.span.q1,
            _ => next.first <= self.last,
        };
        overlaps.then(|| Self {
            shape: if self.shape == next.shape {
                self.shape
            } else {
                Shape::Lines
            },
            span: Span::new(self.span.q0, self.span.q1.max(next.span.q1)),
            last: self.last.max(next.last),
            ..self
        })
    }
}
