//! Terminals: programs on ptys of their own, and what their screens show.
//!
//! 1. What a program prints is taken as it comes, whoever looks: it waits for no screen. Of the
//!    screen one frame is told at a time, and the next one is the newest then; a flood of output
//!    costs frames, not lines.
//! 2. What is typed is written at once where the program has room, else it waits in order, up to a
//!    limit that is told.
//! 3. A terminal ends with its program. Closing it spares detached jobs, but stopping its session
//!    terminates everything in it.
//! 4. A holder process keeps the pty open, so that the next daemon can adopt the terminal.

mod activity;
mod command_lines;
mod error;
mod holder;
mod holders;
mod jobs;
mod keys;
mod ledger;
mod pace;
mod palette;
mod parent;
mod polling;
mod pty;
mod routes;
mod screen;
mod screen_log;
mod spawn;
mod terminfo;
#[cfg(test)]
mod tests;

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;
use std::{io, thread};

use apex_replica::model::meta::Meta;
use apex_replica::model::term::{Frame, Term, is_shell, mode};
use apex_replica::protocol::Run;
use apex_replica::protocol::terminal::Activity;
use rustix::process::Pid;
use tokio::runtime::{Handle, RuntimeFlavor};
use tokio::sync::{mpsc, oneshot};
use tokio::time::{Instant, sleep_until};

use self::activity::{Foreground, Throttle};
use self::command_lines::CommandLines;
pub(crate) use self::command_lines::ShellEvent;
pub use self::error::TerminalError;
pub use self::holder::{HOLDER_NAME, run_holder};
pub(crate) use self::holders::{Held, Holders};
pub(crate) use self::jobs::is_interactive_shell;
pub(crate) use self::jobs::terminate;
use self::keys::KeyKind;
pub use self::keys::Keys;
use self::pace::{FLOOD_INTERVAL, FRAME_INTERVAL, Pace};
pub(crate) use self::palette::Palette;
pub(crate) use self::parent::LOST_STATUS;
use self::parent::Parent;
use self::polling::Polling;
use self::pty::{Program, Read};
pub(crate) use self::routes::{Route, Routes};
// Public only for the test that compares the emulator's cells with what the UI paints.
pub use self::screen::Screen;
use self::screen_log::ScreenLog;
use self::spawn::Handles;
pub(crate) use self::spawn::Launch;
use crate::mailbox::Mailbox;

/// How long lines may wait that scrolled off while the program prints on and on, in milliseconds.
const SCROLLED_MS: u64 = 2_000;
/// How long a program pauses that does not print on and on, in milliseconds.
const PAUSE_MS: u64 = 2;
/// Bytes that are read before anything else is looked at.
const READ_LEN_MAX: usize = 64 << 10;
/// Least bytes that come for one frame of a program that prints on and on.
const FLOOD_LEN_MIN: usize = 16 << 10;
/// Most bytes that are read of a program that has ended: what it left running may print for ever.
const LAST_LEN_MAX: usize = 1 << 20;

/// What a terminal's task is told.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Control {
    /// It has so many columns and rows.
    Resize((u16, u16)),
    /// What has the keyboard there is to end.
    Kill,
}

/// What a terminal's task tells.
#[derive(Debug)]
pub enum TerminalEvent {
    /// Its screen, and what scrolled off since the last one.
    Frame(Box<Frame>),
    /// Its program wants this on the user's clipboard.
    Copied(String),
    /// Its program has ended, with its exit code or 128 plus the signal.
    Exited(i32),
}

/// A way to tell: what happened, and a permit that is used when the next may come.
pub type Report = Box<dyn Fn(TerminalEvent, oneshot::Sender<()>) -> Telling + Send + Sync>;
type Telling = std::pin::Pin<Box<dyn Future<Output = bool> + Send>>;

/// The state that a session shares with all its terminals.
#[derive(Clone, Debug, Default)]
pub(crate) struct Shared {
    pub(crate) palette: Palette,
    /// Whether a terminal leaves its program to the next daemon when its controls are dropped.
    pub(crate) is_handing_over: Arc<AtomicBool>,
    /// Whether the session is stopping. Otherwise dropped controls mean that a window was closed.
    pub(crate) is_stopping: Arc<AtomicBool>,
    /// Whether UIs may show keys before their echo, and so must learn at once that it is off.
    is_predicted: Arc<AtomicBool>,
}

