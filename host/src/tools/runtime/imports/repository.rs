//! The `repository` interface.
//!
//! Its event has no contents, and only a tool that may run git in the directory gets it. Such a
//! tool could learn as much by running git repeatedly.

use std::path::{Path, PathBuf};

use apex_core::ids::BufferId;

use super::project::program_directory;
use crate::project;
use crate::tools::permissions::capability::{Cap, Permission, TRUSTED_PROJECT};
use crate::tools::permissions::programs;
use crate::tools::runtime::bindings::wit::repository::Host;
use crate::tools::runtime::bindings::{Code, Result};
use crate::tools::runtime::guest::Guest;
use crate::trust::{TrustStatus, TrustStore};

impl Host for Guest {
    fn watch(&mut self, buffer: u64) -> Result {
        let directory = program_directory(self, buffer)?;
        let Some(trust) = &self.identity.trust else {
            return Err(Code::Unsupported.error("this call is not available in a replay"));
        };
        let granted = self.identity.permissions.granted(Cap::Run);
        let paths = permitted_paths(granted, trust, &directory)?;
        self.repositories.insert(BufferId::new(buffer), &paths)
    }

    fn unwatch(&mut self, buffer: u64) {
        self.repositories.remove(BufferId::new(buffer));
    }
}

/// Returns the paths to watch for a tool with these `process.run` permissions.
fn permitted_paths(
    mut granted: Vec<Permission>,
    trust: &TrustStore,
    directory: &Path,
) -> Result<Vec<PathBuf>> {
    granted.retain(|it| programs::allows_program(&it.scope, "git"));
    if granted.iter().any(|it| it.directory == TRUSTED_PROJECT) {
        let status = trust.status(project::root(directory).unwrap_or(directory));
        let mut paths = vec![trust.path().to_owned()];
        if matches!(status, Ok(TrustStatus::Trusted)) {
            paths.extend(project::git::state_files(directory));
        }
        return Ok(paths);
    }
    let covers = |it: &Permission| programs::covers_directory(&it.directory, directory);
    if !granted.iter().any(covers) {
        let message = "this call requires a process.run permission for git in the file's directory";
        return Err(Code::NotGranted.error(message));
    }
    Ok(project::git::state_files(directory))
}
