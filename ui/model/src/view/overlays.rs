//! Painting of the prompt and of popups, on top of the windows.

use unicode_width::UnicodeWidthStr as _;

use super::floating::field::FieldView;
use super::floating::{width_of, write};
use super::grid::Grid;
use crate::layout::Rect;
use crate::layout::wrap::spelled;
use crate::theme::{Role, Surface};

/// The blank cells between a field and the next label.
const GAP: u16 = 2;

/// Paints fields with their labels, and then a hint, in the row of messages. The field with the
/// index `active` gets the cursor. Returns the cells that are left.
pub(crate) fn prompt(
    grid: &mut Grid,
    fields: &[(&str, FieldView<'_>)],
    active: usize,
    hint: &str,
) -> Rect {
    let row = grid.message_row(0);
    grid.fill(row, Role::plain(Surface::Tag));
    let role = Role::plain(Surface::Status);
    let mut rest = row.after_first_column();
    grid.fill(rest, role);

    for (index, (label, field)) in fields.iter().enumerate() {
        rest = write(grid, rest, label, role, &[]);
        if index + 1 == fields.len() {
            rest = field.paint(grid, rest, role, index == active);
        } else {
            let width = width_of(field.text).saturating_add(1).min(rest.width / 2);
            field.paint(grid, Rect { width, ..rest }, role, index == active);
            rest = rest.indented(width + GAP);
        }
    }

    add_hint(grid, rest, hint)
}

/// Paints a hint in the rest of a prompt's row. Returns the cells that are left.
pub(crate) fn add_hint(grid: &mut Grid, rest: Rect, hint: &str) -> Rect {
    let dim = grid
        .looks
        .over(Role::plain(Surface::Status), "ui.status.hint");
    let hint = spelled(hint);
    grid.words(rest, &hint, dim);
    rest.indented(width_of(&hint))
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