impl Shared {
    /// Follows the session's settings.
    pub(crate) fn update(&self, meta: &Meta) {
        self.palette.update(meta);
        let prediction = meta.settings.get("terminal.predict");
        let is_predicted = prediction.is_some_and(|value| value != "off");
        self.is_predicted.store(is_predicted, Ordering::Relaxed);
    }
}

/// A program that was started in a terminal.
#[derive(Debug)]
pub struct Terminal {
    program: Program,
    screen: Screen,
    log: ScreenLog,
    parent: Parent,
    command: String,
    shared: Shared,
    /// Receives the events that are not journaled.
    observer: Option<Mailbox<Activity>>,
    foreground: Foreground,
    /// None unless a session follows the shell's commands.
    commands: Option<CommandLines>,
    notifications: Throttle,
    polling: Polling,
    /// The foreground group at the last inspection, if no command can start or end unnoticed for as
    /// long as it stays there and only text is typed.
    steady_group: Option<Pid>,
    /// The foreground group at the last inspection.
    inspected_group: Option<Pid>,
    /// Whether there is something that was not told.
    is_changed: bool,
    /// Where the program is.
    directory: Option<String>,
    /// Whether there was more to read at the last look.
    is_flooding: bool,
    /// The mode bits that come from the system instead of the emulator.
    system_modes: u64,
    /// Whether the output since the last frame was more than the echo of keys.
    has_printed: bool,
    /// Bytes that came without a pause.
    burst_len: usize,
    /// When something was read last.
    read_at: Instant,
    pace: Pace,
    /// When the last frame was told that had what scrolled off.
    scrolled_at: Instant,
}

/// Starts a program in a terminal of a size; a shell when the command is empty. At most
/// `line_count` lines that scrolled off are kept for a frame.
///
/// # Errors
/// Its directory is missing, or the system refuses.
pub fn start(
    run: &Run,
    environment: &[(&str, &std::ffi::OsStr)],
    (size, line_count): ((u16, u16), usize),
) -> Result<Terminal, TerminalError> {
    let added = environment
        .iter()
        .map(|(name, value)| (name.into(), value.into()));
    let variables = std::env::vars_os().chain(added).collect();
    let launch = Launch::new(run, variables, size.0, size.1)?;
    let shown = Term::new(launch.columns, launch.rows, launch.name.clone());
    let shown = shown.map_err(|error| TerminalError::Start(error.to_string()))?;
    let terminal = Terminal::spawn(&launch, &shown, line_count)?;
    terminal.keys().put(run.input.as_bytes())?;
    Ok(terminal)
}

/// Returns whether this task may keep its thread for a while: others go on beside it.
fn has_threads() -> bool {
    Handle::current().runtime_flavor() == RuntimeFlavor::MultiThread
}

/// A frame that the session may not have taken yet.
struct Permit {
    told: oneshot::Receiver<()>,
    /// Whether the program is to be inspected as soon as it has.
    needs_inspection: bool,
}

/// What woke a terminal's task.
enum Wake {
    Control(Option<Control>),
    Permitted,
    Readable,
    Written,
    Due,
    Exited(i32),
    EchoPoll,
}

impl Terminal {
    /// Starts a program as a child of the daemon, which it does not outlive.
    pub(crate) fn spawn(
        launch: &Launch,
        shown: &Term,
        line_count: usize,
    ) -> Result<Self, TerminalError> {
        let spawned = launch
            .spawn()
            .map_err(|error| TerminalError::Start(error.to_string()));
        let (handles, process) = spawned?;
        Self::new(handles, Parent::Daemon(process), shown, line_count)
            .map_err(TerminalError::System)
    }

    /// Attaches to a holder's program. `shown` is the terminal as the session has it.
    pub(crate) fn adopt(held: Held, shown: &Term, line_count: usize) -> io::Result<Self> {
        Self::new(held.handles, Parent::Holder(held.link), shown, line_count)
    }

