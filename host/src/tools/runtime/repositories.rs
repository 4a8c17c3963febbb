//! An instance's watches from `repository.watch`. Each causes one event.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::Arc;

use apex_core::ids::{BufferId, SERVER, Shard};
use apex_sys::watch::{Depth, Watch, Watcher};

use super::bindings::wit::types::{Error, Event, Other};
use super::bindings::{Entry, code, error};

const WATCH_COUNT_MAX: usize = 1024;

#[derive(Debug, Default)]
pub(super) struct RepositoryWatches {
    watcher: Watcher<BufferId>,
    watches: BTreeMap<BufferId, Vec<Watch>>,
}

impl RepositoryWatches {
    /// Replaces a buffer's watch by one for these paths, which need not exist.
    pub(super) fn insert(&mut self, buffer: BufferId, paths: &[PathBuf]) -> Result<(), Error> {
        if self.watches.len() >= WATCH_COUNT_MAX && !self.watches.contains_key(&buffer) {
            let message = format!("a tool can have at most {WATCH_COUNT_MAX} repository watches");
            return Err(error(code::LIMIT, message));
        }
        let watch = |path: &PathBuf| self.watcher.path(buffer, path, Depth::Entries);
        let watches: Vec<Watch> = paths.iter().map(watch).collect();
        // Other failures concern paths that git cannot read either.
        let is_limited = watches.iter().any(Watch::is_limited);
        self.watches.insert(buffer, watches);
        if is_limited {
            return Err(error(
                code::LIMIT,
                "cannot watch files; raise the fs.inotify limits",
            ));
        }
        Ok(())
    }

    pub(super) fn remove(&mut self, buffer: BufferId) {
        self.watches.remove(&buffer);
    }

    /// Waits for a change, ends the affected watches and returns their events. Cancel safe.
    pub(super) async fn events(&mut self) -> Vec<Arc<Entry>> {
        loop {
            let mut buffers = self.watcher.changed().await;
            buffers.retain(|buffer| self.watches.remove(buffer).is_some());
            if !buffers.is_empty() {
                return buffers.into_iter().map(event).collect();
            }
        }
    }
}

fn event(buffer: BufferId) -> Arc<Entry> {
    Arc::new(Entry {
        shard: Shard::Buffer(buffer).to_string().into(),
        seq: 0,
        author: SERVER.raw(),
        event: Event::Other(Other {
            kind: "repository".into(),
            schema: 1,
            body: "{}".into(),
        }),
    })
}
