//! Decides whether a server gets this version of apex.

use std::cmp::Ordering;

use apex_client::link::remote::{Remote, RemoteError};
use apex_client::link::{Link, LinkError};
use tokio::signal::ctrl_c;

use super::archive::{self, Archive};
use super::consent;
use super::keyboard::{self, Queueing};
use super::shell::{Server, Shell};
use super::version::VERSION;
use crate::error::CliError;
use crate::gateways;
use crate::output::complain;

/// Whether the user allows an installation.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Permission {
    Given,
    Ask,
}

enum Offer {
    Accepted((Server, Archive)),
    Declined,
    /// Nothing here runs on the server. The text says what to do.
    Impossible(String),
}

/// Connects to the daemon, after installing apex if it is missing or older. `takes_keys` says that
/// a UI follows, for which the user may be typing already.
pub(crate) async fn connect(
    remote: &Remote,
    permission: Permission,
    takes_keys: bool,
) -> Result<Link, CliError> {
    let connecting = async {
        let mut shell = Shell::open(remote, true).await?;
        let upload = match permission {
            _ if !shell.is_waiting || shell.version.is_some_and(Ordering::is_ge) => Offer::Declined,
            Permission::Given => Offer::Accepted(choose(&mut shell).await?),
            Permission::Ask => offer(&mut shell, remote).await?,
        };
        let (server, archive) = match upload {
            Offer::Accepted(upload) => upload,
            Offer::Declined => return shell.connect().await,
            Offer::Impossible(advice) => return explain(shell.connect().await, advice),
        };
        let _queueing = takes_keys.then(Queueing::start);
        let installing = Box::pin(async move {
            shell.install(&server, &archive).await?;
            gateways::renew(Some(remote.destination())).await;
            shell.connect().await
        });
        tokio::select! {
            biased;
            // The signal is caught so that the terminal is restored.
            Ok(()) = ctrl_c(), if takes_keys => {
                complain("\n");
                Err(CliError::Tool("the installation was interrupted".into()))
            }
            link = installing => link,
        }
    };
    let link = connecting.await;
    if link.is_err() && takes_keys {
        // The user's shell would run them.
        keyboard::discard().ok();
    }
    link
}

/// Runs `apex remote install`, and returns its report.
pub(super) async fn install(remote: &Remote) -> Result<String, CliError> {
    let destination = remote.destination();
    let mut shell = require_shell(remote).await?;
    if shell.version == Some(Ordering::Greater) {
        return Ok(format!("{destination} already has a newer apex"));
    }
    let (server, archive) = choose(&mut shell).await?;
    shell.install(&server, &archive).await?;
    gateways::renew(Some(destination)).await;
    Ok(format!("installed apex in ~/.apex-remote on {destination}"))
}

/// Runs `apex remote remove`, and returns its report.
pub(super) async fn remove(remote: &Remote) -> Result<String, CliError> {
    let destination = remote.destination();
    Ok(if require_shell(remote).await?.remove().await? {
        format!("removed apex from {destination}; your sessions and settings there were kept")
    } else {
        format!("{destination} has no apex in ~/.apex-remote")
    })
}

async fn require_shell(remote: &Remote) -> Result<Shell<'_>, CliError> {
    let shell = Shell::open(remote, false).await?;
    if shell.is_waiting {
        return Ok(shell);
    }
    let restricted = shell.failure("run sh on", "this login can only run `apex proxy`");
    Err(shell.connect().await.err().unwrap_or(restricted))
}

/// Returns the server and the archive for it.
async fn choose(shell: &mut Shell<'_>) -> Result<(Server, Archive), CliError> {
    let server = shell.describe().await?;
    let archive = archive::find(&server.system, server.glibc);
    let archive = archive.map_err(|advice| shell.failure("install apex on", &advice))?;
    Ok((server, archive))
}

/// Like [`choose`], if there is an archive and the user wants it.
async fn offer(shell: &mut Shell<'_>, remote: &Remote) -> Result<Offer, CliError> {
    let destination = remote.destination();
    if consent::was_declined(destination) {
        return Ok(Offer::Declined);
    }
    let state = match shell.version {
        Some(_) => format!("{destination} has an older apex"),
        None => format!("{destination} does not have apex"),
    };
    let server = shell.describe().await?;
    let archive = match archive::find(&server.system, server.glibc) {
        Ok(archive) => archive,
        Err(advice) => return Ok(Offer::Impossible(format!("{state}; {advice}"))),
    };
    let question = format!("{state}. Install {VERSION} in ~/.apex-remote there?");
    if consent::ask(destination, &question).map_err(CliError::System)? {
        return Ok(Offer::Accepted((server, archive)));
    }
    Ok(Offer::Declined)
}

/// Gives the advice. It replaces the hint about `--install`, which would fail too.
fn explain(link: Result<Link, CliError>, advice: String) -> Result<Link, CliError> {
    let Err(CliError::Link(LinkError::Remote(RemoteError::NoApex { destination }))) = link else {
        complain(&format!("apex: {advice}\n"));
        return link;
    };
    Err(CliError::Link(LinkError::Remote(RemoteError::Ended {
        destination,
        status: None,
        reason: Some(advice),
        printed: Vec::new(),
    })))
}