    fn new(handles: Handles, parent: Parent, shown: &Term, line_count: usize) -> io::Result<Self> {
        let (log, saved) = ScreenLog::open(handles.screen)?;
        let size = (
            shown.columns,
            u16::try_from(shown.rows.len()).unwrap_or(u16::MAX),
        );
        let screen = match &saved {
            Some(saved) => Screen::restore(saved, shown, line_count),
            None => Screen::following(shown, size, line_count),
        };
        let program = Program::new(handles.pid, handles.master, handles.input)?;
        program.resize(
            saved
                .as_ref()
                .map_or(size, |saved| (saved.columns, saved.rows)),
        );
        let now = Instant::now();
        let long_ago = now.checked_sub(Duration::from_secs(1)).unwrap_or(now);
        let mut terminal = Self {
            program,
            screen,
            log,
            parent,
            command: shown.command.clone(),
            shared: Shared::default(),
            observer: None,
            foreground: Foreground::new(shown.modes),
            commands: None,
            notifications: Throttle::default(),
            polling: Polling::new(now),
            steady_group: None,
            inspected_group: None,
            directory: None,
            is_changed: false,
            is_flooding: false,
            system_modes: 0,
            has_printed: false,
            burst_len: 0,
            read_at: long_ago,
            pace: Pace::new(long_ago),
            scrolled_at: long_ago,
        };
        if saved.is_none() {
            terminal.checkpoint();
        }
        Ok(terminal)
    }

    pub(crate) fn share(&mut self, shared: &Shared, observer: Mailbox<Activity>) {
        self.observer = Some(observer);
        self.screen.palette = shared.palette.clone();
        self.shared = shared.clone();
    }

    /// Reports where the commands start and end. The terminal is in `directory`.
    pub(crate) fn follow_commands(
        &mut self,
        observer: Mailbox<ShellEvent>,
        directory: String,
        is_adopted: bool,
    ) {
        let has_job = is_adopted && self.program.foreground_job().is_some();
        let commands = CommandLines::new(observer, directory, &self.command, has_job);
        self.commands = Some(commands);
    }

    /// Returns the frame that brings the session up to date with an adopted terminal.
    pub(crate) fn first_frame(&mut self) -> Box<Frame> {
        self.inspect();
        let frame = self.draw();
        // Otherwise the log is kept, in case this daemon is killed before it journals the frame.
        if self.screen.is_renumbered() || self.log.needs_checkpoint(false) {
            self.checkpoint();
        }
        frame
    }

    fn checkpoint(&mut self) {
        self.is_changed |= self.screen.flush_update();
        if let Err(error) = self.log.save(&self.screen.checkpoint()) {
            tracing::warn!("cannot save a terminal's screen for the next daemon: {error}");
        }
    }

    /// Terminates the program, or reports its latest output and leaves it to the next daemon.
    async fn stop(mut self, report: &Report) {
        if !self.shared.is_stopping.load(Ordering::SeqCst) {
            let foreground = self.program.foreground_job();
            return self.parent.hang_up(self.program.pid, foreground).await;
        }
        let is_held = matches!(self.parent, Parent::Holder(_));
        if !is_held || !self.shared.is_handing_over.load(Ordering::SeqCst) {
            return self.parent.terminate(self.program.pid).await;
        }
        self.is_flooding = false;
        self.screen.flush_update();
        self.answer();
        report(TerminalEvent::Frame(self.frame()), oneshot::channel().0).await;
    }

    pub(crate) const fn pid(&self) -> Pid {
        self.program.pid
    }

    /// Returns where it is typed.
    #[must_use]
    pub fn keys(&self) -> Arc<Keys> {
        self.program.keys.clone()
    }

    /// Returns the command that it runs, as it is to be shown.
    #[must_use]
    pub fn command(&self) -> &str {
        &self.command
    }

