//! The question whether text from a file's body may run.

use alloc::string::String;
use alloc::vec::Vec;

use super::invocation::Invocation;
use crate::ids::{BufferId, Version, ViewId};

/// A command from a file's body.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Candidate {
    pub(super) view: ViewId,
    /// The command line, with the argument of a chord.
    pub(super) line: String,
    /// Starts it again.
    pub(super) invocation: Invocation,
}

/// The latest question.
#[derive(Debug)]
pub(super) struct Question {
    pub(super) candidate: Candidate,
    /// The unsaved text at stake. A yes does not cover what another UI has typed since.
    pub(super) unsaved: Vec<(BufferId, Version)>,
    pub(super) is_approved: bool,
}
