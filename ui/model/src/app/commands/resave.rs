//! Repeats a save that overtook a tool's command, as in `Rename` followed at once by `Putall`.
//!
//! The first save is not delayed, because the tool may never answer. Any later input cancels the
//! second one, so it writes nothing that the user typed after saving.

use std::collections::BTreeSet;

use apex_core::exec::Invocation;
use apex_core::exec::{Kind, kind_of};
use apex_core::ids::{AttachmentId, BufferId, Millis, Version, ViewId};
use apex_core::model::entry::BufferKind;

use crate::app::tools::{self, ToolCommand};
use crate::app::workspace::Workspace;

/// How long after a save it may be repeated.
const WAIT_MS: u64 = 30_000;

#[derive(Debug, Default)]
pub(crate) struct Resave {
    /// The user's latest command for a tool, until it finishes.
    running: Option<ToolCommand>,
    save: Option<Save>,
    /// Whether the next command takes the place of the running one.
    is_handed_over: bool,
}

#[derive(Debug)]
struct Save {
    invocation: Invocation,
    /// The buffer of a `Put`, or `None` for `Putall`.
    only: Option<BufferId>,
    covered: BTreeSet<(BufferId, Version)>,
    deadline: Millis,
}

impl Resave {
    pub(crate) fn cancel(&mut self) {
        self.save = None;
    }

    /// Keeps the save for the next command, which finishes the job of the running one.
    pub(crate) fn hand_over(&mut self) {
        self.is_handed_over = self.running.take().is_some();
    }

    pub(crate) fn on_command(&mut self, ws: &Workspace, invocation: &Invocation) {
        if !std::mem::take(&mut self.is_handed_over) {
            self.cancel();
        }
        if let Some(command) = ToolCommand::of(ws, invocation) {
            self.running = Some(command);
        } else if self.running.is_some() {
            self.save = Save::of(ws, invocation);
        }
    }

    /// Returns the save to repeat now that a tool has finished the command `name`.
    pub(crate) fn on_finished(
        &mut self,
        ws: &Workspace,
        tool: AttachmentId,
        name: &str,
    ) -> Option<Invocation> {
        self.running
            .take_if(|command| command.name() == name && command.tool == tools::name(ws, tool))?;
        let save = self.save.take()?;
        let has_changed = !unsaved(ws, save.only).is_subset(&save.covered);
        (has_changed && ws.now < save.deadline && ws.session.client.can_lead())
            .then_some(save.invocation)
    }
}

impl Save {
    fn of(ws: &Workspace, invocation: &Invocation) -> Option<Self> {
        let Invocation::Command { view, text } = invocation else {
            return None;
        };
        let only = match kind_of(text.trim()) {
            Kind::Save => Some(ws.state().buffer_of(ViewId::Body(view.window()?))?),
            Kind::SaveAll => None,
            _ => return None,
        };
        Some(Self {
            invocation: invocation.clone(),
            only,
            covered: unsaved(ws, only),
            deadline: ws.now.after(WAIT_MS),
        })
    }
}

fn unsaved(ws: &Workspace, only: Option<BufferId>) -> BTreeSet<(BufferId, Version)> {
    ws.state()
        .buffers()
        .filter(|(id, _)| only.is_none_or(|only| only == *id))
        .filter(|(_, buffer)| buffer.kind() == BufferKind::File && buffer.is_unsaved())
        .map(|(id, buffer)| (id, buffer.version()))
        .collect()
}
