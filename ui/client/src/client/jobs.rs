//! Runs the command engine's jobs off the input loop.

use apex_commands::exec::{Job, JobResult};
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};

/// The same as the main thread's, since Edit commands nest.
const STACK_LEN: usize = 8 << 20;

pub(super) struct Jobs {
    sender: UnboundedSender<JobResult>,
    results: UnboundedReceiver<JobResult>,
}

impl Jobs {
    pub(super) fn new() -> Self {
        let (sender, results) = unbounded_channel();
        Self { sender, results }
    }

    /// Starts a job on a detached thread, so that exiting never waits for it.
    pub(super) fn start(&self, job: Job) -> std::io::Result<()> {
        let sender = self.sender.clone();
        let thread = std::thread::Builder::new()
            .name("job".into())
            .stack_size(STACK_LEN);
        thread.spawn(move || drop(sender.send(job.run()))).map(drop)
    }

    pub(super) async fn finished(&mut self) -> Option<JobResult> {
        self.results.recv().await
    }
}
