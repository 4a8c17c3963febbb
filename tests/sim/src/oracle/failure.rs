//! A violation that an oracle has found.

use std::fmt;

/// What an oracle found.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Failure {
    /// Which oracle, with the invariant that it watches.
    pub oracle: &'static str,
    /// What it saw.
    pub words: String,
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.oracle, self.words)
    }
}

/// Fails if a claim does not hold.
pub(crate) fn hold(
    claim: bool,
    oracle: &'static str,
    words: impl FnOnce() -> String,
) -> Result<(), Failure> {
    if claim {
        return Ok(());
    }
    let words = words();
    Err(Failure { oracle, words })
}
