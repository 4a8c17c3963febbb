//! Watches the files of a project.
//!
//! An event only marks its directory. Changes come from comparing that directory with its
//! previous listing, which also covers ignore rules, moved trees and lost events.

pub mod directories;

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};
use std::io::ErrorKind::{NotADirectory, NotFound, PermissionDenied};
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};
use std::time::Duration;
use std::{fs, io};

use apex_sys::watch::{self, Watch};

use super::filter::Filter;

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

/// The part of the project that an event affects.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Scope {
    /// The ignore rules or the set of tracked files may have changed.
    Everything,
    Directory(PathBuf),
}

#[derive(Debug, Default)]
struct Directory {
    /// Empty if the directory has left the project.
    watches: Vec<Watch>,
    entries: BTreeMap<PathBuf, Entry>,
}

#[derive(Debug)]
pub struct Watcher {
    root: PathBuf,
    events: watch::Watcher<Scope>,
    directories: BTreeMap<PathBuf, Directory>,
    /// The directories to read. Parents sort before their children.
    dirty: BTreeSet<PathBuf>,
}

impl Watcher {
    /// The first [`Self::scan`] reports every file as created.
    pub fn new(root: PathBuf) -> Self {
        Self {
            events: watch::Watcher::default(),
            directories: BTreeMap::new(),
            dirty: BTreeSet::from([root.clone()]),
            root,
        }
    }

    /// Waits until something may have changed.
    pub async fn wait(&self) {
        self.events.ready().await;
        tokio::time::sleep(DELAY).await;
    }

    /// Returns the changes since the previous scan. Blocks.
    pub fn scan(&mut self) -> Result<Vec<(PathBuf, Change)>, WatchError> {
        for scope in self.events.take() {
            match scope {
                Scope::Everything => self.dirty.extend(self.directories.keys().cloned()),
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
        if let Some(git_directory) = rules.git_directory() {
            // Without this watch, only the tracking of an ignored file goes unnoticed.
            let scopes = [(Some("index"), Scope::Everything)];
            watches.push(self.events.directory(git_directory, &scopes));
        }
        let listing = fs::read_dir(path).into_iter().flatten().flatten();
        let entries = listing
            .filter(|entry| {
                let is_directory = entry.file_type().is_ok_and(|kind| kind.is_dir());
                filter.includes(&rules, &entry.path(), is_directory)
            })
            .filter_map(|entry| {
                let data = entry.metadata().ok()?;
                let (inode, len, changed) =
                    (data.ino(), data.len(), (data.ctime(), data.ctime_nsec()));
                let kind = if data.is_dir() {
                    Entry::Directory { inode }
                } else {
                    data.is_file().then_some(Entry::File {
                        inode,
                        len,
                        changed,
                    })?
                };
                Some((entry.path(), kind))
            });
        Ok(Directory {
            watches,
            entries: entries.collect(),
        })
    }
}
