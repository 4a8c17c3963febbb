//! `cargo xtask test --quick [FILTER]`: builds and runs only some tests.
//!
//! A filter is a part of a test's name. A prefix such as `core:` builds and runs only that suite,
//! and `web:` runs tests in Chromium. Without a filter, the unit tests run.

use crate::ChoreError;
use crate::browser;
use crate::daily;
use crate::guests;
use crate::outside::{self, NEEDS, Need};
use crate::web;

/// The cargo arguments that select each suite. See xtask's Cargo.toml for why xtask is selected.
const SUITES: [(&str, &str); 10] = [
    ("config", "-p xtask -p apex-config --lib"),
    (
        "core",
        "-p xtask -p apex-replica -p apex-editing -p apex-commands --lib",
    ),
    ("history", "-p xtask -p apex-history --lib"),
    ("host", "-p xtask -p apex-daemon --lib"),
    ("tools", "-p xtask -p apex-tool-host --lib"),
    ("model", "-p xtask -p apex-ui-model --lib"),
    ("ui", "-p xtask -p apex-client -p apex-cli --lib"),
    (
        "misc",
        "-p xtask -p apex-sys -p apex-oci -p apex-wasi -p apex-gateway --lib --bins",
    ),
    ("all", "--workspace --test all"),
    ("setup", "--workspace --test setup"),
];
/// The suites that run the programs.
const INTEGRATION: [&str; 2] = ["all", "setup"];

/// Builds and runs the tests that match a filter.
pub(crate) fn run(filter: &str) -> Result<(), ChoreError> {
    if let Some(name) = filter
        .strip_prefix("web:")
        .filter(|name| !name.starts_with(':'))
    {
        browser::set_up()?;
        guests::build()?;
        daily::cargo("build").words(daily::PROGRAMS).run()?;
        return Ok(browser::test(
            &daily::programs(),
            &web::build_quick()?,
            name,
        )?);
    }
    let (selected, name) = select(filter);
    let mut has_run = false;
    for (prefix, arguments) in SUITES.iter().filter(|(it, _)| selected.contains(it)) {
        for suite in daily::compile(daily::cargo("test --no-run").words(arguments))?.suites {
            let listed = suite.list(name)?;
            if !listed.is_empty() {
                prepare(prefix, &listed)?;
                suite.command().words(name).run()?;
                has_run = true;
            }
        }
    }
    if has_run {
        return Ok(());
    }
    Err(ChoreError::Words(format!("no test matches `{filter}`")))
}

/// Builds and installs what the listed tests of a suite run.
fn prepare(prefix: &str, listed: &[String]) -> Result<(), ChoreError> {
    let is_integration = INTEGRATION.contains(&prefix);
    if is_integration || prefix == "tools" {
        guests::build_in_rust()?;
    }
    if !is_integration {
        return Ok(());
    }
    let is_needed = |need: &&Need| listed.iter().any(|test| need.is_of(test));
    let needs = Vec::from_iter(NEEDS.iter().filter(is_needed));
    if !needs.is_empty() {
        outside::install(&needs, "")?;
        guests::build()?;
    }
    Ok(daily::cargo("build").words(daily::PROGRAMS).run()?)
}

/// Splits a filter into the suites to search and the test name to search for.
fn select(filter: &str) -> (Vec<&str>, &str) {
    let mut suites = Vec::from(SUITES.map(|(suite, _)| suite));
    if let Some((suite, name)) = filter.split_once(':')
        && suites.contains(&suite)
        && !name.starts_with(':')
    {
        return (vec![suite], name);
    }
    if filter.is_empty() {
        suites.retain(|suite| !INTEGRATION.contains(suite));
    }
    (suites, filter)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_prefix_selects_one_suite_and_a_module_path_does_not() {
        let unit = vec![
            "config", "core", "history", "host", "tools", "model", "ui", "misc",
        ];
        let every = [&unit[..], &["all", "setup"]].concat();
        assert_eq!(select("ui:app::mouse"), (vec!["ui"], "app::mouse"));
        assert_eq!(select("all:"), (vec!["all"], ""));
        assert_eq!(select("host::put"), (every.clone(), "host::put"));
        assert_eq!(select("mouse"), (every, "mouse"));
        assert_eq!(select(""), (unit, ""));
    }

    #[test]
    fn the_help_lists_every_prefix() {
        for (prefix, _) in SUITES {
            assert!(crate::CHORES.contains(&format!("{prefix}:")), "{prefix}");
        }
    }
}
