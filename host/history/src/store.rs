//! The database's file and its failures. Updates wait in memory until they can be written.
//!
//! All SQL is in this module. The rest of the crate sees typed rows, and cannot run a statement.

pub(crate) mod changes;
mod columns;
pub(crate) mod database;
pub(crate) mod delta;
pub(crate) mod error;
mod manifest;
pub(crate) mod marks;
pub(crate) mod operations;
pub(crate) mod origins;
mod pages;
pub(crate) mod policy;
pub(crate) mod retention;
mod salvage;
pub(crate) mod snapshots;
#[cfg(test)]
mod tests;
mod trees;
pub(crate) mod version;

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use apex_replica::ids::{AttachmentId, Place};
use apex_sys::private;
use rusqlite::Connection;

use self::database::Database;
use self::error::{Result, StoreError};
use self::policy::Policy;
use self::retention::Growth;
use self::version::Update;
use crate::clock::now_ms;
use crate::error::{HistoryError, Result as Reply};
use crate::model::author::Author;
use crate::model::ids::{OperationId, SnapshotId};
use crate::model::operation::{Record, Stage};

pub(crate) const NAME: &str = "history.sqlite";
const SALVAGE: &str = "history.sqlite.salvage";
const DAMAGED_PREFIX: &str = "history.sqlite.damaged-";
/// The most bytes of versions that wait. If they cannot be written, the oldest are dropped.
const PENDING_LEN_MAX: usize = 64 << 20;
/// The most bytes of versions that wait for the end of their run of edits.
const INTERIM_LEN_MAX: usize = 4 << 20;
/// What a version counts in addition to its contents.
const OVERHEAD_LEN: usize = 1 << 10;
/// Looking removes nothing from the store, until it has this many times its size.
const LOOKING_FACTOR: u64 = 2;

/// News for the session.
#[derive(Debug, PartialEq, Eq)]
pub enum Report {
    /// Everything that the user should be warned of now.
    Problems(Vec<String>),
    /// Versions were erased whose text may still be in the journal.
    Erased,
    /// These secret files have versions.
    Secrets(Vec<PathBuf>),
    /// There are other versions, marks or operations than before.
    Changed,
    /// An operation was interrupted. The text tells the user what they can do.
    Interrupted(String),
}

pub(crate) type Reporter = Arc<dyn Fn(Report) + Send + Sync>;

/// An operation whose requester has yet to end it.
struct Running {
    requester: AttachmentId,
    /// The snapshot that must stay. A shell's command may run for days, and so holds on to none.
    before: Option<SnapshotId>,
}

/// Suspends the limits while the timeline works, which keeps to them by itself.
#[derive(Default)]
struct Hold {
    has_erased: bool,
}

pub(crate) struct Store {
    dir: PathBuf,
    db: Option<Database>,
    pending: Vec<Update>,
    pending_len: usize,
    /// The last journal item whose updates are stored or pending.
    pub(crate) place: Place,
    pub(crate) policy: Policy,
    running: BTreeMap<OperationId, Running>,
    hold: Option<Hold>,
    /// Why the last write failed.
    failure: Option<String>,
    reported: Option<Vec<String>>,
    reporter: Reporter,
}

/// Returns whether a file in a session's directory belongs to the history.
pub fn is_store_file(name: &str) -> bool {
    name.starts_with(NAME)
}

impl Store {
    pub(crate) fn new(dir: &Path, reporter: Reporter) -> Self {
        Self {
            dir: dir.to_owned(),
            db: None,
            pending: Vec::new(),
            pending_len: 0,
            place: Place::default(),
            policy: Policy::default(),
            running: BTreeMap::new(),
            hold: None,
            failure: None,
            reported: None,
            reporter,
        }
    }

    pub(crate) fn exists(&self) -> bool {
        self.dir.join(NAME).exists()
    }

    pub(crate) const fn is_failing(&self) -> bool {
        self.failure.is_some()
    }

    pub(crate) fn push(&mut self, update: Update) {
        self.pending_len += weight(&update);
        self.pending.push(update);
    }

    /// Returns whether the waiting updates need no transaction of their own.
    pub(crate) fn can_wait(&self) -> bool {
        let is_interim = |update: &Update| matches!(update, Update::Add(new) if new.is_interim);
        self.pending_len <= INTERIM_LEN_MAX && self.pending.iter().all(is_interim)
    }

    /// Keeps the waiting versions within their limit.
    pub(crate) fn bound(&mut self) {
        if self.pending_len > PENDING_LEN_MAX && self.commit().is_err() {
            self.pending.retain(|update| {
                let is_dropped = self.pending_len > PENDING_LEN_MAX / 2 && weight(update) > 0;
                if is_dropped {
                    self.pending_len -= weight(update);
                }
                !is_dropped
            });
        }
    }

