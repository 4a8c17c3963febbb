//! Hands a command over to another tool where no language server takes it.

use apex_sdk::{Call, Error, ErrorKind, Level};

use super::context::notice;
use crate::tasks::logged;

/// Returns whether a search for the word at the cursor can stand in for a command. A script gets
/// only exact answers.
pub fn is_searchable(call: &Call) -> bool {
    matches!(call.name(), "Def" | "Refs" | "Rename") && call.is_interactive()
}

/// Marks the reason that no server takes a command, so that the UI tries its fallback instead.
pub fn without_server(error: Error) -> Error {
    if error.is_not_allowed() {
        return error;
    }
    Error::new(ErrorKind::Unsupported, error.message)
}

/// The same where the fallback can only guess, so that the user learns how to get exact answers.
pub fn after_notice(error: Error) -> Error {
    if !error.is_not_allowed() {
        logged(notice(Level::Info, &error.message));
    }
    without_server(error)
}
