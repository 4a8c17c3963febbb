//! Command failures, and how prominently each is shown.

use alloc::format;
use alloc::string::{String, ToString};

use apex_replica::protocol::{ErrorCode, ErrorMessage, wording};
use apex_replica::replica::node::NodeError;
use apex_replica::replica::node::access::Denial;

/// The message for a request made while the daemon is unreachable.
pub const OFFLINE: &str = wording::OFFLINE;

pub(crate) type Result<T = (), E = Error> = core::result::Result<T, E>;

/// How a failure is shown in a UI. A script gets a non-zero exit code for all of them.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Severity {
    /// A plain status message.
    Hint,
    /// A highlighted status message.
    Alert,
    /// A highlighted status message that is also appended to the command's error window.
    Logged,
}

#[derive(Debug)]
pub(crate) struct Error {
    pub(crate) code: ErrorCode,
    pub(crate) message: String,
    pub(crate) severity: Severity,
    /// Whether the command has failed only because its text changed while it ran.
    pub(crate) is_conflict: bool,
}

impl Error {
    pub(crate) fn hint(message: impl Into<String>) -> Self {
        Self {
            severity: Severity::Hint,
            ..Self::alert(message)
        }
    }

    pub(crate) fn alert(message: impl Into<String>) -> Self {
        Self {
            code: ErrorCode::BadOp,
            message: message.into(),
            severity: Severity::Alert,
            is_conflict: false,
        }
    }

    pub(crate) fn logged(message: impl Into<String>) -> Self {
        Self {
            severity: Severity::Logged,
            ..Self::alert(message)
        }
    }

    pub(crate) fn read_only() -> Self {
        Self::alert("terminal output is read-only; you can `Snarf` it")
    }

    /// Names the command in a message for the error window, which many commands share.
    pub(crate) fn titled(mut self, title: &str) -> Self {
        if self.severity == Severity::Logged {
            self.message = format!("{title}: {}", self.message);
        }
        self
    }
}

impl From<NodeError> for Error {
    fn from(error: NodeError) -> Self {
        Self::alert(error.to_string())
    }
}

impl From<Denial> for Error {
    fn from(denial: Denial) -> Self {
        Self::alert(denial.to_string())
    }
}

impl From<ErrorMessage> for Error {
    fn from(error: ErrorMessage) -> Self {
        Self {
            code: error.code,
            ..Self::logged(error.message)
        }
    }
}
