//! The terminal front end. It turns the terminal's bytes and signals into the model's events, and
//! frames into escape sequences.

mod busy;
pub mod convert;
pub mod decode;
pub(crate) mod terminal;

use std::cell::RefCell;
use std::os::fd::BorrowedFd;
use std::pin::Pin;
use std::rc::Rc;
use std::time::Duration;
use std::{env, io};

use apex_ui_model::progress::Progress;
use apex_ui_model::shutdown::Sequel;
use apex_ui_model::theme::{Depth, Surroundings, Theme, rgb};
use apex_ui_model::{Effect, Event, TERMINAL_COPY_LEN_MAX};
use rustix::event::{PollFd, PollFlags, Timespec, poll};
use rustix::io::Errno;
use rustix::stdio::stdin;
use rustix::termios::{SpecialCodeIndex, Termios, tcgetattr, tcgetsid};
use tokio::io::Interest;
use tokio::io::unix::AsyncFd;
use tokio::signal::unix::{Signal, SignalKind, signal};
use tokio::time::{Instant, sleep_until};

use self::busy::{Busy, Reaction};
use self::convert::Converter;
use self::decode::Decoder;
use self::terminal::Terminal;
use crate::client::{Driver, Frontend, Start, themes};

/// How long the rest of an escape sequence may take.
const ESCAPE_MS: u64 = 25;
/// How long a key's frame gets to reach the terminal before the daemon is told.
const PAUSE_NS: i64 = 1_000_000;
/// The most bytes that are read from the terminal at once.
const READ_LEN: usize = 16 << 10;

/// Why the UI failed.
#[derive(Debug)]
pub enum UiError {
    /// Standard input or output is not a terminal.
    NotATerminal,
    /// The terminal cannot be used.
    Terminal(io::Error),
    /// The session is gone, or the daemon lacks some of the user's work. Holds the message.
    Lost(String),
}

impl std::fmt::Display for UiError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::NotATerminal => f.write_str(
                "the UI needs a terminal; in scripts, use `apex open`, `apex cat` or `apex ls`",
            ),
            Self::Terminal(error) => write!(f, "terminal error: {error}"),
            Self::Lost(words) => f.write_str(words),
        }
    }
}

impl std::error::Error for UiError {}

impl From<io::Error> for UiError {
    fn from(error: io::Error) -> Self {
        Self::Terminal(error)
    }
}

/// The final message, and what follows.
type Outcome = Result<(String, Option<Sequel>), UiError>;

/// The user's terminal, which shows one session after another. Dropping it restores the terminal.
///
/// It stays raw in between. Otherwise the system would take keys such as Ctrl-Q and Ctrl-C.
pub struct Screen(Box<Tui>);

impl std::fmt::Debug for Screen {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Screen")
    }
}

impl Screen {
    /// Takes the terminal. `modes` are those of the user, if an earlier process has left it raw.
    ///
    /// # Errors
    /// The terminal cannot be used.
    pub fn enter(modes: Option<Termios>) -> Result<Self, UiError> {
        Ok(Self(Box::new(Tui::enter(modes)?)))
    }

    /// Shows a session until the user leaves it.
    ///
    /// Without `dyn`, the event loop would be compiled in the caller's crate, which is less
    /// optimized.
    pub fn show(&mut self, start: Start) -> Pin<Box<dyn Future<Output = Outcome> + '_>> {
        Box::pin(show(&mut self.0, start))
    }

    /// Gives the terminal up, but leaves it raw for the next process. Returns the user's modes.
    #[must_use]
    pub fn leave_raw(self) -> Option<Termios> {
        self.0.terminal.leave_raw()
    }
}

