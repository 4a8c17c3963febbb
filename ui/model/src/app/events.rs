//! The interface between the UI model and a front end.

use std::collections::BTreeMap;
use std::io;
use std::rc::Rc;
use std::sync::Arc;

use apex_commands::exec::{Job, JobResult};
use apex_replica::ids::{Millis, SessionId, WindowId};
use apex_replica::protocol::{ClientMessage, ErrorMessage, ServerMessage};
use apex_replica::replica::draft::stored::Stored;

use crate::backoff::Retry;
use crate::browser::{BrowserEffect, BrowserEvent};
use crate::input::{Input, Mouse, MouseReport};
use crate::layout::Size;
use crate::remote::{LoginEffect, LoginEvent, PortPair, Server};
use crate::shutdown::{Shutdown, Switch, UnsentKeys};
use crate::spool::{Change, Recording};
use crate::theme::Surroundings;
use crate::theme::scheme::Scheme;
use crate::view::grid::Grid;

/// Something that the front end reports to the model.
#[derive(Debug)]
pub enum Event {
    /// User input.
    Input(Input),
    /// The mouse's horizontal wheel turned.
    SideWheel {
        /// The pointer's column.
        x: u16,
        /// The pointer's row.
        y: u16,
        /// How far to scroll; positive to the right.
        columns: i8,
    },
    /// A mouse event as the device reported it, and as the editor takes it. A front end sends this
    /// instead of [`Input::Mouse`], so that programs in terminals get motion and modifiers.
    Mouse(MouseReport, Option<Mouse>),
    /// The screen has a new size.
    Resize(Size),
    /// The UI gained or lost the keyboard focus of the desktop.
    Foreground(bool),
    /// What the theme depends on is known, or has changed.
    Surroundings(Surroundings),
    /// `keys.toml` has these new contents.
    Keys(String),
    /// There is a new connection to the daemon.
    Connected,
    /// A message from the daemon.
    Message(ServerMessage),
    /// The connection closed or could not be made, for this reason.
    Lost(String),
    /// The daemon speaks a later protocol, and the front end can restart in that release.
    Superseded,
    /// The contents of the desktop clipboard; empty if it has no text or cannot be read.
    Clipboard(String),
    /// Whether the front end can read the desktop clipboard reliably.
    ClipboardProgram(bool),
    /// The result of [`Effect::Job`].
    JobDone(JobResult),
    /// The result of [`Effect::Probe`].
    Probed {
        /// The probe's id.
        probe: u64,
        /// The paths that exist.
        found: Vec<String>,
    },
    /// The result of [`Effect::Keep`]: a path or an error.
    Kept(Result<String, String>),
    /// The last [`Effect::Spool`] failed.
    SpoolFailed(io::Error),
    /// An error to show.
    Failed(String),
    /// Nothing else is happening, and [`Effect::Wait`] had idle work.
    Rest,
    /// The deadline of [`Effect::Wait`] has passed.
    Due,
    /// The UI must exit, but may wait for the daemon first.
    Quit,
    /// The UI cannot go on. The text gives the reason and a remedy.
    Fatal(String),
    /// The user has used one of a browser's own controls.
    Browser(BrowserEvent),
    /// Ssh needs the user, in place of [`Self::Lost`] or before [`Self::Connected`].
    Login(LoginEvent),
    /// A confirmation or a warning about forwarded ports.
    Forwarded(Result<String, String>),
}

/// Something that the front end must do.
#[derive(Debug)]
pub enum Effect {
    /// Show something in place of a window's text, where [`crate::Model::embeds`] says.
    Media(WindowId, Media),
    /// Show a frame, in a theme once the session's is known.
    Paint(Rc<Grid>, Option<Arc<Scheme>>),
    /// The remaining effects may wait until the last frame has reached the user.
    Pause,
    /// Paint the next frame in full.
    Redraw,
    /// Ring the bell.
    Ring,
    /// Set the title of the UI's own window, or restore the original. It has no control characters.
    Title(Option<String>),
    /// Start or stop reporting mouse motion while no button is down.
    TrackMotion(bool),
    /// Send a message to the daemon. Without a connection, drop it.
    Send(ClientMessage),
    /// Expect Esc as a key of its own, with other keys right after it, or stop expecting that.
    ExpectEscapes(bool),
    /// Close the connection and report [`Event::Lost`].
    HangUp(ErrorMessage),
    /// Try to connect, and report [`Event::Connected`] or [`Event::Lost`].
    Reconnect(Retry),
    /// Change the stored spool.
    Spool(Change),
    /// Delete the spools of earlier UIs; their text is now in the session.
    Recovered,
    /// Set the desktop clipboard.
    Copy(String),
    /// Set the desktop's primary selection.
    Select(String),
    /// Read the clipboard and report [`Event::Clipboard`].
    AskClipboard {
        /// Whether to query the terminal if no clipboard program is available.
        may_ask_terminal: bool,
    },
    /// Open a URL on the user's machine.
    OpenUrl(String),
    /// Create `keys.toml` with these contents, unless it exists.
    CreateKeys(&'static str),
    /// Run a job, preferably on another thread, and report [`Event::JobDone`].
    Job(Job),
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
    /// There is nothing more to do until the next event.
    Wait {
        /// When to report [`Event::Due`].
        deadline: Option<Millis>,
        /// Whether to report [`Event::Rest`] if no other event is ready.
        has_idle_work: bool,
    },
    /// Exit. This is the last effect.
    Shutdown(Shutdown),
    /// Stop the UI's job once the other effects are done, until its shell continues it.
    Suspend,
    /// Show a menu or transfer files.
    Browser(BrowserEffect),
    /// Act on [`Event::Login`].
    Login(LoginEffect),
    /// Forward a port over ssh, and report [`Event::Forwarded`].
    Forward(PortPair),
}

/// Why the UI ends, with a message for the user.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Exit {
    /// The user leaves, once the daemon has confirmed their work.
    Leave(String),
    /// A newer release takes over, without the user noticing.
    Restart,
    /// The UI cannot go on.
    Fail(String),
}

