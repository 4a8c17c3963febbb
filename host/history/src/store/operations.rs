//! The table of operations.

use std::path::{Path, PathBuf};

use rusqlite::{Params, params};

use super::columns::{decode, encode};
use super::database::Database;
use super::error::Result;
use super::marks::{self, Marked};
use crate::model::ids::{OperationId, SnapshotId};
use crate::model::operation::{Boundary, Job, NewRecord, Record, Stage};
use crate::names::{name_of, path_of};

/// Selects the operations of a root that have not ended.
const OPEN: &str = "root = ? AND before NOT NULL AND after IS NULL";

/// Stores an operation that begins or ends at a new snapshot.
pub(crate) fn save_boundary(
    db: &Database,
    root: &Path,
    boundary: &Boundary,
    snapshot: SnapshotId,
) -> Result<Record> {
    let since = |before| Stage::Ended {
        before,
        after: snapshot,
    };

    match boundary {
        Boundary::Begins(new) => add(db, root, new, Stage::Running { before: snapshot }),
        Boundary::Marks(new) => add(db, root, new, since(snapshot)),
        Boundary::EndsSince(before, new) => add(db, root, new, since(*before)),
        Boundary::Ends(record) => end(db, root, record, snapshot),
    }
}

/// Stores a new operation, and sets its mark on its first snapshot.
pub(crate) fn add(db: &Database, root: &Path, new: &NewRecord, stage: Stage) -> Result<Record> {
    let NewRecord {
        time_ms,
        about,
        paths,
        note,
        details,
    } = new.clone();
    if !about.mark.is_empty() {
        let marked = stage.before().map_or(Marked::Time, Marked::Snapshot);
        marks::set(db, root, &about.mark, &about.author, marked)?;
    }

    let id = db.insert(
        "INSERT INTO operations VALUES (NULL, ?, ?, ?, ?, ?, ?, ?, ?, NULL)",
        params![
            name_of(root),
            time_ms,
            stage.before(),
            stage.after(),
            encode(&about),
            encode(&paths),
            note,
            encode(&details)
        ],
    )?;
    Ok(Record {
        id,
        stage,
        time_ms,
        about,
        paths,
        note,
        details,
    })
}

/// Only an interrupted operation keeps its job.
pub(crate) fn end(
    db: &Database,
    root: &Path,
    record: &Record,
    after: SnapshotId,
) -> Result<Record> {
    let before = record
        .stage
        .before()
        .expect("only a running operation ends");
    let about = &record.about;
    if !about.mark.is_empty() {
        let name = format!("{}-end", about.mark);
        marks::set(db, root, &name, &about.author, Marked::Snapshot(after))?;
    }

    db.sql.execute(
        "REPLACE INTO operations VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, \
         (SELECT job FROM operations WHERE id = ?1 AND ?10))",
        params![
            record.id,
            name_of(root),
            record.time_ms,
            before,
            after,
            encode(about),
            encode(&record.paths),
            record.note,
            encode(&record.details),
            record.details.is_interrupted
        ],
    )?;
    Ok(Record {
        stage: Stage::Ended { before, after },
        ..record.clone()
    })
}

/// Stores what has become known of a running operation.
pub(crate) fn update(db: &Database, record: &Record) -> Result {
    db.sql.execute(
        "UPDATE operations SET operation = ?, paths = ?, details = ? WHERE id = ?",
        params![
            encode(&record.about),
            encode(&record.paths),
            encode(&record.details),
            record.id
        ],
    )?;
    Ok(())
}

pub(crate) fn set_job(db: &Database, id: OperationId, job: Option<&Job>) -> Result {
    let update = "UPDATE operations SET job = ? WHERE id = ?";
    db.sql.execute(update, params![job.map(encode), id])?;
    Ok(())
}

pub(crate) fn job(db: &Database, id: OperationId) -> Result<Option<Job>> {
    let query = "SELECT job FROM operations WHERE id = ? AND job NOT NULL";
    let mut rows = db.rows(query, [id], |row| Ok(decode(row.get_ref(0)?.as_blob()?)))?;
    Ok(rows.pop().flatten())
}

/// Removes an operation, unless its project has a later one.
pub(crate) fn remove_if_last(db: &Database, root: &Path, id: OperationId) -> Result {
    let delete = "DELETE FROM operations \
        WHERE id = ?1 AND id = (SELECT max(id) FROM operations WHERE root = ?2)";
    db.sql.execute(delete, params![id, name_of(root)])?;
    Ok(())
}

/// Returns the projects that have operations which have not ended.
pub(crate) fn open_roots(db: &Database) -> Result<Vec<PathBuf>> {
    let query = "SELECT DISTINCT root FROM operations WHERE before NOT NULL AND after IS NULL";
    db.rows(query, [], |row| Ok(path_of(&row.get::<_, String>(0)?)))
}

pub(crate) fn remove(db: &Database, id: OperationId) -> Result {
    db.sql
        .execute("DELETE FROM operations WHERE id = ?", [id])?;
    Ok(())
}

/// Returns a project's operations without their paths and notes, newest first.
pub(crate) fn list(db: &Database, root: &Path) -> Result<Vec<Record>> {
    select(db, "x'', ''", "root = ? ORDER BY id DESC", [name_of(root)])
}

pub(crate) fn find(db: &Database, root: &Path, id: OperationId) -> Result<Option<Record>> {
    let key = params![name_of(root), id];
    Ok(select(db, "paths, note", "root = ? AND id = ?", key)?.pop())
}

/// Returns the newest snapshot at which one of a project's operations begins or ends.
pub(crate) fn last_boundary(db: &Database, root: &Path) -> Result<Option<SnapshotId>> {
    let query = "SELECT ifnull(after, before) FROM operations WHERE root = ? AND before NOT NULL \
        ORDER BY 1 DESC LIMIT 1";
    Ok(db.column(query, [name_of(root)])?.pop())
}

/// Returns the operations that have not ended.
pub(crate) fn open(db: &Database, root: &Path) -> Result<Vec<Record>> {
    select(db, "paths, note", OPEN, [name_of(root)])
}

/// Returns only their ids.
pub(crate) fn open_ids(db: &Database, root: &Path) -> Result<Vec<OperationId>> {
    let query = format!("SELECT id FROM operations WHERE {OPEN}");
    db.rows(&query, [name_of(root)], |row| row.get(0))
}

fn select(db: &Database, bulky: &str, filter: &str, key: impl Params) -> Result<Vec<Record>> {
    let query = format!(
        "SELECT id, time_ms, before, after, operation, {bulky}, ifnull(details, x'') \
         FROM operations WHERE {filter}"
    );
    let rows = db.rows(&query, key, |row| {
        let Some(about) = decode(row.get_ref(4)?.as_blob()?) else {
            return Ok(None);
        };
        let stage = match (row.get(2)?, row.get(3)?) {
            (None, _) => Stage::WithoutFiles,
            (Some(before), None) => Stage::Running { before },
            (Some(before), Some(after)) => Stage::Ended { before, after },
        };

        Ok(Some(Record {
            id: row.get(0)?,
            stage,
            time_ms: row.get(1)?,
            about,
            paths: decode(row.get_ref(5)?.as_blob()?).unwrap_or_default(),
            note: row.get(6)?,
            details: decode(row.get_ref(7)?.as_blob()?).unwrap_or_default(),
        }))
    })?;
    Ok(rows.into_iter().flatten().collect())
}
