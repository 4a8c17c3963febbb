//! The terminals that each project has in the panel.

use apex_core::exec::Invocation;
use apex_core::ids::{ViewId, WindowId};

use crate::app::failure::Result;
use crate::app::intent::Intent;
use crate::app::windows::{self, panes};
use crate::app::workspace::Workspace;
use crate::app::workspace::geometry::catalog::terminal_project;

pub(crate) fn has_focus(ws: &Workspace) -> bool {
    ws.focused_window()
        .is_some_and(|window| terminal_project(ws.state(), window).is_some())
}

/// Hides the terminal if it has the focus. Otherwise gives the last used one the focus and a
/// running shell.
pub(crate) fn toggle(ws: &mut Workspace) -> Result<Option<Intent>> {
    if has_focus(ws) {
        if ws.has_panes() {
            panes::close_panel(ws);
        } else {
            windows::show_previous(ws)?;
        }
        return Ok(None);
    }
    let (state, root) = (ws.state(), root(ws));
    let is_own = |window: WindowId| terminal_project(state, window) == Some(&root);
    let first = || state.windows().map(|(id, _)| id).find(|id| is_own(*id));
    let Some(window) = ws.recent.find(is_own).or_else(first) else {
        return Ok(Some(open(ws)));
    };
    let view = ViewId::Body(window);
    ws.set_focus(view);
    windows::uncover(ws, window);
    let has_exited = ws
        .terminal(view)
        .is_some_and(|(_, term)| !term.is_running());
    Ok(has_exited.then_some(Intent::Run(Invocation::RestartShell { view })))
}

/// Starts one more shell in the panel.
pub(crate) fn open(ws: &Workspace) -> Intent {
    let (view, root) = (ws.command_view(), root(ws));
    Intent::Run(Invocation::ProjectShell { view, root })
}

fn root(ws: &Workspace) -> String {
    ws.project()
        .map_or_else(|| ws.start_directory(), Into::into)
}
