//! Runs the UI model on this machine: it carries out the model's effects on the
//! connection, files, threads and the desktop. The screen and the keyboard are behind `Frontend`.

pub mod browser;
pub mod desktop;
pub mod headless;
mod jobs;
pub mod keys;
mod rescue;
pub mod spool;
pub mod themes;

use std::io;
use std::time::Duration;

use apex_replica::ids::Millis;
use apex_replica::protocol::Hello;
use apex_replica::protocol::wording::programs::{NO_DAEMON, is_no_daemon};
use apex_ui_model::layout::Size;
use apex_ui_model::progress::Progress;
use apex_ui_model::shutdown::{Cleanup, Sequel, Shutdown};
use apex_ui_model::{Effect, Event, Model, Opening};
use rustix::time::{ClockId, clock_gettime};

use self::browser::Browser;
use self::desktop::{Desktop, Place, Told};
use self::jobs::Jobs;
use self::keys::KeysFile;
use self::spool::{Orphan, SpoolFile};
use crate::keep::keep;
use crate::link::LinkError;
use crate::link::connection::{Aside, Connection, Heard};
use crate::link::remote::RemoteError;
use crate::link::start::installed_successor;
use crate::path::path_of;

/// The most messages that are handled before the next frame.
const MESSAGE_COUNT_MAX: usize = 256;

/// A screen and a keyboard.
pub(crate) trait Frontend {
    /// Waits for events. Safe to cancel.
    async fn events(&mut self) -> io::Result<Vec<Event>>;

    /// Returns whether the user's input is waiting to be read.
    fn has_input(&self) -> bool;

    /// Carries out an effect on the screen, or one on the clipboard that no desktop program took.
    /// May return an event in reply.
    fn present(&mut self, effect: Effect) -> io::Result<Option<Event>>;

    /// Sees the model whenever it has nothing more to do.
    fn observe(&mut self, _model: &Model) {}
}

/// What a UI starts with.
#[derive(Debug)]
pub struct Start {
    pub connection: Connection,
    pub hello: Hello,
    pub opening: Opening,
    pub spool: SpoolFile,
    /// The spools of earlier UIs, whose text is in `opening`.
    pub orphans: Vec<Orphan>,
}

/// How a UI ended.
#[derive(Debug)]
pub struct Ending {
    /// The final message. It is an error if the UI failed or work is not in the session.
    pub message: Result<String, String>,
    pub(crate) sequel: Option<Sequel>,
}

/// The model, and everything but the front end that it acts on.
pub(crate) struct Driver {
    model: Model,
    connection: Connection,
    spool: SpoolFile,
    orphans: Vec<Orphan>,
    desktop: Desktop,
    jobs: Jobs,
    browser: Browser,
    keys: KeysFile,
}

impl Driver {
    pub(crate) fn new(start: Start, size: Size) -> Self {
        let seed = uuid::Uuid::new_v4().as_u64_pair().1;
        let mut driver = Self {
            keys: KeysFile::new(start.opening.keys.clone()),
            model: Model::new(start.hello, start.opening, size, seed),
            connection: start.connection,
            spool: start.spool,
            orphans: start.orphans,
            desktop: Desktop::find(),
            jobs: Jobs::new(),
            browser: Browser::default(),
        };
        let has_program = driver.desktop.copy_program().is_some();
        driver.handle(Event::ClipboardProgram(has_program));
        driver.hear(Heard::Connected);
        driver
    }

    pub(crate) fn report_to(&mut self, progress: Progress) {
        self.model.report_to(progress);
    }

    pub(crate) fn handle(&mut self, event: Event) -> bool {
        self.model.handle(now(), event)
    }

    /// Runs until the model shuts down. A failure of the front end is reported to the model, so
    /// that the user's work is still saved.
    pub(crate) async fn run(mut self, frontend: &mut impl Frontend) -> Ending {
        let mut had_input = false;
        loop {
            match self.model.next_effect() {
                Effect::Shutdown(shutdown) => return Box::pin(self.shut_down(shutdown)).await,
                Effect::Wait { .. } if had_input => {
                    // The runtime polls only during a yield. Without one, a flood of keys would
                    // starve the socket.
                    tokio::task::yield_now().await;
                    self.take_messages(frontend);
                    had_input = false;
                }
                Effect::Wait {
                    deadline,
                    has_idle_work,
                } => had_input = self.wait(frontend, deadline, has_idle_work).await,
                effect => self.apply(frontend, effect),
            }
        }
    }

