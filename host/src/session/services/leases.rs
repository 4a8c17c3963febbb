//! Tells tools when their buffer leases begin and end.

use apex_core::ids::{AttachmentId, BufferId, Millis, Shard};
use apex_core::protocol::v2::{Answer, ErrorCode, ErrorMessage};
use apex_core::replica::authority::{Asker, Authority, Output};

use crate::session::Session;

#[derive(Debug)]
struct Request {
    tool: Asker,
    buffer: BufferId,
    is_granted: bool,
    is_released: bool,
}

#[derive(Debug, Default)]
pub(super) struct Leases(Vec<Request>);

pub(super) fn acquire(session: &mut Session, tool: Asker, buffer: BufferId, duration_ms: u64) {
    let now = session.now();
    match session
        .authority
        .request_tool_lease(now, tool.attachment, buffer, duration_ms)
    {
        Ok(()) => session.services.leases.0.push(Request {
            tool,
            buffer,
            is_granted: false,
            is_released: false,
        }),
        Err(error) => session.answer(tool, Err(error)),
    }
    session.settle();
}

impl Leases {
    /// Gives back one of a tool's leases, or all of them.
    pub(super) fn release(&mut self, tool: AttachmentId, buffer: Option<BufferId>) {
        for request in &mut self.0 {
            request.is_released |=
                request.tool.attachment == tool && buffer.is_none_or(|id| id == request.buffer);
        }
    }

    /// Ends the leases that were released or that a UI wants. Returns the replies to send.
    pub(super) fn advance(
        &mut self,
        authority: &mut Authority,
        now: Millis,
        out: &mut Vec<Output>,
    ) -> Vec<(Asker, Result<Answer, ErrorMessage>)> {
        let mut replies = Vec::new();
        self.0.retain_mut(|request| {
            let (tool, shard) = (request.tool, Shard::Buffer(request.buffer));
            let lease = authority.node().log().lease(shard).unwrap_or_default();
            if lease.holder == tool.attachment {
                if !std::mem::replace(&mut request.is_granted, true) {
                    replies.push((tool, Ok(Answer::Done)));
                }
                if !request.is_released && lease.pending.is_none_or(|by| authority.is_tool(by)) {
                    return true;
                }
                authority.end_tool_lease(now, tool.attachment, request.buffer, out);
            } else if lease.pending == Some(tool.attachment) {
                return true;
            }
            let refusal = ErrorMessage::new(
                ErrorCode::Denied,
                "the buffer is in use; propose the change instead",
            );
            replies.push((
                tool,
                if request.is_granted {
                    Ok(Answer::Done)
                } else {
                    Err(refusal)
                },
            ));
            false
        });
        replies
    }
}
