//! The screen layout, cached so that hidden windows cost nothing per key.

pub(crate) mod catalog;
mod filling;
mod fronts;
pub(crate) mod names;
pub(crate) mod panes;
pub(crate) mod recent;
mod sets;

use std::collections::BTreeMap;
use std::ops::Range;

use apex_replica::ids::{Seq, Shard, ViewId, WindowId};
use apex_replica::model::state::State;

use self::panes::Panes;
use crate::layout::docks::SCREEN_WIDTH_MIN;
use crate::layout::panes::Arrangement;
use crate::layout::{Rect, Screen, Size, Target};
use crate::view;
use crate::view::metrics::{Layout, Options};

/// A phone on its side has fewer rows than this.
const PHONE_HEIGHT_MAX: u16 = 14;

#[derive(Debug, Default)]
pub(crate) struct Geometry {
    pub(crate) size: Size,
    /// Whether the screen is a page, which draws lists and overlays by itself.
    pub(crate) is_browser: bool,
    /// The rows that the page shows of each list, by the list's name.
    pub(crate) shown_rows: BTreeMap<String, Range<usize>>,
    /// The layout of all windows that have a place. Those behind panes have none.
    pub(crate) screen: Screen,
    /// The same without hidden windows.
    pub(crate) visible: Screen,
    pub(crate) options: Options,
    pub(crate) panes: Panes,
    /// The panes that the layout was computed from.
    arranged: Arrangement,
    /// The tag in the top row. The file row has that place while neither kind has the focus.
    top: Option<ViewId>,
    /// A window that is shown even if the layout has no room for it.
    required: Option<WindowId>,
    /// The gutter width of each visible body, and the width of each title.
    gutters: BTreeMap<ViewId, u16>,
    /// The shards that the layout was computed from, with their last entries.
    sources: Vec<(Shard, Option<Seq>)>,
    /// Increases when the layout or a visible tag changes.
    revision: u64,
}

impl Geometry {
    /// Recomputes the layout if it is out of date.
    pub(crate) fn update(&mut self, state: &State, options: Options, required: Option<WindowId>) {
        let is_same = options == self.options && required == self.required;
        if !is_same || self.arranged != self.panes.shown {
            self.options = options;
            self.required = required;
            self.arranged.clone_from(&self.panes.shown);
            self.sources.clear();
        }
        self.lay_out(state);
        for window in self.visible.windows() {
            let view = ViewId::Body(window.id);
            self.gutters.insert(
                view,
                self.options
                    .gutter(state, view, window.body.after_first_column().width),
            );
            let tag = ViewId::Tag(window.id);
            if self.options.title(tag).is_some() {
                let width = window.tag.after_first_column().width;
                self.gutters
                    .insert(tag, self.options.gutter(state, tag, width));
            }
        }
    }

    /// Returns the size without the status row.
    pub(crate) fn inner_size(&self) -> Size {
        self.options.inner_size(self.size)
    }

    /// Returns whether the page is so small that it shows one window at a time.
    pub(crate) const fn is_phone(&self) -> bool {
        self.options.has_controls
            && (self.size.width < SCREEN_WIDTH_MIN || self.size.height < PHONE_HEIGHT_MAX)
    }

