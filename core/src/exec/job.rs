//! Computations that the driver runs on another thread.

use alloc::boxed::Box;
use core::any::Any;
use core::fmt;

pub(super) type Value = Box<dyn Any + Send>;

/// A computation on copies of buffers. It returns early if its command is cancelled.
pub struct Job {
    pub(super) id: u64,
    pub(super) work: Box<dyn FnOnce() -> Value + Send>,
}

/// The result of a [`Job`], to pass back to the engine that issued it.
#[derive(Debug)]
pub struct JobResult {
    pub(super) id: u64,
    pub(super) value: Value,
}

impl Job {
    /// Runs the computation, which may take arbitrarily long.
    #[must_use]
    pub fn run(self) -> JobResult {
        JobResult {
            id: self.id,
            value: (self.work)(),
        }
    }
}

impl fmt::Debug for Job {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Job({})", self.id)
    }
}
