//! Runs the set-up scripts in `xtask/toolchains`. Each does nothing if everything is installed.

use std::env;
use std::ffi::OsString;

use crate::files;
use crate::process::{ProcessError, Step};

/// The target that components are built for.
pub(crate) const TARGET: &str = "wasm32-wasip2";
/// The language servers that every run of the tests uses.
pub(crate) const USUAL_SERVERS: &str = "rust-analyzer pyright-langserver";

/// Returns the script for a language, which installs under `target/toolchains` where it can.
pub(crate) fn of(language: &str) -> Step {
    script(language).arg(files::toolchains())
}

/// Installs the system packages for those of the space-separated programs that are not on `PATH`.
pub(crate) fn require(programs: &str) -> Result<(), ProcessError> {
    script("packages").words(programs).run_quietly()
}

/// Installs the space-separated language servers.
pub(crate) fn require_servers(servers: &str) -> Result<(), ProcessError> {
    of("servers").words(servers).run_quietly()
}

/// Installs pytest and debugpy, which every run of the tests uses.
pub(crate) fn require_python_tools() -> Result<(), ProcessError> {
    of("running").arg("python").run_quietly()
}

/// Describes the Rust compiler, and the variables by which `rust.sh` chooses a C compiler.
pub(crate) fn describe_rust() -> Result<String, ProcessError> {
    let rustc = Step::new("rustc").arg("--version").folder(&files::root());
    let version = rustc.output()?;
    let variables = ["CC_wasm32_wasip2", "WASI_SDK_PATH"].map(env::var_os);
    Ok(format!("{version} {variables:?}"))
}

/// Returns `PATH` with the installed toolchains first.
pub(crate) fn path() -> OsString {
    let path = env::var_os("PATH").unwrap_or_default();
    let own = [files::toolchains().join("bin")].into_iter();
    env::join_paths(own.chain(env::split_paths(&path))).unwrap_or(path)
}

fn script(name: &str) -> Step {
    Step::new("sh").arg(files::root().join(format!("xtask/toolchains/{name}.sh")))
}
