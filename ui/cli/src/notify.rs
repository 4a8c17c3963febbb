//! `apex notify`: tells the user of a session something.

use apex_replica::ids::NoticeId;
use apex_replica::model::entry::MetaOp;

use crate::ask::Context;
use crate::error::CliError;
use crate::join::Joined;

/// Shows a notice in the session's UIs.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    /// The message.
    text: String,
    /// The severity.
    #[arg(long, value_enum, default_value = "information")]
    level: Level,
}

/// The severity of a notice.
#[derive(Clone, Copy, Debug, clap::ValueEnum)]
enum Level {
    /// Debugging detail.
    Debug,
    /// General information.
    Information,
    /// A possible problem.
    Warning,
    /// A failure.
    Error,
}

/// Runs the command.
///
/// # Errors
/// [`CliError`].
pub(super) async fn run(context: &Context, arguments: &Arguments) -> Result<(), CliError> {
    let mut joined = Joined::join(context, "notify").await?;
    let op = MetaOp::Notify {
        notice: NoticeId::default(),
        owner: joined.attachment(),
        level: arguments.level as u8,
        text: arguments.text.clone(),
    };
    joined.request("the notice", op).await?;
    joined.leave().await
}
