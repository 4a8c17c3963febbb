//! `apex cat`: the bytes of a buffer, as they would be written to its file.

use crate::ask::{Asker, Context, Missing};
use crate::error::CliError;
use crate::output::Output;
use apex_replica::protocol::request::Inspection;

/// Prints the exact contents of a buffer.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    /// The buffer's id or name (an absolute path, or relative to the working directory).
    #[arg(value_parser = super::place::name_parser())]
    pub(super) buffer: String,
}

/// Runs the command.
///
/// # Errors
/// [`CliError`].
pub(super) async fn run(
    context: &Context,
    arguments: &Arguments,
    output: &mut Output,
) -> Result<(), CliError> {
    let mut asker = Asker::connect(context, Missing::Fail).await?;
    let (context, buffer) = &super::lookup::buffer(&mut asker, context, &arguments.buffer).await?;
    let query = Inspection::Text(buffer.id.to_string());
    asker
        .copy("the buffer contents request", context, query, output)
        .await
}
