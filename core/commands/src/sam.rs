//! The command language of sam: what `Edit` takes, and what tools may use.
//!
//! A command is computed on the texts as they are and changes none. Its outcome says which splices
//! each text needs, which selection it gets, what is to be printed, and what only the host can do:
//! run commands of the shell, undo, open and close files.
//!
//! 1. All addresses of one command refer to the text before it.
//! 2. Its changes must come in order and must not overlap; otherwise it fails and nothing happens.
//! 3. What a shell command prints may be an inserted text. It is not known here: the outcome has a
//!    gap for it, and [`FileOutcome::finish`] fills it in.

mod changes;
mod error;
mod execute;
pub(crate) mod monitor;
mod parse;
mod seams;
#[cfg(test)]
mod tests;
#[cfg(test)]
mod user_tests;

use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::sam::address::reader::{Pattern, Reader};
use apex_replica::sam::address::{self, Address, Chain};
use apex_replica::sam::regexp::{Dialect, EscapeWarning};
use apex_replica::text::lines::LineEnding;
use apex_replica::text::{Span, Text};
pub use changes::FileOutcome;
pub use error::{CommandError, SyntaxError};

/// What commands remember from one to the next.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Memory {
    /// The pattern that an empty one repeats.
    pub pattern: String,
    /// The shell command that an empty one repeats.
    pub shell: String,
}

/// One text that commands may work on.
#[derive(Clone, Debug)]
pub struct File {
    /// Its text; cloning one is cheap.
    pub text: Text,
    /// Its selection.
    pub dot: Span,
    /// Its name.
    pub name: String,
    /// Whether it has changes that are in no file.
    pub is_modified: bool,
    /// Whether closing it was refused since its last change: the next time is granted.
    pub is_warned: bool,
}

/// Options for running a command.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Options<'a> {
    /// The fallback line ending of each file; none if CR and the BOM are ordinary characters.
    pub(crate) endings: Option<&'a [LineEnding]>,
    /// Stops the command early, in which case its outcome is incomplete.
    pub(crate) monitor: Option<&'a monitor::Monitor>,
    /// The number of read-only files at the end of the list. `X` visits them only if its pattern
    /// matches and its command is read-only, and `Y` never does.
    pub(crate) read_only_count: usize,
    /// Whether a program's output neither splits a line nor joins two at its end.
    pub(crate) keeps_lines: bool,
}

/// A parsed command. It may be run more than once.
#[derive(Debug)]
pub struct Command {
    address: Option<Address>,
    verb: Verb,
    /// Whether a pattern in this top-level command explicitly matches a CR. Such a command handles
    /// line endings itself, so the text it inserts is not converted.
    names_cr: bool,
}

/// What a command does to the place that its address stands for.
#[derive(Debug)]
enum Verb {
    /// A bare address, or nothing at all.
    Newline,
    Append(String),
    Insert(String),
    Change(String),
    Delete,
    Move(Chain),
    Copy(Chain),
    Print,
    /// `=`, or `=#` when only positions count, or `=+` for lines and columns.
    Where(WhereForm),
    Substitute(Box<Substitute>),
    /// `x` and `y`; without a pattern by lines.
    Loop {
        pattern: Option<Pattern>,
        is_between: bool,
        body: Box<Command>,
    },
    /// `g` and `v`.
    If {
        pattern: Pattern,
        is_negated: bool,
        body: Box<Command>,
    },
    /// `X` and `Y`; without a pattern all files.
    Files {
        pattern: Option<Pattern>,
        is_negated: bool,
        body: Box<Command>,
    },
    Group(Vec<Command>),
    /// A pipe at each of several selections.
    Each {
        spans: Vec<Span>,
        body: Box<Command>,
    },
    /// Undoes steps, or with a negative number redoes them.
    Undo(i64),
    Switch(String),
    Open(String),
    Close(String),
    Shell {
        kind: ShellKind,
        command: String,
    },
    Edit(String),
    Read(String),
    Write(String),
    Name(String),
}

