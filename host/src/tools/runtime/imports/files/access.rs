//! Decides which paths a tool's `dir.read` and `dir.write` permissions cover.

use std::collections::BTreeSet;
use std::path::{Component, Path, PathBuf};

use apex_core::ids::ViewId;
use apex_core::limits::NAME_LEN_MAX;
use apex_core::model::entry::BufferKind;
use apex_core::model::state::State;

use crate::project;
use crate::storage::files::{path_of, paths};
use crate::tools::permissions::capability::{Cap, OPEN_PROJECT, TRUSTED_PROJECT};
use crate::tools::runtime::bindings::wit::types::Error;
use crate::tools::runtime::bindings::{code, error};
use crate::tools::runtime::guest::{Guest, Identity};
use crate::tools::runtime::imports::directory;

/// Resolves the links in a name, and checks that the tool has access to the result.
pub(super) fn resolve(guest: &mut Guest, name: &str, cap: Cap) -> Result<PathBuf, Error> {
    let path = canonical(name)?;
    check(guest, name, &path, cap)?;
    Ok(path)
}

fn canonical(name: &str) -> Result<PathBuf, Error> {
    if name.len() > NAME_LEN_MAX {
        return Err(error(
            code::LIMIT,
            format!("a path can have at most {NAME_LEN_MAX} bytes"),
        ));
    }
    if !name.starts_with('/') || name.contains('\0') || name.split('/').any(|part| part == "..") {
        return Err(error(
            code::OUT_OF_RANGE,
            "the path must be absolute, without `..` or NUL",
        ));
    }
    let path = paths::canonical(name);
    // Resolution gives up on a loop, or on a link through a missing directory.
    if path.components().any(|part| part == Component::ParentDir)
        || path.ancestors().any(Path::is_symlink)
    {
        return Err(error(code::NOT_FOUND, format!("{name} is a broken link")));
    }
    Ok(path)
}

/// Like [`resolve`] for reading, but refuses version control metadata.
pub(super) fn readable(guest: &mut Guest, name: &str) -> Result<PathBuf, Error> {
    resolve(guest, name, Cap::ReadDir).and_then(outside_metadata)
}

/// Returns a directory entry that the tool may change. If it is a link, it is not followed.
pub(super) fn writable(guest: &mut Guest, name: &str) -> Result<PathBuf, Error> {
    canonical(name)?;
    let path = path_of(name);
    let (Some(parent), Some(last)) = (path.parent(), path.file_name()) else {
        return Err(error(code::OUT_OF_RANGE, "the path must name a file"));
    };
    let parent = resolve(
        guest,
        &crate::storage::files::name_of(parent),
        Cap::WriteDir,
    )?;
    outside_metadata(parent.join(last))
}

fn outside_metadata(path: PathBuf) -> Result<PathBuf, Error> {
    if project::is_vcs_metadata(&path) {
        return Err(error(
            code::NOT_GRANTED,
            "tools cannot access version control metadata",
        ));
    }
    Ok(path)
}

/// Returns the nearest existing directory at or above a path.
pub(super) fn enclosing_directory(path: &Path) -> &Path {
    path.ancestors().find(|dir| dir.is_dir()).unwrap_or(path)
}

/// An error repeats `name`, because its canonical `path` would reveal the target of a link.
fn check(guest: &mut Guest, name: &str, path: &Path, cap: Cap) -> Result<(), Error> {
    if !guest.identity.port.is_live() {
        return Err(error(
            code::UNSUPPORTED,
            "files are not available in a replay",
        ));
    }
    let mut wants = guest.identity.permissions.granted(Cap::WriteDir);
    if cap == Cap::ReadDir {
        wants.extend(guest.identity.permissions.granted(Cap::ReadDir));
    }
    let covers = |scope: &str| match scope {
        OPEN_PROJECT => is_in_open_project(&guest.state, path),
        _ => scope.starts_with('/') && path.starts_with(paths::canonical(scope)),
    };
    if wants.iter().any(|want| covers(&want.scope)) {
        return Ok(());
    }
    if wants.iter().any(|want| want.scope == TRUSTED_PROJECT) {
        // Only the projects that the user works in are worth a question.
        let mut questions = Vec::new();
        let result = guest.identity.require_trust(
            enclosing_directory(path),
            enclosing_directory(&path_of(name)),
            &guest.identity.tool,
            &mut questions,
        );
        if result.is_ok() || is_in_open_project(&guest.state, path) {
            if guest.check_request().is_ok() {
                guest.effects.append(&mut questions);
            }
            return result.map(drop);
        }
    }
    let message = format!(
        "{name} is outside the projects and directories granted by {}",
        cap.name()
    );
    Err(error(code::NOT_GRANTED, message))
}

/// Scratch windows do not count, because a tool can give them any name.
fn is_in_open_project(state: &State, path: &Path) -> bool {
    let bodies = state
        .windows()
        .filter_map(|(id, _)| state.buffer(state.buffer_of(ViewId::Body(id))?));
    let directories: BTreeSet<&str> = bodies
        .filter(|buffer| matches!(buffer.kind(), BufferKind::File | BufferKind::Directory))
        .map(|buffer| directory(buffer.name()))
        .filter(|name| name.starts_with('/'))
        .collect();
    directories.into_iter().any(|name| {
        project::root(&paths::canonical(name)).is_some_and(|root| path.starts_with(root))
    })
}

/// The tool's own replica lacks the private buffers.
pub(super) fn daemon_state(identity: &Identity) -> Result<State, Error> {
    identity
        .port
        .state()
        .ok_or_else(|| error(code::RETRY, "the session is busy; try again"))
}
