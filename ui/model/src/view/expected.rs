//! What was typed into a program that does not show it yet, over the cells that it will fill.

use std::ops::Range;

use apex_replica::ids::{BufferId, TermId};

use super::grid::{Content, Grid};
use crate::layout::Rect;
use crate::theme::{Role, Surface};

/// Such a text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Expected<'a> {
    /// The program's terminal.
    pub term: TermId,
    /// The characters, one a cell, row after row.
    pub text: &'a str,
    /// Row and column of the first one on the program's screen.
    pub from: (u16, u16),
    /// Row and column of the cursor.
    pub cursor: (u16, u16),
    /// Columns of the screen.
    pub columns: u16,
    /// Which text it is: with the same number, one only has more characters than another.
    pub number: u64,
}

/// Which text a terminal's cells show, and how many bytes of it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Extent {
    number: u64,
    len: usize,
}

impl Extent {
    /// Returns whether cells that show `before` need nothing but this one's characters.
    pub(super) fn goes_on(self, before: Option<Self>) -> bool {
        before.is_none_or(|before| before.number == self.number && before.len <= self.len)
    }
}

impl Expected<'_> {
    /// Returns it if it is of this text's program.
    pub(super) fn of(self, buffer: BufferId) -> Option<Self> {
        (buffer.term() == self.term).then_some(self)
    }

    pub(super) const fn extent(self) -> Extent {
        Extent {
            number: self.number,
            len: self.text.len(),
        }
    }

    /// Returns the rows that it can cover, on a screen that begins in row `screen_y`.
    pub(super) fn rows(self, screen_y: u16) -> Range<u16> {
        let end = usize::from(self.from.1) + self.text.len();
        let height = u16::try_from(end / usize::from(self.columns.max(1)) + 1);
        let first = screen_y.saturating_add(self.from.0);
        first..first.saturating_add(height.unwrap_or(u16::MAX))
    }

    /// Shows it on a screen that begins in row `screen_y`, in the look of the word that it goes on;
    /// returns where the cursor is then, if that is in sight.
    pub(super) fn show(
        self,
        grid: &mut Grid,
        (area, surface): (Rect, Surface),
        screen_y: u16,
    ) -> Option<(u16, u16)> {
        let place = |(row, column): (u16, u16)| {
            let place = (area.x.checked_add(column)?, screen_y.checked_add(row)?);
            area.contains(place.0, place.1).then_some(place)
        };
        let (mut row, mut column) = self.from;
        let before = column
            .checked_sub(1)
            .and_then(|before| place((row, before)));
        let before = before.and_then(|(x, y)| grid.row(y).get(usize::from(x)).copied());
        let word = before.filter(|cell| grid.content(*cell) != Content::Char(' '));
        let mut role = word.map_or(Role::plain(surface), |cell| cell.role);
        for c in self.text.chars() {
            if c == ' ' {
                role = Role::plain(surface);
            }
            if let Some((x, y)) = place((row, column)) {
                let at = Rect::cell(x, y);
                grid.set(at, c, role);
            }
            column += 1;
            if column >= self.columns {
                (row, column) = (row + 1, 0);
            }
        }
        place(self.cursor)
    }
}
