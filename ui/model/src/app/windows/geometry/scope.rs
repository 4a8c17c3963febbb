//! The project that this UI shows, and the windows that it therefore leaves out.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use apex_core::ids::{Seq, Shard, ViewId, WindowId};
use apex_core::model::buffer::is_recovered_name;
use apex_core::model::state::State;

use super::projects::{Projects, Visit, body, is_terminal};

#[derive(Debug, Default)]
pub(crate) struct Scope {
    /// Without one, every window is shown.
    root: Option<Rc<str>>,
    /// Whether this UI has entered the project, as opposed to following the leader's.
    is_own: bool,
    pub(crate) guests: BTreeSet<WindowId>,
    /// The windows that belong only to other projects.
    pub(crate) elsewhere: BTreeSet<WindowId>,
    /// The projects that this UI has left. The session's records may be another UI's.
    left: BTreeMap<Rc<str>, Visit>,
    /// The windows at the last update in this project.
    known: Option<BTreeSet<WindowId>>,
    /// The last entries of the layout and the top row at that update.
    sources: [Option<Seq>; 2],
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
        if let Some(old) = self.root.take().filter(|_| self.is_own) {
            left.insert(old, current);
        }
        *self = Self {
            root: root.map(Rc::from),
            is_own,
            left,
            ..Self::default()
        };
        let root = root?;
        let stored = || Some(Visit::stored(state).find(|it| it.0 == root)?.1);
        let visit = self.left.remove(root).or_else(stored)?;
        self.guests.clone_from(&visit.guests);
        Some(visit)
    }

    pub(crate) fn projects<'a>(&'a self, state: &'a State) -> Projects<'a> {
        let left = self.left.iter().map(|(root, it)| (&**root, &it.guests));
        let current = self.root.as_deref().map(|root| (root, &self.guests));
        Projects::new(state, left.chain(current))
    }

    /// Makes a window of another project a guest. Returns whether it was left out until now.
    pub(super) fn adopt(&mut self, window: WindowId) -> bool {
        let was_elsewhere = self.elsewhere.remove(&window);
        if was_elsewhere && self.is_own {
            self.guests.insert(window);
        }
        was_elsewhere
    }

    /// Sorts the windows again if the session has changed, and returns whether it did. With
    /// `takes_new`, a new window becomes a guest unless a UI has been in its project.
    pub(super) fn update(&mut self, state: &State, takes_new: bool) -> bool {
        let top = state.buffer_of(ViewId::Top).map(Shard::Buffer);
        let sources = [Some(Shard::Layout), top].map(|shard| state.applied(shard?));
        let Some(root) = self.root.as_deref().filter(|_| sources != self.sources) else {
            return false;
        };
        let all: BTreeSet<_> = state.windows().map(|(id, _)| id).collect();
        let projects = self.projects(state);
        let mut guests = &projects.visited[root] & &all;
        let mut elsewhere = BTreeSet::new();
        for &window in &all {
            let owners = projects.of(window);
            let is_here = owners.contains(&root);
            let is_new = self.known.as_ref().is_some_and(|it| !it.contains(&window));
            let is_stray = is_new && owners.iter().all(|it| !projects.visited.contains_key(it));
            let is_guest = is_stray || is_here && is_terminal(state, window);
            // Recovered text must not go unnoticed.
            let is_urgent = body(state, window).is_some_and(|it| is_recovered_name(it.name()));
            if is_guest && takes_new && self.is_own {
                guests.insert(window);
            } else if !is_here && !owners.is_empty() && !is_urgent {
                elsewhere.insert(window);
            }
        }
        self.guests = guests;
        self.elsewhere = elsewhere;
        self.known = Some(all);
        self.sources = sources;
        true
    }

    pub(super) const fn invalidate(&mut self) {
        self.sources = [None; 2];
    }
}
