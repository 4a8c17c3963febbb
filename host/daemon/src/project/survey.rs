//! Lists a project for a snapshot. Unlike a walk, it also reports what it does not enter.

use std::path::Path;
use std::{fs, io};

use super::filter::Filter;
use crate::storage::files::name_of;
use crate::storage::history::snapshots::Sighted;

const ENTRY_COUNT_MAX: usize = 200_000;

/// Returns the entries under a directory, by their relative names. Blocks.
pub(crate) fn survey(root: &Path) -> io::Result<Vec<(String, Sighted)>> {
    let filter = Filter::new(root);
    let read = |path: &Path| fs::read_dir(path)?.collect::<io::Result<Vec<_>>>();
    let paths = |entries: Vec<fs::DirEntry>| entries.into_iter().map(|it| it.path());
    let mut rest = Vec::from_iter(paths(read(root)?));
    let mut found = Vec::new();
    while let Some(path) = rest.pop() {
        let rules = filter.rules(path.parent().unwrap_or(root));
        let sighted = path.symlink_metadata().and_then(|metadata| {
            if !filter.includes(&rules, &path, metadata.is_dir()) {
                return Ok(Sighted::Ignored);
            }
            if metadata.is_dir() {
                rest.extend(paths(read(&path)?));
            }
            Ok(Sighted::Present(metadata))
        });
        let name = name_of(path.strip_prefix(root).unwrap_or(&path));
        match sighted {
            Ok(sighted) => found.push((name, sighted)),
            Err(error) if error.kind() == io::ErrorKind::NotFound => {}
            Err(error) => found.push((name, Sighted::Unreadable(error.to_string()))),
        }
        if found.len() > ENTRY_COUNT_MAX {
            let message = format!("it has over {ENTRY_COUNT_MAX} files; list some in .ignore");
            return Err(io::Error::other(message));
        }
    }
    Ok(found)
}
