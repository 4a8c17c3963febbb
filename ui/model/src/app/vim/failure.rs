//! The ways in which a command can fail. Each of them stops a macro.

use apex_core::editing::PlanError;

pub(crate) type Result<T = ()> = std::result::Result<T, Failure>;

#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Failure {
    /// The screen shows the reason, as when a motion meets the end of the text.
    Evident,
    /// There was nothing to act on.
    Miss(String),
    Error(String),
}

impl From<String> for Failure {
    fn from(message: String) -> Self {
        Self::Error(message)
    }
}

impl From<&str> for Failure {
    fn from(message: &str) -> Self {
        Self::Error(message.into())
    }
}

impl From<PlanError> for Failure {
    fn from(error: PlanError) -> Self {
        Self::Error(error.to_string())
    }
}
