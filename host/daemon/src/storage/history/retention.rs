//! Removes versions: those that exceed the limits, and those that the user wants forgotten.

use std::path::Path;

use rusqlite::params;

use super::database::Database;
use super::delta::Delta;
use super::error::Result;
use super::policy::Policy;
use crate::storage::files::name_of;

const USED_LEN: &str = "SELECT (page_count - freelist_count) * page_size \
    FROM pragma_page_count, pragma_freelist_count, pragma_page_size";

/// Erases the versions and marks at or under a path. Returns the number of versions.
pub(super) fn erase(db: &Database, path: &Path) -> Result<u64> {
    let mut count = 0;
    for file in db.files_under(path)? {
        count += db
            .sql
            .execute("DELETE FROM versions WHERE file = ?", [file.id])?;
    }
    let marks = "DELETE FROM marks WHERE instr(root || '/', ? || '/') = 1";
    db.sql
        .execute(marks, [name_of(path).trim_end_matches('/')])?;
    remove_unused_files(db)?;
    Ok(count as u64)
}

/// Removes the versions and marks that are too old.
pub(super) fn expire(db: &Database, policy: &Policy, now_ms: u64) -> Result {
    let oldest = now_ms.saturating_sub(policy.age_ms_max());
    db.sql
        .execute("DELETE FROM marks WHERE time_ms < ?", [oldest])?;
    let count = db.number(&format!(
        "SELECT count(*) FROM versions WHERE seen_ms < {oldest}"
    ))?;
    if count > 0 {
        remove_oldest(db, count)?;
    }
    Ok(())
}

/// Removes the oldest versions until the store fits, or only one is left.
pub(super) fn shrink(db: &Database, policy: &Policy) -> Result {
    while db.number(USED_LEN)? > policy.store_len_max() {
        let count = db.number("SELECT count(*) FROM versions")?;
        if count <= 1 {
            break;
        }
        remove_oldest(db, count.div_ceil(16))?;
    }
    Ok(())
}

fn remove_oldest(db: &Database, count: u64) -> Result {
    let oldest = "(SELECT id FROM versions ORDER BY seen_ms, id LIMIT ?1)";
    for orphan in db.versions(&format!("base IN {oldest} AND id NOT IN {oldest}"), [count])? {
        if let Some(bytes) = db.contents(&orphan)? {
            let update = "UPDATE versions SET base = NULL, depth = 0, delta = ? WHERE id = ?";
            db.sql
                .execute(update, params![Delta::whole(&bytes).encode(), orphan.id])?;
        }
    }
    db.sql.execute(
        &format!("DELETE FROM versions WHERE id IN {oldest}"),
        [count],
    )?;
    remove_unused_files(db)
}

fn remove_unused_files(db: &Database) -> Result {
    Ok(db.sql.execute_batch(
        "DELETE FROM files WHERE NOT is_private \
         AND NOT EXISTS (SELECT 1 FROM versions WHERE file = files.id)",
    )?)
}
