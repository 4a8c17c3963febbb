//! The presence service: connects the session's [`Roster`] to the UIs that have joined it.

use std::collections::BTreeMap;

use apex_core::ids::{AttachmentId, ConnectionId, Millis};
use apex_core::model::entry::AttachmentKind;
use apex_core::protocol::v2::ErrorCode;
use apex_core::protocol::v2::extension::presence::PresenceRequest;
use apex_core::protocol::v2::extension::{self, payload};
use apex_core::replica::presence::Roster;

use crate::channels::reply::{Peer, Reply};
use crate::session::context::Context;

/// A UI gets an update only while fewer bytes than this wait for it.
const QUEUED_LEN_MAX: u64 = 64 << 10;

#[derive(Debug, Default)]
pub(in crate::session) struct Presence {
    roster: Roster,
    /// The way to each UI, and the name that it asked for.
    members: BTreeMap<AttachmentId, (Reply, String)>,
}

impl Presence {
    pub(in crate::session) fn request(
        &mut self,
        ctx: &mut Context,
        reply: Reply,
        request: PresenceRequest,
    ) {
        let id = reply.attachment;
        match request {
            PresenceRequest::Join(name) => {
                let attached = ctx.state().meta().attachments.get(&id);
                let ui = attached.filter(|it| it.kind == AttachmentKind::Ui);
                if ui.is_none() && !id.is_viewer() {
                    return ctx.refuse(&reply, ErrorCode::Denied, "only a UI has a presence");
                }
                let earlier = self.members.remove(&id).map(|(_, name)| name);
                let name = name.or(earlier).or_else(|| ui.map(|it| it.name.clone()));
                let name = name.unwrap_or_default();
                self.roster.join(id, &name);
                self.members.insert(id, (reply, name));
            }
            PresenceRequest::Move(to) => self.roster.report(ctx.authority.node(), id, to),
            _ => reply.send(Err(extension::unsupported())),
        }
    }

    pub(in crate::session) fn disconnect(&mut self, connection: ConnectionId) {
        let is_gone = |_: &AttachmentId, (reply, _): &mut (Reply, String)| {
            reply.connection() == Some(connection)
        };
        for (id, _) in self.members.extract_if(.., is_gone) {
            self.roster.leave(id);
        }
    }

    pub(in crate::session) fn published(&mut self, ctx: &Context) {
        self.roster.advance(ctx.authority.node());
    }

    pub(in crate::session) fn next_deadline(&self) -> Option<Millis> {
        self.roster.next_deadline()
    }

    /// Sends the updates that are due, and returns whether there were any.
    pub(in crate::session) fn send(&mut self, ctx: &Context) -> bool {
        if self.next_deadline().is_none() {
            return false;
        }
        let reply = |id| self.members.get(&id).map(|(reply, _)| reply);
        let is_ready = |id| {
            let queue = reply(id).and_then(Reply::peer).and_then(Peer::socket);
            queue.is_none_or(|queue| queue.figures().len < QUEUED_LEN_MAX)
        };
        let updates = self.roster.take_updates(ctx.now(), ctx.state(), is_ready);
        for (id, participants) in &updates {
            if let Some(reply) = reply(*id) {
                reply.send(payload::encode(participants));
            }
        }
        !updates.is_empty()
    }
}
