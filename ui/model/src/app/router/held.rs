//! Decides whether input is routed now or held, and in which order held input follows.

use apex_core::exec::Engine;
use apex_core::ids::Shard;

use super::Router;
use crate::app::commands::running::Goal;
use crate::app::editor::mouse::Pointer;
use crate::app::failure::Result;
use crate::app::input::bindings::Keyboard;
use crate::app::input::gate::{Target, Verdict, Wait};
use crate::app::input::intent::Intent;
use crate::app::input::queue::Paste;
use crate::app::input::task::Task;
use crate::app::sync::{pending, placeholders};
use crate::app::terminal::win;
use crate::app::vim::ex;
use crate::app::workspace::Workspace;
use crate::input::key::Code;
use crate::input::vim::command::{self, Act, Verb};
use crate::input::vim::word::{Token, VimInput};
use crate::input::{Action, Edit, Input, Motion};

const CANCELLED: &str = "the wait was cancelled";

impl Router {
    /// Returns why input cannot be routed now.
    pub(crate) fn wait(&self, ws: &Workspace) -> Option<Wait> {
        if !self.startup.is_finished() {
            return Some(Wait::Startup);
        }
        if self.overlays.dialogs.is_waiting() {
            return Some(Wait::Dialog);
        }
        if self.clipboard.is_awaited() {
            return Some(Wait::Clipboard);
        }
        if self.gate.has_failed() {
            return Some(Wait::Failure);
        }
        let is_busy = ws.awaits_lead
            || ws
                .session
                .awaited
                .is_some_and(|id| ws.session.checked.contains(&id))
            || pending::may_move_focus(ws)
            || pending::saves_from_elsewhere(ws)
            || self.awaits_result(ws)
            || self.completer.is_awaited()
            || self.awaits_end && placeholders::is_reading(ws)
            || self.next_is_early(ws);
        let running = self.running.wait(&self.commands.engine);
        let running = running.filter(|wait| *wait != Wait::Edit || !self.overlays.is_modal());
        running.or(is_busy.then_some(Wait::Command))
    }

    pub(super) fn awaits_edit(&self) -> bool {
        self.running.wait(&self.commands.engine) == Some(Wait::Edit)
    }

    fn next_is_early(&self, ws: &Workspace) -> bool {
        let next = self.gate.queue.typed().next();
        next.is_some_and(|input| self.is_early(ws, input))
    }

