//! The screen of a program, as the emulator has it, in the words of the session.
//!
//! The emulator keeps few of the lines that scrolled off: those that it wraps anew when the width
//! changes. The others are taken from it as they come, which keeps it fast too.

mod alternate;
mod bulk;
mod cells;
mod checkpoint;
mod events;
mod heard;
mod kept;
mod lines;
mod mended;
mod notifications;
mod pen;
mod redraw;
mod reprint;
mod scrolled;
mod sequences;
mod soft_reset;
mod unfinished;

use std::mem::take;

use alacritty_terminal::event::{Event, WindowSize};
use alacritty_terminal::grid::{Dimensions, Grid};
use alacritty_terminal::index::Line;
use alacritty_terminal::term::cell::{Cell, Flags};
use alacritty_terminal::term::{Config, MIN_COLUMNS, Term, TermMode};
use apex_replica::limits;
use apex_replica::model::entry::TermLine;
use apex_replica::model::term::{Frame, mode};
use tokio::time::Instant;
use vte::ansi::{CursorShape, Processor};

use self::alternate::Alternate;
use self::events::Said;
use self::heard::{Heard, Listener};
use self::kept::KeptRows;
use self::lines::line_of;
use self::mended::{Mended, Tracked};
use self::scrolled::Scrolled;
use self::soft_reset::SoftResets;
use self::unfinished::Unfinished;
use super::palette::Palette;
use crate::lock::lock;

/// Lines that the emulator keeps of those that scrolled off.
const KEPT_COUNT: usize = 200;
/// Lines more than that at which it is made to drop the others: below what it would free for it.
const SLACK_COUNT: usize = 700;
/// Most lines that it may keep between two looks: a program that holds a frame back prints many at
/// once.
const HISTORY_COUNT: usize = 5_000;
/// Bytes after which it is looked whether lines scrolled off.
const PIECE_LEN: usize = 1 << 10;

/// A size, as the emulator asks for it.
struct Size((u16, u16));

impl Dimensions for Size {
    fn total_lines(&self) -> usize {
        self.screen_lines()
    }

    fn screen_lines(&self) -> usize {
        self.0.1.max(1).into()
    }

    fn columns(&self) -> usize {
        usize::from(self.0.0).max(MIN_COLUMNS)
    }
}

/// The screen.
pub struct Screen {
    term: Term<Said>,
    tracked: Tracked,
    kept: KeptRows,
    parser: Processor,
    soft_resets: SoftResets,
    unfinished: Unfinished,
    pub(super) palette: Palette,
    /// The absolute numbers of the session's scrollback lines, once it has applied all frames.
    reported: std::ops::Range<u64>,
    said: Said,
    /// Lines of those that the emulator keeps which were taken.
    taken: usize,
    /// Rows of the primary screen that are reported as scrollback while the alternate screen hides
    /// them. Otherwise they would not be in the journal, and a reboot would lose them.
    hidden_count: usize,
    /// Lines that scrolled off and were not told, the oldest first.
    scrolled: Scrolled,
    /// Most of them that are worth telling.
    pub(super) line_count: usize,
    /// Lines that were told and are there no more.
    recalled: u64,
    /// How many lines have scrolled off, those apart that came anew.
    top: u64,
    listener: Listener,
    /// The lines at which new prompts stand, counted like `top`.
    prompts: Vec<u64>,
    /// Where the program says that it is.
    directory: Option<String>,
    title: Option<String>,
    bells: u64,
    replies: Vec<u8>,
    /// What it wants on the user's clipboard.
    copied: Option<String>,
    /// The latest notification that has not been taken.
    notification: Option<String>,
}

impl std::fmt::Debug for Screen {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Screen({} lines wait)", self.scrolled.len())
    }
}

impl Screen {
    /// Returns an empty screen of so many columns and rows, of which at most so many lines are kept
    /// for the next frame.
    #[must_use]
    pub fn new(size: (u16, u16), line_count: usize) -> Self {
        let said = Said::default();
        let config = Config {
            scrolling_history: HISTORY_COUNT,
            kitty_keyboard: true,
            ..Config::default()
        };
        Self {
            term: Term::new(config, &Size(size), said.clone()),
            tracked: Tracked::default(),
            kept: KeptRows::default(),
            parser: Processor::new(),
            soft_resets: SoftResets::default(),
            unfinished: Unfinished::default(),
            palette: Palette::default(),
            reported: 0..0,
            said,
            taken: 0,
            hidden_count: 0,
            scrolled: Scrolled::default(),
            line_count,
            recalled: 0,
            top: 0,
            listener: Listener::default(),
            prompts: Vec::new(),
            directory: None,
            title: None,
            bells: 0,
            replies: Vec::new(),
            copied: None,
            notification: None,
        }
    }

