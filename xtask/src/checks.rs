//! `cargo xtask test`: all that must hold before a change goes in.

use std::env;
use std::ffi::OsString;

use crate::ChoreError;
use crate::browser;
use crate::cache::Cache;
use crate::daily::{self, Suite};
use crate::files;
use crate::guests;
use crate::outside::NEEDS;
use crate::parallel::both;
use crate::process::Step;
use crate::say::say;
use crate::toolchain;
use crate::web;

mod areas;
mod inputs;
mod long;
mod outcomes;
mod places;
mod report;
mod selection;
mod usual;

use inputs::Snapshot;
use report::Report;

/// The programs that every check needs.
const PROGRAMS: &str = "bash cc git tmux";
/// Those of `test --all`. They are installed together, so that sudo is needed once.
const ALL_PROGRAMS: &str = "bash cc go gzip less make node npm openssl python3 setpriv sha256sum \
                            shellcheck strip tar rg tmux git top vim fish ssh /usr/sbin/sshd";

/// Checks the Rust code and the bundled tools, or with `is_all` everything. A failed build ends the
/// run; after any other failure, the remaining stages still run.
pub(crate) fn run(is_all: bool) -> Result<(), ChoreError> {
    let mut report = Report::new(files::target().join("checks"));
    let cache = report.time("set-up", || set_up(is_all))?;
    let run = usual::Run {
        is_all,
        may_skip: !is_all && env::var_os("CI").is_none_or(|value| value.is_empty()),
        snapshot: Snapshot::take(&files::root(), inputs::machine()?),
        report: &mut report,
    };
    let built = run.report.time("build and lint", || {
        both(|| build(is_all), build_tools_tests)
    });
    let checked =
        built.and_then(|(own, tools)| run.check(&Vec::from_iter(own.into_iter().chain(tools))));
    if let Some(cache) = cache {
        cache.save(&files::target());
    }
    checked.and_then(|()| report.finish())
}

/// Runs the named parts of the long check. Without a name, it runs `test --all` and every part.
pub(crate) fn run_long(names: &[OsString]) -> Result<(), ChoreError> {
    let parts = long::select(names)?;
    if names.is_empty() {
        run(true)?;
    }
    let mut report = Report::new(files::target().join("checks/long"));
    report.time("set-up", || set_up(true))?;
    let suites = report.time("build and lint", || build(true))?;
    let skips = report.start_skips()?;
    for part in parts {
        report.time(&format!("build for {}", part.name), part.prepare)?;
        report.check(part.name, None, || part.run(&suites, &skips))?;
    }
    report.finish()
}

/// Builds the tools, the programs and the tests.
fn build(is_all: bool) -> Result<Vec<Suite>, ChoreError> {
    let cargo = daily::cargo("build --tests --features apex-sim/canaries").words(daily::PROGRAMS);
    let build_tools = if is_all {
        guests::build
    } else {
        guests::build_in_rust
    };
    let (built, ()) = both(|| daily::compile(cargo), || Ok(build_tools()?))?;
    built.deny_warnings()?;
    Ok(built.suites)
}

/// Builds and lints the unit tests of the bundled tools.
fn build_tools_tests() -> Result<Vec<Suite>, ChoreError> {
    let built = daily::compile(daily::cargo_for_tools("test --no-run"))?;
    built.deny_warnings()?;
    Ok(built.suites)
}

/// Installs what the check needs, and restores the cache if there is one.
fn set_up(is_all: bool) -> Result<Option<Cache>, ChoreError> {
    toolchain::require(if is_all { ALL_PROGRAMS } else { PROGRAMS })?;
    guests::set_up()?;
    need_component("rustfmt", "fmt")?;
    need_component("clippy", "clippy")?;
    if is_all {
        web::set_up()?;
        browser::set_up()?;
        NEEDS.iter().try_for_each(|need| (need.install)())?;
    }
    let cache = Cache::from_environment()?;
    if let Some(cache) = &cache {
        cache.restore(&files::target());
    }
    Ok(cache)
}

/// Makes sure of a part of the Rust toolchain.
fn need_component(name: &str, command: &str) -> Result<(), ChoreError> {
    if !Step::new("cargo").arg(command).arg("--version").succeeds() {
        say(&format!("{name} is missing; adding it with rustup"));
        Step::new("rustup").words("component add").arg(name).run()?;
    }
    Ok(())
}
