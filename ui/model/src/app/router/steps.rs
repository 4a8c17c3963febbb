//! Takes the steps of tools' commands: selections, actions and changes of mode.

use apex_commands::exec::Invocation;
use apex_replica::ids::{GroupId, ViewId};
use apex_replica::protocol::call::{SelectionList, Step};
use apex_replica::text::edit::Bias;

use super::Router;
use crate::app::bindings::Keyboard;
use crate::app::commands::running::Interest;
use crate::app::failure::{Failure, Result, fail};
use crate::app::intent::Intent;
use crate::app::presence::follow;
use crate::app::tools::ToolCommand;
use crate::app::windows::scroll::{Reveal, reveal};
use crate::app::workspace::{Topic, Workspace};
use crate::input::Input;

impl Router {
    /// Runs an input if it is a tool's motion, or a command that may pass its key on. A count or an
    /// operator of vim keys stays pending meanwhile.
    pub(super) fn offer_to_tool(&mut self, ws: &mut Workspace, input: &Input) -> Option<Result> {
        let view = ws.command_view();
        let intent = match input {
            Input::Tool { tool, line } => Intent::tool(ws, view, tool, line),
            Input::Command(line) => Intent::command(view, line.clone()),
            _ => return None,
        };
        let Intent::Run(mut invocation) = intent else {
            return None;
        };
        let is_motion = ToolCommand::of(ws, &invocation)?.is_motion(ws);
        let is_literal = self.vim.keyboard(ws) == Some(Keyboard::Literal);
        if is_literal || !is_motion && self.bindings.offer.is_none() {
            return None;
        }
        follow::on_window_input(ws, input);
        if let Invocation::Tool { text, .. } | Invocation::Command { text, .. } = &mut invocation
            && is_motion
            && let Some(count) = self.vim.incomplete.count()
        {
            *text += &format!(" {count}");
        }
        let result = self.route(ws, Some(Intent::Run(invocation)));
        if self.running.interaction.is_none() {
            self.vim.incomplete.cancel();
        }
        Some(result)
    }

    /// Takes the next step that is due. Returns whether there was one.
    pub(super) fn take_step(&mut self, ws: &mut Workspace) -> bool {
        let secret = self.overlays.protected.secret.answered.take();
        let choice = self.overlays.protected.asking.answered.take();
        if let Some(tool) = self.overlays.dialogs.answered.take().or(secret).or(choice) {
            self.running.on_answered(tool, ws.now);
            ws.causes.keyboard.note_answer();
        }
        let Some((index, step)) = self.running.next_step(ws) else {
            if let Some(print) = self.calls().release_hung(ws) {
                self.call_engine(ws, |engine, env| engine.start(env, print));
            }
            return false;
        };
        let is_played = self.running.calls[index].is_played;
        let result = self.calls().interact(ws, index, &step);
        self.gate.conclude(ws, result, is_played);
        let row = &mut self.running.calls[index];
        let call = &mut row.command;
        self.bindings.tools.hung.retain(|tool| *tool != call.tool);
        if self.bindings.tools.hung.is_empty() {
            ws.end_topic(Topic::HungTool);
        }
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
        // In acme, Undo after a plain edit at one selection shows the text that it has restored.
        let is_end = matches!(step, Step::Finish | Step::Fail | Step::Background);
        let keeps_selections = !is_end || before.len() > 1 || !ws.session.is_acme();
        let mut result = Ok(());
        match (step, target) {
            (Step::Fail, _) => {
                if call.jumps && row.interest == Interest::Awaited && !call.command.is_motion(ws) {
                    let cause = format!("{} failed", call.label);
                    self.gate.refuse_if_typed_ahead(
                        ws,
                        &self.bindings.keymap,
                        call.keys_target.clone(),
                        &cause,
                    );
                    self.keys().on_failure(ws);
                }
                result = Err(Failure::Evident);
            }
            (Step::Finish, _) if row.interest == Interest::Awaited => {
                let dialogs = &mut self.overlays.dialogs;
                dialogs.on_finished(ws, call.command.name(), !self.gate.is_empty());
                self.calls().check_jump(ws, index);
            }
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
                    let cause = format!("{tool}: its selections are out of date; try again");
                    if row.interest == Interest::Awaited {
                        let (keymap, target) = (&self.bindings.keymap, call.keys_target.clone());
                        self.gate.refuse_if_typed_ahead(ws, keymap, target, &cause);
                    }
                    result = fail(cause);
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
