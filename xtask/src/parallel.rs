//! Runs two jobs at once.

use std::{panic, thread};

use crate::ChoreError;

/// Runs both jobs to their end, and returns their results or the first one's error.
pub(crate) fn both<A, B: Send>(
    first: impl FnOnce() -> Result<A, ChoreError>,
    second: impl FnOnce() -> Result<B, ChoreError> + Send,
) -> Result<(A, B), ChoreError> {
    thread::scope(|scope| {
        let second = scope.spawn(second);
        let first = first();
        let second = second.join().unwrap_or_else(|it| panic::resume_unwind(it));
        Ok((first?, second?))
    })
}
