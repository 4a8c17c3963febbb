//! The few things that a viewer may ask for. Whatever is not listed here is refused.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;

use crate::ids::RequestId;
use crate::model::decoration::Viewport;
use crate::protocol::channel::ToTool;
use crate::protocol::event::Topic;
use crate::protocol::presence::PresenceRequest;
use crate::protocol::request::{Request, ToolRequest};
use crate::protocol::sender::Sender;
use crate::protocol::{ClientMessage, ErrorCode, ErrorMessage, NO_REPLY, ServerMessage};
use crate::text::Span;

/// The reason that a viewer is given for a refusal.
pub const READ_ONLY: &str = "this connection is read-only: it can only show the open windows";
/// The most viewports of a viewer, which bounds the work that it can give to tools.
const VIEWPORT_COUNT_MAX: usize = 16;
/// The most characters in each of them.
const VISIBLE_COUNT_MAX: u64 = 1 << 15;

/// Something that a viewer may do.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ViewerRequest {
    /// Joins under a name. The rest of the `Hello` is ignored.
    Hello(String),
    /// Asks for a new snapshot.
    Resync,
    /// Asks for a sign of life.
    Ping(u64),
    /// Leaves.
    Detach,
    /// Subscribes to the decorations of tools, without the rest of their channel.
    Decorations,
    /// Says which text needs decorations.
    Viewports(Vec<Viewport>),
    /// Takes part in presence.
    Presence(PresenceRequest),
}

/// Returns the request in a viewer's message, and the id for its replies.
///
/// # Errors
/// The message must have no effect. The error is the refusal to send, if an answer is expected.
pub fn admit(
    message: ClientMessage,
) -> Result<(RequestId, ViewerRequest), Option<Box<ServerMessage>>> {
    use ClientMessage as M;
    let error = || ErrorMessage::new(ErrorCode::Denied, READ_ONLY);
    let refusal = |request| {
        let answer = Err(error());
        (request != NO_REPLY).then(|| Box::new(ServerMessage::Reply { request, answer }))
    };

    match message {
        M::Hello(hello) => Ok((NO_REPLY, ViewerRequest::Hello(hello.name))),
        M::Resync => Ok((NO_REPLY, ViewerRequest::Resync)),
        M::Ping(number) => Ok((NO_REPLY, ViewerRequest::Ping(number))),
        M::Detach => Ok((NO_REPLY, ViewerRequest::Detach)),
        M::Request(id, request) => Ok((id, narrowed(request).ok_or_else(|| refusal(id))?)),
        M::MetaRequest { request, .. } => Err(refusal(request)),
        // Every client sends this after a snapshot.
        M::Ack(_) => Err(None),
        M::Append(_)
        | M::Propose(_)
        | M::Decided { .. }
        | M::CreateShard(_)
        | M::DeleteShard(..)
        | M::LeaseRequest { .. }
        | M::LeaseRelease { .. }
        | M::HashMark { .. }
        | M::HashMarks(_) => {
            let (error, shards) = (error(), Vec::new());
            Err(Some(Box::new(ServerMessage::Error { error, shards })))
        }
    }
}

/// Returns the part of a request that a viewer gets, if [`Request::sender`] allows it at all.
fn narrowed(request: Request) -> Option<ViewerRequest> {
    if request.sender() > Sender::Viewer {
        return None;
    }
    match request {
        Request::Subscribe(Topic::ToolChannel) => Some(ViewerRequest::Decorations),
        Request::Tool(ToolRequest::Message(ToTool::Viewports(all))) => {
            Some(ViewerRequest::Viewports(bounded(&all)))
        }
        Request::Presence(request) => Some(ViewerRequest::Presence(request)),
        _ => None,
    }
}

fn bounded(viewports: &[Viewport]) -> Vec<Viewport> {
    let bound = |viewport: &Viewport| {
        let Span { q0, q1 } = viewport.at;
        let at = Span::new(q0, q1.clamp(q0, q0.saturating_add(VISIBLE_COUNT_MAX)));
        Viewport { at, ..*viewport }
    };
    let first = viewports.iter().take(VIEWPORT_COUNT_MAX);
    first.map(bound).collect()
}
