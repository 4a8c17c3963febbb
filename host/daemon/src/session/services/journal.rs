//! The journal service: sends a session's entries to the journal's thread and tracks its progress.

mod erasure;
mod export;
mod worth;

use std::path::PathBuf;

use apex_history::service::History;
use apex_replica::ids::{Millis, Place};
use apex_replica::journal::{Checkpoint, Kept, Marks};
use apex_replica::protocol::{ErrorCode, ErrorMessage, Latencies};
use apex_replica::stored::warning::Warning;

use self::erasure::Erasure;
use self::export::ExportSource;
use self::worth::{Debt, Worth};
use crate::channels::reply::Reply;
use crate::clock::Clock;
use crate::durations::Durations;
use crate::mailbox::Mailbox;
use crate::session::context::{Context, Level};
use crate::storage::journal;
use crate::storage::journal::quarantine::Quarantine;
use crate::storage::journal::writer::{Goal, JournalWriter};
use crate::tasks;

/// The delay before a journal that has failed is tried again, in milliseconds.
const RETRY_MS: u64 = 1_000;
/// How long an [`Urgency::Soon`] entry may wait, in milliseconds.
const SOON_MS: u64 = 100;
/// The same for [`Urgency::Later`].
const LATER_MS: u64 = 1_000;
/// How long an idle session polls for the journal's progress before it sleeps, in microseconds.
const LINGER_US: u64 = 60;

/// How soon the entries that an event causes must be sent to the journal.
#[derive(Clone, Copy, Debug)]
pub(in crate::session) enum Urgency {
    /// The event causes no entries.
    None,
    /// For a frame without scrollback, which the next daemon gets from the terminal's holder.
    Later,
    /// For a terminal's frames: waking the journal for each echo takes longer than the echo.
    Soon,
    Now,
}

/// A change that decides whether clients are served.
#[derive(Debug)]
pub(in crate::session) enum Change {
    Started,
    CannotStart(ErrorMessage),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Phase {
    /// The first checkpoint has not been synced, and clients must wait for it.
    Closed,
    /// The same, but the session is new, so no client can hold ids from an earlier run.
    Early,
    Started,
}

#[derive(Debug)]
pub(in crate::session) struct Journal {
    mailbox: Mailbox<()>,
    journals_dir: PathBuf,
    writer: Option<JournalWriter>,
    /// Follows the same items.
    history: History,
    phase: Phase,
    /// The number of this run's first file.
    first_file: u64,
    /// This run's first checkpoint.
    first: Place,
    /// The last item that was sent to the writer.
    sent: Place,
    marks: Marks,
    erasure: Erasure,
    schedule: Schedule,
    /// The error for waiting commands, while the journal cannot be written.
    pub(in crate::session) failure: Option<ErrorMessage>,
    timing: Timing,
}

#[derive(Debug, Default)]
struct Schedule {
    is_flush_due: bool,
    flush_at: Option<Millis>,
    retry_at: Option<Millis>,
    /// Whether items were sent that [`Journal::linger`] has not waited for.
    has_flushed: bool,
    debt: Debt,
}

impl Journal {
    /// The mailbox is signalled whenever [`Self::poll`] has something to do.
    pub(in crate::session) fn new(
        mailbox: Mailbox<()>,
        journals_dir: PathBuf,
        history: History,
    ) -> Self {
        Self {
            mailbox,
            journals_dir,
            writer: None,
            history,
            phase: Phase::Closed,
            first_file: 1,
            first: Place::default(),
            sent: Place::default(),
            marks: Marks::default(),
            erasure: Erasure::default(),
            schedule: Schedule::default(),
            failure: None,
            timing: Timing::default(),
        }
    }

    /// Lets the clients of a new session in before its first checkpoint is on disk.
    pub(in crate::session) const fn open_early(&mut self) {
        self.phase = Phase::Early;
    }

    /// Continues after the files of an earlier run, which may not have erased what it had closed.
    pub(in crate::session) fn continue_at(&mut self, ctx: &Context, file: u64, earlier: &Kept) {
        self.first_file = file;
        self.erasure.note(&earlier.items, ctx.state(), ctx.now());
    }

