//! Builds for other systems, with the compilers of `xtask/toolchains/cross.sh`.

use std::ffi::OsStr;
use std::path::PathBuf;

use crate::ChoreError;
use crate::daily;
use crate::files;
use crate::process::Step;
use crate::toolchain;

/// A processor for which apex can be linked statically on Linux.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Architecture {
    X86_64,
    Aarch64,
}

impl Architecture {
    pub(crate) const ALL: [Self; 2] = [Self::X86_64, Self::Aarch64];

    /// Accepts a name or a Rust target.
    pub(crate) fn parse(text: &OsStr) -> Result<Self, ChoreError> {
        let is_named = |it: &Self| text == it.name() || text == it.target();
        Self::ALL.into_iter().find(is_named).ok_or_else(|| {
            ChoreError::Words(format!(
                "cannot build a static archive for `{}`; use x86_64 or aarch64",
                text.display()
            ))
        })
    }

    pub(crate) fn of_this_machine() -> Result<Self, ChoreError> {
        Self::parse(std::env::consts::ARCH.as_ref())
    }

    /// Returns the name that `uname -m` prints.
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::X86_64 => "x86_64",
            Self::Aarch64 => "aarch64",
        }
    }

    pub(crate) const fn target(self) -> &'static str {
        match self {
            Self::X86_64 => "x86_64-unknown-linux-musl",
            Self::Aarch64 => "aarch64-unknown-linux-musl",
        }
    }

    pub(crate) fn runs_here(self) -> bool {
        cfg!(target_os = "linux") && self.name() == std::env::consts::ARCH
    }

    /// Builds the optimized programs, which Zig strips, and returns their directory.
    pub(crate) fn build(self) -> Result<PathBuf, ChoreError> {
        let cargo = cargo(&format!("build {}", self.target()));
        cargo.words(daily::PROGRAMS).run()?;
        Ok(directory().join(self.target()).join("release"))
    }
}

/// Installs the compilers. It may ask a question.
pub(crate) fn set_up() -> Result<(), ChoreError> {
    Ok(toolchain::of("cross").arg("setup").run()?)
}

/// Type-checks and lints the whole workspace for macOS.
pub(crate) fn check_macos() -> Result<(), ChoreError> {
    let clippy = cargo("macos").words("--workspace --all-targets -- -D warnings");
    Ok(clippy.run()?)
}

/// All targets use one profile and directory, so that they share macros and build scripts.
fn cargo(action: &str) -> Step {
    toolchain::of("cross")
        .words(action)
        .words("--release --target-dir")
        .arg(directory())
        .folder(&files::root())
}

fn directory() -> PathBuf {
    files::target().join("cross")
}
