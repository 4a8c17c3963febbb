//! The errors of commands.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::sam::address::AddressError;
use apex_replica::sam::regexp::RegexpError;

/// Why a command did nothing.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CommandError {
    /// An address stands for nothing.
    #[error(transparent)]
    Address(#[from] AddressError),
    /// `m` into the range that it moves.
    #[error("addresses overlap: m cannot move text into itself")]
    Overlap,
    /// A change before the end of the one before it.
    #[error("changes not in sequence: nothing was changed")]
    OutOfSequence,
    /// `s` replaced nothing.
    #[error("no substitution: the pattern does not match")]
    NoSubstitution,
    /// What is written is no command.
    #[error(transparent)]
    Syntax(#[from] SyntaxError),
    /// No character that may delimit a pattern or a text.
    #[error("bad delimiter {0:?}: use a punctuation character")]
    BadDelimiter(char),
    /// No command has this name.
    #[error("unknown command {0:?}")]
    Unknown(char),
    /// No shell command was given, and none before.
    #[error("empty shell command, and no earlier one to repeat")]
    NoShellCommand,
    /// `X` or `Y` inside another.
    #[error("X and Y can't be nested")]
    Nested,
    /// `D` or `e` would discard the changes of these files, one on each line. Repeating it does.
    #[error("{}", has_changes(.0))]
    FileHasChanges(String),
    /// `w` behind changes of the same command.
    #[error("w must come before any change in its command")]
    PendingChanges,
    /// There is no text to work on.
    #[error("no current file")]
    NoFile,
    /// No open file has this name.
    #[error("no open file is named {0:?}")]
    NoSuchFile(String),
}

/// What is wrong with the words of a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SyntaxError {
    /// Something follows where the line should end.
    #[error("newline expected: extra text after the command")]
    NewlineExpected,
    /// The command needs a pattern.
    #[error("pattern expected")]
    PatternExpected,
    /// A `}` without its `{`.
    #[error("unmatched }}")]
    UnmatchedClose,
    /// A `{` without its `}`.
    #[error("unmatched {{")]
    UnmatchedOpen,
    /// The command takes no address.
    #[error("this command takes no address")]
    TakesNoAddress,
    /// The command needs an address behind it.
    #[error("m and t need a destination address")]
    AddressExpected,
    /// Commands inside each other, deeper than [`apex_replica::limits::COMMAND_DEPTH_MAX`].
    #[error("commands are nested too deeply")]
    TooDeep,
    /// A replacement names a group that its pattern lacks, and so would delete text.
    #[error("\\{0}: the pattern has no such group")]
    NoSuchGroup(char),
    /// A replacement has an escaped letter that means nothing, such as `\U`.
    #[error("\\{0} is not supported in a replacement; write \\\\ for a backslash")]
    UnknownEscape(char),
}

impl From<RegexpError> for CommandError {
    fn from(error: RegexpError) -> Self {
        Self::Address(AddressError::Regexp(error))
    }
}

fn has_changes(names: &str) -> String {
    if names.contains('\n') {
        let names = apex_replica::text::name::list(&names.split('\n').collect::<Vec<_>>());
        format!("{names} have changes; Put them, or repeat the command to discard them")
    } else {
        format!("{names:?} has changes; Put it, or repeat the command to discard them")
    }
}
