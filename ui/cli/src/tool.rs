//! `apex tool`: what the user decides about one tool.

pub(super) mod apexd;
mod bundled;
mod checksums;
mod dev;
pub(super) mod installation;
mod new;
mod sdk;
pub(super) mod share;
mod test;
mod top;
mod wit;

use std::ffi::{OsStr, OsString};

use std::path::{Path, PathBuf};

use apex_replica::protocol::request::DaemonRequest;
use apex_replica::protocol::{Answer, ToolOrder};

use crate::ask::{Asker, Context, Missing};
use crate::error::CliError;
use crate::output::Output;

/// Installs, creates and manages tools and their permissions; `apex tools` lists them.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    #[command(subcommand)]
    order: Order,
}

#[derive(Debug, clap::Subcommand)]
enum Order {
    /// Lists the permissions that a tool requests, and why.
    Wants {
        /// The tool.
        name: String,
    },
    /// Grants a tool the permissions that it requests, and waits until a package is installed.
    Grant(Grant),
    /// Denies the permissions that a tool requests and does not have yet.
    Deny {
        /// The tool.
        name: String,
    },
    /// Lists each tool's requested permissions and whether they are granted.
    Grants,
    /// Revokes a tool's permissions and stops it.
    Revoke {
        /// The tool.
        name: String,
    },
    /// Restarts a tool, even one that has failed repeatedly, and installs what a package lacks.
    Reload {
        /// The tool.
        name: String,
    },
    /// Creates a project for a new tool from a working template.
    New {
        /// The language.
        #[arg(long)]
        lang: new::Language,
        /// The name of the tool and of its new directory.
        name: String,
    },
    Sdk(sdk::Arguments),
    /// Writes the WIT files that define the interface between apex and its tools.
    ///
    /// `Help api` in the editor shows the same definitions.
    Wit {
        /// The directory to write them in. No existing file is changed.
        #[arg(default_value = "wit")]
        directory: PathBuf,
    },
    /// Describes a tool and checks it against its manifest.
    ///
    /// For a one-file tool, this checks the header and the syntax without running it.
    Check {
        /// A one-file tool, a package's manifest, or a component with its manifest beside it.
        file: PathBuf,
    },
    /// Tests a tool with scripts, or replays a recorded session to it.
    ///
    /// A script runs in a temporary editor with its own daemon, home directory and project. A
    /// replay prints the tool's requests; it changes no file and runs no program.
    Test(test::Arguments),
    #[command(hide = true)]
    RunTest(test::Run),
    /// Installs a copy of a tool for this user, or builds and installs the bundled tools.
    Install {
        /// A name from `apex tool search`, a component, a script or a package's manifest, the
        /// directory that contains it, `oci://...` or `https://...`.
        #[arg(required_unless_present_any = ["bundled", "example"])]
        place: Option<OsString>,
        /// Builds the bundled tools, which `cargo install` omits. Needs Rust but no checkout.
        #[arg(long, conflicts_with = "place")]
        bundled: bool,
        /// Installs a one-file tool that comes with apex.
        #[arg(long, value_name = "NAME")]
        #[arg(conflicts_with_all = ["place", "bundled"])]
        example: Option<String>,
        #[command(flatten)]
        download: share::Download,
    },
    #[command(flatten)]
    Share(share::Share),
    /// Rebuilds a tool when its sources change, runs each build and follows its log.
    ///
    /// Like `apex tool grant --dev`, this grants whatever the tool's manifest requests.
    Dev {
        /// The directory with the tool's Makefile, or a one-file tool.
        #[arg(default_value = ".")]
        directory: OsString,
    },
    /// Removes an installed tool.
    Remove {
        /// The tool.
        name: String,
    },
    /// Shows each tool's CPU and memory use, updated every second.
    Top {
        /// Prints JSON, once.
        #[arg(long)]
        json: bool,
    },
    /// Prints the end of a tool's log.
    Log {
        /// The tool.
        name: String,
    },
}

#[derive(Debug, clap::Args)]
#[group(required = true, multiple = false)]
struct Grant {
    /// The tool.
    name: Option<String>,
    /// Grants only the permissions that the tool requires, not its optional ones.
    #[arg(long, value_name = "NAME")]
    needed: Option<String>,
    /// Trusts the tool at this path even after it changes; for developing it.
    #[arg(long, value_name = "PATH")]
    dev: Option<OsString>,
}

