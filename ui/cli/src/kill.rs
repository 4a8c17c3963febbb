//! `apex kill`: ends a session, whose name must be spelled out.

use apex_client::client::spool::Orphan;
use apex_client::keep::spool_dir;
use apex_replica::protocol::request::DaemonRequest;

use crate::ask::{Asker, Context};
use crate::daemon::start_for_terminals;
use crate::error::CliError;

/// Deletes a session, including its unsaved changes.
///
/// Leaving with Exit or closing the terminal never deletes a session.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    /// The session to delete; --session and $APEX_SESSION are ignored.
    #[arg(value_name = "SESSION")]
    name: String,
}

/// Runs the command.
///
/// # Errors
/// [`CliError`].
pub(super) async fn run(context: &Context, arguments: &Arguments) -> Result<(), CliError> {
    let named = context.in_session(&arguments.name);
    let mut asker = Asker::connect(&named, start_for_terminals(context)).await?;
    asker.check_session(&named).await?;
    let label = named.session.clone();
    let sessions = asker.sessions().await?.into_iter();
    let session = sessions
        .filter(|of| of.label == label)
        .map(|of| of.id)
        .next();
    asker
        .order("the kill request", DaemonRequest::DeleteSession(label))
        .await?;
    // What screens typed into it last, and nobody has shown since, goes too.
    let spool = spool_dir(named.route.is_remote()).map_err(CliError::System)?;
    let (left, _) = Orphan::find(&spool);
    for orphan in left.into_iter().filter(|of| of.session() == session) {
        orphan.remove().map_err(CliError::System)?;
    }
    Ok(())
}
