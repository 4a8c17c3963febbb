//! The rows of the timeline.

use apex_replica::stored::history::{LineEdit, OperationKind, Period, Remark};
use serde::{Deserialize, Serialize};

use super::author::Author;
use super::ids::{OperationId, SnapshotId};
use super::paths::{PathSet, Paths};
use super::tree::Entry;

/// The command with which the tool for git has its operations taken back. It asks the user where
/// that is needed, and leaves the rest to the history.
pub(crate) const GIT_UNDO: &str = "Git undo";

/// A longer command is listed while it runs, and may not have made the changes in its time.
pub const BRIEF_COMMAND_MS: u64 = 2000;
/// A command that runs longer, as a server does, no longer stands for what changes meanwhile.
const OWNING_COMMAND_MS: u64 = 10_000;

/// An operation that has yet to be stored.
#[derive(Clone, Debug)]
pub(crate) struct NewRecord {
    pub(crate) time_ms: u64,
    pub(crate) about: About,
    pub(crate) paths: Paths,
    pub(crate) note: String,
    pub(crate) details: Details,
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
    pub(crate) details: Details,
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

/// The circumstances of an operation. Those from before format 5 have the default.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
pub(crate) struct Details {
    /// Whether its requester or the daemon stopped before it ended.
    pub(crate) is_interrupted: bool,
    /// Whether an operation that may change any file was still running when it ended.
    pub(crate) had_company: bool,
    /// Whether the project had changed between its first snapshot and its start.
    pub(crate) was_unready: bool,
    /// Whether none of its programs can move a file.
    pub(crate) cannot_move: bool,
    /// The terminal in which it runs.
    pub(crate) terminal: Option<u64>,
    /// The files that apex has saved since its first snapshot, which count as a part of that.
    pub(crate) saves: Vec<(String, Entry)>,
    /// The new files and directories that it may have moved here instead of creating them.
    pub(crate) arrivals: PathSet,
}

/// The work on many files that an operation has begun. Stored by index.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) enum Job {
    TakeBack {
        period: Period,
        paths: Vec<String>,
        spared: Vec<String>,
    },
    /// A file without edits is one whose lines the history may not keep.
    EditLines(Vec<(String, Vec<LineEdit>)>),
}

impl NewRecord {
    pub(crate) fn new(time_ms: u64, about: About) -> Self {
        Self {
            time_ms,
            about,
            paths: Paths::default(),
            note: String::new(),
            details: Details::default(),
        }
    }
}

impl Record {
    pub(crate) fn is_running_command(&self) -> bool {
        self.about.author == Author::Shell && self.stage.is_running()
    }

    pub(crate) const fn is_long_at(&self, time_ms: u64) -> bool {
        time_ms > self.time_ms + OWNING_COMMAND_MS
    }

    pub(crate) const fn is_brief_at(&self, time_ms: u64) -> bool {
        time_ms <= self.time_ms + BRIEF_COMMAND_MS
    }

    /// Returns whether an operation that has not ended will account for all changes until now.
    pub(crate) fn covers_project(&self, now_ms: u64) -> bool {
        let is_server = self.is_running_command() && self.is_long_at(now_ms);
        !self.paths.is_confined && !is_server
    }

    pub(crate) fn interrupt(&mut self) {
        self.about.summary += " (interrupted)";
        self.about.mark.clear();
        self.details.is_interrupted = true;
    }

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
