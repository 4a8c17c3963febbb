//! A row together with its decorations.

use std::ops::{Deref, DerefMut};

use apex_replica::text::Span;

use super::decor::Inlay;
use super::ghost::Spill;
use super::rows::Row;

/// A row whose glyphs leave gaps for inline text. If a closed fold follows its line, the row holds
/// the hidden text too, so rows still cover the whole buffer.
#[derive(Clone, Debug, Default)]
pub(crate) struct DecoratedRow<'a> {
    pub(super) row: Row,
    pub(crate) inlays: Vec<Inlay<'a>>,
    pub(super) spill: Option<Box<Spill<'a>>>,
    /// The closed fold after it.
    pub(crate) hidden: Option<Span>,
    /// Whether it is the last row of its line.
    pub(crate) ends_line: bool,
}

impl DecoratedRow<'_> {
    /// Returns an empty row that ends a line at `end`, for a walk to continue from.
    pub(super) fn after(end: u64) -> Self {
        Self {
            row: Row {
                end,
                ..Row::default()
            },
            ends_line: true,
            ..Self::default()
        }
    }

    /// Returns the cell of a cursor in this row.
    pub(crate) fn column_of(&self, q: u64) -> u16 {
        if let Some(spill) = self.spill.as_ref().filter(|it| it.q == q) {
            return spill.column;
        }
        let after = self.inlays.iter().find(|it| it.q == q && !it.leads);
        after.map_or_else(|| self.row.column_of(q), |inlay| inlay.column)
    }

    /// Returns how many screen rows a position is below this row's first.
    pub(super) fn depth_of(&self, q: u64) -> usize {
        let passed = self
            .spill
            .as_ref()
            .filter(|it| it.q < q && it.tail.is_some());
        passed.map_or(0, |spill| spill.height())
    }

    /// Returns its head and its tail, if ghost text divides it.
    pub(super) fn divided(&self) -> Option<(Self, Self)> {
        let spill = self.spill.as_ref()?;
        let inlay_count = spill.tail?;
        let mut tail = self.clone();
        let glyph_count = self.glyphs.partition_point(|glyph| glyph.q < spill.q);
        let mut glyphs: Vec<_> = tail.glyphs.drain(..glyph_count).collect();
        // The head has the position of the tail's first cluster, for the cursor and for clicks.
        let next = tail.glyphs.first()?.without_cells(spill.column);
        tail.start = next.q + u64::from(next.count);
        glyphs.push(next);
        let head = Self {
            row: Row {
                start: self.start,
                end: tail.start,
                glyphs,
                is_last: false,
            },
            inlays: tail.inlays.drain(..inlay_count).collect(),
            ..Self::default()
        };
        Some((head, tail))
    }

    /// Returns the first cell after all of its text.
    pub(crate) fn width(&self) -> u16 {
        let inlaid = self.inlays.last().map_or(0, |it| it.column + it.width);
        self.row.column_of(u64::MAX).max(inlaid)
    }

    /// Returns its end without the hidden text.
    pub(crate) fn shown_end(&self) -> u64 {
        self.hidden.map_or(self.end, |fold| fold.q0 + 1)
    }

    /// Like [`Self::shown_end`], but the last row also has the positions from the text's end on.
    pub(crate) fn limit(&self) -> u64 {
        if self.is_last && self.hidden.is_none() {
            u64::MAX
        } else {
            self.shown_end()
        }
    }

    /// Makes the row hold the closed fold after it, if any, in a text of `len` code points.
    pub(super) fn hide(&mut self, fold: Option<Span>, len: u64) {
        self.hidden = fold;
        if let Some(fold) = fold {
            (self.row.end, self.row.is_last) = ((fold.q1 + 1).min(len), fold.q1 >= len);
        }
    }
}

impl Deref for DecoratedRow<'_> {
    type Target = Row;

    fn deref(&self) -> &Row {
        &self.row
    }
}

impl DerefMut for DecoratedRow<'_> {
    fn deref_mut(&mut self) -> &mut Row {
        &mut self.row
    }
}