    /// Handles the next events. Returns whether they came from the front end.
    async fn wait(
        &mut self,
        frontend: &mut impl Frontend,
        deadline: Option<Millis>,
        has_idle_work: bool,
    ) -> bool {
        self.spool.check();
        apex_sys::allocator::release_soon();
        frontend.observe(&self.model);
        if frontend.has_input() {
            // Without this yield, a flood of messages would starve the keys.
            tokio::task::yield_now().await;
        }
        let event = tokio::select! {
            biased;
            events = frontend.events() => {
                for event in events.unwrap_or_else(|error| vec![failure(&error)]) {
                    self.handle(event);
                }
                return true;
            }
            heard = self.connection.hear() => match heard {
                Ok(heard) => {
                    if self.hear(heard) {
                        self.take_messages(frontend);
                    }
                    return false;
                }
                Err(Aside::Login(event)) => Event::Login(event),
                Err(Aside::Forwarding(report)) => Event::Forwarded(report),
            },
            told = self.desktop.hear() => match told {
                Told::Holds(text) => Event::Clipboard(text),
                Told::Refused(text) => {
                    let message = "the clipboard program failed; copying through the terminal";
                    self.handle(Event::Failed(message.into()));
                    self.present(frontend, Effect::Copy(text));
                    Event::ClipboardProgram(false)
                }
            },
            Some(result) = self.jobs.finished() => Event::JobDone(result),
            event = self.keys.change() => event,
            synced = self.spool.sync_when_due() => match synced {
                Ok(()) => return false,
                Err(error) => sync_failure(&error),
            },
            Some(url) = self.browser.failed() => {
                self.apply(frontend, Effect::Copy(url.clone()));
                self.handle(Event::Clipboard(url.clone()));
                Event::Failed(format!("no browser (set $BROWSER); copied: {url}"))
            }
            () = tokio::time::sleep(deadline.map_or(Duration::ZERO, time_until)),
                if deadline.is_some() => Event::Due,
            // The runtime looks at everything else first.
            () = tokio::task::yield_now(), if has_idle_work => Event::Rest,
        };
        self.handle(event);
        false
    }

    /// Handles the messages that have already arrived, so that one frame shows them all. A key does
    /// not wait for the last of them.
    fn take_messages(&mut self, frontend: &impl Frontend) {
        for _ in 0..MESSAGE_COUNT_MAX {
            let heard = self.connection.try_hear();
            if !heard.is_some_and(|heard| self.hear(heard)) || frontend.has_input() {
                break;
            }
        }
    }

    fn hear(&mut self, heard: Heard) -> bool {
        if matches!(heard, Heard::Connected) {
            self.connection.open_ports();
            if let Some(warning) = self.connection.take_warning() {
                self.handle(Event::Failed(warning));
            }
        }
        self.handle(match heard {
            Heard::Message(message) => Event::Message(message),
            Heard::Connected => Event::Connected,
            Heard::Lost(error) => lost(&error),
        })
    }

    fn apply(&mut self, frontend: &mut impl Frontend, effect: Effect) {
        match effect {
            Effect::Send(message) => self.connection.send(&message),
            Effect::HangUp(error) => self.connection.hang_up(error),
            Effect::Reconnect(retry) => self.connection.reconnect(retry),
            Effect::Login(effect) => self.connection.log_in(effect),
            Effect::Forward(ports) => self.connection.add_port(ports),
            Effect::Spool(change) => {
                if let Err(error) = self.spool.apply(&change) {
                    self.handle(Event::SpoolFailed(error));
                }
            }
            Effect::Recovered => self.remove_orphans(),
            Effect::Copy(text) if self.desktop.take(Place::Clipboard, &text) => {}
            Effect::AskClipboard { .. } if self.desktop.ask() => {}
            Effect::Select(text) => {
                // Only a desktop has a primary selection.
                let _is_taken = self.desktop.take(Place::Selection, &text);
            }
            Effect::OpenUrl(url) => self.browser.open(url),
            Effect::CreateKeys(template) => {
                if let Err(error) = keys::create(template) {
                    self.handle(Event::Failed(error));
                }
            }
            Effect::Job(job) => {
                if let Err(error) = self.jobs.start(job) {
                    self.handle(Event::Failed(format!(
                        "cannot start the command: {error}; press Esc and try again"
                    )));
                }
            }
            Effect::Probe { probe, paths } => {
                let exists = |path: &String| path_of(path).symlink_metadata().is_ok();
                let found = paths.into_iter().filter(exists).collect();
                self.handle(Event::Probed { probe, found });
            }
            Effect::Keep { name, bytes } => {
                let kept = keep(clock_gettime(ClockId::Realtime).tv_sec, &name, &bytes);
                self.handle(Event::Kept(describe(kept)));
            }
            effect => self.present(frontend, effect),
        }
    }

