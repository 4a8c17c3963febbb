//! Counting and splitting strings by code point.

use ropey::str_utils::char_to_byte_idx;

/// Returns how many code points a text has. Most texts of edits are one key's or nothing.
#[inline]
pub fn count(text: &str) -> u64 {
    match text.len() {
        len @ 0..=1 => len as u64,
        _ => text.chars().count() as u64,
    }
}

/// Returns the first `count` code points of a text, or all there are, and the rest.
pub(crate) fn split(text: &str, count: u64) -> (&str, &str) {
    // No text has more code points than bytes: one that is taken whole is not gone over.
    match usize::try_from(count) {
        Ok(count) if count < text.len() => text.split_at(char_to_byte_idx(text, count)),
        _ => (text, ""),
    }
}
