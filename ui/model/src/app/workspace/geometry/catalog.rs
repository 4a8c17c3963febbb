//! The session's windows, sorted into those for panes, those for the panel and tools' panels.

use std::collections::{BTreeMap, BTreeSet};

use apex_replica::ids::{BufferId, ViewId, WindowId};
use apex_replica::model::entry::BufferKind;
use apex_replica::model::layout::Layout;
use apex_replica::model::records::{OUTPUT_TERMINAL, PROJECT_TERMINAL, TAB_ORDER};
use apex_replica::model::state::{Bookmark, State};

use super::sets::{Counts, include};
use crate::view::metrics::text_of;

/// The scratch window that `apex -` fills. More of them are numbered.
pub const STDIN_WINDOW: &str = "+Stdin";
pub(crate) const HELP_WINDOW: &str = "+Help";
pub(crate) const KEYS_WINDOW: &str = "+Keys";
/// Follows a file's name in that of its preview, which a pane shows.
pub(crate) const PREVIEW_SUFFIX: &str = "+Preview";
/// The starts of the names of scratch windows that are read like files. `win` uses a dash.
const PAGES: [&str; 5] = ["+Source", STDIN_WINDOW, HELP_WINDOW, KEYS_WINDOW, "-"];
/// The most tabs whose order is stored. The record is written again for each new one among them.
const STORED_TAB_COUNT_MAX: usize = 128;

/// An entry of the file row.
#[derive(Debug)]
pub(crate) struct Tab {
    /// The first window on the buffer.
    pub(crate) window: WindowId,
    buffer: BufferId,
    /// The last component of the buffer's name.
    name: String,
    rank: Rank,
}

/// The order of tabs. Ids are in the order of opening only for each client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Rank {
    is_output: bool,
    arrival: u64,
}

/// It looks only at the windows that have changed.
#[derive(Debug, Default)]
pub(crate) struct Catalog {
    bookmark: Bookmark,
    /// The windows that panes show.
    pub(crate) documents: BTreeSet<WindowId>,
    /// The windows that the panel shows.
    pub(crate) outputs: BTreeSet<WindowId>,
    /// The panels of tools. They have no tabs.
    pub(crate) docked: BTreeSet<WindowId>,
    /// One for each buffer: the documents, then the outputs. A new one comes last among them.
    pub(crate) tabs: Vec<Tab>,
    window_ranks: BTreeMap<WindowId, Rank>,
    buffer_ranks: BTreeMap<BufferId, Rank>,
    names: Counts,
    arrival_count: u64,
    /// Whether a tab has arrived or moved since the order was last stored.
    pub(crate) has_new_order: bool,
    /// The windows that this UI gives no tab.
    unlisted: BTreeSet<WindowId>,
}

impl Catalog {
    /// Returns the index of a buffer's tab.
    pub(crate) fn position(&self, buffer: BufferId) -> Option<usize> {
        Some(self.index_of(*self.buffer_ranks.get(&buffer)?))
    }

    /// Returns whether another tab's name ends in the same component.
    pub(crate) fn is_ambiguous(&self, tab: &Tab) -> bool {
        self.names.get(&tab.name) > 1
    }

    /// Gives a tab the place of another of its kind, and shifts those in between.
    pub(crate) fn move_tab(&mut self, moved: WindowId, place: WindowId) -> Option<()> {
        let ranks = [
            self.window_ranks.get(&moved)?,
            self.window_ranks.get(&place)?,
        ];
        if ranks[0].is_output != ranks[1].is_output {
            return None;
        }
        let [from, to] = ranks.map(|rank| self.index_of(*rank));

        let shifted = &mut self.tabs[from.min(to)..=from.max(to)];
        let ranks = Vec::from_iter(shifted.iter().map(|tab| tab.rank));
        if from < to {
            shifted.rotate_left(1);
        } else {
            shifted.rotate_right(1);
        }

        for (tab, rank) in shifted.iter_mut().zip(ranks) {
            tab.rank = rank;
            self.window_ranks.insert(tab.window, rank);
            self.buffer_ranks.insert(tab.buffer, rank);
        }
        self.has_new_order = true;
        Some(())
    }

    /// Returns the order of the documents' tabs, unless the next UI gets it from their ids.
    pub(crate) fn order_to_store(&self) -> Option<Vec<WindowId>> {
        let documents = self.tabs.iter().take_while(|tab| !tab.rank.is_output);
        let order = Vec::from_iter(documents.take(STORED_TAB_COUNT_MAX).map(|tab| tab.window));
        (!order.is_sorted()).then_some(order)
    }

    /// Follows the session.
    pub(super) fn update(&mut self, state: &State) {
        let known = [&self.documents, &self.outputs, &self.docked]
            .into_iter()
            .flatten();
        let changed =
            BTreeSet::from_iter(state.changed_windows(&mut self.bookmark, known.copied()));
        if changed.is_empty() {
            return;
        }
        // A window that another UI closes leaves the layout before it leaves the state.
        let placed = placed(state, &changed);
        let mut arrivals = Vec::new();
        for &window in &changed {
            let is_docked = state.any_dock_of(ViewId::Body(window)).is_some();
            let is_output = !is_docked && is_output(state, window);
            let is_here = placed.contains(&window) && !state.is_side(window);
            include(
                &mut self.documents,
                window,
                is_here && !is_docked && !is_output,
            );
            include(&mut self.outputs, window, is_here && is_output);
            include(&mut self.docked, window, is_here && is_docked);
            let old = self.remove_tab(window);
            let heirs = old.iter().flat_map(|tab| state.windows_of(tab.buffer));
            arrivals.extend(heirs.map(|heir| (None, heir)));
            arrivals.push((old.map(|tab| tab.rank.arrival), window));
        }
        // Known windows keep their tabs, and their places.
        arrivals.sort_unstable_by_key(|(arrival, window)| (arrival.is_none(), *window));
        if self.arrival_count == 0 {
            // The first tabs are those that the last UI has left.
            let stored = state.top_row().and_then(|top| TAB_ORDER.get(top));
            for window in stored.into_iter().flatten() {
                self.add_tab(state, window, None);
            }
        }
        for (arrival, window) in arrivals {
            self.add_tab(state, window, arrival);
        }
        #[cfg(test)]
        self.check(state);
    }

