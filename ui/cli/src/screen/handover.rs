//! Replaces a running UI with the installed release, once that has replaced the daemon.
//!
//! The edits are in the spool. The rest passes through the command line and a file, which every
//! later release must be able to read.

use std::ffi::OsString;
use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::{fs, io};

use apex_client::link::start::installed_successor;
use apex_client::tui::Screen;
use apex_sys::private;
use apex_ui_model::shutdown::UnsentKeys;
use rustix::stdio::stdin;
use rustix::termios::{
    ControlModes, InputModes, LocalModes, OptionalActions, OutputModes, SpecialCodeIndex, Termios,
    tcgetattr, tcsetattr,
};
use serde::{Deserialize, Serialize};

use crate::discovery;
use crate::error::CliError;

/// The contents of the file.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Handover {
    /// The user's modes of the terminal. It stays raw meanwhile, so that it queues every key.
    modes: Modes,
    pub(super) unsent_keys: Vec<UnsentKeys>,
}

/// The part of a terminal's settings that raw mode changes.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
struct Modes {
    input: u64,
    output: u64,
    control: u64,
    local: u64,
    min: u8,
    time: u8,
}

impl Handover {
    /// Reads and deletes the file.
    pub(crate) fn take(path: &Path) -> Result<Self, CliError> {
        let read = || {
            let handover = serde_json::from_slice(&fs::read(path)?)?;
            fs::remove_file(path).map(|()| handover)
        };
        read().map_err(|error: io::Error| CliError::File {
            doing: "read",
            path: path.into(),
            source: error.into(),
        })
    }

    /// Returns the terminal's settings as the user had them.
    pub(super) fn user_modes(&self) -> Option<Termios> {
        let mut settings = tcgetattr(stdin()).ok()?;
        self.modes.apply(&mut settings);
        Some(settings)
    }

    /// Gives the terminal the user's modes again.
    pub(crate) fn restore_terminal(&self) {
        if let Some(settings) = self.user_modes() {
            tcsetattr(stdin(), OptionalActions::Now, &settings).ok();
        }
    }
}

impl Modes {
    fn of(settings: &Termios) -> Self {
        Self {
            input: settings.input_modes.bits().into(),
            output: settings.output_modes.bits().into(),
            control: settings.control_modes.bits().into(),
            local: settings.local_modes.bits().into(),
            min: settings.special_codes[SpecialCodeIndex::VMIN],
            time: settings.special_codes[SpecialCodeIndex::VTIME],
        }
    }

    fn apply(self, settings: &mut Termios) {
        let bits = |bits: u64| bits.try_into().unwrap_or_default();
        settings.input_modes = InputModes::from_bits_retain(bits(self.input));
        settings.output_modes = OutputModes::from_bits_retain(bits(self.output));
        settings.control_modes = ControlModes::from_bits_retain(bits(self.control));
        settings.local_modes = LocalModes::from_bits_retain(bits(self.local));
        settings.special_codes[SpecialCodeIndex::VMIN] = self.min;
        settings.special_codes[SpecialCodeIndex::VTIME] = self.time;
    }
}

/// Becomes the installed `apex`. Returns only if that fails.
pub(super) fn restart(
    screen: Screen,
    arguments: &[OsString],
    unsent_keys: Vec<UnsentKeys>,
) -> CliError {
    let modes = screen.leave_raw().expect("a screen has the terminal");
    let handover = Handover {
        modes: Modes::of(&modes),
        unsent_keys,
    };
    let Err(error) = execute(arguments, &handover);

    handover.restore_terminal();
    CliError::Tool(format!(
        "apex was upgraded, but this UI cannot restart: {error}; run `apex` again"
    ))
}

#[expect(clippy::disallowed_methods, reason = "it replaces this process")]
fn execute(arguments: &[OsString], handover: &Handover) -> io::Result<std::convert::Infallible> {
    let program = installed_successor().ok_or(io::ErrorKind::NotFound)?;
    let file = write(handover)?;
    let mut command = Command::new(program);
    let error = (command.arg("--continue").arg(&file))
        .args(arguments)
        .exec();
    fs::remove_file(file).ok();
    Err(error)
}

/// The keys may be a password, so the file is in the private directory of the socket.
fn write(handover: &Handover) -> io::Result<PathBuf> {
    let directory = discovery::runtime_dir().map_err(io::Error::other)?;
    directory.make().map_err(io::Error::other)?;
    let path = directory
        .path()
        .join(format!("handover-{}", uuid::Uuid::new_v4()));
    let file = private::options()
        .write(true)
        .create_new(true)
        .open(&path)?;
    serde_json::to_writer(file, handover)?;
    Ok(path)
}
