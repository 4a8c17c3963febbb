//! Distinctions between errors that protocol 2 has no code for.
//!
//! Released clients cannot decode a new [`ErrorCode`]. Parts of these messages therefore belong to
//! the protocol, and only this module knows them.

use alloc::format;

use super::{ErrorCode, ErrorMessage};

/// Tells a deliberate stop from a temporary refusal, which has the same code.
const PREFIX: &str = "the daemon stopped;";
/// The other ways in which released daemons announce a stop.
const RELEASED_PREFIXES: [&str; 3] = [
    "the daemon ended;",
    "the daemon is ending;",
    "the daemon is shutting down;",
];

impl ErrorMessage {
    /// Adds how to overwrite a file that changed on disk, unless the daemon has already said so.
    pub(crate) fn advise_overwrite(&mut self) {
        if !self.message.contains("Put!") {
            self.message.push_str("; Put! in its window overwrites it");
        }
    }

    /// Returns the error with which a daemon that was asked to stop ends requests and connections.
    #[must_use]
    pub fn daemon_stop(advice: &str) -> Self {
        Self::new(ErrorCode::Retry, format!("{PREFIX} {advice}"))
    }

    /// Returns whether the daemon was stopped on purpose, so that a client must not restart it.
    #[must_use]
    pub fn is_daemon_stop(&self) -> bool {
        let mut prefixes = [PREFIX].into_iter().chain(RELEASED_PREFIXES);
        self.code == ErrorCode::Retry && prefixes.any(|prefix| self.message.starts_with(prefix))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_stop_of_this_or_a_released_daemon_is_deliberate() {
        assert!(ErrorMessage::daemon_stop("run apex").is_daemon_stop());
        for (message, is_stop) in [
            ("the daemon ended; /s has the sessions", true),
            ("the daemon stopped; the next one restores", true),
            ("the daemon is waiting for the disk; try again", false),
            ("timed out waiting for the handshake", false),
            ("cannot write /s: no space left on device", false),
        ] {
            let error = ErrorMessage::new(ErrorCode::Retry, message);
            assert_eq!(error.is_daemon_stop(), is_stop, "{message}");
        }
    }
}
