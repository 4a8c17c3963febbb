//! The reference editor of the session test. It applies each edit's plan at once, with no daemon,
//! queue or second author.
//!
//! The other author only adds to the fences that divide a file, and only fences load late. An edit
//! that stays away from them has the same result whenever those things happen.

use apex_editing::clip::Clip;
use apex_replica::plan::Plan;
use apex_replica::selection::Selections;
use apex_replica::text::{Text, edit};

use super::*;

pub(super) const FENCE: &str = "~";
/// Longer lines could wrap, which makes vertical motion depend on the layout.
const LINE_COUNT_MAX: usize = 40;
const TEXT_COUNT_MAX: u64 = 1200;

pub(super) struct Reference {
    /// Only holds the buffer. It never gets input or messages.
    world: World,
    view: ViewId,
}

/// The expected result of an edit.
pub(super) struct Prediction {
    plan: Plan,
    copied: Option<Clip>,
    pub(super) is_at_fence: bool,
}

impl Reference {
    pub(super) fn new(path: &str) -> Self {
        let mut world = World::new(20, 6);
        let view = ViewId::Body(world.open(path, ""));
        Self { world, view }
    }

    fn ws(&self) -> &Workspace {
        &self.world.uis[0].app.ws
    }

    pub(super) fn text(&self) -> String {
        self.world.text_in(self.view)
    }

    pub(super) fn selections(&self) -> Selections {
        self.ws().selections(self.view)
    }

    /// Starts again from a text, with up to three cursors away from its fences.
    pub(super) fn reset(&mut self, text: &str, dice: &mut Dice) {
        let new = Text::from(text);
        let is_free = |q: &u64| !is_at_fence(&new, Span::at(*q));
        let places = (0..12).map(|_| dice.below(text.chars().count() / 2 + 1) as u64);
        let places: Vec<_> = places.filter(is_free).collect();
        let cursors = places.iter().take(1 + dice.below(3));
        let cursors = Selections::new(cursors.map(|q| Span::at(new.align(*q)).into()), 0);
        let all = Splice::new(Span::new(0, self.ws().end_of(self.view)), text);
        self.apply(Plan::new(vec![all], cursors.unwrap_or(Span::at(0).into())));
    }

    /// Returns `None` if the edit would leave the file too large or without a fence. `screen` is
    /// the real view, for its rows.
    pub(super) fn predict(
        &self,
        screen: (&Workspace, ViewId),
        (name, edit): (&str, &Edit),
        clip: &Clip,
    ) -> Option<Prediction> {
        let cx = self.ws().editing(self.view).unwrap();
        let (old, before) = (cx.text(), cx.selections());
        let edit = match edit {
            Edit::Cut | Edit::Copy => &Edit::CopyOrLine {
                cuts: *edit == Edit::Cut,
            },
            other => other,
        };
        let plan = match (edit, before.primary().span()) {
            (Edit::Escape, dot) if before.len() > 1 => Selections::from(dot).into(),
            (Edit::Escape, dot) => Selections::from(Span::at(dot.q1)).into(),
            _ => editor::plan(screen.0, screen.1, &cx, edit, clip)
                .and_then(Result::ok)
                .unwrap_or_else(|| before.clone().into()),
        };
        let mut new = old.clone();
        edit::apply(&mut new, &plan.splices);
        let mut read: Vec<_> = before.spans().collect();
        read.extend(plan.splices.iter().map(|splice| splice.at));
        if name.starts_with("select-block") {
            read.push(Span::new(read[0].q0, read[before.len() - 1].q1));
        }
        let is_at_fence = read.iter().any(|span| is_at_fence(old, *span))
            || plan.selections.spans().any(|span| is_at_fence(&new, span));
        let text = new.to_string();
        let is_narrow = text.lines().all(|it| it.chars().count() <= LINE_COUNT_MAX);
        (is_narrow && new.len() <= TEXT_COUNT_MAX && text.contains(FENCE)).then(|| Prediction {
            copied: editor::copy(&cx, edit),
            plan,
            is_at_fence,
        })
    }

    pub(super) fn commit(&mut self, prediction: Prediction, clip: &mut Clip) {
        if let Some(copied) = prediction.copied {
            *clip = copied;
        }
        self.apply(prediction.plan);
    }

    fn apply(&mut self, plan: Plan) {
        let ws = &mut self.world.uis[0].app.ws;
        let group = ws.node_mut().new_group();
        ws.apply(self.view, plan, group).unwrap();
    }
}

/// Returns whether a span's lines, or those next to them, have a fence.
fn is_at_fence(text: &Text, span: Span) -> bool {
    let start = text.line_start(text.line_of(span.q0).saturating_sub(1));
    let end = text.line_start(text.line_of(span.q1) + 2);
    text.slice(Span::new(start, end)).contains(FENCE)
}

/// Returns a text with `«` at each anchor and `»` at each head, and without its fences.
pub(super) fn outline(text: &str, selections: &Selections) -> String {
    let mut chars: Vec<_> = text.chars().collect();
    for selection in selections.iter().rev() {
        let mut ends = [(selection.head, '»'), (selection.anchor, '«')];
        if selection.is_backward() {
            ends.reverse();
        }
        for (q, mark) in ends {
            chars.insert(usize::try_from(q).unwrap(), mark);
        }
    }
    String::from_iter(chars).replace(FENCE, "")
}
