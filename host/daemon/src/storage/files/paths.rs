//! Resolves names as the kernel does. Most functions read the file system and may block.

use std::io;
use std::path::{Component, PathBuf};

use apex_commands::exec;
pub(crate) use apex_history::names::join;
pub use apex_history::names::{canonical, resolve};
use apex_sys::case;
use rustix::io::Errno;

use super::{name_of, path_of};
use crate::storage::disk::{self, DiskError};

/// Returns the path of a name that may start with `~`.
pub(crate) fn expand_home(name: &str) -> PathBuf {
    let home = std::env::home_dir().map(|home| name_of(&home));
    path_of(&exec::path::expand_home(name, home.as_deref()))
}

/// Removes `.`, `..` and extra slashes from an absolute name without changing what it refers to.
/// Symbolic links stay in the name, unless `..` follows one. It gets the disk's spelling.
pub(crate) fn normalize(name: &str) -> Result<String, DiskError> {
    let path = path_of(name);
    let fail = disk::system("open", &path);
    if let Err(error) = path.metadata()
        && error.kind() == io::ErrorKind::NotADirectory
    {
        return Err(fail(error));
    }
    let mut normal = PathBuf::new();
    for component in path.components() {
        if component != Component::ParentDir {
            normal.push(component);
            continue;
        }
        if !normal.metadata().map_err(&fail)?.is_dir() {
            return Err(fail(Errno::NOTDIR.into()));
        }
        if normal.is_symlink() {
            normal = normal.canonicalize().map_err(&fail)?;
        }
        normal.pop();
    }
    Ok(name_of(&case::stored(normal)))
}

/// Returns the canonical name for each name.
pub(crate) fn canonical_names(names: &[String]) -> Vec<String> {
    names.iter().map(|name| name_of(&canonical(name))).collect()
}
