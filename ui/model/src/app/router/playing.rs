//! Plays the steps of macros, and of the commands of vim keys that take several.

use apex_commands::exec::{self, Invocation};

use super::Router;
use crate::app::commands::running::Goal;
use crate::app::failure::{Result, fail};
use crate::app::input::queue::Step;
use crate::app::intent::Intent;
use crate::app::workspace::Workspace;

impl Router {
    /// Takes caused and played steps for as long as they need nothing but the text. Returns whether
    /// it took any, or playing has ended.
    pub(super) fn play_steps(&mut self, ws: &mut Workspace) -> bool {
        let focus = ws.focus_epoch;
        let mut has_played = false;
        self.must_settle = false;
        while !self.must_settle && ws.focus_epoch == focus && self.may_play(ws) {
            self.must_settle = !self.macros.is_playing() || self.overlays.dialogs.is_open();
            match self.gate.queue.pop_step() {
                Some(step) => {
                    let result = self.play_step(ws, step);
                    self.conclude(ws, result);
                }
                None => {
                    self.calls().stop_playing(ws);
                    self.must_settle = true;
                }
            }
            has_played = true;
        }
        has_played
    }

    /// Returns whether the last step has had its effect, and its result is known if that matters.
    fn may_play(&self, ws: &Workspace) -> bool {
        let has_steps = self.gate.queue.has_steps();
        if !self.macros.is_playing() {
            return has_steps && self.wait(ws, None).is_none();
        }
        ws.pending.is_shown() && !self.macros.is_paused() && self.wait(ws, None).is_none()
    }

    fn play_step(&mut self, ws: &mut Workspace, step: Step) -> Result {
        self.running.release_binding();
        if self.macros.is_playing() {
            self.overlays.assist.is_suspended = true;
            self.editor.defers_scrolling = self.vim.scrolling.is_owed();
            self.macros.begin_step(ws);
        }
        match step {
            Step::Input(input) => self.press(ws, &input),
            Step::Assist(ref choice) => {
                let assist = &mut self.overlays.assist;
                assist.replay(ws, &mut self.editor, choice.clone())?;
                self.keys().note_step(ws, &step);
                self.macros.record(ws, step, ws.focus);
                Ok(())
            }
            Step::Passed(key, tools) => {
                self.bindings.tools.declined = Some(tools);
                self.press(ws, &key.into())
            }
            Step::Named(name) => self.run_named(ws, &name),
            Step::NormalKey { key, is_mapped } => {
                let input = self.keys().normal_key(ws, key, is_mapped);
                self.press(ws, &input)
            }
            Step::Run(invocation) => self.route(ws, Some(Intent::Run(invocation))),
            Step::Capture(view, line, input) => {
                let directory = ws.start_directory();
                self.calls().watch(ws, Goal::Unknown);
                self.call_engine(ws, |engine, env| {
                    engine.capture(env, view, directory, &line, input)
                });
                Ok(())
            }
            Step::Gap => fail("stopped: a macro cannot answer this dialog"),
            Step::Barrier | Step::Repeat(..) => Ok(()),
        }
    }

    /// Performs the action with this name, or else runs a command of apex or a tool.
    fn run_named(&mut self, ws: &mut Workspace, name: &str) -> Result {
        let action = self.bindings.keymap.action(name);
        if let Some(input) = action.map(|action| action.input.clone()) {
            return self.press(ws, &input);
        }
        let view = ws.command_view();
        let text = name.to_owned();
        let invocation = match name.split([' ', '\t']).next().and_then(exec::find) {
            Some(_) => Invocation::Command { view, text },
            None => Invocation::NoShell { view, text },
        };
        self.route(ws, Some(Intent::Run(invocation)))
    }
}
