//! Serves the requests of hosted tools.

mod leases;
pub(super) mod loads;
pub(super) mod operations;

use apex_core::ids::{BufferId, Version};
use apex_core::model::proposal::Change;
use apex_core::model::records::Setting;
use apex_core::replica::authority::Asker;
use tokio::sync::mpsc;

use super::background::Background;
use super::{OnDecided, Session, exec};
use crate::seam::SessionLink;
use crate::seam::tools::{Envelope, ToolRequest};

#[derive(Debug, Default)]
pub(super) struct Services {
    leases: leases::Leases,
    pub(super) loads: loads::Loads,
    operations: operations::Operations,
}

/// Routes the requests that tools send through `link` to the session.
pub(super) fn connect(link: &mut SessionLink, background: &Background) {
    let (sender, receiver) = mpsc::unbounded_channel();
    link.requests = Some(sender);
    background.forward(receiver, receive);
}

/// Acts on the latest changes to the session.
pub(super) fn advance(session: &mut Session) {
    loads::advance(session);
    operations::advance(session);
    let now = session.now();
    for (asker, answer) in
        session
            .services
            .leases
            .advance(&mut session.authority, now, &mut session.out)
    {
        session.answer(asker, answer);
    }
}

fn receive(session: &mut Session, envelope: Envelope) {
    let Some(attachment) = session.authority.attachment_of(envelope.connection) else {
        return;
    };
    let asker = Asker {
        connection: Some(envelope.connection),
        attachment,
        request: envelope.id,
    };
    match envelope.request {
        ToolRequest::State(reply) => drop(reply.try_send(session.authority.node().state().clone())),
        ToolRequest::Load(name) => loads::load(session, asker, name),
        ToolRequest::Unload(buffer) => session.services.loads.release(attachment, Some(buffer)),
        ToolRequest::File(operation) => operations::enqueue(session, asker, operation),
        ToolRequest::Execute(submission) => exec::submit(session, asker, submission),
        ToolRequest::Command(id, event) => exec::tool_reported(session, attachment, id, &event),
        ToolRequest::Set { buffer, key, value } => {
            set(session, asker, buffer, &key, value.as_deref());
        }
        ToolRequest::AcquireLease {
            buffer,
            duration_ms,
        } => leases::acquire(session, asker, buffer, duration_ms),
        ToolRequest::ReleaseLease(buffer) => {
            session.services.leases.release(attachment, Some(buffer));
        }
        ToolRequest::HookPut { order, deadline_ms } => {
            session.puts.hooks.register(asker, order, deadline_ms);
        }
        ToolRequest::ContinuePut(put) => session.puts.hooks.resume(attachment, put),
        ToolRequest::Reset => {
            session.services.loads.release(attachment, None);
            session.services.leases.release(attachment, None);
            session.puts.hooks.unregister(attachment);
        }
    }
}

fn set(session: &mut Session, asker: Asker, id: BufferId, key: &str, value: Option<&str>) {
    let buffer = session.authority.node().state().buffer(id);
    let version = buffer.map_or_else(Version::default, apex_core::model::buffer::Buffer::version);
    session.propose(
        vec![Change::set(
            id,
            version,
            Setting::new(key, value.map(String::from)),
        )],
        OnDecided::Reply(asker),
    );
}
