//! The former names of private, secret or excluded files, which keep them so after a rename.
//!
//! The name is kept rather than the verdict, so that a change of the settings applies to it.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use super::database::Database;
use super::error::Result;
use crate::names::{name_of, path_of};

pub(crate) type Origins = BTreeMap<PathBuf, PathBuf>;

pub(crate) fn load(db: &Database) -> Result<Origins> {
    let rows = db.rows("SELECT path, origin FROM origins", [], |row| {
        let path = |index| row.get::<_, String>(index).map(|name| path_of(&name));
        Ok((path(0)?, path(1)?))
    })?;
    Ok(rows.into_iter().collect())
}

pub(super) fn set(db: &Database, path: &Path, origin: &Path) -> Result {
    db.sql
        .execute("DELETE FROM origins WHERE path = ?", [name_of(path)])?;
    db.sql.execute(
        "INSERT INTO origins VALUES (?, ?)",
        [path, origin].map(name_of),
    )?;
    Ok(())
}

/// Forgets the origins of the files at or under a path.
pub(super) fn erase(db: &Database, path: &Path) -> Result {
    let delete = "DELETE FROM origins WHERE instr(path || '/', ? || '/') = 1";
    db.sql
        .execute(delete, [name_of(path).trim_end_matches('/')])?;
    Ok(())
}
