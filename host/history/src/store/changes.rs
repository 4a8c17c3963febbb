//! Marks, and what has changed in a project since a mark or a time.

use std::path::Path;

use apex_core::protocol::v2::extension::versions::{FileChange, HistoryMark};
use jiff::tz::TimeZone;
use rusqlite::params;

use super::database::{Database, FileRow, VersionRow};
use super::delta::Delta;
use super::error::Result;
use super::version::{Kind, local_time, now_ms};
use crate::storage::files::name_of;

const MARK_COUNT_MAX: u64 = 1000;

/// The end of the past.
#[derive(Clone, Copy, Debug)]
pub(super) enum Since {
    Time(u64),
    Version(u64),
}

pub(super) fn set_mark(
    db: &Database,
    root: &Path,
    name: &str,
    author: &str,
    snapshot: Option<u64>,
) -> Result {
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
pub(super) fn marks(db: &Database, root: &Path) -> Result<Vec<(HistoryMark, Since)>> {
    let zone = TimeZone::system();
    let query = "SELECT name, time_ms, author, last_version FROM marks \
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

pub(super) fn of_file(db: &Database, file: &FileRow, since: Since) -> Result<Option<FileChange>> {
    let all = db.versions(
        "file = ? AND kind != ? ORDER BY id",
        [file.id, Kind::Elsewhere as u64],
    )?;
    let last_old = all.iter().rposition(|it| match since {
        Since::Time(time_ms) => it.time_ms <= time_ms,
        Since::Version(id) => it.id <= id,
    });
    // A file that was first seen later is assumed to have been the same until then.
    let existed = all.first().is_some_and(|it| !it.is_new_file);
    let (old, new) = all.split_at(last_old.map_or(usize::from(existed), |index| index + 1));
    let Some(newest) = new.last() else {
        return Ok(None);
    };
    let exists = |it: &&VersionRow| it.kind != Kind::Deleted;
    let before = old.last().filter(exists);
    let after = Some(newest).filter(exists);
    if before.zip(after).is_some_and(|(a, b)| a.hash == b.hash) {
        return Ok(None);
    }
    let read = |row: Option<&VersionRow>| row.map_or(Ok(None), |row| db.contents(row));
    let new_bytes = read(after)?.unwrap_or_default();
    let delta = Delta::between(&read(before)?.unwrap_or_default(), &new_bytes);
    let mut authors = Vec::new();
    for version in new
        .iter()
        .filter(|it| it.added + it.removed > 0 || it.len == 0)
    {
        if !authors.contains(&version.author) {
            authors.push(version.author.clone());
        }
    }
    Ok(Some(FileChange {
        path: name_of(&file.path),
        before: before.map(|it| it.id),
        after: newest.id,
        time_ms: newest.time_ms,
        authors,
        added: delta.added,
        removed: delta.removed,
        deleted: after.is_none(),
    }))
}
