//! Keeps a stop of the daemon from dropping unsaved private text, which no journal has.

use apex_replica::model::proposal::Refusal;

use crate::error::CliError;
use crate::incumbent::Incumbent;
use crate::output::{can_ask, complain};

/// Warns about each unsaved private buffer, and on a terminal asks. Without one, it fails unless a
/// UI can restore the text. A daemon with a stuck session must still be stoppable.
pub(super) fn check(daemon: &Incumbent) -> Result<(), CliError> {
    let mut is_at_risk = false;
    let mut is_only_copy = false;
    for session in daemon.stakes() {
        let can_be_restored = session.has_ui && daemon.is_compatible();
        let fate = if can_be_restored {
            "survives only if its UI keeps running until the daemon is back"
        } else {
            "is lost when the daemon stops"
        };
        for name in &session.unsaved_private {
            complain(&format!("warning: unsaved private text in {name} {fate}\n"));
            is_at_risk = true;
            is_only_copy |= !can_be_restored;
        }
    }

    if is_only_copy && !can_ask() {
        let message = "the daemon was not stopped, because it has the only copy of that text; \
                       save it, or use --force to discard it";
        return Err(Refusal::Refused(message.into()).into());
    }
    if is_at_risk {
        super::terminals::confirm()?;
    }
    Ok(())
}
