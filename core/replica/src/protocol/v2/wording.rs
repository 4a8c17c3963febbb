//! Distinctions that protocol 2 carries only as text.
//!
//! Released clients cannot decode a new [`ErrorCode`], and notices and permission requests have no
//! field for their kind. Parts of these texts therefore belong to the protocol and to the journal,
//! and only this module matches them.

pub mod advice;
pub mod programs;
pub mod unquoted;

use alloc::format;
use alloc::string::String;

use super::{ErrorCode, ErrorMessage, ToolInfo, ToolLoad};

/// Follows the description of a permission that a tool can do without.
pub const OPTIONAL_MARK: &str = " (optional)";

/// Precedes the roles in a tool's note.
const ROLES_MARK: &str = "\troles: ";

/// Starts a warning among the lines of the daemon's status.
const WARNING_MARK: &str = "warning ";

/// The message for a request that is made while the daemon is unreachable. A tool may
/// pass it on within its own.
pub const OFFLINE: &str = "offline: this needs apexd; try again after reconnecting";

/// Tells a deliberate stop from a temporary refusal, which has the same code.
const PREFIX: &str = "the daemon stopped;";
/// The other ways in which released daemons announce a stop.
const RELEASED_PREFIXES: [&str; 3] = [
    "the daemon ended;",
    "the daemon is ending;",
    "the daemon is shutting down;",
];

/// Returns the line of the daemon's status for a warning.
#[must_use]
pub fn status_line(warning: &str) -> String {
    format!("{WARNING_MARK}{warning}")
}

/// Returns the warning in a line of the daemon's status, if it has one.
#[must_use]
pub fn warning_in(line: &str) -> Option<&str> {
    line.strip_prefix(WARNING_MARK)
}

/// Rewords [`OFFLINE`] in a message, so that it stays true after reconnecting.
#[must_use]
pub fn outlasting_outage(message: &str) -> String {
    message.replace(OFFLINE, "not done, because apexd was disconnected")
}

/// Returns whether a message sends the user to the window with recovered text.
#[must_use]
pub fn mentions_recovered(message: &str) -> bool {
    message.contains("+Recovered")
}

/// Guesses whether new text in an error window reports a failed load or save of a file, rather
/// than a command's output. A daemon without extensions reports that in no other way.
#[must_use]
pub fn is_file_error(text: &str, name: &str) -> bool {
    text.contains(name) || text.contains("not written")
}

/// Returns whether a line of a tool's request is for a permission that it can do without.
#[must_use]
pub fn is_optional_permission(line: &str) -> bool {
    line.contains(OPTIONAL_MARK)
}

/// Whether a tool can run commands, and if not, why.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Availability {
    /// It runs, or is about to.
    Running,
    /// It starts when it has been compiled.
    Compiling,
    /// The user has not answered its request for permissions.
    NotGranted,
    /// The user has denied that request.
    Denied,
    /// It has crashed too often, and stays stopped until it is reloaded.
    Crashed,
    /// Its file cannot be loaded.
    Invalid,
}

impl Availability {
    fn of(state: &str) -> Self {
        match state {
            "compiling" => Self::Compiling,
            "waiting" => Self::NotGranted,
            "denied" => Self::Denied,
            "failed" | "held" | "stopped" => Self::Crashed,
            "invalid" => Self::Invalid,
            _ => Self::Running,
        }
    }
}

impl ToolInfo {
    /// Starts the note of a running tool that has no instance in any session.
    pub const ASLEEP_NOTE: &str = "asleep until it is needed";

    /// Returns whether it has that note.
    #[must_use]
    pub fn is_asleep(&self) -> bool {
        self.note.starts_with(Self::ASLEEP_NOTE)
    }

    /// Adds the roles that the tool has to its note.
    pub fn note_roles(&mut self, roles: &[String]) {
        if !roles.is_empty() {
            self.note = format!("{}{ROLES_MARK}{}", self.note, roles.join("; "));
        }
    }

    /// Returns the note without the roles, and the roles.
    pub fn split_note(&self) -> (&str, impl Iterator<Item = &str>) {
        let (note, roles) = self
            .note
            .rsplit_once(ROLES_MARK)
            .unwrap_or((&self.note, ""));
        (note, roles.split_terminator("; "))
    }

    /// Returns the meaning of the `state` field.
    #[must_use]
    pub fn availability(&self) -> Availability {
        Availability::of(&self.state)
    }
}

impl ToolLoad {
    /// Returns the meaning of the `state` field.
    #[must_use]
    pub fn availability(&self) -> Availability {
        Availability::of(&self.state)
    }

    /// Returns whether the tool has started in a session, waits for a file in its language, or is
    /// a filter.
    #[must_use]
    pub fn is_ready(&self) -> bool {
        matches!(self.state.as_str(), "filter" | "idle")
            || self.state == "running" && self.calls > 0
    }

    /// Returns whether the tool will offer its commands soon.
    #[must_use]
    pub fn is_starting(&self) -> bool {
        matches!(self.state.as_str(), "compiling" | "starting")
    }
}

impl ErrorMessage {
    /// Adds how to overwrite a file that changed on disk, unless the daemon has already
    /// said so.
    pub fn advise_overwrite(&mut self) {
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
