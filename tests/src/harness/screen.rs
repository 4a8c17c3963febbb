//! What a terminal shows, by an emulator that knows what editors say to one.

use alacritty_terminal::event::VoidListener;
use alacritty_terminal::grid::Dimensions;
use alacritty_terminal::index::{Column, Line};
use alacritty_terminal::term::cell::Flags;
use alacritty_terminal::term::test::TermSize;
use alacritty_terminal::term::{Config, Term, TermMode};
use alacritty_terminal::vte::ansi::{Color, Processor};

mod svg;

/// The marks that start the tag of a window without unsaved changes, in panes and in columns.
const SAVED_MARKS: [char; 2] = ['▎', '□'];
/// Those and the marks of unsaved changes.
pub(super) const TAG_MARKS: [char; 4] = ['▎', '□', '•', '■'];

/// The start of a row that the first screen always has.
pub const FIRST_SCREEN: &str = "Menu    ";

/// The cells of a terminal, and what it was told.
pub struct Screen {
    term: Term<VoidListener>,
    parser: Processor,
}

impl std::fmt::Debug for Screen {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&self.text())
    }
}

impl Screen {
    /// Returns an empty screen.
    #[must_use]
    pub fn new(width: u16, height: u16) -> Self {
        let size = TermSize::new(width.into(), height.into());
        Self {
            term: Term::new(Config::default(), &size, VoidListener),
            parser: Processor::new(),
        }
    }

    /// Takes what a program wrote.
    pub fn push(&mut self, bytes: &[u8]) {
        self.parser.advance(&mut self.term, bytes);
    }

    /// Returns the characters of a row, each with its column.
    fn chars(&self, y: usize) -> impl Iterator<Item = (usize, char)> + '_ {
        let line = Line(i32::try_from(y).unwrap_or(i32::MAX));
        let cells = (0..self.term.columns()).map(move |x| (x, &self.term.grid()[line][Column(x)]));
        let halves = Flags::WIDE_CHAR_SPACER | Flags::LEADING_WIDE_CHAR_SPACER;
        let cells = cells.filter(move |(_, cell)| !cell.flags.intersects(halves));
        cells.flat_map(|(x, cell)| {
            let marks = cell.zerowidth().unwrap_or_default().iter().copied();
            std::iter::once(cell.c).chain(marks).map(move |c| (x, c))
        })
    }

    /// Returns a row, without the blanks at its end.
    #[must_use]
    pub fn row(&self, y: usize) -> String {
        let row: String = self.chars(y).map(|(_, c)| c).collect();
        row.trim_end().to_owned()
    }

    /// Returns all rows, each with a line end.
    #[must_use]
    pub fn text(&self) -> String {
        let row = |y| self.row(y) + "\n";
        (0..self.term.screen_lines()).map(row).collect()
    }

    /// Returns the column and the row where a text begins that stands in one row.
    #[must_use]
    pub fn find(&self, text: &str) -> Option<(u16, u16)> {
        self.find_from(text, 0)
    }

    /// Returns the column and the row where a text begins, in row `from` or below.
    #[must_use]
    pub fn find_from(&self, text: &str, from: u16) -> Option<(u16, u16)> {
        let wanted: Vec<char> = text.chars().collect();
        (from.into()..self.term.screen_lines()).find_map(|y| {
            let row: Vec<(usize, char)> = self.chars(y).collect();
            let is_it = |part: &[(usize, char)]| part.iter().map(|(_, c)| c).eq(&wanted);
            let found = row.windows(wanted.len()).find(|part| is_it(part))?;
            Some((u16::try_from(found[0].0).ok()?, u16::try_from(y).ok()?))
        })
    }

    /// Returns the place of a window's name, or of its end, in the window's tag.
    #[must_use]
    pub fn find_tag(&self, name: &str) -> Option<(u16, u16)> {
        let beside_box = |y: usize| {
            let row = self.row(y) + " ";
            let mut places = row
                .match_indices(&format!("{name} "))
                .map(|(at, _)| at)
                .collect::<Vec<_>>();
            places.retain(|at| {
                row[..*at]
                    .rsplit('│')
                    .next()
                    .is_some_and(|it| it.contains(TAG_MARKS))
            });
            let x = self
                .chars(y)
                .nth(row[..*places.first()?].chars().count())?
                .0;
            Some((u16::try_from(x).ok()?, u16::try_from(y).ok()?))
        };
        // The commands show that a tag has wrapped below its box. The top row has the tabs, which
        // also mark unsaved changes.
        (self.find(&format!("{name} Del")))
            .or_else(|| (1..self.term.screen_lines()).find_map(beside_box))
    }

    /// Returns the start of the tag of a window that has no unsaved changes, or else a place on
    /// the first screen, which covers its window's tag.
    #[must_use]
    pub fn find_saved_window(&self) -> Option<(u16, u16)> {
        let mut marks = SAVED_MARKS.iter();
        let tag = marks.find_map(|mark| self.find(&mark.to_string()));
        tag.or_else(|| self.find(FIRST_SCREEN))
    }

    /// Returns the foreground colour of the first cell of a text.
    #[must_use]
    pub fn colour_of(&self, text: &str) -> Option<Color> {
        let (x, y) = self.find(text)?;
        Some(self.term.grid()[Line(y.into())][Column(x.into())].fg)
    }

    /// Returns the background colour of the first cell of a text.
    #[must_use]
    pub fn background_of(&self, text: &str) -> Option<Color> {
        let (x, y) = self.find(text)?;
        Some(self.term.grid()[Line(y.into())][Column(x.into())].bg)
    }

    /// Returns the screen as an SVG image. The program must use true colour.
    #[must_use]
    pub fn svg(&self) -> String {
        svg::render(self.term.grid(), self.term.columns())
    }

    /// Returns where the cursor is, if it shows.
    #[must_use]
    pub fn cursor(&self) -> Option<(usize, usize)> {
        let at = self.term.grid().cursor.point;
        let is_shown = self.term.mode().contains(TermMode::SHOW_CURSOR);
        is_shown.then_some((at.column.0, usize::try_from(at.line.0).unwrap_or(0)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_screen_shows_what_was_written_where_it_was_written() {
        let mut screen = Screen::new(6, 3);
        screen.push("\x1b[?1049h\x1b[2J\x1b[2;3H漢b\x1b[1;1Hwrapped".as_bytes());
        assert_eq!(screen.text(), "wrappe\nd 漢b\n\n");
        assert_eq!(screen.find("b"), Some((4, 1)));
        screen.push(b"\x1b[?25l\x1b[?1049lfirst\r\nlast\r\nline\r\nend");
        assert_eq!(screen.cursor(), None);
        assert_eq!(screen.text(), "last\nline\nend\n");
    }
}
