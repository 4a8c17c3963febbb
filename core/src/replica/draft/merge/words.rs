//! The words that a merge keeps whole. They include numbers such as `-1.5`, dates, words with
//! hyphens or apostrophes, and operators such as `<=`.

use crate::editing::word::is_word;
use crate::text::Text;

const OPERATORS: &str = "<>=!&|+-*/";
/// The most code points that are searched for the end of a word.
const SEARCH_COUNT_MAX: u64 = 1024;

/// Returns whether a character is a word together with its neighbours. Chinese and Japanese have
/// no spaces, so each of their characters is a word of its own.
fn is_letter(c: char) -> bool {
    is_word(c) && (c < '\u{2E80}' || ('０'..='ｚ').contains(&c) || ('가'..='힣').contains(&c))
}

/// Returns whether two characters are in one word, whatever surrounds them.
pub(super) fn are_joined(left: char, right: char) -> bool {
    is_letter(left) && is_letter(right)
        || OPERATORS.contains(left) && OPERATORS.contains(right)
        || left == '-' && right.is_ascii_digit()
}

/// Returns whether a position is between two characters of one word.
pub(super) fn is_inside(text: &Text, q: u64) -> bool {
    let pair = text.chars_before(q).next().zip(text.char_at(q));
    pair.is_some_and(|(left, right)| {
        are_joined(left, right) || is_link(text, q - 1) || is_link(text, q)
    })
}

/// Returns whether the character at `q` is punctuation within a word.
fn is_link(text: &Text, q: u64) -> bool {
    let Some(before) = text.chars_before(q).next() else {
        return false;
    };
    let digits = text.chars_from(q + 1).take_while(char::is_ascii_digit);
    match text.char_at(q) {
        Some('-' | '\'' | '’') => is_letter(before) && text.char_at(q + 1).is_some_and(is_letter),
        Some('.' | ':' | '/') => before.is_ascii_digit() && digits.take(1).count() == 1,
        Some(',') => before.is_ascii_digit() && digits.take(4).count() == 3,
        _ => false,
    }
}

/// Returns the start of the word that has the character before `q`.
pub(super) fn start_before(text: &Text, q: u64) -> u64 {
    let floor = q.saturating_sub(SEARCH_COUNT_MAX);
    let start = (floor..q).rev().find(|q| !is_inside(text, *q));
    start.unwrap_or(floor)
}

/// Returns the end of the word that has the character at `q`.
pub(super) fn end_after(text: &Text, q: u64) -> u64 {
    let ceiling = text.len().min(q + SEARCH_COUNT_MAX);
    let end = (q + 1..ceiling).find(|q| !is_inside(text, *q));
    end.unwrap_or(ceiling)
}
