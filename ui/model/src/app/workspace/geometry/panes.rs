//! Decides which windows this UI shows with `layout = "panes"`.
//!
//! The session's layout only says which windows exist. The focused window is always visible: a
//! document replaces the one in the active pane, and an output window opens the panel.

use std::collections::{BTreeMap, BTreeSet};

use apex_replica::ids::{ViewId, WindowId};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::BufferKind;
use apex_replica::model::panel::Side;
use apex_replica::model::records::{
    CONSOLE_CLOSED, PANEL_SIZES, SHOWN_PANES, TOOL_CARD, TOOLS_UNLISTED, USER_PROJECT,
};
use apex_replica::model::state::State;

use super::catalog::{Catalog, is_help, last_component, terminal_project};
use super::filling::Filling;
use super::fronts::Fronts;
use super::names::{self, transcript_of};
use super::recent::RecentWindows;
use crate::layout::docks::{Docked, Docks};
use crate::layout::panes::Arrangement;
use crate::layout::tree::{Axis, PANE_COUNT_MAX, Tree};
use crate::view::metrics::{Options, text_of};

#[derive(Debug, Default)]
pub(crate) struct Panes {
    pub(crate) catalog: Catalog,
    pub(crate) shown: Arrangement,
    /// The window whose pane had the focus last.
    active: Option<WindowId>,
    /// The terminal of the panel that had the focus last.
    terminal: Option<WindowId>,
    /// The window that each one replaced, and that returns when it closes.
    replaced: BTreeMap<WindowId, WindowId>,
    /// The axis for the window that a split has asked a command for.
    pub(crate) next_split: Option<Axis>,
    /// The windows that exist only to fill a split.
    copies: BTreeSet<WindowId>,
    /// The help window, if it is zoomed without the user having asked.
    help: Option<WindowId>,
    /// The panels of tools, and whether this UI shows each.
    docks: BTreeMap<WindowId, bool>,
    fillings: BTreeMap<WindowId, Filling>,
    fronts: Fronts,
    first_screen: Option<WindowId>,
    /// Whether the windows that open now are another UI's.
    pub(crate) ignores_new: bool,
    /// Whether this UI has set the session's arrangement aside, and so must not store its own.
    pub(crate) is_isolated: bool,
    is_restored: bool,
}

impl Panes {
    pub(crate) const fn active(&self) -> Option<WindowId> {
        self.active
    }

    /// Returns the listing that the first screen covers.
    pub(crate) const fn first_screen(&self) -> Option<WindowId> {
        self.first_screen
    }

    /// Returns whether a window is hidden output, while no pane is left either.
    pub(crate) fn is_behind_first_screen(&self, window: WindowId) -> bool {
        self.shown.has_first_screen
            && self.shown.panel != Some(window)
            && self.catalog.outputs.contains(&window)
    }

    /// Returns the terminal that takes the place of a closed window, if that was one too.
    pub(crate) fn next_terminal(
        &self,
        state: &State,
        closed: WindowId,
        recent: &RecentWindows,
    ) -> Option<WindowId> {
        if self.terminal != Some(closed) {
            return None;
        }
        let outputs = &self.catalog.outputs;
        let is_terminal =
            |window| outputs.contains(&window) && terminal_project(state, window).is_some();
        let first = || outputs.iter().copied().find(|window| is_terminal(*window));
        recent.find(is_terminal).or_else(first)
    }

