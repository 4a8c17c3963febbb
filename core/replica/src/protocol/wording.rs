//! The parts of messages that another part of apex relies on. Only this module matches them.
//!
//! These texts pass through tools, the journal or another program's output, where they have no
//! type. Anything else that a program acts on has a field or an [`super::ErrorCode`].

pub mod advice;
pub mod programs;

use alloc::string::String;

/// The message for a request that is made while the daemon is unreachable. A tool may
/// pass it on within its own.
pub const OFFLINE: &str = "offline: this needs apexd; try again after reconnecting";

/// Rewords [`OFFLINE`] in a message, so that it stays true after reconnecting.
#[must_use]
pub fn outlasting_outage(message: &str) -> String {
    message.replace(OFFLINE, "not done, because apexd was disconnected")
}
