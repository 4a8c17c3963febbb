//! The effects that the authority asks its host to carry out.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;

use crate::bytes::Bytes;
use crate::ids::{
    AttachmentId, BufferId, ConnectionId, Epoch, ProcessId, ProposalId, RequestId, SERVER, Shard,
    TermId, Version,
};
use crate::log::SharedRecord;
use crate::model::entry::SaveCause;
use crate::model::proposal::Outcome;
use crate::model::state::snapshot::Snapshot;
use crate::protocol::request::{FileRequest, Save};
use crate::protocol::v2::{
    ClientMessage, ErrorMessage, Pipe, Query, Run, ServerMessage, ShardHash, ToolOrder, Welcome,
};
use crate::replica::judge::FollowUp;
use crate::replica::node::Node;
use crate::replica::node::marks::Divergence;
use crate::text::Span;

/// What the host is to do.
#[derive(Clone, Debug)]
#[expect(clippy::large_enum_variant, reason = "the fields are public API")]
pub enum Output {
    /// Send a message to one connection.
    Send(ConnectionId, ServerMessage),
    /// Send entries to every following connection but one; those of Meta come first.
    Publish {
        /// The connection that has them already.
        except: Option<ConnectionId>,
        /// The entries.
        records: Vec<SharedRecord>,
    },
    /// Send a welcome and behind it, if the peer follows, the pieces of a snapshot of this moment;
    /// they are made as they are taken.
    Welcome(ConnectionId, Welcome, Option<Snapshot>),
    /// Carry out a follow-up of a proposal that the daemon has decided.
    Host(Asker, HostRequest),
    /// Send what SERVER computed to every following connection but one, as a
    /// [`ServerMessage::HashMarks`] that may be forgotten like entries.
    Marks {
        /// The connection that has computed the same.
        except: Option<ConnectionId>,
        /// What was computed.
        marks: Vec<ShardHash>,
    },
    /// A leader computed something else of its own entries: keep this. The leader, told what
    /// SERVER computed, asks for a fresh snapshot and tells its user.
    Diverged(Box<Divergence>),
    /// A proposal of SERVER ended.
    Decided(ProposalId, Outcome),
    /// Close a connection.
    Close(ConnectionId),
}

/// Who asked the host for something.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Asker {
    /// The connection that waits for the answer; none when SERVER leads and asks itself.
    pub connection: Option<ConnectionId>,
    /// Whose wish it is.
    pub attachment: AttachmentId,
    /// The request to answer.
    pub request: RequestId,
}

/// Work for the host. Follow-ups are `Put`, `Get` and `OpenAndShow`. The other variants remain for
/// the released API: the requests of clients are [`crate::protocol::request::Request`]s.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum HostRequest {
    /// Write a buffer's text to a file, once the version is there.
    Put {
        /// Which buffer.
        buffer: BufferId,
        /// Which version.
        version: Version,
        /// The fence of whoever asked; see [`may_put`](super::Authority::may_put).
        epoch: Epoch,
        /// Another file than the buffer's own.
        path: Option<String>,
        /// Write although the file changed.
        is_forced: bool,
        /// Why.
        cause: SaveCause,
    },
    /// Read a buffer's file again and propose the change.
    Get(BufferId),
    /// Make a buffer of a file, or find it; reply `Answer::Opened`.
    Open {
        /// Directory that a relative path starts from.
        directory: String,
        /// The path.
        path: String,
    },
    /// Open a file and show it: SERVER leads and decides where.
    OpenAndShow {
        /// An absolute path.
        path: String,
        /// Where in it.
        address: String,
    },
    /// Run a command.
    Run(Run),
    /// Run a command for an edit.
    Pipe(Pipe),
    /// Read a file: `Answer::Text`s, then `Answer::Done`.
    Read {
        /// Directory that a relative path starts from.
        directory: String,
        /// The path.
        path: String,
    },
    /// Write a part of a buffer's text to another file, once the version is there.
    Write {
        /// Which buffer.
        buffer: BufferId,
        /// Which version.
        version: Version,
        /// The fence of whoever asked; see [`may_put`](super::Authority::may_put).
        epoch: Epoch,
        /// Which part.
        at: Span,
        /// The file.
        path: String,
    },
    /// Kill a process.
    Kill(ProcessId),
    /// Run a command in a terminal of so many columns and rows; reply `Answer::Opened`.
    TermNew(Run, (u16, u16)),
    /// Type into a terminal.
    TermInput(TermId, Bytes),
    /// Give a terminal so many columns and rows.
    TermResize(TermId, (u16, u16)),
    /// Order something of tools.
    Tool(ToolOrder),
    /// Answer what the host knows: tools, their logs, status.
    Query(Query),
    /// Make, rename or end a session, or list them: a message for the registry.
    Registry(ClientMessage),
}

impl HostRequest {
    /// Returns a follow-up as a request for the daemon's file service.
    #[must_use]
    pub fn into_file_request(self) -> Option<FileRequest> {
        Some(match self {
            Self::Put {
                buffer,
                version,
                epoch,
                cause,
                ..
            } => FileRequest::Save(Save::new(buffer, version, epoch, cause)),
            Self::Get(buffer) => FileRequest::Reload(buffer),
            Self::OpenAndShow { path, address } => FileRequest::Show(path, address),
            _ => return None,
        })
    }
}

impl Output {
    /// Returns the message that rejects a client's operation on these shards.
    pub(super) const fn error(to: ConnectionId, error: ErrorMessage, shards: Vec<Shard>) -> Self {
        Self::Send(to, ServerMessage::Error { error, shards })
    }

    /// Returns the host's part in a follow-up of a proposal that the daemon decided.
    pub(super) fn follow_up(node: &Node, follow_up: FollowUp) -> Option<Self> {
        let request = match follow_up {
            FollowUp::Put {
                buffer,
                version,
                cause,
            } => HostRequest::Put {
                buffer,
                version,
                epoch: node.log().lease(Shard::Buffer(buffer))?.epoch,
                path: None,
                is_forced: false,
                cause,
            },
            FollowUp::Get(buffer) => HostRequest::Get(buffer),
            FollowUp::Open { path, address } => HostRequest::OpenAndShow { path, address },
            // Without a UI, there is nobody to show the result to.
            FollowUp::Look { .. } => return None,
        };
        let asker = Asker {
            connection: None,
            attachment: SERVER,
            request: RequestId::new(0),
        };
        Some(Self::Host(asker, request))
    }
}
