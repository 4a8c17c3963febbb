//! Explains why a tool has not answered a command, and decides when to stop waiting for its start.

use apex_commands::exec::Invocation;
use apex_commands::exec::readiness;
use apex_commands::exec::route::{self, Route};
use apex_replica::ids::RequestId;
use apex_replica::model::tool::Standing;
use apex_replica::protocol::request::{DaemonRequest, ToolRequest};
use apex_replica::protocol::{RunState, ToolInfo};

use crate::app::tools::{self, ToolCommand};
use crate::app::workspace::Workspace;

/// Has the daemon hurry with a command's tool, and asks what has become of it, for [`explain`].
pub(super) fn begin(ws: &mut Workspace, command: &ToolCommand) -> RequestId {
    ws.session.tell(ToolRequest::Await(command.tool.clone()));
    ws.session.ask(DaemonRequest::ListTools)
}

/// Says why keys have no effect yet.
pub(super) fn status(ws: &Workspace, command: &ToolCommand) -> String {
    let tool = &command.tool;
    if command.is_offered(ws) {
        "waiting for the tool".into()
    } else if is_listed(ws, command) {
        format!("{tool} is starting; keys wait for it")
    } else {
        format!("{tool} is not running (see `apex tools`); keys wait for it")
    }
}

/// Returns whether a command that has waited for its tool can go on, or why it never will.
pub(super) fn is_over(
    ws: &Workspace,
    command: &ToolCommand,
    unsent: &Invocation,
) -> Result<bool, String> {
    let meta = ws.state().meta();
    let view = tools::view_of(unsent).unwrap_or_else(|| ws.command_view());
    let current = ToolCommand::of(ws, unsent);
    // The wait may have been for a new tool that turns out not to have the command, or for the list
    // of tools. The command then starts over, so that a fallback can take it.
    if current.as_ref().is_some_and(|now| now.tool != command.tool) {
        return Ok(true);
    }

    match tools::route(ws.state(), command.name(), view) {
        Route::Wait(_) => return Ok(false),
        Route::Refuse { reason, .. } => return Err(reason),
        Route::BuiltIn | Route::Tool(_) | Route::Shell => {}
    }
    if let Some(error) = readiness::after_removal(meta, &command.tool, &command.line) {
        return Err(error);
    }

    // A row of the menu names its tool, even if another has the command.
    Ok(current.is_none_or(|now| now.is_offered(ws)))
}

/// Returns a better [`status`] if the tool may yet start, and otherwise what the user can do.
pub(super) fn explain(
    ws: &Workspace,
    command: &ToolCommand,
    all: &[ToolInfo],
) -> Result<String, String> {
    let tool = &command.tool;
    let wait = |why| Ok(format!("{tool} {why}; keys wait for it"));
    let info = all.iter().find(|info| info.name == *tool);
    let standing = match info.map(|info| info.state) {
        Some(RunState::Compiling) => return wait("is being compiled for its first use"),
        _ if is_listed(ws, command) => None,
        // Tools appear one by one while `apex tool install --bundled` runs.
        None => return wait("is not installed (see `apex doctor`)"),
        Some(RunState::Waiting) => Some(Standing::NotGranted),
        Some(RunState::Denied) => Some(Standing::Denied),
        Some(state) if state.has_crashed() => Some(Standing::Crashed),
        Some(RunState::Invalid) => Some(Standing::Invalid),
        Some(_) => None,
    };

    let remedy = standing.and_then(|it| readiness::remedy(tool, it));
    remedy.map_or_else(|| wait("is starting"), Err)
}

/// Returns whether the session itself says what has become of the tool.
fn is_listed(ws: &Workspace, command: &ToolCommand) -> bool {
    route::resolve(ws.state(), command.name(), ws.command_view())
        .absent_tool()
        .is_some()
}
