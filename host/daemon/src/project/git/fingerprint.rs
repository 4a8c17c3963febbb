//! Tells from the metadata of git's files whether a repository's state can have changed.

use std::fs::DirEntry;
use std::io;
use std::path::{Path, PathBuf};

use apex_history::model::stamp::Stamp;

use super::{Config, Repository, visit_state_directories};

const NS_PER_MS: i64 = 1_000_000;

/// Returns a digest of the names and stamps of the files that hold the state. There is none if one
/// has changed since `settled_ms`, because it could change again and keep its stamp.
pub(super) fn of(root: &Path, settled_ms: u64) -> Option<[u8; 32]> {
    let mut directories = other_work_trees(root)?;
    visit_state_directories(root, |directory| directories.push(directory.into()));

    let mut hasher = blake3::Hasher::new();
    for directory in directories {
        for entry in entries(&directory)? {
            hasher.update(entry.path().as_os_str().as_encoded_bytes());
            hasher.update(b"\0");

            // A lock that comes and goes changes a directory's times, but not the state.
            let metadata = entry.path().metadata().ok()?;
            if metadata.is_dir() {
                continue;
            }

            let stamp = Stamp::of(&metadata);
            if stamp.changed_ns / NS_PER_MS >= settled_ms.cast_signed() {
                return None;
            }
            hasher.update(format!("{stamp:?}").as_bytes());
        }
    }
    Some(hasher.finalize().into())
}

/// Returns the directories whose HEADs tell which branches are checked out elsewhere.
fn other_work_trees(root: &Path) -> Option<Vec<PathBuf>> {
    let repository = Repository::open(root, &Config::of_user())?;
    let all = entries(&repository.common_directory.join("worktrees"))?;
    Some(all.iter().map(DirEntry::path).collect())
}

/// A missing directory is an empty one.
fn entries(directory: &Path) -> Option<Vec<DirEntry>> {
    match directory.read_dir() {
        Ok(entries) => entries.map(Result::ok).collect(),
        Err(error) => (error.kind() == io::ErrorKind::NotFound).then(Vec::new),
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;
    use std::fs;

    use super::*;
    use crate::storage::disk::testing::TempDir;

    #[test]
    fn it_differs_after_each_change_of_the_state_and_is_withheld_until_that_has_settled() {
        let dir = TempDir::new();
        let write = |name: &str, text: &str| {
            let path = dir.join(".git").join(name);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, text).unwrap();
        };
        let settled = || of(dir.path(), u64::MAX / 2).unwrap();

        let mut seen = BTreeSet::new();
        for name in
            "HEAD index packed-refs refs/heads/a/b logs/refs/stash worktrees/w/HEAD".split(' ')
        {
            for text in ["one", "another"] {
                write(name, text);
                assert!(seen.insert(settled()), "{name}");
            }
        }

        write("index.lock", "");
        fs::remove_file(dir.join(".git/index.lock")).unwrap();
        assert!(seen.contains(&settled()));
        assert_eq!(of(dir.path(), 0), None);
    }
}
