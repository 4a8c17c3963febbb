//! The SQLite database: files, and their versions as chains of deltas.

use std::cell::RefCell;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use apex_replica::ids::Place;
use rusqlite::types::{FromSql, ValueRef};
use rusqlite::{Connection, OptionalExtension as _, Params, Row, params};

use super::delta::{self, Delta};
use super::error::{Result, StoreError};
use super::version::{Kind, NewVersion, Source};
use crate::clock::now_ms;
use crate::model::author::Author;
use crate::model::hash::{Hash, hash};
use crate::model::ids::{FileId, VersionId};
use crate::model::stamp::{MODE_MASK, Stamp};
use crate::model::tree::Tree;
use crate::names::{name_of, path_of};

/// Each entry leads to the next format.
const UPGRADES: [&str; 5] = [
    include_str!("schema.sql"),
    "ALTER TABLE marks ADD COLUMN manifest BLOB;",
    include_str!("timeline.sql"),
    include_str!("repositories.sql"),
    include_str!("jobs.sql"),
];
/// The most deltas that are applied to read a version.
const CHAIN_COUNT_MAX: u64 = 128;
/// Preparing a statement costs more than running it, and a snapshot runs several for each file.
const STATEMENT_COUNT_MAX: usize = 64;
/// With `EXTRA`, a commit also syncs the removal of its rollback journal.
const PRAGMAS: &str = "PRAGMA secure_delete = ON; PRAGMA synchronous = EXTRA; \
    PRAGMA fullfsync = ON; \
    PRAGMA temp_store = MEMORY; PRAGMA cell_size_check = ON;";

#[derive(Debug)]
pub(crate) struct Database {
    pub(super) sql: Connection,
    /// The tree that was last read as a project's newest. Other snapshots have most of its rows,
    /// and reading them all costs about as much as `git status`.
    pub(super) newest_tree: RefCell<Tree>,
}

#[derive(Debug)]
pub(crate) struct FileRow {
    pub(crate) id: FileId,
    pub(crate) path: PathBuf,
    pub(crate) is_private: bool,
    pub(crate) mode: Option<u32>,
}

#[derive(Clone, Debug)]
pub(crate) struct VersionRow {
    pub(crate) id: VersionId,
    pub(crate) time_ms: u64,
    pub(crate) seen_ms: u64,
    pub(crate) author: Author,
    pub(crate) reason: String,
    pub(crate) kind: Kind,
    pub(crate) is_new_file: bool,
    pub(crate) added: u64,
    pub(crate) removed: u64,
    pub(crate) len: u64,
    pub(crate) hash: Hash,
    pub(crate) encoding: Option<String>,
    depth: u64,
}

impl Database {
    pub(super) fn new(sql: Connection) -> Result<Self> {
        let format: u32 = sql.query_row("PRAGMA user_version", [], |row| row.get(0))?;
        let upgrades = UPGRADES.get(format as usize..);
        let upgrades = upgrades.ok_or(StoreError::Newer(format))?.concat();
        sql.execute_batch(PRAGMAS)?;
        sql.set_prepared_statement_cache_capacity(STATEMENT_COUNT_MAX);
        if !upgrades.is_empty() {
            let newest = UPGRADES.len();
            sql.execute_batch(&format!(
                "PRAGMA auto_vacuum = FULL; \
                 BEGIN; {upgrades} PRAGMA user_version = {newest}; COMMIT;"
            ))?;
        }
        Ok(Self {
            sql,
            newest_tree: RefCell::default(),
        })
    }

