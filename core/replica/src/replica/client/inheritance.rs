//! The drafts that earlier clients have left in their spools.
//!
//! Their last messages may still be on their way. So this client first records that it succeeds a
//! draft's author, which makes the daemon detach that author, and only then looks what has arrived.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use super::delivery::Delivery;
use super::outbox::{Outbox, own_after};
use crate::ids::{AttachmentId, RequestId, SERVER, Shard};
use crate::model::records::RETURNED_AS;
use crate::protocol::ClientMessage;
use crate::replica::draft::stored::Stored;
use crate::replica::node::Node;

#[derive(Debug, Default)]
pub(super) struct Inheritance {
    pub(super) waiting: Vec<Stored>,
    /// The authors whose record was requested on this connection.
    claimed: BTreeSet<AttachmentId>,
}

impl Inheritance {
    pub(super) fn reconnect(&mut self) {
        self.claimed.clear();
    }

    /// Restores the drafts whose authors are gone and whose buffers are ready.
    pub(super) fn restore(
        &mut self,
        node: &mut Node,
        outbox: &Outbox,
        delivery: &mut Delivery,
        out: &mut Vec<ClientMessage>,
    ) {
        for stored in core::mem::take(&mut self.waiting) {
            let author = stored.author();
            let record = RETURNED_AS.at(author);
            let is_gone = !node.is_attached(author);
            if !is_gone && self.claimed.insert(author) {
                out.push(ClientMessage::MetaRequest {
                    request: RequestId::default(),
                    op: record.set(node.attachment).into(),
                });
            }
            let buffer = stored.target().find(&node.state);
            if is_gone && buffer.is_none_or(|id| is_ready(node, outbox, Shard::Buffer(id), author))
            {
                delivery.restore(node, &stored, buffer);
            } else {
                self.waiting.push(stored);
            }
        }
    }
}

/// Returns whether a buffer is loaded, and has no proposal of `author` that this client has applied
/// as the leader and the daemon may yet reject.
fn is_ready(node: &Node, outbox: &Outbox, shard: Shard, author: AttachmentId) -> bool {
    let mut unacked = own_after(node, shard, outbox.acked(node, shard));
    !node.state.is_placeholder(shard)
        && !node.log.is_held_by(shard, SERVER)
        && !unacked.any(|record| record.entry.origin.is_some_and(|it| it.author == author))
}
