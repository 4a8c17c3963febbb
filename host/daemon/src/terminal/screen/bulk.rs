//! Text that comes in bulk: of most of its lines the emulator need not know.
//!
//! When the screen is full of lines that scroll, whatever stands between the first and the last
//! rows of a piece only passes through it. These rows stay the bytes that they came as, and the
//! emulator gets those before and behind them, with the colours that are set in between, so that it
//! stands where it would stand anyway. Who wants the rows after all has them from an emulator of
//! their own. What leaves a region that scrolls, or the alternate screen, nobody will want.

use alacritty_terminal::grid::Dimensions;
use alacritty_terminal::index::{Column, Line};
use alacritty_terminal::term::TermMode;
use alacritty_terminal::term::cell::{Cell, Flags};
use apex_replica::model::entry::TermLine;

use super::lines::line_of;
use super::scrolled::Styled;
use super::sequences::{ESCAPE, pieces};
use super::{HISTORY_COUNT, Screen, pen};

/// Bytes from which on it is worth a look.
pub(super) const LEN_MIN: usize = 8 << 10;

/// Lines that the emulator gets beside those that fill the screen.
const TAIL_COUNT: usize = 100;
/// What ends a line on a pty.
const LINE_END: &[u8] = b"\r\n";

/// The first and the last of the rows that scroll, and whether what leaves them is kept.
#[derive(Clone, Copy)]
struct Page {
    top: i32,
    bottom: i32,
    is_kept: bool,
}

impl Page {
    /// Returns the rows above the last one.
    const fn rows(self) -> std::ops::Range<i32> {
        self.top..self.bottom
    }
}

/// A piece of text whose middle need not pass through the emulator.
struct Parts<'a> {
    page: Page,
    head: &'a [u8],
    middle: &'a [u8],
    tail: &'a [u8],
    has_looks: bool,
}

impl Screen {
    /// Takes a piece if it is text and long. Returns whether it did.
    pub(super) fn feed_bulk(&mut self, bytes: &[u8]) -> bool {
        let Some(parts) = self.parts(bytes) else {
            return false;
        };
        let page = parts.page;
        self.feed_pieces(parts.head);
        self.end_row();
        if !self.has_passed(page, parts.head) {
            self.feed_pieces(parts.middle);
            self.feed_pieces(parts.tail);
            return true;
        }
        if page.is_kept {
            self.keep_middle(&parts);
        }
        if parts.has_looks {
            self.advance(&looks_behind(parts.middle));
            // Its row has the ground that is set now.
            let row = Line(page.bottom);
            self.term.grid_mut().reset_region(row..=row);
        }
        if !page.is_kept {
            self.feed_pieces(parts.tail);
            return true;
        }
        let before = self.term.grid().history_size();
        self.advance(parts.tail);
        let new = self.term.grid().history_size() - before;
        // Of these the first are on their way already; the others are the last of the tail.
        self.keep_history(new.saturating_sub(page.rows().len()));
        self.taken = 0;
        self.take_scrolled();
        true
    }

    /// Takes what is on the screen, the cursor's blank row apart, and then the middle: so they
    /// scroll off.
    fn keep_middle(&mut self, parts: &Parts<'_>) {
        let grid = self.term.grid();
        let before = self.scrolled.len();
        let rows = parts.page.rows();
        rows.for_each(|row| self.scrolled.push_row(&grid[Line(row)]));
        let look = &grid.cursor.template;
        let has_looks = parts.has_looks || *look != Cell::default();
        let look = has_looks.then(|| Styled {
            initial: look.clone(),
            draw,
        });
        self.scrolled.push_text(parts.middle, grid.columns(), look);
        self.top += (self.scrolled.len() - before) as u64;
    }

    /// Returns the rows in which text scrolls; none where it scrolls above others and is kept.
    fn page(&self) -> Option<Page> {
        let last = i32::try_from(self.term.screen_lines()).unwrap_or(i32::MAX) - 1;
        let (top, bottom) = self.tracked.region.unwrap_or((0, last));
        let is_kept = top == 0 && !self.term.mode().contains(TermMode::ALT_SCREEN);
        (bottom == last || !is_kept).then_some(Page {
            top,
            bottom,
            is_kept,
        })
    }