    /// Follows closed windows and the focus. `project` is this UI's, if it has one.
    pub(crate) fn update(
        &mut self,
        state: &State,
        project: Option<&str>,
        focus: Option<WindowId>,
        recent: &RecentWindows,
    ) {
        let Some(top) = state.layout().and_then(|layout| state.buffer(layout.top)) else {
            return;
        };
        let is_first = !std::mem::replace(&mut self.is_restored, true);
        if is_first {
            let stored = SHOWN_PANES
                .get(top)
                .and_then(|words| Arrangement::from_words(&words));
            self.shown = Arrangement {
                pair: self.shown.pair,
                ..stored.unwrap_or_default()
            };
            self.shown.docks = Docks::with_sizes(PANEL_SIZES.get(top).unwrap_or_default());
        }
        self.catalog.update(state);
        let docks = self.open_docks(state, focus, is_first || !self.ignores_new);
        for window in self.shown.panes() {
            if !self.catalog.documents.contains(&window) {
                self.vacate(window, recent);
            }
        }
        let outputs = &self.catalog.outputs;
        self.shown.panel.take_if(|panel| !outputs.contains(panel));
        if self.active.is_none_or(|id| !self.shown.in_pane(id)) {
            let first = self.shown.panes().first().copied();
            self.active = recent.find(|id| self.shown.in_pane(id)).or(first);
        }
        let terminal = focus.filter(|window| terminal_project(state, *window).is_some());
        self.terminal = terminal.or(self.terminal);
        match focus {
            Some(window) if outputs.contains(&window) => self.shown.panel = Some(window),
            Some(window) if self.catalog.documents.contains(&window) => {
                self.focus(state, window, recent);
            }
            _ => {}
        }
        if self.shown.tree.is_none() {
            self.active = self.hidden(recent);
            self.shown.tree = self.active.map(Tree::Pane);
        }
        let has_no_pane = self.shown.tree.is_none() && self.shown.pair.is_none();
        self.shown.has_first_screen = has_no_pane && Options::of(state).has_status_row;
        let has_bottom = docks.iter().any(|docked| docked.side == Side::Bottom);
        if has_no_pane && !self.shown.has_first_screen && !has_bottom {
            self.shown.panel = self.shown.panel.or(self.catalog.outputs.last().copied());
        }
        // A console is shown and hidden as its transcript.
        let raised = focus.map(|window| transcript_of(state, window));
        let output = &mut self.shown.panel;
        self.shown.docks.panels = self.fronts.update(state, docks, output, raised);
        let kept = focus.or(self.active);
        self.shown.zoomed.take_if(|zoomed| Some(*zoomed) != kept);

        self.first_screen = match self.only_listing(state).zip(project) {
            Some(((window, name), root)) if is_first_screen(state, name, root) => Some(window),
            _ => None,
        };
        if !self.is_isolated {
            // Waiting for the project would shift the tabs under the pointer once it is known.
            let root = project.or_else(|| USER_PROJECT.get(top));
            for directory in root.into_iter().chain([state.user_directory()]) {
                self.list_while_shown(state, directory);
            }
        }
    }

