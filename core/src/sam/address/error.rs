//! The errors of addresses.

use alloc::string::String;
use core::fmt;

use crate::sam::regexp::RegexpError;

/// Why an address stands for nothing.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AddressError {
    /// It is outside the text.
    OutOfRange,
    /// Its second part ends before its first part begins, or is in another file.
    OutOfOrder,
    /// Its parts do not go together.
    Malformed,
    /// A pattern matches nowhere.
    NoMatch,
    /// An empty pattern, and none before it to repeat.
    NoPattern,
    /// A pattern is no regular expression.
    Regexp(RegexpError),
    /// No file, or more than one, matches the pattern of a name.
    Files {
        /// The pattern.
        pattern: String,
        /// How many files it matches.
        count: usize,
    },
}

impl fmt::Display for AddressError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::OutOfRange => f.write_str("address out of range"),
            Self::OutOfOrder => f.write_str("addresses out of order"),
            Self::Malformed => f.write_str("bad address"),
            Self::NoMatch => f.write_str("no match for the pattern"),
            Self::NoPattern => f.write_str("empty pattern, and no earlier pattern to repeat"),
            Self::Regexp(error) => error.fmt(f),
            Self::Files { pattern, count: 0 } => write!(f, "no file matches \"{pattern}\""),
            Self::Files { pattern, count } => {
                write!(
                    f,
                    "{count} files match \"{pattern}\"; use a more specific pattern"
                )
            }
        }
    }
}

impl core::error::Error for AddressError {}
