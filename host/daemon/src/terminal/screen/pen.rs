//! Characters that are written to the emulator's cells in runs: one at a time they are most of what
//! it does.
//!
//! Where a run meets anything special, the emulator takes the next character itself.

use alacritty_terminal::grid::Dimensions as _;
use alacritty_terminal::index::Column;
use alacritty_terminal::term::cell::{Cell, Flags};
use alacritty_terminal::term::{Term, TermMode};
use vte::ansi::{CharsetIndex, StandardCharset};

use super::cells;
use super::events::Said;

/// Most characters that wait.
const RUN_LEN: usize = 256;
pub(super) const CHARSETS: [CharsetIndex; 4] = [
    CharsetIndex::G0,
    CharsetIndex::G1,
    CharsetIndex::G2,
    CharsetIndex::G3,
];

/// What writes to the emulator.
pub(super) struct Pen<'a> {
    term: &'a mut Term<Said>,
    /// Printable ASCII characters that were not written yet.
    run: [u8; RUN_LEN],
    len: usize,
}

impl<'a> Pen<'a> {
    pub(super) const fn new(term: &'a mut Term<Said>) -> Self {
        Self {
            term,
            run: [0; RUN_LEN],
            len: 0,
        }
    }

    /// Returns the emulator with everything written.
    pub(super) fn term(&mut self) -> &mut Term<Said> {
        if self.len > 0 {
            self.flush();
        }
        self.term
    }

    /// Writes a character, at once or with the next ones. `follows_text` is false if the cursor was
    /// moved since the last character.
    pub(super) fn write(&mut self, c: char, follows_text: bool) {
        if !matches!(c, ' '..='~') {
            let term = self.term();
            if !cells::extend(term, c, follows_text) {
                cells::print(term, c);
            }
            return;
        }
        if self.len == RUN_LEN {
            self.flush();
        }
        self.run[self.len] = c as u8;
        self.len += 1;
    }

    fn flush(&mut self) {
        let mut rest = &self.run[..std::mem::take(&mut self.len)];
        while let Some((first, behind)) = rest.split_first() {
            match fill(self.term, rest) {
                0 => {
                    cells::print(self.term, char::from(*first));
                    rest = behind;
                }
                len => rest = &rest[len..],
            }
        }
    }
}

impl Drop for Pen<'_> {
    fn drop(&mut self) {
        self.flush();
    }
}

/// Returns whether characters are what they seem, whichever set the program chooses.
pub(super) fn has_ascii(term: &Term<Said>) -> bool {
    let sets = &term.grid().cursor.charsets;
    let is_ascii = |set| sets[set] == StandardCharset::Ascii;
    CHARSETS.into_iter().all(is_ascii)
}

/// Writes what fits into the cursor's row, and returns how much that was: nothing where a character
/// does more than to fill a cell.
fn fill(term: &mut Term<Said>, text: &[u8]) -> usize {
    let (columns, is_inserting) = (term.columns(), term.mode().contains(TermMode::INSERT));
    let is_ascii = has_ascii(term);
    let grid = term.grid_mut();
    let cursor = &grid.cursor;
    if is_inserting || cursor.input_needs_wrap || !is_ascii {
        return 0;
    }
    let (point, template) = (cursor.point, cursor.template.clone());
    let len = text.len().min(columns - point.column.0);
    let end = point.column + len;
    let cells = &mut grid[point.line][point.column..end];
    let wide = Flags::WIDE_CHAR | Flags::WIDE_CHAR_SPACER;
    if cells.iter().any(|cell| cell.flags.intersects(wide)) {
        return 0;
    }
    for (cell, byte) in cells.iter_mut().zip(text) {
        *cell = Cell {
            c: char::from(*byte),
            ..template.clone()
        };
    }
    let cursor = &mut grid.cursor;
    cursor.input_needs_wrap = end == Column(columns);
    cursor.point.column = end.min(Column(columns - 1));
    len
}

#[cfg(test)]
mod tests {
    use alacritty_terminal::index::Line;
    use alacritty_terminal::term::Config;
    use vte::ansi::{Processor, StdSyncHandler};

    use super::super::Size;
    use super::super::mended::{Mended, Tracked};
    use super::*;

    /// What makes a difference to the next character, and what does not.
    const PIECES: [&str; 20] = [
        "a few words ",
        "word",
        "~",
        "a line that is longer than the screen is wide",
        "\r\n",
        "\r",
        "\x08\x08",
        "漢字",
        "e\u{301}",
        "\x1b[3;5H",
        "\x1b[2;17H",
        "\x1b[31;1m",
        "\x1b[m",
        "\x1b[4h",
        "\x1b[4l",
        "\x1b(0",
        "\x1b(B",
        "\x1b[?7l",
        "\x1b[?7h",
        "\x1b[K",
    ];

    #[test]
    fn runs_fill_the_cells_that_single_characters_do() {
        let new = || Term::new(Config::default(), &Size((19, 4)), Said::default());
        let (mut runs, mut bare) = (new(), new());
        let new = Processor::<StdSyncHandler>::new;
        let (mut parser, mut bare_parser) = (new(), new());
        let mut number: u32 = 1;
        for _ in 0..20_000 {
            number = number.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
            let piece = PIECES[(number >> 16) as usize % PIECES.len()].as_bytes();
            parser.advance(&mut Mended::new(&mut runs, &mut Tracked::default()), piece);
            let halves = Flags::WIDE_CHAR | Flags::WIDE_CHAR_SPACER;
            let mut cells = (0..4).flat_map(|row| &bare.grid()[Line(row)][..]);
            let has_wide = !piece.is_ascii() || cells.any(|cell| cell.flags.intersects(halves));
            bare_parser.advance(&mut bare, piece);
            // The bare emulator leaves halves of wide characters when it inserts or erases.
            if has_wide && (piece == b"\x1b[K" || bare.mode().contains(TermMode::INSERT)) {
                *bare.grid_mut() = runs.grid().clone();
            }
            assert_eq!(runs.grid().cursor, bare.grid().cursor);
            for row in (0..4).map(Line) {
                assert_eq!(runs.grid()[row], bare.grid()[row]);
            }
        }
    }
}
