//! Takes the steps of tools' commands: selections, actions and changes of mode.

use apex_core::exec::{Effect, Invocation};
use apex_core::ids::{AttachmentId, GroupId, ViewId};
use apex_core::model::entry::MetaOp;
use apex_core::model::proposal::Change;
use apex_core::protocol::v2::ClientMessage;
use apex_core::protocol::v2::extension::call::{SelectionList, Step};
use apex_core::replica::judge::FollowUp;
use apex_core::replica::private::is_private_name;
use apex_core::text::edit::Bias;

use super::Router;
use crate::app::commands::call::{Call, IfHung};
use crate::app::commands::interaction::Outcome;
use crate::app::commands::running::{Goal, Interest, Row};
use crate::app::failure::{Failure, Result, fail};
use crate::app::input::intent::Intent;
use crate::app::target::Target;
use crate::app::windows::scroll::{Reveal, reveal};
use crate::app::workspace::Workspace;
use crate::input::Input;

impl Router {
    /// Begins a call if an effect of the engine sends a command to a tool.
    pub(super) fn watch_for_call(&mut self, ws: &mut Workspace, effect: &Effect) {
        if let Effect::Send(ClientMessage::MetaRequest { request, op }) = effect
            && let MetaOp::Exec(exec) = op
            && let Some(call) = Call::begin(ws, &self.bindings, *request, exec)
        {
            let is_following = self.running.tasks.iter().any(Row::is_following)
                && ws.state().follow_command(exec.buffer) == Some(&exec.text);
            let mut row = Row::new(call, self.is_step(ws) && !is_following);
            if is_following {
                row.interest = Interest::Following;
            } else {
                self.overlays.dialogs.on_sent(*request);
                if let Some(it) = self.interaction.as_mut().filter(|it| it.request.is_none()) {
                    it.request = Some(*request);
                    if it.is_motion && row.command.if_hung != IfHung::Wait {
                        row.command.if_hung = IfHung::Refuse;
                    }
                }
            }
            self.running.calls.push(row);
        }
    }

    /// Takes the next step that is due. Returns whether there was one.
    pub(super) fn take_step(&mut self, ws: &mut Workspace) -> bool {
        let secret = self.overlays.protected.secret.answered.take();
        if let Some(tool) = self.overlays.dialogs.answered.take().or(secret) {
            self.running.on_answered(tool, ws.now);
            ws.causes.keyboard.note_answer();
        }
        let Some((index, step)) = self.running.next_step(ws) else {
            self.report_hung(ws);
            return false;
        };
        let is_played = self.running.calls[index].is_played;
        let result = self.interact(ws, index, &step);
        self.gate.conclude(ws, result, is_played);
        let row = &mut self.running.calls[index];
        let call = &mut row.command;
        self.bindings.tools.hung.retain(|tool| *tool != call.tool);
        if matches!(row.interest, Interest::Abandoned | Interest::Following) {
            return true;
        }
        if matches!(
            step,
            Step::Missed | Step::ReadKey(..) | Step::PassKey | Step::Move(_)
        ) {
            return true;
        }
        let target = call.target(ws);
        let before = call.before.clone();
        // After a plain edit at one selection, Undo shows the text that it has restored instead.
        let keeps_selections =
            !matches!(step, Step::Finish | Step::Fail | Step::Background) || before.len() > 1;
        let mut result = Ok(());
        match (step, target) {
            (Step::Fail, _) => {
                if call.jumps && row.interest == Interest::Awaited && !call.command.is_motion(ws) {
                    let cause = format!("{} failed", call.command.name());
                    self.gate.refuse_if_typed_ahead(
                        ws,
                        &self.bindings.keymap,
                        call.keys_target.clone(),
                        &cause,
                    );
                }
                result = Err(Failure::Evident);
            }
            (Step::Finish, _) if row.interest == Interest::Awaited => self
                .overlays
                .dialogs
                .on_finished(ws, call.command.name(), !self.gate.is_empty()),
            (Step::Background, _) => {
                row.interest = Interest::Released;
                self.overlays
                    .dialogs
                    .on_finished(ws, call.command.name(), false);
            }
            (Step::Mode(name), _) => self.bindings.tools.switch(call.tool, name),
            (Step::Action(name), Some((view, group))) => {
                result = self.run_action(ws, view, group, &name);
            }
            (Step::Select(list), Some((view, _))) => {
                self.editor.reset();
                if select(ws, view, &list).is_none() {
                    call.body = None;
                    let tool = &call.command.tool;
                    result = fail(format!("{tool}: its selections are out of date; try again"));
                }
                self.vim.adopt_selection(ws);
            }
            _ => {}
        }
        self.gate.conclude(ws, result, is_played);
        if let Some((view, group)) = target
            && keeps_selections
            && !self.macros.is_playing()
        {
            self.editor.enclose(ws, view, group, before);
        }
        true
    }

