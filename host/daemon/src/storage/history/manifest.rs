//! A snapshot's entry for each path. A manifest is stored with its mark, as deflated postcard.

use std::collections::BTreeMap;
use std::path::Path;

use miniz_oxide::deflate::compress_to_vec;
use miniz_oxide::inflate::decompress_to_vec_with_limit;
use rusqlite::params;
use serde::{Deserialize, Serialize};

use super::database::Database;
use super::error::Result;
use crate::storage::files::name_of;

const DECODED_LEN_MAX: usize = 256 << 20;

#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct Manifest {
    pub(super) started_ms: u64,
    /// The newest version of any file when the snapshot started.
    pub(super) last_version: u64,
    /// By relative name.
    pub(crate) entries: BTreeMap<String, Entry>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Entry {
    pub(crate) disk: OnDisk,
    /// A hash of the metadata that changes with the contents, or 0.
    pub(crate) stamp: u64,
    /// The version of a modified buffer.
    pub(crate) unsaved: Option<u64>,
}

/// Encoded by index: add variants at the end only.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum OnDisk {
    #[default]
    Missing,
    Directory,
    Ignored,
    /// It has no version, for this reason.
    Skipped(String),
    Stored {
        version: u64,
        mode: u32,
    },
}

impl Manifest {
    /// Returns a path's entry. Nothing counts as missing in a directory that was not read, or else
    /// a change to `.gitignore` would make old files look new.
    pub(crate) fn entry(&self, name: &str) -> Entry {
        let unread_parent = || {
            let mut parents = name.rmatch_indices('/');
            let nearest = parents.find_map(|(end, _)| self.entries.get(&name[..end]));
            nearest.filter(|it| matches!(it.disk, OnDisk::Ignored | OnDisk::Skipped(_)))
        };
        let entry = self.entries.get(name).or_else(unread_parent);
        entry.cloned().unwrap_or_default()
    }

    /// Returns the id above which a file's versions are later than the snapshot.
    pub(crate) fn boundary(&self, name: &str) -> u64 {
        let entry = self.entry(name);
        let own = entry.version().max(entry.unsaved);
        self.last_version.max(own.unwrap_or_default())
    }

    pub(super) fn encode(&self) -> Vec<u8> {
        let bytes = postcard::to_allocvec(self).expect("a manifest always encodes");
        compress_to_vec(&bytes, 3)
    }

    pub(super) fn decode(bytes: &[u8]) -> Option<Self> {
        postcard::from_bytes(&decompress_to_vec_with_limit(bytes, DECODED_LEN_MAX).ok()?).ok()
    }
}

impl Entry {
    pub(crate) const fn version(&self) -> Option<u64> {
        match self.disk {
            OnDisk::Stored { version, .. } => Some(version),
            _ => None,
        }
    }

    pub(crate) const fn mode(&self) -> Option<u32> {
        match self.disk {
            OnDisk::Stored { mode, .. } => Some(mode),
            _ => None,
        }
    }

    pub(crate) const fn exists(&self) -> bool {
        self.unsaved.is_some() || !matches!(self.disk, OnDisk::Missing | OnDisk::Directory)
    }
}

/// Adds a manifest to a mark. The oldest ones are dropped beyond `len_max` bytes, except for four.
pub(super) fn attach(db: &Database, root: &Path, name: &str, bytes: &[u8], len_max: u64) -> Result {
    db.sql.execute(
        "UPDATE marks SET manifest = ? WHERE root = ? AND name = ?",
        params![bytes, name_of(root), name],
    )?;
    db.sql.execute(
        "UPDATE marks SET manifest = NULL WHERE rowid IN (SELECT id FROM (\
         SELECT rowid AS id, sum(length(manifest)) OVER newer AS len, count(*) OVER newer AS place \
         FROM marks WHERE length(manifest) WINDOW newer AS (ORDER BY rowid DESC)\
         ) WHERE len > ? AND place > 4)",
        [len_max],
    )?;
    Ok(())
}

/// Returns the names of a directory's snapshots, newest first.
pub(super) fn names(db: &Database, root: &Path) -> Result<Vec<String>> {
    let query = "SELECT name FROM marks WHERE root = ? AND length(manifest) ORDER BY rowid DESC";
    db.rows(query, [name_of(root)], |row| row.get(0))
}

pub(super) fn read(db: &Database, root: &Path, name: &str) -> Result<Option<Vec<u8>>> {
    let query = "SELECT manifest FROM marks WHERE root = ? AND name = ? AND length(manifest)";
    let mut rows = db.rows(query, params![name_of(root), name], |row| row.get(0))?;
    Ok(rows.pop())
}
