//! The overlay stack. Overlays receive input before the windows, from the top down, and are painted
//! after them, from the bottom up.

pub(super) mod line;
pub(super) mod next_keys;
mod popup;
pub(super) mod prompt;

use std::fmt::Debug;

use super::intent::Intent;
use crate::input::Input;
use crate::view::grid::Grid;

/// What an overlay did with an input.
#[derive(Debug)]
pub(super) enum Response {
    /// It used the input and stays open.
    Keep(Option<Intent>),
    /// It used the input and closes.
    Close(Option<Intent>),
    /// It closes, and the input goes to the layer below.
    Dismiss,
}

pub(super) trait Overlay: Debug {
    fn handle(&mut self, input: &Input, clipboard: &str) -> Response;

    fn paint(&self, grid: &mut Grid);

    /// Receives completions of `typed`. May return an overlay to open on top of this one.
    fn suggest(
        &mut self,
        _typed: &str,
        _candidates: &[String],
        _width: u16,
    ) -> Option<Box<dyn Overlay>> {
        None
    }
}

#[derive(Debug, Default)]
pub(super) struct Overlays {
    stack: Vec<Box<dyn Overlay>>,
}

impl Overlays {
    pub(super) fn is_empty(&self) -> bool {
        self.stack.is_empty()
    }

    pub(super) fn push(&mut self, overlay: impl Overlay + 'static) {
        self.stack.push(Box::new(overlay));
    }

    pub(super) fn pop(&mut self) {
        self.stack.pop();
    }

    /// Returns [`Response::Dismiss`] if no overlay used the input.
    pub(super) fn handle(&mut self, input: &Input, clipboard: &str) -> Response {
        while let Some(mut top) = self.stack.pop() {
            let response = top.handle(input, clipboard);
            match response {
                Response::Keep(_) => self.stack.push(top),
                Response::Close(_) => {}
                Response::Dismiss => continue,
            }
            return response;
        }
        Response::Dismiss
    }

    pub(super) fn suggest(&mut self, typed: &str, candidates: &[String], width: u16) {
        let opened = self
            .stack
            .last_mut()
            .and_then(|top| top.suggest(typed, candidates, width));
        self.stack.extend(opened);
    }

    pub(super) fn paint(&self, grid: &mut Grid) {
        for overlay in &self.stack {
            overlay.paint(grid);
        }
    }
}
