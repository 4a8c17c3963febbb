//! Paints the cursors, selections and names of other UIs over a view's rows.

use apex_replica::ids::BufferId;
use apex_replica::selection::Selections;
use apex_replica::text::Span;
use unicode_width::UnicodeWidthStr as _;

use super::grid::{Content, Grid};
use super::margins::Line;
use crate::layout::Rect;
use crate::layout::wrap::{DecoratedRow, Flow};
use crate::theme::scheme::SHADED_ROW;

/// Medium tones, which a theme lightens or darkens until they are readable on its background.
const COLOURS: [&str; 8] = [
    "#d9640a", "#1a9850", "#b04ae0", "#1f8ad6", "#e0408a", "#a08a00", "#009c9c", "#7a70f0",
];
/// The blank cells before a name. The first may hold a cursor.
const GAP_WIDTH: u16 = 2;

/// Another UI's selections in one buffer.
#[derive(Debug)]
pub(crate) struct Peer<'a> {
    pub(crate) name: &'a str,
    pub(crate) number: usize,
    pub(crate) buffer: BufferId,
    pub(crate) selections: Selections,
}

impl Peer<'_> {
    /// Returns a literal style. Without colours, only the modifier remains of it.
    fn style(&self, modifier: &str) -> String {
        format!("{} {modifier}", COLOURS[self.number % COLOURS.len()])
    }

    /// Marks a row that has been painted at `place`. Returns whether it has the primary cursor.
    pub(super) fn mark(
        &self,
        grid: &mut Grid,
        place: Rect,
        row: &DecoratedRow<'_>,
        flow: Flow<'_>,
    ) -> bool {
        for selection in self.selections.touching(Span::new(row.start, row.end)) {
            if !selection.is_empty() {
                self.mark_span(grid, place, row, selection.span());
            } else if flow.shows(row, selection.head) {
                let column = row.column_of(selection.head);
                let x = place.x + column.min(place.width.saturating_sub(1));
                grid.add_style(x, place.y, &self.style("reverse"));
            }
        }
        row.holds(self.selections.primary().head)
    }

    fn mark_span(&self, grid: &mut Grid, place: Rect, row: &DecoratedRow<'_>, span: Span) {
        let (style, glyphs) = (self.style("underline"), row.glyphs.iter());
        for glyph in glyphs.filter(|glyph| (span.q0..span.q1).contains(&glyph.q)) {
            for column in glyph.column..(glyph.column + glyph.width.max(1)).min(place.width) {
                grid.add_style(place.x + column, place.y, &style);
                grid.add_style(place.x + column, place.y, SHADED_ROW);
            }
        }
    }

    /// Writes as much of the name as fits after everything else in the line that has row `y`.
    pub(super) fn label(&self, grid: &mut Grid, lines: &[Line], y: u16) {
        let Some(rest) = lines.iter().map(|line| line.rest).find(|it| it.y >= y) else {
            return;
        };
        let cells = grid.row(rest.y);
        let is_used = |x: &u16| {
            let cell = cells.get(usize::from(*x));
            cell.is_some_and(|cell| grid.content(*cell) != Content::Char(' '))
        };
        let used = (rest.x..rest.right()).rfind(is_used);
        let used = used.map_or(0, |x| x + 1 - rest.x);
        let fits = usize::from(rest.width - used) >= self.name.width() + usize::from(GAP_WIDTH);
        let at = rest.indented(used + if fits { GAP_WIDTH } else { 1 });
        let role = grid.looks.role(&self.style("reverse"));
        grid.words(at, self.name, role);
    }
}
