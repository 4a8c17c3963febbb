//! The released UI model, whose front end takes each step itself.

use std::rc::Rc;

use apex_commands::exec::{Job, JobResult};
use apex_replica::ids::{Millis, RequestId};
use apex_replica::protocol::v2::extension::Request;
use apex_replica::protocol::v2::{ClientMessage, ErrorMessage, Hello, ServerMessage};
use apex_replica::replica::client::Client;
use apex_ui_model as model;
use apex_ui_model::compat::Exit;
use apex_ui_model::layout::Size;
use apex_ui_model::spool::HeldTexts;
use apex_ui_model::theme::Theme;
use apex_ui_model::view::grid::Grid;
pub use apex_ui_model::{FileArgument, fresh_window};

use super::input::Input;
use super::input::keymap::Keymap;

/// Something that the front end reports to the model.
#[derive(Debug)]
pub enum Event {
    /// User input.
    Input(Input),
    /// A message from the daemon.
    Message(ServerMessage),
    /// The connection closed or could not be made, for this reason.
    Lost(String),
    /// Reconnecting is impossible. The text gives the reason and a remedy.
    Barred(String),
    /// The result of [`Effect::Keep`]: a path or an error.
    Kept(Result<String, String>),
    /// The contents of the desktop clipboard.
    Clipboard(String),
    /// An error to show.
    Failed(String),
    /// The result of [`Effect::Probe`].
    Probed {
        /// The probe's id.
        probe: u64,
        /// The paths that exist.
        found: Vec<String>,
    },
    /// The front end is idle and [`App::can_rest`] is true.
    Rest,
    /// [`App::deadline`] has passed.
    Due,
}

/// Something that the front end must do.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Effect {
    /// Set the desktop clipboard.
    Copy(String),
    /// Set the desktop's primary selection.
    Select(String),
    /// Read the clipboard and report [`Event::Clipboard`].
    AskClipboard {
        /// Whether to query the terminal if no clipboard program is available.
        may_ask_terminal: bool,
    },
    /// Ring the bell.
    Ring,
    /// Repaint the whole screen.
    Redraw,
    /// Check which paths exist and report [`Event::Probed`].
    Probe {
        /// The probe's id.
        probe: u64,
        /// Absolute paths.
        paths: Vec<String>,
    },
    /// Write a diagnostic dump and report [`Event::Kept`].
    Keep {
        /// Part of the file name.
        name: String,
        /// The contents.
        bytes: Vec<u8>,
    },
    /// Close the connection and retry later.
    HangUp(ErrorMessage),
    /// Delete the recovery files of earlier UIs; their text is now in the session.
    Recovered,
    /// Exit normally and print this message.
    Leave(String),
    /// Exit with this error.
    End(String),
}

/// Start-up options, including what to open once the UI leads the session.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Opening {
    /// The files named on the command line.
    pub files: Vec<FileArgument>,
    /// The absolute working directory, which a new session lists.
    pub directory: Option<String>,
    /// Buffer names and text from the recovery files of earlier UIs.
    pub typed: Vec<(String, String)>,
    /// An error that occurred before the UI started.
    pub complaint: Option<String>,
    /// Whether the daemon and the files are on another machine.
    pub is_remote: bool,
    /// The user's key bindings.
    pub keymap: Keymap,
}

impl Event {
    fn into_model(self) -> Option<model::Event> {
        Some(match self {
            Self::Input(input) => input.into_event()?,
            Self::Message(message) => model::Event::Message(message),
            Self::Lost(why) => model::Event::Lost(why),
            Self::Barred(why) => model::Event::Fatal(why),
            Self::Kept(place) => model::Event::Kept(place),
            Self::Clipboard(text) => model::Event::Clipboard(text),
            Self::Failed(error) => model::Event::Failed(error),
            Self::Probed { probe, found } => model::Event::Probed { probe, found },
            Self::Rest => model::Event::Rest,
            Self::Due => model::Event::Due,
        })
    }
}

impl Opening {
    pub(super) fn into_model(self) -> model::Opening {
        let mut opening = model::Opening::default();
        opening.files = self.files;
        opening.directory = self.directory;
        opening.typed = self.typed;
        opening.complaint = self.complaint;
        opening.is_remote = self.is_remote;
        opening.keys = self.keymap.source;
        opening
    }
}

