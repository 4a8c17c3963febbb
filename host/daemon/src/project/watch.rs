//! Watches the files of a project.
//!
//! An event only marks its directory. Changes come from comparing that directory with its
//! previous listing, which also covers ignore rules, moved trees and lost events.
//!
//! Git's index decides only about ignored entries. Each directory remembers those, so a new index
//! marks just the directories in which one has become tracked or untracked.
//!
//! A tool that updates git's status by changed path has to know when the paths are not enough. So a
//! scan also says whether something else may have changed; see [`Scan::is_incomplete`].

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

use super::filter::{Filter, Fingerprint, Rules};

const DIRECTORY_COUNT_MAX: usize = 20_000;
/// How long events are collected before their directories are read.
const DELAY: Duration = Duration::from_millis(100);

/// The values are those of `wit/responses.wit`.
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

/// The changes since the previous scan.
#[derive(Debug, Default)]
pub struct Scan {
    pub changes: Vec<(PathBuf, Change)>,
    /// Whether something may have changed that is not a listed file, but matters to git: a link,
    /// an ignore rule, a nested repository, or an entry that `.ignore` hides.
    pub is_incomplete: bool,
}

#[derive(Debug, PartialEq, Eq)]
enum Entry {
    Directory {
        inode: u64,
        /// Whether `.ignore` hides it.
        is_hidden: bool,
    },
    File {
        inode: u64,
        len: u64,
        mode: u32,
        changed: (i64, i64),
    },
    /// A link, or a file that `.ignore` hides.
    Unlisted {
        inode: u64,
        len: u64,
        changed: (i64, i64),
    },
}

/// An entry that belongs to the project only while git tracks it.
#[derive(Clone, Copy, Debug)]
struct IgnoredEntry {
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
    ignored: BTreeMap<PathBuf, IgnoredEntry>,
    is_hidden: bool,
    is_work_tree_root: bool,
    /// The rules by which it was listed.
    rules: Option<Fingerprint>,
}

#[derive(Debug)]
pub struct Watcher {
    root: PathBuf,
    events: watch::Watcher<Scope>,
    directories: BTreeMap<PathBuf, Directory>,
    /// How many of those are hidden. They have a limit of their own, so that listing a large tree
    /// in `.ignore` always makes room for the rest.
    hidden_count: usize,
    /// Whether a hidden directory has had no room, so that its changes are unknown.
    lacks_hidden: bool,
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
            hidden_count: 0,
            lacks_hidden: false,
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

    /// Blocks.
    pub fn scan(&mut self) -> Result<Scan, WatchError> {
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
        let mut scan = Scan {
            changes: Vec::new(),
            is_incomplete: with_new_index.iter().any(|path| *path != self.root),
        };
        while let Some(path) = self.dirty.pop_first() {
            let mut old = self.directories.remove(&path).unwrap_or_default();
            self.hidden_count -= usize::from(old.is_hidden);
            if with_new_index.contains(&path) {
                old.ignored.clear();
            }
            let new = self.read_directory(&path, &old, &filter)?;
            #[cfg(test)]
            {
                self.read_count += 1;
            }

            // Some rules have no watch, such as `info/exclude` and those above the root.
            if new.rules != old.rules {
                self.mark_below(&path, |_| true);
                scan.is_incomplete |= old.rules.is_some() && new.rules.is_some();
            } else if with_new_index.contains(&path) {
                // An entry of a nested repository may differ here, which only costs a reading.
                let rules = filter.rules(&path);
                self.mark_below(&path, |directory| directory.is_outdated(&filter, &rules));
            }

            self.compare(&old, &new, &mut scan);
            if !new.watches.is_empty() {
                self.hidden_count += usize::from(new.is_hidden);
                self.directories.insert(path, new);
            }
        }

        // The program that has changed these files may have changed unwatched ones too.
        scan.is_incomplete |= self.lacks_hidden && !scan.changes.is_empty();
        Ok(scan)
    }

    /// Adds the differences between two listings to a scan, and marks the directories among them.
    fn compare(&mut self, old: &Directory, new: &Directory, scan: &mut Scan) {
        scan.is_incomplete |= old.is_work_tree_root != new.is_work_tree_root;

        let added = new
            .entries
            .keys()
            .filter(|path| !old.entries.contains_key(*path));
        for path in old.entries.keys().chain(added) {
            let pair = [old.entries.get(path), new.entries.get(path)];
            if pair[0] == pair[1] {
                continue;
            }

            for entry in pair.into_iter().flatten() {
                match entry {
                    Entry::Directory { .. } => self.dirty.extend([path.clone()]),
                    Entry::Unlisted { .. } => scan.is_incomplete = true,
                    Entry::File { .. } => {}
                }
            }

            let change = match pair.map(|entry| matches!(entry, Some(Entry::File { .. }))) {
                [false, true] => Change::Created,
                [true, true] => Change::Changed,
                [true, false] => Change::Deleted,
                [false, false] => continue,
            };
            scan.changes.push((path.clone(), change));
        }
    }

