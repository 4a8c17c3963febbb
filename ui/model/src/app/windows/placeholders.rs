//! The windows on files and terminals that a remote UI has yet to receive.

use std::rc::Rc;

use apex_commands::exec::is_being_read;
use apex_replica::ids::{BufferId, Shard, ViewId};
use apex_replica::model::buffer::View;
use apex_replica::model::entry::BufferKind;
use apex_replica::protocol::ServerMessage;
use apex_replica::text::Span;

use crate::app::workspace::Workspace;
use crate::layout::Rect;
use crate::theme::Role;
use crate::view::grid::Grid;

/// Returns a view's file, if its text has yet to arrive.
pub(crate) fn awaited_in(ws: &Workspace, view: ViewId) -> Option<BufferId> {
    let state = ws.session.client.node()?.state();
    state.buffer_of(view).filter(|id| state.awaits_text(*id))
}

/// Returns whether the focused file is shown, but its end has yet to be read.
pub(crate) fn is_reading(ws: &Workspace) -> bool {
    let Some((id, buffer, _)) = ws.focus.and_then(|view| ws.text(view)) else {
        return false;
    };
    buffer.kind() == BufferKind::File
        && is_being_read(&ws.session.client, id)
        && !ws.state().awaits_text(id)
        && !ws.session.is_offline()
}

/// Paints a notice over each such file, which would otherwise look empty.
pub(crate) fn paint(ws: &Workspace, grid: &mut Rc<Grid>) {
    for view in ws.geometry.visible_bodies() {
        if let Some(id) = awaited_in(ws, view)
            && let Some(area) = ws.geometry.text_area(view).filter(|area| area.height > 0)
        {
            let notice = if ws.session.is_offline() {
                "This file will arrive when the connection returns.".into()
            } else {
                format!(
                    "This file is arriving: {}%",
                    ws.session.client.arrived_percent(id)
                )
            };
            let grid = Rc::make_mut(grid);
            grid.words(Rect { height: 1, ..area }, &notice, Role::default());
            grid.cursor = grid.cursor.filter(|(x, y)| !area.contains(*x, *y));
        }
    }
}

/// The views of terminals without scrollback, whose text moves when it arrives.
#[derive(Debug)]
pub(crate) struct BareTerminals(Vec<(ViewId, View)>);

impl BareTerminals {
    pub(crate) fn before(ws: &Workspace, message: &ServerMessage) -> Self {
        if !matches!(message, ServerMessage::Delivery(_)) {
            return Self(Vec::new());
        }
        let is_bare = |view| {
            ws.terminal(view)
                .is_some_and(|(id, _)| ws.state().is_placeholder(Shard::Term(id)))
        };
        let views = ws
            .pending
            .views
            .local()
            .iter()
            .map(|(id, view)| (*id, *view));
        Self(views.filter(|(id, _)| is_bare(*id)).collect())
    }

    /// Keeps the selections on their text.
    pub(crate) fn after(self, ws: &mut Workspace) {
        for (id, View { dot, origin }) in self.0 {
            let added = ws.terminal(id).map_or(0, |(_, term)| term.screen());
            let moved = View {
                dot: Span::new(dot.q0 + added, dot.q1 + added),
                origin: origin + added,
            };
            ws.pending.views.show(ws.session.node(), id, moved);
        }
    }
}
