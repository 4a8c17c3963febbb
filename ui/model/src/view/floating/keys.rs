//! The list of keys that can continue a sequence, in columns at the bottom of the screen.

use super::{GAP, Row, cells, column_widths, frame, list};
use crate::layout::Rect;
use crate::view::grid::Grid;

/// The narrowest column in which a shortened description still says enough.
const WIDTH_MIN: u16 = 30;

/// A key and what it does.
#[derive(Debug)]
pub(crate) struct Hint {
    pub(crate) key: String,
    pub(crate) help: String,
}

pub(crate) fn paint(grid: &mut Grid, title: &str, hints: &[Hint]) {
    let size = grid.size;
    let rows: Vec<_> = hints.iter().map(row).collect();
    let available = size.width.saturating_sub(4).saturating_add(GAP);
    let count = column_count(&rows, available, size.height / 2);
    // The top row stays visible.
    let row_count = cells(rows.len()).div_ceil(count);
    let row_count = row_count.min(size.height.saturating_sub(3)).max(1);
    let shown = usize::from(row_count) * usize::from(count);
    let footer = match hints.len().saturating_sub(shown) {
        0 => "Esc cancels".into(),
        hidden => format!("{hidden} more in F1; Esc cancels"),
    };
    let height = size.height.min(row_count + 2);
    let area = size.rows(size.height - height, height);
    grid.cursor.take_if(|(_, y)| *y >= area.y);
    let mut rest = frame(grid, area, title, &footer);
    for rows in rows.chunks(row_count.into()).take(count.into()) {
        let width = rest.width.min((available / count).saturating_sub(GAP));
        list(grid, Rect { width, ..rest }, rows);
        rest = rest.indented(width + GAP);
    }
}

fn row(hint: &Hint) -> Row<'_> {
    Row {
        label: &hint.key,
        detail: &hint.help,
        matches: (0..).take(hint.key.len()).collect(),
        is_selected: false,
    }
}

/// Returns as many columns as fit whole, or more and narrower ones to approach `height` rows.
fn column_count(rows: &[Row<'_>], available: u16, height: u16) -> u16 {
    let (labels, details) = column_widths(rows);
    let width = labels.saturating_add(details).saturating_add(2 * GAP);
    let wanted = cells(rows.len()).div_ceil(height.max(1));
    wanted
        .min(available / WIDTH_MIN)
        .max(available / width)
        .max(1)
}
