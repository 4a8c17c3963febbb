//! Checks of the installed tools.

use std::env;

use apex_commands::exec::ON_SAVE_TOOLS;
use apex_replica::protocol::{RunState, ToolInfo};

use super::report::Finding;
use crate::sources;

/// Checks the state of each tool, and that no bundled tool is missing.
pub(super) fn check(tools: &[ToolInfo]) -> Vec<Finding> {
    let mut findings: Vec<Finding> = tools.iter().map(check_tool).collect();
    let mut missing: Vec<_> = sources::tools().collect();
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
    let argument = apex_replica::text::name::quote(name);
    match state {
        RunState::Waiting if ON_SAVE_TOOLS.contains(&name.as_str()) => Finding::ok(format!(
            "{name}: off; `apex tool grant {name}` runs it on save"
        )),
        RunState::Waiting => Finding::warning(
            format!("{name} is waiting for your permission"),
            format!("read `apex tool wants {argument}`, then run `apex tool grant {argument}`"),
        ),
        RunState::Invalid => Finding::error(
            format!("{name} cannot be loaded: {note}"),
            format!("reinstall or delete {path}"),
        ),
        RunState::Incomplete => Finding::warning(
            format!("{name}: {}", tool.note),
            format!("apex tool reload {name}"),
        ),
        RunState::Failed | RunState::Held | RunState::Restarting => Finding::error(
            format!("{name} has failed: {note}"),
            format!("read `apex tool log {argument}`, then run `apex tool reload {argument}`"),
        ),
        _ => Finding::ok(format!("{name}: {}", state.name())),
    }
}
