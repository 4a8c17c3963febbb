//! The protocol between a UI and `apex win` for keys that bypass the window's buffer.
//!
//! `apex win` publishes its input mode in a session setting. The UI sends keys in an extension
//! request, which the daemon relays without logging it.

use apex_replica::bytes::Bytes;
use apex_replica::ids::{Seq, WindowId};
use apex_replica::model::meta::Meta;
use apex_replica::model::records::WIN_INPUT;
use serde::{Deserialize, Serialize};

/// Where typing in a `win` window goes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mode {
    /// Into the buffer, from which complete lines are sent.
    Lines,
    /// Directly to the program, which is reading a secret.
    Hidden,
}

impl Mode {
    /// Returns the mode of a window, if `apex win` is running in it.
    pub fn of(meta: &Meta, window: WindowId) -> Option<Self> {
        let input = WIN_INPUT.find(&window, meta)?;
        // A killed `apex win` leaves its record behind.
        meta.attachments.get(&input.owner)?;
        Some(if input.is_hidden {
            Self::Hidden
        } else {
            Self::Lines
        })
    }
}

/// Ctrl-C.
pub const INTERRUPT: &str = "\x03";
/// Ctrl-D.
pub const END_OF_INPUT: &str = "\x04";

/// Keys for the program.
#[derive(Debug, Serialize, Deserialize)]
pub struct Keys {
    /// The buffer's last entry when they were pressed, which orders them among visible typing.
    pub after: Seq,
    /// What to send to the program.
    pub text: String,
}

impl Keys {
    /// Returns the body of the request.
    pub fn encode(&self) -> Bytes {
        postcard::to_vec(self)
            .expect("a number and a string always encode")
            .into()
    }

    /// Reads the body of a request.
    pub fn decode(bytes: &[u8]) -> Option<Self> {
        postcard::from_bytes(bytes).ok()
    }
}