async fn show(tui: &mut Tui, start: Start) -> Outcome {
    tui.begin_session()?;
    let mut driver = Driver::new(start, Terminal::size()?);
    driver.handle(surroundings(tui.background.as_deref()));
    let busy = tui.busy.clone();
    driver.report_to(Progress::new(move |work, stage| {
        let reaction = busy.borrow_mut().report(work, stage, read_waiting);
        if let Reaction::Show(text) = &reaction {
            // The event loop reports a terminal that has failed.
            drop(Terminal::cover_last_row(text));
        }
        reaction == Reaction::Cancel
    }));
    let ending = Box::pin(driver.run(tui)).await;
    match (ending.message, tui.error.take()) {
        (Ok(message), _) => Ok((message, ending.sequel)),
        (Err(message), Some(error)) if message == error.to_string() => Err(error),
        (Err(message), _) => Err(UiError::Lost(message)),
    }
}

struct Tui {
    terminal: Terminal,
    /// `None` once the terminal has closed.
    input: Option<AsyncFd<BorrowedFd<'static>>>,
    resized: Signal,
    suspended: Signal,
    /// Whether the user has asked to suspend the job.
    must_suspend: bool,
    ended: [Signal; 3],
    /// While this is caught, a file that outgrows the user's limit is an error instead of the end.
    _file_too_large: Signal,
    bytes: Box<[u8]>,
    busy: Rc<RefCell<Busy>>,
    decoder: Decoder,
    converter: Converter,
    /// The terminal's answer to the query for its background colour.
    background: Option<String>,
    read_at: Instant,
    /// Whether keys were read since the screen last changed.
    awaits_frame: bool,
    /// Whether the last frame answered a key, and is on its way to the terminal.
    is_answering: bool,
    error: Option<UiError>,
}

