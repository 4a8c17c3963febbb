//! Checks of the installed tools, and of the formatters that the `fmt` tool runs.

use std::env;
use std::path::{Path, PathBuf};

use apex_core::exec::ON_SAVE_TOOLS;
use apex_core::protocol::v2::ToolInfo;
use rustix::fs::{Access, access};

use super::report::Finding;
use crate::cli::tool::bundled;

/// Each formatter, the languages that need it, and how to install it.
const FORMATTERS: [[&str; 3]; 5] = [
    ["rustfmt", "Rust", "rustup component add rustfmt"],
    ["gofmt", "Go", "install Go from https://go.dev/dl"],
    ["black", "Python", "pipx install black"],
    ["clang-format", "C and C++", "pipx install clang-format"],
    ["prettier", "web languages", "npm install --global prettier"],
];

/// Checks the state of each tool, and that no bundled tool is missing.
pub(super) fn check(tools: &[ToolInfo]) -> Vec<Finding> {
    let mut findings: Vec<Finding> = tools.iter().map(check_tool).collect();
    let mut missing = bundled::NAMES.to_vec();
    missing.retain(|name| tools.iter().all(|tool| tool.name != *name));
    if !missing.is_empty() {
        let fix = if env::var_os("APEX_PLUGINS").is_some_and(|value| !value.is_empty()) {
            "unset APEX_PLUGINS, which replaces their directory, and restart the daemon"
        } else {
            "apex tool install --bundled"
        };
        let text = format!("bundled tools are missing: {}", missing.join(", "));
        findings.push(Finding::warning(text, fix));
    }
    findings
}

/// Reports that there was no daemon to ask.
pub(super) fn unknown() -> Finding {
    Finding::warning(
        "not checked",
        "fix the daemon, then run `apex doctor` again",
    )
}

fn check_tool(tool: &ToolInfo) -> Finding {
    let ToolInfo {
        name,
        path,
        state,
        note,
        ..
    } = tool;
    let argument = apex_core::text::name::quote(name);
    match state.as_str() {
        "waiting" if ON_SAVE_TOOLS.contains(&name.as_str()) => Finding::ok(format!(
            "{name}: off; `apex tool grant {name}` runs it on save"
        )),
        "waiting" => Finding::warning(
            format!("{name} is waiting for your permission"),
            format!("read `apex tool wants {argument}`, then run `apex tool grant {argument}`"),
        ),
        "invalid" => Finding::error(
            format!("{name} cannot be loaded: {note}"),
            format!("reinstall or delete {path}"),
        ),
        "failed" | "held" | "restarting" => Finding::error(
            format!("{name} has failed: {note}"),
            format!("read `apex tool log {argument}`, then run `apex tool reload {argument}`"),
        ),
        _ => Finding::ok(format!("{name}: {state}")),
    }
}

/// Checks which formatters a UI started from this shell provides for files in `directory`.
pub(super) fn check_formatters(directory: &Path) -> Vec<Finding> {
    let own_path = env::var_os("PATH").unwrap_or_default();
    let check = |[program, languages, install]: [&str; 3]| {
        let local = directory.ancestors().filter(|_| program == "prettier");
        let local = local.map(|directory| directory.join("node_modules/.bin"));
        if let Some(path) = find(program, local.chain(env::split_paths(&own_path))) {
            return Finding::ok(format!("{program}: {}", path.display()));
        }
        Finding::warning(
            format!("{program} is not installed (needed only for {languages})"),
            install,
        )
    };
    FORMATTERS.map(check).into()
}

pub(super) fn find(program: &str, directories: impl Iterator<Item = PathBuf>) -> Option<PathBuf> {
    let mut candidates = directories.map(|directory| directory.join(program));
    candidates
        .find(|path| path.is_absolute() && path.is_file() && access(path, Access::EXEC_OK).is_ok())
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn the_formatters_are_those_that_fmt_may_run() {
        let manifest = include_str!("../../../../plugins/fmt/fmt.toml");
        let manifest: toml::Table = manifest.parse().unwrap();
        let wants = manifest["want"].as_array().unwrap().iter();
        let programs: BTreeSet<&str> = wants
            .filter(|want| want["cap"].as_str() == Some("process.run"))
            .filter_map(|want| {
                want["scope"]
                    .as_str()?
                    .split(' ')
                    .next()?
                    .rsplit('/')
                    .next()
            })
            .collect();
        assert_eq!(programs, FORMATTERS.map(|[program, ..]| program).into());
    }
}
