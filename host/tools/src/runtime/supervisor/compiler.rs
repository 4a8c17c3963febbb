//! Compiles components in the background: granted ones first, then by urgency, then by size.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};

use apex_daemon::lock::lock;
use tokio::runtime::Handle;
use tokio::sync::{OwnedSemaphorePermit, mpsc, watch};

use super::urgency::Urgency;
use crate::permissions::grants::Grants;
use crate::runtime::code::{Code, Source};
use crate::runtime::loader::{LoadError, Loader};
use crate::runtime::starting::Start;

pub(super) struct Job {
    pub(super) name: Arc<str>,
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

    /// Keeps jobs in the queue until the result is dropped.
    pub(super) fn pause(&self) -> Option<OwnedSemaphorePermit> {
        let permits = self.loader.as_ref().ok()?.permits();
        let count = u32::try_from(permits.available_permits()).ok()?;
        permits.try_acquire_many_owned(count).ok()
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
    /// The names of the tools for which commands are waiting.
    awaited: watch::Receiver<BTreeSet<String>>,
}

impl Queue {
    pub(super) fn new(grants_path: &Path, awaited: watch::Receiver<BTreeSet<String>>) -> Self {
        Self {
            jobs: Arc::default(),
            grants_path: grants_path.into(),
            awaited,
        }
    }

    /// Removes the most urgent job. A grant or a command counts even if it came after the job.
    pub(super) fn pop(&self) -> Option<Job> {
        let path = &self.grants_path;
        let grants = Grants::read(path).unwrap_or_else(|_| Grants::none(path));
        let awaited = self.awaited.borrow().clone();

        let mut jobs = lock(&self.jobs);
        let (index, _) = jobs.iter().enumerate().min_by_key(|(_, job)| {
            let status = grants.status(&job.source.path, &*job.source.package);
            let urgency = if awaited.contains(&*job.name) {
                Urgency::Awaited
            } else {
                Urgency::of(&job.source.package.manifest)
            };
            (!status.is_granted(), urgency, job.len)
        })?;
        Some(jobs.remove(index))
    }
}
