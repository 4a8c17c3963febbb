//! Typed answers to requests, carried in an [`Answer::Piece`].
//!
//! These functions take any type. apex's own crates use them only through the module `typed`.

use serde::Serialize;
use serde::de::DeserializeOwned;

use super::answer::{Answer, ErrorCode, ErrorMessage};
use crate::limits;

/// Encodes a value as an answer.
///
/// # Errors
/// It does not fit in a frame.
pub fn encode(value: &impl Serialize) -> Result<Answer, ErrorMessage> {
    match postcard::to_vec(value) {
        Ok(bytes) if bytes.len() <= limits::APPEND_LEN_MAX => Ok(Answer::Piece {
            bytes: bytes.into(),
            is_last: true,
        }),
        _ => Err(ErrorMessage::new(
            ErrorCode::BadOp,
            alloc::format!(
                "the result exceeds the limit of {} MiB",
                limits::APPEND_LEN_MAX >> 20
            ),
        )),
    }
}

/// Decodes the value in an answer.
///
/// # Errors
/// The answer holds something else.
pub fn decode<T: DeserializeOwned>(answer: &Answer) -> Result<T, ErrorMessage> {
    let value = match answer {
        Answer::Piece { bytes, .. } => postcard::from_bytes(bytes).ok(),
        _ => None,
    };
    value.ok_or_else(unexpected)
}

/// Returns the error for an answer that does not fit its request.
#[must_use]
pub fn unexpected() -> ErrorMessage {
    ErrorMessage::new(ErrorCode::Protocol, "apexd sent an unexpected answer")
}
