//! The journal of a session: a thread that writes, and what it says of how far it has come.
//!
//! 1. The session hands over and never waits. The thread takes all that is there, writes it in one
//!    go, says so, syncs it, and says that.
//! 2. Checkpoints are made by a thread of their own, beside the items that go on.
//! 3. Who reads the files while they are written gets them opened, with all in them that was handed
//!    over before.
//! 4. A disk that fails or is full is never asked again about the same file: the session hears of
//!    it, and goes on in another one with a fresh checkpoint. Removed files count as a failure.
//! 5. Only the last two checkpoints are retained, so two in a row replace every file. This rewrite
//!    frees the space of closed buffers and repairs damage while the session is still in memory.

pub mod directory;
pub(crate) mod quarantine;
pub(crate) mod restore;
mod stranded;
pub(crate) mod usage;

use std::fs::{File, OpenOptions};
use std::io::ErrorKind;
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::mpsc::{Receiver, Sender, channel};
use std::thread;
use std::time::Duration;

use apex_core::ids::{Place, SessionId};
pub use apex_core::journal::Found;
use apex_core::journal::{Checkpoint, Item, JournalError, Marks, Source as _, Writer};
use apex_core::log::SharedRecord;
use tokio::sync::{mpsc, oneshot};

use self::directory::{Directory, DirectoryError, Held};
use crate::mailbox::Mailbox;

/// What the names of directories end with that are being removed.
pub const GONE: &str = "gone";
/// The name of the lock file in the directory of journals.
pub(crate) const LOCK: &str = "lock";
/// The number of checkpoints after which no older file remains.
const REWRITE_CHECKPOINT_COUNT: u8 = 2;
/// Bytes of items after which a checkpoint is due, at least.
const CHECKPOINT_LEN_MIN: u64 = 8 << 20;
/// Bytes that are gathered for one write, and an item.
const WRITE_LEN_MAX: usize = 1 << 20;

/// How long another daemon may take to end, in milliseconds.
const LOCK_WAIT_MS: u64 = 5_000;

/// Why a journal cannot be read or written.
pub type KeepError = JournalError<DirectoryError>;

/// What is handed over.
enum Line {
    Item(Place, Item),
    /// Goes on behind a checkpoint.
    Checkpoint(Box<Checkpoint>),
    /// The thread that makes a checkpoint has ended; with the checkpoint's length.
    Made(u64, Result<u64, KeepError>),
    /// Somebody wants to read the files.
    Hold(oneshot::Sender<Holding>),
    /// Replaces all files, and optionally returns the new ones.
    Rewrite(Option<oneshot::Sender<Holding>>),
    /// Checks that the files still exist.
    Verify,
    /// Nothing more comes. The checkpoint is written only if the journal needs it.
    End(Option<Box<Checkpoint>>, oneshot::Sender<bool>),
}

/// The files of a journal, opened, or why not all of the session is in them.
pub type Holding = Result<Held, Arc<str>>;

/// How far a journal has come.
#[derive(Clone, Debug, Default)]
pub struct Progress {
    /// Up to where items are kept.
    pub marks: Marks,
    /// Whether a checkpoint is due.
    pub is_long: bool,
    /// Why nothing more is kept until the next checkpoint, if so.
    pub error: Option<Arc<str>>,
    /// Bytes of the newest checkpoint, and of what came behind it.
    pub len: u64,
}

/// The session's end of a journal.
#[derive(Debug)]
pub struct Keeper {
    lines: Sender<Line>,
    /// Every step: a queue wakes its reader without a lock that both sides wait for.
    progress: mpsc::UnboundedReceiver<Progress>,
    last: Progress,
    /// Whether the thread has ended, and that was told.
    is_over: bool,
}

/// Lets another task have the journal rewritten.
#[derive(Debug)]
pub(crate) struct Rewriter(Sender<Line>);

impl Rewriter {
    /// Rewrites the journal from memory, then acts as [`Keeper::hold`].
    pub(crate) fn rewrite(&self) -> oneshot::Receiver<Holding> {
        let (reply, held) = oneshot::channel();
        // The receiver reports a journal that has ended.
        drop(self.0.send(Line::Rewrite(Some(reply))));
        held
    }
}

impl std::fmt::Debug for Line {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Line")
    }
}

