//! Runs the tests and the benchmark that drive the page in Chromium.

use std::env;
use std::path::Path;

use crate::files;
use crate::process::{ProcessError, Step};
use crate::toolchain;

/// Installs Chromium, unless `APEX_CHROMIUM` names one, and the other programs of the harness.
pub(crate) fn set_up() -> Result<(), ProcessError> {
    if env::var_os("APEX_CHROMIUM").is_none() {
        toolchain::require("chromium")?;
    }
    // Installing a system's own package would also start a public web server.
    if !Path::new("/usr/sbin/nginx").exists() {
        toolchain::of("conda").words("nginx nginx").run_quietly()?;
    }
    toolchain::require_python_tools()?;
    toolchain::require("git openssl tmux")
}

/// Runs the tests whose names match a pattern, with the programs and the page in these directories.
pub(crate) fn test(programs: &Path, page: &Path, pattern: &str) -> Result<(), ProcessError> {
    harness(programs, page).arg(pattern).run()
}

/// Upgrades the gateway and the page of the release that `release.sh` has built.
pub(crate) fn test_upgrade(programs: &Path, page: &Path) -> Result<(), ProcessError> {
    harness(programs, page)
        .words("--file tests/upgrade.ts")
        .run()
}

/// Measures the page against vim in a browser terminal.
pub(crate) fn bench(programs: &Path, page: &Path) -> Result<(), ProcessError> {
    toolchain::require("script vim")?;
    harness(programs, page).words("--file tests/bench.ts").run()
}

fn harness(programs: &Path, page: &Path) -> Step {
    Step::new("sh")
        .arg(files::root().join("ui/web/tests/run.sh"))
        .env("APEX_BIN", programs)
        .env("APEX_WEB_ASSETS", page)
}
