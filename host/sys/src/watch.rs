//! File watching, shared by the whole process.
//!
//! A [`Watcher`] reports which of its keys may be affected, never what happened. The subscriber
//! renews the [`Watch`] and then reads the file system, so no change falls between the two.
//!
//! - Repeated events for a key are merged. A slow subscriber therefore delays nobody and holds at
//!   most one entry for each key.
//! - If the kernel's queue overflows, every key is reported.
//! - A watch may end when its path, or a directory above it, is deleted, renamed or unmounted. Its
//!   key is then reported.
//! - [`Watcher::path`] also watches the directory entries that lead to a path, which covers one
//!   that is missing, deleted, recreated or replaced by a rename.
//! - If the kernel refuses a watch, [`Watch::check`] says so, and the subscriber polls or gives up.
//! - The portable layer polls, except for [`Watcher::directory`], and reports more keys in vain.

mod backend;
mod poller;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;
use std::ffi::{OsStr, OsString};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, mpsc};
use std::task::{Poll, Waker};
use std::time::Duration;
use std::{future, io, mem};

use notify::event::EventKindMask as Events;
use rustix::io::Errno;

use self::backend::{Callback, ENTRIES, REMOVALS, Subscription, WRITES};
use self::poller::{Detail, Polled};
use crate::layer::IS_PORTABLE;
use crate::sync::lock;

/// The kernel's limit on symbolic links in one path.
const LINK_COUNT_MAX: usize = 40;

/// Collects the keys of the watches that had events. Clones share the keys.
///
/// The methods that return a [`Watch`] access the file system and may block.
#[derive(Clone, Debug)]
pub struct Watcher<K = ()> {
    inbox: Arc<Mutex<Inbox<K>>>,
    is_exhausted: bool,
}

#[derive(Debug)]
struct Inbox<K> {
    keys: BTreeSet<K>,
    waker: Option<Waker>,
}

/// A subscription to changes, which ends when it is dropped. Dropping waits for an event thread.
#[derive(Debug, Default)]
#[must_use]
pub struct Watch {
    subscriptions: Vec<Subscription>,
    _polled: Option<Arc<Polled>>,
    error: Option<Errno>,
}

/// The changes that [`Watcher::path`] reports if the path leads to a directory.
#[derive(Clone, Copy, Debug)]
pub enum Depth {
    /// Entries are created, deleted or renamed, or their attributes change.
    Entries,
    /// The same, and writes to the files in it.
    Contents,
}

impl<K> Default for Watcher<K> {
    fn default() -> Self {
        let inbox = Inbox {
            keys: BTreeSet::new(),
            waker: None,
        };
        Self {
            inbox: Arc::new(Mutex::new(inbox)),
            is_exhausted: false,
        }
    }
}

