//! Finds a program as a tool would, and knows which copies belong to an untrusted project.

use std::env;
use std::ffi::OsString;
use std::path::{Path, PathBuf};

use apex_client::config;
use apex_sys::project;
use rustix::fs::{Access, access};
use serde::Deserialize;

/// The user's decisions, as in `trust.toml`.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Decisions {
    trusted: Vec<PathBuf>,
    denied: Vec<PathBuf>,
}

/// The programs for the files of one directory.
pub(super) struct Programs {
    directory: PathBuf,
    decisions: Decisions,
}

impl Programs {
    pub(super) fn new(directory: &Path) -> Self {
        Self {
            directory: project::resolve(directory),
            // As in the daemon, an invalid file trusts nothing.
            decisions: config::load("trust.toml", config::from_toml).unwrap_or_default(),
        }
    }

    /// Returns the root of the directory's project.
    pub(super) fn root(&self) -> Option<&Path> {
        project::root(&self.directory)
    }

    /// Returns that root, if the project is trusted.
    pub(super) fn trusted_root(&self) -> Option<&Path> {
        self.root().filter(|root| self.is_trusted(root))
    }

    /// Returns the project's own copy of a program, or else the first on `PATH`.
    pub(super) fn find(&self, name: &str) -> Option<PathBuf> {
        let root = project::root(&self.directory).unwrap_or(&self.directory);
        if name.contains('/') {
            return Some(root.join(name)).filter(|path| is_program(path));
        }
        let inside = self.directory.ancestors();
        let inside = inside.take_while(|directory| directory.starts_with(root));
        let bins = inside.flat_map(|directory| project::BINS.map(|bin| directory.join(bin)));
        let mut candidates = bins.chain(search_path()).map(|bin| bin.join(name));
        candidates.find(|path| is_program(path))
    }

    /// Returns the Python of the nearest virtual environment, or else the first on `PATH`.
    pub(super) fn python(&self) -> Option<PathBuf> {
        let root = project::root(&self.directory).unwrap_or(&self.directory);
        let mut inside = self
            .directory
            .ancestors()
            .take_while(|it| it.starts_with(root));
        let own = inside.find_map(project::virtual_environment);
        own.map(|it| it.join("bin/python"))
            .or_else(|| self.find("python3"))
    }

    /// Returns the untrusted project that has a program or a directory of programs. An activated
    /// virtual environment puts such a directory on `PATH`.
    pub(super) fn untrusted_owner(&self, path: &Path) -> Option<PathBuf> {
        // A directory such as /usr is not a project, but its programs are on `PATH`.
        let is_listed = || search_path().any(|bin| path.starts_with(bin));
        let current = project::root(&self.directory);
        let current = current.filter(|root| project::is_marked(root) || !is_listed());
        [path.to_owned(), project::resolve(path)]
            .iter()
            .find_map(|path| {
                let is_bin = |it: &&Path| project::BINS.iter().any(|bin| it.ends_with(bin));
                let holder = path.ancestors().take(2).find(is_bin);
                let holder = holder.and_then(|bin| Some(project::resolve(bin.parent()?.parent()?)));
                let owner = holder.as_deref().and_then(project::root);
                let owner = owner.or(current.filter(|root| path.starts_with(root)))?;
                (!self.is_trusted(owner)).then(|| owner.to_owned())
            })
    }

    /// Returns `PATH` without the directories of untrusted projects. A script's interpreter, or a
    /// server's helper, would be found there too.
    pub(super) fn safe_path(&self) -> OsString {
        let safe = search_path().filter(|bin| self.untrusted_owner(bin).is_none());
        env::join_paths(safe).unwrap_or_default()
    }

    fn is_trusted(&self, root: &Path) -> bool {
        let has = |roots: &[PathBuf]| roots.iter().any(|it| it == root);
        has(&self.decisions.trusted) && !has(&self.decisions.denied)
    }
}

fn search_path() -> impl Iterator<Item = PathBuf> {
    let all: Vec<_> = env::split_paths(&env::var_os("PATH").unwrap_or_default()).collect();
    all.into_iter().filter(|bin| bin.is_absolute())
}

fn is_program(path: &Path) -> bool {
    path.is_file() && access(path, Access::EXEC_OK).is_ok()
}
