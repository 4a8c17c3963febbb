//! Detects open files and directories that other programs have changed.
//!
//! 1. A kernel event only schedules a check. The check compares the file's digest with what apex
//!    last read or wrote, so lost, merged or repeated events do no harm.
//! 2. A clean buffer that still differs from its file is reported again, with backoff, because a
//!    reload is lost when the leading UI dies.
//! 3. A path that the kernel cannot watch is polled.

mod probe;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use apex_daemon::storage::disk::Digest;
use apex_daemon::storage::disk::hashed::Hashed;
use apex_daemon::storage::files::known::KnownFiles;
use apex_daemon::storage::files::{self, Known};
use apex_daemon::tasks;
use apex_replica::ids::{BufferId, Shard, Version};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::BufferKind;
use apex_replica::model::state::{Bookmark, State};
use apex_sys::watch::{Depth, Watch, Watcher};
use tokio::time::{Instant, sleep_until};

use self::probe::{OnDisk, listing_digest};
use super::bindings::{Entry, Event, wit};
use super::side_event::{BatchItem, SideEvent};
use crate::limits;

/// Delay between an event and the check, which lets the writer finish.
const QUIET: Duration = Duration::from_millis(limits::FILE_QUIET_MS);
/// Interval of polls, and of checks of a file that is written continuously.
const POLL: Duration = Duration::from_secs(1);
/// Delays before a report is repeated. The last one is reused for files. A directory window may
/// differ for good, because the user can type into it, so its repeats stop there.
const REPEAT_SECONDS: [u64; 7] = [1, 2, 2, 4, 8, 16, 60];
const LIMIT_WARNING: &str = "the inotify limit is exhausted, so some files are polled once a \
    second; raise fs.inotify.max_user_watches and fs.inotify.max_user_instances with sysctl";

/// The open files of a session, for one tool.
#[derive(Debug, Default)]
pub(super) struct Files {
    watcher: Watcher<BufferId>,
    watched: BTreeMap<BufferId, Watched>,
    bookmark: Bookmark,
    due: BTreeMap<BufferId, Due>,
    /// The last report for each buffer that differs from its file.
    reports: BTreeMap<BufferId, Report>,
    is_limited: bool,
    has_warned: bool,
}

/// A change to report to the tool.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Changed {
    pub(super) buffer: BufferId,
    path: String,
    status: Status,
}

impl Changed {
    pub(super) fn into_item(self) -> BatchItem {
        let event = match self.status {
            Status::Restored => return SideEvent::FileRestored(self.buffer).into(),
            Status::Differs | Status::Missing => Event::File(wit::types::FileChanged {
                buffer: self.buffer.raw(),
                path: self.path,
                exists: self.status == Status::Differs,
            }),
        };
        BatchItem::Entry(Entry::unlogged(Shard::Buffer(self.buffer), event))
    }
}

/// A file's state relative to what apex last read or wrote.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Status {
    Differs,
    Missing,
    /// It was reported before, and has its old contents again.
    Restored,
}

#[derive(Debug, Default)]
struct Watched {
    name: String,
    /// The digest in the buffer's log, if it has been read or written under this name.
    saved: Option<Digest>,
    on_disk: OnDisk,
    hashed: Option<Hashed>,
    /// Distinguishes a new file from one that is still loading.
    was_missing: bool,
    watch: Watch,
}

/// A scheduled check.
#[derive(Clone, Copy, Debug)]
struct Due {
    at: Instant,
    /// The time of the first kernel event since the last check.
    first_event: Option<Instant>,
}

#[derive(Clone, Copy, Debug)]
struct Report {
    digest: Option<Digest>,
    is_modified: bool,
    version: Version,
    repeat_count: usize,
    repeat_at: Option<Instant>,
}

impl Files {
    /// Watches the files that are open in a state, and checks each once.
    pub(super) fn new(state: &State) -> Self {
        let mut files = Self::default();
        files.follow(state);
        files
    }