impl<K: Clone + Ord + Send + Sync + 'static> Watcher<K> {
    /// Returns a watcher that behaves as if the kernel's limit were reached, to test fallbacks.
    #[must_use]
    pub fn exhausted() -> Self {
        Self {
            is_exhausted: true,
            ..Self::default()
        }
    }

    /// Watches the file or directory at a path, and every directory entry and link on the way to
    /// it, as far as they exist. Renew the watch after each report.
    pub fn path(&self, key: K, path: &Path, depth: Depth) -> Watch {
        let (mut watch, callback) = (Watch::default(), self.callback(key));
        let path = std::path::absolute(path).unwrap_or_default();
        if IS_PORTABLE {
            let detail = match depth {
                Depth::Entries => Detail::Attributes,
                Depth::Contents => Detail::Contents,
            };
            return self.poll(&path, detail, callback);
        }
        let mut resolved = PathBuf::from("/");
        let mut rest: Vec<OsString> = path.iter().rev().map(OsString::from).collect();
        let mut link_count = 0;
        while let Some(name) = rest.pop() {
            // Watching before reading means that a concurrent change is either seen or reported.
            self.add(&mut watch, &resolved, ENTRIES, [(Some(&*name), &callback)]);
            let next = resolved.join(name);
            match next.read_link() {
                Ok(target) if link_count < LINK_COUNT_MAX => {
                    link_count += 1;
                    rest.extend(target.iter().rev().map(OsString::from));
                }
                // It exists and is not a link.
                Err(error) if error.kind() == io::ErrorKind::InvalidInput => resolved = next,
                _ => return watch,
            }
        }
        let events = match (resolved.is_dir(), depth) {
            // The file needs its own watch because it may be written through a hard link.
            (false, _) => WRITES | Events::MODIFY_META,
            (true, Depth::Entries) => ENTRIES,
            (true, Depth::Contents) => ENTRIES | WRITES,
        };
        self.add(&mut watch, &resolved, events, [(None, &callback)]);
        watch
    }

    /// Watches a directory, but not the way to it, for entries that are created, changed, renamed
    /// or deleted. Each key is for the entry with that name, or for all. A link is not followed.
    pub fn directory(&self, path: &Path, keys: &[(Option<&str>, K)]) -> Watch {
        let events = ENTRIES | Events::MODIFY_DATA;
        let callbacks: Vec<_> = keys.iter().map(|(_, k)| self.callback(k.clone())).collect();
        let names = keys.iter().map(|(name, _)| name.map(OsStr::new));
        let mut watch = Watch::default();
        if path.symlink_metadata().is_ok_and(|data| !data.is_dir()) {
            watch.error = Some(Errno::NOTDIR);
        } else {
            self.add(&mut watch, path, events, names.zip(&callbacks));
        }
        watch
    }

    /// Watches for the deletion or renaming of a directory or of an entry in it.
    pub fn removals(&self, key: K, directory: &Path) -> Watch {
        if IS_PORTABLE && directory.exists() {
            return self.poll(directory, Detail::Names, self.callback(key));
        }
        let mut watch = Watch::default();
        self.add(
            &mut watch,
            directory,
            REMOVALS,
            [(None, &self.callback(key))],
        );
        watch
    }

    /// Waits until there are keys to [`take`](Self::take). Only one task may wait. Cancel safe.
    pub async fn ready(&self) {
        future::poll_fn(|context| {
            let mut inbox = lock(&self.inbox);
            if inbox.keys.is_empty() {
                inbox.waker = Some(context.waker().clone());
                return Poll::Pending;
            }
            Poll::Ready(())
        })
        .await;
    }

    /// Returns the keys reported since the last call, possibly for watches that have since ended.
    #[must_use]
    pub fn take(&self) -> BTreeSet<K> {
        mem::take(&mut lock(&self.inbox).keys)
    }

    /// Waits for keys and takes them. Cancel safe.
    pub async fn changed(&self) -> BTreeSet<K> {
        self.ready().await;
        self.take()
    }

    fn callback(&self, key: K) -> Callback {
        let inbox = Arc::clone(&self.inbox);
        Arc::new(move |_| {
            let mut inbox = lock(&inbox);
            inbox.keys.insert(key.clone());
            if let Some(waker) = inbox.waker.take() {
                drop(inbox);
                waker.wake();
            }
        })
    }

    fn poll(&self, path: &Path, detail: Detail, callback: Callback) -> Watch {
        let polled = if self.is_exhausted {
            Err(Errno::NOSPC)
        } else {
            poller::subscribe(path, detail, callback)
        };
        Watch {
            subscriptions: Vec::new(),
            error: polled.as_ref().err().copied(),
            _polled: polled.ok(),
        }
    }

    fn add<'a>(
        &self,
        watch: &mut Watch,
        path: &Path,
        events: Events,
        callbacks: impl IntoIterator<Item = (Option<&'a OsStr>, &'a Callback)>,
    ) {
        if self.is_exhausted {
            watch.error = Some(Errno::NOSPC);
            return;
        }
        match backend::subscribe(path, events, callbacks) {
            Ok(subscriptions) => watch.subscriptions.extend(subscriptions),
            Err(error) => watch.error = Some(error),
        }
    }
}

/// Watches a directory, but not the way to it, for any change of its entries. `report`
/// runs on an event thread and must not block. It gets the entry's name, or none if the watch may
/// have ended or missed something.
pub fn entries(directory: &Path, report: impl Fn(Option<&OsStr>) + Send + Sync + 'static) -> Watch {
    let callback: Callback = Arc::new(report);
    let mut watch = Watch::default();
    Watcher::<()>::default().add(&mut watch, directory, ENTRIES | WRITES, [(None, &callback)]);
    watch
}

/// Waits until [`entries`] has reported all the changes so far. Returns false if that
/// has not happened in time.
#[must_use]
pub fn flush(wait_max: Duration) -> bool {
    static NEXT_NUMBER: AtomicU64 = AtomicU64::new(0);

    // The kernel has one queue, so the event for this directory follows all earlier ones.
    let number = NEXT_NUMBER.fetch_add(1, Ordering::Relaxed);
    let name = format!("apex-watch-{}-{number}", std::process::id());
    let marker = std::env::temp_dir().join(name);
    if std::fs::create_dir(&marker).is_err() {
        return false;
    }

    let (sender, removal) = mpsc::channel();
    let watch = entries(&marker, move |entry| {
        if entry.is_none() {
            sender.send(()).ok();
        }
    });
    std::fs::remove_dir(&marker).is_ok()
        && watch.check().is_ok()
        && removal.recv_timeout(wait_max).is_ok()
}

impl Watch {
    /// Checks that every change will be reported.
    ///
    /// # Errors
    /// The kernel refused to watch a part of the path. The other parts are still watched.
    pub fn check(&self) -> io::Result<()> {
        self.error.map_or(Ok(()), |error| Err(error.into()))
    }

    /// Returns whether [`Self::check`] fails because of a limit that the user can raise.
    #[must_use]
    pub fn is_limited(&self) -> bool {
        matches!(self.error, Some(Errno::NOSPC | Errno::MFILE))
    }
}
