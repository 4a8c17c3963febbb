//! Finds the role of each glyph in a view, from selections, annotations and decorations.
//!
//! Glyphs are visited in order. A role is computed once for each run, which ends at the nearest
//! boundary of any span.

use std::iter::Peekable;

use apex_replica::model::buffer::Buffer;
use apex_replica::model::decoration::{Item, Kind, Layer, Severity};
use apex_replica::model::term::Styles;
use apex_replica::selection::Selection;
use apex_replica::text::{Span, Text};

use super::grid::Looks;
use super::scene::Sweep;
use crate::layout::wrap::{Decor, Glyph, Shown, Virtual};
use crate::theme::scheme::{PRIMARY_SELECTION, SHADED_ROW};
use crate::theme::{Mark, Role, Surface, Tone};

/// The styles of underlines, by severity.
const UNDERLINES: [&str; 4] = [
    "diagnostic.hint",
    "diagnostic.info",
    "diagnostic.warning",
    "diagnostic.error",
];

/// The spans that the user has marked in a view. The slices are sorted.
#[derive(Clone, Copy)]
pub(super) struct Marks<'a> {
    pub(super) dot: Span,
    pub(super) selections: &'a [Selection],
    pub(super) matches: &'a [Span],
    pub(super) sweep: Option<Sweep>,
}

impl Marks<'_> {
    /// Returns whether one of the additional selections is a cursor at `q`.
    pub(super) fn has_cursor(&self, q: u64) -> bool {
        Span::at(q) != self.dot
            && self
                .selections
                .binary_search_by_key(&Span::at(q), |at| at.span())
                .is_ok()
    }
}

/// Tests spans against a glyph, and records how far the results hold.
struct Run {
    glyph: Span,
    end: u64,
}

impl Run {
    fn is_in(&mut self, span: Span) -> bool {
        if span.is_empty() || span.q1 <= self.glyph.q0 {
            return false;
        }
        let is_inside = span.q0 < self.glyph.q1;
        self.end = self.end.min(if is_inside { span.q1 } else { span.q0 });
        is_inside
    }

    fn is_in_any<T: Copy>(&mut self, sorted: &[T], span_of: fn(T) -> Span) -> bool {
        let passed = sorted.partition_point(|item| span_of(*item).q1 <= self.glyph.q0);
        let next = sorted.get(passed).copied().map(span_of);
        next.is_some_and(|span| {
            self.end = self.end.min(span.q1);
            self.is_in(span)
        })
    }
}

/// Styled spans that may nest. The last one to start is on top.
struct Track<'a> {
    /// Each style's name, and its role on the plain surface once that is known.
    styles: Vec<(&'a str, Option<Role>)>,
    /// Spans with an index into `styles`, sorted by their start.
    waiting: Peekable<std::vec::IntoIter<(Span, usize)>>,
    open: Vec<(Span, usize)>,
}

impl Track<'_> {
    fn style(&mut self, run: &mut Run) -> Option<usize> {
        while let Some(next) = self.waiting.next_if(|(at, _)| at.q0 < run.glyph.q1) {
            self.open.push(next);
        }
        if let Some((next, _)) = self.waiting.peek() {
            run.end = run.end.min(next.q0);
        }
        while self.open.pop_if(|(at, _)| !run.is_in(*at)).is_some() {}
        self.open.last().map(|(_, style)| *style)
    }
}

pub(super) struct Roles<'a> {
    pub(super) marks: Marks<'a>,
    pub(super) plain: Role,
    /// The role of the current row, below all other styles.
    pub(super) base: Role,
    /// The lines that have a row style, from their start to their line feed, bottom first.
    rows: Vec<(Span, Role)>,
    /// The styles of a terminal's text, from its first visible row.
    pub(super) printed: Option<Peekable<Styles<'a>>>,
    looks: &'a Looks,
    tracks: Vec<Track<'a>>,
    /// The annotations of the current row.
    notes: Vec<(Span, Tone)>,
    current: Role,
    current_end: u64,
}

