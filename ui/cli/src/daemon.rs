//! `apex daemon`: starting, ending and looking at the daemon by hand.

mod private;
mod terminals;

pub(super) use self::terminals::start_for_terminals;
use crate::ask::{Asker, Context, Missing};
use crate::error::CliError;
use crate::incumbent::{Incumbent, Terminals};
use crate::output::Output;
use crate::{discovery, gateways, status};
use apex_client::link::LinkError;
use apex_client::link::start::Launch;
use apex_replica::protocol::DaemonStatus;
use apex_replica::protocol::wire::Preamble;

/// Starts, stops and inspects the daemon.
///
/// apex starts the daemon automatically when it is needed. Sessions and terminals survive
/// `apex daemon restart`, but other running commands do not.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    #[command(subcommand)]
    order: Order,
}

#[derive(Debug, clap::Subcommand)]
enum Order {
    /// Starts the daemon if it is not running.
    Start,
    /// Stops the daemon and its terminals, and waits for it to exit.
    Stop(Consent),
    /// Replaces the daemon with the installed version. Terminals keep running.
    Restart(Consent),
    Status(status::Arguments),
    /// Prints the recent daemon log, including that of earlier runs.
    Logs,
}

#[derive(Debug, clap::Args)]
struct Consent {
    /// Goes ahead without asking, even if unsaved private text is lost.
    #[arg(long)]
    force: bool,
}

/// Runs the command.
///
/// # Errors
/// [`CliError`].
pub(super) async fn run(
    context: &Context,
    arguments: &Arguments,
    output: &mut Output,
) -> Result<(), CliError> {
    match &arguments.order {
        Order::Start | Order::Restart(_) => {
            if let Order::Restart(consent) = &arguments.order {
                Launch::of_process().map_err(LinkError::Start)?;
                match Incumbent::find(&discovery::runtime_dir()?).await {
                    Err(CliError::Link(LinkError::NoDaemon { .. })) => {}
                    daemon => stop(not_newer(daemon?, consent)?, Terminals::Keep, consent)?,
                }
            }
            let mut asker = Asker::connect(context, Missing::Start).await?;
            gateways::renew(None).await;
            let DaemonStatus {
                process, socket, ..
            } = asker.status().await?;
            output.line(format_args!("apexd runs as process {process}, at {socket}"))
        }
        Order::Stop(consent) => stop(find(context).await?, Terminals::End, consent),
        Order::Status(arguments) => status::run(context, arguments, output).await,
        Order::Logs => {
            let runtime = discovery::runtime_dir()?;
            // It is there once the newest one has been long.
            if let Ok(bytes) = std::fs::read(runtime.older_log()) {
                output.bytes(&bytes)?;
            }
            let path = runtime.log();
            let bytes = std::fs::read(&path).map_err(|error| {
                CliError::Usage(format!(
                    "cannot read {}: {error}; an apexd that was started manually logs to \
                     standard error instead",
                    path.display()
                ))
            })?;
            output.bytes(&bytes)
        }
    }
}

/// Returns the running daemon. If it was killed, another is started for the terminals that it left.
pub(super) async fn find(context: &Context) -> Result<Incumbent, CliError> {
    let directory = discovery::runtime_dir()?;
    match Incumbent::find(&directory).await {
        Err(CliError::Link(LinkError::NoDaemon { .. })) => {
            Asker::connect(context, start_for_terminals(context)).await?;
            Incumbent::find(&directory).await
        }
        found => found,
    }
}

/// Refuses to put an older daemon in the place of a newer one, whose sessions it may not read.
fn not_newer(daemon: Incumbent, consent: &Consent) -> Result<Incumbent, LinkError> {
    let ours = Preamble::new(concat!("apex ", env!("CARGO_PKG_VERSION")));
    if ours.is_older_than(daemon.preamble()) && !consent.force {
        let theirs = daemon.preamble().clone();
        return Err(LinkError::Mismatch { ours, theirs });
    }
    Ok(daemon)
}

fn stop(daemon: Incumbent, terminals: Terminals, consent: &Consent) -> Result<(), CliError> {
    if !consent.force {
        private::check(&daemon)?;
        if terminals == Terminals::Keep && !daemon.hands_over() {
            terminals::warn_too_old()?;
        }
    }
    daemon.stop(terminals)
}
