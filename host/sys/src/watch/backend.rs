//! The process's `notify` watcher and its table of subscriptions.
//!
//! The kernel has one watch for each inode, but `notify` knows watches by path: a second path to an
//! inode takes over its events, and unwatching either ends both. So each inode is watched under one
//! canonical path, for as long as the table has a row for that path.

use std::collections::BTreeMap;
use std::ffi::{OsStr, OsString};
use std::io;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};

use notify::event::{AccessKind, AccessMode, ModifyKind, RenameMode};
use notify::{ErrorKind, Event, EventKind, RecommendedWatcher, RecursiveMode, Watcher as _};
use rustix::io::{Errno, Result};

use crate::sync::lock;

/// A set of the bits below.
pub(super) type Events = u8;
pub(super) const CREATE: Events = 1;
/// An entry is deleted or renamed.
pub(super) const REMOVE: Events = 1 << 1;
pub(super) const MODIFY: Events = 1 << 2;
pub(super) const CLOSE_WRITE: Events = 1 << 3;
pub(super) const ATTRIBUTES: Events = 1 << 4;

/// Locked before [`TABLE`], and never by the event thread, for which its holder waits.
static BACKEND: Mutex<Backend> = Mutex::new(Backend {
    watcher: None,
    inodes: BTreeMap::new(),
    paths: BTreeMap::new(),
    next_number: 0,
});

/// The event thread locks this, so it must not be held during a call to `notify`.
pub(super) static TABLE: Mutex<Table> = Mutex::new(Table(BTreeMap::new()));

/// Runs on the event thread, so it must not block, subscribe or unsubscribe.
pub(super) type Callback = Arc<dyn Fn() + Send + Sync>;

/// The numbers of a device and of an inode on it.
type Inode = (u64, u64);

/// A row of the table, which is removed on drop.
#[derive(Debug)]
pub(super) struct Subscription(Key);

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Key {
    path: PathBuf,
    /// The directory entry of interest, or `None` for all.
    name: Option<OsString>,
    number: u64,
}

struct Subscriber {
    events: Events,
    callback: Callback,
}

pub(super) struct Table(BTreeMap<Key, Subscriber>);

struct Backend {
    /// Created on first use. After a failure, the next subscription tries again.
    watcher: Option<RecommendedWatcher>,
    /// What each path led to when it was last watched.
    inodes: BTreeMap<PathBuf, Inode>,
    /// The inverse of `inodes`.
    paths: BTreeMap<Inode, PathBuf>,
    next_number: u64,
}

/// Watches the inode at a path, with a callback for each entry name, or for `None`, all events.
pub(super) fn subscribe<'a>(
    path: &Path,
    events: Events,
    callbacks: impl IntoIterator<Item = (Option<&'a OsStr>, &'a Callback)>,
) -> Result<Vec<Subscription>> {
    // A stalled file system usually blocks here, where it delays nobody else.
    let path = path.canonicalize().map_err(|error| errno(&error))?;
    let inode = inode_at(&path)?;
    // Declared first, so that after an error they are dropped without the lock.
    let mut subscriptions = Vec::new();
    let mut backend = lock(&BACKEND);
    let path = backend.choose_path(path, inode);
    // The rows come first, so that they learn of a watch that ends at once.
    for (name, callback) in callbacks {
        backend.next_number += 1;
        let key = Key::new(&path, name, backend.next_number);
        let callback = Arc::clone(callback);
        let subscriber = Subscriber { events, callback };
        lock(&TABLE).0.insert(key.clone(), subscriber);
        subscriptions.push(Subscription(key));
    }
    if !subscriptions.is_empty() {
        backend.watch(&path, inode)?;
    }
    Ok(subscriptions)
}

impl Drop for Subscription {
    fn drop(&mut self) {
        // Dropping a callback runs the subscriber's destructors, which must not hold a lock.
        let _subscriber = lock(&TABLE).0.remove(&self.0);
        let mut backend = lock(&BACKEND);
        let is_unused = lock(&TABLE).at(&self.0.path).next().is_none();
        if is_unused {
            backend.unwatch(&self.0.path);
        }
    }
}

impl Backend {
    /// Returns the one path under which to watch an inode, and ends outdated watches in its way.
    fn choose_path(&mut self, path: PathBuf, inode: Inode) -> PathBuf {
        if let Some(known) = self.paths.get(&inode).cloned() {
            if known == path || inode_at(&known) == Ok(inode) {
                return known;
            }
            self.unwatch(&known);
        }
        self.unwatch(&path);
        path
    }

