//! The definition of a word, shared by cursor keys, erasing, selection, search and completion.
//!
//! A word is a run of the characters that `\w` matches. Combining marks and joiners go with the
//! character before them, so a word boundary never splits an accented letter or an emoji.

use crate::text::lines::BOM;
use crate::text::{Span, Text, escaped_byte};

/// The Unicode category Pc: `_` and its relatives.
const CONNECTORS: &str = "_‿⁀⁔︳︴﹍﹎﹏＿";

/// Returns whether a character can be part of a word: a letter, digit, connector such as `_`,
/// combining mark or joiner. A byte that is not valid UTF-8 is presumed to be a letter.
#[must_use]
pub fn is_word(c: char) -> bool {
    regex_syntax::is_word_character(c) || escaped_byte(c).is_some()
}

/// Returns whether a character ends a word but may be part of an unquoted file name, like `’`.
#[must_use]
pub fn is_name_symbol(c: char) -> bool {
    !(c.is_ascii() || c.is_whitespace() || c == BOM || is_word(c))
}

/// Returns whether a character belongs to the one before it.
fn is_mark(c: char) -> bool {
    !c.is_ascii()
        && regex_syntax::is_word_character(c)
        && !c.is_alphanumeric()
        && !CONNECTORS.contains(c)
}

/// Returns the word that contains or touches `q`. It is empty if there is none.
#[must_use]
pub fn word_at(text: &Text, q: u64) -> Span {
    Span::new(q - count_back(text.chars_before(q)), skip(text, q, true))
}

/// Returns the start of the last word that starts before `q`, or else the start of the text.
#[must_use]
pub fn previous_start(text: &Text, q: u64) -> u64 {
    let end = q - run_back(text.chars_before(q), false);
    match count_back(text.chars_before(end)) {
        0 => text.content_start(),
        count => end - count,
    }
}

/// Returns the end of the first word that ends after `q`, or else the end of the text.
#[must_use]
pub fn next_end(text: &Text, q: u64) -> u64 {
    skip(text, skip(text, q, false), true)
}

/// Returns how many characters at the end of a text are a word, given them in reverse order.
pub fn count_back(reversed: impl Iterator<Item = char>) -> u64 {
    run_back(reversed, true)
}

fn run_back(reversed: impl Iterator<Item = char>, wants_word: bool) -> u64 {
    let bases = (1..).zip(reversed).filter(|(_, c)| !is_mark(*c));
    let run = bases.take_while(|(_, c)| is_word(*c) == wants_word);
    run.last().map_or(0, |(count, _)| count)
}

/// Returns the end of the word, or of the gap between words, that continues at `q`.
fn skip(text: &Text, q: u64, wants_word: bool) -> u64 {
    let base = text.chars_before(q).find(|c| !is_mark(*c));
    let mut is_in_word = base.is_some_and(is_word);
    let run = text.chars_from(q).take_while(|c| {
        if !is_mark(*c) {
            is_in_word = is_word(*c);
        }
        is_in_word == wants_word
    });
    q + run.count() as u64
}

#[cfg(test)]
mod tests {
    use alloc::vec::Vec;

    use super::*;

    #[test]
    fn punctuation_ends_a_word_and_marks_do_not() {
        for (source, expected) in [
            ("“sum”—a_1…b", "sum a_1 b"),
            ("第一句。第二句，name", "第一句 第二句 name"),
            ("a\u{a0}b\u{3000}c\u{202f}d\u{200b}e", "a b c d e"),
            (
                "cafe\u{301}s e\u{301}\u{323}",
                "cafe\u{301}s e\u{301}\u{323}",
            ),
            (
                "हिन्दी। क्\u{200d}ष می\u{200c}خواهم،",
                "हिन्दी क्\u{200d}ष می\u{200c}خواهم",
            ),
            ("a👨\u{200d}👩b❤\u{fe0f}c 👍🏽", "a b c"),
            ("\u{feff}＿a \u{301}b caf\u{10FEE9}", "＿a b caf\u{10FEE9}"),
            ("\u{301} a", "a"),
        ] {
            let text = Text::from(source);
            let mut words: Vec<_> = (0..=text.len()).map(|q| word_at(&text, q)).collect();
            words.retain(|word| !word.is_empty());
            words.dedup();
            let found: Vec<_> = words.iter().map(|word| text.slice(*word)).collect();
            assert_eq!(found.join(" "), expected);
            for q in 0..=text.len() {
                let start = words.iter().map(|word| word.q0).rfind(|start| *start < q);
                let end = words.iter().map(|word| word.q1).find(|end| *end > q);
                assert_eq!(previous_start(&text, q), start.unwrap_or(text.align(0)));
                assert_eq!(next_end(&text, q), end.unwrap_or(text.len()));
            }
        }
    }
}
