//! Sends a hosted tool's requests to its session, from the tool's own thread.
//!
//! Permissions are checked before a request is sent. The session answers with ordinary replies,
//! which reach the tool after the entries that preceded them.

use std::sync::mpsc::sync_channel;
use std::time::Duration;

use apex_replica::ids::{ConnectionId, RequestId};
use apex_replica::model::state::State;
use apex_replica::protocol::NO_REPLY;
use apex_replica::protocol::request::Request;
use apex_replica::timeouts::Deadline;

use super::reply::{Peer, Reply};
use super::session::{Input, LongCall, SessionHandle};
use super::session_link::SessionLink;

/// Distinguishes the ids of these requests from those of the tool's protocol messages.
const ID_BIT: u64 = 1 << 63;
const STATE_TIMEOUT: Duration = Duration::from_secs(2);

/// One tool's end of the session's queue. Cheap to clone.
#[derive(Clone, Debug)]
pub struct ToolPort {
    session: Option<SessionHandle>,
    is_simulated: bool,
    connection: ConnectionId,
    peer: Peer,
}

impl ToolPort {
    pub fn new(link: &SessionLink, connection: ConnectionId) -> Self {
        Self {
            session: (link.is_live || link.is_simulated).then(|| link.session.clone()),
            is_simulated: link.is_simulated,
            connection,
            peer: link.peer(connection),
        }
    }

    /// Returns false in a dry run, which has no session.
    pub const fn is_live(&self) -> bool {
        self.session.is_some() && !self.is_simulated
    }

    /// Returns whether a dry run answers requests in the session's place.
    pub const fn is_simulated(&self) -> bool {
        self.is_simulated
    }

    /// Returns whether a reply belongs to [`Self::ask`].
    pub const fn issued(id: RequestId) -> bool {
        id.raw() & ID_BIT != 0
    }

    /// Returns the number that was passed to [`Self::ask`].
    pub const fn number(id: RequestId) -> u64 {
        id.raw() & !ID_BIT
    }

    pub fn ask(&self, number: u64, request: Request) {
        self.send(RequestId::new(number | ID_BIT), request);
    }

    /// Sends a request that needs no reply.
    pub fn notify(&self, request: Request) {
        self.send(NO_REPLY, request);
    }

    /// Returns the daemon's state. Blocks for one turn of the session's task.
    pub fn state(&self) -> Option<State> {
        let (sender, receiver) = sync_channel(1);
        let session = self.session.as_ref().filter(|_| self.is_live())?;
        session.post(Input::State(sender));
        receiver
            .recv_timeout(Deadline::Answer.scale_duration(STATE_TIMEOUT))
            .ok()
    }

    /// Lists the tool's current call among the running commands, where `Kill` finds it.
    pub fn begin_long_call(&self, call: LongCall) {
        if let Some(session) = &self.session {
            session.post(Input::LongCallBegan(self.connection, call));
        }
    }

    pub fn end_long_call(&self, code: i32) {
        if let Some(session) = &self.session {
            session.post(Input::LongCallEnded(self.connection, code));
        }
    }

    fn send(&self, id: RequestId, request: Request) {
        if let Some(session) = &self.session {
            let reply = Reply::new(self.connection, self.peer.clone(), id);
            session.post(Input::Request(reply, request));
        }
    }
}
