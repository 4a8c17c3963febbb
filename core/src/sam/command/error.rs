//! The errors of commands.

use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use crate::sam::address::AddressError;
use crate::sam::regexp::RegexpError;

/// Why a command did nothing.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CommandError {
    /// An address stands for nothing.
    Address(AddressError),
    /// `m` into the range that it moves.
    Overlap,
    /// A change before the end of the one before it.
    OutOfSequence,
    /// `s` replaced nothing.
    NoSubstitution,
    /// What is written is no command.
    Syntax(SyntaxError),
    /// No character that may delimit a pattern or a text.
    BadDelimiter(char),
    /// No command has this name.
    Unknown(char),
    /// No shell command was given, and none before.
    NoShellCommand,
    /// `X` or `Y` inside another.
    Nested,
    /// `D` or `e` would discard the changes of these files, one on each line. Repeating it does.
    FileHasChanges(String),
    /// `w` behind changes of the same command.
    PendingChanges,
    /// There is no text to work on.
    NoFile,
    /// No open file has this name.
    NoSuchFile(String),
}

/// What is wrong with the words of a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SyntaxError {
    /// Something follows where the line should end.
    NewlineExpected,
    /// The command needs a pattern.
    PatternExpected,
    /// A `}` without its `{`.
    UnmatchedClose,
    /// A `{` without its `}`.
    UnmatchedOpen,
    /// The command takes no address.
    TakesNoAddress,
    /// The command needs an address behind it.
    AddressExpected,
    /// Commands inside each other, deeper than [`crate::limits::COMMAND_DEPTH_MAX`].
    TooDeep,
}

impl fmt::Display for CommandError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Address(error) => error.fmt(f),
            Self::Overlap => f.write_str("addresses overlap: m cannot move text into itself"),
            Self::OutOfSequence => f.write_str("changes not in sequence: nothing was changed"),
            Self::NoSubstitution => f.write_str("no substitution: the pattern does not match"),
            Self::Syntax(error) => error.fmt(f),
            Self::BadDelimiter(c) => write!(f, "bad delimiter {c:?}: use a punctuation character"),
            Self::Unknown(c) => write!(f, "unknown command {c:?}"),
            Self::NoShellCommand => {
                f.write_str("empty shell command, and no earlier one to repeat")
            }
            Self::Nested => f.write_str("X and Y can't be nested"),
            Self::FileHasChanges(names) if names.contains('\n') => {
                let names = crate::text::name::list(&names.split('\n').collect::<Vec<_>>());
                write!(
                    f,
                    "{names} have changes; Put them, or repeat the command to discard them"
                )
            }
            Self::FileHasChanges(name) => {
                write!(
                    f,
                    "{name:?} has changes; Put it, or repeat the command to discard them"
                )
            }
            Self::PendingChanges => f.write_str("w must come before any change in its command"),
            Self::NoFile => f.write_str("no current file"),
            Self::NoSuchFile(name) => write!(f, "no open file is named {name:?}"),
        }
    }
}

impl fmt::Display for SyntaxError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::NewlineExpected => "newline expected: extra text after the command",
            Self::PatternExpected => "pattern expected",
            Self::UnmatchedClose => "unmatched }",
            Self::UnmatchedOpen => "unmatched {",
            Self::TakesNoAddress => "this command takes no address",
            Self::AddressExpected => "m and t need a destination address",
            Self::TooDeep => "commands are nested too deeply",
        })
    }
}

impl core::error::Error for CommandError {}

impl From<AddressError> for CommandError {
    fn from(error: AddressError) -> Self {
        Self::Address(error)
    }
}

impl From<RegexpError> for CommandError {
    fn from(error: RegexpError) -> Self {
        Self::Address(AddressError::Regexp(error))
    }
}

impl From<SyntaxError> for CommandError {
    fn from(error: SyntaxError) -> Self {
        Self::Syntax(error)
    }
}
