//! Reads and writes the snapshots and operations of one project.
//!
//! Every function blocks its caller, and gives the history's thread one short job. So a save never
//! waits for more than one slice of a snapshot.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::mpsc;

use apex_core::ids::AttachmentId;
use apex_core::protocol::v2::extension::versions::{Contents, FileChange, VersionRequest};
use apex_core::protocol::v2::{Answer, ErrorCode, ErrorMessage};
use jiff::tz::TimeZone;
use rusqlite::params;

use super::changes::{self, Since};
use super::delta::Delta;
use super::error::StoreError;
use super::follower::EDITED;
use super::keeper::Keeper;
use super::operations::{self, Record};
use super::policy::{PRIVATE, Policy};
use super::requests::{self, fail};
use super::snapshot::{Extent, Snapshot};
use super::store::{self, Reply};
use super::tree::{Gap, Source};
use super::version::{self, DISK, Kind, NewVersion, hash, local_time};
use super::{History, manifest, retention};
use crate::storage::files::{name_of, path_of};

/// In a record that is saved with a snapshot, this stands for that snapshot.
pub(crate) const THIS: Option<u64> = Some(0);
const STOPPED: &str = "the file history has stopped; run `apex daemon restart`";

#[derive(Debug)]
pub(crate) struct Timeline {
    history: History,
    /// Without symbolic links.
    pub(crate) root: PathBuf,
    pub(crate) requester: AttachmentId,
}

/// The state of the store at the start of a snapshot.
#[derive(Debug)]
pub(crate) struct Start {
    pub(crate) policy: Policy,
    pub(crate) digest: version::Hash,
    pub(crate) previous: Snapshot,
    pub(crate) last_version: u64,
    pub(crate) unsaved: BTreeMap<String, u64>,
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
pub(crate) struct Mark {
    pub(crate) time: String,
    /// Whether it has had a snapshot of the present format.
    pub(crate) is_whole: bool,
    pub(crate) snapshot: Option<Snapshot>,
}

impl Timeline {
    /// Nothing is removed from the store to make room until this is dropped.
    pub(crate) fn open(history: &History, root: PathBuf, requester: AttachmentId) -> Self {
        history.post(|keeper| keeper.store.hold = Some(0));
        Self {
            history: history.clone(),
            root,
            requester,
        }
    }

    pub(crate) const fn history(&self) -> &History {
        &self.history
    }

    pub(crate) fn path(&self, name: &str) -> PathBuf {
        self.root.join(path_of(name))
    }

    pub(crate) fn author(&self) -> Reply<String> {
        let requester = self.requester;
        self.call(move |keeper, _| Ok(keeper.recorder.author(requester)))
    }

    /// Stores the modified buffers, and reads the newest snapshot.
    pub(crate) fn start(&self) -> Reply<Start> {
        self.call(|keeper, root| {
            keeper.flush_edits();
            let followers = keeper.recorder.followers();
            let modified = followers.filter(|it| it.buffer.is_modified());
            let mut texts = Vec::from_iter(modified.map(|it| it.unsaved(EDITED)));
            texts.retain(|it| it.path.starts_with(root) && keeper.refusal(&it.path, 0).is_none());
            let mut unsaved = BTreeMap::new();
            keeper.store.commit()?;
            if !texts.is_empty() {
                let ids: Vec<_> = keeper
                    .store
                    .write(|db| texts.iter().map(|it| db.add(it)).collect())?;
                let names = texts.iter().map(|it| relative(root, &it.path));
                unsaved.extend(names.zip(ids).filter_map(|(name, id)| Some((name, id?))));
            }
            let policy = keeper.store.policy.clone();
            keeper.store.read(|db| {
                Ok(Start {
                    policy: policy.clone(),
                    digest: policy.digest(),
                    previous: Snapshot::newest(db, root)?.unwrap_or_default(),
                    last_version: db.number("SELECT ifnull(max(id), 0) FROM versions")?,
                    unsaved: unsaved.clone(),
                })
            })
        })
    }