    fn present(&mut self, frontend: &mut impl Frontend, effect: Effect) {
        let reply = frontend.present(effect);
        if let Some(event) = reply.unwrap_or_else(|error| Some(failure(&error))) {
            self.handle(event);
        }
    }

    fn remove_orphans(&mut self) {
        // Their edits are about to be only in this UI's file.
        if !self.orphans.is_empty()
            && let Err(error) = self.spool.sync_now()
        {
            self.handle(sync_failure(&error));
        }

        for orphan in std::mem::take(&mut self.orphans) {
            if let Err(error) = orphan.remove() {
                self.handle(Event::Failed(format!(
                    "cannot remove the recovery file, so its text will appear again: {error}"
                )));
            }
        }
    }

    async fn shut_down(mut self, shutdown: Shutdown) -> Ending {
        let mut cleanup = Cleanup::default();
        if let Some(deadline) = shutdown.flush_until {
            let flushed = tokio::time::timeout(time_until(deadline), self.connection.flush());
            cleanup.is_stalled = flushed.await.is_err();
        }
        cleanup.rescued = rescue::save_buffers(&shutdown.sole_copies).map(describe);
        cleanup.spool = self.spool.close().map(|path| path.display().to_string());
        self.connection.close_ports().await;
        Ending {
            message: shutdown.message(cleanup),
            sequel: shutdown.sequel,
        }
    }
}

/// Reads the monotonic clock.
pub(crate) fn now() -> Millis {
    let now = clock_gettime(ClockId::Monotonic);
    let seconds = u64::try_from(now.tv_sec).unwrap_or(0);
    Millis::new(seconds * 1000 + u64::try_from(now.tv_nsec).unwrap_or(0) / 1_000_000)
}

fn time_until(deadline: Millis) -> Duration {
    Duration::from_millis(deadline.raw().saturating_sub(now().raw()))
}

fn describe(saved: io::Result<std::path::PathBuf>) -> Result<String, String> {
    let place = saved.map(|path| path.display().to_string());
    place.map_err(|error| error.to_string())
}

fn failure(error: &io::Error) -> Event {
    Event::Fatal(error.to_string())
}

fn sync_failure(error: &io::Error) -> Event {
    Event::Failed(format!(
        "cannot sync the recovery file, so a power failure could lose your last edits: {error}"
    ))
}

/// Returns the event for a connection that has closed or could not be made.
fn lost(error: &LinkError) -> Event {
    let why = match error {
        // It was stopped on purpose, or another would have been started.
        LinkError::NoDaemon { .. } => "start apexd with `apex daemon start`".to_owned(),
        LinkError::Remote(RemoteError::Ended {
            destination,
            reason: Some(reason),
            ..
        }) if is_no_daemon(reason) => {
            format!("{destination}: {NO_DAEMON}; run `apex daemon start`")
        }
        LinkError::Io(cause) if cause.kind() == io::ErrorKind::TimedOut => cause.to_string(),
        error => error.to_string(),
    };
    if error.is_daemon_newer() && installed_successor().is_some() {
        return Event::Superseded;
    }
    if !error.is_final() {
        return Event::Lost(why);
    }
    let hint = error.hint().map(|hint| format!("\n{hint}"));
    Event::Fatal(why + &hint.unwrap_or_default())
}
