//! Takes and reads the snapshots of a directory.
//!
//! Every function blocks its caller, and gives the history's thread one short job at a time. So
//! a save or a deletion never waits for more than one slice of a snapshot.

#[cfg(test)]
mod tests;

use std::fs::Metadata;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};
use std::sync::mpsc;

use apex_core::ids::AttachmentId;
use apex_core::protocol::v2::extension::versions::{Contents, VersionRequest};
use apex_core::protocol::v2::{ErrorCode, ErrorMessage};
use apex_core::sort::Sort;
use rusqlite::params;

use super::History;
use super::keeper::Keeper;
use super::manifest::{self, Entry, Manifest, OnDisk};
use super::requests::{self, fail};
use super::slice::{self, Candidate};
use super::store::Reply;
use super::version::{Kind, now_ms};
use super::{changes, policy};
use crate::storage::files::{name_of, path_of};

/// A slice ends at this many files, or bytes.
const SLICE_COUNT: usize = 256;
const SLICE_LEN: u64 = 2 << 20;
/// The space that a file takes in the store besides its contents.
const OVERHEAD_LEN: u64 = 512;
/// A file that had changed this shortly before a snapshot can change again with the same stamp.
const SETTLED_MS: i64 = 3_000;
const NO_ROOM: &str = "the project exceeds half of history.size";

/// The result of reading a path.
#[derive(Debug)]
pub(crate) enum Sighted {
    Present(Metadata),
    Ignored,
    Unreadable(String),
    /// Only a buffer.
    Missing,
}

/// A version between two snapshots.
#[derive(Debug)]
pub(crate) struct Revision {
    /// Absent for a deletion.
    pub(crate) version: Option<u64>,
    pub(crate) author: String,
    pub(crate) is_saved: bool,
}

#[derive(Debug)]
pub(crate) struct Snapshots {
    pub(crate) history: History,
    /// Without symbolic links.
    pub(crate) root: PathBuf,
    pub(crate) requester: AttachmentId,
}

impl Snapshots {
    /// Stores files, which have relative names, and then sets the mark.
    pub(crate) fn take(&self, name: &str, found: Vec<(String, Sighted)>) -> Reply<Manifest> {
        requests::check_label(name)?;
        let (policy, last_version) = self.call(|keeper, _| {
            keeper.flush_edits();
            keeper.store.commit()?;
            let query = "SELECT ifnull(max(id), 0) FROM versions";
            let last_version = keeper.store.read(|db| db.number(query))?;
            Ok((keeper.store.policy.clone(), last_version))
        })?;
        let mut new = Manifest {
            started_ms: now_ms(),
            last_version,
            ..Manifest::default()
        };
        let mut files = self
            .select(found, &policy, &mut new)?
            .into_iter()
            .peekable();
        while files.peek().is_some() {
            let mut part = Vec::new();
            let mut len = 0;
            while let Some(file) = files.next_if(|_| part.len() < SLICE_COUNT && len < SLICE_LEN) {
                len += file.metadata.as_ref().map_or(0, Metadata::len);
                part.push(file);
            }
            let entries = self.call(move |keeper, _| slice::store(keeper, &part))?;
            new.entries.extend(entries);
        }
        let bytes = new.encode();
        let name = name.to_owned();
        let requester = self.requester;
        self.call(move |keeper, root| {
            let author = keeper.recorder.author(requester);
            keeper.store.write(|db| {
                changes::set_mark(db, root, &name, &author)?;
                manifest::attach(db, root, &name, &bytes, policy.store_len_max() / 8)
            })
        })?;
        Ok(new)
    }

    /// Returns the files to store, and enters all other paths in the manifest.
    fn select(
        &self,
        mut found: Vec<(String, Sighted)>,
        policy: &policy::Policy,
        new: &mut Manifest,
    ) -> Reply<Vec<Candidate>> {
        let previous = self.names()?.first().and_then(|it| self.manifest(it).ok());
        let previous = previous.unwrap_or_default();
        // A snapshot must not push out its own versions, or all of the user's.
        let mut room = policy.store_len_max() / 2;
        found.order_by_key(|(_, it)| it.metadata().map(Metadata::len));
        let mut files = Vec::new();
        for (name, sighted) in found {
            let metadata = sighted.metadata().filter(|it| !it.is_dir()).cloned();
            let stamp = metadata.as_ref().map_or(0, slice::stamp);
            let len = metadata.as_ref().map_or(0, Metadata::len);
            let skip = |why: &str| OnDisk::Skipped(why.into());
            let disk = match sighted {
                Sighted::Ignored => OnDisk::Ignored,
                Sighted::Unreadable(why) => skip(&format!("it cannot be read: {why}")),
                Sighted::Present(it) if it.is_dir() => OnDisk::Directory,
                Sighted::Present(it) if it.is_symlink() => skip("it is a symbolic link"),
                Sighted::Present(it) if !it.is_file() => skip("it is not a regular file"),
                _ if len > policy.file_len_max() => skip(policy::TOO_LARGE),
                _ if len + OVERHEAD_LEN > room => skip(NO_ROOM),
                _ => {
                    room -= len + OVERHEAD_LEN;
                    let changed_ms = metadata.as_ref().map_or(0, |it| it.ctime() * 1000);
                    let is_settled = changed_ms + SETTLED_MS < previous.started_ms.cast_signed();
                    let old = previous.entry(&name);
                    files.push(Candidate {
                        path: self.path(&name),
                        name,
                        metadata,
                        known: old.version().filter(|_| is_settled && old.stamp == stamp),
                    });
                    continue;
                }
            };
            let unsaved = None;
            new.entries.insert(
                name,
                Entry {
                    disk,
                    stamp,
                    unsaved,
                },
            );
        }
        Ok(files)
    }

