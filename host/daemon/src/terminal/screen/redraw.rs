//! Describes the emulator's state as escape sequences.

use std::ops::Range;

use alacritty_terminal::grid::{Cursor, Dimensions as _, Grid};
use alacritty_terminal::index::{Column, Line};
use alacritty_terminal::term::cell::{Cell, Flags};
use alacritty_terminal::term::{Term, TermMode};
use apex_replica::model::term::Colour;
use unicode_width::UnicodeWidthChar as _;
use vte::ansi::{CursorShape, Handler as _, StandardCharset};

use super::alternate::{Alternate, keyboard};
use super::cells::{WIDE_BLANK, is_extended_by};
use super::events::Said;
use super::lines::{LOOKS, colour_of};
use super::mended::Region;
use super::pen::CHARSETS;
use super::reprint::colour_parameters;

const MODES: [(TermMode, &str); 13] = [
    (TermMode::INSERT, "4"),
    (TermMode::LINE_FEED_NEW_LINE, "20"),
    (TermMode::APP_CURSOR, "?1"),
    (TermMode::LINE_WRAP, "?7"),
    (TermMode::SHOW_CURSOR, "?25"),
    (TermMode::MOUSE_REPORT_CLICK, "?1000"),
    (TermMode::MOUSE_DRAG, "?1002"),
    (TermMode::MOUSE_MOTION, "?1003"),
    (TermMode::FOCUS_IN_OUT, "?1004"),
    (TermMode::UTF8_MOUSE, "?1005"),
    (TermMode::SGR_MOUSE, "?1006"),
    (TermMode::ALTERNATE_SCROLL, "?1007"),
    (TermMode::BRACKETED_PASTE, "?2004"),
];
const ATTRIBUTES: [(Flags, &str); 11] = [
    (Flags::BOLD, ";1"),
    (Flags::DIM, ";2"),
    (Flags::ITALIC, ";3"),
    (Flags::UNDERLINE, ";4"),
    (Flags::DOUBLE_UNDERLINE, ";4:2"),
    (Flags::UNDERCURL, ";4:3"),
    (Flags::DOTTED_UNDERLINE, ";4:4"),
    (Flags::DASHED_UNDERLINE, ";4:5"),
    (Flags::INVERSE, ";7"),
    (Flags::HIDDEN, ";8"),
    (Flags::STRIKEOUT, ";9"),
];

#[derive(Default)]
pub(super) struct Redraw {
    out: String,
    /// The attributes that `out` has selected.
    style: Cell,
}

impl Redraw {
    /// Describes everything but the oldest `skipped` lines of history. The emulator is mutated to
    /// reach its private state, and then put back.
    pub(super) fn all(term: &mut Term<Said>, region: Region, skipped: usize) -> String {
        let (mut redraw, modes) = (Self::default(), *term.mode());
        redraw.tab_stops(term);
        if modes.contains(TermMode::ALT_SCREEN) {
            let alternate = Alternate::hide(term);
            redraw.screen(term, skipped);
            redraw.cursor(term.grid(), &term.grid().cursor, 0);
            alternate.show(term);
            redraw.out += "\x1b[?1049h";
        }
        redraw.screen(term, skipped);
        let mut origin = 0;
        if let Some((top, bottom)) = region {
            redraw.out += &format!("\x1b[{};{}r", top + 1, bottom + 1);
        }
        if modes.contains(TermMode::ORIGIN) {
            redraw.out += "\x1b[?6h";
            origin = region.map_or(0, |(top, _)| top);
        }
        redraw.cursor(term.grid(), &term.grid().cursor, origin);
        redraw.modes(term);
        redraw.out
    }

    fn tab_stops(&mut self, term: &mut Term<Said>) {
        let column = std::mem::replace(&mut term.grid_mut().cursor.point.column, Column(0));
        self.out += "\x1b[3g";
        loop {
            term.move_forward_tabs(1);
            let stop = term.grid().cursor.point.column.0 + 1;
            if stop == term.columns() {
                break;
            }
            self.out += &format!("\x1b[{stop}G\x1bH");
        }
        term.grid_mut().cursor.point.column = column;
    }

    fn modes(&mut self, term: &Term<Said>) {
        for (mode, number) in MODES {
            let action = if term.mode().contains(mode) { 'h' } else { 'l' };
            self.out += &format!("\x1b[{number}{action}");
        }
        if term.mode().contains(TermMode::APP_KEYPAD) {
            self.out += "\x1b=";
        }
        let style = term.cursor_style();
        let shape = match style.shape {
            CursorShape::Underline => 4,
            CursorShape::Beam => 6,
            _ => 2,
        };
        self.out += &format!("\x1b[{} q", shape - u8::from(style.blinking));
    }

