//! Notices when journals are removed under an idle daemon, without polling.

use std::fs::File;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use notify::event::ModifyKind;
use notify::{Event, EventKind, RecommendedWatcher, RecursiveMode, Watcher as _};
use tokio::sync::Notify;
use tokio::time::Instant;

use crate::storage::journal;

/// The delay after a removal. Recreating files at once would make a running `rm -r` fail.
const SETTLE: Duration = Duration::from_millis(500);

/// Watches the directory of journals.
pub(super) struct StateWatch {
    dir: PathBuf,
    removed: Arc<Notify>,
    /// When to report the removal that was seen.
    report_at: Option<Instant>,
    /// `None` if inotify is exhausted. Journals still check their files at each write.
    watcher: Option<RecommendedWatcher>,
    /// The lock that replaces a removed one.
    lock: Option<File>,
}

impl StateWatch {
    pub(super) fn new(dir: PathBuf) -> Self {
        let removed = Arc::new(Notify::new());
        let sender = Arc::clone(&removed);
        let watcher = notify::recommended_watcher(move |event: notify::Result<Event>| {
            if let Ok(EventKind::Remove(_) | EventKind::Modify(ModifyKind::Name(_))) =
                event.map(|event| event.kind)
            {
                sender.notify_one();
            }
        });
        let mut watch = Self {
            dir,
            removed,
            report_at: None,
            watcher: watcher.ok(),
            lock: None,
        };
        watch.watch();
        watch
    }

    /// Waits until something was removed or renamed. Safe to cancel.
    pub(super) async fn removal(&mut self) {
        if self.report_at.is_none() {
            self.removed.notified().await;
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
            self.watch();
        }
    }

    fn watch(&mut self) {
        let Some(watcher) = &mut self.watcher else {
            return;
        };
        for dir in self.dir.ancestors().take(2) {
            if let Err(error) = watcher.watch(dir, RecursiveMode::NonRecursive) {
                tracing::warn!("cannot watch {}: {error}", dir.display());
            }
        }
    }
}