/// Runs the command.
///
/// # Errors
/// [`CliError`].
pub(super) async fn run(
    context: &Context,
    arguments: Arguments,
    output: &mut Output,
) -> Result<(), CliError> {
    let order = match arguments.order {
        Order::Grant(Grant {
            dev: Some(path), ..
        }) => return grant_dev(context, &path, output).await,
        Order::Grant(Grant {
            needed: Some(name), ..
        }) => ToolOrder::GrantNeeded(name),
        Order::Grant(Grant { name, .. }) => {
            ToolOrder::Grant(name.ok_or_else(|| CliError::Usage("name the tool to grant".into()))?)
        }
        Order::Deny { name } => ToolOrder::Deny(name),
        Order::Grants => ToolOrder::Grants,
        Order::Revoke { name } => ToolOrder::Revoke(name),
        Order::Reload { name } => ToolOrder::Reload(name),
        Order::Wants { name } => ToolOrder::Wants(name),
        Order::Share(share) => return share.run(context),
        Order::Dev { directory } => {
            share::require_local(context)?;
            return dev::run(context, Path::new(&place(context, &directory)?), output).await;
        }
        Order::Install {
            place: Some(address),
            download,
            ..
        } if download.applies_to(&address) => return download.run(context, &address),
        Order::Install {
            place: Some(name), ..
        } if share::is_name(context, &name) => return share::get(context, &name),
        Order::Install {
            place: Some(path), ..
        } => ToolOrder::Install(place(context, &path)?),
        Order::Install {
            example: Some(name),
            ..
        } => ToolOrder::Install(format!("examples/{name}.js")),
        Order::Install { .. } => {
            share::require_local(context)?;
            return bundled::install(output).await;
        }
        Order::Remove { name } => ToolOrder::Remove(name),
        Order::New { lang, name } => {
            let made = new::make(Path::new(&context.directory), lang, &name)?;
            let line = format!(
                "created {}; its README.md explains how to build it",
                made.display()
            );
            return output.line(&line);
        }
        Order::Sdk(arguments) => {
            return sdk::renew(&arguments)?
                .iter()
                .try_for_each(|line| output.line(line));
        }
        Order::Wit { directory } => return wit::write(&directory, output),
        Order::Check { file } => return apexd::check(&file, output).await,
        Order::Test(arguments) => return test::run(context, &arguments, output).await,
        Order::RunTest(run) => return Box::pin(test::run_script(context, &run)).await,
        Order::Top { json } => return top::run(context, json, output).await,
        Order::Log { name } => return log(context, name, output).await,
    };

    let installs = match &order {
        ToolOrder::Grant(name) | ToolOrder::GrantNeeded(name) | ToolOrder::Reload(name) => {
            Some(name.clone())
        }
        _ => None,
    };
    send(context, order, output).await?;
    match installs {
        Some(name) => installation::follow(context, &name, output).await,
        None => Ok(()),
    }
}

/// Grants whatever is at a path, and then reports a script that cannot load.
async fn grant_dev(context: &Context, path: &OsStr, output: &mut Output) -> Result<(), CliError> {
    let path = place(context, path)?;
    send(context, ToolOrder::GrantDev(path.clone()), output).await?;
    let path = Path::new(&path);
    if context.route.is_remote() || path.extension().is_none_or(|end| end != "js") {
        return Ok(());
    }
    output.flush()?;
    match apexd::run(&[Path::new("check"), path]).await {
        Err(CliError::Tool(why)) => Err(CliError::Tool(format!(
            "{why}\nthe grant remains, so the script loads once you save a correction"
        ))),
        checked => checked.map(drop),
    }
}

async fn send(context: &Context, order: ToolOrder, output: &mut Output) -> Result<(), CliError> {
    let lines = request(context, order).await?;
    let mut advice = lines.iter().map(|line| context.route.advise(line));
    advice.try_for_each(|line| output.line(line))
}

/// Has the daemon carry out a command, and returns its report.
pub(super) async fn request(context: &Context, order: ToolOrder) -> Result<Vec<String>, CliError> {
    let mut asker = Asker::connect(context, Missing::Start).await?;
    let message = DaemonRequest::ManageTool(order);
    asker.order("the tool command", message).await
}

/// Returns the absolute path that a word of the command line means.
pub(super) fn place(context: &Context, path: &OsStr) -> Result<String, CliError> {
    let path = path
        .to_str()
        .ok_or_else(|| CliError::Usage(format!("the path {} is not UTF-8", path.display())))?;
    context.absolute(path)
}

async fn log(context: &Context, name: String, output: &mut Output) -> Result<(), CliError> {
    let what = "the request for a tool's log";
    let mut asker = Asker::connect(context, Missing::Fail).await?;
    match asker.ask(what, DaemonRequest::ToolLog(name)).await? {
        Answer::Lines(lines) => lines.iter().try_for_each(|line| output.line(line)),
        _ => Err(CliError::Unexpected(what)),
    }
}
