//! Runs two jobs at once.

use std::{panic, thread};

/// Runs both jobs to their end, and returns their results or the first one's error.
pub(crate) fn both<A, B: Send, E: Send>(
    first: impl FnOnce() -> Result<A, E>,
    second: impl FnOnce() -> Result<B, E> + Send,
) -> Result<(A, B), E> {
    thread::scope(|scope| {
        let second = scope.spawn(second);
        let first = first();
        let second = second.join().unwrap_or_else(|it| panic::resume_unwind(it));
        Ok((first?, second?))
    })
}
