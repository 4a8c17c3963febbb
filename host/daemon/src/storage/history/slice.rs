//! Stores a few files of a snapshot, in one transaction.

use std::cell::Cell;
use std::collections::BTreeMap;
use std::fs::Metadata;
use std::os::unix::fs::MetadataExt as _;
use std::path::PathBuf;

use rusqlite::params;

use super::database::Database;
use super::error::Result;
use super::follower::EDITED;
use super::keeper::Keeper;
use super::manifest::{Entry, OnDisk};
use super::policy::PRIVATE;
use super::store::Reply;
use super::version::{Kind, NewVersion, Source, hash, now_ms};

/// A file to store.
pub(super) struct Candidate {
    pub(super) name: String,
    pub(super) path: PathBuf,
    /// Absent if the file exists only as a buffer.
    pub(super) metadata: Option<Metadata>,
    /// Its version in the previous snapshot, if it cannot have changed since.
    pub(super) known: Option<u64>,
}

/// The data to write for a file, or the reason to skip it.
enum Work {
    Nothing,
    Renew(u64),
    Add(NewVersion),
    Skip(String),
}

pub(super) fn stamp(it: &Metadata) -> u64 {
    let times = [it.ctime(), it.ctime_nsec(), it.mtime(), it.mtime_nsec()];
    let hash = hash(format!("{} {} {times:?}", it.ino(), it.len()).as_bytes());
    u64::from_le_bytes(std::array::from_fn(|index| hash[index]))
}

pub(super) fn store(keeper: &mut Keeper, files: &[Candidate]) -> Reply<Vec<(String, Entry)>> {
    keeper.flush_edits();
    let mut unsaved = BTreeMap::new();
    for open in keeper.recorder.followers() {
        let path = open.buffer.is_modified().then(|| open.path());
        if let Some(path) = path.filter(|path| files.iter().any(|it| it.path == *path)) {
            unsaved.insert(path, open.unsaved(EDITED));
        }
    }
    let mut all = Vec::new();
    for file in files {
        let buffer = unsaved.get(&file.path);
        all.push((file, prepare(keeper, file, buffer)?, buffer));
    }
    let entries = Cell::new(Vec::new());
    keeper.store.write(|db| {
        let mut written = Vec::new();
        for (file, work, buffer) in &all {
            written.push((file.name.clone(), write(db, file, work, *buffer)?));
        }
        entries.set(written);
        Ok(())
    })?;
    Ok(entries.take())
}

fn prepare(keeper: &mut Keeper, file: &Candidate, buffer: Option<&NewVersion>) -> Reply<Work> {
    let len = file.metadata.as_ref().map_or(0, Metadata::len);
    let len = len.max(buffer.map_or(0, |it| it.bytes.len() as u64));
    if let Some(why) = keeper.refusal(&file.path, len) {
        return Ok(Work::Skip(why.into()));
    }
    if file.metadata.is_none() {
        return Ok(Work::Nothing);
    }
    if let Some(id) = file.known
        && let Some(owner) = keeper.store.read(|db| db.file_of(id))?
        && !owner.is_private
    {
        return Ok(Work::Renew(id));
    }
    // Beside unsaved text, the file's contents are not its present version.
    let kind = buffer.map_or(Kind::Saved, |_| Kind::Elsewhere);
    let read = keeper.read_disk(&file.path, Source::Scan, "snapshot");
    Ok(match read {
        Ok(version) => Work::Add(NewVersion { kind, ..version }),
        Err(error) => Work::Skip(format!("it cannot be read: {error}")),
    })
}

fn write(
    db: &Database,
    file: &Candidate,
    work: &Work,
    buffer: Option<&NewVersion>,
) -> Result<Entry> {
    let mode = file.metadata.as_ref().map_or(0, |it| it.mode() & 0o777);
    let stored = |version| OnDisk::Stored { version, mode };
    let disk = match work {
        Work::Nothing => OnDisk::Missing,
        Work::Skip(why) => OnDisk::Skipped(why.clone()),
        Work::Renew(id) => stored(renew(db, *id)?),
        Work::Add(new) => add(db, new)?.map_or_else(|| OnDisk::Skipped(PRIVATE.into()), stored),
    };
    let buffer = buffer.filter(|_| !matches!(disk, OnDisk::Skipped(_)));
    Ok(Entry {
        disk,
        stamp: file.metadata.as_ref().map_or(0, stamp),
        unsaved: buffer.map_or(Ok(None), |it| add(db, it))?,
    })
}

/// Returns a version with these contents, unless the file is private.
fn add(db: &Database, new: &NewVersion) -> Result<Option<u64>> {
    db.add(new)?;
    let file = db.file(&new.path)?.filter(|it| !it.is_private);
    let key = params![file.map(|it| it.id), hash(&new.bytes)];
    let found = db.versions("file = ? AND hash = ? ORDER BY id DESC LIMIT 1", key)?;
    found.first().map(|it| renew(db, it.id)).transpose()
}

/// Keeps a version from expiring before the snapshot.
fn renew(db: &Database, id: u64) -> Result<u64> {
    let update = "UPDATE versions SET seen_ms = ? WHERE id = ?";
    db.sql.execute(update, [now_ms(), id])?;
    Ok(id)
}