    /// Returns none if so many more bytes fit. Otherwise returns the room that snapshots can have
    /// without removing a draft, and the versions that running operations need, with their lengths.
    pub(crate) fn room(&self, len: u64) -> Reply<Option<(u64, BTreeMap<u64, u64>)>> {
        self.call(move |keeper, _| {
            let len_max = keeper.store.policy.store_len_max() / 8 * 7;
            let running = keeper.store.running_snapshots();
            keeper.store.read(|db| {
                if db.number(retention::USED_LEN)? + len <= len_max {
                    return Ok(None);
                }
                let room = len_max.saturating_sub(retention::drafts_len(db)?);
                Ok(Some((room, retention::pins(db, &running)?.versions)))
            })
        })
    }

    /// Stores the contents of a few files in one transaction, as far as the policy allows.
    pub(crate) fn store(
        &self,
        files: Vec<(String, Vec<u8>)>,
        [author, reason]: [&str; 2],
    ) -> Reply<Vec<Source>> {
        let version = |(name, bytes): (String, _)| NewVersion {
            author: author.into(),
            ..NewVersion::new(&self.path(&name), bytes, version::Source::Snapshot, reason)
        };
        let mut all = Vec::from_iter(files.into_iter().map(version));
        self.call(move |keeper, _| {
            let modified = keeper.recorder.followers();
            let modified = modified.filter(|it| it.buffer.is_modified());
            let modified = Vec::from_iter(modified.map(|it| it.path()));
            // Beside unsaved text, a file's contents are not its present version.
            for new in all.iter_mut().filter(|it| modified.contains(&it.path)) {
                new.kind = Kind::Elsewhere;
            }
            let refusals = Vec::from_iter(
                all.iter()
                    .map(|it| keeper.refusal(&it.path, it.bytes.len() as u64)),
            );
            let refused = |why: &str| Source::Nowhere(Gap::Other(why.into()));
            let mut secrets = Vec::new();
            let sources = keeper.store.write(|db| {
                let add = |(new, refusal): (&NewVersion, &Option<&str>)| match refusal {
                    Some(why) => Ok(refused(why)),
                    None => Ok(match store::add(db, new, &mut secrets)? {
                        Some(id) => Source::Version(id, hash(&new.bytes)),
                        None => refused(PRIVATE),
                    }),
                };
                all.iter().zip(&refusals).map(add).collect()
            })?;
            keeper.store.announce(secrets);
            Ok(sources)
        })
    }

    /// Durably saves records, with a snapshot that follows another and with their marks. Returns
    /// the snapshot, and the last record's id. The records of this requester count as running.
    pub(crate) fn save(
        &self,
        mut pair: Option<[Snapshot; 2]>,
        records: Vec<Record>,
    ) -> Reply<(Snapshot, u64)> {
        let requester = self.requester;
        self.call(move |keeper, root| {
            let saved = keeper.store.write(|db| {
                if let Some([previous, new]) = &mut pair {
                    new.save(db, root, previous)?;
                }
                let this = pair.as_ref().map(|[_, new]| new.id);
                let mut saved = records.clone();
                for record in &mut saved {
                    for end in [&mut record.before, &mut record.after] {
                        *end = if *end == THIS { this } else { *end };
                    }
                    let about = &record.about;
                    let (suffix, end) = if record.id == 0 {
                        ("", record.before)
                    } else {
                        ("-end", record.after)
                    };
                    if !about.mark.is_empty() {
                        let name = format!("{}{suffix}", about.mark);
                        changes::set_mark(db, root, &name, &about.author, end)?;
                    }
                    record.id = record.save(db, root)?;
                }
                Ok(saved)
            })?;
            for record in &saved {
                match record.before.filter(|_| record.is_open()) {
                    Some(before) => keeper.store.running.insert(record.id, (requester, before)),
                    None => keeper.store.running.remove(&record.id),
                };
            }
            let snapshot = pair.map(|[_, new]| new).unwrap_or_default();
            Ok((snapshot, saved.last().map_or(0, |it| it.id)))
        })
    }

    /// Sets a mark on an existing snapshot. Snapshot 0 stands for one that has failed.
    pub(crate) fn name(&self, name: String, snapshot: u64) -> Reply<()> {
        let author = self.author()?;
        self.call(move |keeper, root| {
            let set = |db: &_| changes::set_mark(db, root, &name, &author, Some(snapshot));
            keeper.store.write(set)
        })
    }

