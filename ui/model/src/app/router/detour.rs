//! Lets the user leave a refusal through a picker, the palette or the menu.
//!
//! The refusal is suspended until what they chose has finished. It ends if that has taken them to a
//! window, and otherwise goes on, because later keys may still be meant for the lost target.

use apex_commands::exec::Kind;
use apex_config::actions::Place;

use super::Router;
use crate::app::failure::{Result, fail};
use crate::app::workspace::Workspace;
use crate::input::{Action, Input};

impl Router {
    /// Returns whether an input offers places to go to, whichever window has the focus.
    pub(super) fn begins_detour(&self, ws: &Workspace, input: &Input) -> bool {
        let menu_key = self.bindings.menu_key(ws);
        if menu_key.is_some_and(|name| input.is_key(&name)) {
            // With vim keys, a space can also be part of the refused text.
            let earlier = self.gate.transcript(ws, &self.bindings, ws.target());
            return !input.is_key("Space") || self.vim.is_idle() && earlier.awaits_vim_command();
        }

        match self.peek(ws, input.clone()) {
            Some(Input::Action(Action::MENU | Action("recent-files" | "projects"))) => true,
            Some(bound @ Input::Command(_)) => {
                let row = self.bindings.table(ws).row_for(ws, &bound);
                matches!(bound.kind(), Kind::Palette | Kind::Windows)
                    || row.is_some_and(|row| row.listing.places.contains(&Place::Launcher))
            }
            _ => false,
        }
    }

    /// Takes an input that must not reach the window during a detour.
    pub(super) fn intercept_in_detour(
        &mut self,
        ws: &mut Workspace,
        input: &Input,
    ) -> Option<Result> {
        if !self.gate.is_suspended() {
            return None;
        }

        match input {
            Input::Action(Action("cancel-wait")) => {
                self.gate.acknowledge(ws, &self.bindings);
                Some(Ok(()))
            }
            Input::Edit(edit) if edit.changes_text() => Some(fail(
                "the text was not changed, because this may be the wrong file",
            )),
            _ => None,
        }
    }

    pub(super) fn end_detour_if_over(&mut self, ws: &mut Workspace) {
        if std::mem::take(&mut self.overlays.dialogs.has_shown_window) {
            self.gate.on_arrived();
        }
        if !self.gate.is_suspended() {
            return;
        }

        let is_choosing = self.overlays.has_keyboard() || self.bindings.is_in_sequence();
        let is_running = self.gate.queue.has_steps() || self.wait(ws, None).is_some();
        if !is_choosing && !is_running {
            self.gate.end_suspension(ws);
        }
    }
}
