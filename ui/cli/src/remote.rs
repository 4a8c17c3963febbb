//! `apex remote`, and the offer of `apex --ssh` to install apex on the server.
//!
//! On this machine, `running`, `archive`, `consent` and `shell` serve `install`. On the server,
//! `server.sh` unpacks the archive, and the new apex runs `store` and `upkeep`.

mod keyboard;
mod version;

mod running;

mod archive;
mod consent;
mod shell;

mod install;

mod store;
mod upkeep;

use apex_client::link::LinkError;
use apex_client::link::remote::Remote;
use apex_client::link::route::Route;

pub(super) use self::install::{Permission, connect};
use crate::ask::Context;
use crate::error::CliError;
use crate::output::Output;
use crate::proxy;

pub(super) const NAME: &str = "remote";

/// Installs or removes apex on the machine that --ssh names.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    #[command(subcommand)]
    action: Action,
}

/// A client of any version may run the hidden ones on the server, so their names must stay.
#[derive(Debug, clap::Subcommand)]
enum Action {
    /// Installs or repairs this version in ~/.apex-remote, unless the machine has a newer one.
    Install,
    /// Stops that installation's daemon and deletes ~/.apex-remote. Sessions and settings stay.
    Remove,
    /// Checks the files that this program was unpacked with, and makes them the current version.
    #[command(hide = true)]
    Activate,
    /// Replaces an older daemon, and deletes unused versions.
    #[command(hide = true)]
    Adopt,
    /// Deletes the installation that this program belongs to.
    #[command(hide = true)]
    Uninstall,
    /// Runs the server's apex for a gateway, without the output of the login scripts.
    #[command(hide = true)]
    Relay {
        /// The login cannot run sh.
        #[arg(long)]
        plain: bool,
        #[arg(last = true)]
        words: Vec<String>,
    },
}

pub(super) async fn run(
    context: &Context,
    arguments: &Arguments,
    output: &mut Output,
) -> Result<(), CliError> {
    match (&arguments.action, &context.route) {
        (Action::Install, Route::Ssh(remote)) => output.line(install::install(remote).await?),
        (Action::Remove, Route::Ssh(remote)) => output.line(install::remove(remote).await?),
        (Action::Relay { plain, words }, Route::Ssh(remote)) => relay(remote, *plain, words).await,
        (Action::Activate, Route::Socket(..)) => store::Store::lock()?.activate(),
        (Action::Adopt, Route::Socket(..)) => upkeep::adopt(context).await,
        (Action::Uninstall, Route::Socket(..)) => upkeep::uninstall(context).await,
        _ => Err(CliError::Usage(
            "use `apex --ssh HOST remote install` or `apex --ssh HOST remote remove`".into(),
        )),
    }
}

async fn relay(remote: &Remote, is_plain: bool, words: &[String]) -> Result<(), CliError> {
    remote.note_shell_access(!is_plain);
    let ssh = remote.clone().unattended().start_apex(words).await;
    let relaying =
        (ssh.map_err(LinkError::Remote)?).relay(|start, it| proxy::join(it, start, None));
    relaying.await.map_err(CliError::Output)
}
