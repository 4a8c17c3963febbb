//! The requests about a project's operations and their snapshots.
//!
//! `wit/timeline.wit` describes them for tools. Paths are relative to the project's root. The
//! field names of the answers are also their JSON form.

mod preview;

use alloc::boxed::Box;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

pub use self::preview::{Action, PlannedStep, Preview};
use super::comparison::Show;
use super::typed::{Payload, answer_types};
pub use super::versions::{Since, SnapshotSummary};
use crate::stored::history::{OperationKind, Period, Remark};

///
///
/// The errors are those of other requests to the history, and `ChangedOnDisk` for a conflict.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum TimelineRequest {
    /// Takes the snapshot before an operation.
    Begin(Plan),
    /// Takes the snapshot after it. An empty summary stays as it was.
    End {
        id: u64,
        summary: String,
        note: String,
    },
    /// Withdraws an operation that has changed nothing.
    Cancel(u64),
    /// Adds an operation that has changed no file.
    Record(Plan),
    /// Takes a snapshot under a name.
    Mark(String),
    /// Lists the marks that have a snapshot, newest first.
    Names,
    /// Lists the operations.
    List {
        /// Whether to look for changes since the last operation first.
        is_fresh: bool,
    },
    /// Reads the note of one of the requester's operations.
    Note(u64),
    /// Lists the files that have changed.
    Changes(Period),
    /// Reads a file's texts before and after.
    Texts(Period, String),
    /// Shows those texts as the sides of a comparison.
    Compare(Period, String, Box<Show>),
    /// Takes changes back, as a new operation.
    TakeBack(Reversal),
    /// Lists the files that have changed since a mark or a time.
    Since(String),
    /// Creates the file at an absolute path from a version, with its permissions, if it is missing.
    Recreate(String, u64),
}

answer_types! {
    TimelineRequest => TypedTimelineRequest;
    begin: Begin(plan: Plan) -> SnapshotSummary;
    end: End { id: u64, summary: String, note: String } -> ();
    cancel: Cancel(id: u64) -> ();
    record: Record(plan: Plan) -> ();
    mark: Mark(name: String) -> SnapshotSummary;
    names: Names -> Vec<String>;
    list: List { is_fresh: bool } -> Timeline;
    note: Note(id: u64) -> String;
    changes: Changes(period: Period) -> Vec<ChangedFile>;
    texts: Texts(period: Period, path: String) -> ChangedTexts;
    compare: Compare(period: Period, path: String, show: Box<Show>) -> ();
    take_back: TakeBack(reversal: Reversal) -> TakenBack;
    since: Since(moment: String) -> Since;
    recreate: Recreate(path: String, version: u64) -> ();
}

impl Payload for Timeline {}
impl Payload for ChangedTexts {}
impl Payload for TakenBack {}

/// An operation that is about to start.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Plan {
    pub summary: String,
    /// The files and directories that it may destroy. They are stored even if they are ignored.
    pub paths: Vec<String>,
    /// Whether it changes nothing but those.
    pub is_confined: bool,
    /// A name for the first snapshot. With `-end`, it names the second.
    pub mark: String,
    /// Whether it has been going on since the last snapshot.
    pub has_started: bool,
    /// The requester's command that takes it back, if it changes more than files.
    pub command: String,
    /// Anything that the command needs.
    pub note: String,
}

/// The changes to take back.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Reversal {
    pub period: Period,
    /// Files and directories, or else everything.
    pub paths: Vec<String>,
    /// Those that stay as they are. `.git` stands for git's state.
    pub spared: Vec<String>,
    pub on_conflict: OnConflict,
    pub approval: Approval,
    /// Whether only to make the plan.
    pub is_trial: bool,
    /// The summary, mark, command and note of the operation that this becomes.
    pub plan: Plan,
}

/// The treatment of a file whose later changes conflict.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum OnConflict {
    /// Nothing at all is changed.
    Refuse,
    Skip,
    /// It gets its old contents.
    Overwrite,
}

/// The extent to which the user has agreed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Approval {
    /// Nothing, so changes that may be someone else's are not taken back.
    Unasked,
    /// Any plan.
    Blanket,
    /// The plan with this digest, of which they may have spared a part.
    Of(u64),
}

impl Reversal {
    /// Returns one that takes back everything or nothing.
    #[must_use]
    pub fn of(period: Period) -> Self {
        Self {
            period,
            paths: Vec::new(),
            spared: Vec::new(),
            on_conflict: OnConflict::Refuse,
            approval: Approval::Unasked,
            is_trial: false,
            plan: Plan::default(),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum TakenBack {
    /// This operation has carried out this plan.
    Done(Box<Operation>, Preview),
    /// Nothing was left to do.
    Nothing,
    /// Only a tool can carry out the plan. This is its name, and the command line to run.
    Tool(String, String, Preview),
    /// The result of a trial.
    Planned(Preview),
    /// Nothing was done, because the plan needs approval, or is not the one that was approved.
    Unapproved(Preview),
}

#[derive(Debug, Serialize, Deserialize)]
pub struct Timeline {
    pub root: String,
    /// Newest first.
    pub operations: Vec<Operation>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Operation {
    /// Unique in the session, and higher for a later one.
    pub id: u64,
    pub time_ms: u64,
    pub time: String,
    pub author: String,
    pub summary: String,
    pub kind: OperationKind,
    /// How many files it has changed, without ignored ones.
    pub file_count: u64,
    pub running: bool,
    /// Whether a later operation has taken it back.
    pub undone: bool,
    /// The operations that it has taken back.
    pub undoes: Vec<u64>,
    pub command: String,
    /// The files that it could not bring back.
    pub problems: Vec<Remark>,
    /// The files that it has left in place on purpose.
    pub kept: Vec<Remark>,
}

impl Operation {
    /// Returns the columns of its row in a list.
    #[must_use]
    pub fn cells(&self) -> [String; 5] {
        let status = match self {
            Self { running: true, .. } => "[running] ",
            Self { undone: true, .. } => "[taken back] ",
            _ if !self.problems.is_empty() => "[incomplete] ",
            _ => "",
        };
        let files = match self.file_count {
            0 => String::new(),
            1 => "1 file".into(),
            count => format!("{count} files"),
        };
        let summary = format!("{status}{}", self.summary);
        [
            format!("{}", self.id),
            self.time.clone(),
            self.author.clone(),
            summary,
            files,
        ]
    }
}

#[derive(Debug, Serialize, Deserialize)]
pub struct ChangedFile {
    pub path: String,
    /// `new`, `changed` or `deleted`.
    pub status: String,
    /// Whether the file no longer has the change.
    pub reverted: bool,
    /// Why it can be neither shown nor reverted.
    pub problem: Option<String>,
}

#[derive(Debug, Serialize, Deserialize)]
pub struct ChangedTexts {
    pub before: String,
    pub after: String,
}
