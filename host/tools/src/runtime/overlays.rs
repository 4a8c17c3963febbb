//! The overlays of one tool instance: which UI shows what, and the updates of the current call.

use std::collections::{BTreeMap, VecDeque};
use std::sync::atomic::{AtomicU64, Ordering};

use apex_daemon::channels::tool_channel::Channel;
use apex_replica::ids::{AttachmentId, RequestId};
use apex_replica::model::entry::Exec;
use apex_replica::protocol::channel::{ToTool, ToUi};
use apex_replica::protocol::overlay::{CompletionRequest, Event, Obstacle, ToolQuestion, Update};

use super::bindings::{Code, Result};

/// How many commands, and how many completion requests, a tool can still respond to.
const RECENT_COUNT_MAX: usize = 16;
const UPDATES_PER_CALL_MAX: usize = 1024;
/// The most bytes in the updates of one call, and in the items of one picker.
pub(super) const TOTAL_LEN_MAX: usize = 24 << 20;
const UPDATE_LEN_MAX: usize = 3 << 20;

/// Returns an id that no earlier instance has used, so that late input cannot be misdirected.
pub(super) fn next_id() -> u64 {
    static LAST: AtomicU64 = AtomicU64::new(0);
    LAST.fetch_add(1, Ordering::Relaxed) + 1
}

/// An open prompt or picker.
#[derive(Clone, Debug, Default)]
pub(super) struct Dialog {
    pub(super) id: u64,
    /// The command that opened it.
    pub(super) call: u64,
    /// `None` for a prompt.
    pub(super) directory: Option<String>,
    pub(super) generation: u64,
    pub(super) item_count: usize,
    pub(super) items_len: usize,
}

/// A completion request, under the id that the tool knows.
#[derive(Clone, Copy, Debug)]
pub(super) struct Completing {
    id: u64,
    pub(super) ui: AttachmentId,
    pub(super) request: CompletionRequest,
}

/// The two ids of a request about the text under the pointer.
#[derive(Clone, Copy, Debug)]
struct HoverIds {
    for_tool: u64,
    for_ui: u64,
}

#[derive(Debug)]
pub(super) struct Command {
    call: u64,
    pub(super) ui: AttachmentId,
    /// The id by which the UI knows it.
    pub(super) request: Option<RequestId>,
    /// Taken when the command finishes.
    name: Option<String>,
}

#[derive(Debug, Default)]
pub(super) struct Overlays {
    /// By the UI that shows them.
    pub(super) dialogs: BTreeMap<AttachmentId, Dialog>,
    commands: VecDeque<Command>,
    requests: VecDeque<Completing>,
    /// The last request of each UI.
    hovers: BTreeMap<AttachmentId, HoverIds>,
    /// With the UI that each is for, or `None` for all.
    outbox: Vec<(Option<AttachmentId>, Update)>,
    outbox_len: usize,
    /// The commands of the dialogs and popups in the outbox.
    openers: BTreeMap<u64, RequestId>,
}

impl Overlays {
    /// Notes a command that a UI has run.
    pub(super) fn begin_command(&mut self, name: &str, exec: &Exec, request: Option<RequestId>) {
        self.commands.push_front(Command {
            call: exec.id.raw(),
            ui: exec.asked_by,
            request,
            name: Some(name.into()),
        });
        if self.commands.len() > RECENT_COUNT_MAX {
            // A command in the background outlasts the short ones that follow it.
            let finished = self.commands.iter().rposition(|it| it.name.is_none());
            self.commands.remove(finished.unwrap_or(RECENT_COUNT_MAX));
        }
    }

    pub(super) fn command(&self, call: u64) -> Result<&Command> {
        let found = self.commands.iter().find(|it| it.call == call);
        found.ok_or_else(|| Code::NotFound.error("this needs a command that was run in a UI"))
    }

    /// Passes a command's error to its UI. Returns false if no UI ran it.
    pub(super) fn block(&mut self, call: u64, error: &str, obstacle: Obstacle) -> bool {
        let mut commands = self.commands.iter();
        let found = commands.find(|it| it.call == call);
        let Some((ui, name)) = found.and_then(|it| Some((it.ui, it.name.clone()?))) else {
            return false;
        };
        let blocked = Update::CommandBlocked {
            name,
            error: error.into(),
            obstacle,
        };
        self.outbox.push((Some(ui), blocked));
        true
    }

    pub(super) fn end_command(&mut self, call: u64) {
        if let Some(command) = self.commands.iter_mut().find(|it| it.call == call)
            && let Some(name) = command.name.take()
        {
            let finished = Update::CommandFinished(name);
            self.outbox.push((Some(command.ui), finished));
        }
    }

    /// Opens a dialog in the UI that ran a command.
    pub(super) fn open(
        &mut self,
        call: u64,
        directory: Option<String>,
        update: impl FnOnce(u64) -> Update,
    ) -> Result<u64> {
        let &Command { ui, request, .. } = self.command(call)?;
        let id = next_id();
        let dialog = Dialog {
            id,
            call,
            directory,
            ..Dialog::default()
        };
        self.push(Some(ui), update(id))?;
        self.dialogs.insert(ui, dialog);
        self.openers.extend(request.map(|it| (id, it)));
        Ok(id)
    }

