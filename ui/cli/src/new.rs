//! `apex new`: makes a session, which the daemon lays out, on the working directory.

use apex_replica::protocol::request::DaemonRequest;

use crate::ask::{Asker, Context, Missing};
use crate::error::CliError;
use crate::follow::Following;

/// Creates a session that shows the working directory, without starting a UI.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    /// An unused name for the session.
    name: String,
}

/// Runs the command.
///
/// # Errors
/// [`CliError`].
pub(super) async fn run(context: &Context, arguments: &Arguments) -> Result<(), CliError> {
    let mut asker = Asker::connect(context, Missing::Start).await?;
    let label = arguments.name.clone();
    asker
        .order(
            "the new session request",
            DaemonRequest::CreateSession(label),
        )
        .await?;
    let context = context.in_session(&arguments.name);
    let mut following = Following::join(asker, &context, "new").await?;
    following.begin_in(&context).await?;
    following.leave().await
}
