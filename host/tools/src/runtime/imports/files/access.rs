//! Decides which paths a tool's permissions for directories cover.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use apex_daemon::project;
use apex_daemon::project::protection::{Protection, Protections};
use apex_daemon::storage::files::{name_of, path_of, paths};
use apex_replica::ids::ViewId;
use apex_replica::limits::NAME_LEN_MAX;
use apex_replica::model::access::{Access, AccessKind};
use apex_replica::model::entry::BufferKind;
use apex_replica::model::state::State;
use apex_replica::model::tool::ToolRole;
use apex_wasi::guard::IsProtected;

use crate::permissions::capability::{Cap, OPEN_PROJECT, Permission, TRUSTED_PROJECT};
use crate::permissions::trust_gate::{self, Need};
use crate::runtime::bindings::{Code, Result, directory};
use crate::runtime::changes::has_parent_step;
use crate::runtime::guest::{Guest, Identity};

/// Resolves the links in a name, and checks that the tool has access to the result.
pub(in crate::runtime::imports) fn resolve(
    guest: &mut Guest,
    name: &str,
    cap: Cap,
) -> Result<PathBuf> {
    let path = canonical(name)?;
    check(guest, name, &path, cap)?;
    Ok(path)
}

/// Like [`resolve`], but a tool with the scope `ask` asks for a folder that it lacks.
pub(super) fn resolve_or_ask(guest: &mut Guest, name: &str, cap: Cap) -> Result<PathBuf> {
    let path = canonical(name)?;
    let denial = match check(guest, name, &path, cap) {
        Err(denial) if denial.is(Code::NotGranted) && path.exists() => denial,
        checked => return checked.map(|()| path),
    };

    let label = name_of(enclosing_directory(&path_of(name)));
    let access = access_to(enclosing_directory(&path), cap);
    let answer = access.and_then(|access| guest.ask_for(access, &label));
    answer.unwrap_or(Err(denial)).map(|()| path)
}

fn access_to(path: &Path, cap: Cap) -> Option<Access> {
    let kind = match cap {
        Cap::ReadDir => AccessKind::Read,
        Cap::WriteDir => AccessKind::Change,
        _ => return None,
    };
    let target = name_of(path);
    Some(Access { kind, target })
}

/// The rules are read once for each call of the tool.
pub(super) fn protection(guest: &mut Guest, name: &str) -> Result<Option<Protection>> {
    let protections = match &mut guest.descriptors.findings.protections {
        Some(protections) => protections,
        unknown => unknown.insert(Protections::of(&daemon_state(&guest.identity)?)),
    };
    Ok(protections.of_file(&path_of(name)))
}

/// Returns the guard of the directories that a manifest names.
pub(in crate::runtime::imports) fn guard(identity: &Arc<Identity>) -> IsProtected {
    let identity = Arc::clone(identity);
    Arc::new(move |path| {
        let protections = daemon_state(&identity).map(|state| Protections::of(&state));
        match protections
            .unwrap_or_else(|_| Protections::of_environment())
            .of_file(path)
        {
            None => false,
            Some(Protection::Private) => true,
            // WASI has only a code for the error.
            Some(Protection::Secret) => (identity.check_secret(&name_of(path)))
                .inspect_err(|refusal| identity.log.push_host(&refusal.message))
                .is_err(),
        }
    })
}

/// Checks that a file is neither private nor a secret that is kept from the tool.
///
/// The tools for tests and debugging hand `.env` to the user's programs. They may read it wherever
/// they may run those, which could read it for them anyway.
pub(in crate::runtime::imports) fn check_contents(guest: &mut Guest, name: &str) -> Result {
    let refusal = match protection(guest, name)? {
        None => return Ok(()),
        Some(Protection::Private) => return Err(Code::Refused.error(format!("{name} is private"))),
        Some(Protection::Secret) => match guest.identity.check_secret(name) {
            Ok(()) => return Ok(()),
            Err(refusal) => refusal,
        },
    };

    let identity = Arc::clone(&guest.identity);
    let runs_programs = identity.permissions.granted(Cap::Run);
    let runs_projects = runs_programs
        .iter()
        .any(|it| it.directory == TRUSTED_PROJECT);
    let has_role = identity.provides(ToolRole::Tests) || identity.provides(ToolRole::Debug);
    if !runs_projects || !has_role || identity.is_outbound() {
        return Err(refusal);
    }

    // The project is that of the name, because its `.env` is often a link to one elsewhere.
    let given = path_of(name);
    let given = given.parent().unwrap_or(&given);
    let directory = paths::canonical(&name_of(given));
    guest
        .check_trust(&directory, given, &identity.tool)
        .map(drop)
}

fn canonical(name: &str) -> Result<PathBuf> {
    if name.len() > NAME_LEN_MAX {
        return Err(Code::Limit.error(format!("a path can have at most {NAME_LEN_MAX} bytes")));
    }
    if !name.starts_with('/') || name.contains('\0') || has_parent_step(name) {
        return Err(Code::OutOfRange.error("the path must be absolute, without `..` or NUL"));
    }
    let path = path_of(name);
    if let Some(resolved) = paths::resolve(&path) {
        return Ok(resolved);
    }

    // Resolution gives up on a loop, or on a link through a missing directory.
    if path.ancestors().any(Path::is_symlink) {
        return Err(Code::NotFound.error(format!("{name} is a broken link")));
    }
    Ok(path)
}

/// Like [`resolve_or_ask`] for reading, but refuses version control metadata.
pub(in crate::runtime::imports) fn readable(guest: &mut Guest, name: &str) -> Result<PathBuf> {
    resolve_or_ask(guest, name, Cap::ReadDir).and_then(outside_metadata)
}

