//! The process's inotify instance, its table of subscriptions and the thread that reads it.
//!
//! The kernel has one watch for each inode, which all subscriptions to that inode share. It asks
//! for every event that any of them has wanted, so each subscription filters the events again.

use std::collections::BTreeMap;
use std::ffi::{OsStr, OsString};
use std::mem::{self, MaybeUninit};
use std::os::fd::OwnedFd;
use std::os::unix::ffi::OsStrExt as _;
use std::path::Path;
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::Duration;

use rustix::event::{PollFd, PollFlags, poll};
use rustix::fs::inotify::{self, CreateFlags, Event, ReadFlags, WatchFlags};
use rustix::io::{Errno, Result};

use crate::sync::lock;

/// The pause after a burst of events, during which the kernel merges the writes to a busy file.
const PAUSE: Duration = Duration::from_millis(5);

pub(super) static TABLE: Mutex<Table> = Mutex::new(Table {
    instance: None,
    subscribers: BTreeMap::new(),
    next_number: 0,
    adding_count: 0,
    released: Vec::new(),
});

/// Runs on the reading thread, so it must not block.
pub(super) type Callback = Arc<dyn Fn() + Send + Sync>;

/// A row of the table, which is removed on drop.
#[derive(Debug)]
pub(super) struct Subscription(Key);

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Key {
    descriptor: i32,
    /// The directory entry of interest, or `None` for all.
    name: Option<OsString>,
    number: u64,
}

struct Subscriber {
    events: ReadFlags,
    callback: Callback,
}

pub(super) struct Table {
    /// Created on first use. After a failure, the next subscription tries again.
    instance: Option<Arc<OwnedFd>>,
    subscribers: BTreeMap<Key, Subscriber>,
    next_number: u64,
    /// The number of threads that are adding a watch.
    adding_count: usize,
    /// Watch descriptors that have lost a subscriber and may be unused.
    released: Vec<i32>,
}

/// Watches the inode at a path, with a callback for each entry name, or for `None`, all events.
pub(super) fn subscribe<'a>(
    path: &Path,
    flags: WatchFlags,
    callbacks: impl IntoIterator<Item = (Option<&'a OsStr>, &'a Callback)>,
) -> Result<Vec<Subscription>> {
    let mut table = lock(&TABLE);
    let instance = table.instance()?;
    table.adding_count += 1;
    // A stalled file system can block the call, which must not delay other subscribers.
    drop(table);
    let added = inotify::add_watch(instance, path, flags | WatchFlags::MASK_ADD);
    let mut table = lock(&TABLE);
    table.adding_count -= 1;
    let subscriptions = added.map(|descriptor| {
        let insert = |(name, callback)| table.insert(descriptor, name, flags, callback);
        callbacks.into_iter().map(insert).collect()
    });
    table.remove_unused_watches();
    subscriptions
}

impl Drop for Subscription {
    fn drop(&mut self) {
        let mut table = lock(&TABLE);
        let subscriber = table.subscribers.remove(&self.0);
        table.released.push(self.0.descriptor);
        table.remove_unused_watches();
        // Dropping a callback runs the subscriber's destructors, which must not hold the lock.
        drop(table);
        drop(subscriber);
    }
}

impl Table {
    fn instance(&mut self) -> Result<Arc<OwnedFd>> {
        if let Some(instance) = &self.instance {
            return Ok(Arc::clone(instance));
        }
        let instance = Arc::new(inotify::init(CreateFlags::CLOEXEC | CreateFlags::NONBLOCK)?);
        let reader = Arc::clone(&instance);
        let thread = thread::Builder::new().name("watch".to_owned());
        thread.spawn(move || run(&reader)).or(Err(Errno::AGAIN))?;
        Ok(Arc::clone(self.instance.insert(instance)))
    }

    fn insert(
        &mut self,
        descriptor: i32,
        name: Option<&OsStr>,
        flags: WatchFlags,
        callback: &Callback,
    ) -> Subscription {
        self.next_number += 1;
        let key = Key {
            descriptor,
            name: name.map(OsStr::to_owned),
            number: self.next_number,
        };
        // Every subscriber learns that the kernel has dropped its watch.
        let events = ReadFlags::from_bits_retain(flags.bits()) | ReadFlags::IGNORED;
        let callback = Arc::clone(callback);
        self.subscribers
            .insert(key.clone(), Subscriber { events, callback });
        Subscription(key)
    }

    fn remove_unused_watches(&mut self) {
        // The kernel may just have returned one of these descriptors to a thread that is adding.
        if self.adding_count > 0 {
            return;
        }
        for descriptor in mem::take(&mut self.released) {
            if self.matching(descriptor, None).next().is_none()
                && let Some(instance) = &self.instance
            {
                // This fails for a deleted file, whose watch the kernel has already dropped.
                inotify::remove_watch(instance, descriptor).ok();
            }
        }
    }

    /// Returns the subscribers to an inode. With a name, only those to that entry or to all.
    fn matching(&self, descriptor: i32, name: Option<&OsStr>) -> impl Iterator<Item = &Subscriber> {
        let rows_from = move |name: Option<&OsStr>| {
            let first = Key {
                descriptor,
                name: name.map(OsStr::to_owned),
                number: 0,
            };
            let rows = self.subscribers.range(first..);
            rows.take_while(move |(key, _)| key.descriptor == descriptor)
        };
        let general =
            rows_from(None).take_while(move |(key, _)| name.and(key.name.as_deref()).is_none());
        let named = name.into_iter().flat_map(move |name| {
            rows_from(Some(name)).take_while(move |(key, _)| key.name.as_deref() == Some(name))
        });
        general.chain(named).map(|(_, subscriber)| subscriber)
    }

    fn callbacks(&self, event: &Event<'_>) -> Vec<Callback> {
        let callback = |subscriber: &Subscriber| Arc::clone(&subscriber.callback);
        if event.events().contains(ReadFlags::QUEUE_OVERFLOW) {
            return self.subscribers.values().map(callback).collect();
        }
        let name = event.file_name();
        self.matching(
            event.wd(),
            name.map(|name| OsStr::from_bytes(name.to_bytes())),
        )
        .filter(|subscriber| subscriber.events.intersects(event.events()))
        .map(callback)
        .collect()
    }
}

/// Dispatches events for the life of the process, and sleeps while there are none.
fn run(instance: &OwnedFd) {
    let mut bytes = [MaybeUninit::uninit(); 16 << 10];
    let mut reader = inotify::Reader::new(instance, &mut bytes);
    loop {
        // After an interruption the read finds nothing, and the loop waits again.
        poll(&mut [PollFd::new(instance, PollFlags::IN)], None).ok();
        while let Ok(event) = reader.next() {
            let callbacks = lock(&TABLE).callbacks(&event);
            for callback in callbacks {
                callback();
            }
        }
        #[expect(clippy::disallowed_methods, reason = "events are meant to pile up")]
        thread::sleep(PAUSE);
    }
}
