//! A read-only list below the top row. Any input closes it.

use super::{Overlay, Response};
use crate::input::{Edit, Input};
use crate::view::grid::Grid;
use crate::view::overlays;

#[derive(Debug)]
pub(super) struct Popup {
    pub(super) items: Vec<String>,
}

impl Overlay for Popup {
    fn handle(&mut self, input: &Input, _clipboard: &str) -> Response {
        match input {
            // A click must not reach text that the popup covers.
            Input::Edit(Edit::Escape) | Input::Mouse(_) => Response::Close(None),
            _ => Response::Dismiss,
        }
    }

    fn paint(&self, grid: &mut Grid) {
        overlays::list(grid, &self.items);
    }
}