impl Tui {
    fn enter(modes: Option<Termios>) -> io::Result<Self> {
        if let Some(device) = apex_sys::terminal::replacement(stdin()) {
            rustix::stdio::dup2_stdin(device)?;
        }
        let mut terminal = Terminal::enter(depth(), modes)?;
        // Until the theme is known, the terminal's own background avoids a flash.
        terminal.set_theme(Theme::Terminal);
        terminal.ask_background()?;
        #[expect(
            deprecated,
            reason = "standard input stays open; what replaces it is unsafe"
        )]
        let input = AsyncFd::with_interest(stdin(), Interest::READABLE)?;
        let file_too_large = SignalKind::from_raw(rustix::process::Signal::XFSZ.as_raw());
        Ok(Self {
            terminal,
            input: Some(input),
            resized: signal(SignalKind::window_change())?,
            suspended: signal(SignalKind::from_raw(rustix::process::Signal::TSTP.as_raw()))?,
            ended: [
                signal(SignalKind::terminate())?,
                signal(SignalKind::hangup())?,
                signal(SignalKind::interrupt())?,
            ],
            _file_too_large: signal(file_too_large)?,
            bytes: vec![0; READ_LEN].into(),
            decoder: Decoder::default().marking_control_characters(may_backspace_be_ctrl_h()),
            busy: Rc::default(),
            converter: Converter::default(),
            background: None,
            read_at: Instant::now(),
            awaits_frame: false,
            must_suspend: false,
            is_answering: false,
            error: None,
        })
    }

    /// Undoes what the last session has asked for. Its frame stays until the next one's first.
    fn begin_session(&mut self) -> io::Result<()> {
        // Keys can arrive before the session says which keymap it has.
        self.decoder = std::mem::take(&mut self.decoder).expecting_escapes(true);
        self.terminal.forget();
        self.terminal.set_title(None)?;
        Terminal::track_motion(false)
    }

    async fn wait(&mut self) -> io::Result<Vec<Event>> {
        if std::mem::take(&mut self.must_suspend) {
            return self.suspend_job();
        }
        let typed = std::mem::take(&mut self.busy.borrow_mut().typed);
        if !typed.is_empty() {
            return Ok(self.decode(&typed));
        }
        loop {
            let Some(input) = &self.input else {
                return std::future::pending().await;
            };
            let [terminated, hung_up, interrupted] = &mut self.ended;
            let escape_at = self.read_at + Duration::from_millis(ESCAPE_MS);
            tokio::select! {
                biased;
                _ = terminated.recv() => break,
                _ = hung_up.recv() => break,
                _ = interrupted.recv() => break,
                ready = input.readable() => {
                    // Everything available is read at once, and later bytes make it ready again.
                    ready?.clear_ready();
                    if wait_for_input(0)? {
                        return self.read();
                    }
                }
                _ = self.resized.recv() => {
                    self.terminal.forget();
                    return Ok(vec![Event::Resize(Terminal::size()?)]);
                }
                _ = self.suspended.recv() => {
                    self.terminal.suspend(false)?;
                    return Ok(vec![Event::Resize(Terminal::size()?)]);
                }
                () = sleep_until(escape_at), if self.decoder.is_waiting() => {
                    // Handling the first bytes may have taken longer than the rest took to arrive.
                    if wait_for_input(0)? {
                        return self.read();
                    }
                    let mut decoded = Vec::new();
                    self.decoder.flush(&mut decoded);
                    self.read_at = Instant::now();
                    return Ok(self.convert(decoded).collect());
                }
            }
        }
        Ok(vec![Event::Quit])
    }

    fn suspend_job(&mut self) -> io::Result<Vec<Event>> {
        let session = tcgetsid(stdin());
        if session == Ok(rustix::process::getpgrp()) {
            let message = "cannot suspend: there is no shell to return to; Term opens one";
            return Ok(vec![Event::Failed(message.into())]);
        }
        self.terminal.suspend(session.is_ok())?;
        Ok(vec![Event::Resize(Terminal::size()?)])
    }

    fn read(&mut self) -> io::Result<Vec<Event>> {
        let len = match rustix::io::read(stdin(), &mut *self.bytes) {
            // The terminal is gone, but the session is not.
            Ok(0) | Err(Errno::IO) => {
                self.input = None;
                return Ok(vec![Event::Quit]);
            }
            Ok(len) => len,
            Err(Errno::INTR | Errno::AGAIN) => return Ok(Vec::new()),
            Err(error) => return Err(error.into()),
        };
        let bytes = std::mem::take(&mut self.bytes);
        let events = self.decode(&bytes[..len]);
        self.bytes = bytes;
        Ok(events)
    }

    fn decode(&mut self, bytes: &[u8]) -> Vec<Event> {
        (self.read_at, self.awaits_frame) = (Instant::now(), true);
        let (mut decoded, mut events) = (Vec::new(), Vec::new());
        self.decoder.push(bytes, &mut decoded);
        if let Some(report) = self.decoder.take_background() {
            self.terminal.set_background(rgb::from_report(&report));
            events.push(surroundings(Some(&report)));
            self.background = Some(report);
        }
        events.extend(self.decoder.take_clipboard().map(Event::Clipboard));
        events.extend(self.convert(decoded));
        events
    }

    fn convert(&mut self, decoded: Vec<crossterm::event::Event>) -> impl Iterator<Item = Event> {
        let decoded = decoded.into_iter();
        decoded.filter_map(|event| self.converter.event(event))
    }

    fn write(&mut self, effect: Effect) -> io::Result<Option<Event>> {
        match effect {
            Effect::Paint(grid, scheme) => {
                if let Some(scheme) = scheme {
                    self.terminal.set_scheme(&scheme);
                }
                if self.busy.borrow_mut().finish() {
                    self.terminal.forget();
                }
                self.is_answering =
                    self.terminal.show(grid)? && std::mem::take(&mut self.awaits_frame);
            }
            // A kernel thread carries the frame to the terminal, often on this processor. It would
            // wait until this process sleeps, and the daemon, woken by a message, would run before
            // it. That costs several times as much as the key itself. A yield is not enough, since
            // the scheduler may return the processor at once.
            Effect::Pause if self.is_answering => drop(wait_for_input(PAUSE_NS)?),
            Effect::Redraw => self.terminal.forget(),
            Effect::Suspend => self.must_suspend = true,
            Effect::Ring => Terminal::ring()?,
            Effect::Title(title) => self.terminal.set_title(title)?,
            Effect::TrackMotion(is_wanted) => Terminal::track_motion(is_wanted)?,
            Effect::ExpectEscapes(is_expected) => {
                self.decoder = std::mem::take(&mut self.decoder).expecting_escapes(is_expected);
            }
            Effect::Copy(text) if text.len() > TERMINAL_COPY_LEN_MAX => {
                let message = "copied within apex only: over 100 kB needs wl-copy, xclip or xsel";
                return Ok(Some(Event::Failed(message.into())));
            }
            Effect::Copy(text) => self.terminal.copy(&text)?,
            Effect::AskClipboard {
                may_ask_terminal: true,
            } => self.terminal.ask_clipboard()?,
            _ => {}
        }
        Ok(None)
    }

    /// Keeps the first error, and returns one that names the terminal.
    fn fail(&mut self, error: io::Error) -> io::Error {
        io::Error::other(self.error.get_or_insert(error.into()).to_string())
    }
}