    pub(in crate::session) fn start(&mut self, ctx: &mut Context) -> Option<Change> {
        let checkpoint = ctx.authority.begin_journal();
        (self.first, self.sent) = (checkpoint.upto, checkpoint.upto);
        self.erasure.begin(&checkpoint.state, ctx.now());
        let (dir, mailbox) = (self.dir(ctx), self.mailbox.clone());
        let history = self.history.clone();
        history.begin(checkpoint.state.clone(), checkpoint.upto);
        match JournalWriter::start(&dir, self.first_file, checkpoint, mailbox, history) {
            Ok(writer) => self.writer = Some(writer),
            Err(error) => return self.failed(ctx, &error.to_string()),
        }
        None
    }

    fn dir(&self, ctx: &Context) -> PathBuf {
        self.journals_dir.join(ctx.authority.session().to_string())
    }

    /// Returns whether clients may be served.
    pub(in crate::session) fn is_open(&self) -> bool {
        self.phase != Phase::Closed
    }

    /// Returns the last item that would survive the daemon being killed.
    pub(in crate::session) const fn written(&self) -> Place {
        self.marks.written
    }

    /// Returns the size of the newest checkpoint and the items after it, in bytes.
    pub(in crate::session) fn len(&self) -> u64 {
        self.writer.as_ref().map_or(0, JournalWriter::file_len)
    }

    /// Returns how long items took to be written, and to be synced.
    pub(in crate::session) fn latencies(&self) -> [Latencies; 2] {
        [&self.timing.written, &self.timing.synced].map(Durations::latencies)
    }

    /// Schedules a flush for the entries of an event that is about to be handled.
    pub(in crate::session) fn expect(&mut self, urgency: Urgency, now: Millis) {
        let due = match urgency {
            Urgency::None => return,
            Urgency::Later => now.after(LATER_MS),
            Urgency::Soon => now.after(SOON_MS),
            Urgency::Now => return self.schedule.is_flush_due = true,
        };
        self.schedule.flush_at = Some(self.schedule.flush_at.map_or(due, |at| at.min(due)));
    }

    pub(in crate::session) const fn is_flush_due(&self) -> bool {
        self.schedule.is_flush_due
    }

    /// Returns the last item sent, if it flushed.
    pub(in crate::session) fn flush_if_due(&mut self, ctx: &mut Context) -> Option<Place> {
        let last = std::mem::take(&mut self.schedule.is_flush_due).then(|| {
            self.flush(ctx);
            self.sent
        });
        if ctx.authority.awaits_sync() {
            self.pay_debt();
        }
        last
    }

    pub(in crate::session) fn flush(&mut self, ctx: &mut Context) {
        self.schedule.flush_at = None;
        let items = ctx.authority.take_items();
        let (Some(&(last, _)), Some(writer)) = (items.last(), &self.writer) else {
            return;
        };
        let worth = items.iter().map(|(_, item)| Worth::of(item)).max();
        let worth = worth.unwrap_or(Worth::Work);
        self.erasure.note(&items, ctx.state(), ctx.now());
        self.history.follow(&items, ctx.state());

        let goal = match worth {
            Worth::Screen => Goal::Written,
            Worth::Position => Goal::Reported,
            Worth::Work => {
                self.timing.start(last, ctx.clock.now_us());
                Goal::Synced
            }
        };
        writer.put_until(goal, items);

        self.sent = last;
        self.schedule.has_flushed = worth > Worth::Screen;
        self.schedule.debt = self.schedule.debt.after(worth, ctx.now());
    }

    /// Syncs the items that were only written, if there are any.
    fn pay_debt(&mut self) {
        let debt = std::mem::take(&mut self.schedule.debt);
        if let Some(writer) = &self.writer
            && debt != Debt::None
        {
            writer.put(Vec::new());
        }
    }

    /// Spins briefly after a flush, while `is_idle`. Being woken by the writer would take longer.
    pub(in crate::session) fn linger(&mut self, clock: Clock, is_idle: impl Fn() -> bool) {
        if is_idle() && std::mem::take(&mut self.schedule.has_flushed) {
            let until_us = clock.now_us() + LINGER_US;
            while is_idle() && clock.now_us() < until_us {
                // The writer may be waiting for this processor.
                std::thread::yield_now();
            }
        }
    }

