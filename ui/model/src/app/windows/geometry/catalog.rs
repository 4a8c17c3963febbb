//! The project's windows, sorted into those for panes, those for the panel and tools' panels.

use std::collections::{BTreeMap, BTreeSet};

use apex_core::ids::{BufferId, Seq, Shard, ViewId, WindowId};
use apex_core::model::entry::BufferKind;
use apex_core::model::layout::Layout;
use apex_core::model::records::PROJECT_TERMINAL;
use apex_core::model::state::State;

use crate::view::metrics::text_of;

/// The scratch window that `apex -` fills. More of them are numbered.
pub const STDIN_WINDOW: &str = "+Stdin";
pub(crate) const HELP_WINDOW: &str = "+Help";
pub(crate) const KEYS_WINDOW: &str = "+Keys";
/// Follows a file's name in that of its preview, which a pane shows.
pub(crate) const PREVIEW_SUFFIX: &str = "+Preview";
/// The starts of the names of scratch windows that are read like files. `win` uses a dash.
const PAGES: [&str; 5] = ["+Source", STDIN_WINDOW, HELP_WINDOW, KEYS_WINDOW, "-"];

/// An entry of the file row.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Tab {
    /// The first window on a buffer.
    pub(crate) window: WindowId,
    /// Whether another buffer's name ends in the same component.
    pub(crate) is_ambiguous: bool,
}

/// It is rebuilt only when a window opens or closes, so hidden windows cost nothing per key.
#[derive(Debug, Default)]
pub(crate) struct Catalog {
    layout: Option<Seq>,
    /// The windows that panes show.
    pub(crate) documents: BTreeSet<WindowId>,
    /// The windows that the panel shows.
    pub(crate) outputs: BTreeSet<WindowId>,
    /// The same in other projects.
    pub(crate) outputs_elsewhere: Vec<WindowId>,
    /// The panels of tools. They have no tabs.
    pub(crate) docked: BTreeSet<WindowId>,
    /// One for each buffer: the documents in the order of their opening, then the outputs.
    pub(crate) tabs: Vec<Tab>,
    /// The index of each buffer's tab.
    pub(crate) positions: BTreeMap<BufferId, usize>,
    /// The windows that this UI gives no tab.
    unlisted: BTreeSet<WindowId>,
}

impl Catalog {
    pub(super) fn update(&mut self, state: &State, elsewhere: &BTreeSet<WindowId>) {
        let layout = state.applied(Shard::Layout);
        let is_docked = |window: &WindowId| state.any_dock_of(ViewId::Body(*window)).is_some();
        // An output window can become a panel without a change of the layout.
        let has_docked = self.outputs.iter().any(is_docked);
        if std::mem::replace(&mut self.layout, layout) == layout && !has_docked {
            return;
        }
        let foreign = elsewhere.iter().copied();
        self.outputs_elsewhere = foreign
            .filter(|it| is_output(state, *it) && !is_docked(it))
            .collect();
        let all = || {
            let windows = state.layout().into_iter().flat_map(Layout::windows);
            windows.filter(|window| !elsewhere.contains(window) && !state.is_side(*window))
        };
        let sets = [&self.documents, &self.outputs, &self.docked];
        let is_known = |id| sets.iter().any(|set| set.contains(&id));
        let count: usize = sets.iter().map(|set| set.len()).sum();
        if !has_docked && all().count() == count && all().all(is_known) {
            return;
        }
        self.docked = all().filter(is_docked).collect();
        let others = all().filter(|window| !self.docked.contains(window));
        (self.outputs, self.documents) = others.partition(|window| is_output(state, *window));
        // Ids are in the order of opening only for each client, so known windows keep their place.
        let mut order: Vec<_> = self.tabs.iter().map(|tab| tab.window).collect();
        // A window that another UI closes leaves the layout before it leaves the state.
        order.retain(|window| self.documents.contains(window) || self.outputs.contains(window));
        order.extend(self.documents.iter().chain(&self.outputs));
        order.retain(|window| !self.unlisted.contains(window));
        order.sort_by_key(|window| self.outputs.contains(window));
        let mut firsts = Vec::new();
        let mut counts = BTreeMap::new();
        self.positions.clear();
        for window in order {
            let buffer = state.buffer_of(ViewId::Body(window));
            if let Some(buffer) = buffer.filter(|buffer| !self.positions.contains_key(buffer)) {
                self.positions.insert(buffer, firsts.len());
                let name = last_component(state.shown_name(buffer));
                *counts.entry(name).or_insert(0) += 1;
                firsts.push((window, name));
            }
        }
        let tab = |(window, name)| Tab {
            window,
            is_ambiguous: counts[name] > 1,
        };
        self.tabs = firsts.into_iter().map(tab).collect();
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

    pub(crate) const fn invalidate(&mut self) {
        self.layout = None;
    }
}

/// Returns the end of a path, with its final slash if it has one.
pub(crate) fn last_component(path: &str) -> &str {
    let slash = path.trim_end_matches('/').rfind('/');
    &path[slash.map_or(0, |slash| slash + 1)..]
}

pub(crate) fn is_help(state: &State, window: WindowId) -> bool {
    text_of(state, ViewId::Body(window)).is_some_and(|(_, it)| it.name() == HELP_WINDOW)
}

/// Returns the root of the project that has this window as the terminal of its panel.
pub(crate) fn terminal_project(state: &State, window: WindowId) -> Option<&str> {
    PROJECT_TERMINAL.get(state.window(window)?)
}

/// Returns whether a window is one that panes show.
pub(crate) fn is_document(state: &State, window: WindowId) -> bool {
    state.window(window).is_some()
        && !state.is_side(window)
        && state.any_dock_of(ViewId::Body(window)).is_none()
        && !is_output(state, window)
}

fn is_output(state: &State, window: WindowId) -> bool {
    if terminal_project(state, window).is_some() {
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
