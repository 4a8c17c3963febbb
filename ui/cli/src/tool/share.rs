//! The commands that share tools. `apexd` does the work, because only it can validate a component.

use std::ffi::{OsStr, OsString};
use std::os::unix::process::CommandExt as _;
use std::path::Path;
use std::process::Command;

use apex_client::link::LinkError;
use apex_client::link::route::Route;
use apex_client::link::start::Launch;
use apex_ui_model::remote::Server;

use crate::ask::Context;
use crate::error::CliError;

#[derive(Debug, clap::Subcommand)]
pub(super) enum Share {
    /// Lists the installed tools and those of your catalogues, with their permissions.
    Search {
        /// Words that the name, the state or the summary must contain.
        words: Vec<OsString>,
        /// Prints JSON.
        #[arg(long)]
        json: bool,
    },
    /// Makes a directory of scripts and packed components a catalogue, by writing its index.
    Index {
        /// The directory.
        #[arg(default_value = ".")]
        directory: OsString,
    },
    /// Embeds a tool's manifest in its component, so that the .wasm file is the whole tool.
    Pack {
        /// The component or script, or the directory that contains it.
        #[arg(default_value = ".")]
        place: OsString,
        /// Writes this file instead of replacing the component.
        #[arg(long, short, alias = "output", value_name = "FILE")]
        out: Option<OsString>,
    },
    /// Packs a tool and uploads it to an OCI registry.
    Publish {
        /// `oci://REGISTRY/REPOSITORY:TAG`.
        address: OsString,
        /// The component or script, or the directory that contains it.
        #[arg(default_value = ".")]
        place: OsString,
    },
    /// Downloads new versions of installed tools and shows which permissions changed.
    Update {
        /// The tools (default: all that came from a catalogue, registry or URL).
        names: Vec<OsString>,
    },
    /// Downloads exactly the versions that a lock file lists.
    Sync {
        /// A plugins.lock from another machine (default: your own).
        lock: Option<OsString>,
    },
}

/// The options of `apex tool install` for a download.
#[derive(Debug, Default, clap::Args)]
pub(crate) struct Download {
    /// Installs a download under this name (default: the last part of its address).
    #[arg(long, conflicts_with = "bundled")]
    name: Option<String>,
    /// Refuses a download unless the component has this hash.
    #[arg(long, value_name = "HEX", conflicts_with = "bundled")]
    sha256: Option<String>,
}

impl Download {
    /// Returns whether the command line asks to download `place`.
    pub(super) fn applies_to(&self, place: &OsStr) -> bool {
        is_address(place) || self.name.is_some() || self.sha256.is_some()
    }

    pub(crate) fn run(self, context: &Context, address: &OsStr) -> Result<(), CliError> {
        let mut command = apexd(context)?;
        command.arg("install");
        command.args(self.name.map(|name| format!("--name={name}")));
        command.args(self.sha256.map(|hash| format!("--sha256={hash}")));
        Err(CliError::System(command.arg("--").arg(address).exec()))
    }
}

impl Share {
    pub(super) fn run(self, context: &Context) -> Result<(), CliError> {
        let mut command = apexd(context)?;
        match self {
            Self::Search { words, json } => command
                .arg("search")
                .args(json.then_some("--json"))
                .arg("--")
                .args(words),
            Self::Index { directory } => command.args(["index", "--"]).arg(directory),
            Self::Pack { place, out } => command.args(["pack", "--"]).arg(place).args(out),
            Self::Publish { address, place } => {
                let mut operands = [address, place];
                operands.sort_by_key(|operand| !is_address(operand));
                command.args(["publish", "--"]).args(operands)
            }
            Self::Update { names } => command.args(["update", "--"]).args(names),
            Self::Sync { lock } => command.args(["sync", "--"]).args(lock),
        };
        Err(CliError::System(command.exec()))
    }
}

/// Returns whether an argument names a tool of a catalogue. A file of that name comes first.
pub(super) fn is_name(context: &Context, place: &OsStr) -> bool {
    let path = Path::new(place);
    let is_file = path
        .extension()
        .is_some_and(|it| it == "js" || it == "wasm" || it == "toml");
    !context.route.is_remote() && path.file_name() == Some(place) && !is_file && !path.exists()
}

pub(super) fn get(context: &Context, name: &OsStr) -> Result<(), CliError> {
    Err(CliError::System(
        apexd(context)?.args(["get", "--"]).arg(name).exec(),
    ))
}

pub(crate) fn is_address(place: &OsStr) -> bool {
    let parts = place.to_str().and_then(|place| place.split_once("://"));
    parts.is_some_and(|(scheme, _)| scheme.chars().all(|c| c.is_ascii_alphabetic()))
}

pub(crate) fn require_local(context: &Context) -> Result<(), CliError> {
    if let Route::Ssh(remote) = &context.route {
        let Server { name, program } = remote.server();
        return Err(CliError::Usage(format!(
            "this command does not support --ssh; run `ssh {name} {program} ...` instead"
        )));
    }
    Ok(())
}

#[expect(clippy::disallowed_methods, reason = "it replaces this process")]
fn apexd(context: &Context) -> Result<Command, CliError> {
    require_local(context)?;
    let mut command = Command::new(Launch::of_process().map_err(LinkError::from)?.program);
    command.arg("share");
    Ok(command)
}
