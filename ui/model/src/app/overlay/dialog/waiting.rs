//! Explains why a tool has not answered a command.

use apex_core::exec::ON_SAVE_TOOLS;
use apex_core::protocol::v2::ToolInfo;
use apex_core::protocol::v2::wording::Availability;

use crate::app::tools::ToolCommand;
use crate::app::workspace::Workspace;

/// Says why keys have no effect yet.
pub(super) fn status(ws: &Workspace, command: &ToolCommand) -> String {
    if command.is_offered(ws) {
        return "waiting for the tool".into();
    }
    let tool = &command.tool;
    format!("{tool} is not running (see `apex tools`); keys wait for it")
}

/// Returns a better [`status`] if the tool may yet start, and otherwise what the user can do.
pub(super) fn explain(tool: &str, all: &[ToolInfo]) -> Result<String, String> {
    let wait = |why| Ok(format!("{tool} {why}; keys wait for it"));
    // Tools appear one by one while `apex tool install --bundled` runs.
    let Some(info) = all.iter().find(|info| info.name == tool) else {
        return wait("is not installed (see `apex doctor`)");
    };
    // Wanting a command is no reason to change files on save.
    let extent = if ON_SAVE_TOOLS.contains(&tool) {
        " needed"
    } else {
        ""
    };
    match info.availability() {
        Availability::Compiling => wait("is being compiled for its first use"),
        Availability::NotGranted => Err(format!("{tool} needs permission; run Grants")),
        Availability::Denied => Err(format!("{tool} is denied; run Grant {tool}{extent}")),
        Availability::Crashed => Err(format!("{tool} has crashed; run `apex tool reload {tool}`")),
        Availability::Invalid => Err(format!("{tool} cannot be loaded; see `apex doctor`")),
        _ => wait("is starting"),
    }
}