impl Keeper {
    /// Begins with a checkpoint, in files from `number` on.
    ///
    /// # Errors
    /// The system has no thread left.
    pub fn begin(dir: &Path, number: u64, checkpoint: Checkpoint) -> std::io::Result<Self> {
        Self::begin_with(dir, number, checkpoint, Mailbox::new(|()| true))
    }

    /// Like [`Self::begin`], and signals a mailbox whenever [`Self::take_progress`] has news.
    pub(crate) fn begin_with(
        dir: &Path,
        number: u64,
        checkpoint: Checkpoint,
        signal: Mailbox<()>,
    ) -> std::io::Result<Self> {
        let (lines, received) = channel();
        let (progress, told) = mpsc::unbounded_channel();
        let mut work = Work {
            dir: dir.to_owned(),
            session: checkpoint.session,
            next: number,
            writer: None,
            is_making: false,
            rewrite_count: 0,
            made_len: 0,
            error: None,
            holders: Vec::new(),
            lines: lines.clone(),
            progress,
            signal,
            told: Progress::default(),
        };
        let thread = thread::Builder::new().name("journal".into());
        thread.spawn(move || work.run(&received))?;
        let keeper = Self {
            lines,
            progress: told,
            last: Progress::default(),
            is_over: false,
        };
        keeper.checkpoint(checkpoint);
        Ok(keeper)
    }

    /// Hands over the next items.
    pub fn put(&self, items: Vec<(Place, Item)>) {
        for (place, item) in items {
            self.send(Line::Item(place, item));
        }
    }

    /// Goes on with a checkpoint, in place of all items before it.
    pub fn checkpoint(&self, checkpoint: Checkpoint) {
        self.send(Line::Checkpoint(Box::new(checkpoint)));
    }

    /// Asks for the files, with all in them that was handed over up to now. No answer comes when
    /// the journal ends before.
    pub fn hold(&self) -> oneshot::Receiver<Holding> {
        let (reply, held) = oneshot::channel();
        self.send(Line::Hold(reply));
        held
    }

    /// Rewrites the journal from memory, to free the space of closed buffers.
    pub(crate) fn compact(&self) {
        self.send(Line::Rewrite(None));
    }

    /// Makes the journal fail if its files were removed.
    pub(crate) fn verify(&self) {
        self.send(Line::Verify);
    }

    pub(crate) fn rewriter(&self) -> Rewriter {
        Rewriter(self.lines.clone())
    }

    fn send(&self, line: Line) {
        // The thread ends after `End` only, or by a panic, which `progress` tells.
        drop(self.lines.send(line));
    }

    /// Returns whether it has come further since that was asked for last.
    #[must_use]
    pub fn has_progress(&self) -> bool {
        !self.progress.is_empty()
    }

    /// Returns the latest progress, if there has been any since the last call.
    pub(crate) fn take_progress(&mut self) -> Option<Progress> {
        self.last = std::iter::from_fn(|| self.progress.try_recv().ok()).last()?;
        Some(self.last.clone())
    }

    /// Waits until the journal has come further, and returns how far.
    pub async fn progress(&mut self) -> Progress {
        match self.progress.recv().await {
            Some(progress) => self.last = progress,
            // It is said once.
            None if self.is_over => return std::future::pending().await,
            None => {
                self.is_over = true;
                self.last.error = Some("the journal thread exited".into());
            }
        }
        while let Ok(newer) = self.progress.try_recv() {
            self.last = newer;
        }
        self.last.clone()
    }

    /// Returns how many bytes it has: the newest checkpoint, and what came behind it.
    #[must_use]
    pub const fn file_len(&self) -> u64 {
        self.last.len
    }

    /// Ends the journal. Returns whether all that was handed over is synced.
    pub async fn end(self) -> bool {
        self.end_with(None).await
    }

    /// As [`Self::end`], but a journal that failed or was removed is first rewritten from `last`.
    pub(crate) async fn end_with(self, last: Option<Checkpoint>) -> bool {
        let (reply, ended) = oneshot::channel();
        self.send(Line::End(last.map(Box::new), reply));
        ended.await.unwrap_or(false)
    }
}

impl Drop for Keeper {
    fn drop(&mut self) {
        // Nobody waits for what it says; after an end there is no thread any more.
        self.send(Line::End(None, oneshot::channel().0));
    }
}

