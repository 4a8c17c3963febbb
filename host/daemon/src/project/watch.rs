//! Watches the files of a project.
//!
//! An event only marks its directory. Changes come from comparing that directory with its
//! previous listing, which also covers ignore rules, moved trees and lost events.
//!
//! Git's index decides only about ignored entries. Each directory remembers those, so a new index
//! marks just the directories in which one has become tracked or untracked.

pub mod directories;
#[cfg(test)]
mod tests;

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};
use std::io::ErrorKind::{NotADirectory, NotFound, PermissionDenied};
use std::ops::Bound;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};
use std::time::Duration;
use std::{fs, io};

use apex_sys::watch::{self, Watch};

use super::filter::{Filter, Fingerprint, Membership, Rules};

const DIRECTORY_COUNT_MAX: usize = 20_000;
/// How long events are collected before their directories are read.
const DELAY: Duration = Duration::from_millis(100);

/// The values are those of `wit/1.1/responses.wit`.
#[derive(Clone, Copy, Debug)]
pub enum Change {
    Created = 1,
    Changed = 2,
    Deleted = 3,
}

#[derive(Debug, thiserror::Error)]
pub enum WatchError {
    #[error("cannot watch more than {DIRECTORY_COUNT_MAX} directories; list some in .ignore")]
    TooLarge,
    #[error("cannot watch files: {0}; check the fs.inotify limits")]
    System(#[from] io::Error),
}

#[derive(Debug, PartialEq, Eq)]
enum Entry {
    Directory {
        inode: u64,
    },
    File {
        inode: u64,
        len: u64,
        changed: (i64, i64),
    },
}

/// An entry that belongs to the project only while git tracks it.
#[derive(Debug)]
struct IgnoredEntry {
    path: PathBuf,
    is_directory: bool,
    is_tracked: bool,
}

/// The part of the project that an event affects.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Scope {
    /// The ignore rules may have changed.
    Everything,
    /// The set of tracked files may have changed, in this directory and below it.
    Index(PathBuf),
    Directory(PathBuf),
}

#[derive(Debug, Default)]
struct Directory {
    /// Empty if the directory has left the project.
    watches: Vec<Watch>,
    entries: BTreeMap<PathBuf, Entry>,
    ignored: Vec<IgnoredEntry>,
    /// The rules by which it was listed.
    rules: Option<Fingerprint>,
}

#[derive(Debug)]
pub struct Watcher {
    root: PathBuf,
    events: watch::Watcher<Scope>,
    directories: BTreeMap<PathBuf, Directory>,
    /// The directories to read. Parents sort before their children.
    dirty: BTreeSet<PathBuf>,
    #[cfg(test)]
    read_count: usize,
}

impl Watcher {
    /// The first [`Self::scan`] reports every file as created.
    pub fn new(root: PathBuf) -> Self {
        Self {
            events: watch::Watcher::default(),
            directories: BTreeMap::new(),
            dirty: BTreeSet::from([root.clone()]),
            root,
            #[cfg(test)]
            read_count: 0,
        }
    }

    /// Waits until something may have changed.
    pub async fn wait(&self) {
        self.events.ready().await;
        tokio::time::sleep(DELAY).await;
    }

    /// Returns the changes since the previous scan. Blocks.
    pub fn scan(&mut self) -> Result<Vec<(PathBuf, Change)>, WatchError> {
        let mut with_new_index = BTreeSet::new();
        for scope in self.events.take() {
            match scope {
                Scope::Everything => self.dirty.extend(self.directories.keys().cloned()),
                Scope::Index(path) => {
                    self.dirty.insert(path.clone());
                    with_new_index.insert(path);
                }
                Scope::Directory(path) => self.dirty.extend([path]),
            }
        }

        let filter = LazyCell::new({
            let root = self.root.clone();
            move || Filter::new(&root)
        });
        let mut changes = Vec::new();
        while let Some(path) = self.dirty.pop_first() {
            let old = self.directories.remove(&path).unwrap_or_default();
            let new = self.read_directory(&path, &filter)?;
            #[cfg(test)]
            {
                self.read_count += 1;
            }

            // Some rules have no watch, such as `info/exclude` and those above the root.
            if new.rules != old.rules {
                self.mark_below(&path, |_| true);
            } else if with_new_index.contains(&path) {
                // An entry of a nested repository may differ here, which only costs a reading.
                let rules = filter.rules(&path);
                self.mark_below(&path, |directory| directory.is_outdated(&filter, &rules));
            }

            let added = new
                .entries
                .keys()
                .filter(|path| !old.entries.contains_key(*path));
            for path in old.entries.keys().chain(added) {
                let pair = [old.entries.get(path), new.entries.get(path)];
                if pair[0] == pair[1] {
                    continue;
                }
                if pair
                    .iter()
                    .any(|entry| matches!(entry, Some(Entry::Directory { .. })))
                {
                    self.dirty.insert(path.clone());
                }
                let change = match pair.map(|entry| matches!(entry, Some(Entry::File { .. }))) {
                    [false, true] => Change::Created,
                    [true, true] => Change::Changed,
                    [true, false] => Change::Deleted,
                    [false, false] => continue,
                };
                changes.push((path.clone(), change));
            }
            if !new.watches.is_empty() {
                self.directories.insert(path, new);
            }
        }
        Ok(changes)
    }

