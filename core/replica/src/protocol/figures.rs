//! How the daemon, its sessions and its tools do, in numbers.

use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::ids::{AttachmentId, SessionId};
use crate::model::entry::AttachmentKind;

/// Whether a tool can run commands, and if not, why.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum RunState {
    Running,
    /// It has no instance, and starts one when it is needed.
    Asleep,
    Starting,
    /// It has crashed, and starts again soon.
    Restarting,
    /// It starts when a file in one of its languages is shown.
    Idle,
    /// It starts when it has been compiled.
    Compiling,
    /// A program that commands run.
    Filter,
    /// The user has not answered its request for permissions.
    Waiting,
    /// The user has denied that request.
    Denied,
    /// It has crashed too often, and stays stopped until it is reloaded.
    Failed,
    /// The daemon has crashed while it was starting.
    Held,
    Stopped,
    /// Its file cannot be loaded.
    Invalid,
    /// A file in a directory of tools that is not one.
    Ignored,
    /// Its grammars or programs are being downloaded.
    Installing,
    /// Some of those could not be installed. The others are in use.
    Incomplete,
    /// It has only data, which is in use.
    Ready,
}

impl RunState {
    /// Returns the word that users and scripts see.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Running | Self::Asleep => "running",
            Self::Starting => "starting",
            Self::Restarting => "restarting",
            Self::Idle => "idle",
            Self::Compiling => "compiling",
            Self::Filter => "filter",
            Self::Waiting => "waiting",
            Self::Denied => "denied",
            Self::Failed => "failed",
            Self::Held => "held",
            Self::Stopped => "stopped",
            Self::Invalid => "invalid",
            Self::Ignored => "ignored",
            Self::Installing => "installing",
            Self::Incomplete => "incomplete",
            Self::Ready => "ready",
        }
    }

    /// Returns whether the tool will offer its commands soon.
    #[must_use]
    pub const fn is_starting(self) -> bool {
        matches!(self, Self::Compiling | Self::Starting)
    }

    /// Returns whether it runs again only when it is reloaded.
    #[must_use]
    pub const fn has_crashed(self) -> bool {
        matches!(self, Self::Failed | Self::Held | Self::Stopped)
    }

    /// Returns whether it lacks a grant or a valid file.
    #[must_use]
    pub const fn is_disabled(self) -> bool {
        matches!(self, Self::Waiting | Self::Denied | Self::Invalid)
    }
}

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
    pub state: RunState,
    /// What happened and what will happen next, in words.
    pub note: String,
    /// The roles that it has in some session.
    pub roles: Vec<HeldRole>,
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

/// A role that a tool has.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HeldRole {
    /// The role's name in manifests.
    pub name: String,
    /// The name for people, with the files and projects for which the tool has the role.
    pub description: String,
}

/// What a tool uses, over all sessions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ToolLoad {
    /// Its name.
    pub name: String,
    pub state: RunState,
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

/// The facts about the daemon that need no session to answer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DaemonStatus {
    pub process: u32,
    pub socket: String,
    /// The user's home directory on its machine.
    pub home: String,
    /// About damaged journals and recovery files.
    pub warnings: Vec<String>,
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
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Latencies {
    /// How often it was timed.
    pub count: u64,
    /// What half of them took at most, in microseconds; 0 when there is none.
    pub p50_us: u64,
    /// What 99 of 100 took at most, in microseconds; 0 when there is none.
    pub p99_us: u64,
}
