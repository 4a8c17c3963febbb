//! Lines that are not wrapped: one row each, cut to the columns in view.
//!
//! 1. The column of a position depends on everything before it in its line. So that a line of any
//!    length is fast without a cache, only its first [`MEASURED_WIDTH`] columns are measured. After
//!    them, each code point counts as one column when a row's first cluster is chosen.
//! 2. A mark takes the place of the cluster at a cut edge. Clicks and selections therefore need no
//!    special case, and no wide character is ever painted in half.
//! 3. Inline text takes columns, which belong to the cluster after it.

use apex_replica::text::{Span, Text, cluster};

use super::decor::{Decor, width_of};
use super::decorated::DecoratedRow;
use super::rows::{Glyph, Rows, SEGMENT_COUNT, Shape, Shown};

const MEASURED_WIDTH: u16 = 4096;
/// How far back a certain cluster boundary is searched for.
const LOOKBACK_COUNT_MAX: usize = 8 * cluster::COUNT_MAX;

/// One line of a text.
#[derive(Clone, Copy)]
pub(super) struct Line<'t> {
    text: &'t Text,
    shape: Shape,
    decor: Decor<'t>,
    /// The line without its ending and without a BOM.
    content: Span,
}

/// Visits the rows from the line that holds `from`, until `visit` returns false. Returns the last.
/// They have glyphs only if `left`, the first column in view, is given.
pub(super) fn walk<'t>(
    text: &'t Text,
    from: u64,
    (shape, decor): (Shape, Decor<'t>),
    left: Option<u64>,
    visit: &mut dyn FnMut(&DecoratedRow<'_>) -> bool,
) -> DecoratedRow<'t> {
    let mut number = text.line_of(decor.shown(from));
    let mut row = DecoratedRow::after(text.line_start(number));
    loop {
        number += 1;
        (row.start, row.end) = (row.end, text.line_start(number));
        (row.is_last, row.hidden) = (number >= text.line_count(), None);
        row.glyphs.clear();
        let content = Span::new(row.start, row.end - u64::from(!row.is_last));
        if let Some(left) = left {
            Line::new(text, content, shape, decor).fill(&mut row, left);
        }
        row.hide(decor.fold_after(content.q1), text.len());
        if !visit(&row) || row.is_last {
            return row;
        }
        if row.hidden.is_some() {
            number = text.line_of(row.end);
        }
    }
}

impl<'t> Line<'t> {
    fn new(text: &'t Text, content: Span, shape: Shape, mut decor: Decor<'t>) -> Self {
        // Concealed text takes no columns, so the view's width would not bound the work.
        decor.active.take_if(|_| content.len() > SEGMENT_COUNT);
        let start = if content.q0 == 0 {
            text.content_start()
        } else {
            content.q0
        };
        Self {
            text,
            shape,
            decor,
            content: Span::new(start, text.align(content.q1)),
        }
    }

    /// Returns the line that holds `q`.
    pub(super) fn at(text: &'t Text, q: u64, shape: Shape, decor: Decor<'t>) -> Self {
        Self::new(text, text.line_content(decor.shown(q)), shape, decor)
    }

    /// Returns the column of a position in the line.
    pub(super) fn column_of(self, q: u64) -> u64 {
        let Span { q0, q1 } = self.content;
        let q = q.clamp(q0, q1);
        let (reached, column) = self.rows(q0).skip(q, MEASURED_WIDTH);
        if reached == q {
            return u64::from(column + self.lead(q));
        }
        match self.rows(q0).skip(q1, MEASURED_WIDTH) {
            (measured, _) if measured < q => u64::from(MEASURED_WIDTH) + q - measured,
            _ => column.into(),
        }
    }

    /// Returns the cells of the inline text that a cursor at `q` comes after.
    fn lead(self, q: u64) -> u16 {
        if !self.decor.has_inlays {
            return 0;
        }
        let inlays = self.rows(q).inlays_before(q, q + 1);
        let leads = inlays.iter().all(|inlay| inlay.leads);
        if leads { width_of(&inlays) } else { 0 }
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
        let decor = Decor::default();
        Self { decor, ..self }.rows(from).skip(q, MEASURED_WIDTH).0
    }

    /// Adds the glyphs and the inline text from column `left` on to the line's row.
    fn fill(self, row: &mut DecoratedRow<'t>, left: u64) {
        let (width, end, limit) = (self.shape.width.max(1), self.content.q1, row.limit());
        let (from, start) = self.position_at(left);
        let (mut rows, mut x) = (self.rows(from), 0);
        // The cells of inline text that are left of the view.
        let mut hidden = u16::try_from(left - start).unwrap_or(u16::MAX);
        if left > 0 && !self.content.is_empty() {
            let first = (from < end).then(|| rows.next_unit(self.tab_phase(start)));
            let at_end = || (newline(Span::at(end), 0), rows.inlays_before(end, limit));
            let (first, inlays) = first.flatten().unwrap_or_else(at_end);
            if let Some(own) = hidden.checked_sub(width_of(&inlays)) {
                (x, hidden) = (first.width.saturating_sub(own).clamp(1, width), 0);
                let mark = format!("{:<1$}", '‹', usize::from(x));
                row.glyphs.push(replaced(&first, 0, x, &mark));
                if from == end {
                    rows.pass_inlays(limit);
                }
            } else {
                rows = self.rows(from);
            }
        }
        while rows.at() < end {
            if rows.take_ascii(row, &mut x, width) {
                continue;
            }
            let hidden = std::mem::take(&mut hidden);
            let phase = self.tab_phase(left + u64::from(x) - u64::from(hidden));
            let Some((glyph, inlays)) = rows.next_unit(phase) else {
                break;
            };
            let (room, cells) = (width - x, glyph.width + width_of(&inlays));
            let column = rows.place(inlays, i32::from(x) - i32::from(hidden), (width - 1).max(x));
            if cells.saturating_sub(hidden) > room {
                while row.glyphs.pop_if(|it| it.column == width).is_some() {}
                let last = row.glyphs.pop_if(|_| room == 0);
                let last = last.unwrap_or(Glyph { column, ..glyph });
                let cells = width - last.column;
                let mark = format!("{:>1$}", '›', usize::from(cells));
                row.glyphs.push(replaced(&last, last.column, cells, &mark));
                row.inlays = rows.inlays;
                return;
            }
            x = column + glyph.width;
            row.glyphs.push(Glyph { column, ..glyph });
        }
        let inlays = rows.inlays_before(end, limit);
        let column = rows.place(inlays, i32::from(x) - i32::from(hidden), width);
        row.inlays = rows.inlays;
        if end < row.end {
            let glyph = newline(Span::new(end, row.end), column);
            row.glyphs.push(glyph);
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
        Rows::unbroken(self.text.chunks_from(from), from, shape).decorated(self.text, self.decor)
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
