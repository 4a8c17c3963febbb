//! The commands that tools are running for this UI. Later keys wait for them at the gate.
//!
//! 1. A command is over once its last step has been taken, and a step waits for the tool's earlier
//!    proposals. The keys that follow therefore act on the command's result.
//! 2. Keys wait only for a while, so that a long command cannot freeze typing. The time counts from
//!    the return of the command's entry, so a slow link does not use it up.
//! 3. The first input after that ends the command here. A late step would act at the wrong place.

use std::collections::VecDeque;

use apex_core::editing::Selections;
use apex_core::editing::claims;
use apex_core::ids::{AttachmentId, BufferId, GroupId, Millis, ProposalId, RequestId, ViewId};
use apex_core::model::buffer::Buffer;
use apex_core::model::entry::{AttachmentKind, BufferKind, Exec, MetaOp};
use apex_core::model::proposal::Change;
use apex_core::protocol::features::Feature;
use apex_core::protocol::v2::ServerMessage;
use apex_core::protocol::v2::extension::call::{Origin, SelectionList, Step};
use apex_core::protocol::v2::extension::channel::{ToTool, ToUi};
use apex_core::timeouts::Deadline;

use super::gate::Wait;
use crate::app::input::bindings::Bindings;
use crate::app::tools::{self, channel};
use crate::app::workspace::Workspace;

/// How long the user's typing waits for a command.
const TYPING_WAIT_MS: u64 = 1000;
/// How long keys wait where they are meant for the tool, and their order matters most.
const TOOL_WAIT_MS: u64 = 5000;
/// The key after a menu is never text, so it waits until the tool answers or the user cancels.
const MENU_WAIT_MS: u64 = 24 * 60 * 60 * 1000;
/// The time allowed for a round trip, until it has been measured.
const ROUND_TRIP_MS: u64 = 2000;

#[derive(Debug, Default)]
pub(crate) struct Calls(Vec<Call>);

#[derive(Debug)]
struct Call {
    tool: AttachmentId,
    request: RequestId,
    /// The body that its steps act on, unless it has none or a step has failed.
    body: Option<(ViewId, BufferId)>,
    /// Each with the proposal that it waits for.
    steps: VecDeque<(Option<ProposalId>, Step)>,
    /// The last of the tool's proposals that is known to have taken effect.
    reached: Option<ProposalId>,
    undo: Undo,
    /// The selections from before that undo step.
    before: Selections,
    sent: Millis,
    round_trip_ms: Option<u64>,
    wait_ms: u64,
    /// `None` if keys no longer wait for it.
    until: Option<Millis>,
}

/// The undo step that a command's actions join.
#[derive(Clone, Copy, Debug)]
enum Undo {
    Unused,
    /// The tool has proposed an edit of the body, whose last step was this one before.
    Proposed(Option<GroupId>),
    Group(GroupId),
}

/// A step whose turn has come.
#[derive(Debug)]
pub(crate) struct Due {
    pub(crate) tool: AttachmentId,
    pub(crate) request: RequestId,
    pub(crate) step: Step,
    /// The view that it acts on, and its undo step.
    pub(crate) target: Option<(ViewId, GroupId)>,
    /// The selections that Undo restores.
    pub(crate) before: Selections,
}

impl Calls {
    /// Notes a command whose entry is about to be sent, and tells its tool about the selections.
    pub(crate) fn begin(
        &mut self,
        ws: &mut Workspace,
        bindings: &Bindings,
        request: RequestId,
        exec: &Exec,
    ) {
        let Some(tool) = recipient(ws, exec) else {
            return;
        };
        let view = exec.view.window().map(ViewId::Body);
        let body = view.and_then(|view| Some((view, ws.text(view)?)));
        let is_for_tool = body.is_some_and(|(view, (_, buffer, _))| {
            buffer.kind() == BufferKind::Scratch || bindings.tools.has_keys_in(ws, view, tool)
        });
        let body = body.filter(|(view, _)| tools::is_open_to(ws, *view, tool));
        let before = ws.selections(view.unwrap_or(exec.view));
        let selections =
            body.and_then(|(_, (id, buffer, _))| SelectionList::new(id, buffer.version(), &before));
        let wait_ms = if bindings.expects_menu_key {
            MENU_WAIT_MS
        } else if is_for_tool {
            TOOL_WAIT_MS
        } else {
            TYPING_WAIT_MS
        };
        self.0.push(Call {
            tool,
            request,
            body: body.map(|(view, (id, ..))| (view, id)),
            steps: VecDeque::new(),
            reached: None,
            undo: Undo::Unused,
            before,
            sent: ws.now,
            round_trip_ms: None,
            wait_ms,
            until: Some(ws.now.after(Deadline::Keys.scale(ROUND_TRIP_MS + wait_ms))),
        });
        let origin = Origin::new(request, exec, selections);
        channel::send_ahead(ws, ToTool::Origin(tool, origin));
    }

    pub(crate) fn wait(&self) -> Option<Wait> {
        let awaited = self.0.iter().filter(|call| call.until.is_some());
        let longest = awaited.map(|call| call.wait_ms).max()?;
        Some(if longest >= TOOL_WAIT_MS {
            Wait::Tool
        } else {
            Wait::Brief
        })
    }

    pub(crate) fn deadline(&self) -> Option<Millis> {
        self.0.iter().filter_map(|call| call.until).min()
    }

    /// Call this before an input is routed. Commands outlast the input to their dialogs.
    pub(crate) fn on_input(&mut self, has_dialog: bool) {
        self.0.retain(|_| has_dialog);
        self.0.iter_mut().for_each(|call| call.until = None);
    }

