//! The place in a view that a search starts from.

use apex_replica::ids::ViewId;
use apex_replica::replica::anchor::{Anchor, Gravity};
use apex_replica::selection::Selections;
use apex_replica::text::Span;

use crate::app::windows::scroll::sideways;
use crate::app::workspace::Workspace;

/// A view's selections and scroll position, which follow later edits.
#[derive(Debug)]
pub(super) struct Position {
    selections: Anchor<Selections>,
    origin: Anchor<u64>,
    /// The first visible column.
    left: u64,
}

impl Position {
    pub(super) fn of(ws: &Workspace, view: ViewId) -> Option<Self> {
        let (id, _, shown) = ws.text(view)?;
        let revision = ws.node().revision(id);
        Some(Self {
            selections: Anchor::new(revision, ws.selections(view), Gravity::Left),
            origin: Anchor::new(revision, shown.origin, Gravity::Left),
            left: ws.lefts.get(&view).copied().unwrap_or(0),
        })
    }

    pub(super) fn dot(&self, ws: &Workspace) -> Span {
        self.selections.get(ws.node()).primary().span()
    }

    /// Returns there, and closes the folds that the search has opened.
    pub(super) fn restore(&self, ws: &mut Workspace, view: ViewId) {
        ws.set_selections(view, self.selections.get(ws.node()));
        ws.set_origin(view, self.origin.get(ws.node()));
        ws.outlines.restore(ws.session.node(), view);
        sideways::set(ws, view, self.left);
    }
}
