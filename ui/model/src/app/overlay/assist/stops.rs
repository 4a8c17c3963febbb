//! The tab stops of an inserted snippet, which move with the text.

use apex_core::ids::ViewId;
use apex_core::replica::anchor::{Anchor, Gravity, Revision};
use apex_core::text::Span;

use super::insert::select;
use crate::app::editor::Editor;
use crate::app::windows::scroll::{Reveal, reveal};
use crate::app::workspace::Workspace;

#[derive(Debug)]
pub(super) struct Stops {
    view: ViewId,
    revision: Revision,
    spans: Vec<Vec<Span>>,
    current: usize,
}

impl Stops {
    /// Starts at the first stop, which is selected. Returns `None` if it is also the last.
    pub(super) fn new(ws: &Workspace, view: ViewId, spans: Vec<Vec<Span>>) -> Option<Self> {
        let revision = ws.node().revision(ws.text(view)?.0);
        (spans.len() > 1).then_some(Self {
            view,
            revision,
            spans,
            current: 0,
        })
    }

    /// Catches up with edits. Returns `None` if the cursor has left the current stop.
    pub(super) fn follow(mut self, ws: &Workspace) -> Option<Self> {
        let (id, _, shown) = ws.text(self.view).filter(|_| ws.focus == Some(self.view))?;
        let last = self.spans.len() - 1;
        for (index, spans) in self.spans.iter_mut().enumerate() {
            // Text typed on a boundary belongs to the current stop.
            let gravity = if index == self.current {
                Gravity::Outward
            } else {
                Gravity::Inward
            };
            let moved = Anchor::new(self.revision, spans.clone(), gravity).exact(ws.node())?;
            let has_text = |spans: &[Span]| spans.iter().any(|span| !span.is_empty());
            // A placeholder inside the current one is gone once its text has been replaced.
            let is_gone =
                (self.current + 1..last).contains(&index) && has_text(spans) && !has_text(&moved);
            *spans = if is_gone { Vec::new() } else { moved };
        }
        self.spans.retain(|spans| !spans.is_empty());
        self.revision = ws.node().revision(id);
        let holds_cursor = |span: &Span| span.q0 <= shown.dot.q0 && shown.dot.q1 <= span.q1;
        self.spans[self.current]
            .iter()
            .any(holds_cursor)
            .then_some(self)
    }

    /// Selects another stop with its mirrors. Returns `None` if that is the last.
    pub(super) fn go(
        mut self,
        ws: &mut Workspace,
        editor: &mut Editor,
        step: isize,
    ) -> Option<Self> {
        self.current = self.current.saturating_add_signed(step);
        let selections = select(self.spans.get(self.current)?, &ws.selections(self.view))?;
        editor.reset();
        ws.set_selections(self.view, selections);
        reveal(ws, self.view, ws.dot(self.view).q0, Reveal::Near);
        (self.current + 1 < self.spans.len()).then_some(self)
    }
}
