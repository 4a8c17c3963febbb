//! Decides what a guest's path stands for, by the rules of the `files` interface.

use std::ffi::OsStr;
use std::path::{Component, Path, PathBuf};
use std::sync::Arc;

use apex_daemon::project::is_vcs_metadata;
use apex_daemon::storage::files::name_of;
use wasmtime_wasi::p2::bindings::filesystem::types::{ErrorCode, PathFlags};

use crate::permissions::capability::Cap;
use crate::runtime::bindings::{self, Code};
use crate::runtime::descriptors::Origin;
use crate::runtime::guest::Guest;
use crate::runtime::imports::files::access;
use crate::runtime::scratch::Scratch;

pub(super) const ROOT: &str = "/";
pub(super) const TMP: &str = "/tmp";

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Purpose {
    Metadata,
    Contents,
}

pub(super) enum Place {
    /// Under an absolute path in the manifest.
    Granted,
    Scratch(Arc<Scratch>),
    /// Only the last part of this path can be a link.
    Project(PathBuf),
}

/// Returns the place of a path that is relative to a directory of this origin.
pub(super) fn locate(
    guest: &mut Guest,
    origin: Option<Origin>,
    path: &str,
    lookup: PathFlags,
    purpose: Purpose,
) -> Result<Place, ErrorCode> {
    if guest.identity.permissions.is_revoked() {
        return Err(ErrorCode::Access);
    }

    let mut below = |base: &Path, purpose: Purpose| {
        let path = join(guest, base, path)?;
        in_project(guest, &path, lookup, purpose).map(Place::Project)
    };
    match origin {
        None => Ok(Place::Granted),
        Some(Origin::Root) => below(ROOT.as_ref(), purpose),
        Some(Origin::Project(pass)) => below(&pass.path, purpose),
        // A project in the host's /tmp shows through the scratch directory.
        Some(Origin::Tmp(scratch)) if is_only_in_host_tmp(&scratch, path) => {
            // A temporary file that has the name of another is no reason to ask the user.
            if !path.contains('/')
                && Path::new(TMP).join(path).is_file()
                && below(TMP.as_ref(), Purpose::Metadata).is_err()
            {
                return Ok(Place::Scratch(scratch));
            }
            match below(TMP.as_ref(), purpose) {
                Err(ErrorCode::NoEntry) => Ok(Place::Scratch(scratch)),
                found => found,
            }
        }
        Some(Origin::Tmp(scratch) | Origin::Scratch(scratch)) => Ok(Place::Scratch(scratch)),
    }
}

/// Returns whether a path leads to a place on the host that the guest may not see.
pub(super) fn is_hidden(guest: &mut Guest, origin: Option<Origin>, path: &str) -> bool {
    let is_in_tmp = matches!(origin, Some(Origin::Tmp(_)));
    match locate(
        guest,
        origin,
        path,
        PathFlags::SYMLINK_FOLLOW,
        Purpose::Metadata,
    ) {
        // The answer must not show whether the host has this name.
        Ok(Place::Scratch(scratch)) => is_in_tmp && missing_from(&scratch, path).is_some(),
        Ok(Place::Granted | Place::Project(_)) => false,
        Err(_) => true,
    }
}

/// Checks the open files again, which may have become private or lost their project.
pub(in crate::runtime) fn review_open_files(guest: &mut Guest) {
    for pass in guest.descriptors.passes() {
        pass.set_valid(resolve(guest, &pass.path, Purpose::Contents).is_ok());
    }
}

/// Returns whether an absolute path in the manifest already covers a directory.
pub(super) fn is_granted(guest: &Guest, directory: &str) -> bool {
    let wants = access::granted(guest, Cap::ReadDir);
    wants
        .iter()
        .any(|want| Path::new(directory).starts_with(&want.scope))
}

fn in_project(
    guest: &mut Guest,
    path: &Path,
    lookup: PathFlags,
    purpose: Purpose,
) -> Result<PathBuf, ErrorCode> {
    let link = path.parent().zip(path.file_name());
    let resolved = match link {
        Some((parent, name))
            if !lookup.contains(PathFlags::SYMLINK_FOLLOW) && path.is_symlink() =>
        {
            resolve_link(guest, parent, name, purpose)
        }
        _ => resolve(guest, path, purpose),
    };

    // Libraries look for their configuration in every parent, and give up on any other error.
    resolved.map_err(|error| {
        if error.is(Code::Refused) || error.is(Code::PendingGrant) {
            ErrorCode::Access
        } else if error.is(Code::Retry) {
            ErrorCode::Busy
        } else {
            ErrorCode::NoEntry
        }
    })
}

/// Resolves the path of a link itself. One above a project is visible only if its target is.
fn resolve_link(
    guest: &mut Guest,
    parent: &Path,
    name: &OsStr,
    purpose: Purpose,
) -> bindings::Result<PathBuf> {
    let link = resolve(guest, parent, purpose)?.join(name);
    if access::resolve(guest, &name_of(parent), Cap::ReadDir).is_err() {
        resolve(guest, &link, purpose)?;
    }
    Ok(link)
}

fn resolve(guest: &mut Guest, path: &Path, purpose: Purpose) -> bindings::Result<PathBuf> {
    let name = name_of(path);
    let real = if is_file_in_readable_directory(guest, path) {
        path.into()
    } else if purpose == Purpose::Contents {
        access::readable(guest, &name)?
    } else {
        match access::resolve(guest, &name, Cap::ReadDir) {
            // Resolving a path looks at each directory on the way.
            Err(_) if access::is_above_project(guest, path) => path.into(),
            resolved => resolved?,
        }
    };
    let (Purpose::Contents, Ok(metadata)) = (purpose, real.metadata()) else {
        return Ok(real);
    };

    if metadata.is_dir() {
        guest.descriptors.findings.readable.insert(real.clone());
        return Ok(real);
    }

    // Opening a pipe could block for good.
    if !metadata.is_file() {
        return Err(Code::Refused.error(format!("{name} is not a file")));
    }
    access::check_contents(guest, &name)?;
    Ok(real)
}

fn is_file_in_readable_directory(guest: &Guest, path: &Path) -> bool {
    let readable = &guest.descriptors.findings.readable;
    // The directory may have been replaced by a link since.
    let is_canonical = || path.canonicalize().is_ok_and(|real| real == path);
    path.parent()
        .is_some_and(|parent| readable.contains(parent))
        && !is_vcs_metadata(path)
        && path.is_file()
        && is_canonical()
}

/// Resolves `..` whether or not the directory before it exists, which the guest may not know.
fn join(guest: &mut Guest, base: &Path, relative: &str) -> Result<PathBuf, ErrorCode> {
    let mut path = base.to_owned();
    for part in Path::new(relative).components() {
        match part {
            Component::ParentDir => {
                if path.is_symlink() {
                    path = in_project(guest, &path, PathFlags::SYMLINK_FOLLOW, Purpose::Metadata)?;
                }
                path.pop();
            }
            Component::CurDir => {}
            part => path.push(part),
        }
    }
    Ok(path)
}

fn is_only_in_host_tmp(scratch: &Scratch, path: &str) -> bool {
    missing_from(scratch, path).is_some_and(|first| Path::new(TMP).join(first).exists())
}

/// Returns the first part of a path, unless the scratch directory has an entry of that name.
fn missing_from<'a>(scratch: &Scratch, path: &'a str) -> Option<&'a OsStr> {
    let Component::Normal(first) = Path::new(path).components().next()? else {
        return None;
    };
    scratch
        .path()
        .join(first)
        .symlink_metadata()
        .is_err()
        .then_some(first)
}
