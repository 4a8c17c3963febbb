//! Routes the daemon's messages to the actor that owns each connection.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use apex_daemon::channels::reply::Delivery;
use apex_daemon::lock::lock;
use apex_replica::ids::ConnectionId;
use tokio::sync::mpsc::{self, UnboundedReceiver, UnboundedSender};

#[derive(Clone, Debug, Default)]
pub(crate) struct Registry(Arc<Mutex<BTreeMap<ConnectionId, UnboundedSender<Vec<Delivery>>>>>);

impl Registry {
    /// Drops the messages if their actor has stopped.
    pub(crate) fn post(&self, connection: ConnectionId, deliveries: Vec<Delivery>) {
        if let Some(mailbox) = lock(&self.0).get(&connection) {
            drop(mailbox.send(deliveries));
        }
    }

    pub(super) fn add(&self, connection: ConnectionId) -> UnboundedReceiver<Vec<Delivery>> {
        let (sender, receiver) = mpsc::unbounded_channel();
        lock(&self.0).insert(connection, sender);
        receiver
    }

    pub(super) fn remove(&self, connection: ConnectionId) {
        lock(&self.0).remove(&connection);
    }
}