    /// Marks some of the directories inside one, at any depth.
    fn mark_below(&mut self, top: &Path, needs_reading: impl Fn(&Directory) -> bool) {
        let after_top = (Bound::Excluded(top), Bound::Unbounded);
        let later = self.directories.range::<Path, _>(after_top);
        for (path, directory) in later.take_while(|(path, _)| path.starts_with(top)) {
            if needs_reading(directory) {
                self.dirty.insert(path.clone());
            }
        }
    }

    /// Watches and then lists a directory. One that has left the project is empty.
    fn read_directory(&self, path: &Path, filter: &Filter) -> Result<Directory, WatchError> {
        let parent = path
            .parent()
            .and_then(|parent| self.directories.get(parent));
        if path != self.root && parent.is_none_or(|parent| !parent.entries.contains_key(path)) {
            return Ok(Directory::default());
        }
        if self.directories.len() >= DIRECTORY_COUNT_MAX {
            return Err(WatchError::TooLarge);
        }
        let scopes = [
            (None, Scope::Directory(path.to_owned())),
            (Some(".gitignore"), Scope::Everything),
            (Some(".ignore"), Scope::Everything),
        ];
        let watch = self.events.directory(path, &scopes);
        if let Err(error) = watch.check() {
            return match error.kind() {
                NotFound | NotADirectory | PermissionDenied => Ok(Directory::default()),
                _ => Err(error.into()),
            };
        }

        let mut watches = vec![watch];
        let rules = filter.rules(path);
        let is_top_of_repository = path == self.root || rules.is_work_tree_root(path);
        if is_top_of_repository && let Some(git_directory) = rules.git_directory() {
            // Without this watch, only the tracking of an ignored file goes unnoticed.
            let scopes = [(Some("index"), Scope::Index(path.to_owned()))];
            watches.push(self.events.directory(git_directory, &scopes));
        }

        let mut directory = Directory {
            watches,
            rules: Some(rules.fingerprint()),
            ..Directory::default()
        };
        for entry in fs::read_dir(path).into_iter().flatten().flatten() {
            directory.add(&entry, filter, &rules);
        }
        Ok(directory)
    }
}

impl Directory {
    fn add(&mut self, entry: &fs::DirEntry, filter: &Filter, rules: &Rules) {
        let path = entry.path();
        let is_directory = entry.file_type().is_ok_and(|kind| kind.is_dir());
        let is_included = match rules.membership(&path, is_directory) {
            Membership::Included => true,
            Membership::Excluded => false,
            Membership::IfTracked => {
                let is_tracked = filter.is_tracked(rules, &path, is_directory);
                self.ignored.push(IgnoredEntry {
                    path: path.clone(),
                    is_directory,
                    is_tracked,
                });
                is_tracked
            }
        };

        if is_included && let Some(entry) = Entry::read(entry) {
            self.entries.insert(path, entry);
        }
    }

    /// Returns whether the index of these rules disagrees with the listing.
    fn is_outdated(&self, filter: &Filter, rules: &Rules) -> bool {
        self.ignored.iter().any(|entry| {
            filter.is_tracked(rules, &entry.path, entry.is_directory) != entry.is_tracked
        })
    }
}

impl Entry {
    /// Returns `None` for a link, a special file or one that has gone.
    fn read(entry: &fs::DirEntry) -> Option<Self> {
        let data = entry.metadata().ok()?;
        if data.is_dir() {
            return Some(Self::Directory { inode: data.ino() });
        }

        data.is_file().then(|| Self::File {
            inode: data.ino(),
            len: data.len(),
            changed: (data.ctime(), data.ctime_nsec()),
        })
    }
}
