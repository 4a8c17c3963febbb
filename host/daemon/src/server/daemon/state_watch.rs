//! Notices when journals are removed under an idle daemon, without polling.

use std::fs::File;
use std::path::{Path, PathBuf};
use std::time::Duration;

use apex_sys::watch::{Watch, Watcher};
use tokio::time::Instant;

use crate::storage::journal;

/// The delay after a removal. Recreating files at once would make a running `rm -r` fail.
const SETTLE: Duration = Duration::from_millis(500);

/// Watches the directory of journals.
pub(super) struct StateWatch {
    dir: PathBuf,
    watcher: Watcher,
    /// When to report the removal that was seen.
    report_at: Option<Instant>,
    /// These may have been refused. Journals still check their files at each write.
    watches: Vec<Watch>,
    /// The lock that replaces a removed one.
    lock: Option<File>,
}

impl StateWatch {
    pub(super) fn new(dir: PathBuf) -> Self {
        let mut watch = Self {
            dir,
            watcher: Watcher::default(),
            report_at: None,
            watches: Vec::new(),
            lock: None,
        };
        watch.watch();
        watch
    }

    /// Waits until something was removed or renamed. Safe to cancel.
    pub(super) async fn removal(&mut self) {
        if self.report_at.is_none() {
            self.watcher.changed().await;
        }
        let at = self.report_at.get_or_insert(Instant::now() + SETTLE);
        tokio::time::sleep_until(*at).await;
        self.report_at = None;
    }

    /// Recreates the directory and its lock if they are gone.
    pub(super) async fn renew(&mut self) {
        if !self.dir.join(journal::LOCK).exists() {
            match journal::lock(&self.dir).await {
                Ok(lock) => self.lock = Some(lock),
                Err(error) => tracing::error!("cannot lock {}: {error}", self.dir.display()),
            }
        }
        // A rename ends a watch, even if the directory is renamed back.
        self.watch();
    }

    fn watch(&mut self) {
        let watch = |dir: &Path| {
            let watch = self.watcher.removals((), dir);
            if let Err(error) = watch.check() {
                tracing::warn!("cannot watch {}: {error}", dir.display());
            }
            watch
        };
        self.watches = self.dir.ancestors().take(2).map(watch).collect();
    }
}
