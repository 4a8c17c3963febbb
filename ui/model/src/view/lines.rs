//! Writes down what the cells of each visible line depend on, without laying the line out.
//!
//! Positions are relative to the line, so a line that has only moved has the same description.
//! Anything that a line's cells depend on must be either here or in `strips::Setting`.

use apex_replica::model::decoration::{Kind, Layer};
use apex_replica::model::term::Term;
use apex_replica::selection::Selection;
use apex_replica::text::{Span, Text};

use super::preferences::Numbers;
use super::scene::spans_of;
use super::text::TextView;
use crate::layout::wrap::{Decor, Top};
use crate::theme::Tone;

/// Describing a longer line would cost more than painting its visible part.
const LINE_LEN_MAX: usize = 4096;
/// A span that reaches further than this beyond a line looks the same there.
const REACH_COUNT: u64 = 2;

/// A line with its line feed, and with the closed fold after it.
#[derive(Debug)]
pub(super) struct Line {
    pub(super) at: Span,
    /// `None` for a line that must be painted.
    pub(super) description: Option<Vec<u8>>,
}

/// The sources of spans. A description names them, so that it can be read in only one way.
#[derive(Clone, Copy)]
enum Source {
    Number,
    Dot,
    Selection,
    Match,
    Sweep,
    Note,
    Decoration,
    Screen,
    WrappedRow,
    Printed,
}

struct Lines(Vec<Line>);

/// Describes the lines from `top` on, at least as many as the view shows.
pub(super) fn describe(view: &TextView<'_>, top: Top, layers: &[&Layer]) -> Vec<Line> {
    let (key, text, decor) = (&view.key, view.buffer.text(), view.flow.decor);
    let mut lines = Lines::read(text, top.start, key.area.height.into(), decor);
    let visible = Span::new(top.start, lines.0.last().map_or(0, |line| line.at.q1));
    if top.skip > 0
        || text
            .chars_before(top.start)
            .next()
            .is_some_and(|c| c != '\n')
    {
        lines.0[0].description = None;
    }
    lines.add_numbers(view, top.start);
    lines.add_marks(view, visible);
    for (index, layer) in layers.iter().enumerate() {
        lines.add_layer(index, layer, visible);
    }
    if let Some(term) = view.term() {
        lines.add_terminal(view, term, visible);
    }
    if key.has_focus {
        lines.exclude(Span::at(key.cursor()));
    }
    for peer in view.peers() {
        for selection in peer.selections.touching(visible) {
            lines.exclude(selection.span());
        }
    }
    lines.0
}

impl Lines {
    fn read(text: &Text, start: u64, count: usize, decor: Decor<'_>) -> Self {
        let mut lines: Vec<Line> = Vec::with_capacity(count);
        let split = |q| text.chunks_from(q).flat_map(|it| it.split_inclusive('\n'));
        let (mut pieces, mut q) = (split(start), start);
        while lines.len() < count.max(1) {
            let (mut bytes, mut end) = (Vec::with_capacity(256), q);
            while bytes.last() != Some(&b'\n')
                && bytes.len() <= LINE_LEN_MAX
                && let Some(piece) = pieces.next()
            {
                bytes.extend_from_slice(piece.as_bytes());
                end += if piece.is_ascii() {
                    piece.len()
                } else {
                    piece.chars().count()
                } as u64;
            }
            let is_plain = bytes.last() == Some(&b'\n') && decor.fold_after(end - 1).is_none();
            if !is_plain {
                let feed = text.line_end(q);
                end = decor.fold_after(feed).map_or(feed, |fold| fold.q1) + 1;
                pieces = split(end.min(text.len()));
            }
            lines.push(Line {
                at: Span::new(q, end),
                description: is_plain.then_some(bytes),
            });
            if end > text.len() {
                break;
            }
            q = end;
        }
        Self(lines)
    }

    /// Returns the lines that a span overlaps or adjoins.
    fn touching(&mut self, at: Span) -> impl Iterator<Item = &mut Line> {
        let first = self.0.partition_point(|line| line.at.q1 < at.q0);
        let rest = self.0[first..].iter_mut();
        rest.take_while(move |line| line.at.q0 <= at.q1)
    }

    fn exclude(&mut self, at: Span) {
        let lines = self.touching(at).filter(|line| at.q0 < line.at.q1);
        lines.for_each(|line| line.description = None);
    }

