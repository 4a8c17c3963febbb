//! Decides whether input is routed now or held, and in which order held input follows.

use apex_core::exec::Engine;
use apex_core::ids::Shard;

use super::Router;
use crate::app::editor::mouse::Pointer;
use crate::app::input::bindings::Keyboard;
use crate::app::input::intent::Intent;
use crate::app::sync::gate::{Target, Verdict, Wait};
use crate::app::sync::startup::Startup;
use crate::app::sync::{pending, placeholders};
use crate::app::terminal::win;
use crate::app::workspace::Workspace;
use crate::input::{Action, Edit, Input};
use crate::view::Status;

impl Router {
    /// Returns why input cannot be routed now.
    pub(crate) fn wait(&self, ws: &Workspace, startup: &Startup) -> Option<Wait> {
        let is_busy = ws.awaits_lead
            || ws.session.delivery.direct.busy_until(ws.now).is_some()
            || self.is_behind_edits && !ws.pending.is_applied() && !ws.session.is_offline()
            || self.commands.busy_until(ws.now).is_some();
        let dialog = self.overlays.dialogs.is_waiting().then_some(Wait::Dialog);
        let starting = (!startup.is_finished()).then_some(Wait::Startup);
        let has_dialog = self.overlays.dialogs.is_open();
        starting
            .or(dialog)
            .or(self.clipboard.is_awaited().then_some(Wait::Clipboard))
            .or(self.gate.wait())
            .or(pending::has_vim_command(ws).then_some(Wait::Command))
            .or(self.awaits_text(ws).then_some(Wait::Command))
            .or(self.calls.wait().filter(|_| !has_dialog))
            .or(is_busy.then_some(Wait::Brief))
    }

    /// Returns whether the next held input is for a file that has yet to arrive.
    fn awaits_text(&self, ws: &Workspace) -> bool {
        self.gate.first().is_some_and(|it| self.lacks_text(ws, it))
    }

    /// Returns whether an input needs the focused file, and that has yet to arrive. Input that
    /// leaves the file does not wait.
    fn lacks_text(&self, ws: &Workspace, input: &Input) -> bool {
        let is_awaited = |view| {
            // A command that waits for the file precedes the keys.
            let is_shown = |it| ws.state().buffer_of(view).map(Shard::Buffer) == Some(it);
            placeholders::awaited_in(ws, view).is_some()
                || self.commands.engine.awaited_shards().any(is_shown)
        };
        if !ws.focus.is_some_and(is_awaited) || self.overlays.has_keyboard() {
            return false;
        }
        if self.bindings.keymap.resolve(input.clone()) == Some(Input::Edit(Edit::Escape)) {
            return false;
        }
        let is_colon = matches!(input, Input::Key(key) if key.text() == Some(':'));
        if is_colon && ws.has_vim_keys() && self.vim.is_idle() {
            // A command line that was typed ahead is probably meant for the text.
            return !self.gate.is_empty();
        }
        match self.peek(ws, input.clone()) {
            Some(Input::Action(action)) => matches!(
                action,
                Action::FIND | Action::REPLACE | Action::NEXT_MATCH | Action::PREVIOUS_MATCH
            ),
            Some(Input::Edit(_) | Input::Vim(_) | Input::Tool { .. }) => true,
            Some(Input::Key(_) | Input::Mouse(_) | Input::Command(_)) | None => false,
        }
    }

    /// Returns the receiver of an input.
    pub(super) fn keyboard(&self, ws: &Workspace, input: &Input) -> Keyboard {
        let is_claimed = || {
            let bound = self.bindings.keymap.resolve(input.clone());
            bound.is_some_and(|bound| self.overlays.assist.claims(ws, &bound))
        };
        if self.overlays.has_keyboard() {
            Keyboard::Overlay
        } else if !self.bindings.tools.all().is_empty() && is_claimed() {
            Keyboard::Assist
        } else {
            self.vim.keyboard(ws).unwrap_or(Keyboard::Window)
        }
    }

    /// Gives up on what the held input waits for, so that it cannot take the focus later.
    fn cancel_wait(&mut self, ws: &mut Workspace, target: Option<Target>) {
        self.awaited_view = None;
        self.clipboard.cancel();
        self.resume_paste(ws);
        self.follow_ups.clear();
        self.typed_ahead.clear();
        self.calls.forget(None);
        self.stop_playing(ws);
        pending::cancel_focus_moves(ws);
        self.call_engine(ws, Engine::cancel_focus_moves);
        ws.info("cancelled");
        self.gate.refuse(ws, &self.bindings.keymap, target);
    }

