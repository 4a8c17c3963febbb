//! The table of snapshots. A snapshot that has expired or is damaged reads as none.

use std::path::Path;

use rusqlite::params;

use super::columns::{decode, encode};
use super::database::Database;
use super::error::Result;
use super::trees;
use crate::clock::now_ms;
use crate::model::hash::hash;
use crate::model::ids::SnapshotId;
use crate::model::repository::GitState;
use crate::model::snapshot::{Captured, Snapshot};
use crate::names::name_of;

pub(crate) fn save(db: &Database, root: &Path, captured: &mut Captured) -> Result<SnapshotId> {
    let Captured { previous, new } = captured;
    trees::save(db, &mut new.disk, Some(&previous.disk))?;

    let repository = match &new.repository {
        Some(state) => Some(save_repository(db, state)?),
        None => None,
    };
    let query = "SELECT id FROM operations ORDER BY id DESC LIMIT 1";
    new.last_operation = db.column(query, [])?.pop();

    let id = db.insert(
        "INSERT INTO snapshots VALUES (NULL, ?, ?, ?, ?, ?)",
        params![
            name_of(root),
            now_ms(),
            encode(new),
            repository,
            new.last_operation
        ],
    )?;
    new.id = Some(id);
    Ok(id)
}

/// Returns the row that has a state.
fn save_repository(db: &Database, state: &GitState) -> Result<u64> {
    let bytes = encode(state);
    let hash = hash(&bytes);
    match db
        .column("SELECT id FROM repositories WHERE hash = ?", [hash])?
        .pop()
    {
        Some(id) => Ok(id),
        None => db.insert(
            "INSERT INTO repositories VALUES (NULL, ?, ?)",
            params![hash, bytes],
        ),
    }
}

pub(crate) fn repository(db: &Database, snapshot: SnapshotId) -> Result<Option<GitState>> {
    let query = "SELECT hash, state FROM repositories \
        WHERE id = (SELECT repository FROM snapshots WHERE id = ?)";
    let mut rows = db.rows(query, [snapshot], |row| {
        // A damaged state could still be decoded, and then move a branch anywhere.
        let bytes = row.get_ref(1)?.as_blob()?;
        let is_intact = row.get_ref(0)?.as_blob()? == hash(bytes);
        Ok(if is_intact { decode(bytes) } else { None })
    })?;
    Ok(rows.pop().flatten())
}

pub(crate) fn load(db: &Database, id: SnapshotId) -> Result<Option<Snapshot>> {
    with_entries(db, header(db, id)?)
}

pub(crate) fn newest(db: &Database, root: &Path) -> Result<Option<Snapshot>> {
    let newest = with_entries(db, newest_header(db, root)?)?;
    if let Some(snapshot) = &newest {
        db.newest_tree.replace(snapshot.disk.share());
    }
    Ok(newest)
}

pub(crate) fn newest_header(db: &Database, root: &Path) -> Result<Option<Snapshot>> {
    let query = "SELECT id FROM snapshots WHERE root = ? ORDER BY id DESC LIMIT 1";
    let newest = db.column(query, [name_of(root)])?.pop();
    newest.map_or(Ok(None), |id| header(db, id))
}

/// Reads a snapshot without the entries of its tree, and without git's state.
pub(crate) fn header(db: &Database, id: SnapshotId) -> Result<Option<Snapshot>> {
    let query = "SELECT snapshot, last_operation FROM snapshots WHERE id = ?";
    let mut rows = db.rows(query, [id], |row| {
        let last_operation = row.get(1)?;
        Ok(decode(row.get_ref(0)?.as_blob()?).map(|header| Snapshot {
            id: Some(id),
            last_operation,
            ..header
        }))
    })?;
    Ok(rows.pop().flatten())
}

fn with_entries(db: &Database, header: Option<Snapshot>) -> Result<Option<Snapshot>> {
    let Some(mut snapshot) = header else {
        return Ok(None);
    };
    if let Some(id) = snapshot.id {
        snapshot.repository = repository(db, id)?;
    }

    let known = db.newest_tree.borrow();
    Ok(trees::load(db, &mut snapshot.disk, Some(&known), 0)?.then_some(snapshot))
}
