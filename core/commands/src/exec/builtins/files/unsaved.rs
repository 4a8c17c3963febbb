//! Unsaved text that reloading would replace, or that `Putall` cannot save.

use alloc::format;
use alloc::string::String;
use alloc::vec;

use apex_replica::ids::ViewId;

use crate::exec::context::Context;
use crate::exec::env::Env;
use crate::exec::error::{Error, Result};
use crate::exec::invocation::Invocation;
use crate::exec::obstacle;
use crate::exec::question::Step;
use crate::exec::resolution::{Resolution, Sequel};

/// Fails if a body has changes whose loss has not been accepted. `line` is the command that
/// replaces its text after an answer.
pub(crate) fn check_replaceable(cx: &mut Context<'_>, body: ViewId, line: String) -> Result {
    let (id, buffer) = cx.env.buffer(body)?;
    let version = buffer.version();
    let name = String::from(match buffer.name() {
        "" => "an unnamed window",
        name => name,
    });
    if !buffer.is_unsaved() || obstacle::accepts_loss(cx, id, version) {
        return Ok(());
    }
    if !obstacle::can_ask(cx) {
        return Err(Error::logged(format!(
            "{name} modified; Get again to discard your edits"
        )));
    }

    let discard = Resolution {
        discards: vec![(id, version)],
        ..Resolution::new(body, Sequel::Command(line))
    };
    // Saving comes second, because it overwrites the very text that the user has asked for.
    let steps = vec![
        Step::new("Discard and reload", Invocation::Resolve(discard)),
        Step::command("Save instead", body, "Put"),
    ];
    let title = format!("{name} has unsaved changes");
    let detail = "Undo brings them back after a reload.".into();
    Err(obstacle::ask(cx, title, detail, steps))
}

/// Returns whether some unsaved text has no file to be saved to.
pub(super) fn has_unnamed(env: &Env<'_>) -> bool {
    env.state().buffers().any(|(_, buffer)| {
        buffer.is_modified() && buffer.name().is_empty() && !buffer.text().is_empty()
    })
}
