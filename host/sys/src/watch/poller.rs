//! Watches single paths on the portable layer, by comparing their metadata on one thread.
//!
//! FSEvents does not suit them:
//!
//! 1. It watches whole trees, so the way to a path would bring every event of the machine.
//! 2. It goes by names, and so misses a write through another hard link.

use std::fs::Metadata;
use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::os::unix::fs::MetadataExt as _;
use std::panic::AssertUnwindSafe;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, Weak};
use std::time::Duration;
use std::{fmt, thread};

use rustix::io::{Errno, Result};
use rustix::time::{ClockId, clock_gettime};

use super::backend::Callback;
use crate::sync::lock;

/// The shortest pause between two rounds.
const PAUSE_MIN: Duration = Duration::from_millis(200);
/// A pause is at least this many times as long as the processor time of a round.
const PAUSE_FACTOR: u32 = 50;
/// How long a file system may give one time to all changes, in milliseconds.
const TICK_MS: i64 = 20;
/// The same for one that stores no fractions of a second.
const COARSE_TICK_MS: i64 = 2000;

/// The thread runs while this is not empty. Only the thread removes entries.
static POLLED: Mutex<Vec<Weak<Polled>>> = Mutex::new(Vec::new());

/// The metadata by which a directory's entries are compared.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Detail {
    Names,
    Attributes,
    Contents,
}

/// A path that is polled until this is dropped.
pub(super) struct Polled {
    path: PathBuf,
    detail: Detail,
    fingerprint: AtomicU64,
    /// It only adds a key to a set.
    callback: AssertUnwindSafe<Callback>,
}

impl fmt::Debug for Polled {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.path.fmt(f)
    }
}

pub(super) fn subscribe(path: &Path, detail: Detail, callback: Callback) -> Result<Arc<Polled>> {
    let polled = Arc::new(Polled {
        path: path.to_owned(),
        detail,
        fingerprint: fingerprint(path, detail).into(),
        callback: AssertUnwindSafe(callback),
    });
    let mut all = lock(&POLLED);
    if all.is_empty() {
        let thread = thread::Builder::new().name("poller".into());
        thread.spawn(run).or(Err(Errno::AGAIN))?;
    }
    all.push(Arc::downgrade(&polled));
    Ok(polled)
}

#[expect(clippy::disallowed_methods, reason = "there is no event to wait for")]
fn run() {
    let used = || Duration::try_from(clock_gettime(ClockId::ThreadCPUTime)).unwrap_or_default();
    let mut cost = Duration::ZERO;
    loop {
        thread::sleep(PAUSE_MIN.max(cost * PAUSE_FACTOR));
        let start = used();
        let mut all = lock(&POLLED);
        all.retain(|it| it.strong_count() > 0);
        if all.is_empty() {
            return;
        }
        let round = all.clone();
        drop(all);
        for polled in round.iter().filter_map(Weak::upgrade) {
            let now = fingerprint(&polled.path, polled.detail);
            if polled.fingerprint.swap(now, Ordering::Relaxed) != now {
                (polled.callback.0)(None);
            }
        }
        cost = used().saturating_sub(start);
    }
}

fn fingerprint(path: &Path, detail: Detail) -> u64 {
    let mut hasher = DefaultHasher::new();
    let metadata = path.metadata();
    let has_entries = detail != Detail::Names && metadata.as_ref().is_ok_and(Metadata::is_dir);
    // A file that comes and goes between two rounds leaves a trace only in its directory.
    let nearest = || path.ancestors().skip(1).find_map(|it| it.metadata().ok());
    if let Some(metadata) = metadata.ok().or_else(nearest) {
        hash(&metadata, true, &mut hasher);
    }
    if has_entries && let Ok(entries) = path.read_dir() {
        for metadata in entries.flatten().flat_map(|entry| entry.metadata()) {
            let has_contents = detail == Detail::Contents && !metadata.is_dir();
            hash(&metadata, has_contents, &mut hasher);
        }
    }
    hasher.finish()
}

fn hash(it: &Metadata, has_contents: bool, hasher: &mut DefaultHasher) {
    (it.dev(), it.ino(), it.mode(), it.uid(), it.gid()).hash(hasher);
    if has_contents {
        (it.len(), it.modified().ok(), it.ctime(), it.ctime_nsec()).hash(hasher);
        // A second change in one tick leaves the times alone, so the tick's end counts as one.
        let now = clock_gettime(ClockId::Realtime);
        let seconds = now.tv_sec.saturating_sub(it.ctime()).clamp(-60, 60);
        let age_ms = seconds * 1000 + (now.tv_nsec - it.ctime_nsec()) / 1_000_000;
        let tick_ms = if it.ctime_nsec() == 0 {
            COARSE_TICK_MS
        } else {
            TICK_MS
        };
        (age_ms < tick_ms).hash(hasher);
    }
}
