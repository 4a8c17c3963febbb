//! The kinds of conventions, and the fields of their tables.

use alloc::format;
use alloc::string::String;

use super::position::PositionForm;
use crate::model::switch::truth;

/// Separates the items of a list in a setting. An item may have spaces.
pub const SEPARATOR: &str = "\n";

/// A kind of convention.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Topic {
    /// The usual build command of a directory that has some file.
    Builder,
    /// How a program prints locations.
    Errors,
    /// A sign that a project uses a formatter.
    FormatterSign,
}

impl Topic {
    /// Every topic.
    pub const ALL: [Self; 3] = [Self::Builder, Self::Errors, Self::FormatterSign];

    /// Returns the first part of its tables' headers.
    #[must_use]
    pub const fn key(self) -> &'static str {
        match self {
            Self::Builder => "builder",
            Self::Errors => "errors",
            Self::FormatterSign => "formatter-sign",
        }
    }

    /// Returns the fields that its tables can have.
    #[must_use]
    pub const fn fields(self) -> &'static [Field] {
        match self {
            Self::Builder => &[
                Field::Files,
                Field::Command,
                Field::Contains,
                Field::LockFile,
                Field::Outermost,
                Field::LastResort,
            ],
            Self::Errors => &[
                Field::Positions,
                Field::Frames,
                Field::MessageAbove,
                Field::Lines,
                Field::RelativeTo,
                Field::TakesDirectory,
                Field::Program,
                Field::Entering,
                Field::Leaving,
                Field::Finished,
            ],
            Self::FormatterSign => &[
                Field::Formatter,
                Field::Languages,
                Field::Except,
                Field::Files,
                Field::Words,
                Field::Member,
                Field::Switches,
                Field::LastResort,
            ],
        }
    }

    /// Returns its field with this key.
    #[must_use]
    pub fn field(self, key: &str) -> Option<Field> {
        let mut all = self.fields().iter().copied();
        all.find(|field| field.key() == key)
    }
}

/// The type of each item in a field's value.
#[derive(Clone, Copy)]
enum Item {
    Text,
    FileName,
    Switch,
    Position,
    Base,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Count {
    One,
    Many,
}

/// Declares the enum with each variant's key and the shape of its value.
macro_rules! fields {
    ($(#[doc = $help:literal] $name:ident = $key:literal: $count:ident $item:ident,)*) => {
        /// A key in the table of a convention.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Field {
            $(#[doc = $help] $name,)*
        }

        impl Field {
            /// Returns the end of its setting, `TOPIC.NAME.KEY`.
            #[must_use]
            pub const fn key(self) -> &'static str {
                match self {
                    $(Self::$name => $key,)*
                }
            }

            const fn shape(self) -> (Count, Item) {
                match self {
                    $(Self::$name => (Count::$count, Item::$item),)*
                }
            }
        }
    };
}

fields! {
    /// The names of files, of which a directory must have one.
    Files = "files": Many FileName,
    /// Whether the table counts only if no other one applies in any directory.
    LastResort = "last-resort": One Switch,

    /// A line for the shell.
    Command = "command": One Text,
    /// A text that the file must contain.
    Contains = "contains": One Text,
    /// A file that must be in the same directory or above it, within the project.
    LockFile = "lock-file": One FileName,
    /// Whether the outermost such directory is built, instead of the nearest.
    Outermost = "outermost": One Switch,

    /// The forms in which a position follows a file name.
    Positions = "positions": Many Position,
    /// Patterns of lines in which the words before the file name are part of the location.
    Frames = "frames": Many Text,
    /// Patterns of lines whose message is on the line above.
    MessageAbove = "message-above": Many Text,
    /// Patterns of the lines to which `relative-to` applies.
    Lines = "lines": Many Text,
    /// The directory to which the file names in those lines are relative.
    RelativeTo = "relative-to": One Base,
    /// The programs whose option `-C` or `--directory` names their working directory.
    TakesDirectory = "takes-directory": Many Text,
    /// A pattern for the name of the program that announces directories. The default is any.
    Program = "program": One Text,
    /// The words with which it says that it enters a directory.
    Entering = "entering": Many Text,
    /// The words with which it says that it leaves one.
    Leaving = "leaving": Many Text,
    /// Patterns of its last line, if it never says that it leaves.
    Finished = "finished": Many Text,

    /// The name of a formatter.
    Formatter = "formatter": One Text,
    /// The languages that it formats, with those that are like them.
    Languages = "languages": Many Text,
    /// The languages that it does not format, although they are like those.
    Except = "except": Many Text,
    /// Runs of words, of which one must be in a line of the file that is not a comment.
    Words = "words": Many Text,
    /// A JSON pointer at which the file must have a value.
    Member = "member": One Text,
    /// JSON pointers, of which the first that leads to a boolean must not lead to `false`.
    Switches = "switches": Many Text,
}

impl Field {
    /// Describes what is wrong with a value. An empty one is valid, and removes the field.
    #[must_use]
    pub fn mistake(self, value: &str) -> Option<String> {
        let (key, (count, item)) = (self.key(), self.shape());
        if count == Count::One && value.contains(SEPARATOR) {
            return Some(format!("{key} takes one value; write it as one line"));
        }

        let wrong = items(value).find(|text| !item.allows(text))?;
        Some(format!("invalid {key} {wrong:?}; use {}", item.expected()))
    }
}

impl Item {
    fn allows(self, text: &str) -> bool {
        match self {
            Self::Text => true,
            // A path could lead out of the project.
            Self::FileName => !text.contains('/'),
            Self::Switch => truth(text).is_some(),
            Self::Position => PositionForm::parse(text).is_some(),
            Self::Base => Base::parse(text).is_some(),
        }
    }

    const fn expected(self) -> &'static str {
        match self {
            Self::Text => "a string",
            Self::FileName => "a file name without a directory",
            Self::Switch => "true or false",
            Self::Position => "a form such as \"{file}:{line}:{column}\" or \"{file}, row {line}\"",
            Self::Base => "cargo-workspace, go-package or java-package",
        }
    }
}

/// The directory to which a file name is relative, if not the program's working directory.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Base {
    /// The root of the workspace that is being compiled.
    CargoWorkspace,
    /// The package that the end of a test's output names.
    GoPackage,
    /// The package of the class in a stack frame.
    JavaPackage,
}

impl Base {
    /// Reads a value of `relative-to`.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        match text {
            "cargo-workspace" => Some(Self::CargoWorkspace),
            "go-package" => Some(Self::GoPackage),
            "java-package" => Some(Self::JavaPackage),
            _ => None,
        }
    }
}

pub(super) fn items(list: &str) -> impl Iterator<Item = &str> {
    list.split(SEPARATOR).filter(|item| !item.is_empty())
}
