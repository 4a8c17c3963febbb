//! The released names of the client's methods.
#![expect(missing_docs, reason = "hidden")]

use alloc::vec::Vec;

use crate::ids::{AttachmentId, BufferId, Millis, ProposalId, RequestId};
use crate::model::proposal::Outcome;
use crate::protocol::v2::{ClientMessage, Query};
use crate::replica::client::{Client, ClientEvent};
use crate::replica::pending::{Pending, Task};

#[doc(hidden)]
impl Client {
    #[must_use]
    pub const fn is_away(&self) -> bool {
        self.is_disconnected()
    }

    pub const fn keep(&mut self, buffer: Option<BufferId>) {
        self.reserve_buffer(buffer);
    }

    pub fn unpropose(&mut self, id: ProposalId) {
        self.cancel_proposal(id);
    }

    #[must_use]
    pub fn unkept_count(&self) -> usize {
        self.unsynced_count()
    }

    #[must_use]
    pub fn is_reading(&self) -> bool {
        self.has_idle_work()
    }

    pub fn rest(&mut self, out: &mut Vec<ClientMessage>) -> Vec<ClientEvent> {
        self.do_idle_work(out)
    }

    pub fn retry(&mut self, out: &mut Vec<ClientMessage>) {
        self.retry_delivery(out);
    }
}

impl<T: Task> Pending<T> {
    /// The queue has no timer.
    #[must_use]
    pub const fn deadline(&self) -> Option<Millis> {
        None
    }

    /// The client handles the outcomes of the queue's edits itself.
    pub fn on_decided(&mut self, _: &Client, _: ProposalId, _: &Outcome) -> bool {
        false
    }
}

#[must_use]
pub const fn hash_query(request: RequestId, of: Option<AttachmentId>) -> ClientMessage {
    ClientMessage::Query {
        request,
        session: None,
        query: Query::Hash(of),
    }
}