impl Frontend for Tui {
    async fn events(&mut self) -> io::Result<Vec<Event>> {
        self.wait().await.map_err(|error| self.fail(error))
    }

    fn has_input(&self) -> bool {
        self.input.is_some() && wait_for_input(0).unwrap_or(true)
    }

    fn present(&mut self, effect: Effect) -> io::Result<Option<Event>> {
        self.write(effect).map_err(|error| self.fail(error))
    }
}

fn depth() -> Depth {
    let [no_color, colorterm, term] =
        ["NO_COLOR", "COLORTERM", "TERM"].map(|name| env::var(name).ok());
    Depth::of(no_color.as_deref(), colorterm.as_deref(), term.as_deref())
}

/// `report` is the terminal's answer to the query for its background, if it has answered.
fn surroundings(report: Option<&str>) -> Event {
    let background = report
        .and_then(rgb::from_report)
        .or_else(|| rgb::from_variable(&env::var("COLORFGBG").ok()?))
        .unwrap_or_default();
    Event::Surroundings(Surroundings::new(depth(), background, themes::FILES))
}

/// Appends the input that has arrived, and gives an escape sequence time to be complete.
fn read_waiting(typed: &mut Vec<u8>) {
    let (mut bytes, mut wait_ns) = ([0; 1024], 0);
    while typed.len() < READ_LEN
        && wait_for_input(wait_ns).is_ok_and(|may_have_some| may_have_some)
        && let Ok(len @ 1..) = rustix::io::read(stdin(), &mut bytes)
    {
        typed.extend_from_slice(&bytes[..len]);
        wait_ns = i64::from(typed.ends_with(b"\x1b")) * ESCAPE_MS.cast_signed() * 1_000_000;
    }
}

/// Waits for input for less than a second. Returns whether there may be some.
fn wait_for_input(nanoseconds: i64) -> io::Result<bool> {
    let mut fds = [PollFd::from_borrowed_fd(stdin(), PollFlags::IN)];
    let time = Timespec {
        tv_sec: 0,
        tv_nsec: nanoseconds,
    };
    match poll(&mut fds, Some(&time)) {
        Ok(count) => Ok(count > 0),
        Err(Errno::INTR) => Ok(true),
        Err(error) => Err(error.into()),
    }
}

/// Returns whether the Backspace key may send the byte 8. tmux always sends the erase character for
/// it. There, that byte can be Ctrl-Shift-H, which must not delete.
fn may_backspace_be_ctrl_h() -> bool {
    let term = env::var("TERM").unwrap_or_default();
    let is_tmux =
        term.starts_with("tmux") || term.starts_with("screen") && env::var_os("TMUX").is_some();
    !is_tmux
        || tcgetattr(stdin()).is_ok_and(|modes| modes.special_codes[SpecialCodeIndex::VERASE] == 8)
}
