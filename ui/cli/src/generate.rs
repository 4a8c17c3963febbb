//! `apex completions` and `apex man`: what shells and manuals want to know of the command line.

use std::path::PathBuf;

use clap::CommandFactory as _;
use clap_complete::Shell;

use crate::error::CliError;
use crate::output::Output;

/// Prints a shell completion script.
///
/// For bash: `apex completions bash >~/.local/share/bash-completion/completions/apex`; for fish:
/// `apex completions fish >~/.config/fish/completions/apex.fish`.
#[derive(Debug, clap::Args)]
pub(super) struct Completions {
    /// The shell to generate the script for.
    shell: Shell,
}

/// Writes the manual pages, one for each command.
#[derive(Debug, clap::Args)]
pub(super) struct Manual {
    /// The output directory, such as `~/.local/share/man/man1`.
    directory: PathBuf,
}

/// Prints the completions.
///
/// # Errors
/// [`CliError::Output`].
pub(super) fn completions(arguments: &Completions, output: &mut Output) -> Result<(), CliError> {
    let mut bytes = Vec::new();
    let mut command = super::Arguments::command();
    clap_complete::generate(arguments.shell, &mut command, "apex", &mut bytes);
    output.bytes(&bytes)
}

/// Writes the manual pages.
///
/// # Errors
/// [`CliError::File`].
pub(super) fn manual(arguments: &Manual) -> Result<(), CliError> {
    let directory = &arguments.directory;
    let written = std::fs::create_dir_all(directory)
        .and_then(|()| clap_mangen::generate_to(super::Arguments::command(), directory));
    written.map_err(|source| CliError::File {
        doing: "write",
        path: directory.clone(),
        source: source.into(),
    })
}
