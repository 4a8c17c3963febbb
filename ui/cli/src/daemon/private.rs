//! Keeps a stop of the daemon from dropping unsaved private text, which no journal has.

use apex_replica::ids::SessionId;
use apex_replica::model::proposal::Refusal;
use apex_replica::protocol::v2::extension::Request;
use apex_replica::protocol::v2::extension::typed::Lines;

use crate::ask::Asker;
use crate::error::CliError;
use crate::output::{can_ask, complain};
use crate::status;

/// Warns about each unsaved private buffer, and on a terminal asks. Without one, it fails unless a
/// UI has the text too. A daemon that cannot answer must still be stoppable, so its errors are
/// ignored.
pub(super) async fn check(asker: &mut Asker) -> Result<(), CliError> {
    let Ok(daemon) = status::figures(asker).await else {
        return Ok(());
    };

    let mut is_at_risk = false;
    let mut is_only_copy = false;
    for session in daemon.sessions {
        let has_ui = session.has_connected_ui();
        let fate = if has_ui {
            "survives only if its UI keeps running until the daemon is back"
        } else {
            "is lost when the daemon stops"
        };
        for name in unsaved_private(asker, session.id).await {
            complain(&format!("warning: unsaved private text in {name} {fate}\n"));
            is_at_risk = true;
            is_only_copy |= !has_ui;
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

/// Returns the names of a session's unsaved private buffers.
pub(crate) async fn unsaved_private(asker: &mut Asker, session: SessionId) -> Vec<String> {
    let request = Request::unsaved_private(session);
    match asker.ask_typed("the private buffer request", request).await {
        Ok(Lines(names)) => names,
        Err(_) => Vec::new(),
    }
}
