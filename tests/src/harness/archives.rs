//! Finds the static archives that xtask has built.

use std::path::{Path, PathBuf};

use super::artifacts::target;
use super::home::{Ended, Home, text};

/// The top directory of every archive.
pub const TOP: &str = concat!("apex-", env!("CARGO_PKG_VERSION"));

/// Returns the archive for an architecture, from `$APEX_ARCHIVES` or `target/dist`.
#[must_use]
pub fn path(architecture: &str) -> PathBuf {
    let directory =
        std::env::var_os("APEX_ARCHIVES").map_or_else(|| target().join("dist"), PathBuf::from);
    directory.join(format!("{TOP}-{architecture}-linux-static.tar.gz"))
}

/// Unpacks that archive among a user's files, and returns its top directory.
#[must_use]
pub fn unpack(home: &Home, architecture: &str) -> PathBuf {
    let mut tar = home.program(Path::new("tar"), &["-xzf", text(&path(architecture))]);
    let ended = Ended::new(tar.output().unwrap());
    assert_eq!(ended.code, Some(0), "{}", ended.stderr);
    home.files().join(TOP)
}
