//! Finds a program as a tool would, and knows which copies belong to an untrusted project.

use std::env;
use std::ffi::OsString;
use std::path::{Path, PathBuf};

use apex_config::servers;
use apex_config::settings_file::{PROJECT_PATH, SettingsFile};
use apex_daemon::project::read_config;
use apex_daemon::trust::{TrustStatus, TrustStore};
use apex_sys::project;

use crate::permissions::programs::is_program;

/// The programs for the files of one directory.
pub(super) struct Programs {
    directory: PathBuf,
    trust: TrustStore,
    /// The directories on `PATH`, and then those of the granted packages.
    search_path: Vec<PathBuf>,
    package_bins: Vec<PathBuf>,
}

impl Programs {
    pub(super) fn new(directory: &Path, trust: TrustStore, package_bins: Vec<PathBuf>) -> Self {
        let path = env::var_os("PATH").unwrap_or_default();
        let listed = env::split_paths(&path).filter(|bin| bin.is_absolute());
        Self {
            directory: project::resolve(directory),
            trust,
            search_path: listed.chain(package_bins.iter().cloned()).collect(),
            package_bins,
        }
    }

    /// Returns the root of the directory's project, if that is trusted.
    pub(super) fn trusted_root(&self) -> Option<&Path> {
        project::root(&self.directory).filter(|root| self.is_trusted(root))
    }

    /// Returns the `[server.NAME]` tables in the settings of a trusted project.
    pub(super) fn project_servers(&self) -> Option<String> {
        let text = read_config(&self.trusted_root()?.join(PROJECT_PATH)).ok()??;
        let values = SettingsFile::parse_for_project(&text, true).values;
        let settings = values.iter().map(|(key, value)| (&**key, &**value));
        Some(servers::text(settings))
    }

    /// Returns the project's own copy of a program, or else the first on `PATH`.
    pub(super) fn find(&self, name: &str) -> Option<PathBuf> {
        // Such a file may be a script for an interpreter, and so need not be executable.
        if let Some(rest) = name.strip_prefix("~/") {
            return Some(env::home_dir()?.join(rest)).filter(|path| path.is_file());
        }

        let root = project::root(&self.directory).unwrap_or(&self.directory);
        if name.contains('/') {
            return Some(root.join(name)).filter(|path| is_program(path));
        }

        let inside = self.directory.ancestors();
        let inside = inside.take_while(|directory| directory.starts_with(root));
        let bins = inside.flat_map(|directory| project::BINS.map(|bin| directory.join(bin)));
        let bins = bins.chain(self.search_path.iter().cloned());
        let mut candidates = bins.map(|bin| bin.join(name));
        candidates.find(|path| is_program(path))
    }

    /// Returns the Python of the nearest virtual environment.
    pub(super) fn project_python(&self) -> Option<PathBuf> {
        let root = project::root(&self.directory).unwrap_or(&self.directory);
        let mut inside = self
            .directory
            .ancestors()
            .take_while(|it| it.starts_with(root));
        let own = inside.find_map(project::virtual_environment);
        own.map(|environment| environment.join("bin/python"))
    }

    /// Returns the untrusted project that has a program or a directory of programs. An activated
    /// virtual environment puts such a directory on `PATH`.
    pub(super) fn untrusted_owner(&self, path: &Path) -> Option<PathBuf> {
        // A package's links lead into a `node_modules/.bin` of its own, which is not a project's.
        let is_packaged = |bin: &PathBuf| path == bin || path.parent() == Some(bin.as_path());
        if self.package_bins.iter().any(is_packaged) {
            return None;
        }

        // A directory such as /usr is not a project, but its programs are on `PATH`.
        let is_listed = || self.search_path.iter().any(|bin| path.starts_with(bin));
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
        let safe = self
            .search_path
            .iter()
            .filter(|bin| self.untrusted_owner(bin).is_none());
        env::join_paths(safe).unwrap_or_default()
    }

    fn is_trusted(&self, root: &Path) -> bool {
        // As in the daemon, an invalid file trusts nothing.
        matches!(self.trust.status(root), Ok(TrustStatus::Trusted))
    }
}
