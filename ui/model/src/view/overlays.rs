//! Painting of the prompt and of popups, on top of the windows.

use unicode_width::{UnicodeWidthChar as _, UnicodeWidthStr as _};

use super::grid::Grid;
use super::scene::Entry;
use crate::layout::Rect;
use crate::layout::wrap::spelled;
use crate::theme::{Role, Surface};

/// Paints a line of input in the top row, scrolled to its cursor. Returns the cursor's cell.
pub(crate) fn prompt(grid: &mut Grid, entry: &Entry) -> Option<(u16, u16)> {
    let area = row(grid, 0).after_first_column();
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
    area.contains(x, 0).then_some((x, 0))
}

/// Shows a text that ends at the cursor as selected, but not before the column `left`.
pub(crate) fn select_before_cursor(grid: &mut Grid, text: &str, left: u16) {
    let Some((end, y)) = grid.cursor else { return };
    let width = u16::try_from(spelled(text).width()).unwrap_or(u16::MAX);
    for x in end.saturating_sub(width).max(left)..end {
        grid.add_style(x, y, "ui.popup.selected");
    }
}

/// Paints items in columns below the top row, on at most half of the screen.
pub(crate) fn list(grid: &mut Grid, items: &[String]) {
    let role = Role::plain(Surface::Status);
    let items: Vec<String> = items.iter().map(|item| spelled(item)).collect();
    let width = items.iter().map(|item| item.width()).max().unwrap_or(0) + 2;
    let columns = (usize::from(grid.size.width) / width).max(1);
    let (last, mut remaining) = (grid.size.height / 2, items.len());
    for (y, line) in (1..=last).zip(items.chunks(columns)) {
        let text = if y == last && remaining > line.len() {
            format!("and {remaining} more")
        } else {
            line.iter()
                .map(|item| item.clone() + &" ".repeat(width - item.width()))
                .collect()
        };
        remaining -= line.len();
        let area = row(grid, y);
        grid.fill(area, role);
        grid.words(area.after_first_column(), &text, role);
    }
}

fn row(grid: &Grid, y: u16) -> Rect {
    grid.size.rows(y, grid.size.height.min(1))
}