    /// Returns the emulator's cells and cursor.
    #[must_use]
    pub fn grid(&self) -> &Grid<Cell> {
        self.term.grid()
    }

    /// Changes the number of columns and rows, and wraps the emulator's lines again.
    pub fn resize(&mut self, size: (u16, u16)) {
        self.kept.clear();
        self.term.resize(Size(size));
        // The alternate screen is cut off instead of wrapped.
        for row in 0..=self.term.bottommost_line().0 {
            cells::repair_row(&mut self.term, Line(row));
        }
        (self.tracked.region, self.tracked.has_hidden_changes) = (None, true);
        let count = take(&mut self.taken) + take(&mut self.hidden_count);
        self.recall(count);
        self.take_scrolled();
    }

    /// Returns the text of the cursor's line, with the rows that have wrapped into its row.
    pub(super) fn cursor_line(&self, ends_at_cursor: bool) -> String {
        let grid = self.term.grid();
        let cursor = grid.cursor.point;
        let wraps = |line: Line| {
            grid[line][grid.last_column()]
                .flags
                .contains(Flags::WRAPLINE)
        };

        let mut first = cursor.line;
        while first > grid.topmost_line() && wraps(first - 1) {
            first -= 1;
        }

        let mut text = String::new();
        for line in (first.0..=cursor.line.0).map(Line) {
            let row = &grid[line];
            let cells = if ends_at_cursor && line == cursor.line {
                &row[..cursor.column]
            } else {
                &row[..]
            };
            text.extend(cells.iter().map(|cell| cell.c));
        }
        text
    }

    /// Takes what the program prints.
    pub fn feed(&mut self, bytes: &[u8]) {
        if self.unfinished.bytes().is_empty() && self.update_end().is_none() {
            self.kept.expect(self.term.grid(), bytes);
        } else {
            self.kept.clear();
        }
        self.unfinished.push(bytes);
        let mut rest = bytes;
        while let Some((end, heard)) = self.listener.next(rest) {
            self.feed_pieces(&rest[..end]);
            rest = &rest[end..];
            match heard {
                Heard::Directory(directory) => self.directory = Some(directory),
                Heard::Notification(text) => self.notification = Some(text),
                // What fills the screen has no prompts that outlast it.
                Heard::Prompt if self.term.mode().contains(TermMode::ALT_SCREEN) => {}
                Heard::Prompt => {
                    let row = self.term.grid().cursor.point.line.0;
                    self.prompts
                        .push(self.top + u64::try_from(row).unwrap_or(0));
                }
            }
        }
        if !self.feed_bulk(rest) {
            self.feed_pieces(rest);
        }
        self.take_said();
    }

    fn feed_pieces(&mut self, bytes: &[u8]) {
        for piece in bytes.chunks(PIECE_LEN) {
            self.advance(piece);
            self.take_scrolled();
        }
    }

    /// Gives the emulator a piece.
    fn advance(&mut self, mut piece: &[u8]) {
        loop {
            let reset = self.soft_resets.find(piece);
            let before;
            (before, piece) = piece.split_at(reset.unwrap_or(piece.len()));
            self.parser
                .advance(&mut Mended::new(&mut self.term, &mut self.tracked), before);
            if reset.is_none() {
                return;
            }
            // The reset must follow any output that a synchronized update holds back.
            self.flush_update();
            Mended::new(&mut self.term, &mut self.tracked).soft_reset();
        }
    }

    /// Returns when an update that the program holds back is shown although it has not ended.
    pub(super) fn update_end(&self) -> Option<Instant> {
        self.parser
            .sync_timeout()
            .sync_timeout()
            .map(Instant::from_std)
    }

    /// Shows an update whose time is over.
    pub(super) fn end_update(&mut self) {
        if self.update_end().is_some_and(|end| end <= Instant::now()) {
            self.flush_update();
        }
    }

    /// Applies the output of an unfinished synchronized update. Returns whether there was one.
    pub(super) fn flush_update(&mut self) -> bool {
        let is_pending = self.update_end().is_some();
        if is_pending {
            self.kept.clear();
            self.parser
                .stop_sync(&mut Mended::new(&mut self.term, &mut self.tracked));
            self.take_scrolled();
            self.take_said();
        }
        is_pending
    }

