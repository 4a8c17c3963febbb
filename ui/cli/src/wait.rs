//! `apex --wait FILE`: for programs that want a file edited, as `$EDITOR` is called.

mod refresh;
mod temporary;

use std::io::{self, IsTerminal as _};

use apex_replica::ids::{BufferId, SERVER};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::{AttachmentKind, SaveCause};
use apex_replica::model::records::AWAITED;
use apex_replica::protocol::{ErrorCode, ErrorMessage};
use apex_replica::replica::node::Node;
use apex_replica::replica::windows;
use apex_replica::text::name::list;

use crate::ask::{Asker, Context, Missing};
use crate::error::CliError;
use crate::follow::Following;
use crate::output::{Output, complain};
use crate::project::{Need, Subject};
use crate::{open, screen, status};

/// Returns the need of a call that waits for the user. Its files do not count, because they are
/// often temporary ones outside the project.
pub(super) fn need() -> Need {
    match has_terminal() {
        true => Subject::Nothing.opening(),
        false => Subject::RunningUi.existing(Missing::Start),
    }
}

fn has_terminal() -> bool {
    io::stdin().is_terminal() && io::stdout().is_terminal()
}

/// Shows files as they are on disk, and waits until their windows are closed.
///
/// A call from a terminal gets a UI of its own, unless it comes from inside the session.
///
/// # Errors
/// [`CliError`].
pub(super) async fn run(
    context: &Context,
    mut request: screen::Request,
    is_inside: bool,
    output: &mut Output,
) -> Result<(), CliError> {
    if request.places.is_empty() {
        return Err(CliError::Usage("--wait needs at least one file".into()));
    }
    let mut asker = Asker::connect(context, Missing::Start).await?;
    Box::pin(temporary::mark(context, &request.places)).await?;
    for place in &mut request.places {
        Box::pin(refresh::run(&mut asker, context, place)).await?;
    }
    if needs_own_ui(&mut asker, context, is_inside).await? {
        context.first.replace(Some(asker));
        return Box::pin(screen::run(context, request, output)).await;
    }
    Box::pin(in_running_ui(asker, context, &request, is_inside)).await
}

/// Returns whether a call that waits for the user must start a UI.
pub(super) async fn needs_own_ui(
    asker: &mut Asker,
    context: &Context,
    is_inside: bool,
) -> Result<bool, CliError> {
    Ok(!is_inside && has_terminal() || !has_leading_ui(asker, context, is_inside).await?)
}

/// A UI that has died keeps the lead for a while, so the leader counts only while it is connected.
/// A call from inside the session has no other screen, and waits for it to return.
async fn has_leading_ui(
    asker: &mut Asker,
    context: &Context,
    is_inside: bool,
) -> Result<bool, CliError> {
    let sessions = status::figures(asker).await?.sessions;
    let here = sessions.iter().find(|info| info.label == context.session);
    Ok(here.is_some_and(|info| {
        info.attachments.iter().any(|it| {
            it.kind == AttachmentKind::Ui && it.is_leading && (it.queue.is_some() || is_inside)
        })
    }))
}

async fn in_running_ui(
    asker: Asker,
    context: &Context,
    request: &screen::Request,
    is_inside: bool,
) -> Result<(), CliError> {
    let mut following = Following::join(asker, context, "wait").await?;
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
    // The output of the session's own commands would open a panel over the file.
    if !is_inside || io::stderr().is_terminal() {
        let paths: Vec<_> = request.places.iter().map(|place| &place.path).collect();
        let session = &context.session;
        complain(&format!(
            "apex: waiting until you close {} in session {session}\n",
            list(&paths)
        ));
    }
    let ending = until_closed(&mut following, &buffers, is_inside).await?;
    following.leave().await?;
    match ending {
        Ending::Finished => Ok(()),
        Ending::Aborted => Err(CliError::from_status(1)),
        Ending::Unsaved => Err(CliError::Answer(ErrorMessage::new(
            ErrorCode::Withdrawn,
            "the last UI exited before the file was saved; start apex and try again",
        ))),
    }
}

enum Ending {
    Finished,
    Aborted,
    /// No UI is left, and a file was neither saved nor closed.
    Unsaved,
}

/// Waits until the windows of some buffers are closed, or the last UI has exited. A call from
/// inside the session outlives that UI, like the terminal in which it runs.
async fn until_closed(
    following: &mut Following,
    buffers: &[BufferId],
    is_inside: bool,
) -> Result<Ending, CliError> {
    let record = AWAITED.at(following.attachment());
    let is_aborted = |node: &Node| record.get(node.state().meta()).is_none();
    let is_closed = |node: &Node, id: &BufferId| windows::window_of_buffer(node, *id).is_none();
    following
        .until(|node| {
            is_aborted(node)
                || buffers.iter().all(|id| is_closed(node, id))
                || !is_inside && !has_ui(node)
        })
        .await?;
    let node = following.node();
    let ending = if is_aborted(node) {
        Ending::Aborted
    } else if buffers
        .iter()
        .all(|id| is_closed(node, id) || is_saved(node, *id))
    {
        Ending::Finished
    } else {
        Ending::Unsaved
    };
    following
        .request("the setting", record.clear().into())
        .await?;
    Ok(ending)
}

pub(super) fn has_ui(node: &Node) -> bool {
    let mut attachments = node.state().meta().attachments.iter();
    attachments.any(|(id, it)| *id != SERVER && it.kind == AttachmentKind::Ui)
}

/// Returns whether a buffer's text has been written since the file was read.
fn is_saved(node: &Node, id: BufferId) -> bool {
    let buffer = node.state().buffer(id).filter(|it| !it.is_modified());
    buffer
        .and_then(Buffer::saved)
        .is_some_and(|saved| saved.cause != SaveCause::Load)
}
