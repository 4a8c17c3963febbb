//! Reports the buffers whose paths may now lead to different contents.
//!
//! A path depends on every directory entry that the kernel follows to resolve it, so each of those
//! is watched, and so is the file itself, which may be written through a hard link. This uses
//! inotify directly because it identifies a watch by inode. A library that identifies watches by
//! path loses track of directories that are renamed or have two names.

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::{OsStr, OsString};
use std::io;
use std::mem::MaybeUninit;
use std::os::fd::OwnedFd;
use std::os::unix::ffi::OsStrExt as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use apex_core::ids::BufferId;
use rustix::fs::inotify::{self, CreateFlags, ReadFlags, WatchFlags};
use rustix::io::Errno;
use tokio::io::Interest;
use tokio::io::unix::AsyncFd;

/// The kernel's limit on symbolic links in one path.
const LINK_COUNT_MAX: usize = 40;
/// Changes to a directory's entries. Writes are left out, so a busy neighbour costs nothing.
const DIRECTORY_EVENTS: WatchFlags = WatchFlags::CREATE
    .union(WatchFlags::DELETE)
    .union(WatchFlags::MOVE)
    .union(WatchFlags::ATTRIB);
const FILE_EVENTS: WatchFlags = WatchFlags::MODIFY
    .union(WatchFlags::CLOSE_WRITE)
    .union(WatchFlags::ATTRIB);

/// A watch descriptor and the entry in it that matters; an empty name matches every event.
type Key = (i32, OsString);

/// The watches that cover one path.
#[derive(Debug, Default)]
pub(super) struct Watches {
    keys: Vec<Key>,
    /// Set if a part of the path is not covered, so that it must be polled.
    pub(super) failure: Option<Errno>,
}

/// An inotify instance and the buffers that depend on each of its watches.
#[derive(Debug, Default)]
pub(super) struct Notifier {
    /// Absent if the user's limit on inotify instances is exhausted.
    inotify: Option<AsyncFd<Arc<OwnedFd>>>,
    dependents: BTreeMap<i32, BTreeMap<OsString, BTreeSet<BufferId>>>,
    keys: BTreeMap<BufferId, Vec<Key>>,
}

impl Notifier {
    #[expect(
        deprecated,
        reason = "the descriptor is owned; the replacement is unsafe"
    )]
    pub(super) fn new() -> Self {
        let fd = inotify::init(CreateFlags::CLOEXEC | CreateFlags::NONBLOCK).ok();
        Self {
            inotify: fd
                .and_then(|fd| AsyncFd::with_interest(Arc::new(fd), Interest::READABLE).ok()),
            ..Self::default()
        }
    }

    /// Returns a blocking function that adds the watches for a path, for [`Self::assign`].
    pub(super) fn watcher(&self) -> impl FnOnce(&Path) -> Watches + use<> {
        let fd = self.inotify.as_ref().map(|fd| Arc::clone(fd.get_ref()));
        move |path| {
            let mut watches = Watches::default();
            match fd {
                Some(fd) => watches.cover(&fd, path),
                None => watches.failure = Some(Errno::MFILE),
            }
            watches
        }
    }

    /// Replaces a buffer's watches, and removes those that no buffer needs any longer.
    pub(super) fn assign(&mut self, buffer: BufferId, watches: Watches) {
        for (watch, name) in &watches.keys {
            let names = self.dependents.entry(*watch).or_default();
            names.entry(name.clone()).or_default().insert(buffer);
        }
        let old = self.keys.remove(&buffer).unwrap_or_default();
        for (watch, name) in old.into_iter().filter(|key| !watches.keys.contains(key)) {
            let names = self.dependents.entry(watch).or_default();
            names.entry(name).or_default().remove(&buffer);
            names.retain(|_, buffers| !buffers.is_empty());
            if names.is_empty()
                && let Some(fd) = &self.inotify
            {
                self.dependents.remove(&watch);
                // The kernel has already dropped the watch of a deleted file.
                inotify::remove_watch(fd.get_ref(), watch).ok();
            }
        }
        if !watches.keys.is_empty() {
            self.keys.insert(buffer, watches.keys);
        }
    }

    /// Waits for events and returns the affected buffers, which may be none. Cancel safe.
    pub(super) async fn next(&self) -> BTreeSet<BufferId> {
        if let Some(fd) = &self.inotify
            && let Ok(affected) = fd.async_io(Interest::READABLE, |fd| self.read(fd)).await
        {
            return affected;
        }
        std::future::pending().await
    }

    fn read(&self, fd: &OwnedFd) -> io::Result<BTreeSet<BufferId>> {
        let mut bytes = [MaybeUninit::uninit(); 16 << 10];
        let mut reader = inotify::Reader::new(fd, &mut bytes);
        let mut affected = BTreeSet::new();
        loop {
            let event = reader.next()?;
            if event.events().contains(ReadFlags::QUEUE_OVERFLOW) {
                affected.extend(self.keys.keys());
            }
            match (self.dependents.get(&event.wd()), event.file_name()) {
                (Some(names), Some(name)) => {
                    let matching = [OsStr::from_bytes(name.to_bytes()), OsStr::new("")];
                    affected.extend(
                        matching
                            .iter()
                            .filter_map(|name| names.get(*name))
                            .flatten(),
                    );
                }
                (Some(names), None) => affected.extend(names.values().flatten()),
                (None, _) => {}
            }
            if reader.is_buffer_empty() {
                return Ok(affected);
            }
        }
    }
}

impl Watches {
    /// Resolves a path as far as it exists. Each directory is watched before its entry is read,
    /// so a concurrent change either is seen here or raises an event.
    fn cover(&mut self, fd: &OwnedFd, path: &Path) {
        let mut resolved = PathBuf::from("/");
        let mut rest: Vec<OsString> = path.iter().rev().map(OsString::from).collect();
        let mut link_count = 0;
        while let Some(name) = rest.pop() {
            self.add(fd, &resolved, &name, DIRECTORY_EVENTS);
            let next = resolved.join(name);
            match next.read_link() {
                Ok(target) if link_count < LINK_COUNT_MAX => {
                    link_count += 1;
                    rest.extend(target.iter().rev().map(OsString::from));
                }
                // It exists and is not a link.
                Err(error) if error.kind() == io::ErrorKind::InvalidInput => resolved = next,
                _ => return,
            }
        }
        let events = if resolved.is_dir() {
            DIRECTORY_EVENTS
        } else {
            FILE_EVENTS
        };
        self.add(fd, &resolved, OsStr::new(""), events);
    }

    fn add(&mut self, fd: &OwnedFd, path: &Path, name: &OsStr, events: WatchFlags) {
        match inotify::add_watch(fd, path, events | WatchFlags::MASK_ADD) {
            Ok(watch) => self.keys.push((watch, name.to_owned())),
            Err(error) => self.failure = Some(error),
        }
    }
}
