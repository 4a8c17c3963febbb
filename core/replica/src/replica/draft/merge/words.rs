//! The words that keep two edits apart. A number such as `1.5`, a date, and a word with hyphens or
//! apostrophes each count as one.

use super::side::Alteration;
use crate::text::Text;
use crate::word::is_word;

/// Returns whether a word that neither has changed lies between two alterations.
pub(super) fn separate(base: &Text, left: &Alteration<'_>, right: &Alteration<'_>) -> bool {
    let from = left.splice.at.q1;
    let to = right.splice.at.q0;

    // Edits of different lines cannot blend, so a part of a word is enough. People who type in
    // neighbouring lines when the daemon restarts may have no more than that between them.
    if base.line_of(from) < base.line_of(to) {
        return (from..to).any(|q| base.char_at(q).is_some_and(is_word));
    }

    let starts_word = |q: u64| {
        base.char_at(q).is_some_and(is_word)
            && !is_inside(base, q)
            && !is_inside(left.edited, left.new.q1 + (q - from))
    };
    let ends_word = |q: u64| {
        !is_inside(base, q) && !is_inside(right.edited, right.new.q0.saturating_sub(to - q))
    };

    let start = (from..to).find(|q| starts_word(*q));
    start.is_some_and(|start| (start + 1..=to).any(ends_word))
}

/// Returns whether a character is a word together with its neighbours. Chinese and Japanese have
/// no spaces, so each of their characters is a word of its own.
fn is_letter(c: char) -> bool {
    is_word(c) && (c < '\u{2E80}' || ('０'..='ｚ').contains(&c) || ('가'..='힣').contains(&c))
}

/// Returns whether a position is between two characters of one word.
fn is_inside(text: &Text, q: u64) -> bool {
    let pair = text.chars_before(q).next().zip(text.char_at(q));
    pair.is_some_and(|(left, right)| {
        is_letter(left) && is_letter(right) || is_link(text, q - 1) || is_link(text, q)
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
