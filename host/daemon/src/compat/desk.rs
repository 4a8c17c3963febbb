//! The released `desk` module: the daemon's queue, for a program that implements the daemon itself.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use apex_replica::ids::{RequestId, SessionId};
use apex_replica::protocol::request::DaemonRequest;
use apex_replica::protocol::v2::{ErrorMessage, Query, SessionName, ToolOrder, extension};
use tokio::sync::{mpsc, oneshot};

use super::seam::{self, Asker, ConnectionIds, SessionInput};
use crate::channels::daemon::{self, DaemonHandle, IfMissing, Input, stopping as ending};
use crate::channels::session::SessionHandle;
use crate::lock::lock;

/// The most inputs that wait for the daemon.
pub const DESK_QUEUE_COUNT_MAX: usize = daemon::QUEUE_COUNT_MAX;

/// A session's queue, as given to a connection that joins it.
#[derive(Clone, Debug)]
pub struct SessionDoor {
    /// Which session.
    pub session: SessionId,
    /// Its queue.
    pub inputs: mpsc::Sender<SessionInput>,
}

/// What the daemon hears.
#[derive(Debug)]
pub enum DaemonInput {
    /// Finds a session, or makes it when its label is new and `is_made`.
    Find {
        /// Which.
        name: SessionName,
        /// Whether a new label makes a session.
        is_made: bool,
        /// The way in.
        reply: oneshot::Sender<Result<SessionDoor, ErrorMessage>>,
    },
    /// Something that is not about one session.
    Ask {
        /// Who asks.
        asker: Asker,
        /// For the answer.
        request: RequestId,
        /// What.
        ask: Ask,
    },
}

/// A question or an order that is not about one session.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Ask {
    /// The list of sessions.
    Sessions,
    /// The list of tools.
    Tools,
    /// What the tools use.
    ToolLoads,
    /// A tool's log.
    ToolLog(String),
    /// What whoever ends the daemon has to know.
    Status,
    /// The registry, from now on.
    Registry,
    /// How all of it does.
    Figures,
    /// Which files exist.
    Files(Vec<String>),
    /// Makes a session of this label.
    SessionNew(String),
    /// Renames a session.
    SessionRename {
        /// Its label.
        label: String,
        /// Its new label.
        new_label: String,
    },
    /// Ends a session.
    SessionDelete(String),
    /// Makes a session of a file.
    SessionImport {
        /// The file's absolute name.
        path: String,
        /// The session's label, if another one than it had.
        label: Option<String>,
    },
    /// An order about tools.
    Tool(ToolOrder),
}

impl Ask {
    /// Returns the question that a query puts to the daemon; none when it is about a session.
    #[must_use]
    pub fn from_query(query: &Query) -> Option<Self> {
        match query {
            Query::Sessions => Some(Self::Sessions),
            Query::Tools => Some(Self::Tools),
            Query::ToolLoads => Some(Self::ToolLoads),
            Query::ToolLog(tool) => Some(Self::ToolLog(tool.clone())),
            Query::Status => Some(Self::Status),
            Query::Registry => Some(Self::Registry),
            Query::Session
            | Query::Text(_)
            | Query::Hash(_)
            | Query::Entries { .. }
            | Query::Export => None,
            Query::Figures => Some(Self::Figures),
            Query::Files(names) => Some(Self::Files(names.clone())),
        }
    }
}

/// The way to the daemon. Cheap to clone.
#[derive(Clone, Debug)]
pub struct Desk {
    inputs: mpsc::Sender<DaemonInput>,
    /// Where connection ids come from.
    pub connections: ConnectionIds,
    /// Holds the state that connections and sessions share. Its own queue is not used.
    shared: DaemonHandle,
    /// The real sessions, which also serve the requests that a door cannot carry.
    pub(super) sessions: Arc<Mutex<BTreeMap<SessionId, SessionHandle>>>,
}

impl Desk {
    /// Returns the desk, and the receiver that the daemon reads.
    #[must_use]
    pub fn new() -> (Self, mpsc::Receiver<DaemonInput>) {
        let (inputs, receiver) = mpsc::channel(DESK_QUEUE_COUNT_MAX);
        let desk = Self {
            inputs,
            connections: ConnectionIds::default(),
            shared: DaemonHandle::new().0,
            sessions: Arc::default(),
        };
        (desk, receiver)
    }

    /// Returns a handle whose inputs arrive in this desk's queue.
    pub(super) fn handle(&self) -> DaemonHandle {
        let (mut handle, mut inputs) = DaemonHandle::new();
        handle.connections = self.connections.clone();
        handle.environments = self.shared.environments.clone();
        handle.routes = self.shared.routes.clone();
        let desk = self.clone();
        tokio::spawn(async move {
            while let Some(input) = inputs.recv().await {
                desk.forward(input).await;
            }
        });
        handle
    }

    async fn forward(&self, input: Input) {
        let (reply, ask) = match input {
            Input::Find(name, if_missing, reply) => {
                let door = self.find(name, if_missing == IfMissing::Create).await;
                return drop(reply.send(door.map(|door| self.session_of(door))));
            }
            Input::FileMoved(..) => return,
            Input::Subscribe(reply) => (reply, Some(Ask::Registry)),
            Input::Request(reply, request) => (reply, Ask::of(request)),
        };
        match (Asker::of(SessionId(uuid::Uuid::nil()), &reply), ask) {
            (Some(asker), Some(ask)) => self.ask(asker, reply.id, ask).await,
            _ => reply.send(Err(extension::unsupported())),
        }
    }

    fn session_of(&self, door: SessionDoor) -> SessionHandle {
        let real = lock(&self.sessions).get(&door.session).cloned();
        real.unwrap_or_else(|| seam::handle_of(door.session, door.inputs, None))
    }

    /// Finds a session, or makes it when its label is new and `is_made`.
    ///
    /// # Errors
    /// When there is none, or the daemon ends.
    pub async fn find(
        &self,
        name: SessionName,
        is_made: bool,
    ) -> Result<SessionDoor, ErrorMessage> {
        let (reply, answer) = oneshot::channel();
        self.send(DaemonInput::Find {
            name,
            is_made,
            reply,
        })
        .await;
        answer.await.unwrap_or_else(|_| Err(ending()))
    }

    /// Asks something; the answer goes to the asker.
    pub async fn ask(&self, asker: Asker, request: RequestId, ask: Ask) {
        self.send(DaemonInput::Ask {
            asker,
            request,
            ask,
        })
        .await;
    }

    async fn send(&self, input: DaemonInput) {
        if let Err(mpsc::error::SendError(DaemonInput::Ask { asker, request, .. })) =
            self.inputs.send(input).await
        {
            asker.reply(request, Err(ending()));
        }
    }
}

impl Ask {
    fn of(request: DaemonRequest) -> Option<Self> {
        Some(match request {
            DaemonRequest::ListSessions => Self::Sessions,
            DaemonRequest::CreateSession(label) => Self::SessionNew(label),
            DaemonRequest::RenameSession(label, new_label) => {
                Self::SessionRename { label, new_label }
            }
            DaemonRequest::DeleteSession(label) => Self::SessionDelete(label),
            DaemonRequest::ImportSession(path, label) => Self::SessionImport { path, label },
            DaemonRequest::Status => Self::Status,
            DaemonRequest::Statistics => Self::Figures,
            DaemonRequest::ListTools => Self::Tools,
            DaemonRequest::ToolUsage => Self::ToolLoads,
            DaemonRequest::ToolLog(tool) => Self::ToolLog(tool),
            DaemonRequest::ManageTool(order) => Self::Tool(order),
            _ => return None,
        })
    }
}
