//! Takes a change of line endings out of a merge, in which it would conflict with every edit.

use alloc::vec::Vec;

use crate::replica::draft::patch::Patch;
use crate::text::edit::{self, Splice};
use crate::text::lines::LineEnding;
use crate::text::{Span, Text};

/// Returns the ending to which one of two versions has converted all lines of the base.
pub(super) fn adopted(base: &Text, versions: [&Text; 2]) -> Option<LineEnding> {
    if base.line_count() == 1 {
        return None;
    }
    let mut endings = versions.into_iter().filter_map(uniform);
    endings.find(|ending| uniform(base) != Some(*ending))
}

/// Gives all lines of a text one ending, and returns that edit.
pub(super) fn convert(text: &mut Text, ending: LineEnding) -> Vec<Splice> {
    let mut splices = Vec::new();
    for line in 1..text.line_count() {
        let q = text.line_start(line) - 1;
        match (ending, text.is_inside_crlf(q)) {
            (LineEnding::Crlf, false) => splices.push(Splice::new(Span::at(q), "\r")),
            (LineEnding::Lf, true) => splices.push(Splice::new(Span::new(q - 1, q), "")),
            (LineEnding::Crlf, true) | (LineEnding::Lf, false) => {}
        }
    }
    edit::apply(text, &splices);
    splices
}

/// Returns a patch as if its text had always had an ending. A stray CR can make that impossible.
pub(super) fn convert_patch(patch: &Patch, ending: LineEnding) -> Option<Patch> {
    let mut converted = patch.clone();
    convert(&mut converted.base, ending);

    let mut old = patch.base.clone();
    let mut new = converted.base.clone();
    for stroke in &mut converted.strokes {
        let original = core::mem::take(&mut stroke.splices);
        for Splice { at, text } in &original {
            let mut text = text.as_str();
            if old.char_at(at.q1) == Some('\n') {
                text = text.strip_suffix('\r').unwrap_or(text);
            }
            let at = Span::new(same_place(&old, at.q0, &new), same_place(&old, at.q1, &new));
            if !at.is_empty() || !text.is_empty() {
                stroke.splices.push(Splice::new(at, &*ending.convert(text)));
            }
        }
        edit::check_spans(&stroke.splices, new.len()).ok()?;
        edit::apply(&mut old, &original);
        edit::apply(&mut new, &stroke.splices);
    }
    converted
        .strokes
        .retain(|stroke| !stroke.splices.is_empty());

    convert(&mut old, ending);
    (old == new).then_some(converted)
}

/// Returns the position in `new` that has the line and column of `q` in `old`.
fn same_place(old: &Text, q: u64, new: &Text) -> u64 {
    let line = old.line_of(q);
    let column = q - old.line_start(line) - u64::from(old.is_inside_crlf(q));
    new.line_start(line) + column
}

/// Returns the ending of all lines of a text, if they have the same.
fn uniform(text: &Text) -> Option<LineEnding> {
    let is_uniform = [0, text.line_count() - 1].contains(&text.crlf_count());
    text.line_ending_at(0).filter(|_| is_uniform)
}
