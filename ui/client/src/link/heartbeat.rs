//! Notices a remote link that has died without closing.
//!
//! Any byte from the daemon is a sign of life, so a long download is not silence. Silence is
//! counted in beats, which leaves out the time in which this process was suspended.

use std::io;
use std::time::Duration;

use apex_core::timeouts::Deadline;
use tokio::time::{Instant, sleep_until};

const INTERVAL: Duration = Duration::from_secs(2);
const SILENT_COUNT_MAX: u64 = 6;

#[derive(Debug)]
pub(super) struct Heartbeat {
    due: Instant,
    silent_count: u64,
}

impl Heartbeat {
    /// Starts counting from now. Call it again for each sign of life.
    pub(super) fn start() -> Self {
        Self {
            due: Instant::now() + INTERVAL,
            silent_count: 0,
        }
    }

    /// Waits until a ping is due, or fails if too many were not answered. It can be cancelled.
    pub(super) async fn beat(&mut self) -> io::Result<()> {
        sleep_until(self.due).await;
        self.due = Instant::now() + INTERVAL;
        self.silent_count += 1;
        if self.silent_count < Deadline::Answer.scale(SILENT_COUNT_MAX) {
            return Ok(());
        }
        let seconds = self.silent_count * INTERVAL.as_secs();
        let message = format!("no answer for {seconds} s");
        Err(io::Error::new(io::ErrorKind::TimedOut, message))
    }
}
