//! Routes what the daemon and the tools report to the parts.

use apex_core::exec::Engine;
use apex_core::ids::{AttachmentId, Shard, ViewId};
use apex_core::model::entry::{MetaOp, Op};
use apex_core::protocol::v2::ServerMessage;
use apex_core::protocol::v2::extension::call::Step;
use apex_core::protocol::v2::extension::channel::ToUi;
use apex_core::protocol::v2::extension::overlay::{Event, SecretQuestion, Update};
use apex_core::replica::client::ClientEvent;

use super::Router;
use crate::app::bindings::tool_keymaps::ToolKeymaps;
use crate::app::commands::obstacles::{Failure, Remedy};
use crate::app::connection;
use crate::app::connection::Connection;
use crate::app::failure::fail;
use crate::app::input::pending;
use crate::app::input::queue;
use crate::app::intent::Intent;
use crate::app::overlay::assist::popup::Popup;
use crate::app::part::Part as _;
use crate::app::sync::focused::Focused;
use crate::app::sync::receive::receive;
use crate::app::sync::recovery;
use crate::app::tools::channel::Received;
use crate::app::tools::questions;
use crate::app::windows::scroll;
use crate::app::workspace::Workspace;
use crate::app::workspace::task::Task;
use crate::app::{editor, tools};

impl Router {
    pub(crate) fn before_message(
        &mut self,
        ws: &Workspace,
        connection: &Connection,
        message: &ServerMessage,
    ) {
        self.recovery.before_message(ws, connection, message);
    }

    /// Passes a message to the client, and returns the client's events.
    pub(crate) fn receive(
        &mut self,
        ws: &mut Workspace,
        message: ServerMessage,
    ) -> Vec<ClientEvent> {
        if ws.session.is_attached()
            && let ServerMessage::Copied { term, text } = message
        {
            self.clipboard.offer(ws, term, text);
            return Vec::new();
        }
        ws.causes.keyboard.has_queue = !self.gate.is_empty() || self.macros.is_playing();
        self.running.on_message(ws, &message);
        let focused = Focused::before(ws, &self.commands.engine, &message);
        let watched = editor::rewrites::watch(ws, &message);
        let events = receive(ws, message);
        self.editor.after_message(ws, watched);
        // The user's own command may have closed it.
        if let Some(focused) = focused
            && !self.running.awaits_tool()
        {
            focused.report_if_closed(ws, &mut self.gate);
        }
        self.recovery.after_message(ws, &events);
        self.contents.terminal.check_echo(ws);
        events
    }

    /// Continues from the excerpt that was shown until the session arrived, if there was one.
    pub(crate) fn on_attached(&mut self, ws: &mut Workspace, shown: Option<&Workspace>) {
        if let Some(shown) = shown {
            self.startup.shown_focus = shown.focus;
            ws.focus = shown.focus;
            ws.last_window = shown.focus.and_then(ViewId::window);
            ws.message = shown.message.clone();
            // Held clicks were aimed at the excerpt's layout, which a listing would change.
            if !self.gate.is_empty() {
                self.startup.opening.directory = None;
            }
        }
        ws.refresh();
        self.clipboard.request(ws);
    }

    pub(crate) fn on_disconnected(&mut self, ws: &mut Workspace) {
        self.calls().interrupt_calls(ws, None);
        self.completer.cancel();
        self.overlays.protected.secret.withdraw(|_, _| true);
        self.call_engine(ws, Engine::disconnected);
        for save in pending::take_saves(ws) {
            self.call_engine(ws, |engine, env| engine.start(env, save));
        }
    }

