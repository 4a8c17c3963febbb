//! Grapheme clusters and their widths in cells.
//!
//! The editor's layout and the terminal emulator share these rules, so their widths agree.

use alloc::format;

use unicode_segmentation::UnicodeSegmentation as _;
use unicode_width::{UnicodeWidthChar as _, UnicodeWidthStr as _};

/// The most code points in a cluster. The longest emoji have ten.
pub const COUNT_MAX: usize = 32;

/// Returns the cells that a cluster takes: one or two.
#[must_use]
pub fn width(cluster: &str) -> u16 {
    if cluster.len() > 1 && cluster.width() > 1 {
        2
    } else {
        1
    }
}

/// Returns whether `next` belongs to the same cluster. An ASCII character never does.
#[must_use]
pub fn extends(cluster: &str, next: char) -> bool {
    let last = cluster.chars().next_back();
    last.is_some_and(|last| may_extend(last, next))
        && cluster.chars().count() < COUNT_MAX
        && format!("{cluster}{next}").graphemes(true).count() == 1
}

/// Like [`extends`], for a terminal, where a cell also keeps any character without a width.
#[must_use]
pub fn extends_cell(cell: &str, next: char) -> bool {
    next.width() == Some(0) || extends(cell, next)
}

/// Returns false if `next` extends no cluster or cell that ends in `last`. This is a quick test.
#[must_use]
pub const fn may_extend(last: char, next: char) -> bool {
    !(next.is_ascii() || is_simple(last) && is_simple(next))
}

/// Returns whether Backspace removes only the last character of a cluster. Marks and the
/// letters of a conjunct are typed one by one, so they are corrected one by one.
#[must_use]
pub const fn is_erased_alone(last: char) -> bool {
    !matches!(last,
        '\n' // CRLF
        | '\u{1100}'..='\u{11ff}' | '\u{d7b0}'..='\u{d7ff}' // The parts of a Hangul syllable
        | '\u{20e3}' // Keycaps
        | '\u{2190}'..='\u{2bff}' | '\u{1f000}'..='\u{1faff}' // Emoji, skin tones and flags
        | '\u{fe00}'..='\u{fe0f}' | '\u{e0000}'..='\u{e01ef}' // Variation selectors and tags
    )
}

/// Splits a terminal's text into the contents of its cells.
pub fn cells(mut text: &str) -> impl Iterator<Item = &str> {
    core::iter::from_fn(move || {
        let mut rest = text.char_indices().skip(1);
        let next = rest.find(|(at, c)| c.is_ascii() || !extends_cell(&text[..*at], *c));
        let cell;
        (cell, text) = text.split_at(next.map_or(text.len(), |(at, _)| at));
        (!cell.is_empty()).then_some(cell)
    })
}

/// Returns whether a character is in a common range whose characters never combine with each other.
const fn is_simple(c: char) -> bool {
    matches!(c,
        ' '..='~'
        | '\u{ae}'..='\u{2ff}' // Latin
        | '\u{370}'..='\u{482}' // Greek and Cyrillic
        | '\u{5d0}'..='\u{5ea}' // Hebrew letters
        | '\u{620}'..='\u{64a}' // Arabic letters
        | '\u{2010}'..='\u{2027}' // Punctuation
        | '\u{2190}'..='\u{2bff}' // Symbols, box drawing and Braille
        | '\u{3000}'..='\u{3029}' // CJK punctuation
        | '\u{3041}'..='\u{3096}' // Hiragana
        | '\u{30a0}'..='\u{30ff}' // Katakana
        | '\u{4e00}'..='\u{9fff}' // Han
        | '\u{ac00}'..='\u{d7a3}' // Hangul syllables
        | '\u{ff01}'..='\u{ff60}' // Fullwidth forms
        | '\u{1f400}'..='\u{1faff}' // Most emoji
    )
}

#[cfg(test)]
mod tests {
    use alloc::vec::Vec;

    use super::*;

    #[test]
    fn the_quick_test_agrees_with_unicode() {
        for c in ('\0'..=char::MAX).filter(|c| is_simple(*c)) {
            assert_ne!(c.width(), Some(0), "{c:?}");
            assert_eq!(format!("{c}{c}a{c}가{c}").graphemes(true).count(), 6);
        }
    }

    #[test]
    fn a_cell_holds_a_cluster_and_the_invisible_characters_after_it() {
        let expected = [
            ("a", 1),
            ("e\u{301}\u{200b}", 1),
            ("✔\u{fe0f}", 2),
            ("⌚\u{fe0e}", 1),
            ("👋🏾", 2),
            ("🇩🇪", 2),
            ("🇫", 1),
            ("1\u{fe0f}\u{20e3}", 2),
            ("👨\u{200d}👩\u{200d}👧", 2),
            ("あ\u{200d}", 2),
            ("い", 2),
            ("कि", 2),
        ];
        let text = expected.map(|(cell, _)| cell).concat();
        let found: Vec<_> = cells(&text).map(|cell| (cell, width(cell))).collect();
        assert_eq!(found, expected);
    }
}