/// A file named on the command line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FileArgument {
    /// An absolute path.
    pub path: String,
    /// `12`, `#34`, `3:5` or empty.
    pub address: String,
}

/// The new contents of a window that does not show text.
#[derive(Debug, PartialEq, Eq)]
pub enum Media {
    /// A picture.
    Picture(Picture),
    /// The source of a preview.
    Markdown(String),
    /// A picture for the preview that the window already shows, with its address in the source.
    LinkedPicture(String, Picture),
    /// The reason why there is nothing to show.
    Message(String),
    /// The window is hidden or closed, or shows text again.
    Gone,
}

/// The contents of a picture's file.
#[derive(Debug, PartialEq, Eq)]
pub struct Picture {
    /// The media type that its name implies, such as `image/png`.
    pub media_type: &'static str,
    /// The bytes, which are untrusted.
    pub bytes: Vec<u8>,
}

/// Start-up options, including what to open once the UI leads the session.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
pub struct Opening {
    /// The files named on the command line.
    pub files: Vec<FileArgument>,
    /// The absolute working directory, which a new session lists.
    pub directory: Option<String>,
    /// Whether the session has something to show in place of that listing.
    pub skips_listing: bool,
    /// A path whose project is shown instead of the working directory's.
    pub project_path: Option<String>,
    /// If the first of the files is a folder, the later ones that are the roots of projects, each
    /// with its real path, which ends in a slash.
    pub further_roots: BTreeMap<String, String>,
    /// Two absolute paths to compare.
    pub comparison: Option<[String; 2]>,
    /// Buffer names and text from the recovery files of earlier UIs.
    pub typed: Vec<(String, String)>,
    /// An error that occurred before the UI started.
    pub complaint: Option<String>,
    /// Whether the daemon and the files are on another machine.
    pub is_remote: bool,
    /// That machine, if the front end reaches it over ssh.
    pub server: Option<Server>,
    /// Whether the front end shows [`Effect::Media`].
    pub shows_media: bool,
    /// Whether it shows [`crate::Model::controls`], in place of the cells of overlays.
    pub has_controls: bool,
    /// Whether the files become private buffers.
    pub is_private: bool,
    /// Whether the UI exits when the windows of the files are closed.
    pub waits: bool,
    /// Inputs to route once the files are open, before any of the user's.
    pub inputs: Vec<Input>,
    /// The name that other UIs see. The default is the name in `Hello`, up to an `@`.
    pub name: Option<String>,
    /// The contents of `keys.toml`.
    pub keys: String,
    /// The absolute path of `keys.toml` on the UI's machine, whether or not it exists.
    pub keys_path: Option<String>,
    /// The names and contents of the files in `snippets/`.
    pub snippets: Vec<(String, String)>,
    /// A paragraph of Markdown about the front end's own keys, for the help.
    pub key_note: String,
    /// Whether this UI has vim keys, if it does not follow the session's setting.
    pub vim_keys: Option<bool>,
    /// Terminal input that the UI of an earlier release could not deliver.
    pub unsent_keys: Vec<UnsentKeys>,
    /// The user's choice of this session in another, with the keys that were typed since.
    pub switch: Option<Switch>,
    /// Whether other sessions exist. A switch implies that.
    pub has_neighbours: bool,
    /// The drafts from the recovery files of earlier UIs.
    pub(crate) drafts: Vec<(SessionId, Stored)>,
    /// The files that those UIs had promised to save after reconnecting.
    pub(crate) dropped_saves: Vec<String>,
}

impl Opening {
    /// Returns whether the working directory is that of a login, which the user has not chosen.
    pub(super) const fn is_over_ssh(&self) -> bool {
        self.is_remote && !self.shows_media
    }

    /// Has the UI restore what an earlier one left in its spool.
    pub fn inherit(&mut self, recording: &Recording) {
        self.typed.extend(recording.unplaced());
        self.drafts.extend(recording.drafts());
        self.dropped_saves.extend(recording.waiting_saves());
    }
}
