//! The user's actions in `layout = "columns"`: resizing and moving windows, and moving among them.

use apex_replica::ids::{ColumnId, ViewId, WindowId};
use apex_replica::model::entry::LayoutOp;

use super::placement;
use super::weights::{CELL_WEIGHT, change_layout, set_heights, set_weights, weight};
use crate::app::failure::{Result, miss};
use crate::app::workspace::{NO_FOCUS, Workspace};
use crate::input::{Button, Direction};
use crate::layout::{ColumnArea, FULL_WEIGHT};

/// The fewest rows by which a window grows, as in acme.
const GROW_ROWS_MIN: u16 = 5;

/// Returns the column index and screen row of the focused view.
fn place_of_focus(ws: &Workspace) -> Option<(usize, u16)> {
    let screen = &ws.geometry.screen;
    if let ViewId::Column(id) = ws.focus? {
        return Some((screen.columns.iter().position(|it| it.id == id)?, 0));
    }
    let (column, _, window) = screen.window(ws.focused_window()?)?;
    Some((column, window.area.y))
}

pub(crate) fn focus_towards(ws: &mut Workspace, direction: Direction) {
    let (column, row) = place_of_focus(ws).unwrap_or_default();
    let columns = &ws.geometry.screen.columns;
    if columns.is_empty() {
        return;
    }
    let count = columns.len();
    let column = match direction {
        Direction::Left => (column + count - 1) % count,
        Direction::Right => (column + 1) % count,
        Direction::Up | Direction::Down => column,
    };
    let windows = &columns[column].windows;
    if windows.is_empty() {
        let id = columns[column].id;
        return ws.set_focus(ViewId::Column(id));
    }
    let here = windows
        .iter()
        .position(|window| ws.focused_window() == Some(window.id))
        .or_else(|| {
            windows
                .iter()
                .rposition(|window| window.area.y <= row && window.area.height > 0)
        })
        .unwrap_or(0);
    let is_in_window = ws.focused_window().is_some();
    let index = match direction {
        Direction::Down if is_in_window => (here + 1) % windows.len(),
        Direction::Up => (here + windows.len() - 1) % windows.len(),
        _ => here,
    };
    let window = windows[index].id;
    ws.set_focus(ViewId::Body(window));
    uncover_rows(ws, window, 1);
}

/// Gives a window's body `rows` rows, taken from other windows in its column.
pub(crate) fn uncover_rows(ws: &mut Workspace, window: WindowId, rows: u16) {
    if !ws.session.is_acme() {
        return placement::show(ws, window, rows);
    }
    let Some((column, index, area)) = ws.geometry.screen.window(window) else {
        return;
    };
    let missing = rows.saturating_sub(area.body.height);
    if missing == 0 || !ws.session.is_leading() {
        return;
    }
    let mut heights = heights(&ws.geometry.screen.columns[column]);
    uncover_tags(&mut heights);
    take_from_tallest(&mut heights, index, missing);
    set_heights(ws, column, heights.into_iter());
}

/// Enlarges a window (B1), maximizes it (B2), or hides the rest of its column (B3).
pub(crate) fn grow(ws: &mut Workspace, window: WindowId, button: Button) -> Result {
    ws.require_lead()?;
    let Some((column, index, _)) = ws.geometry.screen.window(window) else {
        return Ok(());
    };
    let column = &ws.geometry.screen.columns[column];
    let mut rows = heights(column);
    let ids: Vec<WindowId> = column.windows.iter().map(|w| w.id).collect();
    let weights: Vec<u32> = match button {
        Button::First => {
            let is_alone = rows.iter().filter(|rows| **rows > 0).count() == 1;
            if (is_alone || ws.session.is_acme())
                && let Some(tallest) = uncover_tags(&mut rows)
            {
                rows[tallest] = rows[tallest].max(1);
            }
            take_rows(&mut rows, index);
            rows.iter().map(|rows| weight(ws, *rows)).collect()
        }
        Button::Second => (0..rows.len()).map(|i| u32::from(i == index)).collect(),
        Button::Third => (0..rows.len())
            .map(|i| if i == index { FULL_WEIGHT } else { 1 })
            .collect(),
    };
    // The focused window would take its rows back.
    let focus = ws.focused_window();
    if !ws.session.is_acme() && focus.is_some_and(|other| other != window && ids.contains(&other)) {
        ws.set_focus(ViewId::Body(window));
    }
    set_weights(ws, ids.into_iter().zip(weights).collect());
    Ok(())
}

