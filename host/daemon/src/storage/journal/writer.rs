//! The thread that writes a session's journal, and the session's handle to it.
//!
//! 1. The session queues items and never waits. The thread takes all that is queued, writes it at
//!    once, reports that, syncs it, and reports again. The session can ask for less than that.
//! 2. Each checkpoint is written by another thread, while items continue to be written.
//! 3. A reader gets open files that contain everything that was queued before its request.
//! 4. After a failure, a file is never written again: the session is told, and continues in a new
//!    segment with a fresh checkpoint. Removed files count as a failure.
//! 5. Only the last two checkpoints are retained, so two in a row replace every file. This rewrite
//!    erases closed buffers, and repairs damage while the session is still in memory.

use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::mpsc::{Receiver, Sender, channel};
use std::{iter, thread};

use apex_history::service::{History, is_store_file};
use apex_replica::ids::{Place, SessionId};
use apex_replica::journal::{
    Checkpoint, Item, JournalError, Marks, Source as _, Writer, write_checkpoint,
};
use tokio::sync::{mpsc, oneshot};

use super::DiskJournalError;
use super::directory::{Directory, DirectoryError, OpenFiles};
use crate::mailbox::Mailbox;

/// The number of checkpoints after which no older file remains.
const REWRITE_CHECKPOINT_COUNT: u8 = 2;
/// The fewest bytes of items after which a checkpoint is due.
const CHECKPOINT_LEN_MIN: u64 = 8 << 20;
/// The bytes that are buffered before a write.
const WRITE_LEN_MAX: usize = 1 << 20;

/// A journal's files, or the failure because of which they lack part of the session.
pub(crate) type FilesResult = Result<OpenFiles, Arc<str>>;

/// A report from the journal's thread.
#[derive(Clone, Debug, Default)]
pub struct Progress {
    /// The last items that are written and synced.
    pub marks: Marks,
    /// Whether a checkpoint is due.
    pub is_long: bool,
    /// The failure because of which nothing is written until the next checkpoint.
    pub error: Option<Arc<str>>,
    /// The size of the newest checkpoint and the items after it, in bytes.
    pub len: u64,
}

/// How far some items have to get. Each goal includes those before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Goal {
    /// They survive the daemon, but not the machine.
    Written,
    /// Their author is told so.
    Reported,
    Synced,
}

enum Message {
    Items(Vec<(Place, Item)>, Goal),
    Checkpoint(Box<Checkpoint>),
    /// The checkpoint with this number has been written, and has this length.
    CheckpointDone(u64, Result<u64, DiskJournalError>),
    OpenFiles(oneshot::Sender<FilesResult>),
    /// Replaces all files, and optionally returns the new ones.
    Rewrite(Option<oneshot::Sender<FilesResult>>),
    Verify,
    /// Stops the thread. The checkpoint is written only if the journal needs it.
    Close(Option<Box<Checkpoint>>, oneshot::Sender<bool>),
}

/// The session's handle to its journal's thread.
#[derive(Debug)]
pub(crate) struct JournalWriter {
    queue: Sender<Message>,
    /// A queue rather than a shared value, so that neither side waits for a lock.
    pub(crate) reports: mpsc::UnboundedReceiver<Progress>,
    /// From the last report that was taken.
    pub(crate) len: u64,
}

impl JournalWriter {
    /// Starts the thread, which first writes `checkpoint` under `number`. It posts to `signal`
    /// whenever [`Self::take_progress`] has news.
    pub(crate) fn start(
        dir: &Path,
        number: u64,
        checkpoint: Checkpoint,
        signal: Mailbox<()>,
        history: History,
    ) -> io::Result<Self> {
        let (mut worker, inbox, writer) = Worker::new(dir, checkpoint.session, number, signal);
        worker.history = history;
        let thread = thread::Builder::new().name("journal".into());
        thread.spawn(move || worker.run(&inbox))?;
        writer.checkpoint(checkpoint);
        Ok(writer)
    }

