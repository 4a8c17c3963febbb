//! Folds: the lines that a tool's range hides, and the set of those that are closed.
//!
//! 1. A closed fold is a pair of positions, independent of the layer that it came from. It
//!    therefore outlives the layer and its tool.
//! 2. It is kept only through edits that leave its text and the line feeds at both ends alone. That
//!    one rule covers every author and every kind of edit. The folds that were only moved, or that
//!    a line command has kept whole, are then closed again.

use std::cmp::Reverse;

use apex_replica::model::decoration::{Layer, Mapping};
use apex_replica::selection::Selections;
use apex_replica::sort::Sort;
use apex_replica::text::edit::Splice;
use apex_replica::text::{Span, Text};

/// Lines that can be hidden behind the line before them, which is the fold's header.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Fold {
    /// The end of the header's indentation. A line break after it would split the header.
    head: u64,
    /// From the header's line feed to that of the last line, or to the end of the text.
    pub(crate) hidden: Span,
}

/// The closed folds of one view. They may nest.
#[derive(Debug, Default)]
pub(crate) struct Closed {
    /// Sorted, with at most one for each header.
    folds: Vec<Fold>,
    /// The union of their hidden text.
    hidden: Vec<Span>,
}

/// Returns whether a position is in a fold's hidden text. Its start is the end of the header.
pub(crate) const fn hides(hidden: Span, q: u64) -> bool {
    hidden.q0 < q && q <= hidden.q1
}

/// Returns the number of lines in a fold's hidden text.
pub(crate) fn line_count(text: &Text, hidden: Span) -> u64 {
    text.line_of(hidden.q1) - text.line_of(hidden.q0)
}

/// Returns the text that stands for hidden lines, one cell after their header.
pub(crate) fn placeholder(count: u64) -> String {
    format!(" … {count} line{} ", if count == 1 { "" } else { "s" })
}

/// Returns the longest foldable range that starts in a line and ends after its line feed.
pub(crate) fn range_from(layers: &[&Layer], line: Span) -> Option<Span> {
    let items = layers.iter().flat_map(|layer| layer.starting_in(line));
    let ranges = items.filter(|item| item.kind.is_fold() && item.at.q1 > line.q1);
    ranges.map(|item| item.at).max_by_key(|at| at.q1)
}

/// Returns the line that holds a position, with its line feed.
pub(crate) fn line_at(text: &Text, q: u64) -> Span {
    Span::new(text.line_start(text.line_of(q)), text.line_end(q) + 1)
}

impl Fold {
    /// Returns the fold of a range in one of the layers, unless the range is within one line.
    pub(crate) fn new(text: &Text, layers: &[&Layer], at: Span) -> Option<Self> {
        let at = at.clamped(text.len());
        let (header, last) = (line_at(text, at.q0), line_at(text, at.q1.checked_sub(1)?));
        if last.q0 < header.q1 {
            return None;
        }
        // A line such as `} else {` must stay visible as the header of the next fold.
        let is_shared = last.q0 > header.q1 && range_from(layers, last).is_some();
        let end = if is_shared { last.q0 } else { last.q1 };
        Some(Self::of_lines(
            text,
            [header.q0, end - 1].map(|q| text.line_of(q)),
        ))
    }

    /// Returns the fold with these numbers of its header and its last line.
    pub(crate) fn of_lines(text: &Text, lines: [u64; 2]) -> Self {
        let [header, last] = lines.map(|line| text.align(text.line_start(line)));
        let blanks = text.chars_from(header).take_while(|c| " \t".contains(*c));
        Self {
            head: header + blanks.count() as u64,
            hidden: Span::new(text.line_end(header), text.line_end(last)),
        }
    }

    /// Returns whether a selection has an end in the hidden text, without covering all of that.
    pub(crate) fn is_entered(self, text: &Text, selections: &Selections) -> bool {
        let hidden = self.hidden;
        selections.touching(hidden).iter().any(|selection| {
            let Span { q0, q1 } = selection.span();
            hides(hidden, q0) || hides(hidden, q1) && q1 < text.align(hidden.q1)
        })
    }

    /// Moves the fold through an edit. Returns false if the edit opens it.
    fn follow(&mut self, change: &[Splice], mapping: &Mapping) -> bool {
        let (head, hidden) = (self.head, self.hidden);
        let (before, rest) = change.split_at(change.partition_point(|it| it.at.q1 <= hidden.q0));
        let mut in_header = before.iter().rev().take_while(|it| it.at.q1 > head);
        let start = mapping.position(hidden.q0);
        self.head = mapping.position(head);
        self.hidden = Span::new(start, start + hidden.len());
        let is_below = |next: &Splice| {
            // New lines may be inserted before the last line's ending.
            let ending = match hidden.q1.checked_sub(next.at.q0) {
                None => return true,
                Some(0) => "\n",
                Some(1) => "\r\n",
                Some(_) => return false,
            };
            next.at.is_empty() && next.text.starts_with(ending)
        };
        rest.first().is_none_or(is_below) && !in_header.any(|splice| splice.text.contains('\n'))
    }
}

impl Closed {
    /// Returns the hidden text, sorted and disjoint.
    pub(crate) fn hidden(&self) -> &[Span] {
        &self.hidden
    }

    /// Returns the folds of every level, sorted by their headers.
    pub(crate) fn folds(&self) -> &[Fold] {
        &self.folds
    }

    /// Returns whether a fold with the same header is closed.
    pub(crate) fn contains(&self, fold: Fold) -> bool {
        let start = |fold: &Fold| fold.hidden.q0;
        self.folds
            .binary_search_by_key(&start(&fold), start)
            .is_ok()
    }

    /// Closes folds. Of several with one header, the longest is kept.
    pub(crate) fn close(&mut self, folds: impl IntoIterator<Item = Fold>) {
        self.folds.extend(folds);
        self.folds
            .order_by_key(|fold| (fold.hidden.q0, Reverse(fold.hidden.q1)));
        self.folds.dedup_by_key(|fold| fold.hidden.q0);
        self.merge();
    }

    /// Opens the folds that pass a test. Returns whether there were any.
    pub(crate) fn open(&mut self, is_opened: impl Fn(Fold) -> bool) -> bool {
        let count = self.folds.len();
        self.folds.retain(|fold| !is_opened(*fold));
        self.merge();
        self.folds.len() < count
    }

    /// Moves the folds through an edit, and opens those whose text it touches.
    pub(crate) fn follow(&mut self, change: &[Splice], mapping: &Mapping) {
        self.folds.retain_mut(|fold| fold.follow(change, mapping));
        self.merge();
    }

    fn merge(&mut self) {
        self.hidden.clear();
        for Fold { hidden, .. } in &self.folds {
            match self.hidden.last_mut() {
                Some(outer) if hidden.q0 <= outer.q1 => outer.q1 = outer.q1.max(hidden.q1),
                _ => self.hidden.push(*hidden),
            }
        }
    }
}
