//! What the user sees, as a grid of cells: a pure function of the session and a size.
//!
//! It does not know the terminal: roles, not colours; cells, not escape sequences.

use std::rc::Rc;

use apex_replica::ids::WindowId;
use apex_replica::model::state::State;

use crate::layout::{ColumnSpec, FULL_WEIGHT, Screen, Size, WindowSpec, arrange};

mod buffer_looks;
pub(crate) mod changes;
mod covers;
pub(crate) mod cursors;
pub(crate) mod diagnostics;
mod expected;
pub(crate) mod file_row;
pub(crate) mod floating;
mod frame;
mod glyphs;
pub mod grid;
mod guides;
mod indicators;
mod lines;
mod looks;
mod margins;
pub(crate) mod metrics;
pub(crate) mod overlays;
mod painter;
mod panels;
mod panes;
mod preferences;
mod project;
mod roles;
mod scene;
mod strips;
mod tags;
mod text;

pub use expected::Expected;
pub(crate) use file_row::clipped;
pub use frame::Frame;
use grid::Grid;
pub(crate) use indicators::position;
pub(crate) use margins::sign;
use metrics::Options;
pub(crate) use panes::{below_top_row, lay_out_panes, pane_areas};
pub(crate) use preferences::is_code;
pub(crate) use project::{project, relative};
#[cfg(test)]
pub(crate) use scene::is_dirty;
pub(crate) use scene::{Caret, CaretShape, Extras, Modal, shown_view, status_width};
pub use scene::{Entry, Scene, Status, Sweep};

/// Lays the session's windows out.
#[must_use]
pub fn screen(state: &State, size: Size) -> Screen {
    lay_out(state, size, &Options::default(), None)
}

/// Like [`screen`], with options. `zoomed` gets its column to itself.
pub(crate) fn lay_out(
    state: &State,
    size: Size,
    options: &Options,
    zoomed: Option<WindowId>,
) -> Screen {
    let Some(layout) = state.layout() else {
        return arrange(size, &[], &mut |_, _| 1);
    };
    let mut columns: Vec<ColumnSpec> = layout
        .columns
        .iter()
        .map(|column| ColumnSpec {
            id: column.id,
            weight: column.weight,
            windows: column
                .windows
                .iter()
                .map(|slot| WindowSpec {
                    id: slot.window,
                    weight: slot.weight,
                })
                .collect(),
        })
        .collect();
    let is_zoomed = |window: &WindowSpec| zoomed == Some(window.id);
    if let Some(column) = columns
        .iter_mut()
        .find(|column| column.windows.iter().any(is_zoomed))
    {
        for window in &mut column.windows {
            window.weight = if is_zoomed(window) { FULL_WEIGHT } else { 1 };
        }
    }
    arrange(size, &columns, &mut |view, width| {
        options.tag_rows(state, view, width).unwrap_or(1)
    })
}

/// Returns the grid.
#[must_use]
pub fn view(scene: &Scene<'_>) -> Grid {
    Rc::unwrap_or_clone(next_frame(scene, None).grid)
}

/// Returns the grid, leaving texts as they are in the last frame where they did not change.
#[must_use]
pub fn next_frame(scene: &Scene<'_>, last: Option<&Frame>) -> Frame {
    Frame::paint(scene, &Extras::default(), last)
}

/// Returns whether a file holds commands to be executed beside a project, as acme has it.
#[must_use]
pub(crate) fn is_guide(name: &str) -> bool {
    name.ends_with("/guide")
}
