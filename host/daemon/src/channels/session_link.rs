//! The tool host's way into one session.
//!
//! Each hosted tool has a connection of its own, sends `Hello`, and then behaves like a client on a
//! socket. Its replies arrive in the tool host's queue.

use apex_replica::ids::{ConnectionId, SessionId};
use apex_replica::protocol::ClientMessage;
use tokio::sync::mpsc::UnboundedReceiver;
use uuid::Uuid;

use super::reply::{Delivery, Peer};
use super::session::{ConnectionIds, Input, Queued, SessionGone, SessionHandle};
use super::shared_buffers::SharedBuffers;
use super::terminal_readers::TerminalReaders;
use super::tool_channel::Channel;
use super::typing::Typing;
use crate::environment::Environments;
use crate::mailbox::Mailbox;
use crate::storage::files::known::KnownFiles;

/// A session's queue, and the state that it shares with its tools. Cheap to clone.
#[derive(Clone, Debug)]
pub struct SessionLink {
    pub(crate) session: SessionHandle,
    /// The tool host's own queue.
    deliveries: Mailbox<(ConnectionId, Delivery)>,
    connections: ConnectionIds,
    /// False in a dry run, which has no services to answer requests.
    pub(crate) is_live: bool,
    /// Whether a dry run answers the requests that it can imitate.
    pub is_simulated: bool,
    /// The files that the session has read or written.
    pub known: KnownFiles,
    /// The environments in which programs run.
    pub environments: Environments,
    /// The channel between the UIs and the tools.
    pub channel: Channel,
    /// The lines in which users are typing.
    pub typing: Typing,
    /// The buffers whose memory the tool host's replica can share.
    pub buffers: SharedBuffers,
    /// The tools that need a terminal's output at once.
    pub terminal_readers: TerminalReaders,
}

impl SessionLink {
    /// Returns a link that is not live, and shares no state yet.
    pub(crate) fn between(
        session: SessionHandle,
        deliveries: Mailbox<(ConnectionId, Delivery)>,
        connections: ConnectionIds,
    ) -> Self {
        Self {
            session,
            deliveries,
            connections,
            is_live: false,
            is_simulated: false,
            known: KnownFiles::default(),
            environments: Environments::default(),
            channel: Channel::default(),
            typing: Typing::default(),
            buffers: SharedBuffers::default(),
            terminal_readers: TerminalReaders::default(),
        }
    }

    /// Returns a link whose inputs the caller answers in place of a session.
    pub fn detached() -> (Self, UnboundedReceiver<Input>) {
        let (queue, inputs) = Mailbox::channel();
        let session = SessionHandle::new(SessionId(Uuid::nil()), queue.map(|it: Queued| it.input));
        let deliveries = Mailbox::new(|_| true);
        (
            Self::between(session, deliveries, ConnectionIds::default()),
            inputs,
        )
    }

    /// Asks for a snapshot with this number and the entries after it, or for nothing
    /// more.
    pub fn follow(&self, number: Option<u64>) {
        self.session.post(Input::Follow(number));
    }

    pub(crate) fn peer(&self, connection: ConnectionId) -> Peer {
        Peer::Local(self.deliveries.map(move |delivery| (connection, delivery)))
    }

    /// Opens a connection, whose first message must be `Hello`.
    ///
    /// # Errors
    /// The session has stopped.
    pub async fn connect(&self) -> Result<ConnectionId, SessionGone> {
        let connection = self.connections.next();
        let input = Input::Connect(connection, self.peer(connection));
        self.session.send(input).await.map(|()| connection)
    }

    /// Sends messages, waiting while the session's queue is full.
    ///
    /// # Errors
    /// The session has stopped.
    pub async fn send(
        &self,
        connection: ConnectionId,
        messages: Vec<ClientMessage>,
    ) -> Result<(), SessionGone> {
        let input = Input::Messages(connection, messages);
        self.session.send(input).await
    }

    /// Closes a connection without `Detach`, so its attachment remains for the grace period.
    ///
    /// # Errors
    /// The session has stopped.
    pub async fn disconnect(&self, connection: ConnectionId) -> Result<(), SessionGone> {
        self.session.send(Input::Disconnect(connection)).await
    }
}
