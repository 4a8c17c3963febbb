//! The state of the history's thread: passes versions from buffers and from disk to the store.

use std::collections::BTreeSet;
use std::fs::Metadata;
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use std::time::Duration;

use apex_replica::ids::{AttachmentId, BufferId, Place};
use apex_replica::journal::Kept;
use apex_replica::log::SharedRecord;
use apex_replica::model::buffer::Buffer;
use apex_replica::model::format::charset_of;
use apex_replica::model::state::State;
use apex_sys::file::read_bounded;

use super::follower::{EDITED, Follower, PAUSE_MS};
use super::recorder::{self, Recorder};
use crate::clock::now_ms;
use crate::error::Result;
use crate::model::author::Author;
use crate::model::hash::hash;
use crate::model::stamp::Stamp;
use crate::model::tree::SECRET;
use crate::names::canonical;
use crate::secrets::{HEAD_LEN, IsTracked};
use crate::store::database::{Database, FileRow, VersionRow};
use crate::store::error::Result as StoreResult;
use crate::store::origins::{self, Origins};
use crate::store::policy::{PRIVATE, Policy};
use crate::store::version::{Kind, NewVersion, Source, Update};
use crate::store::{Report, Reporter, Store};

/// How often old versions are removed.
const MAINTENANCE_MS: u64 = 3_600_000;
/// How often a failing store is tried again.
const RETRY_MS: u64 = 2_000;
/// How many files are searched for keys under one lock of the store.
const READ_COUNT: usize = 256;
const ON_DISK: &str = "on disk";

pub(super) struct Keeper {
    pub(super) recorder: Recorder,
    pub(super) store: Store,
    origins: Origins,
    is_tracked: IsTracked,
    maintained_ms: u64,
    committed_ms: u64,
    pub(super) is_stopped: bool,
}

impl Keeper {
    pub(super) fn new(dir: &Path, reporter: Reporter, is_tracked: IsTracked) -> Self {
        Self {
            recorder: Recorder::new(),
            store: Store::new(dir, reporter),
            origins: Origins::new(),
            is_tracked,
            maintained_ms: now_ms(),
            committed_ms: 0,
            is_stopped: false,
        }
    }

    pub(super) fn recover(&mut self, journal: &Kept) {
        let stored = self.store.read(Database::place).unwrap_or_default();
        let records = recorder::relevant(&journal.items);
        if records.last().is_none_or(|(last, _)| *last <= stored) {
            return;
        }
        let state = &journal.checkpoint.state;
        self.origins = self.store.read(origins::load).unwrap_or_default();
        self.store.policy = Policy::of(state, self.is_tracked);
        self.recorder.is_recovering = true;
        self.recorder.adopt(state, &self.store.policy);
        let now = now_ms();
        let (old, new) = records.split_at(records.partition_point(|(at, _)| *at <= stored));
        for (_, record) in old {
            self.recorder
                .apply(record, now, &mut self.store.policy, &mut Vec::new());
        }
        // Entries have no times, so all the old ones have counted as one run.
        self.recorder.followers().for_each(Follower::renew_run);
        self.follow(new, None, now);
        self.flush_edits();
        self.recorder = Recorder::new();
    }

    pub(super) fn begin(&mut self, state: &State, place: Place) {
        if self.store.exists() {
            self.origins = self.store.read(origins::load).unwrap_or_default();
        }
        self.store.policy = Policy::of(state, self.is_tracked);
        self.recorder.adopt(state, &self.store.policy);
        // A save may have reached the file but not the journal.
        let modified = self
            .recorder
            .followers()
            .filter(|it| it.buffer.is_modified());
        for path in modified.map(|it| it.path()).collect::<Vec<_>>() {
            if let Ok(version) = self.read_disk(&path, Source::Precaution, ON_DISK) {
                self.update(Update::Add(version));
            }
        }
        // This can go back, if the store was ahead of the journal at a crash.
        self.store.place = place;
        self.store.maintain(now_ms(), false);
        self.report_secrets();
    }

    /// Names the secret files that have versions from a time when they did not count as secret.
    /// Reading every file would delay each start, and a key's name rarely has another extension.
    fn report_secrets(&mut self) {
        let paths = self.stored_secrets(|path| path.extension().is_none());
        if let Some(paths) = paths.ok().filter(|paths| !paths.is_empty()) {
            self.store.tell(Report::Secrets(paths));
        }
    }

