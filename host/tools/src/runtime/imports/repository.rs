//! The `repository` interface.
//!
//! Its event has no contents, and only a tool that may run git in the directory gets it. Such a
//! tool could learn as much by running git repeatedly.

use std::path::{Path, PathBuf};

use apex_core::ids::BufferId;
use apex_core::model::entry::BufferKind;
use apex_daemon::project;
use apex_daemon::storage::files::path_of;
use apex_daemon::trust::{TrustStatus, TrustStore};

use super::project::program_directory;
use crate::permissions::capability::{Cap, Permission, TRUSTED_PROJECT};
use crate::permissions::programs;
use crate::runtime::bindings::wit::repository::Host;
use crate::runtime::bindings::{Code, Result};
use crate::runtime::guest::Guest;

impl Host for Guest {
    fn watch(&mut self, buffer: u64) -> Result {
        let directory = watched_directory(self, buffer)?;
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

/// Returns the directory of a file, or the one that an output window is named after.
fn watched_directory(guest: &Guest, id: u64) -> Result<PathBuf> {
    let buffer = guest.readable(id)?;
    let name = path_of(buffer.name());
    match name.parent().filter(|parent| parent.is_absolute()) {
        Some(parent) if buffer.kind() == BufferKind::Scratch => Ok(project::resolve(parent)),
        _ => program_directory(guest, id),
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
