//! The stand-in for vim's tab pages: the windows that `:tabedit` has left, in their order.

use apex_replica::ids::WindowId;

use crate::app::workspace::Workspace;

#[derive(Debug, Default)]
pub(super) struct Tabs {
    /// The window of each tab but the current one, which is whatever has the focus.
    others: Vec<WindowId>,
    /// How many of them come before the current tab.
    index: usize,
}

impl Tabs {
    pub(super) const fn count(&self) -> usize {
        self.others.len() + 1
    }

    pub(super) const fn index(&self) -> usize {
        self.index
    }

    /// Forgets the tabs whose windows have been closed.
    pub(super) fn update(&mut self, ws: &Workspace) {
        let is_open = |window: &WindowId| ws.state().window(*window).is_some();
        self.index = self.others[..self.index]
            .iter()
            .copied()
            .filter(is_open)
            .count();
        self.others.retain(is_open);
    }

    /// Begins a tab after the current one, which stays at `left`.
    pub(super) fn add(&mut self, left: WindowId) {
        self.others.insert(self.index, left);
        self.index += 1;
    }

    /// Leaves the current tab at `left`, and returns the window of the one with an index.
    pub(super) fn switch(&mut self, left: WindowId, index: usize) -> Option<WindowId> {
        if index >= self.count() {
            return None;
        }

        self.others.insert(self.index, left);
        self.index = index;
        Some(self.others.remove(index))
    }

    /// Ends the current tab, and returns the window of the next, or else of the previous one.
    pub(super) fn close(&mut self) -> Option<WindowId> {
        self.index = self.index.min(self.others.len().checked_sub(1)?);
        Some(self.others.remove(self.index))
    }
}
