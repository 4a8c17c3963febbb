//! The way to the tool host, and what the daemon and its sessions send there.
//!
//! While it runs a tool in a session, the tool host keeps one replica of that session for all of
//! them. It asks for a [`SessionSnapshot`] and then applies [`SessionRecords`].
//!
//! A session never waits for the tool host. The queue has no limit of its own: each batch of
//! records carries a permit, and a session that runs out of permits drops its records and later
//! sends a new snapshot.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::Arc;

use apex_replica::ids::{ConnectionId, SessionId};
use apex_replica::log::SharedRecord;
use apex_replica::model::card::PermissionRequest;
use apex_replica::model::state::State;
use apex_replica::protocol::{Answer, ErrorMessage, ServerMessage, ToolInfo, ToolLoad, ToolOrder};
use apex_replica::stored::Mark;
use tokio::sync::{OwnedSemaphorePermit, mpsc, oneshot, watch};

use super::reply::Delivery;
use super::session::{ConnectionIds, SessionHandle};
use super::session_link::SessionLink;
use crate::mailbox::Mailbox;

/// The most records of one session that wait for the tool host.
pub(crate) const RECORD_QUEUE_COUNT_MAX: usize = 1 << 16;
/// The default for [`ToolConfig::restart_wait_ms`].
pub const RESTART_WAIT_MS: u64 = 1_000;

/// What the tool host is started with. Every directory may be missing.
#[derive(Clone, Debug)]
pub struct ToolConfig {
    /// Directories with `x.wasm` and `x.toml`, watched; an earlier one wins over a later one.
    pub plugin_dirs: Vec<PathBuf>,
    /// The user's grants (`$XDG_CONFIG_HOME/apex/grants.toml`), written by the tool host alone.
    pub grants_path: PathBuf,
    /// Where compiled components are kept (`$XDG_CACHE_HOME/apex`).
    pub cache_dir: PathBuf,
    /// Where commands find filters (`$XDG_RUNTIME_DIR/apex/filters`).
    pub filters_dir: PathBuf,
    /// Where it is kept which tools are starting (`$XDG_RUNTIME_DIR/apex/starting`).
    pub starts_dir: PathBuf,
    /// Where a tool's own files may live (`$XDG_DATA_HOME/apex/tool`).
    pub data_dir: PathBuf,
    /// Where the grammars and programs of packages are installed (`$XDG_DATA_HOME/apex/packages`).
    pub packages_dir: PathBuf,
    /// First wait before a tool that ended is started again, in milliseconds; it doubles each time.
    pub restart_wait_ms: u64,
}

/// A message to the tool host.
#[derive(Debug)]
pub enum ToolHostMessage {
    /// A session has started.
    SessionOpened(SessionOpened),
    /// Replaces the replica of a session. The tools' connections stay open.
    Snapshot(SessionSnapshot),
    /// The entries that follow the snapshot.
    Records(SessionRecords),
    /// Nobody has used a session for a while. Its tools stop, unless one of them is at work.
    SessionUnused(SessionId),
    /// A session is in use again, so the tools that have stopped return.
    SessionUsed(SessionId),
    /// A session has stopped, which closes its connections.
    SessionClosed {
        /// The session that stopped.
        session: SessionId,
    },
    /// A message for one tool.
    FromDaemon {
        /// The session that sent it.
        session: SessionId,
        /// The tool's connection.
        connection: ConnectionId,
        /// A reply, an outcome or an error.
        message: ServerMessage,
    },
    /// A session has closed a tool's connection.
    ConnectionClosed {
        /// The session that closed it.
        session: SessionId,
        /// The tool's connection.
        connection: ConnectionId,
        /// The cause, for the tool's log.
        reason: ErrorMessage,
    },
    /// The user grants, reloads, installs or removes a tool.
    Order {
        /// The action and its tool.
        order: ToolOrder,
        /// Receives `Done` or `Lines`.
        reply: oneshot::Sender<Result<Answer, ErrorMessage>>,
    },
    /// Asks what a tool wants.
    Describe {
        /// The tool's name.
        tool: String,
        /// Receives its request.
        reply: oneshot::Sender<Result<PermissionRequest, ErrorMessage>>,
    },
    /// Asks for the list of tools.
    List {
        /// Receives the list.
        reply: oneshot::Sender<Vec<ToolInfo>>,
    },
    /// Asks for the resources that the tools use.
    Loads {
        /// Receives one item for each tool.
        reply: oneshot::Sender<Vec<ToolLoad>>,
    },
    /// Asks for the newest lines of a tool's log.
    Log {
        /// The tool's name.
        tool: String,
        /// Receives the lines.
        reply: oneshot::Sender<Result<Vec<String>, ErrorMessage>>,
    },
    /// The daemon is exiting.
    Shutdown {
        /// Signalled when the tools and their threads have stopped.
        reply: oneshot::Sender<()>,
    },
}

