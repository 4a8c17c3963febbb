//! The session's projects, and the windows that belong to each.
//!
//! A window belongs to the innermost project that contains its name, and to those that have it as
//! a guest. A terminal's name follows its shell, so it counts only until the terminal is a guest.

use std::collections::{BTreeMap, BTreeSet};

use apex_replica::ids::{ViewId, WindowId};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::BufferKind;
use apex_replica::model::panes::ProjectPanes;
use apex_replica::model::records::{PROJECT_ID, PROJECT_PANES, PathDigest};
use apex_replica::model::state::State;
use apex_replica::sort::Gather;

use super::catalog::terminal_project;
use super::sets::Guests;
use crate::layout::panes::Arrangement;
use crate::view::metrics::text_of;

/// A project as a UI has left it.
#[derive(Clone, Debug, Default)]
pub(crate) struct Visit {
    pub(super) shown: Arrangement,
    pub(super) active: Option<WindowId>,
    pub(super) guests: Guests,
}

impl Visit {
    /// Returns the session's records, each with its project's root.
    pub(crate) fn stored(state: &State) -> impl Iterator<Item = (&str, Self)> {
        let top = text_of(state, ViewId::Top).into_iter();
        top.flat_map(|(_, top)| PROJECT_PANES.members(top))
            .map(|(_, panes)| (panes.root, Self::from_record(&panes)))
    }

    fn from_record(panes: &ProjectPanes<'_>) -> Self {
        Self {
            shown: Arrangement::from_words(&panes.shown).unwrap_or_default(),
            active: panes.active,
            guests: Guests::decode(panes.guests),
        }
    }

    pub(crate) fn to_record<'a>(&'a self, root: &'a str) -> ProjectPanes<'a> {
        ProjectPanes {
            root,
            shown: self.shown.to_words().unwrap_or_default(),
            active: self.active,
            guests: self.guests.encode(),
        }
    }
}

/// Every root ends in a slash.
pub(crate) struct Projects<'a> {
    state: &'a State,
    /// The guests of each project that a UI has been in.
    visited: BTreeMap<&'a str, BTreeSet<WindowId>>,
    /// Those projects, and the projects of the files and directories outside them.
    pub(crate) roots: BTreeSet<&'a str>,
}

impl<'a> Projects<'a> {
    /// Reads the session. `own` are this UI's projects and guests, which it may not have stored.
    pub(super) fn new(
        state: &'a State,
        own: impl Iterator<Item = (&'a str, &'a BTreeSet<WindowId>)>,
    ) -> Self {
        let stored = Visit::stored(state).map(|(root, visit)| (root, visit.guests.into_all()));
        let mut visited: BTreeMap<_, _> = stored.gather();
        for (root, guests) in own {
            visited.entry(root).or_default().extend(guests);
        }
        let mut roots: BTreeSet<_> = visited.keys().copied().gather();
        for kind in [BufferKind::File, BufferKind::Directory] {
            let bodies = state.windows().filter_map(|(id, _)| body(state, id));
            for buffer in bodies.filter(|buffer| buffer.kind() == kind) {
                if !directories(buffer.name()).any(|root| roots.contains(root)) {
                    roots.extend(root_of(buffer));
                }
            }
        }
        Self {
            state,
            visited,
            roots,
        }
    }

    /// Returns the projects that a window belongs to, starting with the one that contains it.
    pub(crate) fn of(&self, window: WindowId) -> Vec<&'a str> {
        let hosts = self
            .visited
            .iter()
            .filter(|(_, guests)| guests.contains(&window));
        let hosts: Vec<_> = hosts.map(|(root, _)| *root).collect();
        if !hosts.is_empty() && is_terminal(self.state, window) {
            return hosts;
        }
        let name = locating_name(self.state, window);
        let root = directories(name).find(|root| self.roots.contains(root));
        root.into_iter().chain(hosts).collect()
    }

    pub(crate) fn windows(&self, root: &str) -> impl Iterator<Item = WindowId> {
        let all = self.state.windows().map(|(id, _)| id);
        all.filter(move |id| self.of(*id).contains(&root))
    }
}

/// Returns the path that decides which project contains a window.
pub(super) fn locating_name(state: &State, window: WindowId) -> &str {
    let buffer = state.buffer_of(ViewId::Body(window));
    terminal_project(state, window).unwrap_or_else(|| buffer.map_or("", |id| state.shown_name(id)))
}

pub(super) fn body(state: &State, window: WindowId) -> Option<&Buffer> {
    text_of(state, ViewId::Body(window)).map(|(_, buffer)| buffer)
}

pub(super) fn is_terminal(state: &State, window: WindowId) -> bool {
    let buffer = state.buffer_of(ViewId::Body(window));
    buffer.is_some_and(|id| state.term(id.term()).is_some())
}

/// Returns the directories in a path, the innermost first.
pub(super) fn directories(path: &str) -> impl Iterator<Item = &str> {
    path.rmatch_indices('/').map(|(slash, _)| &path[..=slash])
}

/// Returns the root that the daemon has found for a file. A listing stands for itself.
pub(super) fn root_of(buffer: &Buffer) -> Option<&str> {
    let mut candidates = directories(buffer.name()).filter(|root| *root != "/");
    if buffer.kind() == BufferKind::Directory {
        return candidates.next();
    }
    if buffer.kind() != BufferKind::File {
        return None;
    }
    let id = PROJECT_ID.get(buffer)?;
    candidates.find(|root| PathDigest::of(root.trim_end_matches('/')) == id)
}

#[cfg(test)]
mod tests {
    use apex_replica::model::records::Codec as _;

    use super::*;

    /// Sessions store this text, so it must keep its meaning.
    #[test]
    fn the_stored_form_is_read_and_written() {
        let stored = "1\nright:400 7 8 panel 12\n8\n7 30\n/a\nb/";
        let panes = ProjectPanes::decode(stored).unwrap();
        let visit = Visit::from_record(&panes);
        assert_eq!(visit.shown.panes(), [7, 8].map(WindowId::new));
        assert_eq!(visit.active, Some(WindowId::new(8)));
        assert_eq!(*visit.guests.all(), [7, 30].map(WindowId::new).into());
        assert_eq!(visit.to_record("/a\nb/"), panes);
    }
}