impl<'a> Roles<'a> {
    pub(super) const fn new(surface: Surface, marks: Marks<'a>, looks: &'a Looks) -> Self {
        let plain = Role::plain(surface);
        Self {
            marks,
            plain,
            base: plain,
            rows: Vec::new(),
            printed: None,
            looks,
            tracks: Vec::new(),
            notes: Vec::new(),
            current: plain,
            current_end: 0,
        }
    }

    /// Styles the path in a tag, given its last component.
    pub(super) fn add_path(&mut self, file: Span) {
        self.add(
            ["ui.path", "ui.path.file"],
            vec![(Span::new(0, file.q0), 0), (file, 1)],
        );
    }

    /// Dims the hidden entries of a directory's listing, and colours its other folders.
    pub(super) fn add_listing(&mut self, text: &Text, visible: Span) {
        let mut hidden = Vec::new();
        let mut folders = Vec::new();
        for line in text.line_of(visible.q0)..=text.line_of(visible.q1.min(text.len())) {
            let entry = text.line_content(text.line_start(line));
            if text.char_at(entry.q0) == Some('.') {
                hidden.push((entry, 0));
            } else if text.chars_before(entry.q1).next() == Some('/') {
                folders.push((entry, 0));
            }
        }
        self.add(["ui.virtual"], hidden);
        self.add(["function"], folders);
    }

