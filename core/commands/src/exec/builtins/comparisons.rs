//! How built-in commands open and close comparisons.

use alloc::boxed::Box;

use apex_replica::ids::BufferId;
use apex_replica::model::comparison::Mode;
use apex_replica::protocol::Answer;
use apex_replica::protocol::comparison::{ComparisonRequest, Show};
use apex_replica::protocol::request::{FileRequest, Request};
use apex_replica::replica::windows::sides;

use crate::exec::context::{Context, Purpose, ThenWith};
use crate::exec::effect::Effect;
use crate::exec::env::Env;
use crate::exec::error::Result;

/// Returns whether the daemon can be asked for a comparison now.
pub(crate) fn is_available(env: &Env<'_>) -> bool {
    !env.is_offline()
}

pub(crate) fn show(cx: &mut Context<'_>, show: Show) -> Result {
    let mode = show.mode;
    ask(
        cx,
        mode,
        Request::File(FileRequest::Comparison(ComparisonRequest::Show(Box::new(
            show,
        )))),
    )
}

/// Sends a request that the daemon answers by showing a comparison.
pub(crate) fn ask(cx: &mut Context<'_>, mode: Mode, request: Request) -> Result {
    cx.task().moves_focus = mode == Mode::Focus;
    cx.ask(Purpose::Query, request, move |cx, reply| {
        reply.answer?;
        if mode == Mode::Focus {
            cx.task().focused = cx.env.focus;
        }
        Ok(())
    })
}

/// Continues with a file's buffer, without opening a window. The daemon unloads it when it has
/// been compared and has no window left.
pub(crate) fn with_file(cx: &mut Context<'_>, path: &str, then: impl ThenWith<BufferId>) -> Result {
    let message = FileRequest::Open {
        directory: "/".into(),
        path: path.into(),
    };
    cx.ask(Purpose::Query, message, |cx, reply| match reply.answer? {
        Answer::Opened { buffer, .. } => then(cx, buffer),
        _ => Ok(()),
    })
}

/// Closes the built-in comparisons with a name, in every UI.
pub(crate) fn close(cx: &mut Context<'_>, name: &str) -> Result {
    if !cx.env.is_leading() {
        return Ok(());
    }
    let node = cx.env.node_mut();
    if sides::end(node, |it| {
        it.description.name == name && it.description.tool.is_empty()
    })? {
        cx.emit(Effect::Closed);
    }
    Ok(())
}
