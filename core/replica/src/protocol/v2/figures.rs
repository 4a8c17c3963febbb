//! How the daemon, its sessions and its tools do, in numbers.

use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::ids::{AttachmentId, SessionId};
use crate::model::entry::AttachmentKind;

/// A tool, as listed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ToolInfo {
    /// Name of its file, without the ending.
    pub name: String,
    /// The id its manifest gives; empty when it could not be read.
    pub id: String,
    /// The component's path.
    pub path: String,
    /// sha256 of the component, in hex; empty when it could not be read.
    pub sha256: String,
    /// One word: `running`, `starting`, `compiling`, `waiting` (for a grant), `restarting`,
    /// `stopped`, `failed`, `invalid`, `filter` (which commands run).
    pub state: String,
    /// What happened and what will happen next, in words.
    pub note: String,
    /// Starts after a failure.
    pub restarts: u64,
    /// Calls made into it.
    pub calls: u64,
    /// Entries handed to it.
    pub entries: u64,
    /// Bytes of linear memory that it holds.
    pub memory_len: u64,
    /// Per session: its attachment there and its cursor in entries.
    pub attachments: Vec<(SessionId, AttachmentId, u64)>,
}

/// What a tool uses, over all sessions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ToolLoad {
    /// Its name.
    pub name: String,
    /// As [`ToolInfo::state`].
    pub state: String,
    /// How long calls into it ran, in microseconds, since it began in these sessions.
    pub busy_us: u64,
    /// Bytes of linear memory that it holds.
    pub memory_len: u64,
    /// Entries that wait for it.
    pub queue_count: u64,
    /// Calls made into it.
    pub calls: u64,
    /// Starts after a failure.
    pub restarts: u64,
}

/// How the daemon does.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Figures {
    /// What it calls itself in the first frame.
    pub build: String,
    /// Its process.
    pub process: u32,
    /// Where it listens.
    pub socket: String,
    /// How long it runs, in milliseconds.
    pub uptime_ms: u64,
    /// How many connections it has, that of whoever asks included.
    pub connections: u64,
    /// Its sessions, in order of label.
    pub sessions: Vec<SessionFigures>,
    /// Its tools, by name.
    pub tools: Vec<ToolInfo>,
}

/// How a session does.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SessionFigures {
    /// Its identity.
    pub id: SessionId,
    /// Its label.
    pub label: String,
    /// Who is attached.
    pub attachments: Vec<AttachmentFigures>,
    /// How many commands run in it.
    pub commands: u64,
    /// Bytes of its journal: the newest checkpoint, and what came behind it.
    pub journal_len: u64,
    /// How long it took until what was appended survived a kill of the daemon.
    pub written: Latencies,
    /// How long it took until it survived a loss of power.
    pub synced: Latencies,
}

/// How an attachment does.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AttachmentFigures {
    /// Its id.
    pub id: AttachmentId,
    /// Its kind.
    pub kind: AttachmentKind,
    /// Its name.
    pub name: String,
    /// Whether it leads the layout.
    pub is_leading: bool,
    /// What waits for it; none where it has no connection by a socket.
    pub queue: Option<QueueFigures>,
}

impl SessionFigures {
    /// Returns whether a UI is connected. One that was killed stays attached for its grace time.
    #[must_use]
    pub fn has_connected_ui(&self) -> bool {
        let mut clients = self.attachments.iter();
        clients.any(|client| client.kind == AttachmentKind::Ui && client.queue.is_some())
    }
}

/// What waits for a peer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct QueueFigures {
    /// Bytes now.
    pub len: u64,
    /// Bytes at most since it connected.
    pub len_max: u64,
}

/// How long something took, as often as it was timed since the daemon began.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Latencies {
    /// How often it was timed.
    pub count: u64,
    /// What half of them took at most, in microseconds; 0 when there is none.
    pub p50_us: u64,
    /// What 99 of 100 took at most, in microseconds; 0 when there is none.
    pub p99_us: u64,
}
