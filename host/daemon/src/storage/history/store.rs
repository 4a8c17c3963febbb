//! The database's file and its failures. Updates wait in memory until they can be written.

use std::fs;
use std::path::{Path, PathBuf};

use apex_core::ids::Place;
use apex_core::protocol::v2::{ErrorCode, ErrorMessage};
use apex_sys::private;
use rusqlite::Connection;

use super::database::Database;
use super::error::{Result, StoreError};
use super::policy::{Policy, looks_secret};
use super::retention;
use super::version::{Update, now_ms};
use crate::mailbox::Mailbox;

pub(super) const NAME: &str = "history.sqlite";
const DAMAGED_PREFIX: &str = "history.sqlite.damaged-";
/// The most bytes of versions that wait. If they cannot be written, the oldest are dropped.
const PENDING_LEN_MAX: usize = 64 << 20;
/// What a version counts in addition to its contents.
const OVERHEAD_LEN: usize = 1 << 10;

pub(super) type Reply<T> = std::result::Result<T, ErrorMessage>;

/// News for the session.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Report {
    /// Everything that the user should be warned of now.
    Problems(Vec<String>),
    /// Versions were erased whose text may still be in the journal.
    Erased,
    /// These files seem to hold secrets, and have got their first version.
    Secrets(Vec<PathBuf>),
}

#[derive(Debug)]
pub(super) struct Store {
    dir: PathBuf,
    db: Option<Database>,
    pending: Vec<Update>,
    pending_len: usize,
    /// The last journal item whose updates are stored or pending.
    pub(super) place: Place,
    pub(super) policy: Policy,
    /// Why the last write failed.
    failure: Option<String>,
    reported: Option<Vec<String>>,
    reports: Mailbox<Report>,
}

/// Returns whether a file in a session's directory belongs to the history.
pub(crate) fn is_store_file(name: &str) -> bool {
    name.starts_with(NAME)
}

impl Store {
    pub(super) fn new(dir: &Path, reports: Mailbox<Report>) -> Self {
        Self {
            dir: dir.to_owned(),
            db: None,
            pending: Vec::new(),
            pending_len: 0,
            place: Place::default(),
            policy: Policy::default(),
            failure: None,
            reported: None,
            reports,
        }
    }

    pub(super) fn exists(&self) -> bool {
        self.dir.join(NAME).exists()
    }

    pub(super) const fn is_failing(&self) -> bool {
        self.failure.is_some()
    }

    pub(super) fn push(&mut self, update: Update) {
        self.pending_len += weight(&update);
        self.pending.push(update);
    }

