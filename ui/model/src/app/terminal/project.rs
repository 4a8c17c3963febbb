//! The terminal that each project has in the panel.

use apex_core::exec::Invocation;
use apex_core::ids::ViewId;

use crate::app::failure::Result;
use crate::app::intent::Intent;
use crate::app::windows::{self, panes};
use crate::app::workspace::Workspace;
use crate::app::workspace::geometry::catalog::terminal_project;

pub(crate) fn has_focus(ws: &Workspace) -> bool {
    ws.focused_window()
        .is_some_and(|window| terminal_project(ws.state(), window).is_some())
}

/// Hides the terminal if it has the focus. Otherwise gives it the focus and a running shell.
pub(crate) fn toggle(ws: &mut Workspace) -> Result<Option<Intent>> {
    if has_focus(ws) {
        if ws.has_panes() {
            panes::close_panel(ws);
        } else {
            windows::show_previous(ws)?;
        }
        return Ok(None);
    }
    let root = ws
        .project()
        .map_or_else(|| ws.start_directory(), Into::into);
    let state = ws.state();
    let found = state
        .windows()
        .find(|(id, _)| terminal_project(state, *id) == Some(&root));
    let Some((window, _)) = found else {
        let view = ws.command_view();
        return Ok(Some(Intent::Run(Invocation::ProjectShell { view, root })));
    };
    let view = ViewId::Body(window);
    ws.set_focus(view);
    windows::uncover(ws, window);
    let has_exited = ws
        .terminal(view)
        .is_some_and(|(_, term)| !term.is_running());
    Ok(has_exited.then_some(Intent::Run(Invocation::RestartShell { view })))
}