/// Moves a window to where its box was dropped.
pub(crate) fn drop_window(ws: &mut Workspace, window: WindowId, x: u16, y: u16) -> Result {
    ws.require_lead()?;
    let Some(target) = ws
        .geometry
        .screen
        .columns
        .iter()
        .find(|c| x >= c.area.x && x < c.area.right())
    else {
        return Ok(());
    };
    let column = target.id;
    let y = y.clamp(target.tag.bottom(), target.area.bottom().max(1) - 1);
    let mut places: Vec<(WindowId, u16, u16)> = target
        .windows
        .iter()
        .map(|w| (w.id, w.area.y, w.area.height))
        .collect();
    if let Some(index) = places.iter().position(|(id, _, _)| *id == window) {
        vacate(&mut places, index);
    }
    leave_rows_to_neighbour(ws, window, column);
    let index = places
        .iter()
        .rposition(|(_, top, height)| *top <= y && *height > 0);
    let (index, rows) = match index {
        Some(index) => {
            let (_, top, height) = &mut places[index];
            let upper = (y - *top).max(1);
            let lower = height.saturating_sub(upper).max(1);
            *height = upper;
            (index + 1, lower)
        }
        None => {
            let tallest = places.iter().map(|(_, _, height)| *height).max();
            (0, tallest.unwrap_or(10).max(2) / 2)
        }
    };
    let lower = move_window(ws, window, (column, index), rows);
    let mut weights: Vec<_> = places
        .iter()
        .map(|(id, _, rows)| (*id, weight(ws, *rows)))
        .collect();
    weights.push((window, lower));
    set_weights(ws, weights);
    ws.set_focus(ViewId::Body(window));
    Ok(())
}

/// Gives a window's rows to its neighbour before it moves to another column.
fn leave_rows_to_neighbour(ws: &mut Workspace, window: WindowId, target: ColumnId) {
    let Some((column, index, area)) = ws.geometry.screen.window(window) else {
        return;
    };
    let column = &ws.geometry.screen.columns[column];
    let neighbour = if index > 0 { index - 1 } else { 1 };
    if column.id == target || column.windows.len() < 2 {
        return;
    }
    let weights = column
        .windows
        .iter()
        .enumerate()
        .filter(|(i, _)| *i != index)
        .map(|(i, w)| {
            let taken = if i == neighbour { area.area.height } else { 0 };
            (w.id, weight(ws, w.area.height + taken))
        })
        .collect();
    set_weights(ws, weights);
}

/// Moves a column to where its box was dropped.
pub(crate) fn drop_column(ws: &mut Workspace, column: ColumnId, x: u16) -> Result {
    ws.require_lead()?;
    let mut places: Vec<(ColumnId, u16, u16)> = ws
        .geometry
        .screen
        .columns
        .iter()
        .map(|c| (c.id, c.area.x, c.area.width))
        .collect();
    let Some(index) = places.iter().position(|(id, _, _)| *id == column) else {
        return Ok(());
    };
    if places.len() < 2 {
        return Ok(());
    }
    vacate(&mut places, index);
    let target = places
        .iter()
        .rposition(|(_, left, _)| *left <= x)
        .unwrap_or(0);
    let (_, left, width) = &mut places[target];
    let before = x.saturating_sub(*left).max(2);
    let rest = width.saturating_sub(before).max(2);
    *width = before;
    let index = u32::try_from(target + 1).unwrap_or(u32::MAX);
    change_layout(ws, LayoutOp::ColumnMove { column, index });
    let mut weights: Vec<_> = places
        .iter()
        .map(|(id, _, width)| (*id, u32::from(*width).max(1) * CELL_WEIGHT))
        .collect();
    weights.push((column, u32::from(rest) * CELL_WEIGHT));
    change_layout(ws, LayoutOp::ColumnWeights(weights));
    Ok(())
}

