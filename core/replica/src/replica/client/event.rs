//! The events that a client reports to its owner.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;

use crate::ids::{BufferId, ProposalId, RequestId};
use crate::log::SharedRecord;
use crate::model::proposal::Outcome;
use crate::protocol::{Answer, ErrorMessage};
use crate::replica::judge::FollowUp;
use crate::replica::node::marks::Divergence;
use crate::text::edit::Splice;

/// An event that the owner of a client acts on.
#[derive(Clone, Debug)]
pub enum ClientEvent {
    /// A snapshot has created or replaced the node.
    Welcome,
    /// Entries of other attachments were applied, directly or as part of a snapshot.
    Entries(Vec<SharedRecord>),
    /// The daemon answered a request.
    Reply {
        /// The id that was sent with the request.
        request: RequestId,
        /// The result, or the reason for refusing.
        answer: Result<Answer, ErrorMessage>,
    },
    /// One of this client's proposals has its outcome.
    Decided {
        /// The id that was returned with the proposal's message.
        id: ProposalId,
        /// The applied changes, or the reason for refusing.
        outcome: Outcome,
    },
    /// Typed text is missing from a new snapshot and will be proposed to the new leader. Map old
    /// positions back over the splices with [`crate::text::edit::map_back`]. The new leader's
    /// [`Self::Entries`] follow, then [`Self::Welcome`].
    Overtaken {
        /// The buffer that the user typed in.
        buffer: BufferId,
        /// The typed edit, in positions of the text before it.
        splices: Vec<Splice>,
    },
    /// A lease was granted, released or reclaimed.
    LeadershipChanged,
    /// Overtaken text is in its buffer or in `+Recovered`. The message tells the user which.
    Recovered(String),
    /// A proposal that this client accepted needs work outside the logs.
    FollowUp(FollowUp),
    /// The daemon reported an error or sent invalid data.
    Error(ErrorMessage),
    /// The client has reconnected and keeps its replica. Pending proposals still get their
    /// outcomes, but pending requests get no reply. If the replica had to be replaced,
    /// [`Self::Welcome`] is reported instead.
    Resumed,
    /// The replica differs from the daemon's, so a snapshot was requested. Reported once per shard,
    /// with data to save for diagnosis.
    Diverged(Box<Divergence>),
}
