//! A read-only list below the top row. Any input closes it.

use super::{Context, Overlay, Response};
use crate::app::workspace::Workspace;
use crate::input::{Edit, Input};
use crate::view::grid::Grid;
use crate::view::overlays;

#[derive(Debug)]
pub(super) struct Popup {
    pub(super) items: Vec<String>,
}

impl Overlay for Popup {
    fn handle(&mut self, _cx: &mut Context<'_>, _raw: &Input, bound: Option<&Input>) -> Response {
        match bound {
            // A click must not reach text that the popup covers.
            Some(Input::Edit(Edit::Escape) | Input::Mouse(_)) => Response::Close(None),
            _ => Response::Dismiss,
        }
    }

    fn paint(&self, _ws: &Workspace, grid: &mut Grid) {
        overlays::list(grid, &self.items);
    }
}
