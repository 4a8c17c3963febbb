//! `apex import`: a session out of a file that `apex export` wrote.

use apex_replica::protocol::Answer;
use apex_replica::protocol::request::DaemonRequest;

use crate::ask::{Asker, Context, Missing};
use crate::error::CliError;
use crate::output::Output;

/// How long the daemon may take to read a file and to keep what is in it, in seconds.
const IMPORT_SECONDS: u64 = 600;

/// Creates a session from a file written by `apex export`, and prints its name.
///
/// The new session has the exported buffers, windows and undo history, but no clients or running
/// commands. Each import creates a separate session.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    /// The exported file.
    #[arg(value_parser = super::place::name_parser())]
    file: String,
    /// An unused name for the session (default: its original name, with a number added if that is
    /// in use).
    #[arg(long)]
    name: Option<String>,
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
    let path = context.absolute(&arguments.file)?;
    let label = arguments.name.clone();
    let mut asker = Asker::connect(context, Missing::Start).await?;
    let what = "the import request";
    let import = DaemonRequest::ImportSession(path, label);
    match asker.ask_for((what, IMPORT_SECONDS), import).await? {
        Answer::Lines(lines) => lines.iter().try_for_each(|line| output.line(line)),
        _ => Err(CliError::Unexpected(what)),
    }
}
