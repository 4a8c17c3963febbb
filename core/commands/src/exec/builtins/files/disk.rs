//! The comparison of a buffer with its file on disk.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::ids::{BufferId, ViewId};
use apex_replica::model::comparison::{Description, Mode};
use apex_replica::model::entry::SaveCause;
use apex_replica::protocol::comparison::{ComparisonRequest, Content, Show};
use apex_replica::protocol::request::{FileRequest, Request};

use crate::exec::builtins::comparisons;
use crate::exec::context::{Context, Purpose};
use crate::exec::env::Env;
use crate::exec::error::Result;

pub(crate) fn comparison(env: &Env<'_>, buffer: BufferId) -> Show {
    let path = env.name(buffer);
    Show {
        description: Description {
            name: name(env, buffer),
            path: path.into(),
            labels: ["on disk".into(), "here".into()],
            ..Description::default()
        },
        sides: [Content::Disk(path.into()), Content::Buffer(buffer)],
        is_private: false,
        mode: Mode::Focus,
    }
}

/// Shows why a save was refused. It takes the keyboard only from a single cursor in that file,
/// which it keeps, so that further typing lands where it would have.
pub(super) fn show_conflict(cx: &mut Context<'_>, buffer: BufferId, cause: SaveCause) -> Result {
    if !comparisons::is_available(&cx.env) || cx.env.name(buffer).is_empty() {
        return Ok(());
    }
    let mut show = comparison(&cx.env, buffer);
    show.description.commands = Vec::from(["Merge", "Put!", "Get"].map(String::from));
    show.mode = Mode::Show;
    if let Some(view) = cx.env.focus
        && cx.env.state().buffer_of(view) == Some(buffer)
        && cause != SaveCause::Tool
        && cx.env.selections(view).len() == 1
        && cx.is_awaited()
    {
        let line = cx.env.buffer(view)?.1.text().line_of(cx.env.dot(view).q0);
        show.description.line = u32::try_from(line + 1).unwrap_or(0);
        show.mode = Mode::Focus;
    }
    cx.task().moves_focus = show.mode == Mode::Focus;
    let request = Request::File(FileRequest::Comparison(ComparisonRequest::Show(
        show.into(),
    )));
    // An error, as for a file that is too large, would replace the message that nothing was saved.
    cx.ask(Purpose::Query, request, |_, _| Ok(()))
}

/// Closes the comparison, which a save or a reload has outdated. Returns to the file's own window
/// if it had the focus.
pub(crate) fn close(cx: &mut Context<'_>, buffer: BufferId) -> Result {
    let name = name(&cx.env, buffer);
    let focused = cx
        .env
        .focus
        .and_then(|it| cx.env.state().comparison_of(it.window()?));
    let own = cx.env.state().own_windows_of(buffer).next();
    if let Some((focused, own)) = focused.zip(own)
        && focused.description.name == name
    {
        cx.select(
            ViewId::Body(own),
            cx.env.dot(ViewId::Body(focused.windows[1])),
        )?;
        cx.focus(ViewId::Body(own), 1)?;
    }
    comparisons::close(cx, &name)
}

/// Returns the body whose file a command means. In a fixed side, that is the other side.
pub(crate) fn file_body(env: &Env<'_>, view: ViewId) -> Result<ViewId> {
    let window = env.window(view)?;
    let sides = env.state().comparison_of(window).map(|it| it.windows);
    let is_live = |view: &ViewId| env.buffer(*view).is_ok_and(|(_, it)| !it.is_fixed());
    let mut bodies = [window]
        .into_iter()
        .chain(sides.into_iter().flatten())
        .map(ViewId::Body);
    Ok(bodies.find(is_live).unwrap_or(ViewId::Body(window)))
}

fn name(env: &Env<'_>, buffer: BufferId) -> String {
    format!("{}+Diff", env.name(buffer))
}
