//! `cargo xtask test`: all that must hold before a change goes in.

use std::env;
use std::ffi::OsString;

use crate::ChoreError;
use crate::browser;
use crate::daily::{self, Suite};
use crate::files;
use crate::guests;
use crate::parallel::both;
use crate::process::Step;
use crate::say::say;
use crate::toolchain;
use crate::web;

mod inputs;
mod long;
mod report;
mod usual;

use inputs::Snapshot;
use report::Report;

/// The programs that the checks need. They are installed together, so that sudo is needed once.
const PROGRAMS: &str = "bash cc go gzip less make node npm openssl python3 setpriv sha256sum \
                        shellcheck strip tar rg tmux git top vim fish ssh /usr/sbin/sshd";

/// Runs the stages whose inputs have changed since they passed, or with `is_all` and in CI every
/// stage. A failed build ends the run; after any other failure, the remaining stages still run.
pub(crate) fn run(is_all: bool) -> Result<(), ChoreError> {
    let may_skip = !is_all && env::var_os("CI").is_none_or(|it| it.is_empty());
    let mut report = Report::new(files::target().join("checks"));
    report.require("set-up", set_up)?;
    // Taken before the build, so that a file that is saved during the run counts as changed.
    let snapshot = Snapshot::take(&files::root(), inputs::machine()?);
    let suites = report.require("build and lint", build)?;
    usual::check_coverage(&suites)?;
    for stage in usual::STAGES {
        let inputs = snapshot.as_ref().map(|it| stage.fingerprint(it, &suites));
        if may_skip && report.skip_if_passed(stage.name, inputs.as_deref())? {
            continue;
        }
        report.check(stage.name, inputs.as_deref(), |skips| {
            stage.run(&suites, skips)
        })?;
    }
    report.finish()
}

/// Runs the named parts of the long check. Without a name, it runs the usual check and every part.
pub(crate) fn run_long(names: &[OsString]) -> Result<(), ChoreError> {
    let parts = long::select(names)?;
    if names.is_empty() {
        run(true)?;
    }
    let mut report = Report::new(files::target().join("checks/long"));
    report.require("set-up", set_up)?;
    let suites = report.require("build and lint", build)?;
    for part in parts {
        report.require(&format!("build for {}", part.name), part.prepare)?;
        report.check(part.name, None, |skips| part.run(&suites, skips))?;
    }
    report.finish()
}

/// Builds the tools, the programs and the tests.
fn build() -> Result<Vec<Suite>, ChoreError> {
    let cargo = daily::cargo("build --tests --features apex-sim/canaries").words(daily::PROGRAMS);
    let (built, ()) = both(|| daily::compile(cargo), || Ok(guests::build()?))?;
    built.deny_warnings()?;
    Ok(built.suites)
}

/// Installs everything that the usual checks need.
fn set_up() -> Result<(), ChoreError> {
    toolchain::require(PROGRAMS)?;
    guests::set_up()?;
    web::set_up()?;
    browser::set_up()?;
    toolchain::of("sharing").run_quietly()?;
    toolchain::require_python_tools()?;
    toolchain::require_servers(toolchain::USUAL_SERVERS)?;
    need_component("rustfmt", "fmt")?;
    need_component("clippy", "clippy")
}

/// Makes sure of a part of the Rust toolchain.
fn need_component(name: &str, command: &str) -> Result<(), ChoreError> {
    if !Step::new("cargo").arg(command).arg("--version").succeeds() {
        say(&format!("{name} is missing; adding it with rustup"));
        Step::new("rustup").words("component add").arg(name).run()?;
    }
    Ok(())
}
