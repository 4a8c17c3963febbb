//! The table of directories. Snapshots share the rows of those that have not changed.

use std::collections::{BTreeMap, BTreeSet};

use rusqlite::params;

use super::columns::{decode, encode};
use super::database::Database;
use super::error::Result;
use crate::model::ids::{TreeId, VersionId};
use crate::model::stamp::Stamp;
use crate::model::tree::{DEPTH_MAX, Entry, Gap, Kind, Source, Tree};

/// The rows that some snapshots need.
#[derive(Debug, Default)]
pub(super) struct Pins {
    pub(super) trees: BTreeSet<TreeId>,
    /// With the length of their contents.
    pub(super) versions: BTreeMap<VersionId, u64>,
}

impl Pins {
    pub(super) fn add(&mut self, db: &Database, top: &Tree) -> Result {
        let mut rest = Vec::from_iter(top.id);
        while let Some(id) = rest.pop() {
            if !self.trees.insert(id) {
                continue;
            }

            for (_, entry) in read(db, id)?.unwrap_or_default() {
                rest.extend(entry.tree().and_then(|tree| tree.id));
                if let Some(version) = entry.version() {
                    self.versions.insert(version, entry.stamp.len);
                }
            }
        }
        Ok(())
    }
}

/// Reads the entries of a tree and of those below it. Returns false if its row is lost. The rows
/// that a `known` tree of the same directory has are not read again.
pub(super) fn load(
    db: &Database,
    tree: &mut Tree,
    known: Option<&Tree>,
    depth: usize,
) -> Result<bool> {
    if let Some(same) = known.filter(|known| *known == tree) {
        *tree = same.share();
        return Ok(true);
    }

    let entries = match tree.id {
        Some(id) if depth <= DEPTH_MAX => read(db, id)?,
        _ => None,
    };
    let Some(mut entries) = entries else {
        return Ok(false);
    };

    for (name, entry) in &mut entries {
        let Kind::Directory(inner) = &mut entry.kind else {
            continue;
        };
        let known = known.and_then(|known| known.child(name)?.tree());
        if !load(db, inner, known, depth + 1)? {
            entry.kind = Kind::Unread(Gap::Other("its snapshot is damaged".into()));
            entry.stamp = Stamp::default();
        }
    }
    tree.entries = entries.into();
    Ok(true)
}

/// Gives a tree a row, and adds only those that an earlier tree of the same directory lacks.
pub(super) fn save(db: &Database, tree: &mut Tree, old: Option<&Tree>) -> Result {
    if old == Some(tree) {
        return Ok(());
    }

    for (name, entry) in tree.entries_mut() {
        let Kind::Directory(inner) = &mut entry.kind else {
            continue;
        };
        let is_reference = inner.id.is_some() && inner.entries.is_empty();
        if !is_reference {
            save(db, inner, old.and_then(|old| old.child(name)?.tree()))?;
        }
    }

    let unchanged = old.filter(|old| old.entries == tree.entries);
    let id = match unchanged.and_then(|old| old.id) {
        Some(id) => id,
        None => db.insert(
            "INSERT INTO trees VALUES (NULL, ?)",
            [encode(&*tree.entries)],
        )?,
    };
    tree.id = Some(id);
    Ok(())
}

/// Removes the references to versions that no longer exist, with the hashes of their contents.
pub(super) fn scrub(db: &Database, why: &str) -> Result {
    db.newest_tree.take();

    let present = BTreeSet::<VersionId>::from_iter(db.column("SELECT id FROM versions", [])?);

    for id in db.column("SELECT id FROM trees", [])? {
        let mut entries = read(db, id)?.unwrap_or_default();
        let mut is_changed = false;
        for (_, entry) in &mut entries {
            if entry
                .version()
                .is_some_and(|version| !present.contains(&version))
            {
                entry.kind = Kind::File(Source::Nowhere(Gap::Other(why.into())));
                is_changed = true;
            }
        }

        if is_changed {
            let update = "UPDATE trees SET entries = ? WHERE id = ?";
            db.sql.execute(update, params![encode(&entries), id])?;
        }
    }
    Ok(())
}

fn read(db: &Database, id: TreeId) -> Result<Option<Vec<(String, Entry)>>> {
    let query = "SELECT entries FROM trees WHERE id = ?";
    let mut rows = db.rows(query, [id], |row| Ok(decode(row.get_ref(0)?.as_blob()?)))?;
    Ok(rows.pop().flatten())
}
