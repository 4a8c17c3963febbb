//! A message that is too long for the top row, and continues below its right end.

use super::cursor::wrap_plain;
use super::{erase_split_characters, width_of, write};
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

pub(crate) fn paint(grid: &mut Grid, status: &Status) {
    let size = grid.size;
    if width_of(&status.text) < size.width {
        return;
    }
    let role = Role::plain(if status.is_alarm {
        Surface::Alarm
    } else {
        Surface::Status
    });
    for (y, line) in (0..size.height / SCREEN_SHARE).zip(lines(&status.text, size)) {
        let text = format!(" {} ", line.trim_end());
        let row = size.rows(y, 1);
        let area = row.indented(size.width.saturating_sub(width_of(&text)));
        erase_split_characters(grid, area);
        grid.fill(if y == 0 { row } else { area }, role);
        write(grid, area, &text, role, &[]);
    }
}
