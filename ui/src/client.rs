//! The screen, running: a loop over the terminal, the daemon and signals.
//!
//! A key is decoded, applied, shown and only then told to the daemon. Nothing runs while nothing
//! happens.

mod browser;
mod jobs;
pub(crate) mod theme;

use std::fmt;
use std::io;
use std::os::fd::BorrowedFd;
use std::time::Duration;

use apex_core::exec::JobResult;
use apex_core::ids::Millis;
use apex_core::protocol::v2::{Answer, ClientMessage, Hello, ServerMessage};
use crossterm::event::Event as TerminalEvent;
use rustix::event::{PollFd, PollFlags, Timespec, poll};
use rustix::process::Signal;
use tokio::io::Interest;
use tokio::io::unix::AsyncFd;
use tokio::signal::unix::{SignalKind, signal};

use self::browser::Browser;
use self::jobs::Jobs;
use crate::app::{App, Effect, Event, Opening, TERMINAL_COPY_LEN_MAX};
use crate::desktop::{Desktop, Place, Told};
use crate::input::convert::Converter;
use crate::input::decode::Decoder;
use crate::keep::keep;
use crate::link::LinkError;
use crate::link::line::{Heard, Line};
use crate::path::path_of;
use crate::rescue;
use crate::spool::{Orphan, Spool};
use crate::term::Terminal;
use crate::theme::{Depth, Theme, rgb};

/// How long the rest of an escape sequence may take, in milliseconds.
const ESCAPE_MS: u64 = 25;
/// How long a key's frame has the processor for its way to the terminal before the daemon is told,
/// in nanoseconds.
const WAY_NS: i64 = 1_000_000;
/// How long leaving waits for the daemon to take the last words, in milliseconds.
const LEAVE_MS: u64 = 2000;
/// Most messages that are taken before the screen is shown again.
const MESSAGE_COUNT_MAX: usize = 256;
/// Bytes of the terminal that are read at once.
const READ_LEN: usize = 16 << 10;

/// Why the screen ended against the user's will.
#[derive(Debug)]
pub enum UiError {
    /// Standard input or output is no terminal.
    NotATerminal,
    /// The terminal does not do what it should.
    Terminal(io::Error),
    /// There is no session to show any more, or the daemon does not have all that was typed; in
    /// words for the user.
    Lost(String),
}

impl fmt::Display for UiError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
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

/// Shows a session until the user leaves it. The terminal is as before afterwards; returns words
/// of farewell. `left` is what an earlier screen left behind, and goes once `opening` is shown.
///
/// # Errors
/// [`UiError`]: why it ended otherwise.
pub async fn run_ui(
    line: Line,
    hello: Hello,
    opening: Opening,
    (spool, left): (Spool, Vec<Orphan>),
) -> Result<String, UiError> {
    Box::pin(run_ui_with(
        line,
        hello,
        opening,
        spool,
        left,
        FileOptions::default(),
        &mut None,
    ))
    .await
}

/// How the files on the command line are treated.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct FileOptions {
    /// Whether they become private buffers.
    pub(crate) is_private: bool,
    /// Whether the UI exits when their windows are closed.
    pub(crate) waits: bool,
}

