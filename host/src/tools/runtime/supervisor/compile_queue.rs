//! Orders the components that wait for the compiler: granted ones first, then by size.

use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};

use crate::lock::lock;
use crate::tools::permissions::grants::Grants;
use crate::tools::runtime::slot::Offer;
use crate::tools::runtime::starting::Start;

pub(super) struct Job {
    pub(super) path: PathBuf,
    pub(super) generation: u64,
    pub(super) bytes: Arc<[u8]>,
    pub(super) offer: Offer,
    pub(super) start: Start,
}

#[derive(Clone, Default)]
pub(super) struct CompileQueue(Arc<Mutex<Vec<Job>>>);

impl CompileQueue {
    pub(super) fn push(&self, job: Job) {
        lock(&self.0).push(job);
    }

    /// Removes the most urgent job. A grant counts even if it was made after the job was queued.
    pub(super) fn pop(&self, grants_path: &Path) -> Option<Job> {
        let grants = Grants::read(grants_path).unwrap_or_else(|_| Grants::none(grants_path));
        let mut jobs = lock(&self.0);
        let (index, _) = jobs.iter().enumerate().min_by_key(|(_, job)| {
            let status = grants.standing(&job.path, &job.offer.manifest, &job.offer.sha256);
            (!status.is_granted(), job.bytes.len())
        })?;
        Some(jobs.remove(index))
    }
}