    /// Makes keys wait again for a tool's unfinished command, whose dialog the user has answered.
    pub(crate) fn on_answered(&mut self, tool: AttachmentId, now: Millis) {
        if let Some(call) = self.0.iter_mut().rfind(|call| call.tool == tool) {
            let round_trip_ms = call.round_trip_ms.unwrap_or(ROUND_TRIP_MS);
            call.until = Some(now.after(Deadline::Keys.scale(round_trip_ms + call.wait_ms)));
        }
    }

    /// Sees each message before the client does.
    pub(crate) fn on_message(&mut self, ws: &Workspace, message: &ServerMessage) {
        match message {
            ServerMessage::Reply {
                request,
                answer: Err(_),
            } => self.0.retain(|call| call.request != *request),
            ServerMessage::Propose(proposal) => {
                self.on_decided(proposal.author, proposal.id);
                let edits = |id| {
                    let mut changes = proposal.changes.iter();
                    changes.any(|it| matches!(it, Change::Edit { buffer, .. } if *buffer == id))
                };
                for call in self.0.iter_mut().filter(|it| it.tool == proposal.author) {
                    if let Some((view, _)) = call.body.filter(|(_, id)| edits(*id)) {
                        call.before = ws.selections(view);
                        call.undo = Undo::Proposed(call.last_group(ws));
                    }
                }
            }
            _ => {}
        }
    }

    pub(crate) fn on_meta(&mut self, ws: &Workspace, op: &MetaOp) {
        if let MetaOp::Exec(exec) = op
            && !exec.is_look
            && exec.asked_by == ws.node().attachment()
            && let Some(call) = self.0.iter_mut().find(|it| it.round_trip_ms.is_none())
        {
            call.round_trip_ms = Some(ws.now.raw().saturating_sub(call.sent.raw()));
            call.until = call
                .until
                .map(|_| ws.now.after(Deadline::Keys.scale(call.wait_ms)));
        }
    }

    pub(crate) fn on_channel(&mut self, message: ToUi) {
        match message {
            ToUi::Step {
                request,
                after,
                step,
            } => {
                if let Some(call) = self.0.iter_mut().find(|call| call.request == request) {
                    call.steps.push_back((after, step));
                }
            }
            ToUi::Decided(tool, proposal) => self.on_decided(tool, proposal),
            _ => {}
        }
    }

    fn on_decided(&mut self, tool: AttachmentId, proposal: ProposalId) {
        for call in self.0.iter_mut().filter(|call| call.tool == tool) {
            call.reached = call.reached.max(Some(proposal));
        }
    }

    /// Expects no more from one tool, or from any.
    pub(crate) fn forget(&mut self, tool: Option<AttachmentId>) {
        self.0
            .retain(|call| tool.is_some_and(|tool| tool != call.tool));
    }

    /// Skips a command's remaining selections and actions, which depend on a step that has failed.
    pub(crate) fn abandon_body(&mut self, request: RequestId) {
        for call in self.0.iter_mut().filter(|call| call.request == request) {
            call.body = None;
        }
    }

    /// Ends the waits that are over, and returns the next step that can be taken.
    pub(crate) fn next(&mut self, ws: &mut Workspace) -> Option<Due> {
        if ws.session.is_offline() {
            self.forget(None);
        }
        for call in &mut self.0 {
            call.until = call.until.filter(|until| ws.now < *until);
            if let Undo::Proposed(before) = call.undo {
                let new = call.last_group(ws).filter(|group| Some(*group) != before);
                call.undo = new.map_or(Undo::Unused, Undo::Group);
            }
        }
        let index = self.0.iter().position(|call| call.is_ready(ws))?;
        let call = &mut self.0[index];
        let (_, step) = call.steps.pop_front()?;
        let due = Due {
            tool: call.tool,
            request: call.request,
            target: call.target(ws),
            before: call.before.clone(),
            step,
        };
        if due.step == Step::Finish {
            self.0.remove(index);
        }
        Some(due)
    }
}

impl Call {
    /// An action that had to be proposed must reach its buffer before the next step.
    fn is_ready(&self, ws: &Workspace) -> bool {
        self.steps.front().is_some_and(|(after, step)| {
            *after <= self.reached && (*step == Step::Finish || ws.pending.is_applied())
        })
    }

    fn last_group(&self, ws: &Workspace) -> Option<GroupId> {
        ws.state().buffer(self.body?.1).and_then(Buffer::undo_group)
    }

    fn target(&mut self, ws: &mut Workspace) -> Option<(ViewId, GroupId)> {
        let (view, buffer) = self.body?;
        if ws.state().buffer_of(view) != Some(buffer) || !tools::is_open_to(ws, view, self.tool) {
            return None;
        }
        let group = match self.undo {
            Undo::Group(group) => group,
            Undo::Unused | Undo::Proposed(_) => ws.node_mut().new_group(),
        };
        self.undo = Undo::Group(group);
        Some((view, group))
    }
}

/// Returns the tool that will run a command and report on it.
fn recipient(ws: &Workspace, exec: &Exec) -> Option<AttachmentId> {
    let (state, features) = (ws.state(), ws.session.client.daemon_features());
    let is_refused = ws.session.is_watcher || state.is_private(exec.buffer);
    if exec.is_look || is_refused || !features.has(Feature::CommandSteps) {
        return None;
    }
    let name = claims::command_tool(state, exec.text.split_whitespace().next()?, exec.view)?;
    let attachments = state.meta().attachments.iter();
    let named = attachments.filter(|(_, it)| it.kind == AttachmentKind::Tool && it.name == name);
    named.map(|(id, _)| *id).max()
}
