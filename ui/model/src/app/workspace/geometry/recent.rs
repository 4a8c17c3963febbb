//! The order in which this UI has focused windows.

use apex_replica::ids::WindowId;

const COUNT_MAX: usize = 256;

/// The latest first. It may contain windows that have been closed.
#[derive(Debug, Default)]
pub(crate) struct RecentWindows(Vec<WindowId>);

impl RecentWindows {
    pub(crate) fn touch(&mut self, window: WindowId) {
        if self.0.first() != Some(&window) {
            self.0.retain(|other| *other != window);
            self.0.insert(0, window);
            self.0.truncate(COUNT_MAX);
        }
    }

    pub(crate) fn all(&self) -> &[WindowId] {
        &self.0
    }

    /// Returns the most recently focused window that `accept` accepts.
    pub(crate) fn find(&self, accept: impl Fn(WindowId) -> bool) -> Option<WindowId> {
        self.0.iter().copied().find(|window| accept(*window))
    }
}
