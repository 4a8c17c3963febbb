//! A message that is too long for its row, and covers the rows beside it.

use super::cursor::wrap_plain;
use super::{cells, width_of, write};
use crate::layout::Size;
use crate::theme::{Role, Surface};
use crate::view::Status;
use crate::view::grid::Grid;

/// A message covers at most one of this many rows.
const SCREEN_SHARE: u16 = 5;

fn lines(text: &str, size: Size) -> Vec<String> {
    wrap_plain(text, size.width.saturating_sub(2).max(1))
}

/// Returns whether a message would be shown in full.
pub(crate) fn fits(text: &str, size: Size) -> bool {
    lines(text, size).len() <= usize::from(size.height / SCREEN_SHARE)
}

/// `taken` are the cells of the row that the message cannot have.
pub(crate) fn paint(grid: &mut Grid, status: &Status, taken: u16) {
    let size = grid.size;
    if width_of(&status.text) < size.width.saturating_sub(taken) {
        return;
    }
    let role = Role::plain(if status.is_alarm {
        Surface::Alarm
    } else {
        Surface::Status
    });
    let lines = lines(&status.text, size);
    let count = cells(lines.len()).min(size.height / SCREEN_SHARE);
    for (index, line) in (0..count).zip(lines) {
        let distance = if grid.has_status_row {
            count - 1 - index
        } else {
            index
        };
        let row = grid.message_row(distance);
        grid.fill(row, role);
        write(grid, row.indented(1), line.trim_end(), role, &[]);
    }
}
