//! `cargo xtask test`: all that must hold before a change goes in.

use std::env;
use std::ffi::OsString;

use crate::ChoreError;
use crate::browser;
use crate::cache::Cache;
use crate::daily::{self, Suite};
use crate::files;
use crate::guests;
use crate::outside::{self, NEEDS};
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
/// Those that the stages of `test --all` add, besides what its tests need.
const STAGES_PROGRAMS: &str = "go node npm shellcheck";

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
        both(build_programs, || {
            build_tools(is_all).and_then(|()| build_tools_tests())
        })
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
    let build = || both(build_programs, || build_tools(true));
    let (suites, ()) = report.time("build and lint", build)?;
    let skips = report.start_skips()?;
    for part in parts {
        report.time(&format!("build for {}", part.name), part.prepare)?;
        report.check(part.name, None, || part.run(&suites, &skips))?;
    }
    report.finish()
}

/// Builds and lints the programs and their tests.
fn build_programs() -> Result<Vec<Suite>, ChoreError> {
    let cargo = daily::cargo("build --tests --features apex-sim/canaries").words(daily::PROGRAMS);
    let built = daily::compile(cargo)?;
    built.deny_warnings()?;
    Ok(built.suites)
}

fn build_tools(is_all: bool) -> Result<(), ChoreError> {
    if is_all {
        return Ok(guests::build()?);
    }
    Ok(guests::build_in_rust()?)
}

/// Builds and lints the unit tests of the bundled tools.
fn build_tools_tests() -> Result<Vec<Suite>, ChoreError> {
    let built = daily::compile(daily::cargo_for_tools("test --no-run"))?;
    built.deny_warnings()?;
    Ok(built.suites)
}

/// Installs what the check needs, and restores the cache if there is one.
fn set_up(is_all: bool) -> Result<Option<Cache>, ChoreError> {
    if is_all {
        let programs = format!("{PROGRAMS} {STAGES_PROGRAMS}");
        outside::install(&Vec::from_iter(NEEDS), &programs)?;
        web::set_up()?;
        browser::set_up()?;
    } else {
        toolchain::require(PROGRAMS)?;
    }
    guests::set_up()?;
    need_component("rustfmt", "fmt")?;
    need_component("clippy", "clippy")?;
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
