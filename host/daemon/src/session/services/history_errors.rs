//! Converts the history's errors for the wire.

use apex_history::error::HistoryError;
use apex_replica::protocol::{ErrorCode, ErrorMessage};

pub(super) fn to_wire(error: HistoryError) -> ErrorMessage {
    let message = error.to_string();
    let code = match error {
        HistoryError::SwitchedOff => ErrorCode::BadOp,
        HistoryError::Conflict(_)
        | HistoryError::Conflicts(_)
        | HistoryError::Obstacle(_)
        | HistoryError::Mismatch(_) => ErrorCode::ChangedOnDisk,
        HistoryError::Invalid(_) => ErrorCode::Limit,
        HistoryError::NotFound(_) => ErrorCode::NotFound,
        HistoryError::Denied(_) | HistoryError::Untrusted => ErrorCode::Denied,
        HistoryError::Stopped
        | HistoryError::ChangedAgain
        | HistoryError::TooLarge(_)
        | HistoryError::Failed(_) => ErrorCode::System,
        HistoryError::Unrecorded(cause) | HistoryError::NotUndone(cause) => to_wire(*cause).code,
        HistoryError::Session(cause) => cause.code,
    };
    ErrorMessage::new(code, message)
}
