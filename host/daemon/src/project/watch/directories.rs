//! Watches a fixed set of directories, without their subdirectories.

use std::collections::BTreeSet;
use std::path::PathBuf;

use apex_sys::watch::{Depth, Watch, Watcher};

use super::{DELAY, WatchError};

#[derive(Debug)]
pub struct DirectoryWatcher {
    paths: Vec<PathBuf>,
    events: Watcher<usize>,
    /// One for each path, after the first scan.
    watches: Vec<Watch>,
}

impl DirectoryWatcher {
    pub fn new(paths: Vec<PathBuf>) -> Self {
        Self {
            paths,
            events: Watcher::default(),
            watches: Vec::new(),
        }
    }

    /// Waits until something may have changed.
    pub async fn wait(&self) {
        self.events.ready().await;
        tokio::time::sleep(DELAY).await;
    }

    /// Returns the indices of the directories that changed since the previous scan. The first scan
    /// starts watching, and returns none. Blocks.
    pub fn scan(&mut self) -> Result<BTreeSet<usize>, WatchError> {
        let changed = self.events.take();
        // A watch does not follow a directory that is replaced.
        for &index in &changed {
            self.watches[index] = self.watch(index)?;
        }
        for index in self.watches.len()..self.paths.len() {
            self.watches.push(self.watch(index)?);
        }
        Ok(changed)
    }

    fn watch(&self, index: usize) -> Result<Watch, WatchError> {
        let watch = self.events.path(index, &self.paths[index], Depth::Contents);
        if watch.is_limited() {
            watch.check()?;
        }
        Ok(watch)
    }
}
