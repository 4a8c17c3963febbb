//! A session's viewers. They are not among its clients, so nothing that is published or broadcast
//! reaches them, except through the [`Redactor`].

use std::collections::BTreeMap;
use std::sync::Arc;

use apex_replica::ids::{AttachmentId, ConnectionId};
use apex_replica::log::SharedRecord;
use apex_replica::protocol::presence::PresenceRequest;
use apex_replica::protocol::{ErrorCode, ErrorMessage, ServerMessage, wire};
use apex_replica::replica::viewer::{Redactor, ViewerRequest};

use super::clients::frames;
use super::context::Context;
use super::services::presence::Presence;
use super::services::tools::Tools;
use crate::channels::reply::{Peer, Reply};
use crate::channels::send_queue::SendQueue;

#[derive(Debug, Default)]
pub(super) struct Viewers {
    queues: BTreeMap<AttachmentId, SendQueue>,
    redactor: Redactor,
}

impl Viewers {
    pub(super) fn is_empty(&self) -> bool {
        self.queues.is_empty()
    }

    pub(super) fn request(
        &mut self,
        ctx: &mut Context,
        (tools, presence): (&mut Tools, &mut Presence),
        reply: Reply,
        request: ViewerRequest,
    ) {
        let Some(queue) = reply.peer().and_then(Peer::socket).cloned() else {
            return;
        };
        let viewer = reply.attachment;
        match request {
            ViewerRequest::Hello(name) => {
                tracing::info!(session = ctx.label(), "viewer attached");
                self.welcome(ctx, tools, viewer, queue);
                // The other UIs learn of it even if it never asks to learn of them.
                presence.request(ctx, reply, PresenceRequest::Join(Some(name)));
            }
            ViewerRequest::Resync => {
                queue.send(&ServerMessage::Anew);
                self.welcome(ctx, tools, viewer, queue);
            }
            ViewerRequest::Decorations => tools.subscribe(ctx, reply),
            ViewerRequest::Viewports(mut all) => {
                all.retain(|it| !self.redactor.withheld().contains(&it.buffer));
                tools.set_viewports(ctx, viewer, &all);
            }
            ViewerRequest::Presence(request) => presence.request(ctx, reply, request),
            _ => {}
        }
    }

    fn welcome(&mut self, ctx: &Context, tools: &Tools, viewer: AttachmentId, queue: SendQueue) {
        self.queues.remove(&viewer);
        if self.redactor.scan(ctx.state()) {
            self.invalidate(tools);
        }
        let (welcome, snapshot) = self.redactor.welcome(ctx.state(), viewer);
        queue.send(&ServerMessage::Welcome(welcome));
        queue.resume_entries();
        queue.send_snapshot(snapshot);
        self.queues.insert(viewer, queue);
    }

    /// Sends the viewers their share of new records. Returns whether there are any viewers.
    pub(super) fn publish(&mut self, ctx: &Context, tools: &Tools, new: &[SharedRecord]) -> bool {
        if self.queues.is_empty() {
            return false;
        }
        let Some(entries) = self.redactor.entries(ctx.state(), new) else {
            self.invalidate(tools);
            return true;
        };
        for entries in frames(entries) {
            let frame: Arc<[u8]> = wire::encode_server(&ServerMessage::Entries(entries)).into();
            self.queues.values().for_each(|it| it.send_entries(&frame));
        }
        true
    }

    /// Has each viewer ask for a snapshot once it has read its queue, so that none piles up.
    fn invalidate(&self, tools: &Tools) {
        tools.withhold(self.redactor.withheld());
        self.queues.values().for_each(SendQueue::drop_entries);
    }

    pub(super) fn disconnect(&mut self, connection: ConnectionId) {
        self.queues.remove(&AttachmentId::of_viewer(connection));
    }

    /// Closes every connection. The reason's text is left out, since it can name rescued files.
    pub(super) fn close_all(&mut self, reason: &ErrorMessage) {
        let reason = if reason.code == ErrorCode::Stopped {
            ErrorMessage::daemon_stop("the session returns with the next one")
        } else {
            ErrorMessage::new(reason.code, "the session has been closed")
        };
        for queue in std::mem::take(&mut self.queues).into_values() {
            Peer::Socket(queue).close(reason.clone());
        }
    }
}