    /// Ends the commands of a tool that has stopped, or of all if the connection is lost.
    pub(super) fn interrupt_calls(&mut self, ws: &mut Workspace, stopped: Option<AttachmentId>) {
        let is_gone = |tool| stopped.is_none_or(|stopped| stopped == tool);
        self.bindings.tools.hung.retain(|tool| !is_gone(*tool));
        self.bindings.tools.reported.take_if(|it| is_gone(it.0));
        self.running.openers.retain(|tool, _| !is_gone(*tool));
        let rows = self
            .running
            .calls
            .extract_if(.., |row| is_gone(row.command.tool));
        for row in rows.collect::<Vec<_>>() {
            if let Some(it) = self.interaction_of(row.command.request) {
                it.outcome = Outcome::Interrupted;
            }
            if row.is_played {
                self.gate.queue.unwind();
            }
            if row.interest == Interest::Awaited && row.command.strands_keys(!self.gate.is_empty())
            {
                let cause = format!("{} was interrupted", row.command.command.name());
                let dialog = self.overlays.dialogs.target(ws, &self.gate.queue);
                self.overlays.dialogs.stop_waiting(ws);
                self.gate
                    .refuse(ws, dialog.unwrap_or(row.command.keys_target), &cause);
            }
        }
    }

    /// Ends the wait for a hung tool with an error.
    fn report_hung(&mut self, ws: &mut Workspace) {
        let Some(call) = self.running.take_hung(ws) else {
            return;
        };
        let cause = format!(
            "{} has not answered {}",
            call.command.tool,
            call.command.name()
        );
        self.gate.queue.drop_steps();
        if let Some(it) = &mut self.interaction {
            it.outcome = Outcome::Failed;
        }
        match call.if_hung {
            IfHung::Type(Some(key)) => {
                ws.error(&format!("{cause}; its keys are off until it does"));
                self.bindings.tools.hung.push(call.tool);
                self.gate.queue.cause(vec![key.into()]);
            }
            IfHung::Refuse if call.strands_keys(!self.gate.is_empty()) => {
                self.gate.refuse(ws, call.keys_target.clone(), &cause);
            }
            _ => {
                let text = format!("{cause}; it continues in the background");
                ws.error(&text);
                // The keys that have waited can replace the message before it is painted.
                if !self.gate.is_empty() {
                    let directory = ws.directory(ws.command_view());
                    let print = Invocation::Print { directory, text };
                    self.call_engine(ws, |engine, env| engine.start(env, print));
                }
            }
        }
    }

    fn run_action(
        &mut self,
        ws: &mut Workspace,
        view: ViewId,
        group: GroupId,
        name: &str,
    ) -> Result {
        let action = self.bindings.keymap.action_for_tools(name);
        let Some(Input::Edit(edit)) = action.map(|action| action.input.clone()) else {
            return fail(format!("this UI does not let tools run {name}"));
        };
        // A macro has an undo step for all that it does.
        let is_own_step = !self.macros.is_playing();
        if is_own_step {
            ws.node_mut().share_group(Some(group));
        }
        self.editor.end_undo_step();
        let result = self.route(ws, Some(Intent::Edit(view, edit)));
        self.run_pending(ws);
        self.editor.end_undo_step();
        if is_own_step {
            ws.node_mut().share_group(None);
        }
        result
    }

    /// Makes the keys that wait for a tool's command also wait for what its proposal opens.
    pub(crate) fn expect_follow_up(&mut self, ws: &Workspace, follow_up: &FollowUp) {
        match follow_up {
            _ if !self.running.awaits_tool() => {}
            FollowUp::Open { address, .. } if Change::address_beside(address).is_some() => {}
            FollowUp::Open { path, .. } => self.watch(ws, goal_of_opening(ws, path)),
            FollowUp::Look { .. } => self.watch(ws, Goal::Unknown),
            FollowUp::Put { .. } | FollowUp::Get(_) => {}
        }
    }

    /// Does the same for a window that is shown, and for a proposal that another UI has decided on.
    pub(super) fn expect_move(&mut self, ws: &Workspace) {
        match ws.causes.next_move().filter(|_| self.running.awaits_tool()) {
            Some(Change::Open { address, .. }) if Change::address_beside(address).is_some() => {}
            Some(Change::Open { path, .. }) => self.watch(ws, goal_of_opening(ws, path)),
            Some(_) => self.watch(ws, Goal::Unknown),
            None => {}
        }
    }
}

fn goal_of_opening(ws: &Workspace, path: &str) -> Goal {
    Goal::Window(Target::file(path, is_private_name(ws.state(), path)))
}

/// Sets selections from an earlier version. Returns `None` if the changes since then are unknown.
fn select(ws: &mut Workspace, view: ViewId, list: &SelectionList) -> Option<()> {
    let (_, buffer, _) = ws.text(view).filter(|(id, ..)| *id == list.buffer)?;
    let mut selections = list.selections()?;
    for change in ws.node().changes_since(list.buffer, list.version)? {
        selections = selections.map(change, Bias::Right);
    }
    let selections = selections.aligned(buffer.text());
    let head = selections.primary().head;
    ws.set_selections(view, selections);
    ws.selected = Some(view);
    reveal(ws, view, head, Reveal::Cursor);
    Some(())
}