    /// Acts on the writer's latest report.
    pub(in crate::session) fn poll(&mut self, ctx: &mut Context) -> Vec<Change> {
        let Some(progress) = self.writer.as_mut().and_then(JournalWriter::take_progress) else {
            return Vec::new();
        };
        self.marks = progress.marks;
        ctx.authority
            .note_journal_progress(self.marks, &mut ctx.out);
        self.timing.note(self.marks, ctx.clock.now_us());
        if progress.is_long {
            self.checkpoint(ctx);
        }
        let mut changes = Vec::new();
        if self.phase != Phase::Started && self.marks.synced >= self.first {
            self.phase = Phase::Started;
            changes.push(Change::Started);
        }
        if let Some(error) = &progress.error {
            changes.extend(self.failed(ctx, error));
        } else if self.failure.take().is_some() {
            self.schedule.retry_at = None;
            let message = "edits are journaled again";
            tracing::info!(session = ctx.label(), "{message}");
            ctx.notify(Level::Info, message.into());
        }
        changes
    }

    /// Starts a new file with the whole state.
    fn checkpoint(&mut self, ctx: &mut Context) {
        self.flush(ctx);
        self.erasure.note_checkpoint(ctx.now());
        let checkpoint = ctx.authority.checkpoint();
        if let Some(writer) = &self.writer {
            writer.checkpoint(checkpoint);
        }
    }

    fn failed(&mut self, ctx: &mut Context, error: &str) -> Option<Change> {
        self.schedule.retry_at = Some(ctx.now().after(RETRY_MS));
        let message =
            format!("{error}; edits are not journaled until this is fixed; apexd is retrying");
        if self.failure.is_none() {
            tracing::error!(session = ctx.label(), "{message}");
            ctx.notify(Level::Error, message.clone());
        }
        let unconfirmed = format!("{message}; the command may have taken effect");
        self.failure = Some(ErrorMessage::new(ErrorCode::Retry, unconfirmed));
        (self.phase != Phase::Started).then(|| {
            self.phase = Phase::Closed;
            Change::CannotStart(ErrorMessage::new(ErrorCode::Retry, message))
        })
    }

    pub(in crate::session) fn next_deadline(&self) -> Option<Millis> {
        let schedule = &self.schedule;
        let deadlines = [schedule.flush_at, schedule.retry_at, schedule.debt.due_at()];
        let erasure = self.erasure.due_at();
        deadlines.into_iter().flatten().chain(erasure).min()
    }

    pub(in crate::session) fn tick(&mut self, ctx: &mut Context) {
        if self
            .schedule
            .debt
            .due_at()
            .is_some_and(|at| at <= ctx.now())
        {
            self.pay_debt();
        }
        if self
            .schedule
            .retry_at
            .take_if(|at| *at <= ctx.now())
            .is_some()
        {
            self.checkpoint(ctx);
        }
        if self.erasure.take_due(ctx.state(), ctx.now()) {
            self.erase();
        }
    }

    fn erase(&self) {
        self.writer.iter().for_each(JournalWriter::rewrite);
    }

    /// Starts replacing the journal with the present state. The future says whether that worked.
    pub(in crate::session) fn rewrite(&self) -> impl Future<Output = bool> + use<> {
        let files = self.writer.as_ref().map(|it| it.rewriter().rewrite());
        async move {
            match files {
                Some(files) => matches!(files.await, Ok(Ok(_))),
                None => false,
            }
        }
    }

    /// Makes the journal fail, and so be rewritten, if its files have been removed.
    pub(in crate::session) fn verify(&self) {
        self.writer.iter().for_each(JournalWriter::verify);
    }

    /// Makes the session's notices match the reports that are in the quarantine now.
    pub(in crate::session) fn refresh_warnings(&self, ctx: &mut Context) {
        let warnings = Quarantine::beside(&self.journals_dir).warnings();
        ctx.replace_warnings(Warning::Quarantine, warnings);
    }

