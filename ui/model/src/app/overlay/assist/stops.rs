//! The tab stops of inserted snippets, which move with the text.

use apex_replica::ids::ViewId;
use apex_replica::plan::Plan;
use apex_replica::replica::anchor::{Anchor, Gravity, Revision};
use apex_replica::text::edit::Splice;

use super::insert::select;
use super::snippet::Field;
use crate::app::editor::Editor;
use crate::app::windows::scroll::{Reveal, reveal};
use crate::app::workspace::Workspace;

/// The snippets that are being filled in. Each is in the current stop of the one before it.
#[derive(Debug, Default)]
pub(super) struct Stops(Vec<Inserted>);

#[derive(Debug)]
struct Inserted {
    view: ViewId,
    revision: Revision,
    /// The fields of each stop. One without any has been deleted.
    stops: Vec<Vec<Field>>,
    current: usize,
}

impl Stops {
    /// Enters a snippet at its first stop, which is selected, unless that is also its last.
    pub(super) fn enter(
        mut self,
        ws: &Workspace,
        view: ViewId,
        stops: Vec<Vec<Field>>,
    ) -> Option<Self> {
        if stops.len() > 1 {
            let revision = ws.node().revision(ws.text(view)?.0);
            self.0.push(Inserted {
                view,
                revision,
                stops,
                current: 0,
            });
        }
        self.follow(ws)
    }

    /// Catches up with edits, and ends the snippets whose current stop the cursor has left.
    pub(super) fn follow(self, ws: &Workspace) -> Option<Self> {
        let open: Vec<_> = self.0.into_iter().filter_map(|it| it.follow(ws)).collect();
        (!open.is_empty()).then_some(Self(open))
    }

    /// Selects the next or previous stop with its mirrors. Returns `None` if no snippet is left.
    pub(super) fn go(
        mut self,
        ws: &mut Workspace,
        editor: &mut Editor,
        step: isize,
    ) -> Option<Self> {
        while step < 0 && self.0.len() > 1 && self.0.last()?.current == 0 {
            self.0.pop();
        }
        let inner = self.0.pop()?;
        self.0.extend(inner.go(ws, editor, step));
        self.follow(ws)
    }
}

impl Inserted {
    fn follow(mut self, ws: &Workspace) -> Option<Self> {
        let (id, _, shown) = ws.text(self.view).filter(|_| ws.focus == Some(self.view))?;
        let number = self.stops[self.current].first()?.number;
        for fields in &mut self.stops {
            // Text typed on a boundary belongs to the current stop, and to those around it.
            let is_edited = fields
                .iter()
                .any(|it| it.number == number || it.inner.contains(&number));
            let gravity = if is_edited {
                Gravity::Outward
            } else {
                Gravity::Inward
            };
            let spans: Vec<_> = fields.iter().map(|it| it.at).collect();
            let mut moved = Anchor::new(self.revision, spans, gravity)
                .exact(ws.node())?
                .into_iter();
            fields.retain_mut(|field| {
                let was_empty = field.at.is_empty();
                field.at = moved.next().unwrap_or(field.at);
                // A placeholder inside the current one is gone once its text has been replaced.
                is_edited || was_empty || !field.at.is_empty() || field.number == 0
            });
        }
        self.revision = ws.node().revision(id);
        let holds_cursor = |it: &Field| it.at.q0 <= shown.dot.q0 && shown.dot.q1 <= it.at.q1;
        self.stops[self.current]
            .iter()
            .any(holds_cursor)
            .then_some(self)
    }

    /// Returns `None` on reaching the last stop.
    fn go(mut self, ws: &mut Workspace, editor: &mut Editor, step: isize) -> Option<Self> {
        let splices = self.transform(ws);
        if !splices.is_empty() {
            let plan = Plan::following(splices, &ws.selections(self.view));
            editor.complete(ws, self.view, plan).ok()?;
            self = self.follow(ws)?;
        }
        let mut remaining = (0..self.stops.len()).filter(|it| !self.stops[*it].is_empty());
        let next = if step < 0 {
            remaining.rfind(|it| *it < self.current)
        } else {
            remaining.find(|it| *it > self.current)
        };
        self.current = next.unwrap_or(self.current);
        let selections = select(&self.stops[self.current], &ws.selections(self.view))?;
        editor.reset();
        ws.set_selections(self.view, selections);
        reveal(ws, self.view, ws.dot(self.view).q0, Reveal::Near);
        (self.current + 1 < self.stops.len()).then_some(self)
    }

    /// Returns the replacements that are due on leaving the current stop.
    fn transform(&mut self, ws: &Workspace) -> Vec<Splice> {
        let replace = |field: &mut Field| {
            let transform = field.transform.as_ref()?;
            let old = ws.buffer(self.view)?.text().slice(field.at);
            if field.transformed.as_ref() == Some(&old) {
                return None;
            }
            let new = field.transformed.insert(transform.apply(&old)?);
            (*new != old).then(|| Splice::new(field.at, new.as_str()))
        };
        self.stops[self.current]
            .iter_mut()
            .filter_map(replace)
            .collect()
    }
}
