//! Plays the steps of macros, and of the commands of vim keys that take several.

use apex_core::exec::Kind;

use super::Router;
use crate::app::input::intent::Intent;
use crate::app::input::macros::Step;
use crate::app::sync::startup::Startup;
use crate::app::windows::scroll::{Reveal, reveal};
use crate::app::workspace::Workspace;
use crate::input::{Edit, Input};
use crate::view::Status;

impl Router {
    /// Plays steps before anything else that is waiting.
    pub(super) fn play(&mut self, ws: &mut Workspace, mut steps: Vec<Step>) {
        steps.extend(self.follow_ups.drain(..).map(Step::Input));
        self.macros.play_first(ws, steps);
    }

    /// Drops the rest of a mapping or a macro, because a part of it has failed.
    pub(super) fn fail_steps(&mut self) {
        self.follow_ups.clear();
        self.macros.fail();
    }

    /// Plays steps for as long as they need nothing but the text. Returns whether it played any, or
    /// playing has ended.
    pub(super) fn play_steps(&mut self, ws: &mut Workspace, startup: &Startup) -> bool {
        let (focus, mut has_played) = (ws.focus_epoch, false);
        self.must_settle = false;
        while !self.must_settle && ws.focus_epoch == focus && self.wait(ws, startup).is_none() {
            match self.follow_ups.pop_front() {
                Some(input) => self.route_input(ws, &input),
                None if self.play_step(ws) => {}
                None => break,
            }
            has_played = true;
        }
        has_played
    }

    /// Plays the next step, if the last one has had its effect. Returns whether it did, or playing
    /// has ended.
    fn play_step(&mut self, ws: &mut Workspace) -> bool {
        let engine = &self.commands.engine;
        let is_saving = self.macros.has_steps() && engine.saving().next().is_some();
        let is_busy = !ws.pending.is_shown() || engine.is_cancellable() || engine.is_opening();
        if !self.macros.is_playing() || self.macros.is_paused() || is_busy || is_saving {
            return false;
        }
        self.overlays.assist.is_suspended = true;
        self.editor.defers_scrolling = self.vim.owes_scrolling;
        match self.macros.next_step(ws) {
            Some(Step::Input(input)) => self.route_input(ws, &input),
            Some(Step::Assist(choice)) => {
                self.overlays
                    .assist
                    .replay(ws, &mut self.editor, choice.clone());
                self.note_for_vim(ws, &Step::Assist(choice.clone()));
                self.macros.record(ws, Step::Assist(choice), ws.focus);
            }
            Some(Step::Named(name)) => self.run_named(ws, &name),
            Some(Step::NormalKey { key, is_mapped }) => self.play_normal_key(ws, key, is_mapped),
            Some(Step::Run(invocation)) => self.route(ws, Some(Intent::Run(invocation))),
            Some(Step::Barrier) if ws.has_failed() => {
                self.passed_failure = Some(std::mem::take(&mut ws.message));
            }
            Some(Step::Barrier | Step::Repeat(..)) => {}
            None => self.stop_playing(ws),
        }
        true
    }

    /// Stops steps that are taking long if an input asks for that. Returns whether the input is
    /// used up.
    pub(super) fn interrupts_macro(&mut self, ws: &mut Workspace, input: &Input) -> bool {
        if !self.macros.is_slow(ws.now) {
            return false;
        }
        let bound = self.bindings.keymap.resolve(input.clone());
        let is_cancel = matches!(bound, Some(Input::Edit(Edit::Escape | Edit::Copy)));
        if is_cancel || bound.is_some_and(|bound| bound.kind() == Kind::Exit) {
            self.stop_playing(ws);
            self.interrupt_vim(ws);
            ws.info("the macro was stopped");
        }
        is_cancel
    }

    pub(super) fn stop_playing(&mut self, ws: &mut Workspace) {
        self.macros.stop(ws);
        self.overlays.assist.is_suspended = false;
        self.editor.defers_scrolling = false;
        self.editor.end_undo_step();
        self.must_settle = true;
        if let Some(passed) = self
            .passed_failure
            .take()
            .filter(|_| ws.message == Status::default())
        {
            ws.message = passed;
        }
        if let Some((view, q)) = ws.focus.zip(self.vim.after_playing(ws)) {
            reveal(ws, view, q, Reveal::Cursor);
        }
    }
}
