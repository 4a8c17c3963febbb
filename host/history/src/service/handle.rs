//! The history's thread, and the handle through which other threads give it jobs.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::mpsc::{self, Receiver, RecvTimeoutError, Sender};
use std::thread::{self, Thread};
use std::time::Duration;

use apex_replica::ids::{AttachmentId, BufferId, Place};
use apex_replica::journal::{Item, Kept};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::state::State;
use apex_replica::protocol::Answer;
use apex_replica::protocol::versions::VersionRequest;

use super::keeper::Keeper;
use super::{recorder, requests};
use crate::clock::now_ms;
use crate::error::Result;
use crate::model::author::Author;
use crate::secrets::IsTracked;
use crate::store::database::FileRow;
use crate::store::version::Update;
use crate::store::{Report, Reporter, operations};

/// How long entries gather, so that most keys wake no thread.
const GATHER: Duration = Duration::from_millis(250);
/// How long other work waits for the thread before it continues regardless.
pub(super) const WAIT_MAX: Duration = Duration::from_secs(5);
/// How many files are compared with the disk before other jobs get their turn.
const SCAN_COUNT: usize = 256;

type Job = Box<dyn FnOnce(&mut Keeper) + Send>;

/// A handle to the thread, which does its jobs in order. The default handle has no thread.
#[derive(Clone, Debug, Default)]
pub struct History(Option<(Sender<Job>, Thread)>);

impl History {
    /// Starts the thread for a session's directory. The first version creates the store.
    pub fn start(
        dir: &Path,
        is_tracked: IsTracked,
        report: impl Fn(Report) + Send + Sync + 'static,
    ) -> Self {
        let reporter: Reporter = Arc::new(report);
        let keeper = Keeper::new(dir, reporter.clone(), is_tracked);
        let (sender, jobs) = mpsc::channel();
        let thread = thread::Builder::new().name("history".into());
        match thread.spawn(move || run(keeper, &jobs)) {
            Ok(handle) => Self(Some((sender, handle.thread().clone()))),
            Err(error) => {
                let problem = format!("cannot start: {error}; restart apexd");
                reporter(Report::Problems(vec![problem]));
                Self(None)
            }
        }
    }

    /// Stores what the previous run had only journaled.
    pub fn recover(&self, journal: Kept) {
        self.post(move |keeper| keeper.recover(&journal));
    }

    /// Starts following a session whose journal continues after `place`.
    pub fn begin(&self, state: State, place: Place) {
        self.post(move |keeper| keeper.begin(&state, place));
    }

    /// Queues the journal's next items. `state` includes them.
    pub fn follow(&self, items: &[(Place, Item)], state: &State) {
        let records = recorder::relevant(items);
        if records.is_empty() {
            return;
        }
        // While a clone of the state exists, the next key has to copy its buffer.
        let needs_state = records.iter().any(|(_, it)| recorder::needs_state(it));
        let state = needs_state.then(|| state.clone());
        let now = now_ms();
        self.queue(Box::new(move |keeper| {
            keeper.follow(&records, state.as_ref(), now);
        }));
    }

    /// Records that a buffer was written under a name.
    pub fn saved(&self, id: BufferId, buffer: Buffer, name: String) {
        self.post(move |keeper| keeper.saved(id, &buffer, &name));
    }

    /// Stores a file that will be destroyed. Blocks.
    pub fn preserve(&self, path: &Path, reason: &'static str) {
        let path = path.to_owned();
        self.wait_for(WAIT_MAX, move |keeper| keeper.preserve(&path, reason));
    }

    /// Records a new file.
    pub fn created(&self, path: &Path, by: AttachmentId) {
        let path = path.to_owned();
        self.post(move |keeper| keeper.created(&path, by));
    }

    /// Records that some files or directories were deleted or rewritten.
    pub fn changed(&self, paths: Vec<PathBuf>, by: AttachmentId) {
        let this = self.clone();
        self.post(move |keeper| {
            // After a failure, a later scan finds the change.
            let paths = Vec::from_iter(paths.iter().map(PathBuf::as_path));
            let files = keeper.known_files(&paths).unwrap_or_default();
            let author = keeper.recorder.author(by);
            this.scan(keeper, files, author, Box::new(|_| {}));
        });
    }