    pub(crate) fn route_event(&mut self, ws: &mut Workspace, event: &ClientEvent) {
        match event {
            _ if self.commands.engine.owns(event) => {}
            ClientEvent::Welcome | ClientEvent::Resumed => {
                ws.session.claim_attachments();
                ws.pending.on_reconnect();
                ws.clear_lease_request();
                if matches!(event, ClientEvent::Welcome) {
                    self.editor.end_undo_step();
                    self.editor.release_texts(ws, true);
                    self.notices.load(ws.state().meta());
                    questions::update_all(ws);
                    self.bindings.load_tools(ws);
                }
            }
            ClientEvent::Entries(records) => {
                let mut has_keymaps = false;
                for record in records {
                    if let Op::Meta(op) = &record.entry.op {
                        self.route_meta(ws, op);
                        has_keymaps |= ToolKeymaps::depend_on(op);
                    }
                }
                if has_keymaps {
                    self.bindings.load_tools(ws);
                }
            }
            ClientEvent::Reply { request, answer } => {
                if ws.session.checked.remove(request)
                    && let Err(error) = answer
                {
                    ws.error(&error.message);
                }
                let intent = self
                    .parts()
                    .find_map(|it| it.on_reply(ws, *request, answer));
                self.route_late(ws, intent);
            }
            ClientEvent::Decided {
                outcome: Err(refusal),
                ..
            } => ws.report(refusal.to_string().into()),
            ClientEvent::LeadershipChanged => ws.clear_lease_request(),
            ClientEvent::Recovered(text) => ws.info(text),
            ClientEvent::Diverged(divergence) => recovery::dump_divergence(ws, divergence),
            ClientEvent::Error(error) if ws.session.is_attached() => {
                ws.report(error.to_string().into());
            }
            ClientEvent::Error(error) => connection::on_attach_refused(ws, error),
            ClientEvent::FollowUp(follow_up) => self.calls().expect_follow_up(ws, follow_up),
            ClientEvent::Decided { .. } | ClientEvent::Overtaken { .. } => {}
        }
        self.call_engine(ws, |engine, env| engine.handle(env, event));
    }

    /// Follows up on the end of a tool's command.
    fn route_result(&mut self, ws: &mut Workspace, tool: AttachmentId, update: &Update) {
        let next = match update {
            Update::CommandFinished(name) => {
                self.obstacles.on_finished(name);
                None
            }
            Update::CommandBlocked {
                name,
                error,
                obstacle,
            } => {
                let failure = Failure {
                    error: format!("{}: {error}", tools::name(ws, tool)),
                    obstacle: obstacle.clone(),
                };
                if !self.gate.is_empty() {
                    self.obstacles.before_input(ws);
                }
                let remedy = self.obstacles.on_blocked(ws, name, failure);
                let is_played = self.running.calls.iter().any(|row| row.is_played);
                if is_played && !matches!(remedy, Some(Remedy::HandOver(_))) {
                    self.gate.queue.unwind();
                }
                match remedy {
                    Some(Remedy::Ask(question)) => {
                        return self.overlays.protected.trust.ask(question);
                    }
                    Some(Remedy::HandOver(invocation) | Remedy::Report(invocation)) => {
                        Some(invocation)
                    }
                    None => None,
                }
            }
            _ => None,
        };
        self.route_late(ws, next.map(Intent::Run));
    }

    pub(crate) fn route_channel(&mut self, ws: &mut Workspace, received: Received) {
        let stopped = match received {
            Received::Refresh => return ws.decorations.clear(),
            Received::Reset => {
                ws.decorations.clear();
                None
            }
            Received::Message(ToUi::Decorations(id, layer)) => {
                return scroll::set_layer(ws, id, layer);
            }
            Received::Message(ToUi::ToolStopped(tool)) => Some(tool),
            Received::Message(ToUi::Overlay(tool, update)) => {
                self.route_result(ws, tool, &update);
                return self.route_update(ws, tool, update);
            }
            Received::Message(ToUi::Opens(tool, command)) => {
                self.running.openers.insert(tool, command);
                return;
            }
            Received::Message(ToUi::Questions(tool, questions)) => {
                return self.overlays.protected.choice.set(tool, questions);
            }
            Received::Message(ToUi::Segments(tool, segments)) => {
                ws.segments.insert(tool, segments);
                return;
            }
            Received::Message(message) => {
                if let ToUi::Step {
                    request,
                    step: Step::ReadKey(reader, _),
                    ..
                } = &message
                {
                    self.running.readers.add(*request, *reader);
                }
                let calls = self.running.calls.iter_mut();
                return calls.for_each(|row| row.command.on_channel(&message));
            }
        };
        self.calls().interrupt_calls(ws, stopped);
        let is_gone = |tool| stopped.is_none_or(|stopped| stopped == tool);
        ws.segments.retain(|tool, _| !is_gone(*tool));
        self.overlays
            .protected
            .secret
            .withdraw(|tool, _| is_gone(tool));
        self.overlays.protected.choice.withdraw(is_gone);
        self.overlays.assist.disconnect(stopped);
        self.overlays.dialogs.disconnect(ws, stopped);
    }

