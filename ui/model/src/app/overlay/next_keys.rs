//! The popup that lists the keys that can continue a sequence.

use super::{Context, Overlay, Response};
use crate::app::workspace::Workspace;
use crate::input::Input;
use crate::view::floating::keys::{self, Hint};
use crate::view::grid::Grid;

/// Only shows the keys. The keymap reads the next one, before any overlay.
#[derive(Debug)]
pub(crate) struct NextKeys {
    pub(crate) typed: String,
    pub(crate) hints: Vec<Hint>,
}

impl Overlay for NextKeys {
    fn handle(&mut self, _cx: &mut Context<'_>, _raw: &Input, _bound: Option<&Input>) -> Response {
        Response::Dismiss
    }

    fn paint(&self, _ws: &Workspace, grid: &mut Grid) {
        keys::paint(grid, &self.typed, &self.hints);
    }
}
