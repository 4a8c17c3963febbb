//! The rows of the timeline.

use apex_replica::protocol::v2::extension::timeline::{OperationKind, Remark};
use serde::{Deserialize, Serialize};

use super::author::Author;
use super::ids::{OperationId, SnapshotId};
use super::paths::Paths;

/// The command with which the tool for git has its operations taken back. It asks the user where
/// that is needed, and leaves the rest to the history.
pub(crate) const GIT_UNDO: &str = "Git undo";

/// An operation that has yet to be stored.
#[derive(Clone, Debug)]
pub(crate) struct NewRecord {
    pub(crate) time_ms: u64,
    pub(crate) about: About,
    pub(crate) paths: Paths,
    pub(crate) note: String,
}

/// A stored operation.
#[derive(Clone, Debug)]
pub(crate) struct Record {
    pub(crate) id: OperationId,
    pub(crate) stage: Stage,
    pub(crate) time_ms: u64,
    pub(crate) about: About,
    pub(crate) paths: Paths,
    pub(crate) note: String,
}

/// The snapshots that an operation has so far.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Stage {
    /// It has changed no file, so it needs none.
    WithoutFiles,
    Running {
        before: SnapshotId,
    },
    Ended {
        before: SnapshotId,
        after: SnapshotId,
    },
}

/// The part that a new snapshot plays in an operation.
#[derive(Debug)]
pub(crate) enum Boundary {
    Begins(NewRecord),
    /// It is both the first snapshot and the last.
    Marks(NewRecord),
    /// It ends a running operation.
    Ends(Record),
    /// It ends an operation that nobody began, which covers the time since an earlier snapshot.
    EndsSince(SnapshotId, NewRecord),
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct About {
    pub(crate) kind: OperationKind,
    pub(crate) author: Author,
    pub(crate) summary: String,
    pub(crate) mark: String,
    pub(crate) command: String,
    pub(crate) file_count: u64,
    pub(crate) undoes: Vec<OperationId>,
    pub(crate) problems: Vec<Remark>,
    pub(crate) kept: Vec<Remark>,
}

impl Record {
    /// Returns whether the changes to git's state in its time are its own.
    pub(crate) fn owns_repository(&self) -> bool {
        !self.paths.is_confined
            || self.about.is_for_git_undo()
            || self.about.kind == OperationKind::Undo
    }
}

impl Stage {
    pub(crate) const fn before(self) -> Option<SnapshotId> {
        match self {
            Self::WithoutFiles => None,
            Self::Running { before } | Self::Ended { before, .. } => Some(before),
        }
    }

    pub(crate) const fn after(self) -> Option<SnapshotId> {
        match self {
            Self::WithoutFiles | Self::Running { .. } => None,
            Self::Ended { after, .. } => Some(after),
        }
    }

    pub(crate) const fn is_running(self) -> bool {
        matches!(self, Self::Running { .. })
    }
}

impl About {
    pub(crate) const fn new(kind: OperationKind, author: Author, summary: String) -> Self {
        Self {
            kind,
            author,
            summary,
            mark: String::new(),
            command: String::new(),
            file_count: 0,
            undoes: Vec::new(),
            problems: Vec::new(),
            kept: Vec::new(),
        }
    }

    pub(crate) fn is_for_git_undo(&self) -> bool {
        self.command == GIT_UNDO
    }

    /// Returns whether it is a shell's command that may not have made all the changes in its time.
    pub(crate) fn is_unclear_command(&self) -> bool {
        self.author == Author::Shell && self.kind == OperationKind::Other
    }
}
