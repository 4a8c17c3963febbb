//! Exits a UI that `apex --wait` started, once the windows of its files are closed.

use std::collections::BTreeSet;

use apex_core::ids::{BufferId, ViewId};

use crate::app::commands::Commands;
use crate::app::events::Exit;
use crate::app::workspace::Workspace;

#[derive(Debug, Default)]
pub(crate) struct Awaited {
    buffers: BTreeSet<BufferId>,
    /// How many files have been shown.
    shown_count: usize,
    /// The focus before the first of them.
    previous: Option<ViewId>,
    is_done: bool,
}

impl Awaited {
    pub(crate) fn note_opened(&mut self, ws: &Workspace, commands: &Commands) {
        let count = commands.tally().focused;
        if count == 0 {
            self.previous = ws.focus;
        } else if count > std::mem::replace(&mut self.shown_count, count) {
            // The buffer's name may differ from the argument if the file is open through a link.
            self.buffers
                .extend(ws.focus.and_then(|view| ws.state().buffer_of(view)));
        }
    }

    pub(crate) fn exit_if_closed(&mut self, ws: &mut Workspace) {
        let is_open = |buffer: &BufferId| ws.node().window_of_buffer(*buffer).is_some();
        if self.is_done || self.buffers.iter().any(is_open) {
            return;
        }
        self.is_done = true;
        if let Some(view) = self.previous.filter(|view| ws.text(*view).is_some()) {
            ws.set_focus(view);
        }
        let exit = if self.buffers.is_empty() {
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
