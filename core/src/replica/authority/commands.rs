//! Support for the commands that the daemon runs or routes for scripts.

use alloc::vec::Vec;

use crate::ids::{SERVER, Shard};
use crate::protocol::v2::{Answer, ClientMessage, ErrorMessage};

use super::hosting::wish_of;
use super::{Asker, Authority, Output};
use crate::ids::{AttachmentId, ConnectionId};

impl Authority {
    /// Returns the leader of the layout, or none while its lease is being transferred.
    #[must_use]
    pub fn layout_leader(&self) -> Option<AttachmentId> {
        let lease = self.node.log().lease(Shard::Layout)?;
        let is_transferring = self.leases.transfers().next().is_some();
        (!is_transferring && lease.released.is_none()).then_some(lease.holder)
    }

    /// Returns the connection of an attachment, unless it is disconnected.
    #[must_use]
    pub fn connection_of(&self, attachment: AttachmentId) -> Option<ConnectionId> {
        self.attachments.connection_of(attachment)
    }

    pub(crate) fn is_loading(&self, shard: Shard) -> bool {
        self.leases.is_loading(shard)
    }

    /// Handles a request of the daemon's own engine. Replies go to `connection`.
    pub fn request_as_server(
        &mut self,
        connection: ConnectionId,
        message: ClientMessage,
        out: &mut Vec<Output>,
    ) {
        if let ClientMessage::MetaRequest { request, op } = message {
            let answer = self.meta_request(SERVER, op);
            self.reply(connection, request, answer, out);
        } else if let Some((request, wish)) = wish_of(message) {
            out.push(Output::Host(
                Asker {
                    connection: Some(connection),
                    attachment: SERVER,
                    request,
                },
                wish,
            ));
        }
    }

    /// Sends a reply once everything appended so far has been synced to the journal.
    pub fn reply_when_durable(
        &mut self,
        asker: Asker,
        answer: Result<Answer, ErrorMessage>,
        out: &mut Vec<Output>,
    ) {
        self.publish(out);
        let mut reply = Vec::new();
        if let Some(connection) = asker.connection {
            self.reply(connection, asker.request, answer, &mut reply);
        }
        self.durability.send_when_synced(reply, out);
    }
}
