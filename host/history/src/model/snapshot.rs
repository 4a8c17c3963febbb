//! A project at one moment, and the rows that hold it.

use std::collections::BTreeMap;
use std::path::Path;

use rusqlite::params;
use serde::{Deserialize, Serialize};

use super::database::Database;
use super::error::Result;
use super::tree::{Entry, Tree, decode, encode};
use super::version::{Hash, now_ms};
use crate::storage::files::name_of;

#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct Snapshot {
    #[serde(skip)]
    pub(crate) id: u64,
    pub(crate) disk: Tree,
    /// The versions of the modified buffers, by relative name.
    pub(crate) unsaved: BTreeMap<String, u64>,
    pub(crate) extent: Extent,
    /// When the listing of the whole tree started.
    pub(crate) started_ms: u64,
    /// The newest version of any file when the snapshot started.
    pub(crate) last_version: u64,
    /// Identifies the settings that decided which files are stored.
    pub(crate) policy: Hash,
}

/// How much of the project was read. Stored by index.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Extent {
    /// Some paths. Nothing is known of the others.
    #[default]
    Paths,
    /// Some paths. The others are as in the last whole snapshot.
    Patched,
    Whole,
}

impl Snapshot {
    pub(crate) fn entry(&self, name: &str) -> Option<&Entry> {
        self.disk.get(name)
    }

    /// Returns the id above which a file's versions are later than the snapshot.
    pub(crate) fn boundary(&self, name: &str) -> u64 {
        let own = self.entry(name).and_then(Entry::version);
        let own = own.max(self.unsaved.get(name).copied());
        self.last_version.max(own.unwrap_or_default())
    }

    /// Reads it without the entries of its tree.
    pub(super) fn header(db: &Database, id: u64) -> Result<Option<Self>> {
        let query = "SELECT snapshot FROM snapshots WHERE id = ?";
        let mut rows = db.rows(query, [id], |row| Ok(decode(row.get_ref(0)?.as_blob()?)))?;
        Ok(rows.pop().flatten().map(|it| Self { id, ..it }))
    }

    /// Returns none if it has expired or is damaged.
    pub(super) fn load(db: &Database, id: u64) -> Result<Option<Self>> {
        let Some(mut snapshot) = Self::header(db, id)? else {
            return Ok(None);
        };
        Ok(snapshot.disk.load(db, 0)?.then_some(snapshot))
    }

    pub(super) fn newest_header(db: &Database, root: &Path) -> Result<Option<Self>> {
        let query = "SELECT id FROM snapshots WHERE root = ? ORDER BY id DESC LIMIT 1";
        let newest = db.ids(query, [name_of(root)])?.pop();
        newest.map_or(Ok(None), |id| Self::header(db, id))
    }

    pub(super) fn newest(db: &Database, root: &Path) -> Result<Option<Self>> {
        Self::newest_header(db, root)?.map_or(Ok(None), |it| Self::load(db, it.id))
    }

    pub(super) fn save(&mut self, db: &Database, root: &Path, previous: &Self) -> Result {
        self.disk.save(db, Some(&previous.disk))?;
        let insert = "INSERT INTO snapshots VALUES (NULL, ?, ?, ?)";
        self.id = db.insert(insert, params![name_of(root), now_ms(), encode(self)])?;
        Ok(())
    }
}
