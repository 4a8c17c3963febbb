//! The errors of patterns.

use alloc::string::String;

/// Why a pattern is no regular expression.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RegexpError {
    /// A `(` without its `)`.
    #[error("unmatched (; write \\( to match it literally")]
    UnmatchedOpen,
    /// A `)` without its `(`.
    #[error("unmatched ); write \\) to match it literally")]
    UnmatchedClose,
    /// A class without its `]`, or with a `-` at its edge.
    #[error("unclosed [ or invalid range; write \\[ or \\- to match them literally")]
    BadClass,
    /// An operator without what it is applied to.
    #[error("nothing for {0} to apply to: write \\{0} for the character")]
    NoOperand(char),
    /// A part that is malformed or not supported.
    #[error("{text}: {cause}")]
    Rejected {
        /// The part.
        text: String,
        /// What is wrong with it.
        cause: String,
    },
    /// The compiled pattern exceeds the engine's limit.
    #[error("the pattern is too large; use smaller repetition counts")]
    TooLarge,
}
