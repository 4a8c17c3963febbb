//! The rows of a terminal's screen.
//!
//! They come from the terminal's lines, because wrapping its text again would not restore them: a
//! wrapped row can be short, the row after it can be empty, and adjacent cells can look like one
//! cluster.

use std::rc::Rc;

use apex_replica::model::entry::TermLine;
use apex_replica::model::term::Term;
use apex_replica::text::cluster;

use super::decorated::DecoratedRow;
use super::rows::{Glyph, Row, Shown};

/// Visits the rows from the one that holds `from`, until `visit` returns false. Returns the last.
pub(super) fn walk(
    term: &Term,
    from: u64,
    visit: &mut dyn FnMut(&DecoratedRow<'_>) -> bool,
) -> DecoratedRow<'static> {
    let mut row = DecoratedRow::after(term.screen());
    for line in &term.rows {
        advance(&mut row, line);
        row.ends_line = !line.is_wrapped;
        if row.end > from && !visit(&row) {
            return row;
        }
    }
    // As in any text, the position after the last newline has a row.
    row.glyphs.clear();
    (row.start, row.is_last, row.ends_line) = (row.end, true, true);
    visit(&row);
    row
}

/// Returns a row without its first `left` columns.
pub(super) fn cut<'a>(row: &DecoratedRow<'a>, left: u16) -> DecoratedRow<'a> {
    let mut row = row.clone();
    row.glyphs.retain_mut(|glyph| {
        let is_kept = glyph.column >= left || glyph.shown == Shown::Newline;
        glyph.column = glyph.column.saturating_sub(left);
        is_kept
    });
    row
}

/// Replaces a row with the next one, which shows `line`.
fn advance(row: &mut Row, line: &TermLine) {
    row.glyphs.clear();
    row.start = row.end;
    let mut column: u16 = 0;
    let mut push = |count: u32, width: u16, shown: Shown| {
        row.glyphs.push(Glyph {
            q: row.end,
            count,
            column,
            width,
            shown,
        });
        row.end += u64::from(count);
        column = column.saturating_add(width);
    };
    for run in line.shown() {
        if run.text.bytes().all(|byte| matches!(byte, b' '..=b'~')) {
            run.text.chars().for_each(|c| push(1, 1, Shown::Char(c)));
            continue;
        }
        for cell in cluster::cells(&run.text) {
            let count = u32::try_from(cell.chars().count()).unwrap_or(u32::MAX);
            let shown = match cell.chars().next() {
                // The emulator stores none, but a remote daemon must not control the terminal.
                Some(c) if c.is_control() => Shown::Char(char::REPLACEMENT_CHARACTER),
                Some(c) if count == 1 => Shown::Char(c),
                _ => Shown::Cluster(Rc::from(cell)),
            };
            push(count, cluster::width(cell), shown);
        }
    }
    if !line.is_wrapped {
        push(1, 0, Shown::Newline);
    }
}
