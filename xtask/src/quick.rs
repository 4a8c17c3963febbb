//! `cargo xtask test --quick [FILTER]`: tests on an incremental, unoptimized build.
//!
//! A filter is a part of a test's name. The prefix `config:`, `core:`, `host:`, `model:`, `ui:`,
//! `all:` or `setup:` builds and runs only that suite, and `web:` runs tests in Chromium. Without a
//! filter, the unit tests run.

use std::path::PathBuf;

use crate::ChoreError;
use crate::browser;
use crate::files;
use crate::guests;
use crate::process::Step;
use crate::web;

/// The cargo arguments that select each suite. See xtask's Cargo.toml for why xtask is selected.
const SUITES: [(&str, &str); 7] = [
    ("config", "-p apex-config -p xtask --lib"),
    ("core", "-p apex-core -p xtask --lib"),
    ("host", "-p apex-host -p xtask --lib"),
    ("model", "-p apex-ui-model -p xtask --lib"),
    ("ui", "-p apex-ui -p xtask --lib"),
    ("all", "-p apex-tests -p xtask --test all"),
    ("setup", "-p xtask --test setup"),
];

const BUILD_PROGRAMS: &str = "build -p apex-host -p apex-ui -p apex-gateway --bins";

/// Builds and runs the tests that match a filter.
pub(crate) fn run(filter: &str) -> Result<(), ChoreError> {
    if let Some(name) = filter
        .strip_prefix("web:")
        .filter(|name| !name.starts_with(':'))
    {
        browser::set_up()?;
        guests::build()?;
        cargo(BUILD_PROGRAMS).run()?;
        return Ok(browser::test(&programs(), &web::build_quick()?, name)?);
    }
    let (suites, name) = select(filter);
    if suites
        .iter()
        .any(|suite| ["host", "all", "setup"].contains(suite))
    {
        guests::build()?;
    }
    let mut has_run = false;
    for (suite, arguments) in SUITES.iter().filter(|(suite, _)| suites.contains(suite)) {
        let tests = || cargo("test").words(arguments).arg("--").arg(name);
        let listed = tests().arg("--list").output()?;
        if !listed.contains(": test") {
            continue;
        }
        if ["lsp::real::", "lsp_bench", "docs::screenshot::"]
            .iter()
            .any(|name| listed.contains(name))
        {
            crate::toolchain::of("servers")
                .words("rust-analyzer pyright-langserver")
                .run_quietly()?;
        }
        if ["all", "setup"].contains(suite) {
            cargo(BUILD_PROGRAMS).run()?;
        }
        tests().run()?;
        has_run = true;
    }
    if has_run {
        return Ok(());
    }
    Err(ChoreError::Words(format!("no test matches `{filter}`")))
}

/// Splits a filter into the suites to search and the test name to search for.
fn select(filter: &str) -> (Vec<&str>, &str) {
    let suites = SUITES.map(|(suite, _)| suite);
    match filter.split_once(':') {
        Some((suite, name)) if suites.contains(&suite) && !name.starts_with(':') => {
            (vec![suite], name)
        }
        _ if filter.is_empty() => (vec!["config", "core", "host", "model", "ui"], filter),
        _ => (suites.into(), filter),
    }
}

/// Returns the directory of the unoptimized programs.
pub(crate) fn programs() -> PathBuf {
    files::target().join("quick/release")
}

/// Returns a cargo command that builds this workspace without optimizing it.
pub(crate) fn cargo(command: &str) -> Step {
    let target = files::target();
    Step::new("cargo")
        .words(command)
        .words("--release --config .cargo/quick.toml --target-dir")
        .arg(target.join("quick"))
        .arg("--config")
        .arg(format!("build.build-dir={target:?}"))
        .env("APEX_BIN", programs())
        .folder(&files::root())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_prefix_selects_one_suite_and_a_module_path_does_not() {
        let every = vec!["config", "core", "host", "model", "ui", "all", "setup"];
        assert_eq!(select("ui:app::mouse"), (vec!["ui"], "app::mouse"));
        assert_eq!(select("all:"), (vec!["all"], ""));
        assert_eq!(select("host::put"), (every.clone(), "host::put"));
        assert_eq!(select("mouse"), (every, "mouse"));
        assert_eq!(
            select(""),
            (vec!["config", "core", "host", "model", "ui"], "")
        );
    }
}