    pub(crate) fn remove(&self, id: u64) -> Reply<()> {
        self.call(move |keeper, _| {
            keeper.store.running.remove(&id);
            let delete = "DELETE FROM operations WHERE id = ?";
            keeper.store.write(|db| db.insert(delete, [id]).map(drop))
        })
    }

    /// Returns the operations that have not ended, each with its requester if that still runs it.
    pub(crate) fn open_records(&self) -> Reply<Vec<(Record, Option<AttachmentId>)>> {
        self.call(|keeper, root| {
            let all = keeper.store.read(|db| operations::open(db, root))?;
            let requester = |id| keeper.store.running.get(&id).map(|it| it.0);
            Ok(all
                .into_iter()
                .map(|it| (it.clone(), requester(it.id)))
                .collect())
        })
    }

    /// Returns the operations without their paths and notes, newest first.
    pub(crate) fn records(&self) -> Reply<Vec<Record>> {
        self.call(|keeper, root| keeper.store.read(|db| operations::list(db, root)))
    }

    pub(crate) fn record(&self, id: u64) -> Reply<Record> {
        let found =
            self.call(move |it, root| it.store.read(|db| operations::find(db, root, id)))?;
        let message = format!("this project has no operation {id}; it may have expired");
        found.ok_or_else(|| ErrorMessage::new(ErrorCode::NotFound, message))
    }

    pub(crate) fn snapshot(&self, id: u64) -> Reply<Snapshot> {
        let found = self.call(move |keeper, _| keeper.store.read(|db| Snapshot::load(db, id)))?;
        let message = "its snapshot has expired or is damaged; `History since` may still help";
        found.ok_or_else(|| ErrorMessage::new(ErrorCode::NotFound, message))
    }

    pub(crate) fn has_whole_snapshot(&self) -> Reply<bool> {
        self.call(|keeper, root| {
            let newest = keeper.store.read(|db| Snapshot::newest_header(db, root))?;
            Ok(newest.is_some_and(|it| it.extent != Extent::Paths))
        })
    }

    /// Returns the marks that have a snapshot, newest first.
    pub(crate) fn names(&self) -> Reply<Vec<String>> {
        let query = "SELECT name FROM marks WHERE root = ? \
            AND (length(manifest) OR snapshot IN (SELECT id FROM snapshots)) ORDER BY rowid DESC";
        self.call(move |keeper, root| {
            keeper
                .store
                .read(|db| db.rows(query, [name_of(root)], |it| it.get(0)))
        })
    }

    pub(crate) fn mark(&self, name: &str) -> Reply<Option<Mark>> {
        let query = "SELECT time_ms, snapshot, manifest FROM marks WHERE root = ? AND name = ?";
        let name = name.to_owned();
        self.call(move |keeper, root| {
            keeper.store.read(|db| {
                let key = params![name_of(root), name];
                let mut rows =
                    db.rows(query, key, |it| Ok((it.get(0)?, it.get(1)?, it.get(2)?)))?;
                let Some::<(_, _, Option<Vec<u8>>)>((time_ms, id, manifest)) = rows.pop() else {
                    return Ok(None);
                };
                let snapshot = match (id, manifest) {
                    (Some(id), _) => Snapshot::load(db, id)?,
                    (None, Some(bytes)) => manifest::read(db, &bytes)?,
                    (None, None) => None,
                };
                Ok(Some(Mark {
                    time: local_time(time_ms, &TimeZone::system()),
                    is_whole: id.is_some(),
                    snapshot,
                }))
            })
        })
    }

    /// Reads a version, even if its file has been renamed since.
    pub(crate) fn contents(&self, id: u64) -> Reply<Contents> {
        let Some((name, _)) = self.file_of(id)? else {
            return fail(
                ErrorCode::NotFound,
                "its version has expired or was forgotten",
            );
        };
        self.check_readable(&name)?;
        self.call(move |keeper, _| {
            keeper.store.read(|db| {
                let row = db.versions("id = ?", [id])?.pop();
                let row = row.ok_or(StoreError::Version(id))?;
                Ok(Contents {
                    bytes: db.contents(&row)?.ok_or(StoreError::Version(id))?.into(),
                    encoding: row.encoding,
                })
            })
        })
    }