    /// Queues the next items.
    pub(crate) fn put(&self, items: Vec<(Place, Item)>) {
        self.put_until(Goal::Synced, items);
    }

    /// Like [`Self::put`], for items that may not need a sync yet.
    pub(crate) fn put_until(&self, goal: Goal, items: Vec<(Place, Item)>) {
        self.send(Message::Items(items, goal));
    }

    /// Queues a checkpoint, which replaces all items before it.
    pub(crate) fn checkpoint(&self, checkpoint: Checkpoint) {
        self.send(Message::Checkpoint(Box::new(checkpoint)));
    }

    /// Requests the files with everything queued so far. No reply comes if the journal is closed.
    pub(crate) fn open_files(&self) -> oneshot::Receiver<FilesResult> {
        let (reply, files) = oneshot::channel();
        self.send(Message::OpenFiles(reply));
        files
    }

    /// Rewrites the journal from memory, which erases the text of closed buffers.
    pub(crate) fn rewrite(&self) {
        self.send(Message::Rewrite(None));
    }

    /// Makes the journal fail if its files were removed.
    pub(crate) fn verify(&self) {
        self.send(Message::Verify);
    }

    pub(crate) fn rewriter(&self) -> Rewriter {
        Rewriter(self.queue.clone())
    }

    /// Returns the latest report, if there has been one since the last call.
    pub(crate) fn take_progress(&mut self) -> Option<Progress> {
        let latest = iter::from_fn(|| self.reports.try_recv().ok()).last()?;
        self.len = latest.len;
        Some(latest)
    }

    /// Returns the size of the newest checkpoint and the items after it, in bytes.
    #[must_use]
    pub(crate) const fn file_len(&self) -> u64 {
        self.len
    }

    /// Stops the thread, and returns whether everything is synced. A journal that has failed or was
    /// removed is first rewritten from `last`.
    pub(crate) async fn close(self, last: Option<Checkpoint>) -> bool {
        let (reply, closed) = oneshot::channel();
        self.send(Message::Close(last.map(Box::new), reply));
        closed.await.unwrap_or(false)
    }

    fn send(&self, message: Message) {
        // The thread exits only after `Close`, or by a panic, which it reports.
        drop(self.queue.send(message));
    }
}

impl Drop for JournalWriter {
    fn drop(&mut self) {
        self.send(Message::Close(None, oneshot::channel().0));
    }
}

/// Lets another task have the journal rewritten.
#[derive(Debug)]
pub(crate) struct Rewriter(Sender<Message>);

impl Rewriter {
    /// Rewrites the journal from memory, then acts as [`JournalWriter::open_files`].
    pub(crate) fn rewrite(&self) -> oneshot::Receiver<FilesResult> {
        let (reply, files) = oneshot::channel();
        drop(self.0.send(Message::Rewrite(Some(reply))));
        files
    }
}

/// The state of the journal's thread.
struct Worker {
    dir: PathBuf,
    session: SessionId,
    /// `None` before the first checkpoint and after a failure.
    segment: Option<Writer<Directory>>,
    /// The first file number that was never used.
    next_number: u64,
    is_checkpointing: bool,
    /// How many more checkpoints a rewrite needs.
    rewrite_count: u8,
    /// The length of the last checkpoint, in bytes.
    checkpoint_len: u64,
    /// The last failure, until a checkpoint has succeeded.
    error: Option<Arc<str>>,
    /// The pending requests for the files.
    readers: Vec<oneshot::Sender<FilesResult>>,
    /// Its own queue, for the checkpoint threads.
    queue: Sender<Message>,
    reports: mpsc::UnboundedSender<Progress>,
    signal: Mailbox<()>,
    last_report: Progress,
    history: History,
}

