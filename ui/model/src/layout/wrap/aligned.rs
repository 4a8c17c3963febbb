//! The rows that a side of a comparison gives to the other side.
//!
//! Both texts are cut into *bands* of corresponding lines, which take the same screen rows in
//! either view. Side by side, a band is one line of each text, and the last band of a change also
//! has the surplus lines. Blank rows fill the shorter side. Inline, a band is a whole change: the
//! old lines, then the new ones. If the comparison has buttons, each change starts with a row for
//! them on both sides.

use std::ops::Range;

use apex_replica::model::decoration::{ButtonPlace, Kind};
use apex_replica::text::{Span, Text};

use super::decor::{Compared, Decor, Virtual};
use super::flow::{Flow, Wrap};
use crate::layout::differences::{AFTER, BEFORE, Lines, SIDES, count, ordered, other};

/// Rows beside a line, which are blank or show the other side's text.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Gap {
    pub(super) height: usize,
    /// The start of that text.
    from: Option<u64>,
    /// Whether the first row is for a change's buttons instead.
    has_buttons: bool,
}

#[derive(Clone, Copy)]
pub(super) struct Aligned<'a> {
    compared: Compared<'a>,
    /// Without decorations, so that it suits both texts.
    flow: Flow<'a>,
}

impl<'a> Aligned<'a> {
    pub(super) fn of(flow: Flow<'a>) -> Option<Self> {
        Some(Self {
            compared: flow.decor.compared?,
            flow: flow.decorated(Decor::default()),
        })
    }

    pub(super) fn gap_above(self, side: usize, line: u64) -> Gap {
        let band = self.band_above(side, line);
        band.map_or_else(Gap::default, |band| self.lead(side, &band))
    }

    pub(super) fn gap_below(self, side: usize, line: u64) -> Gap {
        let band = self.changed_band(side, line);
        let band = band.filter(|it| it[side].end == line + 1 && !self.comes_second(side, it));
        band.map_or_else(Gap::default, |band| self.gap(side, &band))
    }

    /// Returns the rows of a gap, without the first `skip`.
    pub(super) fn lines(
        self,
        gap: Gap,
        skip: usize,
    ) -> impl Iterator<Item = Virtual<'a>> + use<'a> {
        let side = other(self.compared.side);
        let first = usize::from(gap.has_buttons);
        let mut other_row = gap.from;
        (skip..gap.height).map(move |index| {
            if index < first {
                return Virtual {
                    kind: Kind::Button(ButtonPlace::Above),
                    text: "",
                    style: "ui.virtual",
                    other_row: None,
                };
            }

            let rows = if index == skip.max(first) {
                index - first
            } else {
                1
            };
            other_row = other_row.map(|from| self.row_after(side, from, rows));
            Virtual {
                kind: Kind::LineAbove,
                text: "",
                style: "ui.virtual.filler",
                other_row,
            }
        })
    }

    /// Converts a screen row to the other side. It is given as the start of a row of text, and the
    /// rows of that row's block above it.
    pub(super) fn level(self, start: u64, skip: usize) -> (u64, usize) {
        let side = self.compared.side;
        let text = self.text(side);
        let line = text.line_of(start);
        let above = self.rows_above(side, start);
        if let Some(band) = self.band_above(side, line).filter(|_| skip < above) {
            return self.row_in(other(side), &band, skip);
        }
        let Some(band) = self.changed_band(side, line) else {
            let equal = self.compared.differences.counterpart(side, line);
            let start = self.text(other(side)).line_start(equal) + start - text.line_start(line);
            return (start, self.rows_above(other(side), start));
        };
        let passed = self.row_count(side, Span::new(text.line_start(band[side].start), start));
        self.row_in(
            other(side),
            &band,
            self.lead(side, &band).height + passed + skip - above,
        )
    }