    /// Fails if the policy hides a file's contents.
    pub(crate) fn check_readable(&self, name: &str) -> Reply<()> {
        let path = self.path(name);
        self.call(move |keeper, _| match keeper.refusal(&path, 0) {
            Some(why) => fail(ErrorCode::Denied, why),
            None if keeper
                .store
                .read(|db| db.file(&path))?
                .is_some_and(|it| it.is_private) =>
            {
                fail(ErrorCode::Denied, PRIVATE)
            }
            None => Ok(()),
        })
    }

    /// Returns the name that a version's file has now, and its last known permissions.
    pub(crate) fn file_of(&self, id: u64) -> Reply<Option<(String, Option<u32>)>> {
        self.call(move |keeper, root| {
            let file = keeper.store.read(|db| db.file_of(id))?;
            Ok(file.map(|it| (relative(root, &it.path), it.mode)))
        })
    }

    /// Returns the files that have had a version without a snapshot, as all opened ones have.
    pub(crate) fn watched(&self) -> Reply<Vec<String>> {
        self.call(|keeper, root| {
            let files = keeper.store.read(|db| db.watched_files_under(root))?;
            Ok(files.iter().map(|it| relative(root, &it.path)).collect())
        })
    }

    /// Returns a file's versions between two snapshots, oldest first.
    pub(crate) fn revisions(&self, names: [&str; 2], ends: [&Snapshot; 2]) -> Reply<Vec<Revision>> {
        let [after, until] = [0, 1].map(|end| ends[end].boundary(names[end]));
        let [old, new] = [0, 1].map(|end| ends[end].entry(names[end])?.version());
        let path = name_of(&self.path(names[1]));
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

    /// Compares a file with the disk, and returns how its versions have changed after one.
    pub(crate) fn change_after(&self, name: &str, version: u64) -> Reply<Option<FileChange>> {
        let path = self.path(name);
        self.call(move |keeper, _| {
            keeper.catch_up(&path, DISK)?;
            keeper.store.read(|db| match db.file(&path)? {
                Some(file) => changes::of_file(db, &file, Since::Version(version)),
                None => Ok(None),
            })
        })
    }

    /// Returns a version that belongs to a file, and adds one for contents that are not its own.
    pub(crate) fn adopt(&self, name: &str, bytes: Vec<u8>) -> Reply<u64> {
        let new = NewVersion {
            kind: Kind::Elsewhere,
            ..NewVersion::new(
                &self.path(name),
                bytes,
                version::Source::Snapshot,
                "snapshot",
            )
        };
        self.call(move |keeper, _| {
            if let Some(why) = keeper.refusal(&new.path, new.bytes.len() as u64) {
                return fail(ErrorCode::Denied, why);
            }
            let id = keeper.store.write(|db| {
                let filter = "file = (SELECT id FROM files WHERE path = ?) AND hash = ?";
                let known = db.versions(filter, params![name_of(&new.path), hash(&new.bytes)])?;
                known
                    .last()
                    .map_or_else(|| db.add(&new), |it| Ok(Some(it.id)))
            })?;
            id.ok_or_else(|| ErrorMessage::new(ErrorCode::Denied, PRIVATE))
        })
    }

    /// Makes a request about versions.
    pub(crate) fn ask(&self, request: VersionRequest) -> Reply<Answer> {
        let (done, result) = mpsc::channel();
        let answer = move |answer| drop(done.send(answer));
        self.history.request(self.requester, request, answer);
        let result = result.recv();
        result.unwrap_or_else(|_| fail(ErrorCode::System, STOPPED))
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
        let result = result.recv();
        result.unwrap_or_else(|_| fail(ErrorCode::System, STOPPED))
    }
}

impl Drop for Timeline {
    fn drop(&mut self) {
        let release = |keeper: &mut Keeper| keeper.store.release();
        self.history.wait_for(super::WAIT_MAX, release);
    }
}

/// Returns the numbers of lines that a change adds and removes.
pub(crate) fn line_counts(old: &[u8], new: &[u8]) -> (u64, u64) {
    let delta = Delta::between(old, new);
    (delta.added, delta.removed)
}

/// A path outside the root stays absolute.
fn relative(root: &Path, path: &Path) -> String {
    name_of(path.strip_prefix(root).unwrap_or(path))
}
