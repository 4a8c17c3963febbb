//! A command that a tool is running for this UI.
//!
//! 1. It is over once its last step has been taken, and a step waits for the tool's earlier
//!    proposals. The keys that follow therefore act on the command's result.
//! 2. A silent tool counts as hung only once the daemon has answered a ping. A stalled link or a
//!    suspended UI therefore ends no wait.

use std::collections::VecDeque;

use apex_config::actions::has_rows;
use apex_replica::ids::{AttachmentId, BufferId, GroupId, Millis, ProposalId, RequestId, ViewId};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::{AttachmentKind, BufferKind, Exec};
use apex_replica::model::proposal::Change;
use apex_replica::model::records::ANSWERS_OFFERS;
use apex_replica::protocol::call::{Origin, SelectionList, Step};
use apex_replica::protocol::channel::{ToTool, ToUi};
use apex_replica::protocol::{ClientMessage, ServerMessage};
use apex_replica::selection::Selections;
use apex_replica::settings::claims;
use apex_replica::timeouts::Deadline;

use crate::app::bindings::Bindings;
use crate::app::bindings::tool_keymaps::is_typing_key;
use crate::app::table::Row;
use crate::app::target::Target;
use crate::app::tools::{self, ToolCommand, channel};
use crate::app::workspace::Workspace;
use crate::input::key::Key;

/// How long a tool may be silent while keys wait for it.
const SILENCE_MS: u64 = 5000;

#[derive(Debug)]
pub(crate) struct Call {
    pub(crate) tool: AttachmentId,
    pub(crate) command: ToolCommand,
    /// The command's name in messages.
    pub(crate) label: String,
    pub(crate) if_hung: IfHung,
    pub(crate) keys_target: Target,
    pub(crate) jumps: bool,
    /// The body that its steps act on, unless it has none or a step has failed.
    pub(crate) body: Option<(ViewId, BufferId)>,
    /// The selections from before its undo step.
    pub(crate) before: Selections,

    /// The file that a jump has to leave or move in, until the tool has asked for that.
    pub(super) departure: Option<ViewId>,
    pub(super) progress: Progress,
    /// Whether keys have stopped waiting because it was silent, and it has taken no step since.
    pub(super) is_overdue: bool,
    pub(crate) request: RequestId,
    /// Each with the proposal that it waits for.
    steps: VecDeque<(Option<ProposalId>, Step)>,
    /// The last of the tool's proposals that is known to have taken effect.
    reached: Option<ProposalId>,
    undo: Undo,
}

