//! Paths, and the files of open projects. Unit tests read the real disk instead of asking apex.

use std::cell::RefCell;
use std::collections::BTreeMap;

use apex_sdk::{Error, Result, directories, files};

const NOTHING: u32 = 0;
const REGULAR_FILE: u32 = 1;
pub(crate) const IS_TOOL: bool = cfg!(target_family = "wasm");

/// The text of each file that has been read, or none if it could not be.
type Texts = BTreeMap<String, Option<String>>;

thread_local! {
    /// It exists during [`reading_once`].
    static REMEMBERED: RefCell<Option<Texts>> = const { RefCell::new(None) };
}

/// Runs `work`, in which [`read`] fetches each file only once. Every runner looks at the same
/// manifests. `work` cannot wait, so no text outlives the decision that it is read for.
pub(crate) fn reading_once<T>(work: impl FnOnce() -> T) -> T {
    if REMEMBERED.with_borrow(Option::is_some) {
        return work();
    }

    REMEMBERED.set(Some(Texts::new()));
    let result = work();
    REMEMBERED.set(None);
    result
}

pub fn read(path: &str) -> Option<String> {
    let fetch = || try_read(path).ok();
    REMEMBERED.with_borrow_mut(|remembered| match remembered {
        Some(texts) => texts.entry(path.into()).or_insert_with(fetch).clone(),
        None => fetch(),
    })
}

pub fn try_read(path: &str) -> Result<String> {
    match IS_TOOL {
        true => files::read(path),
        false => std::fs::read_to_string(path).map_err(|it| Error::failed(it.to_string())),
    }
}

pub fn is_file(path: &str) -> bool {
    match IS_TOOL {
        true => files::kind(path) == Ok(REGULAR_FILE),
        false => std::path::Path::new(path).is_file(),
    }
}

pub fn exists(path: &str) -> bool {
    match IS_TOOL {
        true => files::kind(path).is_ok_and(|kind| kind != NOTHING),
        false => std::path::Path::new(path).exists(),
    }
}

/// Returns whether a path is a symbolic link. A tool cannot follow one out of the project.
pub fn is_link(path: &str) -> bool {
    if !IS_TOOL {
        return std::path::Path::new(path).is_symlink();
    }
    let mut entries = directories::read_directory(parent(path))
        .into_iter()
        .flat_map(|it| it.entries);
    entries.any(|it| it.is_link && inside(parent(path), path) == Some(&it.name))
}

/// Returns the sorted names in a directory.
pub fn list(directory: &str) -> Vec<String> {
    let mut names = Vec::new();
    if !IS_TOOL {
        let entries = std::fs::read_dir(directory).into_iter().flatten().flatten();
        names.extend(entries.filter_map(|it| it.file_name().into_string().ok()));
    } else if let Ok(listing) = directories::read_directory(directory) {
        names.extend(listing.entries.into_iter().map(|it| it.name));
    }
    names.sort();
    names
}

pub fn parent(path: &str) -> &str {
    path.rsplit_once('/').map_or("", |it| it.0)
}

/// Returns a directory and those above it. A tool can read only those in a project, so a unit test
/// must not see what others have left in the temporary directory.
pub fn ancestors(directory: &str) -> impl Iterator<Item = &str> {
    let all = std::iter::successors(Some(directory), |it| Some(parent(it)));
    let is_outside = |it: &str| !IS_TOOL && std::path::Path::new(it) == std::env::temp_dir();
    all.take_while(move |it| !it.is_empty() && !is_outside(it))
}

/// Returns the rest of a path that is inside a directory.
pub fn inside<'a>(directory: &str, path: &'a str) -> Option<&'a str> {
    path.strip_prefix(directory)?.strip_prefix('/')
}

/// Resolves a path, which may be relative, without looking at the disk.
pub fn join(directory: &str, path: &str) -> String {
    let mut joined = String::from(if path.starts_with('/') { "" } else { directory });
    for part in path.split('/') {
        match part {
            "" | "." => {}
            ".." => joined.truncate(parent(&joined).len()),
            _ => joined.extend(["/", part]),
        }
    }
    joined
}

pub fn name(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or_default()
}

/// Returns the extension with its dot.
pub fn extension(path: &str) -> &str {
    let name = name(path);
    name.rfind('.').map_or("", |dot| &name[dot..])
}
