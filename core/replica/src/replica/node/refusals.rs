//! The refusal that a node's error becomes.

use alloc::string::{String, ToString};

use super::NodeError;
use crate::model::proposal::Refusal;

/// Converts a node's error into the refusal for the proposal's author.
pub(in crate::replica) fn refused(error: NodeError) -> Refusal {
    match error {
        NodeError::Missing(what) => Refusal::NotFound(what.into()),
        NodeError::Denied(denial) => denial.into(),
        NodeError::Log(crate::log::LogError::NotLeader { .. }) => {
            Refusal::Retry(String::from("the leader is changing"))
        }
        NodeError::Apply(_, crate::model::state::ApplyError::Op(error)) => {
            Refusal::OutOfRange(error.to_string())
        }
        other => Refusal::Refused(other.to_string()),
    }
}
