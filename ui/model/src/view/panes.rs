//! Lays out panes and the panel, whose height depends on its text.

use apex_replica::ids::{ViewId, WindowId};
use apex_replica::model::state::State;

use super::metrics::Options;
use crate::layout::pair::Pair;
use crate::layout::panes::Arrangement;
use crate::layout::{ColumnArea, Rect, Screen, Size, WindowArea, arrange};

const FIELD_ROWS_MIN: u16 = 2;
/// The least height of the panels below a page's panes, whose titles, hints and rows exceed a cell.
const PAGE_STRIP_ROWS: u16 = 11;

pub(crate) fn below_top_row(size: Size) -> Rect {
    size.rows(0, size.height).lowered(1)
}

/// Returns the screen, in which each pane is a column of one window without a column's tag.
pub(crate) fn lay_out_panes(
    state: &State,
    size: Size,
    options: &Options,
    shown: &Arrangement,
) -> Screen {
    let mut screen = arrange(size, &[], &mut |_, _| 1);
    let areas = match (shown.zoomed, shown.pair) {
        (Some(window), Some(pair)) if pair.windows.contains(&window) => Pair {
            companion: None,
            ..pair
        }
        .areas(below_top_row(size)),
        (Some(window), _) => {
            let window = shown.docks.find(window).map_or(window, |it| it.window);
            with_fields(state, options, shown, vec![(window, below_top_row(size))])
        }
        (None, _) => pane_areas(state, size, options, shown),
    };
    let column = |(window, area): (WindowId, Rect)| {
        // A long tag leaves at least half of its pane to the body, and all of a tool's panel.
        let most = match shown.docks.side_of(window) {
            _ if options.title(ViewId::Tag(window)).is_some() => options.bar_rows(),
            Some(_) => 1,
            None => area.height / 2,
        };
        let mut tag_rows = |view, width| {
            let rows = options.tag_rows(state, view, width).unwrap_or(1);
            rows.min(most)
        };
        Some(ColumnArea {
            id: state.layout()?.place(window)?.0,
            area,
            tag: area.first_rows(0),
            windows: vec![WindowArea::new(window, area, &mut tag_rows)],
        })
    };
    screen.columns = areas.into_iter().filter_map(column).collect();
    if let Some(pair) = shown.pair {
        let windows = screen.columns.iter_mut().flat_map(|it| &mut it.windows);
        Pair::divide(&mut Vec::from_iter(
            windows.filter(|it| pair.windows.contains(&it.id)),
        ));
    }
    screen
}

/// Returns the areas that the windows have when none is zoomed.
pub(crate) fn pane_areas(
    state: &State,
    size: Size,
    options: &Options,
    shown: &Arrangement,
) -> Vec<(WindowId, Rect)> {
    let area = below_top_row(size);
    let rows_min = u16::from(options.has_controls) * PAGE_STRIP_ROWS;
    let areas = shown.areas(area, rows_min, |window, width, limit| {
        let area = Rect { width, ..area }.after_first_column();
        needed_rows(state, options, window, area, limit).unwrap_or(limit)
    });
    with_fields(state, options, shown, areas)
}

/// Gives the bottom of each console's area to its field, which grows with its text to half of it.
fn with_fields(
    state: &State,
    options: &Options,
    shown: &Arrangement,
    areas: Vec<(WindowId, Rect)>,
) -> Vec<(WindowId, Rect)> {
    let mut divided = Vec::new();
    for (window, area) in areas {
        let Some(field) = shown.docks.find(window).and_then(|it| it.field) else {
            divided.push((window, area));
            continue;
        };
        let limit = area.height.div_ceil(2);
        let needed = body_rows(state, options, field, area.after_first_column(), limit);
        let above = area.height - (needed.unwrap_or(0).max(FIELD_ROWS_MIN) + 1).min(limit);
        divided.extend([
            (window, area.first_rows(above)),
            (field, area.lowered(above)),
        ]);
    }
    divided
}

/// Returns the height that shows a window's tag and up to `limit` rows of its body.
fn needed_rows(
    state: &State,
    options: &Options,
    window: WindowId,
    area: Rect,
    limit: u16,
) -> Option<u16> {
    let view = ViewId::Body(window);
    let buffer = state.buffer_of(view)?;
    if state.term(buffer.term()).is_some() {
        return Some(limit);
    }
    let rows = body_rows(state, options, window, area, limit)?;
    Some(rows + options.tag_rows(state, ViewId::Tag(window), area.width)?)
}

fn body_rows(
    state: &State,
    options: &Options,
    window: WindowId,
    area: Rect,
    limit: u16,
) -> Option<u16> {
    let view = ViewId::Body(window);
    let text = state
        .buffer(state.buffer_of(view)?)
        .filter(|_| limit > 0)?
        .text();
    let flow = options.flow(
        state,
        view,
        area.indented(options.gutter(state, view, area.width)),
    )?;
    u16::try_from(flow.rows(text, 0, limit.into()).len()).ok()
}
