//! Selects one session per project root.

use apex_client::link::LinkError;
use apex_config::settings;
use apex_replica::protocol::request::DaemonRequest;

use crate::ask::{Asker, Context, Missing};
use crate::error::CliError;

/// Returns whether the settings file turns `session.per-project` on. The daemon reports its errors.
pub(super) fn is_default() -> bool {
    let file = super::set::file::read(&mut Vec::new());
    let value = file.values.get(settings::PER_PROJECT);
    value.is_some_and(|value| settings::truth(value) == Some(true))
}

/// Switches the context to the session of the project that contains `path`.
pub(super) async fn select(
    context: &mut Context,
    path: String,
    missing: Missing,
) -> Result<(), CliError> {
    let mut asker = match Asker::connect(context, missing).await {
        // The command itself reports that no daemon runs, if it needs one.
        Err(CliError::Link(LinkError::NoDaemon { .. })) => return Ok(()),
        connected => connected?,
    };
    let request = DaemonRequest::find_project(path);
    let project = asker.ask_typed("the project lookup", request).await?;
    context.session = project.session;
    context.first.replace(Some(asker));
    Ok(())
}
