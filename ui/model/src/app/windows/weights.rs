//! Converts heights to layout weights, and logs them.

use std::collections::{BTreeMap, BTreeSet};

use apex_replica::ids::WindowId;
use apex_replica::model::entry::LayoutOp;
use apex_replica::sort::Gather;

use crate::app::workspace::Workspace;

/// The layout weight of one row or column of cells.
pub(crate) const CELL_WEIGHT: u32 = 10;
/// The weight of one row outside the acme preset. Next to it, a window of weight 1 is hidden.
const ROW_WEIGHT: u32 = 1000;

/// Sets the heights of all windows in the column with this index.
pub(crate) fn set_heights(ws: &mut Workspace, column: usize, heights: impl Iterator<Item = u16>) {
    let column = &ws.geometry.screen.columns[column];
    let logged = ws.state().layout().and_then(|it| it.column(column.id));
    let mut slots = logged.into_iter().flat_map(|it| &it.windows);
    let hidden = weight(ws, 0);
    let windows = column.windows.iter().zip(heights);
    let weights = windows
        .map(|(window, rows)| (window.id, if rows == 0 { hidden } else { weight(ws, rows) }))
        .filter(|new| slots.next().is_none_or(|it| (it.window, it.weight) != *new))
        .collect();
    set_weights(ws, weights);
}

/// Logs only the weights that change, since a column can have thousands of hidden windows.
pub(crate) fn set_weights(ws: &mut Workspace, mut weights: Vec<(WindowId, u32)>) {
    let columns = ws
        .state()
        .layout()
        .into_iter()
        .flat_map(|layout| &layout.columns);
    let named: BTreeSet<_> = weights.iter().map(|(window, _)| *window).collect();
    let current: BTreeMap<_, _> = columns
        .flat_map(|column| &column.windows)
        .filter(|slot| named.contains(&slot.window))
        .map(|slot| (slot.window, slot.weight))
        .gather();
    weights.retain(|(window, weight)| current.get(window) != Some(weight));
    if !weights.is_empty() {
        change_layout(ws, LayoutOp::WindowWeights(weights));
    }
}

pub(crate) fn change_layout(ws: &mut Workspace, op: LayoutOp) {
    let result = ws.node_mut().append_layout(op).map(drop);
    ws.check(result);
    ws.arrange();
}

/// Returns the weight for a height. Weight 0 shows only the tag.
pub(crate) fn weight(ws: &Workspace, rows: u16) -> u32 {
    match (rows, ws.session.is_acme()) {
        (0, false) => 1,
        (0 | 1, _) => 0,
        (_, true) => u32::from(rows) * CELL_WEIGHT,
        (_, false) => u32::from(rows) * ROW_WEIGHT,
    }
}
