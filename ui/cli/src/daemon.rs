//! `apex daemon`: starting, ending and looking at the daemon by hand.

mod private;
mod terminals;

use rustix::process::{Pid, Signal, kill_process};

pub(super) use self::private::unsaved_private;
pub(super) use self::terminals::{start_for_terminals, terminal_count};
use crate::ask::{Asker, Context, Missing};
use crate::error::CliError;
use crate::output::Output;
use crate::status;
use apex_client::link::LinkError;
use apex_client::link::start::Launch;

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

#[derive(Debug, Default, clap::Args)]
pub(super) struct Consent {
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
                match Asker::connect(context, Missing::Fail).await {
                    Err(CliError::Link(LinkError::NoDaemon { .. })) => {}
                    asker => stop(asker?, true, consent).await?,
                }
            }
            let mut asker = Asker::connect(context, Missing::Start).await?;
            let figures = asker.figures().await?;
            let figure = |name| figures.get(name).map_or("", String::as_str);
            output.line(format_args!(
                "apexd runs as process {}, at {}",
                figure("process"),
                figure("socket")
            ))
        }
        Order::Stop(consent) => {
            let asker = Asker::connect(context, start_for_terminals(context)).await?;
            stop(asker, false, consent).await
        }
        Order::Status(arguments) => status::run(context, arguments, output).await,
        Order::Logs => {
            let runtime = super::discovery::runtime_dir()?;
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

/// Ends the daemon, and returns when it has closed the connection: its sessions are kept then.
pub(super) async fn stop(
    mut asker: Asker,
    keeps_terminals: bool,
    consent: &Consent,
) -> Result<(), CliError> {
    let what = "the process id request";
    let figures = asker.figures().await?;
    let process = figures.get("process").and_then(|id| id.parse().ok());
    let process = process.and_then(Pid::from_raw);
    let process = process.ok_or(CliError::Unexpected(what))?;
    if !consent.force {
        private::check(&mut asker).await?;
    }
    let is_handover = keeps_terminals && figures.contains_key("handover");
    if keeps_terminals && !is_handover && !consent.force {
        terminals::warn_too_old()?;
    }
    let signal = if is_handover {
        Signal::USR1
    } else {
        Signal::TERM
    };
    kill_process(process, signal).map_err(|error| CliError::System(error.into()))?;
    loop {
        match asker.receive().await {
            Ok(_) => {}
            Err(CliError::Link(LinkError::Closed(_))) => return Ok(()),
            Err(error) => return Err(error),
        }
    }
}
