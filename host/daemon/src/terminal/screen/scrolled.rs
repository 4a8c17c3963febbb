//! Lines that scrolled off the screen and were not told yet.
//!
//! Of a flood most are never told: newer ones take their places before. So plain lines stay the
//! text that they came as until somebody wants them.

use std::collections::VecDeque;

use alacritty_terminal::grid::Row;
use alacritty_terminal::term::cell::{Cell, Flags};
use apex_replica::model::entry::{TermLine, TermRun};
use vte::ansi::{Color, NamedColor};

use super::lines::{LOOKS, line_of};
use super::sequences::width_of;

/// Bytes from which on a text is a piece of its own.
const TEXT_LEN: usize = 64 << 10;

/// The lines, the oldest first.
#[derive(Debug, Default)]
pub(super) struct Scrolled {
    pieces: VecDeque<Piece>,
    /// Lines of all pieces.
    len: usize,
}

#[derive(Debug)]
enum Piece {
    Line(TermLine),
    Text(Text),
}

/// Lines of printable ASCII characters, for a screen that is so wide. Without a newline at its end,
/// the last row goes on in the line that follows.
#[derive(Debug)]
struct Text {
    bytes: Vec<u8>,
    /// What is set before them, if that or anything between them is not plain.
    look: Option<Box<Styled>>,
    columns: usize,
    /// Rows that it fills.
    row_count: usize,
}

/// How to render text that has colours or attributes, which takes an emulator.
#[derive(Debug)]
pub(super) struct Styled {
    /// The attributes at the start of the text.
    pub(super) initial: Cell,
    /// Takes the text, the number of columns, the attributes and the number of rows.
    pub(super) draw: fn(&[u8], usize, &Cell, usize) -> Vec<TermLine>,
}

impl Text {
    fn lines(&self) -> Vec<TermLine> {
        if let Some(look) = &self.look {
            return (look.draw)(&self.bytes, self.columns, &look.initial, self.row_count);
        }
        let rows = lines_of(&self.bytes).flat_map(|line| rows_of(line, self.columns));
        let cut = (!self.bytes.ends_with(b"\n")).then_some(self.row_count - 1);
        let lines = rows.enumerate().map(|(index, row)| {
            let (row, is_wrapped) = if cut == Some(index) {
                (&self.bytes[self.bytes.len() - self.columns..], true)
            } else {
                row
            };
            let text = String::from_utf8_lossy(row).into_owned();
            let runs = (!text.is_empty()).then_some(TermRun { text, style: 0 });
            TermLine {
                runs: runs.into_iter().collect(),
                is_wrapped,
            }
        });
        lines.collect()
    }
}

impl Scrolled {
    /// Returns how many there are.
    pub(super) const fn len(&self) -> usize {
        self.len
    }

    /// Takes a row of the emulator.
    pub(super) fn push_row(&mut self, row: &Row<Cell>) {
        let columns = row.len();
        let is_open = |text: &Text| {
            text.look.is_none() && text.columns == columns && text.bytes.len() < TEXT_LEN
        };
        let open = match self.pieces.back_mut() {
            Some(Piece::Text(text)) if is_open(text) => Some(text),
            _ => None,
        };
        let mut fresh = Vec::new();
        let (bytes, row_count) = match open {
            Some(text) => (&mut text.bytes, Some(&mut text.row_count)),
            None => (&mut fresh, None),
        };
        if !add_plain(bytes, &row[..]) {
            return self.push(line_of(row));
        }
        self.len += 1;
        match row_count {
            Some(row_count) => *row_count += 1,
            None => self.pieces.push_back(Piece::Text(Text {
                bytes: fresh,
                look: None,
                columns,
                row_count: 1,
            })),
        }
    }

    pub(super) fn push(&mut self, line: TermLine) {
        self.pieces.push_back(Piece::Line(line));
        self.len += 1;
    }

    /// Takes printable ASCII characters in whole rows, as a screen of a width wraps them; with what
    /// is set before them where that or anything between them is not plain.
    pub(super) fn push_text(&mut self, text: &[u8], columns: usize, look: Option<Styled>) {
        let rows = lines_of(text).map(|line| row_count(line, columns));
        let row_count = rows.sum();
        self.len += row_count;
        self.pieces.push_back(Piece::Text(Text {
            bytes: text.into(),
            look: look.map(Box::new),
            columns,
            row_count,
        }));
    }

    pub(super) fn clear(&mut self) {
        *self = Self::default();
    }

    /// Forgets the newest lines.
    pub(super) fn forget_last(&mut self, count: usize) {
        let len = self.len.saturating_sub(count);
        while self.len > len {
            match self.pieces.pop_back() {
                Some(Piece::Line(_)) => self.len -= 1,
                Some(Piece::Text(text)) => {
                    self.len -= text.row_count;
                    let (kept, lines) = (len.saturating_sub(self.len), text.lines());
                    let lines = lines.into_iter().take(kept);
                    lines.for_each(|line| self.push(line));
                }
                None => self.len = 0,
            }
        }
    }