impl Worker {
    fn new(
        dir: &Path,
        session: SessionId,
        next_number: u64,
        signal: Mailbox<()>,
    ) -> (Self, Receiver<Message>, JournalWriter) {
        let (queue, inbox) = channel();
        let (sender, reports) = mpsc::unbounded_channel();
        let worker = Self {
            dir: dir.to_owned(),
            session,
            segment: None,
            next_number,
            is_checkpointing: false,
            rewrite_count: 0,
            checkpoint_len: 0,
            error: None,
            readers: Vec::new(),
            queue: queue.clone(),
            reports: sender,
            signal,
            last_report: Progress::default(),
            history: History::default(),
        };
        let len = 0;
        (
            worker,
            inbox,
            JournalWriter {
                queue,
                reports,
                len,
            },
        )
    }

    fn run(&mut self, inbox: &Receiver<Message>) {
        while let Ok(first) = inbox.recv() {
            let (mut close, mut goal) = (None, Goal::Written);
            for message in iter::once(first).chain(inbox.try_iter()) {
                goal = match &message {
                    Message::Items(_, own) => goal.max(*own),
                    _ => Goal::Synced,
                };
                match message {
                    Message::Close(last, reply) => close = Some((last, reply)),
                    message => self.attempt(|this| this.handle(message)),
                }
            }
            self.attempt(|this| this.reach(goal));
            self.serve_readers();
            apex_sys::allocator::free_empty_pages();
            if let Some((last, reply)) = close {
                // The session may have stopped waiting.
                let _ = reply.send(self.close(inbox, last.as_deref()));
                return;
            }
        }
    }

    /// Runs a step. If it fails, nothing is written until a fresh checkpoint starts a new segment.
    fn attempt(&mut self, step: impl FnOnce(&mut Self) -> Result<(), DiskJournalError>) {
        let Err(error) = step(self) else { return };
        let mut marks = self
            .segment
            .take()
            .map_or(self.last_report.marks, Writer::fail);
        // A sync that was not reported may have been of files that are removed.
        marks.synced = self.last_report.marks.synced;
        let message: Arc<str> = describe(&error).into();
        for reader in self.readers.drain(..) {
            drop(reader.send(Err(Arc::clone(&message))));
        }
        self.error = Some(message);
        self.send_report(Progress {
            marks,
            is_long: false,
            error: self.error.clone(),
            len: self.checkpoint_len,
        });
    }

    fn handle(&mut self, message: Message) -> Result<(), DiskJournalError> {
        match message {
            Message::Items(items, _) => {
                // After a failure, the next checkpoint includes the items.
                let Some(segment) = &mut self.segment else {
                    return Ok(());
                };
                for (place, item) in items {
                    segment.put(place, &item);
                    if segment.unwritten_len() > WRITE_LEN_MAX {
                        segment.write()?;
                    }
                }
            }
            Message::Checkpoint(next) if !self.is_checkpointing => self.start_checkpoint(next)?,
            // Only one is written at a time. A later report asks again if another is due.
            Message::Checkpoint(_) | Message::Close(..) => {}
            Message::CheckpointDone(number, result) => {
                self.is_checkpointing = false;
                self.note_checkpoint(number, result?);
            }
            Message::OpenFiles(reply) => self.readers.push(reply),
            Message::Verify => self.verify()?,
            Message::Rewrite(reply) => {
                self.readers.extend(reply);
                // A checkpoint that is in progress has the old state.
                self.rewrite_count = REWRITE_CHECKPOINT_COUNT + u8::from(self.is_checkpointing);
                self.report();
            }
        }
        Ok(())
    }