    /// Attends to the program until it has ended, or nobody is told any more.
    pub async fn attend(mut self, mut controls: mpsc::UnboundedReceiver<Control>, report: Report) {
        let mut permit: Option<Permit> = None;
        loop {
            match self.wake(&mut controls, &mut permit).await {
                Wake::Control(Some(Control::Resize(size))) => {
                    self.screen.resize(size);
                    self.checkpoint();
                    self.program.resize(size);
                    self.is_changed = true;
                }
                Wake::Control(Some(Control::Kill)) => self.program.kill_job(),
                Wake::Control(None) => return self.stop(&report).await,
                Wake::Permitted => {
                    if permit.take().is_some_and(|permit| permit.needs_inspection) {
                        self.inspect();
                    }
                }
                Wake::Readable if self.is_flooding && has_threads() => {
                    tokio::task::block_in_place(|| self.read_flood());
                }
                Wake::Readable => self.read(READ_LEN_MAX, false),
                Wake::Written => {
                    self.polling.note_key(KeyKind::Control, Instant::now());
                    if let Some(commands) = &mut self.commands {
                        commands.on_input(&self.program.keys, &self.screen);
                    }
                }
                Wake::EchoPoll => {
                    self.polling.note_poll(Instant::now());
                    self.inspect();
                }
                Wake::Exited(code) => return self.finish(code, permit, &report).await,
                Wake::Due => {
                    self.is_changed = true;
                    self.screen.end_update();
                }
            }
            self.pass_notification();
            if let Some(text) = self.screen.take_copied() {
                // Nothing waits for it, so nothing has to be permitted.
                let (used, _) = oneshot::channel();
                if !report(TerminalEvent::Copied(text), used).await {
                    return self.stop(&report).await;
                }
            }
            if !self.is_changed || permit.is_some() {
                continue;
            }

            // Nobody types so fast that a frame for each echo would cost much.
            let is_echo = self.program.keys.take_typed();
            self.has_printed |= !is_echo;
            if is_echo || Instant::now() >= self.pace.next_frame(self.is_flooding) {
                permit = self.tell_frame(&report, is_echo).await;
                if permit.is_none() {
                    return self.stop(&report).await;
                }
            }
        }
    }

    /// Returns `None` if nobody is told any more.
    async fn tell_frame(&mut self, report: &Report, is_echo: bool) -> Option<Permit> {
        let (used, told) = oneshot::channel();
        if !report(TerminalEvent::Frame(self.frame()), used).await {
            return None;
        }

        if is_echo {
            self.pace.note_echo(Instant::now());
        }
        if is_echo || self.is_flooding {
            // The session tells it before anything else is looked at.
            tokio::task::yield_now().await;
        }

        let has_printed = std::mem::take(&mut self.has_printed);
        Some(Permit {
            told,
            needs_inspection: has_printed && self.may_be_between_commands(),
        })
    }

    async fn wake(
        &mut self,
        controls: &mut mpsc::UnboundedReceiver<Control>,
        permit: &mut Option<Permit>,
    ) -> Wake {
        let is_waiting = self.is_changed && permit.is_none();
        let due = is_waiting.then(|| self.pace.next_frame(self.is_flooding));
        let due = [due, self.screen.update_end()].into_iter().flatten().min();
        // Being woken only to hear that would often wake a second thread as well.
        let needs_permit = self.is_changed
            || permit
                .as_ref()
                .is_some_and(|permit| permit.needs_inspection);
        let permitted = async {
            match permit {
                // A session that drops it has ended; the next report says so.
                Some(permit) => drop((&mut permit.told).await),
                None => std::future::pending().await,
            }
        };
        let poll = self.next_poll();
        tokio::select! {
            biased;
            control = controls.recv() => Wake::Control(control),
            () = permitted, if needs_permit => Wake::Permitted,
            () = sleep_until(due.unwrap_or(self.read_at)), if due.is_some() => Wake::Due,
            code = self.parent.wait(self.program.pid) => Wake::Exited(code),
            () = self.program.keys.flush() => Wake::Written,
            () = self.program.readable() => Wake::Readable,
            () = sleep_until(poll.unwrap_or(self.read_at)), if poll.is_some() => Wake::EchoPoll,
        }
    }

    fn next_poll(&self) -> Option<Instant> {
        let commands = self.commands.as_ref();
        let is_settling =
            self.foreground.is_settling() || commands.is_some_and(CommandLines::is_settling);
        self.polling.next(is_settling)
    }

