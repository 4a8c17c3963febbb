//! Lets the connection of the UI that typed last write to a pty without waiting for the session.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use apex_replica::ids::{ConnectionId, TermId};

use super::keys::Keys;
use crate::lock::lock;

type Table = BTreeMap<(ConnectionId, TermId), Arc<Keys>>;

/// The terminals that connections may write to. Cheap to clone.
#[derive(Clone, Debug, Default)]
pub(crate) struct Routes(Arc<Mutex<Table>>);

/// A connection's permission to write to a terminal. Dropping it revokes the permission.
#[derive(Debug)]
pub(crate) struct Route {
    routes: Routes,
    pub(crate) connection: ConnectionId,
    term: TermId,
}

impl Routes {
    pub(crate) fn open(&self, connection: ConnectionId, term: TermId, keys: Arc<Keys>) -> Route {
        lock(&self.0).insert((connection, term), keys);
        Route {
            routes: self.clone(),
            connection,
            term,
        }
    }

    /// Calls `write` if there is a route. The route cannot be revoked during the call.
    pub(crate) fn with<T>(
        &self,
        connection: ConnectionId,
        term: TermId,
        write: impl FnOnce(&Keys) -> T,
    ) -> Option<T> {
        Some(write(lock(&self.0).get(&(connection, term))?))
    }
}

impl Drop for Route {
    fn drop(&mut self) {
        lock(&self.routes.0).remove(&(self.connection, self.term));
    }
}
