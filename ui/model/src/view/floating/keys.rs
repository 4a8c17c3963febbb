//! The list of keys that can continue a sequence, in columns at the bottom of the screen.

use super::{GAP, Row, cells, frame, list, skip, width_of};
use crate::layout::Rect;
use crate::view::grid::Grid;

/// A key and what it does.
#[derive(Debug)]
pub(crate) struct Hint {
    pub(crate) key: String,
    pub(crate) help: String,
    /// Replaces the help if the list would take more than half of the screen.
    pub(crate) name: String,
}

pub(crate) fn paint(grid: &mut Grid, title: &str, hints: &[Hint]) {
    let size = grid.size;
    let inner_width = size.width.saturating_sub(4);
    let mut columns = Columns::new(hints, |hint| &hint.help, inner_width);
    if columns.height > size.height / 2 {
        columns = Columns::new(hints, |hint| &hint.name, inner_width);
    }
    // The top row stays visible.
    let row_count = columns.height.min(size.height.saturating_sub(3)).max(1);
    let shown = usize::from(row_count) * usize::from(columns.count);
    let footer = match hints.len().saturating_sub(shown) {
        0 => "Esc cancels".into(),
        hidden => format!("{hidden} more in F1; Esc cancels"),
    };
    let height = size.height.min(row_count + 2);
    let area = Rect {
        x: 0,
        y: size.height - height,
        width: size.width,
        height,
    };
    let mut rest = frame(grid, area, title, &footer);
    for rows in columns
        .rows
        .chunks(row_count.into())
        .take(columns.count.into())
    {
        let width = rest.width.min(columns.width);
        list(grid, Rect { width, ..rest }, rows);
        rest = skip(rest, width);
    }
}

struct Columns<'a> {
    rows: Vec<Row<'a>>,
    count: u16,
    width: u16,
    height: u16,
}

impl<'a> Columns<'a> {
    fn new(hints: &'a [Hint], detail: fn(&Hint) -> &str, available: u16) -> Self {
        let row = |hint: &'a Hint| Row {
            label: &hint.key,
            detail: detail(hint),
            matches: (0..).take(hint.key.len()).collect(),
            is_selected: false,
        };
        let rows: Vec<_> = hints.iter().map(row).collect();
        let widest = |part: fn(&Row<'_>) -> u16| rows.iter().map(part).max().unwrap_or(0);
        let width = widest(|row| width_of(row.label))
            .saturating_add(widest(|row| width_of(row.detail)))
            .saturating_add(2 * GAP);
        let count = (available.saturating_add(GAP) / width).max(1);
        Self {
            height: cells(rows.len()).div_ceil(count),
            rows,
            count,
            width,
        }
    }
}
