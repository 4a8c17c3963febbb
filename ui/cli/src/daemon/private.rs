//! The warning that stopping the daemon drops unsaved private text.

use apex_replica::ids::SessionId;
use apex_replica::model::entry::AttachmentKind;
use apex_replica::protocol::v2::extension::Request;
use apex_replica::protocol::v2::extension::typed::Lines;

use crate::ask::Asker;
use crate::error::CliError;
use crate::output::complain;

/// Warns about each unsaved private buffer. On a terminal, asks first, even if a UI is listed:
/// one that was killed stays listed for its grace time. A daemon that cannot answer must still be
/// stoppable, so its errors are ignored.
pub(super) async fn warn(asker: &mut Asker) -> Result<(), CliError> {
    let mut is_at_risk = false;
    for session in asker.sessions().await.unwrap_or_default() {
        let mut clients = session.attachments.iter();
        let has_ui = clients.any(|(_, kind, ..)| *kind == AttachmentKind::Ui);
        let fate = if has_ui {
            "survives only if its UI keeps running until the daemon is back"
        } else {
            "is lost when the daemon stops"
        };
        for name in unsaved_private(asker, session.id).await {
            complain(&format!("warning: unsaved private text in {name} {fate}\n"));
            is_at_risk = true;
        }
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
