//! Drives the model's heartbeat with a timer.

use std::io;
use std::time::Duration;

use apex_replica::ids::Millis;
use apex_ui_model::heartbeat::{self, INTERVAL_MS};
use tokio::time::{Instant, sleep_until};

const INTERVAL: Duration = Duration::from_millis(INTERVAL_MS);

#[derive(Debug)]
pub(super) struct Heartbeat {
    started: Instant,
    due: Instant,
    silence: heartbeat::Heartbeat,
}

impl Heartbeat {
    /// Starts counting from now. Call it again for each sign of life.
    pub(super) fn start() -> Self {
        let started = Instant::now();
        Self {
            started,
            due: started + INTERVAL,
            silence: heartbeat::Heartbeat::default(),
        }
    }

    /// Waits until a ping is due, or fails if too many were not answered. It can be cancelled.
    pub(super) async fn beat(&mut self) -> io::Result<()> {
        sleep_until(self.due).await;
        self.due = Instant::now() + INTERVAL;
        let now = Millis::new(self.started.elapsed().as_secs() * 1000);
        let counted = self.silence.beat(now);
        counted.map_err(|message| io::Error::new(io::ErrorKind::TimedOut, message))
    }
}
