//! The `repository` interface.
//!
//! Its event has no contents, and only a tool that may run its program in the directory gets it.
//! Such a tool could learn as much by running that repeatedly. The program is git, unless the
//! manifest names the files of another.

use std::path::{Path, PathBuf};

use apex_daemon::project::{self, git};
use apex_daemon::storage::files::path_of;
use apex_daemon::trust::{TrustStatus, TrustStore};
use apex_replica::ids::BufferId;
use apex_replica::model::entry::BufferKind;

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
        let declared = Vec::from_iter(self.identity.roles().flat_map(|(_, it)| &it.watch));
        let paths = permitted_paths(granted, trust, &directory, &declared)?;
        self.repositories.insert(BufferId::new(buffer), &paths)
    }

    fn unwatch(&mut self, buffer: u64) {
        self.repositories.remove(BufferId::new(buffer));
    }
}

/// Returns the directory of a file or a listing, or the one that an output window is named after.
fn watched_directory(guest: &Guest, id: u64) -> Result<PathBuf> {
    let buffer = guest.readable(id)?;
    let name = path_of(buffer.name());
    match name.parent().filter(|parent| parent.is_absolute()) {
        Some(parent) if buffer.kind() == BufferKind::Scratch => Ok(project::resolve(parent)),
        Some(_) if buffer.kind() == BufferKind::Directory => Ok(project::resolve(&name)),
        _ => program_directory(guest, id),
    }
}

/// Returns the paths to watch for a tool with these `process.run` permissions.
fn permitted_paths(
    mut granted: Vec<Permission>,
    trust: &TrustStore,
    directory: &Path,
    declared: &[&String],
) -> Result<Vec<PathBuf>> {
    let root = project::root(directory).unwrap_or(directory);
    let state_files = || match declared {
        [] => git::state_files(directory),
        paths => paths.iter().map(|path| root.join(path)).collect(),
    };
    if declared.is_empty() {
        granted.retain(|it| programs::allows_program(&it.scope, git::PROGRAM));
    }

    if granted.iter().any(|it| it.directory == TRUSTED_PROJECT) {
        let status = trust.status(root);
        let mut paths = vec![trust.path().to_owned()];
        if matches!(status, Ok(TrustStatus::Trusted)) {
            paths.extend(state_files());
        }
        return Ok(paths);
    }
    let covers = |it: &Permission| programs::covers_directory(&it.directory, directory);
    if !granted.iter().any(covers) {
        let message = "this call requires a process.run permission for git in the file's \
                       directory, or for any program there if a role of the tool has `watch`";
        return Err(Code::NotGranted.error(message));
    }
    Ok(state_files())
}