    /// Updates the watches after buffers were opened, closed, renamed, read or written.
    pub(super) fn follow(&mut self, state: &State) {
        let is_on_disk = |buffer: &&Buffer| {
            matches!(buffer.kind(), BufferKind::File | BufferKind::Directory)
                && buffer.name().starts_with('/')
        };
        for id in state.changed_buffers(&mut self.bookmark, self.watched.keys().copied()) {
            let mut before = self.watched.remove(&id);
            let hashed = before.as_mut().and_then(|old| old.hashed.take());
            let Some(buffer) = state.buffer(id).filter(is_on_disk) else {
                self.reports.remove(&id);
                continue;
            };
            let name = buffer.name();
            let saved = buffer.saved().filter(|saved| saved.path == name);
            let saved = saved.map(|saved| saved.digest);
            before = before.filter(|old| old.name == name);
            let unchanged = before.take_if(|old| old.saved == saved);
            let watched = unchanged.unwrap_or_else(|| {
                self.reports.remove(&id);
                self.schedule(id, Instant::now() + QUIET);
                Watched {
                    name: name.to_owned(),
                    saved,
                    // The check renews it, which is cheap while its directories stay watched.
                    watch: before.map(|old| old.watch).unwrap_or_default(),
                    ..Watched::default()
                }
            });
            self.watched.insert(id, Watched { hashed, ..watched });
        }
    }

    /// Schedules a check of each outdated buffer that Undo has made clean again.
    pub(super) fn follow_edits(&mut self, state: &State) {
        let is_clean = |id: &BufferId| state.buffer(*id).is_some_and(|open| !open.is_modified());
        let modified = self.reports.iter().filter(|(_, report)| report.is_modified);
        let cleaned: Vec<BufferId> = modified.map(|(id, _)| *id).filter(is_clean).collect();
        for id in cleaned {
            self.schedule(id, Instant::now() + POLL);
        }
    }

    /// Waits until a check is due. Cancel safe.
    pub(super) async fn wait(&mut self) {
        loop {
            let next = self.due.values().map(|due| due.at).min();
            let affected: BTreeSet<BufferId> = tokio::select! {
                biased;
                () = sleep_until(next.unwrap_or_else(Instant::now)), if next.is_some() => return,
                affected = self.watcher.changed() => affected,
            };
            let now = Instant::now();
            for id in affected {
                let due = self.schedule(id, now);
                due.at = (now + QUIET).min(*due.first_event.get_or_insert(now) + POLL);
            }
        }
    }

    /// Runs the checks that are due. `known` has apex's own reads and writes, which reach the
    /// state later.
    pub(super) async fn changed(&mut self, state: &State, known: &KnownFiles) -> Vec<Changed> {
        let now = Instant::now();
        let due: Vec<_> = self.due.extract_if(.., |_, due| due.at <= now).collect();
        let mut changed = Vec::new();
        for (id, due) in due {
            let Some(buffer) = state.buffer(id) else {
                continue;
            };
            let own = || known.get(id, buffer.name());
            self.read(id, buffer, due, own()).await;
            if known.is_being_written(id) {
                self.schedule(id, Instant::now() + QUIET);
                continue;
            }
            if let Some(status) = self.compare(id, buffer, own()) {
                let hashed = self.watched.get(&id).and_then(|it| it.hashed.as_ref());
                if hashed.is_some_and(|it| it.expiry().is_some()) && !buffer.is_modified() {
                    known.assume_growth(id);
                }
                changed.push(Changed {
                    buffer: id,
                    path: buffer.name().to_owned(),
                    status,
                });
            }
            if let Some(at) = self.reports.get(&id).and_then(|report| report.repeat_at) {
                self.schedule(id, at.max(Instant::now() + POLL));
            }
        }
        changed
    }

