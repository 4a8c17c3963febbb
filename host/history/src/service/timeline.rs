//! Reads and writes the snapshots and operations of one project.
//!
//! Every function blocks its caller, and gives the history's thread one short job. So a save never
//! waits for more than one slice of a snapshot.

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::mpsc;

use apex_replica::ids::AttachmentId;
use apex_replica::protocol::typed::{Payload, Typed};
use apex_replica::protocol::versions::{Contents, VersionRequest};
use apex_replica::stored::history::FileChange;

use super::follower::EDITED;
use super::handle::{History, WAIT_MAX};
use super::keeper::Keeper;
use super::requests;
use crate::error::{HistoryError, Result};
use crate::model::author::Author;
use crate::model::hash::{Hash, hash};
use crate::model::ids::{OperationId, SnapshotId, VersionId};
use crate::model::operation::{Boundary, Job, NewRecord, Record, Stage};
use crate::model::repository::GitState;
use crate::model::snapshot::{Captured, Extent, Snapshot};
use crate::model::stamp::Stamp;
use crate::model::tree::{self, Entry, Gap, Source};
use crate::names::{name_of, path_of};
use crate::plan::archive::Revision;
use crate::secrets;
use crate::store::changes::{self, Since};
use crate::store::database::{Database, FileRow, VersionRow};
use crate::store::error::{Result as StoreResult, StoreError};
use crate::store::marks::{self, Mark, Marked};
use crate::store::policy::{PRIVATE, Policy};
use crate::store::retention::{self, Capacity};
use crate::store::version::{self, Kind, NewVersion};
use crate::store::{Report, operations, snapshots};

#[derive(Debug)]
pub struct Timeline {
    history: History,
    /// Without symbolic links.
    pub(crate) root: PathBuf,
    pub(crate) requester: AttachmentId,
    /// Whether the request only shows the history, so that nothing is removed to make room.
    pub(crate) is_look: Cell<bool>,
}

/// The state of the store at the start of a snapshot.
#[derive(Debug)]
pub(crate) struct Start {
    pub(crate) policy: Policy,
    pub(crate) digest: Hash,
    pub(crate) previous: Snapshot,
    pub(crate) last_version: Option<VersionId>,
    pub(crate) unsaved: BTreeMap<String, VersionId>,
}

/// The author and the reason of the versions that a snapshot adds.
#[derive(Clone, Copy)]
pub(crate) struct Provenance<'a> {
    pub(crate) author: &'a Author,
    pub(crate) reason: &'a str,
}

/// The file to which a version belongs now.
pub(crate) struct VersionOwner {
    pub(crate) name: String,
    /// Its last known permissions.
    pub(crate) mode: Option<u32>,
}

impl Timeline {
    /// Nothing is removed from the store to make room until this is dropped.
    pub fn open(history: &History, root: PathBuf, requester: AttachmentId) -> Self {
        history.post(|keeper| keeper.store.hold());
        Self {
            history: history.clone(),
            root,
            requester,
            is_look: Cell::new(false),
        }
    }

    /// Lets the next snapshot end the requester's running operations.
    pub(crate) fn abandon(&self) {
        self.history.abandon(self.requester);
    }

    pub(crate) fn path(&self, name: &str) -> PathBuf {
        self.root.join(path_of(name))
    }

    pub(crate) fn author(&self) -> Result<Author> {
        let requester = self.requester;
        self.call(move |keeper, _| Ok(keeper.recorder.author(requester)))
    }

