//! Builds the decorations of files. This module does not call apex.

use std::collections::BTreeSet;
use std::rc::Rc;

use apex_sdk::{Layer, Span};

use crate::blame::LABEL_WIDTH;
use crate::text::alignment::content;
use crate::text::comparison::Comparison;
use crate::text::hunks::Ranges;

/// The most text of one virtual line, and of all those in a layer, in bytes.
const LINE_LEN_MAX: usize = 1024;
const TEXT_LEN_MAX: usize = 512 << 10;

pub fn signs(comparison: &Comparison, staged: &[Ranges]) -> Layer {
    let mut layer = Layer::default();
    let hunks = comparison.hunks.iter();
    let marks = hunks.flat_map(|hunk| comparison.marked(hunk).map(move |at| (hunk, at)));
    for (hunk, mut at) in marks.clone().take(Layer::ITEM_COUNT_MAX) {
        let (style, sign) = match (hunk.old.is_empty(), hunk.new.is_empty()) {
            (true, _) => ("diff.plus", '+'),
            (_, true) if hunk.new.start == 0 => ("diff.minus", '‾'),
            (_, true) => ("diff.minus", '_'),
            _ => ("diff.delta", '~'),
        };
        // The line feed is included so that an empty last line is marked too.
        at.q1 += 1;
        layer.sign(at, style, sign);
    }
    // An unstaged deletion has its mark on a line that may be staged.
    let taken = BTreeSet::from_iter(marks.clone().map(|(_, at)| at.q0));
    let room = Layer::ITEM_COUNT_MAX.saturating_sub(marks.count());
    let marks = staged.iter().flat_map(|hunk| {
        let style = match (hunk.old.is_empty(), hunk.new.is_empty()) {
            (true, _) => "diff.plus",
            (_, true) => "diff.minus",
            _ => "diff.delta",
        };
        comparison
            .staged_marks(hunk)
            .into_iter()
            .map(move |at| (at, style))
    });
    for (at, style) in marks.filter(|(at, _)| !taken.contains(&at.q0)).take(room) {
        layer.sign(at, style, '┃');
    }
    layer
}

/// Shades the added lines, and shows the removed ones above their place.
pub fn inline_diff(comparison: &Comparison) -> Layer {
    let (mut layer, mut count, mut len) = (Layer::default(), 0, 0);
    for hunk in &comparison.hunks {
        let at = comparison.span(&hunk.runs[0]);
        let lines = comparison.removed(hunk).iter().map(|line| content(line));
        for line in lines.map(|line| &line[..line.floor_char_boundary(LINE_LEN_MAX)]) {
            (count, len) = (count + 1, len + line.len() + 1);
            if count > Layer::ITEM_COUNT_MAX || len > TEXT_LEN_MAX {
                return layer;
            }
            layer.lines_above(at, "diff.minus", format!("{line}\n"));
        }
        for run in hunk.runs.iter().filter(|run| !run.is_empty()) {
            count += 1;
            if count > Layer::ITEM_COUNT_MAX {
                return layer;
            }
            layer.rows(comparison.span(run), "diff.plus");
        }
    }
    layer
}

/// Puts a column of labels before the lines. A label is left out where the line above has it.
/// The text starts at the position `start`, in the line `first`.
pub fn blame(text: &str, start: usize, first: usize, labels: &[Rc<str>]) -> Layer {
    /// Fewer than a layer's items, because their text counts towards its size.
    const LINE_COUNT_MAX: usize = 15_000;
    let (mut layer, mut above) = (Layer::default(), "");
    let count = LINE_COUNT_MAX.saturating_sub(first);
    for ((at, _), label) in lines(text).zip(labels).take(count) {
        let at = between(start as u64 + at.q0, start as u64 + at.q1);
        let shown = match std::mem::replace(&mut above, label) == &**label {
            true => " ".repeat(LABEL_WIDTH),
            false => label.to_string(),
        };
        layer.label(at, "ui.virtual", shown + " │ ");
    }
    layer
}

/// Returns each line with its span, both including the line ending.
pub fn lines(text: &str) -> impl Iterator<Item = (Span, &str)> {
    text.split_inclusive('\n').scan(0, |end, line| {
        let start = *end;
        *end += line.chars().count();
        Some(((start..*end).into(), line))
    })
}

fn between(q0: u64, q1: u64) -> Span {
    Span { q0, q1 }
}