    /// Returns a warning for the user, once, if files are polled because of a kernel limit.
    pub(super) fn take_warning(&mut self) -> Option<&'static str> {
        (self.is_limited && !std::mem::replace(&mut self.has_warned, true)).then_some(LIMIT_WARNING)
    }

    /// Schedules a check, unless an earlier one is due.
    fn schedule(&mut self, id: BufferId, at: Instant) -> &mut Due {
        let first_event = None;
        let due = self.due.entry(id).or_insert(Due { at, first_event });
        due.at = due.at.min(at);
        due
    }

    /// Renews a buffer's watches and then reads its path, so that no change falls between.
    async fn read(&mut self, id: BufferId, buffer: &Buffer, due: Due, own: Option<Known>) {
        let Some(watched) = self.watched.get_mut(&id) else {
            return;
        };
        let path = files::path_of(&watched.name);
        let is_directory = buffer.kind() == BufferKind::Directory;
        // Two writes in one clock tick leave the same stamp, so an event overrides the stamp.
        let cached = watched.on_disk.known().or(own);
        let cached = cached.filter(|_| due.first_event.is_none());
        let is_loading = !is_directory && watched.saved.is_none() && !watched.was_missing;
        let (watcher, mut hashed) = (self.watcher.clone(), watched.hashed.take());
        let read = move || {
            let watch = watcher.path(id, &path, Depth::Entries);
            if is_loading && path.exists() {
                return (watch, OnDisk::Unknown, None);
            }
            let on_disk = OnDisk::read(&path, is_directory, cached, &mut hashed);
            (watch, on_disk, hashed)
        };
        let Ok((watch, on_disk, hashed)) = tasks::run_blocking(read).await else {
            return;
        };
        let is_assumed = on_disk.known().is_some_and(|it| it.stamp.is_none());
        let expiry = hashed
            .as_ref()
            .filter(|_| is_assumed)
            .and_then(Hashed::expiry);
        (watched.on_disk, watched.hashed) = (on_disk, hashed);
        watched.was_missing |= on_disk == OnDisk::Missing;
        self.is_limited |= watch.is_limited();
        watched.watch = watch;
        if watched.watch.check().is_err() {
            self.schedule(id, Instant::now() + POLL);
        }
        if let Some(at) = expiry {
            self.schedule(id, at);
        }
    }

    /// Returns the status to report for a buffer whose path has just been read, if any.
    fn compare(&mut self, id: BufferId, buffer: &Buffer, own: Option<Known>) -> Option<Status> {
        let is_read = |it: &&Watched| it.on_disk != OnDisk::Unknown;
        let watched = self.watched.get(&id).filter(is_read)?;
        let digest = watched.on_disk.known().map(|known| known.digest);
        let is_directory = buffer.kind() == BufferKind::Directory;
        let expected = if is_directory {
            digest.map(|_| listing_digest(&buffer.text().to_string()))
        } else {
            watched.saved
        };
        if digest == expected {
            let was_reported = self.reports.remove(&id).is_some();
            return (was_reported && !is_directory).then_some(Status::Restored);
        }
        if own.is_some_and(|own| Some(own.digest) == digest) {
            // Usually the log is about to catch up. But a reload reaches the log first, and if the
            // file has just got its old contents back, no further event will come.
            self.schedule(id, Instant::now() + POLL);
            return None;
        }
        let is_modified = buffer.is_modified();
        let mut repeat_count = 0;
        if let Some(last) = self.reports.get_mut(&id)
            && (last.digest, last.is_modified) == (digest, is_modified)
        {
            repeat_count = last.repeat_count + 1;
            let is_done = last.version != buffer.version() || repeat_count == REPEAT_SECONDS.len();
            last.repeat_at.take_if(|_| is_directory && is_done);
            last.repeat_at.filter(|at| *at <= Instant::now())?;
        }
        let delay = Duration::from_secs(REPEAT_SECONDS[repeat_count.min(REPEAT_SECONDS.len() - 1)]);
        let report = Report {
            digest,
            is_modified,
            version: buffer.version(),
            repeat_count,
            repeat_at: (digest.is_some() && !is_modified).then(|| Instant::now() + delay),
        };
        self.reports.insert(id, report);
        Some(digest.map_or(Status::Missing, |_| Status::Differs))
    }
}
