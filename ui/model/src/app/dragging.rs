//! Drags a tab to another place, the rows of a panel onto another row, and either onto a pane.

use apex_commands::exec::Invocation;
use apex_replica::ids::{ViewId, WindowId};
use apex_replica::model::panel;
use apex_replica::text::Span;

use super::failure::{Result, miss};
use super::intent::Intent;
use super::screen::file_row;
use super::tools::row_marks;
use super::tools::rows::{self, Rows};
use super::windows::panes;
use super::workspace::Workspace;
use super::workspace::marked_rows::MarkedRows;

/// Something that can be dragged, or that can take a drop.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Handle {
    Row(ViewId, u64),
    Tab(WindowId),
    /// The pane that shows this window. It only takes drops.
    Pane(WindowId),
}

/// A tab or a row that the pointer holds.
#[derive(Debug, Default)]
pub(super) enum Drag {
    #[default]
    Nothing,
    /// The rows may move meanwhile, when their tool updates the panel.
    Rows(MarkedRows),
    Tab {
        window: WindowId,
        /// The document of the active pane. In a terminal, the press on the tab replaces it.
        covered: Option<WindowId>,
    },
}

impl Drag {
    /// Takes hold of a tab, or of a row together with those that are selected with it.
    pub(super) fn of(ws: &Workspace, handle: Handle) -> Self {
        match handle {
            Handle::Tab(window) => Self::Tab {
                window,
                covered: ws.geometry.panes.active(),
            },
            Handle::Pane(_) => Self::Nothing,
            Handle::Row(view, _) if !rows::can_drag(ws, view) => Self::Nothing,
            Handle::Row(view, row) => {
                let rows = match row_marks::is_among_several(ws, view, row) {
                    true => row_marks::selected(ws, view),
                    false => vec![row],
                };
                MarkedRows::new(ws.node(), view, rows.into_iter()).map_or(Self::Nothing, Self::Rows)
            }
        }
    }

    /// Returns whether a pane can show what is held: a document, or one row that is not a branch.
    pub(super) fn fits_pane(&self, ws: &Workspace) -> bool {
        match self {
            Self::Nothing => false,
            Self::Rows(held) => single_leaf(ws, held).is_some(),
            Self::Tab { window, .. } => ws.geometry.panes.catalog.documents.contains(window),
        }
    }

    /// Lets go over a target. A row of another panel takes nothing, nor does a tab take rows.
    pub(super) fn drop_on(
        self,
        ws: &mut Workspace,
        lists: &mut Rows,
        target: Handle,
    ) -> Result<Option<Intent>> {
        let fits_pane = self.fits_pane(ws);
        match (self, target) {
            (Self::Tab { window, .. }, Handle::Tab(place)) => {
                ws.geometry.panes.catalog.move_tab(window, place);
                Ok(None)
            }
            (Self::Tab { window, covered }, Handle::Pane(pane)) if fits_pane => {
                drop_tab(ws, window, covered, pane);
                Ok(None)
            }
            // A comparison or an output has a place of its own.
            (Self::Tab { window, .. }, Handle::Pane(_)) => {
                file_row::show(ws, window);
                Ok(None)
            }
            (Self::Rows(held), Handle::Pane(pane)) => match single_leaf(ws, &held) {
                Some((view, row)) => Ok(lists.open_in_pane(ws, view, row, pane)),
                None => miss("nothing was opened, because a pane shows one file; drag only one"),
            },
            (Self::Rows(held), Handle::Row(view, row)) if held.view() == Some(view) => {
                drop_rows(ws, view, &held.rows(ws.node(), view), row)
            }
            _ => Ok(None),
        }
    }
}

/// Returns whether a window is in a pane on which a tab or a row can be dropped.
pub(super) fn takes_drops(ws: &Workspace, window: WindowId) -> bool {
    ws.has_panes() && !ws.session.is_acme() && ws.geometry.panes.shown.in_pane(window)
}

fn single_leaf(ws: &Workspace, held: &MarkedRows) -> Option<(ViewId, u64)> {
    let view = held.view()?;
    match held.rows(ws.node(), view)[..] {
        [row] if !rows::is_branch(ws, view, row) => Some((view, row)),
        _ => None,
    }
}

fn drop_tab(ws: &mut Workspace, window: WindowId, covered: Option<WindowId>, pane: WindowId) {
    let panes = &ws.geometry.panes;
    let is_hidden =
        |id: &WindowId| panes.catalog.documents.contains(id) && !panes.shown.in_pane(*id);

    // The user has aimed at another pane than the one in which the press has shown the tab.
    if pane != window
        && let Some(covered) = covered.filter(is_hidden)
    {
        panes::move_to_pane(ws, covered, window);
    }
    panes::move_to_pane(ws, window, pane);
}

/// Selects the dragged rows, and runs the panel's command at the target.
fn drop_rows(
    ws: &mut Workspace,
    view: ViewId,
    dragged: &[u64],
    target: u64,
) -> Result<Option<Intent>> {
    let Some(&first) = dragged.first() else {
        return miss("nothing was moved, because the rows that you dragged are gone");
    };
    if dragged.contains(&target) {
        return Ok(None);
    }
    row_marks::set(ws, view, dragged)?;
    rows::select(ws, view, first);

    let found = ws.state().dock_of(view).zip(ws.buffer(view));
    Ok(found.map(|(dock, buffer)| {
        let at = Span::at(panel::cursor(buffer.text(), target));
        Intent::Run(Invocation::Tool {
            view,
            place: Some((buffer.version(), at)),
            tool: dock.tool.into(),
            text: dock.on_drop.into(),
        })
    }))
}
