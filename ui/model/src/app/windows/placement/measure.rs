//! Describes what windows show and how many rows they need.

use apex_replica::ids::{ViewId, WindowId};
use apex_replica::model::entry::BufferKind;

use crate::app::workspace::Workspace;
use crate::app::workspace::kind::WindowKind;
use crate::app::workspace::placement::History;
use crate::layout::share::{Content, Pane};

/// Describes a column's windows. Hidden ones have no rows to give up and can number thousands, so
/// of those only `growing` is measured.
pub(super) fn panes(
    history: &History,
    ws: &Workspace,
    column: usize,
    growing: Option<WindowId>,
) -> Vec<Pane> {
    let focus = ws.focused_window();
    let windows = ws.geometry.screen.columns[column].windows.iter();
    let panes = windows.map(|window| {
        let id = window.id;
        let rows = window.area.height;
        let (content, needed) = match history.still_hidden(id, rows) {
            Some(content) if growing != Some(id) => (content, u16::MAX),
            _ => (content(ws, id), needed_rows(ws, id, window.area.width)),
        };
        Pane {
            content,
            rows,
            needed,
            used: history.used.get(&id).copied().unwrap_or(0),
            is_protected: focus == Some(id),
        }
    });
    panes.collect()
}

pub(super) fn content(ws: &Workspace, window: WindowId) -> Content {
    let view = ViewId::Body(window);
    match ws.text(view) {
        _ if ws.kind(view) == WindowKind::Terminal => Content::Terminal,
        Some((_, buffer, _)) if buffer.kind() == BufferKind::Scratch => Content::Output,
        _ => Content::File,
    }
}

/// Estimates the height that shows all of a window's text, without laying it out.
fn needed_rows(ws: &Workspace, window: WindowId, width: u16) -> u16 {
    let view = ViewId::Body(window);
    // Terminals and files that are still loading are led by the daemon.
    let Some((_, buffer, _)) = ws.text(view).filter(|_| ws.leads_text(view)) else {
        return u16::MAX;
    };
    let wrapped = buffer.text().len() / u64::from(width.max(1));
    u16::try_from(buffer.text().line_count() + wrapped + 2).unwrap_or(u16::MAX)
}
