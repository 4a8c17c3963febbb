//! What commands and terminals share: their environment, and the limit on running programs.

use std::path::PathBuf;
use std::sync::{Arc, Weak};

use apex_replica::model::state::State;
use apex_replica::protocol::{ErrorCode, ErrorMessage};
use apex_replica::replica::private::is_confidential_winid;

use crate::channels::reply::Reply;
use crate::config::PROCESS_COUNT_MAX;
use crate::environment::{Environment, Environments};
use crate::project::protection::Protections;
use crate::session::context::Context;
use crate::storage::files::path_of;

/// Prepares a session's programs. Clones share their state.
#[derive(Clone, Debug, Default)]
pub(in crate::session) struct Launcher {
    pub(super) environments: Environments,
    filters_dir: PathBuf,
    /// Has one weak reference for each running program.
    programs: Arc<()>,
}

/// Counts one program towards the limit, until it is dropped.
pub(super) type Slot = Weak<()>;

impl Launcher {
    pub(in crate::session) fn new(environments: Environments, filters_dir: PathBuf) -> Self {
        Self {
            environments,
            filters_dir,
            programs: Arc::default(),
        }
    }

    /// Returns the environment of a program that a client runs in a directory.
    pub(super) fn environment(
        &self,
        ctx: &Context,
        client: &Reply,
        directory: &str,
    ) -> Environment {
        let is_sharing = ctx.authority.shares(client.attachment);
        let ui = client.connection().filter(|_| is_sharing);
        let mut environment = self.environments.lookup_for(ui, &path_of(directory));
        environment.extend_path(&self.filters_dir);
        if let Ok(daemon) = apex_sys::program::path()
            && let Some(programs) = daemon.parent()
        {
            environment.extend_path(programs);
        }
        let runtime_dir = self.filters_dir.parent().unwrap_or(&self.filters_dir);
        environment.set("APEX_SESSION", ctx.label());
        environment.set("APEX_RUNTIME_DIR", runtime_dir);
        environment.set("TERM_PROGRAM", "apex");
        for (name, patterns) in Protections::variables(ctx.state()) {
            environment.set(name, patterns);
        }
        environment
    }

    /// Fails if no more programs may start.
    pub(super) fn check_limit(&self) -> Result<(), ErrorMessage> {
        if Arc::weak_count(&self.programs) < PROCESS_COUNT_MAX {
            return Ok(());
        }
        let message = format!(
            "the limit of {PROCESS_COUNT_MAX} running commands has been reached; stop some \
             with Kill"
        );
        Err(ErrorMessage::new(ErrorCode::Limit, message))
    }

    /// Counts a running program. This never fails, because adopted terminals already run.
    pub(super) fn slot(&self) -> Slot {
        Arc::downgrade(&self.programs)
    }
}

/// Returns whether a command was started from the window of a private or secret buffer.
pub(super) fn is_from_confidential_window(state: &State, environment: &[(String, String)]) -> bool {
    let id = environment.iter().find(|(name, _)| name == "winid");
    id.is_some_and(|(_, id)| is_confidential_winid(state, id))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn clones_share_the_limit() {
        let launcher = Launcher::default();
        let other = launcher.clone();
        let mut slots: Vec<Slot> = (0..PROCESS_COUNT_MAX).map(|_| other.slot()).collect();
        assert!(launcher.check_limit().is_err());
        slots.pop();
        assert!(launcher.check_limit().is_ok());
    }
}
