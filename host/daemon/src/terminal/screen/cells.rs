//! Grapheme clusters in the emulator's cells. The emulator itself knows only single code points.

use std::mem::replace;

use alacritty_terminal::grid::Dimensions as _;
use alacritty_terminal::index::{Column, Line, Point};
use alacritty_terminal::term::cell::{Cell, Flags};
use alacritty_terminal::term::{Term, TermMode};
use apex_replica::text::cluster;
use unicode_width::UnicodeWidthChar as _;
use vte::ansi::Handler as _;

use super::events::Said;

/// A blank that takes two cells.
pub(super) const WIDE_BLANK: char = '\u{3000}';

/// Returns the characters of a cell. A tab is shown as a blank.
pub(super) fn chars(cell: &Cell) -> impl DoubleEndedIterator<Item = char> {
    let first = if cell.c == '\t' { ' ' } else { cell.c };
    std::iter::once(first).chain(cell.zerowidth().unwrap_or_default().iter().copied())
}

/// Returns whether `next` would be part of a cell's cluster if it followed it in a text.
pub(super) fn is_extended_by(cell: &Cell, next: char) -> bool {
    let last = chars(cell).next_back();
    last.is_some_and(|last| cluster::may_extend(last, next))
        && cluster::extends_cell(&chars(cell).collect::<String>(), next)
}

/// Adds a character to the cell before the cursor if it belongs there. Returns whether the
/// character was consumed. After a cursor movement, only one without a width can belong there.
pub(super) fn extend(term: &mut Term<Said>, c: char, follows_text: bool) -> bool {
    let is_mark = c.width() == Some(0);
    let Some(place) = before_cursor(term).filter(|_| is_mark || follows_text) else {
        return is_mark;
    };
    let cell = &term.grid()[place];
    if !is_extended_by(cell, c) {
        return false;
    }
    if chars(cell).count() >= cluster::COUNT_MAX {
        return true;
    }
    let is_wide = cluster::width(&chars(cell).chain([c]).collect::<String>()) > 1;
    let place = if is_wide == cell.flags.contains(Flags::WIDE_CHAR) {
        Some(place)
    } else {
        change_width(term, place, is_wide)
    };
    if let Some(place) = place {
        term.grid_mut()[place].push_zerowidth(c);
    }
    true
}

/// Prints a character in a cell of its own.
pub(super) fn print(term: &mut Term<Said>, c: char) {
    if !term.mode().contains(TermMode::INSERT) {
        return term.input(c);
    }
    // The emulator rotates the last cells of the row under the cursor. Half of a wide character
    // there would erase its new neighbour.
    let (grid, width) = (term.grid_mut(), c.width().unwrap_or(0));
    let (point, columns) = (grid.cursor.point, grid.columns());
    if point.column + width < columns {
        let dropped = &mut grid[point.line][Column(columns - width)..];
        dropped.iter_mut().for_each(make_blank);
    }
    term.input(c);
    repair_cursor_row(term);
}

/// Erases the fragments in the cursor's row, since writing over one would erase its neighbour.
pub(super) fn repair_cursor_row(term: &mut Term<Said>) {
    let line = term.grid().cursor.point.line;
    repair_row(term, line);
}

/// Like [`repair_cursor_row`], for any row.
pub(super) fn repair_row(term: &mut Term<Said>, line: Line) {
    let grid = term.grid_mut();
    if has_fragments(&grid[line][..]) {
        erase_fragments(&mut grid[line][..]);
    }
}

/// Returns the first cell of the character before the cursor.
fn before_cursor(term: &Term<Said>) -> Option<Point> {
    let cursor = &term.grid().cursor;
    let mut place = cursor.point;
    if !cursor.input_needs_wrap {
        place.column = Column(place.column.checked_sub(1)?);
    }
    if term.grid()[place].flags.contains(Flags::WIDE_CHAR_SPACER) {
        place.column = Column(place.column.checked_sub(1)?);
    }
    Some(place)
}

/// Prints a cell again with the other width, which may wrap it. Returns its new place, or `None`
/// if there is no room.
fn change_width(term: &mut Term<Said>, place: Point, is_wide: bool) -> Option<Point> {
    if is_wide && place.column == term.last_column() && !term.mode().contains(TermMode::LINE_WRAP) {
        return None;
    }
    let old = term.grid()[place].clone();
    let cursor = &mut term.grid_mut().cursor;
    (cursor.point, cursor.input_needs_wrap) = (place, false);
    let (old_width, blank) = if is_wide { (1, WIDE_BLANK) } else { (2, ' ') };
    if term.mode().contains(TermMode::INSERT) && place.column + old_width < term.columns() {
        term.delete_chars(old_width);
    } else {
        term.erase_chars(old_width);
    }
    repair_cursor_row(term);
    let mut style = old.clone();
    make_blank(&mut style);
    style.flags.remove(Flags::WRAPLINE);
    let template = replace(&mut term.grid_mut().cursor.template, style);
    print(term, blank);
    term.grid_mut().cursor.template = template;
    let place = before_cursor(term)?;
    let cell = &mut term.grid_mut()[place];
    (cell.c, cell.extra) = (old.c, old.extra);
    Some(place)
}

/// Returns whether a row has a part of a wide character without the rest.
pub(super) fn has_fragments(row: &[Cell]) -> bool {
    let parts = Flags::WIDE_CHAR | Flags::WIDE_CHAR_SPACER | Flags::LEADING_WIDE_CHAR_SPACER;
    let mut cells = row.iter().enumerate();
    cells.any(|(column, cell)| cell.flags.intersects(parts) && is_fragment(row, column))
}

/// Replaces the remains of partly erased wide characters with blanks, as xterm does.
pub(super) fn erase_fragments(row: &mut [Cell]) {
    for column in 0..row.len() {
        if is_fragment(row, column) {
            make_blank(&mut row[column]);
        }
    }
}

fn is_fragment(row: &[Cell], column: usize) -> bool {
    let has = |column: usize, flag| row.get(column).is_some_and(|it| it.flags.contains(flag));
    if has(column, Flags::WIDE_CHAR) {
        !has(column + 1, Flags::WIDE_CHAR_SPACER)
    } else if has(column, Flags::WIDE_CHAR_SPACER) {
        column == 0 || !has(column - 1, Flags::WIDE_CHAR)
    } else {
        has(column, Flags::LEADING_WIDE_CHAR_SPACER) && column + 1 < row.len()
    }
}

/// Removes a cell's text and keeps its style.
fn make_blank(cell: &mut Cell) {
    cell.clear_wide();
    cell.flags
        .remove(Flags::WIDE_CHAR_SPACER | Flags::LEADING_WIDE_CHAR_SPACER);
}
