//! Text from a file's body that may need the user's consent before it runs.

use alloc::string::String;

use apex_replica::ids::ViewId;

use super::invocation::Invocation;

/// A command from a file's body.
#[derive(Debug)]
pub(super) struct Candidate {
    pub(super) view: ViewId,
    /// The command line, with the argument of a chord.
    pub(super) line: String,
    /// Whether it is merely the word at the cursor, and was not selected.
    pub(super) is_word: bool,
    /// Starts it again.
    pub(super) invocation: Invocation,
}

impl Candidate {
    /// Returns whether this is the command that was asked about, started again.
    pub(super) fn repeats(&self, asked: &Self) -> bool {
        (self.view, &self.line, &self.invocation) == (asked.view, &asked.line, &asked.invocation)
    }
}

/// The command that the user was last asked about.
#[derive(Debug)]
pub(super) struct AwaitedConsent {
    pub(super) candidate: Candidate,
    pub(super) is_approved: bool,
}
