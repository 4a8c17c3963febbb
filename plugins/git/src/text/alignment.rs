//! Matches the lines of a file as git stores it with the lines of its working form.
//!
//! A filter can do anything, so the result is an estimate. An edit that relies on it is checked
//! by running the filter again.

use std::ops::Range;

use crate::text::hunks::hunks;

/// Where a stored line is in the working form.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Source {
    Line(usize),
    /// Somewhere in these lines, which a filter rewrites to a different number of lines.
    Within(Range<usize>),
}

impl Source {
    pub fn lines(&self) -> Range<usize> {
        match self {
            Self::Line(line) => *line..line + 1,
            Self::Within(lines) => lines.clone(),
        }
    }
}

/// Returns the source of each stored line, in ascending order. A working line that is not a source
/// is one that git does not store.
pub fn align(stored: &[&str], working: &[&str]) -> Vec<Source> {
    let pairs = stored.iter().zip(working);
    let unequal_count = pairs.filter(|(a, b)| key(a) != key(b)).count();
    let line_by_line = || (0..stored.len()).map(Source::Line).collect();
    let is_same_length = stored.len() == working.len();
    if is_same_length && unequal_count == 0 {
        return line_by_line();
    }
    let stored_keys: Vec<_> = stored.iter().map(|line| key(line)).collect();
    let working_keys: Vec<_> = working.iter().map(|line| key(line)).collect();
    let hunks = hunks(&stored_keys, &working_keys, |_, _| {});
    if is_same_length && unequal_count <= hunks.iter().map(|hunk| hunk.old.len()).sum() {
        return line_by_line();
    }
    let (mut sources, mut next) = (Vec::new(), 0);
    for hunk in hunks {
        let lines = hunk.new;
        sources.extend((next..lines.start).map(Source::Line));
        next = lines.end;
        if hunk.old.len() == lines.len() {
            sources.extend(lines.map(Source::Line));
        } else {
            sources.extend(hunk.old.map(|_| Source::Within(lines.clone())));
        }
    }
    sources.extend((next..working.len()).map(Source::Line));
    sources
}

/// Returns the parts of a line that git's own conversions keep: those around `$Id: ...$`.
fn key(line: &str) -> (&str, Option<&str>) {
    let (before, rest) = content(line).split_at(line.find('$').unwrap_or(0));
    match rest.strip_prefix("$Id").and_then(|id| id.split_once('$')) {
        Some((_, after)) => (before, Some(after)),
        None => (content(line), None),
    }
}

/// Returns a line without its ending.
pub fn content(line: &str) -> &str {
    let crlf = line.strip_suffix("\r\n");
    crlf.or(line.strip_suffix('\n')).unwrap_or(line)
}

#[cfg(test)]
mod tests {
    use super::Source::{Line, Within};
    use super::*;

    #[test]
    fn dropped_rewritten_and_added_lines_are_told_apart() {
        for (stored, working, expected) in [
            ("a b", "x a y b z", vec![Line(1), Line(3)]),
            ("a $Id$", "a x $Id:1$", vec![Line(0), Line(2)]),
            ("A A", "a A", vec![Line(0), Line(1)]),
            ("a B c", "a b c x", vec![Line(0), Line(1), Line(2)]),
            ("a B c", "a b x c", vec![Line(0), Within(1..3), Line(3)]),
            ("new a b", "a b x", vec![Within(0..0), Line(0), Line(1)]),
        ] {
            let [a, b] = [stored, working].map(|text| text.split(' ').collect::<Vec<_>>());
            assert_eq!(align(&a, &b), expected, "{stored} from {working}");
        }
    }
}