/// As [`run_ui`], with options for the files of `opening`. Sets `next_session` if the user leaves
/// for another session.
pub(crate) async fn run_ui_with(
    line: Line,
    hello: Hello,
    opening: Opening,
    spool: Spool,
    left: Vec<Orphan>,
    options: FileOptions,
    next_session: &mut Option<String>,
) -> Result<String, UiError> {
    let stdin = rustix::stdio::stdin();
    if !rustix::termios::isatty(stdin) || !rustix::termios::isatty(rustix::stdio::stdout()) {
        return Err(UiError::NotATerminal);
    }
    let mut terminal = Terminal::enter(depth())?;

    let mut app = App::new(hello, opening, Terminal::size()?);
    app.use_workers();
    app.set_surroundings(theme::surroundings(depth(), None));
    // Until the theme is known, the terminal's own background avoids a flash.
    terminal.set_theme(Theme::Terminal);
    terminal.ask_background()?;
    app.set_daemon_features(line.features());
    if options.waits {
        app.exit_with_files();
    }
    if options.is_private {
        app.open_privately();
    }
    let mut screen = Running {
        app,
        line,
        desktop: Desktop::find(),
        bytes: vec![0; READ_LEN].into(),
        decoder: Decoder::default(),
        converter: Converter::default(),
        jobs: Jobs::new(),
        browser: Browser::default(),
        is_changed: true,
        awaits_echo: false,
        farewell: None,
        spool,
        left,
    };
    let ended = screen.run(stdin, &mut terminal).await;
    *next_session = screen.app.next_session();
    let ended = match rescue::save_buffers(&screen.app.sole_copies()) {
        Some(saved) => {
            let before = ended.unwrap_or_else(|error| error.to_string());
            Err(UiError::Lost(
                format!("{before}\n{saved}").trim_start().into(),
            ))
        }
        None => ended,
    };
    let kept = screen
        .spool
        .end(screen.app.client(), &screen.app.held_texts());
    let Some(path) = kept else { return ended };
    let path = path.display();
    let words = format!(
        "edits that apexd has not stored are in {path}; they will appear the next time you start \
         apex"
    );
    match ended {
        Ok(before) | Err(UiError::Lost(before)) => Err(UiError::Lost(
            format!("{before}\n{words}").trim_start().into(),
        )),
        Err(error) => Err(error),
    }
}

fn depth() -> Depth {
    let variable = |name| std::env::var(name).ok();
    let (no_color, colorterm, term) = (
        variable("NO_COLOR"),
        variable("COLORTERM"),
        variable("TERM"),
    );
    Depth::of(no_color.as_deref(), colorterm.as_deref(), term.as_deref())
}

fn now() -> Millis {
    let now = rustix::time::clock_gettime(rustix::time::ClockId::Monotonic);
    let seconds = u64::try_from(now.tv_sec).unwrap_or(0);
    Millis::new(seconds * 1000 + u64::try_from(now.tv_nsec).unwrap_or(0) / 1_000_000)
}

fn wall_seconds() -> i64 {
    rustix::time::clock_gettime(rustix::time::ClockId::Realtime).tv_sec
}

/// What woke the loop.
enum Woken {
    Keys,
    Escape,
    Resized,
    Heard(Heard),
    Desktop(Told),
    Job(JobResult),
    Unopened(String),
    Ended,
    Due,
    Nothing,
}

struct Running {
    app: App,
    line: Line,
    desktop: Desktop,
    /// What was read from the terminal last, and room for [`READ_LEN`] bytes.
    bytes: Box<[u8]>,
    decoder: Decoder,
    converter: Converter,
    jobs: Jobs,
    browser: Browser,
    /// Whether something happened since the last frame.
    is_changed: bool,
    /// Whether the next frame is likely to be a program's response to a key.
    awaits_echo: bool,
    /// Set once the user leaves: how it ended.
    farewell: Option<String>,
    spool: Spool,
    left: Vec<Orphan>,
}

