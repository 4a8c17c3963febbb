//! Decides which project, and so which session, a client means.
//!
//! A *marked* project has version control or a build manifest. Any other directory, except the home
//! directory and those above it, counts as a project too, but is the weaker claim: a note in
//! `/tmp` does not take its user away from the repository in which they have typed its name.
//!
//! The first of these decides:
//!
//! 1. The marked project of the path. One that is nested in the working directory's marked project,
//!    such as a submodule, counts only if it has a session already.
//! 2. A session whose project contains the path.
//! 3. The marked project of the working directory.
//! 4. A session whose project contains the working directory.
//! 5. The working directory itself.
//! 6. The path's directory.
//!
//! A file that a script opens for a UI would not be seen in a new session. So if the file's project
//! has none, it goes to the UI of the working directory's project, as any file from elsewhere does.

use std::path::Path;

use apex_commands::exec::path::join;
use apex_replica::protocol::projects::{SessionQuery, SessionUsage};

use crate::storage::files::{name_of, path_of};
use crate::{locate, project};

/// A project. Its paths end in a slash.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Root {
    /// With links resolved.
    pub(crate) real: String,
    /// With the links through which the user has reached it.
    pub(crate) spelled: String,
    pub(crate) is_marked: bool,
}

/// A path, and what the disk says about it.
#[derive(Clone, Debug)]
struct Position {
    /// With links resolved, and ending in a slash even if it is a file.
    real: String,
    root: Option<Root>,
}

/// A query whose paths have been looked up.
#[derive(Clone, Debug)]
pub(crate) struct Located {
    pub(crate) query: SessionQuery,
    path: Option<Position>,
    directory: Position,
}

/// The project that a query means.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Decision {
    pub(crate) root: Root,
    /// Whether the working directory leads to the same project.
    pub(crate) is_of_directory: bool,
}

impl Root {
    /// Returns the project of a path, unless that is directly in the home directory or above it.
    /// It reads the disk, and so blocks.
    pub(crate) fn of(path: &str) -> Option<Self> {
        let spelled = locate::root(&path_of(path));
        let real = project::resolve(&spelled);
        project::root(&real)?;
        Some(Self {
            is_marked: project::is_marked(&real) && !apex_sys::project::is_shared(&real),
            real: as_directory(&real),
            spelled: as_directory(&spelled),
        })
    }

    pub(crate) fn known(real: &str) -> Self {
        Self {
            real: real.into(),
            spelled: real.into(),
            is_marked: false,
        }
    }

    /// Returns the label that its session gets, unless it takes `main`.
    pub(crate) fn label(&self) -> String {
        locate::session_name(&path_of(self.real.trim_end_matches('/')))
    }
}

impl Position {
    fn of(path: &str) -> Self {
        Self {
            real: as_directory(&project::resolve(&path_of(path))),
            root: Root::of(path),
        }
    }

    fn marked_root(&self) -> Option<&Root> {
        self.root.as_ref().filter(|root| root.is_marked)
    }

    /// Returns the innermost of some roots that contains it.
    fn container(&self, known: &[&str]) -> Option<Root> {
        let containers = known.iter().filter(|root| self.real.starts_with(**root));
        let innermost = containers.max_by_key(|root| root.len())?;
        let own = self.root.clone().filter(|root| root.real == *innermost);
        Some(own.unwrap_or_else(|| Root::known(innermost)))
    }
}

impl Located {
    /// Looks the paths up on the disk, and so blocks.
    pub(crate) fn new(query: SessionQuery) -> Self {
        Self {
            path: query.path.as_deref().map(Position::of),
            directory: Position::of(&query.directory),
            query,
        }
    }

