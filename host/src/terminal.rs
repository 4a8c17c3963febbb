//! Terminals: programs on ptys of their own, and what their screens show.
//!
//! 1. What a program prints is taken as it comes, whoever looks: it waits for no screen. Of the
//!    screen one frame is told at a time, and the next one is the newest then; a flood of output
//!    costs frames, not lines.
//! 2. What is typed is written at once where the program has room, else it waits in order, up to a
//!    limit that is told.
//! 3. A terminal ends with its program. What is ended from here is all that runs in it.

mod pty;
mod screen;

use std::sync::Arc;
use std::thread;
use std::time::Duration;

use apex_core::message::Run;
use apex_core::term::{Frame, mode};
use tokio::runtime::{Handle, RuntimeFlavor};
use tokio::signal::unix::{Signal, SignalKind, signal};
use tokio::sync::{mpsc, oneshot};
use tokio::time::{Instant, sleep_until};

pub use self::pty::{Keys, TerminalError};
use self::pty::{Program, Read};
use self::screen::Screen;

/// How long after a frame the next one may come, in milliseconds; a key's echo comes at once.
const FRAME_MS: u64 = 5;
/// The same while the program prints on and on.
const FLOOD_FRAME_MS: u64 = 16;
/// How long lines may wait that scrolled off while the program prints on and on, in milliseconds.
const SCROLLED_MS: u64 = 2_000;
/// How long a program pauses that does not print on and on, in milliseconds.
const PAUSE_MS: u64 = 2;
/// How often the echo mode is read after output. The kernel does not report changes.
const ECHO_POLL: Duration = Duration::from_millis(25);
/// For how long after output. UIs stop predicting after a shorter pause, until the next echo.
const ECHO_POLL_SPAN: Duration = Duration::from_secs(3);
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

/// A program that was started in a terminal.
#[derive(Debug)]
pub struct Terminal {
    program: Program,
    screen: Screen,
    children: Signal,
    /// Whether there is something that was not told.
    is_changed: bool,
    /// Where the program is.
    directory: Option<String>,
    /// Whether there was more to read at the last look.
    is_flooding: bool,
    /// Whether the last frame reported hidden input.
    is_input_hidden: bool,
    /// Bytes that came without a pause.
    burst_len: usize,
    /// When something was read last.
    read_at: Instant,
    /// When the last frame was told, and the last one with what scrolled off.
    told_at: Instant,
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
    let program = Program::start(run, environment, size)?;
    let children = signal(SignalKind::child()).map_err(TerminalError::System)?;
    let long_ago = Instant::now()
        .checked_sub(Duration::from_secs(1))
        .unwrap_or_else(Instant::now);
    Ok(Terminal {
        program,
        screen: Screen::new(size, line_count),
        children,
        directory: None,
        is_changed: false,
        is_flooding: false,
        is_input_hidden: false,
        burst_len: 0,
        read_at: long_ago,
        told_at: long_ago,
        scrolled_at: long_ago,
    })
}

/// Returns whether this task may keep its thread for a while: others go on beside it.
fn has_threads() -> bool {
    Handle::current().runtime_flavor() == RuntimeFlavor::MultiThread
}

/// What woke a terminal's task.
enum Wake {
    Control(Option<Control>),
    Permitted,
    Readable,
    Written,
    Due,
    Children,
    EchoPoll,
}

impl Terminal {
    /// Returns where it is typed.
    #[must_use]
    pub fn keys(&self) -> Arc<Keys> {
        self.program.keys.clone()
    }

    /// Returns the command that it runs, as it is to be shown.
    #[must_use]
    pub fn command(&self) -> &str {
        &self.program.command
    }

    /// Attends to the program until it has ended, or nobody is told any more.
    pub async fn attend(mut self, mut controls: mpsc::UnboundedReceiver<Control>, report: Report) {
        let mut permit: Option<oneshot::Receiver<()>> = None;
        loop {
            match self.wake(&mut controls, &mut permit).await {
                Wake::Control(Some(Control::Resize(size))) => {
                    self.program.resize(size);
                    self.screen.resize(size);
                    self.is_changed = true;
                }
                Wake::Control(Some(Control::Kill)) => self.program.kill_job(),
                Wake::Control(None) => return self.program.end().await,
                Wake::Permitted => {
                    permit = None;
                    self.note_directory();
                }
                Wake::Readable if self.is_flooding && has_threads() => {
                    tokio::task::block_in_place(|| self.read_flood());
                }
                Wake::Readable => self.read(READ_LEN_MAX, false),
                Wake::Written => {}
                Wake::EchoPoll => {
                    self.is_changed |= self.program.is_input_hidden() != self.is_input_hidden;
                }
                Wake::Children => {
                    if let Some(code) = self.program.exit_code() {
                        return self.finish(code, permit, &report).await;
                    }
                    continue;
                }
                Wake::Due => self.screen.end_update(),
            }
            if let Some(text) = self.screen.take_copied() {
                // Nothing waits for it, so nothing has to be permitted.
                let (used, _) = oneshot::channel();
                if !report(TerminalEvent::Copied(text), used).await {
                    return self.program.end().await;
                }
            }
            if self.is_changed && permit.is_none() && self.is_due() {
                let (used, told) = oneshot::channel();
                let frame = self.frame();
                if !report(TerminalEvent::Frame(frame), used).await {
                    return self.program.end().await;
                }
                permit = Some(told);
                // The session tells it before anything else is looked at.
                tokio::task::yield_now().await;
            }
        }
    }