    fn route_meta(&mut self, ws: &mut Workspace, op: &MetaOp) {
        self.parts().for_each(|part| part.on_meta(ws, op));
        questions::on_meta(ws, op);
        if matches!(op, MetaOp::ShardDel(Shard::Window(_))) {
            self.editor.release_texts(ws, false);
        }
        if let MetaOp::LeaseRefuse {
            shard: Shard::Buffer(buffer),
            by,
        } = op
            && *by == ws.node().attachment()
            && let Some(tasks) = ws.pending.on_refused(&ws.session.client, *buffer)
        {
            let leader = ws.session.name_of(ws.session.leader_of(*buffer));
            let error = format!("{leader} did not release this buffer");
            self.gate
                .conclude(ws, fail(&error), self.macros.has_begun());
            for task in tasks {
                if let Task::Lease(ticket) = task {
                    let result = Err(error.clone());
                    self.call_engine(ws, |engine, env| engine.resume(env, ticket, result));
                }
            }
        }
    }

    fn ask_secret(&mut self, ws: &mut Workspace, tool: AttachmentId, question: SecretQuestion) {
        let dialogs = &mut self.overlays.dialogs;
        // A program runs in the background, so later input is not meant for it.
        let is_busy = !self.gate.is_empty() || self.macros.is_playing() || dialogs.is_open();
        let has_moved_on = self.bindings.is_in_sequence() || question.program.is_some() && is_busy;
        let is_awaited =
            !has_moved_on && dialogs.is_invited(tools::name(ws, tool), question.command);
        if is_awaited && question.program.is_none() {
            dialogs.cancel(ws);
            self.running.move_on(true);
            self.macros.append(ws, queue::Step::Gap);
        }
        self.overlays
            .protected
            .secret
            .ask(ws, tool, question, is_awaited);
    }

    fn route_update(&mut self, ws: &mut Workspace, tool: AttachmentId, update: Update) {
        let command = self.running.openers.remove(&tool);
        let name = tools::name(ws, tool);
        let is_invited = self.overlays.dialogs.is_invited(name, command);
        match update {
            Update::Picker(id, _) | Update::Prompt { id, .. } if !is_invited => {
                return tools::send(ws, tool, Event::Cancelled(id));
            }
            Update::Popup(id, contents) => {
                let popup = Popup::new(tool, id, contents, is_invited);
                return self.overlays.assist.show(ws, popup, command.is_some());
            }
            Update::Highlighted(request, ref blocks) => {
                self.comparison.colours.receive(ws, request, blocks);
            }
            Update::Secret(question) => return self.ask_secret(ws, tool, question),
            Update::Close(id) => self
                .overlays
                .protected
                .secret
                .withdraw(|of, it| (of, it) == (tool, id)),
            // This names no request, so it counts only with a daemon that sends no steps.
            Update::CommandFinished(_) if self.running.awaits_tool() => return,
            _ => {}
        }
        if let Some(update) = self.overlays.assist.on_update(ws, tool, update) {
            let dialogs = &mut self.overlays.dialogs;
            dialogs.on_update(ws, tool, update, !self.gate.is_empty());
            if dialogs.is_open() && !dialogs.is_waiting() {
                self.running.move_on(true);
            }
        }
    }
}
