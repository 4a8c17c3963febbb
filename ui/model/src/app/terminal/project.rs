//! The terminals that each project has in the panel.

use apex_commands::exec::Invocation;
use apex_replica::ids::{ViewId, WindowId};

use crate::app::failure::{Failure, Result};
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
            ws.geometry.panes.close_bottom();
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

/// Goes to the terminal after the one that the panel shows, or else to the first.
pub(crate) fn focus_next(ws: &mut Workspace) -> Result {
    let root = root(ws);
    let all = ws.state().windows().map(|(id, _)| id);
    let own = Vec::from_iter(all.filter(|id| terminal_project(ws.state(), *id) == Some(&root)));

    let current = ws.geometry.panes.shown.panel.or(ws.focused_window());
    let mut later = own.iter().skip_while(|id| Some(**id) != current).skip(1);
    let Some(&next) = later.next().or(own.first()) else {
        return Err(Failure::Nowhere("the panel has no terminal".into()));
    };
    ws.set_focus(ViewId::Body(next));
    windows::uncover(ws, next);
    Ok(())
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
