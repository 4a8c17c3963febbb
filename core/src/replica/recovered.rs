//! Internal: prepares text for `+Recovered`.

use alloc::string::String;
use alloc::vec::Vec;
use alloc::{format, vec};

use crate::limits::STEP_LEN_MAX;
use crate::text::Text;
use crate::text::edit::{Mapping, Splice};

/// As much of a text as fits into one proposal.
#[derive(Debug)]
pub struct Part<'a> {
    /// Where the text was meant to go, and the part's number if there are several.
    pub target: String,
    /// Without the line ending at which it was cut, because each entry gets one.
    pub text: &'a str,
}

/// Divides a text, at line endings if possible. The parts are numbered, because they can arrive in
/// any order.
#[must_use]
pub fn parts<'a>(target: &str, mut text: &'a str) -> Vec<Part<'a>> {
    if text.len() <= STEP_LEN_MAX {
        let target = target.into();
        return vec![Part { target, text }];
    }
    let mut pieces = Vec::new();
    while text.len() > STEP_LEN_MAX {
        let head = &text[..text.floor_char_boundary(STEP_LEN_MAX)];
        let ending = head.rfind('\n');
        pieces.push(&head[..ending.unwrap_or(head.len())]);
        text = &text[ending.map_or(head.len(), |at| at + 1)..];
    }
    pieces.push(text);
    let count = pieces.len();
    let part = |(number, text)| Part {
        target: format!("{target} (part {number} of {count})"),
        text,
    };
    (1..).zip(pieces).map(part).collect()
}

/// Returns the line, from 1, of each splice in the text that has them.
pub(super) fn lines(splices: &[Splice], edited: &Text) -> Vec<u64> {
    let mapping = Mapping::new(splices);
    let line = |index| edited.line_of(mapping.inserted(index).q0.min(edited.len())) + 1;
    (0..splices.len()).map(line).collect()
}

/// Lists splices of the buffer `name`, each after its location.
pub(super) fn list(name: &str, splices: &[Splice], lines: &[u64]) -> String {
    let describe = |(splice, line): (&Splice, &u64)| match splice.text.as_str() {
        "" => format!("{name}:{line}: (a deletion)"),
        typed => format!("{name}:{line}: {typed}"),
    };
    let entries: Vec<_> = splices.iter().zip(lines).map(describe).collect();
    entries.join("\n")
}
