//! Queries for panels.

use super::State;
use crate::ids::{BufferId, ViewId};
use crate::model::entry::BufferKind;
use crate::model::panel::Dock;
use crate::model::records::DOCK;

impl State {
    /// Returns a buffer's dock, if it is a panel.
    #[must_use]
    pub fn dock(&self, id: BufferId) -> Option<Dock<'_>> {
        let buffer = self.buffer(id);
        DOCK.get(buffer.filter(|buffer| buffer.kind() == BufferKind::Scratch)?)
    }

    /// Returns a view's dock, if it is the body of a panel.
    #[must_use]
    pub fn dock_of(&self, view: ViewId) -> Option<Dock<'_>> {
        self.dock(self.buffer_of(view)?)
    }
}
