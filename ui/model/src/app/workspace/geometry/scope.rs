//! The project that this UI shows, and the windows that it therefore leaves out.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use apex_replica::ids::{Seq, Shard, ViewId, WindowId};
use apex_replica::model::state::{Bookmark, State};
use apex_replica::sort::Gather;

use super::projects::{Projects, Visit, body, directories, is_terminal, locating_name, root_of};
use super::sets::{Counts, Guests, include};

#[derive(Debug, Default)]
pub(crate) struct Scope {
    /// Without one, every window is shown.
    root: Option<Rc<str>>,
    /// Whether this UI has entered the project, as opposed to following the leader's.
    is_own: bool,
    pub(crate) guests: Guests,
    /// The windows that belong only to other projects.
    pub(crate) elsewhere: BTreeSet<WindowId>,
    /// The projects that this UI has left. The session's records may be another UI's.
    left: BTreeMap<Rc<str>, Visit>,
    /// The windows at the last update in this project.
    known: Option<BTreeSet<WindowId>>,
    /// The last entries of the layout and the top row at that update.
    sources: [Option<Seq>; 2],
    bookmark: Bookmark,
    /// The guests of each project that a UI has been in, without this UI's unstored ones here.
    visited: BTreeMap<Rc<str>, BTreeSet<WindowId>>,
    implied: ImpliedRoots,
    /// The windows that belong to no visited project.
    strays: BTreeSet<WindowId>,
    /// The windows that the next update must sort even if they have not changed.
    provisional: BTreeSet<WindowId>,
    /// The windows that have joined or left `elsewhere` since the catalog took them.
    pub(super) moved: BTreeSet<WindowId>,
}

/// The projects of the files and directories outside the visited ones.
#[derive(Debug, Default)]
struct ImpliedRoots {
    of: BTreeMap<WindowId, Rc<str>>,
    counts: Counts,
}

impl Scope {
    pub(super) fn is(&self, root: Option<&str>, is_own: bool) -> bool {
        self.root.as_deref() == root && self.is_own == is_own
    }

    /// Leaves the project as `current`, and returns how the new one was left.
    pub(super) fn enter(
        &mut self,
        state: &State,
        root: Option<&str>,
        is_own: bool,
        current: Visit,
    ) -> Option<Visit> {
        let mut left = std::mem::take(&mut self.left);
        if let Some(old) = self.root.take()
            && self.is_own
        {
            left.insert(old, current);
        }
        *self = Self {
            root: root.map(Rc::from),
            is_own,
            left,
            moved: &self.moved | &self.elsewhere,
            ..Self::default()
        };
        let root = root?;
        let stored = || Some(Visit::stored(state).find(|(stored, _)| *stored == root)?.1);
        let visit = self.left.remove(root).or_else(stored)?;
        self.guests.clone_from(&visit.guests);
        Some(visit)
    }

    pub(crate) fn projects<'a>(&'a self, state: &'a State) -> Projects<'a> {
        let left = self
            .left
            .iter()
            .map(|(root, visit)| (&**root, visit.guests.all()));
        let current = self.root.as_deref().map(|root| (root, self.guests.all()));
        Projects::new(state, left.chain(current))
    }

    /// Makes a window of another project a guest.
    pub(super) fn adopt(&mut self, window: WindowId) {
        if self.elsewhere.remove(&window) {
            self.moved.insert(window);
            self.provisional.insert(window);
            if self.is_own {
                self.guests.set(window, true);
            }
        }
    }

