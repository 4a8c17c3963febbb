//! The rows of a view's screen: those of its text, with virtual lines between them.
//!
//! A row of text and the virtual lines next to it form a block. A block can be taller than the
//! view, so a position in the text does not say where the view is scrolled to; a [`Top`] does.

use apex_replica::model::decoration::Kind;
use apex_replica::text::{Span, Text};

use super::aligned::{Aligned, Gap};
use super::decor::{BUTTONS_ABOVE, Virtual};
use super::decorated::DecoratedRow;
use super::flow::{Flow, Wrap};

/// A screen row, such as the first of a view.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Top {
    /// The start of its block's text.
    pub(crate) start: u64,
    /// The rows of that block that are above it.
    pub(crate) skip: usize,
}

/// Visits a row of text, or a virtual line together with the row that it adjoins.
type Visit<'v> = &'v mut dyn FnMut(&DecoratedRow<'_>, Option<Virtual<'_>>);

#[derive(Default)]
struct Block<'a> {
    above: Vec<Virtual<'a>>,
    below: Vec<Virtual<'a>>,
    /// The screen rows that ghost text adds.
    spilled: usize,
    /// A comparison has these instead. They can be too tall to list.
    gap_above: Gap,
    gap_below: Gap,
}

impl Block<'_> {
    const fn height(&self) -> usize {
        self.lead() + 1 + self.spilled + self.below.len() + self.gap_below.height
    }

    /// Returns the rows above the text.
    const fn lead(&self) -> usize {
        self.above.len() + self.gap_above.height
    }
}

impl<'a> Flow<'a> {
    /// Returns the first screen row of the view, given its origin.
    pub(crate) fn top(self, text: &'a Text, origin: u64) -> Top {
        let row = self.bare_row_of(text, origin);
        let skip = self.decor.skip.min(self.block(text, &row).height() - 1);
        let start = row.start;
        Top { start, skip }
    }

    /// Returns the screen row that holds `q`.
    pub(crate) fn top_of(self, text: &'a Text, q: u64) -> Top {
        let row = self.bare_row_of(text, q);
        let start = row.start;
        let skip = self.block(text, &row).lead() + row.depth_of(q);
        Top { start, skip }
    }

    /// Visits at least one and at most `count` screen rows.
    pub(crate) fn for_screen_rows(self, text: &'a Text, top: Top, count: u16, visit: Visit<'_>) {
        self.for_screen_rows_until(text, (top, None), count, visit);
    }

    /// Like [`Self::for_screen_rows`], but also stops before a line that starts at `until`.
    pub(crate) fn for_screen_rows_until(
        self,
        text: &'a Text,
        (top, until): (Top, Option<u64>),
        count: u16,
        visit: Visit<'_>,
    ) {
        let (mut skip, mut count) = (top.skip, usize::from(count.max(1)));
        self.walk(text, top.start, true, &mut |row| {
            let block = self.block(text, row);
            let skip = std::mem::take(&mut skip);
            let gap = |gap, skip| {
                Aligned::of(self)
                    .into_iter()
                    .flat_map(move |it| it.lines(gap, skip))
                    .map(move |line| (row, Some(line)))
            };
            let last = gap(block.gap_below, skip.saturating_sub(block.lead() + 1));
            let divided = row.divided();
            let (head, tail) = divided
                .as_ref()
                .map_or((row, row), |(head, tail)| (head, tail));
            let spilled = row.spill.as_ref().map_or(&[][..], |spill| &spill.lines);
            let lines = (block.above.iter().map(|line| (head, Some(*line))))
                .chain([(head, None)])
                .chain(spilled.iter().map(|line| (head, Some(*line))))
                .chain(divided.is_some().then_some((tail, None)))
                .chain(block.below.iter().map(|line| (tail, Some(*line))));
            let lines = lines.skip(skip.saturating_sub(block.gap_above.height));
            for (row, line) in gap(block.gap_above, skip)
                .chain(lines)
                .chain(last)
                .take(count)
            {
                visit(row, line);
                count -= 1;
            }
            count > 0 && until != Some(row.end)
        });
    }

