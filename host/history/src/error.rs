//! The ways in which a request to the history fails.

use std::io;

use apex_replica::protocol::ErrorMessage;
use apex_replica::stored::history::Remark;
use apex_replica::text::name::one_line;

/// The most conflicts that a refusal names.
const CONFLICT_COUNT_MAX: usize = 20;

pub type Result<T> = std::result::Result<T, HistoryError>;

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum HistoryError {
    #[error("history is switched off; run `apex set history on`")]
    SwitchedOff,
    #[error("the file history has stopped; run `apex daemon restart`")]
    Stopped,
    /// A later change is in the way of one step.
    #[error(transparent)]
    Conflict(#[from] Conflict),
    /// Later changes to these files are in the way, so no step was taken.
    #[error("nothing was taken back, because {}", list_conflicts(.0))]
    Conflicts(Vec<Remark>),
    /// The repository has changed in a way that the undo cannot pass.
    #[error(transparent)]
    Obstacle(#[from] Obstacle),
    #[error(transparent)]
    Mismatch(#[from] Mismatch),
    #[error("the project is not trusted; run `apex trust`, and take it back again")]
    Untrusted,
    /// A file has changed after the snapshot that was to preserve it.
    #[error("it has just changed again; try once more")]
    ChangedAgain,
    #[error("it was taken back, but that was not recorded: {0}")]
    Unrecorded(Box<Self>),
    #[error("nothing was undone, because {0}")]
    NotUndone(Box<Self>),
    /// The project has too many files for a snapshot.
    #[error("{0}")]
    TooLarge(String),
    /// A name or a label is malformed.
    #[error("{0}")]
    Invalid(String),
    #[error("{0}")]
    NotFound(String),
    /// The settings or the recorded data do not allow it.
    #[error("{0}")]
    Denied(String),
    /// The store or a file cannot be read or written.
    #[error("{0}")]
    Failed(String),
    /// The session has refused something, or an answer does not fit in a message.
    #[error(transparent)]
    Session(#[from] ErrorMessage),
}

/// A later change that taking an operation back would destroy.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Conflict {
    #[error("it has later changes in the same place")]
    SameLines,
    #[error("it has edits of yours that cannot be separated")]
    Entangled,
    #[error("another operation has changed it in the same time")]
    Shared,
    #[error("something else has its name now")]
    NameTaken,
    #[error("{0} has unsaved text under both its names; close one of the two windows")]
    TwoDrafts(String),
    #[error("it now leads elsewhere")]
    LinkChanged,
}

/// The reason why the lines of a file cannot be edited.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Mismatch {
    /// The new text could not be encoded like the rest.
    #[error("it is not UTF-8; open it and edit it there")]
    Encoding,
    #[error("line {} has changed or moved", .0 + 1)]
    Line(u64),
}

/// A state of the repository that keeps its refs and its index from being restored.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Obstacle {
    #[error("{0} has moved on since; take back the later changes first")]
    MovedOn(String),
    #[error("{0} has been staged or unstaged since; take that back first")]
    Staged(String),
    #[error("{0} is checked out now; switch to another branch first")]
    CheckedOut(String),
    #[error("{0} is checked out in another work tree")]
    CheckedOutElsewhere(String),
    #[error("git {0} is in progress; continue or abort it first")]
    InProgress(String),
    #[error("git cannot return to the middle of that {0}; the timeline has its files")]
    CannotResume(String),
    #[error("another operation has changed {0} in the same time; force takes back both")]
    Shared(String),
    /// It says which commit has been pushed, and where.
    #[error("{0}; to remove it here all the same, use `History undo!` or --force")]
    Pushed(String),
}

impl HistoryError {
    pub(crate) fn failed(why: impl std::fmt::Display) -> Self {
        Self::Failed(format!("{why}"))
    }

    /// Converts the error of a call that needs an unused name.
    #[must_use]
    pub fn of_new_name(error: io::Error) -> Self {
        match error.kind() {
            io::ErrorKind::AlreadyExists => Conflict::NameTaken.into(),
            _ => error.into(),
        }
    }

    pub(crate) fn to_remark(&self, name: &str) -> Remark {
        Remark {
            conflict: matches!(self, Self::Conflict(_) | Self::Obstacle(_)),
            ..Remark::new(name, self.to_string())
        }
    }
}

impl From<io::Error> for HistoryError {
    fn from(error: io::Error) -> Self {
        Self::failed(error)
    }
}

fn list_conflicts(conflicts: &[Remark]) -> String {
    let (named, rest) = conflicts.split_at(conflicts.len().min(CONFLICT_COUNT_MAX));
    let mut lines = Remark::lines(named, "is in the way");
    if !rest.is_empty() {
        lines.push(format!("and {} more", rest.len()));
    }
    lines.join("; ")
}

pub(crate) fn list_names(names: &[String]) -> String {
    let (named, rest) = names.split_at(names.len().min(CONFLICT_COUNT_MAX));
    let named = Vec::from_iter(named.iter().map(|name| one_line(name))).join(", ");
    match rest.len() {
        0 => named,
        count => format!("{named} and {count} more"),
    }
}