    /// Offers a command's next steps, and gives the question its id.
    pub(super) fn offer(&mut self, call: u64, question: ToolQuestion) -> Result<u64> {
        self.open(call, None, |id| {
            Update::Offer(ToolQuestion { id, ..question })
        })
    }

    pub(super) fn dialog(&self, id: u64) -> Result<(AttachmentId, Dialog)> {
        let found = self.dialogs.iter().find(|(_, dialog)| dialog.id == id);
        let (ui, dialog) =
            found.ok_or_else(|| Code::NotFound.error(format!("overlay {id} is not open")))?;
        Ok((*ui, dialog.clone()))
    }

    pub(super) fn request(&self, id: u64) -> Result<Completing> {
        let found = self.requests.iter().find(|request| request.id == id);
        let stale = || Code::Stale.error(format!("completion request {id} is out of date"));
        found.copied().ok_or_else(stale)
    }

    /// Returns the UI that waits for a hover, and its own id for the request.
    pub(super) fn hover(&self, id: u64) -> Result<(AttachmentId, u64)> {
        match self.hovers.iter().find(|(_, ids)| ids.for_tool == id) {
            Some((ui, ids)) => Ok((*ui, ids.for_ui)),
            None => Err(Code::Stale.error(format!("hover request {id} is out of date"))),
        }
    }

    /// Queues an update until the tool's call has returned.
    pub(super) fn push(&mut self, ui: Option<AttachmentId>, update: Update) -> Result {
        let len = postcard::serialized_size(&update).unwrap_or(usize::MAX);
        if len > UPDATE_LEN_MAX {
            return Err(Code::Limit.error("at most 3 MiB of items at once"));
        }
        if self.outbox.len() >= UPDATES_PER_CALL_MAX || self.outbox_len + len > TOTAL_LEN_MAX {
            return Err(Code::Limit.error("at most 1024 overlay updates or 24 MiB in one call"));
        }
        self.outbox_len += len;
        self.outbox.push((ui, update));
        Ok(())
    }

    /// Restricts a queued popup to the UI that ran a command, if a UI did.
    pub(super) fn address_popup(&mut self, popup: u64, call: u64) {
        let command = self.commands.iter().find(|it| it.call == call);
        self.openers
            .extend(command.and_then(|it| Some((popup, it.request?))));
        for (ui, update) in &mut self.outbox {
            if matches!(update, Update::Popup(id, _) if *id == popup) {
                *ui = command.map(|it| it.ui);
            }
        }
    }

    pub(super) fn flush(&mut self, channel: &Channel, tool: AttachmentId) {
        self.outbox_len = 0;
        for (ui, update) in self.outbox.drain(..) {
            if let Update::Popup(id, _)
            | Update::Picker(id, _)
            | Update::Prompt { id, .. }
            | Update::Offer(ToolQuestion { id, .. }) = update
                && let Some(request) = self.openers.remove(&id)
            {
                channel.send_to_ui(ui, &ToUi::Opens(tool, request));
            }
            channel.send_to_ui(ui, &ToUi::Overlay(tool, update));
        }
        self.openers.clear();
    }

    /// Returns the event for the tool, unless the message is out of date or invalid.
    pub(super) fn receive(&mut self, ui: AttachmentId, message: &ToTool) -> Option<Event> {
        let mut event = match message {
            ToTool::Overlay(_, event) => event.clone(),
            ToTool::Secret(_, id, answer) => {
                Event::Submitted(*id, str::from_utf8(answer).ok()?.into())
            }
            ToTool::Disconnected => {
                self.commands.retain(|command| command.ui != ui);
                self.hovers.remove(&ui);
                Event::Cancelled(self.dialogs.get(&ui)?.id)
            }
            _ => return None,
        };
        match &mut event {
            Event::Query { id, generation, .. } => {
                let dialog = self.dialogs.get_mut(&ui).filter(|it| it.id == *id)?;
                (dialog.generation, dialog.item_count, dialog.items_len) = (*generation, 0, 0);
            }
            Event::Picked(id, _) | Event::Submitted(id, _) | Event::Cancelled(id) => {
                self.dialogs.get(&ui).filter(|dialog| dialog.id == *id)?;
                self.dialogs.remove(&ui);
            }
            Event::Complete(for_tool) => {
                let (id, request) = (next_id(), *for_tool);
                self.requests.push_front(Completing { id, ui, request });
                self.requests.truncate(RECENT_COUNT_MAX);
                for_tool.id = id;
            }
            Event::Hover(request) => {
                let ids = HoverIds {
                    for_tool: next_id(),
                    for_ui: request.id,
                };
                self.hovers.insert(ui, ids);
                request.id = ids.for_tool;
            }
            Event::Selected { request, .. } | Event::Accepted { request, .. } => {
                let is_same = |it: &&Completing| (it.ui, it.request.id) == (ui, *request);
                *request = self.requests.iter().find(is_same)?.id;
            }
            Event::Highlight(..) => return None,
        }
        Some(event)
    }
}
