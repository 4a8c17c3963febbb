//! `apex --wait FILE`: for programs that want a file edited, as `$EDITOR` is called.

use apex_core::ids::ViewId;
use apex_core::model::entry::AttachmentKind;
use apex_core::model::proposal::Change;

use crate::cli::ask::{Asker, Context, Missing};
use crate::cli::error::CliError;
use crate::cli::follow::Following;
use crate::cli::output::Output;
use crate::cli::place::Place;
use crate::cli::screen::FileOptions;
use crate::cli::{open, screen};

/// Shows files in the leading UI, or else in a new one, and waits until their windows are closed.
///
/// # Errors
/// [`CliError`].
pub(super) async fn run(
    context: &Context,
    places: Vec<Place>,
    options: FileOptions,
    output: &mut Output,
) -> Result<(), CliError> {
    if places.is_empty() {
        return Err(CliError::Usage("--wait needs at least one file".into()));
    }
    let mut asker = Asker::connect(context, Missing::Start).await?;
    let sessions = asker.sessions().await?;
    let here = sessions.iter().find(|info| info.label == context.session);
    let has_screen = here.is_some_and(|info| {
        let mut parties = info.attachments.iter();
        parties.any(|(_, kind, _, leads)| *kind == AttachmentKind::Ui && *leads)
    });
    if !has_screen {
        let request = screen::Request {
            options,
            ..screen::Request::new(places)
        };
        return Box::pin(screen::run(context, request, output)).await;
    }
    let mut following = Following::join(asker, context, "wait").await?;
    let previous = following.node().focus_view().and_then(ViewId::window);
    let mut buffers = Vec::with_capacity(places.len());
    for place in &places {
        buffers.push(open::open(&mut following, place, options.is_private).await?);
    }
    following
        .until(|node| {
            let mut buffers = buffers.iter();
            buffers.all(|buffer| node.window_of_buffer(*buffer).is_none())
        })
        .await?;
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
    following.leave().await
}