    /// Marks some of the directories inside one, at any depth. They ask the index again.
    fn mark_below(&mut self, top: &Path, needs_reading: impl Fn(&Directory) -> bool) {
        let after_top = (Bound::Excluded(top), Bound::Unbounded);
        let later = self.directories.range_mut::<Path, _>(after_top);
        for (path, directory) in later.take_while(|(path, _)| path.starts_with(top)) {
            if needs_reading(directory) {
                directory.ignored.clear();
                self.dirty.insert(path.clone());
            }
        }
    }

    /// Watches and then lists a directory. One that has left the project is empty.
    fn read_directory(
        &mut self,
        path: &Path,
        old: &Directory,
        filter: &Filter,
    ) -> Result<Directory, WatchError> {
        let parent = path
            .parent()
            .and_then(|parent| self.directories.get(parent));
        let entry = parent.and_then(|parent| parent.entries.get(path));
        let is_hidden = match entry {
            Some(Entry::Directory { is_hidden, .. }) => *is_hidden,
            None if path == self.root => false,
            _ => return Ok(Directory::default()),
        };

        if is_hidden && self.hidden_count >= DIRECTORY_COUNT_MAX {
            self.lacks_hidden = true;
            return Ok(Directory::default());
        }
        if !is_hidden && self.directories.len() - self.hidden_count >= DIRECTORY_COUNT_MAX {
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
                _ if is_hidden => {
                    self.lacks_hidden = true;
                    Ok(Directory::default())
                }
                _ => Err(error.into()),
            };
        }

        let mut watches = vec![watch];
        let rules = filter.rules(path);
        let is_work_tree_root = rules.is_work_tree_root(path);
        let is_top_of_repository = path == self.root || is_work_tree_root;
        if is_top_of_repository && let Some(git_directory) = rules.git_directory() {
            // Without this watch, only the tracking of an ignored file goes unnoticed.
            let scopes = [(Some("index"), Scope::Index(path.to_owned()))];
            watches.push(self.events.directory(git_directory, &scopes));
        }

        let mut directory = Directory {
            watches,
            is_hidden,
            is_work_tree_root,
            rules: Some(rules.fingerprint()),
            ..Directory::default()
        };
        let known = (old.rules == directory.rules).then_some(old);
        for entry in fs::read_dir(path).into_iter().flatten().flatten() {
            directory.add(&entry, known, filter, &rules);
        }
        Ok(directory)
    }
}

impl Directory {
    /// `known` is an earlier listing by the same rules. It spares a line in a log file the reading
    /// of the whole index.
    fn add(&mut self, entry: &fs::DirEntry, known: Option<&Self>, filter: &Filter, rules: &Rules) {
        let path = entry.path();
        let is_directory = entry.file_type().is_ok_and(|kind| kind.is_dir());
        let Some(membership) = rules.membership(&path, is_directory) else {
            return;
        };

        if membership.is_ignored {
            let ignored = match known.and_then(|known| known.ignored.get(&path)) {
                Some(ignored) if ignored.is_directory == is_directory => *ignored,
                _ => IgnoredEntry {
                    is_directory,
                    is_tracked: filter.is_tracked(rules, &path, is_directory),
                },
            };
            self.ignored.insert(path.clone(), ignored);
            if !ignored.is_tracked {
                return;
            }
        }

        if let Some(entry) = Entry::read(entry, membership.is_hidden) {
            self.entries.insert(path, entry);
        }
    }

    /// Returns whether the index of these rules disagrees with the listing.
    fn is_outdated(&self, filter: &Filter, rules: &Rules) -> bool {
        self.ignored.iter().any(|(path, entry)| {
            filter.is_tracked(rules, path, entry.is_directory) != entry.is_tracked
        })
    }
}

impl Entry {
    /// Returns `None` for a special file or one that has gone.
    fn read(entry: &fs::DirEntry, is_hidden: bool) -> Option<Self> {
        let data = entry.metadata().ok()?;
        let inode = data.ino();
        if data.is_dir() {
            return Some(Self::Directory { inode, is_hidden });
        }

        let len = data.len();
        let changed = (data.ctime(), data.ctime_nsec());
        if data.is_symlink() || is_hidden {
            return Some(Self::Unlisted {
                inode,
                len,
                changed,
            });
        }

        data.is_file().then(|| Self::File {
            inode,
            len,
            mode: data.mode(),
            changed,
        })
    }
}
