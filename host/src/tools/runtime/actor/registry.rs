//! Routes the daemon's messages to the actor that owns each connection.

use std::collections::BTreeMap;
use std::sync::Arc;

use apex_core::ids::ConnectionId;
use apex_core::protocol::v2::ServerMessage;
use tokio::sync::mpsc;

use crate::lock::lock;

/// Which mailbox the answers for a connection go to.
#[derive(Clone, Debug, Default)]
pub(crate) struct Registry(
    Arc<std::sync::Mutex<BTreeMap<ConnectionId, mpsc::UnboundedSender<Vec<Mail>>>>>,
);

impl Registry {
    /// Passes mail on, in order; mail for nobody is dropped.
    pub(crate) fn post(&self, mails: Vec<(ConnectionId, Vec<Mail>)>) {
        let mailboxes = lock(&self.0);
        for (connection, mails) in mails {
            if let Some(mailbox) = mailboxes.get(&connection) {
                // An actor that has ended reads nothing any more.
                drop(mailbox.send(mails));
            }
        }
    }

    pub(super) fn add(&self, connection: ConnectionId, mailbox: mpsc::UnboundedSender<Vec<Mail>>) {
        lock(&self.0).insert(connection, mailbox);
    }

    pub(super) fn remove(&self, connection: ConnectionId) {
        lock(&self.0).remove(&connection);
    }
}

/// What comes from the daemon for one connection.
#[derive(Debug)]
pub(crate) enum Mail {
    /// A message.
    Message(ServerMessage),
    /// The daemon closed the connection, for this reason.
    Closed(String),
}
