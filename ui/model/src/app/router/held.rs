//! Decides whether input is routed now or held, and in which order held input follows.

use apex_core::exec::{Engine, Kind};

use super::Router;
use crate::app::bindings::Keyboard;
use crate::app::macros::Step;
use crate::app::sync::gate::{Target, Verdict, Wait};
use crate::app::sync::pending;
use crate::app::sync::startup::Startup;
use crate::app::terminal::win;
use crate::app::workspace::Workspace;
use crate::input::{Edit, Input};

impl Router {
    /// Returns why input cannot be routed now.
    pub(crate) fn wait(&self, ws: &Workspace, startup: &Startup) -> Option<Wait> {
        let is_busy = ws.awaits_lead
            || self.clipboard.deadline().is_some()
            || ws.session.delivery.direct.busy_until(ws.now).is_some()
            || self.is_behind_edits && !ws.pending.is_applied() && !ws.session.is_offline()
            || self.commands.busy_until(ws.now).is_some();
        let dialog = self.overlays.dialogs.is_waiting().then_some(Wait::Dialog);
        let starting = (!startup.is_finished()).then_some(Wait::Startup);
        let has_dialog = self.overlays.dialogs.is_open();
        starting
            .or(dialog)
            .or(self.gate.wait())
            .or(self.calls.wait().filter(|_| !has_dialog))
            .or(is_busy.then_some(Wait::Brief))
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
            Keyboard::Window
        }
    }

    /// Gives up on what the held input waits for, so that it cannot take the focus later.
    fn cancel_wait(&mut self, ws: &mut Workspace, target: Option<Target>) {
        self.follow_ups.clear();
        self.calls.forget(None);
        self.stop_playing(ws);
        pending::cancel_focus_moves(ws);
        self.call_engine(ws, Engine::cancel_focus_moves);
        ws.info("cancelled");
        self.gate.refuse(ws, &self.bindings.keymap, target);
    }

    /// Routes a new input, holds it, or takes it as a request to stop waiting.
    pub(crate) fn accept(&mut self, ws: &mut Workspace, startup: &mut Startup, input: Input) {
        if self.overlays.trust.on_arrival(ws, &input) || self.interrupts_macro(ws, &input) {
            return;
        }
        self.rows.on_arrival(ws, &input, self.gate.is_empty());
        let is_direct = ws.session.has_company()
            && matches!(input, Input::Key(key) if win::control_key(ws, key).is_some());
        self.is_behind_edits = is_direct || self.is_behind_edits && !self.gate.is_empty();
        let is_behind = !self.follow_ups.is_empty() || self.macros.is_playing();
        let wait = self.wait(ws, startup).or(is_behind.then_some(Wait::Brief));
        // Keys for a tool's dialog may be a password.
        let secret = (wait == Some(Wait::Dialog)).then_some(Target::Program);
        match self.gate.admit(ws, &self.bindings.keymap, wait, input) {
            Verdict::Held => {}
            Verdict::Pass(input) => {
                self.route_input(ws, &input);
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
        if self.take_step(ws) {
            return true;
        }
        let wait = self.wait(ws, startup);
        if wait.is_none() && self.play_step(ws) {
            return true;
        }
        let wait = wait.or(self.macros.is_playing().then_some(Wait::Brief));
        // What the last key has caused precedes later keys.
        let caused = || {
            let chosen = self.overlays.dialogs.chosen.take();
            chosen.or_else(|| self.follow_ups.pop_front())
        };
        let caused = wait.is_none().then(caused).flatten();
        if let Some(input) = caused.or_else(|| self.gate.pop(&self.bindings.keymap, wait)) {
            self.route_input(ws, &input);
            return true;
        }
        // Refused input may have left text to recover.
        if !ws.pending.is_empty() {
            self.run_pending(ws);
        }
        self.clipboard.report_timeout(ws);
        false
    }

    /// Plays the next step of a macro, if the last one has had its effect. Returns whether it did,
    /// or the macro has ended.
    fn play_step(&mut self, ws: &mut Workspace) -> bool {
        let engine = &self.commands.engine;
        let is_busy = !ws.pending.is_shown() || engine.is_cancellable() || engine.is_opening();
        if !self.macros.is_playing() || self.macros.is_paused() || is_busy {
            return false;
        }
        self.overlays.assist.is_suspended = true;
        match self.macros.next_step(ws) {
            Some(Step::Input(input)) => self.route_input(ws, &input),
            Some(Step::Assist(choice)) => {
                self.overlays
                    .assist
                    .replay(ws, &mut self.editor, choice.clone());
                self.macros.record(ws, Step::Assist(choice), ws.focus);
            }
            None => self.stop_playing(ws),
        }
        true
    }

    /// Stops a macro that is taking long if an input asks for that. Returns whether the input is
    /// used up.
    fn interrupts_macro(&mut self, ws: &mut Workspace, input: &Input) -> bool {
        if !self.macros.is_slow(ws.now) {
            return false;
        }
        let bound = self.bindings.keymap.resolve(input.clone());
        let is_cancel = matches!(bound, Some(Input::Edit(Edit::Escape | Edit::Copy)));
        if is_cancel || bound.is_some_and(|bound| bound.kind() == Kind::Exit) {
            self.stop_playing(ws);
            ws.info("the macro was stopped");
        }
        is_cancel
    }

    fn stop_playing(&mut self, ws: &mut Workspace) {
        self.macros.stop(ws);
        self.overlays.assist.is_suspended = false;
        self.editor.end_undo_step();
    }
}
