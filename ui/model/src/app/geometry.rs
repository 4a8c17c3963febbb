//! The screen layout, cached so that hidden windows cost nothing per key.

use std::collections::BTreeMap;

use apex_core::ids::{Seq, Shard, ViewId, WindowId};
use apex_core::model::state::State;

use crate::layout::{Rect, Screen, Size};
use crate::view;
use crate::view::metrics::Options;

#[derive(Debug, Default)]
pub(super) struct Geometry {
    pub(super) size: Size,
    /// The layout of all windows.
    pub(super) screen: Screen,
    /// The same without hidden windows.
    pub(super) visible: Screen,
    pub(super) options: Options,
    /// A window that is shown even if the session's layout has no room for it.
    required: Option<WindowId>,
    /// The gutter width of each visible body.
    gutters: BTreeMap<ViewId, u16>,
    /// The shards that the layout was computed from, with their last entries.
    sources: Vec<(Shard, Option<Seq>)>,
    /// Increases when the layout or a visible tag changes.
    revision: u64,
}

impl Geometry {
    /// Recomputes the layout if it is out of date.
    pub(super) fn update(&mut self, state: &State, options: Options, required: Option<WindowId>) {
        if (options, required) != (self.options, self.required) {
            (self.options, self.required) = (options, required);
            self.invalidate();
        }
        self.lay_out(state);
        for window in self
            .visible
            .columns
            .iter()
            .flat_map(|column| &column.windows)
        {
            let view = ViewId::Body(window.id);
            self.gutters.insert(
                view,
                options.gutter(state, view, window.body.after_first_column().width),
            );
        }
    }

    fn lay_out(&mut self, state: &State) {
        let is_current = self.screen.size == self.size
            && !self.sources.is_empty()
            && self
                .sources
                .iter()
                .all(|(shard, seq)| state.applied(*shard) == *seq);
        if is_current {
            return;
        }
        self.gutters.clear();
        self.screen = view::lay_out(state, self.size, self.options, None);
        let required = self.required.and_then(|window| self.screen.window(window));
        if required.is_some_and(|(_, _, window)| window.body.height == 0) {
            self.screen = view::lay_out(state, self.size, self.options, self.required);
        }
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

    /// Returns the cells of a view's text, without the gutter.
    pub(super) fn text_area(&self, view: ViewId) -> Option<Rect> {
        let area = self
            .visible
            .text_area(view)
            .or_else(|| self.screen.text_area(view))?;
        Some(
            area.indented(
                self.gutters
                    .get(&view)
                    .copied()
                    .unwrap_or(self.options.gap(area.width)),
            ),
        )
    }
}
