//! Routes what the daemon and the tools report to the parts.

use apex_commands::exec::Engine;
use apex_replica::ids::{Shard, ViewId};
use apex_replica::model::entry::{MetaOp, Op};
use apex_replica::protocol::ServerMessage;
use apex_replica::protocol::call::Step;
use apex_replica::protocol::channel::ToUi;
use apex_replica::protocol::overlay::Update;
use apex_replica::replica::client::ClientEvent;

use super::Router;
use crate::app::bindings::tool_keymaps::ToolKeymaps;
use crate::app::connection::{self, Connection};
use crate::app::editor;
use crate::app::failure::fail;
use crate::app::input::pending;
use crate::app::intent::Intent;
use crate::app::sync::feed::Feed;
use crate::app::sync::focused::Focused;
use crate::app::sync::receive::receive;
use crate::app::sync::recovery;
use crate::app::tools::channel::Received;
use crate::app::tools::questions;
use crate::app::windows::scroll;
use crate::app::workspace::Workspace;
use crate::app::workspace::task::Task;

impl Router {
    pub(crate) fn before_message(
        &mut self,
        ws: &Workspace,
        connection: &Connection,
        message: &ServerMessage,
    ) {
        self.recovery.before_message(ws, connection, message);
    }

    /// Has the parts add their messages for the daemon.
    pub(crate) fn before_flush(&mut self, ws: &mut Workspace, feed: &mut Feed) {
        self.lead.report(ws);
        feed.report(ws, &self.commands.engine);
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
        // The user's own command may have closed it, or keys may be meant for another window.
        if let Some(focused) = focused
            && !self.running.has_current_call()
            && !self.startup.awaits_file()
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

    pub(crate) fn on_login_needed(&mut self, why: String) {
        let server = self.opening().server.as_ref();
        let name = server.map_or("the server", |it| &it.name).into();
        self.overlays.protected.secret.on_login_needed(name, why);
    }

    pub(crate) fn on_connected(&mut self) {
        self.overlays.protected.secret.on_connected();
    }

    pub(crate) fn route_event(&mut self, ws: &mut Workspace, event: &ClientEvent) {
        match event {
            _ if self.commands.engine.owns(event) => {}
            ClientEvent::Welcome | ClientEvent::Resumed => {
                ws.session.claim_attachments();
                ws.pending.on_reconnect();
                self.gate.on_reconnected();
                ws.clear_lease_request();
                if matches!(event, ClientEvent::Welcome) {
                    self.editor.end_undo_step();
                    self.editor.release_texts(ws, true);
                    self.notices.load(ws.state().meta());
                    questions::update_all(ws);
                    self.load_packages(ws);
                    self.bindings.load_tools(ws);
                    self.bindings.outdate_table(None);
                }
            }
            ClientEvent::Entries(records) => {
                let (mut has_keymaps, mut has_rows, mut has_packages) = (false, false, false);
                for record in records {
                    if let Op::Meta(op) = &record.entry.op {
                        has_rows |= self.bindings.outdate_table(Some(op));
                        self.route_meta(ws, op);
                        has_keymaps |= ToolKeymaps::depend_on(op);
                        has_packages |= super::packages::are_changed_by(op);
                    }
                }
                if has_packages {
                    self.load_packages(ws);
                }
                if has_keymaps {
                    self.bindings.load_tools(ws);
                }
                if has_rows && let Some(menu) = self.bindings.shown_menu(ws) {
                    self.overlays.pop();
                    self.overlays.push(menu);
                }
            }
            ClientEvent::Reply { request, answer } => {
                ws.show_outcome(*request, answer.as_ref().err());
                let intent = self
                    .parts()
                    .find_map(|part| part.on_reply(ws, *request, answer));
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
                let next = self.calls().on_result(ws, tool, &update);
                self.route_late(ws, next.map(Intent::Run));
                if let Update::Highlighted(request, blocks) = &update {
                    self.comparison.colours.receive(ws, *request, blocks);
                }
                return self.calls().on_update(ws, tool, update);
            }
            Received::Message(ToUi::Opens(tool, command)) => {
                self.running.openers.insert(tool, command);
                return;
            }
            Received::Message(ToUi::Questions(tool, questions)) => {
                return self.overlays.protected.asking.waiting.set(tool, questions);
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
        self.calls().on_stopped(ws, stopped);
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
}
