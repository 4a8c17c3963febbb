//! The places of this UI's changes in each buffer, for `g;`, `g,` and `U`.

use std::collections::BTreeMap;

use apex_editing::vi::lines;
use apex_replica::ids::{BufferId, ViewId};
use apex_replica::plan::Plan;
use apex_replica::replica::anchor::{Anchor, Gravity, Revision};
use apex_replica::replica::node::Node;
use apex_replica::text::Span;
use apex_replica::text::edit::{Bias, Mapping, Splice};

use crate::app::failure::{Result, miss};
use crate::app::workspace::Workspace;

const PLACE_COUNT_MAX: usize = 100;
/// The longest line that `U` can restore, in characters.
const LINE_LEN_MAX: u64 = 1 << 20;

#[derive(Debug, Default)]
pub(super) struct Changes {
    lists: BTreeMap<BufferId, List>,
    lines: BTreeMap<BufferId, Line>,
}

#[derive(Debug)]
struct List {
    /// The oldest first. Anchors would have to be rebuilt for each change.
    places: Vec<u64>,
    revision: Revision,
    /// The place that was visited last, or their number.
    index: usize,
}

impl List {
    fn update(&mut self, node: &Node) {
        let revision = node.revision(self.revision.buffer());
        let old = std::mem::replace(&mut self.revision, revision);
        let Some(edits) = node.edits_since(old) else {
            let spans = Vec::from_iter(self.places.iter().copied().map(Span::at));
            let moved = Anchor::new(old, spans, Gravity::Right).get(node);
            self.places = Vec::from_iter(moved.iter().map(|span| span.q0));
            return;
        };

        for splices in &edits {
            let Some(first) = splices.first() else {
                continue;
            };
            let mapping = Mapping::new(splices);
            for q in self.places.iter_mut().filter(|q| **q >= first.at.q0) {
                *q = mapping.map(*q, Bias::Right);
            }
        }
    }
}

/// The line that was changed last, with its text and the cursor before the first of those changes.
#[derive(Debug)]
struct Line {
    content: Anchor<Span>,
    text: String,
    column: u64,
}

impl Changes {
    /// Adds a place to the change list, instead of the last one if that is in the same line.
    pub(super) fn add(&mut self, ws: &Workspace, view: ViewId, q: u64) -> Option<()> {
        let (id, buffer, _) = ws.text(view)?;
        let line = lines::around(buffer.text(), q);
        let list = self.lists.entry(id).or_insert_with(|| List {
            places: Vec::new(),
            revision: ws.node().revision(id),
            index: 0,
        });
        list.update(ws.node());

        let places = &mut list.places;
        places.pop_if(|last| (line.q0..=line.q1).contains(&*last));
        places.push(q);
        places.drain(..places.len().saturating_sub(PLACE_COUNT_MAX));
        list.index = places.len();
        Some(())
    }

    /// Moves through the change list as far as possible, and returns that place.
    pub(super) fn step(&mut self, ws: &Workspace, view: ViewId, count: i64) -> Result<u64> {
        let id = ws.state().buffer_of(view);
        let Some(list) = id.and_then(|id| self.lists.get_mut(&id)) else {
            return miss("the change list is empty");
        };
        list.update(ws.node());
        let index = list
            .index
            .saturating_add_signed(count.try_into().unwrap_or(0));
        let index = index.min(list.places.len() - 1);
        if index == list.index {
            return miss(if count < 0 {
                "this is the oldest change"
            } else {
                "this is the newest change"
            });
        }
        list.index = index;
        Ok(list.places[index].min(ws.end_of(view)))
    }

    /// Keeps the line at `q` before it is changed, unless it is the one that is kept already.
    pub(super) fn keep_line(&mut self, ws: &Workspace, view: ViewId, q: u64) -> Option<()> {
        let (id, buffer, _) = ws.text(view)?;
        let span = lines::around(buffer.text(), q);
        let old = self.lines.remove(&id);
        let (text, column) = match old.filter(|it| it.content.exact(ws.node()) == Some(span)) {
            Some(old) => (old.text, old.column),
            None if span.len() > LINE_LEN_MAX => return None,
            None => (buffer.text().slice(span), q.saturating_sub(span.q0)),
        };
        let content = ws.anchor(view, span, Gravity::Outward)?;
        self.lines.insert(
            id,
            Line {
                content,
                text,
                column,
            },
        );
        Some(())
    }

    /// Like [`Self::keep_line`], for an edit. One that is not within a line leaves none kept.
    pub(super) fn before_edit(
        &mut self,
        ws: &Workspace,
        view: ViewId,
        splices: &[Splice],
    ) -> Option<()> {
        let (id, buffer, _) = ws.text(view)?;
        let start = splices.first()?.at.q0;
        let end = lines::around(buffer.text(), start).q1;
        if splices
            .iter()
            .all(|it| it.at.q1 <= end && !it.text.contains('\n'))
        {
            return self.keep_line(ws, view, start);
        }
        self.lines.remove(&id).map(drop)
    }

    /// Returns the plan that restores the kept line, if that is still one whole line.
    pub(super) fn take_line(&mut self, ws: &Workspace, view: ViewId) -> Option<Plan> {
        let (id, buffer, _) = ws.text(view)?;
        let line = self.lines.remove(&id)?;
        let span = line.content.exact(ws.node())?;
        let text = buffer.text();
        (span == lines::around(text, span.q0) && text.slice(span) != line.text).then_some(())?;
        let cursor = Span::at(span.q0 + line.column);
        Some(Plan::new(vec![Splice::new(span, line.text)], cursor.into()))
    }

    pub(super) fn buffers(&self) -> impl Iterator<Item = BufferId> {
        self.lists.keys().chain(self.lines.keys()).copied()
    }

    pub(super) fn forget(&mut self, id: BufferId) {
        self.lists.remove(&id);
        self.lines.remove(&id);
    }
}
