//! Updates a status from git's status of only the changed paths. This module does not call apex.
//!
//! It applies while the index, the commit and the settings stay the same. A file's status then
//! depends only on that file, with these exceptions:
//!
//! 1. A nested repository, or a file in place of a directory, stands for all the paths below it. So
//!    git is asked about that instead.
//! 2. Git's own files, such as `.gitignore`, affect other paths.
//! 3. A rename pairs two paths, and git finds it only if it is asked about both.
//!
//! Whenever such a thing may be involved, the result is none, and the whole status has to be read.

#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use crate::path::Path;
use crate::status::{Item, PATHSPEC_COUNT_MAX, Section, Status};

const RULE_FILES: [&str; 3] = [".gitattributes", ".gitignore", ".gitmodules"];

/// The paths to ask git about, each with everything below it.
pub struct Scope(BTreeSet<String>);

impl Scope {
    /// `is_plain_directory` tells whether a path is now a directory, and not a repository.
    pub fn of(
        changed: &BTreeSet<String>,
        known: &Status,
        is_plain_directory: impl Fn(&str) -> bool,
    ) -> Option<Self> {
        if !known.has_all_untracked || changed.len() > PATHSPEC_COUNT_MAX {
            return None;
        }

        let is_opaque = |directory: &&str| known.lists(directory) || !is_plain_directory(directory);
        let mut paths = BTreeSet::new();
        for path in changed {
            // On macOS, git spells an accented name differently from the file system.
            let name = path.rsplit('/').next().unwrap_or_default();
            if RULE_FILES.contains(&name) || !path.is_ascii() {
                return None;
            }

            let mut directories = path.match_indices('/').map(|(end, _)| &path[..end]);
            paths.insert(directories.find(is_opaque).unwrap_or(path).to_owned());
        }
        Some(Self(paths))
    }

    pub fn paths(&self) -> Vec<&str> {
        self.0.iter().map(String::as_str).collect()
    }

    /// Returns `known` with `part`, which is the present status of these paths.
    pub fn update(&self, known: &Status, part: Status) -> Option<Status> {
        let is_inside = |item: &&Item| item.paths().any(|path| self.covers(path));
        let replaced = Vec::from_iter(known.items.iter().filter(is_inside));

        // The index is the same, so a difference means that a rename has lost one of its paths.
        let keeps_staged = staged(replaced.iter().copied()) == staged(&part.items);
        // A file that was added with `--intent-to-add` pairs up with any deleted one.
        let has_intent = known.items.iter().chain(&part.items).any(is_intended);
        // A conflict's label takes another run of git.
        let has_conflict =
            !part.unmerged.is_empty() || known.unmerged.keys().any(|path| self.covers(path));
        let paths = part.items.iter().map(|item| &item.path);
        let stays_inside = paths
            .chain(part.ignored.iter().flatten())
            .all(|path| self.covers(path));
        if !keeps_staged || has_intent || has_conflict || !stays_inside {
            return None;
        }

        let mut status = known.clone();
        status.branch = part.branch;
        status.items.retain(|item| !self.covers(&item.path));
        status.items.extend(part.items);
        if let Some(ignored) = &mut status.ignored {
            ignored.retain(|path| !self.covers(path));
            ignored.extend(part.ignored?);
        }
        status.sort();
        Some(status)
    }

    fn covers(&self, Path(path): &Path) -> bool {
        self.0.iter().any(|own| {
            let rest = path.strip_prefix(own.as_bytes());
            matches!(rest, Some([] | [b'/', ..]))
        })
    }
}

/// Returns the staged items, without what they say about the work tree.
fn staged<'a>(items: impl IntoIterator<Item = &'a Item>) -> Vec<Item> {
    let staged = items
        .into_iter()
        .filter(|item| item.section == Section::Staged);
    let without_file = |item: &Item| {
        let mut item = item.clone();
        item.modes[2].clear();
        item
    };
    staged.map(without_file).collect()
}

fn is_intended(item: &Item) -> bool {
    item.section == Section::Changed && matches!(item.letter, 'A' | 'R' | 'C')
}
