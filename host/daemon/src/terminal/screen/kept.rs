//! Keeps the rows of the last frame, so that an echo or a spinner has only its own converted.
//!
//! The emulator's record of damage misses the cells that apex writes itself. Output is therefore
//! assumed to change every row, unless it evidently stays in the cursor's.

use alacritty_terminal::grid::{Dimensions as _, Grid};
use alacritty_terminal::index::Line;
use alacritty_terminal::term::cell::Cell;
use apex_replica::model::entry::TermLine;

use super::lines::line_of;

#[derive(Debug, Default)]
pub(super) struct KeptRows(Vec<Option<TermLine>>);

impl KeptRows {
    pub(super) fn clear(&mut self) {
        self.0.clear();
    }

    /// Forgets the rows that output may change. It must not start inside an escape sequence.
    pub(super) fn expect(&mut self, grid: &Grid<Cell>, output: &[u8]) {
        let cursor = grid.cursor.point;
        let may_wrap =
            grid.cursor.input_needs_wrap || cursor.column.0 + output.len() >= grid.columns();
        let row = usize::try_from(cursor.line.0).unwrap_or(0);
        // The row above can end in the first half of a wide character, or of a cluster.
        match self.0.get_mut(row.saturating_sub(1)..=row) {
            Some(rows) if !may_wrap && stays_in_row(output) => rows.fill(None),
            _ => self.clear(),
        }
    }

    pub(super) fn lines(&mut self, grid: &Grid<Cell>) -> Vec<TermLine> {
        self.0.resize(grid.screen_lines(), None);
        let rows = self.0.iter_mut().zip(0..);
        rows.map(|(kept, row)| {
            kept.get_or_insert_with(|| line_of(&grid[Line(row)]))
                .clone()
        })
        .collect()
    }
}

/// Returns whether output has only text, moves to the left, styles and edits within a row.
fn stays_in_row(output: &[u8]) -> bool {
    let is_parameter = |byte: &&u8| matches!(byte, b'0'..=b';');
    let mut bytes = output.iter();
    while let Some(byte) = bytes.next() {
        let stays = match byte {
            0x1b if bytes.next() == Some(&b'[') => {
                (bytes.find(|it| !is_parameter(it))).is_some_and(|last| b"mDKPX@".contains(last))
            }
            // The C1 controls start with this byte.
            0xc2 => false,
            _ => matches!(byte, b' '..|b'\r'| 0x07 | 0x08),
        };
        if !stays {
            return false;
        }
    }
    true
}

#[cfg(test)]
mod tests {
    use rand::prelude::*;

    use super::super::Screen;
    use super::*;

    #[test]
    fn a_frame_has_the_rows_of_the_emulator_whatever_was_kept() {
        let pieces = [
            "a",
            "bcd",
            "漢",
            "\u{301}",
            "👍",
            "\u{fe0f}",
            "\r",
            "\x08",
            "\n",
            "\x1b[K",
            "\x1b[1K",
            "\x1b[2P",
            "\x1b[3@",
            "\x1b[41m",
            "\x1b[m",
            "\x1b[2X",
            "\x1b[3D",
            "\x1b[A",
            "\x1b[",
            "J",
            "\x1b[2;3r",
            "\x1b[?1049h",
            "\x1b[?1049l",
            "\x1b[?2026h",
            "\x1b[?2026l",
            "\u{85}",
        ];
        let (mut screen, random) = (Screen::new((12, 4), 10), &mut StdRng::seed_from_u64(1));
        for _ in 0..50_000 {
            let piece = pieces.choose(random).unwrap();
            screen.feed(piece.as_bytes());
            let expected = KeptRows::default().lines(screen.grid());
            assert_eq!(screen.frame(true).rows, expected, "{piece:?}");
        }
    }
}
