//! Takes what tools report about their commands, and notices when they report nothing.

use apex_commands::exec::Invocation;
use apex_replica::ids::AttachmentId;
use apex_replica::protocol::channel::ToolQuestion;
use apex_replica::protocol::overlay::{Event, SecretQuestion, Update};

use super::Calls;
use crate::app::commands::call::IfHung;
use crate::app::commands::obstacles::{Failure, Remedy};
use crate::app::input::queue::Step;
use crate::app::overlay::assist::popup::Popup;
use crate::app::overlay::protected::question::Question;
use crate::app::overlay::stack::Overlays;
use crate::app::tools;
use crate::app::workspace::{Topic, Workspace};

impl Calls<'_> {
    /// Follows up on the end of a tool's command. Returns the command to run next.
    pub(crate) fn on_result(
        &mut self,
        ws: &mut Workspace,
        tool: AttachmentId,
        update: &Update,
    ) -> Option<Invocation> {
        let obstacles = &mut self.running.obstacles;
        if let Update::CommandFinished(name) = update {
            obstacles.on_finished(name);
        }
        let Update::CommandBlocked {
            name,
            error,
            obstacle,
        } = update
        else {
            return None;
        };
        let failure = Failure {
            error: format!("{}: {error}", tools::name(ws, tool)),
            obstacle: obstacle.clone(),
        };
        if !self.keys.gate.is_empty() {
            obstacles.on_input();
        }
        let remedy = obstacles.on_blocked(ws, name, failure);
        let is_played = self.running.calls.iter().any(|row| row.is_played);
        if is_played && !matches!(remedy, Some(Remedy::HandOver(_))) {
            self.keys.gate.queue.unwind();
        }
        match remedy? {
            // It would take the keys from whatever the user has turned to.
            Remedy::HandOver(next) if self.is_unwanted_dialog(ws, &next) => {}
            Remedy::Ask(request) => self
                .keys
                .overlays
                .protected
                .asking
                .ask(ws, Question::of_trust(request)),
            Remedy::HandOver(next) | Remedy::Report(next) => return Some(next),
        }
        None
    }

    /// Returns whether a fallback opens a dialog, although the user no longer waits for one.
    fn is_unwanted_dialog(&self, ws: &Workspace, fallback: &Invocation) -> bool {
        let command = tools::ToolCommand::of(ws, fallback);
        !self.keys.overlays.dialogs.awaits_tool()
            && command.is_some_and(|command| command.opens_dialog(ws))
    }

    pub(crate) fn on_update(&mut self, ws: &mut Workspace, tool: AttachmentId, update: Update) {
        let Overlays {
            assist,
            hover,
            dialogs,
            protected,
            ..
        } = self.keys.overlays;
        let command = self.running.openers.remove(&tool);
        let is_invited = dialogs.is_invited(tools::name(ws, tool), command);
        match update {
            Update::Picker(id, _)
            | Update::Prompt { id, .. }
            | Update::Offer(ToolQuestion { id, .. })
                if !is_invited =>
            {
                return tools::send(ws, tool, Event::Cancelled(id));
            }
            Update::Popup(id, contents) => {
                let popup = Popup::new(tool, id, contents, is_invited);
                return assist.show(ws, popup, command.is_some());
            }
            Update::Secret(question) => return self.ask_secret(ws, tool, question),
            Update::Offer(steps) => {
                dialogs.cancel(ws);
                let question = Question::of_offer(ws, tool, &steps);
                protected.asking.ask(ws, question);
                return self.running.move_on(true);
            }
            Update::Close(id) => {
                let is_closed = |of, other| of == tool && other == id;
                protected.secret.withdraw(is_closed);
                protected.asking.withdraw_offer(is_closed);
            }
            // This names no request, so the steps of a running call take precedence.
            Update::CommandFinished(_) if self.running.awaits_tool() => return,
            _ => {}
        }
        hover.on_update(ws, tool, &update);
        if let Some(update) = assist.on_update(ws, tool, update) {
            let has_type_ahead = !self.keys.gate.is_empty();
            dialogs.on_update(ws, self.keys.bindings, tool, update, has_type_ahead);
            if dialogs.is_open() && !dialogs.is_waiting() {
                self.running.move_on(true);
            }
        }
    }

    fn ask_secret(&mut self, ws: &mut Workspace, tool: AttachmentId, question: SecretQuestion) {
        let keys = &mut self.keys;
        let dialogs = &mut keys.overlays.dialogs;
        // A program runs in the background, so later input is not meant for it.
        let is_busy = !keys.gate.is_empty() || keys.macros.is_playing() || dialogs.is_open();
        let has_moved_on = keys.bindings.is_in_sequence() || question.program.is_some() && is_busy;
        let is_awaited =
            !has_moved_on && dialogs.is_invited(tools::name(ws, tool), question.command);
        if is_awaited && question.program.is_none() {
            dialogs.cancel(ws);
            self.running.move_on(true);
            keys.macros.append(ws, Step::Gap);
        }
        let prompt = &mut keys.overlays.protected.secret;
        prompt.ask(ws, tool, question, is_awaited);
    }

    /// Withdraws all that a tool has shown, or that of every tool if the channel is lost.
    pub(crate) fn on_stopped(&mut self, ws: &mut Workspace, stopped: Option<AttachmentId>) {
        self.interrupt_calls(ws, stopped);
        let is_gone = |tool| stopped.is_none_or(|stopped| stopped == tool);
        ws.segments.retain(|tool, _| !is_gone(*tool));
        let overlays = &mut self.keys.overlays;
        overlays.protected.secret.withdraw(|tool, _| is_gone(tool));
        overlays.protected.asking.withdraw(is_gone);
        overlays.assist.disconnect(stopped);
        overlays.dialogs.disconnect(ws, stopped);
    }

    /// Ends the wait for a tool that has been silent for too long. Its command may only be slow,
    /// so that is an error only if keys or steps were waiting for it. Returns a command that keeps
    /// such an error on the screen.
    pub(crate) fn release_hung(&mut self, ws: &mut Workspace) -> Option<Invocation> {
        let gate = &mut self.keys.gate;
        let call = self.running.take_hung(ws, gate.has_presses())?;
        let had_steps = gate.queue.has_steps();
        gate.queue.drop_steps();

        if let IfHung::Type(Some(key)) = call.if_hung {
            let tool = &call.command.tool;
            ws.error(&format!(
                "the tool {tool} is not responding; its keys are off until it does"
            ));
            ws.topic = Some(Topic::HungTool);
            self.keys.bindings.tools.hung.push(call.tool);
            gate.queue.cause(vec![key.into()]);
            return None;
        }

        let consequence = if had_steps {
            "the steps after it were skipped"
        } else if !gate.is_empty() {
            "your keys have gone ahead of it"
        } else {
            return None;
        };
        let text = format!("{} continues in the background; {consequence}", call.label);
        ws.error(&text);

        // The keys that have waited can replace the message before it is painted.
        if gate.is_empty() {
            return None;
        }
        let directory = ws.directory(ws.command_view());
        Some(Invocation::Print { directory, text })
    }
}
