//! Queues that carry extension requests from connections to their sessions.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use apex_core::ids::{RequestId, SessionId};
use apex_core::protocol::v2::extension::Request;
use tokio::sync::{mpsc, oneshot};

use crate::lock::lock;
use crate::seam::Asker;

/// A request on its way to a session.
#[derive(Debug)]
pub(crate) struct SessionRequest {
    pub(crate) client: Asker,
    pub(crate) id: RequestId,
    pub(crate) request: Request,
    /// Signalled when the session has handled it. The connection waits for that, which keeps
    /// its messages in order and bounds the queue to one request per connection.
    pub(crate) taken: oneshot::Sender<()>,
}

/// The queue of each running session. Cheap to clone.
#[derive(Clone, Debug, Default)]
pub(crate) struct Queues(Arc<Mutex<BTreeMap<SessionId, mpsc::UnboundedSender<SessionRequest>>>>);

impl Queues {
    /// Creates the queue of a session that is starting.
    pub(crate) fn open(&self, session: SessionId) -> mpsc::UnboundedReceiver<SessionRequest> {
        let (sender, receiver) = mpsc::unbounded_channel();
        let mut queues = lock(&self.0);
        queues.retain(|_, queue| !queue.is_closed());
        queues.insert(session, sender);
        receiver
    }

    /// Queues a request, or drops it if the session has stopped.
    pub(crate) fn send(&self, session: SessionId, request: SessionRequest) {
        if let Some(queue) = lock(&self.0).get(&session) {
            drop(queue.send(request));
        }
    }
}
