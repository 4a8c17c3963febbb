//! The incremental, mostly unoptimized build that `test`, `test --quick` and `run --quick` share.
//!
//! Cargo shares work only between commands with the same profile, features and compiler wrapper,
//! so all of them come from [`cargo`].

use std::path::{Path, PathBuf};

use serde_json::Value;

use crate::ChoreError;
use crate::files;
use crate::process::Step;
use crate::say::say;
use crate::toolchain;

/// The cargo arguments that select `apex` and `apexd`.
pub(crate) const EDITOR: &str = "--workspace --bin apex --bin apexd";
/// The same, with the gateway.
pub(crate) const PROGRAMS: &str = "--workspace --bin apex --bin apexd --bin apex-gateway";
pub(crate) const CLIPPY: &str = "xtask/lint/clippy.sh";

/// A test program.
#[derive(Debug)]
pub(crate) struct Suite {
    /// Its main source file, from the root of the checkout.
    pub(crate) source: PathBuf,
    pub(crate) executable: PathBuf,
    /// The directory in which it runs.
    pub(crate) package: PathBuf,
}

/// The result of a build.
#[derive(Debug, Default)]
pub(crate) struct Built {
    pub(crate) suites: Vec<Suite>,
    /// Includes the warnings of crates that were up to date, which cargo repeats.
    pub(crate) warning_count: usize,
}

/// Returns the directory of the programs.
pub(crate) fn programs() -> PathBuf {
    files::target().join("quick/release")
}

/// Returns a cargo command for this build. Compiling a crate also lints it, if clippy is installed.
///
/// The simulator's planted bugs are compiled in, so that the core is built once. They are off until
/// a test switches one on. The default features would compile the manual into the UI model.
pub(crate) fn cargo(command: &str) -> Step {
    let target = files::target();
    let cargo = Step::new("cargo")
        .words(command)
        .words("--release --config .cargo/quick.toml")
        .words("--no-default-features --features apex-core/canaries")
        .env("CARGO_TARGET_DIR", target.join("quick"))
        .env("CARGO_BUILD_BUILD_DIR", target)
        .folder(&files::root());
    with_clippy(cargo, CLIPPY)
}

/// Makes cargo compile apex's crates through a script that runs clippy, if clippy is installed.
pub(crate) fn with_clippy(cargo: Step, script: &str) -> Step {
    if !Step::new("clippy-driver").arg("--version").succeeds() {
        return cargo;
    }
    cargo.env("RUSTC_WORKSPACE_WRAPPER", files::root().join(script))
}

/// Runs a cargo command that compiles tests without running them.
pub(crate) fn compile(cargo: Step) -> Result<Built, ChoreError> {
    let mut built = Built::default();
    cargo.arg("--message-format=json").read_lines(|line| {
        built.add(&serde_json::from_str(line).unwrap_or_default());
    })?;
    built.suites.sort_by(|a, b| a.source.cmp(&b.source));
    Ok(built)
}

impl Built {
    fn add(&mut self, message: &Value) {
        if let Some(text) = message["message"]["rendered"].as_str() {
            say(text.trim_end());
            self.warning_count += usize::from(message["message"]["level"] == "warning");
        } else if message["profile"]["test"] == true {
            self.suites.extend(Suite::of_artifact(message));
        }
    }

    /// Fails if the compiler or clippy has warned of anything.
    pub(crate) fn deny_warnings(&self) -> Result<(), ChoreError> {
        match self.warning_count {
            0 => Ok(()),
            _ => Err(ChoreError::Failed(vec!["clippy".into()])),
        }
    }
}

impl Suite {
    fn of_artifact(artifact: &Value) -> Option<Self> {
        let source = Path::new(artifact["target"]["src_path"].as_str()?);
        let manifest = Path::new(artifact["manifest_path"].as_str()?);
        Some(Self {
            source: source.strip_prefix(files::root()).unwrap_or(source).into(),
            executable: artifact["executable"].as_str()?.into(),
            package: manifest.parent()?.into(),
        })
    }

    /// Lists the tests that the space-separated arguments select, if there are any.
    pub(crate) fn list(&self, filters: &str) -> Result<Option<String>, ChoreError> {
        let listed = self.command().words(filters).arg("--list").output()?;
        Ok(listed.contains(": test").then_some(listed))
    }

    /// Returns the command that runs its tests against the programs of this build.
    pub(crate) fn command(&self) -> Step {
        let command = Step::new(&self.executable)
            .env("APEX_BIN", programs())
            .env("PATH", toolchain::path())
            .folder(&self.package);
        if std::env::var_os("RUST_TEST_THREADS").is_some() {
            return command;
        }
        // Many tests spend much of their time waiting for a daemon.
        let threads = 3 * std::thread::available_parallelism().map_or(1, usize::from);
        command.env("RUST_TEST_THREADS", threads.to_string())
    }
}
