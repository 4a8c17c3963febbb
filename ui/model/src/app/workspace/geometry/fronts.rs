//! Decides which of the panels of a side is in front. The others are only named.

use apex_core::ids::WindowId;
use apex_core::model::panel::Side;
use apex_core::model::state::State;

use super::names;
use crate::layout::docks::Docked;

#[derive(Debug, Default)]
pub(super) struct Fronts {
    /// The panels that this UI shows, in front or behind, in the order of their opening.
    open: Vec<Docked>,
    /// Those and the output window, in the order in which they have opened or had the focus.
    raised: Vec<WindowId>,
}

impl Fronts {
    /// Returns the panels in front, and takes the output window away if one of them covers it.
    pub(super) fn update(
        &mut self,
        state: &State,
        open: Vec<Docked>,
        output: &mut Option<WindowId>,
        focus: Option<WindowId>,
    ) -> Vec<Docked> {
        let windows = Vec::from_iter(open.iter().map(|docked| docked.window).chain(*output));
        self.raised.retain(|window| windows.contains(window));
        for window in windows {
            if !self.raised.contains(&window) {
                self.raised.push(window);
            }
        }
        // The focused window is always visible.
        if let Some(focus) = focus {
            self.raise(focus);
        }
        self.open = open;
        let mut front = Vec::new();
        for side in Side::ALL {
            let is_there = |window: &&WindowId| match self.find(**window) {
                Some(docked) => docked.side == side,
                None => side == Side::Bottom,
            };
            let last = self.raised.iter().rfind(is_there);
            let Some(first) = last.and_then(|window| self.find(*window)) else {
                continue;
            };
            let title = names::title(state, first.window);
            let is_member = |other: &&Docked| {
                *other == first
                    || title.is_some()
                        && names::title(state, other.window) == title
                        && names::own_title(state, other.window)
                            != names::own_title(state, first.window)
            };
            front.extend(self.at(side).filter(is_member));
            if side == Side::Bottom {
                *output = None;
            }
        }
        front
    }

    pub(super) fn raise(&mut self, window: WindowId) {
        if let Some(index) = self.raised.iter().position(|own| *own == window) {
            self.raised[index..].rotate_left(1);
        }
    }

    pub(super) fn at(&self, side: Side) -> impl Iterator<Item = &Docked> {
        self.open.iter().filter(move |docked| docked.side == side)
    }

    fn find(&self, window: WindowId) -> Option<&Docked> {
        self.open.iter().find(|docked| docked.window == window)
    }
}