impl Running {
    async fn run(
        &mut self,
        stdin: BorrowedFd<'static>,
        terminal: &mut Terminal,
    ) -> Result<String, UiError> {
        #[expect(
            deprecated,
            reason = "standard input stays open; what replaces it is unsafe"
        )]
        let input = AsyncFd::with_interest(stdin, Interest::READABLE)?;
        let mut resized = signal(SignalKind::window_change())?;
        let mut ended = ends()?;
        // A file that grows past the user's limit is an error, not the end: that is the default.
        let _too_long = signal(SignalKind::from_raw(Signal::XFSZ.as_raw()))?;
        self.begin(terminal)?;
        loop {
            let [terminated, hung_up, interrupted] = &mut ended;
            let due_ms = self.due_ms();
            let woken = tokio::select! {
                biased;
                ready = input.readable() => {
                    // All that is there is read at once; what comes behind it makes it ready again.
                    ready?.clear_ready();
                    if !has_input(stdin)? {
                        continue;
                    }
                    Woken::Keys
                }
                heard = self.line.hear() => Woken::Heard(heard),
                told = self.desktop.hear() => Woken::Desktop(told),
                Some(result) = self.jobs.finished() => Woken::Job(result),
                Some(url) = self.browser.failed() => Woken::Unopened(url),
                _ = resized.recv() => Woken::Resized,
                _ = terminated.recv() => Woken::Ended,
                _ = hung_up.recv() => Woken::Ended,
                _ = interrupted.recv() => Woken::Ended,
                () = tokio::time::sleep(Duration::from_millis(ESCAPE_MS)),
                    if self.decoder.is_waiting() => Woken::Escape,
                () = tokio::time::sleep(Duration::from_millis(due_ms.unwrap_or(0))),
                    if due_ms.is_some() => Woken::Due,
                // The runtime looks at everything else first.
                () = tokio::task::yield_now(), if self.app.can_rest() => Woken::Nothing,
            };
            let is_key = matches!(woken, Woken::Keys);
            self.act(woken, stdin, terminal)?;
            if let Some(words) = self.farewell.take() {
                return self.leave(words).await;
            }
            if is_key && self.is_only_sent() {
                self.awaits_echo = true;
                continue;
            }
            if self.show(terminal)? && (std::mem::take(&mut self.awaits_echo) || is_key) {
                self.send_typed();
                pause(stdin)?;
            }
            self.tell();
            if is_key || has_input(stdin)? {
                // The runtime polls only during a yield. Without one, a flood of keys would starve
                // the socket, and a flood of messages would starve the keys.
                tokio::task::yield_now().await;
                self.take_messages(stdin, terminal)?;
            }
            if self.app.take_stale() || self.is_changed {
                self.is_changed = true;
                self.show(terminal)?;
                self.tell();
            }
        }
    }

    /// Attaches to the session and paints the first frame.
    fn begin(&mut self, terminal: &mut Terminal) -> Result<(), UiError> {
        self.app
            .set_clipboard_program(self.desktop.copy_program().is_some());
        self.attach();
        self.update(Event::Resize(Terminal::size()?), terminal)?;
        terminal.show(self.app.frame())?;
        Ok(())
    }

    fn attach(&mut self) {
        if let Some((id, request)) = self.app.request_excerpt() {
            self.line.send_extension(id, request);
        }
        self.line.send(&self.app.hello());
    }

    /// Returns in how many milliseconds the app wants to be woken.
    fn due_ms(&self) -> Option<u64> {
        let due = self.app.deadline()?;
        Some(due.raw().saturating_sub(now().raw()))
    }

    /// Shows what changed. Returns whether that is to be seen.
    fn show(&mut self, terminal: &mut Terminal) -> Result<bool, UiError> {
        if let Some(scheme) = self.app.scheme() {
            terminal.set_scheme(scheme);
        }
        Ok(std::mem::take(&mut self.is_changed) && terminal.show(self.app.frame())?)
    }

    /// Sends what was typed into programs, unless there is something to show of it before they do.
    /// Returns whether nothing else is to be done: it is the program that shows it.
    fn is_only_sent(&mut self) -> bool {
        let is_expected = self.app.take_expected();
        self.is_changed |= is_expected;
        !is_expected && self.send_typed() && !self.is_changed
    }

    /// Sends what was typed into programs. Returns whether there was something.
    fn send_typed(&mut self) -> bool {
        let typed = self.app.take_keys();
        self.send(&typed);
        let numbered = self.app.take_numbered_keys();
        let has_sent = !typed.is_empty() || !numbered.is_empty();
        for (id, request) in numbered {
            self.line.send_extension(id, request);
        }
        has_sent
    }

    /// Keeps what is new until the daemon does, and tells it.
    fn tell(&mut self) {
        let messages = self.app.flush();
        if let Err(error) = self.spool.follow(self.app.client(), &self.app.held_texts()) {
            let advice = match error.kind() {
                io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded => {
                    "the disk is full, free some space: "
                }
                _ => "",
            };
            let words = format!("{advice}cannot write the local recovery file in {error}");
            self.app.update(now(), Event::Failed(words));
            self.is_changed = true;
        }
        self.send(&messages);
        for (id, request) in self.app.take_extensions() {
            self.line.send_extension(id, request);
        }
        for url in self.app.take_urls() {
            self.browser.open(url);
        }
        for job in self.app.take_jobs() {
            if let Err(error) = self.jobs.start(job) {
                let message = format!("cannot start the command: {error}; press Esc and try again");
                self.app.update(now(), Event::Failed(message));
                self.is_changed = true;
            }
        }
    }

    fn act(
        &mut self,
        woken: Woken,
        stdin: BorrowedFd<'_>,
        terminal: &mut Terminal,
    ) -> Result<(), UiError> {
        match woken {
            Woken::Keys => {
                let len = match rustix::io::read(stdin, &mut *self.bytes) {
                    Ok(len) => len,
                    Err(rustix::io::Errno::INTR | rustix::io::Errno::AGAIN) => return Ok(()),
                    // The terminal is gone; the session is not.
                    Err(rustix::io::Errno::IO) => 0,
                    Err(error) => return Err(UiError::Terminal(error.into())),
                };
                if len == 0 {
                    self.farewell = Some(String::new());
                    return Ok(());
                }
                let mut events = Vec::new();
                self.decoder.push(&self.bytes[..len], &mut events);
                if let Some(report) = self.decoder.take_background() {
                    terminal.set_background(rgb::from_report(&report));
                    self.app
                        .set_surroundings(theme::surroundings(depth(), Some(&report)));
                    self.update(Event::Due, terminal)?;
                }
                if let Some(text) = self.decoder.take_clipboard() {
                    self.update(Event::Clipboard(text), terminal)?;
                }
                self.take_events(events, terminal)
            }
            Woken::Escape => {
                let mut events = Vec::new();
                self.decoder.flush(&mut events);
                self.take_events(events, terminal)
            }
            Woken::Resized => {
                terminal.forget();
                self.update(Event::Resize(Terminal::size()?), terminal)
            }
            Woken::Heard(heard) => {
                self.take(heard, terminal)?;
                self.take_messages(stdin, terminal)
            }
            Woken::Desktop(Told::Holds(text)) => self.update(Event::Clipboard(text), terminal),
            Woken::Desktop(Told::Refused(text)) => {
                self.app.set_clipboard_program(false);
                self.copy_through_terminal(&text, terminal)
            }
            Woken::Ended => {
                self.farewell = Some(String::new());
                Ok(())
            }
            Woken::Job(result) => {
                self.is_changed = true;
                let effects = self.app.finish_job(now(), result);
                self.apply(effects, terminal)
            }
            Woken::Unopened(url) => {
                let message = format!("no browser (set $BROWSER); copied: {url}");
                self.apply(vec![Effect::Copy(url.clone())], terminal)?;
                self.update(Event::Clipboard(url), terminal)?;
                self.update(Event::Failed(message), terminal)
            }
            Woken::Due => self.update(Event::Due, terminal),
            Woken::Nothing => self.update(Event::Rest, terminal),
        }
    }

    fn take_events(
        &mut self,
        events: Vec<TerminalEvent>,
        terminal: &mut Terminal,
    ) -> Result<(), UiError> {
        for event in events {
            // The model applies the key bindings, once it knows where a key goes.
            if let Some(event) = self.converter.event(event) {
                self.update(event, terminal)?;
            }
        }
        Ok(())
    }

    /// Takes what the daemon has said already, so that one frame shows it all. A key does not wait
    /// for the end of that.
    fn take_messages(
        &mut self,
        stdin: BorrowedFd<'_>,
        terminal: &mut Terminal,
    ) -> Result<(), UiError> {
        for _ in 0..MESSAGE_COUNT_MAX {
            let Some(heard) = self.line.try_hear() else {
                break;
            };
            self.take(heard, terminal)?;
            if has_input(stdin)? {
                break;
            }
        }
        Ok(())
    }

    fn take(&mut self, heard: Heard, terminal: &mut Terminal) -> Result<(), UiError> {
        match heard {
            // An excerpt is painted before the snapshot behind it is read.
            Heard::Message(
                message @ ServerMessage::Reply {
                    answer: Ok(Answer::Piece { .. }),
                    ..
                },
            ) if self.app.client().node().is_none() => {
                self.update(Event::Message(message), terminal)?;
                self.show(terminal).map(drop)
            }
            Heard::Message(message) => self.update(Event::Message(message), terminal),
            Heard::Connected => {
                self.app.set_daemon_features(self.line.features());
                self.line.send(&self.app.rejoin());
                Ok(())
            }
            Heard::Lost(error) => self.update(lost(&error), terminal),
        }
    }

    fn update(&mut self, event: Event, terminal: &mut Terminal) -> Result<(), UiError> {
        // Acknowledgements come with every key and change nothing on the screen.
        let is_unseen = matches!(event, Event::Message(ServerMessage::Acked(_)) | Event::Rest)
            || self.app.is_for_program(&event);
        self.is_changed |= !is_unseen;
        let effects = self.app.update(now(), event);
        self.apply(effects, terminal)
    }

    fn apply(&mut self, effects: Vec<Effect>, terminal: &mut Terminal) -> Result<(), UiError> {
        for effect in effects {
            match effect {
                Effect::Copy(text) => {
                    if !self.desktop.take(Place::Clipboard, &text) {
                        self.copy_through_terminal(&text, terminal)?;
                    }
                }
                Effect::Select(text) => {
                    // A terminal without a desktop has no such place.
                    let _is_taken = self.desktop.take(Place::Selection, &text);
                }
                Effect::AskClipboard { may_ask_terminal } => {
                    if !self.desktop.ask() && may_ask_terminal {
                        terminal.ask_clipboard()?;
                    }
                }
                Effect::Ring => Terminal::ring()?,
                Effect::Redraw => terminal.forget(),
                Effect::Probe { probe, paths } => {
                    let exists = |path: &String| path_of(path).symlink_metadata().is_ok();
                    let found = paths.into_iter().filter(exists).collect();
                    self.update(Event::Probed { probe, found }, terminal)?;
                }
                Effect::Keep { name, bytes } => {
                    let kept = keep(wall_seconds(), &name, &bytes);
                    let place = kept.map(|path| path.display().to_string());
                    let place = place.map_err(|error| error.to_string());
                    self.update(Event::Kept(place), terminal)?;
                }
                Effect::HangUp(error) => self.line.hang_up(error),
                Effect::Recovered => self.forget_left(),
                Effect::Leave(words) => self.farewell = Some(words),
                Effect::End(words) => return Err(UiError::Lost(words)),
            }
        }
        Ok(())
    }

    fn copy_through_terminal(
        &mut self,
        text: &str,
        terminal: &mut Terminal,
    ) -> Result<(), UiError> {
        if text.len() <= TERMINAL_COPY_LEN_MAX {
            return Ok(terminal.copy(text)?);
        }
        let message = "copied within apex only: over 100 kB needs wl-copy, xclip or xsel";
        self.update(Event::Failed(message.into()), terminal)
    }

    fn send(&mut self, messages: &[ClientMessage]) {
        for message in messages {
            self.line.send(message);
        }
    }

    /// Says the last words to the daemon, once it is known what became of the ones before. Without
    /// a connection nobody waits.
    async fn leave(&mut self, words: String) -> Result<String, UiError> {
        let deadline = tokio::time::Instant::now() + Duration::from_millis(LEAVE_MS);
        // What is not settled by then is owed.
        drop(tokio::time::timeout_at(deadline, self.settle()).await);
        let complaint = self.app.complaint();
        let owed = self.app.owed();
        let messages = self.app.leave();
        self.send(&messages);
        // A daemon that takes nothing more keeps what it has.
        let flushed = tokio::time::timeout_at(deadline, self.line.flush()).await;
        let stalled = flushed.err();
        let stalled = stalled.map(|_| "the daemon has not accepted the latest changes".to_owned());
        let wrong: Vec<String> = [stalled, owed.or(complaint)]
            .into_iter()
            .flatten()
            .collect();
        if wrong.is_empty() {
            return Ok(words);
        }
        let words = format!("{}\n{words}", wrong.join("\n"));
        Err(UiError::Lost(words.trim_end().into()))
    }

    /// Listens until nothing that the user did is on its way, or there is no connection.
    async fn settle(&mut self) {
        self.app.hush();
        // A script that ran Exit gets its result before the UI detaches.
        self.tell();
        while self.app.is_owing() {
            self.tell();
            let heard = tokio::select! {
                heard = self.line.hear() => heard,
                Some(result) = self.jobs.finished() => {
                    self.app.finish_job(now(), result);
                    continue;
                }
            };
            let event = match heard {
                Heard::Message(message) => Event::Message(message),
                Heard::Lost(error) => lost(&error),
                Heard::Connected => return,
            };
            if self.app.update(now(), event).contains(&Effect::Recovered) {
                self.forget_left();
            }
        }
    }

    /// Removes what an earlier screen left behind: it is shown.
    fn forget_left(&mut self) {
        for left in self.left.drain(..) {
            if let Err(error) = left.remove() {
                let words = format!(
                    "cannot remove the recovery file, so its text will appear again: {error}"
                );
                self.app.update(now(), Event::Failed(words));
            }
        }
    }
}

