//! Turns an obstacle into a question with the next steps, for a user of the standard preset.
//!
//! Scripts and the acme preset get an error that names the command to run instead.

use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::model::preset;

use super::context::Context;
use super::effect::{Effect, Step};
use super::error::Error;

/// Internal: returns whether repeating a command confirms its warning about a loss.
#[doc(hidden)]
#[must_use]
pub fn is_confirmed_by_repeating(line: &str) -> bool {
    matches!(line, "Del" | "Delcol" | "Delothers" | "Get")
}

/// Returns whether the command's user sees the menu, and can be asked.
pub(crate) fn can_ask(cx: &mut Context<'_>) -> bool {
    cx.env.has_ui() && cx.task().script.is_none() && !preset::is_acme(cx.env.state())
}

/// Asks which step to take. Returns the error with which the command ends meanwhile.
pub(crate) fn ask(cx: &mut Context<'_>, title: String, detail: String, steps: Vec<Step>) -> Error {
    let error = Error::alert(title.clone());
    cx.emit(Effect::Choose {
        title,
        detail,
        steps,
    });
    error
}
