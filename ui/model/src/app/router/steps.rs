//! Takes the steps of tools' commands: selections, actions and changes of mode.

use apex_core::exec::{Effect, Invocation};
use apex_core::ids::{GroupId, ViewId};
use apex_core::model::entry::MetaOp;
use apex_core::protocol::v2::ClientMessage;
use apex_core::protocol::v2::extension::call::{SelectionList, Step};
use apex_core::replica::judge::FollowUp;
use apex_core::text::edit::Bias;

use super::Router;
use crate::app::input::intent::Intent;
use crate::app::tools;
use crate::app::windows::scroll::{Reveal, reveal};
use crate::app::workspace::Workspace;
use crate::input::Input;

impl Router {
    /// Begins a call if an effect of the engine sends a command to a tool.
    pub(super) fn watch_for_call(&mut self, ws: &mut Workspace, effect: &Effect) {
        if let Effect::Send(ClientMessage::MetaRequest { request, op }) = effect
            && let MetaOp::Exec(exec) = op
        {
            self.calls.begin(ws, &self.bindings, *request, exec);
        }
    }

    /// Takes the next step that is due. Returns whether there was one.
    pub(super) fn take_step(&mut self, ws: &mut Workspace) -> bool {
        if let Some(tool) = self.overlays.dialogs.answered.take() {
            self.calls.on_answered(tool, ws.now);
        }
        let Some(due) = self.calls.next(ws) else {
            return false;
        };
        // After a plain edit at one selection, Undo shows the text that it has restored instead.
        let keeps_selections = due.step != Step::Finish || due.before.len() > 1;
        match (due.step, due.target) {
            (Step::Mode(name), _) => self.bindings.tools.switch(due.tool, name),
            (Step::Action(name), Some((view, group))) => self.run_action(ws, view, group, &name),
            (Step::Select(list), Some((view, _))) => {
                self.editor.reset();
                if select(ws, view, &list).is_none() {
                    self.calls.abandon_body(due.request);
                    let tool = tools::name(ws, due.tool);
                    ws.error(&format!(
                        "{tool}: its selections are out of date; try again"
                    ));
                }
                self.vim.adopt_selection(ws);
            }
            _ => {}
        }
        if let Some((view, group)) = due.target
            && keeps_selections
            && !self.macros.is_playing()
        {
            self.editor.enclose(ws, view, group, due.before);
        }
        true
    }

    fn run_action(&mut self, ws: &mut Workspace, view: ViewId, group: GroupId, name: &str) {
        let action = self.bindings.keymap.action_for_tools(name);
        let Some(Input::Edit(edit)) = action.map(|action| action.input.clone()) else {
            return ws.error(&format!("this UI does not let tools run {name}"));
        };
        // A macro has an undo step for all that it does.
        let is_own_step = !self.macros.is_playing();
        if is_own_step {
            ws.node_mut().share_group(Some(group));
        }
        self.editor.end_undo_step();
        self.route(ws, Some(Intent::Edit(view, edit)));
        self.run_pending(ws);
        self.editor.end_undo_step();
        if is_own_step {
            ws.node_mut().share_group(None);
        }
    }

    /// Makes the keys that wait for a tool's command also wait for what its proposal opens.
    pub(crate) fn expect_follow_up(&mut self, ws: &Workspace, follow_up: &FollowUp) {
        let invocation = match follow_up.clone() {
            _ if self.calls.wait().is_none() => return,
            FollowUp::Open { path, address } => Invocation::Open {
                path,
                address,
                placement: None,
                is_private: false,
            },
            FollowUp::Look { window, text } => Invocation::Search {
                view: ViewId::Body(window),
                text,
            },
            FollowUp::Put { .. } | FollowUp::Get(_) => return,
        };
        self.gate.expect(ws, &invocation, self.commands.tally());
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