    /// Reads a view's screen row, given the view's origin. Returns `None` if it is a virtual line
    /// or is below the text.
    pub(crate) fn read_row<T>(
        self,
        text: &'a Text,
        (origin, index): (u64, u16),
        read: impl Fn(&DecoratedRow<'_>) -> T,
    ) -> Option<T> {
        let (top, mut passed, mut found) = (self.top(text, origin), 0, None);
        self.for_screen_rows(text, top, index + 1, &mut |row, line| {
            if passed == index && line.is_none() {
                found = Some(read(row));
            }
            passed += 1;
        });
        found
    }

    /// Returns the index of the screen row that holds `q`, if it is one of the first `count`.
    pub(crate) fn screen_index(self, text: &'a Text, top: Top, q: u64, count: u16) -> Option<u16> {
        let (mut passed, mut found) = (0, None);
        self.walk(text, top.start, false, &mut |row| {
            let block = self.block(text, row);
            found = row
                .holds(q)
                .then_some(passed + block.lead() + row.depth_of(q));
            passed += block.height();
            found.is_none() && passed < top.skip + usize::from(count)
        });
        let index = u16::try_from(found?.checked_sub(top.skip)?).ok()?;
        (index < count).then_some(index)
    }

    /// Returns the screen row `delta` rows below, or above if negative. Stops at both ends.
    pub(crate) fn scroll_screen(self, text: &'a Text, from: Top, delta: i64) -> Top {
        // Each block has a row, so the target is not above this one.
        let start = self.scroll(text, from.start, delta.min(0));
        if delta <= 0 && !self.decor.has_lines {
            return Top { start, skip: 0 };
        }
        let mut distance = from.skip;
        if start < from.start {
            self.walk(text, start, false, &mut |row| {
                distance += self.block(text, row).height();
                row.end < from.start
            });
        }
        let mut rest = distance.saturating_add_signed(delta.try_into().unwrap_or_default());
        let mut skip = 0;
        let last = self.walk(text, start, false, &mut |row| {
            let height = self.block(text, row).height();
            let is_passed = rest >= height;
            (skip, rest) = (rest.min(height - 1), rest.saturating_sub(height));
            is_passed
        });
        let start = last.start;
        Top { start, skip }
    }

    /// Returns the screen row of a comparison's other side that is level with one of this side.
    pub(crate) fn level(self, top: Top) -> Option<Top> {
        let (start, skip) = Aligned::of(self)?.level(top.start, top.skip);
        Some(Top { start, skip })
    }

    fn block(self, text: &Text, row: &DecoratedRow<'_>) -> Block<'a> {
        let mut block = Block::default();
        if !self.decor.has_lines {
            return block;
        }
        block.spilled = row.spill.as_ref().map_or(0, |spill| spill.height());
        let starts_line = row.start == 0 || text.char_at(row.start - 1) == Some('\n');
        if let Some((aligned, compared)) = Aligned::of(self).zip(self.decor.compared) {
            let line = text.line_of(row.start);
            if starts_line {
                block.gap_above = aligned.gap_above(compared.side, line);
            }
            if row.ends_line {
                block.gap_below = aligned.gap_below(compared.side, line);
            }
            return block;
        }
        let line = match (starts_line, row.ends_line) {
            (false, false) => return block,
            (true, true) => Span::new(row.start, row.limit()),
            (true, false) => Span::new(row.start, text.line_end(row.start) + 1),
            (false, true) => Span::new(text.line_start(text.line_of(row.start)), row.limit()),
        };
        if starts_line {
            block.above = self.decor.lines(&[Kind::LineAbove], line);
            // All buttons share one row, which the first stands for.
            let first = self.decor.texts(BUTTONS_ABOVE, line).next();
            block.above.extend(first.map(|(_, content)| content));
        }
        if self.wrap == Wrap::Off {
            block.below.extend(self.decor.ghost_lines(line));
        }
        if row.ends_line {
            block
                .below
                .extend(self.decor.lines(&[Kind::LineBelow], line));
        }
        block
    }
}