/// What becomes of the keys that wait for a hung tool.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum IfHung {
    /// They are for its menu or dialog, and wait until the user cancels.
    Wait,
    /// They are for its window, its mode or the place that it goes to. They go on waiting, because
    /// it may only be slow. If there are none, the user is free to type.
    Hold,
    /// They are for the text, and so is the key that its keymap has taken.
    Type(Option<Key>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Progress {
    Sent,
    SilentSince(Millis),
    Pinged,
    Hung,
    Finished,
}

/// The undo step that a command's actions join.
#[derive(Clone, Copy, Debug)]
enum Undo {
    Unused,
    /// The tool has proposed an edit of the body, whose last step was this one before.
    Proposed(Option<GroupId>),
    Group(GroupId),
}

impl Call {
    /// Notes a command whose entry is about to be sent, and tells its tool about the selections.
    pub(crate) fn begin(
        ws: &mut Workspace,
        bindings: &Bindings,
        request: RequestId,
        exec: &Exec,
    ) -> Option<Self> {
        let tool = recipient(ws, exec)?;
        let command = ToolCommand {
            tool: tools::name(ws, tool).into(),
            line: exec.text.clone(),
        };

        let view = exec.view.window().map(ViewId::Body);
        let body = view.and_then(|view| Some((view, ws.text(view)?)));
        let is_output = body.is_some_and(|(_, (_, it, _))| it.kind() == BufferKind::Scratch);
        let is_file = body.is_some_and(|(_, (_, buffer, _))| buffer.kind() == BufferKind::File);
        let departure = if is_file && command.only_jumps(ws) {
            view
        } else {
            None
        };
        let if_hung = if bindings.expects_menu_key || command.opens_dialog(ws) {
            IfHung::Wait
        } else if is_output || command.jumps(ws) || bindings.tools.mode_label(ws).is_some() {
            IfHung::Hold
        } else {
            IfHung::Type(bindings.tool_key)
        };
        let body = body.filter(|(view, _)| tools::is_open_to(ws, *view, tool));
        let before = ws.selections(view.unwrap_or(exec.view));
        let selections = body.and_then(|(view, (id, buffer, _))| {
            let rows = ws.marked_rows.as_selections(ws.node(), view);
            SelectionList::new(id, buffer.version(), rows.as_ref().unwrap_or(&before))
        });
        let body = body.map(|(view, (id, ..))| (view, id));
        let origin = Origin::new(request, exec, selections);
        channel::send_ahead(ws, ToTool::Origin(tool, origin));
        Some(Self {
            tool,
            keys_target: match &bindings.tool_key {
                Some(key) if is_typing_key(*key) => ws.target(),
                _ if bindings.tools.mode_label(ws).is_some() && !command.opens_dialog(ws) => {
                    ws.target()
                }
                _ => command.target(ws),
            },
            jumps: command.jumps(ws),
            label: label(ws, bindings, &command),
            command,
            if_hung,
            body,
            before,
            departure,
            progress: Progress::Sent,
            is_overdue: false,
            request,
            steps: VecDeque::new(),
            reached: None,
            undo: Undo::Unused,
        })
    }

    /// Returns whether later keys would go to the wrong place if the command never finished.
    pub(crate) const fn strands_keys(&self, are_held: bool) -> bool {
        match self.if_hung {
            IfHung::Wait => are_held,
            IfHung::Hold => are_held || self.jumps,
            IfHung::Type(_) => false,
        }
    }

    /// Sees each message before the client does.
    pub(super) fn on_message(&mut self, ws: &Workspace, message: &ServerMessage) {
        match message {
            ServerMessage::Reply { request, answer } if *request == self.request => {
                self.progress = match answer {
                    Ok(_) => Progress::SilentSince(ws.now),
                    Err(_) => Progress::Finished,
                };
            }
            ServerMessage::Pong(id)
                if *id == self.request.raw() && self.progress == Progress::Pinged =>
            {
                // The tool may be waiting for a proposal, and that for a lease.
                let log = ws.node().log();
                let is_moving = log
                    .shards()
                    .any(|it| log.lease(it).is_some_and(|it| it.pending.is_some()));
                self.progress = if is_moving {
                    Progress::SilentSince(ws.now)
                } else {
                    Progress::Hung
                };
            }
            ServerMessage::Propose(proposal) if proposal.author == self.tool => {
                self.departure = None;
                // Another UI can take the lease first, and a snapshot delays the decision.
                if !ws.session.has_company() && !ws.session.client.is_recovering() {
                    self.reached = self.reached.max(Some(proposal.id));
                }
                let edits = |id| {
                    let mut changes = proposal.changes.iter();
                    changes.any(|it| matches!(it, Change::Edit { buffer, .. } if *buffer == id))
                };
                if let Some((view, _)) = self.body.filter(|(_, id)| edits(*id)) {
                    self.before = ws.selections(view);
                    self.undo = Undo::Proposed(self.last_group(ws));
                    self.progress = Progress::SilentSince(ws.now);
                }
            }
            _ => {}
        }
    }

    pub(crate) fn on_channel(&mut self, message: &ToUi) {
        match message {
            ToUi::Step {
                request,
                after,
                step,
            } if *request == self.request => self.steps.push_back((*after, step.clone())),
            ToUi::Decided(tool, id) if *tool == self.tool => {
                self.departure = None;
                self.reached = self.reached.max(Some(*id));
            }
            _ => {}
        }
    }

    /// Returns whether some of its steps have arrived, and have yet to be taken.
    pub(crate) fn has_steps(&self) -> bool {
        !self.steps.is_empty()
    }

    pub(super) fn deadline(&self) -> Option<Millis> {
        match self.progress {
            Progress::SilentSince(start)
                if self.if_hung != IfHung::Wait && self.steps.is_empty() =>
            {
                Some(start.after(Deadline::Keys.scale(SILENCE_MS)))
            }
            _ => None,
        }
    }

    /// Pings the daemon if the tool has been silent for too long.
    pub(super) fn check(&mut self, ws: &mut Workspace) {
        if self.deadline().is_some_and(|end| end <= ws.now) {
            self.progress = Progress::Pinged;
            ws.session
                .outbox
                .push(ClientMessage::Ping(self.request.raw()));
        }
    }

    /// Returns the next step, if it can be taken.
    pub(super) fn next_step(&mut self, ws: &Workspace) -> Option<Step> {
        if let Undo::Proposed(before) = self.undo {
            let new = self.last_group(ws).filter(|group| Some(*group) != before);
            self.undo = new.map_or(Undo::Unused, Undo::Group);
        }
        let (after, step) = self.steps.front()?;
        self.progress = Progress::SilentSince(ws.now);
        // An action that had to be proposed must reach its buffer before the next step.
        let is_behind = *step != Step::Finish && !ws.pending.is_applied();
        let is_unseen = *after > self.reached || ws.session.client.is_recovering();
        if is_behind || is_unseen {
            return None;
        }
        self.is_overdue = false;
        if *step == Step::Finish {
            self.progress = Progress::Finished;
        }
        if matches!(
            step,
            Step::Select(_) | Step::Action(_) | Step::Move(_) | Step::Mode(_) | Step::PassKey
        ) {
            self.departure = None;
        }
        Some(self.steps.pop_front()?.1)
    }

    fn last_group(&self, ws: &Workspace) -> Option<GroupId> {
        ws.state().buffer(self.body?.1).and_then(Buffer::undo_group)
    }

    /// Returns the view that its steps act on, and their undo step.
    pub(crate) fn target(&mut self, ws: &mut Workspace) -> Option<(ViewId, GroupId)> {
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

/// Names a command as the menu does. A tool that has no rows is known by its commands' names.
pub(super) fn label(ws: &Workspace, bindings: &Bindings, command: &ToolCommand) -> String {
    if ws.session.is_acme() || !has_rows(ws.state().meta(), &command.tool) {
        return command.name().into();
    }

    let starts_line = |row: &&Row| {
        let rest = command.line.strip_prefix(row.name());
        row.tool == command.tool
            && rest.is_some_and(|rest| rest.is_empty() || rest.starts_with(' '))
    };
    // Of equally long rows, the first is the main one.
    let rows = bindings.table(ws).rows().iter().rev().filter(starts_line);
    match rows.max_by_key(|row| row.name().len()) {
        Some(row) => row.quoted_label(),
        None => command.name().into(),
    }
}

/// Returns the tool that will run a command and report on it.
fn recipient(ws: &Workspace, exec: &Exec) -> Option<AttachmentId> {
    let state = ws.state();
    let is_refused = ws.session.is_watcher || state.is_private(exec.buffer);
    if exec.is_look || is_refused {
        return None;
    }
    let name = claims::command_tool(state, exec.text.split_whitespace().next()?, exec.view)?;
    let attachments = state.meta().attachments.iter();
    let named = attachments.filter(|(_, it)| it.kind == AttachmentKind::Tool && it.name == name);
    // A program outside the daemon can have the same name, but makes no such promise.
    let answers = |id| ANSWERS_OFFERS.at(id).get(state.meta()).is_some();
    named
        .map(|(id, _)| *id)
        .max_by_key(|id| (answers(*id), *id))
}
