//! `apex daemon`: starting, ending and looking at the daemon by hand.

mod private;

use rustix::process::{Pid, Signal, kill_process};

use crate::cli::ask::{Asker, Context, Missing};
use crate::cli::error::CliError;
use crate::cli::output::Output;
use crate::cli::status;
use crate::link::LinkError;

/// Starts, stops and inspects the daemon.
///
/// apex starts the daemon automatically when it is needed. Sessions survive a daemon restart, but
/// the commands running in them do not.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    #[command(subcommand)]
    order: Order,
}

#[derive(Debug, clap::Subcommand)]
enum Order {
    /// Starts the daemon if it is not running.
    Start,
    /// Stops the daemon and waits for it to exit.
    Stop,
    Status(status::Arguments),
    /// Prints the recent daemon log, including that of earlier runs.
    Logs,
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
        Order::Start => {
            let mut asker = Asker::connect(context, Missing::Start).await?;
            let figures = asker.figures().await?;
            let figure = |name| figures.get(name).map_or("", String::as_str);
            output.line(format_args!(
                "apexd runs as process {}, at {}",
                figure("process"),
                figure("socket")
            ))
        }
        Order::Stop => stop(context).await,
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
async fn stop(context: &Context) -> Result<(), CliError> {
    let what = "the process id request";
    let mut asker = Asker::connect(context, Missing::Fail).await?;
    let figures = asker.figures().await?;
    let process = figures.get("process").and_then(|id| id.parse().ok());
    let process = process.and_then(Pid::from_raw);
    let process = process.ok_or(CliError::Unexpected(what))?;
    private::warn(&mut asker).await?;
    kill_process(process, Signal::TERM).map_err(|error| CliError::System(error.into()))?;
    loop {
        match asker.receive().await {
            Ok(_) => {}
            Err(CliError::Link(LinkError::Closed(_))) => return Ok(()),
            Err(error) => return Err(error),
        }
    }
}
