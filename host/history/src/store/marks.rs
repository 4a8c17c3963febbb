//! The table of marks: the names that users and tools give to moments of a project.

use std::path::Path;

use apex_replica::stored::history::HistoryMark;
use jiff::tz::TimeZone;
use rusqlite::params;

use super::changes::Since;
use super::database::Database;
use super::error::Result;
use super::{manifest, snapshots};
use crate::clock::{local_time, now_ms};
use crate::model::author::Author;
use crate::model::ids::SnapshotId;
use crate::model::snapshot::Snapshot;
use crate::names::name_of;

const MARK_COUNT_MAX: u64 = 1000;

/// The thing that a new mark names.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Marked {
    Time,
    Snapshot(SnapshotId),
    /// Only a time, because the snapshot could not be taken.
    FailedSnapshot,
}

#[derive(Debug)]
pub(crate) struct Mark {
    pub(crate) time: String,
    /// Whether it was meant to have a snapshot of the present format.
    pub(crate) is_whole: bool,
    pub(crate) snapshot: Option<Snapshot>,
}

pub(crate) fn set(
    db: &Database,
    root: &Path,
    name: &str,
    author: &Author,
    marked: Marked,
) -> Result {
    let snapshot = match marked {
        Marked::Time => None,
        Marked::Snapshot(id) => Some(id.raw()),
        // No snapshot has this id, so it reads as one that has expired.
        Marked::FailedSnapshot => Some(0),
    };

    db.sql.execute(
        "REPLACE INTO marks SELECT ?, ?, ?, ?, ifnull(max(id), 0), NULL, ? FROM versions",
        params![name_of(root), name, now_ms(), author, snapshot],
    )?;
    db.sql.execute(
        "DELETE FROM marks WHERE rowid NOT IN \
         (SELECT rowid FROM marks ORDER BY rowid DESC LIMIT ?)",
        [MARK_COUNT_MAX],
    )?;
    Ok(())
}

/// Returns the marks of a project and of the directories around it, newest first.
pub(crate) fn list(db: &Database, root: &Path) -> Result<Vec<(HistoryMark, Since)>> {
    let zone = TimeZone::system();
    let query = "SELECT name, time_ms, author, nullif(last_version, 0) FROM marks \
        WHERE instr(? || '/', rtrim(root, '/') || '/') = 1 ORDER BY rowid DESC";
    db.rows(query, [name_of(root)], |row| {
        let mark = HistoryMark {
            name: row.get(0)?,
            time_ms: row.get(1)?,
            time: local_time(row.get(1)?, &zone),
            author: row.get(2)?,
        };
        Ok((mark, Since::Version(row.get(3)?)))
    })
}

/// Returns the names of the marks that have a snapshot, newest first.
pub(crate) fn with_snapshots(db: &Database, root: &Path) -> Result<Vec<String>> {
    let query = "SELECT name FROM marks WHERE root = ? \
        AND (length(manifest) OR snapshot IN (SELECT id FROM snapshots)) ORDER BY rowid DESC";
    db.column(query, [name_of(root)])
}

pub(crate) fn find(db: &Database, root: &Path, name: &str) -> Result<Option<Mark>> {
    let query = "SELECT time_ms, snapshot, manifest FROM marks WHERE root = ? AND name = ?";
    let mut rows = db.rows(query, params![name_of(root), name], |row| {
        <(u64, Option<SnapshotId>, Option<Vec<u8>>)>::try_from(row)
    })?;
    let Some((time_ms, id, manifest)) = rows.pop() else {
        return Ok(None);
    };

    let snapshot = match (id, manifest) {
        (Some(id), _) => snapshots::load(db, id)?,
        (None, Some(bytes)) => manifest::read(db, &bytes)?,
        (None, None) => None,
    };
    Ok(Some(Mark {
        time: local_time(time_ms, &TimeZone::system()),
        is_whole: id.is_some(),
        snapshot,
    }))
}