    async fn wake(
        &mut self,
        controls: &mut mpsc::UnboundedReceiver<Control>,
        permit: &mut Option<oneshot::Receiver<()>>,
    ) -> Wake {
        let is_waiting = self.is_changed && permit.is_none();
        let due = is_waiting.then(|| self.next_frame());
        let due = [due, self.screen.update_end()].into_iter().flatten().min();
        let permitted = async {
            match permit {
                // A session that drops it has ended; the next report says so.
                Some(told) => drop(told.await),
                None => std::future::pending().await,
            }
        };
        let is_polling = self.read_at.elapsed() < ECHO_POLL_SPAN;
        tokio::select! {
            biased;
            control = controls.recv() => Wake::Control(control),
            () = permitted => Wake::Permitted,
            () = sleep_until(due.unwrap_or(self.told_at)), if due.is_some() => Wake::Due,
            Some(()) = self.children.recv() => Wake::Children,
            () = self.program.keys.flush() => Wake::Written,
            () = self.program.readable() => Wake::Readable,
            () = tokio::time::sleep(ECHO_POLL), if is_polling => Wake::EchoPoll,
        }
    }

    /// Reads up to so many bytes, as far as there are some.
    fn read(&mut self, most: usize, is_last: bool) {
        let mut len = 0;
        while len < most {
            let Read::Bytes(bytes) = self.program.read(is_last) else {
                break;
            };
            len += bytes.len();
            self.screen.feed(bytes);
            self.is_changed = true;
            if !is_last && self.program.is_short() {
                break;
            }
        }
        let now = Instant::now();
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
        let end = Instant::now() + Duration::from_millis(FLOOD_FRAME_MS);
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
        self.answer();
    }

    /// Writes what the program asked the terminal.
    fn answer(&mut self) {
        let replies = self.screen.take_replies();
        if !replies.is_empty() {
            // A program that reads none of its own answers does without them.
            drop(self.program.keys.answer(&replies));
        }
    }

    fn next_frame(&self) -> Instant {
        let ms = if self.is_flooding {
            FLOOD_FRAME_MS
        } else {
            FRAME_MS
        };
        self.told_at + Duration::from_millis(ms)
    }

    /// Returns whether the next frame may come now. The echo of what was typed never waits: nobody
    /// types so fast that it would cost much.
    fn is_due(&self) -> bool {
        self.program.keys.take_typed() || Instant::now() >= self.next_frame()
    }

    /// Notes where the program is now: the next frame says so. To ask takes the system longer than
    /// all the rest of a frame, so no frame waits for it.
    fn note_directory(&mut self) {
        let directory = self.screen.directory();
        let directory = directory.or_else(|| self.program.directory());
        if directory != self.directory {
            self.directory = directory;
            self.is_changed = true;
        }
    }

    fn frame(&mut self) -> Box<Frame> {
        let now = Instant::now();
        self.is_flooding &= now < self.read_at + Duration::from_millis(FRAME_MS);
        let is_late = now >= self.scrolled_at + Duration::from_millis(SCROLLED_MS);
        let has_scrolled = !self.is_flooding || is_late;
        let mut frame = self.screen.frame(has_scrolled);
        frame.cwd.clone_from(&self.directory);
        self.is_input_hidden = self.program.is_input_hidden();
        if self.is_input_hidden {
            frame.modes |= mode::HIDDEN_INPUT;
        }
        self.told_at = now;
        if has_scrolled {
            self.scrolled_at = now;
        }
        self.is_changed = !has_scrolled;
        Box::new(frame)
    }

    /// Tells what the program printed last, and then its end.
    async fn finish(mut self, code: i32, permit: Option<oneshot::Receiver<()>>, report: &Report) {
        self.read(LAST_LEN_MAX, true);
        self.is_flooding = false;
        if let Some(told) = permit {
            drop(told.await);
        }
        for event in [
            TerminalEvent::Frame(self.frame()),
            TerminalEvent::Exited(code),
        ] {
            let (used, told) = oneshot::channel();
            if !report(event, used).await {
                return;
            }
            drop(told.await);
        }
    }
}