    /// Returns the secret files that have versions. `is_read` selects those whose newest version is
    /// searched for a key.
    pub(super) fn stored_secrets(
        &mut self,
        is_read: impl Fn(&Path) -> bool,
    ) -> Result<Vec<PathBuf>> {
        if !self.store.exists() {
            return Ok(Vec::new());
        }

        let mut paths = Vec::new();
        let files = self.store.read(Database::files_with_versions)?;
        for files in files.chunks(READ_COUNT) {
            let heads: Vec<_> = self.store.read(|db| {
                let head = |file: &FileRow| match is_read(&file.path) {
                    true => newest_head(db, file),
                    false => Ok(Vec::new()),
                };
                db.in_one_read(|| files.iter().map(head).collect())
            })?;

            for (file, head) in files.iter().zip(heads) {
                if self.has_secret(&file.path, &head) {
                    paths.push(file.path.clone());
                }
            }
        }
        Ok(paths)
    }

    pub(super) fn follow(
        &mut self,
        all: &[(Place, SharedRecord)],
        state: Option<&State>,
        now: u64,
    ) {
        let before = state.map(|_| self.store.policy.clone());
        for item in all.chunk_by(|a, b| a.0 == b.0) {
            for (place, record) in item {
                let mut out = Vec::new();
                self.recorder
                    .apply(record, now, &mut self.store.policy, &mut out);
                out.into_iter().for_each(|it| self.update(it));
                self.store.place = *place;
            }
            self.store.bound();
        }
        if let Some(state) = state {
            self.recorder.adopt(state, &self.store.policy);
        }
        if before.is_some_and(|it| it != self.store.policy) {
            self.store.maintain(now, true);
            self.report_secrets();
        }
    }

    pub(super) fn saved(&mut self, id: BufferId, buffer: &Buffer, name: &str) {
        let path = canonical(name);
        if buffer.is_private() {
            return self.update(Update::Hide(path));
        }
        if !self.accepts(&path, buffer.text().len()) {
            return;
        }
        let mut new = NewVersion::of_text(&path, buffer.text(), charset_of(buffer), "saved");
        new.author = Author::User;
        new.is_new_file = buffer.saved().is_none_or(|it| canonical(&it.path) != path);
        let mut out = Vec::new();
        if let Some(follower) = self.recorder.follower(id) {
            follower.saved(buffer.version(), &mut new, &mut out);
        }
        out.push(Update::Add(new));
        out.into_iter().for_each(|it| self.update(it));
    }

    pub(super) fn preserve(&mut self, path: &Path, reason: &str) {
        if !path.is_symlink()
            && let Ok(version) = self.read_disk(path, Source::Precaution, reason)
        {
            self.update(Update::Add(version));
        }
    }

    pub(super) fn created(&mut self, path: &Path, by: AttachmentId) {
        if let Ok(mut version) = self.read_disk(path, Source::Scan, "created") {
            version.author = self.recorder.author(by);
            version.is_new_file = true;
            self.update(Update::Add(version));
        }
    }

    /// Makes the newest versions at or under a path those of the buffers, or else of the disk.
    pub(super) fn catch_up(&mut self, root: &Path, author: &Author) -> Result<()> {
        let files = self.known_files(&[root])?;
        self.scan_files(&files, author)
    }

    /// Stores the buffers at or under some paths, and returns the files there to compare with the
    /// disk. Reading continues while the disk is full, so a failure to write is only reported.
    pub(super) fn known_files(&mut self, roots: &[&Path]) -> Result<Vec<FileRow>> {
        let all: BTreeSet<&Path> = roots.iter().copied().collect();
        let is_under = |path: PathBuf| path.ancestors().any(|above| all.contains(above));
        self.with_followers(|follower, out| {
            if !follower.is_flushed() && is_under(follower.path()) {
                follower.flush(EDITED, out);
            }
        });
        if self.store.commit().is_err() {
            return Ok(Vec::new());
        }

        let found: Vec<_> = self.store.read(|db| {
            db.in_one_read(|| roots.iter().map(|root| db.files_under(root)).collect())
        })?;
        Ok(found.into_iter().flatten().collect())
    }