    /// Streams the session's export to a client, while the session continues. It has the text of
    /// no closed buffer, and of no secret one.
    pub(in crate::session) fn export(&mut self, ctx: &mut Context, reply: Reply) {
        self.flush(ctx);
        let source = if ctx.state().has_secrets() {
            let checkpoint = ctx.authority.checkpoint();
            let state = checkpoint.state.without_secrets();
            Some(ExportSource::State(Box::new(Checkpoint {
                state,
                ..checkpoint
            })))
        } else {
            if self.erasure.take() {
                self.erase();
            }
            self.writer.as_ref().map(|writer| ExportSource::Journal {
                files: writer.open_files(),
                last: self.sent,
                rewriter: writer.rewriter(),
            })
        };
        let (session, label) = (ctx.authority.session(), ctx.label().to_owned());
        tasks::spawn(async move {
            if let Err(message) = export::send(&reply, source, session, &label).await {
                reply.send(Err(ErrorMessage::new(ErrorCode::System, message)));
            }
        });
    }

    /// Closes the journal, and returns whether the whole session is on disk. A journal that has
    /// failed is first rewritten from the state, unless a panic may have damaged that.
    pub(in crate::session) async fn close(&mut self, ctx: &mut Context, is_intact: bool) -> bool {
        self.flush(ctx);
        if is_intact && self.erasure.take_if_quick(ctx.state()) {
            self.erase();
        }
        let last = is_intact.then(|| ctx.authority.checkpoint());
        match self.writer.take() {
            Some(writer) => writer.close(last).await,
            None => false,
        }
    }

    pub(in crate::session) async fn delete(&mut self, ctx: &mut Context) {
        self.close(ctx, false).await;
        let dir = self.dir(ctx);
        // `remove` logs its own failure.
        drop(tasks::run_blocking(move || journal::remove(&dir)).await);
    }
}

/// Measures the journal's latency. It times one flush at a time, so a hung disk costs no memory.
#[derive(Debug, Default)]
struct Timing {
    current: Option<Sample>,
    written: Durations,
    synced: Durations,
}

#[derive(Clone, Copy, Debug)]
struct Sample {
    last: Place,
    start_us: u64,
    is_written: bool,
}

impl Timing {
    fn start(&mut self, last: Place, start_us: u64) {
        let is_written = false;
        self.current.get_or_insert(Sample {
            last,
            start_us,
            is_written,
        });
    }

    fn note(&mut self, marks: Marks, now_us: u64) {
        let Some(sample) = &mut self.current else {
            return;
        };
        let us = now_us.saturating_sub(sample.start_us);
        if marks.written >= sample.last && !std::mem::replace(&mut sample.is_written, true) {
            self.written.add(us);
        }
        if marks.synced >= sample.last {
            self.synced.add(us);
            self.current = None;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::storage::disk::testing::TempDir;

    #[tokio::test]
    async fn clients_wait_until_the_first_checkpoint_can_be_written() {
        let (temp, mut ctx) = (TempDir::new(), Context::for_test());
        let (dir, (mailbox, mut signals)) = (temp.path().join("journals"), Mailbox::channel());
        std::fs::write(&dir, "not a directory").unwrap();
        let mut journal = Journal::new(mailbox, dir.clone(), History::default());
        assert!(journal.start(&mut ctx).is_none());
        let mut next_change = async |journal: &mut Journal, ctx: &mut Context| loop {
            signals.recv().await.unwrap();
            if let Some(change) = journal.poll(ctx).pop() {
                break change;
            }
        };
        let change = next_change(&mut journal, &mut ctx).await;
        assert!(matches!(change, Change::CannotStart(_)) && !journal.is_open());
        assert!(journal.next_deadline().is_some());

        std::fs::remove_file(&dir).unwrap();
        journal.checkpoint(&mut ctx);
        while !matches!(next_change(&mut journal, &mut ctx).await, Change::Started) {}
        assert!(journal.is_open() && journal.close(&mut ctx, true).await);
        assert_eq!(journal::list(&dir).len(), 1);
    }
}
