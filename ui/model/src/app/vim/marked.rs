//! The lines that `:global` has yet to visit.
//!
//! An edit must not move each of them. A run of lines that no edit has touched therefore moves as
//! one. A touched run is halved until it is short, and only then do its lines get anchors.

use std::ops::Range;

use apex_replica::replica::anchor::{Anchor, Gravity, Revision};
use apex_replica::replica::node::Node;
use apex_replica::text::Span;
use apex_replica::text::edit::{self, Bias, Splices};

const ANCHORED_COUNT_MAX: usize = 8;

#[derive(Debug)]
pub(super) struct MarkedLines {
    /// The lines as they were marked, in order.
    original: Vec<Span>,
    /// The next one is last. None is empty.
    runs: Vec<Run>,
    revision: Revision,
}

/// The state of a marked line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Line {
    pub(super) span: Span,
    /// Its start, before any text that was inserted there.
    pub(super) start: u64,
}

#[derive(Debug)]
struct Run {
    /// The indexes of its remaining lines.
    lines: Range<usize>,
    place: Place,
}

#[derive(Debug)]
enum Place {
    /// The distance from the original lines, which wraps if it is negative.
    Shifted(u64),
    /// The spans and the starts, with the last line first.
    Anchored(Box<[Anchor<Vec<Span>>; 2]>),
}

impl MarkedLines {
    pub(super) fn new(revision: Revision, original: Vec<Span>) -> Self {
        let whole = Run {
            lines: 0..original.len(),
            place: Place::Shifted(0),
        };
        let runs = Vec::from_iter((!original.is_empty()).then_some(whole));
        Self {
            original,
            runs,
            revision,
        }
    }

    /// Takes the next line, as of the last update, if it passes a test.
    pub(super) fn next_if(&mut self, is_wanted: impl Fn(Line) -> bool) -> Option<Line> {
        let run = self.runs.last_mut()?;
        let [span, start] = match &run.place {
            Place::Shifted(by) => [shifted(self.original[run.lines.start], *by); 2],
            Place::Anchored(both) => both
                .each_ref()
                .map(|it| it.last_known()[run.lines.len() - 1]),
        };
        let line = Some(Line {
            span,
            start: start.q0,
        })
        .filter(|it| is_wanted(*it))?;
        run.lines.start += 1;
        self.runs.pop_if(|run| run.lines.is_empty());
        Some(line)
    }

    pub(super) fn update(&mut self, node: &Node) {
        let edits = node.edits_since(self.revision);
        for run in std::mem::take(&mut self.runs) {
            self.follow(node, run, edits.as_deref());
        }
        self.revision = node.revision(self.revision.buffer());
    }

    /// Adds a run as it is after some edits. If they are unknown, anchors find out what they can.
    fn follow(&mut self, node: &Node, mut run: Run, edits: Option<&[Splices]>) {
        if let Place::Shifted(by) = run.place {
            let Range { start, end } = run.lines;
            let whole = Span::new(self.original[start].q0, self.original[end - 1].q1);
            if let Some(now) = edits.and_then(|it| untouched(shifted(whole, by), it)) {
                run.place = Place::Shifted(now.q0.wrapping_sub(whole.q0));
            } else if edits.is_some() && run.lines.len() > ANCHORED_COUNT_MAX {
                let middle = start.midpoint(end);
                for lines in [middle..end, start..middle] {
                    let place = Place::Shifted(by);
                    self.follow(node, Run { lines, place }, edits);
                }
                return;
            } else {
                let lines = self.original[start..end].iter().rev();
                let spans: Vec<_> = lines.map(|it| shifted(*it, by)).collect();
                let starts: Vec<_> = spans.iter().map(|it| Span::at(it.q0)).collect();
                run.place = Place::Anchored(Box::new([
                    Anchor::new(self.revision, spans, Gravity::Inward),
                    Anchor::new(self.revision, starts, Gravity::Left),
                ]));
            }
        }
        if let Place::Anchored(both) = &mut run.place {
            both.iter_mut().for_each(|it| it.update(node));
        }
        self.runs.push(run);
    }
}

const fn shifted(span: Span, by: u64) -> Span {
    Span::new(span.q0.wrapping_add(by), span.q1.wrapping_add(by))
}

/// Returns a span after some edits, unless one of them is in it or at one of its ends.
pub(super) fn untouched(span: Span, edits: &[Splices]) -> Option<Span> {
    edits.iter().try_fold(span, |span, splices| {
        let is_apart = splices
            .iter()
            .all(|it| it.at.q1 < span.q0 || it.at.q0 > span.q1);
        let start = edit::map(splices, span.q0, Bias::Left);
        is_apart.then(|| Span::new(start, start + span.len()))
    })
}

#[cfg(test)]
mod tests {
    use apex_replica::ids::{AttachmentId, GroupId};
    use apex_replica::model::entry::{BufferKind, BufferOp};
    use apex_replica::model::state::State;
    use apex_replica::text::edit::Splice;

    use super::*;

    /// Visits 300 lines and edits after each, at a position that depends on the line's start and
    /// the text's length. Returns the most runs that there were.
    fn compare_with_anchors(place: fn(u64, u64) -> u64) -> usize {
        let mut node = Node::mirror(AttachmentId::new(1), State::new(), &[], 1);
        let id = node.new_buffer(BufferKind::File, "/f").unwrap();
        let text = "abc\n".repeat(300);
        node.append_buffer(id, BufferOp::Load { text }).unwrap();
        let spans: Vec<_> = (0..300).map(|it| Span::new(it * 4, it * 4 + 4)).collect();
        let revision = node.revision(id);
        let mut marked = MarkedLines::new(revision, spans.clone());
        let mut most = 0;
        let edits = [(0, "x"), (4, ""), (1, "y\n"), (0, "z\n"), (2, "")];
        for (span, (len, new)) in spans.into_iter().zip(edits.into_iter().cycle()) {
            let expected = Line {
                span: Anchor::new(revision, span, Gravity::Inward).get(&node),
                start: Anchor::new(revision, span.q0, Gravity::Left).get(&node),
            };
            assert_eq!(marked.next_if(|_| true), Some(expected));
            let end = node.shown(id).unwrap().text().len();
            let q = place(expected.start, end);
            let edit = BufferOp::Edit {
                splices: Splice::new(Span::new(q, q + len).clamped(end), new).into(),
                group: Some(GroupId::new(1)),
                dot: None,
            };
            node.append_buffer(id, edit).unwrap();
            marked.update(&node);
            most = most.max(marked.runs.len());
        }
        assert_eq!(marked.next_if(|_| true), None);
        most
    }

    #[test]
    fn a_few_runs_follow_edits_as_an_anchor_for_each_line_would() {
        assert!(compare_with_anchors(|start, _| start) <= 8);
        assert!(compare_with_anchors(|_, end| end) <= 8);
        assert!(compare_with_anchors(|start, end| start * 7919 % end) > 8);
    }
}
