//! The few things that a viewer may ask for. No match here has a wildcard, so a new kind of message
//! does not compile until it is listed.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;

use crate::ids::RequestId;
use crate::model::decoration::Viewport;
use crate::protocol::v2::adapter::{self, NO_REPLY};
use crate::protocol::v2::extension::channel::ToTool;
use crate::protocol::v2::extension::presence::PresenceRequest;
use crate::protocol::v2::extension::{ClientFrame, Request};
use crate::protocol::v2::{ClientMessage, ErrorCode, ErrorMessage, ServerMessage};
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

/// Returns the request in a viewer's frame, and the id for its replies.
///
/// # Errors
/// The frame must have no effect. The error is the refusal to send, if an answer is expected.
pub fn admit(frame: ClientFrame) -> Result<(RequestId, ViewerRequest), Option<Box<ServerMessage>>> {
    let allowed = match &frame {
        ClientFrame::Message(message) => from_message(message).map(|it| (NO_REPLY, it)),
        ClientFrame::Extension(id, request) => from_extension(request).map(|it| (*id, it)),
    };
    allowed.ok_or_else(|| refusal(frame).map(Box::new))
}

fn refusal(frame: ClientFrame) -> Option<ServerMessage> {
    let (error, shards) = (ErrorMessage::new(ErrorCode::Denied, READ_ONLY), Vec::new());
    match adapter::decode(frame) {
        Ok((request, _)) | Err(ClientMessage::MetaRequest { request, .. }) => {
            let answer = Err(error);
            (request != NO_REPLY).then_some(ServerMessage::Reply { request, answer })
        }
        // Every client sends this after a snapshot.
        Err(ClientMessage::Ack(_)) => None,
        Err(_) => Some(ServerMessage::Error { error, shards }),
    }
}

fn from_message(message: &ClientMessage) -> Option<ViewerRequest> {
    use ClientMessage as M;
    match message {
        M::Hello(hello) => Some(ViewerRequest::Hello(hello.name.clone())),
        M::Resync => Some(ViewerRequest::Resync),
        M::Ping(number) => Some(ViewerRequest::Ping(*number)),
        M::Detach => Some(ViewerRequest::Detach),
        M::Append(_)
        | M::Propose(_)
        | M::Decided { .. }
        | M::CreateShard(_)
        | M::DeleteShard(_)
        | M::LeaseRequest { .. }
        | M::LeaseRelease { .. }
        | M::FilePut { .. }
        | M::FileGet { .. }
        | M::FileOpen { .. }
        | M::Run { .. }
        | M::Kill { .. }
        | M::SessionNew { .. }
        | M::SessionRename { .. }
        | M::SessionDelete { .. }
        | M::MetaRequest { .. }
        | M::Query { .. }
        | M::Tool { .. }
        | M::HashMark { .. }
        | M::Ack(_)
        | M::HashMarks(_)
        | M::Pipe { .. }
        | M::FileRead { .. }
        | M::FileWrite { .. }
        | M::SessionImport { .. }
        | M::TermNew { .. }
        | M::TermInput { .. }
        | M::TermResize { .. } => None,
    }
}

fn from_extension(request: &Request) -> Option<ViewerRequest> {
    use Request as R;
    match request {
        R::OpenChannel => Some(ViewerRequest::Decorations),
        R::ToTool(ToTool::Viewports(all)) => Some(ViewerRequest::Viewports(bounded(all))),
        R::Presence(request @ (PresenceRequest::Join(_) | PresenceRequest::Move(_))) => {
            Some(ViewerRequest::Presence(request.clone()))
        }
        R::ToTool(
            ToTool::Disconnected
            | ToTool::Overlay(..)
            | ToTool::Origin(..)
            | ToTool::Secret(..)
            | ToTool::Choice(..)
            | ToTool::Key(..)
            | ToTool::Mode(..),
        )
        | R::Unknown
        | R::ListTrust
        | R::RequireTrust(_)
        | R::Comparison(_)
        | R::SudoSave(..)
        | R::Versions(_)
        | R::Timeline(..)
        | R::Feed(_)
        | R::SetTrust { .. }
        | R::ResolvePaths(_)
        | R::NextFileError(_)
        | R::LoadError(_)
        | R::OpenPrivate(_)
        | R::UnsavedPrivate(_)
        | R::ListenToWindow(_)
        | R::WindowInput { .. }
        | R::RunCommand(_)
        | R::ServeCommands
        | R::CommandFinished(..)
        | R::Preview { .. }
        | R::History(_)
        | R::Agent(..)
        | R::Shell(_)
        | R::LoadFile(_)
        | R::TerminalInput(_)
        | R::Excerpt { .. }
        | R::Diagnostics
        | R::SettingsFile
        | R::KeepTheme(_)
        | R::KeepSetting { .. }
        | R::AwaitTool(_)
        | R::Catalogue(_)
        | R::WatchTerminals
        | R::RestartShell(_)
        | R::SetAccess(..)
        | R::SetFileAccess { .. }
        | R::Share
        | R::Active(_)
        | R::Restrict(_) => None,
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
