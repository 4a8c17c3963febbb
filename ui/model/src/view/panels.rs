//! Paints what a tool's panel has besides its text: the selected rows, or that the tool stopped.

use std::ops::Range;

use apex_replica::ids::{ViewId, WindowId};
use apex_replica::model::console::STATUS_SEGMENT;
use apex_replica::model::panel;
use apex_replica::model::records::TAG_SEGMENT;
use apex_replica::text::Text;

use super::grid::{Content, Grid};
use super::metrics::Layout;
use super::scene::{Extras, Scene};
use super::text::Key;
use crate::layout::Rect;

/// Returns the visible panels whose tool is not running.
pub(super) fn stale(scene: &Scene<'_>) -> Vec<ViewId> {
    let windows = scene.screen.windows();
    let views = windows.map(|window| ViewId::Body(window.id));
    views.filter(|view| is_stale(scene, *view)).collect()
}

/// Styles the cells of a panel that has just been painted. Returns the rows that it has changed.
pub(super) fn paint(
    grid: &mut Grid,
    scene: &Scene<'_>,
    key: &Key,
    text: &Text,
    marked: &[u64],
) -> Range<u16> {
    let mut changed = Rect::default();
    if is_stale(scene, key.id) {
        add_style(grid, key.area, "ui.virtual");
        changed = key.area;
    }

    let first = text.line_of(key.view.origin);
    let area_of = |row: u64| {
        let y = u16::try_from(row.checked_sub(first)?).ok()?;
        Some(key.area.lowered(y).first_rows(1))
    };
    for area in marked.iter().copied().filter_map(area_of) {
        add_style(grid, area, "ui.selection");
        changed = key.area;
    }

    if let Some(area) = panel::row_at(text, key.view.dot.q0).and_then(area_of) {
        let style = if key.has_focus {
            "ui.popup.selected"
        } else {
            "ui.selection"
        };
        add_style(grid, area, style);
        if changed.height == 0 {
            changed = area;
        }
    }
    changed.y..changed.bottom()
}

/// Returns the line that takes the place of a field's tag.
pub(super) fn console_status(
    scene: &Scene<'_>,
    extras: &Extras<'_>,
    window: WindowId,
) -> Option<String> {
    let state = scene.state;
    let is_covered =
        extras.options.layout == Layout::Panes && scene.focus != Some(ViewId::Tag(window));
    let body = Some(ViewId::Body(window)).filter(|it| is_covered && state.is_field(*it))?;
    let tool = state.any_dock_of(body)?.tool;
    if !state.meta().has_tool(tool) {
        return Some(format!(" {tool} is not running; messages wait"));
    }
    let is_own = |id| {
        state
            .meta()
            .attachments
            .get(&id)
            .is_some_and(|it| it.name == tool)
    };
    let mut segments = TAG_SEGMENT.members(state.window(window)?);
    let status = segments.find(|((author, name), _)| *name == STATUS_SEGMENT && is_own(*author));
    Some(format!(
        " {}",
        status.map_or("Enter sends", |(_, text)| text)
    ))
}

fn is_stale(scene: &Scene<'_>, view: ViewId) -> bool {
    let dock = scene.state.dock_of(view);
    dock.is_some_and(|dock| !dock.tool.is_empty() && !scene.state.meta().has_tool(dock.tool))
}

fn add_style(grid: &mut Grid, area: Rect, name: &str) {
    for y in area.y..area.bottom() {
        for x in area.x..area.right() {
            let cell = grid.row(y).get(usize::from(x));
            if cell.is_some_and(|cell| grid.content(*cell) != Content::Half) {
                grid.add_style(x, y, name);
            }
        }
    }
}
