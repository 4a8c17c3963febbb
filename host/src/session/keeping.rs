//! What a session gives its journal, and what it does when that has come further, or fails.

use apex_core::ids::{Millis, Place, SERVER};
use apex_core::journal::{Checkpoint, Marks};
use apex_core::model::entry::MetaOp;
use apex_core::protocol::v2::{ClientMessage, ErrorCode, ErrorMessage, Latencies};
use tokio::sync::mpsc;

use super::Session;
use super::export::ExportSource;
use crate::clock::Clock;
use crate::durations::Durations;
use crate::seam::{SessionInput, TaskReport};
use crate::storage::journal::quarantine::Quarantine;
use crate::storage::journal::usage::Usage;
use crate::storage::journal::{Keeper, Progress};
use crate::terminal::TerminalEvent;

/// When a journal is tried again after it failed, in milliseconds.
const RETRY_MS: u64 = 1_000;
/// How long what a terminal shows may wait to be kept, in milliseconds.
const FRAME_WAIT_MS: u64 = 100;
/// How long a session that has nothing else to do looks for the journal, in microseconds.
const LINGER_US: u64 = 60;

/// A session's journal.
#[derive(Debug, Default)]
pub(super) struct Keeping {
    /// None before the session is laid out.
    keeper: Option<Keeper>,
    /// The checkpoint with which this run began.
    first: Place,
    /// The last item that was sent to the journal.
    pub(super) last: Place,
    usage: Usage,
    phase: Phase,
    /// What came while [`Phase::Waiting`].
    early: Vec<SessionInput>,
    /// When it is tried again.
    retry_at: Option<Millis>,
    /// Whether there may be something to keep that does not wait.
    is_due: bool,
    /// When what terminals showed is kept at the latest.
    frames_at: Option<Millis>,
    /// Whether the user was told that it failed.
    is_told: bool,
    timing: Timing,
    /// Whether items were handed over since it was waited for.
    is_lingering: bool,
}

/// How far a journal has begun.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Phase {
    /// Nobody joins before the first checkpoint is kept.
    #[default]
    Waiting,
    /// The same, and who joins a new session need not wait for it.
    New,
    /// The first checkpoint is kept.
    Begun,
}

/// How long it takes until what was handed over is kept. One step at a time is timed: the others
/// pay for a look, and nothing grows while a disk hangs.
#[derive(Debug, Default)]
struct Timing {
    timed: Option<Timed>,
    written: Durations,
    synced: Durations,
}

#[derive(Clone, Copy, Debug)]
struct Timed {
    upto: Place,
    since_us: u64,
    is_written: bool,
}

impl Timing {
    /// Notes how far the journal has come.
    fn note(&mut self, marks: Marks, now_us: u64) {
        let Some(timed) = &mut self.timed else { return };
        let us = now_us.saturating_sub(timed.since_us);
        if marks.written >= timed.upto && !timed.is_written {
            timed.is_written = true;
            self.written.add(us);
        }
        if marks.synced >= timed.upto {
            self.synced.add(us);
            self.timed = None;
        }
    }
}

impl Keeping {
    pub(super) fn next_deadline(&self) -> Option<Millis> {
        [self.retry_at, self.frames_at].into_iter().flatten().min()
    }

    /// Has everything kept after this step.
    pub(super) const fn hasten(&mut self) {
        self.is_due = true;
    }

    /// Waits until the journal has come further.
    pub(super) async fn progress(&mut self) -> Progress {
        match &mut self.keeper {
            Some(keeper) => keeper.progress().await,
            None => std::future::pending().await,
        }
    }

    /// Returns whether something was handed over that [`Self::linger`] has not waited for.
    pub(super) const fn is_lingering(&self) -> bool {
        self.is_lingering
    }

