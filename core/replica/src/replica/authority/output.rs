//! The effects that the authority asks its host to carry out.

use alloc::boxed::Box;
use alloc::vec::Vec;

use crate::ids::{AttachmentId, ConnectionId, ProposalId, RequestId, SERVER, Shard};
use crate::log::SharedRecord;
use crate::model::proposal::Outcome;
use crate::model::state::snapshot::Snapshot;
use crate::protocol::request::{FileRequest, Save};
use crate::protocol::{ErrorMessage, ServerMessage, ShardHash, Welcome};
use crate::replica::judge::FollowUp;
use crate::replica::node::Node;
use crate::replica::node::marks::Divergence;

/// What the host is to do.
#[derive(Clone, Debug)]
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
    File(FileRequest),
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

impl Asker {
    /// The daemon itself, which waits for no answer.
    pub const SERVER: Self = Self {
        connection: None,
        attachment: SERVER,
        request: RequestId::new(0),
    };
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
            } => {
                let epoch = node.log().lease(Shard::Buffer(buffer))?.epoch;
                FileRequest::Save(Save::new(buffer, version, epoch, cause))
            }
            FollowUp::Get(buffer) => FileRequest::Reload(buffer),
            FollowUp::Open { path, address } | FollowUp::OpenBeside { path, address } => {
                FileRequest::Show(path, address)
            }
            // Without a UI, there is nobody to show the result to.
            FollowUp::Look { .. } => return None,
        };
        Some(Self::File(request))
    }
}
