//! The change of a file since a mark or a time.

use apex_replica::stored::history::FileChange;
use rusqlite::params;

use super::database::{Database, FileRow, VersionRow};
use super::delta::Delta;
use super::error::Result;
use super::version::Kind;
use crate::model::ids::VersionId;
use crate::names::name_of;

/// The end of the past.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Since {
    Time(u64),
    /// The newest version at that time, if the store had any.
    Version(Option<VersionId>),
}

pub(crate) fn of_file(db: &Database, file: &FileRow, since: Since) -> Result<Option<FileChange>> {
    let all = db.versions(
        "file = ? AND kind != ? ORDER BY id",
        params![file.id, Kind::Elsewhere as u8],
    )?;
    let last_old = all.iter().rposition(|version| match since {
        Since::Time(time_ms) => version.time_ms <= time_ms,
        Since::Version(id) => Some(version.id) <= id,
    });
    // A file that was first seen later is assumed to have been the same until then.
    let existed = all.first().is_some_and(|version| !version.is_new_file);
    let (old, new) = all.split_at(last_old.map_or(usize::from(existed), |index| index + 1));
    let Some(newest) = new.last() else {
        return Ok(None);
    };
    let exists = |version: &&VersionRow| version.kind != Kind::Deleted;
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
        .filter(|version| version.added + version.removed > 0 || version.len == 0)
    {
        if !authors.contains(&version.author) {
            authors.push(version.author.clone());
        }
    }
    Ok(Some(FileChange {
        path: name_of(&file.path),
        before: before.map(|version| version.id.raw()),
        after: newest.id.raw(),
        time_ms: newest.time_ms,
        authors: authors.into_iter().map(String::from).collect(),
        added: delta.added,
        removed: delta.removed,
        deleted: after.is_none(),
    }))
}
