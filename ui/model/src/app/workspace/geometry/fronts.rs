//! Decides which of the panels of a side is in front. The others are only named.

use apex_replica::ids::WindowId;
use apex_replica::model::panel::Side;
use apex_replica::model::state::State;

use super::names;
use crate::layout::docks::Docked;

#[derive(Debug, Default)]
pub(super) struct Fronts {
    /// The panels that this UI shows, in front or behind, in the order of their opening.
    open: Vec<Docked>,
    /// Those and the output window, in the order in which they have opened or had the focus.
    raised: Vec<WindowId>,
    /// Whether the user has closed the whole strip at the bottom, whose panels stay open behind.
    is_bottom_closed: bool,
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
        self.open = open;
        for window in windows {
            if !self.raised.contains(&window) {
                self.raised.push(window);
                self.raise(window);
            }
        }
        // The focused window is always visible.
        if let Some(focus) = focus {
            self.raise(focus);
        }

        let mut front = Vec::new();
        for side in Side::ALL {
            if side == Side::Bottom && self.is_bottom_closed {
                continue;
            }
            let is_there = |window: &&WindowId| self.side_of(**window) == side;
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
            self.is_bottom_closed &= self.side_of(window) != Side::Bottom;
        }
    }

    /// Shows nothing at the bottom until a window there opens or is raised.
    pub(super) const fn close_bottom(&mut self) {
        self.is_bottom_closed = true;
    }

    /// Returns the side of a raised window. The output window is at the bottom.
    fn side_of(&self, window: WindowId) -> Side {
        self.find(window).map_or(Side::Bottom, |docked| docked.side)
    }

    pub(super) fn at(&self, side: Side) -> impl Iterator<Item = &Docked> {
        self.open.iter().filter(move |docked| docked.side == side)
    }

    fn find(&self, window: WindowId) -> Option<&Docked> {
        self.open.iter().find(|docked| docked.window == window)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_closed_bottom_shows_nothing_until_something_there_is_raised() {
        let [list, terminal] = [1, 2].map(WindowId::new);
        let docked = Docked {
            window: list,
            field: None,
            side: Side::Bottom,
            size: 0,
            is_short: false,
        };
        let state = State::default();
        let front = |fronts: &mut Fronts, mut output, focus| {
            fronts
                .update(&state, vec![docked], &mut output, focus)
                .len()
        };

        let fronts = &mut Fronts::default();
        assert_eq!(front(fronts, Some(terminal), Some(terminal)), 0);
        fronts.close_bottom();
        assert_eq!(front(fronts, None, None), 0);
        assert_eq!(fronts.at(Side::Bottom).count(), 1);

        fronts.raise(list);
        assert_eq!(front(fronts, None, None), 1);
    }
}