/// What `s` replaces by what.
#[derive(Debug)]
struct Substitute {
    pattern: Pattern,
    replacement: String,
    /// The first match that is replaced, from 1.
    number: u64,
    is_global: bool,
}

/// How `=` says where the selection is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WhereForm {
    /// By lines.
    Lines,
    /// By positions.
    Positions,
    /// By lines and columns.
    Columns,
}

/// What a shell command gets and gives.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ShellKind {
    /// `|`: its input is the place, its output replaces it.
    Filter,
    /// `<`: its output replaces the place.
    From,
    /// `>`: its input is the place.
    To,
    /// `!`: neither.
    Alone,
}

/// Something that a command prints, in order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Print {
    /// A part of a text.
    Text {
        /// Of which file, by index.
        file: usize,
        /// What.
        at: Span,
    },
    /// Where a part of a text is.
    Where {
        /// In which file, by index.
        file: usize,
        /// What.
        at: Span,
        /// How to say it.
        form: WhereForm,
    },
    /// What a source yields, by index into [`Outcome::sources`].
    Source(usize),
    /// The name of a file, by index.
    Name(usize),
}

/// A text that only the host can get.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Source {
    /// What a shell command prints.
    Shell {
        /// The command, in the words of the user.
        command: String,
        /// What it reads: a file, by index, and which part of it.
        input: Option<(usize, Span)>,
    },
    /// The contents of a file.
    File {
        /// Its name, as it was written.
        name: String,
    },
}

/// Something that only the host can do, after the changes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Request {
    /// Undo steps of a file; a negative number redoes.
    Undo {
        /// Which file, by index.
        file: usize,
        /// How many steps.
        count: i64,
    },
    /// Open files.
    Open {
        /// Their names, blanks between them; with a `<` at the start the command that prints them.
        names: String,
    },
    /// Make a file the current one.
    Switch {
        /// Which, by index.
        file: usize,
    },
    /// Close a file.
    Close {
        /// Which, by index.
        file: usize,
    },
    /// Read a file again, or another one in its place.
    Reload {
        /// Which, by index.
        file: usize,
        /// The name; empty for its own.
        name: String,
    },
    /// Write a part of a text to a file.
    Write {
        /// Which, by index.
        file: usize,
        /// Which part.
        at: Span,
        /// The name; empty for its own.
        name: String,
    },
    /// Give a file another name; empty to say its name.
    Name {
        /// Which, by index.
        file: usize,
        /// The name.
        name: String,
    },
}

/// What is to be done for a command.
#[derive(Clone, Debug)]
pub struct Outcome {
    /// For each file what changes in it.
    pub files: Vec<FileOutcome>,
    /// What is printed, in order.
    pub prints: Vec<Print>,
    /// Texts that the host has to get, in order; their indices stand in changes and prints.
    pub sources: Vec<Source>,
    /// What the host has to do after the changes, in order.
    pub requests: Vec<Request>,
    /// The current file afterwards, by index.
    pub current: Option<usize>,
}

impl Command {
    const fn new(address: Option<Address>, verb: Verb) -> Self {
        Self {
            address,
            verb,
            names_cr: false,
        }
    }

    /// Parses a text of commands, one behind the other. Each is to be run on the texts that the
    /// one before it left.
    ///
    /// # Errors
    /// What is wrong with the text; then `memory` is as it was.
    pub fn parse_all(text: &str, memory: &mut Memory) -> Result<Vec<Self>, CommandError> {
        Ok(parse::parse_all(text, memory, Dialect::Raw)?.0)
    }