/// Returns what the end of a connection, or a try to make another one, means to the model.
fn lost(error: &LinkError) -> Event {
    let why = match error {
        // It was told to end; else one would have been started.
        LinkError::NoDaemon { .. } => "start apexd with `apex daemon start`".to_owned(),
        error => error.to_string(),
    };
    if !error.is_final() {
        return Event::Lost(why);
    }
    let hint = error.hint().map(|hint| format!("\n{hint}"));
    Event::Barred(why + &hint.unwrap_or_default())
}

/// Returns the signals that end a screen.
fn ends() -> io::Result<[tokio::signal::unix::Signal; 3]> {
    Ok([
        signal(SignalKind::terminate())?,
        signal(SignalKind::hangup())?,
        signal(SignalKind::interrupt())?,
    ])
}

fn has_input(stdin: BorrowedFd<'_>) -> io::Result<bool> {
    wait_for_input(stdin, 0)
}

/// Sleeps until the frame just written had time to get to the terminal, or the next key is there.
///
/// A thread of the kernel carries it, often on our processor. It would wait until we sleep, and the
/// daemon, woken by us, would come before it: several times what the key itself took. A yield does
/// not do: the scheduler may well give the processor back to us.
fn pause(stdin: BorrowedFd<'_>) -> io::Result<()> {
    wait_for_input(stdin, WAY_NS).map(|_| ())
}

/// Waits for input for less than a second; returns whether there may be some.
fn wait_for_input(stdin: BorrowedFd<'_>, nanoseconds: i64) -> io::Result<bool> {
    let mut fds = [PollFd::new(&stdin, PollFlags::IN)];
    let time = Timespec {
        tv_sec: 0,
        tv_nsec: nanoseconds,
    };
    match poll(&mut fds, Some(&time)) {
        Ok(count) => Ok(count > 0),
        Err(rustix::io::Errno::INTR) => Ok(true),
        Err(error) => Err(error.into()),
    }
}
