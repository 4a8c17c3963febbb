//! Admission control: limits connections and sessions to what the open file limit allows.

use std::io;

use apex_replica::ids::Millis;
use apex_replica::protocol::{ErrorCode, ErrorMessage};
use rustix::process::{Resource, getrlimit};

use crate::clock::Clock;
use crate::config::{CONNECTION_COUNT_MAX, SESSION_COUNT_MAX};

/// The pause after `accept` fails, in milliseconds.
const CLOSED_MS: u64 = 100;
/// The shortest time between two warnings in the log, in milliseconds.
const WARNING_INTERVAL_MS: u64 = 60_000;

/// Decides whether to admit a connection or a session.
#[derive(Debug)]
pub struct Gate {
    clock: Clock,
    connection_count_max: usize,
    session_count_max: usize,
    opens_at: Millis,
    warned_at: Option<Millis>,
}

impl Gate {
    /// Returns an open gate. Connections get half of the open file limit, and journals, with one
    /// file per session, an eighth. The rest is for files and commands.
    #[must_use]
    pub fn new(clock: Clock) -> Self {
        let file_count = getrlimit(Resource::Nofile).current;
        let file_count = file_count.and_then(|count| usize::try_from(count).ok());
        let file_count = file_count.unwrap_or(usize::MAX);
        Self {
            clock,
            connection_count_max: CONNECTION_COUNT_MAX.min(file_count / 2),
            session_count_max: SESSION_COUNT_MAX.min(file_count / 8),
            opens_at: Millis::default(),
            warned_at: None,
        }
    }

    /// Checks that there is room for a connection in addition to `count`.
    ///
    /// # Errors
    /// The limit is reached.
    pub(crate) fn check_connection(&mut self, count: usize) -> Result<(), ErrorMessage> {
        if count < self.connection_count_max {
            return Ok(());
        }
        let message = format!(
            "{count} connections are open, which is apexd's limit; close some clients or raise \
             its open file limit (ulimit -n)"
        );
        self.warn(&message);
        Err(ErrorMessage::new(ErrorCode::Limit, message))
    }

    /// Checks that there is room for a session in addition to `count`.
    ///
    /// # Errors
    /// The limit is reached.
    pub fn check_session(&self, count: usize) -> Result<(), ErrorMessage> {
        if count < self.session_count_max {
            return Ok(());
        }
        let message = format!(
            "{count} sessions exist, which is apexd's limit; delete some with `apex kill` or \
             raise its open file limit (ulimit -n)"
        );
        Err(ErrorMessage::new(ErrorCode::Limit, message))
    }

    /// Pauses after `accept` has failed. New clients wait in the socket's backlog.
    pub fn close(&mut self, error: &io::Error) {
        self.opens_at = self.clock.now().after(CLOSED_MS);
        self.warn(&format!("cannot accept new connections for now: {error}"));
    }

    /// Waits until the pause is over.
    pub async fn open(&self) {
        tokio::time::sleep_until(self.clock.instant_of(self.opens_at)).await;
    }

    fn warn(&mut self, message: &str) {
        let now = self.clock.now();
        if self
            .warned_at
            .is_none_or(|at| at.after(WARNING_INTERVAL_MS) <= now)
        {
            self.warned_at = Some(now);
            tracing::warn!("{message}");
        }
    }
}