    /// Returns whether an input must wait for the focused window's text.
    fn is_early(&self, ws: &Workspace, input: &Input) -> bool {
        // A control key in `win` bypasses the buffer, and must not overtake earlier typing.
        let is_behind_edits = !ws.pending.is_applied()
            && ws.session.has_company()
            && !ws.session.is_offline()
            && matches!(*input, Input::Key(key) if win::control_key(ws, key).is_some());
        // A search starts at the cursor, which the pending keys have yet to move.
        let lacks_cursor = !ws.pending.is_shown() && ws.session.has_company();
        // One key either completes or goes to the next match.
        let lacks_rows =
            self.overlays.assist.may_claim(input) && self.overlays.search.query().is_some();
        let is_early_search = (lacks_cursor || lacks_rows)
            && !ws.session.is_offline()
            && matches!(self.peek(ws, input.clone()), Some(Input::Action(it)) if searches(it));
        is_behind_edits
            || is_early_search
            || self.lacks_text(ws, input)
            || self.lacks_comparison(ws, input)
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
            Some(Input::Action(action)) => searches(action),
            Some(Input::Edit(_) | Input::Vim(_) | Input::Tool { .. }) => true,
            Some(Input::Key(_) | Input::Mouse(_) | Input::Command(_)) | None => false,
        }
    }

    /// Queues an input again if it needs the end of a file that is being read, and returns true.
    pub(super) fn await_end(&mut self, ws: &Workspace, input: &Input) -> bool {
        self.awaits_end = !self.overlays.has_keyboard()
            && placeholders::is_reading(ws)
            && (needs_end(input) || needs_line(input) && is_in_last_line(ws));
        if self.awaits_end {
            self.gate.queue.cause(vec![input.clone()]);
        }
        self.awaits_end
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
    fn cancel_wait(&mut self, ws: &mut Workspace, wait: Wait) {
        let holding: Vec<_> = self.running.holding(&self.commands.engine).collect();
        let queued = ws.pending.tasks().filter_map(|(_, task)| match task {
            Task::Command(invocation, _) => Some(Goal::of(ws, invocation)),
            _ => None,
        });
        let goals = holding.iter().map(|(_, goal)| *goal).chain(queued);
        let target = match (wait, goals.last()) {
            (Wait::Startup, _) => self.startup.abandon(),
            // Keys for a tool's dialog may be a password.
            (Wait::Dialog, _) => Target::Program,
            (_, Some(Goal::Window(target))) => target,
            _ => Target::at(ws),
        };
        self.awaited_view = None;
        self.awaits_end = false;
        ws.awaits_lead = false;
        ws.session.awaited = None;
        self.running.move_on(false);
        self.abandon_interaction(ws);
        self.running.stop_following();
        self.rows.moved = None;
        ws.causes.keyboard.note_input(ws.now, false);
        self.clipboard.cancel();
        self.completer.cancel();
        self.resume_paste(ws);
        self.stop_playing(ws);
        pending::cancel_focus_moves(ws);
        self.call_engine(ws, Engine::cancel_focus_moves);
        for (ticket, _) in holding {
            self.call_engine(ws, |engine, env| engine.cancel_watched(env, ticket));
        }
        // An `Edit` says how much of it remains.
        if wait != Wait::Edit {
            ws.unseen = None;
            ws.info("cancelled");
        }
        self.gate
            .refuse(ws, &self.bindings.keymap, target, CANCELLED);
    }

    /// Presses a new input, holds it, or takes it as a request to stop waiting.
    pub(crate) fn accept(&mut self, ws: &mut Workspace, input: Input) -> Result {
        ws.unseen = None;
        if self.overlays.secret.is_open() {
            self.accept_secret(ws, input);
            return Ok(());
        }
        if self.overlays.sudo.is_open() {
            let attempt = self.overlays.sudo.on_arrival(&input);
            return self.route(ws, attempt);
        }
        if self.gate.is_empty() && self.overlays.is_question_opened_by(ws, &input) {
            return self.open_question(ws);
        }
        // Esc and a letter must not answer the question, whatever the mode is by their turn.
        let may_be_two = matches!(input, Input::Key(key) if key.may_follow_escape)
            && ws.has_vim_keys()
            && !(self.vim.is_idle() && self.gate.is_empty());
        let is_answer = !may_be_two && self.overlays.trust.on_arrival(ws, &input);
        if let Some(invocation) = self.overlays.trust.take_approved() {
            ws.clear_message();
            self.commands.engine.approve();
            self.overlays.sudo.on_approved(&invocation);
            self.route(ws, Some(Intent::Run(invocation)))?;
        }
        if is_answer || self.interrupts_macro(ws, &input)? {
            return Ok(());
        }
        self.rows.on_arrival(ws, &input, self.gate.is_empty());
        let is_behind =
            self.gate.queue.has_steps() || self.macros.is_playing() || self.is_early(ws, &input);
        let mut wait = self.wait(ws).or(is_behind.then_some(Wait::Brief));
        // The command line opens during an `Edit`, so that `Kill` can be entered.
        if wait == Some(Wait::Edit)
            && !is_behind
            && self.gate.is_empty()
            && self.peek(ws, input.clone()) == Some(Input::Action(Action::COMMAND_LINE))
        {
            wait = None;
        }
        if wait == Some(Wait::Clipboard) && self.gate.is_announced(ws.now) {
            // The gate may now drop the release that ends a paste chord.
            self.pointer = Pointer::default();
        }
        match self.gate.admit(ws, &self.bindings.keymap, wait, input) {
            Verdict::Held => ws.causes.keyboard.has_queue = true,
            Verdict::Pass(input) => {
                // What the input overtakes would act at the wrong place.
                self.gate.queue.drop_steps();
                if let Some(input) = self.note_typed(ws, input) {
                    self.press(ws, &input)?;
                }
                if wait == Some(Wait::Dialog) && !self.overlays.dialogs.is_waiting() {
                    self.gate
                        .refuse(ws, &self.bindings.keymap, Target::Program, CANCELLED);
                }
            }
            Verdict::Cancel(Wait::Startup, Some(_)) => ws.leave(""),
            Verdict::Cancel(wait, input) => {
                self.cancel_wait(ws, wait);
                if let Some(input) = input {
                    self.press(ws, &input)?;
                }
            }
        }
        Ok(())
    }

    /// Takes the next step of a tool's command, or else the next item of the queue. Returns whether
    /// there was one.
    pub(crate) fn advance(&mut self, ws: &mut Workspace) -> bool {
        if self.overlays.secret.is_open()
            && !self.clipboard.is_awaited()
            && let Some(input) = self.gate.queue.pop_typed()
        {
            self.type_secret(ws, &input);
            return true;
        }
        let awaited = self.awaited_view.take();
        // The keys for a comparison are meant for the one that replaces it.
        let is_compared = ws.comparisons.side_of(ws.command_view()).is_some();
        if awaited.is_some_and(|view| ws.focus != Some(view)) && !is_compared {
            let target = Target::File { is_private: false };
            self.gate
                .refuse(ws, &self.bindings.keymap, target, CANCELLED);
        }
        let is_aimed =
            self.running.wait(&self.commands.engine).is_none() && !pending::may_move_focus(ws);
        if is_aimed && self.wait(ws) == Some(Wait::Command) && self.next_is_early(ws) {
            self.awaited_view = ws.focus;
        }
        let pasted = self.clipboard.take_result(ws);
        self.conclude_late(ws, pasted, self.macros.has_begun());
        if self.take_step(ws) || self.update_interaction(ws) || self.play_steps(ws) {
            return true;
        }
        let wait = self
            .wait(ws)
            .or(self.macros.is_playing().then_some(Wait::Brief));
        let Some(input) = self.gate.pop(ws, &self.bindings.keymap, wait) else {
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
        self.release_binding();
        if let Some(keys) = self.keys_in(ws, &input) {
            self.gate.queue.retype(keys);
            return None;
        }
        if !matches!(input, Input::Mouse(mouse) if !mouse.is_press()) {
            let has_program = |view| ws.terminal(view).is_some() || win::has_program(ws, view);
            let is_enter = matches!(input, Input::Key(key) if key.code == Code::Enter);
            let runs_program = is_enter && ws.focus.is_some_and(has_program);
            ws.causes.keyboard.note_input(ws.now, runs_program);
        }
        self.record_for_vim(ws, &input);
        Some(input)
    }

    pub(super) fn await_clipboard(&mut self, ws: &mut Workspace, paste: Paste) {
        self.clipboard.read(ws);
        self.gate.queue.push_paste(paste);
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
                    self.paste_secret(ws);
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

fn needs_end(input: &Input) -> bool {
    match input {
        Input::Edit(Edit::SelectAll | Edit::Move(Motion::End) | Edit::Extend(Motion::End)) => true,
        Input::Action(action) => searches(*action) || *action == Action::COMPLETE,
        Input::Vim(VimInput(Token::Command(command))) => match &command.verb {
            Verb::Ex(line) => ex::needs_text(line),
            Verb::Move(to) | Verb::Operate(_, command::Target::Motion(to, _)) => to.is_jump(),
            _ => false,
        },
        _ => false,
    }
}

/// Returns whether an input can depend on where the cursor's line ends.
const fn needs_line(input: &Input) -> bool {
    match input {
        Input::Edit(Edit::Move(Motion::LineEnd) | Edit::Extend(Motion::LineEnd)) => true,
        Input::Vim(VimInput(Token::Command(command))) => matches!(
            command.verb,
            Verb::Move(_) | Verb::Select(_) | Verb::Operate(..) | Verb::Act(Act::Insert(_))
        ),
        _ => false,
    }
}

fn is_in_last_line(ws: &Workspace) -> bool {
    let shown = ws.focus.and_then(|view| ws.text(view));
    shown
        .is_some_and(|(_, buffer, view)| buffer.text().line_end(view.dot.q1) == buffer.text().len())
}

fn searches(action: Action) -> bool {
    matches!(
        action,
        Action::FIND | Action::REPLACE | Action::NEXT_MATCH | Action::PREVIOUS_MATCH
    )
}
