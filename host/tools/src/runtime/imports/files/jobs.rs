//! Runs a list, search or watch away from the tool's thread, and queues its results.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use apex_daemon::project::buffers::Buffers;
use apex_daemon::project::search::{self, Query, Search};
use apex_daemon::project::walk::{self, Summary};
use apex_daemon::project::watch::directories::DirectoryWatcher;
use apex_daemon::project::watch::{Change, WatchError, Watcher};
use apex_daemon::storage::files::name_of;
use apex_daemon::tasks;
use tokio::sync::{Semaphore, mpsc};

use super::access::daemon_state;
use crate::permissions::capability::Cap;
use crate::runtime::bindings::exports::responses::{FileChange, LineMatch, Response};
use crate::runtime::bindings::{Code, Error, Result};
use crate::runtime::exports::Callback;
use crate::runtime::guest::Identity;
use crate::runtime::requests::Cancel;

const FILE_COUNT_MAX: usize = 1_000_000;
const CHANGE_BATCH_COUNT: usize = 1024;

pub(super) enum Work {
    List(PathBuf),
    Search(PathBuf, Query),
    Watch(PathBuf),
    /// Directories, each with the tool's name for it.
    WatchDirectories(Vec<(PathBuf, String)>),
}

pub(super) struct Job {
    pub(super) id: u64,
    pub(super) identity: Arc<Identity>,
    pub(super) cancel: Arc<Cancel>,
    pub(super) walks: Arc<Semaphore>,
    pub(super) callbacks: mpsc::Sender<Callback>,
}

impl Job {
    pub(super) async fn run(self, work: Work) {
        let job = Arc::new(self);
        let working = async {
            match work {
                Work::List(root) => job.on_thread(move |job| job.list(&root)).await,
                Work::Search(root, query) => {
                    job.on_thread(move |job| job.search(&root, &query)).await?
                }
                Work::Watch(root) => job.watch(root).await,
                Work::WatchDirectories(directories) => job.watch_each(directories).await,
            }
        };
        let result = tokio::select! {
            biased;
            () = job.cancel.signal.notified() => return,
            result = working => result,
        };
        let response = result.map(|summary| Response {
            buffer: 0,
            output: summary.problem.unwrap_or_default(),
            truncated: summary.is_truncated,
        });
        job.send(Callback::Finished(job.id, response)).await;
    }

    /// Sending fails only after the instance has stopped, which cancels the job.
    async fn send(&self, callback: Callback) {
        drop(self.callbacks.send(callback).await);
    }

    fn send_blocking(&self, callback: Callback) {
        drop(self.callbacks.blocking_send(callback));
    }

    async fn on_thread<T: Send + 'static>(
        self: &Arc<Self>,
        work: impl FnOnce(&Self) -> T + Send + 'static,
    ) -> Result<T> {
        let permit = Arc::clone(&self.walks).acquire_owned().await;
        let job = Arc::clone(self);
        let thread = tasks::run_blocking(move || {
            let _permit = permit;
            work(&job)
        });
        let result = thread.await;
        result.map_err(|why| Code::Failed.error(why.to_string()))
    }

    fn list(&self, root: &Path) -> Summary {
        let emit = |paths| self.send_blocking(Callback::Listed(self.id, paths));
        walk::list(root, FILE_COUNT_MAX, &self.cancel.flag, &emit)
    }

    fn search(&self, root: &Path, query: &Query) -> Result<Summary> {
        let search = Search::new(query).map_err(|why| Code::OutOfRange.error(why.to_string()))?;
        let permissions = &self.identity.permissions;
        let may_read = |name: &str| {
            let subject = format!("buffer:{name}");
            permissions.check(Cap::Follow, &subject).is_ok()
        };
        let buffers = Buffers::of(&daemon_state(&self.identity)?, may_read);
        let emit = |matches: Vec<search::LineMatch>| {
            let matches = matches.into_iter().map(line_match);
            self.send_blocking(Callback::Matched(self.id, matches.collect()));
        };
        Ok(search.run(root, &buffers, &self.cancel.flag, &emit))
    }

    async fn watch(self: &Arc<Self>, root: PathBuf) -> Result<Summary> {
        let mut watcher = Watcher::new(root);
        let mut is_first = true;
        loop {
            let scan;
            (scan, watcher) = self.on_thread(move |_| (watcher.scan(), watcher)).await?;
            let mut scan = scan.map_err(watch_error)?;
            if std::mem::take(&mut is_first) {
                scan.changes = Vec::new();
                scan.is_incomplete = true;
            }

            // An empty batch tells the tool to read again whatever it needs.
            if scan.is_incomplete {
                self.send(Callback::Changed(self.id, Vec::new())).await;
            }
            for chunk in scan.changes.chunks(CHANGE_BATCH_COUNT) {
                let batch = chunk.iter().map(|(path, change)| FileChange {
                    path: name_of(path),
                    kind: *change as u32,
                });
                self.send(Callback::Changed(self.id, batch.collect())).await;
            }
            watcher.wait().await;
        }
    }

    async fn watch_each(self: &Arc<Self>, directories: Vec<(PathBuf, String)>) -> Result<Summary> {
        let (paths, names): (Vec<_>, Vec<_>) = directories.into_iter().unzip();
        let mut watcher = DirectoryWatcher::new(paths);
        loop {
            let changed;
            (changed, watcher) = self.on_thread(move |_| (watcher.scan(), watcher)).await?;
            let changed = changed.map_err(watch_error)?.into_iter();
            let batch = changed.map(|index| FileChange {
                path: names[index].clone(),
                kind: Change::Changed as u32,
            });
            self.send(Callback::Changed(self.id, batch.collect())).await;
            watcher.wait().await;
        }
    }
}

pub(super) fn line_match(found: search::LineMatch) -> LineMatch {
    LineMatch {
        path: found.path,
        line: found.line,
        at: found.at.into(),
        text: found.text,
        partial: found.is_partial,
    }
}

fn watch_error(why: WatchError) -> Error {
    match why {
        why @ WatchError::TooLarge => Code::Limit.error(why.to_string()),
        why @ WatchError::System(_) => Code::Failed.error(why.to_string()),
    }
}
