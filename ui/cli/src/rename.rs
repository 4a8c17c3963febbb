//! `apex rename`: gives a session another name.

use apex_replica::protocol::request::DaemonRequest;

use crate::ask::{Asker, Context, Missing};
use crate::error::CliError;

/// Renames a session.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    /// The current name.
    old: String,
    /// The new name, which must not be in use.
    new: String,
}

/// Runs the command.
///
/// # Errors
/// [`CliError`].
pub(super) async fn run(context: &Context, arguments: &Arguments) -> Result<(), CliError> {
    let named = context.in_session(&arguments.old);
    let mut asker = Asker::connect(&named, Missing::Fail).await?;
    asker.check_session(&named).await?;
    let (label, new_label) = (named.session, arguments.new.clone());
    asker
        .order(
            "the rename request",
            DaemonRequest::RenameSession(label, new_label),
        )
        .await
        .map(drop)
}
