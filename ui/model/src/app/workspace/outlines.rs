//! The state that decorations add to a view: its closed folds, its active lines, and how far it is
//! scrolled among virtual lines. It belongs to this UI and is not logged.

use std::collections::BTreeMap;

use apex_replica::ids::{BufferId, ViewId};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::decoration::{Kind, Layer, Mapping};
use apex_replica::replica::anchor::Revision;
use apex_replica::replica::node::Node;
use apex_replica::replica::node::decorations::Store;
use apex_replica::selection::Selections;
use apex_replica::text::edit::{self, Bias, Splice};
use apex_replica::text::{Span, Text, diff};

use super::moved_lines::{self, MovedLines};
use crate::layout::folds::{Closed, Fold, line_at};
use crate::layout::wrap::{Decor, Top};

/// The kinds that can hide text.
const HIDING: &[Kind] = &[Kind::Cover, Kind::Label, Kind::Conceal, Kind::Pinned];

/// The outlines of the views that have any such state.
#[derive(Debug, Default)]
pub(crate) struct Outlines {
    views: BTreeMap<ViewId, Outline>,
    /// The text that the mouse is about to execute or look up.
    pub(crate) sweep: Option<(ViewId, Span)>,
    /// Counts the changes of active lines, and of folds other than by an edit.
    change_count: u64,
}

#[derive(Debug)]
struct Outline {
    revision: Revision,
    /// The text at `revision`, to compare with if the edits since are unknown.
    text: Text,
    closed: Closed,
    /// The folds that were closed when the latest search began.
    before_search: Closed,
    /// See [`Decor::active`].
    active: Option<Vec<Span>>,
    /// The `change_count` of the last change to `closed` or `active`.
    changed_at: u64,
    /// The starts of the ranges that have started folded, sorted. They do so only once.
    started: Vec<u64>,
    /// The revision of the store in which such ranges were last looked for.
    searched_at: Option<u64>,
    /// The first screen row. It applies only while its start is the view's origin.
    top: Top,
}

impl Outlines {
    /// Returns a view's decorations, given its origin. Only ordinary bodies have any.
    pub(crate) fn decor<'a>(
        &'a self,
        (node, store): (&Node, &'a Store),
        view: ViewId,
        origin: u64,
    ) -> Decor<'a> {
        let Some((id, buffer)) = body(node, view) else {
            return Decor::default();
        };
        let mut decor = Decor::new(store, id, buffer.version());
        let is_current = |outline: &&Outline| outline.revision == node.revision(id);
        if let Some(outline) = self.views.get(&view).filter(is_current) {
            decor.hidden = outline.closed.hidden();
            decor.active = outline.active.as_deref();
            decor.revision = outline.changed_at;
            if outline.top.start == origin {
                decor.skip = outline.top.skip;
            }
        }
        decor
    }

    pub(crate) fn is_closed(&self, view: ViewId, fold: Fold) -> bool {
        let outline = self.views.get(&view);
        outline.is_some_and(|outline| outline.closed.contains(fold))
    }

    pub(crate) fn closed(&self, view: ViewId) -> &[Fold] {
        self.views
            .get(&view)
            .map_or(&[], |outline| outline.closed.folds())
    }

    /// Moves the outlines through new edits, and forgets those of closed views.
    pub(crate) fn follow(&mut self, node: &Node) {
        self.views.retain(|view, outline| {
            let same = body(node, *view).filter(|(id, _)| *id == outline.revision.buffer());
            same.inspect(|(_, buffer)| outline.follow(node, buffer))
                .is_some()
        });
    }

    /// Closes the new ranges that start folded, and opens the folds that a selection has entered.
    /// Notes the active lines if anything could hide them.
    pub(crate) fn update(
        &mut self,
        (node, store): (&Node, &Store),
        view: ViewId,
        selections: impl Fn() -> Selections,
    ) {
        let Some((id, buffer)) = body(node, view) else {
            return;
        };
        if store.layers_with(id, HIDING).next().is_some() {
            self.activate(node, view, &selections());
        }
        let has_folded = store.layers_with(id, &[Kind::Folded]).next().is_some();
        if has_folded && let Some(outline) = self.entry(node, view) {
            let mut new = outline.take_new(store, id, buffer);
            if !new.is_empty() {
                let selections = selections();
                new.retain(|fold| !fold.is_entered(buffer.text(), &selections));
                self.close(node, view, new);
            }
        }
        let decor = self.decor((node, store), view, 0);
        if !decor.hidden.is_empty() {
            let selections = selections();
            let mut ends = selections.spans().flat_map(|at| [at.q0, at.q1]);
            if ends.any(|q| decor.fold_over(q).is_some()) {
                self.open(view, |fold| fold.is_entered(buffer.text(), &selections));
            }
        }
    }

    fn activate(&mut self, node: &Node, view: ViewId, selections: &Selections) -> Option<()> {
        let text = body(node, view)?.1.text();
        let swept = self.sweep.filter(|(of, _)| *of == view).map(|(_, at)| at);
        let mut spans: Vec<_> = selections.spans().chain(swept).collect();
        spans.sort_unstable();
        let mut lines: Vec<Span> = Vec::new();
        for at in spans.into_iter().map(|at| at.clamped(text.len())) {
            let end = text.line_end(at.q1) + 1;
            match lines.last_mut() {
                Some(last) if at.q0 < last.q1 => last.q1 = last.q1.max(end),
                _ => lines.push(Span::new(text.line_start(text.line_of(at.q0)), end)),
            }
        }
        let count = self.change_count + 1;
        let outline = self.entry(node, view)?;
        if outline.active.as_ref() != Some(&lines) {
            outline.active = Some(lines);
            outline.changed_at = count;
            self.change_count = count;
        }
        Some(())
    }

    pub(crate) fn close(&mut self, node: &Node, view: ViewId, folds: Vec<Fold>) {
        self.change_count += 1;
        let count = self.change_count;
        if let Some(outline) = self.entry(node, view) {
            outline.closed.close(folds);
            outline.changed_at = count;
        }
    }

    /// Opens the folds that pass a test. Returns whether there were any.
    pub(crate) fn open(&mut self, view: ViewId, is_opened: impl Fn(Fold) -> bool) -> bool {
        let Some(outline) = self.views.get_mut(&view) else {
            return false;
        };
        let has_opened = outline.closed.open(is_opened);
        if has_opened {
            self.change_count += 1;
            outline.changed_at = self.change_count;
        }
        has_opened
    }

    /// Notes the closed folds for [`Self::restore`].
    pub(crate) fn begin_search(&mut self, view: ViewId) {
        if let Some(outline) = self.views.get_mut(&view) {
            outline.before_search = Closed::default();
            outline
                .before_search
                .close(outline.closed.folds().iter().copied());
        }
    }

    /// Closes the folds that the search has opened.
    pub(crate) fn restore(&mut self, node: &Node, view: ViewId) {
        if let Some(outline) = self.views.get(&view) {
            self.close(node, view, outline.before_search.folds().to_vec());
        }
    }

    pub(crate) fn set_top(&mut self, node: &Node, view: ViewId, top: Top) {
        if (top.skip > 0 || self.views.contains_key(&view))
            && let Some(outline) = self.entry(node, view)
        {
            outline.top = top;
        }
    }

    fn entry(&mut self, node: &Node, view: ViewId) -> Option<&mut Outline> {
        let (id, buffer) = body(node, view)?;
        Some(self.views.entry(view).or_insert_with(|| Outline {
            revision: node.revision(id),
            text: buffer.text().clone(),
            closed: Closed::default(),
            before_search: Closed::default(),
            active: None,
            changed_at: 0,
            started: Vec::new(),
            searched_at: None,
            top: Top::default(),
        }))
    }
}

