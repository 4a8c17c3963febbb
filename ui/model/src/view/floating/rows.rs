//! Paints the rows of a picker or of a menu of completions.

use super::shortening::write_shortened;
use super::{GAP, Row, line, row_role, width_of};
use crate::layout::Rect;
use crate::view::grid::Grid;

/// The widest detail for which a label is cut.
const SHORT_DETAIL_WIDTH_MAX: u16 = 16;

/// Returns the widths of the widest label and of the widest detail.
pub(super) fn column_widths(rows: &[Row<'_>]) -> (u16, u16) {
    let labels = rows.iter().map(|row| width_of(row.label)).max();
    let details = rows.iter().map(|row| width_of(row.detail)).max();
    (labels.unwrap_or(0), details.unwrap_or(0))
}

/// Paints rows with their details in a second column. Long labels are cut to keep short details,
/// such as the kinds of completions, in line. They push long details to the right instead.
pub(super) fn list(grid: &mut Grid, area: Rect, rows: &[Row<'_>]) {
    let (labels, details) = column_widths(rows);
    let beside = area.width.saturating_sub(details.saturating_add(GAP));
    let column = labels.min(beside.max(area.width / 2));
    let is_short = (1..=SHORT_DETAIL_WIDTH_MAX).contains(&details) && beside >= area.width / 2;
    let width = if is_short { column } else { area.width };
    for (y, row) in (0..area.height).zip(rows) {
        let (role, area) = (row_role(grid, row.is_selected), line(area, y));
        grid.fill(area, role);
        let label = Rect { width, ..area };
        let rest = write_shortened(grid, label, row.label, role, &row.matches);
        let dim = grid.looks.over(role, "ui.popup.dim");
        let detail = area.indented(column.max(rest.x - area.x) + GAP);
        write_shortened(grid, detail, row.detail, dim, &[]);
    }
}