    pub(super) fn rows<T>(
        &self,
        query: &str,
        parameters: impl Params,
        read: impl FnMut(&Row<'_>) -> rusqlite::Result<T>,
    ) -> Result<Vec<T>> {
        let mut statement = self.sql.prepare_cached(query)?;
        let rows = statement.query_map(parameters, read)?;
        Ok(rows.collect::<rusqlite::Result<_>>()?)
    }

    /// Runs many queries under one lock of the file, which costs more than a query does.
    pub(crate) fn in_one_read<T>(&self, queries: impl FnOnce() -> Result<T>) -> Result<T> {
        let _transaction = self.sql.unchecked_transaction()?;
        queries()
    }

    pub(super) fn column<T: FromSql>(
        &self,
        query: &str,
        parameters: impl Params,
    ) -> Result<Vec<T>> {
        self.rows(query, parameters, |row| row.get(0))
    }

    fn execute(&self, statement: &str, parameters: impl Params) -> Result {
        self.sql.prepare_cached(statement)?.execute(parameters)?;
        Ok(())
    }

    /// Returns the id of the new row.
    pub(super) fn insert<Id: FromSql>(
        &self,
        statement: &str,
        parameters: impl Params,
    ) -> Result<Id> {
        self.execute(statement, parameters)?;
        let id = Id::column_result(ValueRef::Integer(self.sql.last_insert_rowid()));
        Ok(id.map_err(rusqlite::Error::from)?)
    }

    pub(super) fn number(&self, query: &str) -> Result<u64> {
        Ok(self.sql.query_row(query, [], |row| row.get(0))?)
    }

    pub(crate) fn place(&self) -> Result<Place> {
        self.number("SELECT place FROM progress").map(Place::new)
    }

    pub(super) fn set_place(&self, place: Place) -> Result {
        self.execute(
            "UPDATE progress SET place = ?1 WHERE place != ?1",
            [place.raw()],
        )?;
        Ok(())
    }

    pub(crate) fn file(&self, path: &Path) -> Result<Option<FileRow>> {
        Ok(self.files("path = ?", [name_of(path)])?.pop())
    }

    pub(crate) fn files_with_versions(&self) -> Result<Vec<FileRow>> {
        self.files("EXISTS (SELECT 1 FROM versions WHERE file = files.id)", [])
    }

    /// Returns the files at or under a path, sorted.
    pub(crate) fn files_under(&self, path: &Path) -> Result<Vec<FileRow>> {
        self.files_under_where(path, "1")
    }

    /// The same without the files that have only been seen once, as most of a snapshot's have.
    pub(crate) fn changed_files_under(&self, path: &Path) -> Result<Vec<FileRow>> {
        let has_changed =
            "SELECT count(*) > 1 OR max(is_new_file) FROM versions WHERE file = files.id";
        self.files_under_where(path, has_changed)
    }

    /// The same without the files that only snapshots know.
    pub(crate) fn watched_files_under(&self, path: &Path) -> Result<Vec<FileRow>> {
        let filter = "is_watched AND path > ?1 || '/' AND path < ?1 || '0'";
        let filter =
            format!("id IN (SELECT id FROM files INDEXED BY watched_files WHERE {filter})");
        self.files(&filter, [name_of(path).trim_end_matches('/')])
    }

    fn files_under_where(&self, path: &Path, condition: &str) -> Result<Vec<FileRow>> {
        // `0` is the character after `/`.
        let is_under = "path = ?1 OR (path > ?1 || '/' AND path < ?1 || '0')";
        let filter = format!("({is_under}) AND ({condition}) ORDER BY path");
        self.files(&filter, [name_of(path).trim_end_matches('/')])
    }

    pub(crate) fn file_of(&self, version: VersionId) -> Result<Option<FileRow>> {
        let filter = "id = (SELECT file FROM versions WHERE id = ?)";
        Ok(self.files(filter, [version])?.pop())
    }

    fn files(&self, filter: &str, parameters: impl Params) -> Result<Vec<FileRow>> {
        let query = format!("SELECT id, path, is_private, mode FROM files WHERE {filter}");
        self.rows(&query, parameters, |row| {
            Ok(FileRow {
                id: row.get(0)?,
                path: path_of(&row.get::<_, String>(1)?),
                is_private: row.get(2)?,
                mode: row.get(3)?,
            })
        })
    }

    pub(super) fn versions(&self, filter: &str, values: impl Params) -> Result<Vec<VersionRow>> {
        let query = format!(
            "SELECT id, time_ms, author, reason, kind, is_new_file, added, removed, len, hash, \
             encoding, depth, seen_ms FROM versions WHERE {filter}"
        );
        self.rows(&query, values, |row| {
            Ok(VersionRow {
                id: row.get(0)?,
                time_ms: row.get(1)?,
                author: row.get(2)?,
                reason: row.get(3)?,
                kind: match row.get::<_, u8>(4)? {
                    0 => Kind::Unsaved,
                    1 => Kind::Saved,
                    2 => Kind::Deleted,
                    _ => Kind::Elsewhere,
                },
                is_new_file: row.get(5)?,
                added: row.get(6)?,
                removed: row.get(7)?,
                len: row.get(8)?,
                hash: row.get(9)?,
                encoding: row.get(10)?,
                depth: row.get(11)?,
                seen_ms: row.get(12)?,
            })
        })
    }

    pub(crate) fn version(&self, id: VersionId) -> Result<Option<VersionRow>> {
        Ok(self.versions("id = ?", [id])?.pop())
    }

    /// Returns a version only if it belongs to this file.
    pub(crate) fn version_of(&self, file: FileId, id: VersionId) -> Result<Option<VersionRow>> {
        Ok(self
            .versions("file = ? AND id = ?", params![file, id])?
            .pop())
    }

    pub(crate) fn version_with_hash(&self, path: &Path, hash: Hash) -> Result<Option<VersionRow>> {
        let filter = "file = (SELECT id FROM files WHERE path = ?) AND hash = ?";
        Ok(self.versions(filter, params![name_of(path), hash])?.pop())
    }

    /// Returns a file's versions, newest first.
    pub(crate) fn recent_versions(&self, file: FileId, count_max: u64) -> Result<Vec<VersionRow>> {
        // Without the plus, SQLite would compile the statement again for each call.
        self.versions(
            "file = ? ORDER BY id DESC LIMIT +?",
            params![file, count_max],
        )
    }

    /// Returns a file's versions above `after` and up to `until`, oldest first. It may have been
    /// renamed, so it is also found by its `known` versions.
    pub(crate) fn versions_between(
        &self,
        path: &Path,
        known: [Option<VersionId>; 2],
        [after, until]: [Option<VersionId>; 2],
    ) -> Result<Vec<VersionRow>> {
        let filter = "file IN (SELECT id FROM files WHERE path = ? \
            UNION SELECT file FROM versions WHERE id IN (?, ?)) \
            AND id > ifnull(?, 0) AND id <= ifnull(?, 0) ORDER BY id";
        self.versions(
            filter,
            params![name_of(path), known[0], known[1], after, until],
        )
    }

    /// Returns each file under a path with each author of its versions above `after`, except disk.
    pub(crate) fn authors_after(
        &self,
        root: &Path,
        after: Option<VersionId>,
    ) -> Result<Vec<(PathBuf, Author)>> {
        let query = "SELECT DISTINCT path, author FROM versions \
            CROSS JOIN files ON file = files.id \
            WHERE versions.id > ifnull(?2, 0) AND author != 'disk' \
            AND path > ?1 || '/' AND path < ?1 || '0'";
        let root = name_of(root);
        let key = params![root.trim_end_matches('/'), after];
        self.rows(query, key, |row| {
            Ok((path_of(&row.get::<_, String>(0)?), row.get(1)?))
        })
    }

    /// Returns the files under a path that apex has saved since a time, each with that version.
    pub(crate) fn saves_since(
        &self,
        root: &Path,
        time_ms: u64,
    ) -> Result<Vec<(FileRow, VersionRow)>> {
        let filter = "id IN (SELECT (SELECT max(id) FROM versions WHERE file = files.id \
            AND kind = 1 AND author != 'disk') FROM files INDEXED BY watched_files \
            WHERE is_watched AND path > ?1 || '/' AND path < ?1 || '0') AND seen_ms >= ?2";
        let root = name_of(root);
        let key = params![root.trim_end_matches('/'), time_ms];

        let mut saves = Vec::new();
        for version in self.versions(filter, key)? {
            saves.extend(self.file_of(version.id)?.map(|file| (file, version)));
        }
        Ok(saves)
    }

    pub(crate) fn version_count_under(&self, path: &Path) -> Result<u64> {
        let count = |id| self.number(&format!("SELECT count(*) FROM versions WHERE file = {id}"));
        self.files_under(path)?
            .iter()
            .map(|file| count(file.id))
            .sum()
    }

    /// Returns the newest version of any file.
    pub(crate) fn last_version(&self) -> Result<Option<VersionId>> {
        Ok(self
            .column("SELECT id FROM versions ORDER BY id DESC LIMIT 1", [])?
            .pop())
    }

    /// Returns a file's newest version of one of these kinds.
    pub(crate) fn newest(&self, file: FileId, kinds: &[Kind]) -> Result<Option<VersionRow>> {
        let mask: u64 = kinds.iter().map(|kind| 1_u64 << *kind as u8).sum();
        let filter = "file = ? AND (1 << kind) & ? ORDER BY id DESC LIMIT 1";
        Ok(self.versions(filter, params![file, mask])?.pop())
    }

    /// Returns the version that describes a file or its buffer now.
    pub(crate) fn present(&self, file: FileId) -> Result<Option<VersionRow>> {
        self.newest(file, &[Kind::Unsaved, Kind::Saved, Kind::Deleted])
    }

    /// Returns a version's contents, or `None` if they are damaged.
    pub(crate) fn contents(&self, version: &VersionRow) -> Result<Option<Vec<u8>>> {
        let own = "SELECT base, delta FROM versions WHERE id = ?1 AND ifnull(base, 0) < id";
        if let Some(bytes) = self.apply_chain(own, version)? {
            return Ok(Some(bytes));
        }
        let spare = "SELECT base, delta FROM spares WHERE id = ?1 AND ifnull(base, 0) < id";
        self.apply_chain(&format!("{spare} UNION ALL {own}"), version)
    }

    fn apply_chain(&self, query: &str, version: &VersionRow) -> Result<Option<Vec<u8>>> {
        let mut statement = self.sql.prepare_cached(query)?;
        let mut deltas: Vec<Vec<u8>> = Vec::new();
        let mut next = Some(version.id);
        while let Some(id) = next {
            let row = statement.query_row([id], |row| Ok((row.get(0)?, row.get(1)?)));
            let Some((base, delta)) = row.optional()? else {
                return Ok(None);
            };
            deltas.push(delta);
            next = base;
        }
        let bytes = deltas
            .iter()
            .try_rfold(Vec::new(), |old, it| delta::apply(&old, it));
        Ok(bytes.filter(|bytes| hash(bytes) == version.hash))
    }

    /// Returns the version that has the contents now, unless the file is private.
    pub(crate) fn add(&self, new: &NewVersion) -> Result<Option<VersionId>> {
        let hash = hash(&new.bytes);
        let metadata = new.path.metadata().ok();
        let inode = metadata.as_ref().map(|it| it.ino().cast_signed());
        let mode = metadata.map(|it| it.mode() & MODE_MASK);

        let file = if let Some(file) = self.file(&new.path)? {
            file
        } else {
            self.follow_outside_rename(&new.path, inode, hash)?;
            self.ensure_file(&new.path)?
        };
        if file.is_private && new.source != Source::Buffer {
            return Ok(None);
        }
        self.execute(
            "UPDATE files SET is_private = 0, inode = ifnull(?, inode), mode = ifnull(?, mode), \
             is_watched = is_watched OR ? WHERE id = ?",
            params![inode, mode, new.source != Source::Snapshot, file.id],
        )?;

        let present = self.present(file.id)?;
        let Some(same) = self.duplicate(file.id, present.as_ref(), new, hash)? else {
            let id = self.add_version(file.id, present.as_ref(), new, hash)?;
            if new.source == Source::Snapshot {
                self.execute("REPLACE INTO backups VALUES (?)", [id])?;
            }
            return Ok(Some(id));
        };
        self.execute(
            "UPDATE versions SET seen_ms = ? WHERE id = ?",
            params![now_ms(), same.id],
        )?;
        if new.source == Source::Buffer {
            let delete = "DELETE FROM backups WHERE id = ?";
            self.execute(delete, [same.id])?;
        }
        if same.kind == Kind::Unsaved && new.kind == Kind::Saved {
            let update = "UPDATE versions SET kind = ?, reason = ? WHERE id = ?";
            self.execute(update, params![new.kind as u8, new.reason, same.id])?;
        }
        Ok(Some(same.id))
    }

    /// Repeats the file's last saved version after a draft that was discarded. The repetition gets
    /// the draft's time, so that only its id selects the draft, and no moment does.
    pub(super) fn supersede_draft(&self, path: &Path) -> Result {
        let Some(file) = self.file(path)? else {
            return Ok(());
        };
        let Some(draft) = self
            .present(file.id)?
            .filter(|present| present.kind == Kind::Unsaved)
        else {
            return Ok(());
        };

        let saved = self.newest(file.id, &[Kind::Saved])?;
        let (last, kind, reason) = match (&saved, path.exists()) {
            (Some(saved), true) => (saved, Kind::Saved, "on disk"),
            (None, false) => (&draft, Kind::Deleted, "deleted"),
            // Another program has created or deleted the file, at a time that only a scan can find.
            (None, true) | (Some(_), false) => return Ok(()),
        };

        if let Some(bytes) = self.contents(last)? {
            self.add(&NewVersion {
                kind,
                time_ms: draft.time_ms,
                ..NewVersion::new(path, bytes, Source::Scan, reason)
            })?;
        }
        Ok(())
    }

    fn duplicate(
        &self,
        file: FileId,
        present: Option<&VersionRow>,
        new: &NewVersion,
        hash: Hash,
    ) -> Result<Option<VersionRow>> {
        let mut candidates = Vec::new();
        if new.source == Source::Precaution
            || new.source == Source::Snapshot && new.kind == Kind::Elsewhere
        {
            candidates.extend(self.newest(file, &[Kind::Saved, Kind::Deleted])?);
        }
        candidates.extend(present.cloned());
        let same = candidates.into_iter().find(|old| {
            old.hash == hash
                && (old.kind == Kind::Deleted) == (new.kind == Kind::Deleted)
                && (new.source != Source::Request || old.reason == new.reason)
                && new
                    .charset
                    .is_none_or(|it| it.setting() == old.encoding.as_deref())
        });
        match same {
            Some(same) if self.contents(&same)?.is_some() => Ok(Some(same)),
            _ => Ok(None),
        }
    }

    fn add_version(
        &self,
        file: FileId,
        previous: Option<&VersionRow>,
        new: &NewVersion,
        hash: Hash,
    ) -> Result<VersionId> {
        // Reading the base back keeps damage from spreading to new versions.
        let old = previous.map_or(Ok(None), |it| self.contents(it))?;
        let whole = Delta::whole(&new.bytes);
        let delta = old.map(|old| Delta::between(&old, &new.bytes));
        let (added, removed) = match (previous, &delta) {
            _ if new.kind == Kind::Deleted => (0, whole.added),
            (Some(it), Some(delta)) if it.kind != Kind::Deleted => (delta.added, delta.removed),
            _ => (whole.added, 0),
        };
        let link = previous.zip(delta).filter(|(base, delta)| {
            base.depth + 1 < CHAIN_COUNT_MAX && delta.new_len() <= new.bytes.len() / 2
        });
        let (base, depth, delta) = match link {
            Some((base, delta)) => (Some(base.id), base.depth + 1, delta),
            None => (None, 0, whole),
        };
        let encoding = match new.charset {
            Some(charset) => charset.setting(),
            None if str::from_utf8(&new.bytes).is_ok() && !new.bytes.contains(&0) => None,
            None => previous.and_then(|it| it.encoding.as_deref()),
        };
        if let Some(base) = base {
            let spare =
                "INSERT OR IGNORE INTO spares SELECT id, base, delta FROM versions WHERE id = ?";
            self.execute(spare, [base])?;
        }
        self.insert(
            "INSERT INTO versions VALUES (NULL, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)",
            params![
                file,
                time_of(new, previous)
                    .max(previous.map_or(0, |it| it.time_ms))
                    .min(now_ms()),
                now_ms(),
                new.author,
                new.reason,
                new.kind as u8,
                new.is_new_file && previous.is_none(),
                added,
                removed,
                new.bytes.len(),
                hash,
                encoding,
                base,
                depth,
                delta.encode(),
            ],
        )
    }

    /// Gives an unknown file the history of a missing one with the same inode and contents.
    fn follow_outside_rename(&self, path: &Path, inode: Option<i64>, hash: Hash) -> Result {
        for old in self.files("inode = ?", [inode])? {
            let saved = self.newest(old.id, &[Kind::Saved])?;
            if saved.is_some_and(|it| it.hash == hash && it.len > 0) && !old.path.exists() {
                return self.rename(&old.path, path);
            }
        }
        Ok(())
    }

    /// Moves the files at or under a path. Versions that the new path already has are kept.
    pub(super) fn rename(&self, from: &Path, to: &Path) -> Result {
        for old in self.files_under(from)? {
            let rest = old.path.iter().skip(from.iter().count());
            let path: PathBuf = to.iter().chain(rest).collect();
            if let Some(other) = self.file(&path)?.filter(|it| it.id != old.id) {
                self.execute(
                    "UPDATE versions SET file = ? WHERE file = ?",
                    [old.id, other.id],
                )?;
                self.execute("DELETE FROM files WHERE id = ?", [other.id])?;
            }
            let update = "UPDATE files SET path = ? WHERE id = ?";
            self.execute(update, params![name_of(&path), old.id])?;
        }
        Ok(())
    }

    pub(super) fn hide(&self, path: &Path) -> Result {
        let file = self.ensure_file(path)?;
        self.execute("UPDATE files SET is_private = 1 WHERE id = ?", [file.id])?;
        Ok(())
    }

    fn ensure_file(&self, path: &Path) -> Result<FileRow> {
        self.execute(
            "INSERT OR IGNORE INTO files (path) VALUES (?)",
            [name_of(path)],
        )?;
        Ok(self
            .file(path)?
            .ok_or(rusqlite::Error::QueryReturnedNoRows)?)
    }
}

/// Dates contents that were found in a file by when they got there, which may be long ago.
fn time_of(new: &NewVersion, previous: Option<&VersionRow>) -> u64 {
    let is_found = new.author == Author::Disk && new.kind == Kind::Saved;
    let previous = previous.filter(|it| is_found && it.kind == Kind::Saved);
    let Some((previous, file)) = previous.zip(new.path.metadata().ok()) else {
        return new.time_ms;
    };
    let stamp = Stamp::of(&file);
    let ms = |ns: i64| u64::try_from(ns / 1_000_000).unwrap_or_default();
    // A file that was moved into place has an older time, and `chmod` gives it a later one.
    let written = Some(ms(stamp.modified_ns)).filter(|it| *it > previous.seen_ms);
    written.unwrap_or(ms(stamp.changed_ns)).min(new.time_ms)
}
