//! Computations that the driver runs on another thread.

use alloc::boxed::Box;
use core::any::Any;
use core::fmt;

use crate::sam::monitor::Monitor;

pub(super) type Value = Box<dyn Any + Send>;

/// A computation on copies of buffers. It returns early if its command is cancelled.
pub struct Job {
    pub(super) id: u64,
    pub(super) monitor: Monitor,
    pub(super) work: Box<dyn FnOnce(&Monitor) -> Value + Send>,
}

/// The result of a [`Job`], to pass back to the engine that issued it.
#[derive(Debug)]
pub struct JobResult {
    pub(super) id: u64,
    /// `None` if the job was cancelled.
    pub(super) value: Option<Value>,
}

impl Job {
    /// Runs the computation, which may take arbitrarily long.
    #[must_use]
    pub fn run(self) -> JobResult {
        let value = (self.work)(&self.monitor);
        JobResult {
            id: self.id,
            value: (!self.monitor.is_cancelled()).then_some(value),
        }
    }

    /// Runs the computation on the engine's own thread, where the engine cannot cancel it. `poll`
    /// is called often with the progress in percent, and returns whether to cancel the command.
    #[must_use]
    pub fn run_polling(mut self, poll: fn(u64) -> bool) -> JobResult {
        self.monitor = self.monitor.polling(poll);
        self.run()
    }
}

impl fmt::Debug for Job {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Job({})", self.id)
    }
}
