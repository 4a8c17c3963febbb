//! The row above a comparison, which names its sides and counts its changes.

use std::rc::Rc;

use super::actions::NO_DIFFERENCES;
use crate::app::screen::hotspots::width;
use crate::app::windows::sides::Sides;
use crate::app::workspace::Workspace;
use crate::layout::Rect;
use crate::layout::differences::{AFTER, BEFORE, SIDES};
use crate::theme::{Role, Surface};
use crate::view::changes::{SIGNS, STYLES};
use crate::view::file_row::shortened;
use crate::view::grid::Grid;

pub(crate) fn paint(ws: &Workspace, grid: &mut Rc<Grid>) {
    if let Some((sides, area)) = Sides::of(ws).zip(area(ws)) {
        let grid = Rc::make_mut(grid);
        grid.fill(area, Role::plain(Surface::Tag));
        paint_labels(ws, sides, grid, area);
    }
}

pub(crate) fn area(ws: &Workspace) -> Option<Rect> {
    let windows = ws.comparisons.shown()?.record.windows;
    let visible = ws.geometry.visible.windows();
    let mut visible = visible.filter(|window| windows.contains(&window.id));
    let first = visible.next()?;
    let width = visible.next().unwrap_or(first).area.right() - first.area.x;
    Some(
        Rect {
            width,
            ..first.area
        }
        .lowered(1)
        .first_rows(1),
    )
}

fn paint_labels(ws: &Workspace, sides: Sides<'_>, grid: &mut Grid, mut area: Rect) {
    if sides.open.is_one_text() {
        let labels = &sides.open.record.description.labels;
        let label = format!(" {} ", ws.relative(&labels[AFTER]));
        grid.words(area, &label, Role::plain(Surface::Tag));
        return;
    }

    let summary = format!(" {} ", summary(sides));
    let half = area.width / 2;
    let room = area.width.saturating_sub(width(&summary));
    grid.words(area.indented(room), &summary, Role::plain(Surface::Status));
    area.width = room;
    let is_split = sides.is_visible(BEFORE) && sides.is_visible(AFTER);
    for side in SIDES {
        let limit = match side {
            BEFORE if is_split => half,
            BEFORE => room / 2,
            _ => area.width,
        };
        let label = ws.relative(&sides.open.record.description.labels[side]);
        let label = shortened(&label, usize::from(limit.saturating_sub(4).max(1)));
        let text = format!(
            "{}{} {label} ",
            if side == sides.side { '▸' } else { ' ' },
            SIGNS[side]
        );
        grid.words(
            area,
            &text,
            grid.looks.over(Role::plain(Surface::Tag), STYLES[side]),
        );
        area = area.indented(if is_split { half } else { width(&text) });
    }
}

pub(crate) fn summary(sides: Sides<'_>) -> String {
    let current = sides
        .differences
        .change_at(sides.side, sides.line(sides.side));
    match (current, sides.differences.changes.len()) {
        _ if sides.open.is_loading => "loading".into(),
        (_, 0) => NO_DIFFERENCES.into(),
        (Some(index), count) => format!("change {} of {count}", index + 1),
        (None, 1) => "1 change".into(),
        (None, count) => format!("{count} changes"),
    }
}