/// Returns a directory entry that the tool may change. If it is a link, it is not followed.
pub(super) fn writable(guest: &mut Guest, name: &str) -> Result<PathBuf> {
    canonical(name)?;
    let path = path_of(name);
    let (Some(parent), Some(last)) = (path.parent(), path.file_name()) else {
        return Err(Code::OutOfRange.error("the path must name a file"));
    };
    let parent = resolve_or_ask(guest, &name_of(parent), Cap::WriteDir)?;
    outside_metadata(parent.join(last))
}

pub(super) fn outside_metadata(path: PathBuf) -> Result<PathBuf> {
    if project::is_vcs_metadata(&path) {
        return Err(Code::NotGranted.error("tools cannot access version control metadata"));
    }
    Ok(path)
}

/// Returns the nearest existing directory at or above a path.
pub(super) fn enclosing_directory(path: &Path) -> &Path {
    path.ancestors().find(|dir| dir.is_dir()).unwrap_or(path)
}

/// Returns the permissions that give a capability.
pub(in crate::runtime::imports) fn granted(guest: &Guest, cap: Cap) -> Vec<Permission> {
    let mut wants = guest.identity.permissions.granted(cap);
    if cap == Cap::ReadDir {
        wants.extend(guest.identity.permissions.granted(Cap::WriteDir));
    }
    wants
}

/// An error repeats `name`, because its canonical `path` would reveal the target of a link.
fn check(guest: &mut Guest, name: &str, path: &Path, cap: Cap) -> Result {
    if !guest.identity.port.is_live() {
        return Err(Code::Unsupported.error("files are not available in a replay"));
    }
    let wants = granted(guest, cap);
    let covers = |want: &Permission| match want.scope.as_str() {
        OPEN_PROJECT => is_in_open_project(guest, path),
        scope => scope.starts_with('/') && path.starts_with(paths::canonical(scope)),
    };
    if wants.iter().any(covers)
        || access_to(path, cap).is_some_and(|access| guest.identity.is_allowed(access))
    {
        return Ok(());
    }

    if wants.iter().any(|want| want.scope == TRUSTED_PROJECT) {
        let mut scopes = wants.iter().filter(|want| want.scope == TRUSTED_PROJECT);
        let may_change = scopes.any(|want| want.cap == Cap::WriteDir);
        let (directory, need) = (enclosing_directory(path), Need::Files { may_change });
        if has_consent(guest, &need, directory) {
            return Ok(());
        }
        // Only the projects that the user works in are worth a question.
        if is_in_open_project(guest, path) {
            let given = path_of(name);
            let given = enclosing_directory(&given);
            return guest.check_consent(need, directory, given).map(drop);
        }
    }
    let cap = cap.name();
    let message = format!("{name} is outside the projects and directories granted by {cap}");
    Err(Code::NotGranted.error(message))
}

/// Returns whether a canonical directory is above a project that the tool may read.
pub(in crate::runtime::imports) fn is_above_project(guest: &mut Guest, directory: &Path) -> bool {
    let below = Vec::from_iter(open_roots(&guest.state).filter(|root| root.starts_with(directory)));
    below
        .iter()
        .any(|root| check(guest, &name_of(root), root, Cap::ReadDir).is_ok())
}

/// The user's decision is read once for each directory in a call of the tool.
fn has_consent(guest: &mut Guest, need: &Need, directory: &Path) -> bool {
    let consented = &mut guest.descriptors.findings.consented;
    if consented.contains(directory) {
        return true;
    }

    let (store, tool) = (guest.identity.trust.as_ref(), &*guest.identity.tool);
    let has_consent = trust_gate::check(store, (tool, need), directory, directory).is_ok();
    if has_consent {
        consented.insert(directory.into());
    }
    has_consent
}

fn is_in_open_project(guest: &mut Guest, path: &Path) -> bool {
    let known = &mut guest.descriptors.findings.open_roots;
    if known.iter().any(|root| path.starts_with(root)) {
        return true;
    }

    let root = open_roots(&guest.state).find(|root| path.starts_with(root));
    let is_open = root.is_some();
    known.extend(root);
    is_open
}

/// Returns the roots of the session's project, and of those that have a window. Scratch windows do
/// not count, because a tool can give them any name.
fn open_roots(state: &State) -> impl Iterator<Item = PathBuf> {
    let bodies = state
        .windows()
        .filter_map(|(id, _)| state.buffer(state.buffer_of(ViewId::Body(id))?));
    let directories = bodies
        .filter(|buffer| matches!(buffer.kind(), BufferKind::File | BufferKind::Directory))
        .map(|buffer| directory(buffer.name()));

    // Nearly every path is in the session's project, and its check then visits no window.
    roots_of(state.project_folders().into_iter().chain(directories))
}

/// Returns the root of each distinct directory, which is looked up on the disk only when needed.
fn roots_of<'a>(directories: impl Iterator<Item = &'a str>) -> impl Iterator<Item = PathBuf> {
    let mut seen = BTreeSet::new();
    directories
        .filter(move |name| name.starts_with('/') && seen.insert(*name))
        .filter_map(|name| project::root(&paths::canonical(name)).map(Path::to_owned))
}

/// The tool's own replica lacks the private buffers.
pub(in crate::runtime::imports) fn daemon_state(identity: &Identity) -> Result<State> {
    let state = identity.port.state();
    state.ok_or_else(|| Code::Retry.error("the session is busy; try again"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finding_the_first_root_visits_no_other_directory() {
        let mut visit_count = 0;
        let directories = ["/missing/z/", "/missing/a/", "/missing/b/"].into_iter();
        let first = roots_of(directories.inspect(|_| visit_count += 1)).next();

        assert_eq!(first.as_deref(), Some(Path::new("/missing/z")));
        assert_eq!(visit_count, 1);
    }
}
