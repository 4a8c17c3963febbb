//! Queries for what has changed since a bookmark.

use alloc::collections::BTreeSet;

use super::State;
use super::changes::{Bookmark, Change, Changes};
use crate::ids::{BufferId, Shard, WindowId};
use crate::model::layout::Layout;

impl State {
    /// Returns a bookmark for the changes that are still to come.
    #[must_use]
    pub fn bookmark(&self) -> Bookmark {
        self.changes.end()
    }

    /// Returns the buffers and terminals' texts that may have been created, changed or
    /// deleted since a bookmark, and moves it. `known` are those that the reader has data about.
    pub fn changed_buffers(
        &self,
        bookmark: &mut Bookmark,
        known: impl IntoIterator<Item = BufferId>,
    ) -> BTreeSet<BufferId> {
        let Some(changes) = self.changes.since(bookmark) else {
            return self.texts().map(|(id, _)| id).chain(known).collect();
        };
        let buffers = changes.filter_map(|change| match change {
            Change::Text(id) | Change::Buffer(id) => Some(id),
            Change::Window(_) => None,
        });
        buffers.collect()
    }

    /// Like [`Self::changed_buffers`], for windows. A change to a window's buffers
    /// counts, unless it is only to the text. A move within the layout does not.
    pub fn changed_windows(
        &self,
        bookmark: &mut Bookmark,
        known: impl IntoIterator<Item = WindowId>,
    ) -> BTreeSet<WindowId> {
        let Some(changes) = self.changes.since(bookmark) else {
            let placed = self.layout().into_iter().flat_map(Layout::windows);
            return self
                .windows
                .keys()
                .copied()
                .chain(placed)
                .chain(known)
                .collect();
        };
        let mut windows = BTreeSet::new();
        for change in changes {
            match change {
                Change::Text(_) => {}
                Change::Buffer(id) => windows.extend(self.windows_with(id)),
                Change::Window(id) => windows.extend([id]),
            }
        }
        windows
    }

    /// Notes that a shard is deleted or replaced.
    pub(super) fn note_shard(&mut self, shard: Shard) {
        match shard {
            Shard::Buffer(id) => self.changes.note(Change::Buffer(id)),
            Shard::Term(id) => self.changes.note(Change::Buffer(id.text())),
            Shard::Window(id) => self.changes.note(Change::Window(id)),
            Shard::Meta | Shard::Layout => self.changes = Changes::default(),
        }
    }
}
