//! The ways in which an action, a command or a step of a macro can fail.

use apex_editing::PlanError;
use apex_replica::ids::BufferId;
use apex_replica::replica::node::NodeError;

use super::target::Target;
use crate::progress::Cancelled;

pub(crate) type Result<T = (), E = Failure> = std::result::Result<T, E>;

#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum Failure {
    /// The screen shows the reason, as when a motion meets the end of the text.
    #[error("the command failed")]
    Evident,
    /// There was nothing to act on.
    #[error("{0}")]
    Miss(String),
    /// A jump had no place to go to.
    #[error("{0}")]
    Nowhere(String),
    #[error("{0}")]
    Error(String),
    /// The lead has been requested. A key is pressed again when it has arrived.
    #[error("another UI was using the layout; try again")]
    NeedsLead,
    /// The user is asked whether to edit it.
    #[error("this is a binary file; it was not changed")]
    Binary(BufferId),
    /// Later keys are meant for a place that was not reached, for this reason.
    #[error("{1}")]
    Unreached(Target, String),
}

pub(crate) fn fail<T>(error: impl std::fmt::Display) -> Result<T> {
    Err(Failure::Error(error.to_string()))
}

pub(crate) fn miss<T>(text: impl Into<String>) -> Result<T> {
    Err(Failure::Miss(text.into()))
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

impl From<Cancelled> for Failure {
    fn from(cancelled: Cancelled) -> Self {
        Self::Miss(cancelled.into())
    }
}

impl From<PlanError> for Failure {
    fn from(error: PlanError) -> Self {
        Self::Error(error.to_string())
    }
}

impl From<NodeError> for Failure {
    fn from(error: NodeError) -> Self {
        Self::Error(error.to_string())
    }
}
