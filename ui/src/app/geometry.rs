//! The screen layout, cached so that hidden windows cost nothing per key.

use apex_core::ids::{Seq, Shard, ViewId, WindowId};
use apex_core::state::State;

use crate::layout::{Rect, Screen, Size};
use crate::view;

#[derive(Debug, Default)]
pub(super) struct Geometry {
    pub(super) size: Size,
    /// The layout of all windows.
    pub(super) screen: Screen,
    /// The same without hidden windows.
    pub(super) visible: Screen,
    /// The shards that the layout was computed from, with their last entries.
    sources: Vec<(Shard, Option<Seq>)>,
    /// Increases when the layout or a visible tag changes.
    revision: u64,
}

impl Geometry {
    /// Recomputes the layout if it is out of date.
    pub(super) fn update(&mut self, state: &State) {
        let is_current = self.screen.size == self.size
            && !self.sources.is_empty()
            && self
                .sources
                .iter()
                .all(|(shard, seq)| state.applied(*shard) == *seq);
        if is_current {
            return;
        }
        self.screen = view::screen(state, self.size);
        self.visible.clone_from(&self.screen);
        for column in &mut self.visible.columns {
            column.windows.retain(|window| window.area.height > 0);
        }
        let tags = self.visible_windows().map(|id| {
            state
                .window(id)
                .map_or(Shard::Window(id), |window| Shard::Buffer(window.tag))
        });
        self.sources = tags
            .chain([Shard::Layout])
            .map(|shard| (shard, state.applied(shard)))
            .collect();
        self.revision += 1;
    }

    /// Drops the cache. A snapshot can reuse sequence numbers for different entries.
    pub(super) fn invalidate(&mut self) {
        self.sources.clear();
    }

    pub(super) const fn revision(&self) -> u64 {
        self.revision
    }

    pub(super) fn visible_windows(&self) -> impl Iterator<Item = WindowId> + '_ {
        self.visible
            .columns
            .iter()
            .flat_map(|column| &column.windows)
            .map(|window| window.id)
    }

    pub(super) fn text_area(&self, view: ViewId) -> Option<Rect> {
        self.visible
            .text_area(view)
            .or_else(|| self.screen.text_area(view))
    }
}
