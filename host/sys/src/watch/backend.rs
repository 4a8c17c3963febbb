//! The process's `notify` watchers and the table of their subscriptions.
//!
//! `notify` chooses the kinds of event once for each watcher, and a directory's watch receives the
//! writes to every file in it. So subscriptions that need no writes have a watcher of their own.
//! Otherwise a log file in a directory above a watched path would wake the process for every line.

use std::collections::BTreeMap;
use std::ffi::{OsStr, OsString};
use std::io;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};

use notify::event::{EventKindMask as Events, ModifyKind};
use notify::{
    Config, ErrorKind, Event, EventKind, RecommendedWatcher, RecursiveMode, Watcher as _,
};
use rustix::io::{Errno, Result};

use crate::sync::lock;

/// An entry is deleted or renamed.
pub(super) const REMOVALS: Events = Events::REMOVE.union(Events::MODIFY_NAME);
/// An entry is created, deleted or renamed, or its attributes change.
pub(super) const ENTRIES: Events = REMOVALS.union(Events::CREATE).union(Events::MODIFY_META);
/// A file is written, or is closed after it was open for writing.
pub(super) const WRITES: Events = Events::MODIFY_DATA.union(Events::ACCESS_CLOSE);

/// FSEvents allows few paths and restarts for each, except for those below a recursive watch. The
/// table ignores the additional events.
const MODE: RecursiveMode = if cfg!(target_os = "macos") {
    RecursiveMode::Recursive
} else {
    RecursiveMode::NonRecursive
};

/// The event threads lock this, so it must not be held during a call to `notify`.
pub(super) static TABLE: Mutex<Table> = Mutex::new(Table(BTreeMap::new()));

/// Runs on an event thread, so it must not block, subscribe or unsubscribe. It gets the name of the
/// entry that the event is about, or none if it is about the watched path itself.
pub(super) type Callback = Arc<dyn Fn(Option<&OsStr>) + Send + Sync>;

/// A callback to run, and whether the event is about an entry of its path.
type Call = (Callback, bool);

/// One of the two `notify` watchers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Source {
    Entries,
    EntriesAndWrites,
}

/// A row of the table, which is removed on drop.
#[derive(Debug)]
pub(super) struct Subscription(Key, Source);

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Key {
    /// The path with a zero for each slash. It sorts as the path does, several times faster.
    spelling: Vec<u8>,
    /// The directory entry of interest, or `None` for all.
    name: Option<OsString>,
    number: u64,
    path: PathBuf,
}

struct Subscriber {
    events: Events,
    source: Source,
    callback: Callback,
    coverage: Coverage,
}

/// The numbers of a device and an inode.
type Inode = (u64, u64);

/// What is known about the kernel's watch for a row.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Coverage {
    Requested,
    /// Other rows for this inode can rely on it. If it has just ended, they will be told too.
    Watches(Inode),
    /// A new file may have the same inode number, so only `notify` can tell.
    MayHaveEnded,
}

pub(super) struct Table(BTreeMap<Key, Subscriber>);

/// Watches the inode at a path, with a callback for each entry name, or for `None`, all events.
pub(super) fn subscribe<'a>(
    path: &Path,
    events: Events,
    callbacks: impl IntoIterator<Item = (Option<&'a OsStr>, &'a Callback)>,
) -> Result<Vec<Subscription>> {
    // A stalled file system usually blocks here, where it delays nobody else.
    let metadata = path.metadata().map_err(|error| errno(&error))?;
    let watches = Coverage::Watches((metadata.dev(), metadata.ino()));
    let source = if events.intersects(WRITES) {
        Source::EntriesAndWrites
    } else {
        Source::Entries
    };
    let add_rows = |table: &mut Table, path: &Path, coverage| {
        let add_row = |(name, callback): (_, &Callback)| {
            let subscriber = Subscriber {
                events,
                source,
                callback: Arc::clone(callback),
                coverage,
            };
            table.add(path, name, subscriber)
        };
        Vec::from_iter(callbacks.into_iter().map(add_row))
    };

    // Open files share most of their directories, and a call to `notify` waits for its thread.
    let mut table = lock(&TABLE);
    let is_shared = |(_, row): Row<'_>| row.source == source && row.coverage == watches;
    if table.at(path).any(is_shared) {
        return Ok(add_rows(&mut table, path, watches));
    }
    drop(table);

    // The rows come first, so that they learn of a watch that ends at once.
    let path = path.canonicalize().map_err(|error| errno(&error))?;
    let subscriptions = add_rows(&mut lock(&TABLE), &path, Coverage::Requested);
    if !subscriptions.is_empty() {
        source.watch(&path)?;
    }

    let mut table = lock(&TABLE);
    for Subscription(key, _) in &subscriptions {
        if let Some(row) = table.0.get_mut(key)
            && row.coverage == Coverage::Requested
        {
            row.coverage = watches;
        }
    }
    drop(table);
    Ok(subscriptions)
}

impl Drop for Subscription {
    fn drop(&mut self) {
        let Self(key, source) = self;
        // Dropping a callback runs the subscriber's destructors, which must not hold a lock.
        let _subscriber = lock(&TABLE).0.remove(key);
        let mut watcher = lock(source.watcher());
        let Some(watcher) = &mut *watcher else { return };
        let is_own = |row: Row<'_>| row.1.source == *source;
        // Unwatching fails if `notify` has no such watch, or has already dropped it.
        if MODE == RecursiveMode::Recursive {
            // A tree's root goes last, or each of its directories would restart the stream.
            let is_unused = |path: &&Path| !lock(&TABLE).tree(path).any(is_own);
            for path in key.path.ancestors().take_while(is_unused) {
                watcher.unwatch(path).ok();
            }
        } else if !lock(&TABLE).at(&key.path).any(is_own) {
            watcher.unwatch(&key.path).ok();
        }
    }
}

