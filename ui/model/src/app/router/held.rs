//! Decides whether input is routed now or held, and in which order held input follows.

use apex_commands::exec::{Engine, Kind};

use super::Router;
use crate::app::bindings::Keyboard;
use crate::app::commands::running::{Awaited, target_after};
use crate::app::editor::mouse::Pointer;
use crate::app::failure::Result;
use crate::app::input::gate::Verdict;
use crate::app::input::queue::Paste;
use crate::app::input::transcript::Transcript;
use crate::app::input::wait::{Manner, Wait};
use crate::app::intent::{Intent, Outcome};
use crate::app::overlay::protected::{Arrival, Protected};
use crate::app::target::Target;
use crate::app::terminal::win;
use crate::app::workspace::Workspace;
use crate::app::workspace::kind::WindowKind;
use crate::input::Input;
use crate::input::key::Code;
use crate::spool::Stranded;

const STOPPED: &str = "the macro was stopped";

impl Router {
    /// Returns why the next input cannot be routed now: the first held one, or else `new`.
    pub(super) fn wait(&self, ws: &Workspace, new: Option<&Input>) -> Option<&'static Wait<Self>> {
        let next = self.gate.queue.typed().next().or(new);
        self.waits.iter().find(|wait| (wait.holds)(self, ws, next))
    }

    fn target(&self, ws: &Workspace) -> Target {
        let awaited = self.wait(ws, None).and_then(|wait| (wait.target)(self, ws));
        let first = awaited.unwrap_or_else(|| ws.target());
        self.gate.queue.steps().fold(first, |target, step| {
            target_after(ws, &self.bindings, target, step)
        })
    }

    /// Returns the text that is held, or has been refused and not yet shown.
    fn transcript(&self, ws: &Workspace) -> Option<Transcript> {
        let has_keys = !self.gate.is_empty() || self.gate.is_refusing();
        if !has_keys || !ws.session.is_attached() || ws.session.is_viewer() {
            return None;
        }
        Some(self.gate.transcript(ws, &self.bindings, self.target(ws)))
    }

    pub(crate) fn stranded_text(&self, ws: &Workspace) -> Option<Stranded> {
        self.transcript(ws)?.into_stranded()
    }

    pub(crate) fn holds_private_text(&self, ws: &Workspace) -> bool {
        self.transcript(ws)
            .is_some_and(|held| held.has_private_text())
    }

    /// Returns whether the next key would mean the same to a UI that has just started.
    pub(crate) fn is_at_rest(&self, ws: &Workspace) -> bool {
        let has_overlay = self.overlays.is_asking() || self.overlays.search.is_open();
        let is_in_mode = self.bindings.is_in_sequence()
            || self.bindings.mode(ws).is_some()
            || ws.has_vim_keys() && !self.vim.is_idle();
        !has_overlay && !is_in_mode && !self.has_earlier_input() && self.pointer.is_idle()
    }

    /// Returns whether a new input would have to wait its turn.
    pub(super) fn has_earlier_input(&self) -> bool {
        !self.gate.is_empty() || self.gate.queue.has_steps() || self.macros.is_playing()
    }

    pub(crate) fn awaits_edit(&self) -> bool {
        self.running.wait(&self.commands.engine) == Some(Awaited::Edit)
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

    /// Gives up on whatever the held input waits for, and refuses that input.
    fn cancel_waits(&mut self, ws: &mut Workspace) -> Result {
        let target = self.target(ws);
        let was_playing = self.macros.is_playing();
        for wait in self.waits {
            (wait.cancel)(self, ws);
        }
        self.calls().stop_playing(ws);
        self.must_settle = true;
        // An `Edit` has said how much of it remains.
        let report = ws.unseen.take().map(|failure| failure.to_string());
        let cause = report
            .as_deref()
            .unwrap_or(if was_playing { STOPPED } else { "cancelled" });
        self.gate.refuse(ws, target, cause);
        if was_playing {
            self.keys().interrupt(ws)?;
        }
        Ok(())
    }

    /// Presses a new input, holds it, or takes it as a request to stop waiting.
    pub(crate) fn accept(&mut self, ws: &mut Workspace, input: Input) -> Result {
        if self.is_spare_press(ws, &input) {
            return Ok(());
        }

        ws.unseen = None;
        let (protected, mut cx) = self.protected(ws);
        let input = match protected.on_arrival(ws, &mut cx, input)? {
            Outcome::Used(intent) => return self.route(ws, intent),
            Outcome::Left(input) => input,
        };
        self.clicks.on_arrival(ws, &input, self.gate.is_empty());

        // The tool may never answer, so the user must be able to go elsewhere.
        if self.running.awaits_hung_tool() && (input.is_click() || self.begins_detour(ws, &input)) {
            self.cancel_waits(ws)?;
        }
        if self.gate.is_refusing() && self.begins_detour(ws, &input) {
            self.gate.suspend(ws, &self.bindings);
        }

        match self.judge(ws, input) {
            Verdict::Held => ws.causes.keyboard.has_queue = true,
            Verdict::Pass(input) => {
                // What the input overtakes would act at the wrong place.
                self.gate.queue.drop_steps();
                if let Some(input) = self.note_typed(ws, input) {
                    self.press(ws, &input)?;
                }
            }
            Verdict::Exit if !self.startup.is_finished() => ws.leave(""),
            Verdict::Exit => {
                self.cancel_waits(ws)?;
                // `Exit` must see the text in order to warn about it.
                self.gate.recover(ws, &self.bindings);
                self.route(ws, Some(Intent::command(ws.command_view(), "Exit")))?;
                self.gate.explain(ws.unseen_error());
            }
            Verdict::Cancel | Verdict::Stop if !ws.session.is_attached() => {}
            Verdict::Stop if !self.gate.is_empty() || self.target(ws).name != ws.target().name => {
                self.cancel_waits(ws)?;
            }
            Verdict::Cancel | Verdict::Stop => {
                self.cancel_waits(ws)?;
                self.gate.acknowledge(ws, &self.bindings);
            }
        }
        Ok(())
    }

    fn protected(&mut self, ws: &Workspace) -> (&mut Protected, Arrival<'_>) {
        let cx = Arrival {
            is_alt_ambiguous: ws.has_vim_keys() && !(self.vim.is_idle() && self.gate.is_empty()),
            gate: &mut self.gate,
            clipboard: &mut self.clipboard,
            keymap: &self.bindings.keymap,
        };
        (&mut self.overlays.protected, cx)
    }

    /// Returns whether an input is a Ctrl-C for the program of `:!`. Behind other keys, the first
    /// one may only end an insertion.
    fn interrupts_program(&self, input: &Input) -> bool {
        self.commands.engine.has_foreground()
            && input.is_key("Ctrl-C")
            && self
                .gate
                .queue
                .typed()
                .next_back()
                .is_none_or(|last| last == input)
    }

    fn judge(&mut self, ws: &mut Workspace, input: Input) -> Verdict {
        if self.interrupts_program(&input) {
            self.call_engine(ws, Engine::kill_foreground);
            return Verdict::Stop;
        }
        let bindings = &self.bindings;
        if self.gate.is_refusing() {
            return self.gate.admit_refused(ws, bindings, input);
        }
        let wait = self.wait(ws, Some(&input)).map(|wait| wait.manner);
        if wait.is_none() && !self.has_earlier_input() {
            return Verdict::Pass(input);
        }
        // A command such as `:e` is played like a macro, but Esc is typed ahead of its file.
        let is_busy = wait.is_none() || self.macros.is_recorded() || self.vim.is_in_macro();
        let is_stoppable = is_busy && self.macros.is_slow(ws.now);
        if is_stoppable && !self.gate.is_escape_ahead(ws, bindings, &input) {
            match bindings.keymap.resolve(input.clone()) {
                Some(bound) if bound.is_cancel() => return Verdict::Stop,
                Some(bound) if bound.kind() == Kind::Exit => return Verdict::Exit,
                _ => {}
            }
        }
        if self.gate.is_announced(ws.now) {
            // The gate may now drop the release of a button.
            self.pointer = Pointer::default();
        }
        self.gate
            .admit(ws, bindings, wait.unwrap_or(Manner::Plain), input)
    }

    /// Takes the next step of a tool's command, or else the next item of the queue. Returns whether
    /// there was one.
    pub(crate) fn advance(&mut self, ws: &mut Workspace) -> bool {
        let (protected, mut cx) = self.protected(ws);
        let attempt = protected.take_held(ws, &mut cx);
        self.route_late(ws, attempt);
        self.gate.letters = self.vim.letters(ws);
        self.gate.collect(ws, &self.bindings);
        let pasted = self.clipboard.take_result(ws);
        self.gate.conclude(ws, pasted, self.macros.has_begun());
        if self.take_step(ws) || self.calls().update_interaction(ws) || self.play_steps(ws) {
            return true;
        }
        self.end_detour_if_over(ws);
        // Those calls can have refused the keys.
        self.gate.collect(ws, &self.bindings);
        let next = match self.wait(ws, None) {
            None if self.macros.is_playing() => None,
            None => self.gate.pop(),
            Some(wait) => {
                (wait.overtaker)(self, ws).and_then(|index| self.gate.queue.skip_to(index))
            }
        };
        let Some(input) = next else {
            // Refused input may have left text to recover.
            if !ws.pending.is_empty() {
                self.run_pending(ws);
            }
            return false;
        };
        if let Some(input) = self.note_typed(ws, input) {
            let result = self.press(ws, &input);
            self.conclude(ws, result);
        }
        true
    }

    /// Returns a typed input whose turn has come. One that is several keys is queued as those.
    fn note_typed(&mut self, ws: &mut Workspace, input: Input) -> Option<Input> {
        self.running.release_binding();
        if let Some(keys) = self.keys().split(ws, &input) {
            self.gate.queue.retype(keys);
            return None;
        }
        if !self.is_deliberate(ws, &input) {
            return None;
        }
        let input = self.gate.screen(ws, &self.bindings.keymap, input)?;
        if !input.is_pointer_motion() {
            let has_program =
                |view| ws.kind(view) == WindowKind::Terminal || win::has_program(ws, view);
            let is_enter = matches!(input, Input::Key(key) if key.code == Code::Enter);
            let runs_program = is_enter && ws.focus.is_some_and(has_program);
            ws.causes.keyboard.note_input(ws.now, runs_program);
        }
        self.keys().record(ws, &input);
        Some(input)
    }

    /// Carries out the pastes that have waited for the desktop clipboard.
    pub(crate) fn resume_paste(&mut self, ws: &mut Workspace) {
        self.clipboard.expire(ws.now);
        self.clipboard.is_fresh = true;
        while !self.clipboard.is_awaited()
            && let Some(paste) = self.gate.queue.pop_paste()
        {
            let result = match paste {
                Paste::Key(input) => self.press(ws, &input),
                Paste::Chord(intent) => self.route(ws, Some(intent)),
                Paste::Secret => {
                    self.overlays.protected.paste(ws, &self.clipboard);
                    continue;
                }
                Paste::Command(effect) => {
                    self.route_effects(ws, vec![*effect]);
                    continue;
                }
            };
            self.conclude(ws, result);
        }
        self.clipboard.is_fresh = false;
    }
}