/// Moves the focused window past its neighbour or into the next column.
pub(crate) fn move_focused(ws: &mut Workspace, direction: Direction) -> Result {
    let Some(window) = ws.focused_window() else {
        return miss(NO_FOCUS);
    };
    ws.require_lead()?;
    let Some((column, index, area)) = ws.geometry.screen.window(window) else {
        return Ok(());
    };
    let columns = &ws.geometry.screen.columns;
    let to = match direction {
        Direction::Up if index > 0 => Some((column, index - 1)),
        Direction::Down if index + 1 < columns[column].windows.len() => Some((column, index + 1)),
        Direction::Left if column > 0 => Some((column - 1, columns[column - 1].windows.len())),
        Direction::Right if column + 1 < columns.len() => {
            Some((column + 1, columns[column + 1].windows.len()))
        }
        Direction::Up | Direction::Down | Direction::Left | Direction::Right => None,
    };
    let Some((column, index)) = to else {
        return miss("cannot move further in that direction");
    };
    let heights = heights(&columns[column]);
    if !ws.session.is_acme() {
        // Puts the weights of the destination on the same scale.
        set_heights(ws, column, heights.into_iter());
    }
    let column = ws.geometry.screen.columns[column].id;
    leave_rows_to_neighbour(ws, window, column);
    move_window(ws, window, (column, index), area.area.height);
    Ok(())
}

/// Moves a window to an index in a column. Returns the weight that it gets for its rows.
fn move_window(ws: &mut Workspace, window: WindowId, to: (ColumnId, usize), rows: u16) -> u32 {
    let weight = weight(ws, rows).max(CELL_WEIGHT);
    let op = LayoutOp::WindowMove {
        window,
        column: to.0,
        index: u32::try_from(to.1).unwrap_or(u32::MAX),
        weight,
    };
    change_layout(ws, op);
    weight
}

/// Removes an id with its start and length. The one before it gets its room, or else the next.
fn vacate<T>(places: &mut Vec<(T, u16, u16)>, index: usize) {
    let (_, start, len) = places.remove(index);
    if let Some(heir) = places.get_mut(index.saturating_sub(1)) {
        heir.1 = heir.1.min(start);
        heir.2 += len;
    }
}

fn heights(column: &ColumnArea) -> Vec<u16> {
    column.windows.iter().map(|it| it.area.height).collect()
}

/// Gives each hidden window a row from the tallest one, whose index is returned.
fn uncover_tags(rows: &mut [u16]) -> Option<usize> {
    let tallest = (0..rows.len()).max_by_key(|i| rows[*i])?;
    for i in 0..rows.len() {
        if rows[i] == 0 && rows[tallest] > 1 {
            rows[i] = 1;
            rows[tallest] -= 1;
        }
    }
    Some(tallest)
}

/// Takes rows from the neighbours of `index`, nearest first, leaving their tags.
fn take_rows(rows: &mut [u16], index: usize) {
    let mut wanted = GROW_ROWS_MIN.max(rows[index] / 2);
    for distance in 1..rows.len() {
        for neighbour in [index.checked_add(distance), index.checked_sub(distance)] {
            let Some(neighbour) = neighbour.filter(|i| *i < rows.len()) else {
                continue;
            };
            let taken = wanted.min(rows[neighbour].saturating_sub(1));
            rows[neighbour] -= taken;
            rows[index] += taken;
            wanted -= taken;
        }
    }
}

/// Takes rows one at a time from the tallest other window, leaving its tag.
fn take_from_tallest(rows: &mut [u16], index: usize, count: u16) {
    for _ in 0..count {
        let others = (0..rows.len()).filter(|i| *i != index && rows[*i] > 1);
        let Some(tallest) = others.max_by_key(|i| rows[*i]) else {
            return;
        };
        rows[tallest] -= 1;
        rows[index] += 1;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_a_window_lacks_the_tallest_ones_give() {
        let check = |rows: &[u16], count, expect: &[u16]| {
            let mut rows = rows.to_vec();
            take_from_tallest(&mut rows, 2, count);
            assert_eq!(rows, expect);
        };
        check(&[11, 6, 5], 3, &[8, 6, 8]);
        check(&[11, 6, 5], 8, &[5, 4, 13]);
        check(&[2, 1, 1], 5, &[1, 1, 2]);
        check(&[9, 9, 1], 0, &[9, 9, 1]);
    }

    #[test]
    fn a_window_grows_by_half_at_the_cost_of_its_neighbours() {
        let check = |rows: &[u16], index, expect: &[u16]| {
            let mut rows = rows.to_vec();
            let _tallest = uncover_tags(&mut rows);
            take_rows(&mut rows, index);
            assert_eq!(rows, expect);
        };
        check(&[10, 10], 0, &[15, 5]);
        check(&[20, 3, 10], 0, &[30, 1, 2]);
        check(&[10, 1, 10], 1, &[10, 6, 5]);
        check(&[22, 0, 0], 1, &[15, 6, 1]);
        check(&[5], 0, &[5]);
    }
}