impl Outline {
    fn follow(&mut self, node: &Node, buffer: &Buffer) {
        let now = node.revision(self.revision.buffer());
        if now == self.revision {
            return;
        }
        let before = self.closed.folds().to_vec();
        // An anchor would give the new positions, but not whether the text between them changed.
        match node.edits_since(self.revision) {
            Some(changes) => changes.iter().for_each(|change| self.apply(change)),
            None => self.apply(&diff::splices(&self.text, buffer.text())),
        }
        if self.closed.folds().len() < before.len() {
            self.close_moved(node, buffer.text(), &before);
        }
        self.active = None;
        self.revision = now;
        self.text = buffer.text().clone();
    }

    /// Closes those folds of the old text again whose lines are in the new one unchanged.
    fn close_moved(&mut self, node: &Node, new: &Text, folds: &[Fold]) {
        let edit = moved_lines::edit_since(node, self.revision, &self.text, new);
        let Some(moved) = MovedLines::new(&self.text, new, &edit) else {
            return;
        };
        let follow = |fold: &Fold| {
            let [start, end] = [fold.hidden.q0, fold.hidden.q1].map(|q| self.text.align(q));
            let at = moved.follow(Span::new(start, end))?;
            let lines = [at.q0, at.q1].map(|q| new.line_of(q));
            (new.line_content(at.q1).q1 == at.q1).then(|| Fold::of_lines(new, lines))
        };
        self.closed.close(folds.iter().filter_map(follow));
    }

    fn apply(&mut self, change: &[Splice]) {
        let mapping = Mapping::new(change);
        self.closed.follow(change, &mapping);
        self.before_search.follow(change, &mapping);
        for q in &mut self.started {
            *q = mapping.position(*q);
        }
        self.top.start = edit::map(change, self.top.start, Bias::Left);
    }

    /// Returns the ranges that start folded, in lines where none has done so before.
    fn take_new(&mut self, store: &Store, id: BufferId, buffer: &Buffer) -> Vec<Fold> {
        let layers = || store.layers_with(id, &[Kind::Folded]);
        let is_ready = layers().all(|layer| layer.version() == buffer.version());
        if !is_ready || self.searched_at.replace(store.revision()) == Some(store.revision()) {
            return Vec::new();
        }
        let text = buffer.text();
        let has_started = |at: Span| {
            let next = self.started.partition_point(|q| *q < at.q0);
            self.started.get(next).is_some_and(|q| *q < at.q1)
        };
        let is_new = |q| !has_started(Span::new(q, q + 1)) && !has_started(line_at(text, q));
        let items = layers().flat_map(Layer::items);
        let new = items.filter(|item| item.kind == Kind::Folded && is_new(item.at.q0));
        let new: Vec<Span> = new.map(|item| item.at).collect();
        self.started.extend(new.iter().map(|at| at.q0));
        self.started.sort_unstable();
        self.started.dedup();
        let layers = Decor::new(store, id, buffer.version()).fold_layers();
        let fold = |at| Fold::new(text, &layers, at);
        new.into_iter().filter_map(fold).collect()
    }
}

/// Returns a view's buffer, unless the view is a tag, a terminal or a tool's panel.
fn body(node: &Node, view: ViewId) -> Option<(BufferId, &Buffer)> {
    let ViewId::Body(_) = view else { return None };
    let state = node.state();
    let id = state.buffer_of(view)?;
    (state.term(id.term()).is_none() && state.dock(id).is_none()).then_some(())?;
    Some((id, node.shown(id)?))
}
