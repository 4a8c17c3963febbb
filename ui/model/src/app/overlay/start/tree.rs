//! The file tree beside the first screen.
//!
//! 1. Its tool is asked as a script would ask, so no key waits for it and the focus stays.
//! 2. It closes with the first screen, unless the user has been in it. A file that is opened by
//!    name thus has the whole screen, also the next time that apex starts.

use apex_replica::ids::{ViewId, WindowId};
use apex_replica::model::panel::Side;
use apex_replica::replica::windows;

use crate::app::workspace::Workspace;
use crate::layout::docks::SCREEN_WIDTH_MIN;

/// The command of the role `tree`.
pub(super) const COMMAND: &str = "Tree";

#[derive(Debug, Default)]
pub(super) enum Tree {
    #[default]
    Closed,
    /// This tool has been asked for it.
    Asked(String),
    Open(WindowId),
    /// The user has entered or closed it, and decides from now on whether it is open.
    Released,
}

impl Tree {
    /// Follows the first screen. Returns whether [`COMMAND`] has to be run now.
    pub(super) fn update(&mut self, ws: &mut Workspace, is_wanted: bool) -> bool {
        if let Self::Asked(tool) = self
            && let Some(window) = panel_of(ws, tool)
        {
            *self = Self::Open(window);
        }

        match *self {
            Self::Closed if is_wanted && ws.exit.is_none() => {
                let Some(tool) = tool_to_ask(ws) else {
                    return false;
                };
                *self = Self::Asked(tool.into());
                return true;
            }
            Self::Open(window) if is_the_users(ws, window) => *self = Self::Released,
            Self::Open(window) if ws.exit.is_some() => {
                close(ws, window);
                *self = Self::Released;
            }
            Self::Open(window) if !is_wanted && close(ws, window) => *self = Self::Closed,
            Self::Closed | Self::Asked(_) | Self::Open(_) | Self::Released => {}
        }
        false
    }
}

/// Returns whether the screen can show a panel at its side.
pub(super) fn has_room(ws: &Workspace) -> bool {
    ws.has_panes() && !ws.geometry.is_phone() && ws.geometry.size.width >= SCREEN_WIDTH_MIN
}

/// Returns the tree's tool once it runs, unless the tree is open or would cover another panel.
fn tool_to_ask(ws: &Workspace) -> Option<&str> {
    let tool = ws.state().meta().tool_of(COMMAND)?;
    let docks = &ws.geometry.panes.shown.docks;
    let is_side_free = docks.at(Side::Left).next().is_none() && panel_of(ws, tool).is_none();
    let can_open = ws.session.is_live() && ws.session.is_leading();
    (has_room(ws) && is_side_free && can_open).then_some(tool)
}

fn panel_of(ws: &Workspace, tool: &str) -> Option<WindowId> {
    let mut panels = ws.geometry.panes.catalog.docked.iter().copied();
    panels.find(|window| {
        let dock = ws.state().dock_of(ViewId::Body(*window));
        dock.is_some_and(|dock| dock.tool == tool)
    })
}

fn is_the_users(ws: &Workspace, window: WindowId) -> bool {
    ws.recent.all().contains(&window) || ws.state().window(window).is_none()
}

/// Returns whether it has closed the window, which it cannot do while another UI leads.
fn close(ws: &mut Workspace, window: WindowId) -> bool {
    let can_close = ws.session.is_leading() && !ws.is_shown_elsewhere(window);
    if !can_close || windows::close_window(ws.node_mut(), window).is_err() {
        return false;
    }
    ws.refresh();
    true
}