    /// Starts a new segment, and the thread that writes its checkpoint.
    fn start_checkpoint(&mut self, checkpoint: Box<Checkpoint>) -> Result<(), DiskJournalError> {
        if self.verify().is_err() {
            // The next segment cannot follow files that are gone.
            self.segment = None;
        }
        let number = match &mut self.segment {
            Some(segment) => segment.rotate()?,
            None => {
                let at = (self.next_number, checkpoint.upto);
                self.next_number += 1;
                let (directory, marks) = (Directory::open(&self.dir)?, self.last_report.marks);
                self.segment = Some(Writer::begin(directory, self.session, at, marks)?);
                at.0
            }
        };
        self.next_number = self.next_number.max(number + 1);
        let (mut directory, queue) = (Directory::at(&self.dir), self.queue.clone());
        let history = self.history.clone();
        let write = move || {
            // After a crash, history catches up only from the newest checkpoint.
            history.sync();
            let result = write_checkpoint(&mut directory, number, &checkpoint);
            // The journal may have been closed meanwhile.
            drop(queue.send(Message::CheckpointDone(number, result)));
        };
        let thread = thread::Builder::new().name("checkpoint".into());
        thread
            .spawn(write)
            .map_err(|source| self.disk_error(source))?;
        self.is_checkpointing = true;
        Ok(())
    }

    fn note_checkpoint(&mut self, number: u64, len: u64) {
        let is_first = std::mem::replace(&mut self.checkpoint_len, len) == 0;
        self.rewrite_count = self.rewrite_count.saturating_sub(1);
        if is_first && self.is_oversized() {
            self.rewrite_count = self.rewrite_count.max(1);
        }
        if let Some(segment) = &mut self.segment {
            self.error = None;
            segment.note_checkpoint(number);
            self.report();
        } else {
            // The segment failed meanwhile. Repeat that report: if the session answered it with a
            // checkpoint while this one was in progress, that one was dropped.
            self.send_report(self.last_report.clone());
        }
    }

    /// Returns whether an earlier run left far more on disk than the session needs now.
    fn is_oversized(&self) -> bool {
        let directory = Directory::at(&self.dir);
        let mut names = directory.names().unwrap_or_default();
        names.retain(|name| !is_store_file(name));
        let lens = names.iter().filter_map(|name| directory.len(name).ok());
        lens.sum::<u64>() > 4 * self.checkpoint_len + 2 * CHECKPOINT_LEN_MIN
    }

    /// Writes the buffered items, and syncs them if that is the goal.
    fn reach(&mut self, goal: Goal) -> Result<(), DiskJournalError> {
        if let Some(segment) = self.segment.as_mut().filter(|it| !it.is_written()) {
            segment.write()?;
            let needs_checkpoint = segment.file_len() > CHECKPOINT_LEN_MIN.max(self.checkpoint_len);
            if goal >= Goal::Reported || needs_checkpoint {
                self.report();
            }
        }
        if goal < Goal::Synced {
            return Ok(());
        }

        if let Some(segment) = self.segment.as_mut().filter(|it| !it.is_synced()) {
            segment.sync()?;
            self.verify()?;
            self.report();
        }
        Ok(())
    }

    fn verify(&self) -> Result<(), DiskJournalError> {
        if self.segment.as_ref().is_none_or(Writer::has_files) {
            return Ok(());
        }
        Err(self.disk_error(io::Error::other("the journal was removed or truncated")))
    }

    /// Answers the requests for the files, once those contain the whole session or have failed.
    fn serve_readers(&mut self) {
        if self.segment.as_ref().is_some_and(|it| !it.is_whole()) || self.rewrite_count > 0 {
            return;
        }
        for reader in self.readers.drain(..) {
            let files = match self.segment {
                Some(_) => Directory::at(&self.dir)
                    .open_files()
                    .map_err(|it| it.to_string().into()),
                None => Err(self.error.clone().unwrap_or_default()),
            };
            drop(reader.send(files));
        }
    }

    /// Finishes pending work and records a clean stop. Returns whether everything is synced.
    fn close(&mut self, inbox: &Receiver<Message>, last: Option<&Checkpoint>) -> bool {
        self.finish_checkpoint(inbox);
        if let Some(last) = last {
            for _ in 0..self.rewrite_count.max(u8::from(self.segment.is_none())) {
                self.attempt(|this| this.start_checkpoint(Box::new(last.clone())));
                self.finish_checkpoint(inbox);
            }
        }
        let Some(segment) = self.segment.take().filter(Writer::is_whole) else {
            return false;
        };
        if let Err(error) = segment.close() {
            tracing::warn!("cannot record the clean stop: {error}");
        }
        true
    }

