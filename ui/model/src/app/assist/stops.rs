//! The tab stops of an inserted snippet, which move with the text.

use apex_core::ids::{Version, ViewId};
use apex_core::text::Span;
use apex_core::text::edit::{self, Bias};

use crate::app::editor::Editor;
use crate::app::scroll::{Reveal, reveal};
use crate::app::workspace::Workspace;

#[derive(Debug)]
pub(super) struct Stops {
    view: ViewId,
    version: Version,
    spans: Vec<Vec<Span>>,
    current: usize,
}

impl Stops {
    /// Selects the first stop. Returns `None` if it is also the last.
    pub(super) fn start(
        ws: &mut Workspace,
        editor: &mut Editor,
        view: ViewId,
        spans: Vec<Vec<Span>>,
    ) -> Option<Self> {
        let version = ws.text(view)?.1.version();
        Self {
            view,
            version,
            spans,
            current: 0,
        }
        .go(ws, editor, 0)
    }

    /// Catches up with edits. Returns `None` if the cursor has left the current stop.
    pub(super) fn follow(mut self, ws: &Workspace) -> Option<Self> {
        let (id, buffer, shown) = ws.text(self.view).filter(|_| ws.focus == Some(self.view))?;
        for change in ws.node().changes_since(id, self.version)? {
            for (index, spans) in self.spans.iter_mut().enumerate() {
                // Text typed on a boundary belongs to the current stop.
                let (start, end) = if index == self.current {
                    (Bias::Left, Bias::Right)
                } else {
                    (Bias::Right, Bias::Left)
                };
                for span in spans {
                    let q0 = edit::map(change, span.q0, start);
                    *span = Span::new(q0, edit::map(change, span.q1, end).max(q0));
                }
            }
        }
        self.version = buffer.version();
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
        let spans = self.spans.get(self.current)?;
        let first = *spans.first()?;
        editor.reset();
        ws.set_dot(self.view, first);
        editor
            .selections
            .select(ws, self.view, self.version, spans.clone());
        reveal(ws, self.view, first.q0, Reveal::Near);
        (self.current + 1 < self.spans.len()).then_some(self)
    }
}
