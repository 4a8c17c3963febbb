//! Routes what the daemon and the tools report to the parts.

use apex_core::ids::{AttachmentId, Shard};
use apex_core::model::entry::MetaOp;
use apex_core::protocol::v2::extension::channel::ToUi;
use apex_core::protocol::v2::extension::overlay::{Event, Update};

use super::Router;
use crate::app::commands::obstacles::{Failure, Remedy};
use crate::app::failure::fail;
use crate::app::input::intent::Intent;
use crate::app::input::task::Task;
use crate::app::tools::channel::Received;
use crate::app::tools::{self, questions};
use crate::app::windows::scroll;
use crate::app::workspace::Workspace;

impl Router {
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
                    self.obstacles.on_input();
                }
                let remedy = self.obstacles.on_blocked(ws, name, failure);
                let is_played = self.running.calls.iter().any(|row| row.is_played);
                if is_played && !matches!(remedy, Some(Remedy::HandOver(_))) {
                    self.gate.queue.unwind();
                }
                match remedy {
                    Some(Remedy::Ask(question)) => return self.overlays.trust.ask(question),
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
            Received::Message(message) => {
                let calls = self.running.calls.iter_mut();
                return calls.for_each(|row| row.command.on_channel(&message));
            }
        };
        let is_alive = |tool| stopped.is_some_and(|stopped| stopped != tool);
        for row in self
            .running
            .calls
            .extract_if(.., |row| !is_alive(row.command.tool))
        {
            if row.is_played {
                self.gate.queue.unwind();
            }
        }
        self.bindings.tools.hung.retain(|tool| is_alive(*tool));
        self.overlays.assist.disconnect(stopped);
        self.overlays.dialogs.disconnect(ws, stopped);
    }

    pub(crate) fn route_meta(&mut self, ws: &mut Workspace, op: &MetaOp) {
        self.notices.on_meta(ws, op);
        self.panel.on_meta(ws, op);
        questions::on_meta(ws, op);
        if let MetaOp::LeaseRefuse {
            shard: Shard::Buffer(buffer),
            by,
        } = op
            && *by == ws.node().attachment()
            && let Some(tasks) = ws.pending.on_refused(&ws.session.client, *buffer)
        {
            let leader = ws.session.name_of(ws.session.leader_of(*buffer));
            let error = format!("{leader} did not release this buffer");
            self.conclude_late(ws, fail(&error), self.macros.has_begun());
            for task in tasks {
                if let Task::Lease(ticket) = task {
                    let result = Err(error.clone());
                    self.call_engine(ws, |engine, env| engine.resume(env, ticket, result));
                }
            }
        }
    }

    fn route_update(&mut self, ws: &mut Workspace, tool: AttachmentId, update: Update) {
        match update {
            Update::Picker(id, _) | Update::Prompt { id, .. } => {
                let is_late = self.running.on_dialog(tool);
                if is_late {
                    return tools::send(ws, tool, Event::Cancelled(id));
                }
            }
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
