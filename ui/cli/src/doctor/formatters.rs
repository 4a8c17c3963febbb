//! Looks for the formatters that the `fmt` tool runs.

use std::collections::BTreeMap;

use apex_client::config;
use apex_replica::model::bundled_tools::tables;
use serde::Deserialize;

use super::programs::Programs;
use super::report::Finding;
use crate::sources;

const BUILT_IN: &str = tables::FORMATTERS;
/// The formatters that get a warning of their own if they are missing, and their languages.
const COMMON: [(&str, &str); 5] = [
    ("rustfmt", "Rust"),
    ("gofmt", "Go"),
    ("black", "Python"),
    ("clang-format", "C and C++"),
    ("prettier", "web languages"),
];

#[derive(Deserialize)]
struct Formatter {
    install: String,
}

pub(super) fn check(programs: &Programs) -> Vec<Finding> {
    let (mut findings, mut missing) = (Vec::new(), Vec::new());
    for (name, Formatter { install }) in formatters() {
        let common = COMMON.iter().find(|(common, _)| *common == name);
        match (programs.find(&name), common) {
            (Some(path), _) => findings.push(Finding::ok(format!("{name}: {}", path.display()))),
            (None, Some((_, languages))) => findings.push(Finding::warning(
                format!("{name} is not installed (needed only for {languages})"),
                install,
            )),
            (None, None) => missing.push(name),
        }
    }
    findings.extend(Finding::not_installed(&missing));
    findings
}

/// Returns the formatters by the names of their programs.
fn formatters() -> BTreeMap<String, Formatter> {
    config::from_toml(sources::file(BUILT_IN).unwrap_or_default()).expect("a test parses it")
}

#[cfg(test)]
mod tests {
    use apex_replica::settings::language::{Languages, Property};

    use super::*;

    #[test]
    fn fmt_knows_every_formatter_in_the_table_and_only_the_common_ones_run_on_save() {
        let (languages, known) = (Languages::default(), formatters());
        for language in languages.names() {
            let Some(name) = languages.property(language, Property::Formatter) else {
                continue;
            };
            assert!(known.contains_key(name), "{name}");
            let is_on_request = languages.property(language, Property::FormatOnSave) == Some("off");
            assert!(is_on_request || COMMON.iter().any(|(it, _)| *it == name));
        }
    }
}