    /// Draws the active grid, and sets its saved cursor and keyboard mode.
    fn screen(&mut self, term: &Term<Said>, skipped: usize) {
        let grid = term.grid();
        let history = i32::try_from(grid.history_size().saturating_sub(skipped)).unwrap_or(0);
        let last = grid.bottommost_line().0;
        self.out += "\x1b(B\x1b[H";
        for line in -history..=last {
            self.row(&grid[Line(line)][..], line < last);
        }
        self.cursor(grid, &grid.saved_cursor, 0);
        self.out += "\x1b7";
        let flags = keyboard(*term.mode()).bits();
        if flags != 0 {
            self.out += &format!("\x1b[>{flags}u");
        }
    }

    /// Draws a row and moves to the next one.
    fn row(&mut self, cells: &[Cell], has_next: bool) {
        self.style(&Cell::default());
        self.out += "\x1b[K";
        let flags = cells.last().map_or(Flags::empty(), |cell| cell.flags);
        if !has_next || !flags.contains(Flags::WRAPLINE) {
            let last = cells.iter().rposition(|cell| *cell != Cell::default());
            self.cells(cells, 0..last.map_or(0, |last| last + 1));
            self.out.extend(has_next.then_some("\r\n"));
            return;
        }
        // A placeholder of the right width causes the wrap. The next row erases it.
        let is_padded = flags.contains(Flags::LEADING_WIDE_CHAR_SPACER);
        self.cells(cells, 0..cells.len() - usize::from(is_padded));
        self.out
            .extend([if is_padded { WIDE_BLANK } else { ' ' }, '\r']);
    }

    fn cells(&mut self, row: &[Cell], columns: Range<usize>) {
        let mut cells = row[columns.clone()].iter().zip(columns).peekable();
        let mut previous = None;
        while let Some((cell, column)) = cells.next() {
            if previous.is_some_and(|previous| is_extended_by(previous, cell.c)) {
                // A cursor movement keeps the two cells apart.
                self.out += "\x08\x1b[C";
            }
            previous = Some(cell);
            self.style(cell);
            let is_whole = if cell.flags.contains(Flags::WIDE_CHAR) {
                cells
                    .next_if(|(next, _)| next.flags.contains(Flags::WIDE_CHAR_SPACER))
                    .is_some()
            } else {
                // A wide character needs two cells until its variation selector narrows it.
                let width = cell.c.width();
                width.is_some_and(|width| column + width <= row.len())
            };
            if is_whole {
                self.out.push(cell.c);
                self.out.extend(cell.zerowidth().unwrap_or_default());
            } else if cell.c == '\t' && column + 1 < row.len() {
                // A tab marks a blank cell without painting it, and moves on to the next stop.
                self.out += &format!(" \x08\t\x1b[{}G", column + 2);
            } else {
                self.out.push(' ');
            }
        }
    }

    fn cursor(&mut self, grid: &Grid<Cell>, cursor: &Cursor<Cell>, origin: i32) {
        let (line, mut column) = (cursor.point.line, cursor.point.column.0);
        let (row, mut reprinted) = (&grid[line][..], 0..0);
        if cursor.input_needs_wrap && column + 1 == grid.columns() {
            // Only printing in the last column leaves a wrap pending.
            column -= usize::from(row[column].flags.contains(Flags::WIDE_CHAR_SPACER));
            reprinted = column..row.len();
        }
        self.out += &format!(
            "\x1b(B\x1b[{};{}H",
            (line.0 - origin).max(0) + 1,
            column + 1
        );
        self.cells(row, reprinted);
        self.style(&cursor.template);
        for (index, designator) in CHARSETS.into_iter().zip("()*+".chars()) {
            let is_ascii = cursor.charsets[index] == StandardCharset::Ascii;
            self.out
                .extend(['\x1b', designator, if is_ascii { 'B' } else { '0' }]);
        }
    }

    fn style(&mut self, cell: &Cell) {
        let look = |cell: &Cell| (cell.fg, cell.bg, cell.flags & LOOKS, cell.underline_color());
        let link = cell.hyperlink();
        if link != self.style.hyperlink() {
            let target = link.map_or(";".into(), |link| {
                format!("id={};{}", link.id(), link.uri())
            });
            self.out += &format!("\x1b]8;{target}\x07");
        } else if look(cell) == look(&self.style) {
            return;
        }
        self.style = cell.clone();
        self.out += "\x1b[0";
        let set = ATTRIBUTES
            .iter()
            .filter(|(flag, _)| cell.flags.contains(*flag));
        self.out.extend(set.map(|(_, parameter)| *parameter));
        for (code, colour) in [
            (38, Some(cell.fg)),
            (48, Some(cell.bg)),
            (58, cell.underline_color()),
        ] {
            self.out += &colour_parameters(code, colour.map_or(Colour::Default, colour_of));
        }
        self.out.push('m');
    }
}
