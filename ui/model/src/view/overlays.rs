//! Painting of the prompt and of popups, on top of the windows.

use unicode_width::{UnicodeWidthChar as _, UnicodeWidthStr as _};

use super::grid::Grid;
use super::scene::Entry;
use crate::layout::wrap::spelled;
use crate::theme::{Role, Surface};

/// Paints a line of input in the row of messages, scrolled to its cursor, whose cell it returns.
pub(crate) fn prompt(grid: &mut Grid, entry: &Entry) -> Option<(u16, u16)> {
    let row = grid.message_row(0);
    grid.fill(row, Role::plain(Surface::Tag));
    let area = row.after_first_column();
    let role = Role::plain(Surface::Status);
    grid.fill(area, role);
    let (before, after) = entry.text.split_at(entry.at);
    let (before, after) = (spelled(before), spelled(after));
    let mut hidden = before
        .width()
        .saturating_sub(usize::from(area.width).saturating_sub(1));
    let shown = before.trim_start_matches(|c: char| {
        let is_hidden = hidden > 0;
        hidden = hidden.saturating_sub(c.width().unwrap_or(0));
        is_hidden
    });
    let text = format!("{shown}{after}");
    grid.words(area, &text, role);
    let rest = area.indented(u16::try_from(text.width()).unwrap_or(u16::MAX));
    let dim = grid.looks.over(role, "ui.status.hint");
    grid.words(rest, &spelled(&entry.hint), dim);
    let x = area.x + u16::try_from(shown.width()).unwrap_or(0);
    area.contains(x, area.y).then_some((x, area.y))
}

/// Shows a text that ends at the cursor as selected, but not before the column `left`.
pub(crate) fn select_before_cursor(grid: &mut Grid, text: &str, left: u16) {
    let Some((end, y)) = grid.cursor else { return };
    let width = u16::try_from(spelled(text).width()).unwrap_or(u16::MAX);
    for x in end.saturating_sub(width).max(left)..end {
        grid.add_style(x, y, "ui.popup.selected");
    }
}

/// Paints items in columns beside the row of messages, on at most half of the screen.
pub(crate) fn list(grid: &mut Grid, items: &[String]) {
    let role = Role::plain(Surface::Status);
    let items: Vec<String> = items.iter().map(|item| spelled(item)).collect();
    let width = items.iter().map(|item| item.width()).max().unwrap_or(0) + 2;
    let columns = (usize::from(grid.size.width) / width).max(1);
    let (last, mut remaining) = (grid.size.height / 2, items.len());
    let row_count =
        u16::try_from(items.len().div_ceil(columns)).map_or(last, |count| count.min(last));
    for (y, line) in (1..=last).zip(items.chunks(columns)) {
        let text = if y == last && remaining > line.len() {
            format!("and {remaining} more")
        } else {
            line.iter()
                .map(|item| item.clone() + &" ".repeat(width - item.width()))
                .collect()
        };
        remaining -= line.len();
        let distance = if grid.has_status_row {
            row_count + 1 - y
        } else {
            y
        };
        let area = grid.message_row(distance);
        grid.fill(area, role);
        grid.words(area.after_first_column(), &text, role);
    }
}
