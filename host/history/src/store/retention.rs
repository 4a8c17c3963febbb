//! Removes versions and snapshots: those that exceed the limits, and those that the user wants
//! forgotten. A version stays as long as a snapshot needs it.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use rusqlite::params;

use super::database::Database;
use super::delta::Delta;
use super::error::Result;
use super::policy::Policy;
use super::trees::{self, Pins};
use super::{origins, snapshots};
use crate::model::ids::{SnapshotId, TreeId, VersionId};
use crate::names::name_of;

pub(super) const USED_LEN: &str = "SELECT (page_count - freelist_count) * page_size \
    FROM pragma_page_count, pragma_freelist_count, pragma_page_size";
/// Selects the versions that were made in a buffer, which may exist nowhere else.
const DRAFTS: &str = "author != 'disk' AND id NOT IN backups";
pub(super) const FORGOTTEN: &str = "its versions were forgotten";
const DISPLACED: &str = "it was large, and has made room for smaller files; raise history.size";
/// A version that takes this many bytes is large.
const LARGE_LEN: u64 = 64 << 10;
const OPERATION_COUNT_MAX: u64 = 5000;

/// Why the store has grown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Growth {
    Versions,
    /// A snapshot removes neither drafts nor the newest operation.
    Snapshot,
}

/// The space that the store has for a snapshot.
#[derive(Debug)]
pub(crate) enum Capacity {
    Enough,
    Limited {
        /// The bytes that all snapshots can have without removing a draft.
        len: u64,
        /// The versions that running operations need, with their lengths.
        pinned: BTreeMap<VersionId, u64>,
    },
}

/// Erases the versions, marks and operations at or under a path. Returns the number of versions.
pub(super) fn erase(db: &Database, path: &Path) -> Result<u64> {
    origins::erase(db, path)?;

    let mut count = 0;
    for file in db.files_under(path)? {
        count += db
            .sql
            .execute("DELETE FROM versions WHERE file = ?", [file.id])?;
    }
    let mut row_count = count;
    for table in ["marks", "operations", "snapshots"] {
        let delete = format!("DELETE FROM {table} WHERE instr(root || '/', ? || '/') = 1");
        let name = name_of(path);
        row_count += db.sql.execute(&delete, [name.trim_end_matches('/')])?;
    }
    // A job has lines of its files.
    let drop_jobs = "UPDATE operations SET job = NULL WHERE instr(? || '/', root || '/') = 1";
    db.sql.execute(drop_jobs, [name_of(path)])?;
    if row_count > 0 {
        collect_garbage(db)?;
        trees::scrub(db, FORGOTTEN)?;
    }
    remove_unused_files(db)?;
    Ok(count as u64)
}

/// Removes everything that is too old, and the operations beyond their limit.
pub(super) fn expire(db: &Database, policy: &Policy, now_ms: u64) -> Result {
    let oldest = now_ms.saturating_sub(policy.age_ms_max());
    let mut count = 0;
    for table in ["marks", "operations", "snapshots"] {
        let delete = format!("DELETE FROM {table} WHERE time_ms < ?");
        count += db.sql.execute(&delete, [oldest])?;
    }
    count += db.sql.execute(
        "DELETE FROM operations WHERE id NOT IN \
         (SELECT id FROM operations ORDER BY id DESC LIMIT ?)",
        [OPERATION_COUNT_MAX],
    )?;
    let mut old: Vec<VersionId> =
        db.column("SELECT id FROM versions WHERE seen_ms < ?", [oldest])?;
    if count == 0 && old.is_empty() {
        return Ok(());
    }
    let pins = collect_garbage(db)?;
    old.retain(|id| !pins.versions.contains_key(id));
    remove_versions(db, &old)
}