    /// Tells the schedule of polls about the latest keys, and whether they may have had an effect.
    fn note_keys(&mut self, now: Instant) {
        if let Some(kind) = self.program.keys.take_kind() {
            self.polling.note_key(kind, now);
        }

        let is_steady = !self.shared.is_predicted.load(Ordering::Relaxed)
            && self.steady_group.is_some()
            && self.steady_group == self.program.foreground_group();
        if !is_steady {
            self.polling.note_unsteady();
        }
    }

    /// Reads up to so many bytes, as far as there are some.
    fn read(&mut self, most: usize, is_last: bool) {
        let keys = self.keys();
        let mut len = 0;
        let mut has_newline = false;
        while len < most {
            let Read::Bytes(bytes) = self.program.read(is_last) else {
                break;
            };
            len += bytes.len();
            self.log.record(bytes);
            match &mut self.commands {
                Some(commands) => commands.feed(&keys, &mut self.screen, bytes),
                None => self.screen.feed(bytes),
            }
            has_newline |= bytes.contains(&b'\n');
            self.pace.note_output(Instant::now(), bytes);
            self.is_changed = true;
            if !is_last && self.program.is_short() {
                break;
            }
        }

        self.has_printed |= has_newline;
        let now = Instant::now();
        if len > 0 {
            self.note_keys(now);
            if has_newline {
                self.polling.note_output(now);
            } else {
                self.polling.note_output_in_line(now);
            }
        }

        if now > self.read_at + Duration::from_millis(PAUSE_MS) {
            self.burst_len = 0;
        }
        self.burst_len += len;
        self.is_flooding = self.burst_len >= READ_LEN_MAX;
        self.read_at = now;
        self.answer();
    }

    /// Reads on while the screen takes what was read before: both take about as long. Where the
    /// system has no thread to give, a fork bomb in this very terminal say, they take turns.
    fn read_flood(&mut self) {
        self.log.pause();
        let end = Instant::now() + FLOOD_INTERVAL;
        let (program, screen) = (&mut self.program, &mut self.screen);
        let is_flooding = thread::scope(|scope| {
            let (pieces, read) = std::sync::mpsc::sync_channel::<Vec<u8>>(1);
            let feed = move || read.iter().for_each(|piece| screen.feed(&piece));
            thread::Builder::new().spawn_scoped(scope, feed).ok()?;
            // It takes them until this ends.
            let len = program.read_flood(end, |piece| drop(pieces.send(piece)));
            // Who is read faster than it prints still prints on and on.
            Some(len >= FLOOD_LEN_MIN)
        });
        let Some(is_flooding) = is_flooding else {
            return self.read(READ_LEN_MAX, false);
        };
        self.is_flooding = is_flooding;
        self.burst_len = 0;
        self.is_changed = true;
        self.read_at = Instant::now();
        self.note_keys(self.read_at);
        self.polling.note_output(self.read_at);
        self.answer();
    }

    /// Reports the latest notification once it is due.
    fn pass_notification(&mut self) {
        let admit = || {
            let now = Instant::now();
            // It may have come with an echo, and polling must continue until it is due.
            self.polling.note_output(now);
            self.notifications.admit(now)
        };
        if let Some(text) = self.screen.take_notification(admit) {
            self.announce(Activity::Notification(text));
        }
    }

    /// Tells the observer, and has the next frame carry the new count of alerts.
    fn announce(&mut self, activity: Activity) {
        self.is_changed = true;
        if let Some(observer) = &self.observer {
            observer.post(activity);
        }
    }

    /// Writes what the program asked the terminal.
    fn answer(&mut self) {
        let replies = self.screen.take_replies();
        if !replies.is_empty() {
            // A program that reads none of its own answers does without them.
            drop(self.program.keys.accept(None, &replies));
        }
    }

    /// Returns whether the latest output may be the sign of a command's start or end. Otherwise a
    /// program is only printing, and the next poll is soon enough.
    fn may_be_between_commands(&self) -> bool {
        self.polling.is_fast() || self.program.foreground_group() != self.inspected_group
    }