    /// Forgets the oldest pieces without which there are still so many lines.
    pub(super) fn bound(&mut self, count: usize) {
        while let Some(piece) = self.pieces.front() {
            let row_count = match piece {
                Piece::Line(_) => 1,
                Piece::Text(text) => text.row_count,
            };
            if self.len - row_count < count {
                return;
            }
            self.len -= row_count;
            self.pieces.pop_front();
        }
    }

    /// Takes the newest lines out, at most so many. The others are forgotten.
    pub(super) fn take(&mut self, count: usize) -> Vec<TermLine> {
        self.bound(count);
        let surplus = self.len.saturating_sub(count);
        let mut lines = Vec::with_capacity(self.len);
        for piece in std::mem::take(self).pieces {
            match piece {
                Piece::Line(line) => lines.push(line),
                Piece::Text(text) => lines.extend(text.lines()),
            }
        }
        lines.drain(..surplus);
        lines
    }
}

/// Adds a row to a text if it is plain. Returns whether it is.
fn add_plain(bytes: &mut Vec<u8>, row: &[Cell]) -> bool {
    let special =
        LOOKS | Flags::WIDE_CHAR | Flags::WIDE_CHAR_SPACER | Flags::LEADING_WIDE_CHAR_SPACER;
    let before = bytes.len();
    for cell in row {
        let is_plain = cell.fg == Color::Named(NamedColor::Foreground)
            && cell.bg == Color::Named(NamedColor::Background)
            && !cell.flags.intersects(special)
            && cell.extra.is_none();
        match cell.c {
            ' '..='~' if is_plain => bytes.push(cell.c as u8),
            _ => {
                bytes.truncate(before);
                return false;
            }
        }
    }
    let is_wrapped = row
        .last()
        .is_some_and(|cell| cell.flags.contains(Flags::WRAPLINE));
    if !is_wrapped {
        // A row on which a line goes on is one although it is blank.
        let goes_on = before > 0 && bytes[before - 1] != b'\n';
        let len = bytes[before..].trim_ascii_end().len();
        bytes.truncate(before + len.max(usize::from(goes_on)));
        bytes.push(b'\n');
    }
    true
}

fn lines_of(text: &[u8]) -> impl Iterator<Item = &[u8]> {
    let text = text.strip_suffix(b"\n").unwrap_or(text);
    text.split(|byte| *byte == b'\n')
}

fn row_count(line: &[u8], columns: usize) -> usize {
    width_of(line).div_ceil(columns).max(1)
}

/// Returns the rows of a line without what is blank at its end, and which of them go on below.
pub(super) fn rows_of(
    line: &[u8],
    columns: usize,
) -> impl DoubleEndedIterator<Item = (&[u8], bool)> {
    let count = row_count(line, columns);
    let line = line.strip_suffix(b"\r").unwrap_or(line);
    (0..count).map(move |row| {
        let text = &line[row * columns..line.len().min((row + 1) * columns)];
        let is_wrapped = row + 1 < count;
        let text = if is_wrapped {
            text
        } else {
            text.trim_ascii_end()
        };
        (text, is_wrapped)
    })
}

#[cfg(test)]
mod tests {
    use alacritty_terminal::index::Column;

    use super::*;

    fn texts(lines: &[TermLine]) -> Vec<String> {
        let text = |line: &TermLine| line.runs.iter().map(|run| run.text.as_str()).collect();
        lines.iter().map(text).collect()
    }

    #[test]
    fn a_row_that_goes_on_keeps_its_blanks_wherever_a_text_is_cut() {
        let mut row = Row::<Cell>::new(4);
        row[Column(0)].c = 'a';
        let mut whole = Scrolled::default();
        row[Column(3)].flags = Flags::WRAPLINE;
        whole.push_row(&row);
        let cut = whole.take(9);
        assert_eq!(
            (texts(&cut), cut[0].is_wrapped),
            (vec!["a   ".into()], true)
        );
        whole.push_row(&row);
        row[Column(0)].c = ' ';
        row[Column(3)].flags = Flags::empty();
        whole.push_row(&row);
        assert_eq!(texts(&whole.take(9)), ["a   ", ""]);
    }

    #[test]
    fn lines_of_a_text_come_and_go_as_single_ones_do() {
        let mut scrolled = Scrolled::default();
        scrolled.push_text(b"one\r\n\r\nabcdefgh  \r\n", 4, None);
        scrolled.push(TermLine::default());
        scrolled.push_text(b"2\r\n3\r\n4\r\n", 4, None);
        assert_eq!(scrolled.len(), 9);
        scrolled.forget_last(2);
        assert_eq!(scrolled.len(), 7);
        scrolled.bound(7);
        assert_eq!(scrolled.len(), 7);
        let lines = scrolled.take(6);
        assert_eq!(texts(&lines), ["", "abcd", "efgh", "", "", "2"]);
        assert!(lines[1].is_wrapped && lines[2].is_wrapped && !lines[3].is_wrapped);
        assert_eq!((scrolled.len(), scrolled.take(9).len()), (0, 0));
    }
}
