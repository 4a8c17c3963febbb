//! The interface between the UI model and a front end.

use apex_core::protocol::v2::{ErrorMessage, ServerMessage};

use crate::input::Input;
use crate::layout::Size;

/// Something that the front end reports to the model.
#[derive(Debug)]
pub enum Event {
    /// User input.
    Input(Input),
    /// The screen has a new size.
    Resize(Size),
    /// The UI gained or lost the keyboard focus of the desktop.
    Foreground(bool),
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
    /// The front end is idle and [`super::App::can_rest`] is true.
    Rest,
    /// [`super::App::deadline`] has passed.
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

/// A file named on the command line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FileArgument {
    /// An absolute path.
    pub path: String,
    /// `12`, `#34`, `3:5` or empty.
    pub address: String,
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
    /// The contents of `keys.toml`.
    pub keys: String,
    /// The names and contents of the files in `snippets/`.
    pub snippets: Vec<(String, String)>,
}