    /// Waits for a moment until what was just handed over is written, unless there is something
    /// else to do: to be woken up for it would take longer.
    pub(super) fn linger(&mut self, clock: &Clock, inputs: &mpsc::Receiver<SessionInput>) {
        self.is_lingering = false;
        let Some(keeper) = &self.keeper else { return };
        let until_us = clock.now_us() + LINGER_US;
        while !keeper.has_progress() && inputs.is_empty() && clock.now_us() < until_us {
            // The journal may be waiting for this very processor.
            std::thread::yield_now();
        }
    }

    /// Returns the journal's length in bytes.
    pub(super) fn journal_len(&self) -> u64 {
        self.keeper.as_ref().map_or(0, Keeper::file_len)
    }

    /// Returns how long it took until what was handed over was written, and until it was synced.
    pub(super) fn latencies(&self) -> [Latencies; 2] {
        [&self.timing.written, &self.timing.synced].map(Durations::latencies)
    }

    /// Ends the journal. Returns whether all of the session is kept. `last` replaces a journal
    /// that failed or was removed.
    pub(super) async fn end(self, last: Option<Checkpoint>) -> bool {
        match self.keeper {
            Some(keeper) => keeper.end_with(last).await,
            None => false,
        }
    }
}

impl Session {
    /// Begins the journal, in files from `number` on.
    pub(super) fn begin_journal(&mut self, number: u64, is_new: bool) {
        if is_new {
            self.keeping.phase = Phase::New;
        }
        let checkpoint = self.authority.begin_journal();
        self.keeping.first = checkpoint.upto;
        self.keeping.last = checkpoint.upto;
        self.keeping.usage = Usage::new(&checkpoint.state);
        let dir = self.config.journal_dir(checkpoint.session);
        match Keeper::begin(&dir, number, checkpoint) {
            Ok(keeper) => self.keeping.keeper = Some(keeper),
            // Without a thread the system has no room for a session either.
            Err(error) => self.journal_failed(&error.to_string()),
        }
    }

    /// Keeps what waits for the journal until that has begun: above all what connections say.
    /// Returns what is to be taken now.
    pub(super) fn put_off(&mut self, input: SessionInput) -> Option<SessionInput> {
        let is_waiting = matches!(
            input,
            SessionInput::Connect { .. }
                | SessionInput::Messages { .. }
                | SessionInput::Disconnect { .. }
                | SessionInput::Room { .. }
                | SessionInput::Kept { .. }
        );
        if self.keeping.phase != Phase::Waiting || !is_waiting {
            return Some(input);
        }
        self.keeping.early.push(input);
        None
    }

    /// Asks for the files of the journal, with all that is in the session now.
    pub(super) fn hold_journal(&mut self) -> Option<ExportSource> {
        self.keep();
        self.keeping.keeper.as_ref().map(|keeper| ExportSource {
            files: keeper.hold(),
            last: self.keeping.last,
            rewriter: keeper.rewriter(),
        })
    }

    /// Makes the session's notices match the reports that are in the quarantine now.
    pub(super) fn refresh_warnings(&mut self) {
        let mut unshown = Quarantine::beside(&self.config.journals_dir).warnings();
        let mut stale = Vec::new();
        for (id, notice) in &self.authority.node().state().meta().notices {
            if unshown.contains(&notice.text) {
                unshown.retain(|text| *text != notice.text);
            } else if notice.owner == SERVER && Quarantine::is_warning(&notice.text) {
                stale.push(*id);
            }
        }
        if stale.is_empty() && unshown.is_empty() {
            return;
        }
        for id in stale {
            self.append_meta(MetaOp::NotifyClear(id));
        }
        for text in unshown {
            self.notify(2, text);
        }
        self.settle();
    }