    fn row_in(self, side: usize, band: &Lines, index: usize) -> (u64, usize) {
        let first = self.text(side).line_start(band[side].start);
        let Some(index) = index.checked_sub(self.lead(side, band).height) else {
            return (first, index);
        };
        let own = index.min(self.height(side, &band[side]).saturating_sub(1));
        let start = self.row_after(side, first, own);
        (start, self.rows_above(side, start) + index - own)
    }

    fn rows_above(self, side: usize, start: u64) -> usize {
        let line = self.text(side).line_of(start);
        let is_first = self.text(side).line_start(line) == start;
        if is_first {
            self.gap_above(side, line).height
        } else {
            0
        }
    }

    /// Returns the rows of a band that precede a side's own.
    fn lead(self, side: usize, band: &Lines) -> Gap {
        let gap = if self.comes_second(side, band) {
            self.gap(side, band)
        } else {
            Gap::default()
        };
        let has_buttons =
            self.compared.buttons.is_some() && self.band_above(side, band[side].start).is_some();
        Gap {
            height: gap.height + usize::from(has_buttons),
            has_buttons,
            ..gap
        }
    }

    fn comes_second(self, side: usize, band: &Lines) -> bool {
        band[side].is_empty() || self.compared.is_inline && side == AFTER
    }

    fn band_above(self, side: usize, line: u64) -> Option<Lines> {
        let change = self.change_at(side, line)?;
        let has_lead = self.comes_second(side, change) || self.compared.buttons.is_some();
        (change[side].start == line && has_lead).then(|| change.clone())
    }

    fn changed_band(self, side: usize, line: u64) -> Option<Lines> {
        let change = self
            .change_at(side, line)
            .filter(|it| it[side].contains(&line))?;
        let paired = count(&change[BEFORE]).min(count(&change[AFTER]));
        let index = line - change[side].start;
        Some(if self.compared.is_inline || paired == 0 {
            change.clone()
        } else if index + 1 < paired {
            let partner = change[other(side)].start + index;
            ordered(side, line..line + 1, partner..partner + 1)
        } else {
            SIDES.map(|it| change[it].start + paired - 1..change[it].end)
        })
    }

    fn change_at(self, side: usize, line: u64) -> Option<&'a Lines> {
        let differences = self.compared.differences;
        Some(&differences.changes[differences.change_at(side, line)?])
    }

    fn gap(self, side: usize, band: &Lines) -> Gap {
        let others = &band[other(side)];
        if self.compared.is_inline {
            let filled = self.compared.differences.filled(other(side), others);
            return Gap {
                height: self.height(other(side), &filled),
                from: Some(self.text(other(side)).line_start(others.start)),
                has_buttons: false,
            };
        }
        let height = self
            .height(other(side), others)
            .saturating_sub(self.height(side, &band[side]));
        Gap {
            height,
            ..Gap::default()
        }
    }

    fn height(self, side: usize, lines: &Range<u64>) -> usize {
        let has_last = lines.end == self.text(side).line_count();
        self.row_count(side, self.compared.differences.span(side, lines)) + usize::from(has_last)
    }

    /// Counts the rows from the start of a span to the one that holds its end, without that one.
    fn row_count(self, side: usize, at: Span) -> usize {
        let text = self.text(side);
        if self.flow.wrap == Wrap::Off {
            return usize::try_from(text.line_of(at.q1) - text.line_of(at.q0)).unwrap_or(0);
        }
        let mut count = 0;
        self.flow.walk(text, at.q0, false, &mut |row| {
            count += usize::from(!row.holds(at.q1));
            row.end <= at.q1
        });
        count
    }

    fn row_after(self, side: usize, start: u64, rows: usize) -> u64 {
        let text = self.text(side);
        if self.flow.wrap == Wrap::Off {
            return text.line_start(text.line_of(start) + rows as u64);
        }
        self.flow.scroll(text, start, rows.try_into().unwrap_or(0))
    }

    const fn text(self, side: usize) -> &'a Text {
        &self.compared.differences.texts[side]
    }
}
