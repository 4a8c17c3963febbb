//! File names and the paths that they mean.
//!
//! The daemon uses these functions too, because it must agree with the history on which file a
//! buffer's name refers to.

use std::ffi::OsString;
use std::io;
use std::os::unix::ffi::{OsStrExt as _, OsStringExt as _};
use std::path::{Path, PathBuf};

use apex_replica::limits;
use apex_replica::text::wildcard::matches_file;
use apex_replica::text::{Decoder, encode};
use apex_sys::case;

/// The longest chain of symbolic links that is followed, as in Linux.
const LINK_COUNT_MAX: usize = 40;

/// Returns the path that a name means. Escapes in a name stand for bytes that are not UTF-8.
#[must_use]
pub fn path_of(name: &str) -> PathBuf {
    PathBuf::from(OsString::from_vec(encode(name)))
}

/// Returns the name of a path.
#[must_use]
pub fn name_of(path: &Path) -> String {
    name_of_bytes(path.as_os_str().as_bytes())
}

pub(crate) fn name_of_bytes(bytes: &[u8]) -> String {
    let mut decoder = Decoder::default();
    let mut name = decoder.decode(bytes);
    name.push_str(&decoder.finish());
    name
}

/// Why a name is not a path.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NameError {
    /// The name is empty.
    #[error("no file name; name the window first")]
    Empty,
    /// The name or its directory contains a zero byte.
    #[error("a file name cannot contain a zero byte")]
    Zero,
    /// Both the name and its directory are relative.
    #[error("cannot resolve {0}; use an absolute path")]
    Relative(String),
    /// The absolute name exceeds the limit.
    #[error("a file name has at most {} bytes", limits::NAME_LEN_MAX)]
    TooLong,
}

/// Returns the absolute name of `name`, seen from `directory`, without `.`, `..` and doubled
/// slashes. Purely textual, as in acme: what `..` means does not depend on symbolic links.
///
/// # Errors
/// The result would not be a valid absolute path.
pub fn absolute(directory: &str, name: &str) -> Result<String, NameError> {
    if name.is_empty() {
        return Err(NameError::Empty);
    }
    if name.contains('\0') || directory.contains('\0') {
        return Err(NameError::Zero);
    }
    let joined = if name.starts_with('/') {
        name.to_owned()
    } else if directory.starts_with('/') {
        format!("{directory}/{name}")
    } else {
        return Err(NameError::Relative(name.to_owned()));
    };
    let mut parts: Vec<&str> = Vec::new();
    for part in joined.split('/') {
        match part {
            "" | "." => {}
            ".." => drop(parts.pop()),
            part => parts.push(part),
        }
    }
    let name = format!("/{}", parts.join("/"));
    if name.len() > limits::NAME_LEN_MAX {
        return Err(NameError::TooLong);
    }
    Ok(name)
}

/// Returns the absolute name of `name` in `directory`, with `..` left in place.
///
/// # Errors
/// The result would not be a valid absolute path.
pub fn join(directory: &str, name: &str) -> Result<String, NameError> {
    absolute(directory, name)?;
    let joined = name_of(&path_of(directory).join(path_of(name)));
    if joined.len() > limits::NAME_LEN_MAX {
        return Err(NameError::TooLong);
    }
    Ok(joined)
}

/// Returns the path without symbolic links. For a missing file, this is where Put would create it.
pub fn canonical(name: &str) -> PathBuf {
    let path = path_of(name);
    resolve(&path).unwrap_or(path)
}

/// Matches a pattern that protects files. On the portable layer it ignores case. Never blocks.
pub fn matches_any_spelling(pattern: &str, name: &str) -> bool {
    matches_file(pattern, name)
        || (apex_sys::IS_PORTABLE && matches_file(&case::fold(pattern), &case::fold(name)))
}

/// Returns the path at the end of the symbolic links at `path`, or none if they form a loop.
pub fn follow_links(path: &Path) -> Option<PathBuf> {
    let mut target = path.to_owned();
    for _ in 0..LINK_COUNT_MAX {
        match std::fs::read_link(&target) {
            Ok(next) => {
                target.pop();
                target.push(next);
            }
            // Not a link, or nothing there: this is where the file goes.
            Err(_) => return Some(target),
        }
    }
    None
}

/// Like [`canonical`], but returns none if it gives up, as on a loop of links.
pub fn resolve(path: &Path) -> Option<PathBuf> {
    let mut existing = path.to_owned();
    let mut missing = Vec::new();
    // Bounded, because links can change while they are followed.
    for _ in 0..limits::NAME_LEN_MAX {
        match case::canonicalize(&existing) {
            Ok(mut found) => {
                found.extend(missing.iter().rev());
                return Some(found);
            }
            Err(error) if error.kind() == io::ErrorKind::NotFound => {
                existing = follow_links(&existing)?;
                missing.push(existing.file_name()?.to_owned());
                existing.pop();
            }
            Err(_) => break,
        }
    }
    None
}
