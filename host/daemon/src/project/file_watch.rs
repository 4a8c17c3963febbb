//! Notices when a configuration file changes, without polling.

use std::path::PathBuf;
use std::time::Duration;

use apex_sys::watch::{Depth, Watch, Watcher};
use tokio::time::Instant;

/// The delay after a change. Many editors empty or remove a file just before they write it.
const SETTLE: Duration = Duration::from_millis(100);

pub(crate) struct FileWatch {
    path: PathBuf,
    watcher: Watcher,
    /// It may have been refused.
    watch: Watch,
    /// When to report the change that was seen.
    report_at: Option<Instant>,
}

impl FileWatch {
    pub(crate) fn new(path: PathBuf) -> Self {
        let watcher = Watcher::default();
        Self {
            watch: watcher.path((), &path, Depth::Entries),
            path,
            watcher,
            report_at: None,
        }
    }

    /// Waits until the file may have changed. Safe to cancel.
    pub(crate) async fn change(&mut self) {
        if self.report_at.is_none() {
            self.watcher.changed().await;
        }
        let at = self.report_at.get_or_insert(Instant::now() + SETTLE);
        tokio::time::sleep_until(*at).await;
        self.report_at = None;
        self.watch = self.watcher.path((), &self.path, Depth::Entries);
        if self.watch.is_limited() {
            tracing::warn!("cannot watch {}: too many watches", self.path.display());
        }
    }
}