/// Removes the oldest contents until the store fits, or only one version is left.
pub(super) fn shrink(
    db: &Database,
    policy: &Policy,
    running: &[SnapshotId],
    growth: Growth,
) -> Result {
    let len_max = policy.store_len_max();
    while db.number(USED_LEN)? > len_max {
        let pins = collect_garbage(db)?;
        let unpinned = |filter: &str| -> Result<Vec<(VersionId, u64)>> {
            let query = format!("SELECT id, seen_ms FROM versions WHERE {filter} ORDER BY 2, 1");
            let mut all = db.rows(&query, [], |row| Ok((row.get(0)?, row.get(1)?)))?;
            all.retain(|(id, _)| !pins.versions.contains_key(id));
            Ok(all)
        };
        let ids = |rows: &[(VersionId, u64)]| Vec::from_iter(rows.iter().map(|it| it.0));
        let unused = unpinned("id IN backups")?;
        if !unused.is_empty() {
            remove_versions(db, &ids(&unused))?;
            continue;
        }
        if db.number(USED_LEN)? <= len_max {
            break;
        }
        if remove_large_copies(db, policy, running)? {
            continue;
        }
        let versions = match growth {
            Growth::Versions => unpinned("id < (SELECT max(id) FROM versions)")?,
            Growth::Snapshot => unpinned(&format!("NOT ({DRAFTS})"))?,
        };
        let older = expendable_snapshots(db, running, true)?;
        let timeline_len = db
            .number(USED_LEN)?
            .saturating_sub(len_of(db, "id NOT IN backups")?);
        let is_crowding = timeline_len > len_max / 2 && !older.is_empty();
        let snapshots = match growth {
            Growth::Versions if !is_crowding => expendable_snapshots(db, running, false)?,
            _ => older,
        };
        let is_older =
            |(_, time_ms): &(SnapshotId, u64)| versions.first().is_none_or(|it| it.1 > *time_ms);
        if is_crowding || snapshots.first().is_some_and(is_older) {
            for (id, _) in &snapshots[..snapshots.len().div_ceil(8)] {
                db.sql.execute("DELETE FROM snapshots WHERE id = ?", [id])?;
            }
        } else if !versions.is_empty() {
            remove_versions(db, &ids(&versions[..versions.len().div_ceil(16)]))?;
        } else {
            break;
        }
    }
    Ok(())
}

/// Removes the oldest large files from their snapshots if such files fill much of the store, so
/// that the output of builds does not push out whole operations. Returns whether it removed any.
fn remove_large_copies(db: &Database, policy: &Policy, running: &[SnapshotId]) -> Result<bool> {
    let query = "SELECT id, length(delta) FROM versions \
        WHERE id IN backups AND length(delta) >= ? ORDER BY seen_ms, id";
    let mut large: Vec<(VersionId, u64)> =
        db.rows(query, [LARGE_LEN], |row| Ok((row.get(0)?, row.get(1)?)))?;
    if large.iter().map(|(_, len)| len).sum::<u64>() < policy.store_len_max() / 4 {
        return Ok(false);
    }

    // A mark promises the whole project.
    let expendable = expendable_snapshots(db, running, true)?;
    let marked: Vec<SnapshotId> =
        db.column("SELECT snapshot FROM marks WHERE snapshot NOT NULL", [])?;
    let mut whole: Vec<SnapshotId> = db.column("SELECT id FROM snapshots", [])?;
    let expendable = BTreeSet::from_iter(expendable.into_iter().map(|(id, _)| id));
    whole.retain(|id| !expendable.contains(id) || marked.contains(id));
    let needed = pins(db, &whole)?.versions;
    large.retain(|(id, _)| !needed.contains_key(id));

    let mut excess = db.number(USED_LEN)?.saturating_sub(policy.store_len_max());
    let mut removed = Vec::new();
    for (id, len) in large {
        removed.push(id);
        excess = excess.saturating_sub(len);
        if excess == 0 {
            break;
        }
    }
    if removed.is_empty() {
        return Ok(false);
    }

    remove_versions(db, &removed)?;
    trees::scrub(db, DISPLACED)?;
    Ok(true)
}

/// Returns whether a snapshot can add `wanted_len` bytes.
pub(crate) fn capacity(
    db: &Database,
    policy: &Policy,
    running: &[SnapshotId],
    wanted_len: u64,
) -> Result<Capacity> {
    let len_max = policy.store_len_max() / 8 * 7;
    if db.number(USED_LEN)? + wanted_len <= len_max {
        return Ok(Capacity::Enough);
    }

    Ok(Capacity::Limited {
        len: len_max.saturating_sub(len_of(db, DRAFTS)?),
        pinned: pins(db, running)?.versions,
    })
}

/// Estimates the space that some versions take, with their spares and indexes.
fn len_of(db: &Database, filter: &str) -> Result<u64> {
    db.number(&format!(
        "SELECT ifnull(sum(length(delta) * (1 + (id IN (SELECT id FROM spares))) + 256), 0) \
         FROM versions WHERE {filter}"
    ))
}

