//! The way back to a client: its connection, and the handle that answers one of its
//! requests.

use apex_replica::ids::{AttachmentId, ConnectionId, RequestId, SERVER};
use apex_replica::protocol::event::Event;
use apex_replica::protocol::{Answer, ErrorMessage, NO_REPLY, ServerMessage};

use crate::channels::send_queue::SendQueue;
use crate::mailbox::Mailbox;

/// The result of a request.
pub type Response = Result<Answer, ErrorMessage>;

/// The client at the other end of a connection.
#[derive(Clone, Debug)]
pub enum Peer {
    Socket(SendQueue),
    /// A hosted tool, or the daemon's own command engine.
    Local(Mailbox<Delivery>),
}

/// What a local peer receives.
#[derive(Debug)]
pub enum Delivery {
    Message(ServerMessage),
    Closed(ErrorMessage),
}

impl Peer {
    /// Sends a message, which is dropped if the client has gone.
    pub(crate) fn send(&self, message: ServerMessage) {
        match self {
            Self::Socket(queue) => queue.send(&message),
            Self::Local(mailbox) => _ = mailbox.post(Delivery::Message(message)),
        }
    }

    /// Sends the reason, then closes the connection.
    pub(crate) fn close(&self, error: ErrorMessage) {
        match self {
            Self::Socket(queue) => {
                let shards = Vec::new();
                queue.send(&ServerMessage::Error { error, shards });
                queue.close();
            }
            Self::Local(mailbox) => _ = mailbox.post(Delivery::Closed(error)),
        }
    }

    pub(crate) const fn socket(&self) -> Option<&SendQueue> {
        match self {
            Self::Socket(queue) => Some(queue),
            Self::Local(_) => None,
        }
    }
}

/// Answers one request, any number of times. Cheap to clone.
///
/// Its own methods send at once, from any task. A session's service answers through its context
/// instead, so that the reply follows the entries that it refers to.
#[derive(Clone, Debug)]
pub struct Reply {
    /// `None` for the daemon's own requests, whose errors nobody is waiting for.
    client: Option<(ConnectionId, Peer)>,
    /// The requester, or `SERVER` if it has not attached.
    pub(crate) attachment: AttachmentId,
    pub id: RequestId,
}

impl Reply {
    /// The handle for a request that the daemon makes of itself.
    pub(crate) const NOBODY: Self = Self {
        client: None,
        attachment: SERVER,
        id: NO_REPLY,
    };

    pub(crate) const fn new(connection: ConnectionId, peer: Peer, id: RequestId) -> Self {
        Self {
            client: Some((connection, peer)),
            attachment: SERVER,
            id,
        }
    }

    pub fn connection(&self) -> Option<ConnectionId> {
        self.client.as_ref().map(|(connection, _)| *connection)
    }

    pub(crate) fn peer(&self) -> Option<&Peer> {
        self.client.as_ref().map(|(_, peer)| peer)
    }

    pub(crate) fn send(&self, answer: Response) {
        if let Some(peer) = self.peer().filter(|_| self.id != NO_REPLY) {
            let request = self.id;
            peer.send(ServerMessage::Reply { request, answer });
        }
    }

    pub(crate) fn send_event(&self, event: Event) {
        self.send(event.into_answer());
    }

    /// Waits until the client has read enough for a long reply to continue. Returns false if it
    /// has disconnected.
    pub(crate) async fn ready(&self) -> bool {
        let Some(queue) = self.peer().and_then(Peer::socket) else {
            return true;
        };
        queue.room().await;
        !queue.is_closed()
    }
}