    pub(super) fn scan_files(&mut self, files: &[FileRow], author: &Author) -> Result<()> {
        if files.is_empty() {
            return Ok(());
        }

        let paths = files.iter().map(|file| file.path.as_path());
        let open = BTreeSet::from_iter(self.recorder.followers_at(paths).into_keys());
        let presents: Vec<_> = self
            .store
            .read(|db| db.in_one_read(|| files.iter().map(|file| db.present(file.id)).collect()))?;

        for (file, present) in files.iter().zip(presents) {
            let Some(present) = present.filter(|_| !file.is_private) else {
                continue;
            };
            if let Some(mut new) = self.scan(file, present, open.contains(&file.path))? {
                new.author = author.clone();
                self.update(Update::Add(new));
                self.store.bound();
            }
        }
        self.store.commit().ok();
        Ok(())
    }

    /// Returns a file's next version, if the disk has one.
    fn scan(
        &mut self,
        file: &FileRow,
        present: VersionRow,
        is_open: bool,
    ) -> Result<Option<NewVersion>> {
        let metadata = match file.path.metadata().map_err(|error| error.kind()) {
            Ok(metadata) if !is_open || present.kind == Kind::Deleted => metadata,
            Err(ErrorKind::NotFound | ErrorKind::NotADirectory)
                if present.kind == Kind::Saved || (present.kind == Kind::Unsaved && !is_open) =>
            {
                let saved = self.store.read(|db| db.newest(file.id, &[Kind::Saved]))?;
                let last = saved.unwrap_or(present);
                let bytes = self.store.read(|db| db.contents(&last))?;
                return Ok(bytes.map(|bytes| NewVersion {
                    kind: Kind::Deleted,
                    time_ms: deleted_by_ms(&file.path),
                    ..NewVersion::new(&file.path, bytes, Source::Scan, "deleted")
                }));
            }
            _ => return Ok(None),
        };
        let time_ms = changed_ms(&metadata);
        let found = self.read_disk(&file.path, Source::Scan, ON_DISK).ok();
        let new = found.filter(|it| present.kind != Kind::Saved || hash(&it.bytes) != present.hash);
        Ok(new.map(|new| NewVersion { time_ms, ..new }))
    }

    pub(super) fn read_disk(
        &self,
        path: &Path,
        source: Source,
        reason: &str,
    ) -> io::Result<NewVersion> {
        let bytes = read_bounded(path, self.store.policy.file_len_max())?;
        Ok(NewVersion::new(path, bytes, source, reason))
    }

