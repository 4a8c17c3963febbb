//! What an actor is started with, and why it stops.

use std::sync::Arc;

use apex_daemon::channels::session::SessionGone;
use apex_daemon::channels::session_link::SessionLink;
use apex_daemon::trust::TrustStore;
use apex_replica::ids::SessionId;
use apex_replica::model::tool::Launch;
use tokio::sync::watch;
use tokio::time::Instant;

use super::registry::Registry;
use crate::log::ToolLog;
use crate::packages::owner::Owner;
use crate::permissions::capability::Permission;
use crate::permissions::live::Permissions;
use crate::runtime::code::Code;
use crate::runtime::instance::Crash;
use crate::runtime::replica::Backlog;
use crate::runtime::services::Directory;
use crate::runtime::status::{Phase, Status};

/// A compiled and granted version of a tool.
#[derive(Clone)]
pub(crate) struct Tool {
    pub(crate) name: Arc<str>,
    pub(crate) code: Code,
    pub(crate) permissions: Permissions,
    pub(crate) log: Arc<ToolLog>,
    /// `None` in a dry run.
    pub(crate) owner: Option<Arc<Owner>>,
}

pub(in crate::runtime) struct Config {
    pub(crate) tool: Tool,
    pub(crate) launch: Launch,
    /// `None` in a dry run.
    pub(crate) trust: Option<TrustStore>,
    pub(crate) session: SessionId,
    pub(crate) link: SessionLink,
    pub(crate) backlog: Arc<Backlog>,
    pub(in crate::runtime) status: Arc<Status>,
    pub(crate) registry: Registry,
    pub(in crate::runtime) services: Directory,
    /// Reports the language of a preview, which another tool may be waiting for.
    pub(crate) report_language: Box<dyn Fn(String) + Send + Sync>,
    /// Reports the names of the commands that the tool has registered.
    pub(crate) report_commands: Box<dyn Fn(Vec<String>) + Send + Sync>,
    /// The delay before the first restart.
    pub(crate) restart_wait_ms: u64,
    /// A crash before this time is final, and the previous version runs again.
    pub(crate) trial_end: Option<Instant>,
    /// Becomes true, or closes, when the actor must stop.
    pub(crate) stop: watch::Receiver<bool>,
}

impl Config {
    pub(super) const fn is_dry_run(&self) -> bool {
        self.trust.is_none()
    }

    /// Goes by what the tool asks for, because it can be granted more while it runs.
    pub(super) fn may_read_terminals(&self) -> bool {
        let wants = &self.tool.code.manifest().wants;
        wants.iter().any(Permission::may_cover_terminals)
    }

    pub(super) fn log(&self, line: &str) {
        self.tool.log.push_host(line);
    }

    /// Updates the status. The daemon's log omits the note, which may quote a buffer.
    pub(super) fn set_phase(&self, phase: Phase, note: impl Into<String>) {
        let attachment = self.status.attachment.get().map(|id| id.raw());
        let (id, tool) = (self.session, &*self.tool.name);
        tracing::info!(tool, attachment, %id, "is {}", phase.state().name());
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
    Crashed(Crash),
    /// Its memory is nearly full, so a new instance takes over.
    Renewed,
    /// It has nothing to do, so the tool goes back to sleep.
    Idle,
}

impl From<SessionGone> for End {
    fn from(SessionGone: SessionGone) -> Self {
        Self::SessionClosed
    }
}

impl From<Crash> for End {
    fn from(crash: Crash) -> Self {
        Self::Crashed(crash)
    }
}
