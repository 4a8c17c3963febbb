//! The text around a click, and literal search.

use apex_replica::sam::regexp;
use apex_replica::sam::regexp::{Dialect, Regexp};
use apex_replica::text::lines::{BOM, LineEnding};
use apex_replica::text::{Span, Text};
pub use apex_replica::word::{is_word, word_at};

/// The longest needle, in bytes, whose line endings match both LF and CRLF. That takes a compiled
/// pattern, which is far larger than the needle.
const PATTERN_LEN_MAX: usize = 4096;

/// Returns the longest run of accepted characters around `q`.
pub fn run_at(text: &Text, q: u64, is_part: impl Fn(char) -> bool) -> Span {
    let left = text.chars_before(q).take_while(|c| is_part(*c)).count();
    let right = text.chars_from(q).take_while(|c| is_part(*c)).count();
    Span::new(q - left as u64, q + right as u64)
}

/// Returns the text that a gesture covers: a click inside the selection means all of it.
#[must_use]
pub const fn swept(at: Span, dot: Span) -> Span {
    if at.is_empty() && dot.q0 <= at.q0 && at.q0 <= dot.q1 {
        dot
    } else {
        at
    }
}

/// Finds the next occurrence of `needle` after `dot`, wrapping around.
#[must_use]
pub fn find_next(text: &Text, needle: &str, dot: Span) -> Option<Span> {
    let needle = needle
        .strip_prefix(BOM)
        .filter(|rest| !rest.is_empty())
        .unwrap_or(needle);
    if !needle.contains('\n') {
        return text.find_wrapping(needle, dot);
    }
    if needle.len() > PATTERN_LEN_MAX {
        return text.find_wrapping(&text.adapt(dot.q0, needle, LineEnding::Lf), dot);
    }
    let mut regexp = literal(needle)?;
    let mut find_from = |q| regexp.find(text, Span::new(q, text.len()));
    find_from(dot.q1).or_else(|| find_from(0))
}

pub(super) fn find_previous(text: &Text, needle: &str, dot: Span) -> Option<Span> {
    let mut regexp = literal(needle)?;
    regexp
        .find_back(text, dot.q0)
        .or_else(|| regexp.find_back(text, text.len()))
}

/// Returns a pattern that matches `needle` with either line ending; none if it is empty.
fn literal(needle: &str) -> Option<Regexp> {
    let lf = LineEnding::Lf.convert(needle);
    // A pattern that contains a CR matches line endings exactly.
    let source = if lf.contains('\r') { needle } else { &lf };
    Regexp::with_dialect(&regexp::escape(source), Dialect::Sam).ok()
}
