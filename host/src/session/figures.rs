//! How a session does, as `apex status` shows it.

use std::collections::BTreeMap;

use apex_core::ids::AttachmentId;
use apex_core::protocol::v2::{AttachmentFigures, QueueFigures, SessionFigures};

use super::Session;
use crate::seam::Peer;

impl Session {
    pub(super) fn figures(&self) -> SessionFigures {
        let info = self.authority.info();
        let queues = self.queues();
        let figures = |(id, kind, name, is_leading)| AttachmentFigures {
            id,
            kind,
            name,
            is_leading,
            queue: queues.get(&id).copied(),
        };
        let [written, synced] = self.keeping.latencies();
        SessionFigures {
            id: info.id,
            label: info.label,
            attachments: info.attachments.into_iter().map(figures).collect(),
            commands: (self.commands.count() + self.terminals.count()) as u64,
            journal_len: self.keeping.journal_len(),
            written,
            synced,
        }
    }

    /// Returns what waits for each attachment that is connected by a socket.
    fn queues(&self) -> BTreeMap<AttachmentId, QueueFigures> {
        let peers = self.peers.iter();
        let queue = peers.filter_map(|(connection, peer)| match &peer.asker.peer {
            Peer::Socket(outlet) => {
                Some((self.authority.attachment_of(*connection)?, outlet.figures()))
            }
            Peer::Tool(_) => None,
        });
        queue.collect()
    }
}