/// The thread's own data.
struct Work {
    dir: PathBuf,
    session: SessionId,
    /// The number of the next file that does not follow.
    next: u64,
    writer: Option<Writer<Directory>>,
    is_making: bool,
    /// How many more checkpoints a rewrite needs.
    rewrite_count: u8,
    /// Length of the last checkpoint, in bytes.
    made_len: u64,
    /// Why it failed, until a checkpoint is whole again.
    error: Option<Arc<str>>,
    /// Who waits for the files.
    holders: Vec<oneshot::Sender<Holding>>,
    lines: Sender<Line>,
    progress: mpsc::UnboundedSender<Progress>,
    signal: Mailbox<()>,
    /// What was told last.
    told: Progress,
}

impl Drop for Work {
    fn drop(&mut self) {
        if thread::panicking() {
            let error = Some("the journal thread exited".into());
            self.say(Progress {
                error,
                ..self.told.clone()
            });
        }
    }
}

impl Work {
    fn run(&mut self, lines: &Receiver<Line>) {
        while let Ok(first) = lines.recv() {
            let mut next = Some(first);
            let mut end = None;
            while let Some(line) = next.take().or_else(|| lines.try_recv().ok()) {
                if let Line::End(last, reply) = line {
                    end = Some((last, reply));
                } else if let Err(error) = self.take(line) {
                    self.fail(&error);
                }
            }
            if let Err(error) = self.write() {
                self.fail(&error);
            }
            self.hold();
            if let Some((last, reply)) = end {
                // The session may have stopped waiting.
                let _ = reply.send(self.end(lines, last.as_deref()));
                return;
            }
        }
    }

    /// Finishes pending work and records a clean stop. Returns whether everything is synced.
    fn end(&mut self, lines: &Receiver<Line>, last: Option<&Checkpoint>) -> bool {
        self.finish_checkpoint(lines);
        if let Some(last) = last {
            for _ in 0..self.rewrite_count.max(u8::from(self.writer.is_none())) {
                if let Err(error) = self.begin(Box::new(last.clone())) {
                    self.fail(&error);
                }
                self.finish_checkpoint(lines);
            }
        }
        let Some(writer) = self.writer.take().filter(Writer::is_whole) else {
            return false;
        };
        if let Err(error) = writer.close() {
            tracing::warn!("cannot record the clean stop: {error}");
        }
        true
    }

    /// Waits for the checkpoint in progress, then syncs and checks the files.
    fn finish_checkpoint(&mut self, lines: &Receiver<Line>) {
        while self.is_making
            && let Ok(line) = lines.recv()
        {
            if let Err(error) = self.take(line) {
                self.fail(&error);
            }
        }
        if let Err(error) = self.write().and_then(|()| self.verify()) {
            self.fail(&error);
        }
    }

    fn take(&mut self, line: Line) -> Result<(), KeepError> {
        match line {
            Line::Item(place, item) => {
                // After a failure the next checkpoint has it.
                if let Some(writer) = &mut self.writer {
                    writer.put(place, &item);
                    if writer.unwritten_len() > WRITE_LEN_MAX {
                        writer.write()?;
                    }
                }
            }
            Line::Checkpoint(checkpoint) if !self.is_making => self.begin(checkpoint)?,
            // One is made at a time; another one is due until it is whole.
            Line::Checkpoint(_) | Line::End(..) => {}
            Line::Hold(reply) => self.holders.push(reply),
            Line::Verify => self.verify()?,
            Line::Rewrite(reply) => {
                self.holders.extend(reply);
                // A checkpoint that is in progress has the old state.
                self.rewrite_count = REWRITE_CHECKPOINT_COUNT + u8::from(self.is_making);
                self.tell();
            }
            Line::Made(number, made) => {
                self.is_making = false;
                let is_first = self.made_len == 0;
                self.made_len = made?;
                self.rewrite_count = self.rewrite_count.saturating_sub(1);
                if is_first && self.is_oversized() {
                    self.rewrite_count = self.rewrite_count.max(1);
                }
                if let Some(writer) = &mut self.writer {
                    self.error = None;
                    writer.note_checkpoint(number);
                    self.tell();
                } else {
                    // What came behind it failed meanwhile. The session hears so once more: it may
                    // have tried another one while this was being made, in vain.
                    self.say(self.told.clone());
                }
            }
        }
        Ok(())
    }

