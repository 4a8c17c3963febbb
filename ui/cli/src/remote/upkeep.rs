//! The server's daemon during an upgrade or a removal. It is stopped only if that loses nothing.

use std::cmp::Ordering;
use std::path::Path;

use apex_client::link::LinkError;
use apex_sys::process::Process;

use super::store::Store;
use super::version;
use crate::ask::{Asker, Context, Missing};
use crate::daemon;
use crate::error::CliError;
use crate::incumbent::{Incumbent, Terminals};
use crate::output::complain;

const PROGRAM: &str = "~/.apex-remote/current/apex";

/// Replaces an older daemon and deletes unused versions. apex works without either, so their
/// failures are warnings.
pub(super) async fn adopt(context: &Context) -> Result<(), CliError> {
    let store = Store::lock()?;
    if let Err(error) = restart(context, &store).await {
        complain(&format!(
            "the daemon was not upgraded: {error}; later, run `{PROGRAM} daemon restart` there\n"
        ));
    }
    if let Err(error) = store.clean() {
        complain(&error.words());
    }
    Ok(())
}

async fn restart(context: &Context, store: &Store) -> Result<(), CliError> {
    let Some(daemon) = find_daemon(context).await? else {
        return Ok(());
    };
    let version = version::compare(daemon.preamble().build.trim_start_matches("apexd "));
    if version.is_none_or(Ordering::is_gt) || runs_from(&daemon, &store.own) == Some(true) {
        return Ok(());
    }
    if let Some(loss) = daemon.losses(Terminals::Keep).into_iter().next() {
        return Err(CliError::Tool(loss));
    }
    daemon.stop(Terminals::Keep)?;
    Asker::connect(context, Missing::Start).await?;
    crate::gateways::renew(None).await;
    Ok(())
}

/// Stops the installation's daemon, and deletes the installation.
pub(super) async fn uninstall(context: &Context) -> Result<(), CliError> {
    let store = Store::lock()?;
    if let Some(daemon) = find_daemon(context).await?
        && runs_from(&daemon, &store.root) != Some(false)
    {
        let has_ui = daemon.stakes().iter().any(|session| session.has_ui);
        let loss = daemon.losses(Terminals::End).into_iter().next();
        if let Some(reason) = loss.or_else(|| has_ui.then(|| "a UI is attached".into())) {
            return Err(CliError::Tool(format!(
                "{reason}; finish that work, or run `{PROGRAM} daemon stop` there, and try again"
            )));
        }
        daemon.stop(Terminals::End)?;
    }
    store.remove()
}

async fn find_daemon(context: &Context) -> Result<Option<Incumbent>, CliError> {
    match daemon::find(context).await {
        Err(CliError::Link(LinkError::NoDaemon { .. })) => Ok(None),
        found => found.map(Some),
    }
}

/// Returns `None` if the system does not tell.
fn runs_from(daemon: &Incumbent, directory: &Path) -> Option<bool> {
    let program = Process::from(daemon.process()?).program();
    program.map(|it| it.starts_with(directory))
}
