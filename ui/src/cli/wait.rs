//! `apex --wait FILE`: for programs that want a file edited, as `$EDITOR` is called.

use std::ffi::OsString;

use apex_core::entry::AttachmentKind;
use apex_core::message::Takeover;

use crate::cli::ask::{Asker, Context, Missing};
use crate::cli::error::CliError;
use crate::cli::follow::Following;
use crate::cli::output::Output;
use crate::cli::{open, screen};

/// Shows files where the user is, and waits until he has closed their windows: in the screen that
/// he has, else in one of their own, which he leaves.
///
/// # Errors
/// [`CliError`].
pub(super) async fn run(
    context: &Context,
    files: &[OsString],
    is_private: bool,
    output: &mut Output,
) -> Result<(), CliError> {
    if files.is_empty() {
        return Err(CliError::Usage("--wait needs at least one file".into()));
    }
    let places = files.iter().map(|file| context.place(file));
    let places: Vec<_> = places.collect::<Result<_, _>>()?;
    let mut asker = Asker::connect(context, Missing::Start).await?;
    let sessions = asker.sessions().await?;
    let here = sessions.iter().find(|info| info.label == context.session);
    let has_screen = here.is_some_and(|info| {
        let mut parties = info.attachments.iter();
        parties.any(|(_, kind, _, leads)| *kind == AttachmentKind::Ui && *leads)
    });
    if !has_screen {
        return Box::pin(screen::run(
            context,
            Takeover::Transfer,
            files,
            is_private,
            output,
        ))
        .await;
    }
    let mut following = Following::join(asker, context, "wait").await?;
    let mut buffers = Vec::with_capacity(places.len());
    for place in &places {
        buffers.push(open::open(&mut following, place, is_private).await?);
    }
    following
        .until(|node| {
            let mut buffers = buffers.iter();
            buffers.all(|buffer| node.window_of_buffer(*buffer).is_none())
        })
        .await?;
    following.leave().await
}