    /// Keeps the waiting versions within their limit.
    pub(super) fn bound(&mut self) {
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
    pub(super) fn commit(&mut self) -> Reply<()> {
        let creates = |update: &Update| match update {
            Update::Add(_) => true,
            Update::Hide(_) => self.policy.is_on(),
            Update::Move(..) | Update::Erase(_) => false,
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
    pub(super) fn maintain(&mut self, now_ms: u64) {
        if self.exists() {
            let policy = self.policy.clone();
            self.write(|db| retention::expire(db, &policy, now_ms)).ok();
        }
        self.report();
    }

    /// Writes the waiting updates and one more change, durably. A failure is also reported.
    pub(super) fn write(&mut self, change: impl Fn(&Database) -> Result) -> Reply<()> {
        let result = self.attempt(|this, db| {
            db.sql.execute_batch("BEGIN")?;
            let mut erased = 0;
            let mut secrets = Vec::new();
            for update in &this.pending {
                match update {
                    Update::Add(new) => {
                        let is_new_secret =
                            looks_secret(&new.path, &new.bytes) && !db.has_versions(&new.path)?;
                        db.add(new)?;
                        if is_new_secret && db.has_versions(&new.path)? {
                            secrets.push(new.path.clone());
                        }
                    }
                    Update::Move(from, to) => db.rename(from, to)?,
                    Update::Hide(path) => db.hide(path)?,
                    Update::Erase(path) => erased += retention::erase(db, path)?,
                }
            }
            change(db)?;
            retention::shrink(db, &this.policy)?;
            db.set_place(this.place)?;
            db.sql.execute_batch("COMMIT")?;
            if !secrets.is_empty() {
                this.reports.post(Report::Secrets(secrets));
            }
            if erased > 0 {
                // `secure_delete` misses copies of rows that were moved between pages earlier.
                if let Err(error) = db.sql.execute_batch("VACUUM") {
                    tracing::warn!("cannot rebuild the file history: {error}");
                }
                this.reports.post(Report::Erased);
            }
            Ok(())
        });
        if result.is_ok() {
            self.pending.clear();
            self.pending_len = 0;
        }
        self.failure = result.as_ref().err().map(|error| error.message.clone());
        self.report();
        result
    }

    /// Runs a query on what has been written. It never creates the store.
    pub(super) fn read<T>(&mut self, query: impl Fn(&Database) -> Result<T>) -> Reply<T> {
        if self.exists() {
            return self.attempt(|_, db| query(db));
        }
        let empty = Connection::open_in_memory().map_err(StoreError::from);
        let result = empty.and_then(Database::new).and_then(|db| query(&db));
        result.map_err(|error| self.describe(&error))
    }

    /// Replaces a damaged database with an empty one, and tries again.
    fn attempt<T>(&mut self, work: impl Fn(&Self, &Database) -> Result<T>) -> Reply<T> {
        let mut result = self.with_database(&work);
        if result.as_ref().is_err_and(StoreError::is_damage) {
            result = self.set_aside().and_then(|()| self.with_database(&work));
            self.report();
        }
        result.map_err(|error| self.describe(&error))
    }

    /// An error closes the database, which rolls its transaction back.
    fn with_database<T>(&mut self, work: impl Fn(&Self, &Database) -> Result<T>) -> Result<T> {
        let db = match self.db.take().filter(|_| self.exists()) {
            Some(db) => db,
            None => self.open()?,
        };
        let result = work(self, &db)?;
        self.db = Some(db);
        Ok(result)
    }

    fn open(&self) -> Result<Database> {
        let path = self.dir.join(NAME);
        private::create_dir(&self.dir)?;
        // SQLite would make it readable by others. Its rollback journal gets the same mode.
        private::options().create(true).append(true).open(&path)?;
        Database::new(Connection::open(path)?)
    }

    fn set_aside(&self) -> Result {
        let mut names = (now_ms()..).map(|at| self.dir.join(format!("{DAMAGED_PREFIX}{at}")));
        let unused = names
            .find(|path| !path.exists())
            .expect("the range is unbounded");
        Ok(fs::rename(self.dir.join(NAME), unused)?)
    }

    /// Returns the databases that were set aside.
    pub(super) fn damaged(&self) -> Vec<PathBuf> {
        let entries = fs::read_dir(&self.dir).into_iter().flatten().flatten();
        entries
            .filter(|it| it.file_name().to_string_lossy().starts_with(DAMAGED_PREFIX))
            .map(|it| it.path())
            .collect()
    }

    fn describe(&self, error: &StoreError) -> ErrorMessage {
        let message = format!("{error} ({})", self.dir.join(NAME).display());
        ErrorMessage::new(ErrorCode::System, message)
    }

    fn report(&mut self) {
        let damaged = self.damaged().into_iter().map(|path| {
            let path = path.display();
            format!("the store was damaged, so a new one was started; move or delete {path}")
        });
        let failure = self
            .failure
            .iter()
            .map(|it| format!("cannot store versions: {it}"));
        let problems: Vec<String> = damaged.chain(failure).collect();
        if self.reported.as_ref() != Some(&problems) {
            self.reported = Some(problems.clone());
            self.reports.post(Report::Problems(problems));
        }
    }
}

impl Drop for Store {
    fn drop(&mut self) {
        if std::thread::panicking() {
            let problem = "stopped by an internal error; run `apex daemon restart`";
            self.reports.post(Report::Problems(vec![problem.into()]));
        }
    }
}

const fn weight(update: &Update) -> usize {
    match update {
        Update::Add(version) => version.bytes.len() + OVERHEAD_LEN,
        Update::Move(..) | Update::Hide(_) | Update::Erase(_) => 0,
    }
}
