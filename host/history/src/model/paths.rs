//! Sets of paths, relative to a project's root.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::repository::GIT_NAME;

/// The relative paths that an operation is about.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Paths {
    pub named: PathSet,
    /// Whether it changes nothing else.
    pub is_confined: bool,
    /// These are stored even if they are ignored.
    pub at_risk: PathSet,
    /// Whether the named files are stored although git has them.
    pub needs_copies: bool,
}

/// Files, and directories with everything in them.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct PathSet(pub BTreeSet<String>);

impl Paths {
    /// Returns whether the operation has named only the repository, as a commit does.
    pub fn names_only_repository(&self) -> bool {
        self.named.0.len() == 1 && self.named.covers(GIT_NAME)
    }

    /// Returns whether the only untracked files that it can destroy are the named ones.
    pub(crate) fn spares_untracked(&self) -> bool {
        self.is_confined || self.named.covers(GIT_NAME)
    }
}

impl PathSet {
    pub fn of(names: impl IntoIterator<Item = impl AsRef<str>>) -> Self {
        let trim = |name: &str| name.trim_end_matches('/').to_owned();
        Self(names.into_iter().map(|name| trim(name.as_ref())).collect())
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn covers(&self, path: &str) -> bool {
        self.0.contains(path) || parents(path).any(|parent| self.0.contains(parent))
    }

    /// Returns whether one of them is inside a directory.
    pub fn enters(&self, directory: &str) -> bool {
        if self.is_empty() {
            return false;
        }
        let prefix = format!("{directory}/");
        let next = self.0.range(prefix.clone()..).next();
        next.is_some_and(|path| path.starts_with(&prefix))
    }

    pub fn touches(&self, path: &str) -> bool {
        self.covers(path) || self.enters(path)
    }
}

/// Returns whether a path is below a directory.
pub(crate) fn is_inside(path: &str, directory: &str) -> bool {
    path.strip_prefix(directory)
        .is_some_and(|rest| rest.starts_with('/'))
}

/// Returns the directories above a path, outermost first.
pub(crate) fn parents(path: &str) -> impl DoubleEndedIterator<Item = &str> {
    path.match_indices('/').map(|(end, _)| &path[..end])
}