    pub(crate) fn path(&self, name: &str) -> PathBuf {
        self.root.join(path_of(name))
    }

    /// Returns the snapshots' names, newest first.
    pub(crate) fn names(&self) -> Reply<Vec<String>> {
        self.call(|keeper, root| keeper.store.read(|db| manifest::names(db, root)))
    }

    pub(crate) fn manifest(&self, name: &str) -> Reply<Manifest> {
        let message = format!("the history has no snapshot {name:?}; it may have expired");
        let name = name.to_owned();
        let bytes =
            self.call(move |keeper, root| keeper.store.read(|db| manifest::read(db, root, &name)))?;
        let manifest = bytes.and_then(|it| Manifest::decode(&it));
        manifest.ok_or_else(|| ErrorMessage::new(ErrorCode::NotFound, message))
    }

    /// Reads a version, even if its file has been renamed since.
    pub(crate) fn contents(&self, id: u64) -> Reply<Contents> {
        self.call(
            move |keeper, _| match keeper.store.read(|db| db.file_of(id))? {
                Some(file) => requests::read(keeper, &file.path, id),
                None => fail(
                    ErrorCode::NotFound,
                    "its version has expired or was forgotten",
                ),
            },
        )
    }

    /// Returns a file's versions between two snapshots, oldest first.
    pub(crate) fn revisions(&self, name: &str, ends: &[Manifest; 2]) -> Reply<Vec<Revision>> {
        let [after, until] = ends.each_ref().map(|it| it.boundary(name));
        let [old, new] = ends.each_ref().map(|it| it.entry(name).version());
        let path = name_of(&self.path(name));
        let filter = "file IN (SELECT id FROM files WHERE path = ? \
            UNION SELECT file FROM versions WHERE id IN (?, ?)) AND id > ? AND id <= ? ORDER BY id";
        let rows = self.call(move |keeper, _| {
            let key = params![path, old, new, after, until];
            keeper.store.read(|db| db.versions(filter, key))
        })?;
        let rows = rows.into_iter().filter(|it| it.kind != Kind::Elsewhere);
        let revisions = rows.map(|row| Revision {
            version: (row.kind != Kind::Deleted).then_some(row.id),
            author: row.author,
            is_saved: row.kind != Kind::Unsaved,
        });
        Ok(revisions.collect())
    }

    /// Durably stores a file and its buffer, as far as they exist.
    pub(crate) fn preserve(&self, name: &str, reason: &str) -> Reply<()> {
        let request = VersionRequest::Store {
            path: name_of(&self.path(name)),
            reason: reason.into(),
        };
        let requester = self.requester;
        match self.call(move |keeper, _| requests::serve(keeper, requester, request)) {
            Err(error) if error.code != ErrorCode::NotFound => Err(error),
            _ => Ok(()),
        }
    }

    fn call<T: Send + 'static>(
        &self,
        job: impl FnOnce(&mut Keeper, &Path) -> Reply<T> + Send + 'static,
    ) -> Reply<T> {
        let (done, result) = mpsc::channel();
        let root = self.root.clone();
        self.history.post(move |keeper| {
            let is_on = requests::check_on(keeper);
            drop(done.send(is_on.and_then(|()| job(keeper, &root))));
        });
        let stopped = "the file history has stopped; run `apex daemon restart`";
        let result = result.recv();
        result.unwrap_or_else(|_| fail(ErrorCode::System, stopped))
    }
}

impl Sighted {
    const fn metadata(&self) -> Option<&Metadata> {
        match self {
            Self::Present(metadata) => Some(metadata),
            _ => None,
        }
    }
}
