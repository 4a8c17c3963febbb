//! Lines that are not wrapped: one row each, cut to the columns in view.
//!
//! 1. The column of a position depends on everything before it in its line. So that a line of any
//!    length is fast without a cache, only its first [`MEASURED_WIDTH`] columns are measured. After
//!    them, each code point counts as one column when a row's first cluster is chosen.
//! 2. A mark takes the place of the cluster at a cut edge. Clicks and selections therefore need no
//!    special case, and no wide character is ever painted in half.

use apex_core::text::{Span, Text, cluster};

use super::rows::{Glyph, Row, Rows, Shape, Shown};

const MEASURED_WIDTH: u16 = 4096;
/// How far back a certain cluster boundary is searched for.
const LOOKBACK_COUNT_MAX: usize = 8 * cluster::COUNT_MAX;

/// One line of a text.
#[derive(Clone, Copy)]
pub(super) struct Line<'t> {
    text: &'t Text,
    shape: Shape,
    /// The line without its ending and without a BOM.
    content: Span,
}

/// Visits the rows from the line that holds `from`, until `visit` returns false. Returns the last.
/// They have glyphs only if `left`, the first column in view, is given.
pub(super) fn walk(
    text: &Text,
    from: u64,
    shape: Shape,
    left: Option<u64>,
    visit: &mut dyn FnMut(&Row) -> bool,
) -> Row {
    let mut number = text.line_of(from);
    let mut row = Row {
        end: text.line_start(number),
        ..Row::default()
    };
    loop {
        number += 1;
        (row.start, row.end) = (row.end, text.line_start(number));
        row.is_last = number >= text.line_count();
        row.glyphs.clear();
        if let Some(left) = left {
            let content = Span::new(row.start, row.end - u64::from(!row.is_last));
            Line::new(text, content, shape).fill(&mut row, left);
        }
        if !visit(&row) || row.is_last {
            return row;
        }
    }
}

impl<'t> Line<'t> {
    fn new(text: &'t Text, content: Span, shape: Shape) -> Self {
        let start = if content.q0 == 0 {
            text.content_start()
        } else {
            content.q0
        };
        Self {
            text,
            shape,
            content: Span::new(start, text.align(content.q1)),
        }
    }

    /// Returns the line that holds `q`.
    pub(super) fn at(text: &'t Text, q: u64, shape: Shape) -> Self {
        Self::new(text, text.line_content(q), shape)
    }

    /// Returns the column of a position in the line.
    pub(super) fn column_of(self, q: u64) -> u64 {
        let Span { q0, q1 } = self.content;
        let q = q.clamp(q0, q1);
        let (reached, column) = self.rows(q0).skip(q, MEASURED_WIDTH);
        if reached == q {
            return column.into();
        }
        match self.rows(q0).skip(q1, MEASURED_WIDTH) {
            (measured, _) if measured < q => u64::from(MEASURED_WIDTH) + q - measured,
            _ => column.into(),
        }
    }

    /// Returns the cluster that covers a column, or else the line's end, and the column where that
    /// starts.
    pub(super) fn position_at(self, column: u64) -> (u64, u64) {
        let Span { q0, q1 } = self.content;
        if column == 0 {
            return (q0, 0);
        }
        let near = u16::try_from(column).map_or(MEASURED_WIDTH, |it| it.min(MEASURED_WIDTH));
        let (measured, start) = self.rows(q0).skip(q1, near);
        let far = measured.saturating_add(column - u64::from(near)).min(q1);
        match self.cluster_start(measured, far) {
            q if q == measured => (q, start.into()),
            q => (q, u64::from(MEASURED_WIDTH) + q - measured),
        }
    }

    /// Returns the start of the cluster that holds `q`, given an earlier cluster boundary.
    fn cluster_start(self, boundary: u64, q: u64) -> u64 {
        if q == boundary || q == self.content.q1 {
            return q;
        }
        let rights = self.text.chars_before(q + 1);
        let pairs = self.text.chars_before(q).zip(rights);
        let joined = pairs
            .take(LOOKBACK_COUNT_MAX)
            .take_while(|(left, right)| cluster::may_extend(*left, *right));
        let from = (q - joined.count() as u64).max(boundary);
        self.rows(from).skip(q, MEASURED_WIDTH).0
    }

    /// Adds the glyphs from column `left` on to the line's row.
    fn fill(self, row: &mut Row, left: u64) {
        let (width, end) = (self.shape.width.max(1), self.content.q1);
        let (from, start) = self.position_at(left);
        let (mut rows, mut x) = (self.rows(from), 0);
        if left > 0 && !self.content.is_empty() {
            let first = (from < end).then(|| rows.next_glyph(self.tab_phase(start)));
            let first = first.flatten().unwrap_or_else(|| newline(Span::at(end), 0));
            let hidden = u16::try_from(left - start).unwrap_or(u16::MAX);
            x = first.width.saturating_sub(hidden).clamp(1, width);
            let mark = format!("{:<1$}", '‹', usize::from(x));
            row.glyphs.push(replaced(&first, 0, x, &mark));
        }
        while rows.at() < end {
            if rows.take_ascii(row, &mut x, width) {
                continue;
            }
            let Some(glyph) = rows.next_glyph(self.tab_phase(left + u64::from(x))) else {
                break;
            };
            let (column, room) = (x, width - x);
            if glyph.width > room {
                let last = row.glyphs.pop_if(|_| room == 0);
                let last = last.unwrap_or(Glyph { column, ..glyph });
                let cells = width - last.column;
                let mark = format!("{:>1$}", '›', usize::from(cells));
                return row.glyphs.push(replaced(&last, last.column, cells, &mark));
            }
            x += glyph.width;
            row.glyphs.push(Glyph { column, ..glyph });
        }
        if end < row.end {
            row.glyphs.push(newline(Span::new(end, row.end), x));
        }
    }

    /// Returns a column's distance from the tab stop before it.
    fn tab_phase(self, column: u64) -> u16 {
        u16::try_from(column % u64::from(self.shape.tab.max(1))).unwrap_or(0)
    }

    fn rows(self, from: u64) -> Rows<'t, impl Iterator<Item = &'t str>> {
        let shape = Shape {
            width: u16::MAX,
            ..self.shape
        };
        Rows::unbroken(self.text.chunks_from(from), from, shape)
    }
}

fn newline(at: Span, column: u16) -> Glyph {
    Glyph {
        q: at.q0,
        count: u32::try_from(at.len()).unwrap_or(0),
        column,
        width: 0,
        shown: Shown::Newline,
    }
}

/// Returns a mark that takes the place of a glyph.
fn replaced(glyph: &Glyph, column: u16, width: u16, mark: &str) -> Glyph {
    Glyph {
        q: glyph.q,
        count: glyph.count,
        column,
        width,
        shown: Shown::Spelled(mark.into()),
    }
}