    /// Returns the only document and its name, if it is an unedited listing.
    pub(crate) fn only_listing<'a>(&self, state: &'a State) -> Option<(WindowId, &'a str)> {
        let documents = &self.catalog.documents;
        if documents.len() != 1 {
            return None;
        }

        let window = *documents.first()?;
        let buffer = body(state, window)?;
        let is_listing = buffer.kind() == BufferKind::Directory && buffer.undo_group().is_none();
        is_listing.then(|| (window, buffer.name()))
    }

    /// The user has not asked for the listing with which apex starts, so it has a tab only while
    /// it can be seen.
    fn list_while_shown(&mut self, state: &State, directory: &str) {
        let Some(listing) = state.buffer_named(directory) else {
            return;
        };
        if let [window] = Vec::from_iter(state.windows_of(listing))[..] {
            let is_shown = self.shown.in_pane(window) && self.first_screen != Some(window);
            self.catalog.set_listed(state, window, is_shown);
        }
    }

    /// Brings the panels at the bottom that `is_wanted` to the front, from the next update on.
    pub(crate) fn raise_at_bottom(&mut self, mut is_wanted: impl FnMut(WindowId) -> bool) {
        let all = self.fronts.at(Side::Bottom).map(|docked| docked.window);
        for window in Vec::from_iter(all.filter(|window| is_wanted(*window))) {
            self.fronts.raise(window);
        }
    }

    /// Returns a window and a title for each panel or group of a side. Outputs with one title, such
    /// as those of several directories, share a tab.
    pub(crate) fn tabs(&self, state: &State, side: Side) -> Vec<(WindowId, String)> {
        let docked = self.fronts.at(side).map(|docked| docked.window);
        let outputs = self.catalog.outputs.iter().copied();
        let outputs = outputs.filter(|_window| side == Side::Bottom);
        let front = self.shown.docks.at(side).next().map(|docked| docked.window);
        let front = front.or(self.shown.panel);
        let mut tabs: Vec<(WindowId, String)> = Vec::new();
        for window in docked.chain(outputs) {
            let name = || last_component(body(state, window).map_or("", Buffer::name)).into();
            let title = names::title(state, window).unwrap_or_else(name);
            match tabs.iter_mut().find(|(_, known)| *known == title) {
                Some((known, _)) if Some(window) == front => *known = window,
                Some(_) => {}
                None => tabs.push((window, title)),
            }
        }
        tabs
    }

    /// Returns the panels of tools that this UI shows, in front or behind.
    fn open_docks(
        &mut self,
        state: &State,
        focus: Option<WindowId>,
        shows_new: bool,
    ) -> Vec<Docked> {
        let whole = |window| transcript_of(state, window);
        let focus = focus.map(whole);
        let all = &self.catalog.docked;
        self.docks.retain(|window, _| all.contains(window));
        self.fillings.retain(|window, _| all.contains(window));
        // The panel of another root, such as a library's tree, replaces its counterpart.
        let name = |window| body(state, window).map(|buffer| last_component(buffer.name()));
        let focused = focus.filter(|window| all.contains(window)).and_then(name);
        let docked = all
            .iter()
            .filter(|window| whole(**window) == **window)
            .filter_map(|&window| {
                let is_shown = self.docks.entry(window).or_insert(shows_new);
                if focused.is_some() && focused == name(window) {
                    *is_shown = focus == Some(window);
                }
                if !*is_shown {
                    return None;
                }
                let dock = state.any_dock_of(ViewId::Body(window))?;
                let field = state.console_windows(window).map(|[_, field]| field);
                let filling = self.fillings.entry(window).or_default();
                *filling = Filling::of(state, window).max(*filling);

                // The focus keeps even these, so that no key changes its target.
                let is_useless = *filling == Filling::Empty
                    || is_removed(state, dock.tool)
                    || field.is_some_and(|field| is_closed(state, field));
                (!is_useless || focus == Some(window)).then_some(Docked {
                    window,
                    field,
                    side: dock.side,
                    size: dock.size,
                    is_short: *filling != Filling::Long,
                })
            });
        docked.collect()
    }

    /// Shows only the active pane, and leaves only these windows in the file row.
    pub(crate) fn isolate(&mut self, kept: &[WindowId]) {
        self.is_isolated = true;
        self.shown.tree = self.active.map(Tree::Pane);
        self.shown.panel = None;
        self.docks.values_mut().for_each(|shown| *shown = false);
        self.catalog.list_only(kept);
    }

    /// Keeps the tools' panels at the bottom out of sight, unless the screen would then be empty.
    pub(crate) const fn close_bottom(&mut self) {
        if self.active.is_some() {
            self.fronts.close_bottom();
        }
    }

    /// Hides a tool's panel in this UI, until it gets the focus.
    pub(crate) fn hide_dock(&mut self, window: WindowId) {
        self.docks.insert(window, false);
    }

    /// Returns the document in the background that was used last.
    pub(crate) fn hidden(&self, recent: &RecentWindows) -> Option<WindowId> {
        let documents = &self.catalog.documents;
        let is_hidden = |window| documents.contains(&window) && !self.shown.in_pane(window);
        let latest = || documents.iter().copied().rfind(|id| is_hidden(*id));
        recent.find(is_hidden).or_else(latest)
    }

    /// Returns the copies that no pane shows, or will show again when the help closes.
    pub(crate) fn unused_copies(&self, state: &State) -> Vec<WindowId> {
        if self.copies.is_empty() {
            return Vec::new();
        }
        let mut used = self.shown.panes();
        let help = used.iter().find(|window| is_help(state, **window));
        used.extend(help.and_then(|help| self.replaced.get(help)).copied());
        let copies = self.copies.iter().copied();
        copies.filter(|id| !used.contains(id)).collect()
    }

    pub(crate) fn forget_copy(&mut self, window: WindowId) {
        self.copies.remove(&window);
    }

    /// Shows a hidden document in a new pane, after the active one.
    pub(crate) fn split(&mut self, axis: Axis, window: WindowId) {
        if let Some((tree, active)) = self.shown.tree.as_mut().zip(self.active) {
            tree.split(active, axis, window);
            self.active = Some(window);
        }
    }

    /// Shows a document without covering the focused window.
    pub(crate) fn show_beside(&mut self, window: WindowId, focus: Option<WindowId>) {
        let mut panes = self.active.into_iter().chain(self.shown.panes());
        match panes.find(|pane| Some(*pane) != focus) {
            _ if self.shown.in_pane(window) => {}
            Some(other) => {
                self.replaced.insert(window, other);
                self.replace(other, window);
            }
            None => self.split(Axis::Down, window),
        }
    }

    fn focus(&mut self, state: &State, window: WindowId, recent: &RecentWindows) {
        let Some(active) = self.active.filter(|_| !self.shown.in_pane(window)) else {
            self.shown.tree.get_or_insert(Tree::Pane(window));
            self.active = Some(window);
            return;
        };
        let is_new = !recent.all().contains(&window);
        let requested = self.next_split.take();
        let has_room = self.shown.panes().len() < PANE_COUNT_MAX;
        match implied_split(state, active, window).filter(|_| is_new && has_room) {
            Some(axis) => {
                self.copies.extend(requested.map(|_| window));
                self.split(requested.unwrap_or(axis), window);
            }
            None => {
                self.replaced.insert(window, active);
                self.replace(active, window);
                if self.shown.zoomed.is_none() && is_help(state, window) {
                    self.shown.zoomed = Some(window);
                    self.help = Some(window);
                }
            }
        }
    }

    fn replace(&mut self, old: WindowId, new: WindowId) {
        if let Some(tree) = &mut self.shown.tree {
            tree.swap(old, new);
        }
        if self.help.take() == Some(old) {
            self.shown.zoomed = None;
        }
        for place in [&mut self.active, &mut self.shown.zoomed] {
            if *place == Some(old) {
                *place = Some(new);
            }
        }
    }

    /// Gives the pane of a closed window to the one that it replaced, or else closes the pane.
    fn vacate(&mut self, window: WindowId, recent: &RecentWindows) {
        let documents = &self.catalog.documents;
        let is_only = self.shown.tree == Some(Tree::Pane(window));
        let earlier = self.replaced.get(&window).copied();
        let earlier = earlier.filter(|id| documents.contains(id) && !self.shown.in_pane(*id));
        self.replaced.retain(|id, _| documents.contains(id));
        let heir = if is_only {
            self.hidden(recent)
        } else {
            earlier
        };
        match (heir, &mut self.shown.tree) {
            (Some(heir), _) => self.replace(window, heir),
            (None, Some(tree)) if !is_only => tree.remove(window),
            (None, tree) => *tree = None,
        }
    }
}

