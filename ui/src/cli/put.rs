//! `apex put`: writes a buffer to its file, as the command Put does.
//!
//! The leader's decision comes before the file is written, so the command follows the session: it
//! is done when the buffer's log says `Saved`, and has failed when `+Errors` of the file's
//! directory says why.

use apex_core::entry::{BufferOp, Op};
use apex_core::ids::Shard;
use apex_core::log::Record;
use apex_core::message::BufferInfo;
use apex_core::proposal::{Change, Refusal};

use crate::cli::ask::{Asker, Context, Missing};
use crate::cli::error::CliError;
use crate::cli::follow::Following;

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
    let written = put(&mut following, info).await;
    let left = following.leave().await;
    written.and(left)
}

async fn put(following: &mut Following, info: &BufferInfo) -> Result<(), CliError> {
    let (buffer, version) = (info.id, info.version);
    following
        .propose(vec![Change::Put { buffer, version }])
        .await?;
    loop {
        let record = following.record("the put").await?;
        if is_saved(&record, info) {
            return Ok(());
        }
        if let Some(words) = following.complaint(&record, &info.name) {
            return Err(Refusal::Refused(words).into());
        }
    }
}

fn is_saved(record: &Record, info: &BufferInfo) -> bool {
    matches!(
        &record.entry.op,
        Op::Buffer(BufferOp::Saved(saved))
            if record.shard == Shard::Buffer(info.id) && saved.version >= info.version
    )
}
