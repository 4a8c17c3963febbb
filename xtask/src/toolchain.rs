//! Runs the set-up scripts in `xtask/toolchains`. Each does nothing if everything is installed.

use crate::files;
use crate::process::{ProcessError, Step};

/// The target that components are built for.
pub(crate) const TARGET: &str = "wasm32-wasip2";

/// Returns the script for a language, which installs under `target/toolchains` where it can.
pub(crate) fn of(language: &str) -> Step {
    script(language).arg(files::toolchains())
}

/// Installs the system packages for those of the space-separated programs that are not on `PATH`.
pub(crate) fn require(programs: &str) -> Result<(), ProcessError> {
    script("packages").words(programs).run_quietly()
}

fn script(name: &str) -> Step {
    Step::new("sh").arg(files::root().join(format!("xtask/toolchains/{name}.sh")))
}
