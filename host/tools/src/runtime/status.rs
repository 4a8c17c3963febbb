//! The phase and statistics of one tool in one session. Its actor writes them, for `apex tools`.

use std::sync::atomic::{AtomicBool, AtomicU64};
use std::sync::{Arc, Mutex, OnceLock};

use apex_daemon::lock::lock;
use apex_replica::ids::AttachmentId;
use apex_replica::protocol::RunState;

/// In rising order of importance, for a tool that runs in several sessions.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Phase {
    /// It has no instance, and starts one when it is needed.
    Asleep,
    Running,
    #[default]
    Starting,
    Restarting,
    Failed,
}

impl Phase {
    pub(super) const fn state(self) -> RunState {
        match self {
            Self::Asleep => RunState::Asleep,
            Self::Running => RunState::Running,
            Self::Starting => RunState::Starting,
            Self::Restarting => RunState::Restarting,
            Self::Failed => RunState::Failed,
        }
    }
}

#[derive(Debug, Default)]
pub(super) struct Status {
    /// With a note on what happened and what comes next.
    phase: Mutex<(Phase, String)>,
    pub(super) attachment: OnceLock<AttachmentId>,
    /// Whether stopping it would interrupt a command or a program.
    pub(super) is_at_work: AtomicBool,
    pub(super) restarts: AtomicU64,
    pub(super) calls: AtomicU64,
    /// The entries delivered to the tool.
    pub(super) entries: AtomicU64,
    /// The entries of the session that the tool has passed, whether it follows them or not.
    pub(super) cursor: AtomicU64,
    /// The bytes in its linear memories.
    pub(super) memory_len: Arc<AtomicU64>,
    /// The time spent in its calls.
    pub(super) busy_ns: Arc<AtomicU64>,
}

impl Status {
    pub(super) fn set(&self, phase: Phase, note: impl Into<String>) {
        *lock(&self.phase) = (phase, note.into());
    }

    pub(super) fn phase(&self) -> (Phase, String) {
        lock(&self.phase).clone()
    }
}
