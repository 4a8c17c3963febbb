//! Watches the files of a project.
//!
//! An inotify event only marks its directory. Changes come from comparing that directory with its
//! previous listing, which also covers ignore rules, moved trees and lost events.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};
use std::mem::MaybeUninit;
use std::os::fd::OwnedFd;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};
use std::time::Duration;
use std::{fs, io};

use rustix::fs::inotify::{self, CreateFlags, ReadFlags, WatchFlags};
use rustix::io::Errno;
use tokio::io::Interest;
use tokio::io::unix::AsyncFd;

use super::filter::Filter;

const DIRECTORY_COUNT_MAX: usize = 20_000;
/// How long events are collected before their directories are read.
const DELAY: Duration = Duration::from_millis(100);
const EVENTS: WatchFlags = WatchFlags::CREATE
    .union(WatchFlags::DELETE)
    .union(WatchFlags::MOVE)
    .union(WatchFlags::MODIFY)
    .union(WatchFlags::DONT_FOLLOW)
    .union(WatchFlags::ONLYDIR);

/// The values are those of `wit/1.1/responses.wit`.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Change {
    Created = 1,
    Changed = 2,
    Deleted = 3,
}

#[derive(Debug, thiserror::Error)]
pub(crate) enum WatchError {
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

#[derive(Debug, Default)]
struct Directory {
    watch: i32,
    entries: BTreeMap<PathBuf, Entry>,
}

#[derive(Debug)]
pub(crate) struct Watcher {
    root: PathBuf,
    inotify: AsyncFd<OwnedFd>,
    directories: BTreeMap<PathBuf, Directory>,
    watches: BTreeMap<i32, PathBuf>,
    /// The directories to read. Parents sort before their children.
    dirty: BTreeSet<PathBuf>,
}

impl Watcher {
    /// The first [`Self::scan`] reports every file as created.
    #[expect(
        deprecated,
        reason = "the descriptor is owned; the replacement is unsafe"
    )]
    pub(crate) fn new(root: PathBuf) -> io::Result<Self> {
        let fd = inotify::init(CreateFlags::CLOEXEC | CreateFlags::NONBLOCK)?;
        Ok(Self {
            inotify: AsyncFd::with_interest(fd, Interest::READABLE)?,
            directories: BTreeMap::new(),
            watches: BTreeMap::new(),
            dirty: BTreeSet::from([root.clone()]),
            root,
        })
    }

    /// Waits until something may have changed.
    pub(crate) async fn wait(&self) -> io::Result<()> {
        self.inotify.readable().await?.clear_ready();
        tokio::time::sleep(DELAY).await;
        Ok(())
    }

    /// Returns the changes since the previous scan. Blocks.
    pub(crate) fn scan(&mut self) -> Result<Vec<(PathBuf, Change)>, WatchError> {
        self.read_events();
        let filter = LazyCell::new({
            let root = self.root.clone();
            move || Filter::new(&root)
        });
        let mut changes = Vec::new();
        while let Some(path) = self.dirty.pop_first() {
            let old = self.directories.remove(&path).unwrap_or_default();
            let new = self.read_directory(&path, &filter)?;
            if new.watch != old.watch && self.watches.get(&old.watch) == Some(&path) {
                self.watches.remove(&old.watch);
                // The kernel has already dropped the watch of a deleted directory.
                inotify::remove_watch(self.inotify.get_ref(), old.watch).ok();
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
            if new.watch != 0 {
                self.directories.insert(path, new);
            }
        }
        Ok(changes)
    }

    fn read_events(&mut self) {
        let mut bytes = [MaybeUninit::uninit(); 16 << 10];
        let mut reader = inotify::Reader::new(self.inotify.get_ref(), &mut bytes);
        let mut affects_all = false;
        while let Ok(event) = reader.next() {
            let directory = self.watches.get(&event.wd());
            affects_all |= event.events().contains(ReadFlags::QUEUE_OVERFLOW)
                || [Some(c".gitignore"), Some(c".ignore")].contains(&event.file_name())
                || directory.is_none() && event.file_name() == Some(c"index");
            self.dirty.extend(directory.cloned());
        }
        if affects_all {
            self.dirty.extend(self.directories.keys().cloned());
        }
    }

    /// Watches and then lists a directory. One that has left the project is empty and has watch 0.
    fn read_directory(&mut self, path: &Path, filter: &Filter) -> Result<Directory, WatchError> {
        let parent = path
            .parent()
            .and_then(|parent| self.directories.get(parent));
        if path != self.root && parent.is_none_or(|parent| !parent.entries.contains_key(path)) {
            return Ok(Directory::default());
        }
        if self.directories.len() >= DIRECTORY_COUNT_MAX {
            return Err(WatchError::TooLarge);
        }
        let watch = match inotify::add_watch(self.inotify.get_ref(), path, EVENTS) {
            Ok(watch) => watch,
            Err(Errno::NOENT | Errno::NOTDIR | Errno::ACCESS) => return Ok(Directory::default()),
            Err(error) => return Err(io::Error::from(error).into()),
        };
        self.watches.insert(watch, path.to_owned());
        let rules = filter.rules(path);
        if let Some(git_directory) = rules.git_directory() {
            // Without this watch, only the tracking of an ignored file goes unnoticed.
            inotify::add_watch(self.inotify.get_ref(), git_directory, EVENTS).ok();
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
            watch,
            entries: entries.collect(),
        })
    }
}
