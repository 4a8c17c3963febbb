//! The incremental, mostly unoptimized builds of the tests and of `run --quick`.
//!
//! Cargo shares work only between commands with the same profile, features and compiler wrapper,
//! so all of them come from this module. The two builds share every third-party crate.

use std::env;
use std::ffi::OsStr;
use std::ops::ControlFlow;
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
/// Lints each crate while it compiles it. `cargo clippy` would first check every dependency again.
const CLIPPY: &str = "clippy-driver";
/// The directories under `target` that get the programs of each build.
const TESTS_OUTPUT: &str = "quick";
const SLOW_OUTPUT: &str = "slow";

/// A test program.
#[derive(Debug, PartialEq, Eq)]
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

/// Returns the directory of the programs that the tests start.
pub(crate) fn programs() -> PathBuf {
    files::target().join(TESTS_OUTPUT).join("release")
}

/// Returns a cargo command for the tests' build. Compiling a crate also lints it, if clippy is
/// installed.
///
/// The simulator's planted bugs are compiled in, so that the core is built once. They are off until
/// a test switches one on.
pub(crate) fn cargo(command: &str) -> Step {
    let cargo = unoptimized(command, TESTS_OUTPUT)
        .words("--config .cargo/tests.toml --features apex-core/canaries");
    with_clippy(cargo, CLIPPY)
}

/// Builds the selected programs in the shortest time, and returns their directory.
pub(crate) fn build_slow(programs: &str) -> Result<PathBuf, ChoreError> {
    unoptimized("build", SLOW_OUTPUT).words(programs).run()?;
    Ok(files::target().join(SLOW_OUTPUT).join("release"))
}

fn unoptimized(command: &str, output: &str) -> Step {
    with_wrapper(Step::new("cargo"))
        .words(command)
        .words("--release --config .cargo/quick.toml")
        .env("CARGO_TARGET_DIR", files::target().join(output))
        .env("CARGO_BUILD_BUILD_DIR", files::target())
        .folder(&files::root())
}

/// Returns a cargo command that compiles and lints the bundled tools for their native unit tests.
pub(crate) fn cargo_for_tools(command: &str) -> Step {
    let root = files::root();
    let cargo = with_wrapper(Step::new("cargo"))
        .words(command)
        .words("--workspace --target-dir")
        .arg(tools())
        .env("CLIPPY_CONF_DIR", root.join("xtask/lint"))
        .folder(&root.join("plugins"));
    with_clippy(cargo, CLIPPY)
}

/// Returns a command that builds the tools in the current directory for WebAssembly.
pub(crate) fn build_components() -> Step {
    with_wrapper(toolchain::of("rust"))
        .words("build --config")
        .arg(files::root().join(".cargo/tools.toml"))
        .arg("--target-dir")
        .arg(tools())
}

/// Returns the target directory of the tools and their unit tests.
pub(crate) fn tools() -> PathBuf {
    files::target().join("guests-daily")
}

/// Makes cargo compile every crate through `rustc.sh`, and then through the user's own wrapper.
/// The tools use the profile `dev`, whose defaults would cost time and space.
fn with_wrapper(cargo: Step) -> Step {
    let own = env::var_os("RUSTC_WRAPPER").unwrap_or_default();
    let wrapper = files::root().join("xtask/toolchains/rustc.sh");
    cargo
        .env("APEX_RUSTC_WRAPPER", own)
        .env("RUSTC_WRAPPER", wrapper)
        .env("CARGO_PROFILE_DEV_DEBUG", "false")
        .env("CARGO_PROFILE_DEV_INCREMENTAL", "false")
}

/// Makes cargo compile apex's crates through a program that runs clippy, if clippy is installed.
pub(crate) fn with_clippy(cargo: Step, program: impl AsRef<OsStr>) -> Step {
    if !Step::new(CLIPPY).arg("--version").succeeds() {
        return cargo;
    }
    cargo.env("RUSTC_WORKSPACE_WRAPPER", program)
}

/// Runs a cargo command that compiles tests without running them.
pub(crate) fn compile(cargo: Step) -> Result<Built, ChoreError> {
    let mut built = Built::default();
    cargo.arg("--message-format=json").read_lines(|line| {
        built.add(&serde_json::from_str(line).unwrap_or_default());
        ControlFlow::Continue(())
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

    /// Returns the names of the tests that the space-separated arguments select.
    pub(crate) fn list(&self, filters: &str) -> Result<Vec<String>, ChoreError> {
        let listed = self.command().words(filters).arg("--list").output()?;
        let names = listed
            .lines()
            .filter_map(|line| line.strip_suffix(": test"));
        Ok(names.map(String::from).collect())
    }

    /// Returns the command that runs its tests against the programs of this build.
    pub(crate) fn command(&self) -> Step {
        let command = Step::new(&self.executable)
            .env("APEX_BIN", programs())
            .env("PATH", toolchain::path())
            .folder(&self.package);
        if env::var_os("RUST_TEST_THREADS").is_some() {
            return command;
        }
        // Many tests spend much of their time waiting for a daemon.
        let threads = 3 * std::thread::available_parallelism().map_or(1, usize::from);
        command.env("RUST_TEST_THREADS", threads.to_string())
    }
}