    fn add(&mut self, source: Source, at: Span, value: u64, texts: &[&str]) {
        for line in self.touching(at) {
            let Span { q0, q1 } = line.at;
            let offset = |q: u64| (q.min(q1 + REACH_COUNT) + REACH_COUNT).saturating_sub(q0);
            let place = offset(at.q0) << 16 | offset(at.q1);
            line.add(source, place, value, texts);
        }
    }

    fn add_numbers(&mut self, view: &TextView<'_>, start: u64) {
        let (key, text, decor) = (&view.key, view.buffer.text(), view.flow.decor);
        let is_relative = key.has_focus && view.preferences().numbers == Numbers::Relative;
        let current = is_relative.then(|| text.line_of(key.cursor()));
        let has_numbers = key.gutter.width > 2 && view.term().is_none();
        let mut number = text.line_of(start);
        for line in &mut self.0 {
            let shown = current.map_or(number + 1, |current| number.abs_diff(current));
            let flags = u64::from(line.at.q0 == 0) << 1 | u64::from(decor.is_active(line.at.q0));
            line.add(Source::Number, flags, shown * u64::from(has_numbers), &[]);
            number = match line.description {
                Some(_) => number + 1,
                None => text.line_of(line.at.q1.min(text.len())),
            };
        }
    }

    fn add_marks(&mut self, view: &TextView<'_>, visible: Span) {
        let (key, selections) = (&view.key, view.selections);
        if !key.view.dot.is_empty() || !selections.is_empty() {
            self.add(
                Source::Dot,
                key.view.dot,
                (selections.len() > 1).into(),
                &[],
            );
        }
        let first = selections.partition_point(|it| it.span().q1 < visible.q0);
        let spans = selections[first..].iter().copied().map(Selection::span);
        for at in spans.take_while(|at| at.q0 <= visible.q1) {
            self.add(Source::Selection, at, 0, &[]);
        }
        for at in spans_of(view.extras.matches, key.id) {
            self.add(Source::Match, *at, 0, &[]);
        }
        if let Some(sweep) = key.sweep {
            self.add(Source::Sweep, sweep.at, 0, &[&format!("{:?}", sweep.mark)]);
        }
        for (_, _, layer) in view.buffer.layers() {
            for (at, note) in layer.touching(visible) {
                if let Some(tone) = Tone::of(&note.style, note.severity) {
                    self.add(Source::Note, at, tone as u64, &[]);
                }
            }
        }
    }

    fn add_layer(&mut self, index: usize, layer: &Layer, visible: Span) {
        for item in layer.touching(visible) {
            let style = layer.styles().get(item.style).map_or("", String::as_str);
            let mut room = [0; 8];
            let kind = postcard::to_slice::<Kind>(&item.kind, &mut room[2..]);
            kind.expect("a kind has a tag and at most a 32-bit number");
            let value = u64::from_le_bytes(room) | index as u64;
            self.add(Source::Decoration, item.at, value, &[style, &item.text]);
        }
    }

    fn add_terminal(&mut self, view: &TextView<'_>, term: &Term, visible: Span) {
        self.add(Source::Screen, Span::new(term.screen(), visible.q1), 0, &[]);
        for (row, _) in (0..).zip(&term.rows).filter(|(_, it)| it.is_wrapped) {
            let at = Span::new(term.start_of_row(row), term.start_of_row(row + 1));
            self.add(Source::WrappedRow, at, 0, &[]);
            if at.is_empty() {
                // No position leads to an empty row, so painting must start in the line above.
                self.exclude(Span::new(at.q0.saturating_sub(1), at.q1));
            }
        }
        let styles = term.styles_from(visible.q0);
        for (at, style) in styles.take_while(|(at, _)| at.q0 < visible.q1) {
            let look = view.scene.looks.number(style).index();
            self.add(Source::Printed, at, look as u64, &[]);
        }
        self.exclude(Span::at(term.start_of_row(term.cursor.0)));
    }
}

impl Line {
    fn add(&mut self, source: Source, place: u64, value: u64, texts: &[&str]) {
        let Some(bytes) = &mut self.description else {
            return;
        };
        bytes.extend_from_slice(&(place << 8 | source as u64).to_le_bytes());
        bytes.extend_from_slice(&value.to_le_bytes());
        for text in texts {
            bytes.extend_from_slice(text.as_bytes());
            // UTF-8 never has this byte.
            bytes.push(u8::MAX);
        }
    }
}
