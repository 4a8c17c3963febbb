//! Keeps the table of running commands and the keys that depend on them in step.

mod interacting;
mod updates;

use apex_commands::exec::Effect;
use apex_replica::ids::AttachmentId;
use apex_replica::model::entry::MetaOp;
use apex_replica::model::proposal::Change;
use apex_replica::protocol::ClientMessage;
use apex_replica::replica::judge::FollowUp;
use apex_replica::replica::private::is_private_name;

use super::call::{Call, IfHung};
use super::interaction::Outcome;
use super::running::{Goal, Interest, Row, Running};
use crate::app::input::pending;
use crate::app::target::Target;
use crate::app::vim::keys::Keys;
use crate::app::windows::scroll::{Reveal, reveal};
use crate::app::workspace::Workspace;

#[derive(Debug)]
pub(crate) struct Calls<'a> {
    pub(crate) running: &'a mut Running,
    pub(crate) keys: Keys<'a>,
}

impl Calls<'_> {
    /// Enters the engine's next command in the table.
    pub(crate) fn watch(&mut self, ws: &Workspace, goal: Goal) {
        let task = (self.keys.engine.watch_next(), goal);
        self.running.tasks.push(Row::new(task, self.is_step(ws)));
    }

    /// Returns whether the queued steps depend on a command that starts now.
    fn is_step(&self, ws: &Workspace) -> bool {
        // Commands that were typed earlier start before that of the binding.
        self.keys.macros.has_begun() || self.running.is_in_binding && !pending::has_commands(ws)
    }

    /// Begins a call if an effect of the engine sends a command to a tool.
    pub(crate) fn watch_for_call(&mut self, ws: &mut Workspace, effect: &Effect) {
        if let Effect::Send(ClientMessage::MetaRequest { request, op }) = effect
            && let MetaOp::Exec(exec) = op
            && let Some(call) = Call::begin(ws, self.keys.bindings, *request, exec)
        {
            let is_following = self.running.tasks.iter().any(Row::is_following)
                && ws.state().follow_command(exec.buffer) == Some(&exec.text);
            self.keys.overlays.assist.on_call(ws, call.tool, &exec.text);
            let mut row = Row::new(call, self.is_step(ws) && !is_following);
            if is_following {
                row.interest = Interest::Following;
            } else {
                self.keys.overlays.dialogs.on_sent(*request);
                if let Some(latest) = &mut self.running.interaction
                    && latest.request.is_none()
                {
                    latest.request = Some(*request);
                    if latest.is_motion && row.command.if_hung != IfHung::Wait {
                        row.command.if_hung = IfHung::Hold;
                    }
                }
            }
            self.running.calls.push(row);
        }
    }

    /// Makes the keys that wait for a tool's command also wait for what its proposal opens.
    pub(crate) fn expect_follow_up(&mut self, ws: &Workspace, follow_up: &FollowUp) {
        if !self.running.awaits_tool() {
            return;
        }
        match follow_up {
            FollowUp::Open { path, .. } => self.watch(ws, goal_of_opening(ws, path)),
            FollowUp::Look { .. } => self.watch(ws, Goal::Unknown),
            FollowUp::OpenBeside { .. } | FollowUp::Put { .. } | FollowUp::Get(_) => {}
        }
    }

    /// Does the same for a window that is shown, and for a proposal that another UI has decided on.
    pub(crate) fn expect_move(&mut self, ws: &Workspace) {
        if !self.running.awaits_tool() {
            return;
        }
        match ws.causes.next_move() {
            Some(Change::OpenBeside { .. }) | None => {}
            Some(Change::Open { path, .. }) => self.watch(ws, goal_of_opening(ws, path)),
            Some(_) => self.watch(ws, Goal::Unknown),
        }
    }

    /// Ends the commands of a tool that has stopped, or of all if the connection is lost.
    pub(crate) fn interrupt_calls(&mut self, ws: &mut Workspace, stopped: Option<AttachmentId>) {
        let is_gone = |tool| stopped.is_none_or(|stopped| stopped == tool);
        self.keys.bindings.tools.hung.retain(|tool| !is_gone(*tool));
        self.keys
            .bindings
            .tools
            .reported
            .take_if(|reported| is_gone(reported.0));
        self.running.openers.retain(|tool, _| !is_gone(*tool));
        let rows = self
            .running
            .calls
            .extract_if(.., |row| is_gone(row.command.tool));
        for row in rows.collect::<Vec<_>>() {
            if let Some(latest) = self.interaction_of(row.command.request) {
                latest.outcome = Outcome::Interrupted;
            }
            if row.is_played {
                self.keys.gate.queue.unwind();
            }
            if row.interest == Interest::Awaited
                && row.command.strands_keys(!self.keys.gate.is_empty())
            {
                let cause = format!("{} was interrupted", row.command.label);
                let dialog = self.keys.overlays.dialogs.target(ws, &self.keys.gate.queue);
                self.keys.overlays.dialogs.stop_waiting(ws);

                let target = dialog.unwrap_or(row.command.keys_target);
                match stopped {
                    Some(_) => self.keys.gate.refuse(ws, target, &cause),
                    None => self.keys.gate.refuse_while_offline(ws, target, &cause),
                }
            }
        }
    }

    /// Ends a macro or a binding, on which no command depends any more.
    pub(crate) fn stop_playing(&mut self, ws: &mut Workspace) {
        let keys = &mut self.keys;
        keys.macros.stop(ws);
        self.running.release_binding();
        keys.gate.queue.drop_steps();
        self.running.on_macro_ended();
        keys.overlays.assist.is_suspended = false;
        keys.editor.defers_scrolling = false;
        keys.editor.end_undo_step();
        if let Some((view, q)) = ws.focus.zip(keys.vim.after_playing(ws)) {
            reveal(ws, view, q, Reveal::Cursor);
        }
    }

    /// Refuses the keys behind a finished call if it is a jump that has gone nowhere. For a tool,
    /// finding no place need not be a failure.
    pub(crate) fn check_jump(&mut self, ws: &Workspace, index: usize) {
        let call = &self.running.calls[index].command;
        let has_stayed = call.departure.is_some_and(|view| ws.focus == Some(view));
        // Another tool's command may be running in its place.
        let has_successor = index + 1 < self.running.calls.len()
            || self.running.holding(self.keys.engine).next().is_some()
            || pending::may_move_focus(ws)
            || self.keys.overlays.dialogs.is_open();
        // It runs again if the user trusts the project.
        let is_postponed =
            self.keys.overlays.protected.asking.has_command() && !self.keys.gate.has_presses();

        if has_stayed && !has_successor && !is_postponed {
            let cause = format!("{} found no place to go to", call.label);
            let target = call.keys_target.clone();
            let keys = &mut self.keys;
            keys.gate.note_missed_jump(ws, target.clone(), &cause);
            keys.gate
                .refuse_if_typed_ahead(ws, &keys.bindings.keymap, target, &cause);
            keys.on_failure(ws);
        }
    }

    /// Refuses the keys that were meant for something that a command has failed to show.
    pub(crate) fn miss_goal(&mut self, ws: &Workspace, goal: Goal, cause: &str) {
        if let Goal::Location(target) | Goal::Address(target) = &goal {
            self.keys.gate.note_missed_jump(ws, target.clone(), cause);
        }

        match goal {
            Goal::Tool { .. } if self.keys.overlays.dialogs.is_open() => {
                self.keys.overlays.dialogs.on_refused(cause);
            }
            Goal::Window(target) => self.keys.gate.refuse(ws, target, cause),
            Goal::Move(target)
            | Goal::Address(target)
            | Goal::Location(target)
            | Goal::Tool {
                target,
                jumps: true,
            } => {
                let keys = &mut self.keys;
                if ws.session.is_offline() {
                    keys.gate.refuse_while_offline(ws, target, cause);
                } else {
                    keys.gate
                        .refuse_if_typed_ahead(ws, &keys.bindings.keymap, target, cause);
                }
            }
            Goal::Tool { .. } | Goal::Unknown | Goal::Argument => {}
        }
    }
}

fn goal_of_opening(ws: &Workspace, path: &str) -> Goal {
    Goal::Window(Target::file(path, is_private_name(ws.state(), path)))
}
