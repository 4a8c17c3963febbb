//! The files that `apex --wait` waits for. It is either this UI, which exits once their windows are
//! closed, or another process, which lists them in a record.

use apex_core::ids::{AttachmentId, BufferId, ViewId};
use apex_core::model::records::AWAITED;
use apex_core::protocol::v2::ClientMessage;

use crate::app::events::Exit;
use crate::app::workspace::Workspace;

pub(crate) const ABORTED: &str = "the edit was aborted";

#[derive(Debug, Default)]
pub(crate) struct Awaited {
    /// The focus before the first file was shown.
    previous: Option<ViewId>,
    is_done: bool,
}

impl Awaited {
    /// Awaits the files in the views that start-up has focused. Several can arrive in one step.
    pub(crate) fn note_opened(&mut self, ws: &mut Workspace, focused: &[ViewId]) {
        for view in focused {
            // The buffer's name may differ from the argument if the file is open through a link.
            let buffer = ws.state().buffer_of(*view);
            ws.awaited.extend(buffer);
        }
        if ws.awaited.is_empty() {
            self.previous = ws.focus;
        }
    }

    pub(crate) fn exit_if_closed(&mut self, ws: &mut Workspace) {
        let is_open = |buffer: &BufferId| ws.node().window_of_buffer(*buffer).is_some();
        if self.is_done
            || !ws.is_aborted && ws.awaited.iter().any(is_open)
            || ws.is_aborted && ws.awaited.iter().all(is_open)
        {
            return;
        }
        self.is_done = true;
        if let Some(view) = self.previous.filter(|view| ws.text(*view).is_some()) {
            ws.set_focus(view);
        }
        let exit = if ws.awaited.is_empty() {
            Exit::Fail(
                ws.last_error()
                    .unwrap_or_else(|| "the file was not opened".into()),
            )
        } else {
            Exit::Leave(String::new())
        };
        ws.exit = Some(exit);
    }
}

/// Returns whether a program waits for the windows of a buffer to be closed.
pub(crate) fn is_awaited(ws: &Workspace, buffer: BufferId) -> bool {
    ws.awaited.contains(&buffer) || waiters(ws, buffer).next().is_some()
}

/// Makes the programs that wait for a buffer fail.
pub(crate) fn abort(ws: &mut Workspace, buffer: BufferId) {
    ws.is_aborted |= ws.awaited.contains(&buffer);
    for waiter in waiters(ws, buffer).collect::<Vec<_>>() {
        let op = AWAITED.at(waiter).clear().into();
        ws.session
            .request(|request| ClientMessage::MetaRequest { request, op });
    }
}

/// Ends this UI with a failure.
pub(crate) fn fail(ws: &mut Workspace) {
    ws.is_aborted = true;
    ws.leave("");
}

fn waiters(ws: &Workspace, buffer: BufferId) -> impl Iterator<Item = AttachmentId> {
    let meta = ws.state().meta();
    let all = AWAITED
        .members(meta)
        .filter(move |(_, buffers)| buffers.contains(&buffer));
    all.map(|(waiter, _)| waiter)
        .filter(|waiter| meta.attachments.contains_key(waiter))
}
