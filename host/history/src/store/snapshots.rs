//! The table of snapshots. A snapshot that has expired or is damaged reads as none.

use std::path::Path;

use rusqlite::params;

use super::columns::{decode, encode};
use super::database::Database;
use super::error::Result;
use super::trees;
use crate::clock::now_ms;
use crate::model::ids::SnapshotId;
use crate::model::snapshot::{Captured, Snapshot};
use crate::names::name_of;

pub(crate) fn save(db: &Database, root: &Path, captured: &mut Captured) -> Result<SnapshotId> {
    let Captured { previous, new } = captured;
    trees::save(db, &mut new.disk, Some(&previous.disk))?;

    let insert = "INSERT INTO snapshots VALUES (NULL, ?, ?, ?)";
    let id = db.insert(insert, params![name_of(root), now_ms(), encode(new)])?;
    new.id = Some(id);
    Ok(id)
}

pub(crate) fn load(db: &Database, id: SnapshotId) -> Result<Option<Snapshot>> {
    with_entries(db, header(db, id)?)
}

pub(crate) fn newest(db: &Database, root: &Path) -> Result<Option<Snapshot>> {
    with_entries(db, newest_header(db, root)?)
}

pub(crate) fn newest_header(db: &Database, root: &Path) -> Result<Option<Snapshot>> {
    let query = "SELECT id FROM snapshots WHERE root = ? ORDER BY id DESC LIMIT 1";
    let newest = db.column(query, [name_of(root)])?.pop();
    newest.map_or(Ok(None), |id| header(db, id))
}

/// Reads a snapshot without the entries of its tree.
pub(super) fn header(db: &Database, id: SnapshotId) -> Result<Option<Snapshot>> {
    let query = "SELECT snapshot FROM snapshots WHERE id = ?";
    let mut rows = db.rows(query, [id], |row| Ok(decode(row.get_ref(0)?.as_blob()?)))?;
    Ok(rows.pop().flatten().map(|header| Snapshot {
        id: Some(id),
        ..header
    }))
}

fn with_entries(db: &Database, header: Option<Snapshot>) -> Result<Option<Snapshot>> {
    let Some(mut snapshot) = header else {
        return Ok(None);
    };
    Ok(trees::load(db, &mut snapshot.disk, 0)?.then_some(snapshot))
}
