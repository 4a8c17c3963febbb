//! Remembers in which directories of a project something has happened, so that a snapshot reads
//! only those.
//!
//! Each directory is watched before it is listed. A change is therefore either in the listing, or
//! marks the directory for the next pass.

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::{OsStr, OsString};
use std::os::unix::ffi::OsStrExt as _;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use apex_sys::watch::{self, Watch};
use tokio::time::Instant;

use super::git;
use crate::lock::lock;

const DIRECTORY_COUNT_MAX: usize = 20_000;
/// How long to wait for the events that are on their way.
const FLUSH_WAIT_MAX: Duration = Duration::from_secs(5);

/// Directories are named by their relative paths with a slash, and the root by "".
pub(crate) struct ChangeWatch {
    root: PathBuf,
    log: Arc<EventLog>,
    directories: Mutex<BTreeMap<String, Watch>>,
    repository: Mutex<Vec<Watch>>,
}

/// The state that the event thread shares.
struct EventLog {
    events: Mutex<Events>,
    /// Is called for the first change after each pass.
    wake: Box<dyn Fn() + Send + Sync>,
}

#[derive(Default)]
struct Events {
    pending: Changes,
    /// The ignored entries of each directory. A log file must not keep the project busy.
    ignored: BTreeMap<String, BTreeSet<OsString>>,
    last_at: Option<Instant>,
    last_in_files_at: Option<Instant>,
}

/// The changes since the previous pass.
#[derive(Clone, Default)]
struct Changes {
    directories: BTreeSet<String>,
    has_new_rules: bool,
    is_in_repository: bool,
    /// When the first one that is not ignored was reported.
    first_at: Option<Instant>,
    /// Whether some may have been missed, as when the kernel has refused a watch.
    is_incomplete: bool,
}

/// One reading of the project.
pub(crate) struct Pass<'a> {
    watch: &'a ChangeWatch,
    changes: Changes,
    /// Whether it leaves the changes and the watches as they are.
    is_peek: bool,
}

/// How long a project has stayed unchanged after a pass.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Quiet {
    first_at: Option<Instant>,
    is_incomplete: bool,
}

impl Quiet {
    /// Returns whether nothing had changed yet at a moment.
    pub(crate) fn lasted_until(self, moment: Instant) -> bool {
        !self.is_incomplete && self.first_at.is_none_or(|first| first >= moment)
    }
}

impl ChangeWatch {
    /// Watches nothing until its first pass. `wake` must not block.
    pub(crate) fn new(root: PathBuf, wake: impl Fn() + Send + Sync + 'static) -> Self {
        let mut events = Events::default();
        events.pending.is_incomplete = true;
        Self {
            root,
            log: Arc::new(EventLog {
                events: Mutex::new(events),
                wake: Box::new(wake),
            }),
            directories: Mutex::default(),
            repository: Mutex::default(),
        }
    }

    /// Waits for the events of all the changes so far. Blocks.
    pub(crate) fn catch_up(&self) {
        if !watch::flush(FLUSH_WAIT_MAX) {
            let pending = &mut lock(&self.log.events).pending;
            pending.has_new_rules = true;
            pending.is_in_repository = true;
            pending.is_incomplete = true;
        }
    }

    /// Describes the time since the last pass.
    pub(crate) fn quiet(&self) -> Quiet {
        lock(&self.log.events).pending.quiet()
    }

    /// Returns whether the project, or its repository, is known or feared to have changed since.
    pub(crate) fn has_changed_since(&self, moment: Instant) -> bool {
        let events = lock(&self.log.events);
        events.pending.is_incomplete || events.last_at >= Some(moment)
    }

    pub(crate) fn have_files_changed_since(&self, moment: Instant) -> bool {
        lock(&self.log.events).last_in_files_at >= Some(moment)
    }

    /// Takes the changes so far. If the pass does not lead to a snapshot, the watch is of no more
    /// use. Blocks.
    pub(crate) fn begin_pass(&self) -> Pass<'_> {
        let mut events = lock(&self.log.events);
        let mut changes = std::mem::take(&mut events.pending);
        events.ignored.retain(|name, _| !changes.covers(name));
        drop(events);

        // A watch may have followed its directory elsewhere, so it ends before another begins.
        lock(&self.directories).retain(|name, _| !changes.covers(name));

        let mut repository = lock(&self.repository);
        changes.is_in_repository |= repository.is_empty();
        if changes.is_in_repository {
            repository.clear();
            git::visit_state_directories(&self.root, |path| {
                repository.extend(self.watch_repository(path));
            });
        }