    /// Writes the waiting updates.
    pub(crate) fn commit(&mut self) -> Reply<()> {
        let creates = |update: &Update| match update {
            Update::Add(_) => true,
            Update::Hide(_) | Update::Inherit(..) => self.policy.is_on(),
            Update::Discard(_) | Update::Move(..) | Update::Erase(_) => false,
        };
        if !self.pending.iter().any(creates) && !self.exists() {
            self.pending.clear();
        }
        if self.pending.is_empty() && !self.is_failing() {
            return Ok(());
        }
        self.write(|_| Ok(()))
    }

    /// Applies the limits and records the progress, if there is a store.
    pub(crate) fn maintain(&mut self, now_ms: u64, is_new_policy: bool) {
        if self.exists() && self.hold.is_none() {
            let policy = self.policy.clone();
            let running = self.running_snapshots();
            let tidy = |db: &Database| {
                retention::expire(db, &policy, now_ms)?;
                if is_new_policy {
                    retention::shrink(db, &policy, &running, Growth::Versions)?;
                }
                Ok(())
            };
            self.write(tidy).ok();
        }
        self.report();
    }

    /// Notes whether an operation that was just saved is running.
    pub(crate) fn track(&mut self, record: &Record, requester: AttachmentId) {
        match record.stage {
            Stage::Running { before } => {
                let before = (!record.is_running_command()).then_some(before);
                self.running
                    .insert(record.id, Running { requester, before });
            }
            Stage::WithoutFiles | Stage::Ended { .. } => self.untrack(record.id),
        }
    }

    pub(crate) fn untrack(&mut self, id: OperationId) {
        self.running.remove(&id);
    }

    pub(crate) fn abandon(&mut self, requester: AttachmentId) {
        self.running
            .retain(|_, running| running.requester != requester);
    }

    /// Returns none if the operation has ended or was abandoned.
    pub(crate) fn requester_of(&self, id: OperationId) -> Option<AttachmentId> {
        Some(self.running.get(&id)?.requester)
    }

    pub(crate) fn running_snapshots(&self) -> Vec<SnapshotId> {
        self.running
            .values()
            .filter_map(|running| running.before)
            .collect()
    }

    /// Removes nothing to make room until [`Self::release`].
    pub(crate) fn hold(&mut self) {
        self.hold = Some(Hold::default());
    }

    /// Ends the hold. Makes room for what was added during it, unless the user has only looked.
    pub(crate) fn release(&mut self, has_only_looked: bool) {
        let len = self.dir.join(NAME).metadata().map_or(0, |file| file.len());
        let is_over = len > self.tolerated_len(has_only_looked);
        let has_erased = self.hold.as_ref().is_some_and(|hold| hold.has_erased);

        if is_over || has_erased {
            let policy = self.policy.clone();
            let running = self.running_snapshots();
            let tidy = |db: &Database| {
                if has_erased {
                    trees::scrub(db, retention::FORGOTTEN)?;
                }
                retention::shrink(db, &policy, &running, Growth::Snapshot)
            };
            self.write(tidy).ok();
        }
        self.hold = None;
    }

    /// Looking at the history opens files and takes snapshots, which must not push out the very
    /// versions that the user is looking for. The next edit makes room for them instead.
    fn tolerated_len(&self, has_only_looked: bool) -> u64 {
        let factor = if has_only_looked { LOOKING_FACTOR } else { 1 };
        self.policy.store_len_max().saturating_mul(factor)
    }

    /// Writes the waiting updates and one more change, durably. A failure is also reported.
    pub(crate) fn write<T>(&mut self, mut change: impl FnMut(&Database) -> Result<T>) -> Reply<T> {
        if let Some(hold) = &mut self.hold {
            hold.has_erased |= self
                .pending
                .iter()
                .any(|update| matches!(update, Update::Erase(_)));
        }

        let is_edit =
            |update: &Update| matches!(update, Update::Add(new) if new.author != Author::Disk);
        let len_max = self.tolerated_len(!self.pending.iter().any(is_edit));

        let result = self.attempt(|this, db| {
            db.sql.execute_batch("BEGIN")?;
            let mut erased = 0;
            for update in &this.pending {
                match update {
                    Update::Add(new) => _ = db.add(new)?,
                    Update::Discard(path) => db.supersede_draft(path)?,
                    Update::Move(from, to) => db.rename(from, to)?,
                    Update::Hide(path) => db.hide(path)?,
                    Update::Inherit(path, origin) => origins::set(db, path, origin)?,
                    Update::Erase(path) => erased += retention::erase(db, path)?,
                }
            }
            let value = change(db)?;
            if this.hold.is_none() && db.number(retention::USED_LEN)? > len_max {
                retention::shrink(
                    db,
                    &this.policy,
                    &this.running_snapshots(),
                    Growth::Versions,
                )?;
            }
            db.set_place(this.place)?;
            db.sql.execute_batch("COMMIT")?;
            if erased > 0 {
                // `secure_delete` misses copies of rows that were moved between pages earlier.
                if let Err(error) = db.sql.execute_batch("VACUUM") {
                    tracing::warn!("cannot rebuild the file history: {error}");
                }
                (this.reporter)(Report::Erased);
            }
            Ok(value)
        });
        if result.is_ok() {
            if !self.pending.is_empty() {
                self.tell(Report::Changed);
            }
            self.pending.clear();
            self.pending_len = 0;
        }
        self.failure = result.as_ref().err().map(HistoryError::to_string);
        self.report();
        result
    }

