//! `apex put`: writes a buffer to its file, as the command Put does.

use crate::ask::{Asker, Context, Missing};
use crate::error::CliError;
use crate::follow::Following;

/// Saves a buffer to its file; fails if the buffer is edited at the same time.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    /// The buffer's id or name (an absolute path, or relative to the working directory).
    #[arg(value_parser = super::place::name_parser())]
    buffer: String,
}

/// Runs the command.
///
/// # Errors
/// [`CliError`].
pub(super) async fn run(context: &Context, arguments: &Arguments) -> Result<(), CliError> {
    let mut asker = Asker::connect(context, Missing::Fail).await?;
    let info = &super::lookup::buffer(&mut asker, context, &arguments.buffer).await?;
    let mut following = Following::join(asker, context, "put").await?;
    let written = following.put(info.id, info.version, &info.name).await;
    let left = following.leave().await;
    written.and(left)
}
