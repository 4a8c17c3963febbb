//! Which buffers and windows have changed lately, so that derived data is updated only for those.
//!
//! 1. The state writes the list itself, so a reader has nothing to invalidate.
//! 2. A bookmark is an item's address, not a number. In another state, such as a snapshot or a copy
//!    that went its own way, it is not found, and everything counts as changed.
//! 3. Consecutive edits of one text share an item, so typing adds nothing.

use rpds::ListSync;
use triomphe::Arc;

use crate::ids::{BufferId, WindowId};

/// How many changes a reader can certainly be behind without having to read everything.
pub(super) const KEPT_COUNT: usize = 512;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Change {
    /// Only the text, or positions in it.
    Text(BufferId),
    /// Anything about a buffer or a terminal's text, including whether it exists.
    Buffer(BufferId),
    /// Anything about a window, including whether it is in the layout.
    Window(WindowId),
}

/// The newer and the older changes, each with the latest first.
#[derive(Clone, Debug, Default)]
pub(super) struct Changes(Arc<[ListSync<Change>; 2]>);

/// How far a reader has followed a state. For a new one, everything has changed.
#[derive(Clone, Debug, Default)]
pub struct Bookmark(ListSync<Change>);

impl Changes {
    #[inline]
    pub(super) fn note(&mut self, change: Change) {
        if matches!(change, Change::Text(_)) && self.0[0].first() == Some(&change) {
            return;
        }
        let [newer, older] = Arc::make_mut(&mut self.0);
        if newer.len() >= KEPT_COUNT {
            *older = core::mem::take(newer);
        }
        newer.push_front_mut(change);
    }

    pub(super) fn end(&self) -> Bookmark {
        Bookmark(self.0[0].clone())
    }

    /// Returns the changes after a bookmark if all are known, and moves it to the end.
    pub(super) fn since<'a>(
        &'a self,
        bookmark: &mut Bookmark,
    ) -> Option<impl Iterator<Item = Change> + use<'a>> {
        let read = core::mem::replace(&mut bookmark.0, self.0[0].clone());
        let last = read.first()?;
        let all = || self.0[0].iter().chain(self.0[1].iter());
        let count = all().position(|it| core::ptr::eq(it, last))?;
        let may_have_recurred = matches!(last, Change::Text(_));
        Some(all().take(count + usize::from(may_have_recurred)).copied())
    }
}