    /// Goes on in another file, and lets its checkpoint be made.
    fn begin(&mut self, checkpoint: Box<Checkpoint>) -> Result<(), KeepError> {
        if self.verify().is_err() {
            // The next segment cannot follow files that are gone.
            self.writer = None;
        }
        let number = match &mut self.writer {
            Some(writer) => writer.rotate()?,
            None => {
                let at = (self.next, checkpoint.upto);
                self.next += 1;
                let marks = self.told.marks;
                let directory = Directory::open(&self.dir)?;
                let writer = Writer::begin(directory, self.session, at, marks)?;
                self.writer = Some(writer);
                at.0
            }
        };
        self.next = self.next.max(number + 1);
        self.is_making = true;
        let (dir, lines) = (self.dir.clone(), self.lines.clone());
        let make = move || {
            let mut directory = Directory::at(&dir);
            let made = apex_core::journal::write_checkpoint(&mut directory, number, &checkpoint);
            // The journal may have ended meanwhile.
            drop(lines.send(Line::Made(number, made)));
        };
        let thread = thread::Builder::new().name("checkpoint".into());
        let started = thread.spawn(make);
        started.map(drop).map_err(|source| {
            self.is_making = false;
            let path = self.dir.clone();
            JournalError::Disk(DirectoryError { path, source })
        })
    }

    fn write(&mut self) -> Result<(), KeepError> {
        let Some(writer) = &mut self.writer else {
            return Ok(());
        };
        if !writer.is_written() {
            writer.write()?;
            self.tell();
        }
        let Some(writer) = &mut self.writer else {
            return Ok(());
        };
        if !writer.is_synced() {
            writer.sync()?;
            self.verify()?;
            self.tell();
        }
        Ok(())
    }

    fn verify(&self) -> Result<(), KeepError> {
        if self.writer.as_ref().is_none_or(Writer::has_files) {
            return Ok(());
        }
        Err(JournalError::Disk(DirectoryError {
            path: self.dir.clone(),
            source: std::io::Error::other("the journal was removed or truncated"),
        }))
    }

    /// Returns whether an earlier run left far more on disk than the session needs now.
    fn is_oversized(&self) -> bool {
        let directory = Directory::at(&self.dir);
        let names = directory.names().unwrap_or_default();
        let lens = names.iter().filter_map(|name| directory.len(name).ok());
        lens.sum::<u64>() > 4 * self.made_len + 2 * CHECKPOINT_LEN_MIN
    }

    /// Gives the files to those who wait for them, as soon as all of the session is in them.
    fn hold(&mut self) {
        let is_whole = self.writer.as_ref().map(Writer::is_whole);
        if is_whole == Some(false) || self.rewrite_count > 0 {
            return;
        }
        for holder in std::mem::take(&mut self.holders) {
            let held = match is_whole {
                Some(_) => {
                    let held = Directory::at(&self.dir).hold();
                    held.map_err(|error| error.to_string().into())
                }
                None => Err(self.error.clone().unwrap_or_default()),
            };
            // Who asked may have gone.
            drop(holder.send(held));
        }
    }

    /// Says how far it has come.
    fn tell(&mut self) {
        let Some(writer) = &self.writer else { return };
        let due_len = CHECKPOINT_LEN_MIN.max(self.made_len);
        let progress = Progress {
            marks: writer.marks(),
            is_long: (writer.file_len() > due_len || self.rewrite_count > 0) && !self.is_making,
            error: self.error.clone(),
            len: self.made_len + writer.file_len(),
        };
        self.say(progress);
    }

    fn say(&mut self, progress: Progress) {
        self.told = progress.clone();
        // A session that has ended hears nothing more.
        drop(self.progress.send(progress));
        self.signal.post(());
    }

    /// Nothing more is kept until a fresh checkpoint comes, which begins another file.
    fn fail(&mut self, error: &KeepError) {
        let marks = match self.writer.take() {
            Some(writer) => writer.fail(),
            None => self.told.marks,
        };
        let message: Arc<str> = words_of(error).into();
        for holder in self.holders.drain(..) {
            drop(holder.send(Err(Arc::clone(&message))));
        }
        self.error = Some(message);
        self.say(Progress {
            marks,
            is_long: false,
            error: self.error.clone(),
            len: self.made_len,
        });
    }
}