    /// Returns where the program says that it is.
    pub(super) fn directory(&self) -> Option<String> {
        self.directory.clone()
    }

    /// Returns what the program wants on the user's clipboard since that was asked last.
    pub(super) fn take_copied(&mut self) -> Option<String> {
        self.copied.take()
    }

    /// Takes the latest notification, if there is one and `admit` agrees. It counts as a bell, so
    /// that the terminal stays marked after the message is gone.
    pub(super) fn take_notification(&mut self, admit: impl FnOnce() -> bool) -> Option<String> {
        let text = self.notification.take_if(|_| admit())?;
        self.bells += 1;
        Some(text)
    }

    /// Returns what the program is to be answered.
    pub(super) fn take_replies(&mut self) -> Vec<u8> {
        take(&mut self.replies)
    }

    /// Returns the screen; with what scrolled off since that was told last, or without it.
    pub fn frame(&mut self, has_scrolled: bool) -> Frame {
        self.reported.end = self.scrollback_end(has_scrolled);
        let oldest = self.reported.end.saturating_sub(self.line_count as u64);
        self.reported.start = self.reported.start.max(oldest);
        let grid = self.term.grid();
        let cursor = grid.cursor.point;
        let is_visible = self.term.mode().contains(TermMode::SHOW_CURSOR);
        let number = |number: usize| u16::try_from(number).unwrap_or(u16::MAX);
        let row = usize::try_from(cursor.line.0).unwrap_or(0);
        Frame {
            columns: number(grid.columns()),
            rows: self.kept.lines(grid),
            recalled: take(&mut self.recalled),
            scrolled: if has_scrolled {
                self.scrolled.take(self.line_count)
            } else {
                Vec::new()
            },
            cursor: (number(row), number(cursor.column.0), is_visible),
            modes: self.modes(),
            title: self.title.take(),
            cwd: None,
            bells: take(&mut self.bells),
            prompts: if has_scrolled {
                let line = |line| i64::try_from(i128::from(line) - i128::from(self.top));
                let prompts = take(&mut self.prompts).into_iter();
                prompts.filter_map(|prompt| line(prompt).ok()).collect()
            } else {
                Vec::new()
            },
        }
    }

    /// Returns the absolute number that the first row has in the session after the next frame.
    fn scrollback_end(&self, has_scrolled: bool) -> u64 {
        let added = if has_scrolled {
            self.scrolled.len().min(self.line_count)
        } else {
            0
        };
        let end = self.reported.end.saturating_sub(self.recalled);
        end.max(self.reported.start) + added as u64
    }

    /// Takes the lines that scrolled off since the last look.
    fn take_scrolled(&mut self) {
        let has_hidden_changes = take(&mut self.tracked.has_hidden_changes);
        // The alternate screen has no scrollback of its own.
        let is_alternate = self.term.mode().contains(TermMode::ALT_SCREEN);
        if is_alternate && !has_hidden_changes {
            return;
        }
        let count = take(&mut self.hidden_count);
        self.recall(count);
        if is_alternate {
            let alternate = Alternate::hide(&mut self.term);
            self.take_history();
            self.take_hidden_rows();
            alternate.show(&mut self.term);
        } else {
            self.take_history();
        }
    }

    /// Adds the rows of the primary screen to the scrollback, up to the last one that is not blank.
    fn take_hidden_rows(&mut self) {
        let grid = self.term.grid();
        let rows = (0..=grid.bottommost_line().0).map(|row| line_of(&grid[Line(row)]));
        let mut lines: Vec<TermLine> = rows.collect();
        while lines.pop_if(|line| line.runs.is_empty()).is_some() {}
        if let Some(last) = lines.last_mut() {
            last.is_wrapped = false;
        }
        self.hidden_count = lines.len();
        self.top += lines.len() as u64;
        lines.into_iter().for_each(|line| self.scrolled.push(line));
    }

    /// Takes the new lines of the primary screen's history.
    fn take_history(&mut self) {
        let count = self.term.grid().history_size();
        if take(&mut self.tracked.is_history_cleared) {
            // The program has cleared them, and all before them.
            self.scrolled.clear();
            (self.recalled, self.taken) = (u64::MAX, 0);
        }
        let new = i32::try_from(count - self.taken).unwrap_or(i32::MAX);
        let grid = self.term.grid();
        (-new..0).for_each(|line| self.scrolled.push_row(&grid[Line(line)]));
        self.top += (count - self.taken) as u64;
        self.taken = count;
        if self.taken > KEPT_COUNT + SLACK_COUNT {
            self.keep_history(KEPT_COUNT);
            self.taken = KEPT_COUNT;
        }
        if self.scrolled.len() > 2 * self.line_count {
            self.scrolled.bound(self.line_count);
        }
    }

