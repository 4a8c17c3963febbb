//! What the parties of a session say to each other; [`crate::protocol::wire`] is its bytes.

use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::answer::{Answer, ErrorMessage, ShardHash};
use super::argument::SessionName;
use super::cause::Attribution;
use super::feed::Delivery;
use super::request::Request;
use crate::bytes::Bytes;
use crate::ids::{
    AttachmentId, Epoch, Incarnation, ProposalId, RequestId, Secret, Seq, SessionId, Shard, TermId,
};
use crate::model::entry::{AttachmentKind, MetaOp};
use crate::model::proposal::{Outcome, Proposal};
use crate::stored::Mark;

/// The id of a request that wants no reply.
pub const NO_REPLY: RequestId = RequestId::new(0);
/// The number in a ping that asks the daemon to repeat its answer while data arrives. Later pings
/// may be stuck behind that data.
pub const HEARTBEAT: u64 = u64::from_be_bytes(*b"apexbeat");

/// How a new UI comes to lead.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Takeover {
    /// Ask the leader, reclaim after [`crate::limits::TRANSFER_MS`].
    Transfer,
    /// Reclaim at once.
    Steal,
    /// Do not lead.
    Watch,
    /// The same for a script that only listens, and so needs none of the session's tools.
    Observe,
}

/// What a client knows when it comes back.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Resume {
    /// Its attachment.
    pub attachment: AttachmentId,
    /// What proves it.
    pub secret: Secret,
    /// The authority's run that it knew.
    pub incarnation: Incarnation,
    /// Where its logs stand.
    pub marks: Vec<Mark>,
}

/// Joins a session.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Hello {
    /// Which; a label that does not exist is made.
    pub session: SessionName,
    /// As what.
    pub kind: AttachmentKind,
    /// Its name, for `apex ls` and the metalog.
    pub name: String,
    /// How it comes to lead; a tool asks later, for single buffers.
    pub takeover: Takeover,
    /// Whether it wants the snapshot and the entries.
    pub is_follower: bool,
    /// What it knows from before.
    pub resume: Option<Resume>,
}

/// What a client says.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ClientMessage {
    /// Joins a session.
    Hello(Hello),
    /// New entries of shards that the client leads; all are accepted or none.
    Append(Vec<(Shard, Vec<Bytes>)>),
    /// Asks the leaders for a change.
    Propose(Proposal),
    /// A leader's decision on a routed proposal.
    Decided {
        /// Whose.
        author: AttachmentId,
        /// Which.
        id: ProposalId,
        /// How it ended.
        outcome: Outcome,
    },
    /// The client made a shard and leads it at epoch 1.
    CreateShard(Shard),
    /// The client deleted a shard while it held the lease at this epoch.
    DeleteShard(Shard, Epoch),
    /// Asks for shards; all leasable ones if the list is empty. A tool names texts, which are
    /// never reclaimed for it.
    LeaseRequest {
        /// Which.
        shards: Vec<Shard>,
        /// Whether to reclaim at once.
        steal: bool,
    },
    /// Gives a shard back, its last entry being `seq`.
    LeaseRelease {
        /// Which.
        shard: Shard,
        /// Its last entry.
        seq: Seq,
    },
    /// Asks the metalog for an entry: settings, notices, rules, executions.
    MetaRequest {
        /// For the answer.
        request: RequestId,
        /// What; ids in it are chosen by the daemon.
        op: MetaOp,
    },
    /// Answers [`ServerMessage::HashQuery`].
    HashMark {
        /// The query's.
        request: RequestId,
        /// The client's own figures.
        hashes: Vec<ShardHash>,
    },
    /// Asks for a fresh snapshot: [`ServerMessage::Anew`], then [`ServerMessage::Welcome`].
    Resync,
    /// The client stands on the log: a fresh snapshot is there, with the place in the metalog where
    /// it ends, or the client has come back and has all that it lacked. What it proposes from now
    /// on is computed on that.
    Ack(Vec<(Shard, Seq)>),
    /// Leaves.
    Detach,
    /// Asks for a sign of life.
    Ping(u64),
    /// What the client computed of shards that it leads, where they stand behind the last append.
    HashMarks(Vec<ShardHash>),
    /// Asks for something other than replication. Its replies have this id.
    Request(RequestId, Request),
}