    /// Stores the modified buffers, and reads the newest snapshot.
    pub(crate) fn start(&self) -> Result<Start> {
        self.call(|keeper, root| {
            keeper.flush_edits();
            let followers = keeper.recorder.followers();
            let modified = followers.filter(|it| it.buffer.is_modified());
            let mut texts = Vec::from_iter(modified.map(|it| it.unsaved(EDITED)));
            texts.retain(|it| {
                it.path.starts_with(root) && keeper.refusal_of(&it.path, &it.bytes).is_none()
            });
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
                    previous: snapshots::newest(db, root)?.unwrap_or_default(),
                    last_version: db.last_version()?,
                    unsaved: unsaved.clone(),
                })
            })
        })
    }

    pub(crate) fn capacity(&self, wanted_len: u64) -> Result<Capacity> {
        self.call(move |keeper, _| {
            let policy = keeper.store.policy.clone();
            let running = keeper.store.running_snapshots();
            keeper
                .store
                .read(|db| retention::capacity(db, &policy, &running, wanted_len))
        })
    }

    /// Stores the contents of a few files in one transaction, as far as the policy allows.
    pub(crate) fn store(
        &self,
        files: Vec<(String, Vec<u8>)>,
        Provenance { author, reason }: Provenance<'_>,
    ) -> Result<Vec<Source>> {
        let version = |(name, bytes): (String, _)| NewVersion {
            author: author.clone(),
            ..NewVersion::new(&self.path(&name), bytes, version::Source::Snapshot, reason)
        };
        let mut all = Vec::from_iter(files.into_iter().map(version));
        self.call(move |keeper, _| {
            let paths = all.iter().map(|new| new.path.as_path());
            let mut modified = keeper.recorder.followers_at(paths);
            modified.retain(|_, follower| follower.buffer.is_modified());
            // Beside unsaved text, a file's contents are not its present version.
            for new in all.iter_mut().filter(|it| modified.contains_key(&it.path)) {
                new.kind = Kind::Elsewhere;
            }
            let refusals =
                Vec::from_iter(all.iter().map(|it| keeper.refusal_of(&it.path, &it.bytes)));
            let refused = |why: &str| Source::Nowhere(Gap::Other(why.into()));
            keeper.store.write(|db| {
                let add = |(new, refusal): (&NewVersion, &Option<&str>)| match refusal {
                    Some(why) => Ok(refused(why)),
                    None => Ok(match db.add(new)? {
                        Some(id) => Source::Version(id, hash(&new.bytes)),
                        None => refused(PRIVATE),
                    }),
                };
                all.iter().zip(&refusals).map(add).collect()
            })
        })
    }

    /// Saves a snapshot and the operations that begin or end with it, in one durable transaction.
    /// Returns their records in the same order.
    pub(crate) fn save_snapshot(
        &self,
        mut captured: Captured,
        boundaries: Vec<Boundary>,
    ) -> Result<(Captured, Vec<Record>)> {
        let requester = self.requester;
        self.call(move |keeper, root| {
            let records: Vec<Record> = keeper.store.write(|db| {
                let id = snapshots::save(db, root, &mut captured)?;
                let save = |boundary| operations::save_boundary(db, root, boundary, id);
                boundaries.iter().map(save).collect()
            })?;

            for record in &records {
                keeper.store.track(record, requester);
                keeper.store.tell(Report::Changed);
            }
            Ok((captured, records))
        })
    }

    /// Saves an operation that needs no new snapshot.
    pub(crate) fn add(&self, new: NewRecord, stage: Stage) -> Result<Record> {
        let record = self.write(move |db, root| operations::add(db, root, &new, stage))?;
        self.track(&record)?;
        Ok(record)
    }

    /// Makes the requester the one who runs an operation, or notes that it has ended.
    pub(crate) fn track(&self, record: &Record) -> Result<()> {
        let (record, requester) = (record.clone(), self.requester);
        self.call(move |keeper, _| {
            keeper.store.track(&record, requester);
            Ok(())
        })
    }

    pub(crate) fn untrack(&self, id: OperationId) {
        self.history.post(move |keeper| keeper.store.untrack(id));
    }

    /// Stores what has become known of a running operation, and the job that it has now.
    pub(crate) fn update(&self, record: Record, job: Option<Job>) -> Result<()> {
        self.write(move |db, _| {
            operations::update(db, &record)?;
            operations::set_job(db, record.id, job.as_ref())
        })
    }

    /// Ends an operation at a snapshot that is stored already.
    pub(crate) fn end_at(&self, record: Record, after: SnapshotId) -> Result<()> {
        self.track(&self.write(move |db, root| operations::end(db, root, &record, after))?)
    }

    pub(crate) fn job(&self, id: OperationId) -> Result<Option<Job>> {
        self.read(move |db, _| operations::job(db, id))
    }

    pub(crate) fn set_job(&self, id: OperationId, job: Option<Job>) -> Result<()> {
        self.write(move |db, _| operations::set_job(db, id, job.as_ref()))
    }

    pub(crate) fn set_mark(&self, name: String, marked: Marked) -> Result<()> {
        let author = self.author()?;
        self.write(move |db, root| marks::set(db, root, &name, &author, marked))
    }

    pub(crate) fn remove(&self, id: OperationId) -> Result<()> {
        self.remove_with(id, None)
    }

    /// Also removes the operation before it, unless the project has had others since.
    pub(crate) fn remove_with(&self, id: OperationId, earlier: Option<OperationId>) -> Result<()> {
        self.untrack(id);
        self.write(move |db, root| {
            operations::remove(db, id)?;
            earlier.map_or(Ok(()), |id| operations::remove_if_last(db, root, id))
        })
    }

    pub(crate) fn tell(&self, report: Report) {
        self.history.post(|keeper| keeper.store.tell(report));
    }

    /// Returns the operations that have not ended, each with its requester if that still runs it.
    pub(crate) fn open_records(&self) -> Result<Vec<(Record, Option<AttachmentId>)>> {
        self.call(|keeper, root| {
            let records = keeper.store.read(|db| operations::open(db, root))?;
            let with_requester = |record: Record| {
                let requester = keeper.store.requester_of(record.id);
                (record, requester)
            };
            Ok(records.into_iter().map(with_requester).collect())
        })
    }

    /// Returns the operation that the requester has begun here, without reading any paths.
    pub(crate) fn running_operation(&self) -> Result<Option<OperationId>> {
        let requester = self.requester;
        self.call(move |keeper, root| {
            let open = keeper.store.read(|db| operations::open_ids(db, root))?;
            let is_own = |id: &OperationId| keeper.store.requester_of(*id) == Some(requester);
            Ok(open.into_iter().rfind(is_own))
        })
    }

    /// Returns the operations without their paths and notes, newest first.
    pub(crate) fn records(&self) -> Result<Vec<Record>> {
        self.read(operations::list)
    }

    pub(crate) fn record(&self, id: OperationId) -> Result<Record> {
        let found = self.read(move |db, root| operations::find(db, root, id))?;
        let message = format!("this project has no operation {id}; it may have expired");
        found.ok_or(HistoryError::NotFound(message))
    }

    pub(crate) fn snapshot(&self, id: SnapshotId) -> Result<Snapshot> {
        let found = self.read(move |db, _| snapshots::load(db, id))?;
        let message = "its snapshot has expired or is damaged; `History since` may still help";
        found.ok_or_else(|| HistoryError::NotFound(message.into()))
    }

    pub(crate) fn has_whole_snapshot(&self) -> Result<bool> {
        let newest = self.newest_header()?;
        Ok(newest.is_some_and(|snapshot| snapshot.extent != Extent::Paths))
    }

    /// Returns a snapshot without its entries.
    pub(crate) fn header(&self, id: SnapshotId) -> Result<Option<Snapshot>> {
        self.read(move |db, _| snapshots::header(db, id))
    }

    /// Returns the newest snapshot without its entries.
    pub(crate) fn newest_header(&self) -> Result<Option<Snapshot>> {
        self.read(snapshots::newest_header)
    }

    /// Returns the snapshot up to which the operations account for all changes.
    pub(crate) fn accounted(&self) -> Result<Option<SnapshotId>> {
        self.read(operations::last_boundary)
    }

    pub(crate) fn repository(&self, id: SnapshotId) -> Result<Option<GitState>> {
        self.read(move |db, _| snapshots::repository(db, id))
    }

    /// Keeps the files that other programs have renamed private or excluded, if they were.
    pub(crate) fn follow_renames(&self, renames: &[[String; 2]]) -> Result<()> {
        let paths = |names: &[String; 2]| names.each_ref().map(|name| self.path(name));
        let renames = Vec::from_iter(renames.iter().map(paths));
        self.call(move |keeper, _| {
            for [from, to] in &renames {
                keeper.follow_rename(from, to)?;
            }
            Ok(())
        })
    }

    /// Returns the marks that have a snapshot, newest first.
    pub(crate) fn names(&self) -> Result<Vec<String>> {
        self.read(marks::with_snapshots)
    }

    pub(crate) fn mark(&self, name: &str) -> Result<Option<Mark>> {
        let name = name.to_owned();
        self.read(move |db, root| marks::find(db, root, &name))
    }

    /// Reads a version, even if its file has been renamed since.
    pub(crate) fn contents(&self, id: VersionId) -> Result<Contents> {
        self.all_contents(vec![id]).remove(0)
    }

    /// The same for many, with a result for each.
    pub(crate) fn all_contents(&self, ids: Vec<VersionId>) -> Vec<Result<Contents>> {
        let count = ids.len();
        if count == 0 {
            return Vec::new();
        }

        let results = self.call(move |keeper, _| {
            let found = keeper
                .store
                .read(|db| db.in_one_read(|| ids.iter().map(|id| read_version(db, *id)).collect()));
            let found: Vec<_> = found?;

            let admit = |(id, found): (&VersionId, Option<(FileRow, Option<Contents>)>)| {
                let expired = "its version has expired or was forgotten";
                let (file, contents) = found.ok_or(HistoryError::NotFound(expired.into()))?;
                let private = file.is_private.then_some(PRIVATE);
                if let Some(why) = keeper.hiding(&file.path, 0).or(private) {
                    return Err(HistoryError::Denied(why.into()));
                }
                contents.ok_or_else(|| keeper.store.describe(&StoreError::Version(*id)))
            };
            Ok(ids.iter().zip(found).map(admit).collect())
        });
        results.unwrap_or_else(|error| (0..count).map(|_| Err(error.clone())).collect())
    }

    /// Returns the files that have versions above one by an author who meets a condition.
    pub(crate) fn edited_after(
        &self,
        version: Option<VersionId>,
        is_wanted: impl Fn(&Author) -> bool,
    ) -> Result<BTreeSet<String>> {
        let all = self.read(move |db, root| db.authors_after(root, version))?;
        let wanted = all.iter().filter(|(_, author)| is_wanted(author));
        Ok(wanted.map(|(path, _)| relative(&self.root, path)).collect())
    }

    /// Returns the files that apex has saved since a time, as it has saved them.
    pub(crate) fn saves_since(&self, time_ms: u64) -> Result<Vec<(String, Entry)>> {
        let saves = self.call(move |keeper, root| {
            keeper.store.commit()?;
            keeper.store.read(|db| db.saves_since(root, time_ms))
        })?;

        let entry = |(file, version): (FileRow, VersionRow)| {
            let entry = Entry {
                mode: file.mode,
                stamp: Stamp {
                    len: version.len,
                    ..Stamp::default()
                },
                ..Entry::bare(tree::Kind::File(Source::Version(version.id, version.hash)))
            };
            (relative(&self.root, &file.path), entry)
        };
        Ok(saves.into_iter().map(entry).collect())
    }

    /// Fails if the policy hides a file's contents, or if the file is secret.
    pub(crate) fn check_readable(&self, name: &str) -> Result<()> {
        let path = self.path(name);
        self.call(move |keeper, _| {
            if let Some(why) = keeper.refusal_of(&path, &secrets::head(&path)) {
                return Err(HistoryError::Denied(why.into()));
            }

            let file = keeper.store.read(|db| db.file(&path))?;
            if file.is_some_and(|file| file.is_private) {
                return Err(HistoryError::Denied(PRIVATE.into()));
            }
            Ok(())
        })
    }

    pub(crate) fn owner_of(&self, id: VersionId) -> Result<Option<VersionOwner>> {
        let file = self.read(move |db, _| db.file_of(id))?;
        Ok(file.map(|file| VersionOwner {
            name: relative(&self.root, &file.path),
            mode: file.mode,
        }))
    }

    /// Returns the files that have had a version without a snapshot, as all opened ones have.
    pub(crate) fn watched(&self) -> Result<Vec<String>> {
        let files = self.read(Database::watched_files_under)?;
        Ok(files
            .iter()
            .map(|file| relative(&self.root, &file.path))
            .collect())
    }

    /// Returns a file's versions between two snapshots, oldest first.
    pub(crate) fn revisions(
        &self,
        names: [&str; 2],
        ends: [&Snapshot; 2],
    ) -> Result<Vec<Revision>> {
        let boundaries = [0, 1].map(|end| ends[end].boundary(names[end]));
        let known = [0, 1].map(|end| ends[end].entry(names[end])?.version());
        let path = self.path(names[1]);
        let rows = self.read(move |db, _| db.versions_between(&path, known, boundaries))?;

        let rows = rows.into_iter().filter(|it| it.kind != Kind::Elsewhere);
        let revisions = rows.map(|row| Revision {
            version: (row.kind != Kind::Deleted).then_some(row.id),
            author: row.author,
            is_saved: row.kind != Kind::Unsaved,
        });
        Ok(revisions.collect())
    }

    /// Compares a file with the disk, and returns how its versions have changed after one.
    pub(crate) fn change_after(
        &self,
        name: &str,
        version: Option<VersionId>,
    ) -> Result<Option<FileChange>> {
        let path = self.path(name);
        self.call(move |keeper, _| {
            keeper.catch_up(&path, &Author::Disk)?;
            keeper.store.read(|db| match db.file(&path)? {
                Some(file) => changes::of_file(db, &file, Since::Version(version)),
                None => Ok(None),
            })
        })
    }

    /// Returns a version that belongs to a file, and adds one for contents that are not its own.
    pub(crate) fn adopt(&self, name: &str, bytes: Vec<u8>) -> Result<VersionId> {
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
            if let Some(why) = keeper.refusal_of(&new.path, &new.bytes) {
                return Err(HistoryError::Denied(why.into()));
            }
            let id = keeper.store.write(|db| {
                match db.version_with_hash(&new.path, hash(&new.bytes))? {
                    Some(known) => Ok(Some(known.id)),
                    None => db.add(&new),
                }
            })?;
            id.ok_or_else(|| HistoryError::Denied(PRIVATE.into()))
        })
    }

    /// Makes a request about versions.
    pub(crate) fn ask<T: Payload>(&self, typed: Typed<VersionRequest, T>) -> Result<T> {
        let (done, result) = mpsc::channel();
        let answer = move |answer| drop(done.send(answer));
        self.history.request(self.requester, typed.request, answer);

        let answer = result.recv().unwrap_or(Err(HistoryError::Stopped))?;
        Ok(typed.codec.decode(&answer)?)
    }

    fn read<T: Send + 'static>(
        &self,
        query: impl Fn(&Database, &Path) -> StoreResult<T> + Send + 'static,
    ) -> Result<T> {
        self.call(move |keeper, root| keeper.store.read(|db| query(db, root)))
    }

    /// Changes the operations or the marks, durably.
    fn write<T: Send + 'static>(
        &self,
        change: impl Fn(&Database, &Path) -> StoreResult<T> + Send + 'static,
    ) -> Result<T> {
        self.call(move |keeper, root| {
            let value = keeper.store.write(|db| change(db, root))?;
            keeper.store.tell(Report::Changed);
            Ok(value)
        })
    }

    fn call<T: Send + 'static>(
        &self,
        job: impl FnOnce(&mut Keeper, &Path) -> Result<T> + Send + 'static,
    ) -> Result<T> {
        let (done, result) = mpsc::channel();
        let root = self.root.clone();
        self.history.post(move |keeper| {
            let is_on = requests::check_on(keeper);
            drop(done.send(is_on.and_then(|()| job(keeper, &root))));
        });
        result.recv().unwrap_or(Err(HistoryError::Stopped))
    }
}

impl Drop for Timeline {
    fn drop(&mut self) {
        let is_look = self.is_look.get();
        let release = move |keeper: &mut Keeper| keeper.store.release(is_look);
        self.history.wait_for(WAIT_MAX, release);
    }
}

/// Returns a version's file, and its contents unless they are damaged.
fn read_version(db: &Database, id: VersionId) -> StoreResult<Option<(FileRow, Option<Contents>)>> {
    let (Some(file), Some(row)) = (db.file_of(id)?, db.version(id)?) else {
        return Ok(None);
    };
    let contents = db.contents(&row)?.map(|bytes| Contents {
        bytes: bytes.into(),
        encoding: row.encoding,
    });
    Ok(Some((file, contents)))
}

/// A path outside the root stays absolute.
pub(crate) fn relative(root: &Path, path: &Path) -> String {
    name_of(path.strip_prefix(root).unwrap_or(path))
}