    /// Leaves the emulator so many of the lines that scrolled off last.
    fn keep_history(&mut self, count: usize) {
        let grid = self.term.grid_mut();
        grid.update_history(count);
        grid.update_history(HISTORY_COUNT);
    }

    /// Forgets the last lines that were taken: they come anew.
    fn recall(&mut self, count: usize) {
        let untold = count.min(self.scrolled.len());
        self.scrolled.forget_last(untold);
        self.recalled = self.recalled.saturating_add((count - untold) as u64);
        self.top = self.top.saturating_sub(count as u64);
    }

    fn take_said(&mut self) {
        let said = take(&mut *lock(&self.said.0));
        for event in said {
            match event {
                Event::PtyWrite(text) => self.replies.extend(known_flags(text).into_bytes()),
                Event::ClipboardStore(_, text) => self.copied = Some(text),
                Event::Title(title) => self.title = Some(title_of(&title)),
                Event::ResetTitle => self.title = Some(String::new()),
                Event::Bell => self.bells += 1,
                Event::ColorRequest(index, reply) => {
                    let colour = self.palette.colour(index);
                    self.replies.extend(reply(colour).into_bytes());
                }
                Event::TextAreaSizeRequest(reply) => {
                    let number = |number: usize| u16::try_from(number).unwrap_or(u16::MAX);
                    let size = WindowSize {
                        num_lines: number(self.term.screen_lines()),
                        num_cols: number(self.term.columns()),
                        cell_width: 0,
                        cell_height: 0,
                    };
                    self.replies.extend(reply(size).into_bytes());
                }
                // What is on the clipboard is the user's; the others are for a terminal with a
                // window.
                _ => {}
            }
        }
    }

    fn modes(&self) -> u64 {
        let all = self.term.mode();
        let drag = TermMode::MOUSE_DRAG | TermMode::MOUSE_MOTION;
        let bits = [
            (TermMode::ALT_SCREEN, mode::ALTERNATE),
            (TermMode::APP_CURSOR, mode::CURSOR_KEYS),
            (TermMode::BRACKETED_PASTE, mode::PASTE),
            (TermMode::MOUSE_MODE, mode::MOUSE),
            (drag, mode::DRAG),
            (TermMode::MOUSE_MOTION, mode::MOTION),
            (TermMode::SGR_MOUSE, mode::MOUSE_DECIMAL),
            (TermMode::FOCUS_IN_OUT, mode::FOCUS),
            (TermMode::ALTERNATE_SCROLL, mode::WHEEL_KEYS),
            (TermMode::DISAMBIGUATE_ESC_CODES, mode::CLEAR_KEYS),
            (TermMode::REPORT_ALL_KEYS_AS_ESC, mode::ALL_KEYS),
        ];
        let bits = bits.into_iter().filter(|(of, _)| all.intersects(*of));
        let style = self.term.cursor_style();
        let shape = match style.shape {
            CursorShape::Underline => 4,
            CursorShape::Beam => 6,
            CursorShape::Block | CursorShape::HollowBlock | CursorShape::Hidden => 2,
        };
        let shape: u64 = shape - u64::from(style.blinking);
        bits.fold(shape << mode::CURSOR_SHIFT, |all, (_, bit)| all | bit)
    }
}

/// Returns an answer to the program; where that names flags of kitty's keyboard protocol, only
/// those that mean something here.
fn known_flags(answer: String) -> String {
    const KNOWN: u8 = 0b1001;
    let flags = answer
        .strip_prefix("\x1b[?")
        .and_then(|rest| rest.strip_suffix('u'));
    match flags.and_then(|flags| flags.parse::<u8>().ok()) {
        Some(flags) => format!("\x1b[?{}u", flags & KNOWN),
        None => answer,
    }
}

/// Returns a title as one line that is not too long.
fn title_of(title: &str) -> String {
    let shown = title.chars().filter(|c| !c.is_control());
    shown.take(limits::NAME_LEN_MAX / 4).collect()
}

#[cfg(test)]
mod tests;