    /// Returns why a file of this size gets no new versions.
    pub(super) fn refusal(&self, path: &Path, len: u64) -> Option<&'static str> {
        let secret = || self.is_secret(path).then_some(SECRET);
        self.hiding(path, len).or_else(secret)
    }

    /// The same, with a look at the contents.
    pub(super) fn refusal_of(&self, path: &Path, contents: &[u8]) -> Option<&'static str> {
        let secret = || self.has_secret(path, contents).then_some(SECRET);
        self.hiding(path, contents.len() as u64).or_else(secret)
    }

    /// Returns whether a file is secret by its name, an earlier name, or its buffer.
    pub(super) fn is_secret(&self, path: &Path) -> bool {
        self.has_secret(path, b"")
    }

    pub(super) fn has_secret(&self, path: &Path, contents: &[u8]) -> bool {
        let secrets = &self.store.policy.secrets;
        let was_secret = |origin: &PathBuf| secrets.covers_name(origin) && !(self.is_tracked)(path);
        secrets.covers_contents(path, contents)
            || self.origins.get(path).is_some_and(was_secret)
            || self.recorder.is_open_as_secret(path)
    }

    /// Like [`Self::refusal`], for the reasons that also hide the versions that a file has. The
    /// user can still read those of a secret file.
    pub(super) fn hiding(&self, path: &Path, len: u64) -> Option<&'static str> {
        let private = self.recorder.is_open_privately(path).then_some(PRIVATE);
        let policy = &self.store.policy;
        private
            .or_else(|| policy.refusal(path, len))
            .or_else(|| policy.exclusion(self.origins.get(path)?))
    }

    /// Keeps a file that another program has renamed private, secret or excluded, if it was.
    pub(super) fn follow_rename(&mut self, from: &Path, to: &Path) -> Result<()> {
        self.inherit_exclusion(from, to);

        let file = self.store.read(|db| db.file(from))?;
        if file.is_some_and(|file| file.is_private) {
            self.update(Update::Hide(to.into()));
        }
        Ok(())
    }

    fn inherit_exclusion(&mut self, from: &Path, to: &Path) {
        let policy = &self.store.policy;
        let is_excluded =
            |path: &&Path| policy.exclusion(path).is_some() || policy.secrets.covers_name(path);
        let earlier = self.origins.get(from).map(PathBuf::as_path);
        let origin = [from].into_iter().chain(earlier).find(is_excluded);
        if let Some(origin) = origin.map(Path::to_owned) {
            self.origins.insert(to.into(), origin.clone());
            self.store.push(Update::Inherit(to.into(), origin));
        }
    }

    fn accepts(&self, path: &Path, len: u64) -> bool {
        self.is_on_for(path) && self.refusal(path, len).is_none()
    }

    fn is_on_for(&self, path: &Path) -> bool {
        self.store.policy.is_on() && path.is_absolute()
    }

    /// Every version passes the policy here.
    pub(super) fn update(&mut self, update: Update) {
        match &update {
            Update::Move(from, to) => self.inherit_exclusion(from, to),
            Update::Erase(erased) => self.origins.retain(|path, _| !path.starts_with(erased)),
            _ => {}
        }

        match &update {
            Update::Add(new) if !self.is_on_for(&new.path) => {}
            Update::Add(new) if self.refusal_of(&new.path, &new.bytes).is_some() => {}
            Update::Discard(path) if !self.accepts(path, 0) => {}
            _ => self.store.push(update),
        }
    }

    fn with_followers(&mut self, mut visit: impl FnMut(&mut Follower, &mut Vec<Update>)) {
        let mut out = Vec::new();
        self.recorder.followers().for_each(|it| visit(it, &mut out));
        out.into_iter().for_each(|it| self.update(it));
    }

    pub(super) fn flush_edits(&mut self) {
        self.with_followers(|follower, out| follower.tick(u64::MAX, out));
    }

    /// Returns how long [`Self::tick`] can wait.
    pub(super) fn idle_time(&mut self) -> Duration {
        let run_end = self
            .recorder
            .followers()
            .filter_map(|it| it.run_end())
            .min();
        let most = if self.store.is_failing() {
            RETRY_MS
        } else {
            MAINTENANCE_MS
        };
        let left = run_end.map_or(most, |end| end.saturating_sub(now_ms()).min(PAUSE_MS));
        Duration::from_millis(left.min(most))
    }

    pub(super) fn tick(&mut self, now: u64) {
        self.with_followers(|follower, out| follower.tick(now, out));

        let is_due = if self.store.is_failing() {
            now.abs_diff(self.committed_ms) >= RETRY_MS
        } else {
            // A run is stored in one transaction when it ends. Until then, the journal has it.
            let has_run = |follower: &mut Follower| follower.run_end().is_some();
            !(self.store.can_wait() && self.recorder.followers().any(has_run))
        };
        if is_due {
            self.committed_ms = now;
            self.store.commit().ok();
        }

        if now.abs_diff(self.maintained_ms) >= MAINTENANCE_MS {
            self.maintained_ms = now;
            self.store.maintain(now, false);
        }
    }

    pub(super) fn stop(&mut self) {
        self.flush_edits();
        self.store.maintain(now_ms(), false);
        self.is_stopped = true;
    }
}

/// Returns as much of a file's newest version as is searched for a key.
fn newest_head(db: &Database, file: &FileRow) -> StoreResult<Vec<u8>> {
    let Some(newest) = db.recent_versions(file.id, 1)?.pop() else {
        return Ok(Vec::new());
    };
    let contents = db.contents(&newest)?.unwrap_or_default();
    Ok(contents[..contents.len().min(HEAD_LEN)].to_vec())
}

fn changed_ms(it: &Metadata) -> u64 {
    u64::try_from(Stamp::of(it).changed_ns / 1_000_000).unwrap_or_default()
}

/// Returns the latest time at which a missing file can have been deleted.
fn deleted_by_ms(path: &Path) -> u64 {
    let directory = path.ancestors().find_map(|it| it.metadata().ok());
    directory.map_or_else(now_ms, |it| changed_ms(&it))
}
