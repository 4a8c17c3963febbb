//! The rows of the history lists.
//!
//! A list is named after a file, or after a project's root with its slash. A row's id has the
//! version, its label and the rest of the path, so any UI can act on it.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::model::comparison::Row;
use apex_replica::model::panel::Check;
use apex_replica::protocol::versions::{FileVersion, ProjectChanges};
use apex_replica::stored::history::{FileChange, HistoryMark, Remark};

use crate::exec::builtins::lists::aligned;

/// Ends the name of each list.
pub(super) const SUFFIX: &str = "+History";
pub(super) const TIMELINE: &str = "+Timeline";
/// The list of one operation's files.
pub(super) const OPERATION: &str = "+Operation";
/// The list in which the user leaves files out of a take-back.
pub(super) const PLAN: &str = "+Plan";
/// Starts the id of a row that stands for a change which no version can take back.
pub(super) const PROBLEM: &str = "!";
/// The label of a file that was both created and deleted since the moment.
pub(super) const TRANSIENT: &str = "last version";
const TIMES: [(&str, &str); 5] = [
    ("10m", "10 minutes ago"),
    ("1h", "an hour ago"),
    ("today", "midnight"),
    ("yesterday", "the start of yesterday"),
    ("7d", "a week ago"),
];

/// The version that a row stands for.
pub(super) struct Subject {
    /// `None` if the file did not exist.
    pub(super) id: Option<u64>,
    pub(super) label: String,
    pub(super) path: String,
}

impl Subject {
    pub(super) fn parse(list: &str, row: &str) -> Option<Self> {
        let mut fields = row.splitn(3, '\t');
        Some(Self {
            id: fields.next()?.parse().ok(),
            label: fields.next()?.into(),
            path: [list.strip_suffix(SUFFIX)?, fields.next()?].concat(),
        })
    }
}

pub(super) fn of_versions(versions: &[FileVersion]) -> Vec<Row> {
    let current = versions.iter().find(|it| it.current).map(|it| it.id);
    aligned(versions, |it| {
        let note = if current == Some(it.id) {
            "current"
        } else {
            ""
        };
        let cells = [
            it.time.clone(),
            it.author.clone(),
            it.reason.clone(),
            format!("+{} -{}", it.added, it.removed),
            note.into(),
        ];
        (format!("{}\t{}\t", it.id, it.time), cells)
    })
}

/// `root` ends in a slash.
pub(super) fn of_changes(changes: &ProjectChanges, root: &str) -> Vec<Row> {
    aligned(&changes.files, |it: &FileChange| {
        let path = it.path.strip_prefix(root).unwrap_or(&it.path);
        let id = match it.before {
            Some(id) => format!("{id}\t{}\t{path}", changes.since),
            None if it.deleted => format!("{}\t{TRANSIENT}\t{path}", it.after),
            None => format!("\t{}\t{path}", changes.since),
        };
        let cells = [
            [Check::Off.mark(), path].concat(),
            it.status().into(),
            format!("+{} -{}", it.added, it.removed),
            it.authors.join(", "),
        ];
        (id, cells)
    })
}

pub(super) fn of_problems(problems: &[Remark], root: &str) -> impl Iterator<Item = Row> {
    problems.iter().map(move |it| {
        let path = it.path.strip_prefix(root).unwrap_or(&it.path);
        Row {
            id: format!("{PROBLEM}{path}"),
            text: format!("[!] {path}  cannot be restored: {}", it.reason),
        }
    })
}

/// The id of each row is an argument for `History since`.
pub(super) fn of_moments(marks: Vec<HistoryMark>) -> Vec<Row> {
    let marks = marks
        .into_iter()
        .map(|it| (it.name, format!("marked {} by {}", it.time, it.author)));
    let times = TIMES.map(|(time, meaning)| (time.into(), meaning.into()));
    aligned(marks.chain(times), |(name, detail)| {
        let cells = [format!("since {name}"), detail];
        (name, cells)
    })
}
