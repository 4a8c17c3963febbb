//! Error kinds and logging.

use crate::{Error, desk};

/// The result of a call to apex or to a tool.
pub type Result<T = (), E = Error> = std::result::Result<T, E>;

/// The meaning of [`Error::code`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ErrorKind {
    /// The manifest lacks the permission, or the user denied it.
    NotGranted = 1,
    /// The user has not answered the request for a permission or for trust.
    PendingGrant,
    /// The object does not exist.
    NotFound,
    /// A position or argument is invalid.
    OutOfRange,
    /// The buffer version is too old.
    Stale,
    /// A size or rate limit was exceeded.
    Limit,
    /// This version of apex does not support the request, or a command does not apply to the file.
    Unsupported,
    /// Another client changed the same text.
    Conflict,
    /// The proposal affects buffers with different leaders.
    SplitLeadership,
    /// The leader refused.
    Refused,
    /// Any other failure.
    Failed,
    /// The leader is temporarily unavailable.
    Retry,
}

impl Error {
    /// Creates an error.
    pub fn new(kind: ErrorKind, message: impl Into<String>) -> Self {
        Self {
            code: kind as u32,
            message: message.into(),
            retry: kind == ErrorKind::Retry,
        }
    }

    /// Creates an error of the kind [`ErrorKind::Failed`].
    pub fn failed(message: impl Into<String>) -> Self {
        Self::new(ErrorKind::Failed, message)
    }

    /// Returns the kind of error.
    pub fn kind(&self) -> ErrorKind {
        match self.code {
            1 => ErrorKind::NotGranted,
            2 => ErrorKind::PendingGrant,
            3 => ErrorKind::NotFound,
            4 => ErrorKind::OutOfRange,
            5 => ErrorKind::Stale,
            6 => ErrorKind::Limit,
            7 => ErrorKind::Unsupported,
            8 => ErrorKind::Conflict,
            9 => ErrorKind::SplitLeadership,
            10 => ErrorKind::Refused,
            12 => ErrorKind::Retry,
            _ => ErrorKind::Failed,
        }
    }

    /// Returns whether a permission or the project's trust is refused, or not yet given.
    pub fn is_not_allowed(&self) -> bool {
        matches!(self.kind(), ErrorKind::NotGranted | ErrorKind::PendingGrant)
    }

    /// Returns whether a proposal failed only because the text or its leader changed meanwhile.
    pub fn is_outdated(&self) -> bool {
        matches!(
            self.kind(),
            ErrorKind::Stale | ErrorKind::Conflict | ErrorKind::Retry
        )
    }
}

/// The importance of a log line or notice.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Level {
    Trace,
    Debug,
    Info,
    Warning,
    Error,
}

/// Writes a line to the log that `apex tool log NAME` prints.
pub fn log(level: Level, text: &str) {
    desk::log(level as u32, text);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn codes_round_trip_and_unknown_ones_are_failures() {
        let kind = |code| {
            Error {
                code,
                ..Error::failed("")
            }
            .kind()
        };
        for code in 1..=12 {
            assert_eq!(kind(code) as u32, code);
        }
        assert_eq!(kind(13), ErrorKind::Failed);
    }
}