fn body(state: &State, window: WindowId) -> Option<&Buffer> {
    text_of(state, ViewId::Body(window)).map(|(_, buffer)| buffer)
}

/// Returns whether the first screen covers the listing of a directory, if that is all there is.
fn is_first_screen(state: &State, directory: &str, root: &str) -> bool {
    [root, state.user_directory()].contains(&directory) && Options::of(state).has_status_row
}

/// Returns whether a panel's tool is no longer installed. The panel is then hidden, not deleted,
/// because a tool's file is also missing while it is being rebuilt.
fn is_removed(state: &State, tool: &str) -> bool {
    let meta = state.meta();
    let is_known = tool.is_empty() || TOOL_CARD.at(tool).exists(meta) || meta.has_tool(tool);
    !is_known && TOOLS_UNLISTED.get(meta).is_none()
}

/// Returns whether a console's tool has closed it, and its field is empty.
fn is_closed(state: &State, field: WindowId) -> bool {
    let id = state.buffer_of(ViewId::Body(field));
    id.is_some_and(|id| CONSOLE_CLOSED.at(id).get(state.meta()).is_some())
        && body(state, field).is_some_and(|buffer| buffer.text().is_empty())
}

/// Returns how a window wants to be shown beside the active one, if `Zerox` or `Newcol` made it.
fn implied_split(state: &State, active: WindowId, window: WindowId) -> Option<Axis> {
    let buffer = state.buffer_of(ViewId::Body(window))?;
    if state.buffer_of(ViewId::Body(active)) == Some(buffer) {
        return Some(Axis::Down);
    }
    let [_, .., last] = &state.layout()?.columns[..] else {
        return None;
    };
    let is_alone = matches!(last.windows[..], [slot] if slot.window == window);
    (is_alone && state.buffer(buffer)?.name().is_empty()).then_some(Axis::Right)
}