    /// Returns how many rows of a list the page shows, if it draws that list.
    pub(crate) fn shown_row_count(&self, list: &str) -> Option<u16> {
        u16::try_from(self.shown_rows.get(list)?.len()).ok()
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
        self.screen = self.screen_with(state, None);
        let required = self.required.and_then(|window| self.screen.window(window));
        let is_alone =
            self.panes.is_isolated && self.options.layout == Layout::Columns || self.is_phone();
        if is_alone
            || required
                .is_some_and(|(_, _, window)| window.body.height == 0 || window.body.width < 2)
        {
            self.screen = self.screen_with(state, self.required);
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
        let fitted = self.arranged.docks.fields().chain(self.arranged.panel);
        let fitted = fitted.filter_map(|window| state.buffer_of(ViewId::Body(window)));
        // The top row's buffer holds the project, to which the tags are relative.
        let buffers = fitted.chain(state.buffer_of(ViewId::Top));
        self.sources = tags
            .chain(buffers.map(Shard::Buffer))
            .chain([Shard::Layout])
            .map(|shard| (shard, state.applied(shard)))
            .collect();
        self.revision += 1;
    }

    fn screen_with(&self, state: &State, zoomed: Option<WindowId>) -> Screen {
        let mut screen = if self.options.layout == Layout::Columns {
            view::lay_out(state, self.size, &self.options, zoomed)
        } else {
            let shown = Arrangement {
                zoomed: zoomed.or(self.arranged.zoomed),
                ..self.arranged.clone()
            };
            view::lay_out_panes(state, self.inner_size(), &self.options, &shown)
        };
        screen.size = self.size;
        for window in screen
            .columns
            .iter_mut()
            .flat_map(|column| &mut column.windows)
        {
            let hint_rows = self.options.bar_rows();
            if self.options.hinted.contains(&window.id) && window.body.height > hint_rows {
                window.body.height -= hint_rows;
            }
            // The page's scroll bar is at the right.
            if self.options.has_controls && window.body.width > 2 {
                window.body.width -= 1;
            }
        }
        screen
    }

    /// Chooses what the top row shows.
    pub(crate) fn follow_focus(&mut self, focus: Option<ViewId>) {
        // With a status row, an empty screen is the first screen.
        let is_empty = self.visible.columns.is_empty() && !self.options.has_status_row;
        self.top = match focus {
            _ if self.options.layout == Layout::Columns => Some(ViewId::Top),
            Some(tag @ (ViewId::Top | ViewId::Column(_))) => Some(tag),
            _ => is_empty.then_some(ViewId::Top),
        };
    }

    pub(crate) const fn top_view(&self) -> Option<ViewId> {
        self.top
    }

    /// Returns what is at a cell. The file row is not a target.
    pub(crate) fn target(&self, x: u16, y: u16) -> Target {
        match self.visible.target(x, y) {
            Target::Text(ViewId::Top) => self.top.map_or(Target::Nothing, Target::Text),
            // A console's status covers this tag.
            Target::Text(ViewId::Tag(window))
                if self.arranged.docks.fields().any(|field| field == window) =>
            {
                Target::Nothing
            }
            Target::Scroll(window) if self.options.has_controls => {
                Target::Text(ViewId::Body(window))
            }
            target => target,
        }
    }

    /// Drops the cache. A snapshot can reuse sequence numbers for different entries.
    pub(crate) fn invalidate(&mut self) {
        self.sources.clear();
        self.options.looks.clear();
    }

    pub(crate) const fn revision(&self) -> u64 {
        self.revision
    }

    pub(crate) fn visible_windows(&self) -> impl Iterator<Item = WindowId> + '_ {
        self.visible.windows().map(|window| window.id)
    }

    pub(crate) fn visible_bodies(&self) -> impl Iterator<Item = ViewId> + '_ {
        self.visible_windows().map(ViewId::Body)
    }

    /// Returns the bodies and tags on the screen.
    pub(crate) fn visible_views(&self) -> impl Iterator<Item = ViewId> + '_ {
        let columns = self
            .visible
            .columns
            .iter()
            .map(|column| ViewId::Column(column.id));
        let both = |window| [ViewId::Body(window), ViewId::Tag(window)];
        let windows = self.visible_windows().flat_map(both);
        windows.chain(columns).chain(self.top)
    }

    /// Returns the cells of a view's text, without the gutter. A hidden view has no rows.
    pub(crate) fn text_area(&self, view: ViewId) -> Option<Rect> {
        let place = if self.top == Some(view) {
            ViewId::Top
        } else {
            view
        };
        let behind_panes = || {
            let area = self.visible.top.after_first_column().first_rows(0);
            (self.options.layout == Layout::Panes).then_some(area)
        };
        let area = self.visible.text_area(place);
        let area = area.or_else(|| self.screen.text_area(view).or_else(behind_panes))?;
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