    /// Sorts the changed windows if the layout or the top row has changed, and says so. With
    /// `takes_new`, a new window becomes a guest unless a UI has been in its project.
    pub(super) fn update(&mut self, state: &State, takes_new: bool) -> bool {
        let top = state.buffer_of(ViewId::Top).map(Shard::Buffer);
        let sources = [Some(Shard::Layout), top].map(|shard| state.applied(shard?));
        let root = match &self.root {
            Some(root) if sources != self.sources => root.clone(),
            _ => return false,
        };
        let mut changed = std::mem::take(&mut self.provisional);
        if sources[1] != self.sources[1] {
            self.read_visits(state, &root, &mut changed);
        }
        let known = self.known.iter().flatten().chain(self.guests.all());
        changed.extend(state.changed_windows(&mut self.bookmark, known.copied()));
        let mut has_other_roots = false;
        for &window in &changed {
            let outside =
                body(state, window).filter(|buffer| self.container(buffer.name()).is_none());
            has_other_roots |= self.implied.set(window, outside.and_then(root_of));
        }
        if has_other_roots {
            changed.extend(&self.strays);
        }
        let is_first = self.known.is_none();
        for window in changed {
            let exists = state.window(window).is_some();
            let is_new = include(self.known.get_or_insert_default(), window, exists) && !is_first;
            self.strays.remove(&window);
            if !exists || self.visited[&root].contains(&window) {
                self.guests.set(window, exists);
            }
            let is_elsewhere = exists && self.sort(state, window, is_new, takes_new);
            if include(&mut self.elsewhere, window, is_elsewhere) {
                self.moved.insert(window);
            }
        }
        self.known.get_or_insert_default();
        self.sources = sources;
        #[cfg(test)]
        self.check(state, &root);
        true
    }

    /// Reads the visited projects, and adds the windows whose hosts have changed.
    fn read_visits(&mut self, state: &State, root: &Rc<str>, changed: &mut BTreeSet<WindowId>) {
        let stored =
            Visit::stored(state).map(|(root, visit)| (root.into(), visit.guests.into_all()));
        let mut visited: BTreeMap<Rc<str>, BTreeSet<WindowId>> = stored.gather();
        visited.entry(root.clone()).or_default();
        for (root, visit) in &self.left {
            visited
                .entry(root.clone())
                .or_default()
                .extend(visit.guests.all());
        }
        if visited.keys().eq(self.visited.keys()) {
            let pairs = visited.values().zip(self.visited.values());
            changed.extend(pairs.flat_map(|(new, old)| new.symmetric_difference(old)));
        } else {
            self.bookmark = Bookmark::default();
        }
        self.visited = visited;
    }

    /// Returns the innermost visited project that contains a path.
    fn container<'a>(&self, path: &'a str) -> Option<&'a str> {
        directories(path).find(|root| self.visited.contains_key(*root))
    }

    /// Makes a window a guest if it should be one. Returns whether it is left out.
    fn sort(&mut self, state: &State, window: WindowId, is_new: bool, takes_new: bool) -> bool {
        if self.guests.all().contains(&window) {
            return false;
        }
        let name = locating_name(state, window);
        let is_terminal = is_terminal(state, window);
        let has_host = self.visited.values().any(|guests| guests.contains(&window));
        let container = if has_host && is_terminal {
            None
        } else {
            self.container(name)
        };
        let is_here = container == self.root.as_deref();
        let is_stray = !has_host && container.is_none();
        if (is_stray && is_new || is_here && is_terminal) && takes_new && self.is_own {
            self.guests.set(window, true);
            return false;
        }
        include(&mut self.provisional, window, is_here && is_terminal);
        include(&mut self.strays, window, is_stray);
        let has_project =
            !is_stray || directories(name).any(|root| self.implied.counts.get(root) > 0);
        !is_here && has_project
    }

    /// Compares the result with that of reading the whole session.
    #[cfg(test)]
    fn check(&self, state: &State, root: &str) {
        let projects = self.projects(state);
        let elsewhere = state.windows().map(|(id, _)| id).filter(|id| {
            let owners = projects.of(*id);
            !owners.contains(&root) && !owners.is_empty()
        });
        assert_eq!(self.elsewhere, elsewhere.collect::<BTreeSet<_>>());
    }

    pub(super) const fn invalidate(&mut self) {
        self.sources = [None; 2];
    }
}

impl ImpliedRoots {
    /// Returns whether a root has appeared or disappeared.
    fn set(&mut self, window: WindowId, root: Option<&str>) -> bool {
        let has_appeared = root.is_some_and(|root| self.counts.add(root) == 1);
        let old = self.of.remove(&window);
        self.of.extend(root.map(|root| (window, Rc::from(root))));
        old.is_some_and(|root| self.counts.remove(&root) == 0) || has_appeared
    }
}
