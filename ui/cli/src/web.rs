//! `apex web`: starts and controls the gateways that serve sessions to browsers.

mod describe;
mod recording;
mod renew;
mod start;
mod target;
mod transfer;
mod upload;

use std::io;

use apex_client::client::keys;
use apex_client::config;
use apex_client::path::name_of;
use apex_gateway_control::{Answer, Directory, Request};
use apex_replica::protocol::{ErrorCode, ErrorMessage};

use crate::ask::Context;
use crate::error::CliError;
use crate::gateways;
use crate::output::Output;

/// Serves a session to browsers.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    #[command(subcommand)]
    action: Action,
}

#[derive(Debug, clap::Subcommand)]
enum Action {
    Start(start::Arguments),
    /// Lists the gateways on this machine, with their logins and unused links.
    Status {
        /// Prints JSON.
        #[arg(long)]
        json: bool,
    },
    /// Stops the session's gateway and disconnects its pages. The session keeps running.
    Stop {
        /// Stops the gateways of all sessions.
        #[arg(long)]
        all: bool,
        /// Also frees the port. Otherwise it stays reserved, so that no other user of this machine
        /// can serve a page at the gateway's address.
        #[arg(long)]
        release: bool,
        /// Prints JSON.
        #[arg(long)]
        json: bool,
    },
    /// Revokes links and logins, and disconnects their pages.
    Revoke {
        /// An id from `apex web status` (default: all links and logins of the session).
        id: Option<String>,
        /// Revokes those of all sessions.
        #[arg(long, conflicts_with = "id")]
        all: bool,
        /// Prints JSON.
        #[arg(long)]
        json: bool,
    },
    /// Prints the configuration files that a page needs. The gateway runs it for each page.
    #[command(hide = true)]
    Preferences,
    /// Restarts the gateways of an earlier installation.
    #[command(hide = true)]
    Renew,
    /// Uploads and downloads files for a page. The gateway runs it on the daemon's machine.
    #[command(hide = true)]
    Transfer,
}

impl Arguments {
    /// Returns whether the command needs the daemon.
    pub(super) const fn is_start(&self) -> bool {
        matches!(self.action, Action::Start(_) | Action::Renew)
    }

    /// Returns whether the command leaves the choice of a session as it is.
    pub(super) const fn is_sessionless(&self) -> bool {
        matches!(
            self.action,
            Action::Preferences
                | Action::Renew
                | Action::Transfer
                | Action::Status { .. }
                | Action::Stop { all: true, .. }
                | Action::Revoke { all: true, .. }
        )
    }
}

pub(super) async fn run(
    context: &Context,
    arguments: Arguments,
    output: &mut Output,
) -> Result<(), CliError> {
    let select = |all: bool| {
        if all {
            gateways::directories()
        } else {
            Ok(vec![target::directory(context)?])
        }
    };
    match arguments.action {
        Action::Start(arguments) => start::run(context, &arguments, output).await,
        Action::Renew => Box::pin(renew::run(context)).await,
        Action::Preferences => preferences(output),
        Action::Transfer => Box::pin(transfer::serve(context, io::stdin().lock(), io::stdout()))
            .await
            .map_err(CliError::Output),
        Action::Status { json } => status(context, json, output).await,
        Action::Stop { all, release, json } => stop(&select(all)?, release, json, output).await,
        Action::Revoke { id, all, json } => {
            revoke(&select(all || id.is_some())?, id, json, output).await
        }
    }
}

fn preferences(output: &mut Output) -> Result<(), CliError> {
    let mut errors = Vec::new();
    output.json_line(&serde_json::json!({
        "keys": config::read(keys::NAME, &mut errors),
        "keysPath": keys::path().map(name_of),
        "snippets": config::snippet_files(&mut errors),
        "warning": errors.first(),
    }))
}

async fn status(context: &Context, json: bool, output: &mut Output) -> Result<(), CliError> {
    let mut gateways = Vec::new();
    for directory in gateways::directories()? {
        gateways.extend(gateways::status(&directory).await?);
    }
    if json {
        return output.json(&gateways);
    }
    if gateways.is_empty() {
        let advice = "no gateway is running; start one with `apex web start`";
        return output.line(context.route.advise(advice));
    }
    let texts: Vec<String> = gateways.iter().map(describe::gateway).collect();
    output.text(&texts.join("\n"))
}

async fn stop(
    directories: &[Directory],
    releases: bool,
    json: bool,
    output: &mut Output,
) -> Result<(), CliError> {
    let mut stopped = Vec::new();
    for directory in directories {
        if let Some(status) = gateways::status(directory).await? {
            gateways::ask(directory, &Request::Stop).await?;
            stopped.push(status.target);
        }
        if let Some(port) = directory.previous_port().filter(|_| releases) {
            drop(directory.reclaim(port));
        }
    }
    if json {
        return output.json(&serde_json::json!({ "stopped": stopped }));
    }
    if stopped.is_empty() {
        return output.line("no gateway was stopped; `apex web status` lists those that run");
    }
    let mut names = stopped.iter().map(describe::session);
    names.try_for_each(|name| output.line(format_args!("stopped serving {name}")))
}

async fn revoke(
    directories: &[Directory],
    id: Option<String>,
    json: bool,
    output: &mut Output,
) -> Result<(), CliError> {
    let (mut revoked, mut has_removed_file) = (Vec::new(), false);
    for directory in directories {
        match gateways::ask(directory, &Request::Revoke(id.clone())).await? {
            Some(Answer::Revoked(ids)) => revoked.extend(ids),
            Some(_) => return Err(gateways::unexpected()),
            None if id.is_none() => has_removed_file |= remove_logins(directory)?,
            None => {}
        }
    }
    if let Some(id) = id.filter(|_| revoked.is_empty()) {
        let text = format!("there is no link or login {id:?}; `apex web status` lists them");
        return Err(CliError::Answer(ErrorMessage::new(
            ErrorCode::NotFound,
            text,
        )));
    }
    if json {
        return output.json(&serde_json::json!({ "revoked": revoked }));
    }
    if has_removed_file {
        revoked.push("the logins that were kept for the next start".into());
    }
    if revoked.is_empty() {
        return output.line("nothing was revoked; `apex web status` lists links and logins");
    }
    output.line(format_args!("revoked {}", revoked.join(", ")))
}

/// Deletes the logins of a gateway that is not running. Returns whether it had any.
fn remove_logins(directory: &Directory) -> Result<bool, CliError> {
    let path = directory.logins();
    match std::fs::remove_file(&path) {
        Ok(()) => Ok(true),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(false),
        Err(error) => Err(CliError::File {
            doing: "remove",
            path,
            source: error.into(),
        }),
    }
}
