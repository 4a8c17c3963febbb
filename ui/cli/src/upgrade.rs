//! Replaces a daemon of an earlier protocol, which this program cannot use.

use apex_client::link::LinkError;
use apex_client::link::runtime::RuntimeDir;
use apex_client::link::start::{Launch, connect_or_start};
use apex_replica::model::proposal::Refusal;
use apex_replica::protocol::wire::Preamble;

use crate::error::CliError;
use crate::gateways;
use crate::incumbent::{Incumbent, Terminals};
use crate::output;

/// Starts the installed daemon in place of an older one. Sessions and terminals continue. If
/// anything else would be lost, it asks on a terminal, and otherwise refuses.
pub(crate) async fn replace_older(directory: &RuntimeDir) -> Result<(), CliError> {
    // The old daemon must not stop unless another can start.
    Launch::of_process().map_err(LinkError::Start)?;
    // Another program may be replacing it too, and be ahead.
    if let Ok(daemon) = Incumbent::find(directory).await
        && daemon.preamble().is_older_than(&Preamble::new(""))
    {
        require_consent(&daemon)?;
        daemon.stop(Terminals::Keep)?;
    }

    connect_or_start(directory, Launch::of_process).await?;
    gateways::renew(None).await;
    Ok(())
}

fn require_consent(daemon: &Incumbent) -> Result<(), CliError> {
    let losses = daemon.losses(Terminals::Keep).join(", and ");
    if losses.is_empty() {
        return Ok(());
    }

    let obstacle = format!("the running daemon is too old for this apex, but {losses}");
    if output::confirm(&format!("apex: {obstacle}\nreplace the daemon anyway?"))? == Some(true) {
        return Ok(());
    }
    let advice = "finish that work in a UI that is still open, or discard it with \
                  `apex daemon restart --force`";
    Err(Refusal::Refused(format!("{obstacle}; {advice}")).into())
}