/// The UI model. A front end calls [`Self::update`], paints [`Self::frame`] and then sends
/// [`Self::flush`].
#[derive(Debug)]
pub struct App {
    app: model::compat::App,
    effects: Vec<Effect>,
    jobs: Vec<Job>,
}

impl App {
    /// Creates a UI that attaches with `hello`.
    #[must_use]
    pub fn new(hello: Hello, opening: Opening, size: Size) -> Self {
        let seed = uuid::Uuid::new_v4().as_u64_pair().1;
        Self {
            app: model::compat::App::new(hello, opening.into_model(), size, seed),
            effects: Vec::new(),
            jobs: Vec::new(),
        }
    }

    /// Handles an event, and returns what the front end must do.
    pub fn update(&mut self, now: Millis, event: Event) -> Vec<Effect> {
        self.handle(now, event.into_model())
    }

    /// Handles the result of a job, and returns what the front end must do.
    pub fn finish_job(&mut self, now: Millis, result: JobResult) -> Vec<Effect> {
        self.handle(now, Some(model::Event::JobDone(result)))
    }

    /// Takes the jobs to run on other threads.
    pub fn take_jobs(&mut self) -> Vec<Job> {
        self.collect();
        std::mem::take(&mut self.jobs)
    }

    fn handle(&mut self, now: Millis, event: Option<model::Event>) -> Vec<Effect> {
        if let Some(event) = event {
            self.app.update(now, event);
        }
        self.collect();
        std::mem::take(&mut self.effects)
    }

    fn collect(&mut self) {
        for effect in self.app.take_effects() {
            self.effects.push(match effect {
                model::Effect::Copy(text) => Effect::Copy(text),
                model::Effect::Select(text) => Effect::Select(text),
                model::Effect::AskClipboard { may_ask_terminal } => {
                    Effect::AskClipboard { may_ask_terminal }
                }
                model::Effect::Ring => Effect::Ring,
                model::Effect::Redraw => Effect::Redraw,
                model::Effect::Probe { probe, paths } => Effect::Probe { probe, paths },
                model::Effect::Keep { name, bytes } => Effect::Keep { name, bytes },
                model::Effect::HangUp(error) => Effect::HangUp(error),
                model::Effect::Recovered => Effect::Recovered,
                model::Effect::Job(job) => {
                    self.jobs.push(job);
                    continue;
                }
                _ => continue,
            });
        }
        self.effects
            .extend(self.app.take_exit().map(|exit| match exit {
                Exit::Leave(message) => Effect::Leave(message),
                Exit::Fail(message) => Effect::End(message),
            }));
    }

    /// Returns whether an event only sends a key to a program, and so needs no repaint.
    #[must_use]
    pub fn is_for_program(&self, event: &Event) -> bool {
        let Event::Input(input @ Input::Key(_)) = event else {
            return false;
        };
        let event = input.clone().into_event();
        event.is_some_and(|event| self.app.is_for_program(&event))
    }

    /// Leaves long computations to the caller, through [`Self::take_jobs`].
    pub const fn use_workers(&mut self) {
        self.app.use_workers();
    }

    /// Paints the screen from scratch.
    #[must_use]
    pub fn grid(&self) -> Grid {
        self.app.grid()
    }

    /// Paints the screen, reusing what has not changed since the last frame.
    pub fn frame(&mut self) -> Rc<Grid> {
        self.app.frame()
    }

    /// Returns whether deferred work has changed the screen since the last frame.
    pub const fn take_stale(&mut self) -> bool {
        self.app.take_stale()
    }

    /// Returns whether the predicted terminal echo has changed since the last call.
    pub fn take_expected(&mut self) -> bool {
        self.app.take_expected()
    }

    /// Returns the session's theme.
    #[must_use]
    pub fn theme(&self) -> Theme {
        self.app.theme()
    }

    /// Returns whether keys go to a program in a terminal window.
    #[must_use]
    pub fn has_program(&self) -> bool {
        self.app.has_program()
    }

    /// Returns whether there is idle work for [`Event::Rest`].
    #[must_use]
    pub fn can_rest(&self) -> bool {
        self.app.can_rest()
    }

    /// Returns when the front end should send [`Event::Due`].
    #[must_use]
    pub fn deadline(&self) -> Option<Millis> {
        self.app.deadline()
    }

    /// Returns the protocol client.
    #[must_use]
    pub const fn client(&self) -> &Client {
        self.app.client()
    }

