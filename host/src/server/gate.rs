//! Who is let in: as many connections and sessions as the process may have files open for.

use std::io;

use apex_core::ids::Millis;
use apex_core::protocol::v2::{ErrorCode, ErrorMessage};
use rustix::process::{Resource, getrlimit};

use crate::clock::Clock;
use crate::config::{CONNECTION_COUNT_MAX, SESSION_COUNT_MAX};

/// How soon the next connection is taken after the system had no room for one, in milliseconds.
const CLOSED_MS: u64 = 100;
/// How often it is told at most that somebody was not let in, in milliseconds.
const TOLD_MS: u64 = 60_000;

/// The gate.
#[derive(Debug)]
pub struct Gate {
    clock: Clock,
    connection_count_max: usize,
    session_count_max: usize,
    opens_at: Millis,
    told_at: Option<Millis>,
}

impl Gate {
    /// Returns one that is open. Half of the files that the process may open are for connections.
    /// An eighth of them is for the journals of sessions, which have one each; what is left has
    /// whoever reads, writes or runs something.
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
            told_at: None,
        }
    }

    /// Checks that there may be another connection beside so many.
    ///
    /// # Errors
    /// There may not: what its peer is told.
    pub fn check_connection(&mut self, count: usize) -> Result<(), ErrorMessage> {
        if count < self.connection_count_max {
            return Ok(());
        }
        let words = format!(
            "{count} connections are open, which is apexd's limit; close some clients or raise \
             its open file limit (ulimit -n)"
        );
        self.tell(&words);
        Err(ErrorMessage::new(ErrorCode::Limit, words))
    }

    /// Checks that there may be another session beside so many.
    ///
    /// # Errors
    /// There may not: what is told to whoever wants it.
    pub fn check_session(&self, count: usize) -> Result<(), ErrorMessage> {
        if count < self.session_count_max {
            return Ok(());
        }
        let words = format!(
            "{count} sessions exist, which is apexd's limit; delete some with `apex kill` or \
             raise its open file limit (ulimit -n)"
        );
        Err(ErrorMessage::new(ErrorCode::Limit, words))
    }

    /// Closes it for a moment: the system had no room for a connection, and who comes waits there.
    pub fn close(&mut self, error: &io::Error) {
        self.opens_at = self.clock.now().after(CLOSED_MS);
        self.tell(&format!("cannot accept new connections for now: {error}"));
    }

    /// Waits until it is open.
    pub async fn open(&self) {
        tokio::time::sleep_until(self.clock.instant_of(self.opens_at)).await;
    }

    fn tell(&mut self, words: &str) {
        let now = self.clock.now();
        if self.told_at.is_none_or(|at| at.after(TOLD_MS) <= now) {
            self.told_at = Some(now);
            tracing::warn!("{words}");
        }
    }
}