impl ClientMessage {
    /// Returns the message for a request whose replies have this id.
    pub fn request(id: RequestId, request: impl Asking) -> Self {
        request.into_message(id)
    }

    /// Returns the message for a request that wants no reply.
    pub fn tell(request: impl Asking) -> Self {
        Self::request(NO_REPLY, request)
    }
}

/// Something that the daemon replies to: any request, or an op for the metalog.
pub trait Asking {
    /// Returns the message that asks for it, with the id for its replies.
    fn into_message(self, id: RequestId) -> ClientMessage;
}

impl<T: Into<Request>> Asking for T {
    fn into_message(self, id: RequestId) -> ClientMessage {
        ClientMessage::Request(id, self.into())
    }
}

impl Asking for MetaOp {
    fn into_message(self, request: RequestId) -> ClientMessage {
        ClientMessage::MetaRequest { request, op: self }
    }
}

/// Starts a client off.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Welcome {
    /// The client's attachment.
    pub attachment: AttachmentId,
    /// What it shows to resume.
    pub secret: Secret,
    /// The authority's run.
    pub incarnation: Incarnation,
    /// The session.
    pub session: SessionId,
    /// Its label.
    pub label: String,
    /// First counter that the client may use for ids.
    pub counter_floor: u64,
    /// Where the logs stand that the snapshot covers.
    pub marks: Vec<Mark>,
    /// Bytes of the snapshot that follows in pieces; 0 when the client does not follow.
    pub snapshot_len: u64,
}

/// Where the daemon stands when a client comes back.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Resumed {
    /// Where its logs stand, all of them: what of the client's own entries arrived is up to there.
    /// Empty when a snapshot follows.
    pub marks: Vec<Mark>,
    /// The shards that cannot go on where the client's stand; with one of them the whole session
    /// follows as a Welcome.
    pub apart: Vec<(Shard, Standing)>,
}

/// Why a shard cannot go on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Standing {
    /// The entries that the client lacks are not kept.
    Snapshot,
    /// The daemon has other entries, or fewer, than the client was told of.
    Mismatch,
}

/// How far the daemon has a shard's entries.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AckMark {
    /// Which shard.
    pub shard: Shard,
    /// Last entry in the daemon's memory.
    pub received: Seq,
    /// Last entry that survives kill -9 of the daemon; 0 while there is no journal.
    pub written: Seq,
    /// Last entry that survives loss of power; 0 while there is no journal.
    pub synced: Seq,
}

/// What the daemon says.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ServerMessage {
    /// Answers Hello, and Resync; a snapshot follows.
    Welcome(Welcome),
    /// A piece of the snapshot, in order.
    Snapshot(Bytes),
    /// New entries, those of Meta first.
    Entries(Vec<(Shard, Bytes)>),
    /// How far the client's own entries have come.
    Acked(Vec<AckMark>),
    /// A proposal to decide on.
    Propose(Proposal),
    /// How the client's own proposal ended.
    ProposeResult {
        /// Which.
        id: ProposalId,
        /// How.
        outcome: Outcome,
    },
    /// Answers a request.
    Reply {
        /// Which.
        request: RequestId,
        /// The answer or what went wrong.
        answer: Result<Answer, ErrorMessage>,
    },
    /// Asks for the client's own hashes.
    HashQuery(RequestId),
    /// Something went wrong that no request asked for; for an append: which shards it named.
    Error {
        /// What.
        error: ErrorMessage,
        /// The shards of the refused append.
        shards: Vec<Shard>,
    },
    /// Answers Ping.
    Pong(u64),
    /// What the daemon computed of shards, for the replicas that stand at the same entries.
    HashMarks(Vec<ShardHash>),
    /// Answers a Hello that comes back: behind the entries that the client lacked, or before a
    /// Welcome.
    Resumed(Resumed),
    /// Answers Resync: what the client said before is done with, and the next snapshot has it. One
    /// that was on its way already may not.
    Anew,
    /// A program wants a text on the clipboard of the user who leads.
    Copied {
        /// In which terminal it runs.
        term: TermId,
        /// The text.
        text: String,
    },
    /// Bulk data for a remote UI.
    Delivery(Delivery),
    /// Says which command has caused what follows.
    Attribution(Attribution),
}
