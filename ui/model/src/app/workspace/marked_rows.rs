//! The rows of a panel that the user has selected together. No other UI sees them.

use apex_replica::ids::ViewId;
use apex_replica::model::panel;
use apex_replica::replica::anchor::{Anchor, Gravity};
use apex_replica::replica::node::Node;
use apex_replica::selection::{Selection, Selections};
use apex_replica::text::Span;

#[derive(Debug, Default)]
pub(crate) struct MarkedRows {
    view: Option<ViewId>,
    /// The first character of each, which exists as long as its row does. A range starts at the
    /// first of them.
    starts: Vec<Anchor<Span>>,
}

impl MarkedRows {
    pub(crate) fn new(node: &Node, view: ViewId, rows: impl Iterator<Item = u64>) -> Option<Self> {
        let id = node.state().buffer_of(view)?;
        let text = node.state().buffer(id)?.text();

        let anchor = |row| {
            let start = text.line_start(row);
            Anchor::new(
                node.revision(id),
                Span::new(start, start + 1),
                Gravity::Inward,
            )
        };
        Some(Self {
            view: Some(view),
            starts: rows.map(anchor).collect(),
        })
    }

    pub(crate) const fn view(&self) -> Option<ViewId> {
        self.view
    }

    /// Returns the indices of those that remain in a view, in the order of their marking.
    pub(crate) fn rows(&self, node: &Node, view: ViewId) -> Vec<u64> {
        let state = node.state();
        let Some(buffer) = state.buffer_of(view).and_then(|id| state.buffer(id)) else {
            return Vec::new();
        };
        let row = |start: Span| panel::row_at(buffer.text(), start.q0);
        self.spans(node, view).filter_map(row).collect()
    }

    /// Returns them in the form in which a tool's command receives them.
    pub(crate) fn as_selections(&self, node: &Node, view: ViewId) -> Option<Selections> {
        let spans = self.spans(node, view);
        Selections::new(spans.map(|at| Selection::new(at.q0, at.q1)), 0)
    }

    /// Moves them to the panel's latest version, while the changes since are still known.
    pub(crate) fn update(&mut self, node: &Node) {
        self.starts.retain(|start| start.exact(node).is_some());
        for start in &mut self.starts {
            start.update(node);
        }
    }

    fn spans(&self, node: &Node, view: ViewId) -> impl Iterator<Item = Span> {
        let is_here = self.view == Some(view);
        let starts = self.starts.iter().filter(move |_| is_here);
        starts
            .filter_map(move |start| start.exact(node))
            .filter(|at| !at.is_empty())
    }
}
