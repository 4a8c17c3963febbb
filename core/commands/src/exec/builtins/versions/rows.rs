//! The rows of the history lists.
//!
//! A list is named after a file, or after a project's root with its slash. A row's id has the
//! version, its label and the rest of the path, so any UI can act on it.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::model::panel::Check;
use apex_replica::model::table::TableRow;
use apex_replica::protocol::versions::{FileVersion, ProjectChanges};
use apex_replica::stored::history::{FileChange, HistoryMark, Remark};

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

pub(super) fn of_versions(versions: &[FileVersion]) -> Vec<TableRow> {
    let current = versions.iter().find(|it| it.current).map(|it| it.id);
    let row = |version: &FileVersion| {
        let note = if current == Some(version.id) {
            "current"
        } else {
            ""
        };
        let cells = [
            version.time.clone(),
            version.author.clone(),
            version.reason.clone(),
            format!("+{} -{}", version.added, version.removed),
            note.into(),
        ];
        TableRow::new(format!("{}\t{}\t", version.id, version.time), cells)
    };
    versions.iter().map(row).collect()
}

/// `root` ends in a slash.
pub(super) fn of_changes(changes: &ProjectChanges, root: &str) -> Vec<TableRow> {
    let row = |file: &FileChange| {
        let path = file.path.strip_prefix(root).unwrap_or(&file.path);
        let id = match file.before {
            Some(id) => format!("{id}\t{}\t{path}", changes.since),
            None if file.deleted => format!("{}\t{TRANSIENT}\t{path}", file.after),
            None => format!("\t{}\t{path}", changes.since),
        };
        let cells = [
            path.into(),
            file.status().into(),
            format!("+{} -{}", file.added, file.removed),
            file.authors.join(", "),
        ];
        TableRow {
            check: Some(Check::Off),
            ..TableRow::new(id, cells)
        }
    };
    changes.files.iter().map(row).collect()
}

pub(super) fn of_problems(problems: &[Remark], root: &str) -> impl Iterator<Item = TableRow> {
    problems.iter().map(move |problem| {
        let path = problem.path.strip_prefix(root).unwrap_or(&problem.path);
        let text = format!("[!] {path}  cannot be restored: {}", problem.reason);
        TableRow::new(format!("{PROBLEM}{path}"), [text])
    })
}

/// The id of each row is an argument for `History since`.
pub(super) fn of_moments(marks: Vec<HistoryMark>) -> Vec<TableRow> {
    let marks = marks
        .into_iter()
        .map(|it| (it.name, format!("marked {} by {}", it.time, it.author)));
    let times = TIMES.map(|(time, meaning)| (time.into(), meaning.into()));
    let row = |(name, detail): (String, String)| {
        let cells = [format!("since {name}"), detail];
        TableRow::new(name, cells)
    };
    marks.chain(times).map(row).collect()
}
