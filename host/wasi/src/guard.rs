//! Keeps a guest from the protected files in the directories that it was given.
//!
//! A path is checked before it is used, because opening a file can already truncate it.

use std::fs::File;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use apex_sys::file::is_process_memory;

/// Returns whether an existing file is protected. Its path may lead through links.
pub type IsProtected = Arc<dyn Fn(&Path) -> bool + Send + Sync>;

/// A guest's intended use of a path.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Use {
    /// Reads, writes, links or removes the entry itself.
    Entry,
    /// Renames it, which changes the path of everything in a directory too.
    Tree,
}

/// Returns whether a guest may use a path that is relative to an open directory.
pub(crate) fn allows(is_protected: &IsProtected, directory: &File, path: &str, how: Use) -> bool {
    let Ok(directory) = apex_sys::file::path(directory) else {
        return false;
    };

    let mut rest: Vec<PathBuf> = vec![directory.join(path.trim_start_matches('/'))];
    while let Some(path) = rest.pop() {
        if path.is_file() {
            let is_memory = File::open(&path).is_ok_and(|file| is_process_memory(&file));
            if is_memory || is_protected(&path) {
                return false;
            }
        } else if how == Use::Tree && !path.is_symlink() {
            let entries = path.read_dir().into_iter().flatten().flatten();
            rest.extend(entries.map(|entry| entry.path()));
        }
    }
    true
}