impl Source {
    /// The watcher is created on first use. It is locked before [`TABLE`], and never by an event
    /// thread, for which its holder waits.
    fn watcher(self) -> &'static Mutex<Option<RecommendedWatcher>> {
        static WATCHERS: [Mutex<Option<RecommendedWatcher>>; 2] = [const { Mutex::new(None) }; 2];
        &WATCHERS[self as usize]
    }

    fn watch(self, path: &Path) -> Result<()> {
        let config = Config::default().with_event_kinds(match self {
            Self::Entries => ENTRIES,
            Self::EntriesAndWrites => ENTRIES | WRITES,
        });
        let create = || RecommendedWatcher::new(move |event| self.dispatch(event), config);
        let watched = match &mut *lock(self.watcher()) {
            Some(watcher) => watcher,
            none => none.insert(create().map_err(refusal)?),
        }
        .watch(path, MODE);
        watched.map_err(refusal)
    }

    /// Runs on the watcher's event thread, which sleeps while there are no events.
    fn dispatch(self, event: notify::Result<Event>) {
        let event = event.ok().filter(|event| !event.need_rescan());
        let (calls, name) = match event.as_ref().map(|event| (&*event.paths, event.kind)) {
            Some(([path], kind)) => (lock(&TABLE).callbacks(self, path, kind), path.file_name()),
            // It repeats both halves of a rename.
            Some(_) => return,
            // Events may have been lost.
            None => (lock(&TABLE).end_tree(Path::new("/"), None), None),
        };
        for (callback, is_entry) in calls {
            callback(if is_entry { name } else { None });
        }
    }
}

impl Key {
    fn new(path: &Path, name: Option<&OsStr>, number: u64) -> Self {
        let bytes = path.as_os_str().as_encoded_bytes().iter();
        let spelling = bytes.map(|&byte| if byte == b'/' { 0 } else { byte });
        Self {
            spelling: spelling.collect(),
            name: name.map(OsStr::to_owned),
            number,
            path: path.to_owned(),
        }
    }
}

type Row<'a> = (&'a Key, &'a Subscriber);

impl Table {
    fn add(&mut self, path: &Path, name: Option<&OsStr>, subscriber: Subscriber) -> Subscription {
        static NEXT_NUMBER: AtomicU64 = AtomicU64::new(0);

        let key = Key::new(path, name, NEXT_NUMBER.fetch_add(1, Ordering::Relaxed));
        let source = subscriber.source;
        self.0.insert(key.clone(), subscriber);
        Subscription(key, source)
    }

    /// Returns the rows for a path and for all paths below it, which sort right after it.
    fn tree(&self, path: &Path) -> impl Iterator<Item = Row<'_>> {
        let rows = self.0.range(Key::new(path, None, 0)..);
        rows.take_while(move |(key, _)| key.path.starts_with(path))
    }

    fn at(&self, path: &Path) -> impl Iterator<Item = Row<'_>> {
        // Another spelling, such as `a/./b`, must not share rows, because it sorts elsewhere.
        self.tree(path)
            .take_while(move |(key, _)| key.path.as_os_str() == path.as_os_str())
    }

    fn named(&self, path: &Path, name: Option<&OsStr>) -> impl Iterator<Item = Row<'_>> {
        let (first, last) = (Key::new(path, name, 0), Key::new(path, name, u64::MAX));
        self.0.range(first..=last)
    }

    /// An event does not say whether it comes from the watch of the path or that of its parent.
    fn callbacks(&mut self, source: Source, path: &Path, kind: EventKind) -> Vec<Call> {
        let is_gone = matches!(
            kind,
            EventKind::Remove(_) | EventKind::Modify(ModifyKind::Name(_))
        );
        let mut rows = Vec::new();
        if let Some(parent) = path.parent() {
            rows.extend(self.named(parent, None));
            rows.extend(self.named(parent, path.file_name()));
        }
        if !kind.is_create() {
            rows.extend(self.at(path));
        }
        rows.retain(|(_, row)| row.source == source && row.events.matches(&kind));
        let mut calls = Vec::from_iter(rows.into_iter().map(|row| call(row, path.parent())));

        if is_gone {
            // These watches have ended, or follow an inode that is no longer at their path.
            calls.extend(self.end_tree(path, path.parent()));
        }
        calls
    }

    /// Stops relying on the watches at and below a path, and returns their callbacks.
    fn end_tree(&mut self, path: &Path, parent: Option<&Path>) -> Vec<Call> {
        let rows = self.0.range_mut(Key::new(path, None, 0)..);
        let mut calls = Vec::new();
        for (key, row) in rows.take_while(|(key, _)| key.path.starts_with(path)) {
            row.coverage = Coverage::MayHaveEnded;
            calls.push(call((key, row), parent));
        }
        calls
    }
}

/// `parent` is the directory of the event's path.
fn call((key, subscriber): Row<'_>, parent: Option<&Path>) -> Call {
    (Arc::clone(&subscriber.callback), Some(&*key.path) == parent)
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
