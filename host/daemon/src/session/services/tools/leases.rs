//! Tells tools when their buffer leases begin and end.

use apex_replica::ids::{AttachmentId, BufferId, Shard};
use apex_replica::protocol::{Answer, ErrorCode, ErrorMessage};

use crate::channels::reply::Reply;
use crate::session::context::Context;

#[derive(Debug)]
struct Request {
    tool: Reply,
    buffer: BufferId,
    is_granted: bool,
    is_released: bool,
}

#[derive(Debug, Default)]
pub(super) struct Leases(Vec<Request>);

impl Leases {
    pub(super) fn acquire(&mut self, ctx: &mut Context, tool: Reply, buffer: BufferId, ms: u64) {
        let now = ctx.now();
        match ctx
            .authority
            .request_tool_lease(now, tool.attachment, buffer, ms)
        {
            Ok(()) => self.0.push(Request {
                tool,
                buffer,
                is_granted: false,
                is_released: false,
            }),
            Err(error) => ctx.answer(&tool, Err(error)),
        }
        ctx.settle();
    }

    /// Gives back one of a tool's leases, or all of them.
    pub(super) fn release(&mut self, tool: AttachmentId, buffer: Option<BufferId>) {
        for request in &mut self.0 {
            request.is_released |=
                request.tool.attachment == tool && buffer.is_none_or(|id| id == request.buffer);
        }
    }

    /// Confirms new leases, and ends those that were released or that a UI wants.
    pub(super) fn advance(&mut self, ctx: &mut Context) {
        self.0.retain_mut(|request| {
            let (tool, shard) = (request.tool.attachment, Shard::Buffer(request.buffer));
            let lease = ctx.authority.node().log().lease(shard).unwrap_or_default();
            if lease.holder == tool {
                if !std::mem::replace(&mut request.is_granted, true) {
                    ctx.answer(&request.tool, Ok(Answer::Done));
                }
                let is_wanted = lease.pending.is_some_and(|by| !ctx.authority.is_tool(by));
                if !request.is_released && !is_wanted {
                    return true;
                }
                let now = ctx.now();
                ctx.authority
                    .end_tool_lease(now, tool, request.buffer, &mut ctx.out);
            } else if lease.pending == Some(tool) {
                return true;
            }
            let refusal = "the buffer is in use; propose the change instead";
            let answer = request.is_granted.then_some(Answer::Done);
            let answer = answer.ok_or_else(|| ErrorMessage::new(ErrorCode::Denied, refusal));
            ctx.answer(&request.tool, answer);
            false
        });
    }
}
