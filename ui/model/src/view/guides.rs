//! Paints the optional guides in a file's text: rulers, and marks for blanks.

use apex_replica::text::Text;

use super::grid::Grid;
use super::preferences::Whitespace;
use crate::layout::Rect;
use crate::layout::wrap::{Glyph, Row, Shown};

/// Blanks are not marked as trailing if their line has more of them than this.
const TRAILING_COUNT_MAX: usize = 4096;

/// Paints a ruler after each of these numbers of columns. `left` is the first column in `area`.
pub(super) fn rulers(grid: &mut Grid, area: Rect, columns: &[Option<u16>], left: u64) {
    let cells = columns.iter().flatten().filter_map(|column| {
        let x = u16::try_from(u64::from(*column).checked_sub(left)?).ok()?;
        (x < area.width).then(|| area.x + x)
    });
    for x in cells {
        for y in area.y..area.bottom() {
            grid.add_style(x, y, "ui.virtual.ruler");
        }
    }
}

/// Marks the blanks of a row that has been painted at `place`.
pub(super) fn whitespace(grid: &mut Grid, place: Rect, text: &Text, row: &Row, which: Whitespace) {
    let glyphs = match which {
        Whitespace::Off => return,
        Whitespace::Trailing => trailing(text, row),
        Whitespace::All => &row.glyphs,
    };
    for glyph in glyphs.iter().filter(|glyph| glyph.column < place.width) {
        let x = place.x + glyph.column;
        if let Some(mark) = mark_of(glyph)
            && let Some(role) = grid.row(place.y).get(usize::from(x)).map(|cell| cell.role)
        {
            let role = grid.looks.over(role, "ui.virtual.whitespace");
            grid.set(Rect::cell(x, place.y), mark, role);
        }
    }
}

const fn mark_of(glyph: &Glyph) -> Option<char> {
    match glyph.shown {
        Shown::Char(' ') => Some('·'),
        Shown::Char('\u{a0}' | '\u{202f}') => Some('°'),
        Shown::Tab => Some('→'),
        _ => None,
    }
}

/// Returns the glyphs of a row after which its line has only blanks.
fn trailing<'a>(text: &Text, row: &'a Row) -> &'a [Glyph] {
    let is_text = |glyph: &Glyph| mark_of(glyph).is_none() && glyph.shown != Shown::Newline;
    let last = row.glyphs.iter().rposition(is_text);
    let blanks = &row.glyphs[last.map_or(0, |last| last + 1)..];
    let ends_line = |first: &Glyph| {
        let rest = text.chars_from(first.q).chain(['\n']);
        let is_blank = |c: &char| matches!(c, ' ' | '\t' | '\r' | '\u{a0}' | '\u{202f}');
        rest.take(TRAILING_COUNT_MAX).find(|c| !is_blank(c)) == Some('\n')
    };
    match blanks.first() {
        Some(first) if first.shown != Shown::Newline && ends_line(first) => blanks,
        _ => &[],
    }
}
