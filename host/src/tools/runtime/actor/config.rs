//! What an actor is started with, and why it stops.

use std::sync::Arc;

use apex_core::ids::{AttachmentId, SessionId};
use tokio::sync::watch;
use tokio::time::Instant;

use super::registry::Registry;
use crate::channels::session::SessionGone;
use crate::channels::session_link::SessionLink;
use crate::tools::log::ToolLog;
use crate::tools::permissions::live::Permissions;
use crate::tools::runtime::instance::Stop;
use crate::tools::runtime::loader::Loaded;
use crate::tools::runtime::replica::Backlog;
use crate::tools::runtime::status::{Phase, Status};
use crate::trust::TrustStore;

pub(in crate::tools::runtime) struct Config {
    pub(crate) name: Arc<str>,
    pub(crate) loaded: Arc<Loaded>,
    pub(crate) permissions: Permissions,
    /// `None` in a dry run.
    pub(crate) trust: Option<TrustStore>,
    pub(crate) log: Arc<ToolLog>,
    pub(crate) session: SessionId,
    pub(crate) link: SessionLink,
    pub(crate) backlog: Arc<Backlog>,
    pub(in crate::tools::runtime) status: Arc<Status>,
    pub(crate) registry: Registry,
    /// The delay before the first restart.
    pub(crate) restart_wait_ms: u64,
    /// A crash before this time is final, and the previous version runs again.
    pub(crate) trial_end: Option<Instant>,
    /// The session is a recording, so no files are watched.
    pub(crate) is_dry_run: bool,
    /// Becomes true, or closes, when the actor must stop.
    pub(crate) stop: watch::Receiver<bool>,
}

impl Config {
    /// Updates the status. The daemon's log omits the note, which may quote a buffer.
    pub(super) fn set_phase(&self, phase: Phase, note: impl Into<String>) {
        let attachment = self.status.attachment().map(AttachmentId::raw);
        let (id, tool) = (self.session, &*self.name);
        tracing::info!(tool, attachment, %id, "is {}", phase.name());
        self.status.set(phase, note);
    }

    pub(super) async fn stopped(&self) {
        drop(self.stop.clone().wait_for(|stop| *stop).await);
    }
}

/// Why an instance stopped running.
#[derive(Debug)]
pub(super) enum End {
    /// The supervisor asked the actor to stop.
    Stopped,
    SessionClosed,
    /// The tool is disabled in this session.
    Failed(String),
    /// Another instance may follow.
    Crashed(Stop),
    /// Its memory is nearly full, so a new instance takes over.
    Renewed,
}

impl From<SessionGone> for End {
    fn from(SessionGone: SessionGone) -> Self {
        Self::SessionClosed
    }
}

impl From<Stop> for End {
    fn from(stop: Stop) -> Self {
        Self::Crashed(stop)
    }
}
