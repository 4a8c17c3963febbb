//! The `FILE:LINE:` labels that start the lines of a tool's editable results.
//!
//! A label says where its line belongs, so replacing text leaves it alone.

use super::buffer::Buffer;
use super::entry::BufferKind;
use super::records::LABELLED_LINES;
use crate::text::{Span, Text, count};

/// The most characters in a label.
const LABEL_LEN_MAX: u64 = 4200;

/// Returns whether a buffer's lines have labels.
#[must_use]
pub fn are_in(buffer: &Buffer) -> bool {
    buffer.kind() == BufferKind::Scratch && LABELLED_LINES.members(buffer).next().is_some()
}

/// Returns whether the lines have been edited since their tool last had nothing to apply.
pub fn have_edits(buffer: &Buffer) -> bool {
    let mut settled = LABELLED_LINES
        .members(buffer)
        .filter_map(|(_, version)| version);
    are_in(buffer) && settled.any(|version| version != buffer.version())
}

/// Returns whether replacing a span with `new` would change the label of a line that remains.
#[must_use]
pub fn is_damaged_by(text: &Text, at: Span, new: &str) -> bool {
    let line = text.line_content(at.q0);
    let start = text.slice(line.clamped(line.q0 + LABEL_LEN_MAX));
    let Some(label) = label_of(&start) else {
        return false;
    };
    let end = line.q0 + count(label);
    let takes_line = at.q0 == line.q0 && at.q1 >= line.q1;
    let adds_lines = at == Span::at(line.q0) && new.ends_with('\n');
    if at.q0 >= end || takes_line || adds_lines {
        return false;
    }
    at.q1 < end || !new.starts_with(&text.slice(Span::new(at.q0, end)))
}

fn label_of(line: &str) -> Option<&str> {
    line.match_indices(':').find_map(|(at, _)| {
        let (_, number) = line[..at].rsplit_once(':')?;
        let is_number = !number.is_empty() && number.bytes().all(|it| it.is_ascii_digit());
        is_number.then(|| &line[..=at])
    })
}