    pub(crate) fn tell(&self, report: Report) {
        (self.reporter)(report);
    }

    /// Runs a query on what has been written. It never creates the store.
    pub(crate) fn read<T>(&mut self, query: impl Fn(&Database) -> Result<T>) -> Reply<T> {
        if self.exists() {
            return self.attempt(|_, db| query(db));
        }
        let empty = Connection::open_in_memory().map_err(StoreError::from);
        let result = empty.and_then(Database::new).and_then(|db| query(&db));
        result.map_err(|error| self.describe(&error))
    }

    /// Replaces a damaged database with the rest of its contents, and tries again.
    fn attempt<T>(&mut self, mut work: impl FnMut(&Self, &Database) -> Result<T>) -> Reply<T> {
        let mut result = self.with_database(&mut work);
        if result.as_ref().is_err_and(StoreError::is_damage) {
            result = self.salvage().and_then(|()| self.with_database(&mut work));
            self.report();
        }
        result.map_err(|error| self.describe(&error))
    }

    /// An error closes the database, which rolls its transaction back.
    fn with_database<T>(&mut self, work: impl FnOnce(&Self, &Database) -> Result<T>) -> Result<T> {
        let db = match self.db.take().filter(|_| self.exists()) {
            Some(db) => db,
            None => self.open(NAME)?,
        };
        let result = work(self, &db)?;
        self.db = Some(db);
        Ok(result)
    }

    fn open(&self, name: &str) -> Result<Database> {
        let path = self.dir.join(name);
        private::create_dir(&self.dir)?;
        // SQLite would make it readable by others. Its rollback journal gets the same mode.
        private::options().create(true).append(true).open(&path)?;
        Database::new(Connection::open(path)?)
    }

    /// The damaged file keeps its name until the new one is complete.
    fn salvage(&self) -> Result {
        let (old, new) = (self.dir.join(NAME), self.dir.join(SALVAGE));
        fs::remove_file(&new).ok();
        let copied = salvage::copy(&File::open(&old)?, &self.open(SALVAGE)?);
        copied.inspect_err(|_| drop(fs::remove_file(&new)))?;
        let mut names = (now_ms()..).map(|at| self.dir.join(format!("{DAMAGED_PREFIX}{at}")));
        let unused = names
            .find(|path| !path.exists())
            .expect("the range is unbounded");
        fs::rename(&old, unused)?;
        Ok(fs::rename(new, old)?)
    }

    /// Returns the databases that were set aside.
    pub(crate) fn damaged(&self) -> Vec<PathBuf> {
        let entries = fs::read_dir(&self.dir).into_iter().flatten().flatten();
        entries
            .filter(|it| it.file_name().to_string_lossy().starts_with(DAMAGED_PREFIX))
            .map(|it| it.path())
            .collect()
    }

    pub(crate) fn describe(&self, error: &StoreError) -> HistoryError {
        let message = format!("{error} ({})", self.dir.join(NAME).display());
        HistoryError::Failed(message)
    }

    fn report(&mut self) {
        let damaged = self.damaged().into_iter().map(|path| {
            let path = path.display();
            format!("the store was damaged, so its readable part was copied; move or delete {path}")
        });
        let failure = self
            .failure
            .iter()
            .map(|it| format!("cannot store versions: {it}"));
        let problems: Vec<String> = damaged.chain(failure).collect();
        if self.reported.as_ref() != Some(&problems) {
            self.reported = Some(problems.clone());
            (self.reporter)(Report::Problems(problems));
        }
    }
}

impl Drop for Store {
    fn drop(&mut self) {
        if std::thread::panicking() {
            let problem = "stopped by an internal error; run `apex daemon restart`";
            (self.reporter)(Report::Problems(vec![problem.into()]));
        }
    }
}

const fn weight(update: &Update) -> usize {
    match update {
        Update::Add(version) => version.bytes.len() + OVERHEAD_LEN,
        Update::Discard(_)
        | Update::Move(..)
        | Update::Hide(_)
        | Update::Inherit(..)
        | Update::Erase(_) => 0,
    }
}