/// Introduces a session to the tool host.
#[derive(Debug)]
pub struct SessionOpened {
    /// The session that started.
    pub session: SessionId,
    /// The way into it.
    pub link: SessionLink,
}

/// The start of a replica.
#[derive(Debug)]
pub struct SessionSnapshot {
    /// The session to replicate.
    pub session: SessionId,
    /// The number that the tool host asked for. A snapshot with an older number is ignored.
    pub wish: u64,
    /// The state, without private buffers.
    pub snapshot: State,
    /// The last entry of each shard in the snapshot.
    pub marks: Vec<Mark>,
}

/// A batch of entries for a replica.
#[derive(Debug)]
pub struct SessionRecords {
    /// The session that published them.
    pub session: SessionId,
    /// In order. The metalog announces a shard before its first entry.
    pub records: Arc<[SharedRecord]>,
    /// Dropping it lets the session send as many more.
    pub permit: OwnedSemaphorePermit,
}

/// Sends to the tool host. Sending never waits, and does nothing once the tool host has stopped.
#[derive(Clone, Debug)]
pub struct ToolHandle {
    sender: mpsc::UnboundedSender<ToolHostMessage>,
    /// Notifies running tools that the trust of a project changed.
    pub trust_changes: watch::Sender<()>,
    /// The tool host updates it, and every session watches it.
    pub inventory: watch::Sender<Arc<Inventory>>,
    /// The tools for which a command has waited. They are compiled first.
    pub awaited: watch::Sender<BTreeSet<String>>,
}

/// The installed tools, as sessions know them.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Inventory {
    /// The key and the text of each tool's card, or `None` until the tools have been found.
    pub cards: Option<BTreeMap<String, String>>,
    /// The granted tools that are being compiled.
    pub compiling: Vec<String>,
    /// The key and the text of each record that the granted packages add.
    pub packaged: BTreeMap<String, String>,
    pub notices: Vec<PackageNotice>,
}

/// The offer of a package, or the state of its installation.
#[derive(Debug, PartialEq, Eq)]
pub struct PackageNotice {
    /// The only session that gets it, if it is not for all.
    pub session: Option<SessionId>,
    pub is_warning: bool,
    /// It starts with the package's name.
    pub text: String,
}

impl Inventory {
    /// Returns the inventory of a daemon without tools, for which no command has to wait.
    #[must_use]
    pub fn empty() -> Arc<Self> {
        Arc::new(Self {
            cards: Some(BTreeMap::new()),
            ..Self::default()
        })
    }
}

impl ToolHandle {
    /// Returns a handle, and the queue for the tool host to read.
    #[must_use]
    pub fn new() -> (Self, mpsc::UnboundedReceiver<ToolHostMessage>) {
        let (sender, receiver) = mpsc::unbounded_channel();
        let handle = Self {
            sender,
            trust_changes: watch::Sender::new(()),
            inventory: watch::Sender::new(Inventory::empty()),
            awaited: watch::Sender::default(),
        };
        (handle, receiver)
    }

    /// Queues a message.
    pub fn send(&self, message: ToolHostMessage) {
        drop(self.sender.send(message));
    }

    /// Returns the queue's own sender.
    #[must_use]
    pub fn sender(&self) -> mpsc::UnboundedSender<ToolHostMessage> {
        self.sender.clone()
    }

    /// Returns the resources that each tool uses, or nothing if there is no tool host.
    pub async fn loads(&self) -> Vec<ToolLoad> {
        let loads = self.ask(|reply| ToolHostMessage::Loads { reply });
        loads.await.unwrap_or_default()
    }

    /// Returns the list of tools, which is empty if there is no tool host.
    pub async fn list(&self) -> Vec<ToolInfo> {
        let tools = self.ask(|reply| ToolHostMessage::List { reply });
        tools.await.unwrap_or_default()
    }

    /// Returns a link between this tool host and a session.
    pub(crate) fn link(&self, session: SessionHandle, connections: ConnectionIds) -> SessionLink {
        let deliveries = deliveries(self.sender(), session.id);
        SessionLink::between(session, deliveries, connections)
    }

    /// Sends a question, and returns its answer unless there is no tool host.
    pub async fn ask<T>(
        &self,
        question: impl FnOnce(oneshot::Sender<T>) -> ToolHostMessage,
    ) -> Option<T> {
        let (reply, answer) = oneshot::channel();
        self.send(question(reply));
        answer.await.ok()
    }
}

/// Returns the mailbox through which a session answers its tools.
pub(crate) fn deliveries(
    tool_host: mpsc::UnboundedSender<ToolHostMessage>,
    session: SessionId,
) -> Mailbox<(ConnectionId, Delivery)> {
    Mailbox::new(move |(connection, delivery)| {
        let message = match delivery {
            Delivery::Message(message) => ToolHostMessage::FromDaemon {
                session,
                connection,
                message,
            },
            Delivery::Closed(reason) => ToolHostMessage::ConnectionClosed {
                session,
                connection,
                reason,
            },
        };
        tool_host.send(message).is_ok()
    })
}
