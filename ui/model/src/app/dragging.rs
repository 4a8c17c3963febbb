//! Drags a tab to another place, and the rows of a panel onto another row.

use apex_commands::exec::Invocation;
use apex_replica::ids::{ViewId, WindowId};
use apex_replica::model::panel;
use apex_replica::text::Span;

use super::failure::{Result, miss};
use super::intent::Intent;
use super::tools::{row_marks, rows};
use super::workspace::Workspace;
use super::workspace::marked_rows::MarkedRows;

/// Something that can be dragged, or that can take a drop.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Handle {
    Row(ViewId, u64),
    Tab(WindowId),
}

/// A tab or a row that the pointer holds.
#[derive(Debug, Default)]
pub(super) enum Drag {
    #[default]
    Nothing,
    /// The rows may move meanwhile, when their tool updates the panel.
    Rows(MarkedRows),
    Tab(WindowId),
}

impl Drag {
    /// Takes hold of a tab, or of a row together with those that are selected with it.
    pub(super) fn of(ws: &Workspace, handle: Handle) -> Self {
        match handle {
            Handle::Tab(window) => Self::Tab(window),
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

    /// Lets go over a target. One of another kind or in another panel takes nothing.
    pub(super) fn drop_on(self, ws: &mut Workspace, target: Handle) -> Result<Option<Intent>> {
        match (self, target) {
            (Self::Tab(moved), Handle::Tab(place)) => {
                ws.geometry.panes.catalog.move_tab(moved, place);
                Ok(None)
            }
            (Self::Rows(held), Handle::Row(view, row)) if held.view() == Some(view) => {
                drop_rows(ws, view, &held.rows(ws.node(), view), row)
            }
            _ => Ok(None),
        }
    }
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
