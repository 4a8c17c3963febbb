//! An instance's watches from `repository.watch`. Each causes one event.

use std::collections::BTreeMap;
use std::path::PathBuf;

use apex_replica::ids::BufferId;
use apex_sys::watch::{Depth, Watch, Watcher};

use super::bindings::{Code, Result};
use super::side_event::{BatchItem, SideEvent};

const WATCH_COUNT_MAX: usize = 1024;

#[derive(Debug, Default)]
pub(super) struct RepositoryWatches {
    watcher: Watcher<BufferId>,
    watches: BTreeMap<BufferId, Vec<Watch>>,
}

impl RepositoryWatches {
    /// Replaces a buffer's watch by one for these paths, which need not exist.
    pub(super) fn insert(&mut self, buffer: BufferId, paths: &[PathBuf]) -> Result {
        if self.watches.len() >= WATCH_COUNT_MAX && !self.watches.contains_key(&buffer) {
            let message = format!("a tool can have at most {WATCH_COUNT_MAX} repository watches");
            return Err(Code::Limit.error(message));
        }
        let watch = |path: &PathBuf| self.watcher.path(buffer, path, Depth::Entries);
        let watches: Vec<Watch> = paths.iter().map(watch).collect();
        // Other failures concern paths that git cannot read either.
        let is_limited = watches.iter().any(Watch::is_limited);
        self.watches.insert(buffer, watches);
        if is_limited {
            return Err(Code::Limit.error("cannot watch files; raise the fs.inotify limits"));
        }
        Ok(())
    }

    pub(super) fn remove(&mut self, buffer: BufferId) {
        self.watches.remove(&buffer);
    }

    /// Waits for a change, ends the affected watches and returns their events. Cancel safe.
    pub(super) async fn events(&mut self) -> Vec<BatchItem> {
        loop {
            let mut buffers = self.watcher.changed().await;
            buffers.retain(|buffer| self.watches.remove(buffer).is_some());
            if !buffers.is_empty() {
                return buffers.into_iter().map(event).collect();
            }
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.watches.is_empty()
    }
}

fn event(buffer: BufferId) -> BatchItem {
    SideEvent::RepositoryChanged(buffer).into()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::TempDir;

    #[tokio::test]
    async fn a_tool_has_at_most_1024_watches_at_once() {
        let (dir, mut watches) = (TempDir::new(), RepositoryWatches::default());
        let changing = [dir.path().join("changing")];
        // The portable layer would also report a new file, or a missing one in the same directory.
        let quiet = [concat!(env!("CARGO_MANIFEST_DIR"), "/Cargo.toml").into()];
        let id = BufferId::new;
        for buffer in 1..=1024 {
            watches.insert(id(buffer), &quiet).unwrap();
        }
        let error = watches.insert(id(1025), &quiet).unwrap_err();
        assert_eq!(error.code, Code::Limit as u32);
        assert!(error.message.contains("at most 1024 repository watches"));

        // Replacing a watch needs no room. Removing one, or its event, makes room for one.
        watches.insert(id(1), &changing).unwrap();
        watches.remove(id(2));
        watches.insert(id(1025), &quiet).unwrap();
        assert!(watches.insert(id(1026), &quiet).is_err());
        std::fs::write(&changing[0], "").unwrap();
        let events = watches.events().await;
        let BatchItem::Side(side) = &events[0] else {
            panic!("{events:?}")
        };
        assert!(matches!(**side, SideEvent::RepositoryChanged(id) if id.raw() == 1));
        watches.insert(id(1026), &quiet).unwrap();
    }
}