    /// Like [`Self::parse_all`], for a user's script: its patterns are in a dialect and its lines
    /// may end in CRLF. Also returns the warning to show, if any.
    ///
    /// # Errors
    /// The script is malformed; `memory` is then unchanged.
    pub(crate) fn parse_for_user(
        text: &str,
        memory: &mut Memory,
        dialect: Dialect,
    ) -> Result<(Vec<Self>, Option<EscapeWarning>), CommandError> {
        parse::parse_all(&LineEnding::Lf.convert(text), memory, dialect)
    }

    /// Returns the command that `|`, `<`, `>` or `!` in front of a shell command is; none for
    /// another sign. The shell command may have more than one line.
    #[must_use]
    pub fn shell(sign: char, command: &str) -> Option<Self> {
        let kind = match sign {
            '|' => ShellKind::Filter,
            '<' => ShellKind::From,
            '>' => ShellKind::To,
            '!' => ShellKind::Alone,
            _ => return None,
        };
        let command = String::from(command);
        let (address, verb) = (None, Verb::Shell { kind, command });
        Some(Self::new(address, verb))
    }

    /// Returns a command that runs this one at each of a file's selections, which are in order.
    pub(crate) fn at_each(self, spans: Vec<Span>) -> Self {
        if spans.len() < 2 {
            return self;
        }
        let body = Box::new(self);
        Self::new(None, Verb::Each { spans, body })
    }

    pub(crate) const fn is_at_each(&self) -> bool {
        matches!(self.verb, Verb::Each { .. })
    }

    /// Returns whether it only connects a program to the selections.
    pub(crate) const fn is_pipe(&self) -> bool {
        self.address.is_none() && matches!(self.verb, Verb::Shell { .. } | Verb::Each { .. })
    }

    /// Returns the command `e` for a file, whose name may have blanks.
    #[must_use]
    pub(crate) fn edit_file(name: &str) -> Self {
        let (address, verb) = (None, Verb::Edit(String::from(name)));
        Self::new(address, verb)
    }

    /// Returns the command `,r` for a file, whose name may have blanks.
    ///
    /// # Panics
    /// Never: `,` is an address.
    #[must_use]
    pub fn read_file(name: &str) -> Self {
        let whole = address::parse(&mut Reader::new(",", "", Dialect::Raw));
        let address = whole.expect("a comma is an address");
        let verb = Verb::Read(String::from(name));
        Self::new(address, verb)
    }

    /// Returns whether it can read another file than the current one, or make one current.
    pub(crate) fn reads_other_files(&self) -> bool {
        self.address.as_ref().is_some_and(Address::names_file)
            || match &self.verb {
                Verb::Files { .. } | Verb::Switch(_) | Verb::Open(_) | Verb::Close(_) => true,
                Verb::Move(to) | Verb::Copy(to) => to.names_file(),
                Verb::Loop { body, .. } | Verb::If { body, .. } => body.reads_other_files(),
                Verb::Group(commands) => commands.iter().any(Self::reads_other_files),
                _ => false,
            }
    }

    /// Computes what the command does to files, of which `current` is the current one, by index.
    ///
    /// # Errors
    /// Why it does nothing.
    pub fn run(
        &mut self,
        files: &[File],
        current: Option<usize>,
        memory: &mut Memory,
    ) -> Result<Outcome, CommandError> {
        self.run_with(files, Options::default(), current, memory)
    }

    pub(crate) fn run_with(
        &mut self,
        files: &[File],
        options: Options<'_>,
        current: Option<usize>,
        memory: &mut Memory,
    ) -> Result<Outcome, CommandError> {
        execute::run(self, files, options, current, memory)
    }

    /// Returns whether the command only selects and prints.
    fn is_read_only(&self) -> bool {
        match &self.verb {
            Verb::Newline | Verb::Print | Verb::Where(_) => true,
            Verb::Shell { kind, .. } => *kind == ShellKind::To,
            Verb::Loop { body, .. } | Verb::If { body, .. } => body.is_read_only(),
            Verb::Group(commands) => commands.iter().all(Self::is_read_only),
            _ => false,
        }
    }
}