    fn set_system_mode(&mut self, bit: u64, is_set: bool) {
        if (self.system_modes & bit != 0) != is_set {
            self.system_modes ^= bit;
            self.is_changed = true;
        }
    }

    /// Reads the program's state for the next frame. This is too slow for a frame to wait for.
    fn inspect(&mut self) {
        // This comes first, so that a change during the inspection counts as one after it.
        let group = self.program.foreground_group();
        self.inspected_group = group;
        self.set_system_mode(mode::HIDDEN_INPUT, self.program.is_input_hidden());
        self.set_system_mode(mode::JOBS, self.program.has_jobs());
        let foreground = self.program.foreground_name();
        if let Some(commands) = &mut self.commands {
            commands.inspect(&self.program, &self.screen, foreground.as_deref());
        }
        self.note_steadiness(group, foreground.as_deref());
        if self.foreground.observe(foreground, Instant::now()) {
            self.announce(Activity::Running(self.foreground.name()));
        }
        if self.foreground.has_job() && !self.shared.is_predicted.load(Ordering::Relaxed) {
            self.polling.note_job();
        }
        let directory = self.screen.directory();
        let directory = directory.or_else(|| self.program.directory());
        if directory != self.directory {
            self.directory = directory;
            self.is_changed = true;
        }
    }

    /// A command starts at a prompt with Enter, and a job's end changes the foreground group. But a
    /// command that runs in a shell's own group, such as `read -n 1`, can end at any key.
    fn note_steadiness(&mut self, group: Option<Pid>, job_name: Option<&str>) {
        let commands = self.commands.as_ref();
        let is_at_prompt = commands.is_some_and(CommandLines::is_at_prompt);
        let is_in_job = job_name.is_some_and(|name| !is_shell(name));
        let steady_group = if is_at_prompt || is_in_job {
            group
        } else {
            None
        };

        if steady_group != self.steady_group {
            self.steady_group = steady_group;
            self.polling.note_unsteady();
        }
    }

    /// Returns the next frame, and keeps the screen log consistent with it.
    fn frame(&mut self) -> Box<Frame> {
        let frame = self.draw();
        let is_renumbered = frame.recalled > 0 || frame.scrolled.len() >= self.screen.line_count;
        let is_due = self.log.needs_checkpoint(self.is_flooding);
        if is_renumbered || (is_due && self.screen.update_end().is_none()) {
            self.checkpoint();
        }
        frame
    }

    fn draw(&mut self) -> Box<Frame> {
        let now = Instant::now();
        self.is_flooding &= now < self.read_at + FRAME_INTERVAL;
        let is_late = now >= self.scrolled_at + Duration::from_millis(SCROLLED_MS);
        let has_scrolled = !self.is_flooding || is_late;
        let mut frame = self.screen.frame(has_scrolled);
        frame.cwd.clone_from(&self.directory);
        self.set_system_mode(mode::HIDDEN_INPUT, self.program.is_input_hidden());
        frame.modes |= self.system_modes | self.foreground.modes();
        self.pace.note_frame(now, !frame.scrolled.is_empty());
        if has_scrolled {
            self.scrolled_at = now;
        }
        self.is_changed = !has_scrolled;
        Box::new(frame)
    }

    /// Tells what the program printed last, and then its end.
    async fn finish(mut self, code: i32, permit: Option<Permit>, report: &Report) {
        self.read(LAST_LEN_MAX, true);
        // The end of the command is reported first, so that the exit can wait for its row.
        self.commands = None;
        self.notifications = Throttle::default();
        self.pass_notification();
        self.is_flooding = false;
        self.screen.flush_update();
        if let Some(permit) = permit {
            drop(permit.told.await);
        }
        for event in [
            TerminalEvent::Frame(self.frame()),
            TerminalEvent::Exited(code),
        ] {
            let (used, told) = oneshot::channel();
            if !report(event, used).await {
                return;
            }
            if told.await.is_err() {
                return;
            }
        }
        // The session has journaled the exit status, so the holder is no longer needed.
        if let Parent::Holder(link) = self.parent {
            link.close().await;
        }
    }
}
