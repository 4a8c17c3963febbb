//! The rows of the timeline.

use std::collections::BTreeSet;
use std::path::Path;

use apex_core::protocol::v2::extension::timeline::{Operation, OperationKind, Remark};
use jiff::tz::TimeZone;
use rusqlite::{Params, params};
use serde::{Deserialize, Serialize};

use super::database::Database;
use super::error::Result;
use super::tree::{decode, encode};
use super::version::local_time;
use crate::storage::files::name_of;

/// An operation as it is stored.
#[derive(Clone, Debug, Default)]
pub(crate) struct Record {
    /// 0 until it is saved.
    pub(crate) id: u64,
    pub(crate) time_ms: u64,
    pub(crate) before: Option<u64>,
    pub(crate) after: Option<u64>,
    pub(crate) about: About,
    pub(crate) paths: Paths,
    pub(crate) note: String,
}

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct About {
    pub(crate) kind: OperationKind,
    pub(crate) author: String,
    pub(crate) summary: String,
    pub(crate) mark: String,
    pub(crate) command: String,
    pub(crate) file_count: u64,
    pub(crate) undoes: Vec<u64>,
    pub(crate) problems: Vec<Remark>,
    pub(crate) kept: Vec<Remark>,
}

/// The relative paths that an operation is about.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Paths {
    pub(crate) named: PathSet,
    /// Whether it changes nothing else.
    pub(crate) is_confined: bool,
    /// These are stored even if they are ignored.
    pub(crate) at_risk: PathSet,
    /// Whether the named files are stored although git has them.
    pub(crate) needs_copies: bool,
}

/// Files, and directories with everything in them.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct PathSet(pub(crate) BTreeSet<String>);

impl PathSet {
    pub(crate) fn of(names: impl IntoIterator<Item = impl AsRef<str>>) -> Self {
        let trim = |name: &str| name.trim_end_matches('/').to_owned();
        Self(names.into_iter().map(|it| trim(it.as_ref())).collect())
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(crate) fn covers(&self, path: &str) -> bool {
        let mut ends = path.match_indices('/').map(|(end, _)| end);
        !self.is_empty() && (self.0.contains(path) || ends.any(|end| self.0.contains(&path[..end])))
    }

    /// Returns whether one of them is inside a directory.
    pub(crate) fn enters(&self, directory: &str) -> bool {
        if self.is_empty() {
            return false;
        }
        let prefix = format!("{directory}/");
        let next = self.0.range(prefix.clone()..).next();
        next.is_some_and(|it| it.starts_with(&prefix))
    }

    pub(crate) fn touches(&self, path: &str) -> bool {
        self.covers(path) || self.enters(path)
    }
}

impl Record {
    pub(crate) fn is_open(&self) -> bool {
        self.before.is_some() && self.after.is_none()
    }

    pub(crate) fn describe(&self) -> Operation {
        let about = self.about.clone();
        Operation {
            id: self.id,
            time_ms: self.time_ms,
            time: local_time(self.time_ms, &TimeZone::system()),
            author: about.author,
            summary: about.summary,
            kind: about.kind,
            file_count: about.file_count,
            running: self.is_open(),
            undone: false,
            undoes: about.undoes,
            command: about.command,
            problems: about.problems,
            kept: about.kept,
        }
    }

    /// Returns its id.
    pub(super) fn save(&self, db: &Database, root: &Path) -> Result<u64> {
        db.insert(
            "REPLACE INTO operations VALUES (nullif(?, 0), ?, ?, ?, ?, ?, ?, ?)",
            params![
                self.id,
                name_of(root),
                self.time_ms,
                self.before,
                self.after,
                encode(&self.about),
                encode(&self.paths),
                self.note
            ],
        )
    }
}

/// Returns a project's operations without their paths and notes, newest first.
pub(super) fn list(db: &Database, root: &Path) -> Result<Vec<Record>> {
    select(db, "x'', ''", "root = ? ORDER BY id DESC", [name_of(root)])
}

pub(super) fn find(db: &Database, root: &Path, id: u64) -> Result<Option<Record>> {
    let key = params![name_of(root), id.cast_signed()];
    Ok(select(db, "paths, note", "root = ? AND id = ?", key)?.pop())
}

/// Returns those that have not ended.
pub(super) fn open(db: &Database, root: &Path) -> Result<Vec<Record>> {
    let filter = "root = ? AND before NOT NULL AND after IS NULL";
    select(db, "paths, note", filter, [name_of(root)])
}

fn select(db: &Database, details: &str, filter: &str, key: impl Params) -> Result<Vec<Record>> {
    let query = format!(
        "SELECT id, time_ms, before, after, operation, {details} FROM operations WHERE {filter}"
    );
    let rows = db.rows(&query, key, |row| {
        let Some(about) = decode(row.get_ref(4)?.as_blob()?) else {
            return Ok(None);
        };
        Ok(Some(Record {
            id: row.get(0)?,
            time_ms: row.get(1)?,
            before: row.get(2)?,
            after: row.get(3)?,
            about,
            paths: decode(row.get_ref(5)?.as_blob()?).unwrap_or_default(),
            note: row.get(6)?,
        }))
    })?;
    Ok(rows.into_iter().flatten().collect())
}
