//! Helix, the peer for highlighting and language servers. `cargo xtask bench` installs it.

use std::fs;
use std::path::{Path, PathBuf};

use portable_pty::CommandBuilder;

use super::BenchError;
use super::keys::is_installed;
use crate::harness::Home;
use crate::harness::home::toolchains;

/// Returns the Helix that xtask installed, or else the one on `PATH`.
#[must_use]
pub fn program() -> Option<PathBuf> {
    let installed = Some(toolchains().join("bin/hx")).filter(|path| path.is_file());
    installed.or_else(|| is_installed("hx").then(|| "hx".into()))
}

/// Writes the user's `config.toml`, and returns a command that opens a file in Helix.
///
/// # Errors
/// Helix is not installed, or the configuration cannot be written.
pub fn command(home: &Home, config: &str, file: &Path) -> Result<CommandBuilder, BenchError> {
    let missing = || BenchError::Terminal("hx is not installed; run `cargo xtask bench`".into());
    let mut command = CommandBuilder::new(program().ok_or_else(missing)?);
    let directory = home.path().join("config/helix");
    fs::create_dir_all(&directory)
        .and_then(|()| fs::write(directory.join("config.toml"), config))
        .map_err(|error| BenchError::Read(directory, error))?;
    command.arg(file);
    Ok(command)
}
