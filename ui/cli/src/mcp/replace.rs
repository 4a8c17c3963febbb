//! Turns an agent's text replacements into splices.

use apex_replica::text::edit::{self, Splice};
use apex_replica::text::lines::LineEnding;
use apex_replica::text::{Span, Text};

use super::calls::{Failure, FileEdit, Replacement};
use super::page;

/// Returns one splice for each replacement, in order, with the file's line endings.
pub(super) fn splices(text: &Text, file: &FileEdit) -> Result<Vec<Splice>, Failure> {
    let mut splices = Vec::new();
    for (replacement, number) in file.edits.iter().zip(1..) {
        let from = page::position(text, replacement.line, None)?;
        let at = locate(text, replacement, from)
            .map_err(|why| Failure::Invalid(format!("{}, edit {number}: {why}", file.path)))?;
        let new = replacement.new_text.as_str();
        let new = match text.line_ending_at(at.q0) {
            Some(ending) => text.adapt(at.q0, new, ending),
            None => new.into(),
        };
        splices.push(Splice::new(at, &*new));
    }
    splices.sort_by_key(|splice| (splice.at.q0, splice.at.q1));
    if splices.windows(2).any(|pair| pair[0].at.q1 > pair[1].at.q0) {
        return Err(Failure::Invalid(format!(
            "edits of {} overlap; combine them",
            file.path
        )));
    }
    Ok(splices)
}

fn locate(text: &Text, replacement: &Replacement, from: u64) -> Result<Span, &'static str> {
    let (old, has_line) = (replacement.old_text.as_str(), replacement.line.is_some());
    if old.is_empty() {
        let at = (has_line || from == text.len()).then_some(Span::at(from));
        return at.ok_or("an empty old_text needs a line to insert before");
    }
    let last = if has_line {
        text.line_end(from)
    } else {
        text.len()
    };
    let find = |needle: &str, from| text.find(needle, from).filter(|at| at.q0 <= last);
    for needle in [old, &LineEnding::Crlf.convert(old)] {
        if let Some(at) = find(needle, from) {
            let unique = find(needle, at.q0 + 1)
                .is_none()
                .then(|| text.align_span(at));
            return unique.ok_or("old_text occurs more than once; extend it or give its line");
        }
    }
    Err("old_text was not found in that version; copy it exactly from `read`")
}

/// Drops the unchanged start and end of each splice, so that cursors there stay in place.
pub(super) fn trimmed(text: &Text, splices: &[Splice]) -> Vec<Splice> {
    let trim = |splice: &Splice| {
        let old = Text::from(text.slice(splice.at).as_str());
        let Splice { at, text } = edit::difference(&old, &Text::from(splice.text.as_str()))?;
        Some(Splice::new(
            Span::new(splice.at.q0 + at.q0, splice.at.q0 + at.q1),
            text,
        ))
    };
    splices.iter().filter_map(trim).collect()
}
