//! The parts of messages that another part of apex relies on. Only this module matches them.
//!
//! These texts pass through tools, the journal or another program's output, where they have no
//! type. Anything else that a program acts on has a field or an [`super::ErrorCode`].

pub mod advice;
pub mod programs;

use alloc::string::String;

/// Follows the description of a permission that a tool can do without.
pub const OPTIONAL_MARK: &str = " (optional)";

/// The message for a request that is made while the daemon is unreachable. A tool may
/// pass it on within its own.
pub const OFFLINE: &str = "offline: this needs apexd; try again after reconnecting";

/// Rewords [`OFFLINE`] in a message, so that it stays true after reconnecting.
#[must_use]
pub fn outlasting_outage(message: &str) -> String {
    message.replace(OFFLINE, "not done, because apexd was disconnected")
}

/// Returns whether a line of a tool's request is for a permission that it can do without.
#[must_use]
pub fn is_optional_permission(line: &str) -> bool {
    line.contains(OPTIONAL_MARK)
}
