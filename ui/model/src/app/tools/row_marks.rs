//! Selects several rows of a panel whose tool can act on several.
//!
//! The current row is always among the marked ones. When it leaves them, or the focus leaves the
//! panel, it is the only selected row again, so a command never acts on rows that were forgotten.

use apex_replica::ids::ViewId;
use apex_replica::model::panel;
use apex_replica::protocol::call::SELECTION_COUNT_MAX;

use crate::app::failure::{Result, miss};
use crate::app::workspace::Workspace;
use crate::app::workspace::marked_rows::MarkedRows;

pub(crate) fn is_supported(ws: &Workspace, view: ViewId) -> bool {
    let dock = ws.state().dock_of(view);
    dock.is_some_and(|dock| dock.selects_several)
}

/// Returns the selected rows, starting with the one from which a range extends.
pub(crate) fn selected(ws: &Workspace, view: ViewId) -> Vec<u64> {
    let marked = ws.marked_rows.rows(ws.node(), view);
    if marked.is_empty() {
        return Vec::from_iter(current(ws, view));
    }
    marked
}

/// Returns whether a row is selected together with others.
pub(crate) fn is_among_several(ws: &Workspace, view: ViewId, row: u64) -> bool {
    let rows = selected(ws, view);
    rows.len() > 1 && rows.contains(&row)
}

/// Selects exactly these rows. The caller makes one of them the current one.
pub(crate) fn set(ws: &mut Workspace, view: ViewId, rows: &[u64]) -> Result {
    if rows.len() > SELECTION_COUNT_MAX {
        return miss(format!(
            "at most {SELECTION_COUNT_MAX} rows can be selected together; select fewer"
        ));
    }

    let marked = MarkedRows::new(ws.node(), view, rows.iter().copied());
    ws.marked_rows = marked.unwrap_or_default();
    Ok(())
}

pub(crate) fn clear(ws: &mut Workspace) {
    ws.marked_rows = MarkedRows::default();
}

/// Selects the rows from the start of the selection to another.
pub(super) fn extend_to(ws: &mut Workspace, view: ViewId, row: u64) -> Result {
    let origin = selected(ws, view).first().copied().unwrap_or(row);

    let mut rows = Vec::from_iter(origin.min(row)..=origin.max(row));
    if row < origin {
        rows.reverse();
    }
    set(ws, view, &rows)
}

/// Adds a row to the selection or takes it out. Returns the row to make the current one.
pub(super) fn toggle(ws: &mut Workspace, view: ViewId, row: u64) -> Result<u64> {
    let mut rows = selected(ws, view);
    let was_selected = rows.contains(&row);

    rows.retain(|other| *other != row);
    if !was_selected || rows.is_empty() {
        rows.insert(0, row);
    }
    set(ws, view, &rows)?;
    Ok(rows[0])
}

/// Follows the panel's rows and the focus.
pub(super) fn settle(ws: &mut Workspace) {
    let Some(view) = ws.marked_rows.view() else {
        return;
    };
    let mut marked = std::mem::take(&mut ws.marked_rows);
    marked.update(ws.node());

    let has_current =
        current(ws, view).is_some_and(|row| marked.rows(ws.node(), view).contains(&row));
    if has_current && ws.focused_body() == Some(view) {
        ws.marked_rows = marked;
    }
}

fn current(ws: &Workspace, view: ViewId) -> Option<u64> {
    panel::row_at(ws.buffer(view)?.text(), ws.dot(view).q0)
}
