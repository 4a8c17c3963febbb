//! Compiles components in the background: granted ones first, and among them the smallest.

use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};

use apex_daemon::lock::lock;
use tokio::runtime::Handle;
use tokio::sync::mpsc;

use crate::permissions::grants::Grants;
use crate::runtime::code::{Code, Source};
use crate::runtime::loader::{LoadError, Loader};
use crate::runtime::starting::Start;

pub(super) struct Job {
    pub(super) source: Source,
    pub(super) generation: u64,
    /// The size of its file.
    pub(super) len: u64,
    pub(super) start: Start,
}

pub(super) struct Compiled {
    pub(super) path: PathBuf,
    pub(super) generation: u64,
    pub(super) result: Result<Code, String>,
}

pub(super) struct Compiler {
    pub(super) loader: Result<Arc<Loader>, LoadError>,
    pub(super) queue: Queue,
    pub(super) workers: Handle,
    pub(super) results: mpsc::UnboundedSender<Compiled>,
}

impl Compiler {
    /// Returns the code of a tool that needs no job.
    pub(super) fn deferred(&self, source: &Source) -> Option<Code> {
        let loader = self.loader.as_ref().ok()?;
        let code = || Code::Deferred(source.clone(), Arc::clone(loader), Arc::default());
        loader.is_checked(&source.path, &source.package).then(code)
    }

    /// Queues a job. Fails if this machine cannot run WebAssembly.
    pub(super) fn submit(&self, job: Job) -> Result<(), String> {
        let loader = Arc::clone(self.loader.as_ref().map_err(ToString::to_string)?);
        lock(&self.queue.jobs).push(job);
        let (queue, results) = (self.queue.clone(), self.results.clone());
        self.workers.spawn(async move {
            // The semaphore is never closed.
            let permit = loader.permits().acquire_owned().await;
            let job = queue.pop().expect("each task has queued a job");
            let path = job.source.path.clone();
            let result = job.source.load(loader).await.map(Code::Loaded);
            drop((permit, job.start));
            // The supervisor may have stopped.
            drop(results.send(Compiled {
                path,
                generation: job.generation,
                result,
            }));
        });
        Ok(())
    }
}

#[derive(Clone)]
pub(super) struct Queue {
    jobs: Arc<Mutex<Vec<Job>>>,
    grants_path: PathBuf,
}

impl Queue {
    pub(super) fn new(grants_path: &Path) -> Self {
        Self {
            jobs: Arc::default(),
            grants_path: grants_path.into(),
        }
    }

    /// Removes the most urgent job. A grant counts even if it was made after the job was queued.
    pub(super) fn pop(&self) -> Option<Job> {
        let path = &self.grants_path;
        let grants = Grants::read(path).unwrap_or_else(|_| Grants::none(path));
        let mut jobs = lock(&self.jobs);
        let (index, _) = jobs.iter().enumerate().min_by_key(|(_, job)| {
            let status = grants.status(&job.source.path, &*job.source.package);
            (!status.is_granted(), job.len)
        })?;
        Some(jobs.remove(index))
    }
}
