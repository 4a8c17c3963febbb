//! Requests that only hosted tools make of their session. They never cross the wire.
//!
//! Permissions are checked before a request is sent. The session answers with ordinary replies,
//! which reach the tool after the entries that preceded them.

use std::path::PathBuf;
use std::sync::mpsc::{SyncSender, sync_channel};
use std::time::Duration;

use apex_core::ids::{BufferId, ConnectionId, ExecId, RequestId};
use apex_core::model::state::State;
use apex_core::protocol::v2::extension::exec::Submission;
use serde::{Deserialize, Serialize};
use tokio::sync::mpsc;

use super::SessionLink;

/// Distinguishes the ids of these requests from those of the tool's protocol messages.
const ID_BIT: u64 = 1 << 63;
const STATE_TIMEOUT: Duration = Duration::from_secs(2);

#[derive(Debug)]
pub(crate) enum ToolRequest {
    /// Asks for the daemon's state, which includes private buffers.
    State(SyncSender<State>),
    Load(String),
    Unload(BufferId),
    File(FileOperation),
    Execute(Submission),
    Command(ExecId, CommandEvent),
    Set {
        buffer: BufferId,
        key: String,
        value: Option<String>,
    },
    /// Has a second reply when the lease ends.
    AcquireLease {
        buffer: BufferId,
        duration_ms: u64,
    },
    ReleaseLease(BufferId),
    /// Has a [`PendingPut`] as a reply for each Put.
    HookPut {
        order: u32,
        deadline_ms: u64,
    },
    ContinuePut(u64),
    /// Releases the loaded buffers, leases and hook of an instance that has stopped.
    Reset,
}

/// A change on disk. The parent of each path is canonical.
#[derive(Debug)]
pub(crate) enum FileOperation {
    Create { path: PathBuf, text: String },
    Rename { from: PathBuf, to: PathBuf },
    Delete(PathBuf),
}

/// The progress of a tool's command.
#[derive(Debug)]
pub(crate) enum CommandEvent {
    Finished {
        output: String,
        warning: Option<String>,
        error: Option<String>,
    },
    /// A 1.0 tool continues in the background, and might never report the end.
    Detached,
    /// This command and all earlier ones will not be reported.
    Interrupted,
}

/// A Put that waits for a tool.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct PendingPut {
    pub(crate) put: u64,
    pub(crate) buffer: u64,
    pub(crate) version: u64,
}

#[derive(Debug)]
pub(crate) struct Envelope {
    pub(crate) connection: ConnectionId,
    pub(crate) id: RequestId,
    pub(crate) request: ToolRequest,
}

/// One tool's end of the queue. Cheap to clone.
#[derive(Clone, Debug)]
pub(crate) struct ToolPort {
    queue: Option<mpsc::UnboundedSender<Envelope>>,
    connection: ConnectionId,
}

impl ToolPort {
    pub(crate) fn new(link: &SessionLink, connection: ConnectionId) -> Self {
        Self {
            queue: link.requests.clone(),
            connection,
        }
    }

    /// Returns false in a replay, which has no session.
    pub(crate) const fn is_live(&self) -> bool {
        self.queue.is_some()
    }

    /// Returns whether a reply belongs to [`Self::ask`].
    pub(crate) const fn issued(id: RequestId) -> bool {
        id.raw() & ID_BIT != 0
    }

    /// Returns the number that was passed to [`Self::ask`].
    pub(crate) const fn number(id: RequestId) -> u64 {
        id.raw() & !ID_BIT
    }

    pub(crate) fn ask(&self, number: u64, request: ToolRequest) {
        self.send(RequestId::new(number | ID_BIT), request);
    }

    /// Sends a request that needs no reply.
    pub(crate) fn notify(&self, request: ToolRequest) {
        self.send(RequestId::default(), request);
    }

    /// Returns the daemon's state. Blocks for one turn of the session's task.
    pub(crate) fn state(&self) -> Option<State> {
        let (sender, receiver) = sync_channel(1);
        self.notify(ToolRequest::State(sender));
        receiver.recv_timeout(STATE_TIMEOUT).ok()
    }

    fn send(&self, id: RequestId, request: ToolRequest) {
        if let Some(queue) = &self.queue {
            // When the session has stopped, its tools are stopped too.
            drop(queue.send(Envelope {
                connection: self.connection,
                id,
                request,
            }));
        }
    }
}