    /// Applies the rules above. `known` are the roots of the projects that have a session, and
    /// `attended` those that also have a UI, the most recent last.
    pub(crate) fn decide(&self, known: &[&str], attended: &[&str]) -> Option<Decision> {
        let of_directory = self.project_of_directory(known);
        let is_of_directory = |root: &Root| {
            let own = of_directory.as_ref();
            own.is_some_and(|own| own.real == root.real)
        };
        let mut root = self
            .project_of_path(known)
            .or_else(|| of_directory.clone())
            .or_else(|| self.path.as_ref()?.root.clone())?;

        let would_be_unseen = self.query.usage == SessionUsage::Show
            && !is_of_directory(&root)
            && !known.contains(&root.real.as_str());
        if would_be_unseen {
            let host = match &of_directory {
                Some(own) if own.is_marked || known.contains(&own.real.as_str()) => {
                    attended.iter().find(|root| **root == own.real)
                }
                _ => attended.last(),
            };
            root = host.map_or(root, |host| Root::known(host));
        }
        Some(Decision {
            is_of_directory: is_of_directory(&root),
            root,
        })
    }

    /// Returns the decision for a project that the rules have not chosen themselves.
    pub(crate) fn in_project(&self, root: &str, known: &[&str]) -> Decision {
        let own = self.project_of_directory(known);
        Decision {
            root: Root::known(root),
            is_of_directory: own.is_some_and(|own| own.real == root),
        }
    }

    /// Returns whether the working directory is in a project.
    pub(crate) const fn is_in_project(&self) -> bool {
        self.directory.root.is_some()
    }

    fn project_of_path(&self, known: &[&str]) -> Option<Root> {
        let path = self.path.as_ref()?;
        let Some(root) = path.marked_root() else {
            return path.container(known);
        };

        let outer = self.directory.marked_root();
        let outer = outer.filter(|outer| root.real.starts_with(&outer.real));
        match outer {
            Some(outer) if !known.contains(&root.real.as_str()) => Some(outer.clone()),
            _ => Some(root.clone()),
        }
    }

    fn project_of_directory(&self, known: &[&str]) -> Option<Root> {
        let own = self.directory.root.as_ref()?;
        if own.is_marked || self.query.usage == SessionUsage::OpenFolder {
            return Some(own.clone());
        }
        let container = self.directory.container(known);
        container.or_else(|| Some(own.clone()))
    }
}

fn as_directory(path: &Path) -> String {
    join(&name_of(path), "")
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;
    use crate::storage::disk::testing::TempDir;

    #[test]
    fn the_path_decides_before_the_directory_unless_its_project_is_unmarked_or_nested() {
        let temp = TempDir::new();
        let top = as_directory(&project::resolve(temp.path()));
        for folder in [
            "a/.git",
            "a/src",
            "a/lib/.git",
            "b/.git",
            "notes/old",
            "loose",
        ] {
            fs::create_dir_all(format!("{top}{folder}")).unwrap();
        }
        std::os::unix::fs::symlink("b", format!("{top}link")).unwrap();

        for (directory, path, known, expected) in [
            ("a/src", "", "", "a/"),
            ("a", "b/new/f", "", "b/"),
            ("a", "link/f", "b/", "b/"),
            ("a", "loose/f", "", "a/"),
            ("a", "notes/old/f", "notes/", "notes/"),
            ("a", "a/lib/f", "", "a/"),
            ("a", "a/lib/f", "a/lib/", "a/lib/"),
            ("a/lib", "", "a/", "a/lib/"),
            ("notes", "notes/old/f", "", "notes/"),
            ("notes/old", "", "notes/", "notes/"),
            ("notes/old", "", "", "notes/old/"),
            (".", "a/f", "./", "a/"),
            ("/", "loose/f", "", "loose/"),
            ("/", "", "a/", "none"),
        ] {
            let absolute = |name: &str| join(&top, name);
            let located = Located::new(SessionQuery {
                path: (!path.is_empty()).then(|| absolute(path)),
                directory: absolute(directory),
                usage: SessionUsage::Open,
            });
            let known = Vec::from_iter(known.split_terminator(' ').map(absolute));
            let known = Vec::from_iter(known.iter().map(String::as_str));
            let decision = located.decide(&known, &known);
            let root = decision.map(|decision| decision.root.real.replace(&top, ""));
            assert_eq!(
                root.as_deref().unwrap_or("none"),
                expected,
                "{directory} {path}"
            );
        }
    }
}