    /// Adds the styles and row styles of decorations that touch `visible`.
    pub(super) fn add_layers(
        &mut self,
        layers: &[&'a Layer],
        text: &Text,
        visible: Span,
        decor: Decor<'_>,
    ) {
        // A comparison's marks are the lowest layer.
        let marks = layers.first().copied().filter(|_| decor.compared.is_some());
        for layer in decor.layers(&[Kind::RowStyle]).chain(marks) {
            let lines = Span::new(text.line_start(text.line_of(visible.q0)), visible.q1);
            let items = layer.touching(lines).filter(|it| it.kind == Kind::RowStyle);
            for item in items.filter(|item| is_shown(item, decor)) {
                let Span { q0, q1 } = item.at;
                let end = text.line_end(q1.saturating_sub(1).max(q0));
                let role = self.looks.over(self.plain, Virtual::of(layer, item).style);
                let at = Span::new(text.line_start(text.line_of(q0)), end);
                self.rows.push((at, self.looks.over(role, SHADED_ROW)));
            }
        }
        for &layer in layers {
            let items = layer.touching(visible);
            let styled = items.filter(|item| item.kind == Kind::Style && is_shown(item, decor));
            let spans = styled.map(|item| (item.at, item.style)).collect();
            self.add(layer.styles().iter().map(String::as_str), spans);
        }
    }

    /// Underlines the diagnostics that touch `visible`, on top of all styles. With `has_trim`, only
    /// the first line of each, because one about a whole function would bury its code.
    pub(super) fn add_underlines(
        &mut self,
        layers: impl Iterator<Item = &'a Layer>,
        text: &Text,
        visible: Span,
        decor: Decor<'_>,
        has_trim: bool,
    ) {
        let mut underlines = [const { Vec::new() }; Severity::Error as usize + 1];
        for item in layers.flat_map(|layer| layer.touching(visible)) {
            if let Kind::Diagnostic(severity) = item.kind
                && is_shown(item, decor)
            {
                let mut at = item.at.clamped(text.len());
                if has_trim {
                    at.q1 = at.q1.min(text.line_end(at.q0));
                }
                underlines[severity as usize].push((underlined(text, at), 0));
            }
        }
        for (name, mut spans) in UNDERLINES.into_iter().zip(underlines) {
            spans.sort_unstable();
            self.add([name], spans);
        }
    }

    fn add(&mut self, names: impl IntoIterator<Item = &'a str>, spans: Vec<(Span, usize)>) {
        if !spans.is_empty() {
            self.tracks.push(Track {
                styles: names.into_iter().map(|name| (name, None)).collect(),
                waiting: spans.into_iter().peekable(),
                open: Vec::new(),
            });
        }
    }

    pub(super) fn start_row(&mut self, buffer: &Buffer, row: Span) {
        let style = self
            .rows
            .iter()
            .rfind(|(at, _)| (at.q0..=at.q1).contains(&row.q0));
        let base = style.map_or(self.plain, |(_, role)| *role);
        if std::mem::replace(&mut self.base, base) != base {
            self.current_end = 0;
        }
        self.notes.clear();
        for (_, _, layer) in buffer.layers() {
            self.current_end = 0;
            for (at, note) in layer.touching(row) {
                self.notes
                    .extend(Tone::of(&note.style, note.severity).map(|tone| (at, tone)));
            }
        }
    }

    pub(super) fn of(&mut self, glyph: &Glyph) -> Role {
        let at = Span::new(glyph.q, glyph.q + u64::from(glyph.count));
        if at.q1 > self.current_end {
            let mut run = Run {
                glyph: at,
                end: u64::MAX,
            };
            self.current = Role {
                mark: self.mark(&mut run),
                ..self.styled(&mut run)
            };
            let is_one_of_several =
                self.current.mark == Mark::Selected && self.marks.selections.len() > 1;
            if is_one_of_several && run.is_in(self.marks.dot) {
                self.current = self.looks.over(self.current, PRIMARY_SELECTION);
            }
            self.current_end = run.end;
        }
        let mark = match (&glyph.shown, self.current.mark) {
            (Shown::Newline, mark) | (_, mark @ (Mark::Executing | Mark::Looking)) => mark,
            _ if self.marks.has_cursor(glyph.q) => Mark::Selected,
            (Shown::Spelled(_) | Shown::Byte(_), Mark::Plain) => Mark::Spelled,
            (_, mark) => mark,
        };
        Role {
            mark,
            ..self.current
        }
    }

    /// Returns the role below inline text at a position, which is selected if both sides are.
    pub(super) fn between(&self, q: u64) -> Role {
        let Marks {
            dot, selections, ..
        } = self.marks;
        let next = selections.get(selections.partition_point(|it| it.span().q1 <= q));
        let mut spans = next.map(|it| it.span()).into_iter().chain([dot]);
        let mark = match spans.any(|at| at.q0 < q && q < at.q1) {
            true => Mark::Selected,
            false => Mark::Plain,
        };
        Role { mark, ..self.base }
    }

    fn mark(&self, run: &mut Run) -> Mark {
        if let Some(sweep) = self.marks.sweep.filter(|sweep| run.is_in(sweep.at)) {
            sweep.mark
        } else if run.is_in(self.marks.dot) || run.is_in_any(self.marks.selections, Selection::span)
        {
            Mark::Selected
        } else if run.is_in_any(self.marks.matches, |at| at) {
            Mark::Noted(Tone::Match)
        } else {
            let notes = self.notes.iter().filter(|(at, _)| run.is_in(*at));
            notes
                .map(|(_, tone)| *tone)
                .max()
                .map_or(Mark::Plain, Mark::Noted)
        }
    }

    fn styled(&mut self, run: &mut Run) -> Role {
        let (mut role, looks) = (self.base, self.looks);
        if let Some(printed) = &mut self.printed {
            while printed
                .next_if(|(at, _)| at.is_empty() || at.q1 <= run.glyph.q0)
                .is_some()
            {}
            if let Some((_, style)) = printed.peek().filter(|(at, _)| run.is_in(*at)) {
                role.look = looks.number(*style);
            }
        }
        for track in &mut self.tracks {
            role = match track
                .style(run)
                .and_then(|index| track.styles.get_mut(index))
            {
                Some((name, known)) if role == self.plain => {
                    *known.get_or_insert_with(|| looks.over(role, name))
                }
                Some((name, _)) => looks.over(role, name),
                None => role,
            };
        }
        role
    }
}

/// Returns whether some of an item's text is outside the closed folds.
fn is_shown(item: &Item, decor: Decor<'_>) -> bool {
    let fold = decor.fold_over(item.at.q0);
    fold.is_none_or(|fold| item.at.q1 > fold.q1 + 1)
}

/// Widens an empty span to the next character, or to the previous one at the end of a line.
fn underlined(text: &Text, at: Span) -> Span {
    if at.len() > 2 {
        return at;
    }
    let Span { q0, q1 } = at;
    match text.char_at(q0) {
        None | Some('\r' | '\n') => Span::new(q0.saturating_sub(1), q1),
        Some(_) => Span::new(q0, q1.max(q0 + 1)),
    }
}