    /// Notes whether what comes of an input may wait to be kept. What a terminal shows may, for
    /// more of the same: to wake the journal for each echo takes longer than the echo does.
    pub(super) fn note_input(&mut self, input: &SessionInput) {
        let is_typing = |message: &ClientMessage| {
            matches!(
                message,
                ClientMessage::TermInput { .. } | ClientMessage::Ack(_)
            )
        };
        match input {
            SessionInput::Task(TaskReport::Terminal {
                event: TerminalEvent::Frame(_),
                ..
            }) => {
                let at = self.now().after(FRAME_WAIT_MS);
                self.keeping.frames_at.get_or_insert(at);
            }
            SessionInput::Messages { messages, .. } if messages.iter().all(is_typing) => {}
            SessionInput::Kept { .. } => {
                self.keeping.keeper.iter().for_each(Keeper::verify);
                self.keeping.hasten();
            }
            _ => self.keeping.hasten(),
        }
    }

    /// Hands over what is to be kept, if some of it does not wait.
    pub(super) fn keep_due(&mut self) {
        if std::mem::take(&mut self.keeping.is_due) {
            self.keep();
        }
    }

    /// Hands over all that is to be kept.
    pub(super) fn keep(&mut self) {
        self.keeping.frames_at = None;
        let items = self.authority.take_items();
        let Some(upto) = items.last().map(|(place, _)| *place) else {
            return;
        };
        if let Some(keeper) = &self.keeping.keeper {
            self.keeping.timing.timed.get_or_insert_with(|| Timed {
                upto,
                since_us: self.config.clock.now_us(),
                is_written: false,
            });
            let state = self.authority.node().state();
            let is_wasteful = self.keeping.usage.record(&items, state);
            keeper.put(items);
            if is_wasteful {
                keeper.compact();
            }
            self.keeping.last = upto;
            self.keeping.is_lingering = true;
        }
    }

    /// The journal has come further, or failed.
    pub(super) fn kept(&mut self, progress: &Progress) {
        let marks = progress.marks;
        self.authority.note_journal_progress(marks, &mut self.out);
        self.terminals.note_written(marks.written);
        self.keeping.timing.note(marks, self.config.clock.now_us());
        if progress.is_long {
            self.begin_file();
        }
        if self.keeping.phase != Phase::Begun && marks.synced >= self.keeping.first {
            self.keeping.phase = Phase::Begun;
            for input in std::mem::take(&mut self.keeping.early) {
                // Connections end no session.
                let _ = self.take(input).is_none();
                self.carry_out();
            }
            self.tell_incomplete();
        }
        match &progress.error {
            Some(error) => self.journal_failed(error),
            None if self.keeping.is_told => {
                self.keeping.is_told = false;
                self.keeping.retry_at = None;
                let (session, words) = (&self.config.label, "edits are journaled again");
                tracing::info!(session, "{words}");
                self.notify(1, words.into());
            }
            None => {}
        }
    }

    /// Goes on in another file of the journal.
    fn begin_file(&mut self) {
        // The checkpoint has what was not handed over yet.
        self.keep();
        let checkpoint = self.authority.checkpoint();
        if let Some(keeper) = &self.keeping.keeper {
            keeper.checkpoint(checkpoint);
        }
    }

    fn journal_failed(&mut self, error: &str) {
        self.keeping.retry_at = Some(self.now().after(RETRY_MS));
        let words =
            format!("{error}; edits are not journaled until this is fixed; apexd is retrying");
        if !std::mem::replace(&mut self.keeping.is_told, true) {
            let session = &self.config.label;
            tracing::error!(session, "{words}");
            self.notify(3, words.clone());
        }
        if self.keeping.phase == Phase::Begun {
            return;
        }
        // Who joined a new session already comes back when it can be kept.
        self.keeping.phase = Phase::Waiting;
        for input in std::mem::take(&mut self.keeping.early) {
            if let SessionInput::Connect { connection, peer } = input {
                self.connect(connection, peer);
            }
        }
        for peer in std::mem::take(&mut self.peers).into_values() {
            let error = ErrorMessage::new(ErrorCode::Retry, words.clone());
            peer.asker.close(error);
        }
    }

    /// Tries a journal again that failed.
    pub(super) fn retry_journal(&mut self, now: Millis) {
        if self.keeping.retry_at.is_some_and(|at| at <= now) {
            self.keeping.retry_at = None;
            self.begin_file();
        }
    }
}
