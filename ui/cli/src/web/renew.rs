//! Restarts the gateways of an earlier installation, whose page the daemon would not understand.

use std::fs::File;
use std::process::Stdio;

use apex_client::link::remote::Destination;
use apex_gateway_control::{Directory, Request, Status};
use apex_sys::process::Process;
use tokio::process::Command;

use super::{control, start};
use crate::ask::Context;
use crate::error::CliError;
use crate::output::complain;

/// Renews the gateways to this machine's daemon, or to that of a server. A failure is a warning.
///
/// It takes another process, because this one may be the proxy of a gateway, which ends with it.
pub(crate) async fn renew_gateways(server: Option<&Destination>) {
    if outdated(server.map(ToString::to_string))
        .await
        .is_ok_and(|all| all.is_empty())
    {
        return;
    }
    let renewing = async {
        Command::new(apex_sys::program::path()?)
            .args(server.map(|it| format!("--ssh={it}")))
            .args([super::NAME, "renew"])
            .process_group(0)
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .status()
            .await
    };
    if !renewing.await.is_ok_and(|status| status.success()) {
        complain("apex: a gateway was not upgraded; run `apex web stop`, then `apex web start`\n");
    }
}

/// Runs `apex web renew`.
pub(super) async fn run(context: &Context) -> Result<(), CliError> {
    let mut result = Ok(());
    for (directory, running) in outdated(control::target(context).ssh).await? {
        let session = running.target.session;
        let context = Context::new(context.route.clone(), session, context.directory.clone());
        result = result.and(start::ensure_gateway(&context, &directory, running.options).await);
    }
    result
}

async fn outdated(server: Option<String>) -> Result<Vec<(Directory, Status)>, CliError> {
    let mut all = Vec::new();
    for directory in control::directories()? {
        if let Some(running) = control::status(&directory).await?
            && running.target.ssh == server
            && is_outdated(&running)?
        {
            all.push((directory, running));
        }
    }
    Ok(all)
}

pub(super) fn is_outdated(running: &Status) -> Result<bool, CliError> {
    Ok(Process::from(running.pid).runs_other_than(&control::program()?))
}

/// Returns once the gateway has exited. Its port stays reserved for the next one.
pub(super) async fn stop(directory: &Directory) -> Result<(), CliError> {
    control::ask(directory, &Request::Stop).await?;
    let lock = File::open(directory.lock()).and_then(|file| file.lock_shared());
    lock.map_err(CliError::System)
}
