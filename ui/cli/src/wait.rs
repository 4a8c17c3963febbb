//! `apex --wait FILE`: for programs that want a file edited, as `$EDITOR` is called.

use apex_core::ids::{BufferId, ViewId};
use apex_core::model::entry::AttachmentKind;
use apex_core::model::proposal::Change;
use apex_core::model::records::AWAITED;
use apex_core::replica::node::Node;

use crate::ask::{Asker, Context, Missing};
use crate::error::CliError;
use crate::follow::Following;
use crate::output::Output;
use crate::{open, screen, status};

/// Shows files in the leading UI, or else in a new one, and waits until their windows are closed.
///
/// A UI that has died keeps the lead for a while, so the leader counts only while it is connected.
/// A call from inside the session (`is_inside`) has no other screen, and waits for it to return.
///
/// # Errors
/// [`CliError`].
pub(super) async fn run(
    context: &Context,
    request: screen::Request,
    is_inside: bool,
    output: &mut Output,
) -> Result<(), CliError> {
    if request.places.is_empty() {
        return Err(CliError::Usage("--wait needs at least one file".into()));
    }
    let mut asker = Asker::connect(context, Missing::Start).await?;
    let sessions = status::figures(&mut asker).await?.sessions;
    let here = sessions.iter().find(|info| info.label == context.session);
    let has_screen = here.is_some_and(|info| {
        let mut parties = info.attachments.iter();
        parties.any(|it| {
            it.kind == AttachmentKind::Ui && it.is_leading && (it.queue.is_some() || is_inside)
        })
    });
    if !has_screen {
        return Box::pin(screen::run(context, request, output)).await;
    }
    let mut following = Following::join(asker, context, "wait").await?;
    let previous = following.node().focus_view().and_then(ViewId::window);
    let mut buffers = Vec::with_capacity(request.places.len());
    for place in &request.places {
        let opened = following
            .open_as(&place.path, request.options.is_private)
            .await?;
        buffers.push(opened.buffer);
        // The UI must know that the file is awaited before the user can close it.
        let listing = AWAITED.at(following.attachment()).set(buffers.clone());
        following.request("the setting", listing.into()).await?;
        open::show(&mut following, place, opened).await?;
    }
    let is_aborted = until_closed(&mut following, &buffers).await?;
    let node = following.node();
    let unfocused =
        previous.filter(|window| node.focus_view().and_then(ViewId::window) != Some(*window));
    if let Some(buffer) = unfocused.and_then(|window| node.state().buffer_of(ViewId::Body(window)))
    {
        // The edit has succeeded even if that window closes meanwhile.
        drop(
            following
                .propose(vec![Change::Show {
                    buffer,
                    address: String::new(),
                }])
                .await,
        );
    }
    following.leave().await?;
    if is_aborted {
        Err(CliError::from_status(1))
    } else {
        Ok(())
    }
}

/// Waits until the windows of some buffers are closed. Returns whether the user aborted the edit.
async fn until_closed(following: &mut Following, buffers: &[BufferId]) -> Result<bool, CliError> {
    let record = AWAITED.at(following.attachment());
    let is_listed = |node: &Node| record.get(node.state().meta()).is_some();
    let is_closed = |node: &Node, buffer: &BufferId| node.window_of_buffer(*buffer).is_none();
    following
        .until(|node| match is_listed(node) {
            true => buffers.iter().all(|buffer| is_closed(node, buffer)),
            false => buffers.iter().any(|buffer| is_closed(node, buffer)),
        })
        .await?;
    let is_aborted = !is_listed(following.node());
    following
        .request("the setting", record.clear().into())
        .await?;
    Ok(is_aborted)
}