/// Returns the ids and times of the snapshots that no running operation needs, oldest first.
fn expendable_snapshots(
    db: &Database,
    running: &[SnapshotId],
    spares_last: bool,
) -> Result<Vec<(SnapshotId, u64)>> {
    let query = "SELECT id, time_ms FROM snapshots ORDER BY id";
    let mut all: Vec<(SnapshotId, u64)> =
        db.rows(query, [], |row| Ok((row.get(0)?, row.get(1)?)))?;
    let mut kept = running.to_vec();
    if spares_last && let Some((newest, _)) = all.pop() {
        let query = "SELECT before FROM operations WHERE after = ? AND before NOT NULL \
            ORDER BY id DESC LIMIT 1";
        if running.is_empty() {
            kept.extend(db.column::<SnapshotId>(query, [newest])?);
        }
    }
    all.retain(|(id, _)| !kept.contains(id));
    Ok(all)
}

/// Removes the operations that have lost a snapshot, and the snapshots and trees that nothing
/// needs. Returns what the remaining ones need.
pub(super) fn collect_garbage(db: &Database) -> Result<Pins> {
    db.sql.execute_batch(
        "DELETE FROM operations WHERE before NOT IN (SELECT id FROM snapshots) AND before NOT NULL \
         OR after NOT IN (SELECT id FROM snapshots) AND after NOT NULL; \
         DELETE FROM snapshots WHERE id NOT IN (SELECT max(id) FROM snapshots GROUP BY root \
         UNION SELECT ifnull(before, 0) FROM operations \
         UNION SELECT ifnull(after, 0) FROM operations \
         UNION SELECT ifnull(snapshot, 0) FROM marks); \
         DELETE FROM repositories WHERE id NOT IN (SELECT ifnull(repository, 0) FROM snapshots)",
    )?;
    let pins = pins(db, &db.column("SELECT id FROM snapshots", [])?)?;
    for id in db.column::<TreeId>("SELECT id FROM trees", [])? {
        if !pins.trees.contains(&id) {
            db.sql.execute("DELETE FROM trees WHERE id = ?", [id])?;
        }
    }
    Ok(pins)
}

fn pins(db: &Database, snapshots: &[SnapshotId]) -> Result<Pins> {
    let mut pins = Pins::default();
    for id in snapshots {
        if let Some(snapshot) = snapshots::header(db, *id)? {
            pins.add(db, &snapshot.disk)?;
            let unsaved = snapshot.unsaved.into_values();
            pins.versions.extend(unsaved.map(|id| (id, 0)));
        }
    }
    Ok(pins)
}

fn remove_versions(db: &Database, ids: &[VersionId]) -> Result {
    let removed = BTreeSet::from_iter(ids);
    let query = "SELECT id, base FROM versions WHERE base NOT NULL";
    let links: Vec<(VersionId, VersionId)> =
        db.rows(query, [], |row| Ok((row.get(0)?, row.get(1)?)))?;
    for (id, base) in links {
        if removed.contains(&base) && !removed.contains(&id) {
            store_whole(db, id)?;
        }
    }
    let mut delete = db.sql.prepare("DELETE FROM versions WHERE id = ?")?;
    for id in removed {
        delete.execute([id])?;
    }
    remove_unused_files(db)
}

/// Makes a version independent of its base. Returns false if it is damaged.
pub(super) fn store_whole(db: &Database, id: VersionId) -> Result<bool> {
    let version = db.version(id)?;
    let Some(bytes) = version.map_or(Ok(None), |it| db.contents(&it))? else {
        return Ok(false);
    };
    let delta = Delta::whole(&bytes).encode();
    for update in [
        "UPDATE versions SET base = NULL, depth = 0, delta = ? WHERE id = ?",
        "UPDATE spares SET base = NULL, delta = ? WHERE id = ?",
    ] {
        db.sql.execute(update, params![delta, id])?;
    }
    Ok(true)
}

fn remove_unused_files(db: &Database) -> Result {
    Ok(db.sql.execute_batch(
        "DELETE FROM files WHERE NOT is_private \
         AND NOT EXISTS (SELECT 1 FROM versions WHERE file = files.id)",
    )?)
}
