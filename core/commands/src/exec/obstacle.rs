//! Turns an obstacle into a question with the next steps, for a user of the standard preset.
//!
//! Scripts and the acme preset get an error that names the command to run instead.

use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::ids::{BufferId, Version};
use apex_replica::model::preset;

use super::context::Context;
use super::effect::Effect;
use super::error::Error;
use super::question::{Question, Step};

/// Returns whether the command's user sees the menu, and can be asked.
pub(crate) fn can_ask(cx: &Context<'_>) -> bool {
    cx.env.has_ui() && !cx.is_script() && !preset::is_acme(cx.env.state())
}

/// Returns whether the command may lose a buffer at this version. Someone who can be asked has to
/// say so. Anyone else repeats the command, so this call counts as their warning.
pub(crate) fn accepts_loss(cx: &mut Context<'_>, buffer: BufferId, version: Version) -> bool {
    if !can_ask(cx) {
        return cx.warnings_mut().insert(buffer, version) == Some(version);
    }

    let answer = cx.task().resolution.as_ref();
    answer.is_some_and(|answer| answer.discards.contains(&(buffer, version)))
}

/// Asks which step to take. Returns the error with which the command ends meanwhile.
pub(crate) fn ask(cx: &mut Context<'_>, title: String, detail: String, steps: Vec<Step>) -> Error {
    let error = Error::alert(title.clone());
    cx.emit(Effect::Ask(Question::new(title, detail, steps)));
    error
}