    /// Returns the first message to the daemon.
    #[must_use]
    pub fn hello(&self) -> ClientMessage {
        self.app.client().hello()
    }

    /// Returns the first message of a later connection.
    pub fn rejoin(&mut self) -> ClientMessage {
        self.app.rejoin()
    }

    /// Takes the messages to send to the daemon.
    pub fn flush(&mut self) -> Vec<ClientMessage> {
        self.app.flush()
    }

    /// Takes the extension requests to send after the messages of [`Self::flush`].
    pub fn take_extensions(&mut self) -> Vec<(RequestId, Request)> {
        self.app.take_extensions()
    }

    /// Takes terminal input that can be sent ahead of [`Self::flush`].
    pub fn take_keys(&mut self) -> Vec<ClientMessage> {
        self.app.take_keys()
    }

    /// Takes the final messages to the daemon.
    pub fn leave(&mut self) -> Vec<ClientMessage> {
        self.app.leave()
    }

    /// Clears the last message, unless it explains why attaching failed.
    pub fn hush(&mut self) {
        self.app.hush();
    }

    /// Returns the last message if it is an error.
    #[must_use]
    pub fn complaint(&self) -> Option<String> {
        self.app.complaint()
    }

    /// Returns whether the UI should wait for the daemon before exiting.
    #[must_use]
    pub fn is_owing(&self) -> bool {
        self.app.is_owing()
    }

    /// Describes the edits and saves that are not confirmed.
    #[must_use]
    pub fn owed(&self) -> Option<String> {
        self.app.owed()
    }

    /// Returns the queued text by buffer, except private text.
    #[must_use]
    pub fn held_texts(&self) -> HeldTexts {
        self.app.held_texts()
    }
}

#[cfg(test)]
mod tests {
    use apex_replica::ids::{ConnectionId, Incarnation, Secret, SessionId};
    use apex_replica::model::entry::ApplyLimits;
    use apex_replica::protocol::v2::{SessionName, Takeover};
    use apex_replica::replica::authority::{Authority, Genesis, Output};
    use apex_replica::replica::client::ui_hello;
    use uuid::Uuid;

    use super::super::input::Action;
    use super::super::spool::{Orphan, Spool};
    use super::*;
    use crate::link::scratch::Scratch;

    fn attached(now: Millis) -> App {
        let mut authority = Authority::new(Genesis {
            session: SessionId(Uuid::from_u128(1)),
            incarnation: Incarnation(Uuid::from_u128(2)),
            label: "main".into(),
            limits: ApplyLimits::default(),
        });
        authority.node_mut().init_session("/t/", "a\n").unwrap();
        authority.settle(now, &mut Vec::new());
        let hello = ui_hello(
            SessionName::Label("main".into()),
            "ui".into(),
            Takeover::Transfer,
        );
        let mut app = App::new(
            hello,
            Opening::default(),
            Size {
                width: 80,
                height: 24,
            },
        );
        let (from, mut out) = ((ConnectionId::new(1), Secret(Uuid::nil())), Vec::new());
        authority.receive(now, from, app.hello(), &mut out);
        for output in out {
            if let Output::Welcome(_, welcome, snapshot) = output {
                app.update(now, Event::Message(ServerMessage::Welcome(welcome)));
                for piece in snapshot.into_iter().flatten() {
                    app.update(now, Event::Message(ServerMessage::Snapshot(piece)));
                }
            }
        }
        app
    }

    #[test]
    fn a_released_front_end_paints_sends_spools_and_ends() {
        let (now, scratch) = (Millis::new(0), Scratch::new());
        let mut app = attached(now);
        let mut act = |action| app.update(now, Event::Input(Input::Action(action)));
        assert_eq!(act(Action::Redraw), [Effect::Redraw]);
        act(Action::TopRow);
        act(Action::Insert('§'));
        assert!(app.frame().to_text().contains('§'));
        assert!(!app.flush().is_empty() && app.is_owing());
        let spool = Spool::new(scratch.path().join("spool"));
        let kept = spool.end(app.client(), &app.held_texts()).unwrap();
        assert_eq!(Orphan::find(kept.parent().unwrap()).0[0].typed()[0].1, "§");
        let ended = app.update(now, Event::Barred("why".into()));
        assert!(matches!(&ended[..], [Effect::End(text)] if text.starts_with("why\n")));
    }
}
