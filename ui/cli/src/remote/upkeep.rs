//! The server's daemon during an upgrade or a removal. It is stopped only if that loses nothing.

use std::cmp::Ordering;
use std::path::Path;

use apex_client::link::LinkError;
use apex_replica::protocol::v2::{Figures, SessionFigures};
use apex_sys::process::Process;
use rustix::process::Pid;

use super::store::Store;
use super::version;
use crate::ask::{Asker, Context, Missing};
use crate::daemon::Consent;
use crate::error::CliError;
use crate::output::complain;
use crate::{daemon, status};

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
    let Some((mut asker, figures)) = find_daemon(context).await? else {
        return Ok(());
    };
    let version = version::compare(figures.build.trim_start_matches("apexd "));
    if version.is_none_or(Ordering::is_gt) || runs_from(&figures, &store.own) == Some(true) {
        return Ok(());
    }
    let hands_over = asker.figures().await?.contains_key("handover");
    let survivors = if hands_over {
        daemon::terminal_count()
    } else {
        0
    };
    if let Some(loss) = loss(&mut asker, &figures, survivors).await {
        return Err(CliError::Tool(loss.into()));
    }
    daemon::stop(asker, hands_over, &Consent::default()).await?;
    Asker::connect(context, Missing::Start).await.map(drop)
}

/// Stops the installation's daemon, and deletes the installation.
pub(super) async fn uninstall(context: &Context) -> Result<(), CliError> {
    let store = Store::lock()?;
    if let Some((mut asker, figures)) = find_daemon(context).await?
        && runs_from(&figures, &store.root) != Some(false)
    {
        let has_ui = figures
            .sessions
            .iter()
            .any(SessionFigures::has_connected_ui);
        let loss = loss(&mut asker, &figures, 0).await;
        if let Some(reason) = loss.or(has_ui.then_some("a UI is attached")) {
            return Err(CliError::Tool(format!(
                "{reason}; finish that work, or run `{PROGRAM} daemon stop` there, and try again"
            )));
        }
        daemon::stop(asker, false, &Consent::default()).await?;
    }
    store.remove()
}

async fn find_daemon(context: &Context) -> Result<Option<(Asker, Figures)>, CliError> {
    let mut asker = match Asker::connect(context, daemon::start_for_terminals(context)).await {
        Err(CliError::Link(LinkError::NoDaemon { .. })) => return Ok(None),
        asker => asker?,
    };
    let figures = status::figures(&mut asker).await?;
    Ok(Some((asker, figures)))
}

/// Returns `None` if the system does not tell.
fn runs_from(daemon: &Figures, directory: &Path) -> Option<bool> {
    let process = i32::try_from(daemon.process).ok().and_then(Pid::from_raw);
    let program = process.and_then(|it| Process::from(it).program());
    program.map(|it| it.starts_with(directory))
}

/// Returns what stopping the daemon would lose, if that many of its programs survive.
async fn loss(asker: &mut Asker, daemon: &Figures, survivors: usize) -> Option<&'static str> {
    for session in &daemon.sessions {
        if !daemon::unsaved_private(asker, session.id).await.is_empty() {
            return Some("a private buffer has unsaved text");
        }
    }
    let programs: u64 = daemon.sessions.iter().map(|it| it.commands).sum();
    (programs > survivors as u64).then_some("a running command or terminal would end")
}