    /// Routes a new input, holds it, or takes it as a request to stop waiting.
    pub(crate) fn accept(&mut self, ws: &mut Workspace, startup: &mut Startup, input: Input) {
        // Esc and a letter must not answer the question, whatever the mode is by their turn.
        let may_be_two = matches!(input, Input::Key(key) if key.may_follow_escape)
            && ws.has_vim_keys()
            && !(self.vim.is_idle() && self.gate.is_empty());
        let is_answer = !may_be_two && self.overlays.trust.on_arrival(ws, &input);
        if let Some(invocation) = self.overlays.trust.take_approved() {
            ws.message = Status::default();
            self.commands.engine.approve();
            self.route(ws, Some(Intent::Run(invocation)));
        }
        if is_answer || self.interrupts_macro(ws, &input) {
            return;
        }
        self.rows.on_arrival(ws, &input, self.gate.is_empty());
        let is_direct = ws.session.has_company()
            && matches!(input, Input::Key(key) if win::control_key(ws, key).is_some());
        self.is_behind_edits = is_direct || self.is_behind_edits && !self.gate.is_empty();
        let is_behind = !self.follow_ups.is_empty()
            || !self.typed_ahead.is_empty()
            || self.macros.is_playing()
            || self.lacks_text(ws, &input);
        let wait = self.wait(ws, startup).or(is_behind.then_some(Wait::Brief));
        if wait == Some(Wait::Clipboard) && self.gate.is_announced(ws.now) {
            // The gate may now drop the release that ends a paste chord.
            self.pointer = Pointer::default();
        }
        // Keys for a tool's dialog may be a password.
        let secret = (wait == Some(Wait::Dialog)).then_some(Target::Program);
        match self.gate.admit(ws, &self.bindings.keymap, wait, input) {
            Verdict::Held => {}
            Verdict::Pass(input) => {
                self.route_typed(ws, &input);
                if secret.is_some() && !self.overlays.dialogs.is_waiting() {
                    self.follow_ups.clear();
                    self.gate.refuse(ws, &self.bindings.keymap, secret);
                }
            }
            Verdict::Cancel(Some(_)) if wait == Some(Wait::Startup) => ws.leave(""),
            Verdict::Cancel(input) => {
                let files = (wait == Some(Wait::Startup)).then(|| startup.abandon());
                self.cancel_wait(ws, files.or(secret));
                if let Some(input) = input {
                    self.route_input(ws, &input);
                }
            }
        }
    }

    /// Routes the next step of a tool's command or of a macro, or else the next held input. Returns
    /// whether there was one.
    pub(crate) fn route_held(&mut self, ws: &mut Workspace, startup: &Startup) -> bool {
        if self.awaited_view.is_some_and(|view| ws.focus != Some(view)) {
            self.gate.refuse(
                ws,
                &self.bindings.keymap,
                Some(Target::File { is_private: false }),
            );
        }
        let is_aimed = self.gate.wait().is_none() && startup.is_finished();
        self.awaited_view = if is_aimed && self.awaits_text(ws) {
            ws.focus
        } else {
            None
        };
        if self.take_step(ws) {
            return true;
        }
        let wait = self.wait(ws, startup);
        if self.macros.is_playing() && self.play_steps(ws, startup) {
            return true;
        }
        let wait = wait.or(self.macros.is_playing().then_some(Wait::Brief));
        // What the last key has caused precedes later keys.
        let caused = || {
            let chosen = self.overlays.dialogs.chosen.take();
            chosen.or_else(|| self.follow_ups.pop_front())
        };
        let caused = wait.is_none().then(caused).flatten();
        if let Some(input) = caused {
            self.route_input(ws, &input);
            return true;
        }
        let typed = wait
            .is_none()
            .then(|| self.typed_ahead.pop_front())
            .flatten();
        if let Some(input) = typed.or_else(|| self.gate.pop(&self.bindings.keymap, wait)) {
            self.route_typed(ws, &input);
            return true;
        }
        // Refused input may have left text to recover.
        if !ws.pending.is_empty() {
            self.run_pending(ws);
        }
        self.clipboard.report_failure(ws);
        false
    }

    /// Routes an input that the user has entered, as opposed to one that follows from it.
    fn route_typed(&mut self, ws: &mut Workspace, input: &Input) {
        if let Some(keys) = self.keys_in(ws, input) {
            return keys
                .into_iter()
                .rev()
                .for_each(|key| self.typed_ahead.push_front(key));
        }
        if self.may_record(ws) {
            self.vim.recorder.push(input);
        }
        self.route_input(ws, input);
    }
}