    fn index_of(&self, rank: Rank) -> usize {
        self.tabs.partition_point(|tab| tab.rank < rank)
    }

    fn remove_tab(&mut self, window: WindowId) -> Option<Tab> {
        let rank = self.window_ranks.remove(&window)?;
        let tab = self.tabs.remove(self.index_of(rank));
        self.buffer_ranks.remove(&tab.buffer);
        self.names.remove(&tab.name);
        Some(tab)
    }

    /// Gives a window a tab, unless it needs none or its buffer has one.
    fn add_tab(&mut self, state: &State, window: WindowId, arrival: Option<u64>) {
        let is_output = self.outputs.contains(&window);
        let is_listed =
            (is_output || self.documents.contains(&window)) && !self.unlisted.contains(&window);
        let buffer = state.buffer_of(ViewId::Body(window));
        let Some(buffer) = buffer.filter(|id| is_listed && !self.buffer_ranks.contains_key(id))
        else {
            return;
        };
        self.arrival_count += 1;
        self.has_new_order |= arrival.is_none();
        let arrival = arrival.unwrap_or(self.arrival_count);
        let rank = Rank { is_output, arrival };
        let name = String::from(last_component(state.shown_name(buffer)));
        self.names.add(&name);
        self.window_ranks.insert(window, rank);
        self.buffer_ranks.insert(buffer, rank);
        self.tabs.insert(
            self.index_of(rank),
            Tab {
                window,
                buffer,
                name,
                rank,
            },
        );
    }

    /// Compares the result with that of reading the whole session.
    #[cfg(test)]
    fn check(&self, state: &State) {
        let listed = state
            .layout()
            .into_iter()
            .flat_map(Layout::windows)
            .filter(|window| {
                let is_docked = state.any_dock_of(ViewId::Body(*window)).is_some();
                !self.unlisted.contains(window) && !state.is_side(*window) && !is_docked
            });
        let buffers = listed.filter_map(|window| state.buffer_of(ViewId::Body(window)));
        let names: BTreeMap<_, _> = buffers
            .map(|id| (id, last_component(state.shown_name(id))))
            .collect();
        assert_eq!(self.tabs.len(), names.len());
        for (index, tab) in self.tabs.iter().enumerate() {
            assert_eq!(tab.name, names[&tab.buffer]);
            assert_eq!(tab.rank.is_output, is_output(state, tab.window));
            assert_eq!(self.position(tab.buffer), Some(index));
        }
    }

    /// Gives a window its tab, or takes it.
    pub(super) fn set_listed(&mut self, state: &State, window: WindowId, is_listed: bool) {
        if is_listed && self.unlisted.remove(&window) {
            self.add_tab(state, window, None);
        } else if !is_listed && self.unlisted.insert(window) {
            self.remove_tab(window);
        }
    }

    /// Takes the tabs of all other windows that exist now, from the next update on.
    pub(super) fn list_only(&mut self, kept: &[WindowId]) {
        let mut unlisted = &self.documents | &self.outputs;
        unlisted.retain(|window| !kept.contains(window));
        *self = Self {
            unlisted,
            ..Self::default()
        };
    }
}

/// Returns those of some windows that are in the layout.
fn placed(state: &State, windows: &BTreeSet<WindowId>) -> BTreeSet<WindowId> {
    let all = state.layout().into_iter().flat_map(Layout::windows);
    let first = windows.first().copied();
    all.filter(|window| Some(*window) >= first && windows.contains(window))
        .collect()
}

/// Returns the end of a path, with its final slash if it has one.
pub(crate) fn last_component(path: &str) -> &str {
    let slash = path.trim_end_matches('/').rfind('/');
    &path[slash.map_or(0, |slash| slash + 1)..]
}

pub(crate) fn is_help(state: &State, window: WindowId) -> bool {
    text_of(state, ViewId::Body(window)).is_some_and(|(_, buffer)| buffer.name() == HELP_WINDOW)
}

/// Returns the root of the project that has this window as the terminal of its panel.
pub(crate) fn terminal_project(state: &State, window: WindowId) -> Option<&str> {
    PROJECT_TERMINAL.get(state.window(window)?)
}

pub(crate) fn is_output_terminal(state: &State, window: WindowId) -> bool {
    state
        .window(window)
        .is_some_and(|window| OUTPUT_TERMINAL.get(window).is_some())
}

/// Returns whether a window is one that panes show.
pub(crate) fn is_document(state: &State, window: WindowId) -> bool {
    state.window(window).is_some()
        && !state.is_side(window)
        && state.any_dock_of(ViewId::Body(window)).is_none()
        && !is_output(state, window)
}

fn is_output(state: &State, window: WindowId) -> bool {
    if terminal_project(state, window).is_some() || is_output_terminal(state, window) {
        return true;
    }
    let id = state.buffer_of(ViewId::Body(window));
    let id = id.filter(|id| state.term(id.term()).is_none());
    id.and_then(|id| state.buffer(id)).is_some_and(|buffer| {
        let name = last_component(buffer.name());
        let is_page = PAGES.iter().any(|page| name.starts_with(page));
        buffer.kind() == BufferKind::Scratch && !is_page && !name.ends_with(PREVIEW_SUFFIX)
    })
}
