//! `apex doctor`: checks the installation and its environment, and names a fix for each problem.

mod daemon;
mod report;
mod roles;
mod settings;
mod terminal;
mod tools;

use crate::ask::Context;
use crate::error::CliError;
use crate::output::Output;
use report::Report;

/// Checks the terminal, clipboard, daemon, tools and their programs, and suggests fixes.
///
/// Starts the daemon if it is not running, and changes nothing else. Exits with 1 if it finds an
/// error. Warnings, such as a missing formatter, do not affect the exit code.
///
/// Each installed language server is started briefly, unless it belongs to an untrusted project.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {}

/// Runs the command.
///
/// # Errors
/// A check found an error, or the report cannot be written.
pub(super) async fn run(context: &Context, output: &mut Output) -> Result<(), CliError> {
    let mut report = Report::default();
    report.add("terminal", terminal::check());
    report.add("clipboard", [terminal::check_clipboard().await]);

    let daemon = daemon::Daemon::query(context).await;
    match &daemon {
        Ok(daemon) => {
            report.add("daemon", [daemon.check()]);
            report.add("journals", daemon.check_journals());
            report.add("tools", tools::check(&daemon.tools));
        }
        Err(error) => {
            report.add("daemon", [daemon::unreachable(error)]);
            report.add("tools", [tools::unknown()]);
        }
    }

    report.add("settings", settings::check(&context.directory).await);
    match &daemon {
        Ok(daemon) => roles::check(&context.directory, &daemon.tools, &mut report).await,
        Err(_) => roles::skip(&mut report, &tools::unknown()),
    }

    output.text(&report.text())?;
    output.flush()?;
    match report.error_count() {
        0 => Ok(()),
        1 => Err(CliError::Tool("1 check failed".into())),
        count => Err(CliError::Tool(format!("{count} checks failed"))),
    }
}
