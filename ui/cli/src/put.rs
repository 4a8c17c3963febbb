//! `apex put`: writes a buffer to its file, as the command Put does.

use apex_replica::model::proposal::Refusal;
use apex_replica::protocol::exec::{Mode, Packet, Submission};
use apex_replica::protocol::request::CommandRequest;
use apex_replica::protocol::wording::advice;
use apex_replica::protocol::{BufferInfo, ErrorCode};
use apex_replica::replica::windows;

use crate::ask::{Asker, Context, Missing};
use crate::error::CliError;
use crate::follow::Following;

/// Saves a buffer to its file; fails if the buffer is edited at the same time.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    /// The buffer's id or name (an absolute path, or relative to the working directory).
    #[arg(value_parser = super::place::name_parser())]
    pub(super) buffer: String,
    /// Saves even if the file was changed, renamed or deleted on disk, as Put! does.
    #[arg(long)]
    force: bool,
}

/// Runs the command.
///
/// # Errors
/// [`CliError`].
pub(super) async fn run(context: &Context, arguments: &Arguments) -> Result<(), CliError> {
    let mut asker = Asker::connect(context, Missing::Fail).await?;
    let (context, info) = &super::lookup::buffer(&mut asker, context, &arguments.buffer).await?;
    let mut following = Following::join(asker, context, "put").await?;
    let written = if arguments.force {
        force_put(&mut following, info).await
    } else {
        put(&mut following, info).await
    };
    let left = following.leave().await;
    written.and(left)
}

async fn put(following: &mut Following, info: &BufferInfo) -> Result<(), CliError> {
    let written = following.put(info.id, info.version).await;
    let is_open = following.node().state().buffer(info.id).is_some();
    match following.file_error() {
        // The daemon's advice is for a user of the editor.
        Some(error) if error.code == ErrorCode::NotFound && is_open => {
            let problem = advice::without_last(&error.message);
            let message = format!("{problem}; `apex put --force` creates it again");
            Err(Refusal::Refused(message).into())
        }
        _ => written,
    }
}

/// Runs `Put!`. A proposal cannot force a save, because tools and agents make those too.
async fn force_put(following: &mut Following, info: &BufferInfo) -> Result<(), CliError> {
    let what = "the save request";
    let Some(window) = windows::window_of_buffer(following.node(), info.id) else {
        let message = format!(
            "{} has no window and was not written; open it first",
            info.name
        );
        return Err(Refusal::Refused(message).into());
    };

    let request = CommandRequest::run(Submission {
        window,
        text: "Put!".into(),
        mode: Mode::Execute,
    });
    let Packet::Finished(report) = following.ask_typed(what, request).await? else {
        return Err(CliError::Unexpected(what));
    };
    match report.error {
        Some(error) => Err(Refusal::Refused(error.message).into()),
        None => Ok(()),
    }
}