    /// Waits for the checkpoint in progress, then syncs and checks the files.
    fn finish_checkpoint(&mut self, inbox: &Receiver<Message>) {
        while self.is_checkpointing
            && let Ok(message) = inbox.recv()
        {
            self.attempt(|this| this.handle(message));
        }
        self.attempt(|this| this.reach(Goal::Synced).and_then(|()| this.verify()));
    }

    fn report(&mut self) {
        let Some(segment) = &self.segment else { return };
        let is_long = segment.file_len() > CHECKPOINT_LEN_MIN.max(self.checkpoint_len);
        self.send_report(Progress {
            marks: segment.marks(),
            is_long: (is_long || self.rewrite_count > 0) && !self.is_checkpointing,
            error: self.error.clone(),
            len: self.checkpoint_len + segment.file_len(),
        });
    }

    fn send_report(&mut self, progress: Progress) {
        self.last_report = progress.clone();
        // The session may have stopped.
        drop(self.reports.send(progress));
        self.signal.post(());
    }

    fn disk_error(&self, source: io::Error) -> DiskJournalError {
        let path = self.dir.clone();
        JournalError::Disk(DirectoryError { path, source })
    }
}

impl Drop for Worker {
    fn drop(&mut self) {
        if thread::panicking() {
            self.last_report.error = Some("the journal thread exited".into());
            self.send_report(self.last_report.clone());
        }
    }
}

/// Returns an error's message, preceded by the remedy if the user has one.
fn describe(error: &DiskJournalError) -> String {
    if let JournalError::Disk(DirectoryError { source, .. }) = error
        && let ErrorKind::StorageFull | ErrorKind::QuotaExceeded = source.kind()
    {
        return format!("the disk is full, make room: {error}");
    }
    error.to_string()
}

#[cfg(test)]
mod tests {
    use apex_replica::journal::Reserved;

    use super::*;
    use crate::storage::disk::testing::TempDir;

    #[test]
    fn a_failure_during_a_checkpoint_is_reported_again_after_it() {
        let (session, signal) = (SessionId(uuid::Uuid::nil()), Mailbox::new(|()| true));
        let (mut worker, _inbox, mut writer) = Worker::new("".as_ref(), session, 2, signal);
        worker.is_checkpointing = true;
        worker.attempt(|_| Err(JournalError::Nothing));
        assert!(writer.take_progress().unwrap().error.is_some());
        worker.handle(Message::CheckpointDone(1, Ok(10))).unwrap();
        assert!(writer.take_progress().unwrap().error.is_some());
    }

    #[test]
    fn a_sync_of_removed_files_is_not_reported_as_durable() {
        let temp = TempDir::new();
        let dir = temp.path().join("journal");
        let session = SessionId(uuid::Uuid::nil());
        let (mut worker, _inbox, mut writer) =
            Worker::new(&dir, session, 2, Mailbox::new(|()| true));
        let directory = Directory::open(&dir).unwrap();
        let start = Place::default();
        let mut segment = Writer::begin(directory, session, (1, start), Marks::default()).unwrap();
        segment.note_checkpoint(1);
        segment.sync().unwrap();
        segment.put(start.next(), &Item::Reserved(Reserved::default()));
        worker.segment = Some(segment);
        std::fs::remove_dir_all(&dir).unwrap();

        worker.attempt(|worker| worker.reach(Goal::Synced));
        let progress = writer.take_progress().unwrap();
        // This error comes only after a sync that has succeeded.
        assert!(progress.error.unwrap().contains("removed or truncated"));
        assert_eq!(progress.marks.synced, start);
    }
}
