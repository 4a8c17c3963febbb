//! Routes what the daemon and the tools report to the parts.

use apex_core::ids::{AttachmentId, Shard};
use apex_core::model::entry::MetaOp;
use apex_core::protocol::v2::extension::channel::ToUi;
use apex_core::protocol::v2::extension::overlay::Update;

use super::Router;
use crate::app::commands::obstacles::{Failure, Remedy};
use crate::app::input::intent::Intent;
use crate::app::sync::pending;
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
                self.resave.on_finished(ws, tool, name)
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
                match self.obstacles.on_blocked(ws, name, failure) {
                    Some(Remedy::Ask(question)) => return self.overlays.trust.ask(question),
                    Some(Remedy::HandOver(invocation)) => {
                        self.resave.hand_over();
                        Some(invocation)
                    }
                    Some(Remedy::Report(invocation)) => Some(invocation),
                    None => None,
                }
            }
            _ => None,
        };
        self.route(ws, next.map(Intent::Run));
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
                if let Some(update) = self.overlays.assist.on_update(ws, tool, update) {
                    self.overlays
                        .dialogs
                        .on_update(ws, tool, update, !self.gate.is_empty());
                }
                return;
            }
            Received::Message(message) => return self.calls.on_channel(message),
        };
        self.calls.forget(stopped);
        self.overlays.assist.disconnect(stopped);
        self.overlays.dialogs.disconnect(ws, stopped);
    }

    pub(crate) fn route_meta(&mut self, ws: &mut Workspace, op: &MetaOp) {
        ws.causes.on_meta(&ws.session, ws.now, op);
        self.notices.on_meta(ws, op);
        self.panel.on_meta(ws, op);
        self.calls.on_meta(ws, op);
        questions::on_meta(ws, op);
        if let MetaOp::LeaseRefuse {
            shard: Shard::Buffer(buffer),
            by,
        } = op
            && *by == ws.node().attachment()
        {
            for failed in pending::on_refused(ws, *buffer) {
                self.carry_out(ws, failed);
            }
        }
    }
}