    /// Returns the parts of a piece that is worth it.
    fn parts<'a>(&self, bytes: &'a [u8]) -> Option<Parts<'a>> {
        let mode = self.term.mode();
        let is_plain = mode.contains(TermMode::LINE_WRAP)
            && !mode.intersects(TermMode::INSERT | TermMode::ORIGIN)
            && pen::has_ascii(&self.term)
            && self.update_end().is_none();
        if bytes.len() < LEN_MIN || !is_plain {
            return None;
        }
        let page = self.page()?;
        if !is_text(bytes) {
            return None;
        }
        let has_looks = memchr::memchr(ESCAPE, bytes).is_some();
        let count = page.rows().len() + 2;
        let head = memchr::memchr_iter(b'\n', bytes).nth(count);
        // Some more lines come back when the screen grows.
        let tail_count = count + if page.is_kept { TAIL_COUNT } else { 0 };
        let tail = memchr::memrchr_iter(b'\n', bytes).nth(tail_count);
        let (head, tail) = match head.zip(tail) {
            Some((head, tail)) if head < tail => (head + 1, tail + 1),
            _ if has_looks => return None,
            _ => self.rows_in(bytes, (count, tail_count))?,
        };
        // What the emulator gets has to stay with it until it is taken.
        let rows = (bytes.len() - tail) / self.term.columns() + tail_count;
        (head < tail && rows < HISTORY_COUNT).then(|| Parts {
            page,
            head: &bytes[..head],
            middle: &bytes[head..tail],
            tail: &bytes[tail..],
            has_looks,
        })
    }

    /// Returns where the parts of few and long lines begin: each with a row.
    fn rows_in(&self, bytes: &[u8], counts: (usize, usize)) -> Option<(usize, usize)> {
        let (columns, cursor) = (self.term.columns(), &self.term.grid().cursor);
        let first = cursor.point.column.0 + usize::from(cursor.input_needs_wrap);
        let start_of_row = |at: usize| {
            let start = match memchr::memrchr(b'\n', &bytes[..at]) {
                Some(end) => end + 1 + (at - end - 1) / columns * columns,
                None => ((at + first) / columns * columns).checked_sub(first)?,
            };
            // A line that ends with its row has no row behind it.
            let rest = &bytes[start..];
            let end_len = if rest.starts_with(LINE_END) {
                LINE_END.len()
            } else {
                usize::from(rest.starts_with(b"\n"))
            };
            Some(start + end_len)
        };
        let len = columns + LINE_END.len();
        let tail = bytes.len().checked_sub(counts.1 * len)?;
        Some((start_of_row(counts.0 * len)?, start_of_row(tail)?))
    }

    /// Leads from the end of a full row to the start of the next one, where the line goes on.
    fn end_row(&mut self) {
        let grid = self.term.grid();
        if !grid.cursor.input_needs_wrap {
            return;
        }
        let last = Column(grid.columns() - 1);
        self.feed_pieces(LINE_END);
        let grid = self.term.grid_mut();
        let row = Line(grid.cursor.point.line.0 - 1);
        grid[row][last].flags.insert(Flags::WRAPLINE);
    }

    /// Returns whether the screen has the last rows of a text, and the cursor a blank row below:
    /// not so where a sequence swallowed the text that began before it.
    fn has_passed(&self, page: Page, text: &[u8]) -> bool {
        let grid = self.term.grid();
        let cursor = grid.cursor.point;
        if cursor.line != page.bottom || cursor.column != Column(0) || grid.cursor.input_needs_wrap
        {
            return false;
        }
        let text = pieces(text).flat_map(|(shown, _)| shown);
        let text: Vec<u8> = text.copied().collect();
        let mut rest = &text[..];
        let has_row = |row: i32| {
            let shown = line_of(&grid[Line(row)]);
            if !shown.is_wrapped {
                let Some(line) = rest.strip_suffix(LINE_END) else {
                    return false;
                };
                let blanks = line.iter().rev().take_while(|byte| **byte == b' ');
                rest = &line[..line.len() - blanks.count()];
            }
            let shown: String = shown.shown().map(|run| run.text.as_str()).collect();
            let before = rest.strip_suffix(shown.as_bytes());
            rest = before.unwrap_or_default();
            before.is_some()
        };
        page.rows().rev().all(has_row) && line_of(&grid[Line(page.bottom)]).runs.is_empty()
    }
}

/// Returns the rows that a text makes on a screen of so many columns, where `look` is set before.
fn draw(text: &[u8], columns: usize, look: &Cell, row_count: usize) -> Vec<TermLine> {
    let columns = u16::try_from(columns).unwrap_or(u16::MAX);
    let mut screen = Screen::new((columns, 2), row_count);
    screen.term.grid_mut().cursor.template = look.clone();
    screen.feed_pieces(text);
    screen.end_row();
    let mut rows = screen.scrolled.take(row_count);
    // The cursor is in the row below the last one.
    rows.push(line_of(&screen.term.grid()[Line(0)]));
    rows
}

/// Returns the sequences that set what is set behind a text.
fn looks_behind(text: &[u8]) -> Vec<u8> {
    let resets = [b"\x1b[0m".as_slice(), b"\x1b[m"];
    let resets = resets.map(|reset| memchr::memmem::rfind(text, reset));
    let from = resets.into_iter().flatten().max().unwrap_or(0);
    let sequences = pieces(&text[from..]).map(|(_, sequence)| sequence);
    let looks = sequences.filter(|sequence| sequence.ends_with(b"m"));
    looks.flatten().copied().collect()
}

/// Returns whether bytes are printable ASCII characters and lines that end as a pty ends them, with
/// colours and what erases to the line's end in between.
fn is_text(bytes: &[u8]) -> bool {
    let is_shown = |byte: &u8| matches!(byte, b' '..=b'~' | b'\r' | b'\n');
    // Without an end in between it is several bytes at a time.
    let is_shown = |piece: &[u8]| piece.iter().fold(true, |all, byte| all & is_shown(byte));
    let is_known = |sequence: &[u8]| match sequence {
        [] | [_] | [_, b'['] => true,
        [_, b'[', .., end] => matches!(end, b'm' | b'K' | b'0'..=b'9' | b';' | b':'),
        _ => false,
    };
    let is_text = pieces(bytes)
        .all(|(shown, sequence)| shown.chunks(1024).all(is_shown) && is_known(sequence));
    let count = |wanted: u8| memchr::memchr_iter(wanted, bytes).count();
    // What is cut off at both ends apart.
    let is_ended = |end: usize| end == 0 || bytes[end - 1] == b'\r';
    let (first, last) = (bytes.first() == Some(&b'\n'), bytes.last() == Some(&b'\r'));
    is_text
        && memchr::memchr_iter(b'\n', bytes).all(is_ended)
        && count(b'\r') + usize::from(first) == count(b'\n') + usize::from(last)
}