    /// Returns the projects in which operations have not ended. Blocks.
    pub fn roots_with_operations(&self) -> Vec<PathBuf> {
        let (done, roots) = mpsc::channel();
        self.post(move |keeper| {
            if keeper.store.exists() {
                drop(done.send(keeper.store.read(operations::open_roots)));
            }
        });
        roots.recv().ok().and_then(Result::ok).unwrap_or_default()
    }

    /// Records that a file or directory was renamed. Blocks, because the journal does not know.
    pub fn moved(&self, from: &Path, to: &Path) {
        let update = Update::Move(from.to_owned(), to.to_owned());
        self.wait_for(WAIT_MAX, move |keeper| keeper.update(update));
    }

    /// Lets the next snapshot end the operations that a stopped tool has left running.
    pub fn abandon(&self, tool: AttachmentId) {
        self.post(move |keeper| keeper.store.abandon(tool));
    }

    /// Serves a request that the session has admitted. Returns false if the thread has stopped.
    pub fn request(
        &self,
        from: AttachmentId,
        request: VersionRequest,
        answer: impl FnOnce(Result<Answer>) + Send + 'static,
    ) -> bool {
        let this = self.clone();
        self.post(
            move |keeper| match requests::files_to_scan(keeper, &request) {
                Ok(files) => {
                    let serve: Job = Box::new(move |it| answer(requests::serve(it, from, request)));
                    this.scan(keeper, files, Author::Disk, serve);
                }
                Err(error) => answer(Err(error)),
            },
        )
    }

    /// Compares files with the disk in slices, because after a snapshot they are a whole project.
    fn scan(&self, keeper: &mut Keeper, mut files: Vec<FileRow>, author: Author, then: Job) {
        let slice = files.split_off(files.len().saturating_sub(SCAN_COUNT));
        // A store that cannot be read fails the request too.
        keeper.scan_files(&slice, &author).ok();
        if files.is_empty() {
            return then(keeper);
        }
        let this = self.clone();
        self.post(move |keeper| this.scan(keeper, files, author, then));
    }

    /// Blocks until the versions in all entries so far are stored.
    pub fn sync(&self) {
        self.wait_for(WAIT_MAX, |_| {});
    }

    /// Stores the latest edits, and ends the thread. Blocks.
    pub fn stop(&self, is_deleted: bool) {
        // A thread that outlived a deleted session would create its store again.
        let limit = if is_deleted { Duration::MAX } else { WAIT_MAX };
        self.wait_for(limit, Keeper::stop);
    }

    pub(super) fn wait_for(&self, limit: Duration, job: impl FnOnce(&mut Keeper) + Send + 'static) {
        let (done, finished) = mpsc::channel::<()>();
        self.post(move |keeper| {
            job(keeper);
            keeper.store.commit().ok();
            drop(done);
        });
        if finished.recv_timeout(limit) == Err(RecvTimeoutError::Timeout) {
            tracing::warn!("continuing without waiting for the file history");
        }
    }

    pub(super) fn post(&self, job: impl FnOnce(&mut Keeper) + Send + 'static) -> bool {
        let thread = self.queue(Box::new(job));
        thread.map(Thread::unpark).is_some()
    }

    fn queue(&self, job: Job) -> Option<&Thread> {
        let (sender, thread) = self.0.as_ref()?;
        sender.send(job).is_ok().then_some(thread)
    }
}

fn run(mut keeper: Keeper, jobs: &Receiver<Job>) {
    loop {
        let first = match jobs.recv_timeout(keeper.idle_time()) {
            Ok(job) => Some(job),
            Err(RecvTimeoutError::Timeout) => None,
            Err(RecvTimeoutError::Disconnected) => return,
        };
        // A wait inside a channel consumes wakeups, so the queue is emptied before parking.
        for job in first.into_iter().chain(jobs.try_iter()) {
            job(&mut keeper);
            if keeper.is_stopped {
                return;
            }
        }
        keeper.tick(now_ms());
        apex_sys::allocator::free_empty_pages();
        apex_sys::allocator::release_soon();
        thread::park_timeout(GATHER);
    }
}