    /// Asks `notify` even for a known path, because it may have dropped the watch.
    fn watch(&mut self, path: &Path, inode: Inode) -> Result<()> {
        let watcher = match &mut self.watcher {
            Some(watcher) => watcher,
            none => none.insert(notify::recommended_watcher(dispatch).map_err(refusal)?),
        };
        let mode = RecursiveMode::NonRecursive;
        watcher.watch(path, mode).map_err(refusal)?;
        self.inodes.insert(path.to_owned(), inode);
        self.paths.insert(inode, path.to_owned());
        if inode_at(path) != Ok(inode) {
            // It was replaced meanwhile, so it is not known which inode is watched.
            self.unwatch(path);
        }
        Ok(())
    }

    /// Ends the watch under a path, if any, and tells the remaining subscribers to renew theirs.
    fn unwatch(&mut self, path: &Path) {
        if let Some(inode) = self.inodes.remove(path)
            && let Some(watcher) = &mut self.watcher
        {
            self.paths.remove(&inode);
            // This fails if `notify` has already dropped the watch.
            watcher.unwatch(path).ok();
            let callbacks: Vec<_> = lock(&TABLE).at(path).map(callback).collect();
            for callback in callbacks {
                callback();
            }
        }
    }
}

impl Key {
    fn new(path: &Path, name: Option<&OsStr>, number: u64) -> Self {
        Self {
            path: path.to_owned(),
            name: name.map(OsStr::to_owned),
            number,
        }
    }
}

type Row<'a> = (&'a Key, &'a Subscriber);

impl Table {
    /// Returns the rows for a path and for all paths below it, which sort right after it.
    fn tree(&self, path: &Path) -> impl Iterator<Item = Row<'_>> {
        let rows = self.0.range(Key::new(path, None, 0)..);
        rows.take_while(move |(key, _)| key.path.starts_with(path))
    }

    fn at(&self, path: &Path) -> impl Iterator<Item = Row<'_>> {
        self.tree(path).take_while(move |(key, _)| key.path == path)
    }

    fn named(&self, path: &Path, name: Option<&OsStr>) -> impl Iterator<Item = Row<'_>> {
        let (first, last) = (Key::new(path, name, 0), Key::new(path, name, u64::MAX));
        self.0.range(first..=last)
    }

    /// An event does not say whether it comes from the watch of the path or that of its parent.
    fn callbacks(&self, path: &Path, events: Events, is_gone: bool) -> Vec<Callback> {
        let mut rows = Vec::new();
        if let Some(parent) = path.parent() {
            rows.extend(self.named(parent, None));
            rows.extend(self.named(parent, path.file_name()));
        }
        if events & (CREATE | REMOVE) == 0 {
            rows.extend(self.at(path));
        }
        rows.retain(|(_, subscriber)| subscriber.events & events != 0);
        if is_gone {
            // `notify` drops all these watches, even those of a path that has been recreated.
            rows.extend(self.tree(path));
        }
        rows.into_iter().map(callback).collect()
    }
}

/// Runs on the event thread, which sleeps while there are no events.
fn dispatch(event: notify::Result<Event>) {
    let callbacks: Vec<_> = match event {
        Ok(event) if !event.need_rescan() => {
            let (Some((events, is_gone)), [path]) = (classify(event.kind), &*event.paths) else {
                return;
            };
            lock(&TABLE).callbacks(path, events, is_gone)
        }
        // Events may have been lost.
        _ => lock(&TABLE).0.iter().map(callback).collect(),
    };
    for callback in callbacks {
        callback();
    }
}

/// Returns the bit for a change, and whether the inode has left the event's path.
fn classify(kind: EventKind) -> Option<(Events, bool)> {
    Some(match kind {
        EventKind::Create(_) => (CREATE, false),
        EventKind::Remove(_) | EventKind::Modify(ModifyKind::Name(RenameMode::From)) => {
            (REMOVE, true)
        }
        EventKind::Modify(ModifyKind::Name(RenameMode::To)) => (REMOVE, false),
        EventKind::Modify(ModifyKind::Data(_)) => (MODIFY, false),
        EventKind::Modify(ModifyKind::Metadata(_)) => (ATTRIBUTES, false),
        EventKind::Access(AccessKind::Close(AccessMode::Write)) => (CLOSE_WRITE, false),
        // Other accesses, and the event that repeats both halves of a rename.
        _ => return None,
    })
}

fn callback((_, subscriber): Row<'_>) -> Callback {
    Arc::clone(&subscriber.callback)
}

fn inode_at(path: &Path) -> Result<Inode> {
    let data = path.symlink_metadata().map_err(|error| errno(&error))?;
    Ok((data.dev(), data.ino()))
}

fn errno(error: &io::Error) -> Errno {
    Errno::from_io_error(error).unwrap_or(Errno::INVAL)
}

fn refusal(notify::Error { kind, .. }: notify::Error) -> Errno {
    match kind {
        ErrorKind::MaxFilesWatch => Errno::NOSPC,
        ErrorKind::PathNotFound => Errno::NOENT,
        ErrorKind::Io(error) => errno(&error),
        _ => Errno::INVAL,
    }
}
