//! Gives merged lines the line endings that their file has got since the base.

use alloc::vec::Vec;

use crate::text::edit::{Mapping, Splice};
use crate::text::lines::LineEnding;
use crate::text::{Span, Text};

/// Returns the edit of `merged` that converts the lines which `ours` has added to `now`.
pub(super) fn conversion(base: &Text, now: &Text, ours: &[Splice], merged: &Text) -> Vec<Splice> {
    let Some(ending) = uniform(now).filter(|ending| uniform(base) != Some(*ending)) else {
        return Vec::new();
    };
    let mapping = Mapping::new(ours);
    let mut splices = Vec::new();
    let mut next_line = 0;
    for at in (0..ours.len()).map(|index| mapping.inserted(index)) {
        let end = (merged.line_of(at.q1) + 1).min(merged.line_count() - 1);
        for line in merged.line_of(at.q0).max(next_line)..end {
            let q = merged.line_start(line + 1) - 1;
            match (ending, merged.is_inside_crlf(q)) {
                (LineEnding::Crlf, false) => splices.push(Splice::new(Span::at(q), "\r")),
                (LineEnding::Lf, true) => splices.push(Splice::new(Span::new(q - 1, q), "")),
                (LineEnding::Crlf, true) | (LineEnding::Lf, false) => {}
            }
        }
        next_line = end;
    }
    splices
}

/// Returns the ending of all lines of a text, if they have the same.
fn uniform(text: &Text) -> Option<LineEnding> {
    let is_uniform = [0, text.line_count() - 1].contains(&text.crlf_count());
    text.line_ending_at(0).filter(|_| is_uniform)
}