        Pass {
            watch: self,
            changes,
            is_peek: false,
        }
    }

    /// Like [`Self::begin_pass`], but the next pass still gets the changes. So this reading need
    /// not lead to a snapshot. Blocks.
    pub(crate) fn peek(&self) -> Pass<'_> {
        self.catch_up();
        Pass {
            watch: self,
            changes: lock(&self.log.events).pending.clone(),
            is_peek: true,
        }
    }

    fn watch_repository(&self, path: &Path) -> Option<Watch> {
        let log = self.log.clone();
        let watch = watch::entries(path, move |name| log.note_in_repository(name));
        if watch.is_limited() {
            let pending = &mut lock(&self.log.events).pending;
            pending.is_in_repository = true;
            pending.is_incomplete = true;
        }
        watch.check().is_ok().then_some(watch)
    }
}

impl Pass<'_> {
    /// Describes the time between the previous pass and this one.
    pub(crate) const fn quiet(&self) -> Quiet {
        self.changes.quiet()
    }

    pub(crate) const fn is_repository_unchanged(&self) -> bool {
        !self.changes.is_in_repository
    }

    /// Returns whether a directory and everything below it is as at the previous pass.
    pub(super) fn is_unchanged(&self, name: &str) -> bool {
        let mut below = self.changes.directories.range(name.to_owned()..);
        let has_change = below
            .next()
            .is_some_and(|changed| changed.starts_with(name));
        !has_change
            && !self.changes.has_new_rules
            && lock(&self.watch.directories).contains_key(name)
    }

    /// Must be called before a directory is listed.
    pub(super) fn watch(&self, name: &str, path: &Path) {
        let watched = lock(&self.watch.directories);
        if self.is_peek || watched.contains_key(name) {
            return;
        }
        let has_room = watched.len() < DIRECTORY_COUNT_MAX;
        drop(watched);

        let log = self.watch.log.clone();
        let directory = name.to_owned();
        let watch =
            has_room.then(|| watch::entries(path, move |entry| log.note(&directory, entry)));

        match watch {
            Some(watch) if watch.check().is_ok() => {
                lock(&self.watch.directories).insert(name.into(), watch);
            }
            // If it is gone or unreadable, its parent's watch reports when that changes.
            Some(watch) if !watch.is_limited() => {}
            _ => {
                let pending = &mut lock(&self.watch.log.events).pending;
                pending.directories.insert(name.into());
                pending.is_incomplete = true;
            }
        }
    }

    pub(super) fn ignore(&self, directory: &str, entry: OsString) {
        if self.is_peek {
            return;
        }

        let mut events = lock(&self.watch.log.events);
        events
            .ignored
            .entry(directory.into())
            .or_default()
            .insert(entry);
    }
}

impl Changes {
    fn covers(&self, directory: &str) -> bool {
        self.has_new_rules || self.directories.contains(directory)
    }

    const fn quiet(&self) -> Quiet {
        Quiet {
            first_at: self.first_at,
            is_incomplete: self.is_incomplete,
        }
    }
}

impl EventLog {
    /// Without an entry, the event is about the directory itself.
    fn note(&self, directory: &str, entry: Option<&OsStr>) {
        let mut events = lock(&self.events);
        if !events.pending.directories.contains(directory) {
            events.pending.directories.insert(directory.into());
        }

        if let Some(entry) = entry {
            let is_rule = entry == ".gitignore" || entry == ".ignore";
            events.pending.has_new_rules |= is_rule;

            let ignored = events.ignored.get(directory);
            if !is_rule && ignored.is_some_and(|names| names.contains(entry)) {
                return;
            }
        }

        events.last_in_files_at = Some(Instant::now());
        self.count(&mut events);
    }

    fn note_in_repository(&self, entry: Option<&OsStr>) {
        // Git creates and deletes these even when nothing changes.
        let is_noise = |name: &OsStr| name.as_bytes().ends_with(b".lock") || name == "FETCH_HEAD";
        if entry.is_some_and(is_noise) {
            return;
        }

        let mut events = lock(&self.events);
        events.pending.is_in_repository = true;
        events.pending.has_new_rules |= entry.is_some_and(|name| name == "exclude");
        self.count(&mut events);
    }

    fn count(&self, events: &mut Events) {
        let now = Instant::now();
        events.last_at = Some(now);
        if events.pending.first_at.is_none() {
            events.pending.first_at = Some(now);
            (self.wake)();
        }
    }
}
