//! The meanings of single keys and short sequences, from which the grammar builds commands.

use super::command::{Act, Command, Move, Operator, Target, Textual, Way};
use crate::input::key::Key;

/// An input that belongs to vim keys.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct VimInput(pub(crate) Token);

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Token {
    /// A key that the user's vim mappings do not apply to.
    Unmapped(Key),
    Word(Word),
    Command(Command),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Word {
    Digit(u8),
    /// Removes the last digit of a count, and is `x` without one.
    Delete,
    /// The second key of `ys`, `cs` or `ds`.
    Surround {
        has_own_lines: bool,
    },
    /// Precedes the name of a register.
    Register,
    Move(Move),
    Object(Textual),
    Operator(Operator),
    /// An operator that has its own target, unless there is a selection.
    Complete(Operator, Target),
    Act(Act),
    /// Reads a pattern, and then stands for the motion to its match.
    Search(Way),
    /// Opens the entry of a listing or an output, and is a motion elsewhere.
    Enter,
    /// The action with this name, as many times as the count gives.
    Counted(&'static str),
    /// Keys that mean nothing. They cancel the command, and stop a macro.
    Unknown,
    /// The start of a command that apex lacks. The rest of it is read, and refused with it.
    Unsupported(Rest),
    /// A control character where a command waits for its argument.
    Control(char),
    /// Returns to Normal mode from wherever the keys of `:normal` have ended.
    Reset,
}

/// The keys that complete an unsupported command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Rest {
    Keys(u8),
    /// Digits, and then one key.
    Count,
    /// Everything up to Enter.
    Line,
    /// A motion or an object.
    Motion,
}

/// A layer of bindings.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Mode {
    Normal,
    Visual,
    /// An operator waits for its motion.
    Operator,
    Insert,
    /// The focus is in a list, a tree or the help, where nothing is edited.
    Panel,
}

impl Mode {
    /// The modes that the user can add mappings to, by their names in `keys.toml`.
    pub(crate) const NAMED: [(&str, Self); 4] = [
        ("normal", Self::Normal),
        ("visual", Self::Visual),
        ("operator", Self::Operator),
        ("insert", Self::Insert),
    ];
}
