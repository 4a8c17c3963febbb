//! The errors of addresses.

use alloc::format;
use alloc::string::String;

use crate::sam::regexp::RegexpError;

/// Why an address stands for nothing.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AddressError {
    /// It is outside the text.
    #[error("address out of range")]
    OutOfRange,
    /// Its second part ends before its first part begins, or is in another file.
    #[error("addresses out of order")]
    OutOfOrder,
    /// Its parts do not go together.
    #[error("bad address")]
    Malformed,
    /// A pattern matches nowhere.
    #[error("no match for the pattern")]
    NoMatch,
    /// An empty pattern, and none before it to repeat.
    #[error("empty pattern, and no earlier pattern to repeat")]
    NoPattern,
    /// A pattern is no regular expression.
    #[error(transparent)]
    Regexp(RegexpError),
    /// No file, or more than one, matches the pattern of a name.
    #[error("{}", match .count {
        0 => format!("no file matches \"{pattern}\""),
        _ => format!("{count} files match \"{pattern}\"; use a more specific pattern"),
    })]
    Files {
        /// The pattern.
        pattern: String,
        /// How many files it matches.
        count: usize,
    },
}