/// Returns the log entries in an item.
fn records(item: &Item) -> &[SharedRecord] {
    match item {
        Item::Entries(records) => records,
        Item::Party(_) | Item::Reserved(_) => &[],
    }
}

/// Returns what is wrong, with what to do about it first where the user can do something.
fn words_of(error: &KeepError) -> String {
    match error {
        JournalError::Disk(DirectoryError { source, .. })
            if matches!(
                source.kind(),
                ErrorKind::StorageFull | ErrorKind::QuotaExceeded
            ) =>
        {
            format!("the disk is full, make room: {error}")
        }
        error => error.to_string(),
    }
}

/// Returns what a session's journal has.
///
/// # Errors
/// It cannot be read, or is damaged.
pub fn read(dir: &Path) -> Result<Found, KeepError> {
    apex_core::journal::recover(&Directory::at(dir))
}

/// Removes the journal of a session that was deleted: by its name first, so that nothing of it
/// comes back.
pub fn remove(dir: &Path) {
    let gone = dir.with_extension(GONE);
    let removed = std::fs::rename(dir, &gone).and_then(|()| std::fs::remove_dir_all(&gone));
    if let Err(error) = removed {
        tracing::error!("cannot remove {}: {error}", dir.display());
    }
}

/// Returns the directories of the journals that are there; those of deleted sessions are removed.
#[must_use]
pub fn list(dir: &Path) -> Vec<PathBuf> {
    let Ok(entries) = std::fs::read_dir(dir) else {
        // No session was ever made.
        return Vec::new();
    };
    let paths = entries.filter_map(|entry| Some(entry.ok()?.path()));
    let (gone, there): (Vec<_>, Vec<_>) =
        paths.partition(|path| path.extension().is_some_and(|ending| ending == GONE));
    for path in gone {
        if let Err(error) = std::fs::remove_dir_all(&path) {
            tracing::error!("cannot remove {}: {error}", path.display());
        }
    }
    there.into_iter().filter(|path| path.is_dir()).collect()
}

/// Takes the journals for this daemon alone, as long as the file that is returned stays open. Waits
/// for another one that is ending.
///
/// # Errors
/// Another daemon has them, or the directory cannot be made.
pub async fn lock(dir: &Path) -> std::io::Result<File> {
    let unusable = |source: std::io::Error| {
        let kind = source.kind();
        let error = crate::storage::disk::system("store sessions in", dir)(source);
        std::io::Error::new(kind, format!("{error}; fix that, or set XDG_STATE_HOME"))
    };
    drop(Directory::open(dir).map_err(|error| unusable(error.source))?);
    let file = OpenOptions::new()
        .create(true)
        .truncate(false)
        .write(true)
        .mode(0o600)
        .open(dir.join(LOCK))
        .map_err(unusable)?;
    if file.try_lock().is_ok() {
        return Ok(file);
    }
    let (reply, locked) = oneshot::channel();
    // A thread of its own: it may wait for longer than this process lives.
    thread::Builder::new().name("lock".into()).spawn(move || {
        let locked = file.lock();
        // Nobody waits any more.
        drop(reply.send(locked.map(|()| file)));
    })?;
    let wait = Duration::from_millis(LOCK_WAIT_MS);
    match tokio::time::timeout(wait, locked).await {
        Ok(Ok(locked)) => locked,
        Ok(Err(_)) | Err(_) => Err(std::io::Error::other(format!(
            "another apexd has the sessions in {}; stop it, or set XDG_STATE_HOME",
            dir.display()
        ))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_journal_that_failed_while_a_checkpoint_was_made_says_so_again() {
        let (lines, _received) = channel();
        let (progress, mut told) = mpsc::unbounded_channel();
        let mut work = Work {
            dir: PathBuf::new(),
            session: SessionId(uuid::Uuid::nil()),
            next: 2,
            writer: None,
            is_making: true,
            rewrite_count: 0,
            made_len: 0,
            error: None,
            holders: Vec::new(),
            lines,
            progress,
            signal: Mailbox::new(|()| true),
            told: Progress::default(),
        };
        work.fail(&KeepError::Nothing);
        assert!(told.try_recv().unwrap().error.is_some());
        // Whatever the session has tried meanwhile was left out: one checkpoint is made at a time.
        work.take(Line::Made(1, Ok(10))).unwrap();
        assert!(told.try_recv().unwrap().error.is_some());
    }
}
